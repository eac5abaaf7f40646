//! The stages of a submission, its retries, and the body that it holds.

use mail_model::{EmailId, Level, SubmissionId};
use mailstore::command::SubmissionStep::{
    self, Cancel, CheckPassword, Claim, Hide, Hold, MarkReported, Release, Remove, Withdraw,
};
use mailstore::command::{ChangeObjects, EraseAccount, GroupCommand, Operation, Outcome, Reopen, ResumeAfterRecovery};
use mailstore::limits::{
    SUBMISSION_HELD_BYTES_MAX, SUBMISSION_LEASE_MS, SUBMISSION_RETRY_WINDOW_MS, SUBMISSION_TTL_MS,
    SUBMISSIONS_PER_ACCOUNT, TOMBSTONE_TTL_MS,
};
use mailstore::query::{GetDueSubmissions, ListUnfinishedSubmissions};
use mailstore::record::SubmissionHoldReason::{Administrator, NewPassword};
use mailstore::record::{SubmissionResult, SubmissionStage as Stage, SubmissionTotals};
use mailstore::state::submission_row;
use mailstore::tables::AccountTable;
use mailstore::testing::{ANN, DRAFTS, MailReplica};
use mailstore::{MailMachine, Rejection};
use replication::StateMachine;

use super::Group;
use super::builders::{change, submission_id, submit, submit_under};
use crate::golden::builders::{ensure, inline};

const DELAY_MS: u64 = 10 * TOMBSTONE_TTL_MS;

fn finish() -> SubmissionStep {
    SubmissionStep::Finish(SubmissionResult::default())
}

impl Group {
    fn with_draft() -> (Self, EmailId) {
        let mut group = Self::new();
        let email = group.email(DRAFTS);
        (group, email)
    }

    /// Returns the id of the submission that stands for the request.
    fn submit(&mut self, id: SubmissionId, email: EmailId, delay_ms: u64) -> SubmissionId {
        match self.operate(submit(id, email, Some(self.replica.now_ms + delay_ms))) {
            Outcome::Submission(id, _) => id,
            other => panic!("{other:?}"),
        }
    }

    #[track_caller]
    fn advance(&mut self, id: SubmissionId, step: SubmissionStep) {
        let outcome = self.operate(Operation::AdvanceSubmission(id, step));
        assert!(matches!(outcome, Outcome::Submission(..)), "{outcome:?}");
        self.check();
    }

    #[track_caller]
    fn assert_wrong_stage<const N: usize>(&mut self, id: SubmissionId, steps: [SubmissionStep; N]) {
        for step in steps {
            self.assert_rejected(Rejection::WrongStage, Operation::AdvanceSubmission(id, step));
        }
    }

    fn stage(&self, id: SubmissionId) -> Option<Stage> {
        submission_row(&self.replica.view(), ANN, id)
            .unwrap()
            .map(|row| row.stage)
    }

    /// How long it is until each unfinished submission is due.
    fn due_in_ms(&self) -> Vec<u64> {
        let due = self.replica.run_query(GetDueSubmissions {}).unwrap();
        Vec::from_iter(
            due.iter()
                .map(|(due_ms, ..)| due_ms.saturating_sub(self.replica.now_ms)),
        )
    }
}

#[test]
fn a_scheduled_submission_outlives_its_email_and_passes_through_each_stage() {
    let (mut group, email) = Group::with_draft();
    let (body, id) = (
        group.replica.live_blobs()[0],
        group.submit(submission_id(1, 0), email, DELAY_MS),
    );
    group.run(ChangeObjects {
        retains_deleted: false,
        ..change([Operation::DestroyEmail(email)])
    });
    group.sweep_after(DELAY_MS - 1);
    assert_eq!(
        (group.stage(id), group.due_in_ms()),
        (Some(Stage::Scheduled(body)), vec![1])
    );
    group.assert_wrong_stage(id, [Claim, finish(), Withdraw]);
    for wait_ms in [1, SUBMISSION_LEASE_MS] {
        group.sweep_after(wait_ms);
        group.advance(id, Claim);
        assert_eq!(
            (group.stage(id), group.due_in_ms()),
            (Some(Stage::Sending(body)), vec![SUBMISSION_LEASE_MS])
        );
        group.assert_wrong_stage(id, [Claim, Cancel]);
    }
    assert_eq!(group.replica.live_blobs(), [body]);
    group.advance(id, finish());
    assert_eq!((group.replica.live_blobs(), group.due_in_ms()), (vec![], vec![]));
    group.assert_wrong_stage(id, [Claim, Cancel, finish(), Withdraw]);
    group.sweep_after(SUBMISSION_TTL_MS - 1);
    assert!(matches!(group.stage(id), Some(Stage::Finished(_))));
    group.sweep_after(1);
    assert_eq!(group.stage(id), None);
    group.check();
}

