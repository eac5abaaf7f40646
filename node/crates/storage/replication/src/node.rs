//! The public handle for a node's replication. Its methods delegate to the responsible components.
//!
//! Must not know: the meaning of commands, and the disk layout.

mod site_guard;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use mail_model::{BlobId, GroupId, Level, LevelMark, LogIndex, NodeId, ReplicaId, ShelfId};
use parking_lot::Mutex;
use placement::{Assignment, Evidence, FreeSpaceClass, GroupPlan, Members, Site, WantedVotes};
use shelf::{ReplicaStore, Shelf};

use crate::api::{
    Applied, BoxFuture, CheckedPiece, Command, DirectoryRetiredReplicas, Feed, GroupClient, ProposeError, QueryReply,
    ReadError, StateMachine, Token,
};
use crate::archiving::{BackupReader, Replay};
use crate::members::{
    Comparison, CopySource, CopySurvey, Groups, MemberChangeError, MemberProgress, RecoveryError, Refill,
    RemainingCopies, Survivor,
};
use crate::peers::{Clock, ClockStatus, Deadline, Health, Peers};
use crate::raft::feed::Activity;
use crate::replicas::{
    CopyLimits, IncomingSnapshot, LogPurgeError, Plans, RecoveryPoint, ReplicaSpec, ReplicaStatus, Replicas, StartError,
};
use crate::requests::{RepairPieceError, Requests, VerifiedPieces};
use crate::rpc::RetiredCopy;
use crate::runtimes::Runtime;
use crate::transport::{Handler, Transport};
use crate::types::{GroupTypes, Incarnation, ReplicaPlace, TokioTypes};

/// This node's identity and the cluster's groups.
pub struct ReplicatorConfig {
    /// This node.
    pub node: NodeId,
    /// Identifies this run of the node.
    pub incarnation: Incarnation,
    /// Every group of the cluster.
    pub groups: Vec<GroupPlan>,
    /// The shelves of this node. The node must read all of them before it knows which replicas are retired.
    pub shelves: BTreeSet<ShelfId>,
    /// The source of log time.
    pub clock: Arc<dyn Clock>,
    /// The highest level that this release supports.
    pub max_level: Level,
}

/// The components of a node's replication. Each may use the components listed before it.
pub struct Node<C: GroupTypes> {
    pub(crate) peers: Arc<Peers<C>>,
    pub(crate) replicas: Arc<Replicas<C>>,
    pub(crate) requests: Arc<Requests<C>>,
    pub(crate) groups: Arc<Groups<C>>,
    /// The last change that [`Replicator::take_activity`] has covered.
    activity_mark: Mutex<u64>,
}

/// Handle to a node's replication. Cheap to clone.
pub struct Replicator<C: GroupTypes> {
    pub(crate) node: Arc<Node<C>>,
}

impl<C: GroupTypes> Clone for Replicator<C> {
    fn clone(&self) -> Self {
        let node = self.node.clone();
        Self { node }
    }
}

/// This node and its network.
impl<C: Runtime> Replicator<C> {
    /// Creates the replicator without starting any replica.
    #[must_use]
    pub fn new(config: ReplicatorConfig) -> Self {
        let plans = Plans::new(config.groups);
        let other_nodes = plans.other_nodes(config.node);
        let peers = Arc::new(Peers::new(config.node, other_nodes.len(), config.clock));
        peers.set_nodes(other_nodes);
        let replicas = Arc::new(Replicas::new(peers.clone(), plans, config.shelves, config.max_level));
        let requests = Arc::new(Requests::new(peers.clone(), replicas.clone(), config.incarnation));
        let groups = Arc::new(Groups::new(peers.clone(), replicas.clone(), requests.clone()));
        let node = Arc::new(Node {
            peers,
            replicas,
            requests,
            groups,
            activity_mark: Mutex::default(),
        });
        // Weak references avoid a cycle that would never be dropped.
        let (remote_replicas, local_handler) = (Arc::downgrade(&node.requests), Arc::downgrade(&node));
        node.replicas.set_remote(remote_replicas);
        node.peers.set_local_handler(local_handler);
        Self { node }
    }

