//! The script of level 23 for holds on scheduled mail.

use mailstore::Rejection;
use mailstore::command::SubmissionStep::{Cancel, CheckPassword, Claim, Hide, Hold, MarkReported, Release, Remove};
use mailstore::command::{EraseAccount, Operation, Reopen};
use mailstore::limits::SUBMISSION_TTL_MS;
use mailstore::record::SubmissionHoldReason::{Administrator, NewPassword};
use mailstore::testing::{ANN, DRAFTS};

use super::Script;
use super::builders::ensure;
use super::log::Machine::Mail;
use super::recorder::Recorder;
use crate::objects::builders::{submission_id, submit, submit_under};

pub(super) const SCRIPTS: &[Script] = &[("level-23/mail-held-submissions", Mail, held_submissions)];

pub(super) fn held_submissions(log: &mut Recorder) {
    let email = log.start_with_email(&[DRAFTS]);
    let advance = |request, step| Operation::AdvanceSubmission(submission_id(request, 0), step);
    let later_ms = log.now_ms() + SUBMISSION_TTL_MS;
    for request in 1..=4 {
        log.operate(submit_under(7, submission_id(request, 0), email, later_ms));
    }
    log.describe("a submission without a password version gets the first one that is checked");
    log.operate(submit(submission_id(5, 0), email, Some(later_ms)));
    for version in [7, 7, 8, 9] {
        log.operate(advance(5, CheckPassword(version)));
    }
    log.describe("the notice of a new password is due at once, and the claim for it is a lease");
    log.operate(advance(5, Claim));
    log.expect_rejected_operation(Rejection::WrongStage, advance(5, Claim));
    log.operate(advance(5, MarkReported));
    log.describe("a release keeps the time");
    log.operate(advance(1, Hold(Administrator)));
    log.expect_rejected_operation(Rejection::WrongStage, advance(1, Claim));
    log.operate(advance(1, Release(9)));
    log.expect_rejected_operation(Rejection::WrongStage, advance(1, Release(9)));
    log.describe("the owner cancels a held one, and an administrator a hidden one");
    log.operate(advance(2, Hold(NewPassword)));
    log.operate(advance(2, Cancel));
    log.operate(advance(3, Hide));
    log.operate(advance(3, Remove));
    log.describe("a restored cluster stops only the overdue one that is not held");
    log.operate(advance(4, Hold(Administrator)));
    log.wait(2 * SUBMISSION_TTL_MS);
    log.expect_ok(Reopen {
        skip_count: 10,
        accounts: vec![ensure(ANN, None)],
    });
    log.describe("a late release makes it due now");
    log.operate(advance(4, Release(9)));
    log.operate(advance(4, Claim));
    log.expect_rejected_operation(Rejection::WrongStage, advance(4, Hold(Administrator)));
    log.expect_ok(EraseAccount {
        account: ANN,
        rows: 1_000,
    });
}
