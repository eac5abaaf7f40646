//! Ends the connections that an earlier holder of the floating addresses has left open.
//!
//! An idle client would wait for news on such a connection until it next sends something. So every node keeps a copy of the
//! holder's list of connections. A new holder sends each client a segment with wrong numbers. The client answers with the right
//! ones (RFC 9293 3.10.7.4), and the kernel here answers that with a reset which the client takes.
//!
//! Invariant: a connection that is alive takes no harm from such a segment. So the list may be old.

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

/// See the module.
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

    /// Copies the list of the holder again and again, while that is another node. Never ends.
    pub(super) async fn follow(&self, holder: watch::Receiver<Option<NodeId>>) {
        loop {
            let others = self.local.machines.now().nodes.len().saturating_sub(1).max(1);
            sleep(LISTED_EVERY.saturating_mul(others.try_into().unwrap_or(u32::MAX))).await;
            let Some(holder) = holder.borrow().filter(|holder| *holder != self.local.id) else {
                continue;
            };
            match self.list_of(holder).await {
                Ok(list) => self.remember(list.into()),
                // The list matters most when its node no longer answers.
                Err(error) => tracing::debug!(%error, "the holder of the floating addresses lists no connections"),
            }
        }
    }

    /// Prompts the clients. `renewals` counts how often this node has renewed the addresses since it took them.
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
                tracing::warn!(%error, "connections of the last holder of the floating addresses stay open");
            }
        }));
    }

    async fn list_of(&self, holder: NodeId) -> anyhow::Result<Vec<FloatingConnection>> {
        let cluster = self.local.cluster();
        let node = cluster.node(&self.local.names.node(holder)).context("it is unknown")?;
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
