//! Tests of deleted mail against mock nodes: its listing, and the outcome of a change that takes several calls.

use serde_json::{Value, json};

use super::commands::assert_documented;
use super::daily::{run, site};
use super::site::Site;

/// Creates a mock cluster whose node gives these replies in order, and then fails as unavailable.
fn site_with_replies(replies: Vec<Value>) -> Site {
    let mut replies = replies.into_iter();
    site(move |_| replies.next())
}

fn change_reply(folders: &[&str], more: bool) -> Value {
    json!({"messages": 1000 * folders.len(), "bytes": 1024, "folders": folders, "more": more, "drafts": 0, "still_there": []})
}

#[test]
fn control_characters_in_deleted_mail_are_escaped() {
    let (raw_text, escaped_text) = ("a\u{202e}\u{1b}[2J", r"a\u{202e}\u{1b}[2J");
    let report = json!({
        "undelete_days": 30, "messages": 2, "bytes": 9, "drafts": 1, "still_there": [{"folder": raw_text, "messages": 3}],
        "folders": [{"folder": raw_text, "is_whole": true, "messages": 2, "bytes": 9, "first_ms": 0, "last_ms": 0}],
        "latest": [{"folder": raw_text, "deleted_ms": 0, "arrived_ms": 0, "from": raw_text, "subject": raw_text, "bytes": 4}],
    });
    let site = site_with_replies(vec![report, change_reply(&[raw_text], false)]);
    let (status, stdout, stderr) = run(&site, "mailbox deleted a@b.c");
    assert_eq!((status, stdout.matches(escaped_text).count()), (0, 4), "{stdout}");
    for part in [
        "latest 1 of 2 messages",
        &format!("3 messages in {escaped_text}"),
        "--drafts: 1 draft",
    ] {
        assert!(stderr.contains(part), "{stderr}");
    }
    assert!(run(&site, "mailbox undelete a@b.c --all").1.contains(escaped_text));
}

#[test]
fn long_undelete_repeats_calls_and_exit_status_shows_progress() {
    let (partial_reply, final_reply) = (|| change_reply(&["a"], true), || change_reply(&["b"], false));
    let site = site_with_replies(vec![
        partial_reply(),
        final_reply(),
        final_reply(),
        change_reply(&[], false),
        partial_reply(),
    ]);
    let undelete = |extra_args: &str| run(&site, &format!("mailbox undelete a@b.c --since 2h{extra_args}"));
    assert_eq!(undelete("").1, "a@b.c has 2000 messages (2.0 KiB) back in a, b\n");
    let report: Value = serde_json::from_str(&undelete(" --json").1).unwrap();
    assert_documented("`mailbox undelete`, `mailbox forget`", &report);
    let (status, _, stderr) = undelete("");
    assert!(status == 1 && stderr.contains("no deleted mail matches"), "{stderr}");
    let (status, stdout, stderr) = undelete("");
    assert!(
        status == 3 && stdout.contains("1000 messages") && stderr.contains("only partly done"),
        "{stderr}"
    );
}

#[test]
fn change_to_all_deleted_mail_requires_the_all_option() {
    let site = site_with_replies(Vec::new());
    for line in [
        "undelete a@b.c",
        "undelete a@b.c --drafts",
        "forget a@b.c --subject=",
        "forget a@b.c --all --folder x",
    ] {
        assert_eq!(run(&site, &format!("mailbox {line}")).0, 2, "{line}");
    }
    let (status, _, stderr) = run(&site, "mailbox deleted a@b.c --since 1h --before 2h");
    assert!(status == 1 && stderr.contains("has to be earlier"), "{stderr}");
}

#[test]
fn wrong_letter_case_and_future_times_get_a_hint() {
    let report = json!({
        "undelete_days": 30, "messages": 2, "bytes": 9, "drafts": 0, "still_there": [], "latest": [],
        "folders": [{"folder": "Projects/2026", "is_whole": true, "messages": 2, "bytes": 9, "first_ms": 0, "last_ms": 0}],
    });
    let site = site_with_replies(vec![change_reply(&[], false), report, change_reply(&[], false)]);
    let (status, _, stderr) = run(&site, "mailbox undelete a@b.c --folder projects");
    assert!(status == 1 && stderr.contains("did you mean Projects?"), "{stderr}");
    let (_, _, stderr) = run(&site, "mailbox undelete a@b.c --since 2999-01-01");
    assert!(
        stderr.contains("--since (2999-01-01 00:00:00 UTC) lies in the future"),
        "{stderr}"
    );
}

#[test]
fn forget_says_that_a_hold_keeps_the_mail() {
    let hold = json!({"name": "smith", "reason": "r", "teams": [], "domains": [], "created_ms": 0, "created_by": ""});
    for (holds, is_held) in [(json!([hold]), true), (json!([]), false)] {
        let site = site(move |path| match path {
            "/v1/mailbox/forget" => Some(change_reply(&["a"], false)),
            "/v1/hold/list" => Some(holds.clone()),
            _ => None,
        });
        let (status, _, stderr) = run(&site, "mailbox forget a@b.c --all --yes");
        let is_told = stderr.contains("a@b.c is under the hold \"smith\"");
        assert_eq!((status, is_told), (0, is_held), "{stderr}");
    }
}
