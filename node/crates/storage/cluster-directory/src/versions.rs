//! Counts the changes to each part of the directory, so that a node rereads only what has changed.
//!
//! The counts follow from the keys that a command has written, so a new command needs no code here.
//!
//! Invariants
//! - Nothing is counted until [`crate::TrackVersions`] has created the row of the counts. From then on every change is.
//! - A count only grows. A recovered directory may repeat one, so a version includes the time of the recovery.
//! - A row of `TOPOLOGY_CHANGES` names all groups and replicas that its change wrote. A large or old change has no row.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::{GroupId, ReplicaId};
use minicbor::{Decode, Encode};
use replication::{ShelfError, StateTxn};

use crate::key;
use crate::limits::{TOPOLOGY_CHANGE_ROWS_MAX, TOPOLOGY_CHANGES_MAX};
use crate::rows::{self, Rows};

/// Tables that nodes follow together.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
#[cbor(index_only)]
pub enum Part {
    /// The [`crate::Topology`], except for its counters of accounts.
    #[n(0)]
    Topology,
    /// The keys of the nodes, and the secrets that are sealed to them.
    #[n(1)]
    Secrets,
    /// Domains and domain aliases.
    #[n(2)]
    Domains,
    /// DKIM keys, and the domains that they sign for.
    #[n(3)]
    Dkim,
    /// ACME orders and certificates.
    #[n(4)]
    Certificates,
    /// Allow and deny lists.
    #[n(5)]
    Rules,
    /// The settings and the progress of the backup.
    #[n(6)]
    Backup,
}

/// Identifies the state of some parts. While it stays the same, so do they.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Version {
    /// See [`crate::Cluster::recovered_ms`].
    #[n(0)]
    pub(crate) recovered_ms: Option<u64>,
    /// The sum of the parts' counts.
    #[n(1)]
    pub(crate) changes: u64,
}

/// How often each part has changed.
pub(crate) type Counts = BTreeMap<Part, u64>;

/// The groups and replicas whose rows one command wrote or deleted.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub(crate) struct TopologyChange {
    #[n(0)]
    pub(crate) groups: BTreeSet<GroupId>,
    #[n(1)]
    pub(crate) replicas: BTreeSet<ReplicaId>,
}

/// `None` while changes are not counted.
pub(crate) fn version(rows: &dyn Rows, parts: &[Part]) -> Result<Option<Version>, ShelfError> {
    let (counts, cluster) = (rows::read::<Counts>(rows, key::VERSIONS)?, rows::cluster(rows)?);
    Ok(counts.zip(cluster).map(|(counts, cluster)| Version {
        recovered_ms: cluster.recovered_ms,
        changes: parts.iter().filter_map(|part| counts.get(part)).sum(),
    }))
}

/// The parts that a row belongs to.
fn parts_of(row: &[u8], has_written_account: bool) -> &'static [Part] {
    match row.get(..1).unwrap_or_default() {
        // A command about an account changes only their counters of accounts.
        key::CLUSTER | key::GROUPS if has_written_account => &[],
        key::NODES => &[Part::Topology, Part::Secrets],
        key::CLUSTER
        | key::GROUPS
        | key::REPLICAS
        | key::SHELVES
        | key::SEATS
        | key::DELETED_REPLICAS
        | key::REBALANCE
        | key::REMOVED_NODES
        | key::REMOVED_SHELVES
        | key::MACHINE_CHANGES
        | key::FLOATING_TERM
        | key::SITE_ROLES
        | key::SHELF_CLASSES
        | key::GROUP_CLASSES
        | key::USAGE
        | key::COUNTS_BYTES => &[Part::Topology],
        key::SECRETS => &[Part::Secrets],
        key::DOMAINS => &[Part::Domains],
        key::DKIM_KEYS | key::DKIM_DOMAINS => &[Part::Dkim],
        key::ORDERS | key::CERTIFICATES => &[Part::Certificates],
        key::LISTS_HEAD | key::LIST_RULES => &[Part::Rules],
        key::BACKUP | key::GROUP_BACKUPS | key::BACKUP_REPORTS => &[Part::Backup],
        _ => &[],
    }
}

/// Counts a command that has written or deleted the rows with these keys.
pub(crate) fn count_changes(txn: &mut StateTxn<'_>, written: &[Vec<u8>]) -> Result<(), ShelfError> {
    let has_written_account = written.iter().any(|row| row.starts_with(key::ACCOUNTS));
    let parts = written.iter().flat_map(|row| parts_of(row, has_written_account));
    let parts = BTreeSet::from_iter(parts.copied());
    if parts.is_empty() {
        return Ok(());
    }
    let Some(mut counts) = rows::read::<Counts>(txn, key::VERSIONS)? else {
        return Ok(());
    };
    for part in parts {
        let count = counts.entry(part).or_default();
        *count += 1;
        if part == Part::Topology {
            record_topology_change(txn, *count, written);
        }
    }
    rows::write(txn, key::VERSIONS.to_vec(), &counts);
    Ok(())
}

fn record_topology_change(txn: &mut StateTxn<'_>, number: u64, written: &[Vec<u8>]) {
    let mut change = TopologyChange::default();
    for row in written {
        if row.starts_with(key::GROUPS) {
            change.groups.extend(key::last_u32(row).map(GroupId));
        } else if row.starts_with(key::REPLICAS) {
            change.replicas.extend(key::last_u64(row).map(ReplicaId));
        }
    }
    if change.groups.len() + change.replicas.len() <= TOPOLOGY_CHANGE_ROWS_MAX {
        rows::write(txn, key::topology_change(number), &change);
    }
    if number > TOPOLOGY_CHANGES_MAX {
        txn.delete(key::topology_change(number - TOPOLOGY_CHANGES_MAX));
    }
}
