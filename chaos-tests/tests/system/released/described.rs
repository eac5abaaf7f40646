//! Opens the larger data directories in `../shared/released`, where that exists. They are not part of the repository.
//!
//! Each comes with the expected output of the program `describe` in that directory, which lists all mail. A release with services
//! has a subdirectory of its own, whose program `describe-services` compares scripts, cards, lists, teams and logins.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use chaos_tests::process::{Cluster, directory};
use serde_json::{Map, Value};

use super::{archives, assert_success, raise_level, rebuilt};

/// A post that waits for a moderator expires after 30 days. One day is left as a margin.
const HELD_POST_MIN_LIFETIME: Duration = Duration::from_hours(29 * 24);

fn shared_dir() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../../shared/released")
}

/// Compares the mail at the first `nodes_max` nodes with the description in `expected_file`.
fn assert_mail_as_described(cluster: &Cluster, expected_file: &Path, nodes_max: usize) {
    let expected = fs::read_to_string(expected_file).expect("it is beside the archive");
    let is_restored = rebuilt::is_restored(cluster);
    let expected = rebuilt::comparable(&expected, is_restored);
    let accounts = expected.matches("\"subscribed\": ").count().to_string();
    // Run sequentially, because only one session at a time can open a maildrop.
    for node in cluster.nodes().take(nodes_max) {
        let ports = [143, 110].map(|port| cluster.port(node, port).to_string());
        let mut describe = Command::new(shared_dir().join("describe"));
        let description = describe.args(ports).arg(&accounts).output().expect("the program runs");
        assert_success(&description);
        let description = String::from_utf8(description.stdout).expect("JSON");
        let description = rebuilt::comparable(&description, is_restored);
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

/// Compares the data of the services with the description in `dir`.
fn assert_services_as_described(cluster: &Cluster, dir: &Path) {
    let mut describe = Command::new(dir.join("describe-services"));
    describe.arg(directory().join("holdfast")).arg(cluster.dir());
    describe.arg(cluster.port(1, 0).to_string());
    describe.args([dir.join("logins.json"), write_expected_services(cluster, dir)]);
    let output = describe.output().expect("the program runs");
    assert!(output.status.success(), "{}: {output:?}", dir.display());
}

/// Calls `compare` at the archive's level, at the highest level, and after a restore from a backup.
fn compare_through_upgrade_and_restore(archive: &Path, compare: impl Fn(&Cluster)) {
    let mut cluster = Cluster::unpack(archive);
    cluster.start_demo();
    compare(&cluster);
    raise_level(&cluster);
    compare(&cluster);
    rebuilt::on_one_node_with_the_backup_key(&mut cluster);
    compare(&cluster);
}

/// Compares the mail of an archive without services, at `nodes_max` nodes each time.
fn assert_mail_only_archive_intact(archive: &Path, nodes_max: usize) {
    let expected = PathBuf::from(archive.to_string_lossy().replace(".tar.zst", ".expected.json"));
    if shared_dir().is_dir() {
        compare_through_upgrade_and_restore(archive, |cluster| {
            assert_mail_as_described(cluster, &expected, nodes_max)
        });
    }
}

#[test]
fn larger_data_of_0_1_0_is_intact() {
    assert_mail_only_archive_intact(&shared_dir().join("66f3db8.tar.zst"), 1);
}

#[test]
fn larger_data_of_0_11_0_is_intact() {
    assert_mail_only_archive_intact(&shared_dir().join("c425f3e.tar.zst"), 1);
}

#[test]
fn larger_data_with_mail_only_is_intact_at_every_node() {
    if shared_dir().is_dir() {
        for archive in archives(&shared_dir()) {
            assert_mail_only_archive_intact(&archive, usize::MAX);
        }
    }
}

#[test]
fn larger_data_with_services_is_intact() {
    let entries = fs::read_dir(shared_dir()).into_iter().flatten();
    let paths = entries.map(|entry| entry.expect("an entry of a directory").path());
    for dir in paths.filter(|path| path.is_dir()) {
        compare_through_upgrade_and_restore(&dir.join("data.tar.zst"), |cluster| {
            assert_mail_as_described(cluster, &dir.join("expected.json"), usize::MAX);
            assert_services_as_described(cluster, &dir);
        });
    }
}
