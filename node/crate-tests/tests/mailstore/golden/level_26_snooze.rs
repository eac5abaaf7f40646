//! Scripts of level 26: snoozed mail, and muted threads.

use mail_model::{EmailId, MailboxId, Rights, SystemFlags, ThreadId};
use mailstore::command::{
    AppendItem, Deliver, EraseAccount, Operation, Outcome, RecipientOutcome, RestoreMessages, RestoredItem, Retaining,
    StartChangeLog, StoreMode, Sweep,
};
use mailstore::limits::{MESSAGES_PER_APPEND, SNOOZE_RETRY_MS, SNOOZED_PER_ACCOUNT};
use mailstore::record::Snooze;
use mailstore::testing::{ANN, ARCHIVE, DATE, TRASH, flags, uid};
use mailstore::{Rejection, RestoreStep};

use super::Script;
use super::builders::{INBOX, append, copy, create, delete, ensure, id, inline, item, rename, store, stored};
use super::log::Machine::Mail;
use super::recorder::{EncodedCommand, Recorder};
use crate::objects::builders::{SNOOZED, change, clear_snooze, create_snoozed, file, filter_into, mute, reply, snooze};
use crate::sharing::{acting, bob_with};

pub(super) const SCRIPTS: &[Script] = &[
    ("level-26/mail-snoozes", Mail, snoozes),
    ("level-26/mail-many-snoozes", Mail, many_snoozes),
    ("level-26/mail-mutes", Mail, mutes),
];

const HOUR_MS: u64 = 3_600_000;
const ERASE: EraseAccount = EraseAccount {
    account: ANN,
    rows: 1_000,
};

fn start(log: &mut Recorder) {
    log.expect_ok(ensure(ANN, None));
    log.expect_ok(StartChangeLog { account: ANN });
    assert_eq!(log.operate(create_snoozed()), Outcome::Mailbox(SNOOZED));
}

fn receive_with(log: &mut Recorder, topic: &str, adjust: impl FnOnce(&mut Deliver)) -> (MailboxId, EmailId) {
    let mut command = reply(log.last_index(), topic);
    adjust(&mut command);
    match log.expect_ok_with_blob(command).outcomes.remove(0) {
        RecipientOutcome::Stored { mailbox, email, .. } => (mailbox, email),
        other => panic!("{other:?}"),
    }
}

fn receive(log: &mut Recorder, topic: &str) -> (MailboxId, EmailId) {
    receive_with(log, topic, |_| {})
}

/// Receives a message, and snoozes it for an hour.
fn snoozed(log: &mut Recorder, topic: &str, target: Option<MailboxId>) -> EmailId {
    let (_, email) = receive(log, topic);
    log.operate(snooze(email, SNOOZED, log.now_ms() + HOUR_MS, target));
    email
}

fn snoozes(log: &mut Recorder) {
    start(log);
    let gone = log.expect_ok(create("gone"));
    let first = snoozed(log, "a", None);
    log.expect_rejected_operation(Rejection::NotInSnoozed, snooze(first, ARCHIVE, 0, None));
    log.expect_rejected_operation(Rejection::BadSnoozeTarget, snooze(first, SNOOZED, 0, Some(TRASH)));

    log.describe("a sweep wakes what has not been moved, cleared or marked as deleted");
    let [moved, cleared, _] = ["b", "c", "d"].map(|topic| snoozed(log, topic, None));
    snoozed(log, "e", Some(gone));
    log.expect_ok(copy(SNOOZED, [uid(1)].into_iter().collect(), INBOX));
    log.expect_ok(store(SNOOZED, &[1], StoreMode::Add, SystemFlags::SEEN, &["red"]));
    log.expect_ok(store(SNOOZED, &[4], StoreMode::Add, SystemFlags::DELETED, &[]));
    log.operate(file(moved, &[ARCHIVE]));
    log.operate(clear_snooze(cleared));
    log.expect_ok(delete("gone"));
    log.wait(HOUR_MS);
    assert_eq!(log.expect_ok(Sweep).woken, Some(2));
    log.expect_ok(store(SNOOZED, &[4], StoreMode::Remove, SystemFlags::DELETED, &[]));
    log.wait(SNOOZE_RETRY_MS);
    assert_eq!(log.expect_ok(Sweep).woken, Some(1));

    log.describe("a copy keeps the time of waking, and a reply wakes its thread");
    log.operate(file(first, &[ARCHIVE]));
    log.operate(file(first, &[ARCHIVE, SNOOZED]));
    snoozed(log, "f", Some(ARCHIVE));
    receive_with(log, "f", |command| filter_into(command, Some("Sent")));
    receive(log, "f");

    log.describe("a reader needs rights on the whole account");
    for rights in [Rights::PRESET_READ, Rights::PRESET_WRITE] {
        let operation = snooze(first, SNOOZED, log.now_ms() + HOUR_MS, None);
        log.apply(EncodedCommand::mail(acting(&bob_with(rights), change([operation]))));
    }

    log.describe("a mailbox that is moved into Trash or deleted wakes its mail");
    log.expect_ok(rename("Snoozed", "Trash/Snoozed"));
    log.expect_ok(rename("Trash/Snoozed", "Snoozed"));
    snoozed(log, "g", None);
    log.expect_ok(Retaining(delete("Snoozed")));

    log.describe("an account is erased while a message waits");
    let Outcome::Mailbox(second) = log.operate(create_snoozed()) else {
        panic!("no mailbox")
    };
    log.operate(snooze(first, second, log.now_ms() + HOUR_MS, None));
    assert!(log.expect_ok(ERASE));
}

