//! The simulated cluster: starts and crashes nodes that have in-memory disks and skewable clocks.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicBool, AtomicI64, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use cluster_directory::DirectoryMachine;
use mail_model::{GroupId, Level, NodeId, ReplicaId, ShelfId};
use parking_lot::{Mutex, MutexGuard};
use rand::{RngExt, SeedableRng, rngs::StdRng};
use replication::simulation::{self, SimTypes};
use replication::{
    Clock, GroupPlan, Incarnation, ReplicaPlace, ReplicaSpec, ReplicaStatus, Replicator, ReplicatorConfig, StartError,
    StateMachine,
};
use shelf::{Column, Crash, ErrorClass, MemDisk, ReplicaState, Shelf};

use super::directory::Directory;
use super::journal::{Journal, NEXT_LEVEL, Part};
use super::level_rules::LevelRule;
use super::network::Network;
use super::oracle::{Oracle, Violation};
use super::placement;

/// The size of a simulated cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Shape {
    /// Nodes.
    pub nodes: usize,
    /// Shelves of each.
    pub shelves: usize,
    /// Groups, excluding the system group.
    pub groups: u32,
    /// Voters of each group, at most one on a shelf.
    pub voters: usize,
}

impl Shape {
    /// Three nodes with a shelf each.
    pub const THREE_NODES: Self = Self {
        nodes: 3,
        shelves: 1,
        groups: 2,
        voters: 3,
    };
    /// One machine with three shelves.
    pub const ONE_NODE: Self = Self {
        nodes: 1,
        shelves: 3,
        groups: 2,
        voters: 3,
    };
    /// Five nodes, of which three have a replica of each group.
    pub const FIVE_NODES: Self = Self {
        nodes: 5,
        shelves: 2,
        groups: 4,
        voters: 3,
    };
}

/// Log retention of each replica: so small that a replica that was down for a while needs a snapshot.
const LOG_KEEP_BYTES: u64 = 32 << 10;

/// The running state of a node between two crashes.
#[derive(Clone)]
pub(super) struct Running {
    pub(super) replicator: Replicator<SimTypes>,
    pub(super) shelves: BTreeMap<ShelfId, Shelf>,
}

/// One machine. Its disks survive crashes of its node.
pub struct Machine {
    /// The node.
    pub id: NodeId,
    /// The machine's disks. The machine uses those that the directory lists.
    pub disks: Vec<(ShelfId, MemDisk)>,
    /// Disks that are unplugged, or were destroyed and not replaced.
    absent: Mutex<BTreeSet<ShelfId>>,
    is_destroyed: AtomicBool,
    skew_ms: Arc<AtomicI64>,
    /// The highest level that the installed release supports.
    max_supported_level: Mutex<Level>,
    start_count: Mutex<u64>,
    running: Mutex<Option<Running>>,
}

impl Machine {
    /// Returns the node's current replicator and the number of this start.
    #[must_use]
    pub fn replicator(&self) -> Option<(u64, Replicator<SimTypes>)> {
        let running = lock(&self.running);
        running
            .as_ref()
            .map(|running| (*lock(&self.start_count), running.replicator.clone()))
    }

    /// Returns the node's running state, if it is up.
    pub(super) fn running(&self) -> Option<Running> {
        lock(&self.running).clone()
    }

    /// Whether the node is running.
    #[must_use]
    pub fn is_up(&self) -> bool {
        lock(&self.running).is_some()
    }

    /// Whether this replica runs on the machine.
    #[must_use]
    pub fn runs_replica(&self, replica: ReplicaId) -> bool {
        let running = self.replicator().map(|(_, replicator)| replicator.status());
        running.is_some_and(|statuses| statuses.iter().any(|status| status.replica == replica))
    }

    /// Returns the highest level that the installed release supports.
    #[must_use]
    pub fn max_supported_level(&self) -> Level {
        *lock(&self.max_supported_level)
    }

    /// Installs a release that supports levels up to `max_level`, effective from the next start. Call this only while the node is
    /// down.
    pub fn install(&self, max_level: Level) {
        *lock(&self.max_supported_level) = max_level;
    }

