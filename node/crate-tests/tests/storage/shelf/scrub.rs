//! Tests of what a scrub reads, finds and saves.

use bytes::Bytes;
use mail_model::{GroupId, LogIndex, ReplicaId};
use shelf::piece::{self, PiecePosition};
use shelf::{Column, DamagedPiece, ErrorClass, LogEntry, MemDisk, ReplicaStore, ScrubReport, ScrubStep, Shelf};

const REPLICAS: [ReplicaId; 2] = [ReplicaId(3), ReplicaId(4)];
/// Every second entry has a piece, and together the pieces fill more than one scrub page.
const ENTRIES: u64 = 60;

fn open(disk: &MemDisk) -> Shelf {
    Shelf::simulated(disk.open()).expect("opens")
}

fn populated_disk() -> MemDisk {
    let disk = MemDisk::new("m");
    let shelf = open(&disk);
    for id in REPLICAS {
        let store = shelf.create_replica(id, GroupId(1)).expect("created");
        (0..ENTRIES).for_each(|index| append(&store, index));
    }
    shelf.pump();
    disk
}

/// The piece of an entry.
fn record_of(index: u64) -> Bytes {
    // Random bytes, so that the piece does not compress.
    let mut plain = vec![0; 200_000];
    blake3::Hasher::new()
        .update(&index.to_le_bytes())
        .finalize_xof()
        .fill(&mut plain);
    piece::encode(&plain, PiecePosition::Whole).expect("fits").record
}

fn append(store: &ReplicaStore, index: u64) {
    let blob = (index % 2 == 1).then(|| record_of(index));
    let entry = LogEntry::new(LogIndex(index), Bytes::from_static(b"head"), blob);
    store.append(vec![entry], Box::new(|result| result.expect("durable")));
}

/// Runs a scrub to its end. Returns the damaged pieces and the report.
fn scrub(shelf: &Shelf) -> (Vec<DamagedPiece>, ScrubReport) {
    let mut scrub = shelf.scrub(u64::MAX).expect("begins");
    let mut damaged = Vec::new();
    loop {
        match scrub.step().expect("reads") {
            ScrubStep::Page(found) => damaged.extend(found),
            ScrubStep::Finished(report) => return (damaged, report),
        }
    }
}

#[test]
fn damaged_pieces_are_found_one_by_one_and_the_rest_is_read() {
    let disk = populated_disk();
    let shelf = open(&disk);
    assert_eq!(shelf.last_scrub().expect("reads"), None);
    let (damaged, healthy) = scrub(&shelf);
    assert_eq!((damaged, healthy.damaged), (Vec::new(), 0));

    let piece = |replica, index| DamagedPiece {
        replica: REPLICAS[replica],
        index: LogIndex(index),
    };
    // Damage the first piece, two consecutive pieces, and the last piece, which belongs to another replica.
    let bad = [piece(0, 1), piece(0, 21), piece(0, 23), piece(1, ENTRIES - 1)];
    let keys = disk.keys(Column::Blob);
    for piece in bad {
        let ends_with = |key: &&Vec<u8>| {
            key.starts_with(&piece.replica.0.to_be_bytes()) && key.ends_with(&piece.index.0.to_be_bytes())
        };
        disk.corrupt(Column::Blob, keys.iter().find(ends_with).expect("written"));
    }
    // A record with a valid checksum that is not a piece.
    let store = shelf.replica(REPLICAS[1]).expect("opens");
    store
        .restore_blob(LogIndex(5), Bytes::from_static(b"other bytes"))
        .expect("written");
    let (damaged, report) = scrub(&shelf);
    let mut expected = bad.to_vec();
    expected.insert(3, piece(1, 5));
    assert_eq!(damaged, expected);
    assert_eq!((report.damaged, report.repaired), (5, 0));
    assert_eq!(shelf.last_scrub().expect("reads"), Some(report));
    assert!(shelf.failure().is_none());
}

#[test]
fn a_piece_of_a_newer_release_is_not_damaged() {
    let disk = populated_disk();
    for (at, unknown) in [(0, 2), (1, 3), (2, 1)] {
        // Change the record's version, its codec, or the id of its encryption key.
        disk.alter(Column::Blob, &disk.keys(Column::Blob)[at], |record| {
            record[at] = unknown
        });
    }
    let (damaged, report) = scrub(&open(&disk));
    assert_eq!((damaged, report.damaged), (Vec::new(), 0));
}

#[test]
fn only_repaired_pieces_are_counted_and_only_once() {
    let disk = populated_disk();
    let keys = disk.keys(Column::Blob);
    let bad = [&keys[0], &keys[1]];
    bad.iter().for_each(|key| disk.corrupt(Column::Blob, key));
    let shelf = open(&disk);
    let store = shelf.replica(REPLICAS[0]).expect("opens");
    let good = record_of(1);
    let mut running_scrub = shelf.scrub(u64::MAX).expect("begins");
    let found = loop {
        match running_scrub.step().expect("reads") {
            ScrubStep::Page(found) if found.is_empty() => {}
            ScrubStep::Page(found) => break found,
            ScrubStep::Finished(report) => panic!("it found nothing: {report:?}"),
        }
    };
    assert_eq!(found[0].index, LogIndex(1));
    store.restore_blob(LogIndex(1), good).expect("written");
    running_scrub.record_repair();
    assert_eq!(*shelf.repaired_in_use().borrow(), 0, "the scrub reports it");
    // The scrub stops before the next page. This page is read again, and only pieces that are still damaged count.
    drop((running_scrub, store, shelf));
    let shelf = open(&disk);
    assert!(shelf.is_scrub_in_progress().expect("reads"));
    let (_, report) = scrub(&shelf);
    assert_eq!((report.damaged, report.repaired), (1, 0));
    assert!(!shelf.is_scrub_in_progress().expect("reads"));
}

#[test]
fn scrub_request_survives_a_restart() {
    let disk = populated_disk();
    let shelf = open(&disk);
    assert!(!shelf.is_scrub_in_progress().expect("reads"));
    shelf.request_scrub().expect("noted");
    drop(shelf);
    disk.crash(shelf::Crash::LoseUnsynced);
    assert!(open(&disk).is_scrub_in_progress().expect("reads"));
}

#[test]
fn scrub_resumes_at_its_saved_position() {
    let disk = populated_disk();
    let whole = scrub(&open(&disk)).1;
    let shelf = open(&disk);
    let mut running_scrub = shelf.scrub(u64::MAX).expect("begins");
    for _ in 0..6 {
        assert!(matches!(running_scrub.step().expect("reads"), ScrubStep::Page(_)));
    }
    drop((running_scrub, shelf));
    let (_, report) = scrub(&open(&disk));
    // Records about the scrub itself are rows, too.
    assert!(
        report.rows.abs_diff(whole.rows) <= 2,
        "{report:?}, and {whole:?} in one go"
    );
}

#[test]
fn damaged_state_fails_the_shelf() {
    let disk = populated_disk();
    let shelf = open(&disk);
    let key = disk.keys(Column::Log).remove(7);
    disk.corrupt(Column::Log, &key);
    let mut scrub = shelf.scrub(u64::MAX).expect("begins");
    let error = loop {
        match scrub.step() {
            Ok(ScrubStep::Page(_)) => {}
            Ok(ScrubStep::Finished(report)) => panic!("it read everything: {report:?}"),
            Err(error) => break error,
        }
    };
    assert_eq!(error.class(), ErrorClass::Medium);
    assert!(shelf.failure().is_some());
}
