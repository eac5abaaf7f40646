//! Attempts at queued deliveries. Each delivery is completed, deferred, or given up.

use std::collections::BTreeSet;

use cluster_directory::Read;
use mail_model::GroupId;
use mailstore::front::{BatchError, Freshness, GroupQueue, Placed, QueueBatch, QueuedDelivery};
use mailstore::limits::{QUEUE_RETRY_MS_MAX, QUEUED_MS};
use mailstore::record::QueuedRow;
use mailstore::{Rejection, StoreError};

use super::{QueueWorker, Settled, Undeliverable};

/// Deliveries that leave the queue.
pub(super) type Done<'q> = Vec<(&'q QueuedDelivery, Settled)>;
/// Deliveries that stay, each with the group where its account is now.
type DeferredDeliveries<'q> = Vec<(&'q QueuedDelivery, GroupId)>;

/// Why attempts are made.
#[derive(Clone, Copy)]
pub(super) enum AttemptTrigger {
    /// The deliveries are due.
    Due { now_ms: u64 },
    /// An administrator asks for an extra attempt. It is never the last one.
    Asked,
}

/// The attempts at one page of a queue.
pub(super) struct Attempts<'w, 'q> {
    worker: &'w QueueWorker,
    queue: &'w GroupQueue,
    occasion: AttemptTrigger,
    out_of_reach: &'w mut BTreeSet<GroupId>,
    done: Done<'q>,
    put_off: DeferredDeliveries<'q>,
}

impl<'w, 'q> Attempts<'w, 'q> {
    /// Groups in `unreachable` are skipped, and groups that turn out to be unreachable are added to it.
    pub(super) fn new(
        worker: &'w QueueWorker,
        queue: &'w GroupQueue,
        occasion: AttemptTrigger,
        out_of_reach: &'w mut BTreeSet<GroupId>,
    ) -> Self {
        Self {
            worker,
            queue,
            occasion,
            out_of_reach,
            done: Vec::new(),
            put_off: Vec::new(),
        }
    }

    pub(super) fn end(self) -> (Done<'q>, DeferredDeliveries<'q>) {
        (self.done, self.put_off)
    }

    /// Tries one batch.
    pub(super) async fn make(&mut self, mut batch: QueueBatch<'q>) {
        let target = batch.target();
        let mut ready = Vec::with_capacity(batch.deliveries.len());
        for delivery in std::mem::take(&mut batch.deliveries) {
            // Avoid resending to a full mailbox. The last attempt always sends, because the account may already have the message.
            let row = delivery.row();
            let may_wait = batch.heeds_quota() && !is_last_attempt(row, self.occasion);
            match may_wait && self.is_full(row).await {
                true => self.put_off.push((delivery, target)),
                false => ready.push(delivery),
            }
        }
        batch.deliveries = ready;
        if batch.deliveries.is_empty() {
            return;
        }
        match self.deliver(&batch).await {
            Ok(answers) => {
                for (delivery, answer) in batch.deliveries.into_iter().zip(answers) {
                    self.take_answer(delivery, answer).await;
                }
            }
            Err(error) => {
                tracing::debug!(source = %self.queue.group(), %target, %error, "failed to deliver queued mail, deferred");
                let why = match batch.heeds_quota() {
                    true => Undeliverable::Full,
                    false => Undeliverable::Expired,
                };
                for delivery in batch.deliveries {
                    self.try_again(delivery, target, why).await;
                }
            }
        }
    }

    async fn deliver(&mut self, batch: &QueueBatch<'_>) -> Result<Vec<Result<Placed, StoreError>>, BatchError> {
        let target = batch.target();
        if self.out_of_reach.contains(&target) {
            let error = StoreError::Unavailable("the group was unreachable earlier in this round".to_owned());
            return Err(BatchError::Target(error));
        }
        let delivered = self.queue.deliver(batch).await;
        if let Err(BatchError::Target(error)) = &delivered
            && is_temporary(error)
        {
            self.out_of_reach.insert(target);
        }
        delivered
    }

    async fn take_answer(&mut self, delivery: &'q QueuedDelivery, answer: Result<Placed, StoreError>) {
        let error = match answer {
            Ok(placed) => return self.end_as(delivery, Settled::Placed(placed)).await,
            Err(error) => error,
        };
        let row = delivery.row();
        let (group, why) = match error.rejection() {
            // The group does not say what became of the account; the directory does.
            Some(Rejection::NoSuchAccount) => match self.worker.directory.account(row.account, Read::Fresh).await {
                Ok(Some(account)) => (account.group, Undeliverable::Expired),
                Ok(None) => return self.give_up(delivery, Undeliverable::NoSuchAccount).await,
                Err(_) => (row.group, Undeliverable::Expired),
            },
            Some(Rejection::OverQuota) => (row.group, Undeliverable::Full),
            _ => {
                tracing::warn!(group = %row.group, %error, "the group refused a queued delivery, deferred");
                (row.group, Undeliverable::Expired)
            }
        };
        self.try_again(delivery, group, why).await;
    }

    /// Whether an account is known to be over quota.
    async fn is_full(&mut self, row: &QueuedRow) -> bool {
        if self.out_of_reach.contains(&row.group) {
            return false;
        }
        let account = self.worker.store.account(row.account, row.group);
        let freshness = match self.occasion {
            AttemptTrigger::Due { .. } => Freshness::Seen,
            // The administrator may have raised the quota a moment ago.
            AttemptTrigger::Asked => Freshness::Latest,
        };
        let quota = account.quota(freshness).await;
        if let Err(StoreError::Unavailable(_)) = quota {
            self.out_of_reach.insert(row.group);
        }
        quota.is_ok_and(|quota| !quota.fits(1))
    }

    /// Handles a failed attempt: defers the delivery to the account's current group, or gives up after the last attempt.
    async fn try_again(&mut self, delivery: &'q QueuedDelivery, group: GroupId, why: Undeliverable) {
        if is_last_attempt(delivery.row(), self.occasion) {
            self.give_up(delivery, why).await;
        } else {
            self.put_off.push((delivery, group));
        }
    }

    async fn give_up(&mut self, delivery: &'q QueuedDelivery, why: Undeliverable) {
        self.end_as(delivery, Settled::Undeliverable(why)).await;
    }

    /// A delivery stays queued until its DSN is sent. Retrying one that is already in its mailbox stores no duplicate.
    async fn end_as(&mut self, delivery: &'q QueuedDelivery, how: Settled) {
        match Box::pin(self.worker.notify(self.queue, delivery, how)).await {
            Ok(()) => self.done.push((delivery, how)),
            Err(reason) => {
                let row = delivery.row();
                tracing::warn!(recipient = row.recipient, %reason, "failed to queue the DSN, will retry");
                self.put_off.push((delivery, row.group));
            }
        }
    }
}

/// Whether an attempt made now is the last. The first attempt after the queue was left unprocessed for a long time never is: all
/// groups may have been down as long, and may be about to return.
fn is_last_attempt(row: &QueuedRow, occasion: AttemptTrigger) -> bool {
    let AttemptTrigger::Due { now_ms } = occasion else {
        return false;
    };
    let was_seen_to = now_ms.saturating_sub(row.next_ms) <= QUEUE_RETRY_MS_MAX;
    was_seen_to && row.queued_ms.saturating_add(QUEUED_MS) <= now_ms
}

/// Whether the error means that the group temporarily accepts nothing.
fn is_temporary(error: &StoreError) -> bool {
    matches!(
        error,
        StoreError::Unavailable(_) | StoreError::NoSpace(_) | StoreError::Uncertain(_)
    )
}
