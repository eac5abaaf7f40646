//! Tests the planner and the steps together, with groups that apply each change immediately.

mod sites;

use std::time::Duration;

use mail_model::{ReplicaId, ShelfId};

use super::*;
use crate::limits::{INCOMING_PER_SHELF_MAX, INCOMING_STALL_TIMEOUT, LOSS_WINDOW_MS};
use crate::testing::{World, shelf_id, unavailable};
use crate::{Drain, LocalStep, ShelfCondition, SiteRoles, Stage, StoredReplica, local_steps, may_retire};

const MAIL: GroupId = GroupId(1);

struct Cluster {
    world: World,
    seats: Seats,
    roles: SiteRoles,
    planner: SeatPlanner,
    odd: Vec<(ShelfId, ShelfCondition)>,
    next_replica: ReplicaId,
    next_group: GroupId,
    number: u64,
    now_ms: u64,
}

impl Cluster {
    fn of(world: World) -> Self {
        Self {
            world,
            seats: Seats::default(),
            roles: SiteRoles::default(),
            planner: SeatPlanner::default(),
            odd: Vec::new(),
            next_replica: ReplicaId(1_000),
            next_group: GroupId(17),
            number: 0,
            now_ms: 0,
        }
    }

    /// A cluster whose groups all have `voters` voters.
    fn with_shelves(shelves: &[u8], voters: usize) -> Self {
        let mut cluster = Self::of(World::with_shelves(shelves));
        cluster.set_goal(voters).settle();
        cluster
    }

    fn set_goal(&mut self, voters: usize) -> &mut Self {
        (self.seats.goal.replicas, self.seats.goal.directory) = (Some(voters), Some(voters));
        self
    }

    fn rows(&mut self, group: GroupId) -> &mut Vec<Assignment> {
        self.world.groups.get_mut(&group).unwrap()
    }

    fn apply_step(&mut self, group: GroupId, step: &SeatStep) -> Result<(), &'static str> {
        self.number += 1;
        self.next_group = self.next_group.max(GroupId(group.0 + 1));
        let active: ActiveSite = self
            .world
            .sites
            .iter()
            .map(|shelf| (shelf.node, shelf.role()))
            .collect();
        let active = active.with_roles(&self.roles);
        let mut seating = Seating {
            active: &active,
            group,
            rows: self.world.groups.entry(group).or_default(),
            seats: &mut self.seats,
            next_replica: &mut self.next_replica,
            number: self.number,
        };
        let outcome = seating.apply(step);
        self.world.groups.retain(|_, rows| !rows.is_empty());
        outcome
    }

    /// Makes one plan and applies its steps.
    fn plan(&mut self) -> Vec<(GroupId, SeatStep)> {
        self.planner.set_site_roles(&self.roles);
        let (situation, now) = (self.world.planner_input(&self.odd), Duration::from_millis(self.now_ms));
        let steps = self
            .planner
            .plan(&situation, &self.seats, self.next_group, now, self.now_ms);
        for (group, step) in &steps {
            assert_eq!(self.apply_step(*group, step), Ok(()), "{step:?}");
        }
        steps
    }

    /// Simulates the group leaders.
    fn run_leaders(&mut self) {
        for (group, rows) in self.world.groups.clone() {
            if let Some(WantedVotes { change, .. }) = wanted_votes(&rows, group) {
                let voters = rows.iter().filter(|row| {
                    if change.is_cancelled {
                        row.votes
                    } else {
                        row.will_vote()
                    }
                });
                let end = SeatStep::End(change.number, voters.map(|row| row.replica).collect());
                self.apply_step(group, &end).unwrap();
            }
            self.rows(group).iter_mut().for_each(|row| row.stage = Stage::Member);
            assert_eq!(voter_count(self.rows(group), group) % 2, 1);
        }
    }

    fn settle(&mut self) {
        for _ in 0..100 {
            self.run_leaders();
            if self.plan().is_empty() {
                return;
            }
        }
        panic!("seats change without end");
    }

    /// The number of voters and the number of rows of a group.
    fn size(&mut self, group: GroupId) -> (usize, usize) {
        (voter_count(self.rows(group), group), self.rows(group).len())
    }

    /// A cluster in which [`MAIL`] has one voter and two marked learners, in this order.
    fn with_marked_learners() -> (Self, Vec<Assignment>, u64) {
        let mut cluster = Self::with_shelves(&[1, 1, 1], 1);
        cluster.set_goal(3).plan();
        cluster.run_leaders();
        cluster.plan();
        let rows = cluster.rows(MAIL).clone();
        let number = rows[2].vote_change.unwrap().number;
        (cluster, rows, number)
    }
}

