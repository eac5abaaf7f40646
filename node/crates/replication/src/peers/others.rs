//! The set of other nodes: those that this node probes, and unknown nodes that probe this node.
//!
//! An unknown node is one that joined while this node was unavailable. It may be the only route to the directory.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::Ordering;
use std::sync::{Arc, MutexGuard, PoisonError};
use std::time::Duration;

use mail_model::{Level, NodeId};

use super::Peers;
use super::schedule::{Role, roles};
use crate::limits::SMALL_CLUSTER_NODES_MAX;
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
}

impl ProbeState {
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
    unknown: BTreeSet<NodeId>,
    round_robin: usize,
}

impl<C: GroupTypes> Peers<C> {
    fn lock_other_nodes(&self) -> MutexGuard<'_, OtherNodes> {
        self.other_nodes.lock().unwrap_or_else(PoisonError::into_inner)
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
        let previous = std::mem::replace(&mut self.lock_other_nodes().level, level);
        if previous != level {
            self.assign_roles();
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
        let is_large = others.level >= Level::BOUNDED_PROBES && nodes.len() >= SMALL_CLUSTER_NODES_MAX;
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

    /// Probes all nodes now, so that they learn the status of this node's shelves.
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
    /// turn, or that have recently returned.
    pub(crate) fn retain_queried(&self, nodes: &mut BTreeSet<NodeId>) {
        let (others, uptime) = (self.lock_other_nodes(), self.timeline.uptime());
        nodes.retain(|node| {
            let state = others.nodes.get(node).map(|probe| *probe.borrow());
            let is_queried = state.is_none_or(|state| state.role == Role::Watched || uptime < state.queried_until);
            is_queried && !self.health().dead.contains(node)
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
