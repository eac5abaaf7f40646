//! The careless administrator's commands on sites, and the round after the loss of the primary site.

use rand::RngExt;
use rand::seq::IndexedRandom;
use serde_json::Value;

use super::disaster::{Disaster, PRIMARY_NODE, STANDBY_NODE};
use super::{Campaign, Disk, PrimaryLoss, Scenario, has_leader};
use crate::campaign::Violation;

impl Campaign<'_> {
    /// Random commands come before the promotion, after it, and after the return of the old site.
    pub(super) fn run_disaster(&mut self, disaster: &Disaster) -> Result<(), Violation> {
        self.world.begin_outage();
        self.world.begin_round(1);
        self.world.reduce_load();
        let disk = self.inject_fault_at_standby(disaster.loss);
        let victims = [
            disk,
            Disk {
                node: PRIMARY_NODE,
                ..disk
            },
        ];
        let command = self.random_command(&victims);
        self.issue(&command);
        self.follow_advice_until("the standby is promoted", |this| this.former_site().is_some())?;
        self.issue_commands(&victims);
        if disaster.loss == PrimaryLoss::Destroyed {
            self.nodes.retain(|node| *node != PRIMARY_NODE);
        } else {
            self.log("the old site returns");
            self.cluster.start_node(PRIMARY_NODE);
            self.wait("the old replicas can be read", |this| {
                let output = this.cluster.tool(&["site", "merge", "--dry-run"]);
                matches!(output.status.code(), Some(0 | 3))
            })?;
            self.issue_commands(&victims);
        }
        self.end_faults();
        self.follow_advice_until("every group has a leader", Self::recover_groups)?;
        self.wait_until_healed()?;
        self.release_former_site(disaster.loss)?;
        self.end_round()?;
        let node = *self.nodes.last().expect("a node is left");
        disaster.check_mail(self.cluster.port(node, 143))
    }

    /// Chooses a disk of the standby, which often fails. It is not that of the directory, because a promotion needs that one.
    fn inject_fault_at_standby(&mut self, loss: PrimaryLoss) -> Disk {
        let at_standby = |group: &Value| {
            let mut disks = group["replicas"].as_array()?.iter().filter_map(Disk::of_replica);
            disks.find(|disk| disk.node == STANDBY_NODE)
        };
        let mut disks = Vec::from_iter(self.groups().iter().filter_map(at_standby));
        let directory_disk = disks[0];
        disks.retain(|disk| *disk != directory_disk);
        let disk = *disks.choose(&mut self.rng).expect("the standby uses several shelves");
        match self.rng.random_range(0..3) {
            0 => {}
            1 if loss != PrimaryLoss::Destroyed => self.destroy(disk),
            _ => self.unplug(disk),
        }
        disk
    }

    pub(super) fn random_site_command(&mut self) -> String {
        let site = *["a", "b", "--none"]
            .choose(&mut self.rng)
            .expect("the list is not empty");
        match self.rng.random_range(0..5) {
            0 => "site merge".to_owned(),
            1 | 2 if self.may_discard() => format!("site standby {site} --discard"),
            _ => format!("site standby {site}"),
        }
    }

    /// `--discard` would accept a loss if the old site has unmerged mail, or is only switched off.
    fn may_discard(&self) -> bool {
        match self.scenario {
            Scenario::Disaster(PrimaryLoss::WithLag) => false,
            Scenario::Disaster(PrimaryLoss::WithoutLag) => self.cluster.is_running(PRIMARY_NODE),
            _ => true,
        }
    }

    /// Adds the names of the sites to an advised command. Only a disaster justifies the confirmation of a promotion.
    pub(super) fn with_site_names(&self, command: &str) -> String {
        let is_disaster = matches!(self.scenario, Scenario::Disaster(_));
        let arguments = match command {
            "site promote" if is_disaster => " b --is-off a",
            "site promote" => " b",
            "site start" if !is_disaster => " a --not-promoted b",
            "site start" | "site standby" => " a",
            _ => "",
        };
        format!("{command}{arguments}")
    }

    /// Returns whether all groups have a leader. Otherwise recovers them, if repeating the promotion cannot help. The checks
    /// allow no loss for that, because a complete replica exists.
    fn recover_groups(&mut self) -> bool {
        let is_served = self.groups().iter().all(has_leader);
        if !is_served && (self.destroyed.is_some() || self.former_site().is_none()) {
            self.issue("group recover --accept-data-loss");
        }
        is_served
    }

    /// The merge must complete. The old site may then be refused as the standby, because shelves have been removed.
    fn release_former_site(&mut self, loss: PrimaryLoss) -> Result<(), Violation> {
        if loss == PrimaryLoss::Destroyed {
            self.issue("site standby --none --discard");
            self.issue(&format!("node remove n{PRIMARY_NODE}"));
            return Ok(());
        }
        self.follow_advice_until("the merge is complete", |this| {
            this.former_site().is_none_or(|site| site["is_merged"] == true)
        })?;
        self.follow_advice();
        if self.former_site().is_none() {
            self.wait_for_nodes();
        }
        Ok(())
    }

    fn former_site(&self) -> Option<Value> {
        let (status, _) = self.cluster.status();
        let mut sites = status["sites"].as_array()?.iter();
        sites.find(|site| site["role"] == "former").cloned()
    }

    fn follow_advice_until(&mut self, condition: &str, is_met: impl Fn(&mut Self) -> bool) -> Result<(), Violation> {
        self.wait(condition, |this| {
            let is_done = is_met(this);
            if !is_done {
                this.follow_advice();
            }
            is_done
        })
    }
}
