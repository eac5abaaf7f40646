//! What is out of order in the cluster, as far as this node knows.
//!
//! Everything here is a function of what it is told.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::{NodeId, ShelfId, Votes, is_majority};
use placement::{Condition, Drain, Room, Spot};

use crate::types::ReplicaPlace;

/// What this node knows to be out of order.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Health {
    /// Nodes that do not answer.
    pub dead: BTreeSet<NodeId>,
    /// Shelves that their nodes say are bad.
    pub bad_shelves: BTreeMap<NodeId, BTreeSet<ShelfId>>,
    /// Shelves of this node that have failed.
    pub own_bad_shelves: BTreeSet<ShelfId>,
    /// Shelves that have not enough room for everything, as their nodes, this one among them, say. What a dead node said last
    /// still counts.
    pub short_of_room: BTreeMap<NodeId, BTreeMap<ShelfId, Room>>,
    /// Shelves that are in use and had better not lead, as their nodes, this one among them, say.
    pub unfit_shelves: BTreeMap<NodeId, BTreeSet<ShelfId>>,
}

impl Health {
    /// Whether nothing at `place` can be relied on.
    #[must_use]
    pub fn is_bad(&self, place: ReplicaPlace) -> bool {
        self.dead.contains(&place.node)
            || self.own_bad_shelves.contains(&place.shelf)
            || self
                .bad_shelves
                .get(&place.node)
                .is_some_and(|shelves| shelves.contains(&place.shelf))
    }

    /// Whether any group may have to be led from elsewhere.
    pub(crate) fn is_all_in_order(&self) -> bool {
        self.dead.is_empty()
            && self.own_bad_shelves.is_empty()
            && self.bad_shelves.is_empty()
            && self.unfit_shelves.is_empty()
    }

    /// Whether what is at `place` had better not lead: it is bad, or its node says so.
    #[must_use]
    pub fn is_unfit(&self, place: ReplicaPlace) -> bool {
        let unfit = self.unfit_shelves.get(&place.node);
        self.is_bad(place) || unfit.is_some_and(|shelves| shelves.contains(&place.shelf))
    }

    /// How much room there is at `place`.
    #[must_use]
    pub fn room(&self, place: ReplicaPlace) -> Room {
        let shelves = self.short_of_room.get(&place.node);
        let room = shelves.and_then(|shelves| shelves.get(&place.shelf));
        room.copied().unwrap_or_default()
    }

    /// How each of the `spots` is, for the planner.
    pub fn conditions(&self, spots: &[Spot], drain: impl Fn(ShelfId) -> Option<Drain>) -> BTreeMap<ShelfId, Condition> {
        let condition = |place| Condition {
            is_away: self.is_bad(place),
            is_unfit: self.is_unfit(place),
            room: self.room(place),
            drain: drain(place.shelf),
        };
        spots.iter().map(|spot| (spot.shelf, condition(spot.place()))).collect()
    }

    /// Whether so many of a group's voters have room that they can commit what makes it grow (DESIGN D12).
    pub(crate) fn has_space(&self, members: impl IntoIterator<Item = (ReplicaPlace, Votes)>) -> bool {
        let members = members.into_iter();
        is_majority(members.map(|(place, votes)| (votes, self.room(place) < Room::NoGrowth)))
    }

    /// Whether a group had better give up what it can spare: most of its voters are one mark before refusing growth, or one that
    /// still works is one mark before it stops.
    pub(crate) fn fills_up(&self, members: &[(ReplicaPlace, Votes)]) -> bool {
        let has_room = |(place, votes): &(ReplicaPlace, Votes)| (*votes, self.room(*place) < Room::NoLeaders);
        let is_about_to_stop = |(place, votes): &(ReplicaPlace, Votes)| {
            *votes != Votes::NONE && self.room(*place) >= Room::NoGrowth && !self.is_bad(*place)
        };
        !is_majority(members.iter().map(has_room)) || members.iter().any(is_about_to_stop)
    }

    /// Takes note of which of a node's shelves are short of room. Returns whether that is news.
    pub(crate) fn set_rooms(&mut self, node: NodeId, short_of_room: Vec<(ShelfId, Room)>) -> bool {
        replace(&mut self.short_of_room, node, short_of_room)
    }

