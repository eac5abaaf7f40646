//! Predicts the planner's moves before an administrator changes anything.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::{GroupId, NodeId, ShelfId};

use crate::assignment::{Assignment, Groups, ReplicaPlace, Stage};
use crate::balance::relocate;
use crate::byte_balance::{Threshold, balancing_moves};
use crate::limits::FORECAST_ROUNDS_MAX;
use crate::pace::BalanceBlocker;
use crate::planner::{balance_blocker, standby_balance_blocker};
use crate::required_moves::{Loads, Move, MoveReason, PlacementView, ShelfUse};
use crate::site_rule::ShelfRoles;
use crate::situation::PlannerInput;
use crate::succession::seats;

/// What the planner will do if the shelves stay as they are.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Forecast {
    /// The moves that have begun.
    pub in_progress: Vec<MoveInProgress>,
    /// The future moves, in order. Of the moves caused by low free space, only the next one is included, because its size is
    /// unknown.
    pub moves: Vec<Move>,
    /// Lost or drained replicas that no shelf can take.
    pub unplaceable: Vec<Assignment>,
    /// Why no balancing move can start now.
    pub blocker: Option<BalanceBlocker>,
    /// How many complete replicas each shelf has now, and after all moves.
    pub loads: BTreeMap<ShelfId, (usize, usize)>,
    /// The replicas after all moves.
    pub groups: Groups,
}

/// A replica that is being created.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MoveInProgress {
    /// The replica's group.
    pub group: GroupId,
    /// The location of the replica that is replaced, if any.
    pub from: Option<ReplicaPlace>,
    /// The location of the new replica.
    pub to: ReplicaPlace,
}

/// What a drain would do with the replicas of a shelf.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct DrainForecast {
    /// Groups whose replica no other shelf can take.
    pub unplaceable_groups: Vec<GroupId>,
    /// Groups whose replica can only move to a shelf that shares a failure domain with another voter.
    pub less_safe_groups: Vec<GroupId>,
    /// Groups whose voter could move only by giving another site the majority. It waits for a shelf at its own site.
    pub site_bound_groups: Vec<GroupId>,
}

