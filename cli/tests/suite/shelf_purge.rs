//! Tests of `holdfast shelf purge` against mock nodes.

use std::collections::VecDeque;

use admin_api::{Call, PurgeReport, PurgeShelves, ShelfPurgeRow};
use serde_json::{Value, json};

use super::commands::assert_documented;
use super::daily::run;
use super::site::Site;

fn finished(troubles: &[&str]) -> PurgeReport {
    PurgeReport {
        is_finished: true,
        shelves: vec![ShelfPurgeRow {
            shelf: "a".to_owned(),
            troubles: troubles.iter().map(ToString::to_string).collect(),
        }],
        ..PurgeReport::default()
    }
}

/// The node accepts the request, reports a running purge, and then `last`.
fn mock(site: &mut Site, node: usize, last: Option<PurgeReport>) {
    let mut reports = VecDeque::from([Some(PurgeReport::default()), last]);
    site.mock_node(node, move |path| {
        let reply = if path == PurgeShelves::PATH {
            json!({})
        } else {
            json!(reports.pop_front()?)
        };
        Some((200, reply.to_string()))
    });
}

#[test]
fn purge_waits_for_every_node() {
    let mut site = Site::new();
    (0..2).for_each(|node| mock(&mut site, node, Some(finished(&[]))));
    let (status, stdout, stderr) = run(&site, "shelf purge --json");
    assert_eq!(status, 0, "{stderr}");
    let outcome: Value = serde_json::from_str(&stdout).unwrap();
    assert_eq!(outcome, json!({"purged": ["n1/a", "n2/a"], "not_purged": []}));
}

#[test]
fn held_log_restarted_node_and_unknown_node_are_named() {
    let mut site = Site::new();
    let report = PurgeReport {
        cluster_nodes: ["n1", "n2", "n9"].map(String::from).into(),
        ..finished(&["the log is held"])
    };
    mock(&mut site, 0, Some(report));
    mock(&mut site, 1, None);
    let (status, stdout, _) = run(&site, "shelf purge");
    assert_eq!(status, 3);
    for expected in ["n1/a: the log is held", "n2: it has restarted", "n9: the cluster file"] {
        assert!(stdout.contains(expected), "{stdout}");
    }
}

#[test]
fn node_that_is_down_is_named() {
    let mut site = Site::new();
    mock(&mut site, 0, Some(finished(&[])));
    site.close(1);
    let (status, stdout, _) = run(&site, "shelf purge --json");
    let outcome: Value = serde_json::from_str(&stdout).unwrap();
    assert_eq!((status, &outcome["not_purged"][0]["node"]), (3, &json!("n2")));
    assert_documented("`shelf purge`", &outcome);
}

#[test]
fn older_nodes_need_the_upgrade() {
    let mut site = Site::new();
    (0..2).for_each(|node| site.node(node, Some((404, ""))));
    site.run(&["shelf", "purge"])
        .assert_result(1, &["n2: it runs an older release", "needs the upgrade"]);
}
