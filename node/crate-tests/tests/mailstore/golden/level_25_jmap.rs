//! The scripts of level 25 for share notifications, and for mail that a person sends from another account.

use std::collections::BTreeSet;

use mail_model::{AccountId, Rights, SendRight};
use mailstore::command::{Acting, AnyCommand, ChangeShareNotifications, ObjectsChanged, Operation, SubmissionStep};
use mailstore::limits::COLLECTION_NAME_BYTES_MAX;
use mailstore::record::{ShareNotification, ShareNotificationIds, SubmissionDelegate};
use mailstore::testing::{ANN, BOB, DRAFTS};
use mailstore::{Actor, Rejection, codec};

use super::Script;
use super::log::Machine::Mail;
use super::recorder::{EncodedCommand, Recorder};
use crate::objects::builders::{change, submission_id, submit};

pub(super) const SCRIPTS: &[Script] = &[
    ("level-25/mail-share-notifications", Mail, notifications),
    ("level-25/mail-delegated-submissions", Mail, delegated_submissions),
];

fn add(name: &str) -> ChangeShareNotifications {
    let notification = ShareNotification {
        created_ms: 1_000,
        changed_by: Some(BOB),
        owner: BOB,
        collection: DRAFTS.into(),
        name: name.to_owned(),
        old_rights: Rights::NONE,
        new_rights: Rights::PRESET_READ,
    };
    ChangeShareNotifications {
        account: ANN,
        condition: None,
        removed: BTreeSet::new(),
        added: Some(notification),
    }
}

fn notifications(log: &mut Recorder) {
    log.expect_rejected(Rejection::NoSuchAccount, add("Drafts"));
    log.start_with_email(&[DRAFTS]);
    log.expect_rejected(Rejection::Malformed, add(&"x".repeat(COLLECTION_NAME_BYTES_MAX + 1)));
    let (_, first) = log.expect_ok(add("Drafts"));
    log.describe("the oldest notification makes room");
    let mut ids = first;
    for _ in 0..u64::BITS {
        ids = log.expect_ok(add("Drafts")).1;
    }
    assert!(!ids.contains(1) && ids.contains(2));
    let remove = |condition: ShareNotificationIds| ChangeShareNotifications {
        account: ANN,
        condition: Some(condition),
        removed: [1, 2, 99].into(),
        added: None,
    };
    log.expect_rejected(Rejection::StateMismatch, remove(first));
    assert_eq!(log.expect_ok(remove(ids)).1.ascending().next(), Some(3));
}

/// The rejection of an operation that `person` sends to Ann's account, if there is one.
fn rejection_for(
    log: &mut Recorder,
    (person, rights, send): (AccountId, Rights, SendRight),
    operation: Operation,
) -> Option<Rejection> {
    let acting = Acting {
        account: ANN,
        actor: Actor {
            rights,
            send,
            ..Actor::stranger(person)
        },
        command: codec::encode(&AnyCommand::from(change([operation]))),
    };
    let changed: ObjectsChanged = log.answer(EncodedCommand::mail(AnyCommand::Acting(acting))).unwrap();
    changed.into_outcome().err().and_then(|error| error.rejection())
}

fn delegated_submissions(log: &mut Recorder) {
    const FORBIDDEN: Option<Rejection> = Some(Rejection::Forbidden);
    let (email, later_ms) = (log.start_with_email(&[DRAFTS]), log.now_ms() + 3_600_000);
    let (id, colleague) = (submission_id(1, 0), AccountId(BOB.0 + 100));
    let submit_for = |account: Option<AccountId>| {
        let mut operation = submit(id, email, Some(later_ms));
        if let Operation::Submit(new) = &mut operation {
            new.request.delegate = account.map(|account| SubmissionDelegate {
                account,
                password_version: 7,
            });
        }
        operation
    };
    let bob = (BOB, Rights::PRESET_READ, SendRight::OnBehalf);
    log.describe("a delegate needs to read the whole account, needs a right to send, and cannot name another person");
    for (actor, named) in [
        ((BOB, Rights::ALL, SendRight::None), Some(BOB)),
        ((BOB, Rights::NONE, SendRight::As), Some(BOB)),
        (bob, Some(colleague)),
        (bob, None),
    ] {
        assert_eq!(rejection_for(log, actor, submit_for(named)), FORBIDDEN);
    }
    assert_eq!(rejection_for(log, bob, submit_for(Some(BOB))), None);
    log.describe("only the delegate or a manager cancels it, and neither releases it");
    let advance = |step| Operation::AdvanceSubmission(id, step);
    let [writer, manager] = [Rights::PRESET_WRITE, Rights::ALL].map(|rights| (colleague, rights, SendRight::As));
    assert_eq!(rejection_for(log, writer, advance(SubmissionStep::Cancel)), FORBIDDEN);
    assert_eq!(rejection_for(log, bob, advance(SubmissionStep::Release(7))), FORBIDDEN);
    assert_eq!(rejection_for(log, manager, advance(SubmissionStep::Cancel)), None);
    assert_eq!(rejection_for(log, bob, advance(SubmissionStep::Hide)), None);
}
