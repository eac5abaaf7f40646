//! A cluster event: one entry of the journal, which every node has.
//!
//! Invariants
//! - An event is self-contained: a reader needs no other row.
//! - Every observation can be recorded: text that is too long is truncated, never rejected.

use mail_model::{GroupId, NodeId, ReplicaId, ShelfId};
use minicbor::{Decode, Encode};

use crate::limits::{EVENT_EVIDENCE_MAX, EVENT_KIND_BYTES_MAX, EVENT_LINE_BYTES_MAX};

/// Something that happened, or that was decided, with its reasons.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Event {
    /// The event's time by the reporting node's clock, in milliseconds since 1970.
    #[n(0)]
    pub time_ms: u64,
    /// The reporting node.
    #[n(1)]
    pub node: NodeId,
    /// The machine-readable kind of event, such as `shelf-failed`.
    #[n(2)]
    pub kind: String,
    /// The affected object.
    #[n(3)]
    pub subject: Subject,
    /// A one-line, human-readable description.
    #[n(4)]
    pub text: String,
    /// The supporting observations, one line each.
    #[n(5)]
    pub evidence: Vec<String>,
}

/// What an event is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub enum Subject {
    /// A node.
    #[n(0)]
    Node(#[n(0)] NodeId),
    /// A shelf.
    #[n(1)]
    Shelf(#[n(0)] ShelfId),
    /// A group.
    #[n(2)]
    Group(#[n(0)] GroupId),
    /// A replica.
    #[n(3)]
    Replica(#[n(0)] ReplicaId),
}

impl Event {
    /// Truncates every text to its limit.
    #[must_use]
    pub fn truncated(mut self) -> Self {
        truncate_to(&mut self.kind, EVENT_KIND_BYTES_MAX);
        truncate_to(&mut self.text, EVENT_LINE_BYTES_MAX);
        self.evidence.truncate(EVENT_EVIDENCE_MAX);
        for line in &mut self.evidence {
            truncate_to(line, EVENT_LINE_BYTES_MAX);
        }
        self
    }
}

fn truncate_to(text: &mut String, bytes_max: usize) {
    text.truncate(text.floor_char_boundary(bytes_max));
}

#[cfg(test)]
mod tests {
    use super::super::golden;
    use super::*;

    #[test]
    fn events_of_version_1_stay_readable() {
        let event = Event {
            time_ms: 5,
            node: NodeId([1; 16]),
            kind: "k".to_owned(),
            subject: Subject::Group(GroupId(7)),
            text: "t".to_owned(),
            evidence: vec!["e".to_owned()],
        };
        golden::check(&event, "0186055001010101010101010101010101010101616b820281076174816165");
        let shelf = Subject::Shelf(ShelfId([2; 16]));
        golden::check(&shelf, "018201815002020202020202020202020202020202");
        golden::check(&Subject::Replica(ReplicaId(3)), "0182038103");
    }
}
