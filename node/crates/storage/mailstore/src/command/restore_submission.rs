//! RestoreSubmission: adds an unfinished submission that only a lost history of the account has. From level 30 on.
//!
//! Invariants
//! - The submission arrives on hold, because it may have been sent, or its owner may have written the message again.
//! - A submission that the account has is never replaced, so a repetition changes nothing.
//! - The account's limits for submissions do not apply, because this one was accepted.

use mail_model::{AccountId, Level, SubmissionId};
use minicbor::{Decode, Encode};

use crate::command::GroupCommand;
use crate::record::SubmissionRow;
use crate::rows::{Failure, WriteBuffer};
use crate::state::{
    BodySource, add_body_reference, adopt_body, complete_log, release, replace_submission, submission_row,
};

/// Adds a submission on hold. Replies whether the account lacked it. The account needs a complete change log, as every later
/// step of the submission does.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct RestoreSubmission {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The id that it had, under which its deliveries are recognized as duplicates.
    #[n(1)]
    pub id: SubmissionId,
    /// The row that it had.
    #[n(2)]
    pub row: Box<SubmissionRow>,
    /// The body, which replaces the one that the row names.
    #[n(3)]
    pub source: BodySource,
}

impl GroupCommand for RestoreSubmission {
    type Reply = bool;

    fn level(&self) -> Level {
        Level::ONE_ZERO
    }

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<bool, Failure> {
        complete_log(buffer, self.account)?;
        let body = adopt_body(buffer, &self.source)?.id;
        // This reference frees the new body if no submission takes one.
        add_body_reference(buffer, body)?;
        let is_new = submission_row(buffer, self.account, self.id)?.is_none();
        if is_new {
            let mut row = SubmissionRow::clone(&self.row);
            row.hold_as_restored(body);
            replace_submission(buffer, self.account, self.id, Some(&row))?;
        }
        release(buffer, body)?;
        Ok(is_new)
    }
}
