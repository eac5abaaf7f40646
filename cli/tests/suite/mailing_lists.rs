//! Tests of `holdfast mailing-list` against mock nodes.

use std::sync::Arc;

use admin_api::mailing_lists::{AddMembers, FindImported, GetList, ListRow};
use admin_api::{Call, GetUpgrade, ListAccounts, ListDomains};
use mailing_list::limits::MEMBERS_PER_CALL;
use parking_lot::Mutex;
use serde_json::{Value, json};

use super::daily::{run, site};

fn lab() -> Value {
    json!(ListRow {
        address: "lab@a.org".to_owned(),
        ..ListRow::default()
    })
}

#[test]
fn members_are_added_in_batches_and_bad_lines_are_named() {
    let mut batches = vec![json!(["banned"]), json!(vec!["done"; MEMBERS_PER_CALL])];
    let site = site(move |path| match path {
        GetList::PATH => Some(lab()),
        AddMembers::PATH => batches.pop(),
        _ => None,
    });
    let addresses = Vec::from_iter((0..=MEMBERS_PER_CALL).map(|number| format!("u{number}@b.org")));
    let file = site.path("members.txt");
    std::fs::write(&file, format!("nobody\r\n{}", addresses.join("\r\n"))).unwrap();
    let line = format!("mailing-list member add lab@a.org --file {}", file.display());
    let (status, stdout, stderr) = run(&site, &line);
    let expected = format!("lab@a.org: {MEMBERS_PER_CALL} members added, 2 refused\n");
    assert_eq!((status, stdout), (3, expected), "{stderr}");
    assert!(stderr.contains("line 1: ") && stderr.contains("is banned"), "{stderr}");
    assert!(stderr.contains("has no [outbound]"), "{stderr}");
}

#[test]
fn the_directory_of_an_mlmmj_list_is_read_and_what_is_left_out_is_named() {
    let site = site(|path| match path {
        GetList::PATH => Some(lab()),
        AddMembers::PATH => Some(json!(vec!["done"; 3])),
        _ => None,
    });
    for (name, text) in [
        ("subscribers.d/a", "ann@a.org\r\n"),
        ("subscribers.d/.a.lock", "17"),
        ("digesters.d/b", "bob@a.org\n"),
        ("nomailsubs.d/e", "eve@a.org"),
        ("subconf/1f2e", "ida@a.org"),
        ("control/owner", "max@a.org\n"),
    ] {
        let file = site.path(&format!("lab/{name}"));
        std::fs::create_dir_all(file.parent().unwrap()).unwrap();
        std::fs::write(file, text).unwrap();
    }
    let line = format!(
        "mailing-list member add lab@a.org --file {}",
        site.path("lab").display()
    );
    let (status, stdout, stderr) = run(&site, &line);
    let expected = "lab@a.org: 3 members added, 1 of them paused or disabled as in the file, 1 refused\n";
    assert_eq!((status, stdout.as_str()), (3, expected), "{stderr}");
    assert!(
        stderr.contains("ida@a.org is not a member") && stderr.contains("owners+=max@a.org"),
        "{stderr}"
    );
}

#[test]
fn a_second_import_changes_nothing_and_goes_on_after_a_list_without_domain() {
    let unexpected = Arc::new(Mutex::new(Vec::new()));
    let (calls, mut marks) = (unexpected.clone(), vec![json!(vec![true; 4]), json!([true])]);
    let site = site(move |path| match path {
        GetUpgrade::PATH => Some(json!({"allowed": {"level": 17}, "nodes": [], "groups": []})),
        ListDomains::PATH => Some(json!({"rows": [{"domain": "a.org"}], "more": false})),
        GetList::PATH => Some(lab()),
        FindImported::PATH => marks.pop(),
        _ => {
            calls.lock().push(path.to_owned());
            None
        }
    });
    for (name, domain) in [("board", "b.org"), ("lab", "a.org")] {
        let dir = site.path(&format!("var/lists/{name}"));
        std::fs::create_dir_all(&dir).unwrap();
        std::fs::write(dir.join("config.pck"), mailman::testing::config_pck(name, domain, 1)).unwrap();
    }
    let line = format!("mailing-list import --mailman2 {}", site.path("var").display());
    let (status, stdout, stderr) = run(&site, &line);
    assert!(status == 3 && stderr.contains("holdfast domain add b.org"), "{stderr}");
    assert!(
        stdout.contains("settings kept") && stdout.contains("skipped: 4 members"),
        "{stdout}"
    );
    assert_eq!(*unexpected.lock(), Vec::<String>::new());
}

#[test]
fn account_list_does_not_show_a_mailing_list_as_a_person() {
    let row = |address: &str, is_list: bool| json!({"account": 1, "group": 1, "state": "active", "addresses": [address], "created_ms": 0, "is_list": is_list});
    let rows = json!({"rows": [row("ann@a.org", false), row("lab@a.org", true)], "more": false});
    let site = site(move |path| (path == ListAccounts::PATH).then(|| rows.clone()));
    let (_, stdout, _) = run(&site, "account list");
    assert!(stdout.contains("ann@") && !stdout.contains("lab@"), "{stdout}");
}
