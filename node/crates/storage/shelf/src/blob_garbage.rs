//! Garbage collection of blob files: reclaims the space of deleted bodies by copying the live pieces out of their files. From
//! level 30 on, the pieces go into packs, and all files are emptied, with or without garbage. That also converts an older shelf.
//!
//! RocksDB could copy the pieces during compactions, but one unreadable piece would then stop all writes, and would do so again
//! after every reopen.
//!
//! The steps of a round:
//! 1. Choose the files with the largest share of garbage, and read their keys.
//! 2. Rewrite each piece under its key, unless the key changes meanwhile. Damaged pieces are repaired from another replica, and one
//!    without a good copy keeps its file alive. After a crash, a piece exists once or twice with the same bytes, and the next round
//!    may copy it again.
//! 3. Wait until no snapshot sees the old versions, and compact the keys. RocksDB removes the files that no key refers to. After a
//!    crash, any later compaction does the same.
//!
//! Invariants
//! - A damaged piece is reported and stays where it is. At worst, the space of its file is not reclaimed.
//! - Below level 30, collection begins when a quarter of the blob bytes are garbage, or when garbage exceeds the space left until the shelf
//!   counts as full. While a snapshot waits for space, none counts as left. Collection ends at half of that threshold.
//! - A round is bounded, and rounds do not overlap: the old files stay until a round ends, and the disk may be nearly full.
//! - A collector copies out of each file at most once, and once more for each purge that requires it (`purge.rs`).

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::fs::File;
use std::io;
use std::time::Instant;

use crate::blob_files::{BlobFile, BlobFiles};
use crate::blob_records;
use crate::collect_step::{CollectStep, piece_in_use};
use crate::committer::Core;
use crate::engine::{Column, KeyRange};
use crate::error::{ErrorClass, ShelfError};
use crate::key::{self, BlobKey};
use crate::limits::{
    GARBAGE_PAGE_BYTES, GARBAGE_PERMILLE_MIN, GARBAGE_ROUND_BYTES, PACK_FREE_BYTES_MIN, PURGE_ROUND_BYTES,
    UNPACKED_BYTES_MAX,
};
use crate::packs::{Packs, Source};
use crate::scrub::DamagedPiece;
use crate::shelf::Shelf;
use crate::space::BlobUsage;

/// Empties the blob files of an open shelf, step by step.
pub(crate) struct BlobCollector {
    shelf: Shelf,
    bytes_per_second: u64,
    full_permille: u32,
    round: Option<Round>,
    /// Whether the last check started a round.
    is_collecting: bool,
    /// If the shelf reaches level 30 in this opening: the number of its newest file at that time, and `None` until then. The files
    /// up to that one are emptied however small they are. 0 if no such file is left.
    last_file_to_convert: Option<u64>,
    /// The number of the newest blob file before the first of the present series of rounds, and before the latest.
    newest_before_series: u64,
    newest_before_round: u64,
    /// Files that a round has selected. Those that still exist hold a piece that could not be copied.
    selected_files: BTreeSet<u64>,
    /// Files that a purge wants emptied, however little garbage they have. Rounds that free space come first.
    required_files: Vec<BlobFile>,
    /// The rate limit of the rounds for those files.
    required_bytes_per_second: u64,
}

#[derive(Default)]
struct Round {
    /// Files that the round has not started to copy.
    files: Vec<u64>,
    bytes_per_second: u64,
    /// Remaining keys of the current file.
    keys: std::vec::IntoIter<BlobKey>,
    /// The lowest and the highest key that the round has seen.
    key_span: Option<(BlobKey, BlobKey)>,
    /// The database's sequence number when all copies were done.
    copy_end_sequence: Option<u64>,
    /// Whether the disk was too full for all copies.
    is_cut_short: bool,
}