    /// Takes note of which of a node's shelves had better not lead. Returns whether that is news.
    pub(crate) fn set_unfit(&mut self, node: NodeId, unfit_shelves: Vec<ShelfId>) -> bool {
        replace(&mut self.unfit_shelves, node, unfit_shelves)
    }

    /// Takes note of which of a node's shelves are bad. Returns whether that is news.
    pub(crate) fn set_bad(&mut self, node: NodeId, bad_shelves: Vec<ShelfId>) -> bool {
        replace(&mut self.bad_shelves, node, bad_shelves)
    }

    /// Takes note of whether a node answers. Returns whether that is news.
    pub(crate) fn set_dead(&mut self, node: NodeId, is_dead: bool) -> bool {
        if is_dead {
            self.dead.insert(node)
        } else {
            self.dead.remove(&node)
        }
    }
}

/// Replaces what is known of a node's shelves. Returns whether that is news.
fn replace<S, T>(known: &mut BTreeMap<NodeId, S>, node: NodeId, shelves: Vec<T>) -> bool
where
    S: FromIterator<T> + PartialEq,
{
    if shelves.is_empty() {
        return known.remove(&node).is_some();
    }
    let before = known.insert(node, shelves.into_iter().collect());
    before.as_ref() != known.get(&node)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_shelf_that_had_better_not_lead_is_unfit_and_not_bad() {
        let (node, shelf) = (NodeId([1; 16]), ShelfId([2; 16]));
        let place = ReplicaPlace { node, shelf };
        let mut health = Health::default();
        assert!(health.set_unfit(node, vec![shelf]) && !health.set_unfit(node, vec![shelf]));
        assert!(health.is_unfit(place) && !health.is_bad(place) && !health.is_all_in_order());
        assert!(health.set_unfit(node, Vec::new()) && !health.is_unfit(place));
        assert!(health.set_dead(node, true) && health.is_unfit(place));
    }

    #[test]
    fn what_a_node_says_of_its_shelves_replaces_what_it_said_before() {
        let (node, shelf) = (NodeId([1; 16]), ShelfId([2; 16]));
        let place = ReplicaPlace { node, shelf };
        let mut health = Health::default();
        assert!(health.set_bad(node, vec![shelf]));
        assert!(!health.set_bad(node, vec![shelf]));
        assert!(health.is_bad(place));
        assert!(health.set_bad(node, Vec::new()));
        assert!(!health.is_bad(place));
        assert!(health.set_dead(node, true) && health.is_bad(place));
    }

    #[test]
    fn a_group_has_space_while_most_of_its_voters_have() {
        let at = |number: u8| ReplicaPlace {
            node: NodeId([number; 16]),
            shelf: ShelfId([number; 16]),
        };
        let voters = || [at(1), at(2), at(3)].map(|place| (place, Votes::BOTH));
        let mut health = Health::default();
        assert!(health.has_space(voters()));
        let mut set = |of: u8, room| health.set_rooms(at(of).node, vec![(at(of).shelf, room)]);
        assert!(set(1, Room::NoGrowth) && !set(1, Room::NoGrowth) && set(3, Room::NoLeaders));
        assert!(health.has_space(voters()) && !health.has_space([(at(1), Votes::BOTH)]) && !health.is_bad(at(1)));
        assert!(health.set_rooms(at(2).node, vec![(at(2).shelf, Room::Nothing)]) && !health.has_space(voters()));
        assert!(health.set_rooms(at(1).node, Vec::new()) && health.has_space(voters()));
    }

    #[test]
    fn a_group_fills_up_before_it_refuses_mail_or_loses_a_voter() {
        use Room::{Enough, NoGrowth, NoLeaders, NoReplicas};
        let fills_up = |rooms: [Room; 3], is_first_dead| {
            let mut health = Health::default();
            let voters = [0, 1, 2].map(|number: u8| {
                let (node, shelf) = (NodeId([number; 16]), ShelfId([number; 16]));
                health.set_rooms(node, vec![(shelf, rooms[usize::from(number)])]);
                health.set_dead(node, number == 0 && is_first_dead);
                (ReplicaPlace { node, shelf }, Votes::BOTH)
            });
            health.fills_up(&voters)
        };
        assert!(!fills_up([NoLeaders, NoReplicas, NoReplicas], false));
        assert!(fills_up([NoLeaders, NoLeaders, Enough], false));
        assert!(fills_up([NoGrowth, Enough, Enough], false));
        assert!(!fills_up([NoGrowth, Enough, Enough], true));
    }
}
