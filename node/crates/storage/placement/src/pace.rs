//! Limits concurrent balancing moves, and defines when none may start.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::{GroupId, NodeId, ShelfId};
use minicbor::{Decode, Encode};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::assignment::ReplicaPlace;
use crate::forecast::{MoveInProgress, moves_in_progress};
use crate::limits::{FAST_MOVES_PER_NODE_MAX, INCOMING_PER_SHELF_MAX, NORMAL_MOVES_PER_NODE_MAX};
use crate::required_moves::{Move, PlacementView, ShelfUse};
use crate::succession::is_changing;

/// The speed of a rebalance. It is stored, so its CBOR indices never change.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, Serialize, Deserialize, JsonSchema)]
#[cbor(index_only)]
#[serde(rename_all = "lowercase")]
pub enum Pace {
    /// One move or swap at a time in the cluster. Automatic rebalancing never goes faster.
    #[n(0)]
    Slow,
    /// One move to or from each shelf, and [`NORMAL_MOVES_PER_NODE_MAX`] for each node.
    #[n(1)]
    Normal,
    /// [`INCOMING_PER_SHELF_MAX`] moves to or from each shelf, and [`FAST_MOVES_PER_NODE_MAX`] for each node.
    #[n(2)]
    Fast,
}

/// Why no balancing move starts, at any pace.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BalanceBlocker {
    /// This shelf holds replicas and is unavailable.
    Away(ShelfId),
    /// This group lacks a replica.
    Repair(GroupId),
    /// Replicas are leaving this drained shelf.
    Drain(ShelfId),
    /// A successor on this shelf was recently abandoned. The next move might fail the same way.
    FailedMove(ShelfId),
    /// Many shelves were lost recently.
    Losses,
    /// The next move goes to this shelf, which is suspect.
    Probation(ShelfId),
}

/// Counts the moves in progress, whatever their reason.
#[derive(Default)]
struct ActiveMoves {
    groups: BTreeSet<GroupId>,
    /// The shelves that replicas are leaving. The plan counts their space as free, which it is not yet.
    sources: BTreeSet<ShelfId>,
    shelves: BTreeMap<ShelfId, usize>,
    nodes: BTreeMap<NodeId, usize>,
}

impl Pace {
    /// Returns the longest prefix of `steps` that may start now. Later moves depend on earlier moves, so none is skipped. The two
    /// moves of a swap start together, and do not count against each other.
    pub fn admit(self, view: &PlacementView<'_>, steps: impl Iterator<Item = Vec<Move>>) -> Vec<Move> {
        let mut active_moves = ActiveMoves::default();
        for MoveInProgress { group, from, to } in moves_in_progress(view.groups) {
            active_moves.add(group, [from.unwrap_or(to), to]);
        }
        let admitted = steps.map_while(|step| {
            let mut starting = Vec::new();
            for Move { from, to, .. } in &step {
                let (group, endpoints) = (from.group, [from.place, view.location(*to)?.place()]);
                let may_begin = !is_changing(&view.groups[&group], group)
                    && view.use_of(*to) == ShelfUse::Open
                    && active_moves.has_capacity(self, group, endpoints);
                starting.push(may_begin.then_some((group, endpoints))?);
            }
            for (group, endpoints) in starting {
                active_moves.add(group, endpoints);
            }
            Some(step)
        });
        admitted.flatten().collect()
    }
}

impl ActiveMoves {
    fn add(&mut self, group: GroupId, endpoints: [ReplicaPlace; 2]) {
        self.groups.insert(group);
        let [from, to] = endpoints.map(|end| end.shelf);
        self.sources.extend((from != to).then_some(from));
        for shelf in BTreeSet::from([from, to]) {
            *self.shelves.entry(shelf).or_default() += 1;
        }
        for node in BTreeSet::from(endpoints.map(|end| end.node)) {
            *self.nodes.entry(node).or_default() += 1;
        }
    }

    fn has_capacity(&self, pace: Pace, group: GroupId, endpoints: [ReplicaPlace; 2]) -> bool {
        let (per_shelf, per_node) = match pace {
            Pace::Slow => return self.groups.is_empty(),
            Pace::Normal => (1, NORMAL_MOVES_PER_NODE_MAX),
            Pace::Fast => (INCOMING_PER_SHELF_MAX, FAST_MOVES_PER_NODE_MAX),
        };
        let is_free = |end: &ReplicaPlace| {
            self.shelves.get(&end.shelf).is_none_or(|moves| *moves < per_shelf)
                && self.nodes.get(&end.node).is_none_or(|moves| *moves < per_node)
        };
        !self.groups.contains(&group) && !self.sources.contains(&endpoints[1].shelf) && endpoints.iter().all(is_free)
    }
}
