//! Rebalances of clusters whose shelves and accounts differ in size, from fixed seeds.

use std::collections::BTreeSet;

use mail_model::{AccountId, GroupId, ShelfId};
use placement::{AccountSize, Move, Pace, Planner};

use super::cluster::{Cluster, REPLACE_DELAY, START, id};
use super::sizes::{GIB, LARGE_LAYOUTS, add_groups_to_uneven_shelves, balance_hundred_nodes};

/// Nodes of two shelves each, with shelves of three sizes.
fn unequal_cluster(seed: u64, nodes: usize, groups: u32) -> Cluster {
    let mut cluster = Cluster {
        dice: seed,
        ..Cluster::default()
    };
    (0..nodes).for_each(|_| cluster.add_node(&[1, 1], None));
    cluster.bootstrap(groups);
    cluster.measure_shelves(&[400 * GIB, 600 * GIB, 800 * GIB]);
    cluster
}

#[test]
fn a_hundred_nodes_of_24_unequal_shelves_fill_evenly() {
    for (groups, replicas, copied_max) in LARGE_LAYOUTS {
        let (worst, copied) = balance_hundred_nodes(groups, replicas, 0);
        assert!(worst <= 5.0 && copied <= copied_max);
    }
}

#[test]
fn more_groups_even_out_the_shelves_that_few_groups_leave_uneven() {
    add_groups_to_uneven_shelves(0);
}

#[test]
fn five_nodes_fill_evenly_and_copy_little_more_than_is_missing() {
    let (mut copied_bytes, mut missing_bytes) = (0.0, 0.0);
    for seed in 0..40 {
        let mut cluster = unequal_cluster(seed, 5, 32);
        let mut accounts = cluster.add_accounts(100);
        missing_bytes += cluster.missing_bytes();
        copied_bytes += cluster.follow_plans(&mut accounts);
        assert!(cluster.deviation(|site| site.shelf) <= 5.0, "seed {seed}");
    }
    println!(
        "copied {:.2} times the bytes that were missing",
        copied_bytes / missing_bytes
    );
    assert!(copied_bytes <= 1.5 * missing_bytes);
}

/// The cluster and the accounts of `chaos balance`.
#[test]
fn two_hundred_accounts_are_enough_for_an_even_fill_of_five_nodes() {
    for seed in 0..40 {
        let mut cluster = unequal_cluster(seed, 5, 24);
        let mut accounts = Vec::from_iter((0..200).map(|number| AccountSize {
            account: AccountId(number),
            group: GroupId(1 + (number % 24) as u32),
            bytes: (160 << 10) + (8 << 20) / (1 + number),
        }));
        for number in 0..200 {
            let other = cluster.random_below(200);
            (accounts[number].group, accounts[other].group) = (accounts[other].group, accounts[number].group);
        }
        cluster.measure_groups(&accounts);
        cluster.follow_plans(&mut accounts);
        assert!(cluster.deviation(|site| site.shelf) <= 5.0, "seed {seed}");
    }
}

#[test]
fn accounts_are_proposed_only_where_replicas_are_not_enough_and_stay_in_their_class() {
    let mut cluster = unequal_cluster(1, 5, 32);
    let mut accounts = cluster.add_accounts(20);
    let proposals = |cluster: &Cluster, accounts: &[AccountSize]| {
        (cluster.planner_input()).propose_account_moves(&cluster.forecast(), &BTreeSet::new(), accounts)
    };
    accounts
        .iter_mut()
        .step_by(2)
        .for_each(|account| account.group = GroupId(1));
    cluster.measure_groups(&accounts);
    assert_eq!(proposals(&cluster, &accounts)[0].from.group, GroupId(1));

    let mut bound = cluster.clone();
    bound.set_classes(0..10, [1, 2]);
    let is_bound = |group| bound.capacity.group_classes.contains_key(&group);
    let within_class = proposals(&bound, &accounts);
    assert!(within_class.iter().any(|proposal| proposal.to == GroupId(2)));
    assert!((within_class.iter()).all(|proposal| is_bound(proposal.from.group) == is_bound(proposal.to)));

    cluster.follow_plans(&mut accounts);
    assert!(cluster.deviation(|site| site.shelf) <= 5.0);
    let mut fine_grained = unequal_cluster(1, 5, 500);
    let accounts = fine_grained.add_accounts(10);
    assert_eq!(proposals(&fine_grained, &accounts), []);
}

#[test]
fn the_planner_carries_out_the_forecast_and_no_group_gets_less_safe() {
    for seed in 0..30 {
        let mut cluster = unequal_cluster(seed, 4 + seed as usize % 3, 24);
        cluster.add_accounts(50);
        let ends = |moves: Vec<Move>| Vec::from_iter(moves.iter().map(|found| (found.from.group, found.to)));
        let forecast = ends(cluster.forecast().moves);
        let moves = ends(cluster.run([Pace::Slow, Pace::Normal, Pace::Fast][seed as usize % 3]));
        assert!(
            !moves.is_empty() && moves.len().abs_diff(forecast.len()) <= 3,
            "seed {seed}"
        );
        assert_eq!(cluster.forecast().moves, []);
    }
}

