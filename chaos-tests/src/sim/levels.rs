//! Simulates machines whose releases support different levels, and the cluster's upgrade from one level to the next
//! (`docs/developer/levels.md`). The simulator holds the directory's level state. Every machine acts on that state with the same
//! functions as the product's nodes (`node/src/boot/levels.rs`, `node/services/membership/src/upkeep/levels.rs`).
//!
//! Invariants
//! - A release that is too old for one of the machine's disks does not start.
//! - A release that is too old for the cluster exits when it learns that, and a newer one is installed.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use futures::FutureExt;
use mail_model::{GroupId, Level, LevelMark, NodeId, RaiseLevelError, may_raise};
use parking_lot::{Mutex, MutexGuard};
use replication::Replicator;
use replication::simulation::{self, SimTypes};
use shelf::Crash;

use super::journal::NEXT_LEVEL;
use super::oracle::Violation;
use super::world::{Machine, Running, World};
use super::{disks, nemesis};

/// How long a machine waits for a group to adopt a level before it continues with other work.
const ADOPT_TIMEOUT: Duration = Duration::from_secs(2);

/// The directory's level state.
pub struct Levels(Mutex<Rows>);

struct Rows {
    cluster: Level,
    /// The level to which the administrator repeatedly tries to raise the cluster.
    target: Level,
    /// All nodes, each with the highest level that its release has announced.
    nodes: BTreeMap<NodeId, Option<Level>>,
    groups: BTreeMap<GroupId, Level>,
}

impl Levels {
    /// Creates the state of a cluster that the older release bootstrapped.
    pub(super) fn bootstrapped(nodes: impl Iterator<Item = NodeId>, groups: impl Iterator<Item = GroupId>) -> Self {
        Self(Mutex::new(Rows {
            cluster: Level::MAX_SUPPORTED,
            target: Level::MAX_SUPPORTED,
            nodes: nodes.map(|node| (node, None)).collect(),
            groups: groups.map(|group| (group, Level::FIRST)).collect(),
        }))
    }

    fn rows(&self) -> MutexGuard<'_, Rows> {
        self.0.lock()
    }

    /// The level of the cluster.
    #[must_use]
    pub fn cluster(&self) -> Level {
        self.rows().cluster
    }

    /// Returns the level that a group has adopted.
    pub(super) fn group(&self, group: GroupId) -> Level {
        self.rows().groups.get(&group).copied().unwrap_or_default()
    }

    /// Whether every node has announced the level that it supports.
    pub(super) fn all_announced(&self) -> bool {
        self.rows().nodes.values().all(Option::is_some)
    }

    /// Raises the cluster to the next level.
    pub(super) fn raise(&self) -> Result<(), RaiseLevelError> {
        let mut rows = self.rows();
        let to = rows.cluster.next();
        let nodes = rows.nodes.iter().map(|(node, max_level)| (*node, *max_level));
        let groups = rows.groups.iter().map(|(group, level)| (*group, *level));
        may_raise(rows.cluster, nodes, groups, to)?;
        rows.cluster = to;
        Ok(())
    }

    /// Raises the level without any checks.
    pub(super) fn raise_unchecked(&self) {
        let mut rows = self.rows();
        rows.cluster = rows.cluster.next();
    }

    /// Records the highest level that a node's release supports, and the highest that its shelves record. Returns the cluster's
    /// level.
    fn announce(&self, node: NodeId, max_level: Level, shelf_level: Level) -> Level {
        let mut rows = self.rows();
        rows.nodes.insert(node, Some(max_level));
        rows.cluster = rows.cluster.max(shelf_level);
        rows.cluster
    }

    /// Forgets the level of a group that was discarded while it was forming.
    pub(super) fn forget(&self, group: GroupId) {
        self.rows().groups.remove(&group);
    }

    fn record_group_level(&self, group: GroupId, level: Level) {
        let mut rows = self.rows();
        let recorded = rows.groups.entry(group).or_default();
        *recorded = level.max(*recorded);
    }
}

/// Gives each machine one of the two releases, before the machine starts for the first time.
pub(super) fn assign_mixed_releases(world: &World) {
    for machine in &world.machines {
        machine.install(if world.random(4) == 0 {
            Level::MAX_SUPPORTED
        } else {
            NEXT_LEVEL
        });
    }
}

