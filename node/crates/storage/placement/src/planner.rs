//! Plans successors over time. Tracks how long shelves have been unavailable or full, and asks [`PlacementView`] for required moves. If
//! there are none, it asks for [`balancing_moves`].
//!
//! Invariant: the planner never retires a member of a group. A replica that moves keeps its vote until its successor has taken
//! the vote over. Nothing at a standby or a former primary delays a move at the primary site.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use mail_model::{GroupId, NodeId, ReplicaId, ShelfId};

use crate::assignment::{Assignment, Groups, Stage};
use crate::byte_balance::{Threshold, balancing_moves};
use crate::domains::ShelfLocation;
use crate::forecast::groups_after_moves;
use crate::free_space::FreeSpaceClass;
use crate::limits::{
    BALANCE_FAILURE_BACKOFF_MS, FULL_SHELF_COOLDOWN, IDLE_PLAN_INTERVAL, INCOMING_STALL_TIMEOUT, LOSS_WINDOW_MS,
    RENEWAL_DELAY_MS, SUCCESSOR_DELAY_MS,
};
use crate::pace::{BalanceBlocker, Pace};
use crate::rebalance::{Rebalance, RebalanceCommand, RebalanceState};
use crate::required_moves::{Loads, Move, MoveReason, PlacementView, ShelfUse};
use crate::site::SiteRole;
use crate::site_rule::ShelfRoles;
use crate::situation::{PlannerInput, ShelfCondition};
use crate::succession::{is_changing, vacancies};

/// The placement planner. Every node has a planner, but only the leader of the system group plans. Times are durations since an
/// arbitrary epoch on a monotonic clock.
pub struct Planner {
    replace_after: Duration,
    unavailable_since: BTreeMap<ShelfId, Duration>,
    /// Since when each shelf has lacked space for the rest of its successors' data.
    full_since: BTreeMap<ShelfId, Duration>,
    /// When each shelf was last nearly full. Replicas that left such a shelf should not return soon.
    last_full_at: BTreeMap<ShelfId, Duration>,
    /// The last time that a shelf became available again or balancing was blocked.
    healthy_since: Duration,
    rebalance: Rebalance,
    idle: Option<IdleState>,
    losses_reported: bool,
    reported_unplaceable: BTreeSet<ReplicaId>,
}

/// Recorded after an empty plan. The planner skips planning for a while, unless the cluster changes.
struct IdleState {
    until: Duration,
    uses: BTreeMap<ShelfId, ShelfUse>,
    groups: Groups,
}

/// Actions for the caller. If the caller fails to update the directory, the next plan repeats them.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Decisions {
    /// Successors to retire because they cannot be completed, each with the reason.
    pub abandoned: Vec<(Assignment, &'static str)>,
    /// Successors to enter into the directory.
    pub moves: Vec<Move>,
    /// Lost or drained replicas that no shelf can take. Each is reported once.
    pub unplaceable: Vec<Assignment>,
    /// The planner has stopped all moves because too many shelves were lost (DESIGN D8). Reported once.
    pub too_many_losses: bool,
    /// The change to the rebalance state: either a rebalance starts with these moves, or the rebalance is finished.
    pub rebalance_command: Option<RebalanceCommand>,
}

impl Planner {
    /// Replicas are recreated elsewhere after their shelf has been unavailable for `replace_after`. Automatic rebalancing starts
    /// after the cluster has been healthy for the same time.
    #[must_use]
    pub fn new(replace_after: Duration, now: Duration) -> Self {
        Self {
            replace_after,
            unavailable_since: BTreeMap::new(),
            full_since: BTreeMap::new(),
            last_full_at: BTreeMap::new(),
            healthy_since: now,
            rebalance: Rebalance::default(),
            idle: None,
            losses_reported: false,
            reported_unplaceable: BTreeSet::new(),
        }
    }

    /// Resets the timers when another node takes over planning, because this planner misses events from then on.
    pub fn reset_timers(&mut self, now: Duration) {
        self.unavailable_since.clear();
        self.full_since.clear();
        self.healthy_since = now;
    }

