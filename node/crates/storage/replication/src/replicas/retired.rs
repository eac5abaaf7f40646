//! Retired replicas never run again, although their disks may return without a record of the retirement (DESIGN D2). A node reads
//! the set of retired replicas from its shelves and exchanges it with other nodes. `docs/developer/replication.md` has the table
//! of cases.
//!
//! Invariants
//! - Retirement is permanent. If two copies of the directory conflict, the copy recovered more recently wins and the other copy
//!   is obsolete.
//! - A starting node reports retired replicas only after it has read its shelves, or tried to.
//! - The retirement of a local replica is written to its disk before anything else depends on it.

use std::cmp::Ordering;
use std::collections::BTreeSet;
use std::time::Duration;

use futures::future::join_all;
use mail_model::{ReplicaId, ShelfId};
use openraft::type_config::TypeConfigExt;
use parking_lot::{RwLock, RwLockReadGuard};

use super::{Replica, ReplicaSpec, Replicas};
use crate::api::DirectoryRetiredReplicas;
use crate::limits::{READ_RETIRED_TIMEOUT_MS, READ_SHELVES_TIMEOUT_MS};
use crate::types::GroupTypes;
use crate::watched::Watched;

/// The retired replicas known to this node.
pub(crate) struct RetiredReplicas {
    retired: RwLock<DirectoryRetiredReplicas>,
    /// Local shelves that are still unread and may list more retired replicas.
    unread_shelves: Watched<BTreeSet<ShelfId>>,
}

impl RetiredReplicas {
    pub(super) fn new(shelves: BTreeSet<ShelfId>) -> Self {
        Self {
            retired: RwLock::default(),
            unread_shelves: Watched::new(shelves),
        }
    }

    fn read(&self) -> RwLockReadGuard<'_, DirectoryRetiredReplicas> {
        self.retired.read()
    }

    pub(crate) fn contains(&self, replica: ReplicaId) -> bool {
        self.read().contains(replica)
    }

    /// Merges the retired replicas from one copy of the directory.
    pub(crate) fn merge(&self, incoming: DirectoryRetiredReplicas) {
        let mut current = self.retired.write();
        match incoming.recovered_ms.cmp(&current.recovered_ms) {
            Ordering::Less => {}
            Ordering::Equal => {
                let DirectoryRetiredReplicas {
                    replicas,
                    deleted: deleted_ids,
                    ..
                } = &mut *current;
                for (first, last) in incoming.deleted.runs() {
                    deleted_ids.add(*first, *last);
                }
                replicas.extend(incoming.replicas);
                replicas.retain(|replica| !deleted_ids.contains(*replica));
            }
            Ordering::Greater => *current = incoming,
        }
    }

    /// Whether a directory that was last recovered at this time is the newest directory known to this node.
    pub(crate) fn is_newest_directory(&self, recovered_ms: u64) -> bool {
        recovered_ms >= self.read().recovered_ms
    }

    /// Marks a local shelf as read, or as unreadable.
    pub(super) fn mark_shelf_read(&self, shelf: ShelfId) {
        self.unread_shelves.modify(|unread| unread.remove(&shelf));
    }

    /// The retired replicas among `replicas`.
    fn filter_retired(&self, replicas: &[ReplicaId]) -> DirectoryRetiredReplicas {
        let current = self.read();
        let replicas = replicas.iter().filter(|replica| current.contains(**replica));
        DirectoryRetiredReplicas {
            recovered_ms: current.recovered_ms,
            replicas: replicas.copied().collect(),
            ..DirectoryRetiredReplicas::default()
        }
    }
}

