//! What a step of the background work on bodies reports to its caller.

use crate::committer::Core;
use crate::error::ShelfError;
use crate::key::{self, BlobKey, Prefix};
use crate::load;
use crate::record::ReplicaState;
use crate::scrub::DamagedPiece;

/// The result of one collector step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CollectStep {
    /// There is more to do.
    More,
    /// This piece cannot be read. If the caller replaces the piece before the next step, its space is freed with that of its
    /// neighbours.
    Damaged(DamagedPiece),
    /// References may name bytes that are gone: a pack is missing or too short, or a replica runs again after its database has lost
    /// writes. A scrub finds and repairs them.
    ScrubNeeded,
    /// There is nothing to reclaim now.
    Idle,
}

/// Returns the piece under a key, unless it belongs to an inactive replica or to a snapshot that is being received.
pub(crate) fn piece_in_use(core: &Core, key: &BlobKey) -> Result<Option<DamagedPiece>, ShelfError> {
    let (replica, index) = key::blob_parts(key);
    let row = load::row(core, replica)?.filter(|row| row.state == ReplicaState::Active);
    let is_in_use = row.is_some_and(|row| Prefix::new(replica, row.generation).blob(index) == key);
    Ok(is_in_use.then_some(DamagedPiece { replica, index }))
}
