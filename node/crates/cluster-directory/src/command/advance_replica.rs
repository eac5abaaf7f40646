//! AdvanceReplica: a successor replica has reached the next stage: it was created, or has joined its group.

use mail_model::ReplicaId;
use minicbor::{Decode, Encode};
use placement::Stage;
use replication::StateTxn;

use super::steer_rebalance::count_move;
use super::{ChangeReply, founded};
use crate::key;
use crate::rejection::{Refused, Rejection};
use crate::rows;

/// Records the stage of a replica. Stages only advance, and repeating one changes nothing.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct AdvanceReplica {
    /// The replica.
    #[n(0)]
    pub replica: ReplicaId,
    /// Its new stage.
    #[n(1)]
    pub stage: Stage,
}

impl AdvanceReplica {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>) -> Result<ChangeReply, Refused> {
        founded(txn)?;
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
        // The replica that it replaces is no longer needed, whether lost or not.
        if let Some(before) = record.succeeds.filter(|_| self.stage == Stage::Member)
            && let Some(mut succeeded) = rows::replica(txn, before)?
        {
            succeeded.retired = true;
            rows::write(txn, key::replica(before), &succeeded);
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
    fn a_successor_that_is_a_member_retires_the_one_before_and_one_that_is_lost_comes_no_further() {
        let mut directory = Replica::founded();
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
        directory.done(lose(1));
        directory.apply(replace.clone());
        directory.done(advance(10, Stage::Joining));
        directory.done(lose(10));
        let replica = ReplicaId(10);
        assert_eq!(
            directory.refusal(advance(10, Stage::Member)),
            Rejection::ReplicaRetired { replica }
        );
        directory.apply(replace);
        directory.done(advance(11, Stage::Member));
        directory.done(advance(11, Stage::Joining));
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
