//! A folder is deleted and forgotten, and comes back from the archive into the running cluster.

use std::fs;

use chaos_tests::process::client::{Imap, patiently};
use chaos_tests::process::{Cluster, Shape};
use serde_json::{Value, json};

const USER: &str = "user1@demo.test";
const EARLY: &[u8] = b"Subject: in the base\r\n\r\n";
const LATE: &[u8] = b"Subject: in the log alone\r\n\r\n";

#[track_caller]
fn assert_has_both(imap: &mut Imap, folder: &Value) {
    imap.select(&folder.to_string()).unwrap();
    let back = imap.fetch("1:*", "BODY.PEEK[]").unwrap();
    assert_eq!(Vec::from_iter(back.iter().map(|one| &one.octets)), [EARLY, LATE]);
    assert!(back[1].flags.contains(&"red".to_owned()));
}

#[test]
fn a_forgotten_folder_comes_back_beside_and_in_place_and_only_once() {
    let cluster = Cluster::start(Shape {
        nodes: 1,
        shelves: 1,
        groups: 1,
        accounts: 2,
    });
    let place = cluster.dir().with_file_name("archive");
    fs::create_dir(&place).unwrap();
    let place = place.to_str().unwrap();
    let done = |arguments: &[&str]| {
        let output = cluster.tool(arguments);
        assert!(output.status.success(), "{output:?}");
    };
    let restore = |more: &[&str]| cluster.tool(&[&["backup", "restore", place, "--json"], more].concat());
    let restored = |more: &[&str]| -> Value {
        let output = restore(&[&["--account", USER, "--folder", "Board"], more].concat());
        assert!(output.status.success(), "{output:?}");
        serde_json::from_slice(&output.stdout).unwrap()
    };
    let mut imap = Imap::log_in(cluster.port(1, 143), USER, "demo").unwrap();
    imap.untagged("CREATE Board").unwrap();
    imap.append("Board", "", EARLY, true).unwrap();
    done(&["backup", "run", "--to", place]);
    done(&["backup", "schedule", "--log-every", "1"]);
    imap.append("Board", "\\Flagged red", LATE, true).unwrap();
    let at = jiff::Timestamp::now().to_string();
    let is_archived = || {
        Some(restored(&["--dry-run"]))
            .filter(|told| told["messages"] == 2)
            .ok_or("not yet")
    };
    patiently(|_| true, is_archived).unwrap();
    imap.untagged("DELETE Board").unwrap();
    done(&["mailbox", "forget", USER, "--all"]);

    for mode in ["--keep-days=1", "--in-place"] {
        let [first, again] = [(); 2].map(|()| restored(&["--at", &at, mode]));
        assert_eq!([&first["messages"], &again["messages"], &again["present"]], [2, 0, 2]);
        assert_has_both(&mut imap, &first["folders"][0]["into"]);
        let listed = imap.untagged("LIST \"\" *").unwrap();
        assert!(!listed.contains("Restored") && listed.contains("Board") == (mode == "--in-place"));
    }

    let assert_refused = |more: &[&str], advice: &str| {
        let refused = restore(&[&["--account", USER], more].concat());
        let said = String::from_utf8_lossy(&refused.stderr);
        assert!(refused.status.code() == Some(1) && said.contains(advice), "{refused:?}");
    };
    imap.untagged("DELETE Board").unwrap();
    done(&["account", "quota", USER, "1"]);
    assert_refused(&["--at", &at, "--in-place"], "--over-quota");
    let all = restore(&["--all-accounts", "--at", &at, "--in-place", "--over-quota"]);
    let all: Value = serde_json::from_slice(&all.stdout).unwrap();
    assert!(all["messages"] == 2 && all["accounts"][1].is_object(), "{all}");

    // An account that is gone is found as it was. Who has taken over its address does not get its mail.
    done(&["account", "remove", USER]);
    done(&["account", "address", "add", "user2@demo.test", USER]);
    assert_refused(&["--at", &at], "--to");
    assert_refused(&["--at", "2020-01-01"], "the oldest is --at 20");
    let given = restored(&["--at", &at, "--to", "user2@demo.test", "--subject", "LOG"]);
    assert_eq!(given["messages"], 1);

    let events = String::from_utf8(cluster.tool(&["events"]).stdout).unwrap();
    assert!(
        events.contains("backup restore") && !events.contains("backup-key"),
        "{events}"
    );
    let replayed = &cluster.told(&["backup", "check", place, "--key"])["replayed"];
    assert!(
        replayed["findings"] == json!([]) && replayed["accounts"] != 0,
        "{replayed}"
    );
}
