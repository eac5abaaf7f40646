//! The worker that counts the undeliverable mail of the groups that this node leads, and removes what the policy no longer keeps.
//!
//! Invariants
//! - Mail is removed only after a fresh read of the policy, and its age is measured by the timestamps of the group's log.
//! - Above the size limit, mail is removed from the groups with the most mail. Within a group, the oldest mail of the forwarding
//!   targets with the most mail is removed. So a flood to one address does not remove the mail of another address.

use std::collections::HashMap;
use std::sync::Arc;

use cluster_config::admin::UndeliverableMail;
use cluster_directory::{Read, Subject};
use futures::future::{BoxFuture, join_all};
use mail_model::{GroupId, NodeId};
use mailstore::StoreError;
use mailstore::front::{OutboundQueue, QueueKind};
use mailstore::record::Undeliverable;
use metrics::{counter, describe_counter, describe_gauge, gauge};
use node_base::clock::now_ms;
use node_base::events::{EventKind, Journal};
use node_base::limits::DROP_REPORT_INTERVAL;
use node_base::poll::next_poll;
use node_base::worker::Worker;
use tokio::sync::watch;
use tokio::time::{Instant, sleep};

use super::{Retention, remove};
use crate::DeliveryContext;
use crate::limits::{UNDELIVERABLE_COUNT_INTERVAL, UNDELIVERABLE_EXPIRY_INTERVAL};

const DROPPED_METRIC: &str = "holdfast_undeliverable_dropped_total";

/// The worker that counts and expires undeliverable mail.
pub struct UndeliverableExpiry {
    /// The groups and the policy.
    pub context: Arc<DeliveryContext>,
    /// This node.
    pub node: NodeId,
    /// Gets an event when mail is removed early.
    pub journal: Journal,
    /// Receives the count, for the status.
    pub total: watch::Sender<UndeliverableMail>,
}

impl Worker for UndeliverableExpiry {
    const NAME: &'static str = "undeliverable-mail";

    /// Runs for ever. Cancel safe: every step may be repeated.
    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            describe_metrics();
            tokio::join!(self.count_loop(), self.expiry_loop());
        })
    }
}

impl UndeliverableExpiry {
    #[expect(clippy::cast_precision_loss, reason = "a gauge is a float")]
    async fn count_loop(&self) {
        loop {
            let mut total = UndeliverableMail::default();
            for group in self.context.store.led_groups_with(QueueKind::Undeliverable).await {
                let group_total = self
                    .context
                    .store
                    .outbound(group)
                    .undeliverable_total()
                    .await
                    .unwrap_or_default();
                total.messages += group_total.messages;
                total.bytes += group_total.bytes;
            }
            gauge!("holdfast_undeliverable_messages").set(total.messages as f64);
            gauge!("holdfast_undeliverable_bytes").set(total.bytes as f64);
            self.total.send_replace(total);
            next_poll(UNDELIVERABLE_COUNT_INTERVAL).await;
        }
    }

    async fn expiry_loop(&self) {
        let (mut unreported, mut reported_at) = (0, None::<Instant>);
        loop {
            sleep(UNDELIVERABLE_EXPIRY_INTERVAL).await;
            if self.total.borrow().messages > 0 {
                unreported += expire(&self.context, now_ms()).await;
            }
            if unreported > 0 && reported_at.is_none_or(|last_report| last_report.elapsed() >= DROP_REPORT_INTERVAL) {
                let text = format!(
                    "undeliverable mail exceeded its size limit, so the oldest was removed early (messages: {unreported})"
                );
                let subject = Subject::Node(self.node);
                self.journal.record(EventKind::UndeliverableDropped, subject, text);
                (unreported, reported_at) = (0, Some(Instant::now()));
            }
        }
    }
}

/// Applies the policy in the groups that this node leads. Returns how many messages were removed because of the size limit.
#[allow(unreachable_pub, reason = "public only with the feature `testing`")]
pub async fn expire(context: &DeliveryContext, now_ms: u64) -> u64 {
    let Ok(policy) = context.directory.policy(Read::Fresh).await else {
        return 0;
    };
    let (retention, store) = (Retention::from_policy(&policy), &context.store);
    let led_groups = store.led_groups_with(QueueKind::Undeliverable).await;
    let (led_sizes, all_groups) = (sizes(context, &led_groups).await, store.outbound_groups());
    let largest = led_sizes.iter().copied().max().unwrap_or(0);
    let bytes_max = match retention.bytes {
        // Each group may keep at least an equal share, so the sizes of the others matter only above that.
        Some(bytes) if largest.saturating_mul(all_groups.len() as u64) > bytes => {
            fair_share_cap(sizes(context, &all_groups).await, bytes)
        }
        _ => u64::MAX,
    };
    let mut removed_for_size = 0;
    for (group, size) in led_groups.into_iter().zip(led_sizes) {
        if size == 0 {
            continue;
        }
        let queue = &store.outbound(group);
        let expired = async {
            remove_old(context, queue, retention.duration_ms(), now_ms).await?;
            remove_surplus(context, queue, bytes_max, &mut removed_for_size).await
        };
        if let Err(error) = expired.await {
            tracing::debug!(group = %queue.group(), %error, "failed to expire undeliverable mail, will retry");
        }
    }
    removed_for_size
}

