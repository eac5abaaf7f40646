//! Machines whose programs know different levels, and the way of the cluster from one level to the next
//! (`docs/developer/levels.md`). The simulator keeps what the cluster's directory has of levels, and every machine does about it
//! what the product's nodes do (`node/src/boot/levels.rs`, `node/services/membership/src/upkeep/levels.rs`), by the same functions.
//!
//! Invariants
//! - A program that is too old for one of its disks does not start.
//! - One that is too old for the cluster ends when it hears of that, and somebody installs a newer one.

use std::collections::BTreeMap;
use std::sync::atomic::Ordering;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use futures::FutureExt;
use mail_model::{GroupId, Level, LevelMark, NodeId, NotRaised, may_raise};
use replication::Replicator;
use replication::simulation::{self, SimTypes};
use shelf::Crash;

use super::journal::NEXT;
use super::oracle::Violation;
use super::world::{Machine, Running, World};
use super::{disks, nemesis};

/// How long a machine waits for a group to take up a level before it looks after other things.
const TAKEN_UP_WITHIN: Duration = Duration::from_secs(2);

/// What the directory has of levels.
pub struct Levels(Mutex<Rows>);

struct Rows {
    cluster: Level,
    /// The level that somebody tries to bring the cluster to, again and again.
    wanted: Level,
    /// All nodes, each with what its program has said to know.
    nodes: BTreeMap<NodeId, Option<Level>>,
    groups: BTreeMap<GroupId, Level>,
}

impl Levels {
    /// Of a cluster that was founded by the older program.
    pub(super) fn of(nodes: impl Iterator<Item = NodeId>, groups: impl Iterator<Item = GroupId>) -> Self {
        Self(Mutex::new(Rows {
            cluster: Level::KNOWN,
            wanted: Level::KNOWN,
            nodes: nodes.map(|node| (node, None)).collect(),
            groups: groups.map(|group| (group, Level::FIRST)).collect(),
        }))
    }

    fn rows(&self) -> MutexGuard<'_, Rows> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// The level of the cluster.
    #[must_use]
    pub fn cluster(&self) -> Level {
        self.rows().cluster
    }

    /// The level that a group has taken up.
    pub(super) fn group(&self, group: GroupId) -> Level {
        self.rows().groups.get(&group).copied().unwrap_or_default()
    }

    /// Whether it is known what every program knows.
    pub(super) fn know_all(&self) -> bool {
        self.rows().nodes.values().all(Option::is_some)
    }

    /// Somebody lets the cluster go on to the next level.
    pub(super) fn raise(&self) -> Result<(), NotRaised> {
        let mut rows = self.rows();
        let to = rows.cluster.next();
        let nodes = rows.nodes.iter().map(|(node, knows)| (*node, *knows));
        let groups = rows.groups.iter().map(|(group, level)| (*group, *level));
        may_raise(rows.cluster, nodes, groups, to)?;
        rows.cluster = to;
        Ok(())
    }

    /// The same, whatever stands in the way.
    pub(super) fn raise_blindly(&self) {
        let mut rows = self.rows();
        rows.cluster = rows.cluster.next();
    }

    /// A program says what it knows, and the highest level that its shelves say. Returns the level of the cluster.
    fn announce(&self, node: NodeId, knows: Level, seen: Level) -> Level {
        let mut rows = self.rows();
        rows.nodes.insert(node, Some(knows));
        rows.cluster = rows.cluster.max(seen);
        rows.cluster
    }

    /// A forming group is discarded.
    pub(super) fn forget(&self, group: GroupId) {
        self.rows().groups.remove(&group);
    }

    fn note(&self, group: GroupId, level: Level) {
        let mut rows = self.rows();
        let noted = rows.groups.entry(group).or_default();
        *noted = level.max(*noted);
    }
}

/// Gives each machine one of the two programs, before it starts for the first time.
pub(super) fn mix(world: &World) {
    for machine in &world.machines {
        machine.install(if world.random(4) == 0 { Level::KNOWN } else { NEXT });
    }
}

