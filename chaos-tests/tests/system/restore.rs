//! Restores mail from the archive: a folder purged with `mailbox forget` into the running cluster, and the contents of a faulty
//! archive into a new cluster.

use std::fs;
use std::path::PathBuf;

use chaos_tests::process::client::{ClientError, Imap, Pop3, retry_while_temporary};
use chaos_tests::process::run_python_scenario;
use chaos_tests::process::{Cluster, Shape, wait_until};
use rand::rngs::SmallRng;
use rand::{RngExt, SeedableRng};
use serde_json::{Value, json};

use crate::restore_point::restore_point;

const USER: &str = "user1@demo.test";
const SHAPE: Shape = Shape {
    nodes: 1,
    shelves: 1,
    groups: 1,
    accounts: 2,
};
const BASE_SNAPSHOT_MESSAGE: &[u8] = b"Subject: in the base\r\n\r\n";
const LOG_ONLY_MESSAGE: &[u8] = b"Subject: in the log alone\r\n\r\n";

#[track_caller]
fn assert_has_both(imap: &mut Imap, folder: &Value) {
    imap.select(&folder.to_string()).unwrap();
    let restored_messages = imap.fetch("1:*", "BODY.PEEK[]").unwrap();
    assert_eq!(
        Vec::from_iter(restored_messages.iter().map(|one| &one.octets)),
        [BASE_SNAPSHOT_MESSAGE, LOG_ONLY_MESSAGE]
    );
    assert!(restored_messages[1].flags.contains(&"red".to_owned()));
    let comment = imap.untagged(&format!("GETMETADATA {folder} /private/comment"));
    assert!(comment.unwrap().contains("minutes"));
}

