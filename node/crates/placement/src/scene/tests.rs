//! Tests of the required moves in clusters of many topologies.

use mail_model::{GroupId, NodeId};
use proptest::prelude::*;

use super::*;
use crate::testing::{World, shelf_id};
use crate::{ReplicaPlace, is_whole};

#[test]
fn a_cluster_stays_as_it_was_founded() {
    for nodes in 1..=7 {
        for shelves in 1..=4 {
            let mut world = World::of(&vec![shelves; nodes]);
            assert_eq!(world.settle(), 0, "{nodes} nodes with {shelves} shelves each");
        }
    }
}

#[test]
fn a_drained_shelf_gets_empty_and_its_share_again_afterwards() {
    let mut world = World::of(&[2, 2, 2]);
    let drained = shelf_id(1, 0);
    let share = world.on(drained).len();
    world.uses.insert(drained, Use::Drained);
    world.settle();
    assert_eq!((world.on(drained).len(), world.shared_nodes()), (0, 0));
    world.uses.insert(drained, Use::Open);
    world.settle();
    assert!(world.on(drained).len() + 1 >= share && world.shared_nodes() == 0);
}

#[test]
fn what_is_away_moves_only_to_where_it_is_as_safe() {
    let mut world = World::of(&[2, 2, 2]);
    // The other shelf of the same node is equally safe. Another node that has a replica is not.
    world.uses.insert(shelf_id(0, 0), Use::Away);
    world.settle();
    assert_eq!((world.on(shelf_id(0, 0)).len(), world.shared_nodes()), (0, 0));
    let left = world.on(shelf_id(0, 1));
    world.uses.insert(shelf_id(0, 1), Use::Away);
    assert_eq!((world.settle(), world.on(shelf_id(0, 1))), (0, left));
    // A fourth node can take all.
    let mut world = World::of(&[1, 1, 1, 1]);
    world.uses.insert(shelf_id(0, 0), Use::Away);
    world.settle();
    let system = BTreeSet::from([GroupId::SYSTEM]);
    assert!(world.on(shelf_id(0, 0)).is_subset(&system) && world.shared_nodes() == 0);
}

#[test]
fn a_shelf_that_fills_up_loses_one_replica_at_a_time() {
    let mut world = World::of(&[2, 2, 2]);
    world.uses.insert(shelf_id(0, 0), Use::Filling);
    let plan = world.needed();
    assert_eq!((plan.moves.len(), plan.homeless.len()), (1, 0));
    let found = plan.moves[0];
    assert_eq!((found.why, found.to), (Why::Filling, shelf_id(0, 1)));
    // The move is in progress.
    world.groups.get_mut(&found.from.group).unwrap().push(Assignment {
        replica: ReplicaId(999),
        succeeds: Some(found.from.replica),
        stage: Stage::Joining,
        ..found.from
    });
    assert_eq!(world.needed(), Plan::default());
}

#[test]
fn a_copy_that_its_shelf_has_no_room_for_goes_elsewhere_if_there_is_a_better_place() {
    let mut world = World::of(&[2, 2, 2]);
    let lost = &mut world.groups.get_mut(&GroupId(1)).unwrap()[0];
    lost.retired = true;
    let lost = *lost;
    let on_node = |shelf| {
        world
            .spots
            .iter()
            .find(|spot| spot.shelf == shelf)
            .map(|spot| spot.node)
    };
    let beside = |spot: &&ShelfSite| Some(spot.node) == on_node(lost.place.shelf) && spot.shelf != lost.place.shelf;
    let full = world.spots.iter().find(beside).expect("each node has two").shelf;
    let arriving = Assignment {
        replica: ReplicaId(999),
        place: ReplicaPlace {
            shelf: full,
            ..lost.place
        },
        retired: false,
        succeeds: Some(lost.replica),
        stage: Stage::Joining,
        ..lost
    };
    world.groups.get_mut(&GroupId(1)).unwrap().push(arriving);
    world.uses.insert(full, Use::Filling);
    assert!(world.scene().would_go_elsewhere(&arriving));
    // The successor would be placed on the same shelf and fill it again.
    world.uses.insert(lost.place.shelf, Use::Closed);
    assert!(!world.scene().would_go_elsewhere(&arriving));
}

#[test]
fn a_shelf_that_was_filling_takes_only_what_has_to_go_somewhere() {
    let mut world = World::of(&[2, 2, 2]);
    let (was_filling, beside) = (shelf_id(0, 0), shelf_id(0, 1));
    world.uses.insert(was_filling, Use::Drained);
    world.settle();
    world.uses.insert(was_filling, Use::WasFilling);
    for how in [Use::Open, Use::Filling] {
        world.uses.insert(beside, how);
        world.settle();
        assert!(world.on(was_filling).is_empty(), "{how:?}");
    }
    // Its node has no other shelf any more.
    world.uses.insert(beside, Use::Drained);
    world.settle();
    assert_eq!((world.on(beside).len(), world.shared_nodes()), (0, 0));
    assert!(!world.on(was_filling).is_empty());
}

