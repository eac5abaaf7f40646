//! Derives the next steps from the goal and the rows. No list of steps is stored, so any node can continue.
//!
//! Invariants
//! - A group repairs lost voters before it gains any.
//! - A group waits for a shelf that is unavailable or on probation, and does not substitute a less safe one.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use mail_model::{GroupId, NodeId, ShelfId};

use super::{SeatStep, Seats, mail_group_count, voter_count};
use crate::assignment::{Assignment, Groups, Stage};
use crate::limits::{
    ARRIVAL_STOPPED_MAX, ARRIVING_PER_SHELF_MAX, FORMING_GROUPS_MAX, LOSSES_WITHIN_MS, RESTED_FOR, SEAT_STEPS_AT_ONCE,
};
use crate::room::Room;
use crate::situation::{Condition, Situation};
use crate::spots::{Shared, ShelfSite, price};
use crate::succession::{holders, is_in_motion, is_whole};

/// Plans seat changes on the leader of the system group. Times are as for [`crate::Planner`].
#[derive(Default)]
pub struct SeatPlanner {
    forming_since: BTreeMap<GroupId, Duration>,
    long_away: BTreeSet<ShelfId>,
    rest: Option<Rest>,
}

/// Recorded after an empty plan. The planner skips planning for a while, unless the cluster changes.
struct Rest {
    until: Duration,
    shelves: BTreeMap<ShelfId, Condition>,
    seats: Seats,
    groups: Groups,
}

impl Rest {
    fn goes_on(&self, situation: &Situation<'_>, seats: &Seats, now: Duration) -> bool {
        now < self.until
            && self.seats == *seats
            && self.shelves == situation.shelves
            && self.groups == *situation.groups
    }
}

impl SeatPlanner {
    /// Records the result of [`crate::Planner::long_unavailable_shelves`].
    pub fn note_long_away(&mut self, shelves: BTreeSet<ShelfId>) {
        if self.long_away != shelves {
            (self.long_away, self.rest) = (shelves, None);
        }
    }

    /// The steps to take now, in this order. `next_group` is the number of the next new group.
    pub fn plan(
        &mut self,
        situation: &Situation<'_>,
        seats: &Seats,
        next_group: GroupId,
        now: Duration,
        wall_ms: u64,
    ) -> Vec<(GroupId, SeatStep)> {
        if self
            .rest
            .as_ref()
            .is_some_and(|rest| rest.goes_on(situation, seats, now))
        {
            return Vec::new();
        }
        self.forming_since.retain(|group, _| seats.forming.contains(group));
        let (mut shelves, mut steps) = (Shelves::of(situation, &self.long_away), Vec::new());
        for (&group, rows) in situation.groups {
            let goal = seats.goal.voters(group);
            let next = if seats.forming.contains(&group) {
                let is_late = now >= *self.forming_since.entry(group).or_insert(now) + ARRIVAL_STOPPED_MAX;
                shelves.form(group, rows, goal.unwrap_or(1), is_late)
            } else if steps.len() >= SEAT_STEPS_AT_ONCE {
                continue;
            } else if may_forget(group, rows, wall_ms) {
                vec![SeatStep::Forget]
            } else {
                let goal = goal.unwrap_or_else(|| voter_count(rows, group));
                shelves.resize(group, rows, goal, ARRIVING_PER_SHELF_MAX)
            };
            steps.extend(next.into_iter().map(|step| (group, step)));
        }
        let missing = seats
            .goal
            .groups
            .unwrap_or(0)
            .saturating_sub(mail_group_count(situation.groups));
        let at_once = FORMING_GROUPS_MAX.saturating_sub(seats.forming.len());
        for group in (next_group.0..u32::MAX).take(missing.min(at_once)) {
            let found = shelves.found(seats.goal.replicas.unwrap_or(1));
            steps.extend(found.map(|step| (GroupId(group), step)));
        }
        self.rest = (steps.is_empty() && seats.forming.is_empty()).then(|| Rest {
            until: now + RESTED_FOR,
            shelves: situation.shelves.clone(),
            seats: seats.clone(),
            groups: situation.groups.clone(),
        });
        steps
    }
}

