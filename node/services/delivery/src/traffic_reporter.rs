//! Reports this node's traffic and queues to the directory, which keeps the history for the console's charts.
//!
//! Invariant: no recipient counts twice. The counts of a report with an unknown outcome are dropped, and a node that stops loses
//! those of its last [`TRAFFIC_REPORT_INTERVAL`].

use std::sync::Arc;

use anyhow::Result;
use cluster_directory::{ChangeError, Read, ReportTraffic, Traffic};
use futures::future::BoxFuture;
use mail_model::{Level, NodeId};
use mailstore::front::{LedQueues, QueueKind};
use node_base::worker::Worker;
use replication::ProposeError;
use tokio::time::{Instant, sleep};

use crate::DeliveryContext;
use crate::limits::{IDLE_TRAFFIC_REPORT_INTERVAL, TRAFFIC_REPORT_INTERVAL};

/// The worker that reports.
pub struct TrafficReporter {
    /// Gives access to the counts, the queues and the directory.
    pub context: Arc<DeliveryContext>,
    /// This node.
    pub node: NodeId,
}

impl Worker for TrafficReporter {
    const NAME: &'static str = "statistics";

    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            let mut reported_at: Option<Instant> = None;
            loop {
                sleep(TRAFFIC_REPORT_INTERVAL).await;
                let is_due = reported_at.is_none_or(|at| at.elapsed() >= IDLE_TRAFFIC_REPORT_INTERVAL);
                match self.report(is_due).await {
                    Ok(true) => reported_at = Some(Instant::now()),
                    Ok(false) => {}
                    Err(error) => tracing::debug!(%error, "failed to report the traffic, will retry"),
                }
            }
        })
    }
}

impl TrafficReporter {
    /// Reports if there is anything to report, or if `is_due`. Returns whether it has.
    ///
    /// # Errors
    /// When the directory is unavailable.
    pub async fn report(&self, is_due: bool) -> Result<bool> {
        let (directory, counter) = (&self.context.directory, self.context.delivery_log.traffic());
        if directory.level(Read::Local).await? < Level::STATISTICS {
            counter.take();
            return Ok(false);
        }
        let (node, queued) = (self.node, self.queue_length().await);
        let traffic = counter.take();
        if !is_due && queued == 0 && traffic == Traffic::default() {
            return Ok(false);
        }
        let result = directory.change(ReportTraffic { node, traffic, queued }).await;
        if matches!(&result, Err(ChangeError::Proposal(error)) if !matches!(error, ProposeError::Uncertain { .. })) {
            counter.add(traffic);
        }
        result?;
        Ok(true)
    }

    /// Counts only the queues that this node leads, so that the sum over all nodes counts each queue once.
    async fn queue_length(&self) -> u64 {
        let store = &self.context.store;
        let mut length = LedQueues::new(store.clone()).count().await;
        for group in store.led_groups_with(QueueKind::Outbound).await {
            length += store.outbound(group).summary().await.unwrap_or_default().rows;
        }
        length
    }
}