#[test]
fn what_is_lost_comes_back_to_a_node_on_probation_rather_than_beside_another_copy() {
    let mut world = World::of(&[2, 2, 2]);
    let lost = |row: &&mut Assignment| row.place.shelf == shelf_id(0, 0);
    let rows = world.groups.values_mut().flatten();
    rows.filter(lost).for_each(|row| row.retired = true);
    for shelf in [0, 1] {
        world.uses.insert(shelf_id(0, shelf), Use::OnProbation);
    }
    let moves = world.needed().moves;
    assert!(!moves.is_empty() && moves.iter().all(|found| found.to == shelf_id(0, 0)));
    world.settle();
    assert_eq!(world.shared_nodes(), 0);
}

#[test]
fn a_lost_replica_waits_for_its_own_shelf_and_no_longer() {
    let mut world = World::of(&[1, 1, 1, 1]);
    let lost = &mut world.groups.get_mut(&GroupId(1)).unwrap()[0];
    lost.retired = true;
    let lost = *lost;
    let just_lost = BTreeSet::from([lost.replica]);
    world.uses.insert(lost.place.shelf, Use::Closed);
    assert_eq!(world.scene().needed(&just_lost), Plan::default());
    assert_ne!(world.needed().moves[0].to, lost.place.shelf);
    world.uses.insert(lost.place.shelf, Use::OnProbation);
    assert_eq!(world.scene().needed(&just_lost).moves[0].to, lost.place.shelf);
}

#[test]
fn a_lost_replica_goes_where_nothing_else_is_left_too_and_not_all_at_once() {
    let mut world = World::of(&[2, 2, 2]);
    let lost = |row: &&mut Assignment| row.place.node == NodeId([0; 16]);
    let rows = world.groups.values_mut().flatten();
    rows.filter(lost).for_each(|row| row.retired = true);
    for shelf in [0, 1] {
        world.uses.insert(shelf_id(0, shelf), Use::Closed);
    }
    let moves = world.needed().moves;
    assert_eq!(moves.len(), 4 * ARRIVING_PER_SHELF_MAX);
    world.settle();
    assert!(world.groups.iter().all(|(group, rows)| is_whole(rows, *group)));
    // Once the node is back, it gets its share of replicas.
    for shelf in [0, 1] {
        world.uses.insert(shelf_id(0, shelf), Use::Open);
    }
    world.settle();
    assert_eq!(world.shared_nodes(), 0);
    let mut alone = World::of(&[1, 1, 1]);
    let lost = &mut alone.groups.get_mut(&GroupId(1)).unwrap()[0];
    lost.retired = true;
    let lost = *lost;
    alone.uses.insert(lost.place.shelf, Use::Closed);
    assert_eq!(alone.needed().homeless, [lost]);
}

#[test]
fn a_drain_waits_for_a_shelf_that_is_as_safe_unless_risk_is_accepted() {
    let mut world = World::of(&[2, 2, 2]);
    let (drained, beside) = (shelf_id(2, 0), shelf_id(2, 1));
    let share = world.on(drained).len();
    world.uses.extend([(drained, Use::Drained), (beside, Use::Closed)]);
    let plan = world.needed();
    assert_eq!((plan.moves.len(), plan.homeless.len()), (0, share));
    world.uses.insert(drained, Use::DrainedAtAnyRisk);
    world.settle();
    assert_eq!((world.on(drained).len(), world.shared_nodes()), (0, share));
    // The node is back. Its groups become safe again at once, and before another drain goes on.
    world.uses.extend([(beside, Use::Open), (shelf_id(0, 0), Use::Drained)]);
    let moves = world.needed().moves;
    let first = moves[..ARRIVING_PER_SHELF_MAX]
        .iter()
        .map(|found| (found.why, found.to));
    assert_eq!(Vec::from_iter(first), [(Why::Crowded, beside); ARRIVING_PER_SHELF_MAX]);
    world.settle();
    assert_eq!(world.shared_nodes(), 0);
}

#[test]
fn a_voter_of_the_system_group_may_move_beside_a_learner() {
    let mut world = World::of(&[2, 2, 2, 2]);
    world
        .uses
        .extend([0, 1].map(|shelf| (shelf_id(0, shelf), Use::Drained)));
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
    fn replicas_come_to_rest(
        shelves in prop::collection::vec(1_u8..4, 3..7),
        changes in prop::collection::vec((0_usize..99, 0_usize..6), 0..12),
    ) {
        let mut world = World::of(&shelves);
        let members = world.rows().count();
        for (which, how) in changes {
            let shelf = world.spots[which % world.spots.len()].shelf;
            let how = [Use::Open, Use::WasFilling, Use::Closed, Use::Filling, Use::Away, Use::Drained][how];
            world.uses.insert(shelf, how);
            world.settle();
            prop_assert_eq!(world.rows().filter(|row| !row.retired).count(), members);
            let voters = Vec::from_iter(world.rows().filter(|row| row.votes && !row.retired));
            let apart = BTreeSet::from_iter(voters.iter().map(|row| (row.group, row.place.node)));
            prop_assert_eq!(apart.len(), voters.len());
        }
    }
}
