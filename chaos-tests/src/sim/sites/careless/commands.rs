//! The commands of the careless administrator. Each passes the product's guard and the directory's own rules, as its handler in
//! `node/services/admin` does. The handlers need a whole node, so their forecasts of space and placement are left out. More
//! commands are therefore accepted here than on a real cluster.

use std::error::Error;

use cluster_directory::{
    DirectoryCommand, DrainNode, DrainShelf, Read, RemoveNode, RemoveShelf, SetSeats, SetSiteRoles, Topology,
};
use mail_model::{GroupId, ShelfId};
use membership::guard::{self, Change};
use membership::upkeep::retire_shelf;
use placement::{SeatGoal, SiteRole};

use super::{Careless, Disk, Primary};
use crate::sim::sites::cluster::{GROUPS, Node, directory_of};
use crate::sim::sites::diagnosis::stored_values;
use crate::sim::sites::layout::Layout;
use crate::sim::sites::promotion::Step;
use crate::sim::sites::standby::first_promotion;

type Answer = Result<(), Box<dyn Error>>;

/// A command for a shelf, for its node, or for the whole cluster.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Command {
    ReplaceShelf,
    DrainShelf,
    RemoveShelf,
    DrainNode,
    RemoveNode,
    RefuseNode,
    LowerReplicas,
    SetStandby,
    EndStandby,
    Discard,
    Merge,
}

impl Command {
    pub(super) fn all(layout: Layout) -> Vec<Self> {
        let mut commands = vec![
            Self::ReplaceShelf,
            Self::DrainShelf,
            Self::RemoveShelf,
            Self::DrainNode,
            Self::RemoveNode,
            Self::RefuseNode,
            Self::LowerReplicas,
        ];
        if layout.standby.is_some() {
            commands.extend([Self::SetStandby, Self::EndStandby, Self::Discard, Self::Merge]);
        }
        commands
    }

    fn name(self) -> &'static str {
        match self {
            Self::ReplaceShelf => "shelf replace",
            Self::DrainShelf => "shelf drain",
            Self::RemoveShelf => "shelf remove",
            Self::DrainNode => "node drain",
            Self::RemoveNode => "node remove",
            Self::RefuseNode => "node refuse",
            Self::LowerReplicas => "group resize --replicas 1",
            Self::SetStandby => "site standby",
            Self::EndStandby => "site standby --none",
            Self::Discard => "site standby --discard",
            Self::Merge => "site merge",
        }
    }
}

