//! Groups that are bound to a class of shelves.

use std::collections::BTreeSet;

use mail_model::{GroupId, ShelfId};
use placement::{Drain, MoveReason, Pace, RebalanceCommand};

use super::cluster::{Cluster, id};
use super::sizes::GIB;

impl Cluster {
    /// Gives these shelves and groups one class.
    pub(super) fn set_classes(
        &mut self,
        shelves: impl IntoIterator<Item = usize>,
        groups: impl IntoIterator<Item = u32>,
    ) {
        let class = || "fast".to_owned();
        self.capacity.shelf_classes = shelves.into_iter().map(|shelf| (ShelfId(id(shelf)), class())).collect();
        self.capacity.group_classes = groups.into_iter().map(|group| (GroupId(group), class())).collect();
    }

    fn replicas_in_class(&self, group: u32) -> usize {
        let rows = self.groups[&GroupId(group)].iter();
        (rows.filter(|row| !row.retired && self.capacity.allows(row.group, row.place.shelf))).count()
    }

    fn groups_outside_class(&self) -> Vec<u32> {
        let groups = self.planner_input().groups_outside_class(&BTreeSet::new());
        groups.into_iter().map(|group| group.0).collect()
    }

    /// Runs the planner until nothing moves.
    fn settle(&mut self) {
        for _ in 0..1_000 {
            self.apply_rebalance_command(RebalanceCommand::Start(Some(Pace::Fast)));
            let moves = self.run_new_planner();
            if moves.is_empty() {
                return;
            }
            moves.iter().for_each(|found| self.complete_move(found.from.group));
        }
        panic!("replicas move without end");
    }
}

#[test]
fn bound_groups_move_into_their_class_and_balancing_leaves_them_there() {
    for group_bytes in [0, GIB] {
        let mut cluster = Cluster::with_new_node();
        cluster.measure_shelves(&[100 * GIB]);
        cluster.set_group_bytes(|_| group_bytes);
        cluster.set_classes([0, 2, 4], 1..=24);
        assert_eq!(cluster.groups_outside_class(), [0; 0]);
        cluster.settle();
        assert!((1..=24).all(|group| cluster.replicas_in_class(group) == 3));
    }
}

#[test]
fn class_moves_wait_while_the_cluster_is_degraded() {
    let mut cluster = Cluster::with_new_node();
    cluster.set_classes([6], [1]);
    cluster.shelf(0).is_unavailable = true;
    assert_eq!(cluster.run_new_planner(), []);
    cluster.shelf(0).is_unavailable = false;
    let moves = cluster.run_new_planner().into_iter();
    assert_eq!(Vec::from_iter(moves.map(|found| found.reason)), [MoveReason::Class]);
}

#[test]
fn safety_comes_before_class() {
    let mut cluster = Cluster::with_new_node();
    // Four shelves, but on two nodes.
    cluster.set_classes([0, 1, 6, 7], [1, 2]);
    cluster.settle();
    assert_eq!([1, 2].map(|group| cluster.replicas_in_class(group)), [2, 2]);
    assert_eq!(cluster.groups_outside_class(), [1, 2]);
}

#[test]
fn space_comes_before_class() {
    let mut cluster = Cluster::with_new_node();
    cluster.measure_shelves(&[100 * GIB, 1_000 * GIB]);
    cluster.set_group_bytes(|group| if group.0 <= 2 { 50 * GIB } else { 0 });
    cluster.set_classes([6], [1, 2]);
    cluster.settle();
    assert_eq!(cluster.replicas_in_class(1) + cluster.replicas_in_class(2), 1);
    assert_eq!(cluster.groups_outside_class(), [1, 2]);
}

#[test]
fn a_drained_replica_stays_in_its_class_if_that_is_as_safe() {
    let mut cluster = Cluster::with_new_node();
    cluster.set_classes([0, 2, 4], [1]);
    cluster.settle();
    for target in [1, 6, 7] {
        let mut cluster = cluster.clone();
        cluster.set_classes([0, 2, 3, 4, target], [1]);
        cluster.shelf(0).drain = Some(Drain::Safely);
        let moves = cluster.forecast().moves.into_iter();
        let targets = Vec::from_iter(moves.filter(|found| found.from.group.0 == 1).map(|found| found.to));
        assert_eq!(targets, [ShelfId(id(target))]);
    }
}
