//! Replays a golden log with the current code, and reports where the effects differ from the recording.

use std::fmt::{Debug, Write as _};

use mail_model::Level;

use super::log::{Changes, Effects, Entry, Log, Row, Rows, Step};
use super::replica::Replica;

/// Maximum rows in a report.
const REPORTED_ROWS_MAX: usize = 8;

/// Values up to this many bytes are shown in full.
const REPORTED_BYTES_MAX: usize = 400;

/// Applies the log up to the first step that differs, and describes the difference. Empty if there is none.
pub(super) fn replay(name: &str, log: &Log, level: Level) -> String {
    let mut replica = Replica::new(log.machine, level);
    let (mut number, mut description) = (0, "");
    for step in &log.steps {
        let first = number + 1;
        number += step.entries.len();
        if let Some(entry) = step.entries.iter().rev().find(|entry| !entry.about.is_empty()) {
            description = &entry.about;
        }
        let differences = match replica.apply(&step.entries) {
            Ok((effects, changes)) => differences(first, step, &effects, &changes),
            Err(error) => format!("  the replica stops: {error}\n"),
        };
        if !differences.is_empty() {
            let entries = if first == number {
                format!("entry {number}")
            } else {
                format!("entries {first} to {number}, applied together")
            };
            let (command, index) = (&step.entries[0].command, step.entries[0].index);
            return format!("{name}, {entries} (log index {index}): {command}, where {description}\n{differences}");
        }
    }
    if replica.digest() != log.digest {
        return format!("{name}: every row is as it was, but the digest of the state is not\n");
    }
    String::new()
}

fn differences(first: usize, step: &Step, effects: &[Effects], changes: &Changes) -> String {
    let mut report = String::new();
    for (number, ((entry, golden), actual)) in (first..).zip(step.entries.iter().zip(&step.effects).zip(effects)) {
        let entry_report = diff_effects(golden, actual);
        if !entry_report.is_empty() && step.entries.len() > 1 {
            let Entry { command, index, .. } = entry;
            let _ = writeln!(report, "  entry {number} (log index {index}): {command}");
        }
        report += &entry_report;
    }
    let golden = &step.changes;
    match (&golden.rows, &changes.rows) {
        (Rows::Few(golden), Rows::Few(actual)) => report += &diff_rows(golden, actual),
        (golden, actual) if golden != actual => {
            report_difference(&mut report, "rows, too many to keep", count(golden), count(actual))
        }
        _ => {}
    }
    if golden.live != changes.live {
        report_difference(&mut report, "new live blobs", &golden.live, &changes.live);
    }
    if golden.dead != changes.dead {
        report_difference(&mut report, "blobs that live no more", &golden.dead, &changes.dead);
    }
    report
}

fn diff_effects(golden: &Effects, actual: &Effects) -> String {
    let mut report = String::new();
    if golden.reply != actual.reply {
        report_bytes(&mut report, "reply", Some(&golden.reply), Some(&actual.reply));
    }
    if golden.events != actual.events {
        report_difference(&mut report, "events", events(golden), events(actual));
    }
    if golden.freed != actual.freed {
        report_difference(&mut report, "freed blobs", &golden.freed, &actual.freed);
    }
    report
}

fn events(effects: &Effects) -> Text {
    let events = effects.events.iter();
    let events: Vec<_> = events
        .map(|event| format!("{} of topic {}", hex::encode(&event.event), event.topic))
        .collect();
    Text(if events.is_empty() {
        "none".to_owned()
    } else {
        events.join(", ")
    })
}

/// Describes the rows that are missing from one list or differ between the two.
fn diff_rows(golden: &[Row], actual: &[Row]) -> String {
    let mut keys: Vec<_> = golden.iter().chain(actual).map(|row| &row.key).collect();
    keys.sort_unstable();
    keys.dedup();
    let find = |rows: &[Row], key: &Vec<u8>| rows.iter().find(|row| row.key == *key).cloned();
    let pairs = keys.into_iter().map(|key| (key, find(golden, key), find(actual, key)));
    let differing_rows: Vec<_> = pairs.filter(|(_, golden, actual)| golden != actual).collect();
    let mut report = String::new();
    for (key, golden, actual) in differing_rows.iter().take(REPORTED_ROWS_MAX) {
        let label = format!("row {}", hex::encode(key));
        match (golden, actual) {
            (Some(golden), Some(actual)) => {
                report_bytes(&mut report, &label, golden.value.as_deref(), actual.value.as_deref())
            }
            (Some(golden), None) => {
                report_bytes(&mut report, &label, golden.value.as_deref(), None);
                report += "    it is left as it was\n";
            }
            (None, actual) => {
                let actual = actual.as_ref().and_then(|row| row.value.as_deref());
                report_bytes(&mut report, &label, None, actual);
                report += "    it should be left as it was\n";
            }
        }
    }
    if differing_rows.len() > REPORTED_ROWS_MAX {
        let _ = writeln!(report, "  and {} more rows", differing_rows.len() - REPORTED_ROWS_MAX);
    }
    report
}

/// Reports two differing values. For long values, shows only the part where they begin to differ.
fn report_bytes(report: &mut String, label: &str, golden: Option<&[u8]>, actual: Option<&[u8]>) {
    let pairs = golden.unwrap_or_default().iter().zip(actual.unwrap_or_default());
    let common_prefix_len = pairs.take_while(|(golden, actual)| golden == actual).count();
    let part = |bytes: &[u8]| {
        if bytes.len() <= REPORTED_BYTES_MAX {
            return hex::encode(bytes);
        }
        let from = common_prefix_len.saturating_sub(REPORTED_BYTES_MAX / 2);
        let to = bytes.len().min(from + REPORTED_BYTES_MAX);
        format!(
            "{} (bytes {from} to {to} of {})",
            hex::encode(&bytes[from..to]),
            bytes.len()
        )
    };
    let text = |bytes: Option<&[u8]>| Text(bytes.map_or("nothing".to_owned(), part));
    report_difference(report, label, text(golden), text(actual));
    if golden.is_some() && actual.is_some() {
        let _ = writeln!(report, "    the first {common_prefix_len} bytes are the same");
    }
}

/// Formats without quotes.
struct Text(String);

impl Debug for Text {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(&self.0)
    }
}

fn report_difference(report: &mut String, label: &str, golden: impl Debug, actual: impl Debug) {
    let _ = writeln!(report, "  {label}\n    golden: {golden:?}\n    now:    {actual:?}");
}

fn count(rows: &Rows) -> String {
    match rows {
        Rows::Few(rows) => format!("{} rows", rows.len()),
        Rows::Many { count, digest } => format!("{count} rows with the digest {}", hex::encode(&digest[..8])),
    }
}