impl Situation<'_> {
    /// The groups once the directory has dropped the learners that it does not need, for a forecast of a drain.
    #[must_use]
    pub fn without_surplus_learners(&self) -> Groups {
        let mut groups = self.groups.clone();
        if let Some(rows) = groups.get_mut(&GroupId::SYSTEM) {
            let seated = holders(rows, GroupId::SYSTEM).chain(rows.iter().filter(|row| row.is_on_new_seat()));
            let (voters, learners): (Vec<&Assignment>, Vec<_>) = seated.partition(|row| row.votes);
            let nodes = Vec::from_iter(voters.iter().map(|row| row.place.node));
            let steps = Shelves::of(self, &BTreeSet::new()).one_on_each_node(&nodes, learners);
            rows.retain(|row| !steps.contains(&SeatStep::Drop(row.replica)));
        }
        groups
    }
}

/// The move planner counts recent losses by their rows, so those rows are retained for a while.
fn may_forget(group: GroupId, rows: &[Assignment], wall_ms: u64) -> bool {
    let mut losses = rows.iter().filter_map(|row| row.lost_ms);
    rows.iter().any(|row| row.retired)
        && losses.all(|ms| ms.abs_diff(wall_ms) >= LOSSES_WITHIN_MS)
        && is_whole(rows, group)
}

/// A shelf, with replica counts that include this plan's changes so far.
struct Shelf<'a> {
    spot: &'a ShelfSite,
    condition: Condition,
    /// Its replicas move to other shelves because it is drained or has long been unavailable.
    is_vacated: bool,
    replicas: u64,
    arriving: usize,
}

impl Shelf<'_> {
    /// Its load by weight, with `more` replicas.
    fn price(&self, more: u64) -> u64 {
        price(self.replicas + more, self.spot.weight.into())
    }

    fn is_well(&self) -> bool {
        !self.condition.is_away && !self.condition.is_unfit
    }
}

struct Shelves<'a>(BTreeMap<ShelfId, Shelf<'a>>);

