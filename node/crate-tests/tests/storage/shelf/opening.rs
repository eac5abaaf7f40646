//! Tests of creating, opening and closing real shelves: what is refused, and what is trusted after a stop.

use std::fs;
use std::sync::mpsc;
use std::time::Duration;

use bytes::Bytes;
use mail_model::{ClusterId, GroupId, LogIndex, NodeId, ReplicaId};
use shelf::{
    ErrorClass, LogEntry, OpenOutcome, ReplicaState, ReplicaStore, RestartVerdict, Shelf, ShelfConfig, ShelfError,
};

use super::rig::{IDENTITY, REPLICA, Rig, TIMEOUT, copy_dir};

impl Rig {
    fn refusal(&self, config: &ShelfConfig) -> String {
        let error = shelf::open(config, &self.pool).err().expect("refused");
        assert_eq!(error.class(), ErrorClass::Refused, "{error}");
        error.to_string()
    }
}

fn append(store: &ReplicaStore, indexes: std::ops::Range<u64>) -> Result<(), ShelfError> {
    let (sender, receiver) = mpsc::channel();
    let entry = |index: u64| {
        LogEntry::new(
            LogIndex(index),
            Bytes::from(format!("entry {index}")),
            Some(vec![1; 500].into()),
        )
    };
    store.append(
        indexes.map(entry).collect(),
        Box::new(move |result| sender.send(result).expect("test waits")),
    );
    receiver.recv().expect("called")
}

#[test]
fn only_the_right_directory_on_the_right_node_is_opened() {
    let rig = Rig::empty();
    assert!(rig.refusal(&rig.config()).contains("is empty: is its disk mounted?"));
    assert_eq!(
        fs::read_dir(rig.path("shelf")).expect("lists").count(),
        0,
        "nothing was written into it"
    );
    assert!(
        shelf::open(
            &ShelfConfig {
                dir: rig.path("gone"),
                ..rig.config()
            },
            &rig.pool
        )
        .is_err()
    );

    rig.init().expect("made");
    assert_eq!(
        shelf::read_identity(&shelf::ShelfLabel::new("sun0", 0), &rig.path("shelf")).expect("reads"),
        IDENTITY
    );
    let other = ShelfConfig {
        node: NodeId([9; 16]),
        ..rig.config()
    };
    assert!(rig.refusal(&other).contains("belongs to another node"));
    let other = ShelfConfig {
        cluster: ClusterId([9; 16]),
        ..rig.config()
    };
    assert!(rig.refusal(&other).contains("belongs to another cluster"));
    let second_init_error = rig.init().expect_err("a shelf already");
    assert_eq!(second_init_error.class(), ErrorClass::Refused);
    let (shelf, verdict) = rig.open_trusted();
    assert_eq!(verdict, RestartVerdict::CleanStop);
    assert!(rig.refusal(&rig.config()).contains("lock"), "one process at a time");
    drop(shelf);
}

#[test]
fn interrupted_init_can_be_retried_and_foreign_files_are_untouched() {
    let rig = Rig::empty();
    fs::write(rig.path("shelf").join("holdfast-shelf.new"), b"").expect("written");
    fs::create_dir(rig.path("shelf").join("db")).expect("made");
    fs::write(rig.path("shelf").join("db").join("half"), b"").expect("written");
    fs::write(rig.path("shelf").join("clean-stop"), b"").expect("written");
    fs::write(rig.path("shelf").join("holdfast-shelf.new.tmp"), b"").expect("written");
    rig.init().expect("made");
    drop(rig.open_trusted());

    let rig = Rig::empty();
    fs::write(rig.path("shelf").join("thesis.txt"), b"mine").expect("written");
    let error = rig.init().expect_err("not empty");
    assert!(error.to_string().contains("thesis.txt"), "{error}");
    assert_eq!(fs::read_dir(rig.path("shelf")).expect("lists").count(), 1);
}

