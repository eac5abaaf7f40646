//! Tests of the archive commands on a directory. No node runs.

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::time::UNIX_EPOCH;

use backup_archive::BackupKey;
use serde_json::{Value, json};

use super::archive_fixture::{ArchiveFixture, GROUPS, HOUR_MS};
use super::commands::assert_documented;

impl ArchiveFixture {
    fn run(&self, command: &str, extra_args: &str) -> (i32, String, String) {
        self.run_at(command, self.root.to_str().unwrap(), extra_args)
    }

    fn json(&self, command: &str, extra_args: &str) -> (i32, Value) {
        let (status, stdout, stderr) = self.run(command, &format!("{extra_args} --json"));
        let value = serde_json::from_str(&stdout).expect(&stderr);
        assert_documented(&format!("`backup {command}`"), &value);
        (status, value)
    }

    fn change(&self, name: &str, change: impl FnOnce(&mut Vec<u8>)) {
        let mut bytes = fs::read(self.root.join(name)).unwrap();
        change(&mut bytes);
        fs::write(self.root.join(name), bytes).unwrap();
    }
}

#[tokio::test]
async fn check_reports_damaged_truncated_and_missing_files() {
    let fixture = ArchiveFixture::new().await;
    assert_eq!(fixture.json("check", "").0, 0);
    let (damaged, truncated) = (&fixture.names("groups/0/packs")[0], &fixture.names("groups/1/bases")[1]);
    let missing = &fixture.names("groups/2/packs")[0];
    fixture.change(damaged, |bytes| *bytes.last_mut().unwrap() ^= 1);
    fixture.change(truncated, |bytes| bytes.truncate(30));
    for name in [missing, &fixture.names("groups/1/log")[1]] {
        fs::remove_file(fixture.root.join(name)).unwrap();
    }
    let (status, stdout, _) = fixture.run("check", "");
    assert_eq!(status, 3);
    for part in [
        &format!("fault\t{damaged}\tis damaged\tholdfast backup run writes again"),
        &format!("fault\t{truncated}\tis cut off after 30 bytes\t"),
        &format!(", which were in {}\t", &missing["groups/2/".len()..]),
        "fault\tgroups/1/log\tlacks the entries 21 to 30\t",
        "gap\t1\t1970-01-01 20:00:00\t",
    ] {
        assert!(stdout.contains(part), "{part}\n{stdout}");
    }
    assert_eq!(fixture.json("check", "").0, 3);

    let (_, listed) = fixture.json("list", "");
    assert_eq!([&listed["from_ms"], &listed["latest_ms"]], [10 * HOUR_MS, 50 * HOUR_MS]);
    assert_eq!(
        listed["gaps"],
        json!([{"group": 1, "from_ms": 20 * HOUR_MS, "until_ms": 40 * HOUR_MS}])
    );
    assert_eq!(listed["days"][1]["groups"], 3);
    fs::remove_dir_all(fixture.root.join("groups/2")).unwrap();
    assert_eq!(fixture.json("list", "").1["from_ms"], Value::Null);
}

#[tokio::test]
async fn check_shows_the_end_of_each_group_and_names_one_that_ends_early() {
    let fixture = ArchiveFixture::new().await;
    fs::remove_file(fixture.root.join(&fixture.names("groups/1/log")[3])).unwrap();
    let (status, stdout, _) = fixture.run("check", "");
    assert_eq!(status, 3);
    for part in [
        "fault\tgroups/1/log\tlacks the entries 41 to 50\t",
        "group\t1\t1970-01-02 16:00:00\n",
        "group\t2\t1970-01-03 02:00:00\n",
    ] {
        assert!(stdout.contains(part), "{part}\n{stdout}");
    }
    assert_eq!(
        fixture.json("list", "").1["gaps"],
        json!([{"group": 1, "from_ms": 40 * HOUR_MS, "until_ms": null}])
    );
}

#[tokio::test]
async fn prune_skips_a_faulty_group_and_dry_run_deletes_nothing() {
    let fixture = ArchiveFixture::new().await;
    let later = fixture.names("groups/1/bases")[1].replace("1.1.40-", "1.1.50-");
    fs::write(fixture.root.join(later), "no base").unwrap();
    let leftover = fixture.root.join("groups/2/packs/.partOld");
    fs::File::create(&leftover).unwrap().set_modified(UNIX_EPOCH).unwrap();
    let bases = || GROUPS.map(|group| fixture.names(&format!("groups/{group}/bases")).len());

    assert_eq!(fixture.json("prune", "--keep-days 99999").1["backups"], 0);
    assert!(!leftover.exists());
    for (extra_args, remaining_bases) in [("--dry-run", [2, 3, 2]), ("", [1, 3, 1])] {
        let (status, report) = fixture.json("prune", &format!("--keep-days 30 {extra_args}"));
        assert_eq!((status, bases()), (3, remaining_bases), "{report}");
        assert_eq!(
            [
                &report["backups"],
                &report["log_files"],
                &report["troubles"][0]["group"]
            ],
            [2, 6, 1]
        );
    }
}

#[tokio::test]
async fn backup_key_is_derived_from_recovery_key_without_overwriting() {
    let fixture = ArchiveFixture::new().await;
    let key_text = format!("\u{feff}{}\r\n", fs::read_to_string(fixture.file("recovery")).unwrap());
    let key_text: Vec<_> = key_text.encode_utf16().flat_map(u16::to_le_bytes).collect();
    fs::write(fixture.file("recovery"), &key_text).unwrap();
    for _ in 0..2 {
        assert_eq!(fixture.json("key", "--out key").0, 0);
        assert_eq!(
            fs::read_to_string(fixture.file("key")).unwrap(),
            format!("{}\n", fixture.key)
        );
    }
    assert_eq!(
        fixture.file("key").metadata().unwrap().permissions().mode() & 0o777,
        0o600
    );
    assert!(fixture.run("key", "--out recovery").2.contains("is not overwritten"));
    assert_eq!(fs::read(fixture.file("recovery")).unwrap(), key_text);

    fs::write(fixture.file("other"), BackupKey::generate().to_string()).unwrap();
    let (status, _, stderr) = fixture.run("check", "--key other");
    assert!(
        status == 1 && stderr.contains("is sealed to the backup key"),
        "{stderr}"
    );
}
