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

use self::admin::{Part, Step};
use super::strength::{RedundancyChecker, check_bodies};
use super::world::{Machine, World};
use super::{Report, Shape, Violation, client, forget, nemesis, oracle};

const ORDERED: &str = "at ordered";
const PLANNED: &str = "at planned";
const MADE: &str = "at made";
const BODIES: &str = "at bodies coming in";
const INSTALLED: &str = "at installed";
const JOINT: &str = "at joint";
const UNREPORTED: &str = "at unreported";
const SUCCEEDED: &str = "at succeeded";

/// When faults are injected: after a command of the administrator, and at the steps of a move.
pub const MOMENTS: [&str; 8] = [ORDERED, PLANNED, MADE, BODIES, INSTALLED, JOINT, UNREPORTED, SUCCEEDED];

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
    let at = |change| changes.iter().position(|other| *other == change).unwrap_or_default();
    let (added, removed) = (at(AddNode), at(RemoveNode));
    if removed < added {
        changes.swap(added, removed);
    }
    run_changes(seed, &changes, AcceptedRisk::Safely)
}

/// Runs one seed with these changes, which must be distinct.
///
/// # Errors
/// The first violation.
pub fn run_changes(seed: u64, changes: &[Change], consent: AcceptedRisk) -> Result<Report, Violation> {
    simulation::run(seed, async move {
        let world = Arc::new(World::with_spares(seed, SHAPE, 3, 1));
        world.start_all().await?;
        let load = client::start(&world);
        simulation::sleep(FILL_DURATION).await;
        world.directory.allow_intact_moves(true);
        let (mut strength, mut faults) = (RedundancyChecker::new(SHAPE.voters), BTreeMap::new());
        for change in changes {
            let course = ChangeRun {
                world: &world,
                strength: &mut strength,
                faults: &mut faults,
                consent,
                steps: change.steps(&world).into(),
                step_at: Duration::ZERO,
                untested_moments: MOMENTS.into(),
                arriving: Vec::new(),
                heal_at: None,
            };
            course.run().await?;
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
    strength: &'a mut RedundancyChecker,
    faults: &'a mut BTreeMap<&'static str, usize>,
    consent: AcceptedRisk,
    /// The administrator's remaining steps, and when the next one is due.
    steps: VecDeque<Step>,
    step_at: Duration,
    /// The moments at which no fault has been injected yet.
    untested_moments: BTreeSet<&'static str>,
    /// The successors that were in progress at the last poll.
    arriving: Vec<Assignment>,
    /// When the machines restart and the network heals.
    heal_at: Option<Duration>,
}

impl ChangeRun<'_> {
    /// Runs until all steps are done and every group is as strong as before.
    async fn run(mut self) -> Result<(), Violation> {
        let (world, end) = (self.world, simulation::elapsed() + CHANGE_TIMEOUT);
        while simulation::elapsed() < end {
            let is_filled = self.arriving.iter().any(|row| row.stage == Stage::Joining);
            let is_close = !self.arriving.is_empty() && (is_filled || self.untested_moments.contains(MADE));
            // Clients take most of the run time, so they work only while replicas move, and occasionally otherwise.
            let pause_clients = world.random(if is_filled && self.heal_at.is_none() { 2 } else { 20 }) > 0;
            world.clients_paused.store(pause_clients, Ordering::Relaxed);
            simulation::sleep(if is_close { POLL_INTERVALS.0 } else { POLL_INTERVALS.1 }).await;
            if self.heal_at.take_if(|at| simulation::elapsed() >= *at).is_some() {
                world.network.heal();
                nemesis::restart_all(world).await?;
                check_bodies(world)?;
            }
            let statuses = world.statuses();
            self.strength.check_groups(&world.directory.rows(), &statuses)?;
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
        self.strength.is_recovered() && self.world.directory.is_fully_replicated()
    }

    /// Takes the next step of the administrator, if it is time.
    fn administer(&mut self) {
        let (world, now) = (self.world, simulation::elapsed());
        let Some(&step) = self.steps.front().filter(|_| now >= self.step_at) else {
            return;
        };
        if let Step::Lose(part) = step {
            self.strength.record_accident(part.replicas(&world.directory.rows()));
        }
        if step == Step::LetPlannerRun && self.heal_at.is_some() || !step.perform(world, self.consent) {
            return;
        }
        self.steps.pop_front();
        self.step_at = now
            + if step == Step::LetPlannerRun {
                PLANNING_DURATION
            } else {
                self.pause()
            };
        if !matches!(step, Step::AwaitShare(_) | Step::LetPlannerRun) {
            let place = world.pick(&world.directory.rows().spots).place();
            self.inject_fault(ORDERED, place);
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
        let before = std::mem::replace(&mut self.arriving, arriving.copied().collect());
        let was_arriving = |row: &&Assignment| before.iter().any(|other| other.replica == row.replica);
        for row in rows.live().filter(was_arriving) {
            let leader = self.strength.leader(statuses, row.group);
            let moment = moment(world, row, statuses, leader);
            if !self.untested_moments.remove(moment) {
                continue;
            }
            let involved = [Some(row.replica), row.succeeds, leader.map(|leader| leader.replica)];
            let involved = rows.replicas.iter().filter(|row| involved.contains(&Some(row.replica)));
            let mut places = Vec::from_iter(involved.map(|row| row.place));
            places.retain(|place| rows.has_shelf(place.shelf));
            return match moment {
                BODIES | INSTALLED => self.inject_fault(moment, row.place),
                _ => self.inject_fault(moment, *world.pick(&places)),
            };
        }
    }

    fn inject_fault(&mut self, moment: &'static str, place: ReplicaPlace) {
        let (world, machine) = (self.world, self.world.machine(place.node));
        // A crash loses the bodies that a copy has not flushed; a partition would not.
        let kinds = if [BODIES, INSTALLED].contains(&moment) { 3 } else { 5 };
        let fault = match world.random(kinds) {
            0 => {
                world.machines.iter().for_each(|machine| crash(world, machine));
                "power cut"
            }
            3 => {
                forget::cut_off(world, machine);
                "partition"
            }
            4 if moment != ORDERED && self.may_lose_a_disk() => {
                self.steps.push_front(Step::ReplaceShelf(place));
                self.steps.push_front(Step::Lose(Part::Shelf(place)));
                self.step_at = Duration::ZERO;
                "lost disk"
            }
            _ => {
                crash(world, machine);
                "crash"
            }
        };
        for what in [moment, fault] {
            *self.faults.entry(what).or_default() += 1;
        }
        self.heal_at = Some(simulation::elapsed() + self.pause());
    }

    fn may_lose_a_disk(&self) -> bool {
        let is_of_accident =
            |step: &Step| matches!(step, Step::Lose(_) | Step::ReplaceShelf(_) | Step::AddNode(_, Some(_)));
        self.strength.is_recovered() && !self.steps.iter().any(is_of_accident)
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
fn moment(world: &World, row: &Assignment, all: &[ReplicaStatus], leader: Option<&ReplicaStatus>) -> &'static str {
    let mut members = leader.iter().flat_map(|leader| &leader.members);
    let votes = members.find_map(|(replica, _, votes)| (*replica == row.replica).then_some(*votes));
    let (votes, own) = (
        votes.unwrap_or_default(),
        all.iter().find(|own| own.replica == row.replica),
    );
    match row.stage {
        Stage::Planned => PLANNED,
        Stage::Member => SUCCEEDED,
        Stage::Joining if votes.old => UNREPORTED,
        Stage::Joining if votes.new => JOINT,
        Stage::Joining if own.is_some_and(|own| own.applied_index > 0) => INSTALLED,
        Stage::Joining if own.is_some() && has_bodies(world, row) => BODIES,
        Stage::Joining => MADE,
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