    /// Sets the transport, once. Other nodes are unreachable until then.
    pub fn connect(&self, transport: Arc<dyn Transport>) {
        self.node.peers.connect(transport);
    }

    /// Starts sending heartbeats and monitoring the other nodes. The tasks exit when the last handle is dropped.
    pub fn watch_peers(&self) {
        let Node {
            peers,
            replicas,
            groups,
            ..
        } = &*self.node;
        peers.set_level(replicas.plans.cluster_level());
        peers.watch_others();
        replicas.run_heartbeats();
        replicas.run_recovery_proofs();
        groups.spawn_tasks();
        self.spawn_site_guard();
    }

    /// Sets the cluster's nodes, which are initially those of the groups. Call it periodically. A removed node stays monitored
    /// while a local replica lists it as a member, because its silence triggers failover.
    pub fn set_nodes(&self, mut nodes: BTreeSet<NodeId>) {
        for replica in self.node.replicas.all() {
            nodes.extend(replica.members().iter().map(|(_, place, _)| place.node));
        }
        self.node.peers.set_nodes(nodes);
    }

    /// This node's view of node and shelf health.
    #[must_use]
    pub fn health(&self) -> Health {
        self.node.peers.health().clone()
    }

    /// The status of this node's clock relative to the other nodes' clocks.
    #[must_use]
    pub fn clock(&self) -> ClockStatus {
        self.node.peers.timeline().status()
    }

    /// Transfers leadership of all locally led groups, then stops all replicas.
    pub async fn stop(&self) {
        self.node.replicas.stop().await;
    }
}

/// Sites.
impl<C: Runtime> Replicator<C> {
    /// Sets the sites of all nodes, or of none. Call it together with [`Replicator::set_nodes`].
    pub fn set_sites(&self, sites: BTreeMap<NodeId, Site>) {
        self.node.peers.set_sites(sites);
    }

    /// The site of a node, as last set.
    #[must_use]
    pub fn site_of(&self, node: NodeId) -> Option<Site> {
        self.node.peers.sites().get(node).cloned()
    }

    /// Limits the rate at which this node sends snapshots to other sites. There is no limit before the first call.
    pub fn set_site_copy_rate(&self, bytes_per_second: u64) {
        self.node.peers.set_site_copy_rate(bytes_per_second);
    }

    /// The recovery point of each group that has a running local replica. Only at the standby does it advance without writes.
    #[must_use]
    pub fn recovery_points(&self) -> BTreeMap<GroupId, RecoveryPoint> {
        self.node.replicas.recovery_points(None)
    }

    /// The same points as a record for [`Replicator::restore_recovery_points`].
    #[must_use]
    pub fn recovery_points_record(&self) -> Bytes {
        self.node.replicas.answer_recovery_points(None)
    }

    /// Takes over the points from before a restart. Each counts once its replica has applied as much as it had then.
    pub fn restore_recovery_points(&self, record: &[u8]) {
        self.node.replicas.restore_recovery_points(record);
    }

    /// Asks the standby for its recovery points. A group is missing if no replica of it answers there.
    pub async fn standby_points(&self, timeout: Duration) -> BTreeMap<GroupId, RecoveryPoint> {
        self.node.replicas.standby_points(None, timeout).await
    }

    /// Asks the standby, once, whether it has applied a group's log up to `index`.
    pub async fn standby_has(&self, group: GroupId, index: Token, timeout: Duration) -> bool {
        let points = self.node.replicas.standby_points(Some(group), timeout).await;
        points.get(&group).is_some_and(|point| point.applied >= index)
    }
}

