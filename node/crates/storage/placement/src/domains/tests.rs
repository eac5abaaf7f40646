//! Placement over many topologies.

use proptest::prelude::*;

use super::*;

fn site(node: usize, shelf: usize, labels: Labels) -> ShelfLocation {
    let id = |kind: u8, low: usize| {
        let mut bytes = [kind; 16];
        bytes[8..].copy_from_slice(&u64::try_from(low).unwrap().to_be_bytes());
        bytes
    };
    ShelfLocation {
        node: NodeId(id(1, node)),
        shelf: ShelfId(id(2, node * 1_000 + shelf)),
        labels,
        weight: 1,
        site: None,
    }
}

/// Nodes with the given numbers of shelves.
fn unlabelled_sites(shelves: &[usize]) -> Vec<ShelfLocation> {
    let sites_of_node =
        |(node, count): (usize, &usize)| (0..*count).map(move |shelf| site(node, shelf, Labels::default()));
    shelves.iter().enumerate().flat_map(sites_of_node).collect()
}

fn rack(name: usize) -> Labels {
    Labels {
        rack: Some(format!("r{name}")),
        ..Labels::default()
    }
}

fn place_groups(sites: &[ShelfLocation], groups: u32, replication: usize) -> Vec<GroupPlan> {
    place(sites, groups, replication, &mut ReplicaId(1))
}

fn voters(group: &GroupPlan) -> impl Iterator<Item = ReplicaPlace> {
    group.voters.iter().map(|(_, place)| *place)
}

/// How many replicas each shelf of `sites` has.
fn loads(sites: &[ShelfLocation], plans: &[GroupPlan]) -> Vec<usize> {
    let used_shelves: Vec<ShelfId> = plans
        .iter()
        .flat_map(GroupPlan::assignments)
        .map(|replica| replica.place.shelf)
        .collect();
    sites
        .iter()
        .map(|spot| used_shelves.iter().filter(|shelf| **shelf == spot.shelf).count())
        .collect()
}

proptest! {
    #[test]
    fn replicas_are_spread_and_have_unique_ids(
        shelves in prop::collection::vec(1_usize..5, 1..9),
        racks in prop::collection::vec(0_usize..4, 40),
        groups in 1_u32..40,
    ) {
        let mut spots = unlabelled_sites(&shelves);
        for (spot, name) in spots.iter_mut().zip(&racks) {
            spot.labels = if *name == 0 { Labels::default() } else { rack(*name) };
        }
        let replication = replication_default(spots.len());
        let mut next = ReplicaId(7);
        let plans = place(&spots, groups, replication, &mut next);
        prop_assert_eq!(plans.len(), groups as usize + 1);
        let mut ids = Vec::new();
        for (number, group) in plans.iter().enumerate() {
            prop_assert_eq!(group.group, GroupId(u32::try_from(number).unwrap()));
            let wanted = if number == 0 { system_voters(shelves.len(), spots.len()) } else { replication };
            prop_assert_eq!(voters(group).count(), wanted);
            let on: BTreeSet<ShelfId> = group.assignments().map(|replica| replica.place.shelf).collect();
            prop_assert_eq!(on.len(), group.assignments().count());
            let mut by_node: BTreeMap<NodeId, usize> = BTreeMap::new();
            for voter in voters(group) {
                *by_node.entry(voter.node).or_default() += 1;
                prop_assert!(spots.iter().any(|spot| spot.node == voter.node && spot.shelf == voter.shelf));
            }
            if shelves.len() >= wanted {
                prop_assert_eq!(by_node.len(), wanted);
            } else {
                prop_assert_eq!(by_node.len(), shelves.len());
            }
            ids.extend(group.assignments().map(|replica| replica.replica.0));
        }
        prop_assert_eq!(ids, (7..next.0).collect::<Vec<_>>());
        prop_assert_eq!(place(&spots, groups, replication, &mut ReplicaId(7)), plans);
    }

    #[test]
    fn equal_nodes_carry_equal_loads(nodes in 1_usize..9, each in 1_usize..5, groups in 1_u32..60) {
        let spots = unlabelled_sites(&vec![each; nodes]);
        let plans = place_groups(&spots, groups, replication_default(spots.len()));
        let loads = loads(&spots, &plans);
        let (least, most) = (loads.iter().min().unwrap(), loads.iter().max().unwrap());
        prop_assert!(most - least <= 1, "{:?}", loads);
        let mut firsts: BTreeMap<NodeId, usize> = spots.iter().map(|spot| (spot.node, 0)).collect();
        for group in &plans {
            *firsts.entry(group.voters[0].1.node).or_default() += 1;
        }
        let (least, most) = (firsts.values().min().unwrap(), firsts.values().max().unwrap());
        // The first replica is chosen among only three replicas. Leaders are rebalanced later anyway.
        prop_assert!(most - least <= 2, "{:?}", firsts);
    }

    #[test]
    fn racks_are_not_shared_when_there_are_three(
        nodes in prop::collection::vec(0_usize..4, 0..9)
            .prop_map(|more| [vec![0, 1, 2], more].concat())
            .prop_shuffle(),
        groups in 1_u32..30,
    ) {
        let spots: Vec<ShelfLocation> = nodes.iter().enumerate().map(|(node, name)| site(node, 0, rack(*name))).collect();
        for group in place_groups(&spots, groups, 3).iter().skip(1) {
            let used: BTreeSet<&Option<String>> = voters(group)
                .filter_map(|voter| spots.iter().find(|spot| spot.shelf == voter.shelf))
                .map(|spot| &spot.labels.rack)
                .collect();
            prop_assert_eq!(used.len(), 3);
        }
    }
}

