//! Asks every node for its report, as `holdfast status` does. This node shows its own key at their ports for administrators.

use std::sync::Arc;

use anyhow::{Context, bail, ensure};
use cluster_config::admin::{GetNode, NodeReport};
use cluster_config::tls::{self, Credentials};
use cluster_config::{ClusterConfig, Listener, NodeConfig};
use futures::future::join_all;
use inspect::cluster_status::ClusterStatus;
use tokio::net::TcpStream;
use tokio::time::timeout;
use tokio_rustls::TlsConnector;

use super::limits::REPORT_WITHIN;
use crate::view::NodeView;

/// See the module.
pub(super) struct Reports {
    view: Arc<NodeView>,
    tls: TlsConnector,
}

impl Reports {
    pub(super) fn new(credentials: &Credentials, view: &Arc<NodeView>) -> anyhow::Result<Self> {
        let mut config = tls::admin_client_config(credentials)?;
        config.client_auth_cert_resolver = view.key.clone();
        // A resumed session would stand for the key of its first handshake, which may have been renewed since.
        config.resumption = rustls::client::Resumption::disabled();
        let (view, tls) = (view.clone(), Arc::new(config).into());
        Ok(Self { view, tls })
    }

    /// What the nodes of `cluster` say now.
    pub(super) async fn status(&self, cluster: &ClusterConfig) -> ClusterStatus {
        let answers = join_all(cluster.nodes.iter().map(|node| self.answer(node))).await;
        ClusterStatus::of(answers, cluster.groups)
    }

    async fn answer(&self, node: &NodeConfig) -> (String, Result<NodeReport, String>) {
        let answer = timeout(REPORT_WITHIN, Box::pin(self.ask(node))).await;
        let answer = answer.context("time is up").flatten();
        let silent = |error: anyhow::Error| format!("it does not answer {}: {}", self.view.node, error.root_cause());
        (node.name.to_string(), answer.map_err(silent))
    }

    async fn ask(&self, node: &NodeConfig) -> anyhow::Result<NodeReport> {
        if node.name.as_str() == self.view.node {
            return Ok(self.view.report());
        }
        let entry = self.view.machines.now().node(node.name.as_str()).map(|entry| entry.id);
        let id = entry.context("it is only in the cluster file")?;
        let at = node
            .listeners
            .get(&Listener::Admin)
            .context("its admin listener is off")?;
        let stream = TcpStream::connect((node.host.as_str(), at.port)).await?;
        let stream = self.tls.connect(tls::server_name(id), stream).await?;
        let chain = stream.get_ref().1.peer_certificates().unwrap_or_default();
        ensure!(self.view.machines.is_member(chain), "its key no longer counts");
        match inspect::call::post(&node.host, stream, &GetNode {}).await? {
            Ok(report) => Ok(report),
            Err(failure) => bail!(failure.error),
        }
    }
}
