//! Tests of sizes, sessions, mailboxes and the queue against mock nodes. Some nodes are down, and some run an older release.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use admin_api::{
    Call, ChangeQueue, ChangeScheduled, FindAccount, GetNode, GetUsage, ListAccounts, ListQueue, ListQueueGroups,
    ListScheduled, SumQueue, Trace,
};
use serde_json::{Value, json};

use super::commands::assert_documented;
use super::site::Site;

/// The exit status, standard output and standard error of a command line.
pub(super) fn run(site: &Site, line: &str) -> (i32, String, String) {
    let output = site.output(&line.split(' ').collect::<Vec<_>>());
    let text = |bytes| String::from_utf8(bytes).unwrap();
    (output.status.code().unwrap(), text(output.stdout), text(output.stderr))
}

#[track_caller]
fn assert_json_is_documented(site: &Site, line: &str, row: &str) {
    let (_, stdout, stderr) = run(site, &format!("{line} --json"));
    assert_documented(row, &serde_json::from_str::<Value>(&stdout).expect(&stderr));
}

/// Creates a mock cluster. The first node replies according to the request path, and fails as unavailable if `reply` returns
/// `None`. The second node is down.
pub(super) fn site(mut reply: impl FnMut(&str) -> Option<Value> + Send + 'static) -> Site {
    let mut site = Site::new();
    site.mock_node(0, move |path| match reply(path) {
        Some(reply) => Some((200, reply.to_string())),
        None => Some((503, json!({"kind": "unavailable", "error": "no leader"}).to_string())),
    });
    site.close(1);
    site
}

fn account(id: u64, group: u64) -> Value {
    json!({"account": id, "group": group, "state": "active", "addresses": [format!("u{id}@a.org")], "created_ms": 0})
}

fn usage(id: u64, bytes: u64) -> Value {
    json!([id, {"used_bytes": bytes, "messages": 1, "limit_bytes": 1_000}])
}

#[test]
fn older_node_is_reported_or_skipped_without_uncertain_status() {
    let mut site = Site::new();
    site.node(0, Some((404, "")));
    site.node(1, Some((404, "")));
    for line in [
        "account show a@b.c",
        "mailbox list a@b.c",
        "session list",
        "account disable a@b.c",
    ] {
        let (status, _, stderr) = run(&site, line);
        assert_eq!(
            (status, stderr.matches("runs an older program").count()),
            (1, 2),
            "{stderr}"
        );
    }
    let mut mixed_releases = Site::new();
    mixed_releases.node(0, Some((404, "")));
    mixed_releases.node(1, Some((200, "{}")));
    assert_eq!(run(&mixed_releases, "account disable a@b.c").0, 0);
}

#[test]
fn accounts_are_sorted_by_size_with_unknown_sizes_last() {
    let mut replies = vec![json!([usage(2, 20), usage(3, 100)])];
    let site = site(move |path| match path {
        ListAccounts::PATH => Some(json!({"rows": [account(1, 1), account(2, 2), account(3, 2)], "more": false})),
        FindAccount::PATH => Some(account(1, 1)),
        _ => replies.pop(),
    });
    let (status, stdout, _) = run(&site, "account list --by-size");
    let lines = "u3@a.org\t100 B\t1000 B\t10%\t1\tactive\t2\t-\nu2@a.org\t20 B\t1000 B\t2%\t1\tactive\t2\t-\n\
        u1@a.org\tunknown\tunknown\tunknown\tunknown\tactive\t1\t-\n";
    assert_eq!((status, stdout.as_str()), (3, lines));
    let (status, stdout, _) = run(&site, "account show u1@a.org");
    assert!(status == 3 && stdout.contains("used\tunknown\n"), "{status}: {stdout}");
}

#[test]
fn account_sizes_are_fetched_in_batches() {
    let calls = Arc::new(AtomicUsize::new(0));
    let node_calls = calls.clone();
    let site = site(move |path| {
        if path == GetUsage::PATH {
            node_calls.fetch_add(1, Ordering::Relaxed);
            return Some(json!([usage(1, 1)]));
        }
        let rows: Vec<_> = (0..3_000).map(|id| account(id, 1 + id % 2)).collect();
        Some(json!({"rows": rows, "more": false}))
    });
    assert_json_is_documented(&site, "account list --by-size", "`account list`");
    assert_eq!(calls.load(Ordering::Relaxed), 4);
}

