//! Lists, holds, releases and cancels the mail that users have scheduled by JMAP.
//!
//! Invariants
//! - No action sends a message before its time.
//! - A recipient that the filter does not select is never held, released or removed. A message is only changed as a whole.
//! - Mail from an earlier password may be a thief's, so only a filter with its id or its reason releases it.

use admin_api::{
    ChangeScheduled, ListScheduled, QueueAction, QueueChanged, QueuePage, QueueReason, QueueRow, level_needed,
};
use cluster_directory::Read;
use delivery::DeliveryContext;
use delivery::limits::QUEUE_CHANGE_TIMEOUT;
use mail_model::{AccountId, Level, SubmissionId};
use mailstore::command::SubmissionStep;
use mailstore::front::OutboundQueue;
use mailstore::record::{SubmissionHoldReason, SubmissionRow};
use mailstore::{Account, StoreError};
use node_base::clock::now_ms;
use tokio::time::{Instant, timeout};

use super::change::{record, skip};
use super::mail_group;
use super::page_end::{parse_scheduled_cursor, scheduled_cursor};
use super::rows::RowBuilder;
use crate::failure::ApiError;
use crate::limits::{QUEUE_ROWS_MAX, SCHEDULED_MAIL_HOLD_TIMEOUT};
use crate::{CallContext, groups};

pub(crate) async fn list(node: CallContext, call: ListScheduled) -> Result<QueuePage, ApiError> {
    groups::ensure_exists(&node, call.group).await?;
    page(&node.delivery, &call).await
}

/// One page of the scheduled messages of one group.
pub async fn page(context: &DeliveryContext, call: &ListScheduled) -> Result<QueuePage, ApiError> {
    let queue = queue_of(context, call.group)?;
    let parse = |cursor: &str| {
        parse_scheduled_cursor(cursor).ok_or_else(|| ApiError::refused("no page of this list ends there"))
    };
    let mut after = call.after.as_deref().map(parse).transpose()?;
    let (mut page, mut row_builder) = (QueuePage::default(), RowBuilder::new(&context.directory, queue.group()));
    loop {
        let submissions = queue.unfinished_submissions(after).await?;
        if submissions.is_empty() {
            return Ok(page);
        }
        for (account, id, submission) in submissions {
            let mut rows = row_builder.build_scheduled_rows(account, id, &submission).await;
            rows.retain(|row| call.filter.selects(row));
            if !rows.is_empty() && page.rows.len() >= QUEUE_ROWS_MAX {
                (page.more, page.next) = (true, after.map(scheduled_cursor));
                return Ok(page);
            }
            page.rows.append(&mut rows);
            after = Some((account, id));
        }
    }
}

/// Checks the level of the group, which needs no quorum.
fn queue_of(context: &DeliveryContext, group: u32) -> Result<OutboundQueue, ApiError> {
    let group = mail_group(group)?;
    if context.store.supports_submission_holds(group) {
        Ok(context.store.outbound(group))
    } else {
        Err(ApiError::refused(level_needed(Level::SCHEDULED_MAIL_HOLDS)))
    }
}

pub(crate) async fn change(node: CallContext, call: ChangeScheduled) -> Result<QueueChanged, ApiError> {
    groups::ensure_exists(&node, call.group).await?;
    Box::pin(change_all(&node.delivery, &call)).await
}

/// Cancel safe: every step may be repeated.
pub async fn change_all(context: &DeliveryContext, call: &ChangeScheduled) -> Result<QueueChanged, ApiError> {
    let queue = queue_of(context, call.group)?;
    queue.catch_up().await?;
    let mut pass = ScheduledPass {
        context,
        call,
        queue,
        changed: QueueChanged::default(),
    };
    // From here on, mail may be changed before an error.
    pass.run().await.map_err(ApiError::uncertain)?;
    tracing::info!(group = call.group, action = ?call.action, "scheduled mail changed");
    Ok(pass.changed)
}

/// One pass over the scheduled mail of a group.
struct ScheduledPass<'c> {
    context: &'c DeliveryContext,
    call: &'c ChangeScheduled,
    queue: OutboundQueue,
    changed: QueueChanged,
}

