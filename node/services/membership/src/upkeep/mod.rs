//! Keeps every group complete (DESIGN D7, D15). The crate `placement` decides, the directory records the decisions, and this
//! module carries them out. `docs/developer/shelves.md` lists the stages of a replica, and the state that a crash in each stage
//! leaves behind.
//!
//! Invariants
//! - Every step is idempotent, and is repeated until the directory says that it is done.
//! - A replica runs only after it is durable on its shelf.
//! - While the system group has no quorum, nothing changes. Groups continue with their current members.

mod failure_report;
mod groups;
mod known_damage;
mod last_repair;
mod levels;
mod moves;
mod newer_replicas;
mod retire;
mod seats;
mod shelf_steps;
mod shelves;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::{Duration, Instant};

use cluster_directory::{Directory, Part, Read, RecoveryFork, Subject, Topology};
use futures::future::BoxFuture;
use mail_model::{GroupId, Level, NodeId, ReplicaId, ShelfId};
use node_base::directory_follower::DirectoryFollower;
use node_base::events::{AllowedLevel, EventKind, Journal};
use node_base::names::Names;
use node_base::poll::next_poll_at;
use node_base::replicator::NodeReplicator;
use node_base::worker::Worker;
use placement::{
    Assignment, Capacity, Groups, Planner, RetiredReplicaIds, SeatGoal, SeatPlanner, Seats, SiteRole, by_group,
    group_plan,
};
use replication::GroupClient;
use tokio::sync::watch;
use tokio::time::{sleep, timeout_at};

pub use self::failure_report::{FailureReport, is_group_full};
use self::known_damage::repair_known_damage;
pub use self::last_repair::ensure_pieces_are_elsewhere;
use self::levels::Levels;
pub use self::newer_replicas::keep_newer_replicas;
pub use self::retire::{RetireError, retire, retire_all_but, retire_shelf};
use self::shelf_steps::Removal;
pub use self::shelf_steps::permitted_steps;
use crate::limits::{PLACEMENT_INTERVAL, PLACEMENT_INTERVAL_MIN, WATCHED_NODES_INTERVAL};
use crate::machines::Machines;
use crate::shelves::Shelves;
use crate::site_guard::layout_of;

/// The worker that plans and carries out replica placement.
pub struct Upkeep {
    /// The node that this worker runs on.
    pub node: NodeId,
    /// The highest level that this binary supports.
    pub supported_level: Level,
    /// Maps node and shelf ids to names.
    pub names: Arc<Names>,
    /// This node's view of the nodes, shelves and keys of the cluster.
    pub machines: Arc<Machines>,
    /// Holds the replica placement.
    pub directory: Directory,
    /// Runs the local replicas and gives access to the groups.
    pub replicator: NodeReplicator,
    /// The shelves that this node manages.
    pub shelves: Arc<Shelves>,
    /// Records the events of this worker.
    pub journal: Journal,
    /// Publishes the state read from the directory.
    pub view: watch::Sender<DirectoryView>,
    /// Publishes which shelves were recently nearly full.
    pub nearly_full: watch::Sender<BTreeSet<ShelfId>>,
    /// Records the level that the cluster may use.
    pub allowed_level: AllowedLevel,
    /// How long a shelf or node may be unreachable before its replicas are recreated elsewhere.
    pub replace_after: Duration,
}

/// The placement state, as last read from the directory.
#[derive(Clone, Default)]
pub struct DirectoryView {
    /// Every replica.
    rows: Arc<[Assignment]>,
    /// The same rows, indexed by group. There may be thousands of groups.
    pub groups: Arc<Groups>,
    levels: Arc<Levels>,
    /// The seat goal of the cluster, and the groups that accept no accounts yet.
    pub seats: Arc<Seats>,
    /// The part of that goal that fits at the active site.
    pub reachable_goal: SeatGoal,
    /// Sizes and classes.
    pub capacity: Arc<Capacity>,
    retired_ids: Arc<RetiredReplicaIds>,
    removal: Removal,
    forks: Arc<BTreeMap<GroupId, Vec<RecoveryFork>>>,
    /// The index up to which this node had applied the directory's log when the view was read.
    pub applied_index: u64,
    /// The epoch of the sites' roles in which the merge of a former primary site was completed.
    pub merged_epoch: Option<u64>,
    /// What the node reports about a failure.
    pub failure: Arc<FailureReport>,
}

