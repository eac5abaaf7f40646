//! The worker for the delivery queues that this node leads (DESIGN M13). It delivers due messages, defers those that cannot be
//! delivered yet, and bounces those that cannot be delivered at all. `docs/developer/delivery.md` has the states.
//!
//! Invariant: a delivery leaves the queue only after its message, or the DSN about it, is committed at its destination.
//!
//! Must not know: how a queue is stored.

mod attempt;
mod change;
mod dsn;
mod filter;
#[cfg(test)]
mod tests;

use futures::future::BoxFuture;
use std::collections::BTreeSet;

use attempt::Attempts;
use cluster_directory::Directory;
use futures::StreamExt;
use mail_model::GroupId;
use mailstore::front::{GroupQueue, LedQueues, QueueBatch, QueuedDelivery, StoredDelivery};
use mailstore::{Mailstore, StoreError};
use node_base::clock::now_ms;
use node_base::settings::Settings;
use node_base::time_zone::ClusterZone;
use node_base::worker::Worker;

use super::Notifier;
use super::limits::{QUEUE_CONCURRENCY, QUEUE_COUNT_INTERVAL_ROUNDS, QUEUE_PAGES_PER_ROUND, QUEUE_POLL_INTERVAL};
use crate::DeliveryContext;
use crate::filtering::Filters;
use crate::log::{DeliveryLog, DeliveryRecord, LoggedOutcome};
pub use change::queue_row;

/// The protocol name of queued deliveries in the delivery log.
const PROTOCOL: &str = "queue";

/// Why a delivery is given up.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Undeliverable {
    /// The directory says that the account is removed.
    NoSuchAccount,
    /// The account's group could not be reached for [`QUEUED_MS`](mailstore::limits::QUEUED_MS).
    Expired,
    /// The account was over quota for [`QUEUED_MS`](mailstore::limits::QUEUED_MS).
    Full,
    /// An administrator removed the delivery.
    Removed,
}

/// How a delivery leaves the queue.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Settled {
    /// The message is delivered. The text says what the account's scripts have done.
    Placed(StoredDelivery, Option<String>),
    /// The delivery is given up. The sender gets a bounce, unless the message was itself a DSN.
    Undeliverable(Undeliverable),
}

/// Processes the delivery queues until it is dropped.
pub struct QueueWorker {
    store: Mailstore,
    directory: Directory,
    notifier: Notifier,
    filters: Filters,
    queues: LedQueues,
    delivery_log: DeliveryLog,
    settings: Settings,
    zone: ClusterZone,
}

impl Worker for QueueWorker {
    const NAME: &'static str = "queue";

    /// Runs for ever. Cancel safe: every step may be repeated.
    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            let mut ticker = tokio::time::interval(QUEUE_POLL_INTERVAL);
            ticker.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
            for round in 0..=u32::MAX {
                ticker.tick().await;
                self.run_round(now_ms()).await;
                if round % QUEUE_COUNT_INTERVAL_ROUNDS == 0 {
                    self.update_gauge().await;
                }
            }
        })
    }
}

impl QueueWorker {
    /// Creates a worker for whichever groups this node currently leads.
    pub fn new(context: &DeliveryContext) -> Self {
        Self::with_notifier(
            Notifier::new(context),
            context.filters.clone(),
            context.delivery_log.clone(),
            context.settings.clone(),
            context.zone.clone(),
        )
    }

    fn with_notifier(
        notifier: Notifier,
        filters: Filters,
        delivery_log: DeliveryLog,
        settings: Settings,
        zone: ClusterZone,
    ) -> Self {
        Self {
            queues: LedQueues::new(notifier.store.clone()),
            store: notifier.store.clone(),
            directory: notifier.directory.clone(),
            notifier,
            filters,
            delivery_log,
            settings,
            zone,
        }
    }

    /// Runs one round over all groups that this node leads.
    async fn run_round(&self, now_ms: u64) {
        let process = |group| async move {
            if let Err(error) = self.process_group(group, now_ms).await {
                tracing::debug!(%group, %error, "failed to process the delivery queue, will retry");
            }
        };
        futures::stream::iter(self.queues.groups().into_iter().map(process))
            .buffer_unordered(QUEUE_CONCURRENCY)
            .collect::<()>()
            .await;
    }

    #[expect(clippy::cast_precision_loss, reason = "a gauge is a float, and the count is bounded")]
    async fn update_gauge(&self) {
        let waiting = self.queues.count().await;
        metrics::gauge!("holdfast_queue_deliveries").set(waiting as f64);
    }

    /// Completes or defers every due delivery of a group.
    async fn process_group(&self, group: GroupId, now_ms: u64) -> Result<(), StoreError> {
        let mut queue = self.store.queue(group);
        // Wait for an unreachable group only once per round.
        let mut unreachable = BTreeSet::new();
        for _ in 0..QUEUE_PAGES_PER_ROUND {
            let page = queue.due(now_ms).await?;
            if page.is_empty() {
                break;
            }
            let mut attempts = Attempts::new(self, &queue, attempt::AttemptTrigger::Due { now_ms }, &mut unreachable);
            for batch in QueueBatch::split_page(&page) {
                attempts.try_batch(batch).await;
            }
            let (settled, deferred) = attempts.finish();
            queue.defer(&deferred).await?;
            self.settle(&mut queue, &settled).await?;
        }
        Ok(())
    }

    /// Logs deliveries in the delivery log, and removes them from the queue.
    async fn settle(&self, queue: &mut GroupQueue, settled: &[(&QueuedDelivery, Settled)]) -> Result<(), StoreError> {
        for (delivery, outcome) in settled {
            self.record(delivery, outcome);
        }
        let settled: Vec<_> = settled.iter().map(|(delivery, _)| *delivery).collect();
        queue.complete(&settled).await
    }

    /// Logs a delivery that is about to leave the queue. A failure before its removal duplicates the line.
    fn record(&self, delivery: &QueuedDelivery, settled: &Settled) {
        let row = delivery.row();
        let (outcome, label) = match settled {
            Settled::Placed(placed, _) => (LoggedOutcome::placed(row.account, placed, None), "delivered"),
            Settled::Undeliverable(reason) => {
                let (enhanced, text) = dsn::status(*reason);
                let (code, enhanced, text) = (550, Some(enhanced.to_string()), text.to_owned());
                (LoggedOutcome::Refused { code, enhanced, text }, "failed")
            }
        };
        metrics::counter!("holdfast_queue_settled_total", "outcome" => label).increment(1);
        self.delivery_log.record(DeliveryRecord {
            time_ms: now_ms(),
            id: delivery.id_text(),
            node: self.settings.node.clone(),
            protocol: PROTOCOL.to_owned(),
            peer: "local".to_owned(),
            tls: false,
            helo: None,
            sender: row.sender.clone(),
            recipient: row.recipient.clone(),
            accounts: match settled {
                Settled::Placed(..) => Vec::new(),
                Settled::Undeliverable(_) => vec![row.account.0],
            },
            message_id: row.message_id.clone(),
            bytes: 0,
            screened: None,
            outcome,
            sent_by: None,
            filtered: match settled {
                Settled::Placed(_, filtered) => filtered.clone(),
                Settled::Undeliverable(_) => None,
            },
        });
    }
}