impl ScheduledPass<'_> {
    async fn run(&mut self) -> Result<(), ApiError> {
        let deadline = Instant::now() + QUEUE_CHANGE_TIMEOUT;
        let mut row_builder = RowBuilder::new(&self.context.directory, self.queue.group());
        let mut page = self.queue.unfinished_submissions(None).await?;
        while let Some(last) = page.last().map(|(account, id, _)| (*account, *id)) {
            let (mut owner, mut selected) = (last.0, Vec::new());
            for (account, id, submission) in &page {
                if *account != owner {
                    self.apply(owner, std::mem::take(&mut selected)).await?;
                    owner = *account;
                }
                let rows = row_builder.build_scheduled_rows(owner, *id, submission).await;
                match rows.iter().filter(|row| self.call.filter.selects(row)).count() {
                    0 => {}
                    _ if !applies(self.call.action, submission) => {}
                    count if self.would_release_by_accident(&rows) => {
                        let reason = "mail that was scheduled under an earlier password stays held: \
                            release it by its id, or add --reason password";
                        skip(&mut self.changed, count, reason);
                    }
                    count if count < rows.len() => {
                        let reason = "a scheduled message is changed for all its recipients: name it by its id";
                        skip(&mut self.changed, count, reason);
                    }
                    count if Instant::now() >= deadline => {
                        skip(&mut self.changed, count, "the call timed out: repeat the command");
                    }
                    _ => selected.push((*id, rows)),
                }
            }
            self.apply(owner, selected).await?;
            page = self.queue.unfinished_submissions(Some(last)).await?;
        }
        Ok(())
    }

    fn would_release_by_accident(&self, rows: &[QueueRow]) -> bool {
        let ChangeScheduled { action, filter, .. } = self.call;
        let is_named = !filter.ids.is_empty() || filter.reason.is_some();
        *action == QueueAction::Release && !is_named && rows.iter().any(|row| row.reason() == QueueReason::Password)
    }

    /// Changes the selected submissions of one account.
    async fn apply(&mut self, owner: AccountId, selected: Vec<(SubmissionId, Vec<QueueRow>)>) -> Result<(), ApiError> {
        if selected.is_empty() {
            return Ok(());
        }
        let step = match self.call.action {
            QueueAction::Hold => SubmissionStep::Hold(SubmissionHoldReason::Administrator),
            QueueAction::Remove => SubmissionStep::Remove,
            QueueAction::Release => match self.context.directory.account(owner, Read::Fresh).await? {
                Some(account) if account.allows_sessions(now_ms()) => {
                    SubmissionStep::Release(account.password_set_at())
                }
                // Its mail would be refused at its time, and could not be released again.
                _ => {
                    let count = selected.iter().map(|(_, rows)| rows.len()).sum();
                    let reason = "the scheduled mail of a locked, disabled or removed account stays held";
                    skip(&mut self.changed, count, reason);
                    return Ok(());
                }
            },
            QueueAction::Retry | QueueAction::Bounce => return Ok(()),
        };
        let ids = Vec::from_iter(selected.iter().map(|(id, _)| *id));
        let account = self.context.store.account(owner, self.queue.group());
        let applied = account.advance_submissions(&ids, &step).await?;
        for ((_, rows), is_applied) in selected.into_iter().zip(applied) {
            match step {
                _ if !is_applied => {
                    let reason = "a scheduled message is being sent, or was just changed: repeat the command";
                    skip(&mut self.changed, rows.len(), reason);
                }
                SubmissionStep::Hold(_) => self.changed.held += rows.len(),
                SubmissionStep::Release(_) => self.changed.scheduled += rows.len(),
                _ => {
                    self.changed.dropped += rows.len();
                    for row in rows {
                        let line = record(self.context, row, "an administrator cancelled the scheduled message");
                        self.context.delivery_log.record(line);
                    }
                }
            }
        }
        Ok(())
    }
}

/// Whether the action has anything to do for an unfinished submission.
fn applies(action: QueueAction, submission: &SubmissionRow) -> bool {
    match action {
        QueueAction::Hold => submission.hold().is_none(),
        QueueAction::Release => submission.hold().is_some(),
        QueueAction::Remove => true,
        QueueAction::Retry | QueueAction::Bounce => false,
    }
}

/// Holds all mail that an account has scheduled.
pub(crate) async fn hold_all(account: &Account, reason: SubmissionHoldReason) -> Result<(), StoreError> {
    let mut submissions = account.unfinished_submissions().await?;
    submissions.retain(|(_, submission)| submission.is_scheduled());
    let ids = Vec::from_iter(submissions.into_iter().map(|(id, _)| id));
    let step = SubmissionStep::Hold(reason);
    account.advance_submissions(&ids, &step).await.map(drop)
}

/// Holds the scheduled mail at once, also that from before the upgrade whose password the worker has not recorded yet. A failure
/// must not fail the new password, and the worker compares the password again before it sends.
pub async fn hold_after_new_password(account: &Account) {
    if !account.store().supports_submission_holds(account.group()) {
        return;
    }
    let hold = Box::pin(hold_all(account, SubmissionHoldReason::NewPassword));
    if !matches!(timeout(SCHEDULED_MAIL_HOLD_TIMEOUT, hold).await, Ok(Ok(()))) {
        tracing::warn!(account = %account.id(), "failed to hold scheduled mail after a new password; the worker will");
    }
}
