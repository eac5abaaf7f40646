//! Groups get back to all their replicas: the simulator keeps the rows that a cluster has in its directory, and every machine
//! does about them what the product's nodes do, by the same planner and steps (the crate `placement`).
//!
//! Invariant: a step is taken only by a machine that runs, on its own disks or for groups that it leads.

use std::collections::BTreeSet;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, Weak};
use std::time::Duration;

use mail_model::{GroupId, ReplicaId, ShelfId};
use placement::{
    Assignment, Drain, Labels, LocalStep, Move, OnShelf, Planner, SeatPlanner, SeatStep, Situation, Spot, Stage, Why,
    by_group, group_plan, is_in_motion, is_whole, local_steps, may_retire, vacancies, wanted_members, wanted_votes,
};
use replication::simulation::{self, SimTypes};
use replication::{GivenUp, GroupPlan, Health, Mending, ReplicaPlace, Replicator};
use shelf::{ReplicaState, Shelf, ShelfError};

use super::journal::Journal;
use super::levels::{self, Levels};
use super::oracle::Violation;
use super::seats::SeatRows;
use super::world::{Machine, World, lock, right_time_ms};

/// Time between two looks.
const LOOK: Duration = Duration::from_millis(300);

/// In one of so many looks the replicas of a group are compared.
const COMPARED_ONE_IN: u64 = 30;

/// How long a shelf may be away before its replicas are made elsewhere: so short that it happens in many runs.
const REPLACE_AFTER: Duration = Duration::from_secs(8);

/// What a cluster has in its directory of its groups.
pub struct Directory {
    rows: Mutex<Vec<Assignment>>,
    spots: Vec<Spot>,
    pub(super) seats: Mutex<SeatRows>,
    successions: AtomicUsize,
    drained: Mutex<Option<ShelfId>>,
    /// Whether intact replicas move. They do while faults go on, and stand still while the oracle looks at them.
    moves_intact: AtomicBool,
    /// Levels of the cluster and the groups.
    pub levels: Levels,
}

impl Directory {
    /// As the groups are founded.
    pub(super) fn of(places: &[ReplicaPlace], groups: &[GroupPlan]) -> Self {
        let spot = |place: &ReplicaPlace| Spot {
            node: place.node,
            shelf: place.shelf,
            labels: Labels::default(),
            weight: 1,
        };
        let nodes: BTreeSet<_> = places.iter().map(|place| place.node).collect();
        Self {
            rows: Mutex::new(groups.iter().flat_map(GroupPlan::assignments).collect()),
            spots: places.iter().map(spot).collect(),
            seats: Mutex::new(SeatRows::after(groups)),
            successions: AtomicUsize::new(0),
            drained: Mutex::default(),
            moves_intact: AtomicBool::new(false),
            levels: Levels::of(nodes.into_iter(), groups.iter().map(|plan| plan.group)),
        }
    }

