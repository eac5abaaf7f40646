//! Garbage collection on real files: space is reclaimed, and a damaged piece affects nothing else.

use std::fs;
use std::path::PathBuf;
use std::sync::mpsc;

use bytes::Bytes;
use mail_model::{GroupId, LogIndex, ReplicaId};
use shelf::{CollectStep, Collector, DamagedPiece, LogEntry, PurgeStep, Shelf};

use super::rig::{REPLICA, Rig, TIMEOUT};

const PIECES: u8 = 8;
const PIECE_BYTES: usize = 10_000;
const CORRUPT_PIECE: u8 = 3;
const DAMAGED: DamagedPiece = DamagedPiece {
    replica: REPLICA,
    index: LogIndex(CORRUPT_PIECE as u64),
};

fn body(number: u8) -> Bytes {
    vec![b'a' + number; PIECE_BYTES].into()
}

fn blob_files(rig: &Rig) -> Vec<PathBuf> {
    let files = fs::read_dir(rig.path("shelf/db")).expect("lists");
    let files = files.map(|file| file.expect("listed").path());
    files
        .filter(|path| path.extension().is_some_and(|end| end == "blob"))
        .collect()
}

/// A shelf with one blob file, half of which is garbage.
fn half_deleted(is_corrupt: bool) -> (Rig, Shelf) {
    let (rig, removed) = (Rig::new(), ReplicaId(REPLICA.0 + 1));
    let (shelf, _) = rig.open_trusted();
    for id in [REPLICA, removed] {
        let entry = |number: u8| LogEntry::new(LogIndex(number.into()), Bytes::new(), Some(body(number)));
        let store = shelf.create_replica(id, GroupId(1)).expect("created");
        store.append(
            (0..PIECES).map(entry).collect(),
            Box::new(|done| done.expect("durable")),
        );
    }
    assert!(shelf.close(TIMEOUT));
    let (shelf, _) = rig.open_trusted();
    shelf.retire_replica(removed).expect("retired");
    shelf.remove_retired(removed).expect("removed");
    if is_corrupt {
        let file = blob_files(&rig).remove(0);
        let mut bytes = fs::read(&file).expect("reads");
        bytes[usize::from(CORRUPT_PIECE) * PIECE_BYTES + PIECE_BYTES / 2] ^= 1;
        fs::write(file, bytes).expect("written");
    }
    (rig, shelf)
}

/// Steps until the collector is idle or has found damage.
fn collect(collector: &mut Collector) -> CollectStep {
    let mut steps = (0..100).map(|_| collector.step().expect("goes on"));
    steps
        .find(|step| *step != CollectStep::More)
        .expect("it comes to an end")
}

fn unreadable_pieces(shelf: &Shelf) -> Vec<u8> {
    let store = shelf.replica(REPLICA).expect("opens");
    let is_intact = |number: u8| {
        store
            .blob(LogIndex(number.into()))
            .is_ok_and(|read| read == Some(body(number)))
    };
    (0..PIECES).filter(|number| !is_intact(*number)).collect()
}

/// Closes the shelf, which must still accept writes at that point. Returns how many pieces its files hold, including deleted
/// pieces.
fn pieces_on_disk(rig: &Rig, shelf: &Shelf) -> u8 {
    shelf.request_scrub().expect("it takes writes");
    assert!(shelf.close(TIMEOUT));
    let sizes = blob_files(rig)
        .into_iter()
        .map(|file| fs::metadata(file).expect("there").len());
    (sizes.sum::<u64>() / PIECE_BYTES as u64).try_into().expect("a few")
}

#[test]
fn corrupt_piece_is_reported_and_its_file_deleted_after_repair() {
    let (rig, shelf) = half_deleted(true);
    let mut collector = shelf.collector(u64::MAX, 1_000);
    assert_eq!(collect(&mut collector), CollectStep::Damaged(DAMAGED));
    let store = shelf.replica(REPLICA).expect("opens");
    store.restore_blob(DAMAGED.index, body(CORRUPT_PIECE)).expect("written");
    assert_eq!(collect(&mut collector), CollectStep::Idle);
    assert!(unreadable_pieces(&shelf).is_empty());
    assert_eq!(pieces_on_disk(&rig, &shelf), PIECES);
}

#[test]
fn unrepaired_corrupt_piece_keeps_its_file_and_is_not_retried() {
    let (rig, shelf) = half_deleted(true);
    let mut collector = shelf.collector(u64::MAX, 1_000);
    assert_eq!(collect(&mut collector), CollectStep::Damaged(DAMAGED));
    assert_eq!(collect(&mut collector), CollectStep::Idle);
    assert_eq!(collector.step().expect("looks"), CollectStep::Idle);
    assert_eq!(unreadable_pieces(&shelf), [CORRUPT_PIECE]);
    assert_eq!(pieces_on_disk(&rig, &shelf), 3 * PIECES - 1);
}

