//! Reads all references to the packs of a group, and finds the blocks that have none, and the extents that are partly deleted.
//!
//! Invariants
//! - Every reference counts: those of all replicas of the group on this shelf, in any state and generation.
//! - A survey that cannot read a table has no result. One that cannot decode a reference says so.
//! - Memory grows with the gaps in the packs, and not with their pieces. The extents to move are limited to a window.

use std::collections::BTreeMap;
use std::ops::Range;

use mail_model::GroupId;
use minicbor::{Decode, Encode};

use super::engine::reference_page;
use super::format::{PackId, block_offset};
use super::ranges::BlockRanges;
use super::{Packs, Reference};
use crate::engine::{Column, EngineSnapshot};
use crate::error::{ErrorClass, ShelfError};
use crate::key::{self, ADOPTED_GENERATION, BlobKey, Prefix};
use crate::limits::{PACK_BLOCK_BYTES, SWEEP_WINDOW_KEYS};
use crate::record::{self, ReplicaState};
use crate::shelf::Shelf;

/// The number of a pack, and the first block of an extent in it.
pub(super) type ExtentId = (u64, u64);

/// The row that records which blocks of a pack are freed. Without it, they are freed again.
#[derive(Clone, Debug, Default, Encode, Decode)]
pub(crate) struct ClearedRow {
    #[n(0)]
    pub(super) ranges: BlockRanges,
    /// How many of these blocks still take space, because the file system cannot punch holes.
    #[n(1)]
    pub(super) zeroed_blocks: u64,
}

pub(super) struct SurveyedPack {
    pub(super) id: PackId,
    pub(super) blocks: u64,
    /// Whether more may be appended.
    pub(super) is_open: bool,
    pub(super) cleared: ClearedRow,
    /// The extents that have a reference.
    pub(super) live: BlockRanges,
    /// The extents in which each piece has a reference.
    complete: BlockRanges,
}

impl SurveyedPack {
    /// The blocks that have no reference, and are not freed yet.
    pub(super) fn unreferenced(&self) -> Vec<Range<u64>> {
        let mut known = self.live.clone();
        self.cleared.ranges.iter().for_each(|range| known.insert(range));
        known.gaps(self.blocks)
    }

    /// Whether so much of the pack is zeros that its pieces should move, so that it can be removed.
    pub(super) fn is_wasteful(&self, is_space_low: bool) -> bool {
        self.cleared.zeroed_blocks * if is_space_low { 8 } else { 2 } >= self.blocks.max(1)
    }
}

/// Selects the extents whose pieces are to be moved.
#[derive(Clone, Copy)]
pub(super) struct Window {
    pub(super) first: ExtentId,
    pub(super) bytes_max: u64,
    pub(super) is_space_low: bool,
}

#[derive(Default)]
pub(super) struct ExtentToMove {
    /// One bit for each piece that has a reference.
    referenced: u64,
    blocks: u64,
    /// The keys of the references, with their slots.
    pub(super) keys: Vec<(u8, BlobKey)>,
}

#[derive(Default)]
pub(super) struct Survey {
    pub(super) packs: BTreeMap<u64, SurveyedPack>,
    pub(super) to_move: BTreeMap<ExtentId, ExtentToMove>,
    /// The first extent that did not fit into the window.
    pub(super) next: Option<ExtentId>,
    /// The states of the group's replicas.
    pub(super) states: Vec<ReplicaState>,
    /// Whether a reference names bytes that no file has.
    pub(super) has_missing_bytes: bool,
    /// The states of the replicas that have adopted references.
    pub(super) adopters: Vec<ReplicaState>,
    /// The error of a reference that could not be decoded. Its blocks may look unreferenced.
    pub(super) undecodable: Option<ShelfError>,
    window_keys: usize,
    window_blocks: u64,
}