#[test]
fn measurements_start_no_move_until_bytes_count() {
    let mut cluster = unequal_cluster(1, 5, 32);
    cluster.add_accounts(50);
    let mut counting = cluster.clone();
    assert!(
        !counting
            .run_planner(&mut Planner::new(REPLACE_DELAY, START), REPLACE_DELAY)
            .is_empty()
    );
    cluster.capacity.counts_bytes = false;
    cluster.spots.iter_mut().for_each(|site| site.weight = 100);
    cluster.spots = cluster.capacity.weigh(cluster.spots.clone());
    assert_eq!(
        cluster.run_planner(&mut Planner::new(REPLACE_DELAY, START), REPLACE_DELAY),
        []
    );
}

#[test]
fn groups_that_grow_and_shrink_a_little_start_no_move() {
    for seed in 0..20 {
        let mut cluster = unequal_cluster(seed, 5, [16, 200][seed as usize % 2]);
        cluster.add_accounts(20);
        cluster.run(Pace::Fast);
        let settled = cluster.capacity.clone();
        for day in 0..20 {
            let noise = Vec::from_iter((0..=200).map(|_| 99 + cluster.random_below(3) as u64));
            cluster
                .set_group_bytes(|group| settled.group_bytes(group) / 10_000 * (100 + day) * noise[group.0 as usize]);
            let moves = cluster.run_planner(&mut Planner::new(REPLACE_DELAY, START), REPLACE_DELAY);
            assert_eq!(moves, [], "seed {seed}, day {day}");
        }
    }
}

#[test]
fn balancing_leaves_a_margin_on_a_shelf_that_has_other_data() {
    for (space_gib, replicas) in [(13, 8), (6, 3)] {
        let mut cluster = Cluster::with_new_node();
        cluster.measure_shelves(&[100 * GIB]);
        cluster.set_group_bytes(|_| GIB);
        let shelf = ShelfId(id(6));
        cluster.capacity.usage.shelves.get_mut(&shelf).unwrap().mail_bytes_max = space_gib * GIB;
        assert_eq!(cluster.forecast().loads[&shelf].1, replicas);

        let mut accounts = Vec::from_iter((0..32 * 16).map(|number| AccountSize {
            account: AccountId(number),
            group: GroupId(1 + (number % 32) as u32),
            bytes: GIB / 16,
        }));
        cluster.follow_plans(&mut accounts);
        let bytes = cluster.capacity.mail_bytes_by_shelf(&cluster.spots, &cluster.groups);
        assert!(bytes[&shelf] <= replicas as u64 * GIB);
    }
}

#[test]
fn a_nearly_full_cluster_evens_out_within_the_margin() {
    let mut cluster = Cluster::default();
    (0..3).for_each(|_| cluster.add_node(&[1], None));
    cluster.bootstrap(112);
    cluster.add_node(&[1], None);
    cluster.measure_shelves(&[100 * GIB]);
    cluster.set_group_bytes(|_| GIB);
    cluster.follow_plans(&mut []);
    // An even fill is 84 GiB, and the margin begins at 80.
    let bytes = cluster.capacity.mail_bytes_by_shelf(&cluster.spots, &cluster.groups);
    assert!((82 * GIB..=85 * GIB).contains(&bytes[&ShelfId(id(3))]), "{bytes:?}");
}

#[test]
fn a_lost_replica_goes_to_the_shelf_with_the_fewest_bytes() {
    let mut cluster = Cluster::default();
    (0..3).for_each(|_| cluster.add_node(&[1, 1, 1], None));
    cluster.bootstrap(9);
    cluster.measure_shelves(&[100 * GIB]);
    let groups_on = |cluster: &Cluster, shelf| {
        let rows = cluster.groups.values().skip(1).flatten();
        Vec::from_iter(
            rows.filter(|row| row.place.shelf == ShelfId(id(shelf)))
                .map(|row| row.group),
        )
    };
    for (heavy, light) in [(1, 2), (2, 1)] {
        let mut cluster = cluster.clone();
        let (lost, heavy_group) = (groups_on(&cluster, 0)[0], groups_on(&cluster, heavy)[0]);
        cluster.set_group_bytes(|group| if group == heavy_group { 20 * GIB } else { GIB });
        cluster.shelf(0).is_unavailable = true;
        let rows = cluster.groups.get_mut(&lost).unwrap();
        (rows.iter_mut()).for_each(|row| row.retired = row.place.shelf == ShelfId(id(0)));
        assert_eq!(cluster.run_new_planner()[0].to, ShelfId(id(light)));
    }
}
