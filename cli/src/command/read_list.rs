//! `holdfast read-list`: normalizes a list of users into lines that a shell loop can read safely.
//!
//! Invariants: the command writes nothing unless every line is valid. Errors never quote a line, because lines contain passwords.

use std::io::stdin;

use anyhow::{Context, bail, ensure};
use cluster_config::text::{self, describe_lookalike, trimmed};
use mail_model::Address;

use crate::output;

/// Check a list of addresses and passwords from standard input, and write it for a shell loop
///
/// Spaces or tabs separate the fields of a line. The last password may contain spaces; with tabs as separators, every password
/// may. Empty lines, and lines that begin with #, are skipped. The list may be in UTF-8 or UTF-16, with any line ends. The output
/// is UTF-8, with tabs between the fields.
#[derive(clap::Args)]
#[command(after_help = "Example:\n  holdfast read-list < people")]
pub(super) struct ReadList {
    /// How many passwords follow each address
    #[arg(long, value_name = "NUMBER", default_value_t = 1)]
    passwords: u8,
}

pub(super) fn run(list: &ReadList) -> anyhow::Result<()> {
    let text = text::read(stdin().lock()).context("read the list from standard input")?;
    let mut with_blanks = 0;
    for line in normalize_lines(&text, list.passwords.into())? {
        with_blanks += usize::from(line.contains(' '));
        output::line(&line)?;
    }
    if with_blanks > 0 && !text.contains('\t') {
        super::note(&format!(
            "lines whose password contains blanks: {with_blanks}; if those are further columns, use holdfast account import"
        ));
    }
    Ok(())
}

pub(super) fn normalize_lines(text: &str, passwords: usize) -> anyhow::Result<Vec<String>> {
    let (mut lines, mut errors) = (Vec::new(), String::new());
    let numbered = text.lines().map(trimmed).zip(1..);
    for (line, number) in numbered.filter(|(line, _)| !line.is_empty() && !line.starts_with('#')) {
        let fields = split_fields(line, passwords);
        match validate_fields(&fields, passwords) {
            Ok(()) => lines.push(fields.join("\t")),
            Err(error) => errors += &format!("\n  line {number} {error}"),
        }
    }
    ensure!(errors.is_empty(), "the list cannot be used:{errors}");
    ensure!(!lines.is_empty(), "the list is empty");
    Ok(lines)
}

fn split_fields(mut line: &str, passwords: usize) -> Vec<&str> {
    let mut fields: Vec<&str> = line
        .split('\t')
        .map(trimmed)
        .filter(|field| !field.is_empty())
        .collect();
    if fields.len() > passwords {
        return fields;
    }
    fields.clear();
    while fields.len() < passwords
        && let Some((field, rest)) = line.split_once(char::is_whitespace)
    {
        fields.push(trimmed(field));
        line = trimmed(rest);
    }
    fields.push(line);
    fields
}

fn validate_fields(fields: &[&str], passwords: usize) -> anyhow::Result<()> {
    if let Some(lookalike) = fields.iter().copied().find_map(describe_lookalike) {
        bail!("has {lookalike}; type it again");
    }
    let is_quoted = |field: &&str| field.starts_with('"') && field.ends_with('"');
    ensure!(
        !fields.iter().any(is_quoted),
        "has quotation marks around a field; leave them out"
    );
    ensure!(
        !fields[0].contains([',', ';']),
        "has commas or semicolons between its fields; use blanks or tabs, or holdfast account import"
    );
    ensure!(
        Address::new(fields[0]).is_ok(),
        "does not begin with an address; put # before a heading"
    );
    let password_count = fields.len() - 1;
    ensure!(
        password_count == passwords,
        "has {password_count} passwords instead of {passwords}"
    );
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_line_is_parsed_into_address_and_passwords() {
        let list = "# who\n a@x.org  old new one \n\nb@x.org\u{a0}#1 a\"b\nc@x.org\told one\tnew\t";
        let expected = ["a@x.org\told\tnew one", "b@x.org\t#1\ta\"b", "c@x.org\told one\tnew"];
        assert_eq!(normalize_lines(list, 2).unwrap(), expected);
    }

    #[test]
    fn errors_name_every_invalid_line_without_showing_passwords() {
        let list = "Address Password\na@x.org;secret\nb@x.org\nc@x.org \"secret\"\nd@x.org secret\u{2019}s\ne@x.org\tsecret\tEve";
        let error = normalize_lines(list, 1).unwrap_err().to_string();
        for cause in [
            "1 does not",
            "2 has commas",
            "3 has 0",
            "4 has quot",
            "5 has a curly",
            "6 has 2",
        ] {
            assert!(error.contains(cause) && !error.contains("secret"), "{cause}: {error}");
        }
    }
}
