//! This node's view of all cluster nodes, including itself: how to reach them, whether they answer, and the status of their
//! shelves and clocks.
//!
//! | state | written by | read by |
//! |---|---|---|
//! | [`Health`]: dead nodes; bad, full and unfit shelves | liveness frames, and this node's reports of its own shelves | request routing and failover |
//! | [`Timeline`]: this node's time and that of the other nodes | liveness frames | proposals and the choice of leaders |
//! | [`AppendQueues`]: AppendEntries that wait for a frame | local leaders | the frames that carry them |
//! | [`Sites`]: where the nodes are | the layer above | routing, timeouts and the choice of leaders |
//! | the relay for each node behind a cut link (`relay.rs`) | liveness frames | every request |
//!
//! Invariants
//! - A node's requests to itself go through the same handler as those from other nodes.
//! - Raft elections decide leadership. A wrong health verdict here only costs an election.
//!
//! Must not know: replicas, groups.

mod clock;
mod deadline;
mod health;
mod liveness;
mod others;
mod overload;
mod relay;
mod schedule;
mod shared_frames;
mod sites;
mod suspicions;
mod timeline;

use std::collections::BTreeMap;
use std::sync::atomic::AtomicBool;
use std::sync::{Arc, OnceLock, Weak};
use std::time::Duration;

use bytes::Bytes;
use mail_model::{NodeId, ShelfId};
use openraft::type_config::TypeConfigExt;
use parking_lot::{Mutex, MutexGuard};
use placement::FreeSpaceClass;

use self::others::OtherNodes;
use self::schedule::Role;
use self::shared_frames::AppendQueues;
use self::sites::CopyRate;
use self::timeline::Timeline;
use crate::api::BoxFuture;
use crate::limits::{
    LIVENESS_INTERVAL_MS, LONG_POLL_TIMEOUT_MS, SHARED_FRAME_RTT_MS_MAX, SITE_SHARED_FRAME_RTT_MS_MAX,
    WATCH_INTERVAL_MS,
};
use crate::transport::{Class, Handler, Transport, TransportError};
use crate::types::{GroupTypes, ReplicaPlace};
use crate::watched::Watched;

pub use self::clock::{Clock, ClockStatus, SystemClock};
pub(crate) use self::deadline::{Backoff, Deadline};
pub use self::health::Health;
pub(crate) use self::sites::Sites;

/// Sends requests to the cluster's nodes, and tracks their health and clocks.
pub(crate) struct Peers<C: GroupTypes> {
    node: NodeId,
    transport: OnceLock<Arc<dyn Transport>>,
    /// This node's request handler.
    local_handler: OnceLock<Weak<dyn Handler>>,
    /// Lock this before `health`, never after it.
    other_nodes: Mutex<OtherNodes>,
    is_large_cluster: AtomicBool,
    health: Watched<Health>,
    timeline: Timeline<C>,
    append_queues: AppendQueues,
    /// The round trip of the last liveness frame to each node, if it was answered.
    round_trips: Watched<BTreeMap<NodeId, Duration>>,
    sites: Watched<Arc<Sites>>,
    relays: Watched<BTreeMap<NodeId, NodeId>>,
    copy_rate: Watched<CopyRate>,
}

impl<C: GroupTypes> Peers<C> {
    /// A cluster of `node` and `other_node_count` further nodes, none of them reachable yet.
    pub(crate) fn new(node: NodeId, other_node_count: usize, clock: Arc<dyn Clock>) -> Self {
        Self {
            node,
            transport: OnceLock::new(),
            local_handler: OnceLock::new(),
            other_nodes: Mutex::default(),
            is_large_cluster: AtomicBool::new(false),
            health: Watched::default(),
            timeline: Timeline::new(clock, other_node_count),
            append_queues: AppendQueues::default(),
            round_trips: Watched::default(),
            sites: Watched::new(Arc::new(Sites::new(node, BTreeMap::new()))),
            relays: Watched::default(),
            copy_rate: Watched::default(),
        }
    }

    /// Sets the handler for this node's requests to itself. Only the first call has an effect.
    pub(crate) fn set_local_handler(&self, handler: Weak<dyn Handler>) {
        let _ = self.local_handler.set(handler);
    }

    /// Sets the transport. Only the first call has an effect.
    pub(crate) fn connect(&self, transport: Arc<dyn Transport>) {
        let _ = self.transport.set(transport);
    }

    /// This node.
    pub(crate) fn node(&self) -> NodeId {
        self.node
    }

    /// This node's time and its offset from the other nodes' clocks.
    pub(crate) fn timeline(&self) -> &Timeline<C> {
        &self.timeline
    }

    /// The round-trip time to another node, or `Duration::MAX` if it does not answer.
    pub(crate) fn round_trip(&self, node: NodeId) -> Duration {
        self.round_trips.borrow().get(&node).copied().unwrap_or(Duration::MAX)
    }

    /// Whether the round trip to a node is short enough for a request to wait for the previous request.
    pub(crate) fn has_low_latency(&self, node: NodeId) -> bool {
        let limit_ms = if self.sites().is_remote(node) {
            SITE_SHARED_FRAME_RTT_MS_MAX
        } else {
            SHARED_FRAME_RTT_MS_MAX
        };
        node == self.node || self.round_trip(node) <= Duration::from_millis(limit_ms)
    }

    /// The time until the next probes of the watched nodes. A task that waits for this long wakes together with them.
    pub(crate) fn until_next_probes(&self) -> Duration {
        Role::Watched.pause_after_reply(self.timeline.uptime(), self.probe_interval())
    }

