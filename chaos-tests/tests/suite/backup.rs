//! A cluster writes its backup by itself, and a place that is gone stops no mail and leaves no gap.

use std::fs;

use chaos_tests::process::client::{Dialect, Smtp, Trouble, patiently};
use chaos_tests::process::{Cluster, Shape};
use serde_json::Value;

fn deliver(cluster: &Cluster, subject: &str) {
    let taken = patiently(Trouble::is_temporary, || {
        let mut session = Smtp::connect(cluster.port(1, 25), Dialect::Smtp)?;
        let (to, message) = (
            ["user1@demo.test".to_owned()],
            format!("Subject: {subject}\r\n\r\na\r\n"),
        );
        session.deliver("sender@example.org", &to, message.as_bytes()).remove(0)
    });
    taken.expect("it is taken");
}

/// Waits until `backup status` ends with a code, and has the groups that `is_so` wants.
fn wait_for(cluster: &Cluster, code: i32, is_so: impl Fn(&Value) -> bool) -> Value {
    let look = || {
        let output = cluster.tool(&["backup", "status", "--json"]);
        let report: Value = serde_json::from_slice(&output.stdout).unwrap_or_default();
        match output.status.code() == Some(code) && is_so(&report["groups"]) {
            true => Ok(report["groups"].clone()),
            false => Err(output),
        }
    };
    patiently(|_| true, look).expect("the backup gets there")
}

fn refusal(cluster: &Cluster, arguments: &[&str]) -> String {
    let output = cluster.tool(arguments);
    assert_eq!(output.status.code(), Some(1), "{output:?}");
    String::from_utf8_lossy(&output.stderr).into_owned()
}

#[test]
fn a_place_that_is_gone_stops_no_mail_and_the_log_catches_up_without_a_gap() {
    let cluster = Cluster::start(Shape {
        nodes: 1,
        shelves: 1,
        groups: 1,
        accounts: 1,
    });
    let [dir, away] = ["archive", "away"].map(|name| cluster.dir().with_file_name(name));
    let place = dir.to_str().expect("UTF-8");
    assert!(refusal(&cluster, &["backup", "run"]).contains("--to PLACE"));
    assert_eq!(
        cluster.told(&["backup", "schedule", "--log-every", "1"])["log_every_s"],
        1
    );
    assert_eq!(cluster.told(&["backup", "run", "--to", place])["groups"], 2);
    let other_key = away.to_str().expect("UTF-8");
    assert!(refusal(&cluster, &["backup", "run", "--to", place, "--key", other_key]).contains("has an archive"));
    let before = wait_for(&cluster, 0, |_| true);

    // As if its disk were not mounted.
    fs::rename(&dir, &away).expect("it moves");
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

    fs::rename(&away, &dir).expect("it moves back");
    let index = |row: &Value| row["archived_index"].as_u64();
    let after = wait_for(&cluster, 0, |groups| {
        index(&groups[1]) >= index(&before[1]).map(|index| index + 2)
    });
    assert_eq!(
        (&after[1]["base"], &after[1]["gap"]),
        (&before[1]["base"], &Value::Null)
    );
    let checked = cluster.told(&["backup", "check", place, "--key"]);
    assert_eq!(checked["gaps"], Value::Array(Vec::new()));
    assert!(checked["latest_ms"].as_u64() >= after[1]["archived_ms"].as_u64());
    cluster.wait_for_events(&[], &["backup-failed", "backup-back"]);
    let journal = cluster.told(&["events"]).to_string();
    assert!(
        journal.contains("backup place") && !journal.contains("secret"),
        "{journal}"
    );

    // Only the cluster knows that the end of the log is missing.
    fs::remove_dir_all(dir.join("groups/1/log")).expect("it goes");
    let checked = cluster.told(&["backup", "check", place]);
    assert_eq!(checked["faults"][0]["flaw"], "lacks-entries", "{checked}");
}
