//! Rebalances of clusters whose shelves and accounts differ in size, from fixed seeds.

use mail_model::AccountId;

use super::*;
use crate::{AccountSize, GroupUsage, ShelfUsage};

pub(super) const GIB: u64 = 1 << 30;

impl Cluster {
    /// Sets the shelves' sizes in turn, and weighs the shelves by them.
    pub(super) fn measure_shelves(&mut self, sizes: &[u64]) {
        self.capacity.counts_bytes = true;
        for (site, &size_bytes) in self.spots.iter_mut().zip(sizes.iter().cycle()) {
            site.weight = 100;
            let usage = ShelfUsage {
                size_bytes,
                mail_bytes_max: size_bytes / 100 * 85,
                ..ShelfUsage::default()
            };
            self.capacity.usage.shelves.insert(site.shelf, usage);
        }
        self.spots = self.capacity.weigh(self.spots.clone());
    }

    pub(super) fn set_group_bytes(&mut self, mut bytes_of: impl FnMut(GroupId) -> u64) {
        for &group in self.groups.keys().skip(1) {
            let usage = GroupUsage {
                bytes: bytes_of(group),
                ..GroupUsage::default()
            };
            self.capacity.usage.groups.insert(group, usage);
        }
    }

    /// Gives each group accounts of 10 MiB to 5 GiB. Each power of two in that range is about half as common as the one before.
    pub(super) fn add_accounts(&mut self, per_group: u64) -> Vec<AccountSize> {
        let groups = self.groups.len() as u64 - 1;
        let accounts = Vec::from_iter((0..groups * per_group).map(|number| AccountSize {
            account: AccountId(number),
            group: GroupId(1 + (number % groups) as u32),
            bytes: 20 * GIB / (4 + self.random_below(2_000) as u64),
        }));
        self.measure_groups(&accounts);
        accounts
    }

    fn measure_groups(&mut self, accounts: &[AccountSize]) {
        let mut bytes = vec![0; self.groups.len()];
        (accounts.iter()).for_each(|account| bytes[account.group.0 as usize] += account.bytes);
        self.set_group_bytes(|group| bytes[group.0 as usize]);
    }

    /// For each shelf or node, its mail and the mail of an even fill, in bytes.
    fn shares<K: Ord>(&self, key: impl Fn(&ShelfLocation) -> K) -> Vec<(f64, f64)> {
        let bytes = self.capacity.mail_bytes_by_shelf(&self.spots, &self.groups);
        let size = |site: &ShelfLocation| self.capacity.usage.shelves[&site.shelf].size_bytes as f64;
        let fill = bytes.values().sum::<u64>() as f64 / self.spots.iter().map(size).sum::<f64>();
        let mut shares: BTreeMap<K, (f64, f64)> = BTreeMap::new();
        for site in &self.spots {
            let (actual, even) = shares.entry(key(site)).or_default();
            (*actual, *even) = (*actual + bytes[&site.shelf] as f64, *even + fill * size(site));
        }
        shares.into_values().collect()
    }

    /// The largest distance of a shelf or node from an even fill, in percent.
    pub(super) fn deviation<K: Ord>(&self, key: impl Fn(&ShelfLocation) -> K) -> f64 {
        let shares = self.shares(key).into_iter();
        shares.fold(0.0, |worst, (actual, even)| {
            (100.0 * (actual / even - 1.0).abs()).max(worst)
        })
    }

    /// The bytes that have to arrive somewhere for an even fill.
    fn missing_bytes(&self) -> f64 {
        let shares = self.shares(|site| site.shelf).into_iter();
        shares.map(|(actual, even)| (even - actual).max(0.0)).sum()
    }

