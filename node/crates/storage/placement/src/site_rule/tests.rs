//! Bootstrap and moves in clusters with sites.

use std::collections::BTreeSet;
use std::time::Duration;

use mail_model::{NodeId, ReplicaId};

use super::*;
use crate::byte_balance::{Threshold, balancing_moves};
use crate::fills::shelf_fills;
use crate::forecast::groups_after_moves;
use crate::required_moves::ShelfUse;
use crate::succession::seat_holders;
use crate::testing::{World, active_site, shelf_id, unavailable};
use crate::{
    GroupUsage, LocalStep, Move, MoveReason, NodeLoss, Planner, ShelfCondition, Stage, StoredReplica, local_steps,
    may_retire, place, vacancies,
};

const GROUP: GroupId = GroupId(1);
const START: Duration = Duration::ZERO;
const REPLACE_DELAY: Duration = Duration::from_secs(900);
const WALL_MS: u64 = 1_800_000_000_000;

struct Dice(u64);

impl Dice {
    fn below(&mut self, end: usize) -> usize {
        self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        (self.0 >> 33) as usize % end
    }
}

fn site_of(world: &World, shelf: ShelfId) -> &str {
    let location = world.sites.iter().find(|location| location.shelf == shelf);
    location.and_then(ShelfLocation::site_name).unwrap()
}

/// The number of a group's voters at each site that has some, the largest first. Lost voters count.
fn spread(world: &World, group: GroupId) -> Vec<usize> {
    let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
    for row in seat_holders(&world.groups[&group], group).filter(|row| row.votes) {
        *counts.entry(site_of(world, row.place.shelf)).or_default() += 1;
    }
    let mut counts = Vec::from_iter(counts.into_values());
    counts.sort_unstable_by(|one, other| other.cmp(one));
    counts
}

fn has_majority_at_a_site(world: &World, group: GroupId) -> bool {
    let counts = spread(world, group);
    counts[0] * 2 > counts.iter().sum::<usize>()
}

/// Retires the replicas on a shelf that pass `is_lost`.
fn lose(world: &mut World, shelf: ShelfId, is_lost: impl Fn(&Assignment) -> bool) {
    for row in world.groups.values_mut().flatten() {
        if !row.retired && row.place.shelf == shelf && is_lost(row) {
            (row.retired, row.lost_ms) = (true, Some(WALL_MS - 60_000));
        }
    }
}

fn set_site_use(world: &mut World, site: &str, shelf_use: ShelfUse) {
    for location in world.sites.iter().filter(|location| location.site_name() == Some(site)) {
        world.uses.insert(location.shelf, shelf_use);
    }
}

fn set_sizes(world: &mut World, mut mebibytes: impl FnMut() -> u64) {
    world.capacity.counts_bytes = true;
    for group in (1..=16).map(GroupId) {
        let usage = GroupUsage {
            bytes: mebibytes() << 20,
            ..GroupUsage::default()
        };
        world.capacity.usage.groups.insert(group, usage);
    }
}

/// The moves that the planner would start next.
fn next_moves(world: &World) -> Vec<Move> {
    let required = world.required_moves().moves;
    let has_vacancy = (world.groups.iter()).any(|(group, rows)| !vacancies(rows, *group).is_empty());
    if !required.is_empty() || has_vacancy {
        return required;
    }
    let view = world.view();
    let mut steps = balancing_moves(&view, groups_after_moves(&world.groups), Threshold::RUNNING);
    steps.next().unwrap_or_default()
}

