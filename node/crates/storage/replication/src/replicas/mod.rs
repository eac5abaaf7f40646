//! This node's running, doubtful and retired replicas, and the locations of the other replicas of their groups.
//!
//! | state | written by | read by |
//! |---|---|---|
//! | [`RunningReplicas`]: the running local replicas | starting and ending replicas, failing shelves | every request |
//! | [`Plans`]: the planned locations of replicas | the layer above | requests for groups without a local replica |
//! | [`RetiredReplicas`]: replicas that must never run again | the layer above, other nodes, shelves that are read | every vote and entry that arrives |
//! | [`KnownLevels`]: supported and encountered levels | entries, snapshots and replicas of a later level | the task that stops an outdated node |
//! | [`IncomingSnapshots`]: the snapshots that arrive, and the space for them | their steps | their steps, garbage collection, the node's status |
//! | [`DoubtfulReplicas`], and replicas that could not be started | starting and ending replicas | recovery; the next attempt |
//!
//! Invariants
//! - A frame for a replica that does not run on this node is refused; it never reaches another replica.
//! - Votes and entries of a retired replica are refused.
//!
//! Must not know: the meaning of commands, and who sends them.

mod copy_limits;
mod copy_progress;
mod doubtful;
mod handlers;
mod heartbeats;
mod holds;
mod incoming;
mod kept_blobs;
mod levels;
mod nearby_blobs;
mod plans;
mod recovery_points;
mod replica;
mod retention;
mod retired;
mod running;
mod site_guard;
mod start;

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, OnceLock, Weak};
use std::time::Duration;

use bytes::Bytes;
use mail_model::{GroupId, Level, LogIndex, ReplicaId, ShelfId};
use openraft::type_config::TypeConfigExt;
use parking_lot::{Mutex, MutexGuard, RwLock};
use shelf::{Shelf, ShelfError};
use tokio::sync::mpsc::Sender;

use self::doubtful::DoubtfulReplicas;
use self::incoming::IncomingSnapshots;
use self::levels::KnownLevels;
use self::recovery_points::SavedPoints;
use self::retired::RetiredReplicas;
use self::running::RunningReplicas;
use self::site_guard::SiteGuard;
use crate::api::{BoxFuture, FeedEvent, ReadError};
use crate::limits::{HAND_OVER_TIMEOUT_MS, LIVENESS_INTERVAL_MS};
use crate::peers::Peers;
use crate::raft::changes::ChangedGroups;
use crate::raft::log_store::BlobSource;
use crate::raft::seen::SeenTable;
use crate::record::LogIdRow;
use crate::types::{GroupTypes, InstantOf, LogId, ReplicaPlace, Vote};

pub use self::copy_limits::CopyLimits;
pub use self::copy_progress::CopyEstimate;
pub(crate) use self::holds::LogHolds;
pub use self::incoming::IncomingSnapshot;
pub(crate) use self::plans::Plans;
pub use self::recovery_points::RecoveryPoint;
pub use self::replica::ReplicaStatus;
pub(crate) use self::replica::{MemberList, ProposalResult, Replica, members_of};
pub use self::retention::LogPurgeError;
pub(crate) use self::site_guard::watch_site_guard;
pub use self::site_guard::{SiteGuardError, SiteGuardStatus, SiteGuardStore};
pub use self::start::{ReplicaSpec, StartError};

/// Gives local replicas and their subscribers access to other nodes. The layer above implements it and routes the requests.
pub(crate) trait RemoteReplicas: Send + Sync + 'static {
    /// Fetches an intact blob record from another replica of its group. A failure is [`ReadError::Unavailable`] unless all
    /// replicas answered.
    fn fetch_blob(&self, group: GroupId, index: LogIndex) -> BoxFuture<'_, Result<Bytes, ReadError>>;

    /// Forwards a topic's events from other nodes to a subscriber, until a local replica is healthy again.
    fn subscribe_remote(self: Arc<Self>, group: GroupId, topic: u64, subscriber: Sender<FeedEvent>);
}

/// The registry of this node's replicas.
pub(crate) struct Replicas<C: GroupTypes> {
    peers: Arc<Peers<C>>,
    remote: OnceLock<Weak<dyn RemoteReplicas>>,
    running: RwLock<RunningReplicas<Replica<C>>>,
    /// The planned locations of replicas.
    pub(crate) plans: Plans,
    /// The groups that have applied entries, started or stopped a replica, or got a level from their plan.
    pub(crate) changes: Arc<ChangedGroups>,
    /// Retired replicas, whose messages are ignored (DESIGN D2).
    pub(crate) retired: RetiredReplicas,
    /// The levels that this release supports.
    pub(crate) levels: KnownLevels,
    /// Replicas that may have lost acknowledged data. They do not run.
    pub(crate) doubtful: DoubtfulReplicas,
    /// The guard against two primary sites, with the replicas that wait for it.
    pub(crate) site_guard: SiteGuard,
    /// Log retention holds for backups.
    pub(crate) holds: Arc<LogHolds>,
    /// Replicas that failed to start and will be retried.
    failed_to_start: Mutex<BTreeMap<ReplicaId, ReplicaSpec>>,
    /// The last opening of each local shelf. Reads of a shelf that was closed since then fail.
    shelves: Mutex<BTreeMap<ShelfId, Shelf>>,
    seen_table: Arc<SeenTable>,
    saved_points: SavedPoints,
    incoming: Mutex<IncomingSnapshots<InstantOf<C>>>,
    copy_limits: Mutex<CopyLimits>,
}