#[test]
fn groups_grow_and_shrink_evenly_and_each_node_keeps_the_directory() {
    let mut cluster = Cluster::with_shelves(&[2; 5], 3);
    for voters in [1, 3, 5, 3, 1, 5, 1] {
        cluster.set_goal(voters).settle();
        assert!((1..=16).all(|group| cluster.size(GroupId(group)) == (voters, voters)));
        assert_eq!(
            (cluster.size(GroupId::SYSTEM), cluster.world.shared_nodes()),
            ((voters, 5), 0)
        );
        let loads = Vec::from_iter(
            cluster
                .world
                .sites
                .iter()
                .map(|spot| cluster.world.groups_on(spot.shelf).len()),
        );
        assert!(
            loads.iter().max().unwrap() - loads.iter().min().unwrap() <= 2,
            "{loads:?}"
        );
    }
}

#[test]
fn incoming_replicas_are_limited_and_dropped_if_the_goal_changes() {
    let mut cluster = Cluster::with_shelves(&[1, 1, 1], 1);
    cluster.set_goal(3).plan();
    cluster.plan();
    let incoming_on = |node| {
        let on_shelf = cluster.world.rows().filter(|row| row.place.shelf == shelf_id(node, 0));
        on_shelf.filter(|row| row.is_on_new_seat()).count()
    };
    assert_eq!((0..3).map(incoming_on).max(), Some(INCOMING_PER_SHELF_MAX));
    cluster.set_goal(1).plan();
    cluster.run_leaders();
    assert_eq!(
        [MAIL, GroupId::SYSTEM].map(|group| cluster.size(group)),
        [(1, 1), (1, 3)]
    );
}

#[test]
fn growth_waits_for_a_node_that_is_away() {
    let mut cluster = Cluster::with_shelves(&[2, 2, 1], 1);
    cluster.odd = vec![(shelf_id(2, 0), unavailable())];
    cluster.seats.goal.groups = Some(17);
    cluster.set_goal(3).settle();
    assert!((0..=16).all(|group| cluster.size(GroupId(group)).0 == 1));
    assert_eq!((cluster.world.shared_nodes(), cluster.next_group), (0, GroupId(17)));
}

#[test]
fn dead_replicas_lose_their_seats_first() {
    let mut cluster = Cluster::with_shelves(&[1; 5], 5);
    cluster.odd = vec![(shelf_id(0, 0), unavailable()), (shelf_id(3, 0), unavailable())];
    cluster.set_goal(3).settle();
    let mut voters = cluster.world.rows().filter(|row| row.votes);
    assert!(voters.all(|row| cluster.odd.iter().all(|(shelf, _)| row.place.shelf != *shelf)));
}

#[test]
fn directory_has_one_seat_per_remaining_node() {
    let drained = ShelfCondition {
        drain: Some(Drain::Safely),
        ..ShelfCondition::default()
    };
    for node in 0..4 {
        let mut cluster = Cluster::with_shelves(&[1; 4], 3);
        cluster.seats = Seats::default();
        // If this node holds a voter, the learner is dropped to make space for that voter's successor.
        cluster.odd = vec![(shelf_id(node, 0), drained)];
        let forecast = cluster.world.planner_input(&cluster.odd).without_surplus_learners();
        cluster.settle();
        assert_eq!(forecast, cluster.world.groups);
        assert_eq!(cluster.size(GroupId::SYSTEM), (3, 3));
        cluster.odd.clear();
        cluster.settle();
        assert_eq!(cluster.size(GroupId::SYSTEM), (3, 4));
    }
}

#[test]
fn marked_replicas_count_as_voters_and_as_learners() {
    let (mut cluster, rows, _) = Cluster::with_marked_learners();
    let may_lose = |lost: &[usize]| may_retire(&rows, &lost.iter().map(|index| rows[*index].replica).collect()).is_ok();
    assert_eq!(
        [may_lose(&[0]), may_lose(&[1]), may_lose(&[1, 2])],
        [false, true, false]
    );
    assert_eq!(
        cluster.apply_step(MAIL, &SeatStep::Drop(rows[1].replica)),
        Err("its voters are changing")
    );
}

#[test]
fn vote_change_ends_without_effect_only_after_cancellation() {
    for voters in [1, 3] {
        let (mut cluster, rows, number) = Cluster::with_marked_learners();
        let end = |number, voters| SeatStep::End(number, rows.iter().take(voters).map(|row| row.replica).collect());
        assert_eq!(
            cluster.apply_step(MAIL, &end(number, 1)),
            Err("a leader may still begin that change")
        );
        assert_eq!(
            cluster.apply_step(MAIL, &end(number - 1, 3)),
            Err("that change is over")
        );
        cluster.rows(MAIL)[2].retired = true;
        assert!(cluster.plan().contains(&(MAIL, SeatStep::CallOff(number))));
        cluster.apply_step(MAIL, &end(number, voters)).unwrap();
        assert_eq!(cluster.size(MAIL).0, voters);
    }
}

