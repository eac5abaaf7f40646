//! Automatic backups. An unavailable destination neither stops mail nor leaves a gap, and damage in it is repaired or reported.

use std::fs;
use std::path::{Path, PathBuf};

use chaos_tests::process::client::{ClientError, Smtp, SmtpProtocol, retry_while_temporary};
use chaos_tests::process::{Cluster, Shape};
use serde_json::Value;

fn deliver(cluster: &Cluster, subject: &str) {
    let accepted = retry_while_temporary(ClientError::is_temporary, || {
        let mut session = Smtp::connect(cluster.port(1, 25), SmtpProtocol::Smtp)?;
        let (to, message) = (
            ["user1@demo.test".to_owned()],
            format!("Subject: {subject}\r\n\r\na\r\n"),
        );
        session.deliver("sender@example.org", &to, message.as_bytes()).remove(0)
    });
    accepted.expect("it is taken");
}

/// Waits until `backup status` exits with `code` and its groups satisfy `condition`.
fn wait_for(cluster: &Cluster, code: i32, condition: impl Fn(&Value) -> bool) -> Value {
    let poll = || {
        let output = cluster.tool(&["backup", "status", "--json"]);
        let report: Value = serde_json::from_slice(&output.stdout).unwrap_or_default();
        if output.status.code() == Some(code) && condition(&report["groups"]) {
            Ok(report["groups"].clone())
        } else {
            Err(output)
        }
    };
    retry_while_temporary(|_| true, poll).expect("the backup gets there")
}

fn refusal(cluster: &Cluster, arguments: &[&str]) -> String {
    let output = cluster.tool(arguments);
    assert_eq!(output.status.code(), Some(1), "{output:?}");
    String::from_utf8_lossy(&output.stderr).into_owned()
}

#[test]
fn unavailable_destination_blocks_no_mail_and_leaves_no_log_gap() {
    let mut cluster = Cluster::start(Shape {
        nodes: 1,
        shelves: 1,
        groups: 1,
        accounts: 1,
    });
    let [dir, moved_dir] = ["archive", "away"].map(|name| cluster.dir().with_file_name(name));
    let destination = dir.to_str().expect("UTF-8");
    assert!(refusal(&cluster, &["backup", "run"]).contains("--to PLACE"));
    assert_eq!(
        cluster.tool_json(&["backup", "schedule", "--log-every", "1"])["log_every_s"],
        1
    );
    assert_eq!(cluster.tool_json(&["backup", "run", "--to", destination])["groups"], 2);
    let other_key = moved_dir.to_str().expect("UTF-8");
    assert!(refusal(&cluster, &["backup", "run", "--to", destination, "--key", other_key]).contains("has an archive"));
    let before = wait_for(&cluster, 0, |_| true);

    // As if its disk were not mounted.
    fs::rename(&dir, &moved_dir).expect("the archive can be moved");
    fs::create_dir(&dir).expect("it is made");
    deliver(&cluster, "one");
    wait_for(&cluster, 3, |groups| {
        groups[1]["error"]["text"].to_string().contains("mounted")
    });
    assert!(
        cluster.wait_for_status(3)["backup"]
            .to_string()
            .contains("cannot write the backup")
    );
    deliver(&cluster, "two");
    assert_eq!(fs::read_dir(&dir).expect("it is there").count(), 0);

    fs::rename(&moved_dir, &dir).expect("it moves back");
    let index = |row: &Value| row["archived_index"].as_u64();
    let after = wait_for(&cluster, 0, |groups| {
        index(&groups[1]) >= index(&before[1]).map(|index| index + 2)
    });
    assert_eq!(
        (&after[1]["base"], &after[1]["gap"]),
        (&before[1]["base"], &Value::Null)
    );
    let checked = cluster.tool_json(&["backup", "check", destination, "--key"]);
    assert_eq!(checked["gaps"], Value::Array(Vec::new()));
    assert!(checked["latest_ms"].as_u64() >= after[1]["archived_ms"].as_u64());
    cluster.wait_for_events(&[], &["backup-failed", "backup-back"]);
    let journal = cluster.tool_json(&["events"]).to_string();
    assert!(
        journal.contains("backup place") && !journal.contains("secret"),
        "{journal}"
    );

    assert_damage_is_repaired_or_reported(&mut cluster, &dir);
}

