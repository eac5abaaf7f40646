//! Repairs damaged body pieces from intact copies.
//!
//! Invariants
//! - A replacement is another replica's verified record for the same entry.
//! - A repair is reported as done only after it is written and synced.

use std::time::Duration;

use mail_model::{BlobId, GroupId, LogIndex, ReplicaId};
use shelf::ShelfError;

use super::Requests;
use crate::api::{ReadError, Token};
use crate::types::GroupTypes;

impl<C: GroupTypes> Requests<C> {
    /// Replaces a local replica's damaged piece with an intact copy. Returns once the piece is replaced or no longer referenced.
    ///
    /// # Errors
    /// No other reachable replica has an intact copy, or the write fails.
    pub(crate) async fn repair_piece(
        &self,
        replica: ReplicaId,
        index: LogIndex,
        timeout: Duration,
    ) -> Result<(), RepairPieceError> {
        let not_here = RepairPieceError::NotHere(replica);
        let replica = self.replicas.get(replica).ok_or(not_here)?;
        let group = replica.group();
        // Until it is applied, the entry may be another leader's, with a different body.
        if !replica.wait_applied(Token(index.0), timeout).await {
            return Err(RepairPieceError::NotApplied { group, index });
        }
        let machine = replica.machine().clone();
        let shelf = machine.store().shelf().clone();
        match self.fetch_blob(group, index, timeout).await {
            Ok(record) => {
                shelf
                    .run_io(move || machine.store().restore_blob(index, record))
                    .await?;
                self.known_damage.lock().forget_lost(BlobId { group, index });
                Ok(())
            }
            Err(error) => {
                if shelf.run_io(move || machine.refers_to(index)).await? {
                    Err(error.into())
                } else {
                    Ok(())
                }
            }
        }
    }
}

/// Why a damaged piece was not repaired.
#[derive(Clone, Debug, thiserror::Error)]
pub enum RepairPieceError {
    /// The replica does not run on this node.
    #[error("replica {0} does not run here")]
    NotHere(ReplicaId),
    /// The entry is not applied, so its piece is not yet certain.
    #[error("entry {index} of group {group} is not applied yet")]
    NotApplied {
        /// The group.
        group: GroupId,
        /// The entry that carried the piece.
        index: LogIndex,
    },
    /// No replica supplied an intact copy.
    #[error(transparent)]
    NoCopy(#[from] ReadError),
    /// The shelf cannot be read or written.
    #[error(transparent)]
    Shelf(#[from] ShelfError),
}
