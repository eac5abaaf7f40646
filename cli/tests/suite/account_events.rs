//! Tests of `account secure`, `passwd`, `remove`, `erase`, `report` and `export` against mock nodes: what they say when they cannot
//! do everything.

use std::fs;
use std::os::unix::fs::PermissionsExt;

use serde_json::{Value, json};

use super::commands::assert_documented;
use super::daily::{run, site};

fn account(id: u64) -> Value {
    json!({"account": id, "group": id, "state": "active", "addresses": [format!("u{id}@a.org")], "created_ms": 0})
}

fn secure(login_step: Value) -> (i32, Value, String) {
    let site = site(move |_| Some(json!({"steps": [login_step]})));
    let (status, stdout, stderr) = run(&site, "account secure u1@a.org --generate-password --json");
    let report = serde_json::from_str(&stdout).expect(&stderr);
    assert_documented("account secure", &report);
    (status, report, stderr)
}

#[test]
fn secure_succeeds_and_prints_a_password_only_if_it_has_set_one() {
    let (status, report, _) = secure(json!({"kind": "login", "effect": "change", "text": "set"}));
    assert!(status == 0 && report["password"].is_string(), "{report}");
    let (status, report, _) = secure(json!({"kind": "login", "effect": "review", "text": "reset at the source"}));
    assert!(status == 0 && report["password"].is_null(), "{report}");
    for (step, advice) in [
        (
            json!({"kind": "login", "effect": "warning", "text": "at the source"}),
            "unless you have reset it there",
        ),
        (
            json!({"kind": "login", "effect": "change", "text": "set", "error": "busy"}),
            "done in part",
        ),
    ] {
        let (status, report, stderr) = secure(step);
        assert!(
            status == 3 && report["password"].is_null() && stderr.contains(advice),
            "{report} {stderr}"
        );
    }
}

#[test]
fn passwd_that_cannot_list_what_stays_exits_with_3() {
    let items = |kind: &str| Some(json!({"missing_kinds": [{"kind": kind, "error": "no leader"}]}));
    for (items, expected) in [(items("team"), 0), (items("own_forwarding"), 3), (None, 3)] {
        let site = site(move |path| match path {
            "/v1/account/items" => items.clone(),
            _ => Some(json!({})),
        });
        fs::write(site.path("password"), "some unrelated words\n").unwrap();
        let output = site
            .command(&["account", "passwd", "u1@a.org", "--password-stdin", "--json"])
            .stdin(fs::File::open(site.path("password")).unwrap())
            .output()
            .unwrap();
        assert_eq!(output.status.code(), Some(expected), "{output:?}");
        let report: Value = serde_json::from_slice(&output.stdout).unwrap();
        assert_eq!(report["done"], "password set");
    }
}

#[test]
fn removal_or_erasure_that_leaves_something_undone_exits_with_3() {
    let done = json!({"kind": "login", "effect": "change", "text": "remove"});
    let failed = json!({"kind": "share", "effect": "change", "text": "end", "error": "no leader"});
    let missing = json!({"kind": "share", "error": "no leader"});
    for (report, expected) in [
        (json!({"steps": [done]}), 0),
        (json!({"steps": [done, failed]}), 3),
        (json!({"steps": [done], "missing_kinds": [missing]}), 3),
    ] {
        let removed = json!({"account": 1, "addresses": ["u1@a.org"], "removed_ms": 0, "kept_until_ms": 1});
        let site = site(move |path| Some(if path.ends_with("/find") { &removed } else { &report }.clone()));
        for command in ["account", "shared", "mailing-list"] {
            let (status, stdout, stderr) = run(&site, &format!("{command} remove u1@a.org"));
            assert_eq!(status, expected, "{command}: {stderr}");
            assert!(stdout.contains("u1@a.org is removed"), "{command}: {stdout}");
        }
        let (status, stdout, stderr) = run(&site, "account erase u1@a.org --yes");
        assert_eq!(status, expected, "{stderr}");
        assert!(stdout.contains("is being erased"), "{stdout}");
    }
}

#[test]
fn export_names_a_group_that_does_not_answer_and_marks_its_accounts() {
    let mut is_first_call = true;
    let site = site(move |path| match path {
        "/v1/account/list" => Some(json!({"rows": [account(1), account(2)], "more": false})),
        "/v1/account/outward" => Some(json!([])),
        _ => std::mem::take(&mut is_first_call).then(|| json!([])),
    });
    let (status, stdout, stderr) = run(&site, "account export");
    let unknown = Vec::from_iter(stdout.lines().filter(|line| line.contains(",unknown,unknown,")));
    assert_eq!((status, unknown.len()), (3, 1), "{stdout} {stderr}");
    assert!(
        stderr.contains(&format!("in group {} is unknown", &unknown[0][1..2])),
        "{stderr}"
    );
}

