//! Tests of deleted mail against mock nodes: its listing, and the outcome of a change that takes several calls.

use serde_json::{Value, json};

use super::commands::assert_documented;
use super::daily::{run, site};
use super::site::Site;

/// Creates a mock cluster whose node gives these replies in order, and then fails as unavailable.
fn replying(replies: Vec<Value>) -> Site {
    let mut replies = replies.into_iter();
    site(move |_| replies.next())
}

fn changed(folders: &[&str], more: bool) -> Value {
    json!({"messages": 1000 * folders.len(), "bytes": 1024, "folders": folders, "more": more, "drafts": 0, "still_there": []})
}

#[test]
fn control_characters_in_deleted_mail_are_escaped() {
    let (bad, shown_as) = ("a\u{202e}\u{1b}[2J", r"a\u{202e}\u{1b}[2J");
    let report = json!({
        "undelete_days": 30, "messages": 2, "bytes": 9, "drafts": 1, "still_there": [{"folder": bad, "messages": 3}],
        "folders": [{"folder": bad, "is_whole": true, "messages": 2, "bytes": 9, "first_ms": 0, "last_ms": 0}],
        "latest": [{"folder": bad, "deleted_ms": 0, "arrived_ms": 0, "from": bad, "subject": bad, "bytes": 4}],
    });
    let site = replying(vec![report, changed(&[bad], false)]);
    let (status, shown, said) = run(&site, "mailbox deleted a@b.c");
    assert_eq!((status, shown.matches(shown_as).count()), (0, 4), "{shown}");
    for part in [
        "latest 1 of 2 messages",
        &format!("3 messages in {shown_as}"),
        "--drafts: 1 draft",
    ] {
        assert!(said.contains(part), "{said}");
    }
    assert!(run(&site, "mailbox undelete a@b.c --all").1.contains(shown_as));
}

#[test]
fn long_undelete_repeats_calls_and_exit_status_shows_progress() {
    let (begun, ended) = (|| changed(&["a"], true), || changed(&["b"], false));
    let site = replying(vec![begun(), ended(), ended(), changed(&[], false), begun()]);
    let undelete = |more: &str| run(&site, &format!("mailbox undelete a@b.c --since 2h{more}"));
    assert_eq!(undelete("").1, "a@b.c has 2000 messages (2.0 KiB) back in a, b\n");
    let told: Value = serde_json::from_str(&undelete(" --json").1).unwrap();
    assert_documented("`mailbox undelete`, `mailbox forget`", &told);
    let (status, _, said) = undelete("");
    assert!(status == 1 && said.contains("no deleted mail matches"), "{said}");
    let (status, shown, said) = undelete("");
    assert!(
        status == 3 && shown.contains("1000 messages") && said.contains("only partly done"),
        "{said}"
    );
}

#[test]
fn change_to_all_deleted_mail_requires_the_all_option() {
    let site = replying(Vec::new());
    for line in [
        "undelete a@b.c",
        "undelete a@b.c --drafts",
        "forget a@b.c --subject=",
        "forget a@b.c --all --folder x",
    ] {
        assert_eq!(run(&site, &format!("mailbox {line}")).0, 2, "{line}");
    }
    let (status, _, said) = run(&site, "mailbox deleted a@b.c --since 1h --before 2h");
    assert!(status == 1 && said.contains("has to be earlier"), "{said}");
}
