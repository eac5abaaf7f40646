//! Tests of `holdfast group merge` and `holdfast group recover` while a part of the cluster is down.

use admin_api::{Call, GetNode, ReconcileGroups};
use serde_json::{Value, json};

use super::site::Site;
use super::status::report;

#[test]
fn nothing_is_merged_while_a_node_or_a_shelf_may_have_a_newer_directory() {
    let kept = |troubles: &[&str]| {
        let replica = json!({"group": 1, "replica": 4, "term": 1, "leader": 4, "index": 9});
        json!({"site": "", "unmerged_groups": [], "replicas": [replica], "troubles": troubles}).to_string()
    };
    for second in [None, Some(kept(&["shelf a is not in use"]))] {
        let mut site = Site::new();
        site.node(0, Some((200, &kept(&[]))));
        site.node(1, second.as_deref().map(|body| (200, body)));
        site.run(&["group", "merge"])
            .assert_result(1, &["Nothing changed", "node n2"]);
    }
}

/// Runs a recovery in a cluster in which only the directory has a leader. Calls that would recover a group get no answer.
fn assert_only_reconciles(last_group: u32, missing: &Value, options: &[&str]) {
    let (mut site, mut node) = (Site::new(), serde_json::from_str::<Value>(&report(true)).unwrap());
    (node["last_group"], node["missing_accounts"]) = (json!(last_group), missing.clone());
    site.close(1);
    site.mock_node(0, move |path| {
        let reply = json!({"created": [], "erased": 0, "troubles": ["left to do"]});
        let replies = [(GetNode::PATH, &node), (ReconcileGroups::PATH, &reply)];
        let (_, body) = replies.into_iter().find(|(own, _)| *own == path)?;
        Some((200, body.to_string()))
    });
    let arguments = [&["group", "recover", "--accept-data-loss"], options].concat();
    site.run(&arguments).assert_result(3, &["left to do"]);
}

#[test]
fn creating_missing_mailboxes_recovers_no_group() {
    let missing = json!([{"group": 1, "count": 1, "addresses": ["ann@a.org"], "are_erased": false}]);
    assert_only_reconciles(2, &missing, &["--accounts-only"]);
}

#[test]
fn repeated_recovery_asks_for_the_reviews_that_are_left() {
    assert_only_reconciles(0, &json!([]), &[]);
}