impl PlannerInput<'_> {
    /// Predicts all future moves. `recently_full` comes from [`crate::Planner::record_free_space`]. `wall_ms` is as for
    /// [`crate::Planner::plan`].
    #[must_use]
    pub fn forecast(&self, recently_full: &BTreeSet<ShelfId>, wall_ms: u64) -> Forecast {
        let (mut uses, mut groups) = (self.expected_uses(recently_full), groups_after_moves(self.groups));
        let (mut moves, mut unplaceable) = (Vec::<Move>::new(), Vec::new());
        let mut first_step_len = 1;
        for _ in 0..FORECAST_ROUNDS_MAX {
            let view = PlacementView::new(self.sites, &groups, &uses, self.capacity);
            let mut plan = view.required_moves_up_to(&BTreeSet::new(), usize::MAX);
            if plan.moves.is_empty() {
                let steps = Vec::from_iter(balancing_moves(&view, groups.clone(), Threshold::RUNNING));
                if moves.is_empty() {
                    first_step_len = steps.first().map_or(0, Vec::len);
                }
                plan.moves = steps.concat();
            }
            unplaceable = plan.unplaceable;
            if plan.moves.is_empty() {
                break;
            }
            let places = plan
                .moves
                .iter()
                .filter_map(|entry| Some((entry.from, view.location(entry.to)?.place())));
            for (from, to) in Vec::from_iter(places) {
                relocate(groups.entry(from.group).or_default(), &from, to);
            }
            moves.extend(plan.moves);
            let filling = uses.values_mut().filter(|entry| **entry == ShelfUse::Filling);
            filling.for_each(|entry| *entry = ShelfUse::Closed);
        }
        let is_suspect = |shelf: &ShelfId| self.shelves.get(shelf).is_some_and(|condition| condition.is_unfit);
        let mut next_targets = moves.iter().take(first_step_len).map(|next| next.to);
        let probation = next_targets.find(is_suspect).map(BalanceBlocker::Probation);
        let roles = ShelfRoles::new(self.sites);
        let is_standby_only = !moves.is_empty() && moves.iter().all(|entry| !roles.is_active(entry.to));
        let standby_blocker = standby_balance_blocker(self, wall_ms).filter(|_| is_standby_only);
        Forecast {
            in_progress: moves_in_progress(self.groups).collect(),
            blocker: balance_blocker(self, wall_ms).or(standby_blocker).or(probation),
            loads: self.loads_before_and_after(&groups),
            moves,
            unplaceable,
            groups,
        }
    }

    /// The groups with a replica outside their class that no shelf of the class can take as safely.
    #[must_use]
    pub fn groups_outside_class(&self, recently_full: &BTreeSet<ShelfId>) -> BTreeSet<GroupId> {
        let (uses, groups) = (self.expected_uses(recently_full), groups_after_moves(self.groups));
        let view = PlacementView::new(self.sites, &groups, &uses, self.capacity);
        let loads = Loads::of(&view);
        let is_stuck = |row: &&Assignment| {
            let to = view.choose_target(row, MoveReason::Class, &loads);
            !to.is_some_and(|to| view.may_move(row, to, MoveReason::Class))
        };
        let is_outside = |row: &&Assignment| !row.retired && !self.capacity.allows(row.group, row.place.shelf);
        // The move of one replica may make room for the next.
        let stuck_groups = groups.iter().filter(|(_, rows)| {
            let mut outside = rows.iter().filter(is_outside).peekable();
            outside.peek().is_some() && outside.all(|row| is_stuck(&row))
        });
        stuck_groups.map(|(group, _)| *group).collect()
    }

    /// The groups with a lost or unreachable replica that only the lack of space keeps from being rebuilt, and the bytes of mail
    /// for which space is lacking.
    #[must_use]
    pub fn groups_without_space(&self, recently_full: &BTreeSet<ShelfId>) -> (BTreeSet<GroupId>, u64) {
        let (uses, groups) = (self.expected_uses(recently_full), groups_after_moves(self.groups));
        let mut any_fill_uses = uses.clone();
        let is_full = |shelf_use: &&mut ShelfUse| matches!(shelf_use, ShelfUse::NearlyFull | ShelfUse::Filling);
        (any_fill_uses.values_mut().filter(is_full)).for_each(|shelf_use| *shelf_use = ShelfUse::Open);
        let [view, any_fill_view] =
            [&uses, &any_fill_uses].map(|uses| PlacementView::new(self.sites, &groups, uses, self.capacity));
        let loads = Loads::of(&view);
        let (mut stuck, mut needed_bytes) = (BTreeSet::new(), BTreeMap::<ShelfId, u64>::new());
        for (row, reason) in self.missing_replicas(&groups) {
            let may_move = |to: &ShelfId| view.may_move(&row, *to, reason);
            if view.choose_target(&row, reason, &loads).filter(may_move).is_none()
                && let Some(to) = any_fill_view
                    .best_target(&row, reason, &loads, |_| true)
                    .filter(may_move)
            {
                stuck.insert(row.group);
                *needed_bytes.entry(to).or_default() += self.capacity.group_bytes(row.group);
            }
        }
        let lacking = |(shelf, bytes): (ShelfId, u64)| bytes.saturating_sub(view.room_on(shelf, &loads));
        (stuck, needed_bytes.into_iter().map(lacking).sum())
    }

    /// The replicas of `groups` that are lost or unreachable, and have no successor.
    pub(crate) fn missing_replicas(&self, groups: &Groups) -> impl Iterator<Item = (Assignment, MoveReason)> {
        let rows = groups.iter().flat_map(|(group, rows)| seats(rows, *group));
        rows.filter_map(|row| match self.shelves.get(&row.place.shelf) {
            _ if row.retired => Some((row, MoveReason::Lost)),
            Some(condition) if condition.is_unavailable => Some((row, MoveReason::Away)),
            _ => None,
        })
    }

    /// How the planner will use each shelf, if nothing changes.
    pub(crate) fn expected_uses(&self, recently_full: &BTreeSet<ShelfId>) -> BTreeMap<ShelfId, ShelfUse> {
        let mut uses = self.uses_after_probation();
        let open_uses = uses
            .iter_mut()
            .filter(|(shelf, entry)| **entry == ShelfUse::Open && recently_full.contains(shelf));
        open_uses.for_each(|(_, entry)| *entry = ShelfUse::WasFilling);
        uses
    }

    fn loads_before_and_after(&self, groups_after: &Groups) -> BTreeMap<ShelfId, (usize, usize)> {
        let mut loads: BTreeMap<_, _> = self.sites.iter().map(|location| (location.shelf, (0, 0))).collect();
        let is_complete = |row: &&Assignment| !row.retired && row.stage == Stage::Member;
        for row in self.groups.values().flatten().filter(is_complete) {
            loads.entry(row.place.shelf).or_default().0 += 1;
        }
        for row in groups_after.values().flatten().filter(is_complete) {
            loads.entry(row.place.shelf).or_default().1 += 1;
        }
        loads
    }

    /// Treats shelves on probation as open: probation expires automatically, and moves wait until then.
    fn uses_after_probation(&self) -> BTreeMap<ShelfId, ShelfUse> {
        let uses = self
            .shelves
            .iter()
            .map(|(id, condition)| match condition.current_use() {
                ShelfUse::OnProbation => (*id, ShelfUse::Open),
                other => (*id, other),
            });
        uses.collect()
    }

    /// Predicts a drain of `shelf` that starts after the current moves complete.
    #[must_use]
    pub fn forecast_drain(&self, shelf: ShelfId) -> DrainForecast {
        let uses = self.uses_after_probation();
        let groups: Groups = self
            .groups
            .iter()
            .map(|(group, rows)| (*group, rows_after_moves(rows)))
            .collect();
        let view = PlacementView::new(self.sites, &groups, &uses, self.capacity);
        let (mut forecast, loads) = (DrainForecast::default(), Loads::of(&view));
        for row in groups.values().flatten().filter(|row| row.place.shelf == shelf) {
            match view.choose_target(row, MoveReason::Drained, &loads) {
                None if view.is_bound_to_site(row, MoveReason::Drained) => forecast.site_bound_groups.push(row.group),
                None => forecast.unplaceable_groups.push(row.group),
                Some(to) if view.reduces_fault_tolerance(row, to) => forecast.less_safe_groups.push(row.group),
                Some(_) => {}
            }
        }
        forecast
    }
}