impl Survey {
    /// Surveys a group. Afterwards, [`Packs::has_older_readers`] covers all readers that may use the unreferenced blocks.
    pub(super) fn take(
        shelf: &Shelf,
        packs: &Packs,
        group: GroupId,
        window: Option<Window>,
    ) -> Result<Self, ShelfError> {
        let (core, mut survey) = (shelf.core(), Self::default());
        let (snapshot, numbers, open_pack) = {
            let open_packs = packs.open_packs.lock();
            let numbers = packs.files.numbers(group).map_err(|error| packs.list_error(&error))?;
            (core.database()?.snapshot()?, numbers, open_packs.get(&group).copied())
        };
        packs.separate_readers();
        for number in numbers {
            let id = PackId { group, number };
            let open_blocks = open_pack.filter(|open| open.id == id).map(|open| open.blocks);
            let file_blocks = || packs.files.len(id).map(|len| len.div_ceil(PACK_BLOCK_BYTES as u64));
            let pack = SurveyedPack {
                id,
                blocks: open_blocks
                    .map_or_else(file_blocks, Ok)
                    .map_err(|error| packs.list_error(&error))?,
                is_open: open_blocks.is_some(),
                cleared: cleared_row(packs, snapshot.as_ref(), id)?,
                live: BlockRanges::default(),
                complete: BlockRanges::default(),
            };
            survey.packs.insert(number, pack);
        }
        // Records of replicas are never deleted, so this later list includes all replicas of the snapshot.
        for replica in shelf.replicas()?.into_iter().filter(|replica| replica.group == group) {
            survey.states.push(replica.state);
            let (first_adopted, mut has_adopted) = (Prefix::new(replica.id, ADOPTED_GENERATION).start(), false);
            let mut rest = Some(key::of_replica(replica.id));
            while let Some(range) = rest {
                core.check_open()?;
                let rows;
                (rows, rest) = reference_page(snapshot.as_ref(), &range)?;
                for (key, row) in rows {
                    has_adopted |= key >= first_adopted;
                    match Reference::unseal(&core.label, &key, &row) {
                        Ok(reference) => survey.add(&key, &reference, window),
                        Err(error) => survey.undecodable = Some(error),
                    }
                }
            }
            survey.adopters.extend(has_adopted.then_some(replica.state));
        }
        Ok(survey)
    }

    fn add(&mut self, key: &[u8], reference: &Reference, window: Option<Window>) {
        let Some(pack) = self.packs.get_mut(&reference.pack.number) else {
            self.has_missing_bytes = true;
            return;
        };
        self.has_missing_bytes |= reference.extent().end > pack.blocks;
        pack.live.insert(reference.extent());
        let id = (reference.pack.number, reference.block);
        let is_in_window = |window: &Window| id >= window.first && self.next.is_none_or(|next| id < next);
        let (Some(window), Ok(key)) = (window.filter(is_in_window), BlobKey::try_from(key)) else {
            return;
        };
        if pack.complete.contains(reference.block) {
            return;
        }
        let extent = self.to_move.entry(id).or_default();
        if extent.keys.is_empty() {
            extent.blocks = reference.blocks.into();
            self.window_blocks += extent.blocks;
        }
        extent.referenced |= 1_u64.unbounded_shl(reference.slot.into());
        extent.keys.push((reference.slot, key));
        self.window_keys += 1;
        if extent.referenced.count_ones() == u32::from(reference.slots) && !pack.is_wasteful(window.is_space_low) {
            pack.complete.insert(reference.extent());
            self.forget(id);
        }
        while (self.window_keys > SWEEP_WINDOW_KEYS || block_offset(self.window_blocks) > window.bytes_max)
            && let Some(&last) = self.to_move.keys().next_back().filter(|_| self.to_move.len() > 1)
        {
            self.next = Some(last);
            self.forget(last);
        }
    }

    fn forget(&mut self, id: ExtentId) {
        if let Some(extent) = self.to_move.remove(&id) {
            self.window_keys -= extent.keys.len();
            self.window_blocks -= extent.blocks;
        }
    }
}

fn cleared_row(packs: &Packs, snapshot: &dyn EngineSnapshot, pack: PackId) -> Result<ClearedRow, ShelfError> {
    let key = key::cleared_blocks(pack.group, pack.number);
    let Some(value) = snapshot.get(Column::Reference, &key)? else {
        return Ok(ClearedRow::default());
    };
    match record::unseal_record(&packs.label, "read freed blocks", &key, &value) {
        Err(error) if error.class() == ErrorClass::Medium => Ok(ClearedRow::default()),
        row => row,
    }
}