/// The shelves of this node.
impl<C: Runtime> Replicator<C> {
    /// Sets which local shelves are low on free space, until the next call. A group with a majority of replicas on shelves with
    /// [`FreeSpaceClass::NoGrowth`] or less rejects commands that grow it (DESIGN D12).
    pub fn set_low_space_shelves(&self, low_space_shelves: Vec<(ShelfId, FreeSpaceClass)>) {
        self.node.peers.set_low_space_shelves(low_space_shelves);
    }

    /// Limits the space and the time that copies of replicas take on each local shelf.
    pub fn set_copy_limits(&self, limits: CopyLimits) {
        self.node.replicas.set_copy_limits(limits);
    }

    /// The snapshots that local replicas are receiving, or waiting for. Such a replica cannot take new entries.
    #[must_use]
    pub fn incoming_snapshots(&self) -> Vec<IncomingSnapshot> {
        self.node.replicas.incoming_snapshots()
    }

    /// The locally led mail groups whose voters are so low on space that the group should free as much as it can.
    #[must_use]
    pub fn led_groups_low_on_space(&self) -> Vec<GroupId> {
        if self.node.peers.health().low_space_shelves.is_empty() {
            return Vec::new();
        }
        let is_low_on_space = |group: &GroupId| {
            self.node.replicas.leader_of(*group).is_some_and(|leader| {
                let members = leader.members().into_iter();
                let members: Vec<_> = members.map(|(_, place, votes)| (place, votes)).collect();
                self.node.peers.health().is_low_on_space(&members)
            })
        };
        self.mail_groups().into_iter().filter(is_low_on_space).collect()
    }

    /// Sets which local shelves should not lead, until the next call. Their replicas keep voting, and transfer leadership as soon
    /// as a fit voter exists.
    pub fn set_unfit_shelves(&self, unfit_shelves: Vec<ShelfId>) {
        self.node.peers.set_unfit_shelves(unfit_shelves);
    }

    /// Marks a local shelf as unavailable, perhaps temporarily. Subscribers of its replicas switch to other replicas.
    pub fn mark_shelf_unavailable(&self, shelf: ShelfId) {
        self.node.replicas.mark_shelf_unavailable(shelf);
    }

    /// Marks a failed local shelf as healthy again, with its replicas running.
    pub fn mark_shelf_available(&self, shelf: ShelfId) {
        self.node.replicas.mark_shelf_available(shelf);
    }

    /// Offers the retired and doubtful replicas of an open local shelf as a source for repairs. Call it after each opening.
    pub fn register_shelf(&self, id: ShelfId, shelf: Shelf) {
        self.node.replicas.register_shelf(id, shelf);
    }

    /// Makes each healthy voter of a group read all pieces that were acknowledged before the call, and repair the damaged ones.
    /// This takes as long as reading the group's mail from a disk. Cancel safe.
    ///
    /// # Errors
    /// The group has no majority or is below level 30, one of those voters fails, or a node that is down may have a lost piece.
    pub async fn verify_pieces(&self, group: GroupId) -> Result<VerifiedPieces, ReadError> {
        Box::pin(self.node.requests.verify_pieces(group)).await
    }

    /// Reads a piece that a retired replica has only in damaged form from another retired replica. `None` if no node that answers
    /// has it, and below level 30.
    pub async fn read_kept_blob(&self, retired: &Replay, blob: BlobId) -> Option<Bytes> {
        let replicas = &self.node.replicas;
        if replicas.level(GroupId::SYSTEM) < Level::ONE_ZERO {
            return None;
        }
        let checksum = retired.blob_checksum(blob.index).await.ok()??;
        let timeout = Duration::from_millis(crate::limits::ATTEMPT_TIMEOUT_MS);
        Box::pin(replicas.fetch_kept_blob(blob, checksum, timeout)).await.ok()?
    }

    /// The groups of which this node knows a damaged piece that another shelf may still have intact.
    #[must_use]
    pub fn groups_awaiting_repair(&self) -> BTreeSet<GroupId> {
        self.node.requests.groups_awaiting_repair()
    }