/// The files in a folder of the archive, oldest first.
fn files(dir: &Path, folder: &str) -> Vec<PathBuf> {
    let entries = fs::read_dir(dir.join(folder)).expect("the folder exists");
    let mut files = Vec::from_iter(entries.map(|entry| entry.expect("listed").path()));
    files.sort_by_key(|file| file.metadata().and_then(|it| it.modified()).expect("it has a time"));
    files
}

fn change(file: &Path, change: impl FnOnce(&mut Vec<u8>)) {
    let mut bytes = fs::read(file).expect("the file exists");
    change(&mut bytes);
    fs::write(file, bytes).expect("it is written");
}

/// Runs `holdfast backup`, and returns its JSON.
fn run_backup_expecting(cluster: &Cluster, code: i32, arguments: &[&str]) -> Value {
    let output = cluster.tool(&[&["backup", "--json"], arguments].concat());
    assert_eq!(output.status.code(), Some(code), "{arguments:?}: {output:?}");
    serde_json::from_slice(&output.stdout).expect("JSON")
}

fn assert_damage_is_repaired_or_reported(cluster: &mut Cluster, dir: &Path) {
    let destination = dir.to_str().expect("UTF-8");
    // The group is idle, its latest base snapshot is truncated, and the pack with its bodies has a flipped bit.
    run_backup_expecting(cluster, 0, &["run"]);
    let (base, pack) = (files(dir, "groups/1/bases").pop(), files(dir, "groups/1/packs").pop());
    change(&base.expect("written"), |bytes| bytes.truncate(bytes.len() / 2));
    change(&pack.expect("written"), |bytes| {
        // The first piece follows the head, whose length is in bytes 9 to 12, and 117 further bytes.
        let head = usize::from(u16::from_be_bytes([bytes[11], bytes[12]]));
        bytes[head + 117] ^= 1;
    });
    assert_eq!(
        run_backup_expecting(cluster, 3, &["check", destination])["faults"][0]["flaw"],
        "damaged"
    );
    run_backup_expecting(cluster, 0, &["run"]);
    let replayed = &run_backup_expecting(cluster, 3, &["check", destination, "--key"])["replayed"];
    assert!(
        replayed["messages"] == 2 && replayed["findings"][0].is_null(),
        "{replayed}"
    );

    // The log of one group cannot be written when the cluster is lost.
    let [log, aside] = ["groups/1/log", "aside"].map(|name| dir.join(name));
    fs::rename(&log, &aside).expect("it moves");
    fs::write(&log, "no folder").expect("it is written");
    deliver(cluster, "three");
    wait_for(cluster, 3, |groups| groups[1]["error"].is_object());
    let key = cluster.destroy_all_nodes(1, 1).join("admin/backup.key");
    fs::remove_file(&log).expect("it goes");
    fs::rename(&aside, &log).expect("it moves back");
    let checked = run_backup_expecting(cluster, 3, &["check", destination])["faults"].to_string();
    assert!(checked.contains("ends-early"), "{checked}");
    let restore = [
        "restore",
        destination,
        "--cluster",
        "--key",
        key.to_str().expect("UTF-8"),
    ];
    let groups = &run_backup_expecting(cluster, 3, &restore)["groups"];
    assert_eq!([&groups[0]["ends_early"], &groups[1]["ends_early"]], [false, true]);
    assert!(!cluster.node_dir(1).exists());
    let bootstrapped = run_backup_expecting(cluster, 3, &[&restore[..], &["--accept-gap"]].concat());
    assert!(
        bootstrapped["cluster"].is_string() && bootstrapped["groups"][1]["missing_pieces"] == 0,
        "{bootstrapped}"
    );
}
