//! Scripts of level 18: the change log, and operations on objects by their ids. The directory has no new command or row.

use mail_model::{EmailId, MailboxId, SpecialUse, SystemFlags};
use mailstore::command::{
    ChangeObjects, EmailUpdate, EraseAccount, MailboxSettings, Operation, Outcome, PurgeDeleted, Reopen,
    RestoreMailbox, RestoredFolderOptions, ResumeAfterRecovery, Retaining, SetQuota, StartChangeLog, StoreMode,
    SubmissionStep, Sweep,
};
use mailstore::limits::{
    BLOB_TTL_MS, LARGE_IDENTITY_BYTES_MAX, MESSAGES_PER_COMMAND, SUBMISSION_LEASE_MS, SUBMISSION_TTL_MS,
};
use mailstore::record::{DataKind, SubmissionResult};
use mailstore::state::{INBOX, TOP};
use mailstore::testing::{ANN, ARCHIVE, BOB, DRAFTS, SENT, TRASH, flags, name, uids};
use mailstore::{LimitKind, Rejection, Snapshot, UidSet};

use super::builders::{
    append, create, delete, deliver, ensure, expunge, inline, item, move_to, rename, store, stored, subscribe, to,
};
use super::log::Machine::Mail;
use super::recorder::Recorder;
use super::{Script, level_14};
use crate::objects::builders::{change, create_email, file, named, set_identity, submission_id, submit, update};

pub(super) const SCRIPTS: &[Script] = &[
    ("level-18/mail-change-log", Mail, change_log),
    ("level-18/mail-indexing", Mail, indexing),
    ("level-18/mail-objects", Mail, objects),
    ("level-18/mail-submissions", Mail, submissions),
    // Scripts have ids now.
    ("level-18/mail-scripts", Mail, level_14::scripts),
];

const START: StartChangeLog = StartChangeLog { account: ANN };
const ERASE: EraseAccount = EraseAccount {
    account: ANN,
    rows: 1_000,
};

fn uid_set(number: u32) -> UidSet {
    uids(&[number]).into_iter().collect()
}

fn reopen() -> Reopen {
    Reopen {
        skip_count: 10,
        accounts: vec![ensure(ANN, None)],
    }
}

impl Recorder {
    #[track_caller]
    pub(super) fn operate(&mut self, operation: Operation) -> Outcome {
        let outcome = self.expect_ok_with_blob(change([operation])).outcomes.remove(0);
        assert!(!matches!(outcome, Outcome::Rejected(_)), "{outcome:?}");
        outcome
    }

    #[track_caller]
    pub(super) fn expect_rejected_operation(&mut self, rejection: Rejection, operation: Operation) {
        assert_eq!(
            self.expect_ok_with_blob(change([operation])).outcomes,
            [Outcome::Rejected(rejection)]
        );
    }

    /// Creates the account with its log and one email.
    pub(super) fn start_with_email(&mut self, mailboxes: &[MailboxId]) -> EmailId {
        self.expect_ok(ensure(ANN, None));
        assert!(self.expect_ok(START));
        match self.operate(create_email(1, mailboxes)) {
            Outcome::Email(email, ..) => email,
            other => panic!("{other:?}"),
        }
    }
}

