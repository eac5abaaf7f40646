//! A few clients that deliver at a steady rate, to show how much longer they wait while something else runs.

use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::thread::{self, sleep};
use std::time::{Duration, Instant};

use anyhow::anyhow;
use tokio::runtime::Runtime;

use crate::limits::{FILL_TIMEOUT, GROW_MESSAGES_PER_POLL, REBUILD_CLIENTS, REBUILD_POLL_INTERVAL};
use crate::lmtp::{self, Recipients, Workload};
use crate::message::MessageGenerator;
use crate::senders::p99_ms;
use crate::server::Server;
use crate::turns;

/// The clients, and what they have delivered.
pub(crate) struct SteadyLoad {
    pub(crate) runtime: Runtime,
    pub(crate) generator: Arc<MessageGenerator>,
    next_message_number: Arc<AtomicU64>,
    pub(crate) acknowledged: u64,
}

impl SteadyLoad {
    pub(crate) fn new(generator: MessageGenerator) -> anyhow::Result<Self> {
        Ok(Self {
            runtime: turns::runtime()?,
            generator: Arc::new(generator),
            next_message_number: Arc::default(),
            acknowledged: 0,
        })
    }

    /// Delivers as fast as possible, and returns the latencies.
    pub(crate) fn deliver(
        &mut self,
        to: &[SocketAddr],
        connections: usize,
        messages_max: u64,
    ) -> anyhow::Result<Vec<f64>> {
        let workload = Workload {
            connections,
            recipients: Recipients::Accounts(1),
            generator: self.generator.clone(),
            duration: FILL_TIMEOUT,
            messages_max,
        };
        let load = self
            .runtime
            .block_on(lmtp::deliver(to, &workload, &self.next_message_number))?;
        self.acknowledged += load.operations as u64;
        Ok(load.latencies)
    }

    /// Delivers at a steady rate while `action` runs. Returns the duration of `action` and the p99 latency in milliseconds.
    pub(crate) fn measure(
        &mut self,
        server: &Server,
        action: impl FnOnce() -> anyhow::Result<()>,
    ) -> anyhow::Result<(Duration, f64)> {
        let (should_stop, addresses) = (AtomicBool::new(false), server.lmtp.clone());
        thread::scope(|scope| {
            let clients = scope.spawn(|| {
                let mut latencies = Vec::new();
                while !should_stop.load(Ordering::Relaxed) {
                    let batch_started = Instant::now();
                    latencies.extend(self.deliver(&addresses, REBUILD_CLIENTS, GROW_MESSAGES_PER_POLL)?);
                    sleep(REBUILD_POLL_INTERVAL.saturating_sub(batch_started.elapsed()));
                }
                anyhow::Ok(latencies)
            });
            let started = Instant::now();
            let took = action().map(|()| started.elapsed());
            should_stop.store(true, Ordering::Relaxed);
            let mut latencies = clients.join().map_err(|_| anyhow!("the delivery thread panicked"))??;
            Ok((took?, p99_ms(&mut latencies)))
        })
    }
}