/// Disturbs random shelves, and checks each move. The shelves in `undrained` keep their sites from being given up.
fn disturb(world: &mut World, dice: &mut Dice, undrained: &BTreeSet<ShelfId>, check: impl Fn(&World, &Move)) {
    if dice.below(2) == 0 {
        set_sizes(world, || 1 + dice.below(500) as u64);
    }
    world.capacity.group_classes.insert(GROUP, "fast".to_owned());
    for _ in 0..6 {
        let shelf = world.sites[dice.below(world.sites.len())].shelf;
        let uses = [
            ShelfUse::Open,
            ShelfUse::Away,
            ShelfUse::Filling,
            ShelfUse::Drained,
            ShelfUse::DrainedAtAnyRisk,
        ];
        let shelf_use = uses[dice.below(uses.len())];
        if !shelf_use.is_drained() || !undrained.contains(&shelf) {
            world.uses.insert(shelf, shelf_use);
        }
        let rows = Vec::from_iter(world.rows().copied());
        let on_shelf = rows.iter().filter(|row| row.place.shelf == shelf);
        if dice.below(3) == 0 && may_retire(&rows, &on_shelf.map(|row| row.replica).collect()).is_ok() {
            lose(world, shelf, |_| true);
        }
        let fast_shelf = world.sites[dice.below(world.sites.len())].shelf;
        world.capacity.shelf_classes.insert(fast_shelf, "fast".to_owned());
        for round in 0.. {
            assert!(round < 1_000, "replica moves do not terminate");
            let moves = next_moves(world);
            if moves.is_empty() {
                break;
            }
            for next_move in moves {
                world.apply_move(next_move);
                check(world, &next_move);
            }
        }
    }
}

/// The primary site "a" and the standby "b", whose first shelf has a learner of each mail group.
fn with_standby(primary: &[u8], standby: &[u8]) -> World {
    let mut world = World::with_sites(&[("a", primary), ("b", standby)]);
    world.set_role("b", SiteRole::Standby);
    let mut next = ReplicaId(1);
    let mut plans = place(&world.sites, 16, 3, &mut next);
    let learner_place = world
        .sites
        .iter()
        .find(|location| !location.is_active())
        .unwrap()
        .place();
    for (plan, id) in plans.iter_mut().skip(1).zip(next.0..) {
        plan.learners.push((ReplicaId(id), learner_place));
    }
    let groups = plans.iter().map(|plan| (plan.group, plan.assignments().collect()));
    world.groups = groups.collect();
    world
}

#[test]
fn bootstrap_gives_the_directory_five_voters_only_if_no_site_gets_three() {
    let directory = |sites: &[(&str, &[u8])]| spread(&World::with_sites(sites), GroupId::SYSTEM);
    assert_eq!(directory(&[("a", &[1, 1, 1]), ("b", &[1, 1]), ("c", &[1])]), [2, 2, 1]);
    assert_eq!(directory(&[("a", &[2, 2, 2]), ("b", &[2]), ("c", &[2])]), [1, 1, 1]);
    assert_eq!(directory(&[("a", &[1, 1, 1]), ("b", &[1, 1, 1])]), [3, 2]);
}

#[test]
fn no_move_gives_a_site_the_majority() {
    for seed in 0..40 {
        let mut dice = Dice(seed);
        let mut layout = Vec::new();
        for name in ["a", "b", "c", "d"].into_iter().take(3 + dice.below(2)) {
            let nodes = 1 + dice.below(3);
            layout.push((name, Vec::from_iter((0..nodes).map(|_| 1 + dice.below(2) as u8))));
        }
        let seats: u8 = layout.iter().map(|(_, nodes)| nodes.iter().sum::<u8>().min(2)).sum();
        let voters = if seats >= 5 && dice.below(2) == 0 { 5 } else { 3 };
        let sites = Vec::from_iter(layout.iter().map(|(name, nodes)| (*name, nodes.as_slice())));
        let mut world = World::with_sites_and_voters(&sites, voters);
        assert!(world.groups.keys().all(|group| !has_majority_at_a_site(&world, *group)));
        let by_site = BTreeMap::from_iter(
            world
                .sites
                .iter()
                .map(|location| (location.site_name(), location.shelf)),
        );
        let undrained = BTreeSet::from_iter(by_site.into_values());
        disturb(&mut world, &mut dice, &undrained, |world, made| {
            assert!(!has_majority_at_a_site(world, made.from.group), "seed {seed}: {made:?}");
        });
    }
}

#[test]
fn no_move_crosses_between_primary_and_standby() {
    for seed in 0..20 {
        let mut world = with_standby(&[2, 1, 1, 2], &[1, 2]);
        disturb(&mut world, &mut Dice(seed), &BTreeSet::new(), |world, made| {
            let sites = [made.from.place.shelf, made.to].map(|shelf| site_of(world, shelf));
            assert_eq!(sites[0], sites[1], "seed {seed}: {made:?}");
        });
    }
}

