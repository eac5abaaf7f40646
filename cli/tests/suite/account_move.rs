//! Tests of `holdfast account move` against mock nodes.

use std::collections::VecDeque;

use admin_api::{
    AccountMoveRow, AccountMoveState as State, Call, CopyProgress, GetAccountMoves, ListAccountMoves, MoveStart,
    StartAccountMoves, StopAccountMoves,
};
use serde_json::{Value, json};

use super::commands::assert_documented;
use super::daily::run;
use super::site::Site;

/// The path of a call, and the reply to it.
type Exchange = (&'static str, Value);

fn row(account: u64, state: State, from_group: u32, to_group: u32) -> AccountMoveRow {
    AccountMoveRow {
        account,
        address: Some(format!("u{account}@a.org")),
        from_group,
        to_group,
        state,
        ..AccountMoveRow::default()
    }
}

fn get(state: State, from_group: u32, to_group: u32) -> Exchange {
    (GetAccountMoves::PATH, json!([row(1, state, from_group, to_group)]))
}

fn start(replies: &[MoveStart]) -> Exchange {
    (StartAccountMoves::PATH, json!(replies))
}

fn accepted(from_group: u32, to_group: u32) -> MoveStart {
    MoveStart::Accepted { from_group, to_group }
}

/// The first node answers the calls of `first` in order, and then closes every connection. The second does the same with
/// `second`. A node refuses a call that is not the next one.
fn site(first: Vec<Exchange>, second: Vec<Exchange>) -> Site {
    let mut site = Site::new();
    for (number, exchanges) in [first, second].into_iter().enumerate() {
        let mut exchanges = VecDeque::from(exchanges);
        site.mock_node(number, move |path| {
            let (expected_path, reply) = exchanges.pop_front()?;
            Some(if path == expected_path {
                (200, reply.to_string())
            } else {
                (
                    409,
                    json!({"kind": "refused", "error": format!("unexpected {path}")}).to_string(),
                )
            })
        });
    }
    site
}

#[test]
fn a_move_waits_for_the_previous_one_and_survives_the_loss_of_its_node() {
    let first = vec![
        get(State::DeletingOldCopy, 1, 2),
        start(&[MoveStart::Busy]),
        get(State::DeletingOldCopy, 1, 2),
        get(State::Settled, 2, 2),
        start(&[accepted(2, 1)]),
    ];
    let second = vec![get(State::Switching, 2, 1), get(State::DeletingOldCopy, 2, 1)];
    let (status, stdout, stderr) = run(&site(first, second), "account move u1@a.org --to-group 1");
    assert_eq!(
        (status, stdout.as_str()),
        (0, "u1@a.org has moved from group 2 to group 1\n"),
        "{stderr}"
    );
    assert!(
        stderr.contains("previous move: moved; the old copy is deleted"),
        "{stderr}"
    );
}

#[test]
fn an_unknown_address_prevents_all_moves() {
    let rows = (GetAccountMoves::PATH, json!([row(1, State::Settled, 1, 1), null]));
    let (status, stdout, stderr) = run(&site(vec![rows], vec![]), "account move u1@a.org x@a.org --to-group 2");
    assert_eq!((status, stdout.as_str()), (1, ""));
    assert!(stderr.contains("no account has the address x@a.org"), "{stderr}");
}

#[test]
fn a_partial_request_needs_attention_and_names_each_account_once() {
    let rows = [1, 2, 1].map(|account| row(account, State::Settled, 1, 1));
    let replies = [accepted(1, 2), MoveStart::Refused("no space".to_owned())];
    let site = site(vec![(GetAccountMoves::PATH, json!(rows)), start(&replies)], vec![]);
    let line = "account move u1@a.org u2@a.org other@a.org --to-class bulk --no-wait --json";
    let (status, stdout, stderr) = run(&site, line);
    let jobs: Value = serde_json::from_str(&stdout).expect(&stderr);
    let expected = json!([
        {"address": "u1@a.org", "from_group": 1, "to_group": 2, "done": "requested", "error": null},
        {"address": "u2@a.org", "from_group": 1, "to_group": null, "done": null, "error": "no space"},
    ]);
    assert_eq!((status, &jobs), (3, &expected));
    assert_eq!(stderr, "holdfast: u2@a.org: no space\n");
    assert_documented("`account move`", &jobs);
}

#[test]
fn a_stop_that_comes_too_late_needs_attention() {
    for (state, expected_status, text) in [
        (State::Stopped, 0, "stays in group 1"),
        (State::Switching, 3, "too late"),
    ] {
        let exchanges = vec![
            get(State::Copying, 1, 2),
            (StopAccountMoves::PATH, json!({})),
            get(State::Stopping, 1, 2),
            get(state, 1, 2),
        ];
        let (status, stdout, stderr) = run(&site(exchanges, vec![]), "account move --stop u1@a.org");
        assert_eq!(status, expected_status, "{stderr}");
        assert!(stdout.contains(text) || stderr.contains(text), "{stdout}{stderr}");
    }
}

#[test]
fn the_status_has_all_pages_and_a_failed_move_needs_attention() {
    let copying = AccountMoveRow {
        progress: Some(CopyProgress::default()),
        ..row(1, State::Copying, 1, 2)
    };
    let failed = AccountMoveRow {
        error: Some("no space".to_owned()),
        ..row(2, State::Failed, 2, 1)
    };
    assert_documented("`account move --status`", &copying);
    let pages = vec![
        (ListAccountMoves::PATH, json!({"rows": [copying], "more": true})),
        (ListAccountMoves::PATH, json!({"rows": [failed], "more": false})),
    ];
    let (status, stdout, _) = run(&site(pages, vec![]), "account move --status");
    let lines = "u1@a.org\t1\t2\tcopying: 0 B of about 0 B, 0 of about 0 messages\nu2@a.org\t2\t1\tfailed: no space\n";
    assert_eq!((status, stdout.as_str()), (3, lines));
}
