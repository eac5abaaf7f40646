//! Gives a snapshot the pieces that are already in the packs of its shelf, by copying their references.
//!
//! Invariants
//! - A reference is copied from the current state, never from a view: the bytes that only a view refers to may be about to be
//!   freed.
//! - Placeholders are never linked, and adopted pieces only after the caller has verified them.

use std::collections::BTreeSet;

use mail_model::LogIndex;

use super::{Reference, format};
use crate::committer::Core;
use crate::engine::{Batch, Column};
use crate::error::{ErrorClass, ShelfError};
use crate::install::Staging;
use crate::key::Prefix;
use crate::replica::ReplicaStore;
use crate::state::StateView;

/// The reference under `key`, unless it is damaged or a newer value hides it.
fn current_reference(core: &Core, key: &[u8]) -> Result<Option<Reference>, ShelfError> {
    let snapshot = core.database()?.snapshot()?;
    let read = snapshot.get(Column::Reference, key).and_then(|row| match row {
        Some(row) if snapshot.get(Column::Blob, key)?.is_none() => Reference::unseal(&core.label, key, &row).map(Some),
        _ => Ok(None),
    });
    match read {
        Err(error) if error.class() == ErrorClass::Medium => core.check().map(|()| None),
        read => read,
    }
}

impl ReplicaStore {
    /// The BLAKE3 value of a piece that is in a pack, without reading the piece. `None` for any other piece. Blocks.
    ///
    /// # Errors
    /// If the engine fails.
    pub fn packed_checksum(&self, index: LogIndex) -> Result<Option<[u8; 32]>, ShelfError> {
        if self.core.packs().is_none() {
            return Ok(None);
        }
        let key = Prefix::new(self.id(), self.replica.generation()).blob(index);
        Ok(current_reference(&self.core, &key)?.and_then(|reference| reference.checksum))
    }
}

impl Staging<'_> {
    /// Stages those of the replica's own pieces that are in packs, without reading them. Returns their indexes. The replica must
    /// have applied these entries.
    ///
    /// # Errors
    /// If the engine fails.
    pub fn link_own_blobs(&self, indexes: &[LogIndex]) -> Result<BTreeSet<LogIndex>, ShelfError> {
        let own = Prefix::new(self.store.id(), self.store.replica.generation());
        self.link(own, indexes, |reference| reference.checksum.map(|_| reference))
    }

    /// Stages a piece that the caller has read from `source` and verified, if it is in a pack. Returns whether it is.
    ///
    /// # Errors
    /// If the engine fails.
    pub fn link_blob(&self, source: &StateView, index: LogIndex, record: &[u8]) -> Result<bool, ShelfError> {
        let checksum = format::checksum_of(record);
        let verified = |reference: Reference| reference.matches(record).then_some(Reference { checksum, ..reference });
        Ok(!self.link(source.prefix(), &[index], verified)?.is_empty())
    }

    /// Copies the references under `source` that `accept` returns.
    fn link(
        &self,
        source: Prefix,
        indexes: &[LogIndex],
        accept: impl Fn(Reference) -> Option<Reference>,
    ) -> Result<BTreeSet<LogIndex>, ShelfError> {
        let (core, mut linked, mut batch) = (&self.store.core, BTreeSet::new(), Batch::new());
        let Some(packs) = core.packs().filter(|_| !indexes.is_empty()) else {
            return Ok(linked);
        };
        let _open_packs = packs.open_packs.lock();
        for &index in indexes {
            if let Some(reference) = current_reference(core, &source.blob(index))?.and_then(&accept) {
                let key = self.prefix().blob(index);
                batch.put(Column::Reference, key.clone(), reference.seal(&key));
                linked.insert(index);
            }
        }
        if !batch.is_empty() {
            core.database()?.write(&batch).map_err(|error| core.fail(error))?;
        }
        Ok(linked)
    }
}
