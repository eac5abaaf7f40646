//! Adds, drains, removes and replaces nodes and shelves under load. In each change, a fault is injected after every command and
//! once at each step of a move. The directory, the planner and the steps are the product's own. [`super::redundancy`] checks the
//! groups.
//!
//! Invariant: an accident destroys a disk or machine only after all groups have recovered from the previous one.

mod admin;

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use placement::{Assignment, ReplicaPlace, Stage};
use rand::{SeedableRng, rngs::StdRng, seq::SliceRandom};
use replication::{ReplicaStatus, simulation};
use shelf::{Column, ErrorClass};

use self::admin::{Step, StepTarget};
use super::redundancy::{RedundancyChecker, check_bodies};
use super::world::{Machine, World};
use super::{Report, Shape, Violation, client, lost_tail, nemesis, oracle};

const AT_ORDERED: &str = "at ordered";
const AT_PLANNED: &str = "at planned";
const AT_CREATED: &str = "at made";
const AT_COPYING_BODIES: &str = "at bodies coming in";
const AT_INSTALLED: &str = "at installed";
const AT_JOINT: &str = "at joint";
const AT_UNREPORTED: &str = "at unreported";
const AT_SUCCEEDED: &str = "at succeeded";

/// When faults are injected: after a command of the administrator, and at the steps of a move.
pub const MOMENTS: [&str; 8] = [
    AT_ORDERED,
    AT_PLANNED,
    AT_CREATED,
    AT_COPYING_BODIES,
    AT_INSTALLED,
    AT_JOINT,
    AT_UNREPORTED,
    AT_SUCCEEDED,
];

/// Poll intervals: while a successor is being filled, and otherwise. The first is less than a round trip.
const POLL_INTERVALS: (Duration, Duration) = (Duration::from_millis(2), Duration::from_millis(50));
/// Clients write for this long before the first change, so that there are bodies to copy.
const FILL_DURATION: Duration = Duration::from_secs(3);
/// Enough time for the planner to learn that the cluster is healthy, and to plan.
const PLANNING_DURATION: Duration = Duration::from_secs(3);
/// How long one change may take, faults included. After a successor was lost, the planner balances nothing for two minutes.
const CHANGE_TIMEOUT: Duration = Duration::from_secs(600);
/// Each node can hold a second replica of a group, so the planner could weaken a group.
const SHAPE: Shape = Shape {
    nodes: 3,
    shelves: 2,
    groups: 3,
    voters: 3,
};

/// What an administrator does. Each change needs at most one more machine, or one more disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Change {
    /// Adds a node, and balances onto it.
    AddNode,
    /// Adds a shelf, and balances onto it.
    AddShelf,
    /// Drains and removes a node. This needs a fourth node.
    RemoveNode,
    /// Drains and removes a shelf.
    RemoveShelf,
    /// Starts to drain a node, adds a new node, and then removes the drained one. With three nodes, the drain has to wait for the
    /// new node.
    ExchangeNode,
    /// A machine is destroyed, and another one takes its place.
    ReplaceNode,
    /// A disk is destroyed, and an empty one takes its place.
    ReplaceShelf,
}

/// The risk that an administrator accepts. Each risk disables a safety rule.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AcceptedRisk {
    /// Nothing may weaken a group.
    Safely,
    /// A drain has `--accept-risk`: replicas move to where they are less safe.
    RiskyDrain,
    /// A removal has `--accept-risk`: voters are given up before they have moved.
    RiskyRemoval,
}

/// Runs one seed: every change once, in an order that the seed determines.
///
/// # Errors
/// The first violation.
pub fn run(seed: u64) -> Result<Report, Violation> {
    use Change::{AddNode, AddShelf, ExchangeNode, RemoveNode, RemoveShelf, ReplaceNode, ReplaceShelf};
    let mut changes = [
        AddNode,
        RemoveNode,
        ExchangeNode,
        ReplaceNode,
        AddShelf,
        RemoveShelf,
        ReplaceShelf,
    ];
    changes.shuffle(&mut StdRng::seed_from_u64(seed));
    // A cluster of three nodes cannot spare one, so add a node before removing one.
    let position_of = |change| changes.iter().position(|other| *other == change).unwrap_or_default();
    let (added, removed) = (position_of(AddNode), position_of(RemoveNode));
    if removed < added {
        changes.swap(added, removed);
    }
    run_changes(seed, &changes, AcceptedRisk::Safely)
}

