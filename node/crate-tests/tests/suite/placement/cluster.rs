//! A simulated cluster that carries out the moves of the planner.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use mail_model::{GroupId, NodeId, ReplicaId, ShelfId};
use placement::balance::{leading_node, relocate};
use placement::{
    Assignment, Capacity, Decisions, Forecast, Groups, Labels, Move, Pace, Planner, PlannerInput, Rebalance,
    RebalanceCommand, ShelfCondition, ShelfLocation, Stage, is_changing, place,
};

pub(super) const REPLACE_DELAY: Duration = Duration::from_secs(900);
pub(super) const START: Duration = Duration::ZERO;
pub(super) const WALL_MS: u64 = 1_800_000_000_000;

/// A directory in which moves take time.
#[derive(Clone, Default)]
pub(super) struct Cluster {
    pub(super) spots: Vec<ShelfLocation>,
    pub(super) shelves: BTreeMap<ShelfId, ShelfCondition>,
    pub(super) groups: Groups,
    pub(super) capacity: Capacity,
    pub(super) rebalance: Rebalance,
    pub(super) next_replica: u64,
    pub(super) dice: u64,
}

pub(super) fn id(number: usize) -> [u8; 16] {
    (number as u128).to_be_bytes()
}

impl Cluster {
    /// Three nodes of two shelves each with 32 groups, and an empty fourth node with the shelves 6 and 7.
    pub(super) fn with_new_node() -> Self {
        let mut cluster = Self::default();
        (0..3).for_each(|_| cluster.add_node(&[1, 1], None));
        cluster.bootstrap(32);
        cluster.add_node(&[1, 1], None);
        cluster
    }

    /// A random number below `end`.
    pub(super) fn random_below(&mut self, end: usize) -> usize {
        self.dice = self.dice.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        (self.dice >> 33) as usize % end
    }

    pub(super) fn add_node(&mut self, weights: &[u32], rack: Option<usize>) {
        let node = NodeId(id(self.random_below(1 << 30) << 16 | self.spots.len()));
        for &weight in weights {
            let shelf = ShelfId(id(self.spots.len()));
            let labels = Labels {
                rack: rack.map(|rack| rack.to_string()),
                ..Labels::default()
            };
            self.spots.push(ShelfLocation {
                node,
                shelf,
                labels,
                weight,
                site: None,
            });
            self.shelves.insert(shelf, ShelfCondition::default());
        }
    }

    pub(super) fn bootstrap(&mut self, groups: u32) {
        let mut next = ReplicaId(1);
        let plans = place(&self.spots, groups, 3, &mut next);
        self.groups = plans
            .iter()
            .map(|plan| (plan.group, plan.assignments().collect()))
            .collect();
        self.next_replica = next.0;
    }

    /// Puts the replicas of each mail group on random shelves in different racks.
    pub(super) fn scatter(&mut self, groups: u32, replicas: usize) {
        // Bootstrap tries every shelf as the first, so pass it only one shelf per node.
        let all_sites = self.spots.clone();
        self.spots.dedup_by_key(|spot| spot.node);
        self.bootstrap(0);
        self.spots = all_sites;
        self.scatter_up_to(groups, replicas);
    }

    /// Adds mail groups on random shelves, until the cluster has this many.
    pub(super) fn scatter_up_to(&mut self, groups: u32, replicas: usize) {
        let template_row = self.groups[&GroupId::SYSTEM][0];
        for group in (self.groups.len() as u32..=groups).map(GroupId) {
            let mut racks = BTreeSet::new();
            while racks.len() < replicas {
                let index = self.random_below(self.spots.len());
                if racks.insert(self.spots[index].labels.rack.clone()) {
                    let place = self.spots[index].place();
                    self.add_row(Assignment {
                        group,
                        place,
                        ..template_row
                    });
                }
            }
        }
    }

    pub(super) fn add_row(&mut self, row: Assignment) {
        let replica = ReplicaId(self.next_replica);
        self.next_replica += 1;
        self.groups
            .entry(row.group)
            .or_default()
            .push(Assignment { replica, ..row });
    }

    pub(super) fn site(&self, shelf: ShelfId) -> &ShelfLocation {
        &self.spots[u128::from_be_bytes(shelf.0) as usize]
    }

    pub(super) fn shelf(&mut self, number: usize) -> &mut ShelfCondition {
        self.shelves.get_mut(&ShelfId(id(number))).unwrap()
    }

