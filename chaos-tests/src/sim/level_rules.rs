//! The rules of levels, each with a scenario that fails without the rule, as in [`rules`]. The scenarios use three nodes and one
//! group. The first nodes run the newer release, and the others the older one.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use mail_model::Level;
use replication::simulation;
use replication::{Command, GroupClient};
use shelf::Crash;

use super::journal::{self, NEXT_LEVEL, Part};
use super::oracle::{self, Violation};
use super::unfit::{HANDOVER_TIMEOUT, set_unfit};
use super::world::{Machine, World};
use super::{HEAL_TIMEOUT, Report, Shape, client, hang, nemesis, rules};

/// Enough time for every shelf to finish its pending syncs.
const SYNC_WAIT: Duration = Duration::from_millis(50);

/// A rule that lets different releases coexist safely.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LevelRule {
    /// The cluster advances to a level only when every node's release supports it.
    KnownToAll,
    /// A group adopts a level only when most of its shelves have been marked with it.
    MarkedBefore,
    /// A leader rejects a command of a level that its group has not adopted.
    NothingAboveGroup,
    /// This part depends on the group's level, and not on the level that the release supports.
    Follows(Part),
    /// A release accepts nothing of a level that it does not support.
    NothingNewer,
    /// A shelf records the highest level that it may contain, and an older release does not start on that shelf.
    ShelfSaysLevel,
}

impl LevelRule {
    /// All rules.
    pub const ALL: &[Self] = &[
        Self::KnownToAll,
        Self::MarkedBefore,
        Self::NothingAboveGroup,
        Self::Follows(Part::Rows),
        Self::Follows(Part::Replies),
        Self::Follows(Part::Limits),
        Self::Follows(Part::Frames),
        Self::NothingNewer,
        Self::ShelfSaysLevel,
    ];

    /// How many of the three machines have the newer release.
    fn newer_release_count(self) -> usize {
        match self {
            Self::MarkedBefore | Self::ShelfSaysLevel => 3,
            Self::Follows(Part::Frames) => 1,
            _ => 2,
        }
    }
}

/// Runs the scenario of a rule.
///
/// # Errors
/// The first violation. There is always one unless the rule is in force.
pub fn run(seed: u64, rule: LevelRule, is_in_force: bool) -> Result<Report, Violation> {
    let shape = Shape {
        groups: 1,
        ..Shape::THREE_NODES
    };
    simulation::run(seed, async move {
        let world = Arc::new(World::new(seed, shape));
        if !is_in_force {
            world.disable_rule(rule);
        }
        for machine in &world.machines[..rule.newer_release_count()] {
            machine.install(NEXT_LEVEL);
        }
        world.start_all().await?;
        nemesis::heal(&world).await?;
        wait_until(|| world.directory.levels.all_announced()).await;
        match rule {
            LevelRule::KnownToAll => raise(&world, is_in_force),
            LevelRule::MarkedBefore => downgrade_before_level_is_adopted(&world).await?,
            LevelRule::NothingAboveGroup => propose_above_group_level(&world, is_in_force).await,
            LevelRule::Follows(Part::Frames) => move_leaders_to(&world, &world.machines[1..]).await,
            LevelRule::Follows(_) => write_and_compare(&world).await?,
            LevelRule::NothingNewer => {
                raise(&world, true);
                write_and_compare(&world).await?;
            }
            LevelRule::ShelfSaysLevel => downgrade_after_level_is_adopted(&world).await?,
        }
        nemesis::heal(&world).await?;
        oracle::scan(&world).await
    })
}

/// Waits for a condition that is certain to become true.
async fn wait_until(condition: impl Fn() -> bool) {
    let deadline = simulation::elapsed() + HEAL_TIMEOUT;
    while !condition() && simulation::elapsed() < deadline {
        simulation::sleep(Duration::from_millis(5)).await;
    }
}

/// Lets clients write, and then checks that the replicas have the same state.
async fn write_and_compare(world: &Arc<World>) -> Result<(), Violation> {
    rules::write_for_a_while(world).await;
    oracle::check_states(world, world.groups[0].group).await
}

/// Moves the leadership of all groups to the `leading` machines.
async fn move_leaders_to(world: &World, leading: &[Machine]) {
    for machine in &world.machines {
        let leads = leading.iter().any(|one| one.id == machine.id);
        let shelves = machine.disks.iter().map(|(shelf, _)| *shelf);
        set_unfit(machine, shelves.filter(|_| !leads).collect());
    }
    simulation::sleep(HANDOVER_TIMEOUT).await;
}

/// Tries to raise the cluster to a level that one of the releases does not support.
fn raise(world: &World, checks_nodes: bool) {
    world.keep_old_releases.store(true, Ordering::Relaxed);
    if checks_nodes {
        // The directory may refuse the raise.
        drop(world.directory.levels.raise())
    } else {
        world.directory.levels.raise_unchecked()
    }
}

/// Downgrades some machines to the older release and restarts them. `crash` determines which data survives.
async fn downgrade(world: &Arc<World>, machines: &[Machine], crash: Crash) -> Result<(), Violation> {
    for machine in machines {
        world.crash(machine, crash);
        machine.install(Level::MAX_SUPPORTED);
    }
    for machine in machines {
        world.start(machine).await?;
    }
    Ok(())
}

/// Two of three nodes are downgraded just as the level is raised. While they run, the group must accept writes.
async fn downgrade_before_level_is_adopted(world: &Arc<World>) -> Result<(), Violation> {
    let (newer, older) = world.machines.split_at(1);
    world.keep_old_releases.store(true, Ordering::Relaxed);
    world.directory.levels.raise_unchecked();
    downgrade(world, older, Crash::KeepAll).await?;
    move_leaders_to(world, newer).await;
    hang::write_everywhere(world).await?;
    world.keep_old_releases.store(false, Ordering::Relaxed);
    Ok(())
}

/// A node encodes a command for a level that its group has not adopted, as it could after continuing from an old copy. Without
/// the rule, the leader does not learn the command's level.
async fn propose_above_group_level(world: &World, is_in_force: bool) {
    let (group, machine) = (world.groups[0].group, &world.machines[0]);
    let Some((_, replicator)) = machine.replicator() else {
        return;
    };
    let value = world.oracle.begin(group, 0, false);
    let command = journal::append(NEXT_LEVEL, 0, value);
    let level = if is_in_force { command.level } else { Level::FIRST };
    // The outcome is unknown.
    let _ = client::propose(&replicator, group, Command { level, ..command }).await;
}

/// A node is downgraded after its group has adopted the level. Its disk has that entry in the log, but nothing of the level in
/// its rows.
async fn downgrade_after_level_is_adopted(world: &Arc<World>) -> Result<(), Violation> {
    let (group, machine) = (world.groups[0].group, &world.machines[2]);
    world.directory.levels.raise_unchecked();
    let has_adopted_level = |machine: &Machine| {
        let replicator = machine.replicator();
        replicator.is_some_and(|(_, replicator)| replicator.level(group) >= NEXT_LEVEL)
    };
    wait_until(|| has_adopted_level(machine)).await;
    simulation::sleep(SYNC_WAIT).await;
    world.keep_old_releases.store(true, Ordering::Relaxed);
    downgrade(world, std::slice::from_ref(machine), Crash::LoseUnsynced).await?;
    write_and_compare(world).await?;
    world.keep_old_releases.store(false, Ordering::Relaxed);
    Ok(())
}