/// Runs one seed with these changes, which must be distinct.
///
/// # Errors
/// The first violation.
pub fn run_changes(seed: u64, changes: &[Change], accepted_risk: AcceptedRisk) -> Result<Report, Violation> {
    simulation::run(seed, async move {
        let world = Arc::new(World::with_spares(seed, SHAPE, 3, 1));
        world.start_all().await?;
        let load = client::start(&world);
        simulation::sleep(FILL_DURATION).await;
        world.directory.allow_intact_moves(true);
        let (mut checker, mut faults) = (RedundancyChecker::new(SHAPE.voters), BTreeMap::new());
        for change in changes {
            let change_run = ChangeRun {
                world: &world,
                checker: &mut checker,
                faults: &mut faults,
                accepted_risk,
                steps: change.steps(&world).into(),
                next_step_at: Duration::ZERO,
                untested_moments: MOMENTS.into(),
                successors_in_progress: Vec::new(),
                heal_at: None,
            };
            change_run.run().await?;
        }
        world.directory.allow_intact_moves(false);
        load.stop().await;
        nemesis::heal(&world).await?;
        Ok(Report {
            faults,
            successions: world.directory.successions(),
            ..oracle::scan(&world).await?
        })
    })
}

/// One change in progress.
struct ChangeRun<'a> {
    world: &'a Arc<World>,
    checker: &'a mut RedundancyChecker,
    faults: &'a mut BTreeMap<&'static str, usize>,
    accepted_risk: AcceptedRisk,
    /// The administrator's remaining steps, and when the next one is due.
    steps: VecDeque<Step>,
    next_step_at: Duration,
    /// The moments at which no fault has been injected yet.
    untested_moments: BTreeSet<&'static str>,
    /// The successors that were in progress at the last poll.
    successors_in_progress: Vec<Assignment>,
    /// When the machines restart and the network heals.
    heal_at: Option<Duration>,
}

impl ChangeRun<'_> {
    /// Runs until all steps are done and every group is as strong as before.
    async fn run(mut self) -> Result<(), Violation> {
        let (world, deadline) = (self.world, simulation::elapsed() + CHANGE_TIMEOUT);
        while simulation::elapsed() < deadline {
            let is_filling = self
                .successors_in_progress
                .iter()
                .any(|row| row.stage == Stage::Joining);
            let polls_fast =
                !self.successors_in_progress.is_empty() && (is_filling || self.untested_moments.contains(AT_CREATED));
            // Clients take most of the run time, so they work only while replicas move, and occasionally otherwise.
            let pause_clients = world.random(if is_filling && self.heal_at.is_none() { 2 } else { 20 }) > 0;
            world.clients_paused.store(pause_clients, Ordering::Relaxed);
            simulation::sleep(if polls_fast { POLL_INTERVALS.0 } else { POLL_INTERVALS.1 }).await;
            if self.heal_at.take_if(|at| simulation::elapsed() >= *at).is_some() {
                world.network.heal();
                nemesis::restart_all(world).await?;
                check_bodies(world)?;
            }
            let statuses = world.statuses();
            self.checker.check_groups(&world.directory.rows(), &statuses)?;
            self.inject_into_moves(&statuses);
            self.administer();
            if self.steps.is_empty() && self.heal_at.is_none() && self.is_safe() {
                return check_bodies(world);
            }
        }
        let (steps, moving) = (self.steps, nemesis::describe_unsettled(world));
        Err(Violation::Unfinished(format!("{steps:?} are left, and {moving:?}")))
    }

    fn is_safe(&self) -> bool {
        self.checker.is_recovered() && self.world.directory.is_fully_replicated()
    }

    /// Takes the next step of the administrator, if it is time.
    fn administer(&mut self) {
        let (world, now) = (self.world, simulation::elapsed());
        let Some(&step) = self.steps.front().filter(|_| now >= self.next_step_at) else {
            return;
        };
        if let Step::Lose(part) = step {
            self.checker.record_accident(part.replicas(&world.directory.rows()));
        }
        if step == Step::LetPlannerRun && self.heal_at.is_some() || !step.perform(world, self.accepted_risk) {
            return;
        }
        self.steps.pop_front();
        self.next_step_at = now
            + if step == Step::LetPlannerRun {
                PLANNING_DURATION
            } else {
                self.pause()
            };
        if !matches!(step, Step::AwaitShare(_) | Step::LetPlannerRun) {
            let place = world.pick(&world.directory.rows().sites).place();
            self.inject_fault(AT_ORDERED, place);
        }
    }

    /// Returns a pause that is sometimes longer than the planner waits for an absent shelf.
    fn pause(&self) -> Duration {
        let ms_max = if self.world.random(8) == 0 { 12_000 } else { 2_000 };
        Duration::from_millis(self.world.random(ms_max))
    }

    /// Injects a fault into a move at a step that has had none yet. The target is the successor, the departing replica, or their
    /// leader.
    fn inject_into_moves(&mut self, statuses: &[ReplicaStatus]) {
        let (world, rows) = (self.world, self.world.directory.rows());
        let arriving = rows.live().filter(|row| row.stage != Stage::Member);
        let before = std::mem::replace(&mut self.successors_in_progress, arriving.copied().collect());
        let was_arriving = |row: &&Assignment| before.iter().any(|other| other.replica == row.replica);
        for row in rows.live().filter(was_arriving) {
            let leader = self.checker.leader(statuses, row.group);
            let moment = current_moment(world, row, statuses, leader);
            if !self.untested_moments.remove(moment) {
                continue;
            }
            let involved = [Some(row.replica), row.succeeds, leader.map(|leader| leader.replica)];
            let involved = rows.replicas.iter().filter(|row| involved.contains(&Some(row.replica)));
            let mut places = Vec::from_iter(involved.map(|row| row.place));
            places.retain(|place| rows.has_shelf(place.shelf));
            return match moment {
                AT_COPYING_BODIES | AT_INSTALLED => self.inject_fault(moment, row.place),
                _ => self.inject_fault(moment, *world.pick(&places)),
            };
        }
    }

    fn inject_fault(&mut self, moment: &'static str, place: ReplicaPlace) {
        let (world, machine) = (self.world, self.world.machine(place.node));
        // A crash loses the bodies that a copy has not flushed; a partition would not.
        let kinds = if [AT_COPYING_BODIES, AT_INSTALLED].contains(&moment) {
            3
        } else {
            5
        };
        let fault = match world.random(kinds) {
            0 => {
                world.machines.iter().for_each(|machine| crash(world, machine));
                "power cut"
            }
            3 => {
                lost_tail::cut_off(world, machine);
                "partition"
            }
            4 if moment != AT_ORDERED && self.may_lose_a_disk() => {
                self.steps.push_front(Step::ReplaceShelf(place));
                self.steps.push_front(Step::Lose(StepTarget::Shelf(place)));
                self.next_step_at = Duration::ZERO;
                "lost disk"
            }
            _ => {
                crash(world, machine);
                "crash"
            }
        };
        for label in [moment, fault] {
            *self.faults.entry(label).or_default() += 1;
        }
        self.heal_at = Some(simulation::elapsed() + self.pause());
    }

    fn may_lose_a_disk(&self) -> bool {
        let is_accident_step =
            |step: &Step| matches!(step, Step::Lose(_) | Step::ReplaceShelf(_) | Step::AddNode(_, Some(_)));
        self.checker.is_recovered() && !self.steps.iter().any(is_accident_step)
    }
}

