//! Rebalances of small and large clusters, from fixed seeds.

use std::collections::BTreeMap;

use mail_model::{GroupId, ShelfId};
use placement::limits::BALANCE_FAILURE_BACKOFF_MS;
use placement::{
    Assignment, BalanceBlocker, Drain, FreeSpaceClass, Move, MoveReason, Pace, Planner, RebalanceCommand,
    RebalanceState, Stage,
};

use super::cluster::{Cluster, REPLACE_DELAY, START, WALL_MS, fewest_moves, id};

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