#[test]
fn a_cancelled_submission_is_never_due() {
    let (mut group, email) = Group::with_draft();
    let id = group.submit(submission_id(1, 0), email, 1);
    group.advance(id, Cancel);
    group.advance(id, Cancel);
    group.sweep_after(1);
    assert_eq!((group.stage(id), group.due_in_ms()), (Some(Stage::Cancelled), vec![]));
    group.assert_wrong_stage(id, [Claim, finish(), Withdraw]);
}

#[test]
fn a_hidden_submission_is_still_sent_and_then_leaves_no_row() {
    let (mut group, email) = Group::with_draft();
    let id = group.submit(submission_id(1, 0), email, 1);
    group.advance(id, Hide);
    group.assert_rejected(Rejection::NoSuchObject, Operation::AdvanceSubmission(id, Cancel));
    group.sweep_after(1);
    group.advance(id, Claim);
    group.advance(id, finish());
    assert_eq!(group.count(AccountTable::Submission), 0);
}

#[test]
fn a_retry_finds_the_first_attempt_unless_that_was_withdrawn_or_is_old() {
    let (mut group, email) = Group::with_draft();
    let attempt = |group: &mut Group, number| group.submit(submission_id(1, number), email, 0);
    let withdrawn = attempt(&mut group, 0);
    group.advance(withdrawn, Withdraw);
    let sent = attempt(&mut group, 1);
    assert_eq!((sent, attempt(&mut group, 2)), (submission_id(1, 1), sent));
    group.advance(sent, finish());
    group.sweep_after(SUBMISSION_RETRY_WINDOW_MS - 1);
    assert_eq!(attempt(&mut group, 3), sent);
    assert_eq!(group.submit(submission_id(2, 0), email, 0), submission_id(2, 0));
    group.sweep_after(1);
    assert_eq!(attempt(&mut group, 4), submission_id(1, 4));
    group.check();
}

#[test]
fn a_request_that_was_refused_for_all_recipients_can_be_repeated() {
    let (mut group, email) = Group::with_draft();
    let refused = group.submit(submission_id(1, 0), email, 0);
    let refusals = [("cy@a.org".to_owned(), "550 5.1.1 no such user".to_owned())].into();
    group.advance(
        refused,
        SubmissionStep::Finish(SubmissionResult {
            refusals,
            ..SubmissionResult::default()
        }),
    );
    assert_eq!(group.submit(submission_id(1, 1), email, 0), submission_id(1, 1));
}

#[test]
fn the_expiry_of_an_earlier_submission_spares_a_scheduled_one_with_its_id() {
    let (mut group, email) = Group::with_draft();
    let id = group.submit(submission_id(1, 0), email, 1);
    group.advance(id, Cancel);
    group.advance(id, Hide);
    group.submit(id, email, DELAY_MS);
    group.sweep_after(SUBMISSION_TTL_MS);
    assert!(matches!(group.stage(id), Some(Stage::Scheduled(_))));
}

#[test]
fn an_account_has_a_limited_number_and_size_of_submissions() {
    let (mut group, email) = Group::with_draft();
    for (count, held_bytes) in [(SUBMISSIONS_PER_ACCOUNT, 0), (1, SUBMISSION_HELD_BYTES_MAX)] {
        group.forge_account_row(|row| row.submissions = Some(SubmissionTotals { count, held_bytes }));
        group.assert_rejected(Rejection::TooManyObjects, submit(submission_id(1, 0), email, None));
    }
}

