//! Rebalances of small and large clusters, from fixed seeds.

mod bytes;
mod classes;
mod swaps;

use std::time::{Duration, Instant};

use mail_model::ReplicaId;

use super::*;
use crate::limits::BALANCE_FAILURE_BACKOFF_MS;
use crate::{
    BalanceBlocker, Capacity, Decisions, Drain, Forecast, FreeSpaceClass, Labels, Pace, Planner, PlannerInput,
    Rebalance, RebalanceCommand, RebalanceState, ShelfCondition, Stage, is_changing, place,
};

const REPLACE_DELAY: Duration = Duration::from_secs(900);
const START: Duration = Duration::ZERO;
const WALL_MS: u64 = 1_800_000_000_000;

/// A directory in which moves take time.
#[derive(Clone, Default)]
struct Cluster {
    spots: Vec<ShelfLocation>,
    shelves: BTreeMap<ShelfId, ShelfCondition>,
    groups: Groups,
    capacity: Capacity,
    rebalance: Rebalance,
    next_replica: u64,
    dice: u64,
}

fn id(number: usize) -> [u8; 16] {
    (number as u128).to_be_bytes()
}

impl Cluster {
    /// Three nodes of two shelves each with 32 groups, and an empty fourth node with the shelves 6 and 7.
    fn with_new_node() -> Self {
        let mut cluster = Self::default();
        (0..3).for_each(|_| cluster.add_node(&[1, 1], None));
        cluster.bootstrap(32);
        cluster.add_node(&[1, 1], None);
        cluster
    }

    /// A random number below `end`.
    fn random_below(&mut self, end: usize) -> usize {
        self.dice = self.dice.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        (self.dice >> 33) as usize % end
    }

