//! The script of level 10 for restores.

use mail_model::{EmailId, MailboxId, SpecialUse, SystemFlags, ThreadId};

use super::Script;
use super::builders::{INBOX, append, copy, create, delete, ensure, expunge, item, move_to, rename, stored};
use super::log::Machine::Mail;
use super::recorder::Recorder;
use crate::command::{
    AssignSpecialUse, EraseAccount, RestoreMailbox, RestoreMessages, RestoredFolderOptions, RestoredItem, Retaining,
    Sweep,
};
use crate::id::{RestoreStep, Snapshot};
use crate::limits::{MESSAGES_PER_APPEND, TOMBSTONE_MS};
use crate::rejection::{LimitKind, Rejection};
use crate::testing::{ANN, DATE, flags, name, uid};

pub(super) const SCRIPTS: &[Script] = &[("level-10/mail-restore", Mail, restore)];

fn mailbox(text: &str, beside: Option<(u8, u64, bool)>) -> RestoreMailbox {
    RestoreMailbox {
        account: ANN,
        name: name(text),
        subscribes: beside.is_none(),
        beside: beside.map(|(of, kept_ms, is_shown)| RestoredFolderOptions {
            snapshot: Snapshot([of; 16]),
            lifetime_ms: kept_ms,
            is_visible: is_shown,
        }),
    }
}

/// Builds restore step number `step`, which follows step `step - 1`.
fn messages(mailbox: MailboxId, step: u8, body: u64, count: usize) -> RestoreMessages {
    let one = RestoredItem {
        source: stored(body),
        prefix: b"Return-Path: <>\r\n".to_vec(),
        flags: flags(SystemFlags::DELETED, &["red"]),
        date: DATE,
        email: EmailId([step; 16]),
        thread: ThreadId([7; 16]),
        downgraded_size: None,
    };
    RestoreMessages {
        account: ANN,
        mailbox,
        after: (step > 1).then_some(RestoreStep([step - 1; 16])),
        step: RestoreStep([step; 16]),
        messages: vec![one; count],
    }
}

fn restore(log: &mut Recorder) {
    let account = ANN;
    log.done(ensure(ANN, Some(5_000)));
    let body = log.message(INBOX, "one");

    log.about("in place a mailbox is made and subscribed, and each step takes effect once");
    let own = log.done(mailbox("a/b", None));
    assert_eq!(log.done(mailbox("a/b", None)), own);
    log.done(messages(own, 1, body, 1));
    log.done(messages(own, 1, body, 1));
    log.refused(Rejection::OtherRestore, messages(own, 3, body, 1));
    log.refused(Rejection::BodyGone, messages(own, 2, 999, 1));
    let too_many = messages(own, 2, body, MESSAGES_PER_APPEND + 1);
    log.refused(Rejection::Limit(LimitKind::Messages), too_many);

    log.about("a restored top is for one state, and no quota counts what lies below it");
    log.refused(Rejection::MailboxExists, mailbox("a/c", Some((1, 1_000, false))));
    log.refused(Rejection::Malformed, mailbox("R", Some((1, 1_000, false))));
    let large = log.done(mailbox("R/x/y", Some((1, 1_000, false))));
    let small = log.done(mailbox("R/z", Some((1, 2_000, true))));
    log.refused(Rejection::MailboxExists, mailbox("R/z", Some((2, 1_000, false))));
    log.done(messages(large, 2, body, MESSAGES_PER_APPEND));
    log.done(messages(small, 3, body, 4));
    log.done(append(INBOX, 1, vec![item(stored(body))]));

    log.about("nothing else gets in, and undelete keeps nothing that leaves");
    log.refused(
        Rejection::RestoredMailbox,
        copy(INBOX, [uid(1)].into_iter().collect(), small),
    );
    log.refused(Rejection::RestoredMailbox, create("R/new"));
    log.refused(Rejection::RestoredMailbox, create("R"));
    log.refused(Rejection::RestoredMailbox, rename("a", "R/z/a"));
    log.refused(Rejection::RestoredMailbox, mailbox("R/z", None));
    let junk = AssignSpecialUse {
        account,
        special: SpecialUse::Junk,
        mailbox: Some(name("R/z")),
    };
    log.refused(Rejection::RestoredMailbox, junk);
    log.done(move_to(small, [uid(1)].into_iter().collect(), INBOX));
    log.done(Retaining(expunge(small, [uid(2)].into_iter().collect())));
    log.done(mailbox("R/empty", Some((1, 0, false))));
    log.done(Retaining(delete("R/empty")));

    log.about("what is renamed stays, and sweeps delete the rest one mailbox at a time");
    log.done(rename("R/z", "z"));
    log.done(mailbox("S/a", Some((2, 1_000, false))));
    log.done(rename("S", "kept"));
    log.wait(1_000);
    while log.done(Sweep).more {}
    log.wait(1_000);
    while log.done(Sweep).more {}
    log.done(create("R"));

    log.about("the due row of an erased account ends with nothing");
    log.done(mailbox("T/a", Some((3, 1_000, false))));
    while !log.done(EraseAccount { account, rows: 100 }) {}
    log.wait(TOMBSTONE_MS);
    while log.done(Sweep).more {}
    assert_eq!(log.live_blobs(1), []);
}