    /// The interval between probes of a watched node.
    fn probe_interval(&self) -> Duration {
        Duration::from_millis(if self.is_large_cluster() {
            WATCH_INTERVAL_MS
        } else {
            LIVENESS_INTERVAL_MS
        })
    }

    /// Sends a request to a node, which may be this one. A node that does not answer is probed.
    pub(crate) async fn call(
        &self,
        to: NodeId,
        class: Class,
        frame: Bytes,
        timeout: Duration,
    ) -> Result<Bytes, TransportError> {
        let reply = self.send(to, class, frame, timeout).await;
        reply.inspect_err(|_| self.check_node(to))
    }

    async fn send(&self, to: NodeId, class: Class, frame: Bytes, timeout: Duration) -> Result<Bytes, TransportError> {
        if self.sites().is_remote(to) {
            return Box::pin(self.send_to_site(to, class, frame, timeout)).await;
        }
        self.send_directly(to, class, frame, timeout).await
    }

    async fn send_directly(
        &self,
        to: NodeId,
        class: Class,
        frame: Bytes,
        timeout: Duration,
    ) -> Result<Bytes, TransportError> {
        let unreachable = TransportError::Unreachable(to);
        if to == self.node {
            let handler = self.local_handler.get().and_then(Weak::upgrade).ok_or(unreachable)?;
            let answer = C::timeout(timeout, handler.handle(to, frame)).await;
            return answer.map_err(|_| TransportError::NoReply(to, "no answer in time".to_owned()));
        }
        match self.transport.get() {
            Some(transport) => transport.call(to, class, frame, timeout).await,
            None => Err(unreachable),
        }
    }

    /// Sends a request to the node of `place`. Fails early if that node or shelf is found to have failed.
    pub(crate) async fn call_place(
        &self,
        place: ReplicaPlace,
        class: Class,
        frame: Bytes,
        timeout: Duration,
    ) -> Result<Bytes, TransportError> {
        let failed = async {
            let has_failed = || self.health.wait_for(move |health| health.is_bad(place));
            // A long poll is slow by design.
            if self.is_large_cluster() && timeout < Duration::from_millis(LONG_POLL_TIMEOUT_MS) {
                let _ = C::timeout(Duration::from_millis(WATCH_INTERVAL_MS), has_failed()).await;
                self.check_node(place.node);
            }
            has_failed().await;
        };
        tokio::select! {
            biased;
            answer = self.call(place.node, class, frame, timeout) => answer,
            () = failed => {
                Err(TransportError::NoReply(place.node, "its node or shelf has failed".to_owned()))
            }
        }
    }

    /// Locks the current health. Hold the guard briefly, and never across an await.
    pub(crate) fn health(&self) -> MutexGuard<'_, Health> {
        self.health.borrow()
    }

    /// Waits until the health differs from `previous`. Cancel safe.
    pub(crate) async fn wait_for_change(&self, previous: &Health) {
        self.health.wait_for(|health| health != previous).await;
    }

    /// Records which local shelves are low on space.
    pub(crate) fn set_low_space_shelves(&self, shelves: Vec<(ShelfId, FreeSpaceClass)>) {
        self.report_shelves(|health| health.set_low_space(self.node, shelves));
    }

    /// Records which local shelves should not lead.
    pub(crate) fn set_unfit_shelves(&self, shelves: Vec<ShelfId>) {
        self.report_shelves(|health| health.set_unfit(self.node, shelves));
    }

    /// Records whether a local shelf is usable.
    pub(crate) fn set_local_shelf_failed(&self, shelf: ShelfId, is_bad: bool) {
        self.report_shelves(|health| {
            if is_bad {
                health.local_bad_shelves.insert(shelf)
            } else {
                health.local_bad_shelves.remove(&shelf)
            }
        });
    }

    /// Changes the status of local shelves. All nodes are told at once, because failover depends on it.
    fn report_shelves(&self, change: impl FnOnce(&mut Health) -> bool) {
        if self.health.modify(change) {
            self.probe_all();
        }
    }

    /// A predicate for locations that should not lead because of their clock, shelf or node.
    pub(crate) fn unfit_to_lead(&self) -> impl Fn(ReplicaPlace) -> bool + Send + Sync + use<C> {
        let (health, skewed_nodes) = (self.health().clone(), self.timeline.skewed_nodes(self.node));
        move |place| health.is_unfit(place) || skewed_nodes.contains(&place.node)
    }
}

/// The transport that replicas use. It holds only a weak reference.
pub(crate) struct Outgoing<C: GroupTypes>(pub(crate) Weak<Peers<C>>);

impl<C: GroupTypes> Transport for Outgoing<C> {
    fn call(
        &self,
        to: NodeId,
        class: Class,
        request: Bytes,
        timeout: Duration,
    ) -> BoxFuture<'_, Result<Bytes, TransportError>> {
        Box::pin(async move {
            match self.0.upgrade() {
                Some(peers) => peers.call(to, class, request, timeout).await,
                None => Err(TransportError::Unreachable(to)),
            }
        })
    }

    fn call_parts(
        &self,
        to: NodeId,
        class: Class,
        parts: Vec<Bytes>,
        timeout: Duration,
    ) -> BoxFuture<'_, Result<Bytes, TransportError>> {
        Box::pin(async move {
            let peers = self.0.upgrade().ok_or(TransportError::Unreachable(to))?;
            let is_direct = to != peers.node && peers.relay_to(to).is_none();
            match peers.transport.get() {
                Some(transport) if is_direct => transport.call_parts(to, class, parts, timeout).await,
                _ => peers.call(to, class, parts.concat().into(), timeout).await,
            }
        })
    }
}
