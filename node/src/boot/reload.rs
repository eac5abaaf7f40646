//! Handles SIGHUP: the node reloads its certificate for mail clients.

use std::sync::Arc;

use cluster_directory::Subject;
use futures::future::BoxFuture;
use membership::context::NodeContext;
use net::certificate::ServiceCertificate;
use node_base::events::EventKind;
use node_base::worker::Worker;
use tokio::signal::unix::Signal;
use tokio::sync::Mutex;
use tokio::task::spawn_blocking;

/// The worker that reloads the certificate on SIGHUP.
pub(super) struct Reload {
    pub(super) node: Arc<NodeContext>,
    pub(super) certificate: Arc<ServiceCertificate>,
    pub(super) hangup: Mutex<Signal>,
}

impl Worker for Reload {
    const NAME: &'static str = "reload";

    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            let NodeContext {
                name: node,
                id,
                journal,
                ..
            } = &*self.node;
            let mut hangup = self.hangup.lock().await;
            while hangup.recv().await.is_some() {
                let certificate = self.certificate.clone();
                let reloaded = async { spawn_blocking(move || certificate.reload()).await? };
                let (kind, text) = match reloaded.await {
                    Ok(()) => (
                        EventKind::NodeReloaded,
                        format!("node {node} has read its certificate again"),
                    ),
                    Err(error) => (
                        EventKind::ReloadFailed,
                        format!("node {node} keeps its old certificate: {error:#}"),
                    ),
                };
                journal.record(kind, Subject::Node(*id), text);
            }
        })
    }
}