impl BlobCollector {
    pub(crate) fn new(shelf: &Shelf, bytes_per_second: u64, full_permille: u32) -> Self {
        Self {
            shelf: shelf.clone(),
            bytes_per_second,
            full_permille,
            round: None,
            is_collecting: false,
            last_file_to_convert: shelf.core().packs().map(|_| 0),
            newest_before_series: 0,
            newest_before_round: 0,
            selected_files: BTreeSet::new(),
            required_files: Vec::new(),
            required_bytes_per_second: bytes_per_second,
        }
    }

    /// Runs the next step. After an error, the next call retries it. Blocks.
    pub(crate) fn step(&mut self) -> Result<CollectStep, ShelfError> {
        let core = self.shelf.core().clone();
        let engine = core.engine()?;
        let Some(files) = engine.blob_files() else {
            return Ok(CollectStep::Idle);
        };
        let Some(round) = &mut self.round else {
            return self.begin_round(files);
        };
        if round.keys.len() > 0 {
            let began = Instant::now();
            let (bytes, damaged) = match core.packs() {
                Some(packs) => round.move_page(&core, packs)?,
                None => round.copy_page(&core, files)?,
            };
            self.shelf.throttle(began, bytes as u64, round.bytes_per_second)?;
            return Ok(damaged.map_or(CollectStep::More, CollectStep::Damaged));
        }
        match (round.files.last(), round.copy_end_sequence) {
            (Some(&number), _) => round.begin_file(keys_of(&core, files, number)?),
            (None, None) => round.copy_end_sequence = Some(files.flush().map_err(|error| core.fail(error))?),
            (None, Some(sequence)) if files.has_snapshot_before(sequence)? => return Ok(CollectStep::Idle),
            (None, Some(_)) => {
                if let Some((lowest, highest)) = round.key_span {
                    engine.reclaim_range(&KeyRange::new(lowest, [&highest[..], &[0]].concat()));
                }
                if round.is_cut_short {
                    self.selected_files.clear();
                }
                self.round = None;
            }
        }
        Ok(CollectStep::More)
    }

    fn begin_round(&mut self, files: &BlobFiles) -> Result<CollectStep, ShelfError> {
        let usage = files.usage()?;
        let (room, mut chosen) = (garbage_budget(usage, self.full_permille), Vec::new());
        let budget = if self.shelf.bulk().is_space_wanted() {
            garbage_budget(usage, 0)
        } else {
            room
        };
        if self.shelf.core().packs().is_some() {
            // A purge must not wait for the conversion of a whole shelf.
            let is_converting = self.last_file_to_convert != Some(0);
            if (is_converting || usage.total_bytes >= UNPACKED_BYTES_MAX) && self.required_files.is_empty() {
                let mut listed = files.list()?;
                let newest = listed.last().map_or(0, |file| file.number);
                let last_to_convert = self.last_file_to_convert.get_or_insert(newest);
                self.selected_files
                    .retain(|number| listed.binary_search_by_key(number, |file| file.number).is_ok());
                listed.retain(|file| !self.selected_files.contains(&file.number));
                if listed.iter().map(|file| file.bytes).sum::<u64>() < UNPACKED_BYTES_MAX {
                    listed.retain(|file| file.number <= *last_to_convert);
                }
                if listed.is_empty() {
                    *last_to_convert = 0;
                }
                let pack_disk = self.shelf.core().pack_disk_usage()?.unwrap_or(usage);
                chosen = choose_files_to_pack(&listed, pack_disk.disk_free_bytes);
                self.selected_files.extend(&chosen);
            }
        } else if should_collect(usage.total_bytes, usage.garbage_bytes, budget, self.is_collecting) {
            let (already_selected, candidates): (Vec<_>, _) = files
                .list()?
                .into_iter()
                .partition(|file| self.selected_files.contains(&file.number));
            let newest = candidates.iter().map(|file| file.number).max().unwrap_or(0);
            if !self.is_collecting {
                self.newest_before_series = newest;
            }
            chosen = choose_files(candidates.clone(), budget, usage.disk_free_bytes, self.is_collecting);
            // A piece that was written twice, as by a repair, has its key in two files. Copying either file makes garbage in the
            // other, so the rounds would alternate forever. Once they return to their own copies, they merge the two.
            if chosen.iter().any(|number| *number > self.newest_before_series) {
                add_newer_files(&mut chosen, candidates, self.newest_before_round, usage.disk_free_bytes);
            }
            self.newest_before_round = newest;
            self.selected_files = already_selected.iter().map(|file| file.number).collect();
            self.selected_files.extend(&chosen);
        }
        self.is_collecting = !chosen.is_empty();
        let bytes_per_second = if self.required_files.is_empty() {
            self.bytes_per_second
        } else {
            self.required_bytes_per_second
        };
        if !self.is_collecting {
            // The copies must not take the shelf past its watermarks.
            chosen = take_required(&mut self.required_files, room.min(usage.disk_free_bytes));
        }
        if chosen.is_empty() {
            return Ok(CollectStep::Idle);
        }
        self.round = Some(Round {
            files: chosen,
            bytes_per_second,
            ..Round::default()
        });
        Ok(CollectStep::More)
    }

