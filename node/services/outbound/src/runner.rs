//! This node's runner for the outbound queue of one group. Three loops run concurrently: one claims, one renews, one settles.
//! Each claimed row runs as a separate [`SendTask`].
//!
//! Invariants
//! - Each loop has at most one log entry in flight. Work that arrives meanwhile is batched into the next entry.
//! - A result is retained until the group has accepted it.
//! - The node releases its claims only while no send task runs.
//! - The nodes with a replica of the group are *responsible*: they always follow the queue. So is each node that can send to MX
//!   hosts, since no node knows whether another one can. Any other node follows the queue only while it has mail to send there.
//! - Only a responsible node takes over. Another may not have noticed an outage, and would not wait for late results.

use std::collections::VecDeque;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use futures::FutureExt;
use mailstore::StoreError;
use mailstore::command::{ClaimOutbound, Settlement};
use mailstore::front::{OutboundFeed, OutboundQueue};
use mailstore::limits::OUTBOUND_ROWS_PER_COMMAND;
use mailstore::record::{OutboundSummary, SubQueue};
use tokio::sync::{mpsc, watch};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, sleep_until, timeout};

use super::claims::{ClaimGuard, Claims};
use super::context::OutboundContext;
use super::env::OutboundEnv;
use super::limits::{
    BATCH_WINDOW, CLAIM_RENEWAL_INTERVAL, CLAIM_RETRY_DELAY, QUEUE_ROLE_CHECK_INTERVAL, RECIPIENTS_PER_CLAIM,
    SETTLE_GRACE_PERIOD, SHUTDOWN_REPLY_TIMEOUT, SLEEP_MAX, UNFOLLOWED_QUEUE_READ_INTERVAL,
};
use super::send_task::SendTask;
use super::sender_view::{NextClaim, SenderView};

/// The result of a send task: the settlement for the group, and the claim that it settles.
type SendOutcome = (Settlement, ClaimGuard);

/// Claims, renews and settles the rows of one group's outbound queue.
pub(super) struct QueueRunner<P> {
    context: Arc<OutboundContext<P>>,
    queue: OutboundQueue,
    claims: Claims,
    has_claimed: AtomicBool,
}

/// The running send tasks, and the channel for their outcomes. The shared semaphore limits both.
struct SendTasks {
    tasks: JoinSet<()>,
    outcomes: mpsc::UnboundedSender<SendOutcome>,
}

impl<P: OutboundEnv> QueueRunner<P> {
    pub(super) fn new(context: Arc<OutboundContext<P>>, queue: OutboundQueue) -> Self {
        Self {
            context,
            queue,
            claims: Claims::default(),
            has_claimed: AtomicBool::new(false),
        }
    }

    /// Runs until the node stops.
    pub(super) async fn run(self, mut view: watch::Receiver<SenderView>) {
        let (outcomes, outcome_rx) = mpsc::unbounded_channel();
        let claim_and_renew = async {
            let tasks = JoinSet::new();
            let mut sends = SendTasks { tasks, outcomes };
            tokio::select! {
                biased;
                () = self.context.stopped() => {}
                () = self.claim_loop(&mut view, &mut sends) => {}
                () = self.renew_loop() => {}
            }
            self.claims.expire_all();
            let replies = async { while sends.tasks.join_next().await.is_some() {} };
            let _ = timeout(SHUTDOWN_REPLY_TIMEOUT, replies).await;
            sends.tasks.shutdown().await;
        };
        tokio::join!(claim_and_renew, self.settle_loop(outcome_rx));
        let node_id = view.borrow().node;
        if self.has_claimed.load(Ordering::Relaxed)
            && let Err(error) = self.queue.release_claims(node_id).await
        {
            self.log_error(&error, "failed to release the claims, they will expire");
        }
    }

    async fn claim_loop(&self, view: &mut watch::Receiver<SenderView>, sends: &mut SendTasks) {
        let mut feed = self.retry_forever(|| self.initialize(view)).await;
        loop {
            let needs_feed = self.needs_feed(&view.borrow(), feed.summary());
            if !needs_feed {
                drop(feed);
                self.wait_until_concerned(view).await;
                feed = self.retry_forever(|| self.queue.subscribe()).await;
            } else if let Err(error) = self.claim_or_wait(view, &mut feed, sends).await {
                self.log_error(&error, "failed to claim, waiting for the group");
                self.retry_forever(|| self.queue.catch_up()).await;
                sleep(SETTLE_GRACE_PERIOD).await;
                feed = self.retry_forever(|| self.queue.subscribe()).await;
            }
        }
    }