/// Has the directory know the program of a machine, and the program the level of the cluster. Returns whether it goes on.
pub(super) fn announce(world: &World, machine: &Machine, running: &Running) -> bool {
    let Running { replicator, shelves } = running;
    if world.network.reaches_most(machine.id, world.members().count()) {
        let seen = shelves
            .values()
            .map(|shelf| shelf.level().level)
            .max()
            .unwrap_or_default();
        let cluster = world.directory.levels.announce(machine.id, world.takes(machine), seen);
        replicator.hear_of_level(&LevelMark::of(cluster));
    }
    let is_too_old = replicator.met_newer_level().now_or_never().is_some();
    if !is_too_old || world.old_ones_stay.load(Ordering::Relaxed) {
        return true;
    }
    world.crash(machine, Crash::KeepAll);
    machine.install(NEXT);
    false
}

/// Has a group that is led from a machine take up the next level, if the cluster is at a higher one.
pub(super) async fn take_up(world: &World, replicator: &Replicator<SimTypes>, group: GroupId) {
    let levels = &world.directory.levels;
    let (noted, allowed) = (levels.group(group), levels.cluster());
    if noted >= allowed {
        return;
    }
    // Without a majority, the entry waits until there is one.
    let taken_up = simulation::timeout(TAKEN_UP_WITHIN, replicator.take_up_level(group, allowed)).await;
    if let Some(Ok(Some(level))) = taken_up {
        levels.note(group, level);
    }
}

/// Starts a machine with the other program, and says what came of it.
pub(super) async fn change_program(world: &Arc<World>, machine: &Machine) -> Result<&'static str, Violation> {
    let is_newer = machine.knows() < NEXT;
    world.crash(machine, nemesis::some_crash(world));
    machine.install(if is_newer { NEXT } else { Level::KNOWN });
    disks::mend(machine);
    world.start(machine).await?;
    Ok(match (is_newer, machine.knows() < NEXT) {
        (true, _) => "newer program",
        (false, true) => "older program",
        (false, false) => "older program refused",
    })
}

/// Somebody tries to raise the level of the cluster.
pub(super) fn try_to_raise(world: &World) -> &'static str {
    match world.directory.levels.raise() {
        Ok(()) => "level raised",
        Err(_) => "level not raised",
    }
}

/// Somebody installs the newer program on every machine, and wants its level. The machines are down afterwards.
pub(super) fn upgrade(world: &World) {
    for machine in world.machines.iter().filter(|machine| machine.knows() < NEXT) {
        world.crash(machine, Crash::KeepAll);
        machine.install(NEXT);
    }
    world.directory.levels.rows().wanted = NEXT;
}

/// Starts machines that have ended because their programs were too old. Whoever wants a level tries again.
pub(super) async fn go_on(world: &Arc<World>) -> Result<(), Violation> {
    let levels = &world.directory.levels;
    let wanted = levels.rows().wanted;
    if levels.cluster() < wanted {
        // Not all programs are known yet, perhaps.
        let _ = levels.raise();
    }
    for machine in world.machines.iter().filter(|machine| !machine.is_up()) {
        world.start(machine).await?;
    }
    Ok(())
}

/// What is not as it ends up when nothing goes wrong: the cluster at the level that is wanted, all groups at that of the cluster,
/// and no program too old for it.
pub(super) fn unsettled(world: &World) -> Option<Violation> {
    let rows = world.directory.levels.rows();
    let cluster = rows.cluster;
    let mut groups = rows.groups.iter().map(|(group, level)| (*group, *level));
    if cluster < rows.wanted {
        return Some(Violation::NotRaised(cluster));
    }
    if let Some((group, level)) = groups.find(|(_, level)| *level < cluster) {
        let what = format!("it stays at level {level}, and the cluster is at level {cluster}");
        return Some(Violation::NotHealed { group, what });
    }
    let too_old = world
        .members()
        .find(|machine| !machine.is_up() || world.takes(machine) < cluster)?;
    let what = format!("{} is too old for level {cluster}", too_old.id);
    Some(Violation::DoesNotStart(what))
}
