//! The script of level 30 for submissions after a restore, a promotion and a merge of sites.

use mailstore::Rejection;
use mailstore::command::SubmissionStep::{CheckPassword, Claim, Finish, Hide, Hold, MarkReported, Release};
use mailstore::command::{Operation, Outcome, Reopen, RestoreSubmission};
use mailstore::record::SubmissionHoldReason::Administrator;
use mailstore::record::SubmissionResult;
use mailstore::testing::{ANN, BOB, DRAFTS};

use super::Script;
use super::builders::{ensure, inline};
use super::level_23_scheduled_mail::held_submissions;
use super::log::Machine::Mail;
use super::recorder::Recorder;
use crate::objects::builders::{submission_id, submit, submit_under};

pub(super) const SCRIPTS: &[Script] = &[
    ("level-30/mail-submissions", Mail, super::level_18::submissions),
    ("level-30/mail-held-submissions", Mail, held_submissions),
    ("level-30/mail-restored-submissions", Mail, restored_submissions),
];

fn restored_submissions(log: &mut Recorder) {
    let email = log.start_with_email(&[DRAFTS]);
    let advance = |request, step| Operation::AdvanceSubmission(submission_id(request, 0), step);
    let later_ms = log.now_ms() + 3_600_000;
    for request in 1..=2 {
        log.operate(submit_under(7, submission_id(request, 0), email, later_ms));
    }
    log.operate(advance(2, Hide));
    let Outcome::Submission(_, row) = log.operate(submit(submission_id(3, 0), email, None)) else {
        panic!("nothing was submitted")
    };
    log.describe("a lost submission is added once, on hold");
    let restore = |account| RestoreSubmission {
        account,
        id: submission_id(4, 0),
        row: row.clone(),
        source: inline("unsent"),
    };
    assert!(log.expect_ok_with_blob(restore(ANN)));
    assert!(!log.expect_ok_with_blob(restore(ANN)));
    log.expect_rejected_with_blob(Rejection::NoSuchAccount, restore(BOB));
    log.describe("a restored cluster holds the overdue ones, and their notice is due at once");
    log.wait(3_600_000);
    log.expect_ok(Reopen {
        skip_count: 10,
        accounts: vec![ensure(ANN, None)],
    });
    log.operate(advance(1, Claim));
    log.operate(advance(1, MarkReported));
    log.describe("their release keeps the password version");
    log.operate(advance(1, Release(8)));
    log.operate(advance(1, CheckPassword(8)));
    log.describe("only a restored one takes the steps of the former primary site");
    log.operate(advance(2, Hold(Administrator)));
    log.expect_rejected_operation(Rejection::WrongStage, advance(2, Finish(SubmissionResult::default())));
    log.operate(advance(3, Finish(SubmissionResult::default())));
}