impl DirectoryView {
    /// Returns all groups except those that are still forming.
    pub fn open_groups(&self) -> impl Iterator<Item = GroupId> {
        self.groups
            .keys()
            .copied()
            .filter(|group| !self.seats.forming.contains(group))
    }

    /// Whether a replica is unused: its group is still forming, or its seat has been removed.
    pub fn is_idle(&self, group: GroupId, replica: ReplicaId) -> bool {
        self.seats.forming.contains(&group) || self.retired_ids.contains(replica)
    }
}

impl Worker for Upkeep {
    const NAME: &'static str = "upkeep";

    /// Runs until the task is aborted.
    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            let (view_tx, view_rx) = (self.view.clone(), self.view.subscribe());
            let shelves = self.maintain_shelves(view_rx.clone());
            // Run concurrently: a hung disk blocks only its own shelf, and a slow comparison blocks nothing else.
            tokio::join!(
                self.watch_directory(view_tx),
                shelves,
                repair_known_damage(&self.replicator),
                self.maintain_groups(view_rx.clone())
            );
        })
    }
}

impl Upkeep {
    /// Reads the topology whenever it changes, and wakes shelves and groups at least every second. Plans successors while this
    /// node leads the system group.
    async fn watch_directory(&self, view_tx: watch::Sender<DirectoryView>) {
        let started = Instant::now();
        let mut planner = Planner::new(self.replace_after, started.elapsed());
        let mut seat_planner = SeatPlanner::default();
        let (mut topology, mut read_token) = (None::<Arc<Topology>>, None);
        let mut follower = DirectoryFollower::new(&self.replicator, &self.directory, &[Part::Topology]);
        let mut pass_started = started;
        let (mut last_inventory, mut nodes_updated_at) = (self.machines.current(), started);
        loop {
            // Debounce: changes often come in bursts.
            sleep(PLACEMENT_INTERVAL_MIN.saturating_sub(pass_started.elapsed())).await;
            let has_changed = timeout_at(next_poll_at(PLACEMENT_INTERVAL), follower.changed())
                .await
                .is_ok();
            pass_started = Instant::now();
            // This also stops retired replicas of the directory. Otherwise this node would act on a stale directory.
            self.replicator.stop_retired().await;
            // The topology is large, so it is read only after a change. The follower may see one before the applied index rises.
            let applied = self.replicator.applied(GroupId::SYSTEM);
            let needs_reload = has_changed
                || applied.is_none()
                || applied != read_token
                || !topology.as_ref().is_some_and(|cached| self.is_newest(cached));
            let previous = topology.clone();
            if needs_reload {
                (topology, read_token) = (self.read_topology().await, applied);
            }
            let is_unchanged = (topology.as_ref().zip(previous)).is_some_and(|(new, old)| Arc::ptr_eq(new, &old));
            if let Some(topology) = &topology {
                // A shelf may be opened after the topology that lists it was read.
                for shelf in self.shelves.iter() {
                    shelf.set_drained(topology.is_drained(shelf.id));
                }
                if is_unchanged {
                    // Wake the shelf and group tasks, so that they retry the steps that failed.
                    view_tx.send_modify(|_| {});
                } else {
                    self.publish(topology, applied.map_or(0, |token| token.0), &view_tx);
                }
            }
            let inventory = self.machines.current();
            if !is_unchanged
                || !Arc::ptr_eq(&inventory, &last_inventory)
                || nodes_updated_at.elapsed() >= WATCHED_NODES_INTERVAL
            {
                self.replicator
                    .set_nodes(inventory.nodes.iter().map(|node| node.id).collect());
                self.replicator.set_sites(inventory.sites());
                (last_inventory, nodes_updated_at) = (inventory, Instant::now());
            }
            if let Some(topology) = &topology {
                self.report_version(topology).await;
                self.track_versions().await;
                Box::pin(self.publish_merge(topology, &view_tx)).await;
                self.plan(&mut planner, &mut seat_planner, topology, started.elapsed())
                    .await;
            }
            if !self.replicator.leads(GroupId::SYSTEM) {
                planner.reset_timers(started.elapsed());
            }
        }
    }

