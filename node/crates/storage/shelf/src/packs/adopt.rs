//! Adopts the packs that an earlier database of the shelf has left. Each piece gets a reference under the replica that wrote it,
//! and that replica gets a record as retired. So the rules for retired replicas decide when the pieces are reused and deleted.
//!
//! Packs are from an earlier database if this one has no record of a replica of their group. The first such record is therefore
//! written together with, or after, the row that marks the adoption as unfinished.
//!
//! Invariants
//! - Only references are adopted: no vote, log or state. They have no BLAKE3 value, so each user verifies the piece first.
//! - While the row exists, nothing of the group is freed, and its retired replicas cannot be removed.
//! - Only unreferenced blocks are read, so an interrupted adoption continues where it ended.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::ops::Range;

use mail_model::{GroupId, ReplicaId};

use super::Packs;
use super::format::{self, Extent, PackId, block_offset};
use super::survey::Survey;
use crate::committer::Core;
use crate::engine::{Batch, Column};
use crate::error::{ErrorClass, ShelfError};
use crate::key::{self, FIRST_GENERATION, Prefix};
use crate::limits::{ADOPTION_STEP_READS, PACK_BLOCK_BYTES};
use crate::load;
use crate::record::{self, ReplicaRecord, ReplicaState};
use crate::shelf::Shelf;

impl Shelf {
    /// Whether the shelf is still listing the pieces of `group` that an earlier database has left. A snapshot should wait for
    /// that, or it would fetch them again. Blocks.
    ///
    /// # Errors
    /// If the engine fails.
    pub fn is_adopting(&self, group: GroupId) -> Result<bool, ShelfError> {
        let core = self.core();
        Ok(core.packs().is_some() && core.engine()?.get(Column::Shelf, &key::adoption(group))?.is_some())
    }

    /// Adds the row of an unfinished adoption to the batch that creates a replica, if that would hide the need for one.
    pub(crate) fn preserve_adoption(&self, group: GroupId, batch: &mut Batch) -> Result<(), ShelfError> {
        if let Some(packs) = self.core().packs()
            && self.replicas()?.iter().all(|replica| replica.group != group)
            && !packs
                .files
                .numbers(group)
                .map_err(|error| packs.list_error(&error))?
                .is_empty()
        {
            put_row(group, batch);
        }
        Ok(())
    }
}

fn put_row(group: GroupId, batch: &mut Batch) {
    let key = key::adoption(group);
    batch.put(Column::Shelf, key.clone(), record::seal(&key, &[]));
}

pub(super) struct Adoption {
    group: GroupId,
    /// The blocks that are left to read, the next ones last. So a later copy of a piece replaces an earlier one.
    ranges: Vec<(PackId, Range<u64>)>,
}

impl Adoption {
    pub(super) fn begin(core: &Core, group: GroupId, survey: &Survey) -> Result<Self, ShelfError> {
        let (mut batch, mut ranges) = (Batch::new(), Vec::new());
        put_row(group, &mut batch);
        core.write_synced(&batch)?;
        for pack in survey.packs.values() {
            ranges.extend(pack.unreferenced().into_iter().map(|range| (pack.id, range)));
        }
        ranges.reverse();
        Ok(Self { group, ranges })
    }

    /// Adopts the next extents. Returns whether more are left.
    pub(super) fn step(&mut self, core: &Core, packs: &Packs) -> Result<bool, ShelfError> {
        let (mut batch, mut prefixes) = (Batch::new(), BTreeMap::new());
        for _ in 0..ADOPTION_STEP_READS {
            let Some((pack, range)) = self.ranges.pop() else { break };
            let extent = read_header(packs, pack, range.start)?.filter(|extent| extent.end <= range.end);
            let rest = extent.as_ref().map_or(range.start + 1, |extent| extent.end)..range.end;
            self.ranges.extend((!rest.is_empty()).then_some((pack, rest)));
            for ((replica, index), reference) in extent.into_iter().flat_map(|extent| extent.pieces) {
                let prefix = match prefixes.entry(replica) {
                    Entry::Occupied(known) => *known.get(),
                    Entry::Vacant(unknown) => *unknown.insert(retired_prefix(core, replica, self.group)?),
                };
                if let Some(prefix) = prefix {
                    let key = prefix.blob(index);
                    batch.put(Column::Reference, key.clone(), reference.seal(&key));
                }
            }
        }
        if self.ranges.is_empty() {
            batch.delete(Column::Shelf, key::adoption(self.group));
        }
        core.database()?.write(&batch).map_err(|error| core.fail(error))?;
        if self.ranges.is_empty() {
            tracing::info!(shelf = %core.label.name, group = %self.group, "adopted the packs of an earlier database");
        }
        Ok(!self.ranges.is_empty())
    }
}

/// `None` if the block is freed, damaged, or in the middle of an extent.
fn read_header(packs: &Packs, pack: PackId, block: u64) -> Result<Option<Extent>, ShelfError> {
    let offset = block_offset(block);
    // The second attempt rules out a misread.
    for _ in 0..2 {
        match packs.files.read(pack, offset, PACK_BLOCK_BYTES) {
            Ok(bytes) if bytes == [0; PACK_BLOCK_BYTES] => return Ok(None),
            Ok(bytes) => {
                if let Some(extent) = format::decode_header(pack, block, &bytes) {
                    return Ok(Some(extent));
                }
            }
            Err(error) if ErrorClass::from_io(&error) == ErrorClass::Medium => {}
            Err(error) => {
                return Err(ShelfError::listed_file_io(
                    &packs.label,
                    "adopt pack",
                    &packs.files.path(pack),
                    &error,
                ));
            }
        }
        packs.files.evict(pack, offset, PACK_BLOCK_BYTES);
    }
    Ok(None)
}

/// The prefix for the pieces of a replica that is retired, or that this database does not know. `None` for any other.
fn retired_prefix(core: &Core, replica: ReplicaId, group: GroupId) -> Result<Option<Prefix>, ShelfError> {
    let _guard = core.replica_lifecycle_lock.lock();
    let row = match load::row(core, replica)? {
        Some(row) => row,
        None => {
            let row = ReplicaRecord {
                group: group.0,
                generation: FIRST_GENERATION,
                state: ReplicaState::Retired,
                staging: None,
            };
            let (key, mut batch) = (key::replica_record(replica), Batch::new());
            batch.put(Column::Shelf, key.clone(), record::seal_record(&key, &row));
            core.write_synced(&batch)?;
            row
        }
    };
    let is_owner = row.state == ReplicaState::Retired && row.group() == group;
    Ok(is_owner.then(|| Prefix::new(replica, row.generation)))
}
