//! Count limits: messages, keywords, mailboxes, subscriptions. Entries are applied in batches where only their number matters.

use mail_model::{MailboxId, SystemFlags};
use mailstore::command::{EraseAccount, StoreFlags, StoreMode, Sweep};
use mailstore::limits::{
    ERASE_BATCH_ROWS, EXPUNGED_BODY_RETENTION_MS, KEYWORDS_PER_MAILBOX, KEYWORDS_PER_MESSAGE, MAILBOXES_MAX,
    MESSAGES_PER_COMMAND, MESSAGES_PER_COPY, SUBSCRIPTIONS_MAX,
};
use mailstore::testing::{ANN, uid};
use mailstore::{LimitKind, Rejection, UidSet};

use super::builders::{
    ARCHIVE, INBOX, SENT, TRASH, append, copy, create, delete, ensure, expunge, item, move_to, quit, rename, store,
    stored, subscribe, uid_set,
};
use crate::golden::recorder::{EncodedCommand, Recorder};

/// The UIDs from `from` to `to`.
fn range(from: usize, to: usize) -> UidSet {
    let uid = |number: usize| uid(u32::try_from(number).expect("a UID"));
    UidSet::from_ranges([(uid(from), uid(to))])
}

pub(super) fn messages(log: &mut Recorder) {
    log.describe("a thousand and one messages");
    log.expect_ok(ensure(ANN, None));
    let body = log.message(INBOX, "one of many");
    let uid_validity = log
        .expect_ok(append(INBOX, 1, vec![item(stored(body)); 9]))
        .uid_validity;
    log.apply_batch(vec![EncodedCommand::mail(copy(INBOX, range(1, 10), ARCHIVE)); 100]);
    log.expect_ok(copy(INBOX, uid_set(&[1]), ARCHIVE));
    log.describe("so many messages are changed by one command and no more");
    let too_many_messages = Rejection::Limit(LimitKind::Messages);
    let messages_max = MESSAGES_PER_COMMAND;
    let flag = |uids| StoreFlags {
        uids,
        ..store(ARCHIVE, &[], StoreMode::Add, SystemFlags::DELETED, &[])
    };
    log.expect_rejected(too_many_messages, flag(range(1, messages_max + 1)));
    log.expect_ok(flag(range(1, messages_max)));
    log.expect_rejected(too_many_messages, expunge(ARCHIVE, range(1, messages_max + 1)));
    log.expect_rejected(too_many_messages, move_to(ARCHIVE, range(1, messages_max + 1), SENT));
    log.expect_ok(move_to(ARCHIVE, range(1, messages_max), SENT));
    log.expect_ok(expunge(SENT, range(1, messages_max)));
    log.describe("a sweep does so much at a time");
    log.wait(EXPUNGED_BODY_RETENTION_MS);
    while log.expect_ok(Sweep).has_more {}
    log.describe("so many messages are copied by one command and no more");
    let doubled = EncodedCommand::mail(copy(INBOX, range(1, MESSAGES_PER_COPY), INBOX));
    log.apply_batch(vec![doubled; 10]);
    log.expect_ok(copy(INBOX, range(1, MESSAGES_PER_COPY), TRASH));
    log.expect_rejected(too_many_messages, copy(INBOX, range(1, MESSAGES_PER_COPY + 1), TRASH));
    log.expect_rejected(
        too_many_messages,
        quit(INBOX, uid_validity, range(1, MESSAGES_PER_COPY + 1), 1),
    );
    log.expect_rejected(too_many_messages, rename("INBOX", "Old"));
    log.describe("the rows of a large mailbox go step by step");
    log.expect_ok(delete("Trash"));
    log.expect_ok(Sweep);
    log.apply_batch(vec![EncodedCommand::mail(Sweep); 30]);
    assert!(!log.expect_ok(Sweep).has_more);
    log.describe("all of INBOX is moved at once");
    log.expect_ok(quit(
        INBOX,
        uid_validity,
        range(MESSAGES_PER_COPY + 1, 2 * MESSAGES_PER_COPY),
        1,
    ));
    log.expect_ok(rename("INBOX", "Old"));
    log.describe("the rows of a large account go step by step");
    let account = ANN;
    for rows in [ERASE_BATCH_ROWS, ERASE_BATCH_ROWS + 1] {
        assert!(!log.expect_ok(EraseAccount { account, rows }));
    }
    let rows = ERASE_BATCH_ROWS;
    log.apply_batch(vec![EncodedCommand::mail(EraseAccount { account, rows }); 100]);
    assert!(log.expect_ok(EraseAccount { account, rows }));
}