    fn is_responsible(&self, view: &SenderView) -> bool {
        let group = self.queue.group();
        view.is_serving()
            && (view.is_mx_sender || self.context.env.has_replica(group) || view.unserved_groups.contains(&group))
    }

    /// Held mail counts, because an administrator may release it to this node at any time.
    fn needs_feed(&self, view: &SenderView, summary: &OutboundSummary) -> bool {
        summary.held > 0 || view.next_claim(summary, false).is_some() || self.is_responsible(view)
    }

    /// Waits, without following the queue, until this node may have to claim from it. Cancel safe.
    async fn wait_until_concerned(&self, view: &watch::Receiver<SenderView>) {
        let becomes_responsible = async {
            let mut view = view.clone();
            loop {
                let is_responsible = self.is_responsible(&view.borrow_and_update());
                if is_responsible {
                    break;
                }
                tokio::select! {
                    () = sleep(QUEUE_ROLE_CHECK_INTERVAL) => {}
                    Ok(()) = view.changed() => {}
                }
            }
        };
        let finds_mail = async {
            loop {
                sleep(UNFOLLOWED_QUEUE_READ_INTERVAL).await;
                let summary = self.queue.summary().await.unwrap_or_default();
                if view.borrow().next_claim(&summary, false).is_some() {
                    break;
                }
            }
        };
        tokio::select! {
            () = self.queue.wait_for_own_mail() => {}
            () = becomes_responsible => {}
            () = finds_mail => {}
        }
    }

    /// Subscribes to the queue, and releases any claims that this node holds at startup, because they belong to a previous
    /// process.
    async fn initialize(&self, view: &watch::Receiver<SenderView>) -> Result<OutboundFeed, StoreError> {
        let (feed, node_id) = (self.queue.subscribe().await?, view.borrow().node);
        if feed.summary().sub_queue(SubQueue::ClaimedBy(node_id)).is_some() {
            self.queue.release_claims(node_id).await?;
        }
        Ok(feed)
    }

    /// Claims the rows that are due, or waits until rows may have become due.
    async fn claim_or_wait(
        &self,
        view: &mut watch::Receiver<SenderView>,
        feed: &mut OutboundFeed,
        sends: &mut SendTasks,
    ) -> Result<(), StoreError> {
        if feed.changed().now_or_never() == Some(false) {
            self.queue.refresh(feed).await?;
        }
        let current_view = view.borrow_and_update().clone();
        // The events just consumed may have been the last that concern this node.
        if !self.needs_feed(&current_view, feed.summary()) {
            return Ok(());
        }
        let is_feed_complete = match self.next_claim(&current_view, feed) {
            Some((due_claim, Duration::ZERO)) => return self.claim(&current_view, due_claim, feed, sends).await,
            next => tokio::select! {
                is_feed_complete = feed.changed() => is_feed_complete,
                Ok(()) = view.changed() => true,
                () = sleep(next.map_or(SLEEP_MAX, |(_, wait)| wait.min(SLEEP_MAX))), if next.is_some() => true,
            },
        };
        if !is_feed_complete {
            self.queue.refresh(feed).await?;
        }
        Ok(())
    }

    /// Returns this node's next claim, and the time until that claim is due.
    fn next_claim(&self, view: &SenderView, feed: &OutboundFeed) -> Option<(NextClaim, Duration)> {
        let claim = view.next_claim(feed.summary(), self.is_responsible(view))?;
        // A new message is due at once, even if this node's clock is behind the leader's.
        let now_ms = self.context.env.now_ms().max(feed.summary().changed_ms);
        Some((claim, Duration::from_millis(claim.due_ms.saturating_sub(now_ms))))
    }

