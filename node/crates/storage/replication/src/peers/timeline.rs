//! This node's wall and monotonic clocks, and samples of the other nodes' clocks (DESIGN D5). `clock.rs` evaluates them.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use mail_model::NodeId;
use openraft::Instant;
use openraft::type_config::TypeConfigExt;
use parking_lot::{Mutex, MutexGuard};

use super::clock::{Clock, ClockMonitor, ClockReading, ClockStatus};
use crate::limits::CLOCK_ROUND_TRIP_MS;
use crate::types::{GroupTypes, InstantOf};

/// The node's source of log time and clock status.
pub(crate) struct Timeline<C: GroupTypes> {
    clock: Arc<dyn Clock>,
    monitor: Mutex<ClockMonitor>,
    started_at: InstantOf<C>,
}

impl<C: GroupTypes> Timeline<C> {
    /// Starts the timeline now, in a cluster with `other_nodes` further nodes.
    pub(super) fn new(clock: Arc<dyn Clock>, other_nodes: usize) -> Self {
        Self {
            clock,
            monitor: Mutex::new(ClockMonitor::new(other_nodes)),
            started_at: C::now(),
        }
    }

    /// Sets the number of other nodes in the cluster.
    pub(super) fn set_other_node_count(&self, count: usize) {
        self.monitor().other_node_count = count;
    }

    /// Sets the other nodes that are not at an active site.
    pub(super) fn set_inactive_nodes(&self, nodes: BTreeSet<NodeId>) {
        self.monitor().inactive_nodes = nodes;
    }

    fn monitor(&self) -> MutexGuard<'_, ClockMonitor> {
        self.monitor.lock()
    }

    fn read_clocks(&self) -> ClockReading {
        ClockReading {
            mono_ms: self.mono_ms(),
            wall_ms: self.clock.now_ms(),
        }
    }

    /// Time since this node started.
    pub(crate) fn uptime(&self) -> Duration {
        self.started_at.elapsed()
    }

    /// The uptime in milliseconds.
    pub(super) fn mono_ms(&self) -> u64 {
        u64::try_from(self.uptime().as_millis()).unwrap_or(u64::MAX)
    }

    /// Log time for a new proposal, in milliseconds since 1970.
    pub(crate) fn stamp_ms(&self) -> u64 {
        self.monitor().stamp_ms(self.read_clocks())
    }

    /// This node's time as reported to other nodes, in milliseconds since 1970.
    pub(super) fn now_ms(&self) -> u64 {
        self.monitor().timeline_ms(self.read_clocks())
    }

    /// The status of this node's clock relative to the other nodes' clocks.
    pub(crate) fn status(&self) -> ClockStatus {
        self.monitor().status(self.read_clocks())
    }

    /// Records another node's time, assumed to be read midway through a round trip that began at `sent_ms` of
    /// [`Timeline::mono_ms`].
    pub(super) fn record_peer_time(&self, node: NodeId, sent_ms: u64, their_ms: u64) {
        let round_trip_ms = self.mono_ms().saturating_sub(sent_ms);
        if round_trip_ms <= CLOCK_ROUND_TRIP_MS {
            self.monitor()
                .record_sample(node, sent_ms + round_trip_ms / 2, their_ms);
        }
    }

    /// Nodes whose clocks are off the median, including `local_node` if its clock is.
    pub(super) fn skewed_nodes(&self, local_node: NodeId) -> BTreeSet<NodeId> {
        let now = self.read_clocks();
        let mut monitor = self.monitor();
        let local_node = monitor.status(now).is_skewed.then_some(local_node);
        monitor.skewed_peers(now).into_iter().chain(local_node).collect()
    }
}