#[test]
fn a_damaged_identity_is_damage_and_not_a_new_shelf() {
    let rig = Rig::new();
    let file = rig.path("shelf").join("holdfast-shelf");
    let mut bytes = fs::read(&file).expect("reads");
    let half = bytes.len() / 2;
    bytes[half - 1] ^= 1;
    fs::write(&file, &bytes).expect("written");
    assert!(rig.open_trusted().0.close(TIMEOUT), "the other copy is good");
    bytes[half] ^= 1;
    fs::write(&file, &bytes).expect("written");
    assert_eq!(rig.open().err().expect("damaged").class(), ErrorClass::Medium);
}

#[test]
fn clean_shutdown_is_trusted_and_a_crash_is_checked_against_the_mark() {
    let rig = Rig::new();
    let (shelf, _) = rig.open_trusted();
    let store = shelf.create_replica(REPLICA, GroupId(1)).expect("created");
    append(&store, 0..3).expect("durable");
    drop(store);
    assert!(shelf.close(TIMEOUT), "released");

    let (shelf, verdict) = rig.open_trusted();
    assert_eq!(verdict, RestartVerdict::CleanStop);
    let store = shelf.replica(REPLICA).expect("opens");
    append(&store, 3..5).expect("durable");
    let mark_at_stop = shelf.high_water();
    while fs::metadata(rig.path("state").join("marks")).is_err() {
        std::thread::yield_now();
    }
    // Dropped without a clean shutdown. The lock is released with the last handle, on the committer's thread.
    drop((shelf, store));
    let verdict = loop {
        match rig.open() {
            Ok(OpenOutcome::Trusted(_, verdict)) => break verdict,
            Ok(OpenOutcome::Doubtful(doubtful)) => panic!("doubtful: {:?}", doubtful.verdict()),
            Err(error) => assert_eq!(error.class(), ErrorClass::Refused, "{error}"),
        }
    };
    assert!(
        matches!(verdict, RestartVerdict::Intact { recovered, .. } if recovered == mark_at_stop),
        "{verdict:?}"
    );
}

#[test]
fn open_shelf_has_no_clean_shutdown_marker() {
    let rig = Rig::new();
    let has_marker = || rig.path("shelf/clean-stop").exists();
    assert!(has_marker(), "nobody has used it yet");
    let (shelf, _) = rig.open_trusted();
    assert!(!has_marker());
    assert!(shelf.close(TIMEOUT) && has_marker());
}

/// Lets a shelf acknowledge entries 0..10, and then restores the database to its state after entries 0..5.
fn rolled_back() -> Rig {
    let rig = Rig::new();
    let (shelf, _) = rig.open_trusted();
    let store = shelf.create_replica(REPLICA, GroupId(1)).expect("created");
    append(&store, 0..5).expect("durable");
    drop(store);
    assert!(shelf.close(TIMEOUT));
    copy_dir(&rig.path("shelf/db"), &rig.path("old"));

    let (shelf, _) = rig.open_trusted();
    let store = shelf.replica(REPLICA).expect("opens");
    append(&store, 5..10).expect("durable");
    drop(store);
    // The mark is written once a second. A clean shutdown also writes the number.
    while !rig.has_mark(shelf.high_water()) {
        std::thread::yield_now();
    }
    assert!(shelf.close(TIMEOUT));
    fs::remove_dir_all(rig.path("shelf/db")).expect("removed");
    fs::rename(rig.path("old"), rig.path("shelf/db")).expect("renamed");
    rig
}