impl Careless<'_> {
    /// Gives a command to a running node, and records the answer. Only its own node replaces a shelf, and only an absent one.
    pub(super) async fn issue(&self, command: Command, disk: Disk) {
        let cluster = self.cluster;
        let mut nodes = cluster.running(&cluster.all());
        if command == Command::ReplaceShelf {
            nodes.retain(|(index, _)| *index == disk.node && self.absent.borrow().contains(&disk));
        }
        if nodes.is_empty() || command == Command::Discard && !self.may_discard() {
            return;
        }
        let (index, node) = cluster.world.pick(&nodes);
        let outcome = Box::pin(self.handle(node, command, disk)).await;
        let detail = format!("({}, at node {index})", cluster.shelf_name(disk.shelf));
        cluster.record_command(command.name(), &detail, &outcome);
        if outcome.is_ok()
            && matches!(
                command,
                Command::RemoveShelf | Command::RemoveNode | Command::RefuseNode
            )
        {
            Box::pin(self.wipe_removed()).await;
        }
    }

    /// `--discard` would accept a loss before the merge. It is refused during an unfinished promotion.
    fn may_discard(&self) -> bool {
        !self.is_primary_lost() || self.is_promoted.get() && self.primary.get() != Primary::Unmerged
    }

    async fn handle(&self, at: &Node, command: Command, disk: Disk) -> Answer {
        let machine = &self.cluster.world.machines[disk.node];
        let node_shelves = Vec::from_iter(machine.disks.iter().map(|(shelf, _)| *shelf));
        let (node, shelf) = (machine.id, disk.shelf);
        // As in `node replace`, the replicas of a silent node are given up without any option.
        let is_refused = command == Command::RefuseNode;
        let give_up = is_refused && at.health().dead.contains(&node);
        let (change, entry): (Change, DirectoryCommand) = match command {
            Command::ReplaceShelf => return Box::pin(self.replace(at, disk)).await,
            Command::Merge => return Ok(self.merge()?),
            Command::SetStandby | Command::EndStandby | Command::Discard => {
                return Box::pin(self.set_standby(at, command)).await;
            }
            Command::DrainShelf => (
                Change::Drain(vec![shelf]),
                DrainShelf {
                    shelf,
                    drained: true,
                    accept_risk: false,
                }
                .into(),
            ),
            Command::DrainNode => (
                Change::Drain(node_shelves),
                DrainNode {
                    node,
                    drained: true,
                    accept_risk: false,
                }
                .into(),
            ),
            Command::RemoveShelf => (
                Change::Abandon(vec![shelf]),
                RemoveShelf { shelf, give_up: false }.into(),
            ),
            Command::RemoveNode | Command::RefuseNode => (
                Change::Abandon(node_shelves),
                RemoveNode {
                    node,
                    give_up,
                    is_refused,
                }
                .into(),
            ),
            Command::LowerReplicas => {
                let goal = SeatGoal {
                    replicas: Some(1),
                    ..SeatGoal::default()
                };
                (
                    Change::Reduce(GROUPS.into()),
                    SetSeats {
                        goal,
                        accept_risk: false,
                    }
                    .into(),
                )
            }
        };
        let topology = Box::pin(fresh_topology(at)).await?;
        if let Change::Abandon(shelves) = &change {
            if !give_up {
                ensure_no_mail_replicas(&topology, shelves)?;
            }
            if topology.active_site().role_of(node) == SiteRole::Former {
                self.ensure_merged(at, &topology).await?;
            }
        }
        self.check(at, &topology, change).await?;
        Box::pin(directory_of(at).change(entry)).await?;
        Ok(())
    }

    async fn check(&self, at: &Node, topology: &Topology, change: Change) -> Result<(), String> {
        let outcome = Box::pin(guard::check(self.guard.survey(at), topology, change)).await;
        outcome.map_err(|refusal| refusal.to_string())
    }

    /// The real merge needs a whole node. This one only checks that the disks still have all mail, including the lag.
    pub(super) fn merge(&self) -> Result<(), String> {
        if self.primary.get() != Primary::Unmerged || !self.is_promoted.get() {
            return Err("no unmerged former primary runs".to_owned());
        }
        if !self.clients.are_all_in(&stored_values(self.cluster)) {
            return Err("mail of the former primary was deleted before the merge".to_owned());
        }
        self.primary.set(Primary::Merged);
        Ok(())
    }

    async fn ensure_merged(&self, at: &Node, topology: &Topology) -> Result<(), String> {
        if self.primary.get() != Primary::Merged {
            return Err("the former primary has not been merged".to_owned());
        }
        self.check(at, topology, Change::ReleaseFormer).await
    }

    async fn replace(&self, at: &Node, disk: Disk) -> Answer {
        // A node replaces a shelf for one command at a time.
        self.absent.borrow_mut().remove(&disk);
        let outcome = Box::pin(retire_shelf(&directory_of(at), self.guard.survey(at), disk.shelf)).await;
        if let Err(error) = outcome {
            self.absent.borrow_mut().insert(disk);
            return Err(error.into());
        }
        self.cluster.world.machines[disk.node].destroy_disk(disk.shelf);
        Ok(Box::pin(self.plug_in(disk)).await?)
    }

    async fn set_standby(&self, at: &Node, command: Command) -> Answer {
        let (cluster, topology) = (self.cluster, Box::pin(fresh_topology(at)).await?);
        let former = topology.site_roles.site_with(SiteRole::Former);
        if former.is_some() && command != Command::Discard {
            self.ensure_merged(at, &topology).await?;
        } else if former.is_none() || self.primary.get() != Primary::Destroyed {
            let groups = topology.groups.iter().map(|info| info.id).collect();
            self.check(at, &topology, Change::Reduce(groups)).await?;
        }
        if former.is_some() {
            cluster.former.set(None);
        }
        let promotion = first_promotion(cluster, self.clients);
        let site = if self.is_primary_lost() {
            promotion.old_site
        } else {
            promotion.site
        };
        let entry = SetSiteRoles {
            epoch: topology.site_roles.epoch,
            standby: (command != Command::EndStandby).then(|| site.to_owned()),
            releases_former: former.is_some(),
        };
        Box::pin(directory_of(at).change(entry)).await?;
        Ok(())
    }

    pub(super) async fn promote(&self) -> Answer {
        let promotion = first_promotion(self.cluster, self.clients);
        let nodes = self.cluster.at(promotion.site);
        if 2 * self.cluster.running(&nodes).len() <= nodes.len() {
            return Err("a promotion needs more than half of the site's nodes".into());
        }
        Ok(Box::pin(promotion.attempt(Step::Finish)).await?)
    }

    /// Wipes the disks of removed shelves and nodes, as the tool advises.
    pub(super) async fn wipe_removed(&self) {
        let cluster = self.cluster;
        let Some(topology) = Box::pin(cluster.topology()).await else {
            return;
        };
        for disk in self.all_disks() {
            let machine = &cluster.world.machines[disk.node];
            if topology.nodes.iter().all(|info| info.id != machine.id) {
                cluster.crash(&[disk.node]);
                cluster.world.destroy(machine);
            }
            if topology.shelves.iter().all(|info| info.id != disk.shelf) {
                machine.destroy_disk(disk.shelf);
                self.absent.borrow_mut().remove(&disk);
            }
        }
    }
}

async fn fresh_topology(at: &Node) -> Result<Topology, Box<dyn Error>> {
    let topology = Box::pin(directory_of(at).topology(Read::Fresh)).await?;
    Ok(topology.ok_or("the directory is not bootstrapped")?)
}

/// Without `--accept-risk`, only drained shelves are removed. The directory checks that for voters, but not for the standby.
fn ensure_no_mail_replicas(topology: &Topology, shelves: &[ShelfId]) -> Result<(), String> {
    let mut rows = topology.assignments().into_iter();
    match rows.find(|row| !row.retired && row.group != GroupId::SYSTEM && shelves.contains(&row.place.shelf)) {
        Some(row) => Err(format!("it still has a replica of group {}", row.group)),
        None => Ok(()),
    }
}
