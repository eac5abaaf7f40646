//! Gives references to the pieces in packs that the database may have forgotten: after a renewal, or after it has lost writes.
//!
//! An adopted reference belongs to the replica that wrote the piece, in a generation of its own. If the database does not know that
//! replica, it gets a record as retired. Snapshots and repairs find adopted pieces like those of any inactive replica. They go when
//! their replica is removed, which the guard of DESIGN D50 decides. If a recovery lets the replica run again, they go after a scrub
//! that leaves no damage.
//!
//! A row marks the adoption of a group as unfinished. It is written with the batch that makes a replica doubtful. In a database
//! without a replica of the group, it is written before the first such record, or with it.
//!
//! Invariants
//! - Only references are adopted: no vote, log or state. They have no BLAKE3 value, so each user verifies the piece first.
//! - While the row or an adopted reference exists, nothing of the group is freed. That covers what the adoption could not read.
//! - While the row exists, the group's retired replicas cannot be removed.
//! - Only unreferenced blocks are read, so an interrupted adoption continues where it ended.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::ops::{ControlFlow, Range};

use mail_model::{GroupId, ReplicaId};

use super::format::{self, Extent, PackId, block_offset};
use super::survey::Survey;
use super::{Packs, Reference};
use crate::collect_step::CollectStep;
use crate::committer::Core;
use crate::engine::{Batch, Column};
use crate::error::{ErrorClass, ShelfError};
use crate::incident::Reread;
use crate::key::{self, ADOPTED_GENERATION, FIRST_GENERATION, Prefix};
use crate::limits::{ADOPTION_STEP_READS, PACK_BLOCK_BYTES, REREAD_DELAY, REREADS_MAX};
use crate::load;
use crate::record::{self, ReplicaRecord, ReplicaState};
use crate::shelf::Shelf;

impl Shelf {
    /// Whether the shelf is still listing the pieces of `group` that its database may have forgotten. A snapshot should wait for
    /// that, or it would fetch them again. Blocks.
    ///
    /// # Errors
    /// If the engine fails.
    pub fn is_adopting(&self, group: GroupId) -> Result<bool, ShelfError> {
        let core = self.core();
        Ok(core.packs().is_some() && core.engine()?.get(Column::Shelf, &key::adoption(group))?.is_some())
    }

    /// Adds the row of an unfinished adoption to `batch`, if the shelf may have packs.
    pub(crate) fn request_adoption(&self, group: GroupId, batch: &mut Batch) {
        if self.core().packs().is_some() {
            let key = key::adoption(group);
            batch.put(Column::Shelf, key.clone(), record::seal(&key, &[]));
        }
    }

    /// Requests an adoption if the database has no replica of a group that has packs.
    pub(crate) fn adopt_unknown_packs(&self, group: GroupId, batch: &mut Batch) -> Result<(), ShelfError> {
        if let Some(packs) = self.core().packs()
            && self.replicas()?.iter().all(|replica| replica.group != group)
            && !packs
                .files
                .numbers(group)
                .map_err(|error| packs.list_error(&error))?
                .is_empty()
        {
            self.request_adoption(group, batch);
        }
        Ok(())
    }

    /// The running replicas whose adopted references are complete, so that a scrub from now on can use them all.
    pub(crate) fn running_adopters(&self) -> Result<Vec<ReplicaId>, ShelfError> {
        let mut adopters = Vec::new();
        if self.core().packs().is_none() {
            return Ok(adopters);
        }
        for replica in self.replicas()? {
            let (prefix, mut has_adopted) = (Prefix::new(replica.id, ADOPTED_GENERATION), false);
            self.core()
                .engine()?
                .scan_uncached(Column::Reference, &prefix.all(), &mut |_, _| {
                    has_adopted = true;
                    ControlFlow::Break(())
                })?;
            if has_adopted && replica.state == ReplicaState::Active && !self.is_adopting(replica.group)? {
                adopters.push(replica.id);
            }
        }
        Ok(adopters)
    }
}

/// Runs the unfinished adoptions of an open shelf, step by step.
#[derive(Default)]
pub(crate) struct Adopter {
    current: Option<Adoption>,
}

struct Adoption {
    group: GroupId,
    /// The blocks that are left to read, the next ones last.
    ranges: Vec<(PackId, Range<u64>)>,
}

impl Adopter {
    /// Runs the next step. Blocks.
    pub(crate) fn step(&mut self, shelf: &Shelf, packs: &Packs) -> Result<CollectStep, ShelfError> {
        let mut adoption = match (self.current.take(), first_unfinished(shelf.core())?) {
            (Some(adoption), _) => adoption,
            (None, Some(group)) => Adoption::begin(shelf, packs, group)?,
            (None, None) => return Ok(CollectStep::Idle),
        };
        adoption.adopt_next(shelf.core(), packs)?;
        if adoption.ranges.is_empty() {
            adoption.finish(shelf, packs)?;
        } else {
            self.current = Some(adoption);
        }
        Ok(CollectStep::More)
    }
}

fn first_unfinished(core: &Core) -> Result<Option<GroupId>, ShelfError> {
    let mut group = None;
    core.engine()?
        .snapshot()?
        .scan(Column::Shelf, &key::adoptions(), &mut |key, _| {
            group = key.last_chunk().map(|group| GroupId(u32::from_be_bytes(*group)));
            ControlFlow::Break(())
        })?;
    Ok(group)
}

