//! This node's runner for the outbound queue of one group. Three loops run concurrently: one claims, one renews, one settles.
//! Each claimed row runs as a separate [`SendTask`].
//!
//! Invariants
//! - Each loop has at most one log entry in flight. Work that arrives meanwhile is batched into the next entry.
//! - A result is retained until the group has accepted it.
//! - The node releases its claims only while no send task runs.

use std::collections::VecDeque;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use futures::FutureExt;
use mailstore::StoreError;
use mailstore::command::{ClaimOutbound, Settlement};
use mailstore::front::{OutboundFeed, OutboundQueue};
use mailstore::limits::OUTBOUND_ROWS_PER_COMMAND;
use mailstore::record::SubQueue;
use tokio::sync::{mpsc, watch};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, sleep_until, timeout};

use super::claims::{ClaimGuard, Claims};
use super::context::OutboundContext;
use super::env::OutboundEnv;
use super::limits::{
    ASKED_AGAIN_AFTER, GATHER_FOR, RECIPIENTS_PER_CLAIM, RENEW_EVERY, REPLIES_END_WITHIN, SETTLED_FIRST_FOR, SLEEP_MAX,
};
use super::send_task::SendTask;
use super::sender_view::{NextClaim, SenderView};

/// The result of a send task: the settlement for the group, and the claim that it settles.
type Outcome = (Settlement, ClaimGuard);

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
    outcomes: mpsc::UnboundedSender<Outcome>,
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
        let (outcomes, to_settle) = mpsc::unbounded_channel();
        let working = async {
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
            let _ = timeout(REPLIES_END_WITHIN, replies).await;
            sends.tasks.shutdown().await;
        };
        tokio::join!(working, self.settle_loop(to_settle));
        let own = view.borrow().node;
        if self.has_claimed.load(Ordering::Relaxed)
            && let Err(error) = self.queue.release_claims(own).await
        {
            self.log_error(&error, "failed to release the claims, they will expire");
        }
    }

    async fn claim_loop(&self, view: &mut watch::Receiver<SenderView>, sends: &mut SendTasks) {
        let mut feed = self.retry_forever(|| self.begin(view)).await;
        loop {
            if let Err(error) = self.claim_or_wait(view, &mut feed, sends).await {
                self.log_error(&error, "failed to claim, waiting for the group");
                self.retry_forever(|| self.queue.catch_up()).await;
                sleep(SETTLED_FIRST_FOR).await;
                feed = self.retry_forever(|| self.queue.follow()).await;
            }
        }
    }

    /// Subscribes to the queue, and releases any claims that this node holds at startup, because they belong to a previous
    /// process.
    async fn begin(&self, view: &watch::Receiver<SenderView>) -> Result<OutboundFeed, StoreError> {
        let (feed, own) = (self.queue.follow().await?, view.borrow().node);
        if feed.summary().sub_queue(SubQueue::ClaimedBy(own)).is_some() {
            self.queue.release_claims(own).await?;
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
        let now = view.borrow_and_update().clone();
        let is_whole = match self.next_claim(&now, feed) {
            Some((due, Duration::ZERO)) => return self.claim(&now, due, feed, sends).await,
            next => tokio::select! {
                is_whole = feed.changed() => is_whole,
                Ok(()) = view.changed() => true,
                () = sleep(next.map_or(SLEEP_MAX, |(_, wait)| wait.min(SLEEP_MAX))), if next.is_some() => true,
            },
        };
        if !is_whole {
            self.queue.refresh(feed).await?;
        }
        Ok(())
    }

    /// Returns this node's next claim, and the time until that claim is due.
    fn next_claim(&self, view: &SenderView, feed: &OutboundFeed) -> Option<(NextClaim, Duration)> {
        let claim = view.next_claim(feed.summary())?;
        // A new message is due at once, even if this node's clock is behind the leader's.
        let now_ms = self.context.env.now_ms().max(feed.summary().changed_ms);
        Some((claim, Duration::from_millis(claim.due_ms.saturating_sub(now_ms))))
    }

    async fn claim(
        &self,
        view: &SenderView,
        due: NextClaim,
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
            sub_queue: due.lane,
            is_failover: due.is_takeover,
            recipients_max: RECIPIENTS_PER_CLAIM,
        };
        self.has_claimed.store(true, Ordering::Relaxed);
        let asked_at = Instant::now();
        let (granted, entries) = self.queue.claim(claim, feed).await?;
        let is_empty = entries.is_empty();
        while sends.tasks.try_join_next().is_some() {}
        for entry in entries {
            let held = self.claims.hold(
                (entry.name, granted),
                asked_at,
                permits.split(entry.row.recipients.len()),
            );
            let task = SendTask {
                context: self.context.clone(),
                queue: self.queue.clone(),
                node: view.node,
                lane: due.lane,
                entry,
            };
            let outcomes = sends.outcomes.clone();
            // After a panic the claim is no longer renewed, so the row is retried when the claim expires.
            sends
                .tasks
                .spawn(async move { drop(outcomes.send((task.run(&held).await, held))) });
        }
        drop(permits);
        let is_due = self
            .next_claim(view, feed)
            .is_some_and(|(next, wait)| next.lane == due.lane && wait.is_zero());
        match (is_due, is_empty) {
            (true, false) => {}
            // The clock of this node is ahead of the leader's.
            (true, true) => sleep(ASKED_AGAIN_AFTER).await,
            (false, _) => sleep_until(asked_at + GATHER_FOR).await,
        }
        Ok(())
    }

    async fn renew_loop(&self) {
        loop {
            sleep(RENEW_EVERY).await;
            if let Err(error) = self.renew().await {
                self.log_error(&error, "failed to renew the claims");
            }
        }
    }

    async fn renew(&self) -> Result<(), StoreError> {
        for names in self
            .claims
            .due_for_renewal(Instant::now())
            .chunks(OUTBOUND_ROWS_PER_COMMAND)
        {
            let asked_at = Instant::now();
            for (name, is_renewed) in names.iter().zip(self.queue.renew(names.to_vec()).await?) {
                match is_renewed {
                    true => self.claims.renewed(name, asked_at),
                    false => self.claims.expire(name),
                }
            }
        }
        Ok(())
    }

    /// Commits the outcomes of send tasks. Returns when no send task is left and all outcomes are committed.
    async fn settle_loop(&self, mut outcomes: mpsc::UnboundedReceiver<Outcome>) {
        let mut waiting = VecDeque::new();
        loop {
            if waiting.is_empty() {
                let Some(first) = outcomes.recv().await else { return };
                waiting.push_back(first);
            }
            waiting.extend(std::iter::from_fn(|| outcomes.try_recv().ok()));
            let (batch, _held): (Vec<_>, Vec<_>) = waiting.drain(..batch_len(&waiting)).unzip();
            let asked_at = Instant::now();
            self.retry_forever(|| self.queue.settle(batch.clone())).await;
            if waiting.is_empty() {
                sleep_until(asked_at + GATHER_FOR).await;
            }
        }
    }

    /// Retries `request` until the group responds.
    async fn retry_forever<T, F: Future<Output = Result<T, StoreError>>>(&self, ask: impl Fn() -> F) -> T {
        loop {
            match ask().await {
                Ok(answer) => return answer,
                Err(error) => self.log_error(&error, "request to the group failed, will retry"),
            }
            sleep(ASKED_AGAIN_AFTER).await;
        }
    }

    fn log_error(&self, error: &StoreError, consequence: &str) {
        tracing::debug!(group = %self.queue.group(), %error, "outbound queue: {consequence}");
    }
}

/// Returns how many outcomes from the front of the queue fit into one log entry.
fn batch_len(outcomes: &VecDeque<Outcome>) -> usize {
    let mut recipients = 0;
    let fits = |(settlement, _): &&Outcome| {
        recipients += settlement.results.len().max(1);
        recipients <= OUTBOUND_ROWS_PER_COMMAND
    };
    outcomes.iter().take_while(fits).count()
}
