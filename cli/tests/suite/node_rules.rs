//! Checks against mock nodes that a change downloads no list of accounts, teams or aliases, and what it does at older nodes.

use std::sync::mpsc::{Receiver, channel};

use admin_api::{CALLS, CallKind};
use serde_json::{Value, json};

use super::daily::run;
use super::site::Site;

/// The lists that grow with the number of people.
const LARGE_LISTS: [&str; 4] = ["account/list", "account/removed", "alias/list", "team/list"];

/// The calls of these tests that release 0.23.0 lacks.
const NEWER_CALLS: [&str; 7] = [
    "account/match",
    "account/removed/find",
    "alias/find",
    "policy/apply-quota",
    "team/add",
    "team/member/add",
    "team/member/remove",
];

/// A cluster whose first node accepts every change. The second node is down.
struct Cluster {
    site: Site,
    paths: Receiver<String>,
}

impl Cluster {
    fn new(unknown_calls: &'static [&'static str], mut reply: impl FnMut(&str) -> Value + Send + 'static) -> Self {
        let (sender, paths) = channel();
        let mut site = Site::new();
        site.close(1);
        site.mock_node(0, move |path| {
            let path = path.trim_start_matches("/v1/");
            sender.send(path.to_owned()).unwrap();
            if unknown_calls.contains(&path) {
                return Some((404, String::new()));
            }
            Some((200, reply(path).to_string()))
        });
        Self { site, paths }
    }

    /// The paths of the calls since the last time.
    fn calls(&self) -> Vec<String> {
        self.paths.try_iter().collect()
    }
}

fn reply(path: &str) -> Value {
    let account = |id: u64, address: &str| json!({"account": id, "group": 1, "state": "active", "addresses": [address], "created_ms": 0});
    // A mailing list is restored without a password.
    let removed =
        json!({"account": 3, "addresses": ["lab@a.org"], "removed_ms": 1, "kept_until_ms": 2, "is_list": true});
    let alias = json!({"address": "all@a.org", "targets": ["ann@a.org", "bob@b.org"]});
    let page = |rows: Value| json!({"rows": rows, "more": false});
    match path {
        "account/list" => page(json!([
            account(1, "ann@a.org"),
            account(2, "bob@b.org"),
            account(4, "abe@a.org")
        ])),
        "account/match" => {
            page(json!([{"account": 1, "address": "ann@a.org"}, {"account": 4, "address": "abe@a.org"}]))
        }
        "account/move/get" => json!([]),
        "account/removed" => page(json!([removed])),
        "account/removed/find" => removed,
        "account/restore" => json!({"account": 3, "group": 1}),
        "alias/list" => page(json!([alias])),
        "alias/find" => alias,
        "domain/list" => page(json!([{"domain": "a.org", "catch_all": "ann@a.org"}])),
        "policy/apply-quota" => json!({"failures": [], "next": null}),
        _ => json!({}),
    }
}

/// Changes that give the same result at older nodes.
const CHANGES: [&str; 17] = [
    "account address add ann@a.org anna@a.org",
    "account address remove anna@a.org",
    "account allowance ann@a.org 5 50",
    "account disable ann@a.org",
    "account erase lab@a.org --yes",
    "account forward ann@a.org bob@b.org",
    "account lock ann@a.org",
    "account quota ann@a.org 5G",
    "account remove ann@a.org",
    "account restore lab@a.org",
    "account set ann@a.org --name Ann",
    "alias add @a.org ann@a.org",
    "alias add all@a.org ann@a.org",
    "alias remove all@a.org cy@a.org",
    "policy set --default-quota 5G",
    "team remove staff",
    "team set staff --description Employees",
];

/// Changes whose rules only a newer node checks.
const NEWER_CHANGES: [&str; 3] = [
    "team add staff",
    "team member add staff ann@a.org --team lab",
    "team member remove staff ann@a.org",
];

fn is_change(path: &str) -> bool {
    CALLS
        .iter()
        .any(|call| call.kind == CallKind::Change && call.path.strip_prefix("/v1/") == Some(path))
}

#[test]
fn no_change_downloads_a_large_list() {
    let cluster = Cluster::new(&[], reply);
    for line in CHANGES.iter().chain(&NEWER_CHANGES) {
        let (status, _, stderr) = run(&cluster.site, line);
        assert_eq!(status, 0, "{line}: {stderr}");
        let calls = cluster.calls();
        assert!(calls.iter().any(|path| is_change(path)), "{line}: {calls:?}");
        assert!(
            !calls.iter().any(|path| LARGE_LISTS.contains(&path.as_str())),
            "{line}: {calls:?}"
        );
    }
}