    /// Publishes that a merge is complete, which changes no topology. After a failed read, the next pass tries again.
    async fn publish_merge(&self, topology: &Topology, view_tx: &watch::Sender<DirectoryView>) {
        if topology.site_roles.site_with(SiteRole::Former).is_some()
            && let Ok(merge) = self.directory.site_merge(Read::Local).await
        {
            view_tx.send_if_modified(|view| {
                view.merged_epoch = merge.is_complete().then_some(merge.epoch);
                false
            });
        }
    }

    /// Whether `topology` comes from the newest known directory. A superseded directory lacks all later decisions.
    fn is_newest(&self, topology: &Topology) -> bool {
        let recovered_ms = topology.cluster.recovered_ms.unwrap_or(0);
        self.replicator.is_newest_directory(recovered_ms)
    }

    /// Returns `None` if the directory is unreadable, not bootstrapped or superseded.
    async fn read_topology(&self) -> Option<Arc<Topology>> {
        let mut outcome = self.directory.shared_topology(Read::Local).await;
        if matches!(outcome, Ok(None)) {
            // A new local replica stays empty until this node has announced it, and that step needs the topology.
            outcome = Box::pin(self.directory.shared_topology(Read::Fresh)).await;
        }
        match outcome {
            Ok(topology) => topology.filter(|topology| self.is_newest(topology)),
            Err(error) => {
                tracing::debug!(%error, "failed to read the directory, placement is postponed");
                None
            }
        }
    }

    /// Publishes a new topology within this node. It was read at the applied index `as_of` or later.
    fn publish(&self, topology: &Topology, as_of: u64, view_tx: &watch::Sender<DirectoryView>) {
        self.replicator.set_site_layout(layout_of(topology));
        self.machines.merge_topology(topology);
        // Every node sees the new level, but only the leader records the event.
        let event = self.allowed_level.update(&topology.cluster.level_mark());
        if let Some(event) = event.filter(|_| self.replicator.leads(GroupId::SYSTEM)) {
            let subject = Subject::Group(GroupId::SYSTEM);
            self.journal.record(EventKind::LevelRaised, subject, event);
        }
        let rows = topology.assignments();
        let groups = by_group(&rows);
        let levels = Levels::from_topology(topology);
        let plans = groups
            .iter()
            // No request may reach a group that can still be discarded.
            .filter(|(group, _)| !topology.seats.forming.contains(group))
            .map(|(group, rows)| group_plan(rows, *group, levels.group_level(*group)));
        self.replicator.set_placement(plans.collect(), topology.given_up());
        let reachable_goal = topology.active_site().limit(topology.seats.goal, &groups);
        let previous = view_tx.borrow().clone();
        view_tx.send_replace(DirectoryView {
            merged_epoch: previous.merged_epoch,
            failure: previous.failure,
            reachable_goal,
            rows: rows.into(),
            groups: groups.into(),
            levels: levels.into(),
            seats: topology.seats.clone().into(),
            capacity: topology.capacity.clone().into(),
            retired_ids: topology.deleted_replicas.clone().into(),
            removal: Removal::on(self.node, topology),
            forks: topology.forks().into(),
            applied_index: as_of,
        });
    }
}
