//! The identity of this node and its view of the cluster, for the services that need them.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Instant;

use cluster_config::admin::{
    IncomingCopy, MemberRow, NodeReport, PendingRepair, RepairStart, ReplicaRow, ShelfRow, ShelfSpaceRow, SiteReport,
    VotingNodes,
};
use cluster_config::{BootstrapPlan, ClusterConfig};
use cluster_directory::{Directory, Read, SecretName};
use mail_model::{GroupId, Level, NodeId, ShelfId, is_majority};
use node_base::events::{AllowedLevel, Journal};
use node_base::names::Names;
use node_base::replicator::NodeReplicator;
use placement::{Outlook, Stage, crowded_nodes_after_moves};
use replication::{ClockStatus, Health, ReplicaStatus};
use shelf::SharedPool;
use tokio::sync::watch;

use crate::keys::{OwnKey, WrappingKeys};
use crate::machines::Machines;
use crate::shelves::{ShelfHandle, Shelves};
use crate::site_report;
use crate::upkeep::{DirectoryView, is_group_full};

/// Builds the status report of this node. The `node` crate provides the function, because only that crate knows all services.
pub type ReportFn = Arc<dyn Fn() -> NodeReport + Send + Sync>;

/// The local node as a member of the cluster.
pub struct NodeContext {
    /// The plan from which the cluster was bootstrapped.
    pub plan: BootstrapPlan,
    /// Identifies this node in the cluster.
    pub id: NodeId,
    /// The name of this node.
    pub name: String,
    /// The cluster file as it was at startup.
    pub config: ClusterConfig,
    /// When this run of the node began.
    pub started: Instant,
    /// Maps node and shelf ids to names.
    pub names: Arc<Names>,
    /// This node's view of the nodes, shelves and keys of the cluster.
    pub machines: Arc<Machines>,
    /// The shelves that this node manages.
    pub shelves: Arc<Shelves>,
    /// The resources that the shelves share.
    pub pool: SharedPool,
    /// The key that other nodes and administrators see.
    pub key: Arc<OwnKey>,
    /// Runs the local replicas and gives access to the groups.
    pub replicator: NodeReplicator,
    /// Records the events of this node.
    pub journal: Journal,
    /// The replica placement, as last read from the directory.
    pub directory_view: watch::Sender<DirectoryView>,
    /// The shelves of the cluster that were recently nearly full.
    pub nearly_full_shelves: watch::Sender<BTreeSet<ShelfId>>,
    /// The highest level that this release supports.
    pub max_known_level: Level,
    /// The level that the cluster may use.
    pub allowed_level: AllowedLevel,
    /// Turns true when the node begins to shut down.
    pub stopping: watch::Receiver<bool>,
}

impl NodeContext {
    /// See [`NodeReport::groups_awaiting_repair`].
    pub fn groups_awaiting_repair(&self) -> Vec<u32> {
        Vec::from_iter(self.replicator.groups_awaiting_repair().iter().map(|group| group.0))
    }

    /// See [`NodeReport::groups_with_damaged_mail`].
    pub fn groups_with_damaged_mail(&self) -> Vec<u32> {
        Vec::from_iter(self.replicator.groups_with_lost_pieces().iter().map(|group| group.0))
    }

    /// See [`NodeReport::incoming_copies`].
    pub fn incoming_copies(&self) -> Vec<IncomingCopy> {
        let snapshots = self.replicator.incoming_snapshots().into_iter();
        Vec::from_iter(snapshots.map(|snapshot| IncomingCopy {
            replica: snapshot.replica.0,
            lacking_bytes: snapshot.lacking_bytes,
            bytes_left: snapshot.estimate.map(|estimate| estimate.bytes_left),
            seconds_left: snapshot.estimate.map(|estimate| estimate.time_left.as_secs()),
        }))
    }

    /// See [`NodeReport::pending_repairs`].
    pub fn pending_repairs(&self) -> Vec<PendingRepair> {
        let failure = self.directory_view.borrow().failure.clone();
        Vec::from_iter(failure.outlooks.iter().map(|((shelf, outlook), groups)| PendingRepair {
            shelf: self.names.qualified_shelf(*shelf),
            groups: groups.iter().map(|group| group.0).collect(),
            start: match outlook {
                Outlook::After(delay) => RepairStart::After {
                    seconds: delay.as_secs(),
                },
                Outlook::TooManyLosses => RepairStart::TooManyLosses,
                Outlook::NoShelf => RepairStart::NoShelf,
            },
        }))
    }

