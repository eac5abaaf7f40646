//! Hangs one disk at a time: its writes are never synced, and no error is reported. No group may wait for such a disk, even if
//! its leader is on it (DESIGN P4).

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use replication::simulation;

use super::client;
use super::oracle::Violation;
use super::world::World;

/// How long a disk hangs.
const HANG_DURATION: Duration = Duration::from_secs(10);
/// Time for the replicas of a disk to catch up before the next disk hangs. Otherwise a group would lack two replicas at once.
const CATCH_UP_DELAY: Duration = Duration::from_secs(5);
/// How long a group may take for a write meanwhile.
const WRITE_TIMEOUT: Duration = Duration::from_secs(1);

/// Hangs every disk once.
///
/// # Errors
/// When a write waits for the hanging disk.
pub async fn hang_each(world: &Arc<World>) -> Result<BTreeMap<&'static str, usize>, Violation> {
    let mut faults = BTreeMap::new();
    for (_, disk) in world.machines.iter().flat_map(|machine| &machine.disks) {
        let mut hanging = disk.faults();
        hanging.stalled = true;
        disk.set_faults(hanging.clone());
        let deadline = simulation::elapsed() + HANG_DURATION;
        while simulation::elapsed() < deadline {
            write_everywhere(world).await?;
            simulation::sleep(Duration::from_millis(world.random(400))).await;
        }
        hanging.stalled = false;
        disk.set_faults(hanging);
        simulation::sleep(CATCH_UP_DELAY).await;
        *faults.entry("hang").or_default() += 1;
    }
    Ok(faults)
}

pub(super) async fn write_everywhere(world: &Arc<World>) -> Result<(), Violation> {
    for machine in &world.machines {
        let Some((_, replicator)) = machine.replicator() else {
            continue;
        };
        for plan in &world.groups {
            let group = plan.group;
            let value = world.oracle.begin(group, 0, true);
            let appended = simulation::timeout(WRITE_TIMEOUT, client::append(&replicator, group, 0, value, true)).await;
            let what = match appended {
                Some(Ok(position)) => {
                    world.oracle.acknowledged(value, position);
                    continue;
                }
                Some(Err(error)) => error.to_string(),
                None => "a write waits".to_owned(),
            };
            return Err(Violation::BlockedByDisk { group, what });
        }
    }
    Ok(())
}
