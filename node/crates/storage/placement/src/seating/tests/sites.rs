//! Tests the seats of clusters with a standby site, and of stretched clusters.

use super::*;
use crate::limits::VOTE_SWAPS_MAX;
use crate::{FreeSpaceClass, SiteRole, is_complete_group};

impl Cluster {
    /// A cluster that was bootstrapped on site `a`. Site `b` has just joined as the standby.
    fn with_new_standby(a: &[u8], b: &[u8], voters: usize) -> Self {
        let mut world = World::with_sites_and_voters(&[("a", a)], voters);
        world.sites = World::with_sites(&[("a", a), ("b", b)]).sites;
        world.set_role("b", SiteRole::Standby);
        Self::of(world)
    }

    fn set_roles(&mut self, active: &str, (other, role): (&str, SiteRole)) {
        self.world.set_role(active, SiteRole::Active);
        self.world.set_role(other, role);
    }

    fn shelves_at(&self, site: &str) -> Vec<ShelfId> {
        let shelves = self.world.sites.iter().filter(|shelf| shelf.site_name() == Some(site));
        shelves.map(|shelf| shelf.shelf).collect()
    }

    fn set_condition(&mut self, site: &str, condition: ShelfCondition) {
        self.odd = Vec::from_iter(self.shelves_at(site).into_iter().map(|shelf| (shelf, condition)));
    }

    /// The complete replicas of a group at a site.
    fn rows_at(&self, site: &str, group: GroupId) -> Vec<Assignment> {
        let shelves = self.shelves_at(site);
        let rows = self.world.groups[&group].iter().copied();
        rows.filter(|row| !row.retired && row.stage == Stage::Member && shelves.contains(&row.place.shelf))
            .collect()
    }

    /// The numbers of voters and of learners of a group at a site.
    fn seats_at(&self, site: &str, group: GroupId) -> (usize, usize) {
        let rows = self.rows_at(site, group);
        let voters = rows.iter().filter(|row| row.votes).count();
        (voters, rows.len() - voters)
    }

    /// Each site with each group of which it has a complete replica.
    fn copies(&self) -> BTreeSet<(&'static str, GroupId)> {
        let groups = self.world.groups.keys();
        let all = groups.flat_map(|group| [("a", *group), ("b", *group)]);
        all.filter(|(site, group)| !self.rows_at(site, *group).is_empty())
            .collect()
    }

    /// Like `settle`, and no site may lose its last complete replica of a group on the way.
    fn settle_keeping_copies(&mut self) {
        for _ in 0..100 {
            let copies = self.copies();
            self.run_leaders();
            let is_settled = self.plan().is_empty();
            assert!(self.copies().is_superset(&copies));
            if is_settled {
                return;
            }
        }
        panic!("seats change without end");
    }

    /// Each node has one shelf.
    fn assert_layout(&self, [primary, standby]: [&str; 2], (mail, directory): (usize, usize)) {
        for group in self.world.groups.keys().copied() {
            let expected = if group == GroupId::SYSTEM {
                let [here, there] = [primary, standby].map(|site| self.shelves_at(site).len());
                [(directory, here - directory), (0, there)]
            } else {
                [(mail, 0), (0, 1)]
            };
            let seats = [primary, standby].map(|site| self.seats_at(site, group));
            assert_eq!(seats, expected, "group {group}, primary {primary}");
        }
    }

    fn assert_even(&self, site: &str) {
        let shelves = self.shelves_at(site);
        let loads = Vec::from_iter(shelves.iter().map(|shelf| self.world.groups_on(*shelf).len()));
        assert!(
            loads.iter().max().unwrap() - loads.iter().min().unwrap() <= 2,
            "{loads:?}"
        );
    }
}

#[test]
fn votes_follow_the_roles_while_each_site_keeps_a_complete_replica() {
    // The nodes of each site, and the voters of a mail group and of the directory while each is the primary.
    for (nodes, at_a, at_b) in [
        ((1, 1), (1, 1), (1, 1)),
        ((3, 1), (3, 3), (1, 1)),
        ((3, 3), (3, 3), (3, 3)),
        ((5, 3), (3, 5), (3, 3)),
        ((5, 5), (3, 5), (3, 5)),
    ] {
        let (a, b) = (vec![1_u8; nodes.0], vec![1_u8; nodes.1]);
        let mut cluster = Cluster::with_new_standby(&a, &b, at_a.0);
        for (sites, voters) in [(["a", "b"], at_a), (["b", "a"], at_b), (["a", "b"], at_a)] {
            cluster.set_roles(sites[0], (sites[1], SiteRole::Standby));
            cluster.settle_keeping_copies();
            cluster.assert_layout(sites, voters);
        }
    }
}