/// Crashes a machine and ends the tasks of its old shelves. A run has dozens of crashes, and idle tasks would take most of its
/// time.
fn crash(world: &World, machine: &Machine) {
    let running = machine.running();
    world.crash(machine, nemesis::random_crash(world));
    for shelf in running.iter().flat_map(|running| running.shelves.values()) {
        shelf.fail(ErrorClass::Closed, "its node has crashed");
    }
}

/// Returns the step of the move that a successor has reached.
fn current_moment(
    world: &World,
    row: &Assignment,
    statuses: &[ReplicaStatus],
    leader: Option<&ReplicaStatus>,
) -> &'static str {
    let mut members = leader.iter().flat_map(|leader| &leader.members);
    let votes = members.find_map(|(replica, _, votes)| (*replica == row.replica).then_some(*votes));
    let (votes, successor_status) = (
        votes.unwrap_or_default(),
        statuses
            .iter()
            .find(|successor_status| successor_status.replica == row.replica),
    );
    match row.stage {
        Stage::Planned => AT_PLANNED,
        Stage::Member => AT_SUCCEEDED,
        Stage::Joining if votes.old => AT_UNREPORTED,
        Stage::Joining if votes.new => AT_JOINT,
        Stage::Joining if successor_status.is_some_and(|successor_status| successor_status.applied_index > 0) => {
            AT_INSTALLED
        }
        Stage::Joining if successor_status.is_some() && has_bodies(world, row) => AT_COPYING_BODIES,
        Stage::Joining => AT_CREATED,
    }
}

/// Whether the replica has stored any body on its disk. The keys of a replica begin with its id.
fn has_bodies(world: &World, row: &Assignment) -> bool {
    let disks = world.machine(row.place.node).disks.iter();
    let mut keys = disks
        .filter(|(id, _)| *id == row.place.shelf)
        .flat_map(|(_, disk)| disk.keys(Column::Blob));
    keys.any(|key| key.starts_with(&row.replica.0.to_be_bytes()))
}