    /// Whether a disk may contain data of a level that the release does not support.
    fn is_too_old(&self) -> bool {
        let max_level = self.max_supported_level();
        self.disks.iter().any(|(_, disk)| disk.level().level > max_level)
    }

    /// Wipes and removes a disk. The node continues with its other disks.
    pub(super) fn destroy_disk(&self, id: ShelfId) {
        lock(&self.absent).insert(id);
        let disks = self.disks.iter().filter(|(shelf, _)| *shelf == id);
        disks.for_each(|(_, disk)| disk.wipe());
        if let Some(running) = &mut *lock(&self.running)
            && let Some(shelf) = running.shelves.remove(&id)
        {
            shelf.fail(ErrorClass::Link, "its disk is destroyed");
            let replicator = running.replicator.clone();
            simulation::spawn(async move { replicator.stop_replicas_on(id).await });
        }
    }

    /// Removes a disk with its data intact, and waits until its replicas have stopped.
    pub(super) async fn unplug_disk(&self, id: ShelfId) {
        lock(&self.absent).insert(id);
        let shelf = lock(&self.running)
            .as_mut()
            .and_then(|running| running.shelves.remove(&id));
        if let Some((shelf, (_, replicator))) = shelf.zip(self.replicator()) {
            shelf.fail(ErrorClass::Link, "its disk is unplugged");
            self.disk(id).crash(Crash::LoseUnsynced);
            replicator.stop_replicas_on(id).await;
        }
    }

    fn disk(&self, id: ShelfId) -> &MemDisk {
        let disk = self.disks.iter().find(|(shelf, _)| *shelf == id);
        &disk.expect("a disk of this machine").1
    }

    /// Replaces a destroyed disk with an empty one.
    pub(super) fn replace_disk(&self, id: ShelfId) {
        lock(&self.absent).remove(&id);
    }

    /// Skews the machine's clock by `ms`.
    pub fn skew(&self, ms: i64) {
        self.skew_ms.store(ms, Ordering::Relaxed);
    }
}

pub(crate) fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock()
}

/// The id of a node or a shelf. Numbers below 65,536 have different ids.
fn id_bytes(number: usize) -> [u8; 16] {
    let [high, low] = u16::try_from(number).expect("a few thousand machines").to_be_bytes();
    let mut bytes = [low; 16];
    bytes[0] ^= high;
    bytes
}

/// A clock with a configurable skew. The year is 2026.
struct SkewedClock(Arc<AtomicI64>);

impl Clock for SkewedClock {
    fn now_ms(&self) -> u64 {
        u64::try_from(correct_time_ms() + self.0.load(Ordering::Relaxed)).unwrap_or(0)
    }
}

/// Returns the time of a correct clock.
#[must_use]
pub fn correct_time_ms() -> i64 {
    const START_MS: i64 = 1_780_000_000_000;
    START_MS + i64::try_from(simulation::elapsed().as_millis()).unwrap_or(i64::MAX)
}

/// Returns the correct time in the form that the directory and the planner use.
pub(super) fn wall_ms() -> u64 {
    correct_time_ms().unsigned_abs()
}

/// Real-time timeout for a shelf to release its disk. A thread does that, so a run that continued meanwhile would not be
/// deterministic.
pub(super) const CLOSE_TIMEOUT: Duration = Duration::from_secs(60);

/// The complete state of a run.
pub struct World {
    /// The machines, including those that have not joined the cluster yet or have left it.
    pub machines: Vec<Machine>,
    /// The network between the machines.
    pub network: Network,
    /// The groups.
    pub groups: Vec<GroupPlan>,
    /// The current placement of the groups' replicas.
    pub directory: Directory,
    /// Records what clients were promised.
    pub oracle: Oracle,
    /// Whether clients are paused.
    pub clients_paused: AtomicBool,
    /// Whether leaders compare their replicas every few seconds, which wakes idle groups.
    pub compares_replicas: AtomicBool,
    /// Whether releases that are too old for the cluster keep running for now.
    pub(super) keep_old_releases: AtomicBool,
    /// A rule that the simulator breaks from outside the product.
    disabled_rule: OnceLock<LevelRule>,
    /// What the groups run instead of the journal.
    state_machine: Option<Arc<dyn StateMachine>>,
    rng: Mutex<StdRng>,
}