#[test]
fn voters_leave_a_site_that_becomes_the_standby() {
    let mut cluster = Cluster::of(World::with_sites(&[("a", &[1; 3]), ("b", &[1; 3])]));
    cluster.set_roles("a", ("b", SiteRole::Standby));
    cluster.settle_keeping_copies();
    cluster.assert_layout(["a", "b"], (3, 3));
    cluster.world.set_role("b", SiteRole::Active);
    cluster.settle();
    assert_eq!(cluster.size(MAIL), (3, 3));
}

#[test]
fn learners_are_copied_a_few_at_a_time_and_spread_evenly() {
    let mut cluster = Cluster::with_new_standby(&[1; 3], &[1; 3], 3);
    cluster.plan();
    for shelf in cluster.shelves_at("b") {
        assert_eq!(cluster.world.groups_on(shelf).len(), INCOMING_PER_SHELF_MAX);
    }
    cluster.settle();
    cluster.assert_even("b");
    cluster.set_roles("b", ("a", SiteRole::Standby));
    cluster.settle();
    cluster.assert_even("a");
}

#[test]
fn only_some_groups_swap_votes_at_a_time() {
    let mut cluster = Cluster::with_new_standby(&[1], &[1], 1);
    cluster.seats.goal.groups = Some(VOTE_SWAPS_MAX + 8);
    cluster.set_goal(1).settle();
    cluster.set_roles("b", ("a", SiteRole::Standby));
    cluster.plan();
    cluster.plan();
    let marked = cluster.world.rows().filter(|row| row.vote_change.is_some());
    assert_eq!(marked.count(), 2 * VOTE_SWAPS_MAX);
}

#[test]
fn swap_is_cancelled_when_the_roles_change_back() {
    for has_swapped in [false, true] {
        let mut cluster = Cluster::with_new_standby(&[1], &[1], 1);
        cluster.settle();
        cluster.set_roles("b", ("a", SiteRole::Standby));
        cluster.plan();
        let row = cluster.rows_at(if has_swapped { "b" } else { "a" }, MAIL)[0];
        let number = row.vote_change.unwrap().number;
        cluster.set_roles("a", ("b", SiteRole::Standby));
        assert!(cluster.plan().contains(&(MAIL, SeatStep::CallOff(number))));
        let end = SeatStep::End(number, [row.replica].into());
        cluster.apply_step(MAIL, &end).unwrap();
        assert_eq!(cluster.rows_at("b", MAIL)[0].votes, has_swapped);
        cluster.settle_keeping_copies();
        cluster.assert_layout(["a", "b"], (1, 1));
    }
}

#[test]
fn stale_planner_gives_the_standby_no_vote() {
    let mut cluster = Cluster::with_new_standby(&[1; 3], &[1; 2], 1);
    cluster.settle();
    let learners = cluster.rows_at("b", GroupId::SYSTEM);
    let voter = cluster.rows_at("a", MAIL)[0];
    let swap = SeatStep::Swap(cluster.rows_at("b", MAIL)[0].replica, voter.replica);
    assert!(cluster.apply_step(MAIL, &swap).is_err());
    let found = SeatStep::Found(learners[0].place);
    assert_eq!(cluster.apply_step(GroupId(17), &found), Err("that site is not active"));
    // The directory has three voters at first.
    cluster.set_goal(1).settle();
    let mark = SeatStep::Mark([learners[0].replica, learners[1].replica]);
    assert_eq!(
        cluster.set_goal(3).apply_step(GroupId::SYSTEM, &mark),
        Err("that site is not active")
    );
}

