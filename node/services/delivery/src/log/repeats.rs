//! Collapses repeated refusals of one recipient: the first gets a line at once, and all others in that minute share one.

use std::collections::HashMap;
use std::num::NonZeroU64;

use serde::Serialize;

use super::limits::REPEATS_MAX;
use super::record::{DeliveryRecord, LoggedOutcome};

/// A record as it is written.
#[derive(Serialize)]
pub(super) struct Line {
    #[serde(flatten)]
    pub(super) record: DeliveryRecord,
    /// How many identical refusals before this one were not written.
    #[serde(skip_serializing_if = "Option::is_none")]
    repeats: Option<NonZeroU64>,
}

/// Client, sender, recipient and the text of the reply.
type Key = [String; 4];

/// The refusals that were seen, each with its last repetition.
#[derive(Default)]
pub(super) struct Repeats(HashMap<Key, Option<Line>>);

impl Repeats {
    /// The line to write now, unless the record is a repetition.
    pub(super) fn filter(&mut self, record: DeliveryRecord) -> Option<Line> {
        if let Some(key) = key(&record) {
            if let Some(last) = self.0.get_mut(&key) {
                let previous_repeats = last.as_ref().map(|line| line.repeats.map_or(0, NonZeroU64::get));
                let repeats = previous_repeats.and_then(|previous_repeats| NonZeroU64::new(previous_repeats + 1));
                *last = Some(Line { record, repeats });
                return None;
            }
            if self.0.len() < REPEATS_MAX {
                self.0.insert(key, None);
            }
        }
        Some(Line { record, repeats: None })
    }

    /// The lines that were held back, oldest first. Forgets all refusals.
    pub(super) fn take(&mut self) -> Vec<Line> {
        let mut lines: Vec<Line> = self.0.drain().filter_map(|(_, line)| line).collect();
        lines.sort_by_key(|line| line.record.time_ms);
        lines
    }
}

/// A completely received message always gets its own line, because somebody may search for its Message-ID.
fn key(record: &DeliveryRecord) -> Option<Key> {
    let (LoggedOutcome::Refused { text, .. } | LoggedOutcome::Deferred { text, .. }) = &record.outcome else {
        return None;
    };
    (record.bytes == 0).then(|| [&record.peer, &record.sender, &record.recipient, text].map(String::clone))
}