impl Adoption {
    fn begin(shelf: &Shelf, packs: &Packs, group: GroupId) -> Result<Self, ShelfError> {
        let mut ranges = Vec::new();
        for pack in Survey::take(shelf, packs, group, None)?.packs.values() {
            ranges.extend(pack.unreferenced().into_iter().map(|range| (pack.id, range)));
        }
        ranges.reverse();
        Ok(Self { group, ranges })
    }

    fn adopt_next(&mut self, core: &Core, packs: &Packs) -> Result<(), ShelfError> {
        let (mut adopted, mut owners) = (BTreeMap::new(), BTreeMap::new());
        for _ in 0..ADOPTION_STEP_READS {
            let Some((pack, range)) = self.ranges.pop() else { break };
            let extent = read_header(core, packs, pack, range.start)?.filter(|extent| extent.end <= range.end);
            let rest = extent.as_ref().map_or(range.start + 1, |extent| extent.end)..range.end;
            self.ranges.extend((!rest.is_empty()).then_some((pack, rest)));
            for ((replica, index), reference) in extent.into_iter().flat_map(|extent| extent.pieces) {
                let is_owner = match owners.entry(replica) {
                    Entry::Occupied(known) => *known.get(),
                    Entry::Vacant(unknown) => *unknown.insert(ensure_record(core, replica, self.group)?),
                };
                let key = Prefix::new(replica, ADOPTED_GENERATION).blob(index);
                let present = adopted
                    .get(&key)
                    .copied()
                    .map_or_else(|| stored(core, &key), |it| Ok(Some(it)))?;
                if is_owner && present.is_none_or(|present| is_better(packs, &reference, &present)) {
                    adopted.insert(key, reference);
                }
            }
        }
        let mut batch = Batch::new();
        for (key, reference) in adopted {
            batch.put(Column::Reference, key.clone(), reference.seal(&key));
        }
        core.database()?.write(&batch).map_err(|error| core.fail(error))
    }

    fn finish(&self, shelf: &Shelf, packs: &Packs) -> Result<(), ShelfError> {
        let mut batch = Batch::new();
        batch.delete(Column::Shelf, key::adoption(self.group));
        shelf.core().write_synced(&batch)?;
        for replica in shelf.replicas()?.iter().filter(|replica| replica.group == self.group) {
            packs.request_sweep(replica.id);
        }
        tracing::info!(shelf = %shelf.label().name, group = %self.group, "adopted the unreferenced pieces of the packs");
        Ok(())
    }
}

fn stored(core: &Core, key: &[u8]) -> Result<Option<Reference>, ShelfError> {
    let row = core.database()?.get(Column::Reference, key)?;
    Ok(row.and_then(|row| Reference::unseal(&core.label, key, &row).ok()))
}

/// Of two copies of an entry's piece, the later intact one wins. The earlier may belong to a truncated entry, and the later may be
/// torn.
fn is_better(packs: &Packs, candidate: &Reference, present: &Reference) -> bool {
    let is_later = (candidate.pack, candidate.block) > (present.pack, present.block);
    packs.read_piece(candidate).is_ok() && (is_later || packs.read_piece(present).is_err())
}

/// `None` if the block is freed, unreadable, damaged, or in the middle of an extent.
fn read_header(core: &Core, packs: &Packs, pack: PackId, block: u64) -> Result<Option<Extent>, ShelfError> {
    let offset = block_offset(block);
    for attempt in 0..=REREADS_MAX {
        match packs.files.read(pack, offset, PACK_BLOCK_BYTES) {
            Ok(bytes) => {
                let extent = format::decode_header(pack, block, &bytes);
                // One more attempt rules out a misread.
                if extent.is_some() || attempt > 0 || bytes == [0; PACK_BLOCK_BYTES] {
                    return Ok(extent);
                }
            }
            Err(error) => {
                let error = ShelfError::listed_file_io(&packs.label, "adopt pack", &packs.files.path(pack), &error);
                match error.class() {
                    ErrorClass::Refused => return Err(error),
                    _ if attempt < REREADS_MAX => core.pause(REREAD_DELAY * 5_u32.pow(attempt)),
                    ErrorClass::Medium => core.record_incident(Column::Blob, error, Reread::WrongEachTime),
                    // The group's rebuild waits for this adoption, so the administrator must see the cause.
                    _ => return Err(core.fail(error)),
                }
            }
        }
        packs.files.evict(pack, offset, PACK_BLOCK_BYTES);
    }
    Ok(None)
}

/// Records an unknown replica as retired. Returns whether the replica belongs to `group`.
fn ensure_record(core: &Core, replica: ReplicaId, group: GroupId) -> Result<bool, ShelfError> {
    let _guard = core.replica_lifecycle_lock.lock();
    if let Some(row) = load::row(core, replica)? {
        return Ok(row.group() == group);
    }
    let row = ReplicaRecord {
        group: group.0,
        generation: FIRST_GENERATION,
        state: ReplicaState::Retired,
        staging: None,
    };
    let (key, mut batch) = (key::replica_record(replica), Batch::new());
    batch.put(Column::Shelf, key.clone(), record::seal_record(&key, &row));
    core.write_synced(&batch).map(|()| true)
}
