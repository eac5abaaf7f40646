//! RebootstrapCluster: the first command of a directory that a new cluster has restored from a backup.
//!
//! Invariant: afterwards only events name a node, a shelf or a replica of the former cluster.

use std::collections::BTreeSet;
use std::ops::ControlFlow;

use mail_model::{AccountId, GroupId, Level};
use minicbor::{Decode, Encode};
use replication::{AppliedAt, KeyRange, ShelfError, StateTxn};

use super::go_on_from::restart_retention;
use super::{ChangeReply, Found, founded};
use crate::limits::NUMBERS_SKIPPED;
use crate::record::{Cluster, Group, Orders};
use crate::rejection::{Refused, Rejection};
use crate::{key, rows};

/// The tables about the former machines, including their secrets and their work in progress.
const OF_MACHINES: &[&[u8]] = &[
    key::NODES,
    key::SHELVES,
    key::REPLICAS,
    key::AUTHORITY,
    key::REMOVED_NODES,
    key::REMOVED_SHELVES,
    key::MACHINE_CHANGES,
    key::SECRETS,
    key::SEATS,
    key::GONE,
    key::REBALANCE,
    key::TURN,
    key::BACKUP,
    key::GROUP_BACKUPS,
    key::BACKUP_REPORTS,
];

/// The tables with private keys that [`crate::SecretName::CertificateKeys`] decrypts.
const OF_WRAPPED_KEYS: &[&[u8]] = &[key::ORDERS, key::CERTIFIED, key::DKIM_KEYS, key::DKIM_DOMAINS];

/// Transfers the directory to another cluster. Domains, accounts, aliases, policy, lists, events and the level are preserved.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Refound {
    /// The new cluster, with all groups that are open. Its version, level and policy are ignored.
    #[n(0)]
    pub found: Found,
    /// Whether the secret for certificates and DKIM is carried over. If not, their keys are deleted, too.
    #[n(1)]
    pub keeps_keys: bool,
}

impl Refound {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, at: &AppliedAt) -> Result<ChangeReply, Refused> {
        if at.level < Level::BACKUP {
            let reason = format!("it needs level {}", Level::BACKUP);
            return Err(Rejection::Unreadable { reason }.into());
        }
        let (cluster, forming) = (founded(txn)?, rows::seats(txn)?.forming);
        let groups = rows::list::<Group>(txn, &KeyRange::prefix(key::GROUPS), usize::MAX)?;
        let groups = groups.iter().filter_map(|(row, _)| key::last_u32(row).map(GroupId));
        let open = groups.filter(|group| !forming.contains(group)).collect();
        self.check(&cluster, &open)
            .map_err(|reason| Rejection::BadFounding { reason })?;

        let keys = OF_WRAPPED_KEYS.iter().filter(|_| !self.keeps_keys);
        for table in OF_MACHINES.iter().chain(keys) {
            clear(txn, table)?;
        }
        forming.into_iter().for_each(|group| txn.delete(key::group(group)));
        // Drop the order in progress: the former cluster may have finished it.
        if let Some(mut orders) = rows::read::<Orders>(txn, key::ORDERS)? {
            (orders.order, orders.steps) = (None, orders.steps + 1);
            rows::write(txn, key::ORDERS.to_vec(), &orders);
        }
        restart_retention(txn, at)?;
        self.found.write_machines(txn);
        let renewed = Cluster {
            id: self.found.cluster,
            next_account: AccountId(cluster.next_account.0.saturating_add(NUMBERS_SKIPPED.into())),
            next_replica: self.found.next_replica(),
            founded_ms: at.log_time_ms,
            recovered_ms: None,
            ..cluster
        };
        rows::write(txn, key::CLUSTER.to_vec(), &renewed);
        Ok(ChangeReply::Done)
    }

    fn check(&self, former: &Cluster, open: &BTreeSet<GroupId>) -> Result<(), String> {
        let found = &self.found;
        found.check()?;
        if found.cluster == former.id {
            return Err("it has the id of the former cluster".to_owned());
        }
        if found.replicas.iter().any(|replica| replica.id < former.next_replica) {
            return Err("a replica has an id that the former cluster has allocated".to_owned());
        }
        if BTreeSet::from_iter(found.groups.iter().copied()) != *open {
            return Err("its groups are not those of the former cluster".to_owned());
        }
        Ok(())
    }
}

fn clear(txn: &mut StateTxn<'_>, table: &[u8]) -> Result<(), ShelfError> {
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
    use crate::testing::{Replica, founding, newcomer, refounding};
    use crate::{PassTurn, RemoveAccount, Turn};

    fn former() -> Replica {
        Replica::with_domain("a.org").at_level(Level::BACKUP)
    }

    #[test]
    fn people_stay_and_no_row_names_a_former_machine() {
        let mut directory = former();
        let (ann, bob) = (directory.active("ann@a.org"), directory.active("bob@a.org"));
        directory.done(RemoveAccount { account: bob });
        directory.done(newcomer(4));
        let next = Turn {
            number: 1,
            holder: Some(NodeId([4; 16])),
            may_overlap: false,
        };
        directory.done(PassTurn { next });
        directory.memory.now_ms += 1 << 40;
        directory.done(refounding());

        let ids = (1..=4).flat_map(|number| [NodeId([number; 16]).0, ShelfId([0x10 + number; 16]).0]);
        let ids = Vec::from_iter(ids.chain([founding().cluster.0]));
        for (key, value) in directory.memory.rows() {
            let row = [&key[..], &value].concat();
            assert!(!row.windows(16).any(|part| ids.iter().any(|id| id == part)), "{key:?}");
        }
        assert_eq!(directory.recipients("ann@a.org")[0].account, ann);
        assert!(directory.add("eve@a.org").0 > NUMBERS_SKIPPED.into());
        assert_eq!(directory.topology().cluster.next_replica, ReplicaId(103));
        let removed = rows::removed(&directory.view(), bob).unwrap().unwrap();
        assert!(
            removed.removed_ms > 1 << 40,
            "its mail is kept for the whole time again"
        );
    }

    #[test]
    fn it_takes_all_groups_and_no_former_id() {
        let changes: [fn(&mut Found); 3] = [
            |found| found.cluster = founding().cluster,
            |found| found.replicas[0].id = ReplicaId(9),
            |found| {
                found.groups.pop();
                found.replicas.pop();
            },
        ];
        for change in changes {
            let mut command = refounding();
            change(&mut command.found);
            assert!(matches!(former().refusal(command), Rejection::BadFounding { .. }));
        }
        let refusal = former().at_level(Level(9)).refusal(refounding());
        assert!(matches!(refusal, Rejection::Unreadable { .. }));
    }
}
