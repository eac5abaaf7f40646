//! Derives the next steps from the goal and the rows. No list of steps is stored, so any node can continue.
//!
//! Invariants
//! - A group repairs lost voters before it gains any.
//! - A group waits for a shelf that is unavailable or on probation, and does not substitute a less safe one. Only the second
//!   copy of a promoted group does not wait.
//! - Only a replica at an active site gains a vote. That site keeps a complete replica while the votes move to it.

mod second_copy;
mod sites;

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use mail_model::{GroupId, NodeId, ShelfId};

use super::{ActiveSite, SeatStep, Seats, mail_group_count, voter_count};
use crate::assignment::{Assignment, Groups, ReplicaPlace, Stage};
use crate::capacity::Capacity;
use crate::domains::{SharedDomains, ShelfLocation, price};
use crate::free_space::FreeSpaceClass;
use crate::limits::{
    FORMING_GROUPS_MAX, IDLE_PLAN_INTERVAL, INCOMING_PER_SHELF_MAX, INCOMING_STALL_TIMEOUT, LOSS_WINDOW_MS,
    SEAT_STEPS_BATCH_MAX,
};
use crate::site::{SiteRole, SiteRoles};
use crate::site_rule::{SeatKind, SiteRule};
use crate::situation::{PlannerInput, ShelfCondition};
use crate::succession::{is_changing, is_complete_group, seat_holders};

/// Plans seat changes on the leader of the system group. Times are as for [`crate::Planner`].
#[derive(Default)]
pub struct SeatPlanner {
    forming_since: BTreeMap<GroupId, Duration>,
    long_unavailable: BTreeSet<ShelfId>,
    roles: SiteRoles,
    idle: Option<IdleState>,
}

/// Recorded after an empty plan. The planner skips planning for a while, unless the cluster changes.
struct IdleState {
    until: Duration,
    shelves: BTreeMap<ShelfId, ShelfCondition>,
    active: ActiveSite,
    seats: Seats,
    groups: Groups,
}

impl IdleState {
    fn is_still_valid(&self, input: &PlannerInput<'_>, seats: &Seats, now: Duration) -> bool {
        now < self.until
            && self.seats == *seats
            && self.shelves == input.shelves
            && self.groups == *input.groups
            && self.active == input.active_site()
    }
}

impl SeatPlanner {
    /// Records the result of [`crate::Planner::long_unavailable_shelves`].
    pub fn set_long_unavailable(&mut self, shelves: BTreeSet<ShelfId>) {
        if self.long_unavailable != shelves {
            (self.long_unavailable, self.idle) = (shelves, None);
        }
    }

    /// Records the roles of the sites, as the directory has them.
    pub fn set_site_roles(&mut self, roles: &SiteRoles) {
        if self.roles != *roles {
            (self.roles, self.idle) = (roles.clone(), None);
        }
    }