    /// Makes later rounds empty these files, in place of those of an earlier call.
    pub(crate) fn require(&mut self, files: Vec<BlobFile>, bytes_per_second: u64) {
        (self.required_files, self.required_bytes_per_second) = (files, bytes_per_second);
    }

    /// The size of the required files that no round has begun. `None` once all their rounds have ended.
    pub(crate) fn required_bytes(&self) -> Option<u64> {
        let is_busy = self.round.is_some() || !self.required_files.is_empty();
        is_busy.then(|| self.required_files.iter().map(|file| file.bytes).sum())
    }
}

impl Round {
    /// Advances to the next file, which has these keys.
    fn begin_file(&mut self, keys: Vec<BlobKey>) {
        self.files.pop();
        for &key in &keys {
            let (lowest, highest) = self.key_span.unwrap_or((key, key));
            self.key_span = Some((lowest.min(key), highest.max(key)));
        }
        self.keys = keys.into_iter();
    }

    /// Like [`Round::copy_page`], but moves the pieces into packs. On a full disk, the round ends with what it has moved.
    fn move_page(&mut self, core: &Core, packs: &Packs) -> Result<(usize, Option<DamagedPiece>), ShelfError> {
        let keys = self.keys.as_slice();
        let replica = keys.first().and_then(|key| key::replica_of(key));
        let of_replica = keys.iter().take_while(|key| key::replica_of(*key) == replica).count();
        match packs.move_page(core, &keys[..of_replica], Source::Database) {
            Ok(moved) => {
                self.keys.nth(moved.keys - 1);
                let damaged = moved.damaged.map(|key| piece_in_use(core, &key)).transpose()?;
                Ok((moved.bytes, damaged.flatten()))
            }
            Err(error) if error.class() == ErrorClass::Full => {
                (self.files, self.keys, self.is_cut_short) = (Vec::new(), Vec::new().into_iter(), true);
                Ok((0, None))
            }
            Err(error) => Err(error),
        }
    }

    /// Copies pieces until the page is full or a piece is damaged. Returns the number of bytes copied, and the damaged piece.
    fn copy_page(&mut self, core: &Core, files: &BlobFiles) -> Result<(usize, Option<DamagedPiece>), ShelfError> {
        let (mut bytes, mut damaged) = (0, None);
        while let Some(key) = self.keys.as_slice().first()
            && bytes < GARBAGE_PAGE_BYTES
            && damaged.is_none()
        {
            let copied = files.copy(key, || core.engine()?.get(Column::Blob, key));
            match copied.map_err(|error| core.fail(error))? {
                Ok(copied) => bytes += copied,
                Err(error) if error.is_damaged_blob() => damaged = piece_in_use(core, key)?,
                Err(error) => return Err(core.handle_read_error(error)),
            }
            self.keys.next();
        }
        // Otherwise a user's next write would wait for all these copies to be synced.
        core.sync()?;
        Ok((bytes, damaged))
    }
}

