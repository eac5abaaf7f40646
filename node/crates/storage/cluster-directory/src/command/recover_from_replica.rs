//! RecoverFromReplica: an administrator recovers the directory from one replica, after a permanent loss of quorum. In that
//! replica's log, this command directly follows the entry that makes the replica the only member, so that no other change comes
//! first.

use mail_model::{AccountId, GroupId, Level, ReplicaId};
use minicbor::{Decode, Encode};
use replication::{AppliedAt, KeyRange, StateTxn};

use super::{ChangeReply, require_cluster};
use crate::key;
use crate::limits::RECOVERY_ID_GAP;
use crate::record::{Cluster, RemovedAccount};
use crate::rejection::CommandError;
use crate::rows;

/// Retires every other replica of the system group, and advances all id counters past the ids that lost entries may have
/// allocated.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct RecoverFromReplica {
    /// The surviving replica.
    #[n(0)]
    pub replica: ReplicaId,
    /// Whether the recovery promotes the replica's site, from [`Level::SITES`] on. The other site becomes the former primary.
    #[cbor(n(1), skip_if = "std::ops::Not::not")]
    pub promotes: bool,
}

impl RecoverFromReplica {
    /// A recovery that leaves the roles of the sites unchanged.
    #[must_use]
    pub fn of(replica: ReplicaId) -> Self {
        Self {
            replica,
            promotes: false,
        }
    }

    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<ChangeReply, CommandError> {
        let cluster = require_cluster(txn)?;
        forget_forming_groups(txn)?;
        let mut to_retire = Vec::new();
        for row in rows::assignments(txn)? {
            if row.group == GroupId::SYSTEM && row.replica != self.replica && !row.retired {
                to_retire.extend(rows::replica(txn, row.replica)?.map(|record| (row.replica, record)));
            }
        }
        for (replica, mut record) in to_retire {
            record.retired = true;
            rows::write(txn, key::replica(replica), &record);
        }
        if self.promotes && applied.level >= Level::SITES {
            super::machines::promote(txn, applied, self.replica)?;
        }
        super::rebootstrap::clear_table(txn, key::CONSOLE_SESSIONS)?;
        restart_retention(txn, applied)?;
        super::audit::record_gap(txn, applied, "group/recover")?;
        crate::posix::skip_lost_numbers(txn)?;
        let skip = |number: u64| number.saturating_add(RECOVERY_ID_GAP.into());
        let previous_recovery_ms = cluster.recovered_ms.unwrap_or(0);
        let updated = Cluster {
            next_account: AccountId(skip(cluster.next_account.0)),
            next_group: GroupId(cluster.next_group.0.saturating_add(RECOVERY_ID_GAP)),
            next_replica: ReplicaId(skip(cluster.next_replica.0)),
            // Always later than the previous recovery, even if the clock went back.
            recovered_ms: Some(applied.log_time_ms.max(previous_recovery_ms.saturating_add(1))),
            ..cluster
        };
        rows::write(txn, key::CLUSTER.to_vec(), &updated);
        Ok(ChangeReply::Done)
    }
}

/// Restarts the retention period of every removed account, because a log entry that restored such an account may have been lost.
pub(super) fn restart_retention(txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<(), CommandError> {
    for (row, mut removed) in rows::list::<RemovedAccount>(txn, &KeyRange::prefix(key::REMOVED), usize::MAX)? {
        removed.removed_ms = applied.log_time_ms;
        rows::write(txn, row, &removed);
    }
    Ok(())
}

/// Deletes the rows of forming groups without retiring their replicas, so that the nodes keep the data. A lost entry may have
/// opened a forming group, so the group may hold mail and must not be discarded. No group forms below
/// [`mail_model::Level::GROWTH`].
fn forget_forming_groups(txn: &mut StateTxn<'_>) -> Result<(), CommandError> {
    let mut seats = rows::seats(txn)?;
    let forming = std::mem::take(&mut seats.forming);
    if forming.is_empty() {
        return Ok(());
    }
    for row in rows::assignments(txn)? {
        if forming.contains(&row.group) {
            txn.delete(key::replica(row.replica));
        }
    }
    for group in forming {
        txn.delete(key::group(group));
    }
    rows::write(txn, key::SEATS.to_vec(), &seats);
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::Replica;

    #[test]
    fn ids_allocated_by_lost_entries_are_not_reused() {
        let mut survivor = Replica::with_domain("a.org");
        let mut lost = Replica::with_domain("a.org");
        // The last entries that the other replicas acknowledged never reached the survivor.
        let allocated_ids = ["ann@a.org", "bob@a.org"].map(|name| lost.add_account(name));
        survivor.apply_ok(RecoverFromReplica::of(ReplicaId(3)));
        assert!(!allocated_ids.contains(&survivor.add_account("eve@a.org")));
        let (before, after) = (lost.topology().cluster, survivor.topology().cluster);
        assert!(after.next_replica > before.next_replica && after.next_group > before.next_group);
    }

    #[test]
    fn recovery_retires_only_the_other_directory_replicas() {
        let mut directory = Replica::bootstrapped();
        assert_eq!(directory.topology().cluster.recovered_ms, None);
        directory.apply_ok(RecoverFromReplica::of(ReplicaId(3)));
        let first = directory.topology();
        assert_eq!(
            first.given_up().replicas.into_iter().collect::<Vec<_>>(),
            [1, 2].map(ReplicaId)
        );
        directory.apply_ok(RecoverFromReplica::of(ReplicaId(3)));
        let after_second_recovery = directory.topology();
        assert!(after_second_recovery.cluster.recovered_ms > first.cluster.recovered_ms);
    }
}
