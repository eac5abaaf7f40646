//! What must hold after the faults: every node serves, the destroyed disk can be replaced, and lost replicas get successors. The
//! last two show that the guard does not refuse too much.

use std::collections::BTreeSet;
use std::time::Duration;

use cluster_directory::{DrainShelf, Topology};
use placement::{Assignment, by_group, is_complete_group, vacancies};
use replication::simulation;

use super::commands::Command;
use super::{Careless, Primary};
use crate::sim::sites::cluster::{COMMAND_TIMEOUT, POLL_INTERVAL};

/// The pause before a refused replacement is repeated.
const RETRY_DELAY: Duration = Duration::from_secs(3);
/// How long the repairs may take. The planner waits two minutes for a successor that is stuck.
const REPAIR_TIMEOUT: Duration = Duration::from_secs(150);

impl Careless<'_> {
    pub(super) async fn heal(&self) -> Result<(), String> {
        let cluster = self.cluster;
        let deadline = simulation::elapsed() + COMMAND_TIMEOUT;
        loop {
            Box::pin(self.wipe_removed()).await;
            let Some(disk) = self.absent.borrow().first().copied() else {
                break;
            };
            if simulation::elapsed() > deadline {
                return Err(format!("{} cannot be replaced", cluster.shelf_name(disk.shelf)));
            }
            simulation::sleep(RETRY_DELAY).await;
            Box::pin(self.issue(Command::ReplaceShelf, disk)).await;
        }
        let deadline = simulation::elapsed() + REPAIR_TIMEOUT;
        while let Err(reason) = Box::pin(self.repair()).await {
            if simulation::elapsed() > deadline {
                return Err(reason);
            }
            simulation::sleep(POLL_INTERVAL).await;
        }
        Box::pin(self.wipe_removed()).await;
        if self.primary.get() == Primary::Unmerged {
            self.merge()?;
        }
        Box::pin(self.clients.check_service(&cluster.all(), COMMAND_TIMEOUT)).await
    }

    /// Cancels the drains. Fails while a group lacks a replica that it should get.
    async fn repair(&self) -> Result<(), String> {
        let topology = Box::pin(self.cluster.topology()).await;
        let topology = topology.ok_or("the directory does not answer")?;
        for info in topology.shelves.iter().filter(|info| info.record.drained) {
            let command = DrainShelf {
                shelf: info.id,
                drained: false,
                accept_risk: false,
            };
            Box::pin(self.cluster.change(command.into())).await?;
        }
        // After `--discard`, the destroyed nodes are due to get replicas.
        if self.primary.get() == Primary::Destroyed && self.cluster.former.get().is_none() {
            return Ok(());
        }
        for (group, rows) in by_group(&topology.assignments()) {
            if !is_complete_group(&rows, group) && !may_stay_vacant(&topology, &vacancies(&rows, group)) {
                return Err(format!("group {group} does not get all its replicas"));
            }
        }
        Ok(())
    }
}

/// After the loss of several shelves the planner may wait for ten minutes, and a removed shelf may have no substitute.
fn may_stay_vacant(topology: &Topology, vacant: &[Assignment]) -> bool {
    let is_removed = |row: &Assignment| topology.shelves.iter().all(|info| info.id != row.place.shelf);
    let lost = topology.assignments().into_iter().filter(|row| row.lost_ms.is_some());
    BTreeSet::from_iter(lost.map(|row| row.place.shelf)).len() > 1 || vacant.iter().any(is_removed)
}
