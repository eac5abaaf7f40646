//! The set of other nodes: those that this node probes, and unknown nodes that probe this node.
//!
//! An unknown node is one that joined while this node was unavailable. It may be the only route to the directory.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use mail_model::{Level, NodeId};
use parking_lot::MutexGuard;

use super::Peers;
use super::overload::Overload;
use super::schedule::{Role, roles};
use super::suspicions::Suspects;
use crate::limits::{PROBE_TURN_MS, SMALL_CLUSTER_NODES_MAX};
use crate::types::GroupTypes;
use crate::watched::Watched;

/// What the task that probes a node has to do.
#[derive(Clone, Copy, Default)]
pub(super) struct ProbeState {
    pub(super) role: Role,
    /// The task must not wait for the next regular probe.
    pub(super) is_due: bool,
    /// A watcher of the node has reported it as late.
    pub(super) is_suspected: bool,
    /// The task must exit.
    pub(super) is_removed: bool,
    /// The node has to probe this one: this node does not know its shelves, or it does not know this node's clock.
    pub(super) needs_probe_back: bool,
    /// The uptime until which the node is asked for retired replicas, if it is not watched.
    pub(super) queried_until: Duration,
    /// The uptime before which it is not asked again, if it is not watched.
    pub(super) next_query_at: Duration,
}

impl ProbeState {
    /// Whether the node is asked for retired replicas now. If so, it counts as asked.
    fn begin_query(&mut self, uptime: Duration) -> bool {
        let is_due = self.role == Role::Watched || (self.next_query_at..self.queried_until).contains(&uptime);
        if is_due {
            self.next_query_at = uptime + Duration::from_millis(PROBE_TURN_MS);
        }
        is_due
    }

    /// Returns the state, and clears the requests that the next probe fulfils.
    pub(super) fn begin_probe(&mut self) -> Self {
        let before = *self;
        (self.is_due, self.is_suspected) = (false, false);
        before
    }
}

/// Changes the state of a task, and wakes the task.
fn wake(probe: &Watched<ProbeState>, change: impl FnOnce(&mut ProbeState)) {
    probe.modify(|state| {
        change(state);
        state.is_due = true;
        true
    });
}

/// The known and unknown other nodes.
#[derive(Default)]
pub(super) struct OtherNodes {
    nodes: BTreeMap<NodeId, Arc<Watched<ProbeState>>>,
    is_watching: bool,
    /// A level that the cluster has reached.
    level: Level,
    /// The node has started, and has not read the cluster's level yet.
    is_level_pending: bool,
    suspects: Suspects,
    overload: Overload,
    /// Whether this node was overloaded when it last checked a timer.
    was_overloaded: bool,
    unknown: BTreeSet<NodeId>,
    round_robin: usize,
}

impl OtherNodes {
    fn is_overloaded(&self, uptime: Duration) -> bool {
        self.nodes.len() >= SMALL_CLUSTER_NODES_MAX && self.overload.is_active(uptime)
    }
}