fn keys_of(core: &Core, files: &BlobFiles, number: u64) -> Result<Vec<BlobKey>, ShelfError> {
    let path = files.path(number);
    match File::open(&path).and_then(blob_records::keys) {
        Ok(keys) => Ok(keys),
        // The file's last piece was deleted in the meantime.
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(Vec::new()),
        Err(error) => match ShelfError::io(&core.label, "read blob file", path.display(), &error) {
            // A scrub will replace this file's pieces. Do not delay the other files until then.
            error if error.is_damaged_blob() => Ok(Vec::new()),
            error => Err(error),
        },
    }
}

/// The bytes of garbage that the disk can afford: the space left until it is `full_permille` full, with a small minimum.
fn garbage_budget(usage: BlobUsage, full_permille: u32) -> u64 {
    let full_bytes = usage.disk_bytes_at(full_permille.into());
    let until_full = full_bytes.saturating_sub(usage.disk_used_bytes);
    until_full.max(usage.disk_bytes_at(GARBAGE_PERMILLE_MIN))
}

fn should_collect(total_bytes: u64, garbage: u64, budget: u64, is_collecting: bool) -> bool {
    let threshold = (total_bytes / 4).min(budget);
    garbage > if is_collecting { threshold / 2 } else { threshold }
}

/// Selects the files of the next round: those with the largest share of garbage. Their copies use at most an eighth of the `free`
/// bytes, unless the first file alone needs more.
fn choose_files(mut files: Vec<BlobFile>, budget: u64, free: u64, is_collecting: bool) -> Vec<u64> {
    files.sort_by_key(|file| Reverse((file.garbage_bytes * 1_000).div_ceil(file.bytes.max(1))));
    let mut total_bytes: u64 = files.iter().map(|file| file.bytes).sum();
    let mut garbage: u64 = files.iter().map(|file| file.garbage_bytes).sum();
    let (mut chosen, mut bytes, mut copy_bytes) = (Vec::new(), 0, 0);
    for file in files {
        bytes += file.bytes;
        copy_bytes += file.bytes.saturating_sub(file.garbage_bytes);
        let is_selected = if chosen.is_empty() {
            should_collect(total_bytes, garbage, budget, is_collecting)
        } else {
            should_collect(total_bytes, garbage, budget, true) && bytes <= GARBAGE_ROUND_BYTES && copy_bytes <= free / 8
        };
        if !is_selected {
            break;
        }
        total_bytes -= file.garbage_bytes;
        garbage -= file.garbage_bytes;
        chosen.push(file.number);
    }
    chosen
}

/// Selects the files whose pieces move into packs next: the oldest, so that each pack has mail of one time. The last in the list
/// is emptied first. Their copies use at most an eighth of the `free` bytes, or three quarters for a single file.
fn choose_files_to_pack(files: &[BlobFile], free: u64) -> Vec<u64> {
    let (mut chosen, mut bytes, mut copy_bytes) = (Vec::new(), 0, 0);
    let room = free.saturating_sub(PACK_FREE_BYTES_MIN);
    for file in files {
        let live_bytes = file.bytes.saturating_sub(file.garbage_bytes);
        if live_bytes <= room.min(free / 4 * 3) {
            (bytes, copy_bytes) = (bytes + file.bytes, copy_bytes + live_bytes);
            if !chosen.is_empty() && (bytes > PURGE_ROUND_BYTES || copy_bytes > room / 8) {
                break;
            }
            chosen.push(file.number);
        }
    }
    chosen.reverse();
    chosen
}

/// Adds the files with a number above `after` to a round, unless they are too large for a round or for the `free` bytes.
fn add_newer_files(chosen: &mut Vec<u64>, mut files: Vec<BlobFile>, after: u64, free: u64) {
    files.retain(|file| file.number > after && !chosen.contains(&file.number));
    if files.iter().map(|file| file.bytes).sum::<u64>() <= GARBAGE_ROUND_BYTES.min(free / 8) {
        chosen.extend(files.iter().map(|file| file.number));
    }
}

