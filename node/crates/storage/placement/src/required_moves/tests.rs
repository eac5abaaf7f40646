//! Tests of the required moves in clusters of many topologies.

use mail_model::{GroupId, NodeId};
use proptest::prelude::*;

use super::*;
use crate::testing::{World, shelf_id};
use crate::{PlannerInput, ReplicaPlace, ShelfCondition, ShelfUsage, is_complete_group};

#[test]
fn newly_bootstrapped_cluster_needs_no_moves() {
    for nodes in 1..=7 {
        for shelves in 1..=4 {
            let mut world = World::with_shelves(&vec![shelves; nodes]);
            assert_eq!(world.settle(), 0, "{nodes} nodes with {shelves} shelves each");
        }
    }
}

#[test]
fn drained_shelf_is_emptied_and_refilled_after_the_drain() {
    let mut world = World::with_shelves(&[2, 2, 2]);
    let drained = shelf_id(1, 0);
    let share = world.groups_on(drained).len();
    world.uses.insert(drained, ShelfUse::Drained);
    world.settle();
    assert_eq!((world.groups_on(drained).len(), world.shared_nodes()), (0, 0));
    world.uses.insert(drained, ShelfUse::Open);
    world.settle();
    assert!(world.groups_on(drained).len() + 1 >= share && world.shared_nodes() == 0);
}

#[test]
fn unavailable_replicas_move_only_to_equally_safe_shelves() {
    let mut world = World::with_shelves(&[2, 2, 2]);
    // The other shelf of the same node is equally safe. A shelf of another node that already has a replica is less safe.
    world.uses.insert(shelf_id(0, 0), ShelfUse::Away);
    world.settle();
    assert_eq!((world.groups_on(shelf_id(0, 0)).len(), world.shared_nodes()), (0, 0));
    let remaining_groups = world.groups_on(shelf_id(0, 1));
    world.uses.insert(shelf_id(0, 1), ShelfUse::Away);
    assert_eq!((world.settle(), world.groups_on(shelf_id(0, 1))), (0, remaining_groups));
    // A fourth node can take all the replicas.
    let mut world = World::with_shelves(&[1, 1, 1, 1]);
    world.uses.insert(shelf_id(0, 0), ShelfUse::Away);
    world.settle();
    let system = BTreeSet::from([GroupId::SYSTEM]);
    assert!(world.groups_on(shelf_id(0, 0)).is_subset(&system) && world.shared_nodes() == 0);
}

#[test]
fn a_shelf_that_fills_up_loses_one_replica_at_a_time() {
    let mut world = World::with_shelves(&[2, 2, 2]);
    world.uses.insert(shelf_id(0, 0), ShelfUse::Filling);
    let plan = world.required_moves();
    assert_eq!((plan.moves.len(), plan.unplaceable.len()), (1, 0));
    let first_move = plan.moves[0];
    assert_eq!(
        (first_move.reason, first_move.to),
        (MoveReason::Filling, shelf_id(0, 1))
    );
    // The move is in progress.
    world.groups.get_mut(&first_move.from.group).unwrap().push(Assignment {
        replica: ReplicaId(999),
        succeeds: Some(first_move.from.replica),
        stage: Stage::Joining,
        ..first_move.from
    });
    assert_eq!(world.required_moves(), Plan::default());
}

#[test]
fn lost_replica_returns_to_its_shelf_even_if_that_is_nearly_full_and_has_more_replicas() {
    let mut world = World::with_shelves(&[2, 2, 2]);
    let (full, sibling) = (shelf_id(0, 0), shelf_id(0, 1));
    world.uses.insert(sibling, ShelfUse::Drained);
    world.settle();
    world.uses.insert(sibling, ShelfUse::Open);
    let rows = world.groups.get_mut(&GroupId(1)).unwrap();
    rows.iter_mut().find(|row| row.place.shelf == full).unwrap().retired = true;
    for shelf_use in [ShelfUse::Open, ShelfUse::NearlyFull] {
        world.uses.insert(full, shelf_use);
        let moves = world.required_moves().moves;
        assert_eq!(Vec::from_iter(moves.iter().map(|next| next.to)), [full]);
    }
    // A nearly full shelf takes no lost replica of another shelf.
    world
        .uses
        .extend([(full, ShelfUse::Closed), (sibling, ShelfUse::NearlyFull)]);
    assert!(world.required_moves().moves.iter().all(|next| next.to != sibling));
}

