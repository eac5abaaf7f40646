//! Operations on a [submission](crate::record::SubmissionRow).

use mail_model::{AccountId, Level, LogIndex, SubmissionId};
use minicbor::{Decode, Encode};

use super::Outcome;
use crate::limits::{SUBMISSION_HELD_BYTES_MAX, SUBMISSION_RETRY_WINDOW_MS, SUBMISSIONS_PER_ACCOUNT};
use crate::record::{
    SubmissionHold, SubmissionHoldReason, SubmissionProgress, SubmissionRequest, SubmissionResult, SubmissionRow,
    SubmissionStage,
};
use crate::rejection::Rejection;
use crate::rows::{Failure, Rows, WriteBuffer, missing};
use crate::state::{account_row, cold_row, lease_submission, readable_copies, replace_submission, submission_row};
use crate::{codec, key};

/// A request to send an email.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct NewSubmission {
    /// Its first half is equal for a request and its retries. The second half is random.
    #[n(0)]
    pub id: SubmissionId,
    /// What to send.
    #[n(1)]
    pub request: SubmissionRequest,
    /// When to send it. Without a time in the future, the proposer holds the lease and sends it now.
    #[n(2)]
    pub hold_until_ms: Option<u64>,
    /// See [`SubmissionRow::password_version`]. Needs level 23.
    #[n(3)]
    pub password_version: Option<u64>,
}

