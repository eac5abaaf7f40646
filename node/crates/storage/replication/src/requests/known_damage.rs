//! Remembers the pieces that this node was asked for and has only in damaged form, and tries again to repair them. A read, scrub,
//! snapshot or backup that finds no intact copy asks every member, so each of their nodes knows the piece.
//!
//! | state | next |
//! |---|---|
//! | awaiting repair | forgotten, once it is repaired or deleted; lost, if every shelf works and none has an intact copy |
//! | lost | forgotten, once it is deleted, repaired or read after all. No disk is worth keeping for it, and the nodes stop asking each other |
//!
//! Nothing is stored. Below level 30 no piece counts as lost, because retired replicas cannot be asked.

use std::collections::BTreeSet;
use std::time::Duration;

use mail_model::{BlobId, GroupId, Level, LogIndex};

use super::{RepairPieceError, Requests};
use crate::api::ReadError;
use crate::limits::{ATTEMPT_TIMEOUT_MS, KNOWN_DAMAGED_PIECES_MAX};
use crate::types::GroupTypes;

/// The damaged pieces of this node's replicas.
#[derive(Default)]
pub(super) struct KnownDamage {
    awaiting_repair: BTreeSet<BlobId>,
    lost: BTreeSet<BlobId>,
}

impl KnownDamage {
    pub(super) fn record(&mut self, blob: BlobId) {
        if self.awaiting_repair.len() < KNOWN_DAMAGED_PIECES_MAX && !self.lost.contains(&blob) {
            self.awaiting_repair.insert(blob);
        }
    }

    fn record_lost(&mut self, blob: BlobId) {
        self.awaiting_repair.remove(&blob);
        if self.lost.len() < KNOWN_DAMAGED_PIECES_MAX {
            self.lost.insert(blob);
        }
    }

    pub(super) fn forget_lost(&mut self, blob: BlobId) {
        self.lost.remove(&blob);
    }

    fn first_lost(&self, group: GroupId) -> Option<BlobId> {
        let index = LogIndex(0);
        let next = self.lost.range(BlobId { group, index }..).next();
        next.copied().filter(|blob| blob.group == group)
    }
}

impl<C: GroupTypes> Requests<C> {
    /// See [`crate::Replicator::groups_awaiting_repair`].
    pub(crate) fn groups_awaiting_repair(&self) -> BTreeSet<GroupId> {
        self.local_groups(|damage| &damage.awaiting_repair)
    }

    /// See [`crate::Replicator::groups_with_lost_pieces`].
    pub(crate) fn groups_with_lost_pieces(&self) -> BTreeSet<GroupId> {
        self.local_groups(|damage| &damage.lost)
    }

    fn local_groups(&self, pieces: fn(&KnownDamage) -> &BTreeSet<BlobId>) -> BTreeSet<GroupId> {
        let mut groups = BTreeSet::from_iter(pieces(&self.known_damage.lock()).iter().map(|blob| blob.group));
        groups.retain(|group| !self.replicas.of_group(*group).is_empty());
        groups
    }

    /// See [`crate::Replicator::forget_deleted_damage`]. Stops at each group's first piece that is still needed.
    pub(crate) async fn forget_deleted_damage(&self) {
        for group in self.groups_with_lost_pieces() {
            let first_lost = || self.known_damage.lock().first_lost(group);
            while let Some(blob) = first_lost()
                && self.is_deleted(blob).await
            {
                self.known_damage.lock().forget_lost(blob);
            }
        }
    }

    /// Reads only the group's state, because a read of a damaged piece is slow and counts against its disk.
    async fn is_deleted(&self, blob: BlobId) -> bool {
        let mut replicas = self.replicas.of_group(blob.group).into_iter();
        let Some(replica) = replicas.find(|replica| replica.has_applied(blob.index)) else {
            return false;
        };
        let machine = replica.machine().clone();
        let shelf = machine.store().shelf().clone();
        matches!(shelf.run_io(move || machine.refers_to(blob.index)).await, Ok(false))
    }

    /// See [`crate::Replicator::repair_known_damage`].
    pub(crate) async fn repair_known_damage(&self) {
        let mut groups = self.groups_awaiting_repair();
        let blobs = self.known_damage.lock().awaiting_repair.clone();
        for blob in blobs {
            if !groups.contains(&blob.group) {
                continue;
            }
            let could_ask_all = self.can_ask_all_shelves(blob.group);
            match self.repair_local_copies(blob).await {
                Ok(()) => {
                    self.known_damage.lock().awaiting_repair.remove(&blob);
                }
                Err(RepairPieceError::NoCopy(ReadError::Damaged(_)))
                    if could_ask_all && self.can_ask_all_shelves(blob.group) =>
                {
                    self.known_damage.lock().record_lost(blob);
                }
                // The group's other pieces would probably wait for the same disk.
                Err(_) => {
                    groups.remove(&blob.group);
                }
            }
        }
    }

    fn can_ask_all_shelves(&self, group: GroupId) -> bool {
        let can_ask_retired = self.replicas.level(group) >= Level::ONE_ZERO;
        let health = self.peers.health();
        can_ask_retired
            && health.dead.is_empty()
            && health.bad_shelves.is_empty()
            && health.local_bad_shelves.is_empty()
    }

    async fn repair_local_copies(&self, blob: BlobId) -> Result<(), RepairPieceError> {
        for replica in self.replicas.of_group(blob.group) {
            let machine = replica.machine().clone();
            let shelf = machine.store().shelf().clone();
            // Another replica may still have a piece that has been erased here.
            if shelf.run_io(move || machine.refers_to(blob.index)).await? {
                let timeout = Duration::from_millis(ATTEMPT_TIMEOUT_MS);
                self.repair_piece(replica.id(), blob.index, timeout).await?;
            }
        }
        Ok(())
    }
}
