//! The ledger of a campaign detects lost, duplicated and changed messages.

use std::collections::BTreeMap;

use chaos_tests::campaign::ledger::{Arrival, Folder, Ledger, Operation, SeenMessage, View};
use chaos_tests::process::client::Selected;

const ACCOUNT: u32 = 1;

fn seen(uid: u32, number: u32) -> SeenMessage {
    let flags = Vec::new();
    SeenMessage { uid, number, flags }
}

fn inbox(seen: &[SeenMessage]) -> View {
    BTreeMap::from([(Folder::Inbox, seen.to_vec())])
}

fn one_acknowledged() -> Ledger {
    let ledger = Ledger::new(1);
    ledger.record_send(ACCOUNT, 2, Arrival::Delivered);
    ledger.record_acknowledged(ACCOUNT, 2);
    ledger
}

#[test]
fn acknowledged_message_must_exist_exactly_once() {
    let ledger = one_acknowledged();
    assert!(ledger.check_final_view(ACCOUNT, inbox(&[seen(1, 2)])).is_ok());
    for wrong in [&[][..], &[seen(1, 2), seen(2, 2)]] {
        assert!(
            one_acknowledged().check_final_view(ACCOUNT, inbox(wrong)).is_err(),
            "{wrong:?}"
        );
    }
}

#[test]
fn unacknowledged_message_is_optional_until_seen() {
    for views in [&[][..], &[seen(1, 2)]] {
        let ledger = Ledger::new(1);
        ledger.record_send(ACCOUNT, 2, Arrival::Delivered);
        assert!(ledger.check_final_view(ACCOUNT, inbox(views)).is_ok());
    }
    let ledger = Ledger::new(1);
    ledger.record_send(ACCOUNT, 2, Arrival::Delivered);
    ledger.record_seen(ACCOUNT, Folder::Inbox, 1, 1, 2).unwrap();
    assert!(ledger.check_final_view(ACCOUNT, inbox(&[])).is_err());
}

#[test]
fn queued_message_must_exist_once_queues_are_empty() {
    let ledger = Ledger::new(1);
    ledger.record_send(ACCOUNT, 2, Arrival::Delivered);
    ledger.record_queued(ACCOUNT, 2);
    assert!(
        ledger
            .compare(ACCOUNT, &ledger.known_locations(ACCOUNT), &inbox(&[]))
            .is_ok()
    );
    ledger.record_all_delivered();
    assert!(ledger.check_final_view(ACCOUNT, inbox(&[])).is_err());
    assert!(ledger.check_final_view(ACCOUNT, inbox(&[seen(1, 2)])).is_ok());
}

#[test]
fn moves_and_removals_must_be_atomic() {
    let archived = BTreeMap::from([(Folder::Archive, vec![seen(1, 2)])]);
    let both = BTreeMap::from([(Folder::Inbox, vec![seen(1, 2)]), (Folder::Archive, vec![seen(1, 2)])]);
    let here = || inbox(&[seen(1, 2)]);
    let nowhere = || inbox(&[]);
    for (operation, done, allowed_views) in [
        (Operation::Move, false, vec![here(), archived.clone()]),
        (Operation::Move, true, vec![archived.clone()]),
        (Operation::Remove, false, vec![here(), nowhere()]),
        (Operation::Remove, true, vec![nowhere()]),
    ] {
        for view in [here(), nowhere(), archived.clone(), both.clone()] {
            let ledger = one_acknowledged();
            assert!(ledger.claim(ACCOUNT, 2, operation) && !ledger.claim(ACCOUNT, 2, operation));
            if done {
                ledger.record_done(ACCOUNT, 2);
            }
            let outcome = ledger.check_final_view(ACCOUNT, view.clone());
            assert_eq!(
                outcome.is_ok(),
                allowed_views.contains(&view),
                "{operation:?} {done} {view:?}"
            );
        }
    }
}

#[test]
fn uids_and_messages_must_map_one_to_one() {
    let ledger = one_acknowledged();
    ledger.record_send(ACCOUNT, 4, Arrival::Delivered);
    ledger.record_seen(ACCOUNT, Folder::Inbox, 7, 1, 2).unwrap();
    assert!(ledger.record_seen(ACCOUNT, Folder::Inbox, 7, 1, 2).is_ok());
    assert!(ledger.record_seen(ACCOUNT, Folder::Archive, 8, 1, 4).is_ok());
    for (uid_validity, uid, number) in [(7, 1, 4), (7, 2, 2), (9, 3, 4), (7, 3, 5)] {
        let outcome = ledger.record_seen(ACCOUNT, Folder::Inbox, uid_validity, uid, number);
        assert!(outcome.is_err(), "{uid_validity} {uid} {number}");
    }
}

#[test]
fn uidnext_must_not_decrease() {
    let ledger = one_acknowledged();
    let selected = |uid_next| Selected {
        exists: 1,
        uid_validity: 7,
        uid_next,
    };
    ledger.record_seen(ACCOUNT, Folder::Inbox, 7, 4, 2).unwrap();
    let floor = ledger.uid_next_floor(ACCOUNT, Folder::Inbox);
    assert!(
        ledger
            .record_select(ACCOUNT, Folder::Inbox, floor, selected(4))
            .is_err()
    );
    assert!(ledger.record_select(ACCOUNT, Folder::Inbox, floor, selected(9)).is_ok());
    // A SELECT that began before the other one ended.
    assert!(ledger.record_select(ACCOUNT, Folder::Inbox, floor, selected(5)).is_ok());
    let floor = ledger.uid_next_floor(ACCOUNT, Folder::Inbox);
    assert!(
        ledger
            .record_select(ACCOUNT, Folder::Inbox, floor, selected(8))
            .is_err()
    );
}

#[test]
fn flags_must_match_the_last_store() {
    let flagged = |flags: &[&str]| {
        let flags = flags.iter().map(|flag| (*flag).to_owned()).collect();
        inbox(&[SeenMessage { flags, ..seen(1, 2) }])
    };
    let ledger = one_acknowledged();
    assert!(ledger.check_final_view(ACCOUNT, flagged(&["\\Flagged"])).is_err());
    assert_eq!(ledger.begin_flag_change(ACCOUNT, 2), Some(true));
    assert_eq!(ledger.begin_flag_change(ACCOUNT, 2), None, "its outcome is not known");
    ledger.record_flag(ACCOUNT, 2, true);
    assert!(ledger.check_final_view(ACCOUNT, flagged(&[])).is_err());
    assert!(ledger.check_final_view(ACCOUNT, flagged(&["\\Flagged"])).is_ok());
    assert!(
        one_acknowledged()
            .check_final_view(ACCOUNT, flagged(&["\\Deleted"]))
            .is_err()
    );
}

#[test]
fn changes_during_a_check_are_not_violations() {
    let ledger = one_acknowledged();
    let before = ledger.known_locations(ACCOUNT);
    assert!(ledger.compare(ACCOUNT, &before, &inbox(&[])).is_err());
    ledger.claim(ACCOUNT, 2, Operation::Remove);
    assert!(ledger.compare(ACCOUNT, &before, &inbox(&[])).is_ok());
}

#[test]
fn disagreement_between_nodes_is_detected() {
    let ledger = one_acknowledged();
    assert!(ledger.check_final_view(ACCOUNT, inbox(&[seen(1, 2)])).is_ok());
    assert!(ledger.check_final_view(ACCOUNT, inbox(&[seen(3, 2)])).is_err());
}