pub(super) fn names(log: &mut Recorder) {
    log.describe("the keywords of a mailbox have a bound");
    log.expect_ok(ensure(ANN, None));
    let body = log.message(INBOX, "with keywords");
    let keyword_names: Vec<String> = (0..=KEYWORDS_PER_MAILBOX).map(|word| format!("w{word}")).collect();
    let keyword_names: Vec<&str> = keyword_names.iter().map(String::as_str).collect();
    let flag =
        |mailbox, keyword_names: &[&str]| store(mailbox, &[1], StoreMode::Replace, SystemFlags::NONE, keyword_names);
    let (allowed_keywords, one_more) = keyword_names.split_at(KEYWORDS_PER_MAILBOX);
    for keyword_chunk in allowed_keywords.chunks(KEYWORDS_PER_MESSAGE) {
        log.expect_ok(flag(INBOX, keyword_chunk));
    }
    let too_many = Rejection::Limit(LimitKind::KeywordsOfMailbox);
    log.expect_rejected(too_many, flag(INBOX, one_more));
    log.describe("a message leaves behind the keywords for which a mailbox has no room");
    log.expect_ok(append(SENT, 1, vec![item(stored(body))]));
    log.expect_ok(flag(SENT, &[one_more[0], "w7"]));
    log.expect_ok(copy(SENT, uid_set(&[1]), INBOX));
    subscriptions(log);
    mailboxes(log);
}

fn subscriptions(log: &mut Recorder) {
    log.describe("subscriptions have a bound");
    // A new account already has six subscriptions.
    let names: Vec<_> = (6..SUBSCRIPTIONS_MAX).map(|name| format!("s{name}")).collect();
    let commands: Vec<_> = names
        .iter()
        .map(|name| EncodedCommand::mail(subscribe(name, true)))
        .collect();
    commands
        .chunks(500)
        .for_each(|some| drop(log.apply_batch(some.iter().cloned())));
    log.expect_rejected(Rejection::Limit(LimitKind::Subscriptions), subscribe("one more", true));
    log.expect_ok(subscribe("s6", false));
    log.expect_ok(subscribe("one more", true));
}

fn mailboxes(log: &mut Recorder) {
    log.describe("mailboxes have a bound");
    let deep = |number: usize| format!("m{number}{}", "/x".repeat(31));
    // Six mailboxes exist already, and each command creates 32.
    let remaining = MAILBOXES_MAX - 6;
    let commands: Vec<_> = (0..remaining / 32)
        .map(|number| EncodedCommand::mail(create(&deep(number))))
        .collect();
    commands
        .chunks(50)
        .for_each(|some| drop(log.apply_batch(some.iter().cloned())));
    log.expect_rejected(Rejection::Limit(LimitKind::Mailboxes), create(&deep(1_000)));
    for number in 0..remaining % 32 {
        log.expect_ok(create(&format!("last{number}")));
    }
    log.expect_rejected(Rejection::Limit(LimitKind::Mailboxes), create("one more"));
    log.expect_ok(delete("last0"));
    let created_id: MailboxId = log.expect_ok(create("one more"));
    log.expect_rejected(Rejection::Limit(LimitKind::Mailboxes), rename("INBOX", "Old"));
    log.expect_ok(rename("m7", "n7"));
    log.message(created_id, "the last one");
}
