//! Resets the connections that a previous holder of the floating addresses left open.
//!
//! An idle client would wait for updates on such a connection until it next sends something. Every node therefore keeps a copy of
//! the holder's connection list. A new holder sends each client a segment with wrong sequence numbers. The client answers with
//! the right ones (RFC 9293 3.10.7.4), and the local kernel replies with a reset that the client accepts.
//!
//! Invariant: such a segment does not harm a live connection, so the list may be stale.

use std::sync::Arc;

use anyhow::Context;
use cluster_config::admin::{FloatingConnection, ListFloatingConnections};
use mail_model::NodeId;
use membership::contact::limits::CONTACT_TIMEOUT;
use membership::context::NodeContext;
use membership::node_calls::NodeCalls;
use parking_lot::{Mutex, MutexGuard};
use tokio::sync::watch;
use tokio::task::spawn_blocking;
use tokio::time::{sleep, timeout};

use super::frames::ProbeFlags;
use super::kernel;
use crate::dns::limits::{CONNECTION_LIST_INTERVAL, INITIAL_ANNOUNCEMENTS};

/// Tracks the holder's connections, to reset them after a failover.
pub(super) struct OrphanedConnections {
    local: Arc<NodeContext>,
    calls: NodeCalls,
    /// The connection list last received from a holder.
    connections: Mutex<Arc<[FloatingConnection]>>,
}

impl OrphanedConnections {
    pub(super) fn new(local: &Arc<NodeContext>, calls: NodeCalls) -> Self {
        Self {
            local: local.clone(),
            calls,
            connections: Mutex::default(),
        }
    }

    /// Periodically copies the holder's list while another node is the holder. Never returns.
    pub(super) async fn follow(&self, holder: watch::Receiver<Option<NodeId>>) {
        loop {
            let other_node_count = self.local.machines.current().nodes.len().saturating_sub(1).max(1);
            sleep(CONNECTION_LIST_INTERVAL.saturating_mul(other_node_count.try_into().unwrap_or(u32::MAX))).await;
            let Some(holder) = holder.borrow().filter(|holder| *holder != self.local.id) else {
                continue;
            };
            match self.fetch_connections(holder).await {
                Ok(list) => self.store_connections(list.into()),
                // Keep the old list: it matters most when its node no longer answers.
                Err(error) => tracing::debug!(%error, "failed to list the connections of the floating address holder"),
            }
        }
    }

    /// Sends probes to the clients. `renewals` counts how often this node has renewed the addresses since it took them.
    pub(super) fn probe_clients(&self, renewals: u64) {
        let connections = self.lock_connections().clone();
        if connections.is_empty() {
            return;
        }
        if renewals >= INITIAL_ANNOUNCEMENTS {
            return self.store_connections(Arc::default());
        }
        let flags = [ProbeFlags::SynAck, ProbeFlags::Ack][usize::from(renewals % 2 == 1)];
        // The next renewal must not wait for this.
        drop(spawn_blocking(move || {
            if let Err(error) = kernel::send_probes(&connections, flags) {
                tracing::warn!(%error, "failed to reset the connections of the previous floating address holder");
            }
        }));
    }

    async fn fetch_connections(&self, holder: NodeId) -> anyhow::Result<Vec<FloatingConnection>> {
        let cluster = self.local.cluster();
        let node = cluster
            .node(&self.local.names.node(holder))
            .context("the holder is not a known node")?;
        timeout(
            CONTACT_TIMEOUT,
            Box::pin(self.calls.call(node, &ListFloatingConnections {})),
        )
        .await?
    }

    #[expect(clippy::cast_precision_loss, reason = "a number of connections")]
    fn store_connections(&self, list: Arc<[FloatingConnection]>) {
        metrics::gauge!("holdfast_floating_connections_known").set(list.len() as f64);
        *self.lock_connections() = list;
    }

    fn lock_connections(&self) -> MutexGuard<'_, Arc<[FloatingConnection]>> {
        self.connections.lock()
    }
}
