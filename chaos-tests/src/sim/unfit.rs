//! Shelves that are in use but unfit to lead. Their groups move leadership to a fit voter if there is one, and otherwise keep
//! their leader (DESIGN D8, D11).

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use mail_model::{GroupId, ReplicaId, ShelfId};
use replication::simulation;

use super::oracle::Violation;
use super::world::{Machine, World};

/// Time within which a fit shelf leads the group, even if the first election fails.
pub(super) const HANDOVER_TIMEOUT: Duration = Duration::from_secs(5);
/// How long leaders are watched when there is no fit voter to hand over to.
const STABILITY_PERIOD: Duration = Duration::from_secs(6);

/// The leader and term of each group.
type Leaders = BTreeMap<GroupId, (ReplicaId, ShelfId, u64)>;

/// Marks each shelf as unfit in turn, then all of them.
///
/// # Errors
/// When an unfit shelf leads although a fit one could, or leadership moves among unfit ones.
pub async fn mark_each_then_all_unfit(world: &Arc<World>) -> Result<BTreeMap<&'static str, usize>, Violation> {
    let mut moved_groups = 0;
    for machine in &world.machines {
        for (shelf, _) in &machine.disks {
            let led_before = leaders(world)
                .values()
                .filter(|(_, leader_shelf, _)| leader_shelf == shelf)
                .count();
            set_unfit(machine, vec![*shelf]);
            simulation::sleep(HANDOVER_TIMEOUT).await;
            if let Some((group, _)) = leaders(world)
                .into_iter()
                .find(|(_, (_, leader_shelf, _))| leader_shelf == shelf)
            {
                return Err(Violation::UnfitLeads { group });
            }
            moved_groups += led_before;
            set_unfit(machine, Vec::new());
        }
    }
    for machine in &world.machines {
        set_unfit(machine, machine.disks.iter().map(|(shelf, _)| *shelf).collect());
    }
    simulation::sleep(HANDOVER_TIMEOUT).await;
    let before = leaders(world);
    simulation::sleep(STABILITY_PERIOD).await;
    let after = leaders(world);
    for machine in &world.machines {
        set_unfit(machine, Vec::new());
    }
    match before
        .into_iter()
        .find(|(group, leader)| after.get(group) != Some(leader))
    {
        Some((group, _)) => Err(Violation::NeedlessLeaderChange { group }),
        None => Ok(BTreeMap::from([("groups led from elsewhere", moved_groups)])),
    }
}

pub(crate) fn set_unfit(machine: &Machine, shelves: Vec<ShelfId>) {
    if let Some((_, replicator)) = machine.replicator() {
        replicator.set_unfit_shelves(shelves);
    }
}

fn leaders(world: &World) -> Leaders {
    let mut leaders = Leaders::new();
    let running = world.machines.iter().filter_map(Machine::replicator);
    for status in running
        .flat_map(|(_, replicator)| replicator.status())
        .filter(|status| status.leads)
    {
        let place = status.members.iter().find(|(id, ..)| *id == status.replica);
        let Some((_, place, _)) = place else { continue };
        let leader = leaders
            .entry(status.group)
            .or_insert((status.replica, place.shelf, status.term));
        if leader.2 < status.term {
            *leader = (status.replica, place.shelf, status.term);
        }
    }
    leaders
}