    pub(super) fn planner_input(&self) -> PlannerInput<'_> {
        PlannerInput {
            sites: &self.spots,
            groups: &self.groups,
            capacity: &self.capacity,
            shelves: self.shelves.clone(),
        }
    }

    pub(super) fn forecast(&self) -> Forecast {
        self.planner_input().forecast(&BTreeSet::new(), WALL_MS)
    }

    pub(super) fn apply_rebalance_command(&mut self, command: RebalanceCommand) {
        self.rebalance = self.rebalance.after_command(command, WALL_MS);
    }

    /// Runs the planner and applies its decisions.
    pub(super) fn run_planner(&mut self, planner: &mut Planner, now: Duration) -> Vec<Move> {
        planner.set_rebalance(self.rebalance, now);
        let Decisions {
            moves,
            rebalance_command: steer,
            ..
        } = planner.plan(&self.planner_input(), now, WALL_MS);
        steer.into_iter().for_each(|steer| self.apply_rebalance_command(steer));
        for &Move { from, to, .. } in &moves {
            let rows = &self.groups[&from.group];
            assert!(!is_changing(rows, from.group) && rows.iter().all(|row| row.retired || row.place.shelf != to));
            let (place, succeeds) = (self.site(to).place(), Some(from.replica));
            self.add_row(Assignment {
                place,
                succeeds,
                retired: false,
                stage: Stage::Joining,
                ..from
            });
        }
        moves
    }

    pub(super) fn run_new_planner(&mut self) -> Vec<Move> {
        self.run_planner(&mut Planner::new(REPLACE_DELAY, START), START)
    }

    /// Completes a group's move and checks that the group is no less safe.
    pub(super) fn complete_move(&mut self, group: GroupId) {
        let losses_before = self.worst_losses(group);
        let rows = self.groups.get_mut(&group).unwrap();
        let arrived = rows.last_mut().unwrap();
        arrived.stage = Stage::Member;
        let predecessor = arrived.succeeds;
        rows.iter_mut()
            .for_each(|row| row.retired |= Some(row.replica) == predecessor);
        let losses_after = self.worst_losses(group);
        assert!(
            losses_after[0] <= losses_before[0] && losses_after[1] <= losses_before[1],
            "{losses_before:?} became {losses_after:?}"
        );
    }

    /// The most voters that a group loses when one node fails, and when one rack fails.
    pub(super) fn worst_losses(&self, group: GroupId) -> [usize; 2] {
        let voters = self.groups[&group]
            .iter()
            .filter(|row| row.votes && !row.retired && row.stage == Stage::Member);
        let voter_sites = Vec::from_iter(voters.map(|row| self.site(row.place.shelf)));
        let max_sharing = |same: fn(&ShelfLocation, &ShelfLocation) -> bool| {
            voter_sites
                .iter()
                .map(|one| voter_sites.iter().filter(|other| same(one, other)).count())
                .max()
                .unwrap()
        };
        [
            max_sharing(|a, b| a.node == b.node),
            max_sharing(|a, b| a.labels.rack == b.labels.rack),
        ]
    }

    /// Runs a rebalance to completion. Moves finish in any order, and the leader changes after each.
    pub(super) fn run(&mut self, pace: Pace) -> Vec<Move> {
        self.apply_rebalance_command(RebalanceCommand::Start(Some(pace)));
        let (mut all_moves, mut moving) = (Vec::new(), Vec::new());
        loop {
            let moves = self.run_new_planner();
            moving.extend(moves.iter().map(|found| found.from.group));
            all_moves.extend(moves);
            assert!(all_moves.len() < 1_000, "replicas move without end");
            assert_eq!(self.rebalance.is_active(), !moving.is_empty());
            if moving.is_empty() {
                return all_moves;
            }
            let index = self.random_below(moving.len());
            self.complete_move(moving.swap_remove(index));
        }
    }

    /// Plans all moves, prints how long that took, and carries them out at once.
    pub(super) fn apply_all_moves(&mut self, description: &str) -> Forecast {
        let started_at = Instant::now();
        let forecast = self.forecast();
        let (groups, elapsed) = (self.groups.len() - 1, started_at.elapsed());
        let (moves, fewest) = (forecast.moves.len(), fewest_moves(&forecast));
        println!("{groups} groups, {description}: {moves} moves (at least {fewest}), planned in {elapsed:.2?}");
        assert!(moves * 100 <= fewest * 102);
        for Move { from, to, .. } in &forecast.moves {
            let (to, losses_before) = (self.site(*to).place(), self.worst_losses(from.group));
            relocate(self.groups.get_mut(&from.group).unwrap(), from, to);
            assert_eq!(self.worst_losses(from.group), losses_before);
        }
        forecast
    }

    /// Each shelf is within one replica of its share, and each node within 5 %.
    pub(super) fn assert_even(&self, forecast: &Forecast) {
        let shelf_sites = || {
            self.spots
                .iter()
                .filter(|spot| self.shelves[&spot.shelf].drain.is_none())
        };
        let load = |spot: &ShelfLocation| forecast.loads[&spot.shelf].1 as f64;
        let per_weight =
            shelf_sites().map(load).sum::<f64>() / shelf_sites().map(|spot| f64::from(spot.weight)).sum::<f64>();
        let mut nodes: BTreeMap<NodeId, (f64, f64)> = BTreeMap::new();
        for spot in shelf_sites() {
            let (actual_load, share) = (load(spot), per_weight * f64::from(spot.weight));
            assert!(
                (actual_load - share).abs() <= 1.0,
                "a shelf has {actual_load} for {share}"
            );
            let node = nodes.entry(spot.node).or_default();
            *node = (node.0 + actual_load, node.1 + share);
        }
        for (actual_load, share) in nodes.into_values() {
            assert!(
                (actual_load / share - 1.0).abs() <= 0.05,
                "a node has {actual_load} for {share}"
            );
        }
    }

    /// The fewest and the most groups that a node leads.
    pub(super) fn leaders(&self) -> (usize, usize) {
        let mut leader_counts: BTreeMap<NodeId, usize> = self.spots.iter().map(|spot| (spot.node, 0)).collect();
        for node in self.groups.values().filter_map(|rows| leading_node(rows, |_| true)) {
            *leader_counts.entry(node).or_default() += 1;
        }
        (
            *leader_counts.values().min().unwrap(),
            *leader_counts.values().max().unwrap(),
        )
    }
}

/// Returns a lower bound on the moves needed to reach these loads.
pub(super) fn fewest_moves(forecast: &Forecast) -> usize {
    forecast
        .loads
        .values()
        .map(|(now, after)| after.saturating_sub(*now))
        .sum()
}