#[test]
fn report_names_each_part_that_it_lacks() {
    let mut site = super::site::Site::new();
    site.close(1);
    site.mock_node(0, |path| {
        Some(match path {
            "/v1/account/find" => (200, account(1).to_string()),
            "/v1/trace" => (200, json!({"records": [], "is_whole": true}).to_string()),
            _ => (409, json!({"kind": "refused", "error": "not now"}).to_string()),
        })
    });
    let out = site.path("report");
    let line = format!("account report u1@a.org --json --out {}", out.display());
    assert_eq!(run(&site, &format!("{line} --dry-run")).0, 0);
    assert!(!out.exists());
    let (status, stdout, stderr) = run(&site, &line);
    assert_eq!(status, 3, "{stderr}");
    assert_documented("account report", &serde_json::from_str::<Value>(&stdout).unwrap());
    let index = fs::read_to_string(out.join("index.txt")).unwrap();
    for part in ["INCOMPLETE", "MISSING: not now", "MISSING: the log of n2", "backups"] {
        assert!(index.contains(part), "{part}: {index}");
    }
    assert_eq!(
        out.join("account.json").metadata().unwrap().permissions().mode() & 0o777,
        0o600
    );
    let (status, _, stderr) = run(&site, &line);
    assert!(status == 1 && stderr.contains("not empty"), "{stderr}");
}

#[test]
fn report_leaves_out_the_events_of_an_earlier_owner_of_the_address() {
    let mut site = super::site::Site::new();
    site.close(1);
    site.mock_node(0, |path| {
        let event = |number: u64, text: &str| {
            let time_ms = number * 3_600_000;
            json!({"number": number, "time_ms": time_ms, "node": "n1", "kind": "k", "about": "node", "subject": "n1", "text": text})
        };
        let mut newcomer = account(1);
        newcomer["created_ms"] = (2 * 3_600_000).into();
        let rows = [event(1, "before: u1@a.org"), event(3, "after: u1@a.org"), event(4, "other: u2@a.org")];
        Some(match path {
            "/v1/account/find" => (200, newcomer.to_string()),
            "/v1/events" => (200, json!({"rows": rows, "more": false}).to_string()),
            _ => (409, json!({"kind": "refused", "error": "not now"}).to_string()),
        })
    });
    let out = site.path("report");
    run(&site, &format!("account report u1@a.org --out {}", out.display()));
    let events: Vec<Value> = serde_json::from_slice(&fs::read(out.join("events.json")).unwrap()).unwrap();
    assert_eq!(
        Vec::from_iter(events.iter().map(|event| &event["text"])),
        ["after: u1@a.org"]
    );
}

#[test]
fn report_shows_a_hold_and_a_case_only_to_the_administrator() {
    let mut site = super::site::Site::new();
    site.close(1);
    site.mock_node(0, |path| {
        let record = |call: &str| {
            json!({
                "number": 1, "time_ms": 0, "logged_ms": 0, "node": "n1", "kind": "change", "actor": "a", "via": "certificate",
                "call": call, "accounts": ["u1@a.org"], "account_count": 1, "outcome": "done", "hash": "00",
            })
        };
        let rows = ["case/open", "account/lock", "hold/add"].map(record);
        let hold = json!({"name": "smith", "reason": "r", "teams": [], "domains": [], "created_ms": 0, "created_by": ""});
        Some(match path {
            "/v1/account/find" => (200, account(1).to_string()),
            "/v1/audit/list" => (200, json!({"rows": rows}).to_string()),
            "/v1/hold/list" => (200, json!([hold]).to_string()),
            _ => (409, json!({"kind": "refused", "error": "not now"}).to_string()),
        })
    });
    let out = site.path("report");
    let line = format!("account report u1@a.org --quiet --out {}", out.display());
    let (_, _, stderr) = run(&site, &line);
    assert!(stderr.contains("u1@a.org is under the hold \"smith\""), "{stderr}");
    assert!(!fs::read_to_string(out.join("index.txt")).unwrap().contains("smith"));
    let records: Vec<Value> = serde_json::from_slice(&fs::read(out.join("audit.json")).unwrap()).unwrap();
    assert_eq!(
        Vec::from_iter(records.iter().map(|record| &record["call"])),
        ["account/lock"]
    );
}