    /// Whether a group refuses new mail for lack of space, as far as this node knows.
    pub fn is_group_full(&self, group: GroupId) -> bool {
        let health = self.replicator.health();
        is_group_full(&self.directory_view.borrow().groups, group, &health)
    }

    /// See [`NodeReport::full_groups`].
    pub fn full_groups(&self) -> Vec<u32> {
        let (health, groups) = (self.replicator.health(), self.directory_view.borrow().groups.clone());
        let full = groups.keys().filter(|group| is_group_full(&groups, **group, &health));
        full.map(|group| group.0).collect()
    }

    /// See [`NodeReport::accounts_at_risk`].
    pub fn accounts_at_risk(&self) -> Vec<(u32, u64)> {
        let failure = self.directory_view.borrow().failure.clone();
        Vec::from_iter(failure.accounts.iter().map(|(group, accounts)| (group.0, *accounts)))
    }

    /// See [`NodeReport::newer_replicas`].
    pub fn newer_replicas(&self) -> Vec<(String, Vec<u32>)> {
        let mut rows = Vec::new();
        for shelf in self.shelves.iter() {
            let groups = shelf.newer_groups.numbers();
            if !groups.is_empty() {
                rows.push((shelf.name.clone(), groups));
            }
        }
        rows
    }

    /// The keys that wrap the secrets in the directory, such as those of the backup.
    pub async fn wrapping_keys(&self, directory: &Directory, read: Read) -> anyhow::Result<WrappingKeys> {
        let secret = directory.keyring(SecretName::CertificateKeys, read).await?.secret;
        let opened = secret.and_then(|secret| WrappingKeys::open(&secret, self.plan.cluster, &self.key));
        opened.ok_or_else(|| anyhow::anyhow!("this node does not have the secrets of the cluster yet"))
    }

    /// The cluster file with the nodes that the cluster has now.
    pub fn cluster(&self) -> ClusterConfig {
        self.machines.current().complete_config(&self.config)
    }

    /// The status of each shelf of this node.
    pub fn shelf_rows(&self) -> Vec<ShelfRow> {
        self.shelves.iter().map(|shelf| self.shelf_row(&shelf)).collect()
    }

    /// The space of each shelf of this node that is in use. `written_weight` looks a shelf up in the cluster file.
    pub fn shelf_spaces(&self, written_weight: impl Fn(&str) -> Option<u32>) -> Vec<ShelfSpaceRow> {
        let (shelves, full_percent) = (self.shelves.iter(), self.config.limits.shelf_full_percent);
        let in_use = shelves.filter(|shelf| shelf.is_in_use());
        let measured = in_use.filter_map(|shelf| Some((shelf.name.clone(), shelf.snapshot().space?)));
        let (names, spaces): (Vec<String>, Vec<_>) = measured.unzip();
        let rows = (names.iter().zip(&spaces))
            .map(|(name, space)| space.row(name.clone(), written_weight(name), full_percent, &spaces));
        rows.collect()
    }

    /// The status of each replica of this node, without the idle ones.
    pub fn replica_rows(&self) -> Vec<ReplicaRow> {
        let (statuses, health) = (self.replicator.status(), self.replicator.health());
        let view = self.directory_view.borrow().clone();
        let active = statuses
            .iter()
            .filter(|status| !view.is_idle(status.group, status.replica));
        active.map(|status| self.replica_row(status, &health)).collect()
    }

    /// See [`NodeReport::crowding`].
    pub fn crowding(&self) -> Vec<(u32, String)> {
        let groups = self.directory_view.borrow().groups.clone();
        let inventory = self.machines.current();
        let voting_nodes = VotingNodes::new(site_report::layout(&inventory).as_ref(), inventory.nodes.len());
        let crowded = groups.iter().flat_map(|(group, rows)| {
            let members = rows.iter().filter(|row| !row.retired && row.stage == Stage::Member);
            let usable_nodes = voting_nodes.usable_by(members.filter(|row| row.votes).count());
            let nodes = crowded_nodes_after_moves(rows, usable_nodes).into_iter();
            nodes.map(|node| (group.0, self.names.node(node)))
        });
        crowded.collect()
    }

