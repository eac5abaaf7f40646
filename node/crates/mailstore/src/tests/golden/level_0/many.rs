//! Count limits: messages, keywords, mailboxes, subscriptions. Entries are applied in batches where only their number matters.

use mail_model::{MailboxId, SystemFlags};

use super::builders::{
    ARCHIVE, INBOX, SENT, TRASH, append, copy, create, delete, ensure, expunge, item, move_to, quit, rename, set,
    store, stored, subscribe,
};
use crate::command::{EraseAccount, StoreFlags, StoreMode, Sweep};
use crate::limits::{
    ERASED_ROWS, KEPT_BODY_MS, KEYWORDS_PER_MAILBOX, KEYWORDS_PER_MESSAGE, MAILBOXES_MAX, MESSAGES_PER_COMMAND,
    MESSAGES_PER_COPY, SUBSCRIPTIONS_MAX,
};
use crate::rejection::{LimitKind, Rejection};
use crate::testing::{ANN, uid};
use crate::tests::golden::recorder::{EncodedCommand, Recorder};
use crate::uid_set::UidSet;

/// The UIDs from `from` to `to`.
fn range(from: usize, to: usize) -> UidSet {
    let uid = |number: usize| uid(u32::try_from(number).expect("a UID"));
    UidSet::of_ranges([(uid(from), uid(to))])
}

pub(super) fn messages(log: &mut Recorder) {
    log.about("a thousand and one messages");
    log.done(ensure(ANN, None));
    let body = log.message(INBOX, "one of many");
    let uid_validity = log.done(append(INBOX, 1, vec![item(stored(body)); 9])).uid_validity;
    log.apply_batch(vec![EncodedCommand::mail(copy(INBOX, range(1, 10), ARCHIVE)); 100]);
    log.done(copy(INBOX, set(&[1]), ARCHIVE));
    log.about("so many messages are changed by one command and no more");
    let many = Rejection::Limit(LimitKind::Messages);
    let most = MESSAGES_PER_COMMAND;
    let flag = |uids| StoreFlags {
        uids,
        ..store(ARCHIVE, &[], StoreMode::Add, SystemFlags::DELETED, &[])
    };
    log.refused(many, flag(range(1, most + 1)));
    log.done(flag(range(1, most)));
    log.refused(many, expunge(ARCHIVE, range(1, most + 1)));
    log.refused(many, move_to(ARCHIVE, range(1, most + 1), SENT));
    log.done(move_to(ARCHIVE, range(1, most), SENT));
    log.done(expunge(SENT, range(1, most)));
    log.about("a sweep does so much at a time");
    log.wait(KEPT_BODY_MS);
    while log.done(Sweep).more {}
    log.about("so many messages are copied by one command and no more");
    let doubled = EncodedCommand::mail(copy(INBOX, range(1, MESSAGES_PER_COPY), INBOX));
    log.apply_batch(vec![doubled; 10]);
    log.done(copy(INBOX, range(1, MESSAGES_PER_COPY), TRASH));
    log.refused(many, copy(INBOX, range(1, MESSAGES_PER_COPY + 1), TRASH));
    log.refused(many, quit(INBOX, uid_validity, range(1, MESSAGES_PER_COPY + 1), 1));
    log.refused(many, rename("INBOX", "Old"));
    log.about("the rows of a large mailbox go step by step");
    log.done(delete("Trash"));
    log.done(Sweep);
    log.apply_batch(vec![EncodedCommand::mail(Sweep); 30]);
    assert!(!log.done(Sweep).more);
    log.about("all of INBOX is moved at once");
    log.done(quit(
        INBOX,
        uid_validity,
        range(MESSAGES_PER_COPY + 1, 2 * MESSAGES_PER_COPY),
        1,
    ));
    log.done(rename("INBOX", "Old"));
    log.about("the rows of a large account go step by step");
    let account = ANN;
    for rows in [ERASED_ROWS, ERASED_ROWS + 1] {
        assert!(!log.done(EraseAccount { account, rows }));
    }
    let rows = ERASED_ROWS;
    log.apply_batch(vec![EncodedCommand::mail(EraseAccount { account, rows }); 100]);
    assert!(log.done(EraseAccount { account, rows }));
}

pub(super) fn names(log: &mut Recorder) {
    log.about("the keywords of a mailbox have a bound");
    log.done(ensure(ANN, None));
    let body = log.message(INBOX, "with keywords");
    let words: Vec<String> = (0..=KEYWORDS_PER_MAILBOX).map(|word| format!("w{word}")).collect();
    let words: Vec<&str> = words.iter().map(String::as_str).collect();
    let flag = |mailbox, words: &[&str]| store(mailbox, &[1], StoreMode::Replace, SystemFlags::NONE, words);
    let (all, one_more) = words.split_at(KEYWORDS_PER_MAILBOX);
    for some in all.chunks(KEYWORDS_PER_MESSAGE) {
        log.done(flag(INBOX, some));
    }
    let too_many = Rejection::Limit(LimitKind::KeywordsOfMailbox);
    log.refused(too_many, flag(INBOX, one_more));
    log.about("a message leaves behind the keywords for which a mailbox has no room");
    log.done(append(SENT, 1, vec![item(stored(body))]));
    log.done(flag(SENT, &[one_more[0], "w7"]));
    log.done(copy(SENT, set(&[1]), INBOX));
    subscriptions(log);
    mailboxes(log);
}

fn subscriptions(log: &mut Recorder) {
    log.about("subscriptions have a bound");
    // A new account already has six subscriptions.
    let names: Vec<_> = (6..SUBSCRIPTIONS_MAX).map(|name| format!("s{name}")).collect();
    let commands: Vec<_> = names
        .iter()
        .map(|name| EncodedCommand::mail(subscribe(name, true)))
        .collect();
    commands
        .chunks(500)
        .for_each(|some| drop(log.apply_batch(some.iter().cloned())));
    log.refused(Rejection::Limit(LimitKind::Subscriptions), subscribe("one more", true));
    log.done(subscribe("s6", false));
    log.done(subscribe("one more", true));
}

fn mailboxes(log: &mut Recorder) {
    log.about("mailboxes have a bound");
    let deep = |number: usize| format!("m{number}{}", "/x".repeat(31));
    // Six mailboxes exist already, and each command creates 32.
    let left = MAILBOXES_MAX - 6;
    let commands: Vec<_> = (0..left / 32)
        .map(|number| EncodedCommand::mail(create(&deep(number))))
        .collect();
    commands
        .chunks(50)
        .for_each(|some| drop(log.apply_batch(some.iter().cloned())));
    log.refused(Rejection::Limit(LimitKind::Mailboxes), create(&deep(1_000)));
    for number in 0..left % 32 {
        log.done(create(&format!("last{number}")));
    }
    log.refused(Rejection::Limit(LimitKind::Mailboxes), create("one more"));
    log.done(delete("last0"));
    let made: MailboxId = log.done(create("one more"));
    log.refused(Rejection::Limit(LimitKind::Mailboxes), rename("INBOX", "Old"));
    log.done(rename("m7", "n7"));
    log.message(made, "the last one");
}
