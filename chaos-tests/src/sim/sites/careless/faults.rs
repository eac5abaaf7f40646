//! The faults during which the careless administrator acts, and their end.

use super::{Careless, Disk, Primary};
use crate::sim::sites::faults::{cut_both_ways, lose_site};
use crate::sim::sites::standby::{first_promotion, switch_off_old_site};

impl Careless<'_> {
    /// Hits one or two of a group's disks, by themselves or with their nodes or sites. Returns the disk for the second fault, if
    /// that is to come between the commands.
    pub(super) async fn inject_faults(&self, disks: &[Disk]) -> Result<Option<Disk>, String> {
        let (world, layout) = (&self.cluster.world, self.cluster.layout);
        let [first, mut second, mut behind, ..] = *disks else {
            return Err("a group has fewer than three replicas".to_owned());
        };
        let standby_disk = disks
            .iter()
            .find(|disk| Some(layout.sites[disk.node]) == layout.standby);
        if let Some(disk) = standby_disk
            && world.random(2) == 0
        {
            self.primary.set(Primary::Unmerged);
            (second, behind) = (*disk, *disk);
        }
        // A replica that has just returned lacks the last writes.
        let is_behind = world.random(2) == 0;
        if is_behind {
            Box::pin(self.write_without(behind)).await?;
        }
        if self.is_primary_lost() {
            self.lose_primary();
        } else if world.random(2) == 0 {
            self.destroy(first).await;
        } else {
            self.inject_temporary_fault(first).await;
        }
        let second_fault = world.random(4);
        if second_fault > 1 {
            self.inject_temporary_fault(second).await;
        }
        if is_behind {
            Box::pin(self.plug_in(behind)).await?;
        }
        Ok((second_fault == 1).then_some(second))
    }

    fn lose_primary(&self) {
        let (cluster, promotion) = (self.cluster, first_promotion(self.cluster, self.clients));
        switch_off_old_site(&promotion);
        if cluster.world.random(2) == 0 {
            self.primary.set(Primary::Destroyed);
            cluster.record("destroyed site", promotion.old_site);
            for index in cluster.at(promotion.old_site) {
                cluster.world.destroy(&cluster.world.machines[index]);
            }
        }
    }

    pub(super) async fn inject_temporary_fault(&self, disk: Disk) {
        let cluster = self.cluster;
        let site = cluster.layout.sites[disk.node];
        match cluster.world.random(7) {
            0 => {
                cluster.record("crashed node", disk.node);
                cluster.crash(&[disk.node]);
            }
            1 => {
                cluster.record("isolated node", disk.node);
                let mut others = cluster.all();
                others.remove(disk.node);
                cut_both_ways(cluster, &[disk.node], &others);
            }
            2 if !cluster.outside(site).is_empty() => lose_site(cluster, site),
            _ => self.unplug(disk).await,
        }
    }

    pub(super) async fn unplug(&self, disk: Disk) {
        self.cluster
            .record("unplugged disk", self.cluster.shelf_name(disk.shelf));
        Box::pin(self.cluster.world.machines[disk.node].unplug_disk(disk.shelf)).await;
        self.absent.borrow_mut().insert(disk);
    }

    pub(super) async fn destroy(&self, disk: Disk) {
        self.unplug(disk).await;
        self.cluster
            .record("destroyed disk", self.cluster.shelf_name(disk.shelf));
        self.cluster.world.machines[disk.node].destroy_disk(disk.shelf);
        self.destroyed.set(Some(disk));
    }

    pub(super) async fn plug_in(&self, disk: Disk) -> Result<(), String> {
        let world = &self.cluster.world;
        self.cluster.record("plugged disk", self.cluster.shelf_name(disk.shelf));
        self.absent.borrow_mut().remove(&disk);
        let outcome = Box::pin(world.plug_in_disk(&world.machines[disk.node], disk.shelf)).await;
        outcome.map_err(|violation| violation.to_string())
    }

    /// Ends all faults but a destroyed disk and a lost primary site.
    pub(super) async fn end_faults(&self) -> Result<(), String> {
        let cluster = self.cluster;
        cluster.record("end of faults", "");
        cluster.world.network.heal();
        let disks = self.absent.borrow().clone();
        for disk in disks {
            if Some(disk) != self.destroyed.get() {
                Box::pin(self.plug_in(disk)).await?;
            }
        }
        let nodes = match cluster.layout.standby {
            Some(site) if self.is_primary_lost() => cluster.at(site),
            _ => cluster.all(),
        };
        Box::pin(cluster.start(&nodes)).await
    }
}
