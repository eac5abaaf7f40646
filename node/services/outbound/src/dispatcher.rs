//! The outbound queue worker of this node. It runs a [`QueueRunner`] for each group, and tells the runners which nodes can send.
//!
//! Invariant: all queue runners share [`CLAIMED_RECIPIENTS_MAX`] permits, in FIFO order.

use std::collections::BTreeSet;
use std::sync::Arc;

use delivery::log::AttemptResult;
use delivery::{BounceListener, DeliveryContext, Notifier};
use futures::future::BoxFuture;
use mailstore::front::QueueKind;
use membership::context::NodeContext;
use metrics::{counter, describe_counter, describe_gauge, gauge};
use node_base::poll::next_poll;
use node_base::worker::Worker;
use tokio::sync::{Semaphore, watch};
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};
use tokio_util::task::task_tracker::TaskTrackerToken;

use super::Fitness;
use super::context::OutboundContext;
use super::env::{NodeOutboundEnv, OutboundEnv};
use super::limits::{
    CLAIMED_RECIPIENTS_MAX, DSN_CONCURRENCY, QUEUE_GAUGE_INTERVAL, SENDER_VIEW_REFRESH_INTERVAL,
    SHUTDOWN_CLAIMS_TIMEOUT,
};
use super::runner::QueueRunner;
use super::smtp_client::SmtpClient;

/// Starts and supervises the queue runners. Exits when the node stops.
pub(super) struct Dispatcher<P> {
    pub(super) context: Arc<OutboundContext<P>>,
    /// Shutdown waits for this worker as it does for a session, because the groups must still be running when claims are
    /// released.
    pub(super) _session: TaskTrackerToken,
}

/// Creates the outbound queue worker of a node.
pub fn dispatcher(
    delivery: &Arc<DeliveryContext>,
    node: Arc<NodeContext>,
    (client, fitness): (SmtpClient, Fitness),
    bounce_listener: Arc<dyn BounceListener>,
    session: TaskTrackerToken,
) -> impl Worker + use<> {
    let context = OutboundContext {
        env: NodeOutboundEnv::new(node.clone(), fitness, delivery.clone(), client),
        notifier: Notifier::new(delivery),
        bounce_listener,
        report_counter: delivery.report_counter.clone(),
        delivery_log: delivery.delivery_log.clone(),
        settings: delivery.settings.clone(),
        zone: delivery.zone.clone(),
        stopping: node.stopping.clone(),
        recipient_permits: Arc::new(Semaphore::new(CLAIMED_RECIPIENTS_MAX)),
        dsn_permits: Semaphore::new(DSN_CONCURRENCY),
    };
    Dispatcher {
        context: Arc::new(context),
        _session: session,
    }
}

impl<P: OutboundEnv> Worker for Dispatcher<P> {
    const NAME: &'static str = "outbound";

    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            describe_metrics();
            let mut runners = JoinSet::new();
            tokio::select! {
                () = self.context.stopped() => {}
                () = self.start_runners(&mut runners) => {}
                () = self.export_gauges() => {}
            }
            if timeout(SHUTDOWN_CLAIMS_TIMEOUT, runners.join_all()).await.is_err() {
                tracing::warn!("timed out releasing this node's claims, some outbound mail waits until they expire");
            }
        })
    }
}

impl<P: OutboundEnv> Dispatcher<P> {
    /// Starts a queue runner for each group that has none, and keeps the sender view up to date. Runs forever.
    async fn start_runners(&self, runners: &mut JoinSet<()>) {
        let OutboundContext { env, notifier, .. } = &*self.context;
        let view = loop {
            match env.sender_view().await {
                Some(initial_view) => break watch::Sender::new(initial_view),
                None => next_poll(SENDER_VIEW_REFRESH_INTERVAL).await,
            }
        };
        let mut started = BTreeSet::new();
        loop {
            for group in notifier.store.outbound_groups() {
                if started.insert(group) {
                    let runner = QueueRunner::new(self.context.clone(), notifier.store.outbound(group));
                    runners.spawn(runner.run(view.subscribe()));
                }
            }
            next_poll(SENDER_VIEW_REFRESH_INTERVAL).await;
            if let Some(Err(error)) = runners.try_join_next() {
                // The supervisor reports the panic and restarts all queue runners.
                std::panic::resume_unwind(
                    error
                        .try_into_panic()
                        .unwrap_or_else(|error| Box::new(error.to_string())),
                );
            }
            if let Some(new_view) = env.sender_view().await.filter(|new_view| *new_view != *view.borrow()) {
                view.send_replace(new_view);
            }
        }
    }

    /// Exports gauges for the queues that this node leads, so that a sum over all nodes counts each queue once. Runs forever.
    #[expect(clippy::cast_precision_loss, reason = "a gauge is a float")]
    async fn export_gauges(&self) {
        let OutboundContext { env, notifier, .. } = &*self.context;
        loop {
            let (mut rows, mut held, mut age_ms) = (0, 0, 0);
            for group in notifier.store.led_groups_with(QueueKind::Outbound).await {
                let summary = notifier.store.outbound(group).summary().await.unwrap_or_default();
                rows += summary.rows;
                held += summary.held;
                age_ms = age_ms.max(
                    summary
                        .oldest_ms
                        .map_or(0, |oldest| env.now_ms().saturating_sub(oldest)),
                );
            }
            gauge!("holdfast_outbound_queued").set(rows as f64);
            gauge!("holdfast_outbound_held").set(held as f64);
            gauge!("holdfast_outbound_oldest_seconds").set((age_ms / 1_000) as f64);
            sleep(QUEUE_GAUGE_INTERVAL).await;
        }
    }
}

impl<P> OutboundContext<P> {
    /// Waits until the node stops. Cancel safe.
    pub(super) async fn stopped(&self) {
        // A closed channel means that the node is gone.
        let _ = self.stopping.clone().wait_for(|is_stopping| *is_stopping).await;
    }
}

fn describe_metrics() {
    describe_gauge!(
        "holdfast_outbound_queued",
        "messages for other sites in the groups that this node leads, once for each domain"
    );
    describe_gauge!(
        "holdfast_outbound_held",
        "queued outbound messages that are held for an administrator"
    );
    describe_gauge!(
        "holdfast_outbound_oldest_seconds",
        "the age of the oldest queued outbound message"
    );
    describe_counter!(
        "holdfast_outbound_attempts_total",
        "attempts at recipients of other sites, by result"
    );
    for result in AttemptResult::ALL {
        counter!("holdfast_outbound_attempts_total", "result" => result.name()).increment(0);
    }
}
