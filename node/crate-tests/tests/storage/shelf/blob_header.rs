//! Tests that one misread of a blob file's header loses no piece, whichever operation reads next.

use std::fs;
use std::ops::ControlFlow;
use std::path::Path;
use std::sync::{Arc, mpsc};

use bytes::Bytes;
use mail_model::{GroupId, LogIndex};
use shelf::piece::{self, PiecePosition};
use shelf::{
    Column, Engine, KeyRange, LogEntry, NextAction, ReplicaStore, RocksEngine, ScrubStep, Shelf, ShelfLabel, Verdict,
    judge,
};

use super::rig::{REPLICA, Rig, TIMEOUT};

/// The offset of the byte that names the compression.
const COMPRESSION_OFFSET: usize = 13;
/// The indexes of the entries that have a piece. Each piece is in a separate blob file.
const PIECES: [u64; 2] = [300, 700];

fn record(index: u64) -> Bytes {
    piece::encode(&index.to_be_bytes(), PiecePosition::Whole)
        .expect("fits")
        .record
}

/// Flips a bit in the header of the newest blob file.
fn flip_header_bit(database: &Path) {
    let files = fs::read_dir(database).expect("lists");
    let files = files.map(|file| file.expect("listed").path());
    let newest = files.filter(|path| path.extension().is_some_and(|end| end == "blob"));
    let newest = newest.max().expect("written");
    let mut bytes = fs::read(&newest).expect("reads");
    bytes[COMPRESSION_OFFSET] ^= 1;
    fs::write(newest, bytes).expect("written");
}

/// Runs `read` on a shelf that has cached a wrong header for the second piece, and checks the verdict afterwards.
fn after_a_misread(read: impl FnOnce(&Shelf, &ReplicaStore)) {
    let rig = Rig::new();
    let mut next = 0;
    for last in PIECES {
        let (shelf, _) = rig.open_trusted();
        let store = match next {
            0 => shelf.create_replica(REPLICA, GroupId(1)),
            _ => shelf.replica(REPLICA),
        };
        let entry = |index| LogEntry::new(LogIndex(index), Bytes::new(), (index == last).then(|| record(index)));
        let entries = (next..=last).map(entry).collect();
        store
            .expect("opens")
            .append(entries, Box::new(|done| done.expect("durable")));
        assert!(shelf.close(TIMEOUT));
        next = last + 1;
    }
    assert!(rig.open_trusted().0.close(TIMEOUT));

    let (label, database) = (ShelfLabel::new("s", 1), rig.path("shelf/db"));
    flip_header_bit(&database);
    let engine = RocksEngine::open(&label, &database, &rig.pool).expect("opens");
    let scan = || engine.scan_uncached(Column::Blob, &KeyRange::all(), &mut |_, _| ControlFlow::Continue(()));
    scan().expect_err("the header is wrong");
    flip_header_bit(&database);
    scan().expect_err("the wrong header is cached");

    let shelf = Shelf::start(label, Arc::new(engine)).expect("starts");
    read(&shelf, &shelf.replica(REPLICA).expect("opens"));
    let incidents = shelf.incidents();
    let judgement = judge(&incidents, &[]);
    assert_eq!(
        (judgement.verdict, judgement.next_action),
        (Verdict::TransientLink, NextAction::Use),
        "{incidents:?}"
    );
    assert!(shelf.close(TIMEOUT));
}

#[test]
fn log_read_returns_pieces_after_a_header_misread() {
    after_a_misread(|_, store| {
        let log = store.read_log(LogIndex(0)..LogIndex(u64::MAX), usize::MAX, true);
        let pieces = log.expect("reads").into_iter().filter_map(|entry| entry.blob);
        assert_eq!(Vec::from_iter(pieces), PIECES.map(record));
    });
}

#[test]
fn scrub_finds_no_damage_after_a_header_misread() {
    after_a_misread(|shelf, _| {
        let mut scrub = shelf.scrub(u64::MAX).expect("begins");
        while let ScrubStep::Page(damaged) = scrub.step().expect("reads") {
            assert_eq!(damaged, []);
        }
    });
}

#[test]
fn an_install_keeps_the_pieces_of_later_entries() {
    after_a_misread(|_, store| {
        let (sender, done) = mpsc::channel();
        let staged = store.stage(b"snapshot").expect("stages").complete().expect("flushed");
        staged.install(LogIndex(1), Box::new(move |result| drop(sender.send(result))));
        done.recv().expect("called").expect("durable");
        let pieces = store.blobs(&PIECES.map(LogIndex)).expect("reads");
        assert_eq!(pieces, PIECES.map(|index| Some(record(index))));
    });
}