fn change_log(log: &mut Recorder) {
    log.expect_rejected(Rejection::NoSuchAccount, START);
    log.expect_ok(ensure(ANN, None));
    log.expect_ok(ensure(BOB, None));
    log.message(INBOX, "before the log");
    log.expect_rejected(Rejection::ChangesUnknown, change([]));
    log.expect_ok(START);
    log.expect_ok(START);

    log.describe("older commands are logged, but only for the account with a log");
    log.expect_ok_with_blob(deliver(1, inline("text"), vec![to(ANN, Some(1)), to(BOB, Some(1))]));
    log.expect_ok(deliver(2, stored(log.last_index()), vec![to(ANN, Some(2))]));
    log.expect_ok(store(INBOX, &[1, 2], StoreMode::Add, SystemFlags::SEEN, &["red"]));
    log.expect_ok(store(INBOX, &[1], StoreMode::Add, SystemFlags::FLAGGED, &[]));
    log.expect_ok(move_to(INBOX, uid_set(1), ARCHIVE));
    log.expect_ok(store(INBOX, &[2], StoreMode::Add, SystemFlags::DELETED, &[]));
    log.expect_ok(Retaining(expunge(INBOX, uid_set(2))));
    log.expect_ok(SetQuota {
        account: ANN,
        quota_bytes: Some(1 << 20),
    });
    log.expect_ok(rename("INBOX", "a/b"));
    log.expect_ok(subscribe("a/b", false));
    log.expect_ok(subscribe("d/b", true));
    log.expect_ok(rename("a", "d"));
    log.expect_ok(delete("d"));
    log.expect_ok(Retaining(delete("Archive")));
    log.expect_ok(PurgeDeleted {
        retention_ms: 0,
        target_bytes: None,
    });
    log.describe("Trash passes to a mailbox whose row does not change");
    log.expect_ok(create("Deleted Items"));
    log.expect_ok(delete("Trash"));

    log.describe("a restored folder is not logged, and its rename leaves a gap");
    let restored_folder = Some(RestoredFolderOptions {
        snapshot: Snapshot([1; 16]),
        lifetime_ms: 1_000,
        is_visible: true,
    });
    log.expect_ok(RestoreMailbox {
        account: ANN,
        name: name("R/a"),
        subscribes: false,
        restored_folder,
    });
    log.expect_ok(rename("R", "mine"));
    log.describe("a new epoch");
    log.expect_ok(ResumeAfterRecovery);
    log.wait(5_000);
    log.expect_ok(reopen());
    log.expect_ok(ERASE);
}

fn indexing(log: &mut Recorder) {
    log.expect_ok(ensure(ANN, None));
    let body = log.message(INBOX, "text");
    log.expect_ok(append(
        ARCHIVE,
        1_000,
        vec![item(stored(body)); MESSAGES_PER_COMMAND + 1],
    ));
    assert!(!log.expect_ok(START));
    log.describe("changes on both sides of the cursor");
    log.expect_ok(store(ARCHIVE, &[1, 1_001], StoreMode::Add, SystemFlags::SEEN, &[]));
    log.expect_rejected(Rejection::ChangesUnknown, change([]));
    assert!(log.expect_ok(START));
    log.describe("a large mailbox leaves a gap, and sweeps remove its copies");
    log.expect_ok(delete("Archive"));
    log.expect_ok(Sweep);
}

