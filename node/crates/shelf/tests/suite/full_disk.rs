//! A disk that fills up in the middle of a flush.
//!
//! The test re-executes its own binary, with a small dedicated file system as the temporary directory.

use std::process::Command;
use std::sync::mpsc;
use std::{env, fs};

use bytes::Bytes;
use mail_model::{GroupId, LogIndex};
use shelf::{ErrorClass, LogEntry};

use crate::rig::{REPLICA, Rig, TIMEOUT};

const INSIDE: &str = "ON_SMALL_DISK";
const SMALL: &str = r#"mount -t tmpfs -o size=16m small "$TMPDIR" && exec "$0" --nocapture full_disk::"#;

#[test]
fn flush_on_a_full_disk_fails_the_shelf_and_loses_nothing() {
    if env::var_os(INSIDE).is_some() {
        return flush_on_full_disk();
    }
    let dir = tempfile::tempdir().expect("temporary directory");
    let mut again = Command::new("unshare");
    again.args(["--mount", "--map-root-user", "sh", "-c", SMALL]);
    again.arg(env::current_exe().expect("this program has a path"));
    let output = again
        .env(INSIDE, "1")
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
    while !rig.mark_is(shelf.high_water()) {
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
