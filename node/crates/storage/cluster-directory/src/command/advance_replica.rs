//! AdvanceReplica: records that a replacement replica has reached the next stage: it was created, or has joined its group.

use mail_model::ReplicaId;
use minicbor::{Decode, Encode};
use placement::Stage;
use replication::StateTxn;

use super::steer_rebalance::count_move;
use super::{ChangeReply, require_cluster};
use crate::key;
use crate::rejection::{CommandError, Rejection};
use crate::rows;

/// Records the stage of a replica. Stages only advance, and repeating a stage changes nothing.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct AdvanceReplica {
    /// The replica.
    #[n(0)]
    pub replica: ReplicaId,
    /// The replica's new stage.
    #[n(1)]
    pub stage: Stage,
}

impl AdvanceReplica {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>) -> Result<ChangeReply, CommandError> {
        require_cluster(txn)?;
        let replica = self.replica;
        let Some(mut record) = rows::replica(txn, replica)? else {
            return Err(Rejection::NoSuchReplica { replica }.into());
        };
        if record.stage >= self.stage {
            return Ok(ChangeReply::Done);
        }
        if record.retired {
            return Err(Rejection::ReplicaRetired { replica }.into());
        }
        record.stage = self.stage;
        rows::write(txn, key::replica(replica), &record);
        if self.stage == Stage::Member {
            count_move(txn)?;
        }
        // The predecessor is no longer needed, whether or not it was lost.
        if let Some(predecessor_id) = record.succeeds.filter(|_| self.stage == Stage::Member)
            && let Some(mut predecessor) = rows::replica(txn, predecessor_id)?
        {
            predecessor.retired = true;
            rows::write(txn, key::replica(predecessor_id), &predecessor);
        }
        Ok(ChangeReply::Done)
    }
}

#[cfg(test)]
mod tests {
    use mail_model::ShelfId;

    use super::*;
    use crate::command::{ReplaceReplica, RetireReplicas};
    use crate::testing::Replica;

    #[test]
    fn joined_successor_retires_predecessor_and_lost_one_cannot_advance() {
        let mut directory = Replica::bootstrapped();
        let lose = |replica| RetireReplicas {
            replicas: vec![ReplicaId(replica)],
            accept_data_loss: false,
        };
        let advance = |replica, stage| AdvanceReplica {
            replica: ReplicaId(replica),
            stage,
        };
        let replace = ReplaceReplica {
            replica: ReplicaId(1),
            shelf: ShelfId([0x11; 16]),
        };
        directory.apply_ok(lose(1));
        directory.apply(replace.clone());
        directory.apply_ok(advance(10, Stage::Joining));
        directory.apply_ok(lose(10));
        let replica = ReplicaId(10);
        assert_eq!(
            directory.apply_rejected(advance(10, Stage::Member)),
            Rejection::ReplicaRetired { replica }
        );
        directory.apply(replace);
        directory.apply_ok(advance(11, Stage::Member));
        directory.apply_ok(advance(11, Stage::Joining));
        let rows = directory.topology().replicas;
        let row = |id| {
            rows.iter()
                .find(|info| info.id == ReplicaId(id))
                .map(|info| (info.record.retired, info.record.stage))
        };
        assert_eq!(row(1), Some((true, Stage::Member)));
        assert_eq!(row(11), Some((false, Stage::Member)));
    }
}