impl World {
    /// Creates a world of empty machines.
    #[must_use]
    pub fn new(seed: u64, shape: Shape) -> Self {
        Self::with_spares(seed, shape, 0, 0)
    }

    /// Like [`Self::new`], with spare machines and disks beyond those that the cluster is bootstrapped on.
    pub(super) fn with_spares(seed: u64, shape: Shape, machines: usize, disks: usize) -> Self {
        let machines: Vec<_> = (0..shape.nodes + machines)
            .map(|node| Machine {
                id: NodeId(id_bytes(node + 1)),
                disks: (0..shape.shelves + disks)
                    .map(|shelf| {
                        let id = ShelfId(id_bytes(((node + 1) << 4) | (shelf + 1)));
                        (id, MemDisk::new(&format!("n{}-{}", node + 1, shelf + 1)))
                    })
                    .collect(),
                absent: Mutex::default(),
                is_destroyed: AtomicBool::new(false),
                skew_ms: Arc::default(),
                max_supported_level: Mutex::new(Level::MAX_SUPPORTED),
                start_count: Mutex::new(0),
                running: Mutex::new(None),
            })
            .collect();
        // Node by node first, so that a group's replicas are on different nodes when there are enough.
        let places: Vec<_> = (0..shape.shelves)
            .flat_map(|shelf| machines[..shape.nodes].iter().map(move |machine| (machine, shelf)))
            .map(|(machine, shelf)| ReplicaPlace {
                node: machine.id,
                shelf: machine.disks[shelf].0,
            })
            .collect();
        let groups: Vec<GroupPlan> = (1..=shape.groups)
            .map(|group| GroupPlan {
                group: GroupId(group),
                voters: (0..shape.voters)
                    .map(|voter| {
                        let place_index = (group as usize - 1) + voter;
                        // The directory's own replica has the number 10,000.
                        let hundreds = u64::from(group) + u64::from(group >= 100);
                        (
                            ReplicaId(hundreds * 100 + voter as u64),
                            places[place_index % places.len()],
                        )
                    })
                    .collect(),
                learners: Vec::new(),
                level: Level::FIRST,
            })
            .collect();
        Self {
            directory: Directory::bootstrapped(&places, &groups),
            machines,
            network: Network::new(seed ^ 0xA5A5),
            groups,
            oracle: Oracle::default(),
            clients_paused: AtomicBool::new(false),
            compares_replicas: AtomicBool::new(true),
            keep_old_releases: AtomicBool::new(false),
            disabled_rule: OnceLock::new(),
            state_machine: None,
            rng: Mutex::new(StdRng::seed_from_u64(seed)),
        }
    }

    /// Replaces the journal with another state machine, for [`Self::start_machines`]. The caller must raise the groups to the
    /// highest level.
    pub(crate) fn with_state_machine(mut self, state_machine: Arc<dyn StateMachine>) -> Self {
        self.groups
            .iter_mut()
            .for_each(|plan| plan.level = Level::MAX_SUPPORTED);
        self.state_machine = Some(state_machine);
        self
    }

    /// Adds a replicated system group beside the first group, for [`Self::start_machines`]. The caller must bootstrap it, and raise
    /// it to the highest level. [`Self::directory`] still decides which machines run.
    pub(crate) fn with_system_group(mut self) -> Self {
        let places = self.groups[0].voters.iter().map(|(_, place)| *place);
        let system_group = GroupPlan {
            group: GroupId::SYSTEM,
            voters: (1..).map(ReplicaId).zip(places).collect(),
            learners: Vec::new(),
            level: Level::MAX_SUPPORTED,
        };
        self.groups.insert(0, system_group);
        self
    }

    fn state_machine_of(&self, machine: &Machine, group: GroupId) -> Arc<dyn StateMachine> {
        if group == GroupId::SYSTEM {
            return Arc::new(DirectoryMachine);
        }
        let state_machine = self.state_machine.clone();
        state_machine.unwrap_or_else(|| Arc::new(self.journal(machine)))
    }

