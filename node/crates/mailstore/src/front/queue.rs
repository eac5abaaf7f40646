//! Queues deliveries that could not be made directly (DESIGN M13, D17). The module `queued` processes the queue.
//!
//! Invariant: nothing is queued unless the whole transaction then succeeds.

use mail_model::LogIndex;

use super::deliver::{GroupAttempt, KeyedRecipient};
use super::{Accepted, Body, Delivery, Mailstore, Queued, StoreError};
use crate::command::{Enqueue, EnqueueFor};
use crate::limits::{ENQUEUE_WITHIN, PATH_BYTES_MAX, RECIPIENTS_PER_COMMAND, SOURCES_TRIED};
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
        let is_unasked = |attempt: &GroupAttempt<'_>| attempt.recipients.iter().all(|keyed| !keyed.to.has_free_quota);
        let may_hold = |attempt: &GroupAttempt<'_>| has_remote_alias_members && is_unasked(attempt);
        let mut sources: Vec<_> = attempts
            .iter()
            .enumerate()
            .filter(|(_, attempt)| attempt.has_answered || may_hold(attempt))
            .collect();
        // Prefer a group that has stored the body, so that it need not be sent again.
        sources.sort_by_key(|(_, attempt)| (attempt.stored.is_none(), !attempt.has_answered));
        let waiting: Vec<_> = attempts.iter().flat_map(failed_recipients).collect();
        let mut used = None;
        for (at, source) in sources.into_iter().take(SOURCES_TRIED) {
            match self.enqueue(body, delivery, sender, source, &waiting).await {
                Ok(stored) => {
                    used = Some((at, stored));
                    break;
                }
                Err(error) => {
                    tracing::debug!(source = %source.group, %error, "failed to queue the delivery in this group")
                }
            }
        }
        if let Some((at, stored)) = used {
            attempts[at].stored = stored;
            let (source, delivery) = (attempts[at].group, delivery.id);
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
        waiting: &[(&KeyedRecipient<'_>, bool)],
    ) -> Result<Option<LogIndex>, StoreError> {
        let names: Vec<_> = waiting.iter().filter_map(|(keyed, _)| keyed.recipient_key()).collect();
        self.flush_matching_closes(source.group, &names, ENQUEUE_WITHIN).await?;
        let mut stored = source.stored;
        for chunk in waiting.chunks(RECIPIENTS_PER_COMMAND) {
            let (body_source, blob) = body.source_or(stored, source.group)?;
            let to = |(keyed, enforces_quota): &(&KeyedRecipient<'_>, bool)| {
                Some(EnqueueFor {
                    account: keyed.to.account,
                    group: keyed.to.group,
                    prefix: keyed.to.prefix.clone(),
                    key: keyed.key?,
                    recipient: keyed.to.path.clone(),
                    enforces_quota: *enforces_quota,
                    requested_dsn: keyed.to.requested_dsn.clone(),
                    is_junk: keyed.to.is_junk,
                })
            };
            let command = Enqueue {
                source: body_source,
                date: delivery.date,
                delivery: delivery.id,
                sender: sender.to_owned(),
                message_id: delivery.message_id.clone().filter(|id| id.len() <= PATH_BYTES_MAX),
                recipients: chunk.iter().filter_map(to).collect(),
                received_ms: delivery.received_ms,
            };
            let (body, _) = self.run(source.group, command, blob, ENQUEUE_WITHIN).await?;
            stored = stored.or(body);
        }
        Ok(stored)
    }
}

fn is_full(error: &StoreError) -> bool {
    error.rejection() == Some(Rejection::OverQuota)
}

/// Whether some recipients failed and all of them can be queued. Unreachable recipients can be queued if `may_queue` is set.
/// Recipients that are over quota, or whose group's disks are full, can be queued if another recipient has the message.
fn can_queue_all(attempts: &[GroupAttempt<'_>], may_queue: bool, has_remote_alias_members: bool) -> bool {
    let answers = || attempts.iter().flat_map(|attempt| &attempt.results);
    let any_accepted = answers().any(Result::is_ok);
    // A client that must resend everything may change the message, and the other recipients would then get it twice.
    let can_wait = |error: &StoreError| match error {
        StoreError::NoSpace(_) => may_queue && any_accepted,
        error => may_queue && is_unreachable(error) || (any_accepted || has_remote_alias_members) && is_full(error),
    };
    let mut failed = answers().filter_map(|answer| answer.as_ref().err()).peekable();
    let up_to_date = attempts.iter().all(|attempt| attempt.is_up_to_date);
    failed.peek().is_some() && up_to_date && failed.all(can_wait)
}

/// Returns the failed recipients of an attempt, each with whether it is over quota.
fn failed_recipients<'a, 'r>(attempt: &'a GroupAttempt<'r>) -> impl Iterator<Item = (&'a KeyedRecipient<'r>, bool)> {
    let both = attempt.recipients.iter().zip(&attempt.results);
    both.filter_map(|(to, answer)| Some((to, is_full(answer.as_ref().err()?))))
}

/// Marks the failed recipients as queued.
fn mark_queued(attempts: &mut [GroupAttempt<'_>], queued: Queued) {
    let answers = attempts.iter_mut().flat_map(|attempt| &mut attempt.results);
    answers
        .filter(|answer| answer.is_err())
        .for_each(|answer| *answer = Ok(Accepted::Queued(queued)));
}