    /// Tries once to repair those pieces. Cancel safe.
    pub async fn repair_known_damage(&self) {
        Box::pin(self.node.requests.repair_known_damage()).await;
    }

    /// The groups of which this node knows a piece that no shelf has intact.
    #[must_use]
    pub fn groups_with_lost_pieces(&self) -> BTreeSet<GroupId> {
        self.node.requests.groups_with_lost_pieces()
    }

    /// Removes a group from those once all its lost pieces have been deleted. Cancel safe.
    pub async fn forget_deleted_damage(&self) {
        Box::pin(self.node.requests.forget_deleted_damage()).await;
    }

    /// Replaces a local replica's damaged piece with an intact copy. Returns once the piece is replaced or no longer referenced.
    ///
    /// # Errors
    /// No other reachable replica has an intact copy, or the write fails.
    pub async fn repair_piece(
        &self,
        replica: ReplicaId,
        index: LogIndex,
        timeout: Duration,
    ) -> Result<(), RepairPieceError> {
        self.node.requests.repair_piece(replica, index, timeout).await
    }
}

/// The replicas of this node.
impl<C: Runtime> Replicator<C> {
    /// Runs local replicas until [`Replicator::stop`], or until their shelf fails. First asks the other nodes, in one batch, what
    /// they saw from these replicas, and waits at most [`crate::limits::STARTUP_QUERY_TIMEOUT_MS`]. The results are in the order
    /// of `specs`.
    pub async fn start_replicas(&self, specs: Vec<ReplicaSpec>) -> Vec<Result<(), StartError>> {
        C::start_replicas(&self.node, specs).await
    }

    /// [`Replicator::start_replicas`] for a single replica.
    ///
    /// # Errors
    /// The shelf is unreadable, its data is not a valid replica, or the replica has less data than other nodes saw from it.
    pub async fn start_replica(
        &self,
        store: ReplicaStore,
        place: ReplicaPlace,
        app: Arc<dyn StateMachine>,
    ) -> Result<(), StartError> {
        let outcomes = self.start_replicas(vec![ReplicaSpec { store, place, app }]).await;
        outcomes.into_iter().collect()
    }

    /// Restarts a shelf's replicas that stopped by themselves, for example because a body was unreadable on all replicas, or that
    /// failed to start last time. The shelf's other replicas keep running.
    pub async fn restart_stopped(&self, shelf: ShelfId) {
        C::restart_stopped(&self.node, shelf).await;
    }

    /// Registers doubtful replicas of a local shelf, until [`Replicator::stop_replica`].
    pub async fn register_doubtful(&self, specs: Vec<ReplicaSpec>) {
        self.node.replicas.register_doubtful(specs).await;
    }

    /// Stops a replica that its group has removed. Its subscribers switch to other replicas.
    pub async fn stop_replica(&self, id: ReplicaId) {
        self.node.replicas.remove(id).await;
    }

    /// Stops the replicas on a shelf that the cluster has removed.
    pub async fn stop_replicas_on(&self, shelf: ShelfId) {
        let guard = &self.node.replicas.site_guard;
        guard.forget_replicas(|spec| spec.place.shelf == shelf);
        for replica in self.node.replicas.all() {
            if replica.place().shelf == shelf {
                self.stop_replica(replica.id()).await;
            }
        }
    }

    /// Starts trimming the local replicas' logs to about `retention_bytes` each ([`crate::limits::LOG_RETENTION_BYTES`]). The
    /// task exits when the last handle is dropped.
    pub fn start_log_retention(&self, retention_bytes: u64) {
        self.node.replicas.start_log_retention(retention_bytes);
    }

