//! Purges of real shelves: deleted bytes leave every file, live ones stay, and what cannot go is named.

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::mpsc;

use bytes::Bytes;
use mail_model::{GroupId, LogIndex, ReplicaId};
use shelf::{CollectStep, Collector, LogEntry, Purge, PurgeLeftover, PurgeStep, Shelf, StateTxn};

use super::rig::{REPLICA, Rig, TIMEOUT};

const DELETED: ReplicaId = ReplicaId(REPLICA.0 + 1);
/// Nothing in these words repeats, so the compression of tables leaves them readable.
const HEAD: &str = "Qx7vKp2ZwJ";
const BODY: &str = "m9TzR4yLcB";
const KEY: &str = "G5hWn8sDfU";
const VALUE: &str = "e3YoA6iNtV";
const LIVE_PIECES: u8 = 20;

fn live_body(number: u8) -> Bytes {
    vec![b'a' + number; 10_000].into()
}

fn append(shelf: &Shelf, replica: ReplicaId, index: u64, head: &'static str, body: Bytes) {
    let (sender, receiver) = mpsc::channel();
    let entry = LogEntry::new(LogIndex(index), head.into(), Some(body));
    let store = shelf.replica(replica).expect("opens");
    store.append(vec![entry], Box::new(move |done| drop(sender.send(done))));
    receiver.recv().expect("called").expect("durable");
}

fn write_secrets(shelf: &Shelf, index: u64) {
    append(shelf, DELETED, index, HEAD, BODY.into());
    let store = shelf.replica(DELETED).expect("opens");
    let view = store.state_view().expect("taken");
    let mut changes = StateTxn::new(&view, LogIndex(index));
    changes.put(KEY.as_bytes(), VALUE.as_bytes().to_vec());
    let written = store.write_state(LogIndex(index), &changes.finish().batch);
    written.expect("written");
}

/// A shelf with secrets in tables, the manifest, the write-ahead log, and a blob file that has little garbage otherwise.
fn with_secrets() -> (Rig, Shelf) {
    let rig = Rig::new();
    let (shelf, _) = rig.open_trusted();
    for id in [REPLICA, DELETED] {
        shelf.create_replica(id, GroupId(1)).expect("created");
    }
    (0..LIVE_PIECES).for_each(|number| append(&shelf, REPLICA, number.into(), "live", live_body(number)));
    write_secrets(&shelf, 0);
    assert!(shelf.close(TIMEOUT));
    let (shelf, _) = rig.open_trusted();
    write_secrets(&shelf, 1);
    (rig, shelf)
}

fn delete_secrets(shelf: &Shelf) {
    shelf.retire_replica(DELETED).expect("retired");
    assert!(shelf.has_data_of(DELETED).expect("read"));
    shelf.remove_retired(DELETED).expect("removed");
    assert!(!shelf.has_data_of(DELETED).expect("read"));
}

fn files_with_secrets(dir: &Path) -> Vec<PathBuf> {
    let has_secret = |path: &PathBuf| {
        // A compaction may have removed the file.
        let bytes = fs::read(path).unwrap_or_default();
        let text = String::from_utf8_lossy(&bytes);
        [HEAD, BODY, KEY, VALUE].iter().any(|word| text.contains(word))
    };
    let paths = fs::read_dir(dir)
        .expect("lists")
        .map(|file| file.expect("listed").path());
    paths.filter(has_secret).collect()
}

/// Steps until the purge finishes, or `steps` are done.
fn run(purge: &mut Purge, collector: &mut Collector, steps: usize) -> Option<Vec<PurgeLeftover>> {
    (0..steps).find_map(|_| {
        let is_idle = collector.step().expect("collects") == CollectStep::Idle;
        match purge.step(collector).expect("purges") {
            PurgeStep::Finished(leftovers) => return Some(leftovers),
            PurgeStep::Waiting if is_idle => std::thread::yield_now(),
            _ => {}
        }
        None
    })
}

fn begin(shelf: &Shelf) -> (Purge, Collector) {
    let purge = shelf.begin_purge(7, u64::MAX).expect("begun");
    (purge, shelf.collector(u64::MAX, 1_000))
}

