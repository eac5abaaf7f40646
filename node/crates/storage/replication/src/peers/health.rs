//! This node's view of cluster health.
//!
//! This module is pure: the caller supplies all observations.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::{NodeId, ShelfId, Votes, is_majority};
use placement::{Drain, FreeSpaceClass, ShelfCondition, ShelfLocation};

use crate::types::ReplicaPlace;

/// The unhealthy nodes and shelves known to this node.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Health {
    /// Nodes that do not answer.
    pub dead: BTreeSet<NodeId>,
    /// Shelves that their nodes report as failed.
    pub bad_shelves: BTreeMap<NodeId, BTreeSet<ShelfId>>,
    /// Shelves of this node that have failed.
    pub local_bad_shelves: BTreeSet<ShelfId>,
    /// Shelves that their nodes, including this one, report as low on free space. A dead node's last report still counts.
    pub low_space_shelves: BTreeMap<NodeId, BTreeMap<ShelfId, FreeSpaceClass>>,
    /// Shelves in use that their nodes, including this one, report as unfit to lead.
    pub unfit_shelves: BTreeMap<NodeId, BTreeSet<ShelfId>>,
}

impl Health {
    /// Whether the node or shelf of `place` has failed.
    #[must_use]
    pub fn is_bad(&self, place: ReplicaPlace) -> bool {
        self.dead.contains(&place.node)
            || self.local_bad_shelves.contains(&place.shelf)
            || self
                .bad_shelves
                .get(&place.node)
                .is_some_and(|shelves| shelves.contains(&place.shelf))
    }

    /// Whether no node or shelf is failed or unfit, so that no group needs failover.
    pub(crate) fn is_all_healthy(&self) -> bool {
        self.dead.is_empty()
            && self.local_bad_shelves.is_empty()
            && self.bad_shelves.is_empty()
            && self.unfit_shelves.is_empty()
    }

    /// Whether a replica at `place` should not lead: its node or shelf has failed, or its node reports the shelf as unfit.
    #[must_use]
    pub fn is_unfit(&self, place: ReplicaPlace) -> bool {
        let reported_unfit = self.unfit_shelves.get(&place.node);
        self.is_bad(place) || reported_unfit.is_some_and(|shelves| shelves.contains(&place.shelf))
    }

    /// The free-space class at `place`.
    #[must_use]
    pub fn free_space(&self, place: ReplicaPlace) -> FreeSpaceClass {
        let shelves = self.low_space_shelves.get(&place.node);
        let class = shelves.and_then(|shelves| shelves.get(&place.shelf));
        class.copied().unwrap_or_default()
    }

    /// The condition of each of the `sites`, for the planner.
    pub fn conditions(
        &self,
        sites: &[ShelfLocation],
        drain: impl Fn(ShelfId) -> Option<Drain>,
    ) -> BTreeMap<ShelfId, ShelfCondition> {
        let condition = |place| ShelfCondition {
            is_unavailable: self.is_bad(place),
            is_unfit: self.is_unfit(place),
            free_space: self.free_space(place),
            drain: drain(place.shelf),
        };
        sites.iter().map(|site| (site.shelf, condition(site.place()))).collect()
    }

    /// Whether a majority of a group's voters has the space to commit commands that grow it (DESIGN D12).
    pub(crate) fn has_space(&self, members: impl IntoIterator<Item = (ReplicaPlace, Votes)>) -> bool {
        let members = members.into_iter();
        is_majority(members.map(|(place, votes)| (votes, self.free_space(place) < FreeSpaceClass::NoGrowth)))
    }

    /// Whether a group should free as much as it can: most of its voters are one free-space class away from rejecting growth, or
    /// a working voter is one class away from stopping.
    pub(crate) fn is_low_on_space(&self, members: &[(ReplicaPlace, Votes)]) -> bool {
        let has_free_space =
            |(place, votes): &(ReplicaPlace, Votes)| (*votes, self.free_space(*place) < FreeSpaceClass::NoLeaders);
        let is_about_to_stop = |(place, votes): &(ReplicaPlace, Votes)| {
            *votes != Votes::NONE && self.free_space(*place) >= FreeSpaceClass::NoGrowth && !self.is_bad(*place)
        };
        !is_majority(members.iter().map(has_free_space)) || members.iter().any(is_about_to_stop)
    }