    /// Carries out the plan with its proposals until nothing is left, and prints each. Returns the bytes that arrived at shelves.
    fn follow_plans(&mut self, accounts: &mut [AccountSize]) -> f64 {
        let mut copied_bytes = 0;
        for _ in 0..50 {
            let (started_at, forecast) = (Instant::now(), self.forecast());
            let proposals = (self.planner_input()).propose_account_moves(&forecast, &BTreeSet::new(), accounts);
            let (elapsed, replica_moves, account_moves) = (started_at.elapsed(), forecast.moves.len(), proposals.len());
            if replica_moves + account_moves == 0 {
                return copied_bytes as f64;
            }
            for Move { from, to, .. } in &forecast.moves {
                let (to, losses_before) = (self.site(*to).place(), self.worst_losses(from.group));
                relocate(self.groups.get_mut(&from.group).unwrap(), from, to);
                assert_eq!(self.worst_losses(from.group), losses_before);
                copied_bytes += self.capacity.group_bytes(from.group);
            }
            for proposal in proposals {
                let account = &mut accounts[proposal.from.account.0 as usize];
                assert_eq!(*account, proposal.from, "an account moves twice");
                for (group, sign) in [(account.group, -1), (proposal.to, 1)] {
                    let bytes = &mut self.capacity.usage.groups.get_mut(&group).unwrap().bytes;
                    *bytes = bytes.checked_add_signed(sign * account.bytes as i64).unwrap();
                }
                account.group = proposal.to;
                copied_bytes += self.groups[&account.group].len() as u64 * account.bytes;
            }
            let (shelves, nodes) = (self.deviation(|site| site.shelf), self.deviation(|site| site.node));
            println!(
                "{replica_moves} moves of replicas and {account_moves} of accounts, planned in {elapsed:.2?}: \
                 shelves within {shelves:.1} %, nodes within {nodes:.1} %"
            );
        }
        panic!("the plans do not end");
    }
}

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

/// Nodes in ten racks, with 24 shelves of three sizes each, and 200,000 accounts.
fn hundred_nodes(groups: u32, replicas: usize, seed: u64) -> (Cluster, Vec<AccountSize>) {
    let mut cluster = Cluster {
        dice: seed,
        ..Cluster::default()
    };
    (0..100).for_each(|node| cluster.add_node(&[1; 24], Some(node % 10)));
    cluster.scatter(groups, replicas);
    cluster.measure_shelves(&[100 * GIB, 200 * GIB, 400 * GIB]);
    let accounts = cluster.add_accounts(200_000 / u64::from(groups));
    (cluster, accounts)
}

/// Follows the plans. Returns the worst shelf's distance from an even fill, and the copied bytes as a multiple of the missing ones.
fn balance_hundred_nodes(groups: u32, replicas: usize, seed: u64) -> (f64, f64) {
    let (mut cluster, mut accounts) = hundred_nodes(groups, replicas, seed);
    let missing_bytes = cluster.missing_bytes();
    let copied = cluster.follow_plans(&mut accounts) / missing_bytes;
    let worst = cluster.deviation(|site| site.shelf);
    println!("{groups} × {replicas}, seed {seed}: worst shelf {worst:.1} %, copied {copied:.2} ×");
    (worst, copied)
}

/// Groups, their replicas, and the most bytes to copy for each that is missing.
const LARGE_LAYOUTS: [(u32, usize, f64); 3] = [(4_096, 3, 1.35), (4_096, 5, 1.2), (2_400, 3, 2.1)];

#[test]
fn a_hundred_nodes_of_24_unequal_shelves_fill_evenly() {
    for (groups, replicas, copied_max) in LARGE_LAYOUTS {
        let (worst, copied) = balance_hundred_nodes(groups, replicas, 0);
        assert!(worst <= 5.0 && copied <= copied_max);
    }
}

/// Prints the figures of `docs/developer/shelves.md`. The limits of swaps were chosen with the seeds below 10.
#[test]
fn a_hundred_nodes_fill_evenly_with_other_seeds() {
    for seed in 10..30 {
        for (groups, replicas, copied_max) in LARGE_LAYOUTS {
            let (worst, copied) = balance_hundred_nodes(groups, replicas, seed);
            assert!(worst <= 5.0 && copied <= copied_max);
        }
        add_groups_to_uneven_shelves(seed);
    }
}

/// With 1,023 groups most shelves have one replica. Its group must then fit all three of its shelves, which fails for a few.
fn add_groups_to_uneven_shelves(seed: u64) {
    let (mut cluster, mut accounts) = hundred_nodes(1_023, 3, seed);
    cluster.follow_plans(&mut accounts);
    let shares = cluster.shares(|site| site.shelf).into_iter();
    let uneven = shares
        .filter(|(actual, even)| (actual / even - 1.0).abs() > 0.05)
        .count();
    let before = cluster.deviation(|site| site.shelf);
    cluster.scatter_up_to(2_400, 3);
    cluster.measure_groups(&accounts);
    cluster.follow_plans(&mut accounts);
    let after = cluster.deviation(|site| site.shelf);
    println!(
        "1023 × 3, seed {seed}: {uneven} shelves over 5 %, the worst {before:.1} %; with 2400 groups {after:.1} %"
    );
    assert!(uneven <= 10 && after <= 5.0);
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