pub(super) fn objects(log: &mut Recorder) {
    let email = log.start_with_email(&[INBOX, DRAFTS]);
    let state = log.expect_ok(change([])).after.state(DataKind::Email);
    let added_flags = flags(SystemFlags::SEEN, &["red"]);
    let conditional = ChangeObjects {
        condition: Some((DataKind::Email, state)),
        ..change([
            Operation::UpdateEmail(EmailUpdate {
                added_flags,
                ..update(email)
            }),
            file(email, &[]),
            file(email, &[SENT, TRASH, ARCHIVE]),
        ])
    };
    assert_eq!(
        log.expect_ok(conditional.clone()).outcomes[1],
        Outcome::Rejected(Rejection::NoMailboxLeft)
    );
    log.expect_rejected(Rejection::StateMismatch, conditional);
    log.operate(file(email, &[SENT, ARCHIVE]));
    log.expect_rejected_operation(Rejection::NoSuchMailbox, create_email(2, &[MailboxId(99)]));

    log.describe("mailboxes");
    let settings = MailboxSettings {
        uses: Some([SpecialUse::Junk].into()),
        sort_order: Some(7),
        is_subscribed: Some(true),
        ..named(TOP, "new")
    };
    log.expect_rejected_operation(Rejection::UseTaken, Operation::CreateMailbox(settings.clone()));
    log.operate(Operation::CreateMailbox(MailboxSettings {
        takes_uses: true,
        ..settings
    }));
    log.operate(Operation::UpdateMailbox(SENT, named(ARCHIVE, "out")));
    log.expect_rejected_operation(Rejection::MailboxNotEmpty, Operation::DestroyMailbox(SENT, false));
    log.operate(Operation::DestroyMailbox(SENT, true));
    log.expect_rejected(
        Rejection::Malformed,
        change(vec![Operation::DestroyMailbox(TRASH, false); 21]),
    );
    log.operate(Operation::DestroyEmail(email));
    log.expect_rejected_operation(Rejection::NoSuchObject, Operation::DestroyEmail(email));

    log.describe("identities");
    log.operate(set_identity("J1", None, Some("a")));
    log.expect_rejected_operation(Rejection::StateMismatch, set_identity("J1", None, Some("b")));
    let large = "x".repeat(LARGE_IDENTITY_BYTES_MAX);
    log.expect_rejected_operation(
        Rejection::Limit(LimitKind::Size),
        set_identity("J2", None, Some(&large)),
    );
    log.operate(set_identity("J1", Some("a"), Some("b")));
    log.operate(set_identity("J1", Some("b"), None));
    for first in (0..100).step_by(20) {
        log.expect_ok(change(
            (first..first + 20).map(|id| set_identity(&id.to_string(), None, Some(""))),
        ));
    }
    log.expect_rejected_operation(Rejection::TooManyObjects, set_identity("J1", None, Some("a")));

    log.describe("a repeated upload gets a new lifetime");
    log.operate(Operation::StoreBlob(inline("one")));
    log.operate(Operation::StoreBlob(inline("two")));
    log.wait(BLOB_TTL_MS - 1);
    log.operate(Operation::StoreBlob(inline("one")));
    log.wait(1);
    log.expect_ok(Sweep);
    log.expect_ok(ERASE);
}

pub(super) fn submissions(log: &mut Recorder) {
    use SubmissionStep::{Cancel, Claim, Finish, Hide, Withdraw};
    let email = log.start_with_email(&[DRAFTS]);
    let advance = |request, step| Operation::AdvanceSubmission(submission_id(request, 0), step);
    let (soon, later) = (Some(log.now_ms() + 1), Some(log.now_ms() + 2 * SUBMISSION_TTL_MS));
    for (request, hold_until_ms) in (1..).zip([None, None, soon, soon, soon, later]) {
        log.operate(submit(submission_id(request, 0), email, hold_until_ms));
    }
    log.describe("a retry finds the first attempt");
    log.operate(submit(submission_id(1, 1), email, None));
    log.expect_ok(ChangeObjects {
        retains_deleted: false,
        ..change([Operation::DestroyEmail(email)])
    });
    log.expect_rejected_operation(Rejection::WrongStage, advance(1, Claim));
    log.expect_rejected_operation(Rejection::WrongStage, advance(1, Cancel));
    log.operate(advance(2, Withdraw));
    log.operate(advance(3, Cancel));
    log.operate(advance(4, Hide));
    log.wait(SUBMISSION_LEASE_MS);
    let refusals = [("cy@a.org".to_owned(), "550 5.1.1 no such user".to_owned())].into();
    let result = SubmissionResult {
        is_delivered: true,
        refusals,
        ..SubmissionResult::default()
    };
    for request in [1, 4] {
        log.operate(advance(request, Claim));
        log.operate(advance(request, Finish(result.clone())));
    }
    log.describe("a restored cluster stops the one that is due");
    log.expect_ok(reopen());
    log.wait(SUBMISSION_TTL_MS);
    log.expect_ok(Sweep);
    log.expect_ok(ERASE);
}
