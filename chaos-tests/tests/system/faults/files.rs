//! Tests each fault in isolation: its effect on plain file operations, and recovery after it ends.

use std::time::{Duration, Instant};

use chaos_tests::fault_fs::{Call, Calls, Fault, FileKind, Files, LinkError, Listing, may_mount};
use chaos_tests::process::limits::WAIT_TIMEOUT;
use serde_json::{Value, json};

use super::support::{Rig, User};

const LOG: &str = "begin of the log";
const LOG_SUFFIX: &str = ", and more of it";
const SST_CONTENT: &str = "what the sorted table holds";
const NAMES: [&str; 6] = ["000001.log", "000002.sst", "CURRENT", "gone", "old", "open"];

/// The operations, in order. The outcome of each is one word: `ok`, an errno, or what is wrong with the answer.
const OPERATIONS: [&str; 10] = [
    "size", "list", "open", "read", "write", "sync", "create", "rename", "remove", "space",
];
const ALL_OK: [&str; 10] = ["ok"; 10];

fn same_outcome_for_all(word: &'static str) -> [&'static str; 10] {
    [word; 10]
}

/// Returns `ok` for all operations except these.
fn all_ok_except(exceptions: &[(&str, &'static str)]) -> [&'static str; 10] {
    OPERATIONS.map(|operation| {
        let found = exceptions.iter().find(|(name, _)| *name == operation);
        found.map_or("ok", |(_, word)| word)
    })
}

struct Row {
    fault: Fault,
    sees: [&'static str; 10],
    /// Whether the log ends up with exactly what was written to it.
    is_log_intact: bool,
}

fn table() -> Vec<Row> {
    let row = |fault, sees| Row {
        fault,
        sees,
        is_log_intact: true,
    };
    let by_name = ["size", "list", "open", "create", "rename", "remove"];
    let by_name = |word: &'static str| by_name.map(|operation| (operation, word));
    let (wal, sst) = (Files::Of(FileKind::Wal), Files::Of(FileKind::Sst));
    let one_in = 1;
    vec![
        row(
            Fault::LinkCut(LinkError::NotConnected),
            same_outcome_for_all("ENOTCONN"),
        ),
        row(Fault::LinkCut(LinkError::Io), same_outcome_for_all("EIO")),
        row(Fault::LinkCut(LinkError::Stale), same_outcome_for_all("ESTALE")),
        row(Fault::Listings(Listing::Empty), all_ok_except(&[("list", "empty")])),
        row(Fault::Listings(Listing::Garbled), all_ok_except(&[("list", "garbled")])),
        row(
            Fault::Missing { one_in },
            all_ok_except(&[
                ("size", "ENOENT"),
                ("list", "ENOENT"),
                ("open", "ENOENT"),
                ("create", "ENOENT"),
                ("rename", "ENOENT"),
                ("remove", "ENOENT"),
            ]),
        ),
        row(
            Fault::FlippedReads { files: sst, one_in },
            all_ok_except(&[("read", "flipped")]),
        ),
        row(Fault::FlippedReads { files: wal, one_in }, ALL_OK),
        Row {
            fault: Fault::FlippedWrites { files: wal, one_in },
            sees: ALL_OK,
            is_log_intact: false,
        },
        row(Fault::FlippedWrites { files: sst, one_in }, ALL_OK),
        row(
            Fault::ShortReads { one_in },
            all_ok_except(&[("open", "short"), ("read", "short")]),
        ),
        row(
            Fault::Full,
            all_ok_except(&[("write", "ENOSPC"), ("create", "ENOSPC"), ("space", "none")]),
        ),
        row(
            Fault::ReadOnly,
            all_ok_except(&[
                ("open", "EROFS"),
                ("write", "EROFS"),
                ("create", "EROFS"),
                ("rename", "EROFS"),
                ("remove", "EROFS"),
            ]),
        ),
        row(Fault::NoPermission, all_ok_except(&by_name("EACCES"))),
        row(Fault::LyingSyncs, ALL_OK),
        row(
            Fault::Slow {
                calls: Calls::All,
                delay: Duration::from_millis(1),
            },
            ALL_OK,
        ),
        row(
            Fault::Hang {
                calls: Calls::All,
                duration: Some(Duration::from_millis(100)),
            },
            ALL_OK,
        ),
    ]
}

fn prepare(user: &mut User) {
    user.must_perform(json!(["make-directory", "db"]));
    user.create_durable("log", "db/000001.log", LOG);
    user.create_durable("sst", "db/000002.sst", SST_CONTENT);
    user.create_durable("current", "db/CURRENT", "MANIFEST-000003");
    for name in ["gone", "old", "open"] {
        user.create_durable(name, &format!("db/{name}"), name);
    }
    user.must_perform(json!(["sync-directory", "."]));
}

/// Describes how an answer differs from the expected one.
fn describe_outcome(outcome: Result<Value, String>, expected: &Value) -> String {
    let found = match outcome {
        Ok(found) if found == *expected => return "ok".to_owned(),
        Ok(found) => found,
        Err(errno) => return errno,
    };
    match (found.as_str(), expected.as_str()) {
        (Some(found), Some(expected)) if found.len() == expected.len() => "flipped".to_owned(),
        (Some(found), Some(expected)) if expected.starts_with(found) => "short".to_owned(),
        _ => match found.as_array() {
            Some(names) if names.is_empty() => "empty".to_owned(),
            Some(_) => "garbled".to_owned(),
            None => found.to_string(),
        },
    }
}

/// Everything that a node does with files, in the order of [`OPERATIONS`].
fn operate(user: &mut User) -> Vec<String> {
    let nothing = Value::Null;
    let mut outcome_of = |operation: Value, expected: &Value| describe_outcome(user.perform(&operation), expected);
    let size = outcome_of(json!(["size", "db/000002.sst"]), &json!(SST_CONTENT.len()));
    let list = outcome_of(json!(["list", "db"]), &json!(NAMES));
    let mut open = outcome_of(json!(["open", "new handle", "db/open", "w"]), &nothing);
    if open == "ok" {
        open = outcome_of(json!(["read", "new handle", 0, 100]), &json!("open"));
    }
    let read = outcome_of(json!(["read", "sst", 0, 100]), &json!(SST_CONTENT));
    let write = outcome_of(json!(["write", "log", LOG.len(), LOG_SUFFIX]), &json!(LOG_SUFFIX.len()));
    let sync = outcome_of(json!(["sync", "log"]), &nothing);
    let create = outcome_of(json!(["open", "created", "db/created", "c"]), &nothing);
    let rename = outcome_of(json!(["rename", "db/old", "db/renamed"]), &nothing);
    let remove = outcome_of(json!(["remove", "db/gone"]), &nothing);
    let space = match user.perform(&json!(["space", "."])) {
        Ok(blocks) if blocks == 0 => "none".to_owned(),
        Ok(_) => "ok".to_owned(),
        Err(errno) => errno,
    };
    vec![size, list, open, read, write, sync, create, rename, remove, space]
}

#[test]
fn each_fault_has_its_listed_effect_until_it_is_ended() {
    if !may_mount() {
        return;
    }
    for Row {
        fault,
        sees,
        is_log_intact: log_is_right,
    } in table()
    {
        let rig = Rig::new(1);
        let mut user = rig.user();
        prepare(&mut user);
        rig.mount.inject(fault);
        let outcomes = operate(&mut user);
        assert_eq!(outcomes, sees, "{fault:?}: {OPERATIONS:?}");
        rig.mount.heal();

        let mut expected = [LOG, LOG_SUFFIX].concat();
        if sees[4] != "ok" {
            expected.truncate(LOG.len());
        }
        let log = user.must_perform(json!(["read", "log", 0, 1_000]));
        assert_eq!(log == expected, log_is_right, "{fault:?}: {log}");
        assert_eq!(
            user.must_perform(json!(["read", "sst", 0, 1_000])),
            SST_CONTENT,
            "{fault:?}"
        );
        let mut names = NAMES.to_vec();
        for (index, old_name, new) in [
            (6, None, Some("created")),
            (7, Some("old"), Some("renamed")),
            (8, Some("gone"), None),
        ] {
            if sees[index] == "ok" {
                names.retain(|name| Some(*name) != old_name);
                names.extend(new);
            }
        }
        names.sort_unstable();
        assert_eq!(user.must_perform(json!(["list", "db"])), json!(names), "{fault:?}");
    }
}

#[test]
fn flapping_link_alternates_between_up_and_down() {
    if !may_mount() {
        return;
    }
    let rig = Rig::new(1);
    let mut user = rig.user();
    prepare(&mut user);
    let error = LinkError::Stale;
    let [up, down] = [Duration::from_millis(200); 2];
    rig.mount.inject(Fault::Flapping { up, down, error });
    let deadline = Instant::now() + WAIT_TIMEOUT;
    for expected in ["ok", "ESTALE", "ok", "ESTALE"] {
        while describe_outcome(user.perform(&json!(["read", "sst", 0, 100])), &json!(SST_CONTENT)) != expected {
            assert!(Instant::now() < deadline, "it is never {expected}");
        }
    }
}

#[test]
fn hung_call_blocks_no_other_and_completes_when_the_hang_ends() {
    if !may_mount() {
        return;
    }
    let rig = Rig::new(1);
    let (mut user, mut other_user) = (rig.user(), rig.user());
    prepare(&mut user);
    let calls = Calls::Syncs;
    rig.mount.inject(Fault::Hang { calls, duration: None });
    user.must_perform(json!(["write", "log", 0, "B"]));
    user.begin(&json!(["sync", "log"]));
    rig.wait_until_blocked();
    for number in 0..50 {
        other_user.must_perform(json!(["open", "x", format!("db/{number}"), "c"]));
        other_user.must_perform(json!(["write", "x", 0, "x"]));
    }
    assert!(user.is_waiting());
    rig.mount.heal();
    assert_eq!(user.end(), Ok(Value::Null));
}

#[test]
fn abort_ends_a_permanent_hang_and_remount_keeps_all_files() {
    if !may_mount() {
        return;
    }
    let mut rig = Rig::new(1);
    let mut user = rig.user();
    prepare(&mut user);
    let calls = Calls::All;
    rig.mount.inject(Fault::Hang { calls, duration: None });
    user.begin(&json!(["read", "log", 0, 1]));
    rig.wait_until_blocked();
    rig.mount.abort().expect("it can be aborted");
    assert_eq!(user.end(), Err("ECONNABORTED".to_owned()));
    assert_eq!(user.perform(&json!(["size", "db/CURRENT"])), Err("ENOTCONN".to_owned()));
    rig.mount.heal();
    rig.mount.remount().expect("it can be mounted again");
    assert_eq!(user.perform(&json!(["read", "log", 0, 1])), Err("ENOTCONN".to_owned()));
    let mut next_user = rig.user();
    assert_eq!(next_user.must_perform(json!(["list", "db"])), json!(NAMES));
}

#[test]
fn hung_process_can_be_killed_and_the_server_does_not_deadlock() {
    if !may_mount() {
        return;
    }
    let rig = Rig::new(1);
    let mut user = rig.user();
    prepare(&mut user);
    let calls = Calls::All;
    rig.mount.inject(Fault::Hang { calls, duration: None });
    let direct_access = std::fs::metadata(rig.mount.mount_point().join("db")).map(drop);
    assert_eq!(
        direct_access.map_err(|error| error.raw_os_error()),
        Err(Some(nix::libc::EDEADLK))
    );
    user.begin(&json!(["write", "log", 0, "B"]));
    rig.wait_until_blocked();
    user.kill(&rig.mount);
    assert_eq!(rig.read_backing_file("db/000001.log"), LOG, "what hung has no effect");
}

#[test]
fn bit_rot_affects_only_the_selected_file_kind() {
    if !may_mount() {
        return;
    }
    let rig = Rig::new(1);
    let mut user = rig.user();
    prepare(&mut user);
    user.create_durable("manifest", "db/MANIFEST-000003", "the manifest");
    user.create_durable("blob", "db/000004.blob", "a body");
    user.create_durable("identity", "holdfast-shelf", "which shelf");
    for (kind, label, text) in [
        (FileKind::Wal, "log", LOG),
        (FileKind::Sst, "sst", SST_CONTENT),
        (FileKind::Blob, "blob", "a body"),
        (FileKind::Manifest, "manifest", "the manifest"),
        (FileKind::Current, "current", "MANIFEST-000003"),
        (FileKind::Identity, "identity", "which shelf"),
    ] {
        assert_eq!(
            user.must_perform(json!(["read", label, 0, 100])),
            text,
            "{kind:?} before"
        );
        let corrupted = rig.mount.rot(Files::Of(kind), 5, 3).expect("files can be changed");
        assert_eq!(corrupted.len(), 1, "{kind:?}: {corrupted:?}");
        let read = user.must_perform(json!(["read", label, 0, 100]));
        let read: Vec<u8> = read
            .as_str()
            .expect("a text")
            .chars()
            .map(|letter| letter as u8)
            .collect();
        let flipped_bits: u32 = read
            .iter()
            .zip(text.as_bytes())
            .map(|(a, b)| (a ^ b).count_ones())
            .sum();
        assert_eq!((read.len(), flipped_bits), (text.len(), 1), "{kind:?}");
    }
}

#[test]
fn calls_and_bytes_are_counted_by_kind() {
    if !may_mount() {
        return;
    }
    let rig = Rig::new(1);
    let mut user = rig.user();
    prepare(&mut user);
    user.must_perform(json!(["read", "log", 0, 5]));
    rig.mount.inject(Fault::Full);
    user.perform(&json!(["write", "log", 0, "refused"]))
        .expect_err("it is full");
    let counts = rig.mount.counts();
    let written = counts.of(Call::Write, FileKind::Wal);
    assert_eq!((written.calls, written.failed, written.bytes), (2, 1, LOG.len() as u64));
    let read = counts.of(Call::Read, FileKind::Wal);
    assert_eq!((read.calls, read.failed, read.bytes), (1, 0, 5));
    assert_eq!(counts.of(Call::Read, FileKind::Sst).calls, 0);
    assert!(counts.of_call(Call::Sync).calls >= 12);
}
