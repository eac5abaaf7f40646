//! Swaps of replicas between shelves that have too few for single moves.

use std::collections::BTreeSet;

use mail_model::{GroupId, ShelfId};
use placement::required_moves::ShelfUse;
use placement::{Assignment, BalanceBlocker, Move, MoveReason, Pace, Planner, RebalanceCommand};

use super::cluster::{Cluster, REPLACE_DELAY, START, id};
use super::sizes::GIB;

/// Two groups of one replica each. The large one is on the small shelf 0, and the small one on the large shelf 1. Neither can move
/// alone, because the other shelf would become too full.
fn crossed() -> Cluster {
    let mut cluster = Cluster::default();
    (0..2).for_each(|_| cluster.add_node(&[1], None));
    cluster.bootstrap(0);
    let template_row = cluster.groups[&GroupId::SYSTEM][0];
    for (group, shelf) in [(1, 0), (2, 1)] {
        cluster.add_row(Assignment {
            group: GroupId(group),
            place: cluster.spots[shelf].place(),
            ..template_row
        });
    }
    cluster.measure_shelves(&[100 * GIB, 150 * GIB]);
    cluster.set_group_bytes(|group| if group == GroupId(1) { 30 * GIB } else { 20 * GIB });
    cluster
}

fn ends(moves: &[Move]) -> BTreeSet<(GroupId, ShelfId)> {
    moves.iter().map(|found| (found.from.group, found.to)).collect()
}

#[test]
fn both_moves_of_a_swap_start_together_at_every_pace() {
    for pace in [Pace::Slow, Pace::Normal, Pace::Fast] {
        let mut cluster = crossed();
        let expected = [(GroupId(1), ShelfId(id(1))), (GroupId(2), ShelfId(id(0)))].into();
        assert_eq!(ends(&cluster.forecast().moves), expected);
        cluster.apply_rebalance_command(RebalanceCommand::Start(Some(pace)));
        assert_eq!(ends(&cluster.run_new_planner()), expected);
        for group in [1, 2].map(GroupId) {
            assert_eq!(cluster.run_new_planner(), []);
            cluster.complete_move(group);
        }
        assert_eq!(cluster.run_new_planner(), []);
        assert!(cluster.deviation(|site| site.shelf) < 0.1 && !cluster.rebalance.is_active());
    }
}

#[test]
fn neither_move_starts_while_one_shelf_is_on_probation() {
    for shelf in 0..2 {
        let mut cluster = crossed();
        cluster.shelf(shelf).is_unfit = true;
        cluster.apply_rebalance_command(RebalanceCommand::Start(Some(Pace::Fast)));
        assert_eq!(cluster.run_new_planner(), []);
        assert!(cluster.rebalance.is_active());
        let blocker = BalanceBlocker::Probation(ShelfId(id(shelf)));
        assert_eq!(cluster.forecast().blocker, Some(blocker));
    }
}

#[test]
fn a_swap_starts_no_automatic_rebalance() {
    let mut planner = Planner::new(REPLACE_DELAY, START);
    assert_eq!(crossed().run_planner(&mut planner, REPLACE_DELAY), []);
}

#[test]
fn no_swap_only_reverses_a_gap() {
    let mut cluster = crossed();
    cluster.measure_shelves(&[100 * GIB, 105 * GIB]);
    assert_eq!(cluster.forecast().moves, []);
}

#[test]
fn a_swap_needs_space_for_both_replicas_on_each_shelf() {
    for shelf in [0, 1].map(|shelf| ShelfId(id(shelf))) {
        for (space_gib, moves) in [(49, 0), (50, 2)] {
            let mut cluster = crossed();
            cluster.capacity.usage.shelves.get_mut(&shelf).unwrap().mail_bytes_max = space_gib * GIB;
            assert_eq!(cluster.forecast().moves.len(), moves);
        }
    }
}