    pub(super) fn rows(&self) -> MutexGuard<'_, Vec<Assignment>> {
        lock(&self.rows)
    }

    fn change(&self, replica: ReplicaId, change: impl Fn(&mut Assignment)) {
        self.rows()
            .iter_mut()
            .filter(|row| row.replica == replica)
            .for_each(change);
    }

    /// Gives a replica up, unless its group needs it.
    pub(super) fn give_up(&self, replica: ReplicaId) {
        let may = may_retire(&self.rows(), &[replica].into());
        if may.is_ok() {
            // Only the last loss counts as recent. Otherwise the planner would wait for a human in most runs.
            self.rows().iter_mut().for_each(|row| row.lost_ms = None);
            self.change(replica, |row| (row.retired, row.lost_ms) = (true, Some(wall_ms())));
        }
    }

    /// Whether every group has all its replicas, and none is on its way.
    #[must_use]
    pub fn is_whole(&self) -> bool {
        let rows = self.rows();
        let groups: BTreeSet<GroupId> = rows.iter().map(|row| row.group).collect();
        groups.into_iter().all(|group| is_whole(&rows, group))
    }

    /// What is on its way, and whose place is vacant.
    pub(super) fn in_motion(&self) -> Vec<Assignment> {
        let rows = self.rows();
        let groups: BTreeSet<GroupId> = rows.iter().map(|row| row.group).collect();
        let vacant = groups.into_iter().flat_map(|group| vacancies(&rows, group));
        let on_its_way = rows.iter().filter(|row| !row.retired && row.stage != Stage::Member);
        vacant.chain(on_its_way.copied()).collect()
    }

    /// How many successors have taken a place.
    #[must_use]
    pub fn successions(&self) -> usize {
        self.successions.load(Ordering::Relaxed)
    }

    /// A replica has taken its place: who had it before is not needed any more, lost or not.
    fn join(&self, replica: ReplicaId) {
        let is_joining = |row: &Assignment| row.replica == replica && row.stage == Stage::Joining && !row.retired;
        let Some(row) = self.rows().iter().copied().find(is_joining) else {
            return;
        };
        self.change(replica, |row| row.stage = Stage::Member);
        if let Some(before) = row.succeeds {
            self.successions.fetch_add(1, Ordering::Relaxed);
            self.change(before, |row| row.retired = true);
        }
    }

    /// Lets intact replicas move, or stops that and cancels the drain.
    pub(super) fn let_intact_move(&self, may_move: bool) {
        self.moves_intact.store(may_move, Ordering::Relaxed);
        *lock(&self.drained) = None;
    }

    /// Drains a shelf of `group`, in place of the last one. Returns whether the group has another shelf to move to.
    pub(super) fn drain(&self, world: &World, group: GroupId) -> bool {
        let members: Vec<_> = wanted_members(&self.rows(), group).into_values().collect();
        let (place, _) = world.pick(&members);
        let has_spare = self.spots.len() > members.len();
        *lock(&self.drained) = has_spare.then_some(place.shelf);
        has_spare
    }

    /// Asks the planner of the machine that knows `health`, and enters its decisions.
    fn plan(&self, (planner, seat_planner): &mut (Planner, SeatPlanner), health: &Health) {
        let (groups, drained) = (by_group(&self.rows()), *lock(&self.drained));
        let situation = Situation {
            spots: &self.spots,
            groups: &groups,
            shelves: health.conditions(&self.spots, |shelf| (Some(shelf) == drained).then_some(Drain::Safely)),
        };
        seat_planner.note_long_away(planner.long_away(simulation::elapsed()));
        let reseated = self.plan_seats(seat_planner, &situation, wall_ms());
        let mut decisions = planner.plan(&situation, simulation::elapsed(), wall_ms());
        decisions.moves.retain(|found| !reseated.contains(&found.from.group));
        for (row, _) in decisions.abandoned {
            self.give_up(row.replica);
        }
        for found in decisions.moves {
            if found.why == Why::Lost || self.moves_intact.load(Ordering::Relaxed) {
                self.enter(found);
            }
        }
    }

    /// Enters a successor. Panics where the real directory would refuse it.
    fn enter(&self, Move { from, to, .. }: Move) {
        let mut rows = self.rows();
        let is_there = |row: &Assignment| row.group == from.group && row.place.shelf == to && !row.retired;
        assert!(
            !is_in_motion(&rows, from.group) && !rows.iter().any(is_there),
            "{from:?} cannot move to {to}"
        );
        let spot = self.spots.iter().find(|spot| spot.shelf == to);
        rows.push(Assignment {
            replica: lock(&self.seats).new_replica(),
            place: spot.expect("a shelf of the cluster").place(),
            retired: false,
            succeeds: Some(from.replica),
            stage: Stage::Planned,
            lost_ms: None,
            ..from
        });
    }
}

fn wall_ms() -> u64 {
    right_time_ms().unsigned_abs()
}

/// Runs the planners of all machines, until the world is gone. The simulator has no system group: the first machine that hears a
/// majority plays its leader.
pub(super) async fn plan(world: Weak<World>) {
    let mut planners = Vec::new();
    loop {
        simulation::sleep(LOOK).await;
        let Some(world) = world.upgrade() else { return };
        let (machines, now) = (world.machines.len(), simulation::elapsed());
        planners.resize_with(machines, || (Planner::new(REPLACE_AFTER, now), SeatPlanner::default()));
        let mut is_led = false;
        for (machine, planner) in world.machines.iter().zip(&mut planners) {
            match machine.replicator().map(|(_, replicator)| replicator.health()) {
                Some(health) if !is_led && health.dead.len() * 2 < machines => {
                    is_led = true;
                    world.directory.plan(planner, &health);
                }
                _ => planner.0.stand_down(now),
            }
        }
    }
}

/// What one machine does about the places, until the world is gone.
pub(super) async fn tend(world: Weak<World>, number: usize) {
    loop {
        simulation::sleep(LOOK).await;
        let Some(world) = world.upgrade() else { return };
        let machine = &world.machines[number];
        if let Some((replicator, shelves)) = machine.running() {
            tend_machine(&world, machine, &replicator, &shelves).await;
        }
    }
}

