//! Tracks unsynced file data so that a power cut can discard it. For each file it stores the length and the contents of the
//! changed blocks as of the last sync.
//!
//! Invariants
//! - A change is recorded before it is made, under the same lock.
//! - Undoing a file's generations, newest first, restores its state as of the last sync.
//! - A sync in progress has made nothing durable yet. Writes during it belong to the next generation.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::io;
use std::ops::AddAssign;
use std::os::unix::fs::FileExt;
use std::sync::Arc;

use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};

use super::limits::BLOCK_BYTES;

/// How much of the unsynced data a power cut loses.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Loss {
    /// All unsynced data is lost.
    Everything,
    /// Random blocks and part of the tail of each file, and the newest few name changes.
    Some {
        /// Seed for the random choices.
        seed: u64,
    },
}

/// The data lost in a power cut.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct LostData {
    /// Files with bytes that were not durable.
    pub files: usize,
    /// Changed or added blocks that were reverted or removed.
    pub blocks: usize,
    /// Creations, renames and removals that were reverted.
    pub names: usize,
}

impl AddAssign for LostData {
    fn add_assign(&mut self, other: Self) {
        self.files += other.files;
        self.blocks += other.blocks;
        self.names += other.names;
    }
}

/// A file with changes that are not durable.
struct DirtyFile {
    file: Arc<File>,
    generations: Vec<Generation>,
}

/// Changes between two syncs.
struct Generation {
    id: u64,
    /// The file's length at the start of the generation.
    len: u64,
    /// The contents of the changed blocks at the start of the generation.
    old_blocks: BTreeMap<u64, Vec<u8>>,
    /// Whether the next change starts a new generation.
    is_closed: bool,
}

/// The unsynced changes of all files, by inode number.
#[derive(Default)]
pub struct Unsynced {
    files: BTreeMap<u64, DirtyFile>,
    last_id: u64,
}

/// Generations of one file that become durable together.
pub struct PendingSync {
    number: u64,
    up_to: u64,
}

impl Unsynced {
    /// Records a write before it is made.
    pub fn record_write(&mut self, number: u64, file: &Arc<File>, offset: u64, len: u64) -> io::Result<()> {
        let generation = self.generation(number, file)?;
        match len {
            0 => Ok(()),
            len => generation.save_old_blocks(file, offset, offset + len),
        }
    }

    /// Records a length change before it is made.
    pub fn record_resize(&mut self, number: u64, file: &Arc<File>, len: u64) -> io::Result<()> {
        let generation = self.generation(number, file)?;
        generation.save_old_blocks(file, len, generation.len)
    }

    fn generation(&mut self, number: u64, file: &Arc<File>) -> io::Result<&mut Generation> {
        let dirty_file = self.files.entry(number).or_insert_with(|| DirtyFile {
            file: file.clone(),
            generations: Vec::new(),
        });
        if dirty_file.generations.last().is_none_or(|last| last.is_closed) {
            self.last_id += 1;
            dirty_file.generations.push(Generation {
                id: self.last_id,
                len: file.metadata()?.len(),
                old_blocks: BTreeMap::new(),
                is_closed: false,
            });
        }
        Ok(dirty_file.generations.last_mut().expect("just made"))
    }

    /// Records the start of a sync.
    pub fn begin_sync(&mut self, number: u64) -> PendingSync {
        let generations = self
            .files
            .get_mut(&number)
            .map(|dirty_file| &mut dirty_file.generations);
        for generation in generations.into_iter().flatten() {
            generation.is_closed = true;
        }
        let up_to = self.last_id;
        PendingSync { number, up_to }
    }

    /// Records the completion of a sync.
    pub fn end_sync(&mut self, PendingSync { number, up_to }: &PendingSync) {
        if let Some(dirty_file) = self.files.get_mut(number) {
            dirty_file.generations.retain(|generation| generation.id > *up_to);
            if dirty_file.generations.is_empty() {
                self.files.remove(number);
            }
        }
    }

