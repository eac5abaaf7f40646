//! Positions in the log of a group, as used by replication, the directory and archives.

use std::fmt;

use minicbor::{Decode, Encode};

use crate::ids::{LogIndex, ReplicaId};

/// Permanently identifies one log entry. Two logs that have the same entry are identical up to it.
///
/// Of two committed entries, the later one compares greater. Every entry after a recovery also compares greater, even if its
/// index is lower.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode)]
pub struct EntryId {
    /// The Raft term in which it was written.
    #[n(0)]
    pub term: u64,
    /// The leader that wrote it.
    #[n(1)]
    pub leader: ReplicaId,
    /// Its index in the log.
    #[n(2)]
    pub index: LogIndex,
}

impl EntryId {
    /// Whether one leader wrote both entries in one term.
    #[must_use]
    pub fn has_same_leader_and_term(self, other: Self) -> bool {
        (self.term, self.leader) == (other.term, other.leader)
    }
}

impl fmt::Display for EntryId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}.{}", self.term, self.leader, self.index)
    }
}

/// The state of a group after an entry.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode)]
pub struct LogPosition {
    /// The entry.
    #[n(0)]
    pub entry: EntryId,
    /// The group's log time after the entry, in milliseconds since 1970 (DESIGN D5).
    #[n(1)]
    pub time_ms: u64,
}