#[test]
fn a_recovered_group_sends_what_was_due_and_a_restored_one_holds_it() {
    let (mut group, email) = Group::with_draft();
    let ids = [0, 1, 2].map(|delay_ms| group.submit(submission_id(delay_ms, 0), email, delay_ms));
    group.replica.now_ms += 1;
    let stages = ids.map(|id| group.stage(id));
    group.run(ResumeAfterRecovery);
    assert_eq!(ids.map(|id| group.stage(id)), stages);
    group.run(Reopen {
        skip_count: 10,
        accounts: vec![ensure(ANN, None)],
    });
    let rows = ids.map(|id| submission_row(&group.replica.view(), ANN, id).unwrap().unwrap());
    assert!(rows[0].is_held_as_restored() && rows[1].is_held_as_restored() && rows[2].is_scheduled());
    let interrupted = rows[0].progress.as_ref().unwrap();
    assert_eq!(interrupted.unconfirmed.len(), rows[0].request.recipients.len());
    group.check();
}

#[test]
fn a_held_submission_is_claimed_only_for_its_notice_and_leaves_after_its_release() {
    let (mut group, email) = Group::with_draft();
    let id = group.submit(submission_id(1, 0), email, DELAY_MS);
    group.assert_wrong_stage(id, [Release(1), MarkReported]);
    group.advance(id, Hold(Administrator));
    group.assert_wrong_stage(id, [Claim, Hold(NewPassword), finish(), Withdraw]);
    group.advance(id, Release(1));
    assert_eq!(group.due_in_ms(), [DELAY_MS], "a release does not send it early");

    group.advance(id, Hold(Administrator));
    group.sweep_after(DELAY_MS);
    group.advance(id, Claim);
    assert!(matches!(group.stage(id), Some(Stage::Held(..))));
    assert_eq!(group.due_in_ms(), [SUBMISSION_LEASE_MS]);
    group.advance(id, MarkReported);
    group.sweep_after(DELAY_MS);
    group.assert_wrong_stage(id, [Claim]);

    group.advance(id, Release(1));
    let row = submission_row(&group.replica.view(), ANN, id).unwrap().unwrap();
    assert_eq!(row.send_at_ms, group.replica.now_ms);
    group.advance(id, Claim);
    group.assert_wrong_stage(id, [Hold(Administrator), Remove, Release(1)]);
}

#[test]
fn only_another_password_version_holds_a_submission() {
    let (mut group, email) = Group::with_draft();
    let (id, time_ms) = (submission_id(1, 0), group.replica.now_ms + DELAY_MS);
    group.operate(submit_under(7, id, email, time_ms));
    let from_earlier_level = group.submit(submission_id(2, 0), email, DELAY_MS);
    for id in [id, from_earlier_level] {
        group.advance(id, CheckPassword(7));
        assert!(matches!(group.stage(id), Some(Stage::Scheduled(_))));
        // After a recovery of the directory, a newer password can have a lower version.
        group.advance(id, CheckPassword(6));
        assert!(matches!(group.stage(id), Some(Stage::Held(_, hold)) if hold.reason == NewPassword));
    }
    assert_eq!(group.due_in_ms(), [0, 0], "the notice is due at once");
    group.advance(id, Release(6));
    group.advance(id, CheckPassword(6));
    assert!(matches!(group.stage(id), Some(Stage::Scheduled(_))));
}

#[test]
fn holds_and_password_versions_need_their_level() {
    let (id, email) = (submission_id(1, 0), EmailId([1; 16]));
    assert_eq!(change([submit(id, email, None)]).level(), Level::JMAP);
    let steps = [Hold(Administrator), CheckPassword(1), MarkReported, Release(1), Remove];
    let operations = steps.map(|step| Operation::AdvanceSubmission(id, step));
    for operation in operations.into_iter().chain([submit_under(1, id, email, 0)]) {
        let command = change([submit(id, email, None), operation]);
        assert_eq!(command.level(), Level::SCHEDULED_MAIL_HOLDS);
    }
}