    /// The steps to take now, in this order. `next_group` is the number of the next new group.
    pub fn plan(
        &mut self,
        input: &PlannerInput<'_>,
        seats: &Seats,
        next_group: GroupId,
        now: Duration,
        wall_ms: u64,
    ) -> Vec<(GroupId, SeatStep)> {
        if self
            .idle
            .as_ref()
            .is_some_and(|idle_state| idle_state.is_still_valid(input, seats, now))
        {
            return Vec::new();
        }
        self.forming_since.retain(|group, _| seats.forming.contains(group));
        let (mut shelves, mut steps) = (Shelves::from_input(input, &self.long_unavailable), Vec::new());
        shelves.active = shelves.active.with_roles(&self.roles);
        for (&group, rows) in input.groups {
            let goal = seats.goal.voters(group);
            let group_steps = if seats.forming.contains(&group) {
                let has_timed_out = now >= *self.forming_since.entry(group).or_insert(now) + INCOMING_STALL_TIMEOUT;
                shelves.plan_forming_group(group, rows, goal.unwrap_or(1), has_timed_out)
            } else if steps.len() >= SEAT_STEPS_BATCH_MAX {
                continue;
            } else if can_delete_retired_rows(group, rows, wall_ms) {
                vec![SeatStep::Forget]
            } else {
                let goal = goal.unwrap_or_else(|| voter_count(rows, group));
                let mut group_steps = shelves.resize(group, rows, goal, INCOMING_PER_SHELF_MAX);
                if goal > 1 && !self.roles.is_initial() {
                    shelves.keep_second_copy(group, rows, &mut group_steps);
                }
                group_steps
            };
            steps.extend(group_steps.into_iter().map(|step| (group, step)));
        }
        let missing_groups = seats
            .goal
            .groups
            .unwrap_or(0)
            .saturating_sub(mail_group_count(input.groups));
        let free_slots = FORMING_GROUPS_MAX.saturating_sub(seats.forming.len());
        for group in (next_group.0..u32::MAX).take(missing_groups.min(free_slots)) {
            let bootstrap_step = shelves.plan_bootstrap(GroupId(group), seats.goal.replicas.unwrap_or(1));
            steps.extend(bootstrap_step.map(|step| (GroupId(group), step)));
        }
        self.idle = (steps.is_empty() && seats.forming.is_empty()).then(|| IdleState {
            until: now + IDLE_PLAN_INTERVAL,
            shelves: input.shelves.clone(),
            active: input.active_site(),
            seats: seats.clone(),
            groups: input.groups.clone(),
        });
        steps
    }
}

impl PlannerInput<'_> {
    pub(super) fn active_site(&self) -> ActiveSite {
        self.sites.iter().map(|shelf| (shelf.node, shelf.role())).collect()
    }

    /// The groups once the directory has dropped the learners that it does not need, for a forecast of a drain.
    #[must_use]
    pub fn without_surplus_learners(&self) -> Groups {
        let mut groups = self.groups.clone();
        if let Some(rows) = groups.get_mut(&GroupId::SYSTEM) {
            let seated_rows = seat_holders(rows, GroupId::SYSTEM).chain(rows.iter().filter(|row| row.is_on_new_seat()));
            let (voters, learners): (Vec<&Assignment>, Vec<_>) = seated_rows.partition(|row| row.votes);
            let mut shelves = Shelves::from_input(self, &BTreeSet::new());
            let (learners, inactive_learners): (Vec<&Assignment>, Vec<_>) =
                learners.into_iter().partition(|row| shelves.is_active(row));
            let places = Vec::from_iter(voters.iter().filter(|row| shelves.is_active(row)).map(|row| row.place));
            let mut steps = shelves.plan_one_seat_per_node(&places, learners);
            steps.extend(shelves.plan_inactive_site(GroupId::SYSTEM, &voters, inactive_learners, 0));
            rows.retain(|row| !steps.contains(&SeatStep::Drop(row.replica)));
        }
        groups
    }
}

/// The move planner counts recent losses by their rows, so those rows are retained for a while.
fn can_delete_retired_rows(group: GroupId, rows: &[Assignment], wall_ms: u64) -> bool {
    let mut losses = rows.iter().filter_map(|row| row.lost_ms);
    rows.iter().any(|row| row.retired)
        && losses.all(|ms| ms.abs_diff(wall_ms) >= LOSS_WINDOW_MS)
        && is_complete_group(rows, group)
}

/// A shelf, with replica counts that include this plan's changes so far.
struct Shelf<'a> {
    site: &'a ShelfLocation,
    condition: ShelfCondition,
    /// The shelf's replicas move to other shelves because it is drained or has long been unavailable.
    is_vacated: bool,
    replicas: u64,
    incoming: usize,
}

impl Shelf<'_> {
    /// The shelf's load relative to its weight, with `extra_replicas` added.
    fn price(&self, extra_replicas: u64) -> u64 {
        price(self.replicas + extra_replicas, self.site.weight.into())
    }

    fn is_healthy(&self) -> bool {
        !self.condition.is_unavailable && !self.condition.is_unfit
    }
}