/// A group that does not answer counts as empty, so the other groups may retain more mail for a while.
async fn sizes(context: &DeliveryContext, groups: &[GroupId]) -> Vec<u64> {
    let reads = Vec::from_iter(groups.iter().map(|group| size(context.store.outbound(*group))));
    Vec::from_iter(join_all(reads).await.into_iter().map(Result::unwrap_or_default))
}

async fn size(queue: OutboundQueue) -> Result<u64, StoreError> {
    if queue.undeliverable_total().await?.messages == 0 {
        return Ok(0);
    }
    queue.catch_up().await?;
    Ok(queue.undeliverable_total().await?.bytes)
}

/// Returns the largest per-group or per-target cap that keeps the total of `sizes` within `bytes`.
fn fair_share_cap(mut sizes: Vec<u64>, mut bytes: u64) -> u64 {
    sizes.sort_unstable();
    for (remaining_count, size) in (1..=sizes.len() as u64).rev().zip(sizes) {
        if size > bytes / remaining_count {
            return bytes / remaining_count;
        }
        bytes -= size;
    }
    u64::MAX
}

async fn remove_old(
    context: &DeliveryContext,
    queue: &OutboundQueue,
    retention_ms: u64,
    now_ms: u64,
) -> Result<(), StoreError> {
    loop {
        let page = queue.undeliverable(None).await?;
        let expired = page
            .iter()
            .filter(|entry| now_ms.saturating_sub(entry.id.queued_ms) >= retention_ms);
        let expired = Vec::from_iter(expired.map(|entry| (entry, entry.select(|_| true))));
        let removed = remove(
            context,
            queue,
            &expired,
            (retention_ms, "it was undeliverable, and has expired"),
        )
        .await?;
        if removed.messages == 0 {
            return Ok(());
        }
        counter!(DROPPED_METRIC, "reason" => "age").increment(removed.messages);
    }
}

/// Reduces a group to `bytes_max`. Removes each message that alone exceeds it, and the oldest messages of the largest targets.
async fn remove_surplus(
    context: &DeliveryContext,
    queue: &OutboundQueue,
    bytes_max: u64,
    count: &mut u64,
) -> Result<(), StoreError> {
    if queue.undeliverable_total().await?.bytes <= bytes_max {
        return Ok(());
    }
    let mut sizes = sizes_by_target(queue, bytes_max).await?;
    let target_cap = fair_share_cap(sizes.values().copied().collect(), bytes_max);
    let mut total: u64 = sizes.values().sum();
    let mut page = queue.undeliverable(None).await?;
    while let Some(last) = page.last().map(|entry| entry.id) {
        let mut surplus = Vec::new();
        for entry in &page {
            let bytes = entry.message.bytes;
            if bytes <= bytes_max {
                let target_bytes = sizes.get_mut(&target(&entry.message));
                let Some(target_bytes) =
                    target_bytes.filter(|target_bytes| **target_bytes > target_cap && total > bytes_max)
                else {
                    continue;
                };
                (*target_bytes, total) = (target_bytes.saturating_sub(bytes), total.saturating_sub(bytes));
            }
            surplus.push((entry, entry.select(|_| true)));
        }
        let reason = "it was undeliverable, and was removed early for the size limit";
        let removed = remove(context, queue, &surplus, (0, reason)).await?;
        counter!(DROPPED_METRIC, "reason" => "size").increment(removed.messages);
        *count += removed.messages;
        page = queue.undeliverable(Some(last)).await?;
    }
    Ok(())
}

/// The bytes that each target has in messages of at most `bytes_max`.
async fn sizes_by_target(queue: &OutboundQueue, bytes_max: u64) -> Result<HashMap<Option<String>, u64>, StoreError> {
    let (mut sizes, mut page) = (HashMap::new(), queue.undeliverable(None).await?);
    while let Some(last) = page.last().map(|entry| entry.id) {
        for entry in page.into_iter().filter(|entry| entry.message.bytes <= bytes_max) {
            *sizes.entry(target(&entry.message)).or_default() += entry.message.bytes;
        }
        page = queue.undeliverable(Some(last)).await?;
    }
    Ok(sizes)
}

/// The target address to which a message's size is charged. The originator is unsuitable, because with a catch-all the sender can
/// choose it.
fn target(message: &Undeliverable) -> Option<String> {
    message.recipients.first().map(|to| to.mailbox.to_string())
}

fn describe_metrics() {
    describe_gauge!(
        "holdfast_undeliverable_messages",
        "undeliverable forwarded messages that are kept in the groups that this node leads"
    );
    describe_gauge!("holdfast_undeliverable_bytes", "the size of those messages");
    describe_counter!(
        "holdfast_undeliverable_kept_total",
        "forwarded messages that this node has kept as undeliverable"
    );
    describe_counter!(
        DROPPED_METRIC,
        "undeliverable messages that the policy has removed, for their age or for the size limit"
    );
    counter!("holdfast_undeliverable_kept_total").increment(0);
    for reason in ["age", "size"] {
        counter!(DROPPED_METRIC, "reason" => reason).increment(0);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_largest_groups_lose_mail() {
        assert_eq!(fair_share_cap(vec![10, 0, 90], 100), u64::MAX);
        assert_eq!(fair_share_cap(vec![10, 0, 500], 100), 90);
        assert_eq!(fair_share_cap(vec![300, 10, 500], 100), 45);
        assert_eq!(fair_share_cap(Vec::new(), 0), u64::MAX);
    }
}
