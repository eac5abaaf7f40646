//! A power cut loses everything that was not synced, and nothing that was.

use chaos_tests::fault_fs::{Fault, Loss, LostData, may_mount};
use serde_json::json;

use super::support::Rig;

#[test]
fn power_cut_loses_only_unsynced_data() {
    if !may_mount() {
        return;
    }
    let rig = Rig::new(1);
    let mut user = rig.user();
    user.must_perform(json!(["make-directory", "db"]));
    user.must_perform(json!(["sync-directory", "."]));
    for name in ["log", "kept", "target", "removed", "linked"] {
        user.create_durable(name, &format!("db/{name}"), name);
    }
    // Data: a file's bytes before and after its sync, and a truncated file.
    user.must_perform(json!(["write", "log", 3, ", synced"]));
    user.must_perform(json!(["sync", "log"]));
    user.must_perform(json!(["write", "log", 0, "LOG"]));
    user.must_perform(json!(["write", "log", 11, ", not synced"]));
    user.must_perform(json!(["truncate", "kept", 0]));
    user.must_perform(json!(["allocate", "kept", 0, 100_000]));
    // Names: all changes in the directory since its sync.
    user.must_perform(json!(["open", "new", "db/new", "c"]));
    user.must_perform(json!(["write", "new", 0, "its bytes are durable, its name is not"]));
    user.must_perform(json!(["sync", "new"]));
    user.must_perform(json!(["rename", "db/new", "db/target"]));
    user.must_perform(json!(["remove", "db/removed"]));
    user.must_perform(json!(["link", "db/linked", "db/link"]));
    user.must_perform(json!(["make-directory", "db/directory"]));
    user.kill(&rig.mount);

    let lost = rig.mount.lose_unsynced(Loss::Everything).expect("it can be lost");
    assert_eq!((lost.files, lost.names), (2, 5), "{lost:?}");
    for (name, contents) in [
        ("log", "log, synced"),
        ("kept", "kept"),
        ("target", "target"),
        ("removed", "removed"),
    ] {
        assert_eq!(rig.read_backing_file(&format!("db/{name}")), contents, "{name}");
    }
    let mut next_user = rig.user();
    let names = json!(["kept", "linked", "log", "removed", "target"]);
    assert_eq!(next_user.must_perform(json!(["list", "db"])), names);
    next_user.kill(&rig.mount);
    let second_loss = rig.mount.lose_unsynced(Loss::Everything).expect("it can be lost");
    assert_eq!(second_loss, LostData::default());
}

#[test]
fn names_are_durable_once_their_directory_is_synced() {
    if !may_mount() {
        return;
    }
    let rig = Rig::new(1);
    let mut user = rig.user();
    for name in ["old", "removed"] {
        user.create_durable(name, name, name);
    }
    user.create_durable("new", "unfinished", "new");
    user.must_perform(json!(["rename", "unfinished", "old"]));
    user.must_perform(json!(["remove", "removed"]));
    user.must_perform(json!(["sync-directory", "."]));
    user.kill(&rig.mount);
    rig.mount.lose_unsynced(Loss::Everything).expect("it can be lost");
    assert_eq!(rig.user().must_perform(json!(["list", "."])), json!(["old"]));
    assert_eq!(rig.read_backing_file("old"), "new");
}

#[test]
fn power_cut_loses_falsely_synced_data() {
    if !may_mount() {
        return;
    }
    let rig = Rig::new(1);
    let mut user = rig.user();
    user.create_durable("log", "log", "first");
    let sync_fault = rig.mount.inject(Fault::LyingSyncs);
    user.must_perform(json!(["write", "log", 5, ", second"]));
    user.must_perform(json!(["sync", "log"]));
    user.create_durable("new", "new", "new");
    rig.mount.end(sync_fault);
    user.kill(&rig.mount);
    rig.mount.lose_unsynced(Loss::Everything).expect("it can be lost");
    assert_eq!(rig.read_backing_file("log"), "first");
    assert_eq!(rig.read_backing_file("new"), "entity not found");
}
