//! The commands that precede [`super::Reopen`] below level 30, where it cancels every overdue submission that is not held.
//!
//! They hold those submissions as an administrator would, so their owners get a notice. No command of these levels holds a
//! submission that is being sent, so such a one is withdrawn and scheduled again under its id. That needs its email to exist.

use bytes::Bytes;
use mail_model::{AccountId, Level, SubmissionId};

use super::{AnyCommand, ChangeObjects, NewSubmission, Operation, SubmissionStep};
use crate::codec;
use crate::limits::SUBMISSION_LEASE_MS;
use crate::query::{GroupQuery, ListUnfinishedSubmissions};
use crate::record::{SubmissionHoldReason, SubmissionRow};
use crate::rows::{Failure, Rows};

/// Collects the commands for one group.
pub struct HoldsBeforeReopen {
    reopen_ms: u64,
    /// The encoded commands.
    pub payloads: Vec<Bytes>,
}

impl HoldsBeforeReopen {
    /// `reopen_ms` is the log time of `Reopen`. `None` at a level that needs no such commands, or cannot apply them.
    #[must_use]
    pub fn begin(level: Level, reopen_ms: u64) -> Option<Self> {
        let is_needed = (Level::SCHEDULED_MAIL_HOLDS..Level::ONE_ZERO).contains(&level);
        is_needed.then(|| Self {
            reopen_ms,
            payloads: Vec::new(),
        })
    }

    /// Adds the commands for a page of [`ListUnfinishedSubmissions`]. Returns where the next page begins, unless this one is empty.
    pub fn add_page(&mut self, page: &[(AccountId, SubmissionId, SubmissionRow)]) -> Option<(AccountId, SubmissionId)> {
        for (account, id, row) in page {
            if row.hold().is_none() && row.send_at_ms <= self.reopen_ms {
                let step = SubmissionStep::Hold(SubmissionHoldReason::Administrator);
                let again = NewSubmission {
                    id: *id,
                    request: row.request.clone(),
                    hold_until_ms: Some(self.reopen_ms + SUBMISSION_LEASE_MS),
                    password_version: row.password_version,
                };
                let command = ChangeObjects {
                    account: *account,
                    condition: None,
                    retains_deleted: false,
                    // The first two change nothing if the submission is still scheduled.
                    operations: vec![
                        Operation::AdvanceSubmission(*id, SubmissionStep::Withdraw),
                        Operation::Submit(again),
                        Operation::AdvanceSubmission(*id, step),
                    ],
                };
                self.payloads.push(codec::encode(&AnyCommand::from(command)).into());
            }
        }
        page.last().map(|(account, id, _)| (*account, *id))
    }

    /// All commands for the state `rows`.
    pub(crate) fn read(rows: &impl Rows, level: Level, reopen_ms: u64) -> Result<Vec<Bytes>, Failure> {
        let Some(mut holds) = Self::begin(level, reopen_ms) else {
            return Ok(Vec::new());
        };
        let mut query = ListUnfinishedSubmissions { after: None };
        while let Some(last) = holds.add_page(&query.run(rows, level)?) {
            query.after = Some(last);
        }
        Ok(holds.payloads)
    }
}
