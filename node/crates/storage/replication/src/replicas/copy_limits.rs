//! The settings for copying replicas, and the pace that follows from them and from a group's redundancy.

use std::sync::Arc;

use mail_model::{GroupId, ReplicaId};

use super::Replicas;
use crate::limits::URGENT_COPIES_MAX;
use crate::raft::pace::{Pace, PaceSource};
use crate::types::GroupTypes;

/// How much space and time the copying of replicas may take on each shelf.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CopyLimits {
    /// A replica that catches up from a snapshot must keep its disk's usage below this many percent.
    pub full_percent: u32,
    /// The share of a busy shelf's time for groups that have a spare copy, in percent. `None` selects the default.
    pub share_percent: Option<u32>,
}

impl Default for CopyLimits {
    fn default() -> Self {
        Self {
            full_percent: 100,
            share_percent: None,
        }
    }
}

impl<C: GroupTypes> Replicas<C> {
    pub(crate) fn set_copy_limits(&self, limits: CopyLimits) {
        *self.copy_limits.lock() = limits;
    }

    /// The pace of a snapshot that is not urgent.
    pub(super) fn shared_pace(&self) -> Pace {
        let share_percent = self.copy_limits.lock().share_percent;
        share_percent.map_or(Pace::DEFAULT, Pace::Shared)
    }

    /// The pace of a snapshot for `receiver`. Sender and receiver each decide this from the plan, which omits lost replicas.
    pub(super) fn snapshot_pace(&self, group: GroupId, receiver: ReplicaId) -> Pace {
        let mut copies = self.plans.members(group);
        copies.retain(|(id, place, votes)| votes.is_voter() && *id != receiver && !self.peers.health().is_bad(*place));
        if copies.len() <= URGENT_COPIES_MAX {
            Pace::Urgent
        } else {
            self.shared_pace()
        }
    }

    /// [`Self::snapshot_pace`] for the sender of a group's snapshots.
    pub(super) fn pace_source(self: &Arc<Self>, group: GroupId) -> PaceSource {
        let replicas = Arc::downgrade(self);
        Arc::new(move |receiver| {
            let replicas = replicas.upgrade();
            replicas.map_or(Pace::DEFAULT, |replicas| replicas.snapshot_pace(group, receiver))
        })
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use mail_model::{Level, NodeId, ShelfId};
    use placement::{GroupPlan, ReplicaPlace};

    use super::*;
    use crate::peers::{Peers, SystemClock};
    use crate::replicas::Plans;
    use crate::types::TokioTypes;

    #[tokio::test]
    async fn only_a_group_without_a_spare_copy_is_copied_at_full_speed() {
        let (node, group, successor) = (NodeId([1; 16]), GroupId(1), ReplicaId(9));
        let member = |id: u8| {
            let shelf = ShelfId([id; 16]);
            (ReplicaId(id.into()), ReplicaPlace { node, shelf })
        };
        let plan = GroupPlan {
            group,
            voters: [1, 2, 3].map(member).into(),
            learners: vec![member(9)],
            level: Level::FIRST,
        };
        let peers = Arc::new(Peers::<TokioTypes>::new(node, 0, Arc::new(SystemClock)));
        let replicas = Replicas::new(peers, Plans::new(vec![plan]), BTreeSet::new(), Level::MAX_SUPPORTED);
        replicas.set_copy_limits(CopyLimits {
            share_percent: Some(40),
            ..CopyLimits::default()
        });
        assert_eq!(replicas.snapshot_pace(group, successor), Pace::Shared(40));
        assert_eq!(replicas.snapshot_pace(group, ReplicaId(3)), Pace::Urgent);
        replicas.mark_shelf_unavailable(ShelfId([1; 16]));
        assert_eq!(replicas.snapshot_pace(group, successor), Pace::Urgent);
    }
}