    /// Records which of a node's shelves are low on space. Returns whether that changed.
    pub(crate) fn set_low_space(&mut self, node: NodeId, shelves: Vec<(ShelfId, FreeSpaceClass)>) -> bool {
        replace(&mut self.low_space_shelves, node, shelves)
    }

    /// Records which of a node's shelves should not lead. Returns whether that changed.
    pub(crate) fn set_unfit(&mut self, node: NodeId, unfit_shelves: Vec<ShelfId>) -> bool {
        replace(&mut self.unfit_shelves, node, unfit_shelves)
    }

    /// Records which of a node's shelves have failed. Returns whether that changed.
    pub(crate) fn set_bad(&mut self, node: NodeId, bad_shelves: Vec<ShelfId>) -> bool {
        replace(&mut self.bad_shelves, node, bad_shelves)
    }

    /// Records whether a node is dead. Returns whether that changed.
    pub(crate) fn set_dead(&mut self, node: NodeId, is_dead: bool) -> bool {
        if is_dead {
            self.dead.insert(node)
        } else {
            self.dead.remove(&node)
        }
    }
}

/// Replaces a node's entry in `by_node`. Returns whether the entry changed.
fn replace<S, T>(by_node: &mut BTreeMap<NodeId, S>, node: NodeId, shelves: Vec<T>) -> bool
where
    S: FromIterator<T> + PartialEq,
{
    if shelves.is_empty() {
        return by_node.remove(&node).is_some();
    }
    let previous = by_node.insert(node, shelves.into_iter().collect());
    previous.as_ref() != by_node.get(&node)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unfit_shelf_does_not_count_as_failed() {
        let (node, shelf) = (NodeId([1; 16]), ShelfId([2; 16]));
        let place = ReplicaPlace { node, shelf };
        let mut health = Health::default();
        assert!(health.set_unfit(node, vec![shelf]) && !health.set_unfit(node, vec![shelf]));
        assert!(health.is_unfit(place) && !health.is_bad(place) && !health.is_all_healthy());
        assert!(health.set_unfit(node, Vec::new()) && !health.is_unfit(place));
        assert!(health.set_dead(node, true) && health.is_unfit(place));
    }

    #[test]
    fn shelf_report_replaces_the_previous_report_of_its_node() {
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
        let place_on = |number: u8| ReplicaPlace {
            node: NodeId([number; 16]),
            shelf: ShelfId([number; 16]),
        };
        let voters = || [place_on(1), place_on(2), place_on(3)].map(|place| (place, Votes::BOTH));
        let mut health = Health::default();
        assert!(health.has_space(voters()));
        let mut set = |of: u8, class| health.set_low_space(place_on(of).node, vec![(place_on(of).shelf, class)]);
        assert!(
            set(1, FreeSpaceClass::NoGrowth) && !set(1, FreeSpaceClass::NoGrowth) && set(3, FreeSpaceClass::NoLeaders)
        );
        assert!(
            health.has_space(voters())
                && !health.has_space([(place_on(1), Votes::BOTH)])
                && !health.is_bad(place_on(1))
        );
        assert!(
            health.set_low_space(place_on(2).node, vec![(place_on(2).shelf, FreeSpaceClass::Nothing)])
                && !health.has_space(voters())
        );
        assert!(health.set_low_space(place_on(1).node, Vec::new()) && health.has_space(voters()));
    }

    #[test]
    fn group_is_low_on_space_before_it_refuses_mail_or_loses_a_voter() {
        use FreeSpaceClass::{Enough, NoGrowth, NoLeaders, NoReplicas};
        let is_low = |classes: [FreeSpaceClass; 3], is_first_dead| {
            let mut health = Health::default();
            let voters = [0, 1, 2].map(|number: u8| {
                let (node, shelf) = (NodeId([number; 16]), ShelfId([number; 16]));
                health.set_low_space(node, vec![(shelf, classes[usize::from(number)])]);
                health.set_dead(node, number == 0 && is_first_dead);
                (ReplicaPlace { node, shelf }, Votes::BOTH)
            });
            health.is_low_on_space(&voters)
        };
        assert!(!is_low([NoLeaders, NoReplicas, NoReplicas], false));
        assert!(is_low([NoLeaders, NoLeaders, Enough], false));
        assert!(is_low([NoGrowth, Enough, Enough], false));
        assert!(!is_low([NoGrowth, Enough, Enough], true));
    }
}