    /// Records the rebalance state from the directory.
    pub fn set_rebalance(&mut self, rebalance: Rebalance, now: Duration) {
        if std::mem::replace(&mut self.rebalance, rebalance) != rebalance {
            self.idle = None;
            if rebalance.state == RebalanceState::Stopped {
                self.healthy_since = now;
            }
        }
    }

    /// Records nearly full shelves and returns all that were nearly full recently. Nodes that do not plan also call this, so that
    /// the next leader does not refill those shelves.
    pub fn record_free_space(
        &mut self,
        shelves: &BTreeMap<ShelfId, ShelfCondition>,
        now: Duration,
    ) -> BTreeSet<ShelfId> {
        let filling = shelves
            .iter()
            .filter(|(_, condition)| condition.current_use() == ShelfUse::Filling);
        self.last_full_at.extend(filling.map(|(shelf, _)| (*shelf, now)));
        self.last_full_at
            .retain(|_, full_at| now < *full_at + FULL_SHELF_COOLDOWN);
        self.recently_full()
    }

    pub(crate) fn recently_full(&self) -> BTreeSet<ShelfId> {
        self.last_full_at.keys().copied().collect()
    }

    /// How much longer an unavailable shelf keeps its replicas.
    pub(crate) fn time_until_replacement(&self, shelf: ShelfId, now: Duration) -> Duration {
        let since = self.unavailable_since.get(&shelf).copied().unwrap_or(now);
        (since + self.replace_after).saturating_sub(now)
    }

    /// The shelves that have been unavailable long enough for their replicas to move.
    #[must_use]
    pub fn long_unavailable_shelves(&self, now: Duration) -> BTreeSet<ShelfId> {
        let shelves = self.unavailable_since.keys().copied();
        shelves.filter(|shelf| self.is_long_unavailable(*shelf, now)).collect()
    }

    fn is_long_unavailable(&self, shelf: ShelfId, now: Duration) -> bool {
        self.unavailable_since
            .get(&shelf)
            .is_some_and(|since| now >= *since + self.replace_after)
    }

    /// Decides what has to change. `wall_ms` is the time in milliseconds since 1970, for [`Assignment::lost_ms`].
    pub fn plan(&mut self, input: &PlannerInput<'_>, now: Duration, wall_ms: u64) -> Decisions {
        let (uses, groups) = (self.classify_shelves(input, now), input.groups);
        let is_still_idle =
            |idle_state: &IdleState| now < idle_state.until && idle_state.uses == uses && idle_state.groups == *groups;
        if self.idle.as_ref().is_some_and(is_still_idle) {
            return Decisions::default();
        }
        let view = input.view(&uses);
        let mut abandoned = self.successors_to_abandon(&view, now);
        for row in learners_delaying_repairs(input, &view.roles, wall_ms) {
            if abandoned.iter().all(|(other, _)| other.replica != row.replica) {
                abandoned.push((row, "its group must first replace a lost voter"));
            }
        }
        let is_out_of_use = |row: &&Assignment| uses.get(&row.place.shelf) == Some(&ShelfUse::Closed);
        let in_renewal = lost_within(groups, RENEWAL_DELAY_MS, wall_ms).filter(is_out_of_use);
        let just_lost = lost_within(groups, SUCCESSOR_DELAY_MS, wall_ms).chain(in_renewal);
        let just_lost = just_lost.map(|row| row.replica);
        let mut plan = view.required_moves(&just_lost.collect());
        let all_groups_complete = groups.iter().all(|(group, rows)| {
            let lost = vacancies(rows, *group);
            !is_changing(rows, *group) && lost.iter().all(|row| view.roles.is_remote_learner(row))
        });
        let mut command = None;
        let is_standby_blocked = standby_balance_blocker(input, wall_ms).is_some();
        if is_standby_blocked {
            plan.moves
                .retain(|planned| planned.reason != MoveReason::Class || view.roles.is_active(planned.to));
        }
        if balance_blocker(input, wall_ms).is_some() {
            self.healthy_since = now;
            plan.moves.retain(|planned| planned.reason != MoveReason::Class);
        } else if plan.moves.is_empty() && !plan.has_waiting_class_move {
            let mut open_uses = uses.clone();
            open_uses.retain(|shelf, _| !is_standby_blocked || view.roles.is_active(*shelf));
            (plan.moves, command) = self.balance(&input.view(&open_uses), all_groups_complete, now);
        }
        self.idle = (all_groups_complete && plan.moves.is_empty() && command.is_none()).then(|| IdleState {
            until: now + IDLE_PLAN_INTERVAL,
            uses,
            groups: groups.clone(),
        });
        let is_stopped = !plan.moves.is_empty() && has_too_many_losses(input, wall_ms);
        let was_stopped = std::mem::replace(&mut self.losses_reported, is_stopped);
        let unplaceable = plan.unplaceable.iter().map(|row| row.replica).collect();
        let previously_reported = std::mem::replace(&mut self.reported_unplaceable, unplaceable);
        plan.unplaceable
            .retain(|row| !previously_reported.contains(&row.replica));
        Decisions {
            abandoned,
            moves: if is_stopped { Vec::new() } else { plan.moves },
            unplaceable: plan.unplaceable,
            too_many_losses: is_stopped && !was_stopped,
            rebalance_command: command,
        }
    }

