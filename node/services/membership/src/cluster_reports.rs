//! Asks every node for its report, as `holdfast status` does.

use std::sync::Arc;

use anyhow::Context;
use cluster_config::NodeConfig;
use cluster_config::admin::{GetNode, NodeReport};
use futures::future::join_all;
use inspect::cluster_status::ClusterStatus;
use tokio::time::timeout;

use crate::context::{NodeContext, ReportFn};
use crate::limits::NODE_REPORT_TIMEOUT;
use crate::node_calls::NodeCalls;

/// Collects the reports of all nodes. Cheap to clone.
#[derive(Clone)]
pub struct ClusterReports {
    /// This node.
    pub node: Arc<NodeContext>,
    /// Builds this node's own report.
    pub local_report: ReportFn,
    /// Calls the other nodes.
    pub calls: NodeCalls,
}

impl ClusterReports {
    /// Returns the current status of the cluster, as this node sees it.
    pub async fn status(&self) -> ClusterStatus {
        ClusterStatus::from_reports(self.answers().await, self.node.config.groups)
    }

    /// Returns each node's name with its report, or why there is none.
    pub async fn answers(&self) -> Vec<(String, Result<NodeReport, String>)> {
        join_all(self.node.cluster().nodes.iter().map(|node| self.node_report(node))).await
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
