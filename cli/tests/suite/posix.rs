//! Tests of the commands for POSIX attributes against mock nodes: their JSON, and what they say when something is left out.

use std::fs;

use serde_json::{Value, json};

use super::commands::assert_documented;
use super::daily::{run, site};
use super::site::Site;

const KEY: &str = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIABPxdHAq/tPOufu4ta2w3AZBuUedGUm7ZB46pJ446q7 laptop";

/// A cluster at this level whose range is used up. It has one account, with a key.
fn cluster(level: u32) -> Site {
    site(move |path| {
        let posix = json!({"uid_number": 2000, "gid_number": 100, "home": "/srv/ann", "shell": "", "gecos": ""});
        let ann = json!({"account": 1, "group": 1, "state": "active", "addresses": ["ann@a.org"], "created_ms": 0,
            "uid": "ann", "is_locked": true, "posix": posix, "ssh_keys": [KEY]});
        let plan = json!({"is_new": true, "had_password": true, "changes": [], "missing_targets": []});
        Some(match path.strip_prefix("/v1/")? {
            "upgrade" => json!({"allowed": {"level": level}, "nodes": [], "groups": []}),
            "posix" => json!({"range": [2000, 2000], "lowest_number": 1000, "home_base": "/home", "shell": ""}),
            "posix/assign" => json!({"assigned": 1, "skipped": ["bob@a.org: used up"]}),
            "team/add" => json!({}),
            "account/find" => ann,
            "account/list" => json!({"rows": [ann], "more": false}),
            "account/import/check" => json!([{"Ok": plan}]),
            "domain/list" | "team/list" => json!({"rows": [], "more": false}),
            _ => return None,
        })
    })
}

#[test]
fn json_is_documented_and_missing_numbers_need_attention() {
    let site = cluster(24);
    for (command, arguments, expected) in [
        ("posix show", "", 3),
        ("posix assign", "", 3),
        ("account list", "", 0),
        ("account ssh-key list", " ann@a.org", 0),
    ] {
        let (status, stdout, stderr) = run(&site, &format!("{command}{arguments} --json"));
        assert_eq!(status, expected, "{command}: {stderr}");
        assert_documented(command, &serde_json::from_str::<Value>(&stdout).unwrap());
    }
}

#[test]
fn team_that_gets_no_number_needs_attention() {
    for (line, expected) in [("team add lab", 3), ("team add lab --gid-number 3000", 0)] {
        let (status, _, stderr) = run(&cluster(24), line);
        assert_eq!(status, expected, "{line}: {stderr}");
    }
}

#[test]
fn export_of_a_locked_person_with_a_key_imports_as_locked() {
    let (status, stdout, stderr) = run(&cluster(24), "ldap export");
    for line in [
        "uidNumber: 2000\n",
        &format!("sshPublicKey: {KEY}\n"),
        "shadowExpire: 1\n",
    ] {
        assert!(status == 0 && stdout.contains(line), "{line}{stdout}{stderr}");
    }
}

#[test]
fn before_the_upgrade_commands_are_refused_and_an_import_says_what_it_leaves_out() {
    let site = cluster(23);
    for line in [
        "posix show",
        "account set ann@a.org --uid-number 2000",
        "team add lab --gid-number 2000",
    ] {
        let (status, _, stderr) = run(&site, line);
        assert!(status == 1 && stderr.contains("holdfast upgrade"), "{line}: {stderr}");
    }
    let file = site.path("people.csv");
    fs::write(&file, "address,uid number\nann@a.org,2000\n").unwrap();
    let (status, _, stderr) = run(&site, &format!("account import {} --dry-run", file.display()));
    assert!(
        status == 0
            && stderr
                .contains("POSIX attributes and SSH keys are left out because they need holdfast upgrade finish: 1"),
        "{stderr}"
    );
}

#[test]
fn import_goes_on_without_a_number_that_is_refused() {
    let mut checks = 0..;
    let site = site(move |path| {
        let plan = json!({"is_new": true, "had_password": true, "changes": [], "missing_targets": []});
        let refusal = json!({"kind": "refused", "error": "the uid number 500 is below 1000"});
        Some(match path.strip_prefix("/v1/")? {
            "upgrade" => json!({"allowed": {"level": 24}, "nodes": [], "groups": []}),
            // The row as it is, without its password, and without its gecos.
            "account/import/check" => match checks.next()? {
                0..3 => json!([{"Err": refusal}]),
                _ => json!([{"Ok": plan}]),
            },
            "domain/list" => json!({"rows": [], "more": false}),
            _ => return None,
        })
    });
    let file = site.path("people.csv");
    fs::write(&file, "address,uid number\nann@a.org,500\n").unwrap();
    let (status, _, stderr) = run(&site, &format!("account import {} --dry-run", file.display()));
    assert_eq!(status, 3, "{stderr}");
    let expected = "line 2: imported without the POSIX attributes: the uid number 500 is below 1000";
    assert!(stderr.contains("1 to create") && stderr.contains(expected), "{stderr}");
}

#[test]
fn import_ends_with_a_comparison_and_names_what_differs() {
    let mut checks = 0..;
    let site = site(move |path| {
        let plan = |is_new: bool, changes: &[&str]| {
            let plan = json!({"is_new": is_new, "had_password": true, "changes": changes, "missing_targets": []});
            json!({"Ok": plan})
        };
        let all_new = json!([plan(true, &[]), plan(true, &[]), plan(true, &[])]);
        Some(match path.strip_prefix("/v1/")? {
            "upgrade" => json!({"allowed": {"level": 24}, "nodes": [], "groups": []}),
            "account/import/check" => match checks.next()? {
                0 => all_new,
                _ => json!([plan(false, &[]), plan(true, &[]), plan(false, &["uid number"])]),
            },
            "account/import" => all_new,
            "domain/list" => json!({"rows": [], "more": false}),
            _ => return None,
        })
    });
    let file = site.path("people.csv");
    fs::write(
        &file,
        "address,uid number\nann@a.org,2000\nbob@a.org,2001\ncem@a.org,2002\n",
    )
    .unwrap();
    let (status, _, stderr) = run(&site, &format!("account import {}", file.display()));
    assert!(status == 3 && !stderr.contains("line 2:"), "{stderr}");
    for expected in [
        "line 3: the account is missing after the import",
        "line 4: the account differs after the import: uid number",
    ] {
        assert!(stderr.contains(expected), "{stderr}");
    }
}
