//! RebootstrapCluster: the first command of a directory that a new cluster has restored from a backup.
//!
//! Invariant: afterwards, only journal events refer to a node, a shelf or a replica of the former cluster.

use std::collections::BTreeSet;
use std::ops::ControlFlow;

use mail_model::{AccountId, GroupId, Level};
use minicbor::{Decode, Encode};
use replication::{AppliedAt, KeyRange, ShelfError, StateTxn};

use super::recover_from_replica::restart_retention;
use super::{BootstrapCluster, ChangeReply, require_cluster};
use crate::limits::RECOVERY_ID_GAP;
use crate::record::{Cluster, Group, Orders};
use crate::rejection::{CommandError, Rejection};
use crate::{key, rows};

/// The tables about the former machines, including their secrets and their work in progress.
const MACHINE_TABLES: &[&[u8]] = &[
    key::NODES,
    key::SHELVES,
    key::REPLICAS,
    key::AUTHORITY,
    key::REMOVED_NODES,
    key::REMOVED_SHELVES,
    key::MACHINE_CHANGES,
    key::SECRETS,
    key::SEATS,
    key::DELETED_REPLICAS,
    key::REBALANCE,
    key::FLOATING_TERM,
    key::SITE_ROLES,
    key::SITE_MERGES,
    key::BACKUP,
    key::GROUP_BACKUPS,
    key::BACKUP_REPORTS,
    key::SHELF_CLASSES,
    key::USAGE,
    key::GROUP_SPACE,
    key::USAGE_HISTORY,
    key::QUEUE_LENGTHS,
];

/// The tables with private keys that [`crate::SecretName::CertificateKeys`] decrypts.
const WRAPPED_KEY_TABLES: &[&[u8]] = &[key::ORDERS, key::CERTIFICATES, key::DKIM_KEYS, key::DKIM_DOMAINS];

/// Transfers the directory to another cluster. Domains, accounts, aliases, policy, lists, events and the level are preserved.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct RebootstrapCluster {
    /// The new cluster, with all groups that have finished forming. The version, level and policy in this command are ignored.
    #[n(0)]
    pub bootstrap: BootstrapCluster,
    /// Whether the secret for certificates and DKIM is carried over. If not, the certificate and DKIM keys are deleted, too.
    #[n(1)]
    pub keeps_keys: bool,
}

impl RebootstrapCluster {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<ChangeReply, CommandError> {
        if applied.level < Level::BACKUP {
            let reason = format!("it needs level {}", Level::BACKUP);
            return Err(Rejection::Unreadable { reason }.into());
        }
        let (cluster, forming) = (require_cluster(txn)?, rows::seats(txn)?.forming);
        let groups = rows::list::<Group>(txn, &KeyRange::prefix(key::GROUPS), usize::MAX)?;
        let groups = groups.iter().filter_map(|(row, _)| key::last_u32(row).map(GroupId));
        let open_groups = groups.filter(|group| !forming.contains(group)).collect();
        self.check(&cluster, &open_groups, applied.level)
            .map_err(|reason| Rejection::InvalidBootstrap { reason })?;

        let keys = WRAPPED_KEY_TABLES.iter().filter(|_| !self.keeps_keys);
        for table in MACHINE_TABLES.iter().chain(keys) {
            clear_table(txn, table)?;
        }
        forming.into_iter().for_each(|group| txn.delete(key::group(group)));
        // Drop the order in progress: the former cluster may have finished it.
        if let Some(mut orders) = rows::read::<Orders>(txn, key::ORDERS)? {
            (orders.order, orders.steps) = (None, orders.steps + 1);
            rows::write(txn, key::ORDERS.to_vec(), &orders);
        }
        clear_table(txn, key::CONSOLE_SESSIONS)?;
        restart_retention(txn, applied)?;
        super::audit::record_gap(txn, applied, "backup/restore-cluster")?;
        crate::posix::skip_lost_numbers(txn)?;
        self.bootstrap.write_machines(txn, applied.level);
        let updated = Cluster {
            id: self.bootstrap.cluster,
            next_account: AccountId(cluster.next_account.0.saturating_add(RECOVERY_ID_GAP.into())),
            next_replica: self.bootstrap.next_replica(),
            bootstrapped_ms: applied.log_time_ms,
            recovered_ms: None,
            ..cluster
        };
        rows::write(txn, key::CLUSTER.to_vec(), &updated);
        Ok(ChangeReply::Done)
    }

