//! Records what this node saw from other replicas, to detect a replica that returns with lost data (DESIGN D10). A record holds
//! the replica's last vote, and how far its log was durable under that vote.
//!
//! Invariants
//! - Only data on the replica's disk is recorded: votes that it granted or campaigned with, and entries that it acknowledged.
//! - A record only increases, ordered by vote and then by log id.
//! - A later vote may truncate the log, so a record says nothing about the log under another vote. That is sufficient: votes and
//!   entries share one write-ahead log, so a replica that still has the later vote has everything written before it.
//!
//! The table is not persisted. A node without records reports no data loss, which only weakens detection.

use std::collections::BTreeMap;
use std::fmt;

use mail_model::ReplicaId;
use parking_lot::{Mutex, MutexGuard};

use crate::rpc::SeenRow;
use crate::types::{LeaderId, LogId};

/// The last vote and entry seen from one replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct SeenPosition {
    /// The vote that the replica held on disk.
    pub(crate) vote: LeaderId,
    /// The last entry that the replica acknowledged under that vote.
    pub(crate) last: Option<LogId>,
}

impl SeenPosition {
    pub(crate) fn to_row(self, replica: ReplicaId) -> SeenRow {
        SeenRow {
            replica,
            vote: self.vote.into(),
            last: self.last.as_ref().map(Into::into),
        }
    }
}

impl From<SeenRow> for SeenPosition {
    fn from(row: SeenRow) -> Self {
        Self {
            vote: row.vote.into(),
            last: row.last.map(Into::into),
        }
    }
}

impl fmt::Display for SeenPosition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let index = self.last.map_or(0, |last| last.index);
        write!(f, "vote {} and entry {index}", self.vote)
    }
}

/// The vote and last entry on a replica's own disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct DurablePosition {
    pub(crate) vote: Option<LeaderId>,
    /// The last log id of the replica's log or of its applied state, whichever is later.
    pub(crate) last: Option<LogId>,
}

impl DurablePosition {
    /// Whether the replica has lost data that other nodes saw from it.
    pub(crate) fn is_behind(&self, observed: &SeenPosition) -> bool {
        self.vote < Some(observed.vote) || (self.vote == Some(observed.vote) && self.last < observed.last)
    }
}

impl fmt::Display for DurablePosition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.vote {
            Some(vote) => write!(f, "vote {vote}")?,
            None => f.write_str("no vote")?,
        }
        write!(f, " and entry {}", self.last.map_or(0, |last| last.index))
    }
}

/// This node's records, by replica.
#[derive(Default)]
pub(crate) struct SeenTable(Mutex<BTreeMap<ReplicaId, SeenPosition>>);

impl SeenTable {
    fn lock(&self) -> MutexGuard<'_, BTreeMap<ReplicaId, SeenPosition>> {
        self.0.lock()
    }

    /// Records that `replica` has `vote` on its disk, and the log up to `last` under that vote.
    pub(crate) fn record(&self, replica: ReplicaId, vote: LeaderId, last: Option<LogId>) {
        let latest = SeenPosition { vote, last };
        let mut rows = self.lock();
        let row = rows.entry(replica).or_insert(latest);
        *row = latest.max(*row);
    }

    /// The records that exist for `replicas`.
    pub(crate) fn records_for(&self, replicas: &[ReplicaId]) -> Vec<(ReplicaId, SeenPosition)> {
        let rows = self.lock();
        let record_of = |replica: &ReplicaId| rows.get(replica).map(|seen| (*replica, *seen));
        replicas.iter().filter_map(record_of).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn vote(term: u64, replica: u64) -> LeaderId {
        LeaderId {
            term,
            node_id: ReplicaId(replica),
        }
    }

    fn entry(term: u64, index: u64) -> Option<LogId> {
        let leader_id = vote(term, 1);
        Some(LogId { leader_id, index })
    }

    fn durable_position(term: u64, last: Option<LogId>) -> DurablePosition {
        DurablePosition {
            vote: Some(vote(term, 1)),
            last,
        }
    }

    #[test]
    fn seen_position_only_increases() {
        let table = SeenTable::default();
        let one = ReplicaId(1);
        table.record(one, vote(2, 1), entry(2, 9));
        table.record(one, vote(2, 1), entry(2, 7));
        table.record(one, vote(1, 1), entry(1, 99));
        let seen = |last| SeenPosition { vote: vote(2, 1), last };
        assert_eq!(table.records_for(&[one, ReplicaId(2)]), [(one, seen(entry(2, 9)))]);
        table.record(one, vote(3, 1), None);
        let later = SeenPosition {
            vote: vote(3, 1),
            last: None,
        };
        assert_eq!(table.records_for(&[one]), [(one, later)]);
    }

    #[test]
    fn shorter_log_under_the_same_vote_is_behind() {
        let seen = SeenPosition {
            vote: vote(3, 1),
            last: entry(3, 10),
        };
        assert!(durable_position(3, entry(3, 9)).is_behind(&seen));
        assert!(
            durable_position(3, entry(2, 50)).is_behind(&seen),
            "a stale tail is not what was acknowledged"
        );
        assert!(durable_position(3, None).is_behind(&seen));
        assert!(!durable_position(3, entry(3, 10)).is_behind(&seen));
        assert!(!durable_position(3, entry(3, 11)).is_behind(&seen));
    }

    #[test]
    fn lost_vote_is_behind_and_a_later_vote_is_not() {
        let seen = SeenPosition {
            vote: vote(3, 1),
            last: entry(3, 10),
        };
        assert!(durable_position(2, entry(2, 99)).is_behind(&seen));
        assert!(DurablePosition { vote: None, last: None }.is_behind(&seen));
        assert!(
            !durable_position(4, entry(2, 5)).is_behind(&seen),
            "a later leader may have cut it"
        );
    }
}
