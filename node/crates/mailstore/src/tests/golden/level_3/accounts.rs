//! The scripts of level 3 for mail groups.

use mail_model::SpecialUse::{Archive, Drafts, Sent, Trash};
use mail_model::{MailboxId, SystemFlags};
use replication::PIECE_BYTES;

use crate::command::{AssignSpecialUse, CopyStep, CreateWithUses, EraseAccount, SetQuota, StoreMode, Sweep};
use crate::limits::{ERASED_ROWS, KEPT_BODY_MS, MESSAGES_PER_ACCOUNT, MESSAGES_PER_MAILBOX};
use crate::record::Amount;
use crate::rejection::{LimitKind, Rejection};
use crate::testing::{ANN, ARCHIVE, TRASH, name, uid};
use crate::tests::golden::Script;
use crate::tests::golden::level_0::builders::{
    INBOX, append, copy, create, delete, deliver, ensure, expunge, inline, item, move_to, rename, store, stored,
    subscribe, to,
};
use crate::tests::golden::log::Machine::Mail;
use crate::tests::golden::recorder::Recorder;
use crate::uid_set::UidSet;

pub(super) const SCRIPTS: &[Script] = &[
    ("level-3/mail-special-uses", Mail, special_uses),
    ("level-3/mail-room", Mail, quota_limits),
    ("level-3/mail-kept", Mail, kept),
];

pub(in crate::tests::golden) fn between(first: u32, last: u32) -> UidSet {
    UidSet::of_ranges([(uid(first), uid(last))])
}

pub(in crate::tests::golden) fn quota(bytes: u64) -> SetQuota {
    SetQuota {
        account: ANN,
        quota_bytes: Some(bytes),
    }
}

pub(in crate::tests::golden) fn fill(log: &mut Recorder, count: usize, bytes: usize) {
    let body = log.message(INBOX, &"x".repeat(bytes));
    log.done(append(INBOX, body, vec![item(stored(body)); count - 1]));
}

pub(in crate::tests::golden) fn remove(log: &mut Recorder, mailbox: MailboxId, first: u32, last: u32) {
    let numbers: Vec<_> = (first..=last).collect();
    log.done(store(mailbox, &numbers, StoreMode::Add, SystemFlags::DELETED, &[]));
    log.done(expunge(mailbox, between(first, last)));
}

fn special_uses(log: &mut Recorder) {
    let choose = |special, text: Option<&str>| AssignSpecialUse {
        account: ANN,
        special,
        mailbox: text.map(name),
    };
    let create_for = |text| CreateWithUses {
        create: create(text),
        uses: [Sent, Drafts].into(),
    };
    log.done(ensure(ANN, None));
    log.about("the last choice holds");
    log.done(create_for("a/b"));
    log.done(choose(Sent, Some("INBOX")));
    log.done(choose(Sent, None));
    log.done(choose(Trash, Some("a")));
    log.about("some mailboxes cannot be chosen");
    log.refused(Rejection::MailboxExists, create_for("a/b"));
    for text in ["a/c", "Trash/c", "Корзина/c", "INBOX/Deleted Items/c"] {
        log.refused(Rejection::UnfitForUse, create_for(text));
    }
    log.refused(Rejection::UnfitForUse, choose(Trash, Some("INBOX")));
    log.refused(Rejection::NoSuchMailbox, choose(Archive, Some("c")));
    log.done(delete("a"));
    log.refused(Rejection::NotSelectable, choose(Archive, Some("a")));
    log.about("subscriptions follow a rename, and the use of the old name does not");
    for text in ["a", "a/b", "a/none", "ab", "c/b"] {
        log.done(subscribe(text, true));
    }
    for (from, to) in [("a", "c"), ("Archive", "Trash/Archive"), ("INBOX", "old")] {
        log.done(rename(from, to));
    }
}

fn quota_limits(log: &mut Recorder) {
    let step = |to, messages, only_to_delete| CopyStep {
        copy: copy(INBOX, between(1, 1), to),
        later_steps: Amount { messages, bytes: 0 },
        only_to_delete,
    };
    log.done(ensure(ANN, None));
    fill(log, 4, 10);
    log.about("the steps that follow have to fit too");
    log.refused(
        Rejection::Limit(LimitKind::MessagesOfMailbox),
        step(ARCHIVE, MESSAGES_PER_MAILBOX, false),
    );
    log.refused(
        Rejection::Limit(LimitKind::MessagesOfAccount),
        step(TRASH, MESSAGES_PER_ACCOUNT, false),
    );
    log.refused(
        Rejection::Limit(LimitKind::MessagesOfAccount),
        step(TRASH, u64::MAX, false),
    );
    log.done(step(ARCHIVE, MESSAGES_PER_MAILBOX - 1, false));
    log.about("on full shelves only Trash takes copies");
    log.refused(Rejection::OverQuota, step(ARCHIVE, 0, true));
    log.done(step(TRASH, 0, true));
    log.about("six tiny messages fill a quota of 6 KiB");
    log.done(quota(6 << 10));
    log.refused_with_blob(Rejection::OverQuota, append(TRASH, 1, vec![item(inline("x"))]));
    log.done_with_blob(deliver(1, inline("x"), vec![to(ANN, None)]));
    log.about("the overdraft has a bound, and only deleting pays it back");
    log.done(copy(INBOX, between(1, 4), TRASH));
    log.done(copy(INBOX, between(1, 4), TRASH));
    log.done(step(TRASH, 0, false));
    log.done(move_to(TRASH, between(1, 5), ARCHIVE));
    log.refused(Rejection::OverQuota, step(TRASH, 0, false));
    remove(log, INBOX, 4, 4);
    log.done(step(TRASH, 0, false));
    log.done(delete("Archive"));
}

pub(in crate::tests::golden) fn kept(log: &mut Recorder) {
    log.done(ensure(ANN, None));
    fill(log, 1_400, 1);
    fill(log, 300, PIECE_BYTES);
    log.done(quota(1));
    remove(log, INBOX, 1, 1_000);
    remove(log, INBOX, 1_001, 1_400);
    log.about("an entry gives up a bounded number of old bodies, and then its own");
    remove(log, INBOX, 1_401, 1_690);
    log.about("moved messages count, and the oldest go first");
    log.done(move_to(INBOX, between(1_691, 1_695), TRASH));
    remove(log, TRASH, 1, 2);
    log.about("a deleted mailbox, the sweep and erasing give the allowance back");
    log.done(delete("Trash"));
    log.wait(KEPT_BODY_MS);
    remove(log, INBOX, 1_696, 1_700);
    while log.done(Sweep).more {}
    let (account, rows) = (ANN, ERASED_ROWS);
    while !log.done(EraseAccount { account, rows }) {}
}