    /// Returns the balancing moves to start now and the resulting change of the rebalance state.
    fn balance(
        &self,
        view: &PlacementView<'_>,
        all_groups_complete: bool,
        now: Duration,
    ) -> (Vec<Move>, Option<RebalanceCommand>) {
        let Rebalance {
            state, pace, since_ms, ..
        } = self.rebalance;
        let is_running = state == RebalanceState::Running;
        let automatic_pace = (now >= self.healthy_since + self.replace_after).then_some(Pace::Slow);
        let pace = pace.filter(|_| is_running).or(automatic_pace);
        if state == RebalanceState::Paused || pace.is_none() && !is_running {
            return (Vec::new(), None);
        }
        let threshold = if is_running {
            Threshold::RUNNING
        } else {
            Threshold::STARTING
        };
        let mut moves = balancing_moves(view, groups_after_moves(view.groups), threshold).peekable();
        if moves.peek().is_none() {
            return (
                Vec::new(),
                (is_running && all_groups_complete).then_some(RebalanceCommand::Finish { since_ms }),
            );
        }
        let moves = pace.map(|pace| pace.admit(view, moves)).unwrap_or_default();
        let command = (!is_running && !moves.is_empty()).then_some(RebalanceCommand::StartAutomatic);
        (moves, command)
    }

    /// Updates each shelf's timers and classifies it as a [`ShelfUse`].
    fn classify_shelves(&mut self, input: &PlannerInput<'_>, now: Duration) -> BTreeMap<ShelfId, ShelfUse> {
        let (mut uses, recently_full) = (BTreeMap::new(), self.record_free_space(&input.shelves, now));
        for (&shelf, condition) in &input.shelves {
            if !condition.is_unavailable && self.unavailable_since.contains_key(&shelf) {
                self.healthy_since = now;
            }
            let is_full = condition.free_space >= FreeSpaceClass::NoLeaders;
            for (timers, applies) in [
                (&mut self.unavailable_since, condition.is_unavailable),
                (&mut self.full_since, is_full),
            ] {
                if applies {
                    timers.entry(shelf).or_insert(now);
                } else {
                    timers.remove(&shelf);
                }
            }
            let shelf_use = match condition.current_use() {
                ShelfUse::Closed if self.is_long_unavailable(shelf, now) => ShelfUse::Away,
                ShelfUse::Open if recently_full.contains(&shelf) => ShelfUse::WasFilling,
                other => other,
            };
            uses.insert(shelf, shelf_use);
        }
        uses
    }

