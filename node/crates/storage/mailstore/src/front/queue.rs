//! Queues deliveries that could not be made directly (DESIGN M13, D17). The module `queued` processes the queue.
//!
//! Invariant: nothing is queued unless the whole transaction then succeeds.

use mail_model::LogIndex;

use super::deliver::{GroupAttempt, KeyedRecipient};
use super::{Accepted, Body, Delivery, Mailstore, Queued, StoreError};
use crate::command::{Enqueue, QueuedRecipient};
use crate::limits::{ENQUEUE_GROUPS_MAX, ENQUEUE_TIMEOUT, PATH_BYTES_MAX, RECIPIENTS_PER_COMMAND};
use crate::rejection::Rejection;

/// Whether a group was unreachable, so that its recipients can only be queued.
fn is_unreachable(error: &StoreError) -> bool {
    matches!(error, StoreError::Unavailable(_) | StoreError::Uncertain(_))
}

impl Mailstore {
    /// Queues the recipients that are unreachable or over quota in a group that has answered, and updates their answers. Does so
    /// only if the whole transaction then succeeds.
    pub(super) async fn queue_failed_recipients(
        &self,
        body: &Body,
        delivery: &Delivery,
        sender: &str,
        attempts: &mut [GroupAttempt<'_>],
    ) {
        let has_remote_alias_members = delivery
            .outgoing
            .as_ref()
            .is_some_and(|others| others.has_alias_members);
        if !can_queue_all(attempts, delivery.may_queue, has_remote_alias_members) {
            return;
        }
        // No command was sent to a group whose recipients are all over quota.
        let was_skipped =
            |attempt: &GroupAttempt<'_>| attempt.recipients.iter().all(|keyed| !keyed.recipient.has_free_quota);
        let can_hold_queue = |attempt: &GroupAttempt<'_>| has_remote_alias_members && was_skipped(attempt);
        let mut sources: Vec<_> = attempts
            .iter()
            .enumerate()
            .filter(|(_, attempt)| attempt.has_answered || can_hold_queue(attempt))
            .collect();
        // Prefer a group that has stored the body, so that it need not be sent again.
        sources.sort_by_key(|(_, attempt)| (attempt.stored_body.is_none(), !attempt.has_answered));
        let recipients_to_queue: Vec<_> = attempts.iter().flat_map(failed_recipients).collect();
        let mut chosen_source = None;
        for (attempt_index, source) in sources.into_iter().take(ENQUEUE_GROUPS_MAX) {
            match self.enqueue(body, delivery, sender, source, &recipients_to_queue).await {
                Ok(stored) => {
                    chosen_source = Some((attempt_index, stored));
                    break;
                }
                Err(error) => {
                    tracing::debug!(source = %source.group, %error, "failed to queue the delivery in this group")
                }
            }
        }
        if let Some((attempt_index, stored)) = chosen_source {
            attempts[attempt_index].stored_body = stored;
            let (source, delivery) = (attempts[attempt_index].group, delivery.id);
            mark_queued(attempts, Queued { source, delivery });
        }
    }

    /// Queues the failed recipients in the group of `source`. Returns the stored body.
    async fn enqueue(
        &self,
        body: &Body,
        delivery: &Delivery,
        sender: &str,
        source: &GroupAttempt<'_>,
        recipients_to_queue: &[(&KeyedRecipient<'_>, bool)],
    ) -> Result<Option<LogIndex>, StoreError> {
        let recipient_keys: Vec<_> = recipients_to_queue
            .iter()
            .filter_map(|(keyed, _)| keyed.recipient_key())
            .collect();
        self.flush_matching_closes(source.group, &recipient_keys, ENQUEUE_TIMEOUT)
            .await?;
        let mut stored = source.stored_body;
        for chunk in recipients_to_queue.chunks(RECIPIENTS_PER_COMMAND) {
            let (body_source, blob) = body.source_or(stored, source.group)?;
            let to_queued_recipient = |(keyed, enforces_quota): &(&KeyedRecipient<'_>, bool)| {
                Some(QueuedRecipient {
                    account: keyed.recipient.account,
                    group: keyed.group,
                    prefix: keyed.recipient.prefix.clone(),
                    key: keyed.key?,
                    recipient: keyed.recipient.path.clone(),
                    enforces_quota: *enforces_quota,
                    requested_dsn: keyed.recipient.requested_dsn.clone(),
                    is_junk: keyed.recipient.is_junk,
                    calendar_author: body.calendar_author(delivery.author, source.group),
                })
            };
            let command = Enqueue {
                source: body_source,
                date: delivery.date,
                delivery: delivery.id,
                sender: sender.to_owned(),
                message_id: delivery.message_id.clone().filter(|id| id.len() <= PATH_BYTES_MAX),
                recipients: chunk.iter().filter_map(to_queued_recipient).collect(),
                received_ms: delivery.received_ms,
            };
            let (body, _) = self.run(source.group, command, blob, ENQUEUE_TIMEOUT).await?;
            stored = stored.or(body);
        }
        Ok(stored)
    }
}

fn is_over_quota(error: &StoreError) -> bool {
    error.rejection() == Some(Rejection::OverQuota)
}

/// Whether some recipients failed and all of them can be queued. Unreachable recipients can be queued if `may_queue` is set.
/// Recipients that are over quota, or whose group's disks are full, can be queued if another recipient has the message.
/// Recipients whose scripts have to run again, or whose account is moving, can always be queued.
fn can_queue_all(attempts: &[GroupAttempt<'_>], may_queue: bool, has_remote_alias_members: bool) -> bool {
    let answers = || attempts.iter().flat_map(|attempt| &attempt.results);
    let is_outdated = |error: &StoreError| error.rejection().is_some_and(Rejection::needs_redelivery);
    let any_accepted = answers().any(|answer| answer.as_ref().err().is_none_or(is_outdated));
    // A client that must resend everything may change the message, and the other recipients would then get it twice.
    let can_queue = |error: &StoreError| match error {
        error if is_outdated(error) => true,
        StoreError::NoSpace(_) => may_queue && any_accepted,
        error => {
            may_queue && is_unreachable(error) || (any_accepted || has_remote_alias_members) && is_over_quota(error)
        }
    };
    let mut failed = answers().filter_map(|answer| answer.as_ref().err()).peekable();
    let up_to_date = attempts.iter().all(|attempt| attempt.is_up_to_date);
    failed.peek().is_some() && up_to_date && failed.all(can_queue)
}

/// Returns the failed recipients of an attempt, each with whether it is over quota.
fn failed_recipients<'a, 'r>(attempt: &'a GroupAttempt<'r>) -> impl Iterator<Item = (&'a KeyedRecipient<'r>, bool)> {
    let results = attempt.recipients.iter().zip(&attempt.results);
    results.filter_map(|(to, answer)| Some((to, is_over_quota(answer.as_ref().err()?))))
}

/// Marks the failed recipients as queued.
fn mark_queued(attempts: &mut [GroupAttempt<'_>], queued: Queued) {
    let answers = attempts.iter_mut().flat_map(|attempt| &mut attempt.results);
    answers
        .filter(|answer| answer.is_err())
        .for_each(|answer| *answer = Ok(Accepted::Queued(queued)));
}
