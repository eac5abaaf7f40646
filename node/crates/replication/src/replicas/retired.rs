//! Replicas that never run again, although their disks may come back and know nothing of it (DESIGN D2): what a node has read of
//! them, tells others and hears. `docs/developer/replication.md` has the table of cases.
//!
//! Invariants
//! - Who was retired stays so. Of two copies of the directory that contradict each other, only the one counts that went on from
//!   one replica later: the other one was left behind.
//! - A node that has just started tells nobody who was retired before it has read what its shelves say, or has tried.
//! - That a replica of this node was retired is on its disk before anything else follows from it.

use std::cmp::Ordering;
use std::collections::BTreeSet;
use std::sync::{PoisonError, RwLock, RwLockReadGuard};
use std::time::Duration;

use futures::future::join_all;
use mail_model::{ReplicaId, ShelfId};
use openraft::type_config::TypeConfigExt;

use super::{Replica, Replicas, Starting};
use crate::api::GivenUp;
use crate::limits::{READ_GIVEN_UP_MS, READ_SHELVES_MS};
use crate::types::GroupTypes;
use crate::watched::Watched;

/// What this node knows of them.
pub(crate) struct RetiredReplicas {
    known: RwLock<GivenUp>,
    /// Shelves of this node that may say more.
    unread: Watched<BTreeSet<ShelfId>>,
}

impl RetiredReplicas {
    pub(super) fn new(shelves: BTreeSet<ShelfId>) -> Self {
        Self {
            known: RwLock::default(),
            unread: Watched::new(shelves),
        }
    }

    fn read(&self) -> RwLockReadGuard<'_, GivenUp> {
        self.known.read().unwrap_or_else(PoisonError::into_inner)
    }

    pub(crate) fn has(&self, replica: ReplicaId) -> bool {
        self.read().has(replica)
    }

    /// Takes note of what a copy of the directory says.
    pub(crate) fn learn(&self, said: GivenUp) {
        let mut known = self.known.write().unwrap_or_else(PoisonError::into_inner);
        match said.recovered_ms.cmp(&known.recovered_ms) {
            Ordering::Less => {}
            Ordering::Equal => {
                let GivenUp { replicas, gone, .. } = &mut *known;
                for (first, last) in said.gone.runs() {
                    gone.add(*first, *last);
                }
                replicas.extend(said.replicas);
                replicas.retain(|replica| !gone.contains(*replica));
            }
            Ordering::Greater => *known = said,
        }
    }

    /// Whether a directory that last went on from one replica at this time is the newest that is known here.
    pub(crate) fn is_newest_directory(&self, recovered_ms: u64) -> bool {
        recovered_ms >= self.read().recovered_ms
    }

    /// Nothing more is to be expected of a shelf of this node.
    pub(super) fn was_read(&self, shelf: ShelfId) {
        self.unread.modify(|unread| unread.remove(&shelf));
    }

    /// Those among `replicas`.
    fn of(&self, replicas: &[ReplicaId]) -> GivenUp {
        let known = self.read();
        let replicas = replicas.iter().filter(|replica| known.has(**replica));
        GivenUp {
            recovered_ms: known.recovered_ms,
            replicas: replicas.copied().collect(),
            ..GivenUp::default()
        }
    }
}

impl<C: GroupTypes> Replicas<C> {
    /// Asks the other nodes whether replicas that run here were retired while this node could not hear of it, and ends those for
    /// good. Takes as long as a node takes that is silent and not yet known to be dead.
    pub(crate) async fn end_retired(&self) {
        let running = self.all();
        if running.is_empty() {
            return;
        }
        let ids = running.iter().map(|replica| replica.id()).collect();
        let mut nodes = self.plans.other_nodes(self.peers.node());
        nodes.extend(self.peers.others());
        nodes.retain(|node| !self.peers.health().dead.contains(node));
        self.ask_what_was_seen(nodes, ids, true).await;
        // All at once: a disk that hangs must not keep those on other shelves running.
        let retired = running.iter().filter(|replica| self.retired.has(replica.id()));
        join_all(retired.map(|replica| self.end_for_good(replica))).await;
    }

    async fn end_for_good(&self, replica: &Replica<C>) {
        let (id, group) = (replica.id(), replica.group());
        let shelf = replica.machine().store().shelf().clone();
        self.end(id).await;
        let of_call = shelf.clone();
        match shelf.run_io(move || of_call.retire_replica(id)).await {
            Ok(()) => tracing::warn!(replica = %id, %group, "replica ended: its group has given it up"),
            // Its next start asks again.
            Err(error) => tracing::error!(replica = %id, %group, %error, "replica ended, and is not retired yet"),
        }
    }

    /// Reads what replicas of this node that do not run yet say of others.
    pub(super) async fn read_retired(&self, replicas: &[Starting]) {
        for one in replicas {
            let (store, app) = (one.store.clone(), one.app.clone());
            let read = one.store.shelf().run_io(move || app.given_up(&store.state_view()?));
            // One that cannot be read is told so when it is started.
            if let Ok(said) = read.await {
                self.retired.learn(said);
            }
        }
    }

    /// The retired ones among `replicas`, for another node or this one: soon, and whole if possible.
    pub(super) async fn retired_among(&self, replicas: &[ReplicaId]) -> GivenUp {
        let is_read = self.retired.unread.wait_for(BTreeSet::is_empty);
        // A disk that hangs must not keep others from starting, nor does it for long.
        let starts_for = Duration::from_millis(READ_SHELVES_MS).saturating_sub(self.peers.timeline().uptime());
        let _ = C::timeout(starts_for.min(Duration::from_millis(READ_GIVEN_UP_MS)), is_read).await;
        self.retired.of(replicas)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn said(recovered_ms: u64, replicas: &[u64]) -> GivenUp {
        GivenUp {
            recovered_ms,
            replicas: replicas.iter().copied().map(ReplicaId).collect(),
            ..GivenUp::default()
        }
    }

    #[test]
    fn a_replica_stays_retired_when_its_row_is_gone() {
        let (table, mut later) = (RetiredReplicas::new(BTreeSet::new()), said(0, &[]));
        later.gone.add(1, 2);
        table.learn(later);
        table.learn(said(0, &[1]));
        assert_eq!(table.of(&[1, 2, 3].map(ReplicaId)), said(0, &[1, 2]));
    }

    #[test]
    fn the_directory_that_went_on_later_is_believed_and_the_one_left_behind_is_not() {
        let table = RetiredReplicas::new(BTreeSet::new());
        table.learn(said(0, &[1]));
        table.learn(said(0, &[2]));
        assert!(table.has(ReplicaId(1)) && table.has(ReplicaId(2)));
        // n3 went on alone, and so did n1 later, when an administrator did not know of n3.
        table.learn(said(7, &[1, 2]));
        table.learn(said(9, &[2, 3]));
        table.learn(said(7, &[1]));
        assert_eq!(table.of(&[1, 2, 3].map(ReplicaId)), said(9, &[2, 3]));
    }
}
