//! ReplaceReplica: plans a replica on another shelf, to replace one that is lost or has to move.

use mail_model::{ReplicaId, ShelfId};
use minicbor::{Decode, Encode};
use placement::{Stage, is_changing};
use replication::StateTxn;

use super::{ChangeReply, require_cluster};
use crate::key;
use crate::limits::REPLICAS_MAX;
use crate::record::Replica;
use crate::rejection::{CommandError, Rejection};
use crate::rows;

/// Plans the successor of a replica. The node that owns the target shelf creates the successor.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ReplaceReplica {
    /// The replica to replace.
    #[n(0)]
    pub replica: ReplicaId,
    /// The target shelf.
    #[n(1)]
    pub shelf: ShelfId,
}

impl ReplaceReplica {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>) -> Result<ChangeReply, CommandError> {
        let mut cluster = require_cluster(txn)?;
        let Some(record) = rows::replica(txn, self.replica)? else {
            return Err(Rejection::NoSuchReplica { replica: self.replica }.into());
        };
        let assignments = rows::assignments(txn)?;
        let has_successor = assignments
            .iter()
            .any(|row| row.succeeds == Some(self.replica) && row.stage == Stage::Member);
        let mut group_replicas = assignments
            .iter()
            .filter(|row| row.group == record.group && !row.retired);
        if assignments.len() >= REPLICAS_MAX {
            return Err(Rejection::too_many("replicas that a cluster ever had", REPLICAS_MAX).into());
        }
        let reason = if is_changing(&assignments, record.group) {
            Some("another replica of its group is on its way")
        } else if has_successor || record.stage != Stage::Member {
            Some("it is no member of its group")
        } else if group_replicas.any(|row| row.place.shelf == self.shelf) {
            Some("its group has a replica on that shelf already")
        } else if rows::shelf(txn, self.shelf)?.is_none() {
            Some("there is no such shelf")
        } else {
            None
        };
        if let Some(reason) = reason {
            let (replica, reason) = (self.replica, reason.to_owned());
            return Err(Rejection::NotReplaceable { replica, reason }.into());
        }
        let replica = cluster.next_replica;
        cluster.next_replica = ReplicaId(replica.0 + 1);
        let successor = Replica {
            group: record.group,
            shelf: self.shelf,
            retired: false,
            learner: record.learner,
            succeeds: Some(self.replica),
            stage: Stage::Planned,
            lost_ms: None,
            vote_change: None,
        };
        rows::write(txn, key::replica(replica), &successor);
        rows::write(txn, key::CLUSTER.to_vec(), &cluster);
        Ok(ChangeReply::ReplicaPlanned { replica })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{AdvanceReplica, RetireReplicas};
    use crate::testing::Replica as TestReplica;

    fn replace(replica: u64, shelf: u8) -> ReplaceReplica {
        ReplaceReplica {
            replica: ReplicaId(replica),
            shelf: ShelfId([0x10 + shelf; 16]),
        }
    }

    #[test]
    fn successor_gets_a_fresh_id_and_only_one_moves_at_a_time() {
        let mut directory = TestReplica::bootstrapped();
        let not_replaceable = |reason: &str| Rejection::NotReplaceable {
            replica: ReplicaId(1),
            reason: reason.to_owned(),
        };
        let shelf_in_use = not_replaceable("its group has a replica on that shelf already");
        assert_eq!(
            directory.apply_rejected(replace(1, 1)),
            shelf_in_use,
            "it is there itself"
        );
        let lost = RetireReplicas {
            replicas: vec![ReplicaId(1)],
            accept_data_loss: false,
        };
        directory.apply_ok(lost);
        assert_eq!(directory.apply_rejected(replace(1, 2)), shelf_in_use);
        assert_eq!(
            directory.apply_rejected(replace(1, 9)),
            not_replaceable("there is no such shelf")
        );
        let replica = ReplicaId(10);
        assert_eq!(directory.apply(replace(1, 1)), ChangeReply::ReplicaPlanned { replica });
        assert_eq!(
            directory.apply_rejected(replace(1, 1)),
            not_replaceable("another replica of its group is on its way")
        );
        for stage in [Stage::Joining, Stage::Member] {
            directory.apply_ok(AdvanceReplica { replica, stage });
        }
        assert_eq!(
            directory.apply_rejected(replace(1, 1)),
            not_replaceable("it is no member of its group")
        );
        assert_eq!(directory.topology().cluster.next_replica, ReplicaId(11));
    }
}
