//! RecordRecovery: records where a recovery continues a group, and how much of the lost history is merged or given up.

use mail_model::{EntryId, GroupId, LogPosition, ReplicaId};
use minicbor::{Decode, Encode};
use replication::StateTxn;

use super::{ChangeReply, require_cluster};
use crate::limits::RECOVERY_FORKS_MAX;
use crate::record::RecoveryFork;
use crate::rejection::{CommandError, Rejection};
use crate::{key, rows};

/// Changes the [`RecoveryFork`]s of a group.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct RecordRecovery {
    /// The group.
    #[n(0)]
    pub group: GroupId,
    /// What has happened.
    #[n(1)]
    pub step: ForkStep,
}

/// A step of [`RecordRecovery`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub enum ForkStep {
    /// The group continues from this state. The replicas that it gives up must be retired already.
    #[n(0)]
    Continued(#[n(0)] LogPosition),
    /// This newer replica, whose log ends at this entry, is merged or given up. So are the shorter ones of its history.
    #[n(1)]
    Settled(#[n(0)] ReplicaId, #[n(1)] EntryId),
}

impl RecordRecovery {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>) -> Result<ChangeReply, CommandError> {
        let (group, cluster) = (self.group, require_cluster(txn)?);
        let mut record = rows::group(txn, group)?.ok_or(Rejection::NoSuchGroup { group })?;
        match self.step {
            ForkStep::Continued(position) => {
                let mut members = rows::assignments(txn)?;
                members.retain(|row| row.group == group && !row.retired);
                // An older copy also lacks entries that the earlier recoveries had kept.
                for fork in &mut record.forks {
                    fork.settled = fork.settled.min(position.entry);
                    if position.entry < fork.position.entry {
                        fork.position = position;
                    }
                }
                if record.forks.len() >= RECOVERY_FORKS_MAX {
                    record.forks.remove(0);
                }
                record.forks.push(RecoveryFork {
                    position,
                    settled: position.entry,
                    next_replica: cluster.next_replica,
                    members: members.iter().map(|row| row.replica).collect(),
                });
            }
            ForkStep::Settled(replica, last) => {
                if let Some(fork) = record.forks.iter_mut().find(|fork| fork.has_retired(replica)) {
                    fork.settled = fork.settled.max(last);
                }
            }
        }
        rows::write(txn, key::group(group), &record);
        Ok(ChangeReply::Done)
    }
}

#[cfg(test)]
mod tests {
    use mail_model::{Level, LogIndex};

    use super::*;
    use crate::RetireReplicas;
    use crate::testing::Replica;

    #[test]
    fn replica_beyond_its_fork_is_newer_until_its_entries_are_settled() {
        let (mut directory, group) = (Replica::with_domain_at("a.org", Level::ONE_ZERO), GroupId(1));
        let entry = |index| EntryId {
            index: LogIndex(index),
            ..EntryId::default()
        };
        let continued = |index| {
            ForkStep::Continued(LogPosition {
                entry: entry(index),
                time_ms: 1,
            })
        };
        directory.apply_ok(RetireReplicas {
            replicas: vec![ReplicaId(4), ReplicaId(5)],
            accept_data_loss: true,
        });
        // Replica 6 is the survivor, and 99 is created later.
        let log_ends = [(4, 10), (4, 11), (5, 12), (6, 13), (99, 14)];
        for (step, expected) in [
            (continued(10), vec![11, 12]),
            (continued(20), vec![11, 12]),
            (ForkStep::Settled(ReplicaId(4), entry(11)), vec![12]),
            (ForkStep::Settled(ReplicaId(5), entry(12)), vec![]),
            (ForkStep::Settled(ReplicaId(4), entry(11)), vec![]),
            (continued(9), vec![10, 11, 12]),
        ] {
            directory.apply_ok(RecordRecovery { group, step });
            let (forks, mut newer) = (directory.topology().forks(), log_ends.to_vec());
            newer.retain(|(id, last)| RecoveryFork::that_lost(&forks[&group], ReplicaId(*id), entry(*last)).is_some());
            assert_eq!(
                Vec::from_iter(newer.iter().map(|(_, last)| *last)),
                expected,
                "{step:?}"
            );
        }
        assert_eq!(directory.topology().forks()[&group][0].position.entry, entry(9));
    }
}
