//! Limits concurrent balancing moves, and defines when none may start.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::{GroupId, NodeId, ShelfId};
use minicbor::{Decode, Encode};
use serde::{Deserialize, Serialize};

use crate::assignment::ReplicaPlace;
use crate::forecast::{UnderWay, under_way};
use crate::limits::{ARRIVING_PER_SHELF_MAX, FAST_MOVES_PER_NODE_MAX, NORMAL_MOVES_PER_NODE_MAX};
use crate::scene::{Move, PlacementView, Use};
use crate::succession::is_in_motion;

/// The speed of a rebalance. It is stored, so its CBOR indices never change.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, Serialize, Deserialize)]
#[cbor(index_only)]
#[serde(rename_all = "lowercase")]
pub enum Pace {
    /// One move at a time in the cluster. Automatic rebalancing never goes faster.
    #[n(0)]
    Slow,
    /// One move to or from each shelf, and [`NORMAL_MOVES_PER_NODE_MAX`] for each node.
    #[n(1)]
    Normal,
    /// [`ARRIVING_PER_SHELF_MAX`] to or from each shelf, and [`FAST_MOVES_PER_NODE_MAX`] for each node.
    #[n(2)]
    Fast,
}

/// Why no balancing move starts, at any pace.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Wait {
    /// This shelf holds replicas and is unavailable.
    Away(ShelfId),
    /// This group lacks a replica.
    Repair(GroupId),
    /// Replicas are leaving this drained shelf.
    Drain(ShelfId),
    /// A successor on this shelf was recently abandoned. The next one might fail the same way.
    FailedMove(ShelfId),
    /// Many shelves were lost recently.
    Losses,
    /// The next move goes to this shelf, which is suspect.
    Probation(ShelfId),
}

/// Counts the moves in progress, whatever their reason.
#[derive(Default)]
struct Traffic {
    groups: BTreeSet<GroupId>,
    shelves: BTreeMap<ShelfId, usize>,
    nodes: BTreeMap<NodeId, usize>,
}

impl Pace {
    /// Returns the longest prefix of `moves` that may start now. Later moves depend on earlier ones, so none is skipped.
    pub(crate) fn admit(self, scene: &PlacementView<'_>, moves: impl Iterator<Item = Move>) -> Vec<Move> {
        let mut traffic = Traffic::default();
        for UnderWay { group, from, to } in under_way(scene.groups) {
            traffic.add(group, [from.unwrap_or(to), to]);
        }
        let admitted = moves.map_while(|found| {
            let (group, ends) = (found.from.group, [found.from.place, scene.spot(found.to)?.place()]);
            let is_at_rest = !is_in_motion(&scene.groups[&group], group);
            let may_begin = is_at_rest && scene.use_of(found.to) == Use::Open && traffic.has_room(self, group, ends);
            traffic.add(group, ends);
            may_begin.then_some(found)
        });
        admitted.collect()
    }
}

impl Traffic {
    fn add(&mut self, group: GroupId, ends: [ReplicaPlace; 2]) {
        self.groups.insert(group);
        for shelf in BTreeSet::from(ends.map(|end| end.shelf)) {
            *self.shelves.entry(shelf).or_default() += 1;
        }
        for node in BTreeSet::from(ends.map(|end| end.node)) {
            *self.nodes.entry(node).or_default() += 1;
        }
    }

    fn has_room(&self, pace: Pace, group: GroupId, ends: [ReplicaPlace; 2]) -> bool {
        let (per_shelf, per_node) = match pace {
            Pace::Slow => return self.groups.is_empty(),
            Pace::Normal => (1, NORMAL_MOVES_PER_NODE_MAX),
            Pace::Fast => (ARRIVING_PER_SHELF_MAX, FAST_MOVES_PER_NODE_MAX),
        };
        let is_free = |end: &ReplicaPlace| {
            self.shelves.get(&end.shelf).is_none_or(|moves| *moves < per_shelf)
                && self.nodes.get(&end.node).is_none_or(|moves| *moves < per_node)
        };
        !self.groups.contains(&group) && ends.iter().all(is_free)
    }
}
