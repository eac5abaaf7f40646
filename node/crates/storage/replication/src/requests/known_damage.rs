//! Remembers the pieces that this node was asked for and has only in damaged form, and tries again to repair them. A read, scrub,
//! snapshot or backup that finds no intact copy asks every member, so each of their nodes knows the piece.
//!
//! | state | next |
//! |---|---|
//! | awaiting repair | forgotten, once it is repaired or deleted; lost, if every shelf works and none has an intact copy |
//! | lost | none. No disk is worth keeping for it, and the nodes stop asking each other |
//!
//! Nothing is stored. Below level 30 no piece counts as lost, because retired replicas cannot be asked.

use std::collections::BTreeSet;
use std::time::Duration;

use mail_model::{BlobId, GroupId, Level};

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
}

impl<C: GroupTypes> Requests<C> {
    /// See [`crate::Replicator::groups_awaiting_repair`].
    pub(crate) fn groups_awaiting_repair(&self) -> BTreeSet<GroupId> {
        let mut groups = BTreeSet::from_iter(self.known_damage.lock().awaiting_repair.iter().map(|blob| blob.group));
        groups.retain(|group| !self.replicas.of_group(*group).is_empty());
        groups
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
