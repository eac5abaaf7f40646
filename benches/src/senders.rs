//! Delivery load for the benchmarks that copy replicas: fills the shelves, and measures client latency.

use std::sync::Arc;
use std::sync::atomic::AtomicU64;

use anyhow::ensure;
use tokio::runtime::Runtime;

use crate::limits::{CONNECTIONS, FILL_TIMEOUT, MESSAGE_BYTES, REBUILD_CLIENTS, REBUILD_POLL_INTERVAL};
use crate::lmtp::{self, Recipients, Workload};
use crate::message::{Kind, MessageGenerator};
use crate::server::Server;
use crate::statistics::quantile;
use crate::{imap, turns};

/// Delivers to one cluster, and counts what it has acknowledged.
pub(crate) struct Senders {
    runtime: Runtime,
    next_message_number: Arc<AtomicU64>,
    large_messages: Arc<MessageGenerator>,
    small_messages: Arc<MessageGenerator>,
    acknowledged: u64,
}

impl Senders {
    pub(crate) fn new() -> anyhow::Result<Self> {
        Ok(Self {
            runtime: turns::runtime()?,
            next_message_number: Arc::default(),
            large_messages: Arc::new(MessageGenerator::with_kind(Kind::Incompressible, MESSAGE_BYTES[1])),
            small_messages: Arc::new(MessageGenerator::new(MESSAGE_BYTES[0])),
            acknowledged: 0,
        })
    }

    /// Delivers `octets` of large, incompressible messages.
    pub(crate) fn fill(&mut self, server: &Server, octets: u64) -> anyhow::Result<()> {
        let workload = Workload {
            connections: CONNECTIONS[2],
            recipients: Recipients::Accounts(1),
            generator: self.large_messages.clone(),
            duration: FILL_TIMEOUT,
            messages_max: octets / MESSAGE_BYTES[1] as u64,
        };
        let load = self
            .runtime
            .block_on(lmtp::deliver(&server.lmtp, &workload, &self.next_message_number))?;
        self.acknowledged += load.operations as u64;
        Ok(())
    }

    /// Delivers small messages from a few clients to the first two nodes for [`REBUILD_POLL_INTERVAL`], or until `messages_max`
    /// are sent. Returns the latency of each message in seconds.
    pub(crate) fn send(&mut self, server: &Server, messages_max: u64) -> anyhow::Result<Vec<f64>> {
        let workload = Workload {
            connections: REBUILD_CLIENTS,
            recipients: Recipients::Accounts(1),
            generator: self.small_messages.clone(),
            duration: REBUILD_POLL_INTERVAL,
            messages_max,
        };
        let load = self
            .runtime
            .block_on(lmtp::deliver(&server.lmtp[..2], &workload, &self.next_message_number))?;
        self.acknowledged += load.operations as u64;
        Ok(load.latencies)
    }

    /// Fails unless the cluster has as many messages as it has acknowledged.
    pub(crate) fn ensure_no_mail_lost(&self, server: &Server) -> anyhow::Result<()> {
        let (stored, acknowledged) = (self.runtime.block_on(imap::count_inboxes(server))?, self.acknowledged);
        ensure!(
            stored == acknowledged,
            "{acknowledged} messages were acknowledged, but the inboxes hold {stored}"
        );
        Ok(())
    }
}

/// Returns the 99th percentile in milliseconds. `latencies` are in seconds.
pub(crate) fn p99_ms(latencies: &mut [f64]) -> f64 {
    latencies.sort_by(f64::total_cmp);
    quantile(latencies, 0.99) * 1e3
}
