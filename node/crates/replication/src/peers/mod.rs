//! The nodes of the cluster as this one sees them, itself among them: how they are reached, whether they answer, and how their
//! shelves and clocks are.
//!
//! | state | written by | read by |
//! |---|---|---|
//! | [`Health`]: dead nodes; bad, full and unfit shelves | liveness frames, and what this node says of its own shelves | whoever asks a node, or judges a leader |
//! | [`Timeline`]: this node's time and what the others show | liveness frames | whoever proposes a command; who leads |
//! | [`Lines`]: AppendEntries that wait for a frame | the leaders here | the frames that carry them |
//!
//! Invariants
//! - A node asks itself as it asks others, through the same handler.
//! - A wrong verdict here costs an election and nothing else: elections decide, as always in Raft.
//!
//! Must not know: replicas, groups.

mod clock;
mod deadline;
mod health;
mod liveness;
mod others;
mod shared_frames;
mod timeline;

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, Weak};
use std::time::Duration;

use bytes::Bytes;
use mail_model::{NodeId, ShelfId};
use openraft::type_config::TypeConfigExt;
use placement::Room;

use self::others::Others;
use self::shared_frames::Lines;
use self::timeline::Timeline;
use crate::api::BoxFuture;
use crate::limits::NEAR_MS;
use crate::transport::{Class, Handler, Transport, TransportError};
use crate::types::{GroupTypes, ReplicaPlace};
use crate::watched::Watched;

pub use self::clock::{Clock, ClockStatus, SystemClock};
pub(crate) use self::deadline::{Deadline, Pauses};
pub use self::health::Health;

/// See the module.
pub(crate) struct Peers<C: GroupTypes> {
    node: NodeId,
    transport: OnceLock<Arc<dyn Transport>>,
    /// What answers on this node.
    own: OnceLock<Weak<dyn Handler>>,
    others: Mutex<Others>,
    health: Watched<Health>,
    timeline: Timeline<C>,
    lines: Lines,
    /// How long the last liveness frame to each node took, if it got an answer.
    round_trips: Watched<BTreeMap<NodeId, Duration>>,
}

impl<C: GroupTypes> Peers<C> {
    /// A cluster of `node` and so many `others`, none of which can be reached yet.
    pub(crate) fn new(node: NodeId, others: usize, clock: Arc<dyn Clock>) -> Self {
        Self {
            node,
            transport: OnceLock::new(),
            own: OnceLock::new(),
            others: Mutex::default(),
            health: Watched::default(),
            timeline: Timeline::new(clock, others),
            lines: Lines::default(),
            round_trips: Watched::default(),
        }
    }

    /// Has this node's own questions answered. Only the first call counts.
    pub(crate) fn answer_by(&self, own: Weak<dyn Handler>) {
        let _ = self.own.set(own);
    }

    /// Gives it the network. Only the first call counts.
    pub(crate) fn connect(&self, transport: Arc<dyn Transport>) {
        let _ = self.transport.set(transport);
    }

    /// This node.
    pub(crate) fn node(&self) -> NodeId {
        self.node
    }

    /// This node's time, and how it is next to that of the others.
    pub(crate) fn timeline(&self) -> &Timeline<C> {
        &self.timeline
    }

    /// How far away another node is; the longest time if it does not answer.
    pub(crate) fn round_trip(&self, node: NodeId) -> Duration {
        self.round_trips.borrow().get(&node).copied().unwrap_or(Duration::MAX)
    }

    /// Whether a request to a node can afford to wait for the one before it.
    pub(crate) fn is_near(&self, node: NodeId) -> bool {
        node == self.node || self.round_trip(node) <= Duration::from_millis(NEAR_MS)
    }

    /// Asks a node, which may be this one.
    pub(crate) async fn call(
        &self,
        to: NodeId,
        class: Class,
        frame: Bytes,
        within: Duration,
    ) -> Result<Bytes, TransportError> {
        let unreachable = TransportError::Unreachable(to);
        if to == self.node {
            let own = self.own.get().and_then(Weak::upgrade).ok_or(unreachable)?;
            let answer = C::timeout(within, own.handle(to, frame)).await;
            return answer.map_err(|_| TransportError::NoReply(to, "no answer in time".to_owned()));
        }
        match self.transport.get() {
            Some(transport) => transport.call(to, class, frame, within).await,
            None => Err(unreachable),
        }
    }

    /// Asks the node of a place. Ends early when node or shelf is found to be out of order.
    pub(crate) async fn call_place(
        &self,
        place: ReplicaPlace,
        class: Class,
        frame: Bytes,
        within: Duration,
    ) -> Result<Bytes, TransportError> {
        tokio::select! {
            biased;
            answer = self.call(place.node, class, frame, within) => answer,
            () = self.health.wait_for(|health| health.is_bad(place)) => {
                Err(TransportError::NoReply(place.node, "its node or shelf is out of order".to_owned()))
            }
        }
    }

    /// What is known to be out of order now. Not to be held for long, and not across a wait.
    pub(crate) fn health(&self) -> MutexGuard<'_, Health> {
        self.health.borrow()
    }

    /// Waits until something else is out of order than is `known`. Cancel safe.
    pub(crate) async fn wait_for_news(&self, known: &Health) {
        self.health.wait_for(|health| health != known).await;
    }

    /// Takes note of which shelves of this node are short of room.
    pub(crate) fn set_short_of_room(&self, shelves: Vec<(ShelfId, Room)>) {
        self.health.modify(|health| health.set_rooms(self.node, shelves));
    }

    /// Takes note of which shelves of this node had better not lead.
    pub(crate) fn set_unfit_shelves(&self, shelves: Vec<ShelfId>) {
        self.health.modify(|health| health.set_unfit(self.node, shelves));
    }

    /// Takes note of whether a shelf of this node can be used.
    pub(crate) fn set_own_shelf(&self, shelf: ShelfId, is_bad: bool) {
        self.health.modify(|health| match is_bad {
            true => health.own_bad_shelves.insert(shelf),
            false => health.own_bad_shelves.remove(&shelf),
        });
    }

    /// Who had better not lead: for its clock, or for its shelf or node.
    pub(crate) fn unfit_to_lead(&self) -> impl Fn(ReplicaPlace) -> bool + Send + Sync + use<C> {
        let (health, off) = (self.health().clone(), self.timeline.nodes_off(self.node));
        move |place| health.is_unfit(place) || off.contains(&place.node)
    }
}

/// The network as replicas see it. Holds nothing alive.
pub(crate) struct Outgoing<C: GroupTypes>(pub(crate) Weak<Peers<C>>);

impl<C: GroupTypes> Transport for Outgoing<C> {
    fn call(
        &self,
        to: NodeId,
        class: Class,
        request: Bytes,
        within: Duration,
    ) -> BoxFuture<'_, Result<Bytes, TransportError>> {
        Box::pin(async move {
            match self.0.upgrade() {
                Some(peers) => peers.call(to, class, request, within).await,
                None => Err(TransportError::Unreachable(to)),
            }
        })
    }
}