    fn check(&self, former: &Cluster, open_groups: &BTreeSet<GroupId>, level: Level) -> Result<(), String> {
        let bootstrap = &self.bootstrap;
        bootstrap.check(level)?;
        if bootstrap.cluster == former.id {
            return Err("it has the id of the former cluster".to_owned());
        }
        if bootstrap
            .replicas
            .iter()
            .any(|replica| replica.id < former.next_replica)
        {
            return Err("a replica has an id that the former cluster has given".to_owned());
        }
        if BTreeSet::from_iter(bootstrap.groups.iter().copied()) != *open_groups {
            return Err("its groups are not those of the former cluster".to_owned());
        }
        Ok(())
    }
}

pub(super) fn clear_table(txn: &mut StateTxn<'_>, table: &[u8]) -> Result<(), ShelfError> {
    let mut keys = Vec::new();
    txn.scan(&KeyRange::prefix(table), &mut |key, _| {
        keys.push(key.to_vec());
        ControlFlow::Continue(())
    })?;
    keys.into_iter().for_each(|key| txn.delete(key));
    Ok(())
}

#[cfg(test)]
mod tests {
    use mail_model::{NodeId, ReplicaId, ShelfId};

    use super::*;
    use crate::testing::{Replica, add_node_command, bootstrap_command, rebootstrap_command};
    use crate::{FloatingTerm, RemoveAccount, SetFloatingHolder};

    fn former_directory() -> Replica {
        Replica::with_domain("a.org").at_level(Level::BACKUP)
    }

    #[test]
    fn accounts_are_preserved_and_former_machines_are_removed() {
        let mut directory = former_directory();
        let (ann, bob) = (
            directory.add_active_account("ann@a.org"),
            directory.add_active_account("bob@a.org"),
        );
        directory.apply_ok(RemoveAccount { account: bob });
        directory.apply_ok(add_node_command(4));
        let next = FloatingTerm {
            number: 1,
            holder: Some(NodeId([4; 16])),
            may_overlap: false,
        };
        directory.apply_ok(SetFloatingHolder { next });
        directory.memory.now_ms += 1 << 40;
        directory.apply_ok(rebootstrap_command());

        let ids = (1..=4).flat_map(|number| [NodeId([number; 16]).0, ShelfId([0x10 + number; 16]).0]);
        let ids = Vec::from_iter(ids.chain([bootstrap_command().cluster.0]));
        for (key, value) in directory.memory.rows() {
            let row = [&key[..], &value].concat();
            assert!(!row.windows(16).any(|part| ids.iter().any(|id| id == part)), "{key:?}");
        }
        assert_eq!(directory.recipients("ann@a.org")[0].account, ann);
        assert!(directory.add_account("eve@a.org").0 > RECOVERY_ID_GAP.into());
        assert_eq!(directory.topology().cluster.next_replica, ReplicaId(103));
        let removed = rows::removed(&directory.view(), bob).unwrap().unwrap();
        assert!(
            removed.removed_ms > 1 << 40,
            "its mail is kept for the whole time again"
        );
    }

    #[test]
    fn rebootstrap_requires_all_groups_and_fresh_ids() {
        let changes: [fn(&mut BootstrapCluster); 3] = [
            |found| found.cluster = bootstrap_command().cluster,
            |found| found.replicas[0].id = ReplicaId(9),
            |found| {
                found.groups.pop();
                found.replicas.pop();
            },
        ];
        for change in changes {
            let mut command = rebootstrap_command();
            change(&mut command.bootstrap);
            assert!(matches!(
                former_directory().apply_rejected(command),
                Rejection::InvalidBootstrap { .. }
            ));
        }
        let rejection = former_directory()
            .at_level(Level(9))
            .apply_rejected(rebootstrap_command());
        assert!(matches!(rejection, Rejection::Unreadable { .. }));
    }
}