impl<'a> Shelves<'a> {
    fn of(situation: &Situation<'a>, long_away: &BTreeSet<ShelfId>) -> Self {
        let shelf = |spot: &'a ShelfSite| {
            let condition = *situation.shelves.get(&spot.shelf)?;
            Some((
                spot.shelf,
                Shelf {
                    spot,
                    condition,
                    is_vacated: condition.drain.is_some() || condition.is_away && long_away.contains(&spot.shelf),
                    replicas: 0,
                    arriving: 0,
                },
            ))
        };
        let mut shelves = Self(situation.spots.iter().filter_map(shelf).collect());
        let rows = situation.groups.values().flatten();
        for row in rows.filter(|row| !row.retired && (!row.votes || row.will_vote())) {
            shelves.count(row.place.shelf, row.stage);
        }
        shelves
    }

    fn count(&mut self, shelf: ShelfId, stage: Stage) {
        if let Some(shelf) = self.0.get_mut(&shelf) {
            shelf.replicas += 1;
            shelf.arriving += usize::from(stage != Stage::Member);
        }
    }

    /// The shelf of a replica that runs.
    fn running(&self, row: &Assignment) -> Option<&Shelf<'a>> {
        self.0
            .get(&row.place.shelf)
            .filter(|shelf| !row.retired && !shelf.condition.is_away)
    }

    fn spots<'r>(&self, rows: impl Iterator<Item = &'r Assignment>) -> Vec<&'a ShelfSite> {
        rows.filter_map(|row| Some(self.0.get(&row.place.shelf)?.spot))
            .collect()
    }

    /// Whether all these replicas run, and one of them is fit to lead.
    fn can_vote(&self, voters: &[&Assignment]) -> bool {
        voters.iter().all(|row| self.running(row).is_some())
            && voters.iter().filter_map(|row| self.running(row)).any(Shelf::is_well)
    }

    /// The safest shelves for `count` more voters. Among equals, one that has a learner already comes first.
    fn choose(
        &self,
        mut voters: Vec<&'a ShelfSite>,
        learners: &[&Assignment],
        count: usize,
    ) -> Option<Vec<&'a ShelfSite>> {
        let has_learner = |shelf: &Shelf<'_>| learners.iter().any(|row| row.place.shelf == shelf.spot.shelf);
        let before = voters.len();
        for _ in 0..count {
            let free = self.0.values().filter(|shelf| {
                let has_room = shelf.condition.room == Room::Enough || has_learner(shelf);
                has_room && shelf.condition.drain.is_none() && voters.iter().all(|spot| spot.shelf != shelf.spot.shelf)
            });
            let best = free.min_by_key(|shelf| {
                let shared = Shared::of(shelf.spot, voters.iter().copied());
                (shared, !has_learner(shelf), !shelf.is_well(), shelf.price(1))
            })?;
            voters.push(best.spot);
        }
        Some(voters.split_off(before))
    }

    /// Bootstraps a group only if all its replicas can be placed now.
    fn found(&mut self, voters: usize) -> Option<SeatStep> {
        let chosen = self.choose(Vec::new(), &[], voters)?;
        let are_well = chosen.iter().all(|spot| self.0[&spot.shelf].is_well());
        let founder = chosen.first().filter(|_| are_well)?;
        self.count(founder.shelf, Stage::Planned);
        Some(SeatStep::Found(founder.place()))
    }

    fn form(&mut self, group: GroupId, rows: &[Assignment], goal: usize, is_late: bool) -> Vec<SeatStep> {
        if is_late || rows.iter().any(|row| row.retired) {
            vec![SeatStep::Discard]
        } else if is_whole(rows, group) && voter_count(rows, group) >= goal {
            vec![SeatStep::Open]
        } else {
            // Its replicas are empty, and need not queue behind large ones.
            self.resize(group, rows, goal, usize::MAX)
        }
    }

    fn resize(&mut self, group: GroupId, rows: &[Assignment], goal: usize, arriving_max: usize) -> Vec<SeatStep> {
        let (voters, mut learners): (Vec<&Assignment>, Vec<_>) = holders(rows, group).partition(|row| row.votes);
        if let Some(change) = rows.iter().find_map(|row| row.vote_change) {
            let after: Vec<_> = holders(rows, group).filter(|row| row.will_vote()).collect();
            let is_wanted = after.len().cmp(&voters.len()) == goal.cmp(&voters.len());
            let stays = change.is_called_off || is_wanted && self.can_vote(&after);
            return Vec::from_iter((!stays).then_some(SeatStep::CallOff(change.number)));
        }
        let is_successor = |row: &Assignment| !row.retired && row.stage != Stage::Member && row.succeeds.is_some();
        // Unavailable voters may never return. A learner may then be the group's only copy.
        let running = voters.iter().filter_map(|row| self.running(row)).count();
        if rows.iter().any(is_successor) || running * 2 <= voters.len() {
            return Vec::new();
        }
        learners.extend(rows.iter().filter(|row| row.is_on_new_seat()));
        let is_resting = !is_in_motion(rows, group);
        if goal < voters.len() && is_resting {
            return Vec::from_iter(self.shrink(voters));
        }
        let good: Vec<_> = learners.iter().copied().filter(|row| !row.retired).collect();
        let grows = goal > voters.len() && voters.iter().all(|row| !row.retired);
        let Some(chosen) = self.choose(self.spots(voters.iter().copied()), &good, if grows { 2 } else { 0 }) else {
            return Vec::new();
        };
        let is_chosen = |row: &&Assignment| !row.retired && chosen.iter().any(|spot| spot.shelf == row.place.shelf);
        let (coming, others): (Vec<_>, Vec<_>) = learners.into_iter().partition(is_chosen);
        let after = [&voters[..], &coming[..]].concat();
        let mut steps = match group {
            GroupId::SYSTEM => {
                let nodes = voters
                    .iter()
                    .map(|row| row.place.node)
                    .chain(chosen.iter().map(|spot| spot.node));
                self.one_on_each_node(&Vec::from_iter(nodes), others)
            }
            _ => others.iter().map(|row| SeatStep::Drop(row.replica)).collect(),
        };
        match coming[..] {
            [one, other] if is_resting && steps.is_empty() && self.can_vote(&after) => {
                steps.push(SeatStep::Mark([one.replica, other.replica]));
            }
            _ => steps.extend(self.add(chosen, &coming, arriving_max)),
        }
        steps
    }

    /// Adds the seats that are missing on the `chosen` shelves: all of them or none.
    fn add(&mut self, mut chosen: Vec<&ShelfSite>, there: &[&Assignment], arriving_max: usize) -> Vec<SeatStep> {
        chosen.retain(|spot| there.iter().all(|row| row.place.shelf != spot.shelf));
        let mut shelves = chosen.iter().map(|spot| &self.0[&spot.shelf]);
        if !shelves.all(|shelf| shelf.is_well() && shelf.arriving < arriving_max) {
            return Vec::new();
        }
        for spot in &chosen {
            self.count(spot.shelf, Stage::Planned);
        }
        chosen.iter().map(|spot| SeatStep::Add(spot.place())).collect()
    }

    /// Gives the system group one seat per node that is not vacated. `voters` has the node of each voter. If a node is left
    /// without a replica, the move planner moves one there that is lost, vacated or shares a node with another.
    fn one_on_each_node(&mut self, voters: &[NodeId], mut learners: Vec<&Assignment>) -> Vec<SeatStep> {
        let staying = || self.0.values().filter(|shelf| !shelf.is_vacated);
        let mut unserved: BTreeSet<NodeId> = staying().map(|shelf| shelf.spot.node).collect();
        let wanted = unserved.len().saturating_sub(voters.len());
        unserved.retain(|node| !voters.contains(node));
        learners.sort_by_key(|row| row.retired);
        let (useful, idle): (Vec<&Assignment>, Vec<_>) =
            learners.iter().partition(|row| unserved.remove(&row.place.node));
        if learners.len() >= wanted {
            let surplus = useful.iter().chain(&idle).skip(wanted);
            return surplus.map(|row| SeatStep::Drop(row.replica)).collect();
        }
        let open = staying().filter(|shelf| shelf.is_well() && shelf.condition.room == Room::Enough);
        let best = open
            .filter(|shelf| unserved.contains(&shelf.spot.node))
            .min_by_key(|shelf| shelf.price(1));
        // The directory is small, and a node needs it soon.
        self.add(Vec::from_iter(best.map(|shelf| shelf.spot)), &[], usize::MAX)
    }

    /// Marks the two most dispensable voters for demotion.
    fn shrink(&mut self, mut voters: Vec<&Assignment>) -> Option<SeatStep> {
        let mut take_worst = || {
            let worst = (0..voters.len()).max_by_key(|at| {
                let others = voters.iter().copied().filter(|row| row.replica != voters[*at].replica);
                let others = self.spots(others.filter(|row| self.running(row).is_some()));
                let rank = self.running(voters[*at]).map(|shelf| {
                    let shared = Shared::of(shelf.spot, others.into_iter());
                    (
                        shelf.condition.drain.is_some(),
                        shared,
                        !shelf.is_well(),
                        shelf.condition.room,
                        shelf.price(0),
                    )
                });
                (rank.is_none(), rank)
            });
            Some(voters.remove(worst?))
        };
        let leaving = [take_worst()?, take_worst()?];
        if !self.can_vote(&voters) {
            return None;
        }
        for row in leaving {
            let shelf = self.0.entry(row.place.shelf);
            shelf.and_modify(|shelf| shelf.replicas = shelf.replicas.saturating_sub(1));
        }
        Some(SeatStep::Mark(leaving.map(|row| row.replica)))
    }
}