    /// See [`NodeReport::sites`].
    pub fn site_report(&self) -> Option<SiteReport> {
        let mut report = site_report::report(&self.machines.current(), self.id, &self.replicator)?;
        report.is_merged = self.directory_view.borrow().merged_epoch == Some(report.epoch);
        Some(report)
    }

    /// Returns the status of one shelf of this node.
    pub fn shelf_row(&self, shelf: &ShelfHandle) -> ShelfRow {
        let groups = self.directory_view.borrow().groups.clone();
        let mut rows = groups.values().flatten();
        shelf.row(rows.all(|row| row.retired || row.place.shelf != shelf.id))
    }

    /// The replicas that run on a shelf of this node.
    pub fn replicas_on(&self, shelf: ShelfId) -> Vec<ReplicaRow> {
        let (statuses, health) = (self.replicator.status(), self.replicator.health());
        let on_shelf = statuses.iter().filter(|status| {
            let mut members = status.members.iter();
            members.any(|(replica, place, _)| *replica == status.replica && place.shelf == shelf)
        });
        on_shelf.map(|status| self.replica_row(status, &health)).collect()
    }

    /// Describes the problem with this node's clock, if there is one.
    pub fn clock_warning(&self) -> Option<String> {
        clock_warning(self.replicator.clock())
    }

    fn replica_row(&self, status: &ReplicaStatus, health: &Health) -> ReplicaRow {
        // A leader without a majority accepts no changes, although Raft still calls it the leader.
        let reachability = status
            .members
            .iter()
            .map(|(_, place, votes)| (*votes, !health.is_bad(*place)));
        let groups = self.directory_view.borrow().groups.clone();
        let rows = || groups.get(&status.group).into_iter().flatten();
        let members = status.members.iter().map(|(replica, place, votes)| MemberRow {
            replica: replica.0,
            node: self.names.node(place.node),
            shelf: self.names.shelf(place.shelf),
            votes: votes.new,
            voted: votes.old,
            given_up: rows().any(|row| row.replica == *replica && row.retired),
        });
        ReplicaRow {
            replica: status.replica.0,
            group: status.group.0,
            leads: status.leads && is_majority(reachability),
            term: status.term,
            committed_index: status.committed_index,
            applied_index: status.applied_index,
            last_index: Some(status.last_index),
            purged_index: Some(status.purged_index),
            members: members.collect(),
            stopped: status.stopped.clone(),
        }
    }

    /// Returns the reason why no client should be sent to this node, if there is one.
    pub fn unhealthy_reason(&self) -> Option<&'static str> {
        if *self.stopping.borrow() {
            return Some("stopping");
        }
        let any_in_use = self.shelves.iter().any(|shelf| shelf.is_in_use());
        (!any_in_use).then_some("no shelf is in use")
    }
}

/// Describes the problem with a clock, if there is one.
fn clock_warning(clock: ClockStatus) -> Option<String> {
    let seconds = |ms: i64| {
        let direction = if ms < 0 { "behind" } else { "ahead" };
        format!("{} s {direction}", ms.unsigned_abs() / 1_000)
    };
    if let Some(jumped_ms) = clock.jumped_ms {
        let offset = seconds(jumped_ms);
        return Some(format!(
            "its clock has jumped {offset}; the new time is not used for expiry until it is confirmed"
        ));
    }
    let offset = seconds(clock.ahead_ms);
    clock.is_skewed.then(|| {
        format!("its clock is {offset} relative to the other nodes; it does not lead until the clock is corrected")
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn clock_warning_describes_skew_and_jumps() {
        assert_eq!(clock_warning(ClockStatus::default()), None);
        let skewed = ClockStatus {
            ahead_ms: -7_400,
            is_skewed: true,
            jumped_ms: None,
        };
        let warning = clock_warning(skewed).unwrap();
        assert!(
            warning.starts_with("its clock is 7 s behind relative to the other nodes"),
            "{warning}"
        );
        let jumped = ClockStatus {
            jumped_ms: Some(7_200_000),
            ..ClockStatus::default()
        };
        assert!(clock_warning(jumped).unwrap().contains("jumped 7200 s ahead"));
    }
}