#[test]
fn no_move_fills_its_target_and_the_forecast_says_what_is_lacking() {
    let mut world = World::with_shelves(&[2, 2, 2]);
    let (away, sibling) = (shelf_id(0, 0), shelf_id(0, 1));
    let usage = &mut world.capacity.usage;
    for group in world.groups.keys().filter(|group| **group != GroupId::SYSTEM) {
        usage.groups.entry(*group).or_default().bytes = 100;
    }
    let mail_bytes = world.capacity.mail_bytes_by_shelf(&world.sites, &world.groups);
    // With its overfill of 40, each shelf has room for one more group, but not for two.
    let shelf_usage = |bytes: u64| ShelfUsage {
        size_bytes: 1_000,
        used_bytes: 850,
        mail_bytes_max: bytes + 100,
        ..ShelfUsage::default()
    };
    world.capacity.usage.shelves = mail_bytes
        .iter()
        .map(|(shelf, bytes)| (*shelf, shelf_usage(*bytes)))
        .collect();
    world.uses.insert(away, ShelfUse::Away);
    world.settle();
    let settled_bytes = world.capacity.mail_bytes_by_shelf(&world.sites, &world.groups);
    assert_eq!(settled_bytes[&sibling], mail_bytes[&sibling] + 100);

    let condition = |shelf| ShelfCondition {
        is_unavailable: shelf == away,
        ..ShelfCondition::default()
    };
    let input = PlannerInput {
        sites: &world.sites,
        groups: &world.groups,
        shelves: mail_bytes.keys().map(|shelf| (*shelf, condition(*shelf))).collect(),
        capacity: &world.capacity,
    };
    let expected = (world.groups_on(away), settled_bytes[&away] - 40);
    assert_eq!(input.groups_without_space(&BTreeSet::new()), expected);
}

#[test]
fn empty_shelf_takes_a_group_that_fits_only_compressed_and_keeps_it_while_it_fills() {
    let mut world = World::with_shelves(&[2, 2, 2]);
    let lost = &mut world.groups.get_mut(&GroupId(1)).unwrap()[0];
    lost.retired = true;
    let lost = *lost;
    let is_sibling = |spot: &&ShelfLocation| spot.node == lost.place.node && spot.shelf != lost.place.shelf;
    let empty = world.sites.iter().find(is_sibling).unwrap().shelf;
    world.uses.insert(lost.place.shelf, ShelfUse::Closed);
    world.capacity.usage.groups.entry(GroupId(1)).or_default().bytes = 1_200;
    let usage = |used_bytes| ShelfUsage {
        size_bytes: 1_000,
        used_bytes,
        mail_bytes_max: 850 - used_bytes,
        ..ShelfUsage::default()
    };
    let shelves = world
        .sites
        .iter()
        .map(|spot| (spot.shelf, usage(if spot.shelf == empty { 0 } else { 800 })));
    world.capacity.usage.shelves = shelves.collect();
    assert_eq!(world.required_moves().moves[0].to, empty);

    let successor = Assignment {
        replica: ReplicaId(999),
        place: ReplicaPlace {
            shelf: empty,
            ..lost.place
        },
        retired: false,
        succeeds: Some(lost.replica),
        stage: Stage::Joining,
        ..lost
    };
    world.groups.get_mut(&GroupId(1)).unwrap().push(successor);
    world.capacity.usage.shelves.insert(empty, usage(700));
    assert_eq!(world.view().replanned_target(&successor, ShelfUse::Open), Some(empty));
}