#[test]
fn at_older_nodes_a_change_falls_back_or_asks_for_the_upgrade() {
    let [newer, older] = [&[][..], &NEWER_CALLS].map(|unknown_calls| Cluster::new(unknown_calls, reply));
    for line in CHANGES {
        let (status, stdout, stderr) = run(&older.site, line);
        assert_eq!((status, stdout), (0, run(&newer.site, line).1), "{line}: {stderr}");
    }
    let quota_calls = older.calls().into_iter().filter(|path| path == "account/quota");
    assert_eq!(
        quota_calls.count(),
        4,
        "one for account quota, and one for each account with the default"
    );
    for line in NEWER_CHANGES {
        let (status, _, stderr) = run(&older.site, line);
        assert!(
            status == 1 && stderr.contains("holdfast upgrade status"),
            "{line}: {stderr}"
        );
        assert_eq!(older.calls().len(), 1, "{line}");
    }
}

#[test]
fn pattern_selects_the_same_accounts_with_and_without_the_help_of_the_node() {
    for (unknown_calls, lists_all) in [(&[][..], false), (&NEWER_CALLS[..], true)] {
        let cluster = Cluster::new(unknown_calls, reply);
        // The mock node knows no account that could move, so the error has the selected addresses.
        let (_, _, stderr) = run(&cluster.site, "account move *@A.org --to-group 2");
        assert!(stderr.ends_with("the address abe@a.org or ann@a.org\n"), "{stderr}");
        assert_eq!(cluster.calls().iter().any(|path| path == "account/list"), lists_all);
    }
}

#[test]
fn default_quota_is_applied_to_the_end_and_failures_are_reported() {
    let mut replies = vec![
        json!({"failures": ["cy@a.org: no leader"], "next": null}),
        json!({"failures": ["ann@a.org: no leader"], "next": 500}),
    ];
    let cluster = Cluster::new(&[], move |path| match path {
        "policy/apply-quota" => replies.pop().unwrap(),
        _ => json!({}),
    });
    let (status, _, stderr) = run(&cluster.site, "policy set --default-quota 5G");
    let expected =
        "2 accounts did not get the new quota; repeat the command:\nann@a.org: no leader\ncy@a.org: no leader";
    assert!(status == 1 && stderr.contains(expected), "{stderr}");
}

#[test]
fn accounts_are_changed_by_pattern_or_list_and_a_failure_stops_no_other() {
    let mut changes = 0;
    let mut site = Site::new();
    site.close(1);
    site.mock_node(0, move |path| {
        let path = path.trim_start_matches("/v1/");
        changes += usize::from(is_change(path));
        if path == "account/find" || changes == 7 {
            return Some((400, json!({"kind": "refused", "error": "no such account"}).to_string()));
        }
        Some((200, reply(path).to_string()))
    });
    let list = site.path("people.txt");
    std::fs::write(&list, "abe@a.org\nann@a.org\n").unwrap();
    for (line, text) in [
        ("account unlock *@a.org".to_owned(), "is unlocked"),
        (format!("account quota @{} none", list.display()), "has quota none"),
        (
            "account set abe@a.org ann@a.org --end-date none".to_owned(),
            "is changed",
        ),
    ] {
        let (status, stdout, stderr) = run(&site, &line);
        assert_eq!(
            (status, stdout),
            (0, format!("abe@a.org {text}\nann@a.org {text}\n")),
            "{stderr}"
        );
    }
    let (status, stdout, stderr) = run(&site, "account lock abe@a.org ann@a.org --json");
    assert!(
        status == 3 && stdout.matches("locked").count() == 1 && stderr.contains("no such account"),
        "{stdout}{stderr}"
    );
    super::commands::assert_documented("`account lock`", &serde_json::from_str::<Value>(&stdout).unwrap());
    let (status, _, stderr) = run(&site, "account set *@a.org --name Ann");
    assert!(status == 1 && stderr.contains("one person"), "{stderr}");
}

#[test]
fn forward_without_a_target_shows_each_kind_of_forwarding() {
    let item = |kind: &str, name: &str, detail: &str| json!({"kind": kind, "name": name, "detail": detail});
    let items = [
        item("admin_forwarding", "bob@a.org", ""),
        item("own_forwarding", "ann@b.org", ""),
        item("script", "main", "active; line 1 redirects to ann@c.org"),
        item("script", "old", "not active"),
        item("alias", "all@a.org", ""),
    ];
    let cluster = Cluster::new(
        &[],
        move |_| json!({"items": items, "missing_kinds": [{"kind": "team", "error": "e"}]}),
    );
    let (status, stdout, stderr) = run(&cluster.site, "account forward ann@a.org");
    let names = Vec::from_iter(stdout.lines().filter_map(|line| line.split('\t').nth(2)));
    assert_eq!((status, names), (0, vec!["bob@a.org", "ann@b.org", "main"]), "{stderr}");
    assert_eq!(cluster.calls(), ["account/items"]);
}

#[test]
fn restore_warns_of_an_automatic_reply_that_is_still_on() {
    let cluster = Cluster::new(&[], |path| match path {
        "account/items" => json!({"items": [{"kind": "vacation", "name": "on", "detail": "Ann has left."}]}),
        path => reply(path),
    });
    let (status, _, stderr) = run(&cluster.site, "account restore lab@a.org");
    assert!(
        status == 0 && stderr.contains("\"Ann has left.\" is still on"),
        "{stderr}"
    );
}
