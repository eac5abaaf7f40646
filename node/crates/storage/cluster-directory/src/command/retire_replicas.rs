//! RetireReplicas: declares replicas lost. The command is rejected if a group would be left without a majority of good replicas.
//! So nodes that all find their own disk damaged cannot together retire the last replica.

use mail_model::ReplicaId;
use minicbor::{Decode, Encode};
use placement::may_retire;
use replication::{AppliedAt, StateTxn};

use super::{ChangeReply, require_cluster};
use crate::key;
use crate::rejection::{CommandError, Rejection};
use crate::rows;

/// Permanently retires replicas, atomically.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct RetireReplicas {
    /// The replicas.
    #[n(0)]
    pub replicas: Vec<ReplicaId>,
    /// An administrator accepts that a group loses its quorum, with the possible data loss.
    #[n(1)]
    pub accept_data_loss: bool,
}

impl RetireReplicas {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<ChangeReply, CommandError> {
        require_cluster(txn)?;
        let mut records = Vec::with_capacity(self.replicas.len());
        for replica in &self.replicas {
            let record = rows::replica(txn, *replica)?;
            records.push(record.ok_or(Rejection::NoSuchReplica { replica: *replica })?);
        }
        if !self.accept_data_loss {
            let lost = self.replicas.iter().copied().collect();
            may_retire(&rows::assignments(txn)?, &lost).map_err(|group| Rejection::NoMajorityLeft { group })?;
        }
        let records = self.replicas.iter().zip(records);
        for (replica, mut record) in records.filter(|(_, record)| !record.retired) {
            record.retired = true;
            // An administrator's decision is not an accidental loss, and does not block the replacement of other replicas.
            record.lost_ms = (!self.accept_data_loss).then_some(applied.log_time_ms);
            rows::write(txn, key::replica(*replica), &record);
        }
        Ok(ChangeReply::Done)
    }
}

#[cfg(test)]
mod tests {
    use mail_model::GroupId;

    use super::*;
    use crate::testing::Replica;

    fn retire(replicas: &[u64], accept_data_loss: bool) -> RetireReplicas {
        let replicas = replicas.iter().copied().map(ReplicaId).collect();
        RetireReplicas {
            replicas,
            accept_data_loss,
        }
    }

    #[test]
    fn retiring_a_majority_requires_accept_data_loss() {
        let mut replica = Replica::bootstrapped();
        // Retire the replicas on one of the three shelves: one replica of each group.
        replica.apply_ok(retire(&[1, 4, 7], false));
        replica.apply_ok(retire(&[1], false));
        let group = GroupId(1);
        assert_eq!(
            replica.apply_rejected(retire(&[5], false)),
            Rejection::NoMajorityLeft { group }
        );
        replica.apply_ok(retire(&[5], true));
        let replicas = replica.topology().replicas.into_iter();
        let retired = replicas.filter(|info| info.record.retired);
        let retired = retired.map(|info| (info.id.0, info.record.lost_ms.is_some()));
        let expected = [(1, true), (4, true), (5, false), (7, true)];
        assert_eq!(retired.collect::<Vec<_>>(), expected);
    }

    #[test]
    fn one_unknown_replica_rejects_the_whole_command() {
        let mut replica = Replica::bootstrapped();
        let unknown = Rejection::NoSuchReplica { replica: ReplicaId(99) };
        assert_eq!(replica.apply_rejected(retire(&[1, 99], false)), unknown);
    }
}