    /// Purges from the running replicas of a shelf all entries that their groups have acknowledged so far, and the bodies that
    /// those freed. Waits about `timeout` for logs that a backup or a member still needs. Cancel safe.
    pub async fn purge_logs(
        &self,
        shelf: ShelfId,
        timeout: Duration,
    ) -> BTreeMap<ReplicaId, Result<(), LogPurgeError>> {
        self.node.groups.purge_logs(shelf, timeout).await
    }

    /// Whether a replica runs on this node.
    #[must_use]
    pub fn is_running(&self, replica: ReplicaId) -> bool {
        self.node.replicas.get(replica).is_some()
    }

    /// The status of every running local replica.
    #[must_use]
    pub fn status(&self) -> Vec<ReplicaStatus> {
        let running_replicas = self.node.replicas.all();
        running_replicas.iter().map(|replica| replica.status()).collect()
    }

    /// Returns what the local replicas of changed groups have emitted since the last call. The install of a snapshot emits nothing.
    #[must_use]
    pub fn take_activity(&self) -> Vec<(GroupId, Activity)> {
        let mut mark = self.node.activity_mark.lock();
        let changed = self.node.replicas.changes.since(&mut mark).into_iter();
        let activity = changed
            .flat_map(|group| self.node.replicas.of_group(group))
            .map(|replica| (replica.group(), replica.feeds().take_activity()));
        activity.collect()
    }

    /// The group's highest applied index on this node, or `None` without a running local replica.
    #[must_use]
    pub fn applied(&self, group: GroupId) -> Option<Token> {
        let local_replicas = self.node.replicas.of_group(group).into_iter();
        local_replicas.map(|replica| replica.applied()).max()
    }

    /// Waits until a local replica of the group has applied more than `previous`. Never returns if this node runs no replica of
    /// the group. Cancel safe.
    pub async fn wait_applied_beyond(&self, group: GroupId, previous: Option<Token>) {
        match self.node.replicas.most_applied_first(group).first() {
            Some(replica) => {
                let applied = replica.machine().applied();
                applied.wait_for(|applied| Some(*applied) > previous).await;
            }
            None => std::future::pending().await,
        }
    }
}

/// Group membership, as defined by the cluster directory.
impl<C: Runtime> Replicator<C> {
    /// Bootstraps the groups whose first voter runs here: sets their initial members and adds their learners. Skips groups that
    /// already have members.
    ///
    /// # Errors
    /// The error of a group that rejected its members. The other groups are still bootstrapped.
    pub async fn bootstrap(&self) -> Result<(), String> {
        self.node.replicas.bootstrap().await
    }

    /// Records the planned locations of replicas, for groups without a local replica, and the retired replicas. From then on this
    /// node ignores votes and leader messages from retired replicas.
    pub fn set_placement(&self, groups: Vec<GroupPlan>, retired_replicas: DirectoryRetiredReplicas) {
        for group in self.node.replicas.plans.replace(groups) {
            self.node.replicas.changes.record(group);
        }
        self.node.replicas.retired.merge(retired_replicas);
    }

    /// Whether a directory that was last recovered at this time is the newest directory known to this node. Data from a
    /// superseded directory must not be acted on.
    #[must_use]
    pub fn is_newest_directory(&self, recovered_ms: u64) -> bool {
        self.node.replicas.retired.is_newest_directory(recovered_ms)
    }

    /// Asks the other nodes whether local replicas were retired while this node was out of contact, and stops those replicas
    /// permanently. Call this method periodically. It waits for any silent node that is not yet known to be dead.
    pub async fn stop_retired(&self) {
        self.node.replicas.stop_retired().await;
    }

    /// Takes the next step towards `wanted` if this node leads the group. `wanted` must have voters. Call it until it returns
    /// [`MemberProgress::Done`]. It may take a few seconds, and a step that timed out may still take effect.
    ///
    /// Voters change only if `is_current` confirms that the directory still wants the change. `is_current` must start its read
    /// when it is first polled.
    ///
    /// # Errors
    /// The step failed.
    pub async fn reconcile_members(
        &self,
        group: GroupId,
        wanted: &Members,
        is_current: impl Future<Output = bool>,
    ) -> Result<MemberProgress, MemberChangeError> {
        self.node.groups.reconcile_members(group, wanted, is_current).await
    }

