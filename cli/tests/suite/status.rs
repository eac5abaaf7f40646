//! What `holdfast status` makes of nodes whose answers change while it asks.

use cluster_config::admin::{Call, GetNode};
use serde_json::{Value, json};

use super::site::Site;

/// The leader that it shows for a group whose only replica leads after so many looks.
fn leader_after(looks: usize) -> Value {
    let (mut site, mut asked) = (Site::new(), 0);
    site.close(1);
    site.play(0, move |path| {
        asked += usize::from(path == GetNode::PATH);
        let report = json!({
            "cluster": "c", "node": "n1", "version": "1", "pid": 1, "uptime_s": 1, "shelves": [], "dead_nodes": [],
            "last_group": 0, "workers": [], "crowding": [],
            "replicas": [{
                "replica": 1, "group": 0, "leads": asked > looks, "term": 1, "committed_index": 1, "applied_index": 1,
                "members": [{"replica": 1, "node": "n1", "shelf": "a", "votes": true, "voted": true}],
            }],
        });
        Some((200, report.to_string()))
    });
    let status: Value = serde_json::from_slice(&site.output(&["status", "--json"]).stdout).unwrap();
    status["groups"][0]["leader"].clone()
}

#[test]
fn a_hand_over_is_no_outage_unless_it_lasts() {
    assert_eq!(leader_after(1), "n1/a");
    assert_eq!(leader_after(usize::MAX), Value::Null);
}