#[test]
fn standby_that_is_down_keeps_its_learners_and_delays_no_new_group() {
    let mut cluster = Cluster::with_new_standby(&[1; 3], &[1; 2], 3);
    cluster.set_goal(3).settle();
    cluster.set_condition("b", unavailable());
    let long_unavailable = BTreeSet::from_iter(cluster.shelves_at("b"));
    cluster.planner.set_long_unavailable(long_unavailable);
    cluster.settle();
    cluster.assert_layout(["a", "b"], (3, 3));

    let lost = cluster.rows(MAIL).iter_mut().find(|row| !row.votes);
    lost.unwrap().retired = true;
    cluster.seats.goal.groups = Some(17);
    cluster.settle();
    assert!(cluster.seats.forming.is_empty() && is_complete_group(cluster.rows(MAIL), MAIL));
    assert_eq!([MAIL, GroupId(17)].map(|group| cluster.size(group)), [(3, 3); 2]);
    cluster.odd.clear();
    cluster.settle();
    cluster.assert_layout(["a", "b"], (3, 3));
}

#[test]
fn new_group_opens_with_its_learner_unless_the_standby_goes_down() {
    for goes_down in [false, true] {
        let (mut cluster, group) = (Cluster::with_new_standby(&[1], &[1], 1), GroupId(17));
        cluster.settle();
        cluster.seats.goal.groups = Some(17);
        // Only one of the three voters fits.
        cluster.set_goal(3).plan();
        cluster.run_leaders();
        cluster.plan();
        assert!(cluster.seats.forming.contains(&group) && cluster.size(group) == (1, 2));
        if goes_down {
            cluster.set_condition("b", unavailable());
            cluster.plan();
        } else {
            cluster.run_leaders();
        }
        assert_eq!(cluster.plan(), [(group, SeatStep::Open)]);
        assert_eq!(cluster.seats_at("b", group), (0, usize::from(!goes_down)));
    }
}

#[test]
fn promoted_site_regains_its_voters_and_the_former_primary_gets_learners_later() {
    for (nodes, voters) in [(1, (1, 1)), (3, (3, 3)), (5, (3, 5))] {
        let mut cluster = Cluster::with_new_standby(&[1; 5], &vec![1_u8; nodes], 3);
        cluster.settle();
        cluster.set_roles("b", ("a", SiteRole::Former));
        assert_eq!(cluster.plan(), [], "no group is recovered yet");
        for group in (0..=16).map(GroupId) {
            let survivor = cluster.rows_at("b", group)[0].replica;
            assert!(cluster.apply_step(group, &SeatStep::Restart(survivor)).is_err());
            for row in cluster.rows(group) {
                row.retired = row.replica != survivor;
            }
            cluster.apply_step(group, &SeatStep::Restart(survivor)).unwrap();
        }
        cluster.settle();
        assert!(cluster.copies().iter().all(|(site, _)| *site == "b"));
        assert_eq!(cluster.size(MAIL), (voters.0, voters.0));
        cluster.set_roles("b", ("a", SiteRole::Standby));
        cluster.settle_keeping_copies();
        cluster.assert_layout(["b", "a"], voters);
        cluster.set_roles("a", ("b", SiteRole::Standby));
        cluster.settle_keeping_copies();
        cluster.assert_layout(["a", "b"], (3, 5));
    }
}

#[test]
fn promoted_group_gets_a_second_copy_without_a_third_shelf() {
    let on_probation = ShelfCondition {
        is_unfit: true,
        ..ShelfCondition::default()
    };
    for (shelves, last_shelf, final_size) in [
        (3, unavailable(), (3, 3)),
        (3, on_probation, (3, 3)),
        (2, on_probation, (1, 2)),
    ] {
        let mut cluster = Cluster::with_new_standby(&[3], &[shelves], 3);
        cluster.odd = vec![(shelf_id(1, shelves - 1), last_shelf)];
        cluster.settle();
        cluster.set_roles("b", ("a", SiteRole::Former));
        cluster.roles = SiteRoles {
            epoch: 2,
            inactive: Some(("a".to_owned(), SiteRole::Former)),
        };
        for group in (0..=16).map(GroupId) {
            let survivor = cluster.rows_at("b", group)[0].replica;
            for row in cluster.rows(group) {
                row.retired = row.replica != survivor;
            }
            cluster.apply_step(group, &SeatStep::Restart(survivor)).unwrap();
        }
        for size in [(1, 2), final_size] {
            cluster.settle();
            for group in (0..=16).map(GroupId) {
                assert_eq!(cluster.size(group), size, "group {group}, {shelves} shelves");
            }
            cluster.odd.clear();
        }
    }
}