    /// Like `reconcile_members`, while two replicas are promoted or demoted. Call it until it returns [`MemberProgress::Voting`].
    ///
    /// # Errors
    /// The step failed.
    pub async fn change_votes(
        &self,
        group: GroupId,
        wanted: &WantedVotes,
        is_current: impl Future<Output = bool>,
    ) -> Result<MemberProgress, MemberChangeError> {
        self.node.groups.change_votes(group, wanted, is_current).await
    }

    /// The members of a locally led group that have nearly the whole log.
    #[must_use]
    pub fn caught_up_members(&self, group: GroupId) -> BTreeSet<ReplicaId> {
        self.node.groups.caught_up_members(group)
    }

    /// The local leader of a group, if it is the group's only voter.
    #[must_use]
    pub fn sole_voter(&self, group: GroupId) -> Option<ReplicaId> {
        self.node.groups.sole_voter(group)
    }

    /// Makes a replica the only member of a new group. Does nothing if the replica already has a log or a vote.
    ///
    /// # Errors
    /// The replica is not running.
    pub async fn bootstrap_alone(&self, replica: ReplicaId) -> Result<(), String> {
        let first_replica = self.node.replicas.get(replica).ok_or("the replica is not running")?;
        first_replica.initialize(vec![(replica, first_replica.place())]).await
    }

    /// Compares the replicas of a group. Returns `None` if this node does not lead it.
    ///
    /// # Errors
    /// The group did not accept the comparison entry.
    pub async fn compare(&self, group: GroupId) -> Result<Option<Comparison>, String> {
        self.node.groups.compare(group).await
    }
}

/// Recovery after quorum loss.
impl<C: Runtime> Replicator<C> {
    /// Finds the group's most complete remaining replica. Polls for a few seconds in case a majority answers after all. Changes
    /// nothing.
    ///
    /// # Errors
    /// A majority answers, or that replica is on another node.
    pub async fn find_survivor(&self, group: GroupId) -> Result<Survivor, RecoveryError> {
        self.node.groups.find_survivor(group).await
    }

    /// Lets recoveries read the retired replicas on the registered shelves. `app` is the state machine of the mail groups.
    pub fn offer_retired_replicas(&self, app: Arc<dyn StateMachine>) {
        self.node.groups.mail_app.get_or_init(|| app);
    }

    /// Asks all nodes what they have of a mail group. Changes nothing.
    pub async fn survey_copies(&self, group: GroupId) -> RemainingCopies {
        Box::pin(self.node.groups.survey_copies(group)).await
    }

    /// Reads a retired replica that [`Self::survey_copies`] has found.
    #[must_use]
    pub fn read_retired(&self, group: GroupId, copy: RetiredCopy) -> Box<dyn CopySource + '_> {
        self.node.groups.read_retired(group, copy)
    }

    /// Copies a state into a new replica, and stops that replica for [`Self::recover_alone`]. Also returns the number of pieces
    /// that the source has lost.
    ///
    /// # Errors
    /// The source or the shelf fails, or the shelf fills up.
    pub async fn refill(&self, refill: Refill<'_>) -> Result<(Survivor, u64), RecoveryError> {
        Box::pin(self.node.groups.refill(refill)).await
    }

    /// Makes a survivor the only member and the leader of its group, which applies `first_command` before any proposal.
    ///
    /// # Errors
    /// The survivor's shelf fails, or the survivor does not restart.
    pub async fn recover_alone(&self, survivor: &Survivor, first_command: Option<Bytes>) -> Result<(), RecoveryError> {
        C::recover_alone(&self.node, survivor, first_command).await
    }
}