impl<C: GroupTypes> Replicas<C> {
    /// Creates an empty registry. `shelves` are this node's shelves, all still unread. `max_level` is the highest level that this
    /// release supports.
    pub(crate) fn new(peers: Arc<Peers<C>>, plans: Plans, shelves: BTreeSet<ShelfId>, max_level: Level) -> Self {
        Self {
            site_guard: SiteGuard::new(peers.node()),
            peers,
            remote: OnceLock::new(),
            running: RwLock::default(),
            plans,
            changes: Arc::default(),
            retired: RetiredReplicas::new(shelves),
            levels: KnownLevels::new(max_level),
            doubtful: DoubtfulReplicas::default(),
            holds: Arc::default(),
            failed_to_start: Mutex::default(),
            shelves: Mutex::default(),
            seen_table: Arc::default(),
            saved_points: SavedPoints::default(),
            incoming: Mutex::default(),
            copy_limits: Mutex::default(),
        }
    }

    /// Sets the component that fetches from other nodes. Only the first call has an effect.
    pub(crate) fn set_remote(&self, remote: Weak<dyn RemoteReplicas>) {
        let _ = self.remote.set(remote);
    }

    fn failed_to_start(&self) -> MutexGuard<'_, BTreeMap<ReplicaId, ReplicaSpec>> {
        self.failed_to_start.lock()
    }

    /// The replica with this id, if it runs on this node.
    pub(crate) fn get(&self, id: ReplicaId) -> Option<Arc<Replica<C>>> {
        self.running.read().get(id)
    }

    /// All running local replicas.
    pub(crate) fn all(&self) -> Vec<Arc<Replica<C>>> {
        self.running.read().all()
    }

    /// A group's running local replicas.
    pub(crate) fn of_group(&self, group: GroupId) -> Vec<Arc<Replica<C>>> {
        let running = self.running.read();
        running.of_group(group)
    }

    /// Like `of_group`, sorted by applied index, highest first. A replica that its group has removed receives no more entries.
    pub(crate) fn most_applied_first(&self, group: GroupId) -> Vec<Arc<Replica<C>>> {
        let mut replicas = self.of_group(group);
        replicas.sort_by_key(|replica| Reverse(replica.applied()));
        replicas
    }

    /// The local replica that leads a group.
    pub(crate) fn leader_of(&self, group: GroupId) -> Option<Arc<Replica<C>>> {
        self.of_group(group).into_iter().find(|replica| replica.leads())
    }

    /// The location of a group's leader, according to the local replicas.
    pub(crate) fn known_leader(&self, group: GroupId) -> Option<ReplicaPlace> {
        let local_replicas = self.of_group(group);
        let leader = local_replicas.iter().find_map(|replica| replica.leader());
        leader.map(|(_, place)| place)
    }

    /// A group's members, from a local replica or else from the plan.
    pub(crate) fn members(&self, group: GroupId) -> MemberList {
        let local_replicas = self.most_applied_first(group).into_iter();
        let mut member_lists = local_replicas.map(|replica| replica.members());
        let members = member_lists.find(|members| !members.is_empty());
        members.unwrap_or_else(|| self.plans.members(group))
    }

    /// A group's level, from a local replica or from its plan. It may be stale.
    pub(crate) fn level(&self, group: GroupId) -> Level {
        let local_levels = self.of_group(group).into_iter();
        let local_levels = local_levels.map(|replica| replica.machine().level()).max();
        local_levels.unwrap_or_default().max(self.plans.level(group))
    }

    /// The last votes of a group's running local replicas.
    pub(crate) fn last_votes(&self, group: GroupId) -> Vec<(ReplicaId, Vote)> {
        let local_replicas = self.of_group(group);
        local_replicas
            .iter()
            .filter_map(|replica| Some((replica.id(), replica.last_vote()?)))
            .collect()
    }

    /// Passes the leader's commit index to a group's local replicas.
    pub(crate) fn record_committed(&self, group: GroupId, committed: Option<LogIdRow>) {
        let Some(committed) = committed.map(LogId::from) else {
            return;
        };
        if !self.retired.contains(committed.leader_id.node_id) {
            let local_replicas = self.of_group(group);
            local_replicas
                .iter()
                .for_each(|replica| replica.record_committed(committed));
        }
    }

    /// Subscribes to the events of a running local replica. Returns the subscriber as an error if no local replica is healthy.
    pub(crate) fn subscribe(
        &self,
        group: GroupId,
        topic: u64,
        subscriber: Sender<FeedEvent>,
    ) -> Result<(), Sender<FeedEvent>> {
        let health = self.peers.health();
        let mut subscriber = subscriber;
        for replica in self.of_group(group) {
            if health.is_bad(replica.place()) {
                continue;
            }
            match replica.feeds().subscribe(topic, subscriber) {
                Ok(()) => return Ok(()),
                Err(returned) => subscriber = returned,
            }
        }
        Err(subscriber)
    }

    fn move_subscribers(&self, group: GroupId, subscribers: Vec<(u64, Sender<FeedEvent>)>) {
        let Some(remote) = self.remote.get().and_then(Weak::upgrade) else {
            return;
        };
        for (topic, subscriber) in subscribers {
            remote.clone().subscribe_remote(group, topic, subscriber);
        }
    }

    /// A handle for reading or restarting a running or doubtful local replica.
    pub(crate) fn start_spec(&self, replica: ReplicaId) -> Option<ReplicaSpec> {
        let running = self.get(replica).map(|running| ReplicaSpec {
            store: running.machine().store().clone(),
            place: running.place(),
            app: running.machine().app().clone(),
        });
        running.or_else(|| self.doubtful.get(replica))
    }

    /// Unregisters a replica, so that it receives no more requests.
    fn unregister(&self, id: ReplicaId) -> Option<Arc<Replica<C>>> {
        let replica = self.running.write().remove(id)?;
        self.changes.record(replica.group());
        Some(replica)
    }

    /// Stops an unregistered replica. Its subscribers switch to other replicas.
    async fn stop_unregistered(&self, replica: &Replica<C>) {
        self.move_subscribers(replica.group(), replica.feeds().close());
        replica.stop().await;
    }

    /// Removes a replica, whether or not it is running. Its subscribers switch to other replicas.
    pub(crate) async fn remove(&self, id: ReplicaId) {
        self.doubtful.remove(id);
        self.site_guard.forget_replica(id);
        self.failed_to_start().remove(&id);
        if let Some(replica) = self.unregister(id) {
            self.stop_unregistered(&replica).await;
        }
    }

    /// A predicate for the locations that should not take over from a local leader. A voter that does not serve is among them if
    /// another one can lead.
    pub(crate) fn unwanted_successors(
        &self,
        leader: &Replica<C>,
    ) -> impl Fn(ReplicaPlace) -> bool + Send + Sync + use<C> {
        let (is_unfit, sites) = (self.peers.unfit_to_lead(), self.peers.sites());
        let can_serve = leader.members().into_iter().any(|(id, place, votes)| {
            votes.new && id != leader.id() && !is_unfit(place) && sites.is_serving(place.node)
        });
        move |place: ReplicaPlace| is_unfit(place) || (can_serve && !sites.is_serving(place.node))
    }

    /// Transfers leadership of all locally led groups, then stops all replicas.
    pub(crate) async fn stop(&self) {
        self.site_guard.forget_replicas(|_| true);
        for replica in self.all() {
            replica.hand_over(self.unwanted_successors(&replica)).await;
        }
        let transfers_done = async {
            while self.all().iter().any(|replica| replica.leads()) {
                C::sleep(Duration::from_millis(LIVENESS_INTERVAL_MS)).await;
            }
        };
        // A leader that is alone in its group, or has no majority, cannot transfer leadership.
        let _ = C::timeout(Duration::from_millis(HAND_OVER_TIMEOUT_MS), transfers_done).await;
        let running_replicas = std::mem::take(&mut *self.running.write());
        for replica in running_replicas.all() {
            replica.stop().await;
        }
    }

    /// Stops a replica whose shelf has failed.
    async fn stop_after_shelf_failure(&self, id: ReplicaId, error: &ShelfError) {
        let Some(replica) = self.unregister(id) else { return };
        tracing::error!(group = %replica.group(), replica = %id, %error, "replica stopped: its shelf has failed");
        self.peers.set_local_shelf_failed(replica.place().shelf, true);
        self.stop_unregistered(&replica).await;
    }

    /// Marks a local shelf as unavailable, perhaps temporarily. Subscribers of its replicas switch to other replicas.
    pub(crate) fn mark_shelf_unavailable(&self, shelf: ShelfId) {
        self.retired.mark_shelf_read(shelf);
        self.peers.set_local_shelf_failed(shelf, true);
        for replica in self.all().iter().filter(|replica| replica.place().shelf == shelf) {
            self.move_subscribers(replica.group(), replica.feeds().take_subscribers());
        }
    }

    /// Marks a failed local shelf as healthy again, with its replicas running.
    pub(crate) fn mark_shelf_available(&self, shelf: ShelfId) {
        self.retired.mark_shelf_read(shelf);
        self.peers.set_local_shelf_failed(shelf, false);
    }
}

/// Fetches a replica's missing or damaged blobs from the other replicas of its group.
struct PeerBlobs<C: GroupTypes> {
    replicas: Weak<Replicas<C>>,
    group: GroupId,
}

impl<C: GroupTypes> BlobSource for PeerBlobs<C> {
    fn fetch(&self, index: LogIndex) -> BoxFuture<'_, Option<Bytes>> {
        Box::pin(async move {
            let remote = self.replicas.upgrade()?.remote.get()?.upgrade()?;
            remote.fetch_blob(self.group, index).await.ok()
        })
    }
}
