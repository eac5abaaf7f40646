//! The log of the address books: its entries, which states it can continue from, and its events.

use mail_model::ItemId;
use mailstore::Rejection::ChangesUnknown;
use mailstore::codec;
use mailstore::command::CollectionOperation::DeleteCollection;
use mailstore::command::{Reopen, ResumeAfterRecovery, StartChangeLog};
use mailstore::limits::COLLECTION_LOG_ENTRIES;
use mailstore::query::{GetCollectionChanges, GetLogHead};
use mailstore::record::{ChangeKind, CollectionChange, LogState};
use mailstore::testing::{ANN, MailReplica};

use super::Group;
use super::builders::{BOOKS, DEFAULT, change, delete, move_card, place, put};

fn add_card(group: &mut Group, name: &str) -> ItemId {
    group.operate(put(DEFAULT, name, "one"));
    group
        .items()
        .into_iter()
        .find(|card| card.row.uid == name)
        .unwrap()
        .row
        .id
}

#[test]
fn each_change_is_one_entry() {
    let mut group = Group::new();
    let (id, work) = (add_card(&mut group, "a"), group.create("work"));
    let (first, second) = (place(DEFAULT, "a"), place(work, "b"));
    group.operate(move_card(first.clone(), second.clone(), "two"));
    group.operate(DeleteCollection(work, true));
    let expected = [
        CollectionChange::Item(id, None, Some(first.clone())),
        CollectionChange::Collection(work, ChangeKind::Created),
        CollectionChange::Item(id, Some(first), Some(second.clone())),
        CollectionChange::Item(id, Some(second), None),
        CollectionChange::Collection(work, ChangeKind::Destroyed),
    ];
    assert_eq!(group.changes_since(LogState::default()).unwrap(), expected);

    let contacts = group.list();
    let since = contacts.head.state_of_collection(&contacts.collections[0]);
    let until = |until| {
        group.replica.run_query(GetCollectionChanges {
            account: ANN,
            since,
            until,
            kind: group.kind,
        })
    };
    assert_eq!(until(4).unwrap(), expected[3..4]);
    for position in [0, 3, 6, u64::MAX] {
        assert_eq!(until(position), Err(ChangesUnknown));
    }
}

#[test]
fn the_oldest_entry_expires_with_the_state_before_it() {
    let mut group = Group::new();
    add_card(&mut group, "a");
    let first = group.head().last;
    group.operate(put(DEFAULT, "a", "two"));
    group.forge_head(|head| head.last.position = COLLECTION_LOG_ENTRIES);
    assert_eq!(group.changes_since(LogState::default()).unwrap().len(), 2);
    group.operate(delete(DEFAULT, "a"));
    assert_eq!(group.changes_since(LogState::default()), Err(ChangesUnknown));
    assert_eq!(group.changes_since(first).unwrap().len(), 2);
    let has_entry = |position| {
        let entry_key = BOOKS.log_entry(position);
        group.replica.rows().iter().any(|(key, _)| *key == entry_key)
    };
    assert_eq!([1, 2].map(has_entry), [false, true]);
}

/// The lost history has a card that the group, which continues without it, must not confuse with its own next card.
#[test]
fn recovery_and_restore_reuse_no_state_and_no_id() {
    let reopen = Reopen {
        skip_count: 10,
        accounts: Vec::new(),
    };
    for (has_head, is_restore) in [(true, false), (true, true), (false, false), (false, true)] {
        let [mut lost, mut group] = [Group::new(), Group::new()];
        if has_head {
            assert_eq!(add_card(&mut lost, "old"), add_card(&mut group, "old"));
        } else {
            // The first change takes its epoch from the log time.
            group.replica.now_ms += 1;
        }
        let lost_id = add_card(&mut lost, "a");
        if is_restore {
            drop(group.run(reopen.clone()))
        } else {
            group.run(ResumeAfterRecovery)
        }
        assert_ne!(add_card(&mut group, "a"), lost_id);
        add_card(&mut group, "b");
        assert_eq!(group.changes_since(lost.head().last), Err(ChangesUnknown));
        let all_changes = group.changes_since(LogState::default()).unwrap();
        assert_eq!(all_changes.len(), 2 + usize::from(has_head));
        group.check();
    }
}

#[test]
fn a_change_wakes_the_clients_of_an_account_with_a_change_log() {
    let mut group = Group::new();
    let events = |group: &mut Group, vcard| {
        let command = mailstore::command::AnyCommand::from(change([put(DEFAULT, "a", vcard)]));
        group
            .replica
            .apply_payload(codec::encode(&command).into(), None)
            .events
            .len()
    };
    assert_eq!(events(&mut group, "one"), 0);
    assert!(group.run(StartChangeLog { account: ANN }));
    assert_eq!(events(&mut group, "two"), 1);
    assert_eq!(events(&mut group, "two"), 0);
    let states = group.replica.run_query(GetLogHead {
        account: ANN,
        with_mailboxes: false,
        known_mailboxes: None,
        with_versions: false,
    });
    assert_eq!(states.unwrap().contacts, Some(group.head()));
}
