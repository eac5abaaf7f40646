//! The set of other nodes: those that this node probes, and unknown nodes that probe this node.
//!
//! An unknown node is one that joined while this node was unavailable. It may be the only route to the directory.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, MutexGuard, PoisonError};

use mail_model::NodeId;

use super::Peers;
use crate::types::GroupTypes;

/// The known and unknown other nodes.
#[derive(Default)]
pub(super) struct OtherNodes {
    /// Dropping a value stops the task that probes that node.
    nodes: BTreeMap<NodeId, Arc<()>>,
    is_watching: bool,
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
        others.nodes.retain(|node, _| nodes.remove(node));
        for node in nodes {
            let probe_guard = Arc::new(());
            if others.is_watching {
                self.health.modify(|health| health.set_dead(node, true));
                self.spawn_probe(node, Arc::downgrade(&probe_guard));
            }
            others.nodes.insert(node, probe_guard);
        }
    }

    /// Starts probing the other nodes.
    pub(crate) fn watch_others(self: &Arc<Self>) {
        let mut others = self.lock_other_nodes();
        others.is_watching = true;
        for (node, probe_guard) in &others.nodes {
            self.spawn_probe(*node, Arc::downgrade(probe_guard));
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