/// Announces a machine's supported level to the directory, and the cluster's level to the machine. Returns whether the machine
/// keeps running.
pub(super) fn announce(world: &World, machine: &Machine, running: &Running) -> bool {
    let Running { replicator, shelves } = running;
    if world.network.reaches_majority(machine.id, world.members().count()) {
        let shelf_level = shelves
            .values()
            .map(|shelf| shelf.level().level)
            .max()
            .unwrap_or_default();
        let cluster = world
            .directory
            .levels
            .announce(machine.id, world.max_accepted_level(machine), shelf_level);
        replicator.record_level(&LevelMark::of(cluster));
    }
    let is_too_old = replicator.wait_for_unsupported_level().now_or_never().is_some();
    if !is_too_old || world.keep_old_releases.load(Ordering::Relaxed) {
        return true;
    }
    world.crash(machine, Crash::KeepAll);
    machine.install(NEXT_LEVEL);
    false
}

/// Makes a group that this machine leads adopt the next level, if the cluster is at a higher one.
pub(super) async fn adopt_level(world: &World, replicator: &Replicator<SimTypes>, group: GroupId) {
    let levels = &world.directory.levels;
    let (group_level, cluster_level) = (levels.group(group), levels.cluster());
    if group_level >= cluster_level {
        return;
    }
    // Without a majority, the entry waits until there is one.
    let adopted = simulation::timeout(ADOPT_TIMEOUT, replicator.raise_level(group, cluster_level)).await;
    if let Some(Ok(Some(level))) = adopted {
        levels.record_group_level(group, level);
    }
}

/// Restarts a machine with the other release, and returns the outcome.
pub(super) async fn switch_release(world: &Arc<World>, machine: &Machine) -> Result<&'static str, Violation> {
    let is_newer = machine.max_supported_level() < NEXT_LEVEL;
    world.crash(machine, nemesis::random_crash(world));
    machine.install(if is_newer { NEXT_LEVEL } else { Level::MAX_SUPPORTED });
    disks::clear_faults(machine);
    world.start(machine).await?;
    Ok(match (is_newer, machine.max_supported_level() < NEXT_LEVEL) {
        (true, _) => "newer program",
        (false, true) => "older program",
        (false, false) => "older program refused",
    })
}

/// Tries to raise the cluster's level.
pub(super) fn try_to_raise(world: &World) -> &'static str {
    match world.directory.levels.raise() {
        Ok(()) => "level raised",
        Err(_) => "level not raised",
    }
}

/// Installs the newer release on every machine and requests its level. The machines are down afterwards.
pub(super) fn upgrade(world: &World) {
    for machine in world
        .machines
        .iter()
        .filter(|machine| machine.max_supported_level() < NEXT_LEVEL)
    {
        world.crash(machine, Crash::KeepAll);
        machine.install(NEXT_LEVEL);
    }
    world.directory.levels.rows().target = NEXT_LEVEL;
}

/// Restarts machines that exited because their releases were too old, and retries a pending level raise.
pub(super) async fn resume_upgrade(world: &Arc<World>) -> Result<(), Violation> {
    let levels = &world.directory.levels;
    let target = levels.rows().target;
    if levels.cluster() < target {
        // Some nodes may not have announced their level yet.
        let _ = levels.raise();
    }
    for machine in world.machines.iter().filter(|machine| !machine.is_up()) {
        world.start(machine).await?;
    }
    Ok(())
}

/// Returns any deviation from the settled state: the cluster at the target level, all groups at the cluster's level, and no
/// release too old for that level.
pub(super) fn unsettled(world: &World) -> Option<Violation> {
    let rows = world.directory.levels.rows();
    let cluster = rows.cluster;
    let mut groups = rows.groups.iter().map(|(group, level)| (*group, *level));
    if cluster < rows.target {
        return Some(Violation::NotRaised(cluster));
    }
    if let Some((group, level)) = groups.find(|(_, level)| *level < cluster) {
        let what = format!("it stays at level {level}, and the cluster is at level {cluster}");
        return Some(Violation::NotHealed { group, what });
    }
    let too_old = world
        .members()
        .find(|machine| !machine.is_up() || world.max_accepted_level(machine) < cluster)?;
    let what = format!("{} is too old for level {cluster}", too_old.id);
    Some(Violation::DoesNotStart(what))
}
