//! The scripts of level 3 for mail groups.

use mail_model::SpecialUse::{Archive, Drafts, Sent, Trash};
use mail_model::{MailboxId, SystemFlags};
use mailstore::command::{AssignSpecialUse, CopyStep, CreateWithUses, EraseAccount, SetQuota, StoreMode, Sweep};
use mailstore::limits::{ERASE_BATCH_ROWS, EXPUNGED_BODY_RETENTION_MS, MESSAGES_PER_ACCOUNT, MESSAGES_PER_MAILBOX};
use mailstore::record::Amount;
use mailstore::testing::{ANN, ARCHIVE, TRASH, name, uid};
use mailstore::{LimitKind, Rejection, UidSet};
use replication::PIECE_BYTES;

use crate::golden::Script;
use crate::golden::level_0::builders::{
    INBOX, append, copy, create, delete, deliver, ensure, expunge, inline, item, move_to, rename, store, stored,
    subscribe, to,
};
use crate::golden::log::Machine::Mail;
use crate::golden::recorder::Recorder;

pub(super) const SCRIPTS: &[Script] = &[
    ("level-3/mail-special-uses", Mail, special_uses),
    ("level-3/mail-room", Mail, quota_limits),
    ("level-3/mail-kept", Mail, kept),
];

pub(in crate::golden) fn between(first: u32, last: u32) -> UidSet {
    UidSet::from_ranges([(uid(first), uid(last))])
}

pub(in crate::golden) fn quota(bytes: u64) -> SetQuota {
    SetQuota {
        account: ANN,
        quota_bytes: Some(bytes),
    }
}

pub(in crate::golden) fn fill(log: &mut Recorder, count: usize, bytes: usize) {
    let body = log.message(INBOX, &"x".repeat(bytes));
    log.expect_ok(append(INBOX, body, vec![item(stored(body)); count - 1]));
}

pub(in crate::golden) fn remove(log: &mut Recorder, mailbox: MailboxId, first: u32, last: u32) {
    let numbers: Vec<_> = (first..=last).collect();
    log.expect_ok(store(mailbox, &numbers, StoreMode::Add, SystemFlags::DELETED, &[]));
    log.expect_ok(expunge(mailbox, between(first, last)));
}

fn special_uses(log: &mut Recorder) {
    let choose = |special, text: Option<&str>| AssignSpecialUse {
        account: ANN,
        special_use: special,
        mailbox: text.map(name),
    };
    let create_for = |text| CreateWithUses {
        create: create(text),
        uses: [Sent, Drafts].into(),
    };
    log.expect_ok(ensure(ANN, None));
    log.describe("the last choice holds");
    log.expect_ok(create_for("a/b"));
    log.expect_ok(choose(Sent, Some("INBOX")));
    log.expect_ok(choose(Sent, None));
    log.expect_ok(choose(Trash, Some("a")));
    log.describe("some mailboxes cannot be chosen");
    log.expect_rejected(Rejection::MailboxExists, create_for("a/b"));
    for text in ["a/c", "Trash/c", "Корзина/c", "INBOX/Deleted Items/c"] {
        log.expect_rejected(Rejection::UnfitForUse, create_for(text));
    }
    log.expect_rejected(Rejection::UnfitForUse, choose(Trash, Some("INBOX")));
    log.expect_rejected(Rejection::NoSuchMailbox, choose(Archive, Some("c")));
    log.expect_ok(delete("a"));
    log.expect_rejected(Rejection::NotSelectable, choose(Archive, Some("a")));
    log.describe("subscriptions follow a rename, and the use of the old name does not");
    for text in ["a", "a/b", "a/none", "ab", "c/b"] {
        log.expect_ok(subscribe(text, true));
    }
    for (from, to) in [("a", "c"), ("Archive", "Trash/Archive"), ("INBOX", "old")] {
        log.expect_ok(rename(from, to));
    }
}

fn quota_limits(log: &mut Recorder) {
    let step = |to, messages, only_to_delete| CopyStep {
        copy: copy(INBOX, between(1, 1), to),
        later_steps: Amount { messages, bytes: 0 },
        only_to_delete,
    };
    log.expect_ok(ensure(ANN, None));
    fill(log, 4, 10);
    log.describe("the steps that follow have to fit too");
    log.expect_rejected(
        Rejection::Limit(LimitKind::MessagesOfMailbox),
        step(ARCHIVE, MESSAGES_PER_MAILBOX, false),
    );
    log.expect_rejected(
        Rejection::Limit(LimitKind::MessagesOfAccount),
        step(TRASH, MESSAGES_PER_ACCOUNT, false),
    );
    log.expect_rejected(
        Rejection::Limit(LimitKind::MessagesOfAccount),
        step(TRASH, u64::MAX, false),
    );
    log.expect_ok(step(ARCHIVE, MESSAGES_PER_MAILBOX - 1, false));
    log.describe("on full shelves only Trash takes copies");
    log.expect_rejected(Rejection::OverQuota, step(ARCHIVE, 0, true));
    log.expect_ok(step(TRASH, 0, true));
    log.describe("six tiny messages fill a quota of 6 KiB");
    log.expect_ok(quota(6 << 10));
    log.expect_rejected_with_blob(Rejection::OverQuota, append(TRASH, 1, vec![item(inline("x"))]));
    log.expect_ok_with_blob(deliver(1, inline("x"), vec![to(ANN, None)]));
    log.describe("the overdraft has a bound, and only deleting pays it back");
    log.expect_ok(copy(INBOX, between(1, 4), TRASH));
    log.expect_ok(copy(INBOX, between(1, 4), TRASH));
    log.expect_ok(step(TRASH, 0, false));
    log.expect_ok(move_to(TRASH, between(1, 5), ARCHIVE));
    log.expect_rejected(Rejection::OverQuota, step(TRASH, 0, false));
    remove(log, INBOX, 4, 4);
    log.expect_ok(step(TRASH, 0, false));
    log.expect_ok(delete("Archive"));
}

pub(in crate::golden) fn kept(log: &mut Recorder) {
    log.expect_ok(ensure(ANN, None));
    fill(log, 1_400, 1);
    fill(log, 300, PIECE_BYTES);
    log.expect_ok(quota(1));
    remove(log, INBOX, 1, 1_000);
    remove(log, INBOX, 1_001, 1_400);
    log.describe("an entry gives up a bounded number of old bodies, and then its own");
    remove(log, INBOX, 1_401, 1_690);
    log.describe("moved messages count, and the oldest go first");
    log.expect_ok(move_to(INBOX, between(1_691, 1_695), TRASH));
    remove(log, TRASH, 1, 2);
    log.describe("a deleted mailbox, the sweep and erasing give the allowance back");
    log.expect_ok(delete("Trash"));
    log.wait(EXPUNGED_BODY_RETENTION_MS);
    remove(log, INBOX, 1_696, 1_700);
    while log.expect_ok(Sweep).has_more {}
    let (account, rows) = (ANN, ERASE_BATCH_ROWS);
    while !log.expect_ok(EraseAccount { account, rows }) {}
}
