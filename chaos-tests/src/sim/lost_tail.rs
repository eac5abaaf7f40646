//! A fault that only the other nodes can detect: a disk comes back without the tail of its synced data, and nothing on its own
//! machine shows that (DESIGN D10).
//!
//! The fault is injected while the other nodes are up, since they remember what they saw only in memory. The scenario is arranged
//! so that ignoring the fault would lose acknowledged data: one of the other nodes missed that data, and the node that has the
//! data may be partitioned right afterwards.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use mail_model::{ReplicaId, ShelfId};
use replication::simulation;
use shelf::{Crash, MemDisk, MemFaults, ReplicaState, Shelf};

use super::nemesis;
use super::oracle::Violation;
use super::world::{CLOSE_TIMEOUT, Machine, World};

/// After this long without faults, synced entries are acknowledged and the acknowledgements have arrived. The other nodes learn
/// that a leader has synced an entry shortly after the client does, so the leader gets no new requests during this time.
const ACK_SETTLE_TIME: Duration = Duration::from_secs(1);
/// Maximum number of synced batches that are lost.
const BATCHES_MAX: u64 = 800;

/// Makes one disk lose synced data.
///
/// # Errors
/// When a replica on that disk runs again although it has less than it acknowledged.
pub async fn lose_synced_data(world: &Arc<World>) -> Result<(), Violation> {
    world.network.heal();
    nemesis::update_all_disk_faults(world, |faults| *faults = MemFaults::default());
    // A node with a wrong clock leaves a group without a leader for a while, and then no node would observe anything.
    world.machines.iter().for_each(|machine| machine.skew(0));
    nemesis::restart_all(world).await?;
    simulation::sleep(3 * ACK_SETTLE_TIME).await;
    let machine = world.pick(&world.machines);
    let others: Vec<_> = world.machines.iter().filter(|other| other.id != machine.id).collect();
    let lagging_machine = *world.pick(&others);
    if world.random(2) == 0 {
        cut_off(world, lagging_machine);
    }
    simulation::sleep(ACK_SETTLE_TIME).await;
    let (shelf, disk) = world.pick(&machine.disks);
    let before = last_entries(machine, *shelf);
    world.clients_paused.store(true, Ordering::Relaxed);
    simulation::sleep(ACK_SETTLE_TIME).await;
    world.clients_paused.store(false, Ordering::Relaxed);
    if !world.directory.is_fully_replicated() {
        // Another disk's loss has been detected meanwhile, and no group survives two such losses.
        return Ok(());
    }
    let batches = usize::try_from(1 + world.random(BATCHES_MAX)).unwrap_or(1);
    let other_disks_crash = nemesis::random_crash(world);
    world.crash_each(machine, |id| {
        if id == *shelf {
            Crash::LoseSynced { batches }
        } else {
            other_disks_crash
        }
    });
    let now = read_disk(disk)?;
    world.start(machine).await?;
    for (replica, before) in before {
        let now = now.get(&replica).copied().unwrap_or(0);
        if now < before && machine.runs_replica(replica) {
            return Err(Violation::LossUndetected { replica, before, now });
        }
    }
    world.network.heal();
    if let Some(up_to_date_machine) = others.into_iter().find(|other| other.id != lagging_machine.id) {
        cut_off(world, up_to_date_machine);
    }
    Ok(())
}

pub(super) fn cut_off(world: &World, machine: &Machine) {
    for other in world.machines.iter().filter(|other| other.id != machine.id) {
        world.network.cut(machine.id, other.id);
        world.network.cut(other.id, machine.id);
    }
}

/// The last entry of every replica that runs on a shelf.
fn last_entries(machine: &Machine, shelf: ShelfId) -> BTreeMap<ReplicaId, u64> {
    let Some((_, replicator)) = machine.replicator() else {
        return BTreeMap::new();
    };
    let on_shelf = |status: &replication::ReplicaStatus| {
        let mut own_membership = status.members.iter().filter(|(id, ..)| *id == status.replica);
        own_membership.any(|(_, place, _)| place.shelf == shelf)
    };
    let statuses = replicator.status().into_iter().filter(on_shelf);
    statuses.map(|status| (status.replica, status.last_index)).collect()
}

/// The last entry of every active replica on the disk of a machine that is down.
fn read_disk(disk: &MemDisk) -> Result<BTreeMap<ReplicaId, u64>, Violation> {
    let shelf = Shelf::simulated(disk.open()).map_err(Violation::from_shelf)?;
    let mut last_indexes = BTreeMap::new();
    for replica in shelf.replicas().map_err(Violation::from_shelf)? {
        if replica.state == ReplicaState::Active {
            let bounds = shelf.replica(replica.id).and_then(|store| store.bounds());
            let bounds = bounds.map_err(Violation::from_shelf)?;
            let purged = bounds.purged.map_or(0, |(index, _)| index.0);
            let last = bounds.last.map_or(0, |(index, _)| index.0);
            last_indexes.insert(replica.id, last.max(purged));
        }
    }
    let _closed = shelf.close(CLOSE_TIMEOUT);
    Ok(last_indexes)
}