#[test]
fn successor_on_a_full_shelf_is_replanned_if_a_better_shelf_exists() {
    let mut world = World::with_shelves(&[2, 2, 2]);
    let lost = &mut world.groups.get_mut(&GroupId(1)).unwrap()[0];
    lost.retired = true;
    let lost = *lost;
    let on_node = |shelf| {
        world
            .sites
            .iter()
            .find(|spot| spot.shelf == shelf)
            .map(|spot| spot.node)
    };
    let is_sibling =
        |spot: &&ShelfLocation| Some(spot.node) == on_node(lost.place.shelf) && spot.shelf != lost.place.shelf;
    let full_shelf = world.sites.iter().find(is_sibling).expect("each node has two").shelf;
    let successor = Assignment {
        replica: ReplicaId(999),
        place: ReplicaPlace {
            shelf: full_shelf,
            ..lost.place
        },
        retired: false,
        succeeds: Some(lost.replica),
        stage: Stage::Joining,
        ..lost
    };
    world.groups.get_mut(&GroupId(1)).unwrap().push(successor);
    world.uses.insert(full_shelf, ShelfUse::Filling);
    let target = |world: &World| world.view().replanned_target(&successor, ShelfUse::WasFilling);
    assert_eq!(target(&world), Some(lost.place.shelf));
    // The successor would be placed on the same shelf and fill it again.
    world.uses.insert(lost.place.shelf, ShelfUse::Closed);
    assert_eq!(target(&world), Some(full_shelf));
}

#[test]
fn recently_full_shelf_accepts_only_required_moves() {
    let mut world = World::with_shelves(&[2, 2, 2]);
    let (was_filling, sibling_shelf) = (shelf_id(0, 0), shelf_id(0, 1));
    world.uses.insert(was_filling, ShelfUse::Drained);
    world.settle();
    world.uses.insert(was_filling, ShelfUse::WasFilling);
    for shelf_use in [ShelfUse::Open, ShelfUse::Filling] {
        world.uses.insert(sibling_shelf, shelf_use);
        world.settle();
        assert!(world.groups_on(was_filling).is_empty(), "{shelf_use:?}");
    }
    // The shelf's node no longer has another usable shelf.
    world.uses.insert(sibling_shelf, ShelfUse::Drained);
    world.settle();
    assert_eq!((world.groups_on(sibling_shelf).len(), world.shared_nodes()), (0, 0));
    assert!(!world.groups_on(was_filling).is_empty());
}

#[test]
fn lost_replica_prefers_a_node_on_probation_to_sharing_a_node() {
    let mut world = World::with_shelves(&[2, 2, 2]);
    let lost = |row: &&mut Assignment| row.place.shelf == shelf_id(0, 0);
    let rows = world.groups.values_mut().flatten();
    rows.filter(lost).for_each(|row| row.retired = true);
    for shelf in [0, 1] {
        world.uses.insert(shelf_id(0, shelf), ShelfUse::OnProbation);
    }
    let moves = world.required_moves().moves;
    assert!(!moves.is_empty() && moves.iter().all(|found| found.to == shelf_id(0, 0)));
    world.settle();
    assert_eq!(world.shared_nodes(), 0);
}

#[test]
fn a_lost_replica_waits_for_its_own_shelf_and_no_longer() {
    let mut world = World::with_shelves(&[1, 1, 1, 1]);
    let lost = &mut world.groups.get_mut(&GroupId(1)).unwrap()[0];
    lost.retired = true;
    let lost = *lost;
    let just_lost = BTreeSet::from([lost.replica]);
    world.uses.insert(lost.place.shelf, ShelfUse::Closed);
    assert_eq!(world.view().required_moves(&just_lost), Plan::default());
    assert_ne!(world.required_moves().moves[0].to, lost.place.shelf);
    world.uses.insert(lost.place.shelf, ShelfUse::OnProbation);
    assert_eq!(world.view().required_moves(&just_lost).moves[0].to, lost.place.shelf);
}

