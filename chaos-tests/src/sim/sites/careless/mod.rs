//! A careless administrator gives up copies during one or two faults, but never accepts a risk or a loss. The disks of replaced
//! and removed shelves are wiped at once. When the faults have ended, every group must serve, with all acknowledged mail.
//!
//! Invariant: the faults alone lose nothing but the lag of a standby. They destroy one disk or the primary site at most, and do so
//! before the first command.

mod advice;
mod commands;
mod faults;
mod healing;

use std::cell::{Cell, RefCell};
use std::collections::BTreeSet;

use futures::future::{join, join_all, join3};
use mail_model::{GroupId, ShelfId};

use self::commands::Command;
use super::clients::Clients;
use super::cluster::{Cluster, GROUPS};
use super::guard::Guard;
use super::promotion::Step;
use super::standby::first_promotion;
use crate::sim::HEAL_TIMEOUT;

/// The random commands during the faults.
const COMMANDS_DURING_FAULTS: usize = 8;
/// The time within which they start.
const FAULT_MS_MAX: u64 = 6_000;
/// The random commands while the replicas catch up after the faults.
const COMMANDS_AFTER_FAULTS: usize = 3;
/// The time within which they start.
const CATCH_UP_MS_MAX: u64 = 1_000;

/// The disk of a shelf, and the index of its node.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Disk {
    node: usize,
    shelf: ShelfId,
}

/// What has happened to the first primary site.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Primary {
    /// It has only temporary faults, or there is no standby.
    Active,
    /// It is switched off until the promotion has finished.
    Unmerged,
    Merged,
    Destroyed,
}

/// The state of one run.
pub(super) struct Careless<'a> {
    cluster: &'a Cluster,
    clients: &'a Clients<'a>,
    guard: Guard,
    /// The disks that are unplugged or destroyed, and have not been replaced.
    absent: RefCell<BTreeSet<Disk>>,
    destroyed: Cell<Option<Disk>>,
    primary: Cell<Primary>,
    is_promoted: Cell<bool>,
}

impl<'a> Careless<'a> {
    pub(super) fn new(cluster: &'a Cluster, clients: &'a Clients<'a>, guard: Guard) -> Self {
        Self {
            cluster,
            clients,
            guard,
            absent: RefCell::default(),
            destroyed: Cell::new(None),
            primary: Cell::new(Primary::Active),
            is_promoted: Cell::new(false),
        }
    }

    fn is_primary_lost(&self) -> bool {
        self.primary.get() != Primary::Active
    }

    /// Random faults hit the replicas of one group, and random commands follow.
    pub(super) async fn run(&self) -> Result<(), String> {
        let (cluster, world) = (self.cluster, &self.cluster.world);
        let mut disks = Box::pin(self.disks_of(world.pick(&world.groups).group)).await?;
        let first = world.random(disks.len() as u64) as usize;
        disks.rotate_left(first);
        let late_victim = Box::pin(self.inject_faults(&disks)).await?;
        let late_fault = Box::pin(async {
            if let Some(disk) = late_victim {
                cluster.pause(FAULT_MS_MAX).await;
                self.inject_temporary_fault(disk).await;
            }
        });
        let commands = Box::pin(self.issue_random(COMMANDS_DURING_FAULTS, &disks, FAULT_MS_MAX));
        join3(commands, Box::pin(self.react(FAULT_MS_MAX)), late_fault).await;

        Box::pin(self.end_faults()).await?;
        if self.is_primary_lost() {
            let promotion = first_promotion(cluster, self.clients);
            Box::pin(promotion.run_until(Step::Finish)).await?;
            self.is_promoted.set(true);
            Box::pin(cluster.start(&cluster.all())).await?;
        }
        let commands = Box::pin(self.issue_random(COMMANDS_AFTER_FAULTS, &disks, CATCH_UP_MS_MAX));
        join(commands, Box::pin(self.follow_advice(CATCH_UP_MS_MAX))).await;
        Box::pin(self.heal()).await
    }

    /// Two disks of a group acknowledge mail. One is destroyed, and the administrator replaces the other, which is only unplugged.
    pub(super) async fn replace_last_copy(&self) -> Result<(), String> {
        let directory_disks = Box::pin(self.disks_of(GroupId::SYSTEM)).await?;
        for group in GROUPS {
            // The directory must keep its majority, or no command would be accepted.
            let mut disks = Box::pin(self.disks_of(group)).await?;
            disks.sort_by_key(|disk| directory_disks.contains(disk));
            if let [unplugged, destroyed, behind] = disks[..]
                && !directory_disks.contains(&unplugged)
            {
                Box::pin(self.write_without(behind)).await?;
                self.unplug(unplugged).await;
                self.destroy(destroyed).await;
                Box::pin(self.plug_in(behind)).await?;
                Box::pin(self.issue(Command::ReplaceShelf, unplugged)).await;
                Box::pin(self.end_faults()).await?;
                return Box::pin(self.heal()).await;
            }
        }
        Err("every mail group is on the shelves of the directory".to_owned())
    }

    /// Unplugs a disk, and writes to every group.
    async fn write_without(&self, disk: Disk) -> Result<(), String> {
        self.unplug(disk).await;
        Box::pin(self.clients.check_service(&[0], HEAL_TIMEOUT)).await
    }

    async fn disks_of(&self, group: GroupId) -> Result<Vec<Disk>, String> {
        let topology = Box::pin(self.cluster.topology()).await;
        let mut rows = topology.ok_or("the directory does not answer")?.assignments();
        rows.retain(|row| row.group == group && !row.retired);
        let mut disks = self.all_disks();
        disks.retain(|disk| rows.iter().any(|row| row.place.shelf == disk.shelf));
        Ok(disks)
    }

    fn all_disks(&self) -> Vec<Disk> {
        let mut disks = Vec::new();
        for (node, machine) in self.cluster.world.machines.iter().enumerate() {
            disks.extend(machine.disks.iter().map(|(shelf, _)| Disk { node, shelf: *shelf }));
        }
        disks
    }

    /// Starts commands at random times, so that they overlap. Most are for one of `preferred`.
    async fn issue_random(&self, count: usize, preferred: &[Disk], delay_ms_max: u64) {
        let (world, disks) = (&self.cluster.world, self.all_disks());
        let mut commands = Vec::new();
        for _ in 0..count {
            let command = *world.pick(&Command::all(self.cluster.layout));
            let disk = *world.pick(if world.random(3) == 0 { &disks[..] } else { preferred });
            commands.push(Box::pin(async move {
                self.cluster.pause(delay_ms_max).await;
                self.issue(command, disk).await;
            }));
        }
        join_all(commands).await;
    }

    /// The advice changes after a promotion.
    async fn react(&self, delay_ms_max: u64) {
        if self.is_primary_lost() {
            Box::pin(self.follow_advice(delay_ms_max / 2)).await;
        }
        Box::pin(self.follow_advice(delay_ms_max)).await;
    }
}