#[test]
fn goal_of_a_larger_site_stays_limited_once_its_nodes_are_removed() {
    for inactive in [Some(("b".to_owned(), SiteRole::Standby)), None] {
        let mut cluster = Cluster::of(World::with_sites(&[("a", &[2; 3])]));
        cluster.roles = SiteRoles { epoch: 2, inactive };
        cluster.seats.goal.directory = Some(5);
        cluster.settle();
        assert_eq!(cluster.size(GroupId::SYSTEM).0, 3);
        let active = cluster.world.planner_input(&[]).active_site();
        let limit = |active: &ActiveSite| active.limit(cluster.seats.goal, &cluster.world.groups).directory;
        assert_eq!(limit(&active), Some(5));
        assert_eq!(limit(&active.with_roles(&cluster.roles)), Some(3));
    }
}

#[test]
fn site_with_too_few_shelves_is_reported_before_a_switch() {
    let shortage = |b: &[u8], is_down: bool| {
        let mut cluster = Cluster::with_new_standby(&[1; 5], b, 3);
        cluster.settle();
        cluster.set_roles("b", ("a", SiteRole::Standby));
        let odd = Vec::from_iter(is_down.then(|| (shelf_id(5, 0), unavailable())));
        cluster.world.planner_input(&odd).site_shortage()
    };
    assert_eq!(shortage(&[1; 3], false), None);
    assert_eq!(shortage(&[1; 2], false), Some(SiteShortage::Voters { from: 3, to: 1 }));
    assert_eq!(
        shortage(&[1; 3], true),
        Some(SiteShortage::UsableShelves { needed: 3, usable: 2 })
    );
}

fn stretched() -> Cluster {
    Cluster::of(World::with_sites(&[("a", &[1; 3]), ("b", &[1; 2]), ("c", &[1; 2])]))
}

fn assert_no_site_has_a_majority(cluster: &Cluster) {
    for (group, rows) in &cluster.world.groups {
        let most = ["a", "b", "c"]
            .map(|site| cluster.seats_at(site, *group).0)
            .into_iter()
            .max();
        assert!(most <= Some((voter_count(rows, *group) / 2).max(1)), "group {group}");
    }
}

#[test]
fn stretched_groups_wait_for_a_site_rather_than_give_another_the_majority() {
    let full = ShelfCondition {
        free_space: FreeSpaceClass::NoReplicas,
        ..ShelfCondition::default()
    };
    for (from, to, condition) in [(1, 3, full), (3, 5, full), (5, 3, unavailable())] {
        let mut cluster = stretched();
        cluster.set_goal(from).settle();
        cluster.set_condition("c", condition);
        cluster.seats.goal.groups = Some(17);
        cluster.set_goal(to).settle();
        assert_no_site_has_a_majority(&cluster);
        cluster.odd.clear();
        cluster.settle();
        assert_no_site_has_a_majority(&cluster);
        assert!((0..=17).all(|group| cluster.size(GroupId(group)).0 == to));
    }
}

#[test]
fn directory_learners_make_room_for_the_voters_of_a_site_with_the_majority() {
    let mut cluster = Cluster::of(World::with_shelves(&[1; 9]));
    cluster.world.sites = World::with_sites(&[("a", &[1; 3]), ("b", &[1; 3]), ("c", &[1; 3])]).sites;
    assert_eq!(cluster.seats_at("a", GroupId::SYSTEM).0, 3);
    cluster.settle();
    cluster.world.settle();
    cluster.settle();
    assert_no_site_has_a_majority(&cluster);
    assert_eq!(cluster.size(GroupId::SYSTEM), (5, 9));
}

#[test]
fn group_gets_no_standby_learner_while_its_lost_voter_can_be_replaced() {
    let mut cluster = Cluster::with_new_standby(&[1; 3], &[1], 3);
    cluster.rows(MAIL)[0].retired = true;
    cluster.settle();
    assert_eq!([MAIL, GroupId(16)].map(|group| cluster.seats_at("b", group).1), [0, 1]);
}

#[test]
fn voter_that_waits_for_its_site_costs_no_node_its_directory() {
    let mut cluster = stretched();
    cluster.set_goal(3).settle();
    cluster.set_condition("c", unavailable());
    let long_unavailable = BTreeSet::from_iter(cluster.shelves_at("c"));
    cluster.planner.set_long_unavailable(long_unavailable);
    cluster.settle();
    let seats = ["a", "b"].map(|site| cluster.seats_at(site, GroupId::SYSTEM));
    assert_eq!(seats, [(1, 2), (1, 1)]);
}
