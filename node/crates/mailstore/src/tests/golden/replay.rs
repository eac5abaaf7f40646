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
    let (mut number, mut about) = (0, "");
    for step in &log.steps {
        let first = number + 1;
        number += step.entries.len();
        if let Some(entry) = step.entries.iter().rev().find(|entry| !entry.about.is_empty()) {
            about = &entry.about;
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
            return format!("{name}, {entries} (log index {index}): {command}, where {about}\n{differences}");
        }
    }
    if replica.digest() != log.digest {
        return format!("{name}: every row is as it was, but the digest of the state is not\n");
    }
    String::new()
}

fn differences(first: usize, step: &Step, effects: &[Effects], changes: &Changes) -> String {
    let mut report = String::new();
    for (number, ((entry, was), is)) in (first..).zip(step.entries.iter().zip(&step.effects).zip(effects)) {
        let of_entry = of_effects(was, is);
        if !of_entry.is_empty() && step.entries.len() > 1 {
            let Entry { command, index, .. } = entry;
            let _ = writeln!(report, "  entry {number} (log index {index}): {command}");
        }
        report += &of_entry;
    }
    let was = &step.changes;
    match (&was.rows, &changes.rows) {
        (Rows::Few(was), Rows::Few(is)) => report += &of_rows(was, is),
        (was, is) if was != is => line(&mut report, "rows, too many to keep", count(was), count(is)),
        _ => {}
    }
    if was.live != changes.live {
        line(&mut report, "new live blobs", &was.live, &changes.live);
    }
    if was.dead != changes.dead {
        line(&mut report, "blobs that live no more", &was.dead, &changes.dead);
    }
    report
}

fn of_effects(was: &Effects, is: &Effects) -> String {
    let mut report = String::new();
    if was.reply != is.reply {
        bytes(&mut report, "reply", Some(&was.reply), Some(&is.reply));
    }
    if was.events != is.events {
        line(&mut report, "events", events(was), events(is));
    }
    if was.freed != is.freed {
        line(&mut report, "freed blobs", &was.freed, &is.freed);
    }
    report
}

fn events(effects: &Effects) -> Text {
    let events = effects.events.iter();
    let events: Vec<_> = events
        .map(|event| format!("{} of topic {}", hex(&event.event), event.topic))
        .collect();
    Text(if events.is_empty() {
        "none".to_owned()
    } else {
        events.join(", ")
    })
}

/// Describes the rows that are missing from one list or differ between the two.
fn of_rows(was: &[Row], is: &[Row]) -> String {
    let mut keys: Vec<_> = was.iter().chain(is).map(|row| &row.key).collect();
    keys.sort_unstable();
    keys.dedup();
    let find = |rows: &[Row], key: &Vec<u8>| rows.iter().find(|row| row.key == *key).cloned();
    let pairs = keys.into_iter().map(|key| (key, find(was, key), find(is, key)));
    let odd: Vec<_> = pairs.filter(|(_, was, is)| was != is).collect();
    let mut report = String::new();
    for (key, was, is) in odd.iter().take(REPORTED_ROWS_MAX) {
        let what = format!("row {}", hex(key));
        match (was, is) {
            (Some(was), Some(is)) => bytes(&mut report, &what, was.value.as_deref(), is.value.as_deref()),
            (Some(was), None) => {
                bytes(&mut report, &what, was.value.as_deref(), None);
                report += "    it is left as it was\n";
            }
            (None, is) => {
                let is = is.as_ref().and_then(|row| row.value.as_deref());
                bytes(&mut report, &what, None, is);
                report += "    it should be left as it was\n";
            }
        }
    }
    if odd.len() > REPORTED_ROWS_MAX {
        let _ = writeln!(report, "  and {} more rows", odd.len() - REPORTED_ROWS_MAX);
    }
    report
}

/// Reports two differing values. For long values, shows only the part where they begin to differ.
fn bytes(report: &mut String, what: &str, was: Option<&[u8]>, is: Option<&[u8]>) {
    let pairs = was.unwrap_or_default().iter().zip(is.unwrap_or_default());
    let same = pairs.take_while(|(was, is)| was == is).count();
    let part = |bytes: &[u8]| {
        if bytes.len() <= REPORTED_BYTES_MAX {
            return hex(bytes);
        }
        let from = same.saturating_sub(REPORTED_BYTES_MAX / 2);
        let to = bytes.len().min(from + REPORTED_BYTES_MAX);
        format!("{} (bytes {from} to {to} of {})", hex(&bytes[from..to]), bytes.len())
    };
    let text = |bytes: Option<&[u8]>| Text(bytes.map_or("nothing".to_owned(), part));
    line(report, what, text(was), text(is));
    if was.is_some() && is.is_some() {
        let _ = writeln!(report, "    the first {same} bytes are the same");
    }
}

/// Formats without quotes.
struct Text(String);

impl Debug for Text {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(&self.0)
    }
}

fn line(report: &mut String, what: &str, was: impl Debug, is: impl Debug) {
    let _ = writeln!(report, "  {what}\n    golden: {was:?}\n    now:    {is:?}");
}

fn count(rows: &Rows) -> String {
    match rows {
        Rows::Few(rows) => format!("{} rows", rows.len()),
        Rows::Many { count, digest } => format!("{count} rows with the digest {}", hex(&digest[..8])),
    }
}

fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}