#[test]
fn a_cluster_that_gets_sites_spreads_its_groups_over_them() {
    let mut world = World::with_shelves(&[2; 6]);
    for location in &mut world.sites {
        location.site = Some(active_site(
            ["a", "a", "a", "b", "b", "c"][usize::from(location.node.0[0])],
        ));
    }
    assert!(world.groups.keys().any(|group| has_majority_at_a_site(&world, *group)));
    world.settle();
    assert!(world.groups.keys().all(|group| !has_majority_at_a_site(&world, *group)));
}

#[test]
fn a_lost_voter_waits_for_its_site() {
    let mut world = World::with_sites(&[("a", &[2, 2]), ("b", &[2]), ("c", &[1])]);
    lose(&mut world, shelf_id(3, 0), |_| true);
    set_site_use(&mut world, "c", ShelfUse::Away);
    let plan = world.required_moves();
    assert_eq!((plan.moves, plan.unplaceable.len()), (Vec::new(), 17));
    set_site_use(&mut world, "c", ShelfUse::Open);
    world.settle();
    assert_eq!(world.groups_on(shelf_id(3, 0)).len(), 17);
}

#[test]
fn a_voter_that_waits_for_its_site_delays_no_repair_at_another() {
    let mut world = World::with_sites_and_voters(&[("a", &[1]), ("b", &[1, 1]), ("c", &[1, 1])], 5);
    for shelf in [shelf_id(0, 0), shelf_id(4, 0)] {
        lose(&mut world, shelf, |_| true);
    }
    set_site_use(&mut world, "a", ShelfUse::Away);
    world.settle();
    assert_eq!(world.groups_on(shelf_id(4, 0)).len(), 17);
}

#[test]
fn a_risky_drain_waits_unless_the_whole_site_is_given_up() {
    let mut world = World::with_sites(&[("a", &[2, 2]), ("b", &[2]), ("c", &[2])]);
    let [first, second] = [shelf_id(3, 0), shelf_id(3, 1)];
    let drained = ShelfCondition {
        drain: Some(Drain::AtAnyRisk),
        ..ShelfCondition::default()
    };
    let groups = Vec::from_iter(world.groups_on(first));
    let forecast = |other| {
        world
            .planner_input(&[(first, drained), (second, other)])
            .forecast_drain(first)
    };
    assert_eq!(forecast(unavailable()).site_bound_groups, groups);
    assert_eq!(forecast(drained).less_safe_groups, groups);
    world.uses.insert(first, ShelfUse::DrainedAtAnyRisk);
    world.uses.insert(second, ShelfUse::Closed);
    assert_eq!(world.required_moves().moves, []);
    world.uses.insert(second, ShelfUse::DrainedAtAnyRisk);
    world.settle();
    assert!(world.groups_on(first).is_empty() && world.groups_on(second).is_empty());
}

#[test]
fn a_moving_replica_stays_at_its_site_if_that_is_as_safe() {
    let mut world = World::with_sites(&[("a", &[1, 1]), ("b", &[1]), ("c", &[1]), ("d", &[1])]);
    // By load alone, the replica would go to another site.
    let on_first = world.groups_on(shelf_id(0, 0));
    let group = *on_first.iter().find(|group| **group != GroupId::SYSTEM).unwrap();
    world.groups.retain(|other, _| [GroupId::SYSTEM, group].contains(other));
    for location in world.sites.iter_mut().skip(2) {
        location.weight = 100;
    }
    world.uses.insert(shelf_id(0, 0), ShelfUse::Drained);
    let moves = world.required_moves().moves;
    let made = moves.iter().find(|made| made.from.group == group).unwrap();
    assert_eq!(made.to, shelf_id(1, 0));
}

#[test]
fn losses_at_one_site_do_not_stop_repairs() {
    for (second_node, is_stopped) in [(1, false), (2, true)] {
        let mut world = World::with_sites(&[("a", &[1, 1]), ("b", &[1]), ("c", &[1])]);
        let group = *world.groups_on(shelf_id(0, 0)).last().unwrap();
        lose(&mut world, shelf_id(0, 0), |row| row.group == group);
        lose(&mut world, shelf_id(second_node, 0), |row| row.group != group);
        let decisions = Planner::new(REPLACE_DELAY, START).plan(&world.planner_input(&[]), START, WALL_MS);
        assert_eq!(decisions.moves.is_empty(), is_stopped);
    }
}