#[test]
fn lost_acknowledged_writes_make_replicas_doubtful_but_keep_their_data() {
    let rig = rolled_back();
    let Ok(OpenOutcome::Doubtful(doubtful)) = rig.open() else {
        panic!("it forgot five entries")
    };
    assert!(matches!(doubtful.verdict(), RestartVerdict::LostAcknowledged { mark, recovered } if mark > recovered));
    // Stopped before the replicas were marked, so the shelf stays doubtful.
    drop(doubtful);
    let doubtful = loop {
        match rig.open() {
            Ok(OpenOutcome::Doubtful(doubtful)) => break doubtful,
            Ok(OpenOutcome::Trusted(..)) => panic!("the doubt is forgotten"),
            Err(error) => assert_eq!(error.class(), ErrorClass::Refused, "{error}"),
        }
    };
    let shelf = doubtful.mark_replicas_doubtful().expect("noted");
    let state = |shelf: &Shelf| {
        let replicas = shelf.replicas().expect("lists").into_iter();
        let mut states = replicas.filter(|info| info.id == REPLICA).map(|info| info.state);
        states.next().expect("it is there")
    };
    assert_eq!(state(&shelf), ReplicaState::Doubtful);
    let store = shelf.create_replica(ReplicaId(6), GroupId(1)).expect("a new id");
    append(&store, 0..2).expect("durable");
    drop(store);
    assert!(shelf.close(TIMEOUT));
    let (shelf, _) = rig.open_trusted();
    assert_eq!(state(&shelf), ReplicaState::Doubtful, "as often as it is opened");
    assert!(shelf.replica(REPLICA).is_ok() && shelf.replica(ReplicaId(6)).is_ok());
    shelf.trust_replica(REPLICA).expect("an administrator says so");
    assert_eq!(state(&shelf), ReplicaState::Active);
    shelf.retire_replica(REPLICA).expect("it is there");
    assert!(shelf.trust_replica(REPLICA).is_err(), "never again");
    assert!(shelf.replica(REPLICA).is_err());
}

#[test]
fn crash_without_any_mark_makes_the_shelf_doubtful() {
    let rig = Rig::new();
    let (shelf, _) = rig.open_trusted();
    let store = shelf.create_replica(REPLICA, GroupId(1)).expect("created");
    append(&store, 0..5).expect("durable");
    drop(store);
    assert!(shelf.close(TIMEOUT));
    fs::remove_file(rig.path("shelf/clean-stop")).expect("removed");
    fs::remove_dir_all(rig.path("state")).expect("removed");
    fs::create_dir(rig.path("state")).expect("made");
    let Ok(OpenOutcome::Doubtful(doubtful)) = rig.open() else {
        panic!("nothing proves what it acknowledged")
    };
    assert!(matches!(doubtful.verdict(), RestartVerdict::NoMark { .. }));
}

#[test]
fn close_waits_for_views_and_reports_if_they_are_still_held() {
    let rig = Rig::new();
    let (shelf, _) = rig.open_trusted();
    let store = shelf.create_replica(REPLICA, GroupId(1)).expect("created");
    let view = store.state_view().expect("opens");
    assert!(!shelf.close(Duration::from_millis(50)), "a view holds the database");
    assert!(
        !shelf.close(Duration::from_millis(50)),
        "it still does, however often one asks"
    );
    assert!(append(&store, 0..1).is_err_and(|error| error.class() == ErrorClass::Closed));
    drop(view);
    assert!(shelf.close(TIMEOUT));
    while rig.open().is_err() {
        std::thread::yield_now();
    }
}

#[test]
fn idle_shelf_fails_when_its_disk_cannot_be_written() {
    let rig = Rig::new();
    let (shelf, _) = rig.open_trusted();
    // The first call may find that the opening has synced.
    let check_twice = || shelf.check_idle_disk().and_then(|()| shelf.check_idle_disk());
    check_twice().expect("the disk works");
    fs::remove_file(rig.path("shelf/probe-idle")).expect("it was written");
    fs::create_dir(rig.path("shelf/probe-idle")).expect("no file can replace a directory");
    assert!(check_twice().is_err() && shelf.failure().is_some());
}

#[test]
fn unmounted_shelf_stops_and_leaves_the_mount_point_empty() {
    for is_checked in [true, false] {
        let rig = Rig::new();
        let (shelf, _) = rig.open_trusted();
        shelf.check_access().expect("it is there");
        fs::rename(rig.path("shelf"), rig.path("away")).expect("moved");
        fs::create_dir(rig.path("shelf")).expect("the mount point stays");
        if is_checked {
            assert!(shelf.check_access().is_err());
            assert_eq!(shelf.failure().map(|error| error.class()), Some(ErrorClass::Link));
        }
        assert!(shelf.close(TIMEOUT));
        assert_eq!(fs::read_dir(rig.path("shelf")).expect("listed").count(), 0);
    }
}
