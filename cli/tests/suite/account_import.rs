//! Tests of `account import` against mock nodes: its warnings, its exit statuses and its final comparison.

use std::fs;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use serde_json::{Value, json};

use super::daily::{run, site};
use super::site::Site;

/// The result of a row for an existing account, with further fields.
fn plan(changes: &[&str], fields: &[(&str, bool)]) -> Value {
    let mut plan = json!({"is_new": false, "had_password": true, "changes": changes, "missing_targets": []});
    for (name, value) in fields {
        plan[*name] = json!(value);
    }
    json!({"Ok": plan})
}

fn page(rows: Value) -> Value {
    json!({"rows": rows, "more": false})
}

/// Returns the status and the notes. The rows have the results `before` until they are imported, and then `after`. `teams` is the list
/// of teams once one was changed.
fn import(text: &str, before: Value, after: Value, teams: Value) -> (i32, String) {
    let (mut is_imported, mut has_teams) = (false, false);
    let site = site(move |path| {
        let ann = json!({"account": 1, "group": 1, "state": "active", "addresses": ["ann@a.org"], "created_ms": 0});
        Some(match path.strip_prefix("/v1/")? {
            "upgrade" => json!({"allowed": {"level": 24}, "nodes": [], "groups": []}),
            "domain/list" => page(json!([{"domain": "b.org", "alias_of": "a.org"}])),
            "account/list" => page(json!([ann])),
            "account/import/check" if is_imported => after.clone(),
            "account/import/check" => before.clone(),
            "account/import" => {
                is_imported = true;
                before.clone()
            }
            "team/list" if has_teams => page(teams.clone()),
            "team/list" => page(json!([])),
            "team/set" => {
                has_teams = true;
                json!({})
            }
            _ => return None,
        })
    });
    let file = site.path("people.csv");
    fs::write(&file, text).unwrap();
    let (status, _, stderr) = run(&site, &format!("account import {}", file.display()));
    (status, stderr)
}

#[test]
fn change_of_a_person_from_ldap_gives_a_warning() {
    let before = json!([
        plan(&["name"], &[]),
        plan(&["name"], &[("changes_copied_person", true)])
    ]);
    let same = plan(&[], &[("has_mailboxes", true)]);
    let text = "address,name\nann@a.org,Ann\nbob@a.org,Bob\n";
    let (status, stderr) = import(text, before, json!([same, same]), json!([]));
    let expected = "people from the LDAP source whose details change: 1, the first on line 3; the next copy overwrites";
    assert!(status == 0 && stderr.contains(expected), "{stderr}");
    assert!(!stderr.contains("not compared"), "{stderr}");
}

#[test]
fn missing_mailboxes_are_reported_by_a_repeated_import_too() {
    let results = json!([plan(&[], &[("has_mailboxes", false)])]);
    let (status, stderr) = import("address,name\nann@a.org,Ann\n", results.clone(), results, json!([]));
    let expected = "line 2: the account's mailboxes are missing";
    assert!(status == 3 && stderr.contains(expected), "{stderr}");
}

#[test]
fn forwarding_to_a_domain_alias_is_compared_unless_the_node_is_older() {
    let text = "address,forward to\nann@a.org,bob@b.org\n";
    let current = json!([plan(&["forwarding"], &[("has_mailboxes", true)])]);
    let (status, stderr) = import(text, current.clone(), current, json!([]));
    let expected = "line 2: the account differs after the import: forwarding";
    assert!(status == 3 && stderr.contains(expected), "{stderr}");

    let older = json!([plan(&["forwarding"], &[])]);
    let (status, stderr) = import(text, older.clone(), older, json!([]));
    for expected in [
        "mailboxes were not compared: 1,",
        "forwardings that were not compared: 1,",
    ] {
        assert!(status == 0 && stderr.contains(expected), "{stderr}");
    }
}

#[test]
fn teams_are_compared_after_their_import() {
    let team = |name: &str, accounts: &[u64]| {
        let members = json!({"accounts": accounts, "teams": []});
        json!({"name": name, "uuid": "", "description": "", "addresses": [], "members": members})
    };
    let teams = json!([team("Empty", &[]), team("Whole", &[1])]);
    let results = json!([plan(&[], &[("has_mailboxes", true)])]);
    let text = "address,teams\nann@a.org,\"Empty,Lost,Whole\"\n";
    let (status, stderr) = import(text, results.clone(), results, teams);
    assert!(status == 3 && !stderr.contains("Whole"), "{stderr}");
    for expected in ["differs after the import: members", "is missing after the import"] {
        assert!(stderr.contains(expected), "{stderr}");
    }
}

/// Imports an account with a team, and refuses the call `refused_path`. Returns the status, the output, the notes, and whether the
/// account was imported.
fn import_with_refusal(refused_path: &'static str) -> (i32, String, String, bool) {
    let is_imported = Arc::new(AtomicBool::new(false));
    let (mut site, is_imported_at_node) = (Site::new(), is_imported.clone());
    site.mock_node(0, move |path| {
        let path = path.strip_prefix("/v1/")?;
        if path == refused_path {
            return Some((409, json!({"kind": "refused", "error": "not now"}).to_string()));
        }
        if path == "account/import" {
            is_imported_at_node.store(true, Ordering::Relaxed);
        }
        let reply = match path {
            "upgrade" => json!({"allowed": {"level": 24}, "nodes": [], "groups": []}),
            "account/import" | "account/import/check" if is_imported_at_node.load(Ordering::Relaxed) => {
                json!([plan(&[], &[("has_mailboxes", true)])])
            }
            "account/import/check" => json!([plan(&["name"], &[])]),
            _ => page(json!([])),
        };
        Some((200, reply.to_string()))
    });
    site.close(1);
    let file = site.path("people.csv");
    fs::write(&file, "address,name,teams\nann@a.org,Ann,Lab\n").unwrap();
    let (status, stdout, stderr) = run(&site, &format!("account import {} --json", file.display()));
    (status, stdout, stderr, is_imported.load(Ordering::Relaxed))
}

#[test]
fn refusal_before_the_first_change_has_status_1_and_does_not_blame_the_file() {
    for path in ["domain/list", "team/list"] {
        let (status, _, stderr, is_imported) = import_with_refusal(path);
        assert!(status == 1 && !is_imported, "{path}: {stderr}");
        assert!(stderr.contains("not now") && !stderr.contains("people.csv"), "{stderr}");
    }
}

#[test]
fn import_that_stops_partway_has_status_3() {
    let (status, _, stderr, _) = import_with_refusal("account/import");
    assert!(status == 3 && stderr.contains("stopped partway"), "{stderr}");

    let (status, stdout, stderr, is_imported) = import_with_refusal("account/list");
    assert!(status == 3 && is_imported, "{stderr}");
    assert!(stderr.contains("the teams are not all imported"), "{stderr}");
    assert_eq!(serde_json::from_str::<Value>(&stdout).unwrap()["updated"], 1);
}