impl<C: GroupTypes> Peers<C> {
    fn lock_other_nodes(&self) -> MutexGuard<'_, OtherNodes> {
        self.other_nodes.lock()
    }

    /// Sets the cluster's nodes. A node added after [`Peers::watch_others`] counts as dead until it answers.
    pub(crate) fn set_nodes(self: &Arc<Self>, mut nodes: BTreeSet<NodeId>) {
        nodes.remove(&self.node);
        self.timeline.set_other_node_count(nodes.len());
        let mut others = self.lock_other_nodes();
        others.unknown.clear();
        others.nodes.retain(|node, probe| {
            let is_listed = nodes.remove(node);
            if !is_listed {
                wake(probe, |state| state.is_removed = true);
            }
            is_listed
        });
        for node in nodes {
            let probe = Arc::new(Watched::new(ProbeState {
                needs_probe_back: true,
                ..ProbeState::default()
            }));
            if others.is_watching {
                self.health.modify(|health| health.set_dead(node, true));
                self.spawn_probe(node, probe.clone());
            }
            others.nodes.insert(node, probe);
        }
        drop(others);
        self.assign_roles();
    }

    /// Records a level that the cluster has reached.
    pub(crate) fn set_level(&self, level: Level) {
        let mut others = self.lock_other_nodes();
        let previous = others.level;
        others.level = previous.max(level);
        drop(others);
        if previous < Level::BOUNDED_PROBES && level >= Level::BOUNDED_PROBES {
            self.assign_roles();
            // The requests for a probe had to wait for this level.
            self.exchange_clocks();
        }
    }

    /// Records whether the cluster's level is yet to be read. Until then, a node of a large cluster watches only a few others,
    /// whatever the level: nodes that start together would overload each other before they could read it.
    pub(crate) fn set_level_pending(&self, is_pending: bool) {
        let was_pending = std::mem::replace(&mut self.lock_other_nodes().is_level_pending, is_pending);
        if was_pending != is_pending {
            self.assign_roles();
        }
    }

    /// Whether this node is overloaded. `overload.rs` lists the effects.
    pub(crate) fn is_overloaded(&self) -> bool {
        self.lock_other_nodes().is_overloaded(self.timeline.uptime())
    }

    /// Records how late a timer of this node was. Call it regularly.
    pub(crate) fn record_timer_delay(&self, delay: Duration) {
        let (mut others, uptime) = (self.lock_other_nodes(), self.timeline.uptime());
        others.overload.record_timer_delay(delay, uptime);
        let is_overloaded = others.is_overloaded(uptime);
        let was_overloaded = std::mem::replace(&mut others.was_overloaded, is_overloaded);
        drop(others);
        if was_overloaded == is_overloaded {
            return;
        }
        if is_overloaded {
            tracing::warn!("this node or the cluster is overloaded: failures are detected more slowly");
        } else {
            tracing::info!("the overload has ended");
        }
        self.assign_roles();
    }

    /// Records the round trip of an answered probe.
    pub(super) fn record_round_trip(&self, node: NodeId, round_trip: Duration) {
        self.round_trips.borrow().insert(node, round_trip);
        // Another site may simply be far away.
        if !self.sites().is_remote(node) {
            let uptime = self.timeline.uptime();
            self.lock_other_nodes().overload.record_reply(node, round_trip, uptime);
        }
    }

    /// Whether this node asks others to probe: the cluster is large, and all its nodes understand that request.
    pub(super) fn requests_probes(&self) -> bool {
        self.is_large_cluster() && self.lock_other_nodes().level >= Level::BOUNDED_PROBES
    }

    /// Records that a watcher has reported a node as late. Probes all nodes if others may have failed with their watchers.
    pub(super) fn record_suspect(&self, node: NodeId) {
        let needs_full_check = self.lock_other_nodes().suspects.record(node, self.timeline.uptime());
        if needs_full_check {
            self.probe_all();
        }
    }

    /// Whether each node watches only a few others.
    pub(crate) fn is_large_cluster(&self) -> bool {
        self.is_large_cluster.load(Ordering::Relaxed)
    }

    /// Chooses the watched nodes. Call it when the nodes, the dead nodes or the level change.
    pub(super) fn assign_roles(&self) {
        let others = self.lock_other_nodes();
        let nodes = Vec::from_iter(others.nodes.keys().copied());
        let is_bounded = others.is_level_pending || others.was_overloaded || others.level >= Level::BOUNDED_PROBES;
        let is_large = is_bounded && nodes.len() >= SMALL_CLUSTER_NODES_MAX;
        self.is_large_cluster.store(is_large, Ordering::Relaxed);
        let assigned = if is_large {
            roles(self.node, &nodes, &self.health().dead)
        } else {
            nodes.iter().map(|node| (*node, Role::Watched)).collect()
        };
        for (node, role) in assigned {
            others.nodes[&node].modify(|state| {
                let previous = std::mem::replace(&mut state.role, role);
                let becomes_watched = role == Role::Watched && previous != Role::Watched;
                state.is_due |= becomes_watched;
                becomes_watched
            });
        }
    }

    /// Probes a node now, unless it is probed at every interval anyway.
    pub(super) fn probe_unwatched(&self, node: NodeId, is_suspected: bool) {
        let others = self.lock_other_nodes();
        let probe = others.nodes.get(&node);
        if let Some(probe) = probe.filter(|probe| probe.borrow().role != Role::Watched) {
            wake(probe, |state| state.is_suspected |= is_suspected);
        }
    }

    /// Probes all nodes now. That also tells them the status of this node's shelves.
    pub(super) fn probe_all(&self) {
        for probe in self.lock_other_nodes().nodes.values() {
            wake(probe, |_| {});
        }
    }

    /// Renews this node's samples of the other clocks, and their samples of this node's clock. In a small cluster, the regular
    /// probes do that.
    pub(crate) fn exchange_clocks(&self) {
        if self.is_large_cluster() {
            for probe in self.lock_other_nodes().nodes.values() {
                wake(probe, |state| state.needs_probe_back = true);
            }
        }
    }

    /// Keeps those `nodes` that are asked for retired replicas now: the live ones that are watched, that have just had their
    /// turn, or that have recently returned. The last two kinds may be all nodes, so they are asked at most once a second.
    pub(crate) fn retain_queried(&self, nodes: &mut BTreeSet<NodeId>) {
        let (others, uptime) = (self.lock_other_nodes(), self.timeline.uptime());
        nodes.retain(|node| {
            let is_dead = self.health().dead.contains(node);
            !is_dead
                && others
                    .nodes
                    .get(node)
                    .is_none_or(|probe| probe.borrow().begin_query(uptime))
        });
    }

    /// Starts probing the other nodes.
    pub(crate) fn watch_others(self: &Arc<Self>) {
        let mut others = self.lock_other_nodes();
        others.is_watching = true;
        for (node, probe) in &others.nodes {
            self.spawn_probe(*node, probe.clone());
        }
    }

    /// Clears the health state of a node, unless the node is being probed again.
    pub(super) fn clear_health(&self, node: NodeId) {
        let others = self.lock_other_nodes();
        if !others.nodes.contains_key(&node) {
            self.clear_relay(node);
            self.health.modify(|health| {
                health.set_dead(node, false)
                    | health.set_bad(node, Vec::new())
                    | health.set_low_space(node, Vec::new())
                    | health.set_unfit(node, Vec::new())
            });
        }
    }

    pub(super) fn record_caller(&self, node: NodeId) {
        let mut others = self.lock_other_nodes();
        if !others.nodes.contains_key(&node) {
            others.unknown.insert(node);
        }
    }

    /// All other nodes, including unknown ones.
    pub(crate) fn others(&self) -> BTreeSet<NodeId> {
        let others = self.lock_other_nodes();
        others.nodes.keys().chain(&others.unknown).copied().collect()
    }

    /// Picks another live node, round robin.
    pub(crate) fn next_live_node(&self) -> Option<NodeId> {
        let mut alive = self.others();
        alive.retain(|node| !self.health().dead.contains(node));
        let mut others = self.lock_other_nodes();
        others.round_robin = others.round_robin.wrapping_add(1);
        alive.iter().nth(others.round_robin.checked_rem(alive.len())?).copied()
    }
}