/// A change of a submission.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub enum SubmissionStep {
    /// The owner cancels it.
    #[n(0)]
    Cancel,
    /// The owner removes it from the list.
    #[n(1)]
    Hide,
    /// A node takes the lease, if the submission is due. A held one stays held, and the node notifies its owner.
    #[n(2)]
    Claim,
    /// A node has sent it, or has given up. For one that is held as restored, that node was at the former primary site.
    #[n(3)]
    Finish(#[n(0)] SubmissionResult),
    /// The first attempt was refused, and its client learns that. Nothing was sent.
    #[n(4)]
    Withdraw,
    /// Holds a scheduled submission, or changes the reason of a restored one. This step and the following ones need level 23.
    #[n(5)]
    Hold(#[n(0)] SubmissionHoldReason),
    /// Holds a scheduled submission if it has another password version than this one, which is the account's. One from an earlier
    /// level has no version, and gets this one. In other stages nothing changes.
    #[n(6)]
    CheckPassword(#[n(0)] u64),
    /// The owner has got a notice of the hold.
    #[n(7)]
    MarkReported,
    /// An administrator ends the hold, under this password version. It is sent at its time, or now if that has passed.
    #[n(8)]
    Release(#[n(0)] u64),
    /// An administrator cancels it, even if the owner has removed it from the list.
    #[n(9)]
    Remove,
    /// An attempt has ended, and another one will follow. Needs level 24.
    #[n(10)]
    RecordProgress(#[n(0)] SubmissionProgress),
}

impl NewSubmission {
    pub(super) fn level(&self) -> Level {
        match self.password_version {
            _ if self.request.delegate.is_some() => Level::SHARING,
            Some(_) => Level::SCHEDULED_MAIL_HOLDS,
            None => Level::JMAP,
        }
    }

    pub(super) fn create(
        &self,
        buffer: &mut WriteBuffer<'_, '_>,
        account: AccountId,
        row_budget: &mut usize,
    ) -> Result<Outcome, Failure> {
        if let Some(earlier) = self.earlier_attempt(buffer, account)? {
            return Ok(earlier);
        }
        let (copy, hot) = readable_copies(buffer, account, self.request.email, row_budget)?.swap_remove(0);
        let (totals, now_ms) = (
            account_row(buffer, account)?.submissions.unwrap_or_default(),
            buffer.now_ms(),
        );
        let bytes = u64::from(hot.size);
        if totals.count >= SUBMISSIONS_PER_ACCOUNT || totals.held_bytes + bytes > SUBMISSION_HELD_BYTES_MAX {
            return Err(Rejection::TooManyObjects.into());
        }
        let send_at_ms = self.hold_until_ms.unwrap_or(0).max(now_ms);
        let row = SubmissionRow {
            request: self.request.clone(),
            thread: cold_row(buffer, account, copy.mailbox, copy.uid)?.thread,
            bytes,
            created_ms: now_ms,
            send_at_ms,
            stage: if send_at_ms > now_ms {
                SubmissionStage::Scheduled(hot.body)
            } else {
                SubmissionStage::Sending(hot.body)
            },
            is_hidden: false,
            password_version: self.password_version,
            progress: None,
        };
        replace_submission(buffer, account, self.id, Some(&row))?;
        Ok(Outcome::Submission(self.id, Box::new(row)))
    }

    /// The submission that this request repeats, if any.
    fn earlier_attempt(&self, buffer: &WriteBuffer<'_, '_>, account: AccountId) -> Result<Option<Outcome>, Failure> {
        for (row_key, bytes) in buffer.rows(&key::submissions_starting_with(account, &self.id.0[..8]), usize::MAX)? {
            let row: SubmissionRow = codec::decode("submission row", &bytes)?;
            let is_recent = buffer.now_ms() < row.created_ms + SUBMISSION_RETRY_WINDOW_MS;
            let id = SubmissionId(key::id_of(&row_key).ok_or_else(|| missing("id of a submission"))?);
            if id == self.id || is_recent && !row.is_hidden && row.may_reach_a_recipient() {
                return Ok(Some(Outcome::Submission(id, Box::new(row))));
            }
        }
        Ok(None)
    }
}

impl SubmissionStep {
    pub(super) fn level(&self) -> Level {
        match self {
            Self::Hold(SubmissionHoldReason::Restored) => Level::ONE_ZERO,
            Self::RecordProgress(_) => Level::SUBMISSION_PROGRESS,
            Self::Finish(result) if !result.unconfirmed.is_empty() => Level::SUBMISSION_PROGRESS,
            Self::Cancel | Self::Hide | Self::Claim | Self::Finish(_) | Self::Withdraw => Level::JMAP,
            Self::Hold(_) | Self::CheckPassword(_) | Self::MarkReported | Self::Release(_) | Self::Remove => {
                Level::SCHEDULED_MAIL_HOLDS
            }
        }
    }

    pub(super) fn apply(
        &self,
        buffer: &mut WriteBuffer<'_, '_>,
        account: AccountId,
        id: SubmissionId,
    ) -> Result<Outcome, Failure> {
        use SubmissionStage as Stage;
        let mut row = submission_row(buffer, account, id)?.ok_or(Rejection::NoSuchObject)?;
        let due_ms: Option<u64> = buffer.row("due time of a submission", &key::submission_due(account, id))?;
        let is_due = due_ms.is_some_and(|due_ms| due_ms <= buffer.now_ms());
        let is_restored = row.is_held_as_restored();
        match (self, &row.stage) {
            (Self::Cancel | Self::Hide, _) if row.is_hidden => return Err(Rejection::NoSuchObject.into()),
            (Self::Cancel, Stage::Cancelled) => return Ok(Outcome::Submission(id, Box::new(row))),
            (Self::Cancel | Self::Remove, Stage::Scheduled(_) | Stage::Held(..)) => row.stage = Stage::Cancelled,
            (Self::Hide, _) => row.is_hidden = true,
            (Self::Claim, Stage::Sending(_)) if is_due && buffer.level() >= Level::SUBMISSION_PROGRESS => {
                row.begin_retry()
            }
            (Self::RecordProgress(progress), Stage::Sending(_)) => {
                let stored = row.progress.get_or_insert_default();
                stored.merge(progress.clone());
                stored.is_current = true;
            }
            (Self::Claim, Stage::Scheduled(body) | Stage::Sending(body)) if is_due => row.stage = Stage::Sending(*body),
            (Self::Finish(result), Stage::Sending(_)) => row.stage = Stage::Finished(result.clone()),
            (Self::Finish(result), _) if is_restored => row.stage = Stage::Finished(result.clone()),
            (Self::Withdraw, Stage::Sending(_)) => (row.stage, row.is_hidden) = (Stage::Cancelled, true),
            (Self::Hold(reason), Stage::Scheduled(body)) => row.stage = held(*body, *reason, false),
            (Self::Hold(reason), Stage::Held(body, _)) if is_restored => row.stage = held(*body, *reason, false),
            (Self::CheckPassword(version), Stage::Scheduled(body)) if row.password_version != Some(*version) => {
                match row.password_version {
                    Some(_) => row.stage = held(*body, SubmissionHoldReason::NewPassword, false),
                    None => row.password_version = Some(*version),
                }
            }
            (Self::CheckPassword(_), _) => return Ok(Outcome::Submission(id, Box::new(row))),
            (Self::Claim, Stage::Held(..)) if is_due => {
                lease_submission(buffer, account, id);
                return Ok(Outcome::Submission(id, Box::new(row)));
            }
            (Self::MarkReported, Stage::Held(body, hold)) => row.stage = held(*body, hold.reason, true),
            (Self::Release(version), Stage::Held(body, _)) => {
                row.stage = Stage::Scheduled(*body);
                // Restored mail is released in bulk, which must not approve what was scheduled under an earlier password.
                if !is_restored {
                    row.password_version = Some(*version);
                }
                // The period of retries counts from this time.
                row.send_at_ms = row.send_at_ms.max(buffer.now_ms());
            }
            _ => return Err(Rejection::WrongStage.into()),
        }
        if row.body().is_none() {
            row.progress = None;
        }
        let is_needed = !row.is_hidden || row.body().is_some();
        replace_submission(buffer, account, id, is_needed.then_some(&row))?;
        Ok(Outcome::Submission(id, Box::new(row)))
    }
}

fn held(body: LogIndex, reason: SubmissionHoldReason, is_reported: bool) -> SubmissionStage {
    SubmissionStage::Held(body, SubmissionHold { reason, is_reported })
}
