//! Resets the connections that a previous holder of the floating addresses left open.
//!
//! An idle client would wait for updates on such a connection until it next sends something. Every node therefore keeps a copy of
//! the holder's connection list. A new holder sends each client a segment with wrong sequence numbers. The client answers with
//! the right ones (RFC 9293 3.10.7.4), and the local kernel replies with a reset that the client accepts.
//!
//! Invariant: such a segment does not harm a live connection, so the list may be stale.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use anyhow::Context;
use cluster_config::admin::{FloatingConnection, ListFloating};
use mail_model::NodeId;
use membership::contact::limits::CONTACT_WITHIN;
use membership::context::NodeContext;
use membership::node_calls::NodeCalls;
use tokio::sync::watch;
use tokio::task::spawn_blocking;
use tokio::time::{sleep, timeout};

use super::frames::Prompt;
use super::kernel;
use crate::dns::limits::{FIRST_ANNOUNCEMENTS, LISTED_EVERY};

/// Tracks the holder's connections, to reset them after a failover.
pub(super) struct Orphans {
    local: Arc<NodeContext>,
    calls: NodeCalls,
    /// The last list of a holder.
    known: Mutex<Arc<[FloatingConnection]>>,
}

impl Orphans {
    pub(super) fn new(local: &Arc<NodeContext>, calls: NodeCalls) -> Self {
        Self {
            local: local.clone(),
            calls,
            known: Mutex::default(),
        }
    }

    /// Periodically copies the holder's list while another node is the holder. Never returns.
    pub(super) async fn follow(&self, holder: watch::Receiver<Option<NodeId>>) {
        loop {
            let others = self.local.machines.now().nodes.len().saturating_sub(1).max(1);
            sleep(LISTED_EVERY.saturating_mul(others.try_into().unwrap_or(u32::MAX))).await;
            let Some(holder) = holder.borrow().filter(|holder| *holder != self.local.id) else {
                continue;
            };
            match self.list_of(holder).await {
                Ok(list) => self.remember(list.into()),
                // Keep the old list: it matters most when its node no longer answers.
                Err(error) => tracing::debug!(%error, "failed to list the connections of the floating address holder"),
            }
        }
    }

    /// Sends probes to the clients. `renewals` counts how often this node has renewed the addresses since it took them.
    pub(super) fn prompt(&self, renewals: u64) {
        let known = self.known().clone();
        if known.is_empty() {
            return;
        }
        if renewals >= FIRST_ANNOUNCEMENTS {
            return self.remember(Arc::default());
        }
        let prompt = [Prompt::SynAck, Prompt::Ack][usize::from(renewals % 2 == 1)];
        // The next renewal must not wait for this.
        drop(spawn_blocking(move || {
            if let Err(error) = kernel::prompt(&known, prompt) {
                tracing::warn!(%error, "failed to reset the connections of the previous floating address holder");
            }
        }));
    }

    async fn list_of(&self, holder: NodeId) -> anyhow::Result<Vec<FloatingConnection>> {
        let cluster = self.local.cluster();
        let node = cluster.node(&self.local.names.node(holder)).context("the holder is not a known node")?;
        timeout(CONTACT_WITHIN, Box::pin(self.calls.ask(node, &ListFloating {}))).await?
    }

    #[expect(clippy::cast_precision_loss, reason = "a number of connections")]
    fn remember(&self, list: Arc<[FloatingConnection]>) {
        metrics::gauge!("holdfast_floating_connections_known").set(list.len() as f64);
        *self.known() = list;
    }

    fn known(&self) -> MutexGuard<'_, Arc<[FloatingConnection]>> {
        self.known.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
