//! A disk that fills up in the middle of a flush.
//!
//! The test re-executes its own binary, with a small dedicated file system as the temporary directory.

#[allow(dead_code, reason = "the quick tests use the rest")]
#[path = "../storage/shelf/rig.rs"]
mod rig;

use std::process::Command;
use std::sync::mpsc;
use std::{env, fs};

use bytes::Bytes;
use mail_model::{GroupId, LogIndex};
use shelf::{ErrorClass, LogEntry};

use self::rig::{REPLICA, Rig, TIMEOUT};

const SMALL_DISK_ENV: &str = "ON_SMALL_DISK";
/// The disk is too small for RocksDB to preallocate a log. Otherwise the flush would release that space, and succeed.
const MOUNT_SCRIPT: &str = r#"mount -t tmpfs -o size=8m small "$TMPDIR" && exec "$0" --nocapture full_disk::"#;

#[test]
fn flush_on_a_full_disk_fails_the_shelf_and_loses_nothing() {
    if env::var_os(SMALL_DISK_ENV).is_some() {
        return flush_on_full_disk();
    }
    let dir = tempfile::tempdir().expect("temporary directory");
    let mut child = Command::new("unshare");
    child.args(["--mount", "--map-root-user", "sh", "-c", MOUNT_SCRIPT]);
    child.arg(env::current_exe().expect("this program has a path"));
    let output = child
        .env(SMALL_DISK_ENV, "1")
        .env("TMPDIR", dir.path())
        .output()
        .expect("it runs");
    assert!(
        String::from_utf8_lossy(&output.stdout).contains("ok. 1 passed"),
        "{output:?}"
    );
}

fn flush_on_full_disk() {
    let rig = Rig::new();
    let (shelf, _) = rig.open_trusted();
    let store = shelf.create_replica(REPLICA, GroupId(1)).expect("created");
    let body = Bytes::from(vec![7; 1 << 20]);
    let append = |index, blob| {
        let (sender, receiver) = mpsc::channel();
        let entry = LogEntry::new(LogIndex(index), Bytes::new(), blob);
        store.append(
            vec![entry],
            Box::new(move |done| sender.send(done).expect("test waits")),
        );
        receiver.recv().expect("called")
    };
    append(0, Some(body.clone())).expect("durable");
    while !rig.has_mark(shelf.high_water()) {
        std::thread::yield_now();
    }
    // There is space for a new log, but not for the body.
    fs::write(rig.path("spare"), vec![0; body.len() / 2]).expect("written");
    fs::write(rig.path("filler"), vec![0; 16 << 20]).expect_err("too large");
    fs::remove_file(rig.path("spare")).expect("removed");
    let error = shelf.reclaim().expect_err("no room");
    assert!(error.file().is_some_and(|file| file.ends_with(".blob")), "{error}");
    append(1, None).expect_err("it takes nothing");
    assert_eq!(shelf.failure().map(|error| error.class()), Some(ErrorClass::Full));

    fs::remove_file(rig.path("filler")).expect("removed");
    assert!(shelf.close(TIMEOUT));
    let store = rig.open_trusted().0.replica(REPLICA).expect("opens");
    assert!(store.blob(LogIndex(0)).expect("reads") == Some(body));
}