    /// Incomplete successors whose shelves became unavailable or ran out of space.
    fn successors_to_abandon(&self, view: &PlacementView<'_>, now: Duration) -> Vec<(Assignment, &'static str)> {
        let has_timed_out =
            |since: Option<&Duration>| since.is_some_and(|start| now >= *start + INCOMING_STALL_TIMEOUT);
        let with_reason = |row: &Assignment| {
            let shelf = row.place.shelf;
            if has_timed_out(self.unavailable_since.get(&shelf)) && !self.waits_for_shelf(view, row, now) {
                return Some((*row, "its shelf went away"));
            }
            let should_leave = has_timed_out(self.full_since.get(&shelf))
                && view.predecessor(row).is_some()
                && view.replanned_target(row, ShelfUse::WasFilling) != Some(shelf);
            should_leave.then_some((*row, "its shelf is full"))
        };
        let rows = view.groups.values().flatten();
        let incoming = rows.filter(|row| !row.retired && row.stage != Stage::Member);
        incoming.filter_map(with_reason).collect()
    }

    /// Whether a successor is kept although its shelf is unavailable, because it may hold the work of days. It is kept while its
    /// shelf would be chosen again: as long as a member would be, or without limit if a lost replica has no other place.
    fn waits_for_shelf(&self, view: &PlacementView<'_>, successor: &Assignment, now: Duration) -> bool {
        let (group, shelf) = (successor.group, successor.place.shelf);
        // A group has one replica in transit, so waiting would delay its other repairs and moves.
        let delays_others = view.roles.is_remote_learner(successor)
            || view
                .groups
                .get(&group)
                .is_some_and(|rows| !vacancies(rows, group).is_empty());
        if delays_others || view.replanned_target(successor, ShelfUse::Open) != Some(shelf) {
            return false;
        }
        let replaces_lost = view.predecessor(successor).is_some_and(|row| row.retired);
        !self.is_long_unavailable(shelf, now)
            || replaces_lost && view.replanned_target(successor, ShelfUse::Away).is_none()
    }
}

impl PlannerInput<'_> {
    /// The groups with a lost voter that some shelf can take now. They start no copy to the standby, which may take hours.
    #[must_use]
    pub fn groups_awaiting_repair(&self) -> BTreeSet<GroupId> {
        let lost = self.groups.iter().flat_map(|(group, rows)| vacancies(rows, *group));
        let mut lost_voters = Vec::from_iter(lost.filter(|row| row.votes));
        if !lost_voters.is_empty() {
            let uses = self.expected_uses(&BTreeSet::new());
            let view = self.view(&uses);
            let loads = Loads::of(&view);
            lost_voters.retain(|row| view.choose_target(row, MoveReason::Lost, &loads).is_some());
        }
        lost_voters.iter().map(|row| row.group).collect()
    }
}

/// The incomplete learners at the standby whose groups could otherwise replace a lost voter. A group has one replica in transit.
fn learners_delaying_repairs(input: &PlannerInput<'_>, roles: &ShelfRoles, wall_ms: u64) -> Vec<Assignment> {
    let rows = input.groups.values().flatten();
    let incoming = rows.filter(|row| !row.retired && row.stage != Stage::Member && roles.is_remote_learner(row));
    let mut learners = Vec::from_iter(incoming.copied());
    if learners.is_empty() || has_too_many_losses(input, wall_ms) {
        return Vec::new();
    }
    let groups = input.groups_awaiting_repair();
    learners.retain(|row| groups.contains(&row.group));
    learners
}

/// Returns the reason that blocks all moves for balance or class.
pub(crate) fn balance_blocker(input: &PlannerInput<'_>, wall_ms: u64) -> Option<BalanceBlocker> {
    let roles = ShelfRoles::new(input.sites);
    let losses = has_too_many_losses(input, wall_ms).then_some(BalanceBlocker::Losses);
    losses.or_else(|| blocker_among(input, wall_ms, |row| !roles.is_remote_learner(row)))
}

/// Returns the reason that blocks such moves only at the standby.
pub(crate) fn standby_balance_blocker(input: &PlannerInput<'_>, wall_ms: u64) -> Option<BalanceBlocker> {
    let roles = ShelfRoles::new(input.sites);
    if !roles.has_primary() {
        return None;
    }
    blocker_among(input, wall_ms, |row| roles.is_remote_learner(row))
}