    /// A random number below `bound`.
    pub fn random(&self, bound: u64) -> u64 {
        lock(&self.rng).random_range(0..bound)
    }

    /// Picks a random element of `items`.
    pub fn pick<'t, T>(&self, items: &'t [T]) -> &'t T {
        let index = usize::try_from(self.random(items.len() as u64)).expect("fits");
        &items[index]
    }

    /// The machines that the directory lists.
    pub(super) fn members(&self) -> impl Iterator<Item = &Machine> {
        let rows = self.directory.rows();
        let machines = self.machines.iter();
        machines.filter(move |machine| rows.nodes.contains(&machine.id))
    }

    pub(super) fn machine(&self, node: NodeId) -> &Machine {
        let machine = self.machines.iter().find(|machine| machine.id == node);
        machine.expect("a machine of this world")
    }

    /// Returns the status of every running replica.
    pub(super) fn statuses(&self) -> Vec<ReplicaStatus> {
        let running = self.machines.iter().filter_map(Machine::replicator);
        running.flat_map(|(_, replicator)| replicator.status()).collect()
    }

    /// Disables a rule. Call this before anything starts.
    pub(super) fn disable_rule(&self, rule: LevelRule) {
        match rule {
            LevelRule::Follows(Part::Frames) => self.network.ignore_group_level_in_frames(),
            LevelRule::MarkedBefore => self.network.admit_all(),
            _ => {}
        }
        // At most one rule is disabled.
        let _ = self.disabled_rule.set(rule);
    }

    fn is_rule_disabled(&self, rule: LevelRule) -> bool {
        self.disabled_rule.get() == Some(&rule)
    }

    /// Returns the state machine of a machine's release.
    pub(super) fn journal(&self, machine: &Machine) -> Journal {
        let rule_breaking_part = match self.disabled_rule.get() {
            Some(LevelRule::Follows(part)) => Some(*part),
            _ => None,
        };
        let max_level = machine.max_supported_level();
        Journal {
            max_supported_level: max_level,
            ignores_group_level: rule_breaking_part,
        }
    }

    /// Returns the highest level that a machine's release accepts, which is normally the highest that it supports.
    pub(super) fn max_accepted_level(&self, machine: &Machine) -> Level {
        if self.is_rule_disabled(LevelRule::NothingNewer) {
            NEXT_LEVEL
        } else {
            machine.max_supported_level()
        }
    }

    /// Creates a shelf's initial replicas on an empty disk.
    pub(super) fn make_replicas(&self, shelf_id: ShelfId, disk: &MemDisk) -> Result<(), Violation> {
        let shelf = Shelf::simulated(disk.open()).map_err(Violation::from_shelf)?;
        for plan in &self.groups {
            for (replica, _) in plan.voters.iter().filter(|(_, place)| place.shelf == shelf_id) {
                shelf
                    .create_replica(*replica, plan.group)
                    .map_err(Violation::from_shelf)?;
            }
        }
        let _closed = shelf.close(CLOSE_TIMEOUT);
        Ok(())
    }

    /// Creates the replicas and starts every node.
    ///
    /// # Errors
    /// When a replica does not start.
    pub async fn start_all(self: &Arc<Self>) -> Result<(), Violation> {
        self.start_machines().await?;
        simulation::spawn(placement::plan(Arc::downgrade(self)));
        for number in 0..self.machines.len() {
            simulation::spawn(placement::run_placement(Arc::downgrade(self), number));
        }
        Ok(())
    }

    /// Like [`Self::start_all`], but without planners, so replicas do not move.
    pub(crate) async fn start_machines(self: &Arc<Self>) -> Result<(), Violation> {
        for machine in &self.machines {
            for (shelf_id, disk) in &machine.disks {
                self.make_replicas(*shelf_id, disk)?;
            }
        }
        for machine in &self.machines {
            self.start(machine).await?;
        }
        Ok(())
    }

    /// Starts a node from its disks. If its release is too old for them, the newer release is installed first. A machine stays
    /// down if it is destroyed, or the directory does not list it.
    ///
    /// # Errors
    /// When the node cannot run on the disks' contents.
    pub async fn start(self: &Arc<Self>, machine: &Machine) -> Result<(), Violation> {
        self.start_with(machine, |_| {}).await
    }

    /// Like [`Self::start`], and calls `prepare` before the node is connected.
    pub(super) async fn start_with(
        self: &Arc<Self>,
        machine: &Machine,
        prepare: impl FnOnce(&Replicator<SimTypes>),
    ) -> Result<(), Violation> {
        let rows = self.directory.rows();
        if machine.is_destroyed.load(Ordering::Relaxed) || !rows.nodes.contains(&machine.id) {
            return Ok(());
        }
        if machine.is_too_old() && !self.is_rule_disabled(LevelRule::ShelfSaysLevel) {
            machine.install(NEXT_LEVEL);
        }
        let start = {
            let mut starts = lock(&machine.start_count);
            *starts += 1;
            *starts
        };
        let clock = Arc::new(SkewedClock(machine.skew_ms.clone()));
        let replicator = Replicator::new(ReplicatorConfig {
            node: machine.id,
            incarnation: Incarnation {
                started_ms: clock.now_ms(),
                random: self.random(u64::MAX),
            },
            groups: self.groups.clone(),
            shelves: BTreeSet::new(),
            clock,
            max_level: self.max_accepted_level(machine),
        });
        replicator.set_nodes(rows.nodes.clone());
        prepare(&replicator);
        self.network
            .plug_in(machine.id, start, machine.max_supported_level(), replicator.clone());
        let (mut shelves, mut starting) = (BTreeMap::new(), Vec::new());
        for (shelf_id, disk) in machine.disks.iter().filter(|(id, _)| rows.has_shelf(*id)) {
            if lock(&machine.absent).contains(shelf_id) {
                replicator.mark_shelf_unavailable(*shelf_id);
                continue;
            }
            let shelf = self.open(*shelf_id, disk, &replicator)?;
            starting.extend(self.active_replicas(machine, *shelf_id, &shelf)?);
            shelves.insert(*shelf_id, shelf);
        }
        start_replicas(&replicator, starting).await?;
        replicator.watch_peers();
        replicator.start_log_retention(LOG_KEEP_BYTES);
        replicator.bootstrap().await.map_err(Violation::DoesNotStart)?;
        *lock(&machine.running) = Some(Running { replicator, shelves });
        Ok(())
    }

    fn active_replicas(&self, machine: &Machine, id: ShelfId, shelf: &Shelf) -> Result<Vec<ReplicaSpec>, Violation> {
        let place = ReplicaPlace {
            node: machine.id,
            shelf: id,
        };
        let replicas = shelf.replicas().map_err(Violation::from_shelf)?;
        let mut specs = Vec::new();
        for replica in replicas.iter().filter(|replica| replica.state == ReplicaState::Active) {
            specs.push(ReplicaSpec {
                store: shelf.replica(replica.id).map_err(Violation::from_shelf)?,
                place,
                app: self.state_machine_of(machine, replica.group),
            });
        }
        Ok(specs)
    }

    /// Brings an absent disk back. A running node opens it without a restart.
    pub(super) async fn plug_in_disk(self: &Arc<Self>, machine: &Machine, id: ShelfId) -> Result<(), Violation> {
        lock(&machine.absent).remove(&id);
        let Some((_, replicator)) = machine.replicator() else {
            return Ok(());
        };
        let shelf = self.open(id, machine.disk(id), &replicator)?;
        let specs = self.active_replicas(machine, id, &shelf)?;
        start_replicas(&replicator, specs).await?;
        replicator.mark_shelf_available(id);
        if let Some(running) = &mut *lock(&machine.running) {
            running.shelves.insert(id, shelf);
        }
        Ok(())
    }

    fn open(self: &Arc<Self>, id: ShelfId, disk: &MemDisk, node: &Replicator<SimTypes>) -> Result<Shelf, Violation> {
        let shelf = Shelf::simulated(disk.open()).map_err(Violation::from_shelf)?;
        simulation::spawn(drive_disk(shelf.clone(), disk.clone(), self.clone()));
        simulation::spawn(monitor_shelf(shelf.clone(), id, node.clone()));
        Ok(shelf)
    }

    /// Makes a running node open the empty shelves that were added since its start, and forget the removed ones.
    pub(super) fn sync_shelves_with_directory(self: &Arc<Self>, machine: &Machine) {
        let Some(Running { replicator, shelves }) = &mut *lock(&machine.running) else {
            return;
        };
        let rows = self.directory.rows();
        for (id, disk) in &machine.disks {
            if !rows.has_shelf(*id) {
                replicator.mark_shelf_available(*id);
            } else if !shelves.contains_key(id) && !lock(&machine.absent).contains(id) {
                shelves.insert(*id, self.open(*id, disk, replicator).expect("an empty disk opens"));
                replicator.mark_shelf_available(*id);
            }
        }
    }

    /// Permanently destroys a machine and the contents of its disks.
    pub(super) fn destroy(&self, machine: &Machine) {
        machine.is_destroyed.store(true, Ordering::Relaxed);
        self.crash(machine, Crash::KeepAll);
        machine.disks.iter().for_each(|(id, _)| machine.destroy_disk(*id));
    }

    /// Damages every blob on the cluster's first disk, so that reading them there fails from now on.
    pub fn damage_blobs(&self) {
        let (rows, mut disks) = (self.directory.rows(), self.members().flat_map(|machine| &machine.disks));
        let (_, disk) = disks.find(|(id, _)| rows.has_shelf(*id)).expect("a node has a shelf");
        for key in disk.keys(Column::Blob) {
            disk.corrupt(Column::Blob, &key);
        }
    }

    /// Reads that failed on the shelves of all machines.
    #[must_use]
    pub fn misreads(&self) -> u64 {
        let running: Vec<_> = self.machines.iter().map(|machine| lock(&machine.running)).collect();
        let shelves = running
            .iter()
            .filter_map(|running| running.as_ref())
            .flat_map(|running| running.shelves.values());
        shelves.filter_map(|shelf| Some(shelf.incidents().last()?.number)).sum()
    }

    /// Crashes a node. `crash` determines which data its disks keep.
    pub fn crash(&self, machine: &Machine, crash: Crash) {
        self.crash_each(machine, |_| crash);
    }

    /// Crashes a node. `crash` determines for each disk which data it keeps.
    pub fn crash_each(&self, machine: &Machine, crash: impl Fn(ShelfId) -> Crash) {
        let Some(running) = lock(&machine.running).take() else {
            return;
        };
        self.network.unplug(machine.id);
        for (shelf, disk) in &machine.disks {
            disk.crash(crash(*shelf));
        }
        // The remaining tasks can no longer reach a disk or the network. Let them finish.
        simulation::spawn(async move {
            running.replicator.stop().await;
            drop(running.shelves);
        });
    }
}

async fn start_replicas(replicator: &Replicator<SimTypes>, specs: Vec<ReplicaSpec>) -> Result<(), Violation> {
    for started in replicator.start_replicas(specs).await {
        match started {
            // The nemesis checks whether that is correct.
            Ok(())
            | Err(StartError::LostData { .. } | StartError::ShelfLostData { .. } | StartError::GivenUp { .. }) => {}
            Err(error) => return Err(Violation::DoesNotStart(error.to_string())),
        }
    }
    Ok(())
}

/// Notifies the other nodes when a shelf fails, as a real node that monitors its shelves does.
async fn monitor_shelf(shelf: Shelf, id: ShelfId, replicator: Replicator<SimTypes>) {
    if shelf.failed().await.class() != ErrorClass::Closed {
        replicator.mark_shelf_unavailable(id);
    }
}

/// Drives a simulated disk. Syncs take from 0.2 to 8 ms.
async fn drive_disk(shelf: Shelf, disk: MemDisk, world: Arc<World>) {
    while shelf.failure().is_none() {
        simulation::sleep(Duration::from_micros(200 + world.random(8_000))).await;
        if !disk.faults().stalled {
            shelf.pump();
        }
    }
}