fn assert_live_data_survives_reopening(rig: &Rig, shelf: &Shelf) {
    assert!(shelf.close(TIMEOUT));
    let (shelf, _) = rig.open_trusted();
    let store = shelf.replica(REPLICA).expect("opens");
    for number in 0..LIVE_PIECES {
        assert!(store.blob(LogIndex(number.into())).expect("reads") == Some(live_body(number)));
    }
    assert!(shelf.close(TIMEOUT));
}

#[test]
fn deleted_bytes_leave_every_kind_of_file() {
    let (rig, shelf) = with_secrets();
    delete_secrets(&shelf);
    let before = format!("{:?}", files_with_secrets(&rig.path("shelf/db")));
    for kind in [".log", ".sst", ".blob", "MANIFEST"] {
        assert!(before.contains(kind), "no {kind} in {before}");
    }
    let (mut purge, mut collector) = begin(&shelf);
    assert_eq!(run(&mut purge, &mut collector, usize::MAX), Some(Vec::new()));
    assert_eq!(files_with_secrets(&rig.path("shelf/db")), [] as [PathBuf; 0]);
    assert_live_data_survives_reopening(&rig, &shelf);
}

#[test]
fn purge_waits_for_a_view_of_the_deleted_rows() {
    let (rig, shelf) = with_secrets();
    let view = shelf.replica(REPLICA).expect("opens").state_view().expect("taken");
    delete_secrets(&shelf);
    let (mut purge, mut collector) = begin(&shelf);
    assert_eq!(run(&mut purge, &mut collector, 200), None);
    drop(view);
    assert_eq!(run(&mut purge, &mut collector, usize::MAX), Some(Vec::new()));
    assert_eq!(files_with_secrets(&rig.path("shelf/db")), [] as [PathBuf; 0]);
    assert!(shelf.close(TIMEOUT));
}

#[test]
fn interrupted_purge_stays_due_and_resumes_at_the_blob_files() {
    let (rig, shelf) = with_secrets();
    delete_secrets(&shelf);
    assert_eq!(shelf.purge_schedule().expect("reads"), None);
    let resumed = |shelf: &Shelf| {
        let schedule = shelf.purge_schedule().expect("reads").expect("recorded");
        assert_eq!(schedule.due_s, 7);
        shelf.resume_purge(schedule, u64::MAX)
    };
    let (mut purge, mut collector) = begin(&shelf);
    while resumed(&shelf).is_none() {
        assert_eq!(run(&mut purge, &mut collector, 1), None);
    }
    assert!(shelf.close(TIMEOUT));
    let (shelf, _) = rig.open_trusted();
    assert_eq!(files_with_secrets(&rig.path("shelf/db")).len(), 1);
    let (mut purge, mut collector) = (resumed(&shelf).expect("resumes"), shelf.collector(u64::MAX, 1_000));
    assert_eq!(run(&mut purge, &mut collector, usize::MAX), Some(Vec::new()));
    assert_eq!(files_with_secrets(&rig.path("shelf/db")), [] as [PathBuf; 0]);
    assert_live_data_survives_reopening(&rig, &shelf);
}

#[test]
fn quarantine_and_a_blob_file_with_a_damaged_piece_are_kept_and_named() {
    let (rig, shelf) = with_secrets();
    let mut files = files_with_secrets(&rig.path("shelf/db")).into_iter();
    let file = files.find(|path| path.extension().is_some_and(|end| end == "blob"));
    let file = file.expect("there is one");
    let mut bytes = fs::read(&file).expect("reads");
    bytes[5_000] ^= 1;
    fs::write(&file, bytes).expect("written");
    for name in ["damaged/db-old", "db.before/files"] {
        fs::create_dir_all(rig.path("shelf").join(name)).expect("made");
    }
    delete_secrets(&shelf);
    let (mut purge, mut collector) = begin(&shelf);
    let expected = vec![
        PurgeLeftover::BlobFile(file),
        PurgeLeftover::Directory(rig.path("shelf/damaged")),
        PurgeLeftover::Directory(rig.path("shelf/db.before")),
    ];
    assert_eq!(run(&mut purge, &mut collector, usize::MAX), Some(expected));
    assert!(rig.path("shelf/damaged/db-old").exists() && shelf.close(TIMEOUT));
}
