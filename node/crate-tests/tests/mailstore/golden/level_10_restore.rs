//! The script of level 10 for restores.

use mail_model::{EmailId, MailboxId, SpecialUse, SystemFlags, ThreadId};
use mailstore::command::{
    AssignSpecialUse, EraseAccount, RestoreMailbox, RestoreMessages, RestoredFolderOptions, RestoredItem, Retaining,
    Sweep,
};
use mailstore::limits::{MESSAGES_PER_APPEND, TOMBSTONE_TTL_MS};
use mailstore::testing::{ANN, DATE, flags, name, uid};
use mailstore::{LimitKind, Rejection, RestoreStep, Snapshot};

use super::Script;
use super::builders::{INBOX, append, copy, create, delete, ensure, expunge, item, move_to, rename, stored};
use super::log::Machine::Mail;
use super::recorder::Recorder;

pub(super) const SCRIPTS: &[Script] = &[("level-10/mail-restore", Mail, restore)];

fn mailbox(text: &str, beside: Option<(u8, u64, bool)>) -> RestoreMailbox {
    RestoreMailbox {
        account: ANN,
        name: name(text),
        subscribes: beside.is_none(),
        restored_folder: beside.map(|(of, kept_ms, is_shown)| RestoredFolderOptions {
            snapshot: Snapshot([of; 16]),
            lifetime_ms: kept_ms,
            is_visible: is_shown,
        }),
    }
}

/// Builds restore step number `step`, which follows step `step - 1`.
fn messages(mailbox: MailboxId, step: u8, body: u64, count: usize) -> RestoreMessages {
    let restored_item = RestoredItem {
        source: stored(body),
        prefix: b"Return-Path: <>\r\n".to_vec(),
        flags: flags(SystemFlags::DELETED, &["red"]),
        date: DATE,
        email: EmailId([step; 16]),
        thread: ThreadId([7; 16]),
        downgraded_size: None,
        snooze: None,
    };
    RestoreMessages {
        account: ANN,
        mailbox,
        previous_step: (step > 1).then_some(RestoreStep([step - 1; 16])),
        step: RestoreStep([step; 16]),
        messages: vec![restored_item; count],
    }
}

fn restore(log: &mut Recorder) {
    let account = ANN;
    log.expect_ok(ensure(ANN, Some(5_000)));
    let body = log.message(INBOX, "one");

    log.describe("in place a mailbox is made and subscribed, and each step takes effect once");
    let regular_mailbox = log.expect_ok(mailbox("a/b", None));
    assert_eq!(log.expect_ok(mailbox("a/b", None)), regular_mailbox);
    log.expect_ok(messages(regular_mailbox, 1, body, 1));
    log.expect_ok(messages(regular_mailbox, 1, body, 1));
    log.expect_rejected(Rejection::OtherRestore, messages(regular_mailbox, 3, body, 1));
    log.expect_rejected(Rejection::BodyGone, messages(regular_mailbox, 2, 999, 1));
    let too_many = messages(regular_mailbox, 2, body, MESSAGES_PER_APPEND + 1);
    log.expect_rejected(Rejection::Limit(LimitKind::Messages), too_many);

    log.describe("a restored top is for one state, and no quota counts what lies below it");
    log.expect_rejected(Rejection::MailboxExists, mailbox("a/c", Some((1, 1_000, false))));
    log.expect_rejected(Rejection::Malformed, mailbox("R", Some((1, 1_000, false))));
    let large = log.expect_ok(mailbox("R/x/y", Some((1, 1_000, false))));
    let small = log.expect_ok(mailbox("R/z", Some((1, 2_000, true))));
    log.expect_rejected(Rejection::MailboxExists, mailbox("R/z", Some((2, 1_000, false))));
    log.expect_ok(messages(large, 2, body, MESSAGES_PER_APPEND));
    log.expect_ok(messages(small, 3, body, 4));
    log.expect_ok(append(INBOX, 1, vec![item(stored(body))]));

    log.describe("nothing else gets in, and undelete keeps nothing that leaves");
    log.expect_rejected(
        Rejection::RestoredMailbox,
        copy(INBOX, [uid(1)].into_iter().collect(), small),
    );
    log.expect_rejected(Rejection::RestoredMailbox, create("R/new"));
    log.expect_rejected(Rejection::RestoredMailbox, create("R"));
    log.expect_rejected(Rejection::RestoredMailbox, rename("a", "R/z/a"));
    log.expect_rejected(Rejection::RestoredMailbox, mailbox("R/z", None));
    let junk = AssignSpecialUse {
        account,
        special_use: SpecialUse::Junk,
        mailbox: Some(name("R/z")),
    };
    log.expect_rejected(Rejection::RestoredMailbox, junk);
    log.expect_ok(move_to(small, [uid(1)].into_iter().collect(), INBOX));
    log.expect_ok(Retaining(expunge(small, [uid(2)].into_iter().collect())));
    log.expect_ok(mailbox("R/empty", Some((1, 0, false))));
    log.expect_ok(Retaining(delete("R/empty")));

    log.describe("what is renamed stays, and sweeps delete the rest one mailbox at a time");
    log.expect_ok(rename("R/z", "z"));
    log.expect_ok(mailbox("S/a", Some((2, 1_000, false))));
    log.expect_ok(rename("S", "kept"));
    log.wait(1_000);
    while log.expect_ok(Sweep).has_more {}
    log.wait(1_000);
    while log.expect_ok(Sweep).has_more {}
    log.expect_ok(create("R"));

    log.describe("the due row of an erased account ends with nothing");
    log.expect_ok(mailbox("T/a", Some((3, 1_000, false))));
    while !log.expect_ok(EraseAccount { account, rows: 100 }) {}
    log.wait(TOMBSTONE_TTL_MS);
    while log.expect_ok(Sweep).has_more {}
    assert!(log.live_blobs(1).is_empty());
}