impl<C: GroupTypes> Replicas<C> {
    /// Asks the other nodes whether local replicas were retired while this node was out of contact, and stops those replicas
    /// permanently. Waits for any silent node that is not yet known to be dead.
    pub(crate) async fn stop_retired(&self) {
        let running_replicas = self.all();
        if running_replicas.is_empty() {
            return;
        }
        let ids = running_replicas.iter().map(|replica| replica.id()).collect();
        let mut nodes = self.plans.other_nodes(self.peers.node());
        nodes.extend(self.peers.others());
        self.peers.retain_queried(&mut nodes);
        self.request_seen(nodes, ids, true).await;
        // Stop them concurrently, so that a hung disk cannot keep replicas on other shelves running.
        let retired = running_replicas
            .iter()
            .filter(|replica| self.retired.contains(replica.id()));
        join_all(retired.map(|replica| self.stop_permanently(replica))).await;
    }

    pub(super) async fn stop_permanently(&self, replica: &Replica<C>) {
        let (id, group) = (replica.id(), replica.group());
        let shelf = replica.machine().store().shelf().clone();
        self.remove(id).await;
        let task_shelf = shelf.clone();
        match shelf.run_io(move || task_shelf.retire_replica(id)).await {
            Ok(()) => tracing::warn!(replica = %id, %group, "replica stopped: its group has retired it"),
            // The replica asks again at its next start.
            Err(error) => tracing::error!(replica = %id, %group, %error, "failed to mark a stopped replica as retired"),
        }
    }

    /// Reads the retired replicas listed by local replicas that are not running yet.
    pub(super) async fn read_retired(&self, replicas: &[ReplicaSpec]) {
        for spec in replicas {
            let (store, app) = (spec.store.clone(), spec.app.clone());
            let read = spec
                .store
                .shelf()
                .run_io(move || app.retired_replicas(&store.state_view()?));
            // A read error is reported later, when the replica starts.
            if let Ok(listed) = read.await {
                self.retired.merge(listed);
            }
        }
    }

    /// The retired replicas among `replicas`, for any node's request. Waits briefly for unread shelves to complete the answer.
    pub(super) async fn retired_among(&self, replicas: &[ReplicaId]) -> DirectoryRetiredReplicas {
        let is_read = self.retired.unread_shelves.wait_for(BTreeSet::is_empty);
        // The timeout keeps a hung disk from blocking other nodes' start.
        let startup_remaining =
            Duration::from_millis(READ_SHELVES_TIMEOUT_MS).saturating_sub(self.peers.timeline().uptime());
        let _ = C::timeout(
            startup_remaining.min(Duration::from_millis(READ_RETIRED_TIMEOUT_MS)),
            is_read,
        )
        .await;
        self.retired.filter_retired(replicas)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn retired_set(recovered_ms: u64, replicas: &[u64]) -> DirectoryRetiredReplicas {
        DirectoryRetiredReplicas {
            recovered_ms,
            replicas: replicas.iter().copied().map(ReplicaId).collect(),
            ..DirectoryRetiredReplicas::default()
        }
    }

    #[test]
    fn replica_stays_retired_after_its_row_is_deleted() {
        let (table, mut later_set) = (RetiredReplicas::new(BTreeSet::new()), retired_set(0, &[]));
        later_set.deleted.add(1, 2);
        table.merge(later_set);
        table.merge(retired_set(0, &[1]));
        assert_eq!(table.filter_retired(&[1, 2, 3].map(ReplicaId)), retired_set(0, &[1, 2]));
    }

    #[test]
    fn more_recently_recovered_directory_takes_precedence() {
        let table = RetiredReplicas::new(BTreeSet::new());
        table.merge(retired_set(0, &[1]));
        table.merge(retired_set(0, &[2]));
        assert!(table.contains(ReplicaId(1)) && table.contains(ReplicaId(2)));
        // The directory was recovered from n3, and later from n1 by an administrator who did not know of n3.
        table.merge(retired_set(7, &[1, 2]));
        table.merge(retired_set(9, &[2, 3]));
        table.merge(retired_set(7, &[1]));
        assert_eq!(table.filter_retired(&[1, 2, 3].map(ReplicaId)), retired_set(9, &[2, 3]));
    }
}
