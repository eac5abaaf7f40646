//! An in-memory network with delays, losses, one-way partitions, and absent nodes.
//!
//! Invariants
//! - A restarted node receives nothing meant for its previous incarnation, and that incarnation can reach no node.
//! - `Unreachable` is returned only for a request that was not delivered.
//! - A request to a group that the sender knows to be at [`NEXT_LEVEL`] has a format that only releases which support that level
//!   can read.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::AddAssign;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use mail_model::{Level, NodeId};
use parking_lot::{Mutex, MutexGuard};
use rand::{RngExt, SeedableRng, rngs::StdRng};
use replication::simulation::{self, SafetyRequest, SimTypes};
use replication::{BoxFuture, Class, GroupClient, Handler, Replicator, Transport, TransportError};
use tokio::sync::oneshot;

use super::journal::NEXT_LEVEL;

/// A node that answers.
#[derive(Clone)]
struct ConnectedNode {
    incarnation: u64,
    /// The highest level that the node's release supports.
    max_supported_level: Level,
    replicator: Replicator<SimTypes>,
}

/// Requests and replies that were sent.
#[derive(Clone, Copy, Debug, Default)]
pub struct Traffic {
    /// Their number.
    pub messages: u64,
    /// Their size.
    pub bytes: u64,
}

impl AddAssign for Traffic {
    fn add_assign(&mut self, other: Self) {
        self.messages += other.messages;
        self.bytes += other.bytes;
    }
}

struct State {
    rng: StdRng,
    connected: BTreeMap<NodeId, ConnectedNode>,
    /// The blocked links, each in one direction.
    cut_links: BTreeSet<(NodeId, NodeId)>,
    /// The fixed delay of each link between two sites, in one direction.
    distances: BTreeMap<(NodeId, NodeId), Duration>,
    lost_percent: u32,
    delay_us_max: u64,
    /// Safety requests that never arrive at a node.
    dropped_requests: BTreeSet<(NodeId, SafetyRequest)>,
    /// Whether the network answers yes for every shelf when asked if it admits a level, without asking the shelf.
    admits_all: bool,
    /// Whether a frame's format depends on the level that the sender's release supports instead of on the group's level.
    frames_ignore_group_level: bool,
    /// Calls by class.
    calls: BTreeMap<Class, u64>,
    /// Traffic by sender and class.
    traffic: BTreeMap<(NodeId, Class), Traffic>,
}

/// The network. Clones are handles to the same one.
#[derive(Clone)]
pub struct Network {
    state: Arc<Mutex<State>>,
}

/// The delay of a healthy network.
const HEALTHY_DELAY_US: u64 = 2_000;

impl Network {
    /// Creates a healthy network.
    #[must_use]
    pub fn new(seed: u64) -> Self {
        let state = State {
            rng: StdRng::seed_from_u64(seed),
            connected: BTreeMap::new(),
            cut_links: BTreeSet::new(),
            distances: BTreeMap::new(),
            lost_percent: 0,
            delay_us_max: HEALTHY_DELAY_US,
            dropped_requests: BTreeSet::new(),
            admits_all: false,
            frames_ignore_group_level: false,
            calls: BTreeMap::new(),
            traffic: BTreeMap::new(),
        };
        Self {
            state: Arc::new(Mutex::new(state)),
        }
    }

