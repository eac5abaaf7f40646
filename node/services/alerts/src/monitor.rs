//! The worker that polls the cluster for problems.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::{Duration, Instant};

use delivery::DeliveryContext;
use futures::future::{BoxFuture, join, join_all};
use inspect::cluster_status::{ClusterStatus, NodeState, SiteRoleName};
use inspect::problem::ProblemKind;
use mail_model::NodeId;
use mailstore::DeliveryId;
use membership::cluster_reports::ClusterReports;
use metrics::{describe_counter, describe_gauge, gauge};
use node_base::worker::Worker;
use outbound::smtp_client::SmtpClient;
use tokio::sync::broadcast;
use tokio::time::sleep;

use crate::alert::AlertText;
use crate::limits::{
    ALERT_WATCHERS, ALERTS_PENDING_MAX, PROBLEM_POLL_INTERVAL, PROBLEM_POLL_INTERVAL_PER_NODE,
    PROBLEM_SLOW_POLL_INTERVAL_PER_NODE,
};
use crate::mailer::{Alert, Mailer, count_mails};
use crate::tracker::Tracker;

/// Polls the cluster, keeps the metric `holdfast_problems` up to date, and sends alert mail if the cluster file has `[alerts]`.
pub struct ProblemMonitor {
    /// Collects the status of the cluster.
    pub reports: ClusterReports,
    /// Stores and queues the mail.
    pub delivery: Arc<DeliveryContext>,
    /// Sends the mail while no group can queue it; `None` without `[outbound]`.
    pub smtp_client: Option<SmtpClient>,
}

impl Worker for ProblemMonitor {
    const NAME: &'static str = "problem-monitor";

    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            describe_metrics();
            // A recipient that cannot be reached falls behind, and then skips the oldest alerts. It delays no other recipient.
            let outbox = broadcast::Sender::new(ALERTS_PENDING_MAX);
            let mut mailers = Vec::new();
            if let Some(config) = &self.reports.node.config.alerts {
                for to in &config.to {
                    let mailer = Mailer {
                        delivery: &self.delivery,
                        smtp_client: self.smtp_client.as_ref(),
                        from: config.from.as_ref(),
                        to,
                    };
                    mailers.push(mailer.run(outbox.subscribe()));
                }
            }
            join(self.poll(&outbox), join_all(mailers)).await;
        })
    }
}

impl ProblemMonitor {
    async fn poll(&self, outbox: &broadcast::Sender<Arc<Alert>>) {
        let node = &self.reports.node;
        let mut tracker = node.config.alerts.as_ref().map(|alerts| Tracker::new(alerts.delay));
        // While this node is no watcher: until when it skips its polls, and which nodes were dead at the last one.
        let mut pause: Option<(Instant, BTreeSet<NodeId>)> = None;
        loop {
            sleep(self.poll_interval()).await;
            let dead = node.replicator.health().dead;
            if matches!(&pause, Some((until, last_dead)) if Instant::now() < *until && *last_dead == dead) {
                continue;
            }
            let status = self.reports.status().await;
            let until = Instant::now() + PROBLEM_SLOW_POLL_INTERVAL_PER_NODE * self.node_count();
            pause = (!watchers(&status).contains(&&node.name)).then_some((until, dead));
            for kind in ProblemKind::ALL {
                let count = status.problems.iter().filter(|problem| problem.kind == kind).count();
                gauge!("holdfast_problems", "kind" => kind.as_str()).set(count as f64);
            }
            let Some(tracker) = &mut tracker else { continue };
            let transitions = tracker.observe(&status.problems, Instant::now());
            if alerting_node(&status) == Some(&node.name)
                && let Some(text) = AlertText::new(
                    node.config.name.as_str(),
                    &transitions,
                    &status.problems,
                    &self.footer(),
                )
            {
                let (id, date) = (DeliveryId::random(), self.delivery.zone.now());
                // There is always a receiver, because the cluster file has at least one recipient.
                let _ = outbox.send(Arc::new(Alert { id, date, text }));
            }
        }
    }

    fn node_count(&self) -> u32 {
        u32::try_from(self.reports.node.machines.current().nodes.len()).unwrap_or(u32::MAX)
    }

    fn poll_interval(&self) -> Duration {
        let node = &self.reports.node;
        let for_alerts = node
            .config
            .alerts
            .as_ref()
            .map_or(Duration::MAX, |alerts| alerts.delay / 3);
        PROBLEM_POLL_INTERVAL
            .min(for_alerts)
            .max(PROBLEM_POLL_INTERVAL_PER_NODE * self.node_count())
    }

    fn footer(&self) -> String {
        let name = &self.reports.node.name;
        format!("As seen by node {name}. holdfast status shows the current state.")
    }
}

fn describe_metrics() {
    describe_gauge!(
        "holdfast_problems",
        "problems that holdfast status lists, by kind, as this node sees the cluster"
    );
    describe_counter!(
        "holdfast_alert_mails_total",
        "alert mails, by result: stored in a mailbox or queue, sent without the queue, or dropped"
    );
    ["stored", "sent", "dropped"]
        .into_iter()
        .for_each(|result| count_mails(result, 0));
}

/// Returns the node that sends the alerts. All nodes that see the same reports choose the same one. The node that has run longest
/// is preferred, because it has seen the beginning of the most problems.
pub fn alerting_node(status: &ClusterStatus) -> Option<&String> {
    watchers(status).first().copied()
}

/// Returns the first [`ALERT_WATCHERS`] nodes in that order.
pub fn watchers(status: &ClusterStatus) -> Vec<&String> {
    let candidates = status.nodes.iter().filter_map(|node| {
        let is_isolated = node.state != NodeState::Up;
        // Nodes that serve no clients send only if no other node can, as after the loss of the primary site.
        let is_passive = status.site_of(&node.name).is_some_and(|site| {
            matches!(site.role, SiteRoleName::Standby | SiteRoleName::Former)
                || site.storage_only.contains(&node.name)
                || site.waiting.contains(&node.name)
        });
        let since_ms = node.alerts_since_ms?;
        Some((is_isolated, node.has_failing_routes, is_passive, since_ms, &node.name))
    });
    let ranked = BTreeSet::from_iter(candidates).into_iter();
    ranked.take(ALERT_WATCHERS).map(|(.., name)| name).collect()
}