fn many_snoozes(log: &mut Recorder) {
    start(log);
    let (_, email) = receive(log, "a");
    let body = log.last_index();
    let restored = |number: u64| RestoredItem {
        source: stored(body),
        prefix: Vec::new(),
        flags: SystemFlags::SEEN.into(),
        date: DATE,
        email: EmailId(id(number)),
        thread: ThreadId::default(),
        downgraded_size: None,
        snooze: Some(Snooze {
            until: 2_000_000_000,
            target: INBOX,
            has_woken: false,
        }),
    };
    log.describe("a restore snoozes up to the limit");
    let items = Vec::from_iter((0..=u64::from(SNOOZED_PER_ACCOUNT)).map(restored));
    let mut previous_step = None;
    for (number, messages) in (0..).zip(items.chunks(MESSAGES_PER_APPEND)) {
        let step = RestoreStep(id(number));
        log.expect_ok(RestoreMessages {
            account: ANN,
            mailbox: SNOOZED,
            previous_step: previous_step.replace(step),
            step,
            messages: messages.to_vec(),
        });
    }
    log.expect_rejected_operation(Rejection::TooManySnoozed, snooze(email, SNOOZED, 0, None));
}

fn mutes(log: &mut Recorder) {
    start(log);
    let (_, email) = receive(log, "a");
    log.operate(mute(email));
    assert_eq!(receive(log, "a").0, ARCHIVE);
    receive_with(log, "a", |command| command.recipients[0].is_junk = true);
    receive_with(log, "a", |command| filter_into(command, None));
    receive_with(log, "a", |command| filter_into(command, Some("INBOX")));

    log.describe("a missing Archive is created");
    log.expect_ok(delete("Archive"));
    assert_ne!(receive(log, "a").0, INBOX);

    log.describe("the rows follow the flags and the message");
    for mode in [StoreMode::Add, StoreMode::Remove] {
        log.expect_ok(store(INBOX, &[1], mode, SystemFlags::DELETED, &[]));
    }
    log.operate(file(email, &[SNOOZED, TRASH]));
    log.expect_ok(Retaining(delete("Snoozed")));
    log.operate(Operation::DestroyEmail(email));
    let (mailbox, email) = receive(log, "a");
    assert_eq!(mailbox, INBOX);

    log.describe("a reader who may not remove mail from INBOX cannot add the keyword");
    let may_write = bob_with(Rights::PRESET_READ | Rights::WRITE | Rights::INSERT);
    log.apply(EncodedCommand::mail(acting(&may_write, change([mute(email)]))));
    let muting = store(INBOX, &[3], StoreMode::Add, SystemFlags::NONE, &["red", "$muted"]);
    log.apply(EncodedCommand::mail(acting(&may_write, muting)));
    let forged = AppendItem {
        flags: flags(SystemFlags::NONE, &["$muted"]),
        thread_keys: reply(0, "a").thread_keys,
        ..item(inline("text"))
    };
    log.apply(EncodedCommand::mail(acting(&may_write, append(TRASH, 1_000, vec![forged]))).with_blob());
    let (mailbox, email) = receive(log, "a");
    assert_eq!(mailbox, INBOX);
    log.operate(mute(email));
    assert!(log.expect_ok(ERASE));
}