    async fn claim(
        &self,
        view: &SenderView,
        due_claim: NextClaim,
        feed: &mut OutboundFeed,
        sends: &mut SendTasks,
    ) -> Result<(), StoreError> {
        let permits = self
            .context
            .recipient_permits
            .clone()
            .acquire_many_owned(RECIPIENTS_PER_CLAIM)
            .await;
        let mut permits = permits.expect("the semaphore is never closed");
        let claim = ClaimOutbound {
            node: view.node,
            sub_queue: due_claim.sub_queue,
            is_failover: due_claim.is_takeover,
            recipients_max: RECIPIENTS_PER_CLAIM,
        };
        self.has_claimed.store(true, Ordering::Relaxed);
        let requested_at = Instant::now();
        let (grant_index, entries) = self.queue.claim(claim, feed).await?;
        let is_empty = entries.is_empty();
        while sends.tasks.try_join_next().is_some() {}
        for entry in entries {
            let claim_guard = self.claims.hold(
                (entry.id, grant_index),
                requested_at,
                permits.split(entry.row.recipients.len()),
            );
            let task = SendTask {
                context: self.context.clone(),
                queue: self.queue.clone(),
                node: view.node,
                sub_queue: due_claim.sub_queue,
                entry,
            };
            let outcomes = sends.outcomes.clone();
            // After a panic the claim is no longer renewed, so the row is retried when the claim expires.
            sends
                .tasks
                .spawn(async move { drop(outcomes.send((task.run(&claim_guard).await, claim_guard))) });
        }
        drop(permits);
        let is_due = self
            .next_claim(view, feed)
            .is_some_and(|(next, wait)| next.sub_queue == due_claim.sub_queue && wait.is_zero());
        match (is_due, is_empty) {
            (true, false) => {}
            // The clock of this node is ahead of the leader's.
            (true, true) => sleep(CLAIM_RETRY_DELAY).await,
            (false, _) => sleep_until(requested_at + BATCH_WINDOW).await,
        }
        Ok(())
    }

    async fn renew_loop(&self) {
        loop {
            sleep(CLAIM_RENEWAL_INTERVAL).await;
            if let Err(error) = self.renew().await {
                self.log_error(&error, "failed to renew the claims");
            }
        }
    }

    async fn renew(&self) -> Result<(), StoreError> {
        for claim_ids in self
            .claims
            .due_for_renewal(Instant::now())
            .chunks(OUTBOUND_ROWS_PER_COMMAND)
        {
            let requested_at = Instant::now();
            for (claim_id, is_renewed) in claim_ids.iter().zip(self.queue.renew(claim_ids.to_vec()).await?) {
                if is_renewed {
                    self.claims.record_renewal(claim_id, requested_at)
                } else {
                    self.claims.expire(claim_id)
                }
            }
        }
        Ok(())
    }

    /// Commits the outcomes of send tasks. Returns when no send task is left and all outcomes are committed.
    async fn settle_loop(&self, mut outcomes: mpsc::UnboundedReceiver<SendOutcome>) {
        let mut pending = VecDeque::new();
        loop {
            if pending.is_empty() {
                let Some(first) = outcomes.recv().await else { return };
                pending.push_back(first);
            }
            pending.extend(std::iter::from_fn(|| outcomes.try_recv().ok()));
            let (batch, _claim_guards): (Vec<_>, Vec<_>) = pending.drain(..batch_len(&pending)).unzip();
            let requested_at = Instant::now();
            self.retry_forever(|| self.queue.settle(batch.clone())).await;
            if pending.is_empty() {
                sleep_until(requested_at + BATCH_WINDOW).await;
            }
        }
    }

    /// Retries `request` until the group responds.
    async fn retry_forever<T, F: Future<Output = Result<T, StoreError>>>(&self, request: impl Fn() -> F) -> T {
        loop {
            match request().await {
                Ok(answer) => return answer,
                Err(error) => self.log_error(&error, "request to the group failed, will retry"),
            }
            sleep(CLAIM_RETRY_DELAY).await;
        }
    }

    fn log_error(&self, error: &StoreError, consequence: &str) {
        tracing::debug!(group = %self.queue.group(), %error, "outbound queue: {consequence}");
    }
}

/// Returns how many outcomes from the front of the queue fit into one log entry.
fn batch_len(outcomes: &VecDeque<SendOutcome>) -> usize {
    let mut recipients = 0;
    let fits = |(settlement, _): &&SendOutcome| {
        recipients += settlement.results.len().max(1);
        recipients <= OUTBOUND_ROWS_PER_COMMAND
    };
    outcomes.iter().take_while(fits).count()
}