#[test]
fn corrupt_piece_past_an_installed_snapshot_is_quarantined_and_repairable() {
    let (rig, shelf) = half_deleted(true);
    let store = shelf.replica(REPLICA).expect("opens");
    let (done, is_done) = std::sync::mpsc::channel();
    let snapshot = store.stage(b"empty").expect("begun").complete().expect("flushed");
    snapshot.install(LogIndex(0), Box::new(move |outcome| drop(done.send(outcome))));
    is_done.recv().expect("answered").expect("installed");
    assert_eq!(unreadable_pieces(&shelf), [0, CORRUPT_PIECE]);
    let quarantined = fs::read(rig.path(&format!("shelf/damaged/piece-{REPLICA}-{CORRUPT_PIECE}")));
    assert_eq!(quarantined.expect("kept").len(), PIECE_BYTES);
    store.restore_blob(DAMAGED.index, body(CORRUPT_PIECE)).expect("written");
    assert_eq!(unreadable_pieces(&shelf), [0]);
    assert!(shelf.close(TIMEOUT));
}

#[test]
fn corrupt_piece_of_a_retired_replica_is_not_reported() {
    let (rig, shelf) = half_deleted(true);
    shelf.retire_replica(REPLICA).expect("retired");
    assert_eq!(collect(&mut shelf.collector(u64::MAX, 1_000)), CollectStep::Idle);
    assert_eq!(pieces_on_disk(&rig, &shelf), 3 * PIECES - 1);
}

#[test]
fn round_waits_for_views_that_see_its_old_files() {
    let (rig, shelf) = half_deleted(false);
    let store = shelf.replica(REPLICA).expect("opens");
    let older = store.state_view().expect("taken");
    let mut collector = shelf.collector(u64::MAX, 1_000);
    assert_eq!(collect(&mut collector), CollectStep::Idle);
    let newer = store.state_view().expect("taken");
    drop(older);
    assert_eq!(collector.step().expect("compacts"), CollectStep::More);
    drop(newer);
    assert_eq!(pieces_on_disk(&rig, &shelf), PIECES);
}

#[test]
fn space_is_reclaimed_after_reopening_an_interrupted_round() {
    for steps in 2..=4 {
        let (rig, shelf) = half_deleted(false);
        let mut collector = shelf.collector(u64::MAX, 1_000);
        (0..steps).for_each(|_| assert_eq!(collector.step().expect("goes on"), CollectStep::More));
        assert!(shelf.close(TIMEOUT));
        let (shelf, _) = rig.open_trusted();
        assert_eq!(collect(&mut shelf.collector(u64::MAX, 1_000)), CollectStep::Idle);
        assert!(unreadable_pieces(&shelf).is_empty());
        assert_eq!(pieces_on_disk(&rig, &shelf), PIECES, "after {steps} steps");
    }
}

#[test]
fn bodies_that_a_snapshot_has_replaced_leave_the_disk_without_further_writes() {
    let rig = Rig::new();
    let (shelf, _) = rig.open_trusted();
    let store = shelf.create_replica(REPLICA, GroupId(1)).expect("created");
    let (sender, done) = mpsc::channel();
    for _ in 0..2 {
        let staging = store.stage(b"tag").expect("begins");
        let blobs = (0..PIECES).map(|number| (LogIndex(number.into()), body(number)));
        staging.put_blobs(blobs).expect("written");
        let (staged, sender) = (staging.complete().expect("flushed"), sender.clone());
        let send = move |result| sender.send(result).expect("the test waits");
        staged.install(LogIndex(PIECES.into()), Box::new(send));
        done.recv().expect("called").expect("installed");
    }
    let stored_pieces = || shelf.blob_usage().expect("measured").expect("has files").total_bytes / PIECE_BYTES as u64;
    assert_eq!(stored_pieces(), 2 * u64::from(PIECES));
    store.reclaim_unused_blobs();
    let queued = shelf.run_background(move || sender.send(Ok(())).expect("the test waits"));
    queued.expect("taken");
    done.recv().expect("the earlier job has ended").expect("runs");
    assert_eq!(stored_pieces(), u64::from(PIECES));
    assert!(unreadable_pieces(&shelf).is_empty());
}

#[test]
fn collection_ends_although_two_files_have_the_key_of_a_rewritten_piece() {
    let rig = Rig::new();
    let (shelf, _) = rig.open_trusted();
    let store = shelf.create_replica(REPLICA, GroupId(1)).expect("created");
    let (rewritten, small) = (LogIndex(5), Bytes::from_static(b"small"));
    for number in [1, 9] {
        store.restore_blob(rewritten, body(number)).expect("written");
        store
            .restore_blob(LogIndex(number.into()), small.clone())
            .expect("written");
        // Removing a replica flushes the blobs, so each turn writes a file.
        let other = ReplicaId(REPLICA.0 + u64::from(number));
        drop(shelf.create_replica(other, GroupId(2)).expect("created"));
        shelf.retire_replica(other).expect("retired");
        shelf.remove_retired(other).expect("removed");
    }
    let mut collector = shelf.collector(u64::MAX, 1_000);
    let mut purge = shelf.begin_purge(0, u64::MAX).expect("begins");
    while purge.step(&mut collector).expect("goes on") == PurgeStep::More {}
    assert!(shelf.blob_usage().expect("measured").expect("has files").garbage_bytes >= PIECE_BYTES as u64);
    assert_eq!(collect(&mut collector), CollectStep::Idle);
    assert_eq!(
        shelf.blob_usage().expect("measured").expect("has files").garbage_bytes,
        0
    );
    let blobs = store.blobs(&[1, 5, 9].map(LogIndex)).expect("reads");
    assert!(blobs == [Some(small.clone()), Some(body(9)), Some(small)]);
}