#[test]
fn all_pages_of_sessions_are_listed_and_a_node_that_is_down_is_named() {
    let mut number = 0;
    let site = site(move |_| {
        number += 1;
        let row = json!({"number": number, "account": 1, "address": "a@b.c", "protocol": "imap", "peer": "::1", "since_ms": 0});
        Some(json!({"rows": [row], "more": number == 1}))
    });
    let (status, stdout, stderr) = run(&site, "session list");
    let line = |number| format!("a@b.c\tn1/{number}\timap\t::1\t1970-01-01 00:00:00\n");
    assert_eq!((status, stdout), (3, line(1) + &line(2)));
    assert!(stderr.contains("node n2"), "{stderr}");
    assert_json_is_documented(&site, "session list", "`session list`, `session end`");
}

#[test]
fn refused_logins_are_listed_and_unblocking_names_a_node_that_is_down() {
    let site = site(|path| {
        Some(match path {
            FindAccount::PATH => account(1, 1),
            admin_api::ListRefusedLogins::PATH => {
                json!([{"client": "::1", "count": 31, "last_ms": 0, "is_blocked": true}])
            }
            _ => json!({"was_blocked": true}),
        })
    });
    let (status, stdout, _) = run(&site, "session refused a@b.c");
    assert_eq!(
        (status, stdout.as_str()),
        (3, "::1\tn1\t31\t1970-01-01 00:00:00\tyes\n")
    );
    assert_json_is_documented(&site, "session refused a@b.c", "`session refused`, `session unblock`");
    let (status, _, stderr) = run(&site, "session unblock a@b.c ::1");
    assert!(status == 3 && stderr.contains("node n2"), "{status}: {stderr}");
    assert_eq!(run(&site, "session unblock a@b.c somewhere").0, 2);
}

#[test]
fn session_end_is_uncertain_if_a_node_does_not_answer() {
    let mut site = Site::new();
    site.mock_node(0, |path| match path {
        FindAccount::PATH => Some((200, account(1, 1).to_string())),
        _ => Some((200, json!({"ended": 1}).to_string())),
    });
    site.node(1, None);
    for (only, status) in [("", 5), (" --only n1/7", 0), (" --only n9/7", 1), (" --only 7", 2)] {
        assert_eq!(run(&site, &format!("session end a@b.c{only}")).0, status, "{only}");
    }
    assert_json_is_documented(&site, "session end a@b.c", "`session list`, `session end`");
}

#[test]
fn control_characters_in_names_are_escaped() {
    let row = json!({"mailbox": 1, "name": "Büro\u{1b}[2J\u{9b}\u{202e}", "messages": 3, "unseen": 2, "deleted": 1,
        "bytes": 9, "is_subscribed": false});
    let site = site(move |_| Some(json!([row])));
    let (_, stdout, _) = run(&site, "mailbox list a@b.c");
    assert_eq!(stdout, "Büro\\u{1b}[2J\\u{9b}\\u{202e}\t9 B\t3\t2\t1\tno\t\n");
    let (_, stdout, _) = run(&site, "mailbox list a@b.c --json");
    assert!(stdout.contains(r"Büro\u001b[2J\u009b\u202e"), "{stdout}");
    assert_json_is_documented(&site, "mailbox list a@b.c", "`mailbox list`");
}

#[test]
fn truncated_queue_is_searched_and_remaining_mail_exits_3() {
    let site = site(move |path| match path {
        GetNode::PATH => Some(node_with_one_group()),
        ListQueue::PATH => Some(json!({"rows": [], "more": true})),
        ChangeQueue::PATH => Some(json!({"delivered": 0, "removed": 1, "waiting": 1, "troubles": ["no notice"]})),
        _ => None,
    });
    let (status, _, stderr) = run(&site, "queue remove abc");
    assert_eq!((status, stderr.as_str()), (3, "holdfast: no notice\n"));
    assert_eq!(run(&site, "queue remove").0, 2, "it never means all");
    assert_json_is_documented(&site, "queue retry", "`queue`");
}

#[test]
fn queue_reads_only_the_groups_that_may_have_mail_and_fails_if_one_does_not_answer() {
    for (groups, status) in [(json!([]), 0), (json!([7]), 1)] {
        let site = site(move |path| (path == ListQueueGroups::PATH).then(|| json!({"groups": groups})));
        for line in ["queue list", "queue summary"] {
            let result = run(&site, line);
            assert_eq!(result.0.min(1), status, "{line}: {result:?}");
        }
    }
}

