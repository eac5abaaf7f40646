//! Opens the larger data directories in `../shared/released`. They are not part of the repository.
//!
//! Each comes with the expected output of the program `describe` in that directory, which lists all mail. A release with services
//! has a subdirectory of its own, whose program `describe-services` compares scripts, cards, lists, teams and logins.
//! From 0.30.0 on, `describe-office` compares shares, calendars, roles and legal holds.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use chaos_tests::process::{Cluster, directory};
use chaos_tests::released::{archives, assert_success, back_up, comparable, is_restored, raise_level};
use serde_json::{Map, Value};

/// A post that waits for a moderator expires after 30 days. One day is left as a margin.
const HELD_POST_MIN_LIFETIME: Duration = Duration::from_hours(29 * 24);

fn shared_dir() -> PathBuf {
    test_data::path("released")
}

/// Compares the mail at every node with the description in `expected_file`.
fn assert_mail_as_described(cluster: &Cluster, expected_file: &Path) {
    let expected = fs::read_to_string(expected_file).expect("it is beside the archive");
    let is_restored = is_restored(cluster);
    let expected = comparable(&expected, is_restored);
    let accounts = expected.matches("\"subscribed\": ").count().to_string();
    // Run sequentially, because only one session at a time can open a maildrop.
    for node in cluster.nodes() {
        let ports = [143, 110].map(|port| cluster.port(node, port).to_string());
        let mut describe = Command::new(shared_dir().join("describe"));
        let description = describe.args(ports).arg(&accounts).output().expect("the program runs");
        assert_success(&description);
        let description = String::from_utf8(description.stdout).expect("JSON");
        let description = comparable(&description, is_restored);
        let first_difference = description
            .lines()
            .zip(expected.lines())
            .find(|(description, expected)| description != expected);
        assert!(
            description == expected,
            "n{node}, of {}: {first_difference:?}",
            expected_file.display()
        );
    }
}

/// Writes the description of the services to a file in the cluster's directory, without what may have expired by now.
fn write_expected_services(cluster: &Cluster, dir: &Path) -> PathBuf {
    let text = fs::read(dir.join("services.json")).expect("it is beside the archive");
    let mut expected: Map<String, Value> = serde_json::from_slice(&text).expect("a JSON object");
    let created_ms = cluster.tool_json(&["account", "list"])[0]["created_ms"].as_u64();
    let created = UNIX_EPOCH + Duration::from_millis(created_ms.expect("a time"));
    if created + HELD_POST_MIN_LIFETIME < SystemTime::now() {
        expected.retain(|command, _| !command.starts_with("mailing-list held "));
    }
    let file = cluster.dir().join("services.json");
    fs::write(&file, Value::Object(expected).to_string()).expect("it can be written");
    file
}

/// Runs a program that compares the cluster with the description in `files`.
fn assert_described_by(cluster: &Cluster, program: &Path, files: &[PathBuf]) {
    let mut describe = Command::new(program);
    describe.arg(directory().join("holdfast")).arg(cluster.dir());
    describe.arg(cluster.port(1, 0).to_string()).args(files);
    let output = describe.output().expect("the program runs");
    assert!(output.status.success(), "{}: {output:?}", program.display());
}

/// Compares the mail and the data of the services with the descriptions in `dir`.
fn assert_mail_and_services_as_described(cluster: &Cluster, dir: &Path) {
    assert_mail_as_described(cluster, &dir.join("expected.json"));
    let files = [dir.join("logins.json"), write_expected_services(cluster, dir)];
    assert_described_by(cluster, &dir.join("describe-services"), &files);
}

/// Replaces the cluster with one node, as an administrator does who has also lost the recovery key.
fn restore_with_backup_key(cluster: &mut Cluster, backup: &Path, key: &Path) {
    fs::remove_dir_all(cluster.destroy_all_nodes(1, 3)).expect("the former nodes can be removed");
    let [backup, key] = [backup, key].map(|path| path.to_str().expect("UTF-8"));
    cluster.start_demo_with(&["--restore-from", backup, "--key", key]);
    let line = cluster.output_line_starting_with("recovery key");
    assert!(line.contains("shown this once"), "{line}");
}

/// Calls `compare` at the archive's level, at the highest level, and after a restore from a new backup. Returns the restored cluster.
fn compare_through_upgrade_and_restore(archive: &Path, compare: impl Fn(&Cluster)) -> Cluster {
    let mut cluster = Cluster::unpack(archive);
    cluster.start_demo();
    compare(&cluster);
    raise_level(&cluster);
    compare(&cluster);
    let backup = back_up(&cluster);
    let key = cluster.dir().with_file_name("backup.key");
    fs::copy(cluster.dir().join("admin/backup.key"), &key).expect("the backup has written its key");
    restore_with_backup_key(&mut cluster, Path::new(&backup), &key);
    compare(&cluster);
    cluster
}

/// Compares the mail of an archive without services.
fn assert_mail_only_archive_intact(commit: &str) {
    let expected = shared_dir().join(format!("{commit}.expected.json"));
    compare_through_upgrade_and_restore(&shared_dir().join(format!("{commit}.tar.zst")), |cluster| {
        assert_mail_as_described(cluster, &expected);
    });
}

#[test]
fn larger_data_of_0_1_0_is_intact() {
    assert_mail_only_archive_intact("66f3db8");
}

#[test]
fn larger_data_of_0_11_0_is_intact() {
    assert_mail_only_archive_intact("c425f3e");
}

#[test]
fn larger_data_of_0_22_0_is_intact() {
    let dir = shared_dir().join("ed454933");
    compare_through_upgrade_and_restore(&dir.join("data.tar.zst"), |cluster| {
        assert_mail_and_services_as_described(cluster, &dir);
    });
}

#[test]
fn larger_data_and_backup_of_0_30_0_are_intact() {
    let dir = shared_dir().join("382c68c1");
    let archive = dir.join("data.tar.zst");
    let compare = |cluster: &Cluster| {
        assert_mail_and_services_as_described(cluster, &dir);
        assert_described_by(cluster, &dir.join("describe-office"), &[dir.join("office.json")]);
    };
    let mut cluster = compare_through_upgrade_and_restore(&archive, compare);

    // The archive also has a backup that the release itself wrote.
    let unpacked = tempfile::tempdir().expect("a directory can be made");
    let names = ["backup", "backup.key"];
    let mut tar = Command::new("tar");
    tar.args(["--zstd", "-xf"]).arg(&archive).args(names);
    assert_success(&tar.current_dir(unpacked.path()).output().expect("tar runs"));
    let [backup, key] = names.map(|name| unpacked.path().join(name));
    restore_with_backup_key(&mut cluster, &backup, &key);
    compare(&cluster);
}

#[test]
fn every_larger_archive_has_a_test() {
    let entries = fs::read_dir(shared_dir()).expect("the directory can be read");
    let paths = entries.map(|entry| entry.expect("an entry of a directory").path());
    let found = BTreeSet::from_iter(paths.filter(|path| path.is_dir()).chain(archives(&shared_dir())));
    let tested = ["66f3db8.tar.zst", "c425f3e.tar.zst", "ed454933", "382c68c1"];
    assert_eq!(found, BTreeSet::from(tested.map(|name| shared_dir().join(name))));
}
