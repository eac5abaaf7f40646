//! The ids of retired replicas whose rows were deleted. A disk that returns after years may still hold one of these replicas.

use std::collections::BTreeMap;

use mail_model::ReplicaId;
use minicbor::{Decode, Encode};

use crate::succession::{LocalStep, StoredReplica};

/// A set of replica ids, stored as runs from a first id to a last id. Runs neither overlap nor touch.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
#[cbor(transparent)]
pub struct RetiredReplicaIds(#[n(0)] BTreeMap<u64, u64>);

impl RetiredReplicaIds {
    /// Whether the set is empty.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Whether the set contains this id.
    #[must_use]
    pub fn contains(&self, replica: ReplicaId) -> bool {
        let preceding_run = self.0.range(..=replica.0).next_back();
        preceding_run.is_some_and(|(_, last)| replica.0 <= *last)
    }

    /// Maps the first id of each run to its last id.
    #[must_use]
    pub fn runs(&self) -> &BTreeMap<u64, u64> {
        &self.0
    }

    /// Adds the ids from `first` to `last`.
    pub fn add(&mut self, mut first: u64, mut last: u64) {
        while let Some((&from, &to)) = self.0.range(..=last.saturating_add(1)).next_back()
            && to.saturating_add(1) >= first
        {
            self.0.remove(&from);
            (first, last) = (first.min(from), last.max(to));
        }
        self.0.insert(first, last);
    }

    /// The cleanup steps for replicas in this set that a shelf still holds.
    pub fn local_steps(&self, on_shelf: &[StoredReplica]) -> impl Iterator<Item = LocalStep> {
        let leftovers = on_shelf.iter().filter(|stored| self.contains(stored.replica));
        leftovers.map(|stored| {
            if stored.retired {
                LocalStep::Remove(stored.replica)
            } else {
                LocalStep::Retire(stored.replica)
            }
        })
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn set_contains_added_ids_in_the_fewest_runs(added in prop::collection::vec((1_u64..60, 0_u64..6), 0..30)) {
            let (mut gone, mut ids) = (RetiredReplicaIds::default(), BTreeSet::new());
            for (first, more) in added {
                gone.add(first, first + more);
                ids.extend(first..=first + more);
            }
            prop_assert!((0..70).all(|id| gone.contains(ReplicaId(id)) == ids.contains(&id)));
            prop_assert_eq!(gone.runs().len(), ids.iter().filter(|id| !ids.contains(&(*id - 1))).count());
        }
    }
}