fn node_with_one_group() -> Value {
    let replica = json!({"replica": 1, "group": 1, "leads": true, "term": 1, "committed_index": 1, "applied_index": 1,
        "members": []});
    json!({"cluster": "c", "node": "n1", "version": "1", "pid": 1, "uptime_s": 1, "shelves": [],
        "replicas": [replica], "dead_nodes": []})
}

#[test]
fn scheduled_mail_is_shown_and_changed_only_if_the_command_names_it() {
    let row = json!({"id": "S01", "sender": "a@b.c", "recipient": "zoe@example.net", "group": 1, "target": 0,
        "queued_ms": 1, "attempts": 0, "next_ms": 9, "reason": "scheduled", "send_at_ms": 9});
    let site = site(move |path| match path {
        GetNode::PATH => Some(node_with_one_group()),
        ListQueue::PATH => Some(json!({"rows": [], "more": false})),
        SumQueue::PATH => Some(json!([])),
        ChangeQueue::PATH => Some(json!({"delivered": 0, "removed": 0, "waiting": 0, "troubles": []})),
        ListScheduled::PATH => Some(json!({"rows": [row], "more": false})),
        ChangeScheduled::PATH => Some(json!({"delivered": 0, "removed": 0, "held": 1, "waiting": 0, "troubles": []})),
        _ => None,
    });
    for (line, status, output, note) in [
        ("queue list --scheduled --json", 0, "send_at_ms", ""),
        ("queue list --from a@b.c", 0, "zoe@example.net", ""),
        ("queue list --from a@b.c --json", 0, "[]", "--scheduled"),
        ("queue", 0, "", "--scheduled"),
        ("queue summary", 0, "example.net\tscheduled", ""),
        ("queue hold --from a@b.c", 0, "1 held", ""),
        ("queue hold --domain example.net", 1, "", "add --scheduled"),
        ("queue retry --from a@b.c", 0, "nothing is changed", ""),
    ] {
        let result = run(&site, line);
        let is_right = result.0 == status && result.1.contains(output) && result.2.contains(note);
        assert!(is_right, "{line}: {result:?}");
    }
}

#[test]
fn older_node_lists_its_queue_without_scheduled_mail_and_its_trace_is_filtered_here() {
    let record = |id: &str, sender: &str, recipient: &str| {
        json!({"time_ms": 1, "id": id, "node": "n1", "protocol": "ESMTP", "peer": "", "sender": sender,
            "recipient": recipient, "bytes": 1, "outcome": "accepted", "detail": ""})
    };
    let records = [
        record("wanted", "ann@b.c", "bob@b.c"),
        record("reply", "bob@b.c", "ann@b.c"),
        record("other", "cy@b.c", "bob@b.c"),
    ];
    let mut site = Site::new();
    site.mock_node(0, move |path| match path {
        GetNode::PATH => Some((200, node_with_one_group().to_string())),
        ListQueue::PATH => Some((200, json!({"rows": [], "more": false}).to_string())),
        Trace::PATH => Some((200, json!({"records": records, "is_whole": true}).to_string())),
        _ => Some((404, String::new())),
    });
    site.close(1);
    let (status, _, stderr) = run(&site, "queue list --from a@b.c");
    assert!(status == 0 && stderr.contains("scheduled mail is left out"), "{stderr}");
    assert_eq!(run(&site, "queue list --scheduled").0, 1);
    assert_eq!(run(&site, "queue hold --from a@b.c").0, 3);
    let (status, stdout, _) = run(&site, "trace --from ann@ --to bob@ --until 1h");
    assert!(
        status == 0 && stdout.lines().count() == 1 && stdout.contains("wanted"),
        "{stdout}"
    );
}

#[test]
fn merge_refuses_another_address_of_the_same_account() {
    let site = site(|path| (path == FindAccount::PATH).then(|| account(1, 1)));
    let (status, stdout, stderr) = run(&site, "mailbox merge u1@a.org --from second@a.org --into Old --json");
    assert_eq!(status, 1, "{stderr}");
    assert!(stdout.contains("u1@a.org is the source itself"), "{stdout}");
}