/// The first fault of the replicas that pass `is_counted`. Shelves without replicas are ignored: a large cluster always has a
/// dead disk.
fn blocker_among(
    input: &PlannerInput<'_>,
    wall_ms: u64,
    is_counted: impl Fn(&Assignment) -> bool,
) -> Option<BalanceBlocker> {
    let groups = input.groups;
    let condition = |shelf: &ShelfId| input.shelves.get(shelf).copied().unwrap_or_default();
    let live_rows = || groups.values().flatten().filter(|row| !row.retired && is_counted(row));
    let unavailable_shelf = live_rows()
        .map(|row| row.place.shelf)
        .find(|shelf| condition(shelf).is_unavailable);
    let incomplete_group = groups.iter().find(|(group, rows)| {
        // A successor fills the gap only when it is complete.
        let members = rows.iter().filter(|row| row.stage == Stage::Member);
        vacancies(&Vec::from_iter(members.copied()), **group)
            .iter()
            .any(&is_counted)
    });
    let mut source_shelves = live_rows().filter(|row| row.stage != Stage::Member).filter_map(|row| {
        let mut rows = groups.get(&row.group)?.iter();
        Some(rows.find(|other| Some(other.replica) == row.succeeds)?.place.shelf)
    });
    let drained = source_shelves.find(|shelf| condition(shelf).drain.is_some());
    let failed_successor = lost_within(groups, BALANCE_FAILURE_BACKOFF_MS, wall_ms)
        .find(|row| row.stage != Stage::Member && is_counted(row));
    let reasons = [
        unavailable_shelf.map(BalanceBlocker::Away),
        incomplete_group.map(|(group, _)| BalanceBlocker::Repair(*group)),
        drained.map(BalanceBlocker::Drain),
        failed_successor.map(|row| BalanceBlocker::FailedMove(row.place.shelf)),
    ];
    reasons.into_iter().flatten().next()
}

/// Recently lost replicas. Log timestamps stay ahead of real time after a clock ran fast, so timestamps far in the future are
/// ignored.
fn lost_within(groups: &Groups, window_ms: u64, wall_ms: u64) -> impl Iterator<Item = &Assignment> {
    let is_recent = move |ms: u64| ms.abs_diff(wall_ms) < window_ms;
    groups
        .values()
        .flatten()
        .filter(move |row| row.lost_ms.is_some_and(is_recent))
}

