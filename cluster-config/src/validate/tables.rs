//! Parses the text of a cluster file into tables. Reports syntax errors, unknown and missing keys, and values of the wrong type.
//!
//! serde stops at the first invalid key. To find further invalid keys, this module removes that key and deserializes the
//! remaining document again.

use std::ops::Range;

use serde::Deserialize;
use toml::Spanned;
use toml::de::{DeTable, DeValue, Deserializer, Error};

use super::Report;
use crate::file::ClusterFile;
use crate::limits::INVALID_KEYS_MAX;
use crate::settings::line_of;
use crate::text::describe_lookalike;

type Span = Range<usize>;

/// Returns the tables without their invalid keys, which are reported. Returns `None` if what remains lacks a node or a required key.
pub(super) fn read(report: &mut Report<'_>) -> Option<ClusterFile> {
    let parsed = DeTable::parse(report.text);
    let mut root = parsed.inspect_err(|error| report_syntax_error(report, error)).ok()?;
    let nodes = root.get_ref().get("node").and_then(|nodes| nodes.get_ref().as_array());
    let node_count = nodes.map_or(0, |nodes| nodes.len());
    // Spans of the tables from which an entry was removed. A key missing from such a table was misspelled or invalid, and has
    // already been reported.
    let mut reduced_tables = Vec::new();
    for _ in 0..INVALID_KEYS_MAX {
        let error = match ClusterFile::deserialize(Deserializer::from(root.clone())) {
            Ok(tables) => return (tables.nodes.len() == node_count).then_some(tables),
            Err(error) => error,
        };
        let root_span = root.span();
        let invalid = error.span().unwrap_or(root_span.clone());
        if !(reduced_tables.contains(&invalid) && error.message().starts_with("missing field")) {
            report_parse_error(report, &error);
        }
        reduced_tables.push(remove_from_table(root.get_mut(), root_span, &invalid)?);
    }
    None
}

/// Removes the innermost key or value at the span `invalid`. Returns the span of the table or array that contained it.
fn remove_from_table(table: &mut DeTable<'_>, table_span: Span, invalid: &Span) -> Option<Span> {
    let inner = table
        .iter_mut()
        .find_map(|(_, value)| remove_from_value(value, invalid));
    inner.or_else(|| {
        let mut entries = table.iter();
        let (key, _) = entries.find(|(key, value)| key.span() == *invalid || value.span() == *invalid)?;
        let key = key.clone();
        table.remove(&key).map(|_| table_span)
    })
}

fn remove_from_value(value: &mut Spanned<DeValue<'_>>, invalid: &Span) -> Option<Span> {
    let value_span = value.span();
    match value.get_mut() {
        DeValue::Table(table) => remove_from_table(table, value_span, invalid),
        DeValue::Array(items) => {
            let inner = items.iter_mut().find_map(|item| remove_from_value(item, invalid));
            inner.or_else(|| {
                let original_len = items.len();
                *items = items.iter().filter(|item| item.span() != *invalid).cloned().collect();
                (items.len() < original_len).then_some(value_span)
            })
        }
        _ => None,
    }
}

/// Reports a TOML syntax error. If a word processor or a web page has replaced characters, names that as the cause.
fn report_syntax_error(report: &mut Report<'_>, error: &Error) {
    let error_line = error.span().map(|span| line_of(report.text, span.start));
    let lines = report.text.lines().zip(1..);
    let lookalikes = lines.filter_map(|(line, number)| Some((number, describe_lookalike(line.split('#').next()?)?)));
    let (on_error_line, others): (Vec<_>, Vec<_>) = lookalikes.partition(|(number, _)| Some(*number) == error_line);
    let Some((_, name)) = on_error_line.first() else {
        return report_parse_error(report, error);
    };
    let mut advice = "type it again with plain spaces, hyphens and quotation marks (\")".to_owned();
    if !others.is_empty() {
        let numbers: Vec<String> = others.iter().map(|(number, _)| number.to_string()).collect();
        advice += &format!(", and these lines too: {}", numbers.join(", "));
    }
    report.add(error.span(), "", format!("this line has {name}"), advice);
}

fn report_parse_error(report: &mut Report<'_>, error: &Error) {
    let advice = format!("{} has every key", crate::page("docs/admin/cluster-file.md"));
    let key = error
        .span()
        .map(|span| key_at(report.text, span.start))
        .unwrap_or_default();
    report.add(error.span(), &key, simplify_message(error.message().trim_end()), advice);
}

/// Finds the table and key at a byte offset of a file that cannot be parsed.
fn key_at(text: &str, byte: usize) -> String {
    let mut table = "";
    for (number, line) in text.lines().enumerate() {
        let line = line.trim();
        let header = line.strip_prefix('[').map(|header| header.trim_start_matches('['));
        if let Some((header, _)) = header.and_then(|header| header.split_once(']')) {
            table = header.trim();
        }
        if number + 1 == line_of(text, byte) {
            let key = line
                .split_once('=')
                .map(|(key, _)| key.trim())
                .filter(|_| header.is_none());
            let parts = [table, key.unwrap_or_default()];
            let parts = parts.into_iter().filter(|part| !part.is_empty());
            return parts.collect::<Vec<_>>().join(": ");
        }
    }
    String::new()
}

/// Rewrites the TOML parser's message without the names of our types.
fn simplify_message(message: &str) -> String {
    let numbers = ["expected u16", "expected u32", "expected u64", "expected usize"];
    let simplified = numbers.iter().fold(message.to_owned(), |text, number| {
        text.replace(number, "expected a whole number")
    });
    let simplified = simplified.replace("expected struct ", "expected the table ");
    ["Table", "File"]
        .iter()
        .fold(simplified, |text, type_suffix| text.replace(type_suffix, ""))
}