    /// Forgets a file that is permanently deleted.
    pub(super) fn forget(&mut self, number: u64) {
        self.files.remove(&number);
    }

    /// Discards unsynced changes as `loss` specifies.
    pub fn discard(&mut self, loss: Loss) -> io::Result<LostData> {
        let mut lost = LostData::default();
        for (number, dirty_file) in std::mem::take(&mut self.files) {
            lost.files += 1;
            lost.blocks += match loss {
                Loss::Everything => dirty_file.lose_all()?,
                Loss::Some { seed } => dirty_file.lose_some(&mut StdRng::seed_from_u64(seed ^ number))?,
            };
        }
        Ok(lost)
    }
}

impl Generation {
    /// Saves the old contents of the existing blocks between two offsets.
    fn save_old_blocks(&mut self, file: &File, from: u64, to: u64) -> io::Result<()> {
        let to = to.min(self.len);
        if from >= to {
            return Ok(());
        }
        for block in from / BLOCK_BYTES..=(to - 1) / BLOCK_BYTES {
            if !self.old_blocks.contains_key(&block) {
                let start = block * BLOCK_BYTES;
                let len = BLOCK_BYTES.min(self.len - start);
                let mut bytes = vec![0; usize::try_from(len).expect("a block")];
                file.read_exact_at(&mut bytes, start)?;
                self.old_blocks.insert(block, bytes);
            }
        }
        Ok(())
    }
}

impl DirtyFile {
    /// Returns the file's durable length and the durable contents of its changed blocks.
    fn durable_state(&self) -> (u64, BTreeMap<u64, &[u8]>) {
        let len = self.generations.first().map_or(0, |first| first.len);
        let mut blocks = BTreeMap::new();
        for (block, bytes) in self.generations.iter().flat_map(|generation| &generation.old_blocks) {
            let durable_bytes = usize::try_from(len.saturating_sub(block * BLOCK_BYTES)).unwrap_or(usize::MAX);
            // The oldest generation wins.
            blocks.entry(*block).or_insert(&bytes[..bytes.len().min(durable_bytes)]);
        }
        (len, blocks)
    }

    fn lose_all(&self) -> io::Result<usize> {
        let (len, blocks) = self.durable_state();
        let added = self.file.metadata()?.len().saturating_sub(len).div_ceil(BLOCK_BYTES);
        self.file.set_len(len)?;
        for (block, bytes) in &blocks {
            self.file.write_all_at(bytes, block * BLOCK_BYTES)?;
        }
        Ok(blocks.len() + usize::try_from(added).expect("a file that was written"))
    }

    fn lose_some(&self, rng: &mut StdRng) -> io::Result<usize> {
        let (durable_len, blocks) = self.durable_state();
        let len = self.file.metadata()?.len();
        if len < durable_len {
            // A truncation is lost completely or not at all.
            return if rng.random() { self.lose_all() } else { Ok(0) };
        }
        let surviving_len = rng.random_range(durable_len..=len);
        let mut lost = usize::try_from((len - surviving_len).div_ceil(BLOCK_BYTES)).expect("a file that was written");
        self.file.set_len(surviving_len)?;
        let added =
            (durable_len / BLOCK_BYTES..surviving_len.div_ceil(BLOCK_BYTES)).filter(|_| surviving_len > durable_len);
        let touched: BTreeSet<u64> = blocks.keys().copied().chain(added).collect();
        for block in touched {
            if rng.random() {
                continue;
            }
            let (start, end) = (block * BLOCK_BYTES, ((block + 1) * BLOCK_BYTES).min(surviving_len));
            // Saved contents lie below the durable length. Anything above it was never written.
            if let Some(bytes) = blocks.get(&block) {
                self.file.write_all_at(bytes, start)?;
            }
            let hole = start.max(durable_len);
            if hole < end {
                let zeros = vec![0; usize::try_from(end - hole).expect("a block")];
                self.file.write_all_at(&zeros, hole)?;
            }
            lost += 1;
        }
        Ok(lost)
    }
}