#[test]
fn hidden_submissions_are_listed_for_the_group_and_can_be_removed() {
    let (mut group, email) = Group::with_draft();
    let [hidden, cancelled, held] = [1, 2, 3].map(|request| group.submit(submission_id(request, 0), email, DELAY_MS));
    group.advance(hidden, Hide);
    for id in [cancelled, held] {
        group.advance(id, Hold(Administrator));
    }
    group.advance(cancelled, Cancel);
    let listed = |group: &Group, after| {
        let page = group.replica.run_query(ListUnfinishedSubmissions { after }).unwrap();
        Vec::from_iter(page.into_iter().map(|(_, id, _)| id))
    };
    assert_eq!(listed(&group, None), [hidden, held]);
    assert_eq!(listed(&group, Some((ANN, hidden))), [held]);
    for id in [hidden, held] {
        group.advance(id, Remove);
    }
    assert!(listed(&group, None).is_empty());
    assert_eq!((group.stage(hidden), group.stage(held)), (None, Some(Stage::Cancelled)));
}

#[test]
fn a_held_submission_stays_held_in_a_restored_cluster_and_follows_its_body_in_a_move() {
    let (mut group, email) = Group::with_draft();
    let id = group.submit(submission_id(1, 0), email, 1);
    group.advance(id, Hold(Administrator));
    group.replica.now_ms += 2;
    group.run(Reopen {
        skip_count: 10,
        accounts: vec![ensure(ANN, None)],
    });
    let row = submission_row(&group.replica.view(), ANN, id).unwrap().unwrap();
    assert!(row.hold().is_some());
    let (row_key, other_body) = (mailstore::key::submission(ANN, id), mail_model::LogIndex(999));
    let moved = mailstore::state::with_body(&row_key, &mailstore::codec::encode(&row), other_body).unwrap();
    assert_eq!(mailstore::state::body_of(&row_key, &moved).unwrap(), Some(other_body));
}

#[test]
fn erasing_leaves_no_row_or_body_even_if_some_expire_meanwhile() {
    for wait_ms in [0, SUBMISSION_TTL_MS] {
        let (mut group, email) = Group::with_draft();
        let [cancelled, _] = [1, 2].map(|request| group.submit(submission_id(request, 0), email, DELAY_MS));
        group.advance(cancelled, Cancel);
        group.operate(Operation::StoreBlob(inline("file")));
        group.operate(super::builders::set_identity("J1", None, Some("Ann")));
        while !group.run(EraseAccount { account: ANN, rows: 2 }) {
            group.sweep_after(wait_ms);
        }
        assert_eq!(group.replica.live_blobs(), []);
        group.sweep_after(SUBMISSION_TTL_MS);
        let keys = Vec::from_iter(group.replica.rows().into_iter().map(|(key, _)| key));
        assert_eq!(keys, [mailstore::key::erased(ANN)]);
    }
}

#[test]
fn below_level_30_a_recovery_holds_what_its_reopening_would_cancel() {
    let (mut group, email) = Group::with_draft();
    let level = Level(29);
    group.replica.level = level;
    let [sending, due, later] = [0, 1, 2].map(|delay_ms| group.submit(submission_id(delay_ms, 0), email, delay_ms));
    group.replica.now_ms += 1;
    let reopen = Reopen {
        skip_count: 10,
        accounts: vec![ensure(ANN, None)],
    };
    let first = reopen.clone().into_payload();
    let around = MailMachine.commands_around(&group.replica.view(), level, group.replica.now_ms, &first);
    let [earlier, _] = around.unwrap();
    for payload in earlier {
        group.replica.apply_payload(payload, None);
    }
    group.run(reopen);
    assert!(matches!(group.stage(sending), Some(Stage::Held(..))));
    assert!(matches!(group.stage(due), Some(Stage::Held(..))));
    assert!(matches!(group.stage(later), Some(Stage::Scheduled(_))));
}
