//! Says what the planner would do, before an administrator changes anything.

use std::collections::BTreeSet;

use mail_model::{GroupId, NodeId, ShelfId};

use crate::assignment::{Assignment, Groups};
use crate::scene::{Loads, Scene, Use, Why};
use crate::situation::Situation;

/// What a drain would do with the replicas of a shelf.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct DrainForecast {
    /// Groups whose replica no other shelf can take.
    pub stuck: Vec<GroupId>,
    /// Groups whose replica can only move to where it would fail together with another voter.
    pub weakened: Vec<GroupId>,
}

impl Situation<'_> {
    /// What a drain of `shelf` would do, once the replicas that move now have arrived.
    #[must_use]
    pub fn forecast_drain(&self, shelf: ShelfId) -> DrainForecast {
        let uses = self
            .shelves
            .iter()
            .map(|(id, condition)| match condition.present_use() {
                // A probation ends by itself, and the drain waits for that.
                Use::OnProbation => (*id, Use::Open),
                other => (*id, other),
            });
        let groups: Groups = self
            .groups
            .iter()
            .map(|(group, rows)| (*group, arrived(rows)))
            .collect();
        let scene = Scene {
            spots: self.spots,
            groups: &groups,
            uses: &uses.collect(),
        };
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

/// The [`crowded_nodes`] of a group once its successors have arrived.
#[must_use]
pub fn will_crowd(rows: &[Assignment], nodes: usize) -> BTreeSet<NodeId> {
    let voters = arrived(rows).into_iter().filter(|row| row.votes);
    crowded_nodes(voters.map(|row| row.place.node), nodes)
}

/// The replicas that a group has once its successors have arrived.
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
