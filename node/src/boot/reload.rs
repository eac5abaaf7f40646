//! Answers SIGHUP: the node reads its certificate for mail programs again.

use std::sync::Arc;

use directory::Subject;
use tokio::signal::unix::Signal;
use tokio::sync::Mutex;
use tokio::task::spawn_blocking;

use crate::events::EventKind;
use crate::view::NodeView;
use crate::worker::Worker;

/// See the module.
pub(super) struct Reload {
    pub(super) view: Arc<NodeView>,
    pub(super) hangup: Mutex<Signal>,
}

impl Worker for Reload {
    const NAME: &'static str = "reload";

    async fn work(&self) {
        let NodeView { node, id, journal, .. } = &*self.view;
        let mut hangup = self.hangup.lock().await;
        while hangup.recv().await.is_some() {
            let certificate = self.view.certificate.clone();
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
            journal.note(kind, Subject::Node(*id), text);
        }
    }
}