    fn add_node(&mut self, weights: &[u32], rack: Option<usize>) {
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

    fn bootstrap(&mut self, groups: u32) {
        let mut next = ReplicaId(1);
        let plans = place(&self.spots, groups, 3, &mut next);
        self.groups = plans
            .iter()
            .map(|plan| (plan.group, plan.assignments().collect()))
            .collect();
        self.next_replica = next.0;
    }

    /// Puts the replicas of each mail group on random shelves in different racks.
    fn scatter(&mut self, groups: u32, replicas: usize) {
        // Bootstrap tries every shelf as the first, so pass it only one shelf per node.
        let all_sites = self.spots.clone();
        self.spots.dedup_by_key(|spot| spot.node);
        self.bootstrap(0);
        self.spots = all_sites;
        self.scatter_up_to(groups, replicas);
    }

    /// Adds mail groups on random shelves, until the cluster has this many.
    fn scatter_up_to(&mut self, groups: u32, replicas: usize) {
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

    fn add_row(&mut self, row: Assignment) {
        let replica = ReplicaId(self.next_replica);
        self.next_replica += 1;
        self.groups
            .entry(row.group)
            .or_default()
            .push(Assignment { replica, ..row });
    }

    fn site(&self, shelf: ShelfId) -> &ShelfLocation {
        &self.spots[u128::from_be_bytes(shelf.0) as usize]
    }

    fn shelf(&mut self, number: usize) -> &mut ShelfCondition {
        self.shelves.get_mut(&ShelfId(id(number))).unwrap()
    }

    fn planner_input(&self) -> PlannerInput<'_> {
        PlannerInput {
            sites: &self.spots,
            groups: &self.groups,
            capacity: &self.capacity,
            shelves: self.shelves.clone(),
        }
    }

    fn forecast(&self) -> Forecast {
        self.planner_input().forecast(&BTreeSet::new(), WALL_MS)
    }

    fn apply_rebalance_command(&mut self, command: RebalanceCommand) {
        self.rebalance = self.rebalance.after_command(command, WALL_MS);
    }

    /// Runs the planner and applies its decisions.
    fn run_planner(&mut self, planner: &mut Planner, now: Duration) -> Vec<Move> {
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

    fn run_new_planner(&mut self) -> Vec<Move> {
        self.run_planner(&mut Planner::new(REPLACE_DELAY, START), START)
    }

    /// Completes a group's move and checks that the group is no less safe.
    fn complete_move(&mut self, group: GroupId) {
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
    fn worst_losses(&self, group: GroupId) -> [usize; 2] {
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
    fn run(&mut self, pace: Pace) -> Vec<Move> {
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
    fn apply_all_moves(&mut self, description: &str) -> Forecast {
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
    fn assert_even(&self, forecast: &Forecast) {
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
    fn leaders(&self) -> (usize, usize) {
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
fn fewest_moves(forecast: &Forecast) -> usize {
    forecast
        .loads
        .values()
        .map(|(now, after)| after.saturating_sub(*now))
        .sum()
}

#[test]
fn rebalance_is_safe_terminates_never_reverts_and_is_near_optimal() {
    let (mut all_moves, mut all_fewest) = (0, 0);
    for seed in 0..300 {
        println!("seed {seed}");
        let mut cluster = Cluster {
            dice: seed,
            ..Cluster::default()
        };
        let (racks, heaviest) = (cluster.random_below(5), 1 + cluster.random_below(3));
        let (initial_nodes, groups) = (4 + cluster.random_below(4), 8 + cluster.random_below(40) as u32);
        for node in 0..initial_nodes + 1 + cluster.random_below(3) {
            if node == initial_nodes {
                cluster.bootstrap(groups);
                cluster.run(Pace::Fast);
            }
            let weights =
                Vec::from_iter((0..=cluster.random_below(4)).map(|_| 1 + cluster.random_below(heaviest) as u32));
            cluster.add_node(&weights, node.checked_rem(racks));
        }
        let full_shelf = cluster.random_below(cluster.spots.len());
        cluster.shelf(full_shelf).free_space = FreeSpaceClass::NoReplicas;
        let forecast = cluster.forecast();
        let moves = cluster.run([Pace::Slow, Pace::Normal, Pace::Fast][seed as usize % 3]);
        // The shelves that each replica has left, keyed by its current location.
        let mut vacated_shelves: BTreeMap<_, Vec<ShelfId>> = BTreeMap::new();
        for Move { from, to, .. } in &moves {
            let mut path = vacated_shelves
                .remove(&(from.group, from.place.shelf))
                .unwrap_or_default();
            path.push(from.place.shelf);
            assert!(!path.contains(to), "a replica of group {} goes back", from.group);
            assert_ne!(*to, ShelfId(id(full_shelf)));
            vacated_shelves.insert((from.group, *to), path);
        }
        assert_eq!(cluster.forecast().moves, []);
        let (moves, fewest) = (moves.len(), fewest_moves(&forecast));
        assert!(moves <= fewest * 5 / 4 + 3, "{moves} moves for {fewest}");
        assert!(
            moves.abs_diff(forecast.moves.len()) <= 2 + moves / 10,
            "the forecast is far off"
        );
        (all_moves, all_fewest) = (all_moves + moves, all_fewest + fewest);
    }
    println!("{all_moves} moves, at least {all_fewest}");
    assert!(all_fewest > 3_000 && all_moves * 100 <= all_fewest * 102);
}

#[test]
fn a_hundred_nodes_of_24_shelves_become_even() {
    for groups in [1_000, 10_000] {
        let mut cluster = Cluster::default();
        (0..90).for_each(|node| cluster.add_node(&[1; 24], Some(node % 10)));
        cluster.scatter(groups, 3);
        let forecast = cluster.apply_all_moves("90 nodes filled at random");
        cluster.assert_even(&forecast);
        (0..10).for_each(|rack| cluster.add_node(&[1; 24], Some(rack)));
        let forecast = cluster.apply_all_moves("10 nodes added");
        cluster.assert_even(&forecast);
        let ((min_led, max_led), share) = (cluster.leaders(), groups as usize / 100);
        println!("{groups} groups: each node leads {min_led} to {max_led}");
        assert!(min_led + 7 >= share && max_led <= share + 7);
        cluster.spots.iter_mut().step_by(3).for_each(|spot| spot.weight = 2);
        let forecast = cluster.apply_all_moves("a third of the shelves doubled in weight");
        cluster.assert_even(&forecast);
        (0..24).for_each(|shelf| cluster.shelf(shelf).drain = Some(Drain::Safely));
        let forecast = cluster.apply_all_moves("a node drained");
        cluster.assert_even(&forecast);
    }
}

#[test]
fn a_hundred_nodes_in_three_unequal_racks_become_even_within_each_rack() {
    let mut cluster = Cluster::default();
    (0..100).for_each(|node| cluster.add_node(&[1; 24], Some((node % 5).min(2))));
    cluster.scatter(10_000, 3);
    for (shelf, (_, after)) in cluster.apply_all_moves("racks of 20, 20 and 60 nodes").loads {
        let is_large = cluster.site(shelf).labels.rack.as_deref() == Some("2");
        assert!(if is_large { 6..=7 } else { 20..=21 }.contains(&after), "{after}");
    }
}

#[test]
fn each_pace_runs_the_forecast_moves_at_its_concurrency() {
    let ends =
        |moves: Vec<Move>| Vec::from_iter(moves.iter().map(|found| (found.from.group, found.from.place, found.to)));
    for (pace, concurrency) in [(Pace::Slow, 1), (Pace::Normal, 2), (Pace::Fast, 8)] {
        let mut cluster = Cluster::with_new_node();
        let forecast = cluster.forecast();
        cluster.assert_even(&forecast);
        assert_eq!(forecast.moves.len(), 24);
        assert_eq!(ends(cluster.clone().run(pace)), ends(forecast.moves));
        cluster.apply_rebalance_command(RebalanceCommand::Start(Some(pace)));
        assert_eq!(cluster.run_new_planner().len(), concurrency);
        assert_eq!(cluster.run_new_planner(), []);
    }
}

#[test]
fn a_node_keeps_its_replica_of_the_directory() {
    let mut cluster = Cluster::with_new_node();
    (0..2).for_each(|_| cluster.add_node(&[1_000], None));
    cluster.spots[6].weight = 1_000;
    let moves = cluster.forecast().moves;
    assert!(moves.len() >= 96 && moves.iter().all(|found| found.from.group != GroupId::SYSTEM));
}

#[test]
fn automatic_rebalance_waits_once_then_moves_replicas_serially() {
    let (mut cluster, mut planner) = (Cluster::with_new_node(), Planner::new(REPLACE_DELAY, START));
    assert_eq!(cluster.run_planner(&mut planner, REPLACE_DELAY / 2), []);
    for _ in 0..24 {
        let moves = [(); 2]
            .map(|()| cluster.run_planner(&mut planner, REPLACE_DELAY))
            .concat();
        assert_eq!((moves.len(), cluster.rebalance.state), (1, RebalanceState::Running));
        cluster.complete_move(moves[0].from.group);
    }
    assert_eq!(cluster.run_planner(&mut planner, REPLACE_DELAY), []);
    assert_eq!(cluster.rebalance.state, RebalanceState::Idle);
}

#[test]
fn pause_lasts_until_resumed_and_stop_expires() {
    let (mut cluster, mut planner) = (Cluster::with_new_node(), Planner::new(REPLACE_DELAY, START));
    cluster.apply_rebalance_command(RebalanceCommand::Start(Some(Pace::Fast)));
    cluster.apply_rebalance_command(RebalanceCommand::Pause);
    assert_eq!(cluster.run_planner(&mut planner, 9 * REPLACE_DELAY), []);
    let mut drained = cluster.clone();
    drained.shelf(0).drain = Some(Drain::Safely);
    assert_eq!(drained.run_new_planner()[0].reason, MoveReason::Drained);
    cluster.apply_rebalance_command(RebalanceCommand::Stop);
    assert_eq!(cluster.run_planner(&mut planner, 10 * REPLACE_DELAY), []);
    assert_eq!(cluster.run_planner(&mut planner, 11 * REPLACE_DELAY).len(), 1);
}

#[test]
fn rebalance_waits_while_unhealthy_and_reports_the_reason() {
    let blocker_after = |inject_fault: &dyn Fn(&mut Cluster)| {
        let mut cluster = Cluster::with_new_node();
        cluster.apply_rebalance_command(RebalanceCommand::Start(Some(Pace::Fast)));
        inject_fault(&mut cluster);
        let moves = [(); 2].map(|()| cluster.run_new_planner()).concat();
        let wait = cluster.forecast().blocker;
        assert_eq!(
            moves.iter().any(|found| found.reason == MoveReason::Spread),
            wait.is_none(),
            "{wait:?}"
        );
        assert!(cluster.rebalance.is_active());
        wait
    };
    let (old, new, group) = (ShelfId(id(0)), ShelfId(id(6)), GroupId(1));
    assert_eq!(
        blocker_after(&|test_cluster| test_cluster.shelf(0).is_unavailable = true),
        Some(BalanceBlocker::Away(old))
    );
    assert_eq!(
        blocker_after(&|test_cluster| test_cluster.shelf(6).is_unavailable = true),
        None
    );
    assert_eq!(
        blocker_after(&|test_cluster| test_cluster.shelf(6).is_unfit = true),
        Some(BalanceBlocker::Probation(new))
    );
    assert_eq!(
        blocker_after(&|test_cluster| test_cluster.shelf(0).drain = Some(Drain::Safely)),
        Some(BalanceBlocker::Drain(old))
    );
    assert_eq!(
        blocker_after(&|test_cluster| test_cluster.groups.get_mut(&group).unwrap()[0].retired = true),
        Some(BalanceBlocker::Repair(group))
    );
    for (ago_ms, wait) in [
        (0, Some(BalanceBlocker::FailedMove(new))),
        (BALANCE_FAILURE_BACKOFF_MS, None),
    ] {
        let fail = |test_cluster: &mut Cluster| {
            let before = test_cluster.groups[&group][0];
            test_cluster.add_row(Assignment {
                place: test_cluster.site(new).place(),
                succeeds: Some(before.replica),
                stage: Stage::Joining,
                retired: true,
                lost_ms: Some(WALL_MS - ago_ms),
                ..before
            });
        };
        assert_eq!(blocker_after(&fail), wait);
    }
}

#[test]
fn a_new_leader_does_not_refill_a_shelf_that_was_full() {
    let (mut cluster, mut follower) = (Cluster::with_new_node(), Planner::new(REPLACE_DELAY, START));
    cluster.shelf(6).free_space = FreeSpaceClass::NoLeaders;
    let filled = follower.record_free_space(&cluster.shelves, START);
    cluster.shelf(6).free_space = FreeSpaceClass::Enough;
    let forecast = cluster.planner_input().forecast(&filled, WALL_MS);
    assert_eq!(forecast.loads[&ShelfId(id(6))], (0, 0));
    assert_eq!(cluster.run_planner(&mut follower, REPLACE_DELAY)[0].to, ShelfId(id(7)));
}