/// Whether so many shelves were lost recently that a mistake is more likely than real failures. Only active sites count. In a
/// stretched cluster, all losses at one site are one failure, such as a power cut.
pub(crate) fn has_too_many_losses(input: &PlannerInput<'_>, wall_ms: u64) -> bool {
    let lost = lost_within(input.groups, LOSS_WINDOW_MS, wall_ms).filter(|row| row.stage == Stage::Member);
    let roles = ShelfRoles::new(input.sites);
    let lost = lost.filter(|row| roles.of(row) == SiteRole::Active);
    let (nodes, shelves): (BTreeSet<NodeId>, BTreeSet<ShelfId>) =
        lost.map(|row| (row.place.node, row.place.shelf)).unzip();
    let active = || input.sites.iter().filter(|location| location.is_active());
    let affected = active().filter(|location| nodes.contains(&location.node));
    let affected_sites = BTreeSet::from_iter(affected.map(ShelfLocation::site_name));
    if affected_sites.len() <= 1 && input.site_rule().is_stretched() {
        return false;
    }
    let all_nodes: BTreeSet<NodeId> = active().map(|location| location.node).collect();
    match all_nodes.len() {
        1 => shelves.len() >= 2,
        _ => nodes.len() >= 2 && shelves.len() * 4 > active().count(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{World, shelf_id, unavailable};

    const REPLACE_DELAY: Duration = Duration::from_secs(900);
    const START: Duration = Duration::ZERO;
    const WALL_MS: u64 = 1_800_000_000_000;

    #[test]
    fn replicas_move_only_after_one_planner_saw_a_continuous_outage() {
        let world = World::with_shelves(&[2, 2, 2]);
        let situation = world.planner_input(&[(shelf_id(0, 0), unavailable())]);
        let mut planner = Planner::new(REPLACE_DELAY, START);
        assert_eq!(planner.plan(&situation, START, WALL_MS).moves, []);
        planner.reset_timers(REPLACE_DELAY / 2);
        assert_eq!(planner.plan(&situation, REPLACE_DELAY, WALL_MS).moves, []);
        let first = planner.plan(&situation, 2 * REPLACE_DELAY, WALL_MS).moves[0];
        assert_eq!((first.reason, first.to), (MoveReason::Away, shelf_id(0, 1)));
    }

    #[test]
    fn many_recent_losses_stop_all_moves_and_are_reported_once() {
        let hour = 3_600_000;
        // In the last case, the loss was stamped by a clock that was ahead.
        for (lost_ms, should_stop) in [
            (WALL_MS - 1, true),
            (WALL_MS + 1, true),
            (WALL_MS - hour, false),
            (WALL_MS + hour, false),
        ] {
            let mut world = World::with_shelves(&[1, 1, 1]);
            for node in [1, 2] {
                let mut rows = world.groups.get_mut(&GroupId(node.into())).unwrap().iter_mut();
                let lost = rows.find(|row| row.place.shelf == shelf_id(node, 0)).unwrap();
                (lost.retired, lost.lost_ms) = (true, Some(lost_ms));
            }
            let mut planner = Planner::new(REPLACE_DELAY, START);
            for is_first in [true, false] {
                let decisions = planner.plan(&world.planner_input(&[]), START, WALL_MS);
                assert_eq!(
                    (decisions.moves.is_empty(), decisions.too_many_losses),
                    (should_stop, should_stop && is_first)
                );
            }
        }
    }

    #[test]
    fn a_successor_is_abandoned_when_its_shelf_stays_away() {
        let mut world = World::with_shelves(&[2, 2, 2]);
        let successor = world.begin_move(shelf_id(0, 0), shelf_id(0, 1));
        let situation = world.planner_input(&[(shelf_id(0, 1), unavailable())]);
        let mut planner = Planner::new(REPLACE_DELAY, START);
        assert_eq!(planner.plan(&situation, START, WALL_MS).abandoned, []);
        let later_decisions = planner.plan(&situation, INCOMING_STALL_TIMEOUT, WALL_MS);
        assert_eq!(later_decisions.abandoned, [(successor, "its shelf went away")]);
    }

    /// A lost replica is being rebuilt on its own shelf, which becomes unavailable. Returns whether the successor is abandoned
    /// after a reboot's time, and after the replace delay.
    fn is_rebuild_abandoned(shelves: &[u8], further_losses: usize) -> [bool; 2] {
        let (mut world, shelf) = (World::with_shelves(shelves), shelf_id(0, 0));
        let group = world.groups_on(shelf).pop_last().unwrap();
        let rows = world.groups.get_mut(&group).unwrap();
        rows.sort_by_key(|row| row.place.shelf != shelf);
        rows.push(Assignment {
            replica: ReplicaId(999),
            succeeds: Some(rows[0].replica),
            stage: Stage::Joining,
            ..rows[0]
        });
        rows[..=further_losses].iter_mut().for_each(|row| row.retired = true);
        let situation = world.planner_input(&[(shelf, unavailable())]);
        let mut planner = Planner::new(REPLACE_DELAY, START);
        planner.plan(&situation, START, WALL_MS);
        [2 * INCOMING_STALL_TIMEOUT, REPLACE_DELAY]
            .map(|now| !planner.plan(&situation, now, WALL_MS).abandoned.is_empty())
    }

    #[test]
    fn rebuild_outlasts_a_reboot_and_moves_only_if_there_is_another_place() {
        assert_eq!(is_rebuild_abandoned(&[1, 1, 1], 0), [false, false]);
        assert_eq!(is_rebuild_abandoned(&[2, 2, 2], 0), [false, true]);
    }

    #[test]
    fn rebuild_does_not_wait_for_its_shelf_while_another_replica_is_lost() {
        assert_eq!(is_rebuild_abandoned(&[1, 1, 1], 1), [true, true]);
    }
}