#[test]
fn stale_planner_cannot_drop_a_voter_or_the_last_replica() {
    let mut cluster = Cluster::with_shelves(&[1, 1, 1], 3);
    let pair = [1, 2].map(|index| cluster.rows(MAIL)[index].replica);
    assert_eq!(
        cluster.apply_step(MAIL, &SeatStep::Drop(pair[0])),
        Err("that replica is no learner")
    );
    assert!(cluster.apply_step(MAIL, &SeatStep::Mark(pair)).is_err());
    assert!(cluster.set_goal(5).apply_step(MAIL, &SeatStep::Mark(pair)).is_err());
    cluster.set_goal(1).apply_step(MAIL, &SeatStep::Mark(pair)).unwrap();
    cluster.run_leaders();
    cluster.rows(MAIL)[0].retired = true;
    assert_eq!(
        cluster.apply_step(MAIL, &SeatStep::Drop(pair[0])),
        Err("most of its voters are lost")
    );
}

#[test]
fn retired_rows_are_deleted_with_their_seat_or_after_the_loss_window() {
    for voters in [1, 3] {
        let mut cluster = Cluster::with_shelves(&[1, 1, 1], 3);
        for index in 0..3 {
            let rows = cluster.rows(MAIL);
            let (replica, succeeds) = (ReplicaId(500 + index as u64), Some(rows[index].replica));
            rows.push(Assignment {
                replica,
                succeeds,
                ..rows[index]
            });
            (rows[index].retired, rows[index].lost_ms) = (true, Some(0));
        }
        cluster.set_goal(voters).settle();
        assert_eq!(cluster.size(MAIL), (voters, 2 * voters));
        cluster.now_ms = LOSS_WINDOW_MS;
        cluster.settle();
        assert_eq!(cluster.size(MAIL), (voters, voters));
    }
}

#[test]
fn lost_first_replica_is_not_recreated_and_its_group_is_discarded() {
    let (mut cluster, group) = (Cluster::with_shelves(&[1, 1, 1], 3), GroupId(17));
    cluster.seats.goal.groups = Some(18);
    cluster.plan();
    let first_replica = cluster.rows(group)[0];
    let replica = first_replica.replica;
    let on_shelf = [StoredReplica {
        replica,
        group,
        retired: false,
    }];
    let steps = |stage, stored| {
        local_steps(
            &[Assignment { stage, ..first_replica }],
            first_replica.place.shelf,
            stored,
        )
    };
    assert_eq!(steps(Stage::Planned, &on_shelf), [LocalStep::Announce(replica)]);
    assert_eq!(steps(Stage::Joining, &on_shelf), [LocalStep::Found(replica)]);
    assert_eq!(steps(Stage::Joining, &[]), [LocalStep::GiveUp(replica)]);
    cluster.rows(group)[0].retired = true;
    assert_eq!(cluster.plan(), [(group, SeatStep::Discard)]);
    cluster.now_ms = INCOMING_STALL_TIMEOUT.as_secs() * 1_000;
    assert!(cluster.plan().contains(&(GroupId(18), SeatStep::Discard)));
    cluster.settle();
    assert_eq!([19, 20].map(|group| cluster.size(GroupId(group))), [(3, 3); 2]);
    assert!(cluster.seats.forming.is_empty());
}

#[test]
fn learners_stay_while_the_only_voter_is_away() {
    let mut cluster = Cluster::with_shelves(&[1, 1, 1], 1);
    cluster.set_goal(3).plan();
    cluster.run_leaders();
    cluster.odd = vec![(cluster.rows(MAIL)[0].place.shelf, unavailable())];
    cluster.set_goal(1).settle();
    assert_eq!(cluster.size(MAIL), (1, 3));
    cluster.odd.clear();
    cluster.settle();
    assert_eq!(cluster.size(MAIL), (1, 1));
}

#[test]
fn directory_learner_is_dropped_to_replace_a_long_unavailable_voter() {
    let mut cluster = Cluster::with_shelves(&[1; 4], 3);
    let dead_shelf = cluster.rows(GroupId::SYSTEM)[0].place.shelf;
    cluster.odd = vec![(dead_shelf, unavailable())];
    cluster.settle();
    assert_eq!(cluster.size(GroupId::SYSTEM), (3, 4));
    cluster.planner.set_long_unavailable([dead_shelf].into());
    cluster.settle();
    assert_eq!(cluster.size(GroupId::SYSTEM), (3, 3));
}
