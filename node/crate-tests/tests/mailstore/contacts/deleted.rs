//! Retained cards and their purge, and the erasure of an account with cards.

use mailstore::command::CollectionOperation::{DeleteCollection, PurgeItem};
use mailstore::command::CollectionRejection::NoSuchItem;
use mailstore::command::{ChangeCollections, EraseAccount, PurgeDeleted};
use mailstore::key;
use mailstore::limits::{CHARGED_BYTES_MIN, DELETED_ITEM_BYTES_PER_ACCOUNT, ITEMS_PER_ACCOUNT, SWEEP_ROWS};
use mailstore::query::{GetOldestDeleted, GetOldestDeletedItem};
use mailstore::tables::AccountTable;
use mailstore::testing::{ANN, BOB, MailReplica};

use super::Group;
use super::builders::{DEFAULT, change, delete, numbered, put};
use crate::golden::builders::ensure;

fn purge(retention_ms: u64) -> PurgeDeleted {
    let target_bytes = None;
    PurgeDeleted {
        retention_ms,
        target_bytes,
    }
}

fn add_and_delete(name: &str) -> ChangeCollections {
    change([put(DEFAULT, name, "text").into(), delete(DEFAULT, name)])
}

#[test]
fn without_undelete_a_card_is_gone_at_once() {
    let mut group = Group::new();
    group.run(ChangeCollections {
        retains_deleted: false,
        ..add_and_delete("a")
    });
    assert_eq!(
        (group.head().last.position, group.count(AccountTable::CardData)),
        (2, 0)
    );
    group.check();
}

#[test]
fn only_age_or_the_owner_purges_a_card_and_no_state_changes() {
    let mut group = Group::new();
    let first_ms = group.replica.now_ms;
    for name in ["a", "b", "c"] {
        group.run(add_and_delete(name));
        group.replica.now_ms += 10;
    }
    let state = group.head().last;
    assert_eq!(group.replica.run_query(GetOldestDeletedItem {}), Ok(Some(first_ms)));
    assert_eq!(group.replica.run_query(GetOldestDeleted {}), Ok(None));
    group.run(purge(31));
    group.run(PurgeDeleted {
        target_bytes: Some(1 << 30),
        ..purge(0)
    });
    assert_eq!(group.deleted_names(), ["a", "b", "c"]);
    assert!(!group.run(purge(30)).has_more);
    group.operate(PurgeItem(state.position));
    group.assert_rejected(NoSuchItem, PurgeItem(state.position));
    assert_eq!(
        (group.deleted_names(), group.head().last),
        (vec!["b".to_owned()], state)
    );
    assert_eq!(
        group.replica.run_query(GetOldestDeletedItem {}),
        Ok(Some(first_ms + 10))
    );
    group.check();
}

#[test]
fn a_purge_is_bounded_and_covers_all_accounts() {
    let mut group = Group::new();
    let work = group.create("work");
    group.run(change(numbered(work, 0..SWEEP_ROWS)));
    group.operate(DeleteCollection(work, true));
    group.run(ensure(BOB, None));
    group.run(ChangeCollections {
        account: BOB,
        ..add_and_delete("a")
    });
    assert!(group.run(purge(0)).has_more);
    assert_eq!(group.count(AccountTable::CardData), 1);
    assert!(!group.run(purge(0)).has_more);
    assert_eq!(group.replica.run_query(GetOldestDeletedItem {}), Ok(None));
    group.replica.check(&[ANN, BOB]);
}

#[test]
fn the_oldest_cards_go_beyond_a_limit_that_follows_the_quota() {
    for (quota_bytes, limit) in [
        (None, DELETED_ITEM_BYTES_PER_ACCOUNT),
        (Some(1 << 40), DELETED_ITEM_BYTES_PER_ACCOUNT),
        (Some(5_000), 10_000 + ITEMS_PER_ACCOUNT * CHARGED_BYTES_MIN),
    ] {
        let mut group = Group::new();
        quota_bytes.into_iter().for_each(|bytes| group.set_quota(bytes));
        let forged_bytes = limit - 2 * CHARGED_BYTES_MIN;
        group.forge_head(|head| head.deleted.bytes = forged_bytes);
        for name in ["a", "b", "c", "d"] {
            group.run(add_and_delete(name));
        }
        assert_eq!(group.deleted_names(), ["c", "d"]);
        group.forge_head(|head| head.deleted.bytes -= forged_bytes);
        group.check();
    }
}

#[test]
fn erasure_leaves_no_row_wherever_a_purge_interrupts_it() {
    let mut purge_after = 0;
    loop {
        let mut group = Group::new();
        let work = group.create("work");
        group.run(change(numbered(work, 0..2)));
        group.run(add_and_delete("a"));
        group.run(add_and_delete("b"));
        let mut entries = 1;
        while !group.run(EraseAccount { account: ANN, rows: 3 }) {
            if entries == purge_after {
                group.run(purge(0));
            }
            entries += 1;
        }
        let keys = Vec::from_iter(group.replica.rows().into_iter().map(|(key, _)| key));
        assert_eq!(keys, [key::erased(ANN)], "with a purge after entry {purge_after}");
        purge_after += 1;
        if purge_after == entries {
            break;
        }
    }
}