#[test]
fn a_swap_leaves_a_margin_on_the_shelf_that_gets_fuller() {
    for (space_gib, moves) in [(5, 0), (6, 2)] {
        let mut cluster = crossed();
        cluster.set_group_bytes(|group| if group == GroupId(1) { 3 * GIB } else { 2 * GIB });
        let usage = cluster.capacity.usage.shelves.get_mut(&ShelfId(id(1))).unwrap();
        usage.mail_bytes_max = space_gib * GIB;
        assert_eq!(cluster.forecast().moves.len(), moves);
    }
}

#[test]
fn a_swap_takes_no_replica_out_of_its_class() {
    for (shelf, bound_group, moves) in [(0, 1, 0), (1, 2, 0), (0, 3, 2), (1, 3, 2)] {
        let mut cluster = crossed();
        // A second shelf of the class, which has no space, makes the first one uneven.
        cluster.add_node(&[1], None);
        cluster.measure_shelves(&[100 * GIB, 150 * GIB]);
        cluster
            .capacity
            .usage
            .shelves
            .get_mut(&ShelfId(id(2)))
            .unwrap()
            .mail_bytes_max = 0;
        cluster.set_classes([shelf, 2], [bound_group]);
        assert_eq!(cluster.forecast().moves.len(), moves);
    }
}

/// On one node all shelves are equally safe, so no other rule forbids the move or the swap.
#[test]
fn no_shelf_gets_a_second_replica_of_a_group() {
    let mut cluster = Cluster::default();
    cluster.add_node(&[1, 1], None);
    cluster.bootstrap(0);
    let template_row = cluster.groups[&GroupId::SYSTEM][0];
    for (group, shelf) in [(1, 0), (1, 1), (2, 1)] {
        cluster.add_row(Assignment {
            group: GroupId(group),
            place: cluster.spots[shelf].place(),
            ..template_row
        });
    }
    cluster.measure_shelves(&[100 * GIB, 400 * GIB]);
    cluster.set_group_bytes(|group| if group == GroupId(1) { 30 * GIB } else { 20 * GIB });
    assert_eq!(cluster.forecast().moves, []);
}

/// `Cluster::run` checks each move's safety, and that the moves end although the leader changes after each.
#[test]
fn swaps_halve_the_imbalance_of_few_groups_on_many_shelves() {
    let mut deviations = 0.0;
    for seed in 0..20 {
        let mut cluster = Cluster {
            dice: seed,
            ..Cluster::default()
        };
        (0..5).for_each(|_| cluster.add_node(&[1; 4], None));
        cluster.bootstrap(16);
        cluster.measure_shelves(&[400 * GIB, 600 * GIB, 800 * GIB]);
        cluster.add_accounts(100);
        let forecast = cluster.forecast().moves.len();
        let moves = cluster.run([Pace::Slow, Pace::Normal, Pace::Fast][seed as usize % 3]);
        assert!(moves.len().abs_diff(forecast) <= forecast / 4, "seed {seed}");
        assert_eq!(cluster.forecast().moves, []);
        deviations += cluster.deviation(|site| site.shelf);
    }
    // Single moves alone end at 28 %.
    assert!(deviations / 20.0 <= 14.0, "{deviations}");
}

/// The plan counts a shelf's space as if its replicas had left already.
#[test]
fn no_replica_goes_to_a_shelf_that_an_earlier_move_has_yet_to_leave() {
    let mut cluster = crossed();
    cluster.add_node(&[1], None);
    let (input, uses) = (cluster.planner_input(), (0..3).map(|shelf| ShelfId(id(shelf))));
    let uses = uses.map(|shelf| (shelf, ShelfUse::Open)).collect();
    let step = |group, to| {
        vec![Move {
            from: cluster.groups[&GroupId(group)][0],
            to: ShelfId(id(to)),
            reason: MoveReason::Spread,
        }]
    };
    for (second_target, admitted) in [(0, 1), (2, 2)] {
        let steps = [step(1, 2), step(2, second_target)].into_iter();
        assert_eq!(Pace::Fast.admit(&input.view(&uses), steps).len(), admitted);
    }
}
