//! Tests of packs. They are real files beside a database in memory, whose crashes the tests control.

#[cfg(feature = "rocksdb")]
mod fast_disk;
#[cfg(feature = "rocksdb")]
mod on_disk;
mod random;
mod rules;

use std::collections::BTreeSet;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::sync::atomic::Ordering;

use bytes::Bytes;
use mail_model::{GroupId, Level, LevelMark, LogIndex, ReplicaId};

use super::{Adopter, Packs, Sweeper};
use crate::key::{BlobKey, Prefix};
use crate::piece::{self, PiecePosition};
use crate::{CollectStep, Crash, LogEntry, MemDisk, ReplicaStore, Shelf, StateTxn};

const GROUP: GroupId = GroupId(1);
const MARKER: &[u8] = b"PIECE";

/// The record of the piece with this serial number. It is not compressed, so [`serials_in`] finds it.
fn record(serial: u64, len: usize) -> Bytes {
    let mut plain = vec![0; len];
    blake3::Hasher::new()
        .update(&serial.to_le_bytes())
        .finalize_xof()
        .fill(&mut plain);
    let plain = [MARKER, &serial.to_le_bytes(), &plain].concat();
    piece::encode(&plain, PiecePosition::Whole).unwrap().record
}

fn files_in(dir: &Path) -> Vec<PathBuf> {
    let paths = std::fs::read_dir(dir)
        .into_iter()
        .flatten()
        .map(|entry| entry.unwrap().path());
    let mut files = Vec::from_iter(paths.flat_map(|path| if path.is_dir() { files_in(&path) } else { vec![path] }));
    files.sort();
    files
}

/// The serial numbers of the pieces in any file below `dir`.
fn serials_in(dir: &Path) -> BTreeSet<u64> {
    let mut serials = BTreeSet::new();
    for bytes in files_in(dir).into_iter().filter_map(|path| std::fs::read(path).ok()) {
        for start in (0..bytes.len()).filter(|start| bytes[*start] == MARKER[0]) {
            let serial = bytes[start..].strip_prefix(MARKER).and_then(<[u8]>::first_chunk);
            serials.extend(serial.copied().map(u64::from_le_bytes));
        }
    }
    serials
}

fn allocated_bytes(dir: &Path) -> u64 {
    files_in(dir)
        .iter()
        .map(|path| path.metadata().unwrap().blocks() * 512)
        .sum()
}

/// Appends one entry for each record, without waiting for the sync. Returns their indexes.
fn append(store: &ReplicaStore, records: impl IntoIterator<Item = Bytes>) -> Vec<LogIndex> {
    let bounds = store.bounds().unwrap();
    let next = bounds.last.or(bounds.purged).map_or(0, |(index, _)| index.0 + 1);
    let entry = |(index, record)| LogEntry::new(LogIndex(index), Bytes::new(), Some(record));
    let entries = Vec::from_iter((next..).zip(records).map(entry));
    let indexes = entries.iter().map(|entry| entry.index).collect();
    store.append(entries, Box::new(drop));
    indexes
}

/// Frees blobs as a state machine does, and purges the whole log, without waiting for the sync.
fn erase(store: &ReplicaStore, indexes: impl IntoIterator<Item = u64>) {
    let bounds = store.bounds().unwrap();
    let (last, _) = bounds.last.or(bounds.purged).unwrap();
    let view = store.state_view().unwrap();
    let mut txn = StateTxn::new(&view, last);
    indexes.into_iter().for_each(|index| txn.free_blob(LogIndex(index)));
    store.write_state(last, &txn.finish().batch).unwrap();
    store.purge(last, Bytes::new(), Box::new(drop));
    store.wait_drained().unwrap();
}

/// Reads a blob from the disk, and not from the tail of the log.
fn stored(store: &ReplicaStore, index: u64) -> Option<Bytes> {
    store.state_view().unwrap().blob(LogIndex(index)).unwrap()
}

