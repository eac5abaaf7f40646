//! Asks every node for its report, as `holdfast status` does.

use std::sync::Arc;

use anyhow::Context;
use cluster_config::admin::{GetNode, NodeReport};
use cluster_config::{ClusterConfig, NodeConfig};
use futures::future::join_all;
use inspect::cluster_status::ClusterStatus;
use membership::context::{NodeContext, ReportFn};
use membership::node_calls::NodeCalls;
use tokio::time::timeout;

use super::limits::NODE_REPORT_TIMEOUT;

/// Collects the reports of all nodes.
pub(super) struct Reports {
    pub(super) node: Arc<NodeContext>,
    pub(super) local_report: ReportFn,
    pub(super) calls: NodeCalls,
}

impl Reports {
    /// Returns the current status of `cluster`, from the reports of its nodes.
    pub(super) async fn status(&self, cluster: &ClusterConfig) -> ClusterStatus {
        let answers = join_all(cluster.nodes.iter().map(|node| self.node_report(node))).await;
        ClusterStatus::from_reports(answers, cluster.groups)
    }

    async fn node_report(&self, node: &NodeConfig) -> (String, Result<NodeReport, String>) {
        let answer = timeout(NODE_REPORT_TIMEOUT, Box::pin(self.fetch_report(node))).await;
        let answer = answer.context("timed out").flatten();
        let describe_error =
            |error: anyhow::Error| format!("it does not answer {}: {}", self.node.name, error.root_cause());
        (node.name.to_string(), answer.map_err(describe_error))
    }

    async fn fetch_report(&self, node: &NodeConfig) -> anyhow::Result<NodeReport> {
        if node.name.as_str() == self.node.name {
            return Ok((self.local_report)());
        }
        self.calls.call(node, &GetNode {}).await
    }
}