#[test]
fn lost_replicas_share_a_node_as_last_resort_and_moves_are_throttled() {
    let mut world = World::with_shelves(&[2, 2, 2]);
    let lost = |row: &&mut Assignment| row.place.node == NodeId([0; 16]);
    let rows = world.groups.values_mut().flatten();
    rows.filter(lost).for_each(|row| row.retired = true);
    for shelf in [0, 1] {
        world.uses.insert(shelf_id(0, shelf), ShelfUse::Closed);
    }
    let moves = world.required_moves().moves;
    assert_eq!(moves.len(), 4 * INCOMING_PER_SHELF_MAX);
    world.settle();
    assert!(world.groups.iter().all(|(group, rows)| is_complete_group(rows, *group)));
    // Once the node is back, it gets its share of replicas.
    for shelf in [0, 1] {
        world.uses.insert(shelf_id(0, shelf), ShelfUse::Open);
    }
    world.settle();
    assert_eq!(world.shared_nodes(), 0);
    let mut small_world = World::with_shelves(&[1, 1, 1]);
    let lost = &mut small_world.groups.get_mut(&GroupId(1)).unwrap()[0];
    lost.retired = true;
    let lost = *lost;
    small_world.uses.insert(lost.place.shelf, ShelfUse::Closed);
    assert_eq!(small_world.required_moves().unplaceable, [lost]);
}

#[test]
fn a_drain_waits_for_a_shelf_that_is_as_safe_unless_risk_is_accepted() {
    let mut world = World::with_shelves(&[2, 2, 2]);
    let (drained, sibling_shelf) = (shelf_id(2, 0), shelf_id(2, 1));
    let share = world.groups_on(drained).len();
    world
        .uses
        .extend([(drained, ShelfUse::Drained), (sibling_shelf, ShelfUse::Closed)]);
    let plan = world.required_moves();
    assert_eq!((plan.moves.len(), plan.unplaceable.len()), (0, share));
    world.uses.insert(drained, ShelfUse::DrainedAtAnyRisk);
    world.settle();
    assert_eq!((world.groups_on(drained).len(), world.shared_nodes()), (0, share));
    // The node is available again. Its groups are made safe at once, before another drain continues.
    world
        .uses
        .extend([(sibling_shelf, ShelfUse::Open), (shelf_id(0, 0), ShelfUse::Drained)]);
    let moves = world.required_moves().moves;
    let first = moves[..INCOMING_PER_SHELF_MAX]
        .iter()
        .map(|found| (found.reason, found.to));
    assert_eq!(
        Vec::from_iter(first),
        [(MoveReason::Crowded, sibling_shelf); INCOMING_PER_SHELF_MAX]
    );
    world.settle();
    assert_eq!(world.shared_nodes(), 0);
}

#[test]
fn system_group_voter_may_move_to_a_node_with_a_learner() {
    let mut world = World::with_shelves(&[2, 2, 2, 2]);
    world
        .uses
        .extend([0, 1].map(|shelf| (shelf_id(0, shelf), ShelfUse::Drained)));
    world.settle();
    let voters = world.groups[&GroupId::SYSTEM]
        .iter()
        .filter(|row| row.votes && !row.retired);
    let nodes = BTreeSet::from_iter(voters.map(|row| row.place.node.0[0]));
    assert_eq!(nodes, [1, 2, 3].into());
}

proptest! {
    /// Whatever happens to shelves, moves terminate, every group keeps its replica count, and no two voters share a node.
    #[test]
    fn moves_terminate_and_keep_groups_safe(
        shelves in prop::collection::vec(1_u8..4, 3..7),
        changes in prop::collection::vec((0_usize..99, 0_usize..6), 0..12),
    ) {
        let mut world = World::with_shelves(&shelves);
        let members = world.rows().count();
        for (which, how) in changes {
            let shelf = world.sites[which % world.sites.len()].shelf;
            let how = [ShelfUse::Open, ShelfUse::WasFilling, ShelfUse::Closed, ShelfUse::Filling, ShelfUse::Away, ShelfUse::Drained][how];
            world.uses.insert(shelf, how);
            world.settle();
            prop_assert_eq!(world.rows().filter(|row| !row.retired).count(), members);
            let voters = Vec::from_iter(world.rows().filter(|row| row.votes && !row.retired));
            let apart = BTreeSet::from_iter(voters.iter().map(|row| (row.group, row.place.node)));
            prop_assert_eq!(apart.len(), voters.len());
        }
    }
}
