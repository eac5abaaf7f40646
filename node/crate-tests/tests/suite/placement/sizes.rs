//! Gives the shelves and accounts of a simulated cluster sizes, and measures how evenly the shelves fill.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Instant;

use mail_model::{AccountId, GroupId};
use placement::balance::relocate;
use placement::{AccountSize, GroupUsage, Move, ShelfLocation, ShelfUsage};

use super::cluster::Cluster;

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

    pub(super) fn measure_groups(&mut self, accounts: &[AccountSize]) {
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
    pub(super) fn missing_bytes(&self) -> f64 {
        let shares = self.shares(|site| site.shelf).into_iter();
        shares.map(|(actual, even)| (even - actual).max(0.0)).sum()
    }

    /// Carries out the plan with its proposals until nothing is left, and prints each. Returns the bytes that arrived at shelves.
    pub(super) fn follow_plans(&mut self, accounts: &mut [AccountSize]) -> f64 {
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
pub(super) fn balance_hundred_nodes(groups: u32, replicas: usize, seed: u64) -> (f64, f64) {
    let (mut cluster, mut accounts) = hundred_nodes(groups, replicas, seed);
    let missing_bytes = cluster.missing_bytes();
    let copied = cluster.follow_plans(&mut accounts) / missing_bytes;
    let worst = cluster.deviation(|site| site.shelf);
    println!("{groups} × {replicas}, seed {seed}: worst shelf {worst:.1} %, copied {copied:.2} ×");
    (worst, copied)
}

/// Groups, their replicas, and the most bytes to copy for each that is missing.
pub(super) const LARGE_LAYOUTS: [(u32, usize, f64); 3] = [(4_096, 3, 1.35), (4_096, 5, 1.2), (2_400, 3, 2.1)];

/// With 1,023 groups most shelves have one replica. Its group must then fit all three of its shelves, which fails for a few.
pub(super) fn add_groups_to_uneven_shelves(seed: u64) {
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