/// Reads a piece as a snapshot or a repair finds it among the inactive and adopted ones.
fn kept(shelf: &Shelf, group: GroupId, index: u64) -> Option<Bytes> {
    let views = shelf.inactive_replica_views(group).unwrap();
    views.iter().find_map(|view| view.blob(LogIndex(index)).ok().flatten())
}

fn key_of(store: &ReplicaStore, index: u64) -> BlobKey {
    let key = Prefix::new(store.id(), store.replica.generation()).blob(LogIndex(index));
    key.try_into().unwrap()
}

struct Rig {
    dir: tempfile::TempDir,
    disk: MemDisk,
    shelf: Shelf,
    adopter: Adopter,
    sweeper: Sweeper,
}

impl Rig {
    fn new() -> Self {
        let (dir, disk) = (tempfile::tempdir().unwrap(), MemDisk::new("mem"));
        std::fs::create_dir(dir.path().join("db")).unwrap();
        Self {
            shelf: Self::open(&disk, dir.path()),
            adopter: Adopter::default(),
            sweeper: Sweeper::default(),
            dir,
            disk,
        }
    }

    fn open(disk: &MemDisk, dir: &Path) -> Shelf {
        let shelf = Shelf::simulated_in(disk.open(), Some(dir.to_owned())).unwrap();
        shelf.raise_level(&LevelMark::of(Level::ONE_ZERO)).unwrap();
        shelf
    }

    /// A rig whose replica 1 has these pieces in a pack. Each has its index as its serial number.
    fn with_packed(count: u64, len: usize) -> (Self, ReplicaStore) {
        let rig = Self::new();
        let store = rig.shelf.create_replica(ReplicaId(1), GROUP).unwrap();
        append(&store, (0..count).map(|serial| record(serial, len)));
        rig.pack(&store);
        (rig, store)
    }

    fn packs(&self) -> &Packs {
        self.shelf.core().packs().unwrap()
    }

    fn crash(&mut self, crash: Crash) {
        let can_punch = self.packs().files.can_punch.load(Ordering::Relaxed);
        self.disk.crash(crash);
        self.adopter = Adopter::default();
        (self.shelf, self.sweeper) = (Self::open(&self.disk, self.dir.path()), Sweeper::default());
        self.packs().files.can_punch.store(can_punch, Ordering::Relaxed);
    }

    fn renew(&mut self) {
        self.disk.wipe();
        self.crash(Crash::KeepAll);
    }

    /// Moves the new pieces of a replica into a pack, and syncs.
    fn pack(&self, store: &ReplicaStore) {
        self.packs().move_recent(self.shelf.core(), store.id(), 0).unwrap();
        self.shelf.sync().unwrap();
    }

    fn step(&mut self) -> CollectStep {
        let packs = self.shelf.core().packs().unwrap();
        let steps = [
            self.sweeper.step(&self.shelf, packs, false, u64::MAX),
            self.adopter.step(&self.shelf, packs),
        ];
        let mut steps = steps.into_iter().map(Result::unwrap);
        steps
            .find(|step| *step != CollectStep::Idle)
            .unwrap_or(CollectStep::Idle)
    }

    /// Sweeps all groups as a purge does, until there is nothing to do. Returns the steps that have reported damage.
    fn sweep(&mut self) -> Vec<CollectStep> {
        self.sweeper
            .require_all(&self.shelf, self.shelf.core().packs().unwrap())
            .unwrap();
        let steps = std::iter::repeat_with(|| self.step()).take_while(|step| *step != CollectStep::Idle);
        let steps = Vec::from_iter(steps.take(1_000));
        assert!(steps.len() < 1_000, "the sweep does not end");
        steps.into_iter().filter(|step| *step != CollectStep::More).collect()
    }

    fn packed_serials(&self) -> BTreeSet<u64> {
        serials_in(self.dir.path().join("packs").as_path())
    }

    fn pack_files(&self) -> Vec<PathBuf> {
        files_in(&self.dir.path().join("packs"))
    }
}