/// Takes the files of the next round from `required`, whose copies use an eighth of the `free` bytes. Drops a file whose copies, which are
/// written twice, would take more than half of the `free` bytes.
fn take_required(required: &mut Vec<BlobFile>, free: u64) -> Vec<u64> {
    let (mut chosen, mut bytes, mut copy_bytes) = (Vec::new(), 0, 0);
    while let Some(&file) = required.last() {
        let live_bytes = file.bytes.saturating_sub(file.garbage_bytes);
        if live_bytes <= free / 4 {
            (bytes, copy_bytes) = (bytes + file.bytes, copy_bytes + live_bytes);
            if !chosen.is_empty() && (bytes > PURGE_ROUND_BYTES || copy_bytes > free / 8) {
                break;
            }
            chosen.push(file.number);
        }
        required.pop();
    }
    chosen
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn required_files_are_taken_in_bounded_rounds_and_never_fill_the_disk() {
        let file = |(number, bytes)| BlobFile {
            number,
            bytes,
            garbage_bytes: 0,
        };
        let mut required: Vec<_> = (0..).zip([150, 300, 50, 50]).map(file).collect();
        assert_eq!(take_required(&mut required, 800), [3, 2]);
        assert_eq!(take_required(&mut required, 800), [0]);
        assert!(required.is_empty());
    }

    #[test]
    fn oldest_files_are_packed_first_and_never_fill_the_disk() {
        let chosen = |sizes_mib: &[u64], free_mib: u64| {
            let file = |(number, mib): (u64, &u64)| BlobFile {
                number,
                bytes: mib << 20,
                garbage_bytes: 0,
            };
            choose_files_to_pack(&Vec::from_iter((0..).zip(sizes_mib).map(file)), free_mib << 20)
        };
        assert_eq!(chosen(&[64, 64, 64], 1_100), [1, 0]);
        assert_eq!(chosen(&[64, 64, 64], 100), [0]);
        assert_eq!(chosen(&[64, 20, 64], 70), [1]);
        assert!(chosen(&[9], 20).is_empty());
    }

    #[test]
    fn collection_runs_at_a_quarter_garbage_or_low_free_space() {
        let is_worth_it = |garbage, budget, is_collecting| should_collect(1_000, garbage, budget, is_collecting);
        assert!(!is_worth_it(0, 0, false) && !is_worth_it(0, 0, true));
        assert!(!is_worth_it(250, 10_000, false) && is_worth_it(251, 10_000, false));
        assert!(!is_worth_it(125, 10_000, true) && is_worth_it(126, 10_000, true));
        assert!(!is_worth_it(50, 50, false) && is_worth_it(51, 50, false));
    }

    #[test]
    fn garbage_is_collected_before_the_shelf_counts_as_full() {
        let starts_collecting = |mail: u64, garbage: u64| {
            let used = mail + garbage;
            let usage = BlobUsage {
                total_bytes: used,
                garbage_bytes: garbage,
                disk_used_bytes: used,
                disk_free_bytes: 100_000 - used,
            };
            should_collect(used, garbage, garbage_budget(usage, 950), false)
        };
        assert!(!starts_collecting(91_000, 2_000) && starts_collecting(91_000, 2_001));
        assert!(
            !starts_collecting(96_000, 500) && starts_collecting(96_000, 501),
            "less is not worth the copies"
        );
    }

    #[test]
    fn round_selects_files_with_most_garbage_within_free_space() {
        let chosen = |bytes: u64, free| {
            let file = |(number, percent)| BlobFile {
                number,
                bytes,
                garbage_bytes: bytes * percent / 100,
            };
            choose_files(
                (0..).zip([0, 60, 10, 90, 70]).map(file).collect(),
                u64::MAX,
                free,
                false,
            )
        };
        assert_eq!(chosen(100, u64::MAX), [3, 4, 1]);
        assert_eq!(chosen(100, 8 * (10 + 30)), [3, 4]);
        assert_eq!(chosen(100, 8), [3]);
        assert_eq!(chosen(GARBAGE_ROUND_BYTES / 2, u64::MAX), [3, 4]);
    }
}
