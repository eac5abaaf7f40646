//! Rebalances of small and large clusters, from fixed seeds.

use std::time::{Duration, Instant};

use mail_model::ReplicaId;

use super::*;
use crate::limits::BALANCE_AFTER_FAILURE_MS;
use crate::{
    BalanceBlocker, Decisions, Drain, Forecast, FreeSpaceClass, Labels, Pace, Planner, PlannerInput, Rebalance,
    RebalanceCommand, RebalanceState, ShelfCondition, Stage, is_changing, place,
};

const AFTER: Duration = Duration::from_secs(900);
const START: Duration = Duration::ZERO;
const WALL_MS: u64 = 1_800_000_000_000;

/// A directory in which moves take time.
#[derive(Clone, Default)]
struct Cluster {
    spots: Vec<ShelfSite>,
    shelves: BTreeMap<ShelfId, ShelfCondition>,
    groups: Groups,
    rebalance: Rebalance,
    next_replica: u64,
    dice: u64,
}

fn id(number: usize) -> [u8; 16] {
    (number as u128).to_be_bytes()
}

impl Cluster {
    /// Three nodes of two shelves each with 32 groups, and an empty fourth node with the shelves 6 and 7.
    fn grown() -> Self {
        let mut cluster = Self::default();
        (0..3).for_each(|_| cluster.add_node(&[1, 1], None));
        cluster.bootstrap(32);
        cluster.add_node(&[1, 1], None);
        cluster
    }

    /// A random number below `end`.
    fn roll(&mut self, end: usize) -> usize {
        self.dice = self.dice.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        (self.dice >> 33) as usize % end
    }

