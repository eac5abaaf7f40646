//! Holds the mail that was scheduled under an earlier password, and notifies the owner of held mail.
//!
//! Invariant: a submission is marked as reported only after the notice is stored. A repeated attempt has the same key, and stores
//! no second notice.

use cluster_directory::{Read, Unavailable};
use delivery::{OwnerNotice, notify_owner};
use jiff::Timestamp;
use mail_model::SubmissionId;
use mailstore::command::SubmissionStep;
use mailstore::record::{SubmissionHoldReason, SubmissionRow};

use super::send::Sender;
use crate::limits::{JMAP_HOLD_NOTICE_MESSAGES_MAX, JMAP_HOLD_NOTICE_RECIPIENTS_MAX};

const ADVICE: &str = "\
To send a message, open Scheduled in webmail and choose Cancel sending.
The message becomes a draft, and you can send or schedule it again. Your
administrator can also release it by its id. It then leaves at its time,
or at once if that time has passed.

If you did not write one of these messages, tell your administrator:
somebody else has used your account.
";

/// Why the work on a submission is left for a later round.
pub(super) type WorkError = Box<dyn std::error::Error + Send + Sync>;

/// The reason for a hold, in words for the owner.
pub(super) fn describe(row: &SubmissionRow, reason: SubmissionHoldReason) -> &'static str {
    match reason {
        SubmissionHoldReason::Administrator if row.request.delegate.is_some() => {
            "its author has lost access to this account, or an administrator has put the message on hold"
        }
        SubmissionHoldReason::Administrator => "an administrator has put the message on hold",
        SubmissionHoldReason::NewPassword => "the password was changed after the message was scheduled",
    }
}

impl Sender {
    /// The version of the account's current password. `None` if the account is removed, or if its group cannot hold submissions.
    pub(super) async fn password_version(&self, read: Read) -> Result<Option<u64>, Unavailable> {
        if !self.context.store.supports_submission_holds(self.account.group()) {
            return Ok(None);
        }
        let account = self.context.directory.account(self.account.id(), read).await?;
        Ok(account.map(|account| account.password_set_at()))
    }

    /// Holds all submissions that were scheduled under another password than the current one.
    pub(super) async fn hold_outdated(&self) -> Result<(), WorkError> {
        // The rows are read first, so that none has a newer version than the directory's answer.
        let mut submissions = self.account.unfinished_submissions().await?;
        let Some(version) = self.password_version(Read::Fresh).await? else {
            return Ok(());
        };
        submissions.retain(|(_, row)| row.is_scheduled() && row.password_version != Some(version));
        let step = SubmissionStep::CheckPassword(version);
        self.account.advance_submissions(&ids_of(&submissions), &step).await?;
        Ok(())
    }

    /// Stores one notice of all held submissions that the owner has not been notified of.
    pub(super) async fn report_holds(&self) -> Result<(), WorkError> {
        self.hold_outdated().await?;
        let mut held = self.account.unfinished_submissions().await?;
        held.retain(|(_, row)| row.hold().is_some_and(|hold| !hold.is_reported));
        if held.is_empty() {
            return Ok(());
        }
        held.sort_by_key(|(_, row)| row.send_at_ms);
        let notice = self.hold_notice(&held).await;
        notify_owner(&self.context, self.account.id(), notice).await?;
        let step = SubmissionStep::MarkReported;
        self.account.advance_submissions(&ids_of(&held), &step).await?;
        Ok(())
    }

    async fn hold_notice(&self, held: &[(SubmissionId, SubmissionRow)]) -> OwnerNotice {
        let mut text = "These scheduled messages are held. They are not sent unless you act.\n\n".to_owned();
        for (id, row) in held.iter().take(JMAP_HOLD_NOTICE_MESSAGES_MAX) {
            text += &describe_message(*id, row, &self.subject_of(row).await);
        }
        if held.len() > JMAP_HOLD_NOTICE_MESSAGES_MAX {
            text += &format!("... and {} more.\n\n", held.len() - JMAP_HOLD_NOTICE_MESSAGES_MAX);
        }
        // A release changes the time or the version, so a later hold of the same messages gets a new notice.
        let keys = held
            .iter()
            .map(|(id, row)| format!(" {id} {} {}", row.send_at_ms, row.password_version.unwrap_or(0)));
        OwnerNotice {
            key: format!("held submissions{}", String::from_iter(keys)),
            subject: match held.len() {
                1 => "Your scheduled message is held".to_owned(),
                count => format!("Your {count} scheduled messages are held"),
            },
            text: text + ADVICE,
        }
    }
}

fn ids_of(submissions: &[(SubmissionId, SubmissionRow)]) -> Vec<SubmissionId> {
    submissions.iter().map(|(id, _)| *id).collect()
}

fn describe_message(id: SubmissionId, row: &SubmissionRow, subject: &str) -> String {
    let recipients = &row.request.recipients;
    let named = &recipients[..recipients.len().min(JMAP_HOLD_NOTICE_RECIPIENTS_MAX)];
    let others = match recipients.len() - named.len() {
        0 => String::new(),
        count => format!(" and {count} more"),
    };
    let time = Timestamp::from_millisecond(row.send_at_ms.cast_signed()).unwrap_or(Timestamp::MAX);
    format!(
        "Subject: {subject}\nTo:      {}{others}\nTime:    {}\nReason:  {}\nId:      {id}\n\n",
        named.join(", "),
        time.strftime("%Y-%m-%d %H:%M UTC"),
        row.hold().map_or("", |hold| describe(row, hold.reason)),
    )
}
