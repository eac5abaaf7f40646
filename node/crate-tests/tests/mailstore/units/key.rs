//! Tests of the module `mailstore::key`.

use mail_model::{AccountId, LogIndex, MailboxId, ModSeq, Uid};
use mailstore::key::{
    account, account_of, account_ranges, after_account, body, change, change_of, due, due_by, hot, hot_rows_between,
    index_of, mailbox, mailbox_of, subscription, uid_of,
};
use replication::KeyRange;

const ANN: AccountId = AccountId(7);
const MAILBOX: MailboxId = MailboxId(3);

#[test]
fn key_parts_round_trip() {
    let uid = Uid::new(9).unwrap();
    assert_eq!(uid_of(&hot(ANN, MAILBOX, uid)), Some(uid));
    assert_eq!(change_of(&change(ANN, MAILBOX, ModSeq(5), uid)), Some((ModSeq(5), uid)));
    assert_eq!(index_of(&body(LogIndex(12))), Some(LogIndex(12)));
    let account = account(ANN);
    assert_eq!((account_of(&account), mailbox_of(&account)), (Some(ANN), None));
    assert_eq!(mailbox_of(&mailbox(ANN, MAILBOX)), Some(MAILBOX));
    assert_eq!(after_account(&subscription(ANN, "a/b")), b"a/b");
}

#[test]
fn key_ranges_contain_only_their_own_rows() {
    let uid = |uid| Uid::new(uid).unwrap();
    let contains = |range: &KeyRange, key: &Vec<u8>| *key >= range.from && range.to.as_ref().is_none_or(|to| key < to);
    let range = hot_rows_between(ANN, MAILBOX, 2, 3);
    assert!(!contains(&range, &hot(ANN, MAILBOX, uid(1))));
    assert!(contains(&range, &hot(ANN, MAILBOX, uid(2))) && contains(&range, &hot(ANN, MAILBOX, uid(3))));
    assert!(!contains(&range, &hot(ANN, MAILBOX, uid(4))) && !contains(&range, &hot(ANN, MailboxId(4), uid(2))));
    let last = hot_rows_between(ANN, MAILBOX, 5, u32::MAX);
    assert!(contains(&last, &hot(ANN, MAILBOX, Uid::MAX)) && !contains(&last, &hot(ANN, MailboxId(4), Uid::MIN)));
    assert!(contains(&due_by(8), &due(8, b"x")) && !contains(&due_by(8), &due(9, b"")));
}

#[test]
fn account_tables_are_listed_in_key_order() {
    let ranges: Vec<_> = account_ranges(ANN).collect();
    assert!(ranges.is_sorted_by(|one, next| one.to.as_ref().is_some_and(|to| *to <= next.from)));
}
