//! Injects faults, in sequence or overlapping, and heals them.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use replication::simulation;
use shelf::{Crash, MemFaults};

use super::client;
use super::disks;
use super::levels;
use super::lost_tail;
use super::oracle::Violation;
use super::world::{Machine, World};
use super::{HEAL_TIMEOUT, REPLICATION_TIMEOUT};

/// Injects faults for `duration`. Returns the count of each kind.
///
/// # Errors
/// When a node fails to restart from its disks.
pub async fn inject_faults(world: &Arc<World>, duration: Duration) -> Result<BTreeMap<&'static str, usize>, Violation> {
    let deadline = simulation::elapsed() + duration;
    let mut faults = BTreeMap::new();
    world.directory.allow_intact_moves(true);
    while simulation::elapsed() < deadline {
        simulation::sleep(Duration::from_millis(200 + world.random(2_500))).await;
        let may_lose_synced_data = world.directory.is_fully_replicated() && world.machines.len() > 1;
        if may_lose_synced_data && world.random(12) == 0 {
            // Repeat this fault only after all replicas that it destroyed have successors.
            lost_tail::lose_synced_data(world).await?;
            *faults.entry("forgotten tail").or_default() += 1;
        }
        *faults.entry(inject_random_fault(world).await?).or_default() += 1;
    }
    world.directory.allow_intact_moves(false);
    Ok(faults)
}

pub(super) fn update_all_disk_faults(world: &World, change: impl Fn(&mut MemFaults)) {
    for (_, disk) in world.machines.iter().flat_map(|machine| &machine.disks) {
        let mut faults = disk.faults();
        change(&mut faults);
        disk.set_faults(faults);
    }
}

pub(crate) fn random_crash(world: &World) -> Crash {
    match world.random(3) {
        0 => Crash::LoseUnsynced,
        1 => Crash::KeepPrefix {
            seed: world.random(1 << 32),
        },
        _ => Crash::KeepAll,
    }
}

async fn inject_random_fault(world: &Arc<World>) -> Result<&'static str, Violation> {
    let machine = world.pick(&world.machines);
    Ok(match world.random(15) {
        0 | 1 => {
            world.crash(machine, random_crash(world));
            "crash"
        }
        2 | 3 => {
            restart_all(world).await?;
            "restart"
        }
        4 => {
            for machine in &world.machines {
                world.crash(machine, random_crash(world));
            }
            simulation::sleep(Duration::from_millis(world.random(3_000))).await;
            restart_all(world).await?;
            "power cut"
        }
        5 => {
            partition(world, machine);
            "partition"
        }
        6 => {
            world.network.disturb(
                u32::try_from(world.random(30)).unwrap_or(0),
                Duration::from_millis(world.random(400)),
            );
            "bad network"
        }
        7 => {
            machine.skew(i64::try_from(world.random(40_000)).unwrap_or(0) - 20_000);
            "wrong clock"
        }
        8 if world.directory.drain(world, world.pick(&world.groups).group) => "drain",
        8..12 => disks::inject_fault(world, machine),
        12 => levels::switch_release(world, machine).await?,
        13 => levels::try_to_raise(world),
        _ => {
            let (_, disk) = world.pick(&machine.disks);
            let mut faults = disk.faults();
            faults.stalled = !faults.stalled;
            disk.set_faults(faults);
            if world.random(2) == 0 {
                world.network.heal();
            }
            "stall"
        }
    })
}

/// Partitions a machine: completely, in one direction, or from only one other machine.
pub(crate) fn partition(world: &World, machine: &Machine) {
    let others: Vec<_> = world.machines.iter().filter(|other| other.id != machine.id).collect();
    if others.is_empty() {
        return;
    }
    let (can_receive, can_send) =
        [(false, false), (true, false), (false, true)][usize::try_from(world.random(3)).unwrap_or(0)];
    let is_cut_from_all = world.random(2) == 0;
    let peer = *world.pick(&others);
    for other in others
        .into_iter()
        .filter(|other| is_cut_from_all || other.id == peer.id)
    {
        if !can_send {
            world.network.cut(machine.id, other.id);
        }
        if !can_receive {
            world.network.cut(other.id, machine.id);
        }
    }
}

pub(crate) async fn restart_all(world: &Arc<World>) -> Result<(), Violation> {
    for machine in &world.machines {
        disks::stop_if_shelf_failed(world, machine);
        if !machine.is_up() {
            disks::clear_faults(machine);
            world.start(machine).await?;
        }
    }
    Ok(())
}

/// Describes the replicas that are being moved or were given up, and those that have stopped, with the reason.
pub(super) fn describe_unsettled(world: &World) -> String {
    let stopped = world.statuses().into_iter().filter_map(|status| {
        let reason = status.stopped?;
        Some(format!(
            "{} of group {} has stopped: {reason}",
            status.replica, status.group
        ))
    });
    let moving = world
        .directory
        .moving_replicas()
        .into_iter()
        .map(|row| format!("{row:?}"));
    moving.chain(stopped).collect::<Vec<_>>().join("; ")
}

/// Heals all faults. Waits until every group has all its replicas, is at the cluster's level, and has accepted a write from every
/// node.
///
/// # Errors
/// When a group does not reach that state in time.
pub async fn heal(world: &Arc<World>) -> Result<(), Violation> {
    world.network.heal();
    update_all_disk_faults(world, |faults| *faults = MemFaults::default());
    for machine in &world.machines {
        machine.skew(0);
    }
    restart_all(world).await?;
    let deadline = simulation::elapsed() + REPLICATION_TIMEOUT;
    loop {
        let unsettled = levels::unsettled(world);
        if unsettled.is_none() && world.directory.is_fully_replicated() {
            break;
        }
        if simulation::elapsed() > deadline {
            return Err(unsettled.unwrap_or_else(|| Violation::NotFullyReplicated(describe_unsettled(world))));
        }
        simulation::sleep(Duration::from_millis(100)).await;
        levels::resume_upgrade(world).await?;
    }
    let deadline = simulation::elapsed() + HEAL_TIMEOUT;
    for group in world.directory.open_groups() {
        for machine in &world.machines {
            let Some((_, replicator)) = machine.replicator() else {
                continue;
            };
            loop {
                let value = world.oracle.begin(group, 0, true);
                match client::append(&replicator, group, 0, value, true).await {
                    Ok(position) => {
                        world.oracle.acknowledged(value, position);
                        break;
                    }
                    Err(error) if simulation::elapsed() > deadline => {
                        let what = format!("node {} says: {error}", machine.id);
                        return Err(Violation::NotHealed { group, what });
                    }
                    Err(replication::ProposeError::NotDone { .. }) => world.oracle.not_done(value),
                    Err(_) => world.oracle.unknown(value),
                }
            }
        }
    }
    Ok(())
}