/// Levels.
impl<C: Runtime> Replicator<C> {
    /// Raises a group's level by one if it is below `cluster_level`. Returns the resulting level, or `None` if this node does not
    /// lead the group.
    ///
    /// # Errors
    /// The reason for the failure. The group keeps its level, and a later retry may succeed.
    pub async fn raise_level(&self, group: GroupId, cluster_level: Level) -> Result<Option<Level>, String> {
        self.node.groups.raise_level(group, cluster_level).await
    }

    /// Announces a call of [`Self::record_level`]. Until then, a node of a large cluster watches only a few others.
    pub fn expect_level(&self) {
        self.node.peers.set_level_pending(true);
    }

    /// Records a level that the cluster has reached.
    pub fn record_level(&self, mark: &LevelMark) {
        self.node.replicas.levels.record_if_unsupported(mark);
        self.node.peers.set_level(mark.level);
        self.node.peers.set_level_pending(false);
    }

    /// Waits until this node encounters a level that its release does not support: as the cluster's level, in a message, or on a
    /// shelf. The node rejects such data and needs an upgrade. Cancel safe.
    pub async fn wait_for_unsupported_level(&self) -> LevelMark {
        self.node.replicas.levels.wait_for_unsupported().await
    }
}

/// Backups.
impl Replicator<TokioTypes> {
    /// The local member that is first in the group's archiving order. `None` if no member runs on this node.
    #[must_use]
    pub fn backup_reader(&self, group: GroupId) -> Option<BackupReader> {
        self.backup_readers(group).into_iter().next()
    }

    /// All members of a group that run on this node, by rank. One member may have entries that another has purged.
    #[must_use]
    pub fn backup_readers(&self, group: GroupId) -> Vec<BackupReader> {
        let Node {
            peers,
            replicas,
            requests,
            ..
        } = &*self.node;
        let Some(members) = replicas.most_applied_first(group).first().map(|first| first.members()) else {
            return Vec::new();
        };
        let members = members.into_iter().map(|(id, place, votes)| (place, id, votes.new));
        let health = peers.health().clone();
        let sites = peers.sites();
        let is_serving = |place: ReplicaPlace| sites.is_serving(place.node);
        let order = placement::archivers_of(group, members.collect(), |place| health.is_bad(place), is_serving);
        let are_all_local = order.iter().all(|id| replicas.get(*id).is_some());
        let reader_for = |(rank, id)| {
            let replica = replicas.get(id).filter(|replica| !replica.has_stopped())?;
            Some(BackupReader {
                machine: replica.machine().clone(),
                remote: requests.clone(),
                log_pins: replicas.holds.clone(),
                rank,
                is_single_node: are_all_local,
            })
        };
        order.into_iter().enumerate().filter_map(reader_for).collect()
    }

    /// Commits a no-op entry to advance the group's position. Returns whether it succeeded.
    pub async fn propose_noop(&self, group: GroupId, timeout: Duration) -> bool {
        self.node.requests.propose_noop(group, timeout).await
    }

    /// Makes local replicas retain their whole logs until [`Replicator::hold_logs`] is called, within the limit described there.
    /// A starting node does not yet know what the backup needs.
    pub fn hold_all_logs(&self) {
        self.node.replicas.holds.hold_all();
    }

    /// Sets how far each group is archived. Until the next call, local replicas retain the log after that entry, within the limit
    /// [`crate::limits::LOG_BACKUP_RETENTION_FACTOR`]. A shelf that is filling up does not wait for the archive of the
    /// `lagging_groups`.
    pub fn hold_logs(&self, archived: BTreeMap<GroupId, LogIndex>, lagging_groups: BTreeSet<GroupId>) {
        self.node.replicas.holds.set_archived(archived, lagging_groups);
    }
}

impl<C: Runtime> Handler for Node<C> {
    fn handle(&self, from: NodeId, request: Bytes) -> BoxFuture<'_, Bytes> {
        C::answer(self, from, request)
    }
}

