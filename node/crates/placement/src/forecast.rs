//! Predicts the planner's moves before an administrator changes anything.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::{GroupId, NodeId, ShelfId};

use crate::assignment::{Assignment, Groups, ReplicaPlace, Stage};
use crate::balance::{Balance, relocate};
use crate::limits::FORECAST_ROUNDS_MAX;
use crate::pace::Wait;
use crate::planner::balance_waits;
use crate::scene::{Loads, Move, PlacementView, Use, Why};
use crate::situation::Situation;
use crate::succession::seats;

/// What the planner will do if the shelves stay as they are.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Forecast {
    /// The moves that have begun.
    pub under_way: Vec<UnderWay>,
    /// The future moves, in order. Of the moves caused by low free space only the next is included, because its size is unknown.
    pub moves: Vec<Move>,
    /// Lost or drained replicas that no shelf can take.
    pub homeless: Vec<Assignment>,
    /// Why no balancing move can start now.
    pub wait: Option<Wait>,
    /// How many complete replicas each shelf has now, and after all moves.
    pub loads: BTreeMap<ShelfId, (usize, usize)>,
}

/// A replica that is being created.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct UnderWay {
    /// Its group.
    pub group: GroupId,
    /// The place of the replica that it replaces, if any.
    pub from: Option<ReplicaPlace>,
    /// Its place.
    pub to: ReplicaPlace,
}

/// What a drain would do with the replicas of a shelf.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct DrainForecast {
    /// Groups whose replica no other shelf can take.
    pub stuck: Vec<GroupId>,
    /// Groups whose replica can only move to where it would fail together with another voter.
    pub weakened: Vec<GroupId>,
}

