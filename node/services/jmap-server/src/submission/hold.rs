//! Holds the mail that was scheduled under an earlier password, and notifies the owner of held mail.
//!
//! Invariant: a submission is marked as reported only after the notice is stored. A repeated attempt has the same key, and stores
//! no second notice.

use cluster_directory::{Read, Unavailable};
use delivery::{MailReader, OwnerNotice, notify_owner};
use localization::Language;
use mail_model::SubmissionId;
use mailstore::command::SubmissionStep;
use mailstore::record::{SubmissionHoldReason, SubmissionRow};

use super::send::Sender;
use crate::limits::{JMAP_HOLD_NOTICE_MESSAGES_MAX, JMAP_HOLD_NOTICE_RECIPIENTS_MAX};

/// Why the work on a submission is left for a later round.
pub(super) type WorkError = Box<dyn std::error::Error + Send + Sync>;

/// The reason for a hold, in words for the owner.
pub(super) fn describe(language: Language, row: &SubmissionRow, reason: SubmissionHoldReason) -> String {
    language.text(match reason {
        SubmissionHoldReason::Administrator if row.request.delegate.is_some() => "mail-held-reason-delegate",
        SubmissionHoldReason::Administrator => "mail-held-reason-administrator",
        SubmissionHoldReason::NewPassword => "mail-held-reason-password",
        SubmissionHoldReason::Restored => "mail-held-reason-restored",
    })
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
        let language = self.context.mail_language(MailReader::Account(self.account.id())).await;
        let mut paragraphs = vec![language.text("mail-held")];
        for (id, row) in held.iter().take(JMAP_HOLD_NOTICE_MESSAGES_MAX) {
            let subject = self.subject_of(row).await;
            let time = language.date_time(&self.context.zone.zoned_datetime(row.send_at_ms));
            paragraphs.push(describe_message(language, *id, row, subject, time));
        }
        let more = held.len().saturating_sub(JMAP_HOLD_NOTICE_MESSAGES_MAX);
        paragraphs.extend((more > 0).then(|| language.format("mail-held-more-messages", &[("count", more.into())])));
        paragraphs.extend([language.text("mail-held-advice"), language.text("mail-held-not-yours")]);
        // A release changes the time or the version, so a later hold of the same messages gets a new notice.
        let keys = held
            .iter()
            .map(|(id, row)| format!(" {id} {} {}", row.send_at_ms, row.password_version.unwrap_or(0)));
        OwnerNotice {
            key: format!("held submissions{}", String::from_iter(keys)),
            language,
            subject: language.format("mail-held-subject", &[("count", held.len().into())]),
            text: paragraphs.join("\n\n") + "\n",
        }
    }
}

fn ids_of(submissions: &[(SubmissionId, SubmissionRow)]) -> Vec<SubmissionId> {
    submissions.iter().map(|(id, _)| *id).collect()
}

fn describe_message(
    language: Language,
    id: SubmissionId,
    row: &SubmissionRow,
    subject: String,
    time: String,
) -> String {
    let all = &row.request.recipients;
    let named = all[..all.len().min(JMAP_HOLD_NOTICE_RECIPIENTS_MAX)].join(", ");
    let recipients = match all.len().saturating_sub(JMAP_HOLD_NOTICE_RECIPIENTS_MAX) {
        0 => named,
        more => language.format(
            "mail-held-more-recipients",
            &[("recipients", named.into()), ("count", more.into())],
        ),
    };
    let reason = row.hold().map(|hold| describe(language, row, hold.reason));
    language.format(
        "mail-held-message",
        &[
            ("subject", subject.into()),
            ("recipients", recipients.into()),
            ("time", time.into()),
            ("reason", reason.unwrap_or_default().into()),
            ("id", id.to_string().into()),
        ],
    )
}