#[test]
fn an_absent_standby_blocks_neither_drain_nor_balance_at_the_primary() {
    let mut world = with_standby(&[1, 1, 1, 1], &[1, 1]);
    let standby = [shelf_id(4, 0), shelf_id(5, 0)];
    lose(&mut world, standby[0], |_| true);
    let [first, second] = standby.map(|shelf| (shelf, unavailable()));
    let drained = ShelfCondition {
        drain: Some(Drain::Safely),
        ..ShelfCondition::default()
    };
    let input = world.planner_input(&[first, second, (shelf_id(0, 0), drained)]);
    let moves = Planner::new(REPLACE_DELAY, START).plan(&input, START, WALL_MS).moves;
    assert!(!moves.is_empty() && moves.iter().all(|made| made.reason == MoveReason::Drained));
    world.sites[0].weight = 10;
    let input = world.planner_input(&[first, second]);
    let moves = Planner::new(REPLACE_DELAY, START)
        .plan(&input, REPLACE_DELAY, WALL_MS)
        .moves;
    assert_eq!((moves[0].reason, moves[0].to), (MoveReason::Spread, shelf_id(0, 0)));
}

#[test]
fn a_moved_voter_is_deleted_while_the_standby_lacks_its_learner() {
    let mut world = with_standby(&[1, 1, 1, 1], &[1]);
    lose(&mut world, shelf_id(4, 0), |_| true);
    let from = world.groups[&GROUP][0];
    let mut shelves = (0..4).map(|node| shelf_id(node, 0));
    let to = shelves.find(|shelf| !world.groups_on(*shelf).contains(&GROUP)).unwrap();
    let reason = MoveReason::Filling;
    world.apply_move(Move { from, to, reason });
    let stored = StoredReplica {
        replica: from.replica,
        group: GROUP,
        retired: true,
    };
    let steps = local_steps(&world.groups[&GROUP], from.place.shelf, &[stored]);
    assert_eq!(steps, [LocalStep::Remove(from.replica)]);
}

#[test]
fn a_copy_to_the_standby_gives_way_to_the_repair_of_a_voter() {
    let mut world = with_standby(&[1, 1, 1], &[1]);
    let learner = world.groups.get_mut(&GROUP).unwrap().last_mut().unwrap();
    learner.stage = Stage::Joining;
    let learner = learner.replica;
    lose(&mut world, shelf_id(0, 0), |row| row.group == GROUP);
    let abandoned = |overrides: &[(ShelfId, ShelfCondition)]| {
        let decisions = Planner::new(REPLACE_DELAY, START).plan(&world.planner_input(overrides), START, WALL_MS);
        Vec::from_iter(decisions.abandoned.iter().map(|(row, _)| row.replica))
    };
    assert_eq!(abandoned(&[]), [learner]);
    assert!(abandoned(&[(shelf_id(0, 0), unavailable())]).is_empty());
}

#[test]
fn a_former_primary_gets_nothing_and_its_intact_replicas_stay() {
    let mut world = World::with_sites(&[("a", &[2, 2]), ("b", &[3])]);
    world.set_role("a", SiteRole::Former);
    world.uses.insert(shelf_id(1, 0), ShelfUse::Away);
    lose(&mut world, shelf_id(0, 0), |_| true);
    let moves = world.required_moves().moves;
    assert!(moves.iter().any(|made| made.reason == MoveReason::Lost));
    for made in moves {
        assert_eq!(site_of(&world, made.to), "b");
        assert!(made.from.retired || site_of(&world, made.from.place.shelf) == "b");
    }
    // A group without a majority is recovered, and gets new seats then.
    for shelf in [shelf_id(0, 1), shelf_id(1, 0), shelf_id(1, 1)] {
        lose(&mut world, shelf, |_| true);
    }
    assert_eq!(world.required_moves().moves, []);
}

#[test]
fn a_site_of_one_node_is_even_and_has_no_spare_node() {
    let mut world = World::with_sites(&[("a", &[1, 1]), ("b", &[1, 1]), ("c", &[1])]);
    set_sizes(&mut world, || 100);
    let view = world.view();
    assert!(!shelf_fills(&view, &world.groups)[4].is_uneven());
    let losses = world.planner_input(&[]).node_losses();
    assert_eq!(
        [0, 4].map(|node| losses[&NodeId([node; 16])]),
        [NodeLoss::Absorbed, NodeLoss::NoSpareNode]
    );
}