    fn lock(&self) -> MutexGuard<'_, State> {
        self.state.lock()
    }

    /// Connects one incarnation of a node, with a release that supports levels up to `max_level`.
    pub fn plug_in(&self, node: NodeId, incarnation: u64, max_level: Level, replicator: Replicator<SimTypes>) {
        let port = Port {
            network: self.clone(),
            from: node,
            incarnation,
        };
        replicator.connect(Arc::new(port));
        let connected_node = ConnectedNode {
            incarnation,
            max_supported_level: max_level,
            replicator,
        };
        self.lock().connected.insert(node, connected_node);
    }

    /// Disconnects a node.
    pub fn unplug(&self, node: NodeId) {
        self.lock().connected.remove(&node);
    }

    /// Blocks traffic from one node to another.
    pub fn cut(&self, from: NodeId, to: NodeId) {
        self.lock().cut_links.insert((from, to));
    }

    /// Adds a delay to every frame from one node to another, even on a healthy network.
    pub fn set_distance(&self, from: NodeId, to: NodeId, delay: Duration) {
        self.lock().distances.insert((from, to), delay);
    }

    /// Whether a node can reach enough others to form a majority of `nodes`.
    #[must_use]
    pub fn reaches_majority(&self, node: NodeId, nodes: usize) -> bool {
        let state = self.lock();
        let is_cut = |other| state.cut_links.contains(&(node, other)) || state.cut_links.contains(&(other, node));
        2 * state.connected.keys().filter(|other| !is_cut(**other)).count() > nodes
    }

    /// Stops delivering this safety request to a node, even on a healthy network.
    pub fn drop_requests(&self, node: NodeId, request: SafetyRequest) {
        self.lock().dropped_requests.insert((node, request));
    }

    /// Delivers all safety requests again.
    pub fn stop_dropping_requests(&self) {
        self.lock().dropped_requests.clear();
    }

    /// From now on, answers yes when a shelf is asked if it admits a level, without asking the shelf.
    pub fn admit_all(&self) {
        self.lock().admits_all = true;
    }

    /// From now on, a release that supports [`NEXT_LEVEL`] writes frames in that format, regardless of the group's level.
    pub fn ignore_group_level_in_frames(&self) {
        self.lock().frames_ignore_group_level = true;
    }

    /// How many calls of a class there were so far.
    #[must_use]
    pub fn calls(&self, class: Class) -> u64 {
        self.lock().calls.get(&class).copied().unwrap_or(0)
    }

    /// Returns the traffic since the last call, by sender and class.
    pub fn take_traffic(&self) -> BTreeMap<(NodeId, Class), Traffic> {
        std::mem::take(&mut self.lock().traffic)
    }

    fn count(&self, from: NodeId, class: Class, message: &Bytes) {
        *self.lock().traffic.entry((from, class)).or_default() += Traffic {
            messages: 1,
            bytes: message.len() as u64,
        };
    }

    fn is_deliverable(&self, node: NodeId, request: &Bytes) -> bool {
        let dropped = &self.lock().dropped_requests;
        dropped.is_empty() || simulation::safety_request(request).is_none_or(|kind| !dropped.contains(&(node, kind)))
    }

    /// Drops a share of the frames, and delays the rest by up to `delay`.
    pub fn disturb(&self, lost_percent: u32, delay: Duration) {
        let mut state = self.lock();
        state.lost_percent = lost_percent;
        state.delay_us_max = u64::try_from(delay.as_micros()).unwrap_or(u64::MAX).max(1);
    }

    /// Heals the network.
    pub fn heal(&self) {
        let mut state = self.lock();
        state.cut_links.clear();
        state.lost_percent = 0;
        state.delay_us_max = HEALTHY_DELAY_US;
    }

    fn delay(&self, from: NodeId, to: NodeId) -> Duration {
        let mut state = self.lock();
        let max = state.delay_us_max;
        let distance = state.distances.get(&(from, to)).copied().unwrap_or_default();
        distance + Duration::from_micros(state.rng.random_range(50..=max.max(50)))
    }

    /// Whether a frame sent now is lost.
    fn drops_frame(&self, from: NodeId, to: NodeId) -> bool {
        let mut state = self.lock();
        let percent = state.lost_percent;
        state.cut_links.contains(&(from, to)) || state.rng.random_range(0..100) < percent
    }

    fn node(&self, node: NodeId) -> Option<ConnectedNode> {
        self.lock().connected.get(&node).cloned()
    }

    fn is_up(&self, node: NodeId, incarnation: u64) -> bool {
        self.lock()
            .connected
            .get(&node)
            .is_some_and(|up| up.incarnation == incarnation)
    }

    /// Whether a node sends a request in the [`NEXT_LEVEL`] format.
    fn uses_next_format(&self, from: &ConnectedNode, request: &Bytes) -> bool {
        let group = (from.max_supported_level >= NEXT_LEVEL)
            .then(|| simulation::group(request))
            .flatten();
        group.is_some_and(|group| from.replicator.level(group) >= NEXT_LEVEL || self.lock().frames_ignore_group_level)
    }

    /// Whether the network answers this request itself.
    fn admits(&self, request: &Bytes) -> bool {
        self.lock().admits_all && simulation::safety_request(request) == Some(SafetyRequest::Admit)
    }
}

/// One node's connection to the network.
struct Port {
    network: Network,
    from: NodeId,
    incarnation: u64,
}

impl Port {
    async fn deliver(
        &self,
        to: NodeId,
        class: Class,
        request: Bytes,
        reply_sender: oneshot::Sender<Bytes>,
    ) -> Result<(), TransportError> {
        let network = self.network.clone();
        let Some(sender) = network
            .node(self.from)
            .filter(|sender| sender.incarnation == self.incarnation)
        else {
            return Err(TransportError::Unreachable(to));
        };
        network.count(self.from, class, &request);
        if network.admits(&request) {
            // The caller may have given up.
            let _ = reply_sender.send(simulation::admitted());
            return Ok(());
        }
        if network.drops_frame(self.from, to) || !network.is_deliverable(to, &request) {
            return Ok(());
        }
        let uses_next_format = network.uses_next_format(&sender, &request);
        drop(sender);
        simulation::sleep(network.delay(self.from, to)).await;
        let Some(receiver) = network.node(to) else {
            return Err(TransportError::Unreachable(to));
        };
        let request = if uses_next_format && receiver.max_supported_level < NEXT_LEVEL {
            simulation::with_newer_version(&request)
        } else {
            request
        };
        let (from, start) = (self.from, receiver.incarnation);
        // A delivered request is processed whether or not the caller still waits.
        simulation::spawn(async move {
            let reply = receiver.replicator.handle(from, request).await;
            network.count(to, class, &reply);
            if network.is_up(to, start) && !network.drops_frame(to, from) {
                simulation::sleep(network.delay(to, from)).await;
                // The caller may have given up.
                let _ = reply_sender.send(reply);
            }
        });
        Ok(())
    }
}

impl Transport for Port {
    fn call(
        &self,
        to: NodeId,
        class: Class,
        request: Bytes,
        timeout: Duration,
    ) -> BoxFuture<'_, Result<Bytes, TransportError>> {
        *self.network.lock().calls.entry(class).or_default() += 1;
        Box::pin(async move {
            let (reply_sender, mut reply) = oneshot::channel();
            let timed_out = || TransportError::NoReply(to, "no reply in time".to_owned());
            let start = simulation::elapsed();
            match simulation::timeout(timeout, self.deliver(to, class, request, reply_sender)).await {
                None => return Err(timed_out()),
                Some(delivered) => delivered?,
            }
            let remaining = timeout.saturating_sub(simulation::elapsed().saturating_sub(start));
            match simulation::timeout(remaining, &mut reply).await {
                Some(Ok(reply)) if self.network.is_up(self.from, self.incarnation) => Ok(reply),
                // The frame was lost, which the caller sees as a timeout.
                Some(Err(_)) => {
                    let remaining = timeout.saturating_sub(simulation::elapsed().saturating_sub(start));
                    simulation::sleep(remaining).await;
                    Err(timed_out())
                }
                Some(Ok(_)) | None => Err(timed_out()),
            }
        })
    }
}
