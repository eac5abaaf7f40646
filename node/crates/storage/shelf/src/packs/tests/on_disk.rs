//! Packs beside RocksDB: the conversion of an older shelf, a purge, and a renewal.

use std::time::Duration;

use mail_model::{ClusterId, NodeId, ShelfId};

use super::*;
use crate::limits::UNPACKED_BYTES_MAX;
use crate::{Collector, OpenOutcome, PurgeStep, SharedPool, ShelfConfig, ShelfIdentity};

const LEN: usize = 200_000;
pub(super) const PIECES: u64 = 24;

pub(super) struct DiskRig {
    pub(super) dir: tempfile::TempDir,
    pub(super) pool: SharedPool,
    pub(super) config: ShelfConfig,
}

impl DiskRig {
    /// A closed shelf at the first level, with two groups whose pieces share a blob file.
    pub(super) fn with_blob_file() -> Self {
        Self::with_pieces(PIECES)
    }

    fn with_pieces(count: u64) -> Self {
        let (dir, pool) = (tempfile::tempdir().unwrap(), SharedPool::new(1, 1 << 20).unwrap());
        let config = ShelfConfig {
            name: "s".to_owned(),
            dir: dir.path().join("shelf"),
            fast_dir: None,
            cluster: ClusterId([1; 16]),
            node: NodeId([2; 16]),
            state_dir: dir.path().to_owned(),
            siblings: Vec::new(),
            epoch: 1,
            max_level: Level::MAX_SUPPORTED,
        };
        let (cluster, node, shelf) = (config.cluster, config.node, ShelfId([3; 16]));
        std::fs::create_dir(&config.dir).unwrap();
        crate::init("s", &config.dir, &ShelfIdentity { cluster, node, shelf }, &pool).unwrap();
        let rig = Self { dir, pool, config };
        let shelf = rig.open();
        for group in 1..=2 {
            let store = shelf.create_replica(ReplicaId(group.into()), GroupId(group)).unwrap();
            append(&store, (0..count).map(|index| piece_of(store.id(), index)));
        }
        close(shelf);
        rig
    }

    pub(super) fn open(&self) -> Shelf {
        match crate::open(&self.config, &self.pool).unwrap() {
            OpenOutcome::Trusted(shelf, _) => shelf,
            OpenOutcome::Doubtful(_) => panic!("the shelf is doubtful"),
        }
    }

    pub(super) fn open_at_level_30(&self) -> Shelf {
        let shelf = self.open();
        shelf.raise_level(&LevelMark::of(Level::ONE_ZERO)).unwrap();
        shelf
    }
}

pub(super) fn piece_of(replica: ReplicaId, index: u64) -> Bytes {
    record(100 * replica.0 + index, LEN)
}

pub(super) fn close(shelf: Shelf) {
    assert!(shelf.close(Duration::from_secs(120)));
}

pub(super) fn collect(collector: &mut Collector) {
    while collector.step().unwrap() != CollectStep::Idle {}
}

pub(super) fn assert_has_all(store: &ReplicaStore) {
    assert!((0..PIECES).all(|index| stored(store, index) == Some(piece_of(store.id(), index))));
}

#[test]
fn older_shelf_is_converted_although_it_is_reopened_between_steps() {
    let rig = DiskRig::with_blob_file();
    for steps in 1.. {
        let shelf = rig.open_at_level_30();
        (1..=2).for_each(|id| assert_has_all(&shelf.replica(ReplicaId(id)).unwrap()));
        let blob_bytes = shelf.blob_usage().unwrap().unwrap().total_bytes;
        assert!(steps < 30 && (steps > 1 || blob_bytes > UNPACKED_BYTES_MAX));
        let mut collector = shelf.collector(u64::MAX, 1_000);
        (0..2 * steps).for_each(|_| _ = collector.step().unwrap());
        close(shelf);
        if blob_bytes == 0 {
            break;
        }
    }
    let packed_bytes = allocated_bytes(&rig.config.dir.join("packs"));
    assert_eq!(packed_bytes / LEN as u64, 2 * PIECES);
}

#[test]
fn small_blob_file_is_converted_when_the_level_rises() {
    let rig = DiskRig::with_pieces(2);
    let shelf = rig.open();
    let blob_bytes = || shelf.blob_usage().unwrap().unwrap().total_bytes;
    let mut collector = shelf.collector(u64::MAX, 1_000);
    collect(&mut collector);
    assert!((1..UNPACKED_BYTES_MAX).contains(&blob_bytes()));
    shelf.raise_level(&LevelMark::of(Level::ONE_ZERO)).unwrap();
    collect(&mut collector);
    assert_eq!(blob_bytes(), 0);
    let store = shelf.replica(ReplicaId(1)).unwrap();
    assert_eq!(stored(&store, 1), Some(piece_of(store.id(), 1)));
}

#[test]
fn purge_removes_an_erased_piece_from_all_files() {
    let rig = DiskRig::with_blob_file();
    let shelf = rig.open_at_level_30();
    let (store, mut collector) = (shelf.replica(ReplicaId(1)).unwrap(), shelf.collector(u64::MAX, 1_000));
    collect(&mut collector);
    append(&store, [record(7, 100), record(8, 100)]);
    erase(&store, [5, PIECES]);
    // Only the purge may tell the sweeper.
    shelf.core().packs().unwrap().writes.lock().shrunk.clear();
    let mut purge = shelf.begin_purge(0, u64::MAX).unwrap();
    let leftovers = loop {
        if let PurgeStep::Finished(leftovers) = purge.step(&mut collector).unwrap() {
            break leftovers;
        }
        collector.step().unwrap();
    };
    assert_eq!(leftovers, []);
    let expected = (100..100 + PIECES)
        .filter(|serial| *serial != 105)
        .chain(200..200 + PIECES);
    assert_eq!(serials_in(rig.dir.path()), expected.chain([8]).collect());
}

#[test]
fn renewal_quarantines_the_database_without_the_bodies() {
    let rig = DiskRig::with_blob_file();
    let shelf = rig.open_at_level_30();
    collect(&mut shelf.collector(u64::MAX, 1_000));
    close(shelf);
    let quarantined = crate::renew(&rig.config, &rig.pool).unwrap().unwrap();
    assert!(serials_in(&quarantined).is_empty());
    let shelf = rig.open();
    // A collector that is short of space makes no pause between two groups.
    collect(&mut shelf.collector(u64::MAX, 0));
    for (group, index) in (1..=2).flat_map(|group| (0..PIECES).map(move |index| (group, index))) {
        assert!(kept(&shelf, GroupId(group), index) == Some(piece_of(ReplicaId(group.into()), index)));
    }
}
