//! Tests of `holdfast status` with nodes whose answers change between polls.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use admin_api::{Call, GetInventory, GetNode};
use cluster_config::keys::KeyEntry;
use cluster_config::{BootstrapPlan, Inventory};
use serde_json::{Value, json};

use super::site::Site;

/// The report of n1, which has the only replica of the only group.
pub(super) fn report(leads: bool) -> String {
    let report = json!({
        "cluster": "c", "node": "n1", "version": "1", "pid": 1, "uptime_s": 1, "shelves": [], "dead_nodes": [],
        "last_group": 0, "workers": [], "crowding": [],
        "replicas": [{
            "replica": 1, "group": 0, "leads": leads, "term": 1, "committed_index": 1, "applied_index": 1,
            "members": [{"replica": 1, "node": "n1", "shelf": "a", "votes": true, "voted": true}],
        }],
    });
    report.to_string()
}

fn status(site: &Site) -> Value {
    serde_json::from_slice(&site.output(&["status", "--json"]).stdout).unwrap()
}

/// The leader that `status` shows for a group whose only replica leads after `polls` polls.
fn leader_after(polls: usize) -> Value {
    let (mut site, mut request_count) = (Site::new(), 0);
    site.close(1);
    site.mock_node(0, move |path| {
        request_count += usize::from(path == GetNode::PATH);
        Some((200, report(request_count > polls)))
    });
    status(&site)["groups"][0]["leader"].clone()
}

#[test]
fn mistake_in_the_cluster_file_is_a_warning_unless_it_hides_a_node() {
    let mut site = Site::new();
    site.close(1);
    site.mock_node(0, |_| Some((200, report(true))));
    let (file, expected) = (site.path("cluster.toml"), status(&site)["groups"].clone());
    let text = std::fs::read_to_string(&file).unwrap();
    for (mistake, warning) in [
        ("[alerts]\ntoo = ['ann@example.org']", "unknown field `too`"),
        ("[acme]\ndirectory = 'ftp://example.org'", "acme: directory"),
    ] {
        std::fs::write(&file, format!("{text}\n{mistake}\n")).unwrap();
        assert_eq!(status(&site)["groups"], expected);
        let said = site.run(&["status"]).said;
        assert!(said.contains(warning) && said.contains("no node starts"), "{said}");
        site.run(&["config", "check"]).assert_result(1, &[warning]);
    }
    std::fs::write(&file, text.replacen("\nhost =", "\nhots =", 1)).unwrap();
    site.run(&["status"]).assert_result(1, &["unknown field `hots`"]);
}

#[test]
fn brief_leader_transfer_is_not_reported_as_an_outage() {
    assert_eq!(leader_after(1), "n1/a");
    assert_eq!(leader_after(usize::MAX), Value::Null);
}

#[test]
fn node_with_a_superseded_key_gets_no_further_requests() {
    let (mut site, calls) = (Site::new(), Arc::new(AtomicUsize::new(0)));
    let mut inventory = Inventory::from_plan(&BootstrapPlan::load(&site.path("n1")).unwrap());
    inventory.keys.push(KeyEntry {
        node: inventory.nodes[0].id,
        admission: u64::MAX / 2,
        renewals: 0,
        fingerprint: [7; 32],
    });
    let (inventory, node_calls) = (json!(inventory).to_string(), calls.clone());
    site.close(1);
    site.mock_node(0, move |path| {
        node_calls.fetch_add(1, Ordering::Relaxed);
        // Without a leader, the same command polls the nodes again.
        Some((
            200,
            if path == GetInventory::PATH {
                inventory.clone()
            } else {
                report(false)
            },
        ))
    });
    let reason = status(&site)["nodes"][0]["reason"].to_string();
    assert!(reason.contains("a key that is no longer valid"), "{reason}");
    site.run(&["shelf", "show", "n1/shelf1"])
        .assert_result(1, &["a key that is no longer valid"]);
    assert_eq!(calls.load(Ordering::Relaxed), 2, "only the first two calls are sent");
}

#[test]
fn probation_notes_name_the_command_that_ends_it() {
    let (mut site, mut request_count) = (Site::new(), 0);
    site.close(1);
    site.mock_node(0, move |path| {
        request_count += usize::from(path == GetNode::PATH);
        let mut report: Value = serde_json::from_str(&report(true)).unwrap();
        report["shelves"] = json!([{"name": "a", "state": "suspect"}]);
        // Reporting no level support makes the restart stop waiting.
        report["knows"] = json!((request_count <= 3).then_some(2));
        Some((200, report.to_string()))
    });
    let advice = "holdfast shelf trust n1/a";
    let stdout = String::from_utf8(site.output(&["status"]).stdout).unwrap();
    assert!(stdout.contains(advice), "{stdout}");
    let restart_output = site.run(&["node", "restart", "n1"]).said;
    assert_eq!(restart_output.matches(advice).count(), 1, "{restart_output}");
}

#[test]
fn labels_of_the_inventory_give_notes_also_for_nodes_of_an_earlier_release() {
    let mut site = Site::new();
    let mut inventory = Inventory::from_plan(&BootstrapPlan::load(&site.path("n1")).unwrap());
    let shelf = &mut inventory.nodes[0].shelves[0];
    (shelf.name, shelf.labels.enclosure) = ("a".to_owned(), Some("left\u{1b}".to_owned()));
    let inventory = json!(inventory).to_string();
    site.close(1);
    site.mock_node(0, move |path| {
        if path == GetInventory::PATH {
            Some((200, inventory.clone()))
        } else {
            Some((200, report(true)))
        }
    });
    let stdout = String::from_utf8(site.output(&["status"]).stdout).unwrap();
    let note = "\nnote: losing enclosure \"left \" stops the directory, and destroys the directory";
    assert!(stdout.contains(note), "{stdout}");
}

#[test]
fn problem_does_not_look_like_a_record() {
    let mut site = Site::new();
    site.close(1);
    let mut report: Value = serde_json::from_str(&report(true)).unwrap();
    report["backup"] = json!(["node n1 cannot write the backup"]);
    site.node(0, Some((200, &report.to_string())));
    let stdout = String::from_utf8(site.output(&["status"]).stdout).unwrap();
    assert!(
        stdout.contains("\nbackup: node n1 cannot write the backup; "),
        "{stdout}"
    );
}

#[test]
fn status_waits_until_a_new_leader_has_checked_its_accounts() {
    let missing = json!([{"group": 1, "count": 1, "addresses": ["ann@a.org"], "are_erased": false}]);
    for (found, code) in [(json!([]), 0), (missing, 3)] {
        let (mut site, mut polls) = (Site::new(), 0);
        site.node(0, Some((200, &report(true))));
        site.mock_node(1, move |path| {
            polls += usize::from(path == GetNode::PATH);
            let mut report: Value = serde_json::from_str(&report(false)).unwrap();
            report["node"] = json!("n2");
            report["replicas"] = json!([]);
            if polls <= 2 {
                report["unchecked_accounts"] = json!(["accounts in group 1 may be unavailable"]);
            } else {
                report["missing_accounts"] = found.clone();
            }
            Some((200, report.to_string()))
        });
        let output = site.output(&["status"]);
        let stdout = String::from_utf8(output.stdout).unwrap();
        assert_eq!(output.status.code(), Some(code), "{stdout}");
        assert_eq!(stdout.contains("ann@a.org"), code == 3, "{stdout}");
        assert!(stdout.contains("do not check for missing accounts: n1\n"), "{stdout}");
    }
}
