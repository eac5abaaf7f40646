//! The state from which a recovery has continued a group. From level 30 on.
//!
//! Invariant: a replica is compared with the first recovery at which it was retired, because it has no entry of a later history.

use std::collections::BTreeSet;

use mail_model::{EntryId, LogPosition, ReplicaId};
use minicbor::{Decode, Encode};

/// One recovery of a group. A retired replica that has later entries is *newer*, and is not deleted.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct RecoveryFork {
    /// The end of the copy from which the group has continued, or of an older copy that a later recovery has used.
    #[n(0)]
    pub position: LogPosition,
    /// The entry up to which the lost history has been merged or given up. Only a later recovery from an older copy lowers it.
    #[n(1)]
    pub settled: EntryId,
    /// The lowest id that no replica had at the recovery.
    #[n(2)]
    pub next_replica: ReplicaId,
    /// The group's replicas that were not retired then.
    #[n(3)]
    pub members: BTreeSet<ReplicaId>,
}

impl RecoveryFork {
    /// Whether a replica of the group was retired by the time of this recovery.
    #[must_use]
    pub fn has_retired(&self, replica: ReplicaId) -> bool {
        replica < self.next_replica && !self.members.contains(&replica)
    }

    /// The recovery among a group's `forks` that has lost entries of a replica whose log ends at `last`, unless they are settled.
    #[must_use]
    pub fn that_lost(forks: &[Self], replica: ReplicaId, last: EntryId) -> Option<&Self> {
        let fork = forks.iter().find(|fork| fork.has_retired(replica))?;
        (last > fork.settled).then_some(fork)
    }
}
