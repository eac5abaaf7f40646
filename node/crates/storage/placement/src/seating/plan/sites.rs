//! The seat steps that follow from sites and their roles (`docs/developer/sites.md`).
//!
//! Invariants
//! - The standby site keeps one learner of each mail group, and one of the directory on each node, however long it is down.
//! - No learner there loses its seat while it is the site's only complete replica, unless its node is drained.
//! - A former primary keeps no learner's seat.

use std::collections::BTreeSet;

use mail_model::{GroupId, NodeId};

use super::{Shelf, Shelves};
use crate::assignment::{Assignment, ReplicaPlace, Stage};
use crate::domains::ShelfLocation;
use crate::free_space::FreeSpaceClass;
use crate::limits::VOTE_SWAPS_MAX;
use crate::seating::SeatStep;
use crate::site::SiteRole;
use crate::site_rule::SeatKind;

impl<'a> Shelves<'a> {
    pub(super) fn is_active(&self, row: &Assignment) -> bool {
        self.active.contains(row.place.node)
    }

    fn is_standby(&self, row: &Assignment) -> bool {
        self.active.role_of(row.place.node) == SiteRole::Standby
    }

    /// The standby's shelves that are not drained.
    fn standby_shelves(&self) -> impl Iterator<Item = &Shelf<'a>> {
        let shelves = self.by_id.values();
        shelves.filter(|shelf| shelf.site.role() == SiteRole::Standby && shelf.condition.drain.is_none())
    }

    /// Adds and drops learners at the site that is not active. `learners` are those at that site.
    pub(super) fn plan_inactive_site(
        &mut self,
        group: GroupId,
        voters: &[&Assignment],
        learners: Vec<&Assignment>,
        incoming_max: usize,
    ) -> Vec<SeatStep> {
        let (mut learners, mut surplus): (Vec<&Assignment>, Vec<&Assignment>) =
            learners.into_iter().partition(|row| self.is_standby(row));
        // The best learner comes first.
        learners.sort_by_key(|row| {
            let shelf = self.shelf_if_running(row);
            let rank = shelf.map(|shelf| (shelf.condition.drain.is_some(), shelf.price(0)));
            (row.retired, row.stage != Stage::Member, rank.is_none(), rank)
        });
        let standby_voters = voters.iter().filter(|row| !row.retired && self.is_standby(row));
        let voter_nodes: BTreeSet<NodeId> = standby_voters.map(|row| row.place.node).collect();
        // The nodes that may take a new learner.
        let mut nodes: BTreeSet<NodeId> = self.standby_shelves().map(|shelf| shelf.site.node).collect();
        let mut is_covered = false;
        if group == GroupId::SYSTEM {
            nodes.retain(|node| !voter_nodes.contains(node));
        } else if !voter_nodes.is_empty() || !learners.is_empty() {
            nodes.clear();
        }
        for row in learners {
            let is_needed = if row.retired && !self.can_replace(row) {
                // A vacant seat would keep the group incomplete for as long as the standby is down.
                false
            } else if group == GroupId::SYSTEM {
                nodes.remove(&row.place.node)
            } else {
                // The choice waits until the site's voters are learners too, so that the emptiest shelf can keep its replica.
                !std::mem::replace(&mut is_covered, true) || !voter_nodes.is_empty() && !row.retired
            };
            surplus.extend((!is_needed).then_some(row));
        }
        if surplus.is_empty() {
            return self.add_standby_learner(group, &nodes, incoming_max);
        }
        for row in surplus.iter().filter(|row| !row.retired) {
            self.remove_replica(row.place.shelf);
        }
        surplus.iter().map(|row| SeatStep::Drop(row.replica)).collect()
    }

    /// Whether the move planner can give a lost learner of the standby a successor now.
    fn can_replace(&self, lost: &Assignment) -> bool {
        self.standby_shelves().any(|shelf| {
            let is_suitable = lost.group != GroupId::SYSTEM || shelf.site.node == lost.place.node;
            is_suitable && !shelf.condition.is_unavailable && shelf.condition.free_space == FreeSpaceClass::Enough
        })
    }

    /// Plans a learner on the emptiest shelf of `nodes`. It waits for that shelf, so that learners are spread evenly.
    fn add_standby_learner(&mut self, group: GroupId, nodes: &BTreeSet<NodeId>, incoming_max: usize) -> Vec<SeatStep> {
        if self.awaiting_repair.contains(&group) {
            return Vec::new();
        }
        let open_shelves = self.standby_shelves().filter(|shelf| {
            nodes.contains(&shelf.site.node)
                && shelf.is_healthy()
                && shelf.condition.free_space == FreeSpaceClass::Enough
        });
        let best = open_shelves.min_by_key(|shelf| (!self.capacity.allows(group, shelf.site.shelf), shelf.price(1)));
        let chosen: Vec<&'a ShelfLocation> = Vec::from_iter(best.map(|shelf| shelf.site));
        // The directory is small, and a node needs its replica soon.
        let incoming_max = if group == GroupId::SYSTEM {
            usize::MAX
        } else {
            incoming_max
        };
        self.add_seats(chosen, &[], incoming_max)
    }

    /// Gives `learner` the vote of a voter that is not at the active site. A voter that does not run loses its vote first.
    pub(super) fn swap_votes(&mut self, voters: &[&Assignment], learner: &Assignment) -> Option<SeatStep> {
        let misplaced = voters.iter().filter(|row| !self.is_active(row));
        let voter = misplaced.min_by_key(|row| (!row.retired, self.shelf_if_running(row).is_some()))?;
        let remaining = voters.iter().copied().filter(|row| row.replica != voter.replica);
        let mut future_voters: Vec<&Assignment> = remaining.collect();
        future_voters.push(learner);
        if self.vote_changes >= VOTE_SWAPS_MAX || !self.can_vote(&future_voters) {
            return None;
        }
        self.vote_changes += 1;
        Some(SeatStep::Swap(learner.replica, voter.replica))
    }

    /// Whether the voter `index` of `voters` could be on `shelf`, as far as sites decide that.
    fn allows_voter(&self, voters: &[ReplicaPlace], index: usize, shelf: &ShelfLocation) -> bool {
        let others = voters.iter().enumerate().filter(|(other, _)| *other != index);
        let others = others.filter_map(|(_, place)| Some(self.by_id.get(&place.shelf)?.site));
        let others: Vec<&ShelfLocation> = others.collect();
        let seat = SeatKind::Voter {
            others: &others,
            total: voters.len(),
        };
        self.rule.allows(shelf, seat)
    }

    /// Whether one site of a stretched cluster has the majority of these voters.
    pub(super) fn has_site_majority(&self, voters: &[&Assignment]) -> bool {
        let places = Vec::from_iter(voters.iter().map(|row| row.place));
        let is_allowed = |(index, place): (usize, &ReplicaPlace)| {
            let shelf = self.by_id.get(&place.shelf);
            shelf.is_none_or(|shelf| self.allows_voter(&places, index, shelf.site))
        };
        self.rule.is_stretched() && !places.iter().enumerate().all(is_allowed)
    }

    /// In a stretched cluster: the `free_nodes` that must have no learner of the directory, because a voter can move there from a
    /// node that is vacated, has another voter, or is at a site with the majority.
    /// A voter that waits for its site takes no node.
    pub(super) fn nodes_for_moving_voters(
        &self,
        voters: &[ReplicaPlace],
        free_nodes: &BTreeSet<NodeId>,
        learners: &[&Assignment],
    ) -> BTreeSet<NodeId> {
        let usable_shelves = || self.by_id.values().filter(|shelf| !shelf.is_vacated);
        let (mut seated, mut reserved) = (BTreeSet::new(), BTreeSet::new());
        for (index, voter) in voters.iter().enumerate() {
            let own_shelf = self.by_id.get(&voter.shelf);
            let may_stay = own_shelf.is_none_or(|shelf| self.allows_voter(voters, index, shelf.site));
            if may_stay && usable_shelves().any(|shelf| shelf.site.node == voter.node) && seated.insert(voter.node) {
                continue;
            }
            let targets = usable_shelves().filter(|shelf| {
                free_nodes.contains(&shelf.site.node)
                    && !reserved.contains(&shelf.site.node)
                    && self.allows_voter(voters, index, shelf.site)
            });
            let best = targets.min_by_key(|shelf| {
                let has_learner = learners.iter().any(|row| row.place.node == shelf.site.node);
                (!shelf.is_healthy(), has_learner)
            });
            reserved.extend(best.map(|shelf| shelf.site.node));
        }
        reserved
    }
}