async fn tend_machine(world: &Arc<World>, machine: &Machine, replicator: &Replicator<SimTypes>, shelves: &[Shelf]) {
    if !levels::announce(world, machine, replicator, shelves) {
        return;
    }
    let (journal, takes) = (world.journal(machine), world.takes(machine));
    let rows = world.directory.rows().clone();
    let SeatRows { seats, gone, .. } = lock(&world.directory.seats).clone();
    // One that is too old has not heard yet of levels that it does not know.
    let level = |group| world.directory.levels.group(group).min(takes);
    let groups = by_group(&rows);
    let open = groups.iter().filter(|(group, _)| !seats.forming.contains(group));
    let plans = open.map(|(group, rows)| group_plan(rows, *group, level(*group)));
    let given_up = rows.iter().filter(|row| row.retired).map(|row| row.replica);
    let given_up = GivenUp {
        recovered_ms: 0,
        replicas: given_up.collect(),
        gone: gone.clone(),
    };
    replicator.set_placement(plans.collect(), given_up);
    for ((id, _), shelf) in machine.disks.iter().zip(shelves) {
        let place = ReplicaPlace {
            node: machine.id,
            shelf: *id,
        };
        replicator.restart_stopped(*id).await;
        // A disk that has failed is for the next start.
        let Ok(on_shelf) = shelf.replicas() else { continue };
        let on_shelf = on_shelf.into_iter().map(|info| OnShelf {
            replica: info.id,
            group: info.group,
            // A doubtful one is as good as lost until it is given up, and then it is to be retired.
            retired: match info.state {
                ReplicaState::Active => false,
                ReplicaState::Retired => true,
                ReplicaState::Doubtful => {
                    !gone.contains(info.id) && !rows.iter().any(|row| row.replica == info.id && row.retired)
                }
            },
        });
        let on_shelf: Vec<_> = on_shelf.collect();
        for step in local_steps(&rows, *id, &on_shelf)
            .into_iter()
            .chain(gone.local_steps(&on_shelf))
        {
            // What fails now is tried again.
            let _ = take(world, step, replicator, shelf, place, journal).await;
        }
    }
    let mending = groups.iter().map(|(group, rows)| mend(world, rows, *group, replicator));
    futures::future::join_all(mending).await;
}

async fn mend(world: &World, rows: &[Assignment], group: GroupId, replicator: &Replicator<SimTypes>) {
    levels::take_up(world, replicator, group).await;
    let caught_up = replicator.caught_up(group);
    for row in rows
        .iter()
        .filter(|row| row.is_on_new_seat() && caught_up.contains(&row.replica))
    {
        world.directory.join(row.replica);
    }
    let is_current = async { world.directory.rows().iter().filter(|row| row.group == group).eq(rows) };
    if let Some(wanted) = wanted_votes(rows, group) {
        if let Ok(Mending::Voting(number, voters)) = replicator.change_votes(group, &wanted, is_current).await {
            // Another leader may have said so before.
            let _ = world.directory.take(group, &SeatStep::End(number, voters));
        }
        return;
    }
    let wanted = wanted_members(rows, group);
    if let Ok(Mending::Done) = replicator.mend_members(group, &wanted, is_current).await {
        for row in rows
            .iter()
            .filter(|row| wanted.contains_key(&row.replica) && !row.is_on_new_seat())
        {
            world.directory.join(row.replica);
        }
        if world.random(COMPARED_ONE_IN) == 0
            && world.compares.load(Ordering::Relaxed)
            && let Ok(Some(comparison)) = replicator.compare(group).await
        {
            for (odd, _) in comparison.odd_ones().unwrap_or_default() {
                world.oracle.found(Violation::Odd { group, replica: odd });
                world.directory.give_up(odd);
            }
        }
    }
}

async fn take(
    world: &World,
    step: LocalStep,
    replicator: &Replicator<SimTypes>,
    shelf: &Shelf,
    place: ReplicaPlace,
    journal: Journal,
) -> Result<(), ShelfError> {
    match step {
        LocalStep::Make(replica, group) => drop(shelf.create_replica(replica, group)?),
        LocalStep::Announce(replica) => {
            let started = replicator.runs(replica)
                || replicator
                    .start_replica(shelf.replica(replica)?, place, Arc::new(journal))
                    .await
                    .is_ok();
            if started {
                world.directory.change(replica, |row| row.stage = Stage::Joining);
            }
        }
        LocalStep::Found(replica) => drop(replicator.found_alone(replica).await),
        LocalStep::GiveUp(replica) => world.directory.give_up(replica),
        LocalStep::Retire(replica) => {
            replicator.end_replica(replica).await;
            shelf.retire_replica(replica)?;
        }
        LocalStep::Remove(replica) => shelf.remove_retired(replica)?,
    }
    Ok(())
}