/// The nodes that hold several voters of a group while another of the cluster's `nodes` holds none. `voters` yields the node of
/// each voter.
pub fn crowded_nodes<N: Ord + Clone>(voters: impl IntoIterator<Item = N>, nodes: usize) -> BTreeSet<N> {
    let mut used_nodes = BTreeSet::new();
    let crowded = voters
        .into_iter()
        .filter(|node| !used_nodes.insert(node.clone()))
        .collect();
    if used_nodes.len() < nodes {
        crowded
    } else {
        BTreeSet::new()
    }
}

/// The [`crowded_nodes`] of a group once its successors are members.
#[must_use]
pub fn crowded_nodes_after_moves(rows: &[Assignment], nodes: usize) -> BTreeSet<NodeId> {
    let voters = rows_after_moves(rows).into_iter().filter(|row| row.votes);
    crowded_nodes(voters.map(|row| row.place.node), nodes)
}

fn incoming_replicas(rows: &[Assignment]) -> impl Iterator<Item = &Assignment> {
    rows.iter().filter(|row| !row.retired && row.stage != Stage::Member)
}

pub(crate) fn moves_in_progress(groups: &Groups) -> impl Iterator<Item = MoveInProgress> {
    groups.values().flat_map(|rows| {
        incoming_replicas(rows).map(|row| {
            let predecessor = rows
                .iter()
                .find(|predecessor| Some(predecessor.replica) == row.succeeds);
            MoveInProgress {
                group: row.group,
                from: predecessor.map(|predecessor| predecessor.place),
                to: row.place,
            }
        })
    })
}

/// The groups once their successors are members, without history: one row per member, including lost members.
pub(crate) fn groups_after_moves(groups: &Groups) -> Groups {
    let member = |row| Assignment {
        stage: Stage::Member,
        succeeds: None,
        ..row
    };
    let settled = groups.iter().map(|(group, rows)| {
        let members = seats(rows, *group).into_iter().chain(incoming_replicas(rows).copied());
        (*group, members.map(member).collect())
    });
    settled.collect()
}

/// A group's replicas once its successors are members.
fn rows_after_moves(rows: &[Assignment]) -> Vec<Assignment> {
    let live = || rows.iter().filter(|row| !row.retired);
    let has_no_successor = |row: &&Assignment| live().all(|other| other.succeeds != Some(row.replica));
    live().filter(has_no_successor).copied().collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{World, shelf_id, unavailable};

    #[test]
    fn a_drain_weakens_groups_while_the_other_shelf_of_its_node_is_away() {
        let world = World::with_shelves(&[2, 2, 2]);
        let drained = shelf_id(2, 0);
        assert_eq!(
            world.planner_input(&[]).forecast_drain(drained),
            DrainForecast::default()
        );
        let forecast = world
            .planner_input(&[(shelf_id(2, 1), unavailable())])
            .forecast_drain(drained);
        assert_eq!(forecast.less_safe_groups, Vec::from_iter(world.groups_on(drained)));
    }

    #[test]
    fn drain_forecast_treats_moves_in_progress_as_done() {
        for (to, crowded) in [(shelf_id(0, 1), None), (shelf_id(1, 1), Some(NodeId([1; 16])))] {
            let mut world = World::with_shelves(&[2, 2, 2]);
            let group = world.begin_move(shelf_id(0, 0), to).group;
            assert_eq!(
                crowded_nodes_after_moves(&world.groups[&group], 3),
                BTreeSet::from_iter(crowded)
            );
        }
    }

    #[test]
    fn unavailable_shelf_is_not_a_drain_target() {
        let world = World::with_shelves(&[4]);
        let drained = shelf_id(0, 0);
        assert_eq!(
            world.planner_input(&[]).forecast_drain(drained),
            DrainForecast::default()
        );
        let forecast = world
            .planner_input(&[(shelf_id(0, 1), unavailable())])
            .forecast_drain(drained);
        let dependent_groups = &world.groups_on(drained) - &world.groups_on(shelf_id(0, 1));
        assert!(!dependent_groups.is_empty());
        assert_eq!(forecast.unplaceable_groups, Vec::from_iter(dependent_groups));
    }
}