struct Shelves<'a> {
    by_id: BTreeMap<ShelfId, Shelf<'a>>,
    capacity: &'a Capacity,
    rule: SiteRule,
    active: ActiveSite,
    /// The groups whose votes are changing, with this plan's swaps so far.
    vote_changes: usize,
    /// See [`PlannerInput::groups_awaiting_repair`]. Empty without a standby.
    awaiting_repair: BTreeSet<GroupId>,
}

impl<'a> Shelves<'a> {
    fn from_input(input: &PlannerInput<'a>, long_unavailable: &BTreeSet<ShelfId>) -> Self {
        let shelf = |shelf_site: &'a ShelfLocation| {
            let condition = *input.shelves.get(&shelf_site.shelf)?;
            Some((
                shelf_site.shelf,
                Shelf {
                    site: shelf_site,
                    condition,
                    is_vacated: condition.drain.is_some()
                        || condition.is_unavailable && long_unavailable.contains(&shelf_site.shelf),
                    replicas: 0,
                    incoming: 0,
                },
            ))
        };
        let is_marked = |row: &Assignment| row.vote_change.is_some_and(|change| !change.is_cancelled);
        let mut shelves = Self {
            by_id: input.sites.iter().filter_map(shelf).collect(),
            capacity: input.capacity,
            rule: input.site_rule(),
            active: input.active_site(),
            awaiting_repair: if input.sites.iter().all(ShelfLocation::is_active) {
                BTreeSet::new()
            } else {
                input.groups_awaiting_repair()
            },
            vote_changes: input.groups.values().filter(|rows| rows.iter().any(is_marked)).count(),
        };
        let rows = input.groups.values().flatten();
        for row in rows.filter(|row| !row.retired) {
            // A demoted voter is about to lose its seat, but the standby may keep it.
            if !row.votes || row.will_vote() || !shelves.is_active(row) {
                shelves.add_replica(row.place.shelf, row.stage);
            }
        }
        shelves
    }

    fn add_replica(&mut self, shelf: ShelfId, stage: Stage) {
        if let Some(shelf) = self.by_id.get_mut(&shelf) {
            shelf.replicas += 1;
            shelf.incoming += usize::from(stage != Stage::Member);
        }
    }

    fn remove_replica(&mut self, shelf: ShelfId) {
        if let Some(shelf) = self.by_id.get_mut(&shelf) {
            shelf.replicas = shelf.replicas.saturating_sub(1);
        }
    }

    /// The shelf of a replica, if the replica is running.
    fn shelf_if_running(&self, row: &Assignment) -> Option<&Shelf<'a>> {
        self.by_id
            .get(&row.place.shelf)
            .filter(|shelf| !row.retired && !shelf.condition.is_unavailable && shelf.site.role() != SiteRole::Former)
    }

    fn sites<'r>(&self, rows: impl Iterator<Item = &'r Assignment>) -> Vec<&'a ShelfLocation> {
        rows.filter_map(|row| Some(self.by_id.get(&row.place.shelf)?.site))
            .collect()
    }

    /// Whether all these replicas are running, and at least one of them is fit to lead.
    fn can_vote(&self, voters: &[&Assignment]) -> bool {
        voters.iter().all(|row| self.shelf_if_running(row).is_some())
            && voters
                .iter()
                .filter_map(|row| self.shelf_if_running(row))
                .any(Shelf::is_healthy)
    }

    /// The safest shelves for `count` more voters. Among equally safe shelves, one that already has a learner is preferred,
    /// then one of the group's class.
    fn choose_voter_sites(
        &self,
        group: Option<GroupId>,
        mut voters: Vec<&'a ShelfLocation>,
        learners: &[&Assignment],
        count: usize,
    ) -> Option<Vec<&'a ShelfLocation>> {
        let has_learner = |shelf: &Shelf<'_>| learners.iter().any(|row| row.place.shelf == shelf.site.shelf);
        let existing_voters = voters.len();
        for _ in 0..count {
            let seat = SeatKind::Voter {
                others: &voters,
                total: existing_voters + count,
            };
            let candidates = self.by_id.values().filter(|shelf| {
                let has_space = shelf.condition.free_space == FreeSpaceClass::Enough || has_learner(shelf);
                has_space
                    && shelf.condition.drain.is_none()
                    && self.rule.allows(shelf.site, seat)
                    && voters.iter().all(|voter_site| voter_site.shelf != shelf.site.shelf)
            });
            let best = candidates.min_by_key(|shelf| {
                let shared = SharedDomains::of(shelf.site, voters.iter().copied());
                let is_outside_class = group.is_some_and(|group| !self.capacity.allows(group, shelf.site.shelf));
                (
                    shared,
                    !has_learner(shelf),
                    is_outside_class,
                    !shelf.is_healthy(),
                    shelf.price(1),
                )
            })?;
            voters.push(best.site);
        }
        Some(voters.split_off(existing_voters))
    }

    /// Bootstraps a group only if all its replicas can be placed now.
    fn plan_bootstrap(&mut self, group: GroupId, goal: usize) -> Option<SeatStep> {
        let voters = self.active.reachable_goal(group, &[], goal);
        let chosen = self.choose_voter_sites(None, Vec::new(), &[], voters)?;
        let all_healthy = chosen.iter().all(|site| self.by_id[&site.shelf].is_healthy());
        let first_site = chosen.first().filter(|_| all_healthy)?;
        self.add_replica(first_site.shelf, Stage::Planned);
        Some(SeatStep::Found(first_site.place()))
    }

    fn plan_forming_group(
        &mut self,
        group: GroupId,
        rows: &[Assignment],
        goal: usize,
        has_timed_out: bool,
    ) -> Vec<SeatStep> {
        let is_stalled = |row: &&Assignment| {
            !row.votes && row.is_on_new_seat() && !self.is_active(row) && self.shelf_if_running(row).is_none()
        };
        let stalled_learner = rows.iter().find(is_stalled);
        if has_timed_out || rows.iter().any(|row| row.retired) {
            vec![SeatStep::Discard]
        } else if let Some(row) = stalled_learner {
            // The group does not wait for a standby that is down.
            vec![SeatStep::Drop(row.replica)]
        } else if is_complete_group(rows, group)
            && voter_count(rows, group) >= self.active.reachable_goal(group, &[], goal)
        {
            let (voters, mut learners): (Vec<&Assignment>, Vec<_>) = rows.iter().partition(|row| row.votes);
            learners.retain(|row| !self.is_active(row));
            let steps = self.plan_inactive_site(group, &voters, learners, usize::MAX);
            if steps.is_empty() { vec![SeatStep::Open] } else { steps }
        } else {
            // The replicas of a forming group are empty, so they need not queue behind large replicas.
            self.resize(group, rows, goal, usize::MAX)
        }
    }

    fn resize(&mut self, group: GroupId, rows: &[Assignment], goal: usize, incoming_max: usize) -> Vec<SeatStep> {
        let (voters, mut learners): (Vec<&Assignment>, Vec<_>) = seat_holders(rows, group).partition(|row| row.votes);
        let goal = self.active.reachable_goal(group, &voters, goal);
        if let Some(change) = rows.iter().find_map(|row| row.vote_change) {
            let future_voters: Vec<_> = seat_holders(rows, group).filter(|row| row.will_vote()).collect();
            let direction = future_voters.len().cmp(&voters.len());
            let is_wanted = (direction.is_eq() || direction == goal.cmp(&voters.len()))
                && future_voters.iter().all(|row| row.votes || self.is_active(row));
            let should_continue = change.is_cancelled || is_wanted && self.can_vote(&future_voters);
            return Vec::from_iter((!should_continue).then_some(SeatStep::CallOff(change.number)));
        }
        let is_successor = |row: &Assignment| !row.retired && row.stage != Stage::Member && row.succeeds.is_some();
        // Unavailable voters may never return. A learner may then be the group's only copy.
        let running_voters = voters.iter().filter_map(|row| self.shelf_if_running(row)).count();
        if rows.iter().any(is_successor) || running_voters * 2 <= voters.len() {
            return Vec::new();
        }
        learners.extend(rows.iter().filter(|row| row.is_on_new_seat()));
        let (learners, inactive_learners): (Vec<&Assignment>, Vec<_>) =
            learners.into_iter().partition(|row| self.is_active(row));
        let steps = self.plan_inactive_site(group, &voters, inactive_learners, incoming_max);
        if !steps.is_empty() {
            return steps;
        }
        let is_stable = !is_changing(rows, group);
        let active_voters = voters.iter().filter(|row| self.is_active(row)).count();
        let new_voters = if active_voters < voters.len() {
            goal.min(voters.len()).saturating_sub(active_voters)
        } else if goal > voters.len() && voters.iter().all(|row| !row.retired) {
            2
        } else {
            0
        };
        if goal < voters.len() && is_stable && new_voters == 0 {
            return Vec::from_iter(self.shrink(voters));
        }
        self.plan_active_sites(group, &voters, learners, new_voters, is_stable, incoming_max)
    }

    /// Prepares `new_voters` of the `learners`, adding seats as needed, and drops the surplus. The new voters replace the voters
    /// that are not at an active site, or else enlarge the group. Votes change only when all new voters are complete.
    fn plan_active_sites(
        &mut self,
        group: GroupId,
        voters: &[&Assignment],
        learners: Vec<&Assignment>,
        new_voters: usize,
        is_stable: bool,
        incoming_max: usize,
    ) -> Vec<SeatStep> {
        let active_voters: Vec<&Assignment> = voters.iter().copied().filter(|row| self.is_active(row)).collect();
        let live_learners: Vec<_> = learners.iter().copied().filter(|row| !row.retired).collect();
        let voter_shelves = self.sites(active_voters.iter().copied());
        let Some(chosen) = self.choose_voter_sites(Some(group), voter_shelves, &live_learners, new_voters) else {
            return Vec::new();
        };
        let is_chosen = |row: &&Assignment| !row.retired && chosen.iter().any(|site| site.shelf == row.place.shelf);
        let (to_promote, mut other_learners): (Vec<&Assignment>, Vec<_>) = learners.into_iter().partition(is_chosen);
        let is_complete = |row: &&Assignment| !row.retired && row.stage == Stage::Member;
        if !active_voters.iter().chain(&to_promote).any(is_complete) {
            other_learners.retain(|row| !is_complete(row));
        }
        let mut steps = match group {
            GroupId::SYSTEM => {
                let places = active_voters.iter().map(|row| row.place);
                let places = Vec::from_iter(places.chain(chosen.iter().map(|site| site.place())));
                self.plan_one_seat_per_node(&places, other_learners)
            }
            _ => other_learners.iter().map(|row| SeatStep::Drop(row.replica)).collect(),
        };
        let is_ready = is_stable && steps.is_empty() && to_promote.len() == new_voters;
        match to_promote[..] {
            [first, ..] if is_ready && active_voters.len() < voters.len() => {
                steps.extend(self.swap_votes(voters, first))
            }
            [first, second] if is_ready && self.can_vote(&[voters, &to_promote[..]].concat()) => {
                steps.push(SeatStep::Mark([first.replica, second.replica]));
            }
            _ => steps.extend(self.add_seats(chosen, &to_promote, incoming_max)),
        }
        steps
    }

    /// Adds the seats that are missing on the `chosen` shelves: all of them or none.
    fn add_seats(
        &mut self,
        mut chosen: Vec<&ShelfLocation>,
        existing: &[&Assignment],
        incoming_max: usize,
    ) -> Vec<SeatStep> {
        chosen.retain(|chosen_site| existing.iter().all(|row| row.place.shelf != chosen_site.shelf));
        let mut shelves = chosen.iter().map(|chosen_site| &self.by_id[&chosen_site.shelf]);
        if !shelves.all(|shelf| shelf.is_healthy() && shelf.incoming < incoming_max) {
            return Vec::new();
        }
        for chosen_site in &chosen {
            self.add_replica(chosen_site.shelf, Stage::Planned);
        }
        chosen
            .iter()
            .map(|chosen_site| SeatStep::Add(chosen_site.place()))
            .collect()
    }

    /// Gives the system group one seat per active node that is not vacated. `voters` are the voters there. If a node is left
    /// without a replica, the move planner moves a replica to it: one that is lost, is on a vacated shelf, or shares a node with
    /// another replica.
    fn plan_one_seat_per_node(&mut self, voters: &[ReplicaPlace], mut learners: Vec<&Assignment>) -> Vec<SeatStep> {
        let usable_shelves = || {
            self.by_id
                .values()
                .filter(|shelf| !shelf.is_vacated && shelf.site.is_active())
        };
        let mut nodes_without_replica: BTreeSet<NodeId> = usable_shelves().map(|shelf| shelf.site.node).collect();
        let mut learners_needed = nodes_without_replica.len().saturating_sub(voters.len());
        nodes_without_replica.retain(|node| voters.iter().all(|voter| voter.node != *node));
        if self.rule.is_stretched() {
            let reserved = self.nodes_for_moving_voters(voters, &nodes_without_replica, &learners);
            if let Some(row) = learners.iter().find(|row| reserved.contains(&row.place.node)) {
                return vec![SeatStep::Drop(row.replica)];
            }
            nodes_without_replica.retain(|node| !reserved.contains(node));
            learners_needed = nodes_without_replica.len();
        }
        learners.sort_by_key(|row| row.retired);
        let (needed, redundant): (Vec<&Assignment>, Vec<_>) = learners
            .iter()
            .partition(|row| nodes_without_replica.remove(&row.place.node));
        if learners.len() >= learners_needed {
            let surplus = needed.iter().chain(&redundant).skip(learners_needed);
            return surplus.map(|row| SeatStep::Drop(row.replica)).collect();
        }
        let open_shelves =
            usable_shelves().filter(|shelf| shelf.is_healthy() && shelf.condition.free_space == FreeSpaceClass::Enough);
        let best = open_shelves
            .filter(|shelf| nodes_without_replica.contains(&shelf.site.node))
            .min_by_key(|shelf| shelf.price(1));
        // The directory is small, and a node needs its replica soon, so the limit on incoming replicas does not apply.
        self.add_seats(Vec::from_iter(best.map(|shelf| shelf.site)), &[], usize::MAX)
    }

    /// Marks the two most dispensable voters for demotion.
    fn shrink(&mut self, mut voters: Vec<&Assignment>) -> Option<SeatStep> {
        let mut take_worst = || {
            let worst = (0..voters.len()).max_by_key(|index| {
                let others = voters
                    .iter()
                    .copied()
                    .filter(|row| row.replica != voters[*index].replica);
                let others = self.sites(others.filter(|row| self.shelf_if_running(row).is_some()));
                let rank = self.shelf_if_running(voters[*index]).map(|shelf| {
                    let shared = SharedDomains::of(shelf.site, others.into_iter());
                    (
                        shelf.condition.drain.is_some(),
                        shared,
                        !shelf.is_healthy(),
                        shelf.condition.free_space,
                        shelf.price(0),
                    )
                });
                (!self.is_active(voters[*index]), rank.is_none(), rank)
            });
            Some(voters.remove(worst?))
        };
        let demoted = [take_worst()?, take_worst()?];
        if !self.can_vote(&voters) || self.has_site_majority(&voters) {
            return None;
        }
        for row in demoted {
            self.remove_replica(row.place.shelf);
        }
        Some(SeatStep::Mark(demoted.map(|row| row.replica)))
    }
}