#[test]
fn one_machine_with_three_shelves_has_its_replicas_on_all_of_them() {
    let sites = unlabelled_sites(&[3]);
    for group in place_groups(&sites, 4, 3) {
        assert_eq!(group.assignments().count(), 3);
    }
}

#[test]
fn search_avoids_a_shared_enclosure_that_greedy_choice_would_hit() {
    let enclosure_label = |name: &str| Labels {
        enclosure: Some(name.to_owned()),
        ..Labels::default()
    };
    // Only n1/a, n2/b and n3/c share nothing. A search that starts with n1/b or n2/a misses that.
    let sites = [
        site(1, 0, enclosure_label("b")),
        site(1, 1, enclosure_label("a")),
        site(2, 0, enclosure_label("b")),
        site(3, 0, enclosure_label("c")),
        site(3, 1, enclosure_label("a")),
    ];
    for group in place_groups(&sites, 3, 3).iter().skip(1) {
        let enclosures: BTreeSet<_> = group
            .assignments()
            .filter_map(|replica| sites.iter().find(|spot| spot.shelf == replica.place.shelf))
            .map(|spot| spot.labels.enclosure.clone())
            .collect();
        assert_eq!(enclosures.len(), 3, "{group:?}");
    }
}

#[test]
fn replicas_on_one_node_avoid_a_shared_fast_disk_but_other_nodes_may_use_the_same_path() {
    let fast_disk = |path: &str| Labels {
        fast_disk: Some(path.to_owned()),
        ..Labels::default()
    };
    let sites = Vec::from_iter((0..6).map(|shelf| site(1, shelf, fast_disk(["/a", "/b", "/c"][shelf / 2]))));
    for group in place_groups(&sites, 6, 3) {
        let locations = voters(&group).filter_map(|place| sites.iter().find(|spot| spot.shelf == place.shelf));
        let disks = BTreeSet::from_iter(locations.map(|spot| &spot.labels.fast_disk));
        assert_eq!(disks.len(), 3, "{group:?}");
    }
    let elsewhere = site(2, 0, fast_disk("/a"));
    assert_eq!(SharedDomains::of(&elsewhere, sites.iter()), SharedDomains::default());
}

#[test]
fn the_system_group_votes_on_up_to_five_nodes_and_is_on_all() {
    for (nodes, voter_total, node_total) in [(1, 1, 1), (2, 1, 2), (3, 3, 3), (4, 3, 4), (5, 5, 5), (9, 5, 9)] {
        let plans = place_groups(&unlabelled_sites(&vec![1; nodes]), 1, replication_default(nodes));
        assert_eq!(voters(&plans[0]).count(), voter_total, "{nodes} nodes");
        let used_nodes: BTreeSet<NodeId> = plans[0].assignments().map(|replica| replica.place.node).collect();
        assert_eq!(used_nodes.len(), node_total, "{nodes} nodes");
        assert_eq!(plans[0].assignments().count(), node_total);
    }
    assert_eq!(
        (system_voters(1, 3), system_voters(2, 4), system_voters(1, 2)),
        (3, 3, 1)
    );
}

#[test]
fn additional_replica_is_placed_by_the_bootstrap_rules() {
    let sites = unlabelled_sites(&[2, 2, 2]);
    let shelf = |node: usize, shelf: usize| sites[node * 2 + shelf].shelf;
    let neighbours = [shelf(0, 0), shelf(1, 0)];
    let place = |replica_count: &dyn Fn(ShelfId) -> u64, can_accept: &dyn Fn(&ShelfLocation) -> bool| {
        place_one(&sites, replica_count, &neighbours, None, can_accept)
    };
    // A node without a replica is preferred, and on that node the less loaded shelf.
    assert_eq!(place(&|_| 5, &|_| true), Some(shelf(2, 0)));
    assert_eq!(
        place(&|at| 5 + u64::from(at == shelf(2, 0)), &|_| true),
        Some(shelf(2, 1))
    );
    // A node that already has a replica is acceptable as a fallback. A shelf that already has a replica is not.
    let third_is_down = |spot: &ShelfLocation| spot.node != sites[4].node;
    assert_eq!(place(&|_| 5, &third_is_down), Some(shelf(0, 1)));
    assert_eq!(place(&|_| 5, &|spot| neighbours.contains(&spot.shelf)), None);
    // The lost replica's shelf may still hold bodies, but that does not justify sharing a node.
    let replica_count = |at| 5 + u64::from(at == shelf(2, 1));
    let successor_shelf = |lost| place_one(&sites, replica_count, &neighbours, Some(lost), |_| true);
    assert_eq!(successor_shelf(shelf(2, 1)), Some(shelf(2, 1)));
    assert_eq!(successor_shelf(shelf(0, 1)), Some(shelf(2, 0)));
}