#[test]
fn purged_folder_is_restored_beside_or_in_place_without_duplicates() {
    let cluster = Cluster::start(SHAPE);
    let destination = cluster.dir().with_file_name("archive");
    fs::create_dir(&destination).unwrap();
    let destination = destination.to_str().unwrap();
    let run_tool = |arguments: &[&str]| {
        let output = cluster.tool(arguments);
        assert!(output.status.success(), "{output:?}");
    };
    let restore =
        |extra_args: &[&str]| cluster.tool(&[&["backup", "restore", destination, "--json"], extra_args].concat());
    let restored = |extra_args: &[&str]| -> Value {
        let output = restore(&[&["--account", USER, "--folder", "Board"], extra_args].concat());
        assert!(output.status.success(), "{output:?}");
        serde_json::from_slice(&output.stdout).unwrap()
    };
    let assert_refused = |extra_args: &[&str], advice: &str| {
        let refused = restore(&[&["--account", USER], extra_args].concat());
        let stderr = String::from_utf8_lossy(&refused.stderr);
        assert!(
            refused.status.code() == Some(1) && stderr.contains(advice),
            "{refused:?}"
        );
    };
    let mut imap = Imap::log_in(cluster.port(1, 143), USER, "demo").unwrap();
    imap.untagged("CREATE Board").unwrap();
    imap.untagged(r#"SETMETADATA Board (/private/comment "minutes")"#)
        .unwrap();
    imap.append("Board", "", BASE_SNAPSHOT_MESSAGE, true).unwrap();
    run_tool(&["backup", "run", "--to", destination]);
    run_tool(&["backup", "schedule", "--log-every", "1"]);
    imap.append("Board", "\\Flagged red", LOG_ONLY_MESSAGE, true).unwrap();
    let at = restore_point();
    let is_archived = || {
        Some(restored(&["--dry-run"]))
            .filter(|told| told["messages"] == 2)
            .ok_or("not yet")
    };
    retry_while_temporary(|_| true, is_archived).unwrap();
    imap.untagged("DELETE Board").unwrap();
    run_tool(&["mailbox", "forget", USER, "--all"]);

    for mode in ["--keep-days=1", "--in-place"] {
        let [first, second] = [(); 2].map(|()| restored(&["--at", &at, mode]));
        assert_eq!([&first["messages"], &second["messages"], &second["present"]], [2, 0, 2]);
        assert_has_both(&mut imap, &first["folders"][0]["into"]);
        let listed = imap.untagged("LIST \"\" *").unwrap();
        assert!(!listed.contains("Restored") && listed.contains("Board") == (mode == "--in-place"));
    }

    imap.untagged("DELETE Board").unwrap();
    run_tool(&["account", "quota", USER, "1"]);
    assert_refused(&["--at", &at, "--in-place"], "--over-quota");
    let all = restore(&["--all-accounts", "--at", &at, "--in-place", "--over-quota"]);
    let all: Value = serde_json::from_slice(&all.stdout).unwrap();
    assert!(all["messages"] == 2 && all["accounts"][1].is_object(), "{all}");

    // The restore finds a removed account in its former state. An account that has taken over the address does not get the
    // removed account's mail.
    run_tool(&["account", "remove", USER]);
    run_tool(&["account", "address", "add", "user2@demo.test", USER]);
    assert_refused(&["--at", &at], "--to");
    assert_refused(&["--at", "2020-01-01"], "the oldest is --at 20");
    let restored_to_other = restored(&["--at", &at, "--to", "user2@demo.test", "--subject", "LOG"]);
    assert_eq!(restored_to_other["messages"], 1);

    let events = String::from_utf8(cluster.tool(&["events"]).stdout).unwrap();
    assert!(
        events.contains("backup restore") && !events.contains("backup-key"),
        "{events}"
    );
    let replayed = &cluster.tool_json(&["backup", "check", destination, "--key"])["replayed"];
    assert!(
        replayed["findings"] == json!([]) && replayed["accounts"] != 0,
        "{replayed}"
    );
}

#[test]
fn restore_past_archive_end_is_refused_only_if_changes_are_missing() {
    let cluster = Cluster::start(SHAPE);
    let destination = cluster.dir().with_file_name("archive");
    let destination = destination.to_str().unwrap();
    let restore = |extra_args: &[&str]| {
        let output = cluster.tool(&[&["backup", "restore", destination, "--dry-run"], extra_args].concat());
        (output.status.code(), String::from_utf8(output.stderr).unwrap())
    };
    let assert_says = |extra_args: &[&str], expected_texts: &[&str]| {
        let (status, output_text) = restore(extra_args);
        assert!(
            status == Some(1) && expected_texts.iter().all(|word| output_text.contains(word)),
            "{extra_args:?}: {output_text}"
        );
    };
    let mut imap = Imap::log_in(cluster.port(1, 143), USER, "demo").unwrap();
    assert_eq!(
        cluster.tool_json(&["backup", "run", "--to", destination])["is_complete"],
        true
    );
    assert!(
        cluster
            .tool(&["backup", "schedule", "--log-every", "3600"])
            .status
            .success()
    );
    // A node writes its first segment of each group immediately. The next segment is due an hour later.
    imap.untagged("CREATE Early").unwrap();
    for group in 0..=1 {
        let first_segment = || fs::read_dir(format!("{destination}/groups/{group}/log")).ok()?.next();
        retry_while_temporary(|_| true, || first_segment().ok_or("no segment"))
            .unwrap()
            .unwrap();
    }
    assert_eq!(cluster.tool_json(&["backup", "run"])["is_complete"], true);
    let idle_time = restore_point();
    assert_says(
        &["--account", USER, "--folder", "Late", "--at", &idle_time],
        &["there was no folder"],
    );

    imap.untagged("CREATE Late").unwrap();
    let added = cluster.tool_with_stdin("a password", &["account", "add", "new@demo.test", "--password-stdin"]);
    assert!(added.status.success(), "{added:?}");
    let now = restore_point();
    for extra_args in [
        &["--account", USER, "--folder", "Late", "--at", &now][..],
        &["--account", USER, "--folder", "Late"],
        &["--account", USER, "--at", &now],
        &["--account", "new@demo.test", "--at", &now],
        &["--all-accounts", "--at", &now],
    ] {
        assert_says(extra_args, &["the archive ends at 20", "Z; try again in 3600 s"]);
    }
    for extra_args in [&["--at", &idle_time][..], &["--at", &now, "--accept-gap"], &[]] {
        let (status, output_text) = restore(&[&["--account", USER], extra_args].concat());
        assert_eq!(status, Some(0), "{extra_args:?}: {output_text}");
    }
    assert!(cluster.tool(&["backup", "stop"]).status.success());
    assert_says(
        &["--account", USER, "--folder", "Late"],
        &["the archive ends at 20", "Z\n"],
    );
}

#[test]
fn a_restore_finds_a_moved_account_an_erased_one_and_the_removed_members_of_a_list() {
    const OTHER: &str = "user2@demo.test";
    const LIST: &str = "news@demo.test";
    let cluster = Cluster::bootstrap(Shape {
        groups: 2,
        accounts: 3,
        ..SHAPE
    });
    let (dir, csv) = (
        cluster.dir().with_file_name("archive"),
        cluster.dir().with_file_name("members.csv"),
    );
    let destination = dir.to_str().unwrap();
    let run = |arguments: &[&str]| {
        let output = cluster.tool(arguments);
        assert!(output.status.success(), "{arguments:?}: {output:?}");
        String::from_utf8(output.stdout).unwrap()
    };
    let restore = |account: &str, options: &[&str]| -> Value {
        let command = ["backup", "restore", destination, "--json", "--account", account];
        serde_json::from_str(&run(&[&command, options].concat())).unwrap()
    };
    for user in [USER, OTHER] {
        let mut imap = Imap::log_in(cluster.port(1, 143), user, "demo").unwrap();
        imap.append("INBOX", "", BASE_SNAPSHOT_MESSAGE, true).unwrap();
    }
    run(&["mailing-list", "add", LIST]);
    run(&[
        "mailing-list",
        "member",
        "add",
        LIST,
        "a@elsewhere.test",
        "b@elsewhere.test",
    ]);
    run(&["backup", "run", "--to", destination]);
    run(&["backup", "schedule", "--log-every", "1"]);
    run(&["mailing-list", "member", "remove", LIST, "b@elsewhere.test"]);
    let with_one_member = restore_point();
    run(&["mailing-list", "member", "add", LIST, "c@elsewhere.test"]);
    run(&["mailing-list", "member", "remove", LIST, "a@elsewhere.test"]);
    run(&["account", "remove", OTHER]);
    run(&["account", "erase", OTHER]);
    let added = cluster.tool_with_stdin("a password", &["account", "add", OTHER, "--password-stdin"]);
    assert!(added.status.success(), "{added:?}");
    // It is refused whether or not the backup has the removal yet.
    let early = cluster.tool(&["backup", "restore", destination, "--account", OTHER, "--in-place"]);
    assert_eq!(early.status.code(), Some(1), "{early:?}");
    run(&["backup", "run"]);

    let at = ["--at", &with_one_member, "--in-place"];
    restore(LIST, &[&at[..], &["--members-csv", csv.to_str().unwrap()]].concat());
    let exported = fs::read_to_string(&csv).unwrap();
    assert!(
        exported.lines().count() == 2 && exported.contains("a@elsewhere.test"),
        "{exported}"
    );
    let added =
        [(); 2].map(|()| restore(LIST, &[&at[..], &["--to", LIST]].concat())["accounts"][0]["added_members"].clone());
    assert_eq!(added, [1, 0]);

    let refused = cluster.tool(&["backup", "restore", destination, "--account", OTHER, "--in-place"]);
    let stderr = String::from_utf8(refused.stderr).unwrap();
    let last_moment = stderr.split("--at ").nth(1).and_then(|rest| rest.split(' ').next());
    assert_eq!(refused.status.code(), Some(1), "{stderr}");
    let at = ["--at", last_moment.unwrap(), "--in-place"];
    let warned = [OTHER, USER].map(|account| {
        let command = ["backup", "restore", destination, "--dry-run", "--account", account];
        let output = cluster.tool(&[&command[..], &at].concat());
        assert!(output.status.success(), "{output:?}");
        String::from_utf8_lossy(&output.stderr).contains("was created after that time")
    });
    assert_eq!(warned, [true, false]);
    assert_eq!(restore(OTHER, &at)["messages"], 1);

    // An account that already existed at that time is somebody else's.
    run(&["account", "address", "add", OTHER, "second@demo.test"]);
    run(&["account", "remove", OTHER]);
    run(&["account", "erase", OTHER]);
    run(&["alias", "add", OTHER, USER]);
    run(&["alias", "remove", OTHER]);
    run(&["account", "address", "add", "user3@demo.test", "desk@demo.test"]);
    run(&["account", "address", "remove", "desk@demo.test"]);
    let without_holder = restore_point();
    run(&["account", "rename", "user3@demo.test", OTHER]);
    for address in ["desk@demo.test", "unused@demo.test"] {
        run(&["account", "address", "add", USER, address]);
    }
    let refusal = |account: &str, options: &[&str]| {
        let refused = cluster.tool(&[&["backup", "restore", destination, "--account", account], options].concat());
        let stderr = String::from_utf8(refused.stderr).unwrap();
        assert_eq!(refused.status.code(), Some(1), "{account} {options:?}: {stderr}");
        stderr
    };
    let stderr = refusal(OTHER, &at);
    assert!(stderr.contains("now belongs to another account"), "{stderr}");

    // Nor is it taken for the former holder when the mail goes to a third account.
    run(&["backup", "run"]);
    let too_late = ["--dry-run", "--to", USER, "--at", &without_holder];
    for options in [&too_late[..3], &too_late] {
        let stderr = refusal(OTHER, options);
        let advised = stderr.split("removed: --at ").nth(1).expect(&stderr);
        let advised = ["--dry-run", "--to", USER, "--at", advised.split(' ').next().unwrap()];
        assert_eq!(restore(OTHER, &advised)["messages"], 1);
    }
    let stderr = refusal("second@demo.test", &too_late);
    assert!(stderr.contains(&format!("a further address of {OTHER}")), "{stderr}");
    let advised = stderr.split("removed: --at ").nth(1).expect(&stderr);
    let stderr = refusal("second@demo.test", &["--at", advised.split(' ').next().unwrap()]);
    assert!(stderr.contains(&format!("name it with --account {OTHER}")), "{stderr}");
    let stderr = refusal("desk@demo.test", &too_late);
    assert!(stderr.contains(&format!("has it now as {USER}")), "{stderr}");
    assert_eq!(restore("unused@demo.test", &too_late)["messages"], 1);
    assert_eq!(restore(OTHER, &[&at[..], &["--to", OTHER]].concat())["messages"], 1);

    let target = 3 - cluster.tool_json(&["account", "show", USER])["group"].as_u64().unwrap();
    run(&["backup", "run"]);
    let logs = || {
        fs::read_dir(dir.join(format!("groups/{target}/log")))
            .into_iter()
            .flatten()
    };
    let earlier_logs = Vec::from_iter(logs().map(|file| file.unwrap().path()));
    run(&["account", "move", USER, "--to-group", &target.to_string()]);
    let has_ended = || {
        (cluster.tool_json(&["account", "move", "--status"]) == json!([]))
            .then_some(())
            .ok_or("moving")
    };
    retry_while_temporary(|_| true, has_ended).unwrap();
    run(&["backup", "stop"]);
    for file in logs()
        .map(|file| file.unwrap().path())
        .filter(|file| !earlier_logs.contains(file))
    {
        fs::write(file, "damaged").unwrap();
    }
    let restored = restore(USER, &["--accept-gap"]);
    assert!(
        restored["messages"] == 1 && restored["accounts"][0]["is_compared"] == true,
        "{restored}"
    );
}

#[test]
fn lost_pack_loses_only_its_messages_and_check_lists_them() {
    let mut cluster = Cluster::start(SHAPE);
    let mut imap = Imap::log_in(cluster.port(1, 143), USER, "demo").unwrap();
    // The first pack has the rows, the last pack has the list of bodies, and the middle pack has only bodies.
    let mut rng = SmallRng::seed_from_u64(1);
    for _ in 0..9 {
        let mut message = b"Subject: large\r\n\r\n".to_vec();
        for _ in 0..4 << 10 {
            message.extend(std::iter::repeat_with(|| rng.random_range(14..=u8::MAX)).take(1_022));
            message.extend(b"\r\n");
        }
        imap.append("INBOX", "", &message, true).unwrap();
    }
    imap.append("INBOX", "", BASE_SNAPSHOT_MESSAGE, true).unwrap();
    let dir = cluster.dir().with_file_name("archive");
    let destination = dir.to_str().unwrap();
    assert_eq!(
        cluster.tool_json(&["backup", "run", "--to", destination])["is_complete"],
        true
    );
    let key = cluster.destroy_all_nodes(1, 1).join("admin/backup.key");
    let restore = [
        "backup",
        "restore",
        destination,
        "--cluster",
        "--key",
        key.to_str().unwrap(),
    ];

    let packs = fs::read_dir(dir.join("groups/1/packs")).unwrap();
    let packs = Vec::from_iter(packs.map(|entry| entry.unwrap().path()));
    let has_only_bodies = |pack: &PathBuf| {
        let moved_pack = dir.with_file_name("aside");
        fs::rename(pack, &moved_pack).unwrap();
        let refused = cluster.tool(&[&restore[..], &["--dry-run"]].concat());
        assert!(!refused.status.success(), "{refused:?}");
        let stderr = String::from_utf8_lossy(&refused.stderr);
        assert!(stderr.contains("--accept-gap"), "{stderr}");
        stderr.contains("of message bodies") || fs::rename(&moved_pack, pack).is_err()
    };
    assert!(packs.iter().any(has_only_bodies));
    let bootstrap_output = cluster.tool(&[&restore[..], &["--accept-gap"]].concat());
    let stderr = String::from_utf8_lossy(&bootstrap_output.stderr);
    assert!(
        bootstrap_output.status.code() == Some(3) && stderr.contains(": large\n"),
        "{bootstrap_output:?}"
    );
    cluster.start_demo();
    assert_backup_lacks_bodies(&cluster);

    let checked = cluster.tool_json(&["check", USER, "--mail"]);
    let findings = checked["accounts"][0]["findings"].as_array().unwrap();
    assert!((4..=5).contains(&findings.len()), "{checked}");
    assert!(findings[0].as_str().unwrap().ends_with(": large"), "{checked}");
    let mut imap = Imap::log_in(cluster.port(1, 143), USER, "demo").unwrap();
    imap.select("INBOX").unwrap();
    let mut pop3 = Pop3::log_in(cluster.port(1, 110), USER, "demo").unwrap();
    let is_refused = |uid: &u32| {
        let by_imap = imap.fetch(&uid.to_string(), "BODY.PEEK[]").map(drop);
        match (by_imap, pop3.retrieve(*uid).map(drop)) {
            (Ok(()), Ok(())) => false,
            (Err(ClientError::Refused(imap)), Err(ClientError::Refused(pop3))) => {
                imap.contains("[CORRUPTION]") && pop3.contains("[SYS/PERM]")
            }
            other => panic!("UID {uid}: {other:?}"),
        }
    };
    assert_eq!((1..=9).filter(is_refused).count(), findings.len());
    assert_eq!(
        imap.fetch("10", "BODY.PEEK[]").unwrap()[0].octets,
        BASE_SNAPSHOT_MESSAGE
    );

    let has_damaged_mail = || cluster.status().0.to_string().contains("mail-damaged");
    wait_until("status reports the damaged mail", has_damaged_mail);
    imap.untagged("STORE 1:9 +FLAGS (\\Deleted)").unwrap();
    imap.untagged("EXPUNGE").unwrap();
    assert!(has_damaged_mail(), "undelete still keeps the damaged mail");
    assert!(cluster.tool(&["mailbox", "forget", USER, "--all"]).status.success());
    wait_until("status no longer reports it", || !has_damaged_mail());
}

/// Backs up a cluster whose group 1 has lost bodies.
fn assert_backup_lacks_bodies(cluster: &Cluster) {
    let dir = cluster.dir().with_file_name("next");
    let destination = dir.to_str().unwrap();
    let backup_json = |arguments: &[&str]| -> Value {
        let output = cluster.tool(&[&["backup", "--json"], arguments].concat());
        assert_eq!(output.status.code(), Some(3), "{output:?}");
        serde_json::from_slice(&output.stdout).unwrap()
    };
    let missing = &backup_json(&["run", "--to", destination])["missing"][0];
    let pieces = &missing["pieces"];
    assert!(missing["group"] == 1 && pieces.as_u64() > Some(0), "{missing}");
    assert_eq!(&backup_json(&["status"])["groups"][1]["base"]["missing_pieces"], pieces);
    assert_eq!(&backup_json(&["check", destination])["lost_bodies"], pieces);
    let url = format!("http://127.0.0.1:{}/metrics", cluster.port(1, 91));
    let page = std::process::Command::new("curl").args(["-sSf", &url]).output();
    let metrics = String::from_utf8(page.unwrap().stdout).unwrap();
    assert!(metrics.contains(&format!("\nholdfast_backup_missing_pieces {pieces}\n")));
}

#[test]
fn lost_group_is_recovered_from_the_backup_and_repaired_from_the_disk_that_returns() {
    run_python_scenario("lost_group.py", &[]);
}
