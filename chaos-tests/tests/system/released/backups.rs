//! Checks that this release reads the backups that earlier releases wrote. Each file in `chaos-tests/released/backups` has an
//! archive with base snapshots and log, the archive's key, and the output of that release's `holdfast backup check`.
//! `chaos-tests/scenarios/record_backup.py` records one.

use std::fmt::Write as _;
use std::fs;
use std::process::Command;

use chaos_tests::process;
use chaos_tests::released::{archives, assert_success, released_dir};
use serde_json::Value;

use super::recorded::contains_recorded;

#[test]
fn the_backup_of_each_release_decrypts_and_replays_as_it_did() {
    for packed in archives(&released_dir().join("backups")) {
        let dir = tempfile::tempdir().expect("a directory can be made");
        let run = |command: &mut Command| {
            let output = command.current_dir(dir.path()).output().expect("it runs");
            assert_success(&output);
            output.stdout
        };
        run(Command::new("tar").args(["--zstd", "-xf"]).arg(&packed));
        let mut check = Command::new(process::directory().join("holdfast"));
        check.args(["backup", "check"]).arg(dir.path().join("archive"));
        let actual = run(check.args(["--key", "backup.key", "--json"]));
        let recorded = fs::read(dir.path().join("checked.json")).expect("it was packed");
        let [actual, recorded] = [actual, recorded].map(|json| serde_json::from_slice::<Value>(&json).expect("JSON"));
        assert!(recorded["replayed"]["messages"].as_u64() > Some(0), "{recorded}");
        assert!(
            contains_recorded(&actual, &recorded),
            "{}: {actual:#}",
            packed.display()
        );
    }
}

#[test]
fn backup_of_0_30_0_restores_calendars_shares_roles_passkeys_and_held_mail() {
    assert_offices_are_restored("0.30.0");
}

#[test]
fn backup_of_1_0_0_restores_calendars_shares_roles_passkeys_and_held_mail() {
    assert_offices_are_restored("1.0.0");
}

fn assert_offices_are_restored(release: &str) {
    let packed = released_dir().join(format!("backups/{release}.tar.zst"));
    process::run_python_scenario("check_recording.py", &["backup", packed.to_str().expect("UTF-8")]);
}

/// A cluster file with 1,037 shelves.
fn large_cluster_file() -> String {
    let mut text = "[cluster]\nname = 'large'\n[service]\nnames = ['mail.demo.test']\n".to_owned();
    for node in 1..=17 {
        let table = format!("name = 'n{node}'\nhost = 'n{node}.demo.test'\nstate_dir = 'n{node}'");
        writeln!(text, "[[node]]\n{table}").expect("a string grows");
        for shelf in 1..=61 {
            writeln!(text, "[[node.shelf]]\nname = 's{shelf}'\npath = 's{shelf}'").expect("a string grows");
        }
    }
    text
}

#[test]
fn only_a_backup_from_level_21_on_is_restored_on_more_than_1024_shelves() {
    for (release, is_refused) in [("0.21.0", true), ("0.22.0", false)] {
        let dir = tempfile::tempdir().expect("a directory can be made");
        let run = |command: &mut Command| command.current_dir(dir.path()).output().expect("it runs");
        let packed = format!("{}/released/backups/{release}.tar.zst", env!("CARGO_MANIFEST_DIR"));
        assert_success(&run(Command::new("tar").args(["--zstd", "-xf", &packed])));
        fs::write(dir.path().join("cluster.toml"), large_cluster_file()).expect("it can be written");
        let mut restore = Command::new(process::directory().join("holdfast"));
        restore.args(["--config", "cluster.toml", "backup", "restore"]);
        restore.arg(dir.path().join("archive"));
        let output = run(restore.args(["--cluster", "--node", "n1", "--key", "backup.key", "--dry-run"]));
        let stderr = String::from_utf8_lossy(&output.stderr);
        assert_eq!(output.status.code(), Some(is_refused.into()), "{stderr}");
        assert_eq!(stderr.contains("up to 1024 shelves, not 1037"), is_refused, "{stderr}");
    }
}