impl<C: Runtime> Handler for Replicator<C> {
    fn handle(&self, from: NodeId, request: Bytes) -> BoxFuture<'_, Bytes> {
        self.node.handle(from, request)
    }
}

impl<C: Runtime> CopySurvey for Replicator<C> {
    fn survey<'a>(&'a self, group: GroupId, rows: &'a [Assignment]) -> BoxFuture<'a, Evidence> {
        Box::pin(self.node.groups.survey(group, rows))
    }
}

impl<C: Runtime> GroupClient for Replicator<C> {
    fn survives_promotion(&self, group: GroupId, index: Token, timeout: Duration) -> BoxFuture<'_, bool> {
        let sites = self.node.peers.sites();
        let has_standby = sites.nodes().any(|node| sites.is_standby(node));
        Box::pin(async move { !has_standby || self.standby_has(group, index, timeout).await })
    }

    fn propose(
        &self,
        group: GroupId,
        command: Command,
        timeout: Duration,
    ) -> BoxFuture<'_, Result<Applied, ProposeError>> {
        Box::pin(self.node.requests.propose(group, command, timeout))
    }

    fn read_index(&self, group: GroupId, timeout: Duration) -> BoxFuture<'_, Result<Token, ReadError>> {
        Box::pin(self.node.requests.read_index(group, timeout))
    }

    fn recent_index(&self, witness: Option<GroupId>, timeout: Duration) -> BoxFuture<'_, Result<Token, ReadError>> {
        Box::pin(self.node.requests.recent_index(witness, timeout))
    }

    fn query(
        &self,
        group: GroupId,
        at_least: Token,
        request: Bytes,
        timeout: Duration,
    ) -> BoxFuture<'_, Result<QueryReply, ReadError>> {
        let deadline = Deadline::after(timeout);
        Box::pin(self.node.requests.query(group, at_least, request, deadline))
    }

    fn read_blob(&self, id: BlobId, timeout: Duration) -> BoxFuture<'_, Result<CheckedPiece, ReadError>> {
        Box::pin(self.node.requests.read_blob(id, Deadline::after(timeout)))
    }

    fn read_blobs(&self, group: GroupId, indexes: Vec<LogIndex>) -> BoxFuture<'_, Vec<Option<CheckedPiece>>> {
        Box::pin(self.node.requests.read_blobs(group, indexes))
    }

    fn subscribe(&self, group: GroupId, topic: u64) -> Feed {
        self.node.requests.subscribe(group, topic)
    }

    fn mail_groups(&self) -> Vec<GroupId> {
        let mut groups = self.node.replicas.plans.groups();
        groups.retain(|group| *group != GroupId::SYSTEM);
        groups
    }

    fn leads(&self, group: GroupId) -> bool {
        self.node.replicas.leader_of(group).is_some()
    }

    /// Reads only the local replicas, not all groups.
    fn led_mail_groups(&self) -> Vec<GroupId> {
        let replicas = &self.node.replicas;
        let leaders = replicas.all().into_iter().filter(|replica| replica.leads());
        let mut groups = Vec::from_iter(leaders.map(|replica| replica.group()));
        groups.retain(|group| *group != GroupId::SYSTEM && replicas.plans.contains(*group));
        groups.sort_unstable();
        groups.dedup();
        groups
    }

    fn changed_mail_groups(&self, mark: &mut u64) -> Option<Vec<GroupId>> {
        let replicas = &self.node.replicas;
        let mut groups = replicas.changes.since(mark);
        groups.retain(|group| *group != GroupId::SYSTEM && replicas.plans.contains(*group));
        Some(groups)
    }

    fn level(&self, group: GroupId) -> Level {
        self.node.replicas.level(group)
    }

    fn local_applied_index(&self, group: GroupId) -> Option<Token> {
        self.applied(group)
    }
}