    fn add_node(&mut self, weights: &[u32], rack: Option<usize>) {
        let node = NodeId(id(self.roll(1 << 30) << 16 | self.spots.len()));
        for &weight in weights {
            let shelf = ShelfId(id(self.spots.len()));
            let labels = Labels {
                rack: rack.map(|rack| rack.to_string()),
                ..Labels::default()
            };
            self.spots.push(ShelfSite {
                node,
                shelf,
                labels,
                weight,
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

    /// Puts each mail group on random shelves in three racks.
    fn scatter(&mut self, groups: u32) {
        // Bootstrap tries every shelf as the first, so pass it only one shelf per node.
        let all = self.spots.clone();
        self.spots.dedup_by_key(|spot| spot.node);
        self.bootstrap(0);
        self.spots = all;
        let model = self.groups[&GroupId::SYSTEM][0];
        for group in (1..=groups).map(GroupId) {
            let mut racks = BTreeSet::new();
            while racks.len() < 3 {
                let at = self.roll(self.spots.len());
                if racks.insert(self.spots[at].labels.rack.clone()) {
                    let place = self.spots[at].place();
                    self.add_row(Assignment { group, place, ..model });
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

    fn spot(&self, shelf: ShelfId) -> &ShelfSite {
        &self.spots[u128::from_be_bytes(shelf.0) as usize]
    }

    fn shelf(&mut self, number: usize) -> &mut ShelfCondition {
        self.shelves.get_mut(&ShelfId(id(number))).unwrap()
    }

    fn situation(&self) -> PlannerInput<'_> {
        PlannerInput {
            sites: &self.spots,
            groups: &self.groups,
            shelves: self.shelves.clone(),
        }
    }

    fn forecast(&self) -> Forecast {
        self.situation().forecast(&BTreeSet::new(), WALL_MS)
    }

    fn steer(&mut self, steer: RebalanceCommand) {
        self.rebalance = self.rebalance.after_command(steer, WALL_MS);
    }

    /// Runs the planner and applies its decisions.
    fn run_planner(&mut self, planner: &mut Planner, now: Duration) -> Vec<Move> {
        planner.set_rebalance(self.rebalance, now);
        let Decisions {
            moves,
            rebalance_command: steer,
            ..
        } = planner.plan(&self.situation(), now, WALL_MS);
        steer.into_iter().for_each(|steer| self.steer(steer));
        for &Move { from, to, .. } in &moves {
            let rows = &self.groups[&from.group];
            assert!(!is_changing(rows, from.group) && rows.iter().all(|row| row.retired || row.place.shelf != to));
            let (place, succeeds) = (self.spot(to).place(), Some(from.replica));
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
        self.run_planner(&mut Planner::new(AFTER, START), START)
    }

    /// Completes a group's move and checks that the group is no less safe.
    fn complete_move(&mut self, group: GroupId) {
        let before = self.worst_losses(group);
        let rows = self.groups.get_mut(&group).unwrap();
        let arrived = rows.last_mut().unwrap();
        arrived.stage = Stage::Member;
        let left = arrived.succeeds;
        rows.iter_mut().for_each(|row| row.retired |= Some(row.replica) == left);
        let after = self.worst_losses(group);
        assert!(
            after[0] <= before[0] && after[1] <= before[1],
            "{before:?} became {after:?}"
        );
    }

    /// The most voters that a group loses when one node fails, and when one rack fails.
    fn worst_losses(&self, group: GroupId) -> [usize; 2] {
        let voters = self.groups[&group]
            .iter()
            .filter(|row| row.votes && !row.retired && row.stage == Stage::Member);
        let spots = Vec::from_iter(voters.map(|row| self.spot(row.place.shelf)));
        let most = |same: fn(&ShelfSite, &ShelfSite) -> bool| {
            spots
                .iter()
                .map(|one| spots.iter().filter(|other| same(one, other)).count())
                .max()
                .unwrap()
        };
        [
            most(|a, b| a.node == b.node),
            most(|a, b| a.labels.rack == b.labels.rack),
        ]
    }

    /// Runs a rebalance to completion. Moves finish in any order, and the leader changes after each.
    fn run(&mut self, pace: Pace) -> Vec<Move> {
        self.steer(RebalanceCommand::Start(Some(pace)));
        let (mut all, mut moving) = (Vec::new(), Vec::new());
        loop {
            let moves = self.run_new_planner();
            moving.extend(moves.iter().map(|found| found.from.group));
            all.extend(moves);
            assert!(all.len() < 1_000, "replicas move without end");
            assert_eq!(self.rebalance.is_active(), !moving.is_empty());
            if moving.is_empty() {
                return all;
            }
            let at = self.roll(moving.len());
            self.complete_move(moving.swap_remove(at));
        }
    }

    /// Plans all moves, prints how long that took, and carries them out at once.
    fn apply_all_moves(&mut self, what: &str) -> Forecast {
        let since = Instant::now();
        let forecast = self.forecast();
        let (groups, took) = (self.groups.len() - 1, since.elapsed());
        let (moves, fewest) = (forecast.moves.len(), fewest_moves(&forecast));
        println!("{groups} groups, {what}: {moves} moves (at least {fewest}), planned in {took:.2?}");
        assert!(moves * 100 <= fewest * 102);
        for Move { from, to, .. } in &forecast.moves {
            let (to, before) = (self.spot(*to).place(), self.worst_losses(from.group));
            relocate(self.groups.get_mut(&from.group).unwrap(), from, to);
            assert_eq!(self.worst_losses(from.group), before);
        }
        forecast
    }

    /// Each shelf is within one replica of its share, and each node within 5 %.
    fn assert_even(&self, forecast: &Forecast) {
        let spots = || {
            self.spots
                .iter()
                .filter(|spot| self.shelves[&spot.shelf].drain.is_none())
        };
        let load = |spot: &ShelfSite| forecast.loads[&spot.shelf].1 as f64;
        let per_weight = spots().map(load).sum::<f64>() / spots().map(|spot| f64::from(spot.weight)).sum::<f64>();
        let mut nodes: BTreeMap<NodeId, (f64, f64)> = BTreeMap::new();
        for spot in spots() {
            let (has, share) = (load(spot), per_weight * f64::from(spot.weight));
            assert!((has - share).abs() <= 1.0, "a shelf has {has} for {share}");
            let node = nodes.entry(spot.node).or_default();
            *node = (node.0 + has, node.1 + share);
        }
        for (has, share) in nodes.into_values() {
            assert!((has / share - 1.0).abs() <= 0.05, "a node has {has} for {share}");
        }
    }

    /// The fewest and the most groups that a node leads.
    fn leaders(&self) -> (usize, usize) {
        let mut led: BTreeMap<NodeId, usize> = self.spots.iter().map(|spot| (spot.node, 0)).collect();
        for node in self.groups.values().filter_map(|rows| leading_node(rows)) {
            *led.entry(node).or_default() += 1;
        }
        (*led.values().min().unwrap(), *led.values().max().unwrap())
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
        let (racks, heaviest) = (cluster.roll(5), 1 + cluster.roll(3));
        let (founders, groups) = (4 + cluster.roll(4), 8 + cluster.roll(40) as u32);
        for node in 0..founders + 1 + cluster.roll(3) {
            if node == founders {
                cluster.bootstrap(groups);
                cluster.run(Pace::Fast);
            }
            let weights = Vec::from_iter((0..=cluster.roll(4)).map(|_| 1 + cluster.roll(heaviest) as u32));
            cluster.add_node(&weights, node.checked_rem(racks));
        }
        let full = cluster.roll(cluster.spots.len());
        cluster.shelf(full).free_space = FreeSpaceClass::NoReplicas;
        let forecast = cluster.forecast();
        let moves = cluster.run([Pace::Slow, Pace::Normal, Pace::Fast][seed as usize % 3]);
        // The shelves that each replica has left, keyed by its current location.
        let mut left: BTreeMap<_, Vec<ShelfId>> = BTreeMap::new();
        for Move { from, to, .. } in &moves {
            let mut path = left.remove(&(from.group, from.place.shelf)).unwrap_or_default();
            path.push(from.place.shelf);
            assert!(!path.contains(to), "a replica of group {} goes back", from.group);
            assert_ne!(*to, ShelfId(id(full)));
            left.insert((from.group, *to), path);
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
        cluster.scatter(groups);
        let forecast = cluster.apply_all_moves("90 nodes filled at random");
        cluster.assert_even(&forecast);
        (0..10).for_each(|rack| cluster.add_node(&[1; 24], Some(rack)));
        let forecast = cluster.apply_all_moves("10 nodes added");
        cluster.assert_even(&forecast);
        let ((fewest, most), share) = (cluster.leaders(), groups as usize / 100);
        println!("{groups} groups: each node leads {fewest} to {most}");
        assert!(fewest + 7 >= share && most <= share + 7);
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
    cluster.scatter(10_000);
    for (shelf, (_, after)) in cluster.apply_all_moves("racks of 20, 20 and 60 nodes").loads {
        let is_large = cluster.spot(shelf).labels.rack.as_deref() == Some("2");
        assert!(if is_large { 6..=7 } else { 20..=21 }.contains(&after), "{after}");
    }
}

#[test]
fn each_pace_runs_the_forecast_moves_at_its_concurrency() {
    let ends =
        |moves: Vec<Move>| Vec::from_iter(moves.iter().map(|found| (found.from.group, found.from.place, found.to)));
    for (pace, at_once) in [(Pace::Slow, 1), (Pace::Normal, 2), (Pace::Fast, 8)] {
        let mut cluster = Cluster::grown();
        let forecast = cluster.forecast();
        cluster.assert_even(&forecast);
        assert_eq!(forecast.moves.len(), 24);
        assert_eq!(ends(cluster.clone().run(pace)), ends(forecast.moves));
        cluster.steer(RebalanceCommand::Start(Some(pace)));
        assert_eq!(cluster.run_new_planner().len(), at_once);
        assert_eq!(cluster.run_new_planner(), []);
    }
}

#[test]
fn a_node_keeps_its_replica_of_the_directory() {
    let mut cluster = Cluster::grown();
    (0..2).for_each(|_| cluster.add_node(&[1_000], None));
    cluster.spots[6].weight = 1_000;
    let moves = cluster.forecast().moves;
    assert!(moves.len() >= 96 && moves.iter().all(|found| found.from.group != GroupId::SYSTEM));
}

#[test]
fn automatic_rebalance_waits_once_then_moves_replicas_serially() {
    let (mut cluster, mut planner) = (Cluster::grown(), Planner::new(AFTER, START));
    assert_eq!(cluster.run_planner(&mut planner, AFTER / 2), []);
    for _ in 0..24 {
        let moves = [(); 2].map(|()| cluster.run_planner(&mut planner, AFTER)).concat();
        assert_eq!((moves.len(), cluster.rebalance.state), (1, RebalanceState::Running));
        cluster.complete_move(moves[0].from.group);
    }
    assert_eq!(cluster.run_planner(&mut planner, AFTER), []);
    assert_eq!(cluster.rebalance.state, RebalanceState::Idle);
}

#[test]
fn pause_lasts_until_resumed_and_stop_expires() {
    let (mut cluster, mut planner) = (Cluster::grown(), Planner::new(AFTER, START));
    cluster.steer(RebalanceCommand::Start(Some(Pace::Fast)));
    cluster.steer(RebalanceCommand::Pause);
    assert_eq!(cluster.run_planner(&mut planner, 9 * AFTER), []);
    let mut drained = cluster.clone();
    drained.shelf(0).drain = Some(Drain::Safely);
    assert_eq!(drained.run_new_planner()[0].reason, MoveReason::Drained);
    cluster.steer(RebalanceCommand::Stop);
    assert_eq!(cluster.run_planner(&mut planner, 10 * AFTER), []);
    assert_eq!(cluster.run_planner(&mut planner, 11 * AFTER).len(), 1);
}

#[test]
fn rebalance_waits_while_unhealthy_and_reports_the_reason() {
    let waits = |trouble: &dyn Fn(&mut Cluster)| {
        let mut cluster = Cluster::grown();
        cluster.steer(RebalanceCommand::Start(Some(Pace::Fast)));
        trouble(&mut cluster);
        let moves = [(); 2].map(|()| cluster.run_new_planner()).concat();
        let wait = cluster.forecast().wait;
        assert_eq!(
            moves.iter().any(|found| found.reason == MoveReason::Spread),
            wait.is_none(),
            "{wait:?}"
        );
        assert!(cluster.rebalance.is_active());
        wait
    };
    let (old, new, group) = (ShelfId(id(0)), ShelfId(id(6)), GroupId(1));
    assert_eq!(waits(&|it| it.shelf(0).is_away = true), Some(BalanceBlocker::Away(old)));
    assert_eq!(waits(&|it| it.shelf(6).is_away = true), None);
    assert_eq!(
        waits(&|it| it.shelf(6).is_unfit = true),
        Some(BalanceBlocker::Probation(new))
    );
    assert_eq!(
        waits(&|it| it.shelf(0).drain = Some(Drain::Safely)),
        Some(BalanceBlocker::Drain(old))
    );
    assert_eq!(
        waits(&|it| it.groups.get_mut(&group).unwrap()[0].retired = true),
        Some(BalanceBlocker::Repair(group))
    );
    for (ago_ms, wait) in [
        (0, Some(BalanceBlocker::FailedMove(new))),
        (BALANCE_AFTER_FAILURE_MS, None),
    ] {
        let fail = |it: &mut Cluster| {
            let before = it.groups[&group][0];
            it.add_row(Assignment {
                place: it.spot(new).place(),
                succeeds: Some(before.replica),
                stage: Stage::Joining,
                retired: true,
                lost_ms: Some(WALL_MS - ago_ms),
                ..before
            });
        };
        assert_eq!(waits(&fail), wait);
    }
}

#[test]
fn a_new_leader_does_not_refill_a_shelf_that_was_full() {
    let (mut cluster, mut follower) = (Cluster::grown(), Planner::new(AFTER, START));
    cluster.shelf(6).free_space = FreeSpaceClass::NoLeaders;
    let filled = follower.record_free_space(&cluster.shelves, START);
    cluster.shelf(6).free_space = FreeSpaceClass::Enough;
    let forecast = cluster.situation().forecast(&filled, WALL_MS);
    assert_eq!(forecast.loads[&ShelfId(id(6))], (0, 0));
    assert_eq!(cluster.run_planner(&mut follower, AFTER)[0].to, ShelfId(id(7)));
}