impl Situation<'_> {
    /// Predicts all future moves. `filled` comes from [`crate::Planner::record_free_space`]. `wall_ms` is as for
    /// [`crate::Planner::plan`].
    #[must_use]
    pub fn forecast(&self, filled: &BTreeSet<ShelfId>, wall_ms: u64) -> Forecast {
        let (mut uses, mut groups) = (self.uses_after_probation(), settled(self.groups));
        let open = uses
            .iter_mut()
            .filter(|(shelf, found)| **found == Use::Open && filled.contains(shelf));
        open.for_each(|(_, found)| *found = Use::WasFilling);
        let (mut moves, mut homeless) = (Vec::new(), Vec::new());
        for _ in 0..FORECAST_ROUNDS_MAX {
            let scene = PlacementView::new(self.spots, &groups, &uses);
            let mut plan = scene.needed_up_to(&BTreeSet::new(), usize::MAX);
            if plan.moves.is_empty() {
                plan.moves.extend(Balance::new(&scene, groups.clone()));
            }
            homeless = plan.homeless;
            if plan.moves.is_empty() {
                break;
            }
            let places = plan
                .moves
                .iter()
                .filter_map(|found| Some((found.from, scene.spot(found.to)?.place())));
            for (from, to) in Vec::from_iter(places) {
                relocate(groups.entry(from.group).or_default(), &from, to);
            }
            moves.extend(plan.moves);
            let filling = uses.values_mut().filter(|found| **found == Use::Filling);
            filling.for_each(|found| *found = Use::Closed);
        }
        let is_suspect = |shelf: &ShelfId| self.shelves.get(shelf).is_some_and(|condition| condition.is_unfit);
        let probation = moves
            .first()
            .map(|next| next.to)
            .filter(is_suspect)
            .map(Wait::Probation);
        Forecast {
            under_way: under_way(self.groups).collect(),
            wait: balance_waits(self, wall_ms).or(probation),
            loads: self.loads_now_and(&groups),
            moves,
            homeless,
        }
    }

    fn loads_now_and(&self, after: &Groups) -> BTreeMap<ShelfId, (usize, usize)> {
        let mut loads: BTreeMap<_, _> = self.spots.iter().map(|spot| (spot.shelf, (0, 0))).collect();
        let is_complete = |row: &&Assignment| !row.retired && row.stage == Stage::Member;
        for row in self.groups.values().flatten().filter(is_complete) {
            loads.entry(row.place.shelf).or_default().0 += 1;
        }
        for row in after.values().flatten().filter(is_complete) {
            loads.entry(row.place.shelf).or_default().1 += 1;
        }
        loads
    }

    /// Treats shelves on probation as open: probation expires by itself, and moves wait until then.
    fn uses_after_probation(&self) -> BTreeMap<ShelfId, Use> {
        let uses = self
            .shelves
            .iter()
            .map(|(id, condition)| match condition.present_use() {
                Use::OnProbation => (*id, Use::Open),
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
            .map(|(group, rows)| (*group, arrived(rows)))
            .collect();
        let scene = PlacementView::new(self.spots, &groups, &uses);
        let (mut forecast, loads) = (DrainForecast::default(), Loads::of(&groups));
        for row in groups.values().flatten().filter(|row| row.place.shelf == shelf) {
            match scene.place_for(row, Why::Drained, &loads) {
                None => forecast.stuck.push(row.group),
                Some(to) if scene.weakens(row, to) => forecast.weakened.push(row.group),
                Some(_) => {}
            }
        }
        forecast
    }
}

/// The nodes that hold several voters of a group while another of the cluster's `nodes` holds none. `voters` has the node of each.
pub fn crowded_nodes<N: Ord + Clone>(voters: impl IntoIterator<Item = N>, nodes: usize) -> BTreeSet<N> {
    let mut used = BTreeSet::new();
    let crowded = voters.into_iter().filter(|node| !used.insert(node.clone())).collect();
    if used.len() < nodes { crowded } else { BTreeSet::new() }
}

/// The [`crowded_nodes`] of a group once its successors are members.
#[must_use]
pub fn will_crowd(rows: &[Assignment], nodes: usize) -> BTreeSet<NodeId> {
    let voters = arrived(rows).into_iter().filter(|row| row.votes);
    crowded_nodes(voters.map(|row| row.place.node), nodes)
}

fn arriving(rows: &[Assignment]) -> impl Iterator<Item = &Assignment> {
    rows.iter().filter(|row| !row.retired && row.stage != Stage::Member)
}

pub(crate) fn under_way(groups: &Groups) -> impl Iterator<Item = UnderWay> {
    groups.values().flat_map(|rows| {
        arriving(rows).map(|row| {
            let before = rows.iter().find(|before| Some(before.replica) == row.succeeds);
            UnderWay {
                group: row.group,
                from: before.map(|before| before.place),
                to: row.place,
            }
        })
    })
}

/// The groups once their successors are members, without history: one row per member, including lost ones.
pub(crate) fn settled(groups: &Groups) -> Groups {
    let member = |row| Assignment {
        stage: Stage::Member,
        succeeds: None,
        ..row
    };
    let settled = groups.iter().map(|(group, rows)| {
        let members = seats(rows, *group).into_iter().chain(arriving(rows).copied());
        (*group, members.map(member).collect())
    });
    settled.collect()
}

/// A group's replicas once its successors are members.
fn arrived(rows: &[Assignment]) -> Vec<Assignment> {
    let live = || rows.iter().filter(|row| !row.retired);
    let stays = |row: &&Assignment| live().all(|other| other.succeeds != Some(row.replica));
    live().filter(stays).copied().collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{World, away, shelf_id};

    #[test]
    fn a_drain_weakens_groups_while_the_other_shelf_of_its_node_is_away() {
        let world = World::of(&[2, 2, 2]);
        let drained = shelf_id(2, 0);
        assert_eq!(world.situation(&[]).forecast_drain(drained), DrainForecast::default());
        let forecast = world.situation(&[(shelf_id(2, 1), away())]).forecast_drain(drained);
        assert_eq!(forecast.weakened, Vec::from_iter(world.on(drained)));
    }

    #[test]
    fn a_move_that_is_under_way_counts_as_done() {
        for (to, crowded) in [(shelf_id(0, 1), None), (shelf_id(1, 1), Some(NodeId([1; 16])))] {
            let mut world = World::of(&[2, 2, 2]);
            let group = world.begin_move(shelf_id(0, 0), to).group;
            assert_eq!(will_crowd(&world.groups[&group], 3), BTreeSet::from_iter(crowded));
        }
    }

    #[test]
    fn a_shelf_that_is_away_is_no_place_to_drain_to() {
        let world = World::of(&[4]);
        let drained = shelf_id(0, 0);
        assert_eq!(world.situation(&[]).forecast_drain(drained), DrainForecast::default());
        let forecast = world.situation(&[(shelf_id(0, 1), away())]).forecast_drain(drained);
        let need_it = &world.on(drained) - &world.on(shelf_id(0, 1));
        assert!(!need_it.is_empty());
        assert_eq!(forecast.stuck, Vec::from_iter(need_it));
    }
}
