//! Tests of `holdfast index` with nodes that have a backlog, a fault or an older release.

use admin_api::{IndexReport, IndexShelfRow, IndexShelfState, NodeReport};
use serde_json::{Value, json};

use super::commands::assert_documented;
use super::site::Site;

fn report(node: &str, index: Option<IndexReport>) -> String {
    let report = NodeReport {
        node: node.to_owned(),
        index: index.map(Box::new),
        ..NodeReport::default()
    };
    serde_json::to_string(&report).unwrap()
}

fn index(state: IndexShelfState, waiting_accounts: u64) -> IndexReport {
    IndexReport {
        is_enabled: true,
        waiting_accounts,
        waiting_messages: 40 * waiting_accounts,
        shelves: vec![IndexShelfRow {
            shelf: "a".to_owned(),
            state,
            accounts: 1,
            bytes: 2_048,
        }],
        ..IndexReport::default()
    }
}

/// Returns the exit status and the standard output.
fn run(site: &Site, arguments: &[&str]) -> (Option<i32>, String) {
    let output = site.output(arguments);
    (output.status.code(), String::from_utf8(output.stdout).unwrap())
}

#[test]
fn backlog_and_older_release_are_shown_but_need_no_attention() {
    let mut site = Site::new();
    site.node(0, Some((200, &report("n1", Some(index(IndexShelfState::Ready, 2))))));
    site.node(1, Some((200, &report("n2", None))));
    let (code, text) = run(&site, &["index", "status"]);
    assert_eq!(code, Some(0));
    for expected in [
        "node\tn1\tindexing\t2\t80\t",
        "node\tn2\tolder-release\t",
        "shelf\tn1/a\tready\t1\t2.0 KiB\t",
    ] {
        assert!(text.contains(expected), "{text}");
    }
    let (_, text) = run(&site, &["status"]);
    assert!(text.contains("messages wait for the search index (n1: 80)"), "{text}");
}

#[test]
fn stalled_shelf_and_error_need_attention() {
    let failed = IndexReport {
        last_error: Some("no space left".to_owned()),
        ..index(IndexShelfState::Ready, 0)
    };
    for faulty in [failed, index(IndexShelfState::Stalled, 0)] {
        let mut site = Site::new();
        site.node(0, Some((200, &report("n1", Some(faulty)))));
        site.node(1, Some((200, &report("n2", None))));
        assert_eq!(run(&site, &["index", "status"]).0, Some(3));
    }
}

#[test]
fn wait_ends_when_the_reachable_nodes_are_idle() {
    let (mut site, mut backlog) = (Site::new(), 2_u64);
    site.close(1);
    site.mock_node(0, move |_| {
        backlog = backlog.saturating_sub(1);
        Some((200, report("n1", Some(index(IndexShelfState::Ready, backlog)))))
    });
    let (code, text) = run(&site, &["index", "status", "--wait", "--json"]);
    let status: Value = serde_json::from_str(&text).unwrap();
    assert_eq!(code, Some(3));
    assert_eq!(status["nodes"][0]["waiting_accounts"], 0);
    assert_eq!(status["unreachable"], json!(["n2"]));
    assert_documented("`index status`", &status);
}

#[test]
fn rebuild_names_the_nodes_that_have_queued_it() {
    let mut site = Site::new();
    site.close(1);
    site.node(0, Some((200, "{}")));
    let (code, text) = run(&site, &["index", "rebuild", "--all", "--json"]);
    let queued: Value = serde_json::from_str(&text).unwrap();
    assert_eq!(code, Some(3));
    assert_eq!(queued["nodes"], json!(["n1"]));
    assert_eq!(run(&site, &["index", "rebuild", "--all", "--node", "n1"]).0, Some(0));
    assert_eq!(run(&site, &["index", "rebuild", "--all", "--node", "n9"]).0, Some(1));
    assert_eq!(run(&site, &["index", "rebuild"]).0, Some(2));
}
