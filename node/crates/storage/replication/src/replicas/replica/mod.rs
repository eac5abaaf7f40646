//! One running replica: an openraft instance over a shelf's replica.
//!
//! | state | written by | read by |
//! |---|---|---|
//! | openraft's core and the [`Machine`] | entries, votes, commands | all callers, through openraft's metrics |
//! | the last contact with the leader, and its commit index (`following.rs`) | requests of the leader, replies to this node | readers that wait; the election timer |
//! | how far the log has grown, and when bodies were removed (`log.rs`) | appends, purges | `retention.rs` |
//! | whether the group is quiescent (`quiescence.rs`) | heartbeat ticks, roll calls, writes | the next tick or write |
//! | where the voters' logs ended (`proofs.rs`) | their answers, at the standby | the recovery point |
//! | the entry at which the members are compared | the leader's comparison | the next comparison |
//!
//! Invariants
//! - A restarted leader has to win an election: entries may have been committed on two followers before its own disk had them.
//!   It starts with a pre-vote (`enable_leader_restore` is off), so that it does not depose its successor.
//! - A proposal is reported as not accepted only if openraft refused it before appending it.
//! - Stopping waits for a hung disk only until its shelf is marked as failed (DESIGN D11).

mod following;
mod handlers;
mod leading;
mod log;
mod proofs;
mod quiescence;
mod reads;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64};

use bytes::Bytes;
use mail_model::{GroupId, LogIndex, ReplicaId, Votes};
use openraft::async_runtime::WatchReceiver;
use openraft::errors::{ClientWriteError, Fatal, InitializeError, RaftError};
use openraft::raft::{Precondition, Raft};
use openraft::{ChangeMembers, Config, RaftMetrics, RaftState, ServerState, SnapshotPolicy};
use parking_lot::{Mutex, MutexGuard};
use shelf::ShelfError;
use tokio::sync::oneshot;

use self::log::FreeCheck;
use self::proofs::Proofs;
use self::quiescence::Quiescence;
use super::{ReplicaSpec, StartError};
use crate::limits::{
    ADMIT_QUEUED_BYTES_MAX, ELECTION_TIMEOUT_MS_MAX, ELECTION_TIMEOUT_MS_MIN, HEARTBEAT_MS, REPLICATE_ENTRIES_MAX,
    SNAPSHOT_STEP_TIMEOUT_MS,
};
use crate::raft::commit_index::CommitTracker;
use crate::raft::feed::FeedHub;
use crate::raft::log_store::{BlobSource, LogStore};
use crate::raft::machine::Machine;
use crate::raft::network::PeerFactory;
use crate::raft::pace::PaceSource;
use crate::raft::seen::SeenTable;
use crate::transport::ReplicaTransport;
use crate::types::{
    GroupTypes, InstantOf, LogCommand, LogId, ReplicaPlace, RequestOutcome, StoredMembership, votes_of,
};

pub(super) use self::leading::LeaderTick;

fn config(group: GroupId) -> Config {
    Config {
        cluster_name: format!("group {group}"),
        heartbeat_interval: HEARTBEAT_MS,
        election_timeout_min: ELECTION_TIMEOUT_MS_MIN,
        election_timeout_max: ELECTION_TIMEOUT_MS_MAX,
        max_payload_entries: REPLICATE_ENTRIES_MAX,
        install_snapshot_timeout: SNAPSHOT_STEP_TIMEOUT_MS,
        // The state is as durable as the log, so a snapshot is just a view, built before a purge.
        snapshot_policy: SnapshotPolicy::Never,
        // Building a snapshot purges nothing. `retention` decides that.
        max_in_snapshot_log_to_keep: u64::MAX,
        enable_pre_vote: Some(true),
        enable_leader_restore: Some(false),
        allow_log_reversion: Some(false),
        ..Config::default()
    }
}

/// The status of a replica at one moment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReplicaStatus {
    /// The replica.
    pub replica: ReplicaId,
    /// The replica's group.
    pub group: GroupId,
    /// Whether the replica leads its group.
    pub leads: bool,
    /// Whether the replica is a voter.
    pub votes: bool,
    /// The leader, as far as the replica knows.
    pub leader: Option<ReplicaId>,
    /// The replica's Raft term.
    pub term: u64,
    /// The index of the replica's last log entry.
    pub last_index: u64,
    /// The last entry that the replica has removed from its log, or 0.
    pub purged_index: u64,
    /// The last entry that the replica knows to be committed.
    pub committed_index: u64,
    /// The last entry that the replica has applied.
    pub applied_index: u64,
    /// The location of every replica of the group, and whether it votes.
    pub members: Vec<(ReplicaId, ReplicaPlace, Votes)>,
    /// On the leader: how far each replica's log is known to match.
    pub matched: Vec<(ReplicaId, u64)>,
    /// The error with which the replica stopped, if any.
    pub stopped: Option<String>,
}

/// The result of a proposal, as far as the leader knows it.
pub(crate) enum ProposalResult {
    /// Applied, with the id of the committed entry.
    Applied(RequestOutcome, LogId),
    /// Not appended, because this replica does not lead. Holds the leader's location, if known.
    NotLeader(Option<ReplicaPlace>),
    /// Not appended, because the leader is overloaded.
    Busy(String),
    /// Possibly appended; the outcome is unknown.
    Unsettled(String),
}

/// The members of a group, each with its location and the configurations in which it votes.
pub(crate) type MemberList = Vec<(ReplicaId, ReplicaPlace, Votes)>;

/// The services that a replica needs from its node.
pub(super) struct ReplicaContext {
    /// The source of missing and damaged blobs.
    pub(super) blobs: Arc<dyn BlobSource>,
    pub(super) transport: Arc<dyn ReplicaTransport>,
    /// Records other replicas' acknowledgements.
    pub(super) seen_table: Arc<SeenTable>,
    pub(super) pace: PaceSource,
}

/// A running replica: an openraft instance and its state machine.
pub(crate) struct Replica<C: GroupTypes> {
    raft: Raft<C, Machine>,
    machine: Machine,
    place: ReplicaPlace,
    appended_bytes: Arc<AtomicU64>,
    last_free_check: Mutex<FreeCheck<C>>,
    /// The entry at which the group's members are being compared, and the members in that comparison.
    running_comparison: Mutex<Option<(LogIndex, MemberList)>>,
    /// When a leader's message was last accepted.
    last_leader_contact: Mutex<Option<InstantOf<C>>>,
    /// Whether an election timeout may make this replica a candidate.
    may_campaign: AtomicBool,
    /// See [`Self::has_joined`].
    has_joined: AtomicBool,
    commit_tracker: Mutex<CommitTracker>,
    quiescence: Mutex<Quiescence>,
    proofs: Mutex<Proofs>,
}

impl<C: GroupTypes> Replica<C> {
    pub(super) async fn start(spec: ReplicaSpec, context: ReplicaContext) -> Result<Self, StartError> {
        let ReplicaSpec { store, place, app } = spec;
        let (group, id) = (store.group(), store.id());
        let raft_error = |cause: String| StartError::Raft {
            replica: id,
            group,
            cause,
        };
        let (machine_store, feeds) = (store.clone(), Arc::new(FeedHub::default()));
        let open_future = store.shelf().run_io(move || Machine::open(machine_store, app, feeds));
        let machine = open_future.await?;
        let log_bytes = Arc::new(AtomicU64::new(0));
        let log = LogStore::new(store, context.blobs, log_bytes.clone());
        let config = config(group)
            .validate()
            .map_err(|error| raft_error(error.to_string()))?;
        let peers = PeerFactory::<C>::new(context.transport, context.seen_table, log.clone(), context.pace);
        let raft = Raft::build(id, Arc::new(config), peers, log, machine.clone()).await;
        let raft = raft.map_err(|error| raft_error(error.to_string()))?;
        raft.run();
        Ok(Self {
            raft,
            machine,
            place,
            appended_bytes: log_bytes,
            last_free_check: Mutex::default(),
            running_comparison: Mutex::default(),
            last_leader_contact: Mutex::default(),
            may_campaign: AtomicBool::new(true),
            has_joined: AtomicBool::new(false),
            commit_tracker: Mutex::default(),
            quiescence: Mutex::default(),
            proofs: Mutex::default(),
        })
    }

    pub(crate) fn id(&self) -> ReplicaId {
        self.machine.store().id()
    }

    pub(crate) fn group(&self) -> GroupId {
        self.machine.store().group()
    }

    pub(crate) fn place(&self) -> ReplicaPlace {
        self.place
    }

    pub(crate) fn machine(&self) -> &Machine {
        &self.machine
    }

    /// Set once the replica is known to have applied the entry that added it to its group.
    pub(crate) fn has_joined(&self) -> &AtomicBool {
        &self.has_joined
    }

    /// The running comparison of the group's members, if this replica has started one as leader.
    pub(crate) fn running_comparison(&self) -> MutexGuard<'_, Option<(LogIndex, MemberList)>> {
        self.running_comparison.lock()
    }

    pub(crate) fn feeds(&self) -> &FeedHub {
        self.machine.feeds()
    }

    /// Runs `read` in openraft's core. Cancel safe. openraft's `with_raft_state` and `is_initialized` log an error if their caller
    /// has stopped waiting.
    async fn read_raft_state<V, F>(&self, read: F) -> Result<V, Fatal<C>>
    where
        V: Send + 'static,
        F: FnOnce(&RaftState<C>) -> V + Send + 'static,
    {
        let (sender, receiver) = oneshot::channel();
        let request = move |state: &RaftState<C>| {
            let _ = sender.send(read(state));
        };
        self.raft.external_request(request).await?;
        receiver.await.map_err(|_| Fatal::Stopped)
    }

    /// Sets a group's initial members. Idempotent.
    pub(crate) async fn initialize(&self, voters: Vec<(ReplicaId, ReplicaPlace)>) -> Result<(), String> {
        let is_initialized =
            self.read_raft_state(|state| state.log_ids.last().is_some() || state.vote_ref().leader_id.term != 0);
        if is_initialized.await.map_err(|error| error.to_string())? {
            return Ok(());
        }
        let members: BTreeMap<_, _> = voters.into_iter().collect();
        match self.raft.initialize(members).await {
            // Another initialisation, or a vote, came first.
            Ok(()) | Err(RaftError::APIError(InitializeError::NotAllowed(_))) => Ok(()),
            Err(error) => Err(error.to_string()),
        }
    }

    /// The members with the entry that set them, committed or not.
    pub(crate) fn membership(&self) -> Arc<StoredMembership> {
        self.raft.metrics().borrow_watched().membership_config.clone()
    }

    /// Changes the members, if they are still those set by the entry `base_log_id`. If `retain` is set, a replica that loses its
    /// vote stays as a learner.
    pub(crate) async fn change_members(
        &self,
        change: ChangeMembers<ReplicaId, ReplicaPlace>,
        retain: bool,
        base_log_id: Option<LogId>,
    ) -> Result<(), String> {
        let precondition = Precondition::LastMembershipLogId {
            last_membership_log_id: base_log_id,
        };
        self.wake().await;
        let change_result = self.raft.change_membership_if(change, retain, [precondition]).await;
        change_result.map(drop).map_err(|error| error.to_string())
    }

    /// Proposes an entry at which every replica computes a digest of its state, and returns its index.
    pub(crate) async fn append_check(&self, command: LogCommand) -> Result<LogIndex, String> {
        self.wake().await;
        let write_result = self.raft.client_write(command).await;
        write_result
            .map(|write_result| LogIndex(write_result.log_id.index))
            .map_err(|error| error.to_string())
    }

    fn metrics(&self) -> RaftMetrics<C> {
        // Clone immediately, because a borrow would block openraft's core.
        self.raft.metrics().borrow_watched().clone()
    }

    /// Members with their locations and whether they vote; empty before the group is initialised.
    pub(crate) fn members(&self) -> MemberList {
        members_of(&self.membership())
    }

    /// Whether the replica has stopped unexpectedly.
    pub(crate) fn has_stopped(&self) -> bool {
        self.raft.metrics().borrow_watched().running_state.is_err()
    }

    pub(crate) fn status(&self) -> ReplicaStatus {
        let metrics = self.metrics();
        let matched = metrics.replication.iter().flatten();
        ReplicaStatus {
            replica: self.id(),
            group: self.group(),
            leads: metrics.state == ServerState::Leader,
            votes: metrics
                .membership_config
                .membership()
                .voter_ids()
                .any(|voter| voter == self.id()),
            leader: metrics.current_leader,
            term: metrics.current_term,
            last_index: metrics.last_log_index.unwrap_or(0),
            purged_index: index_of(&metrics.purged),
            // `local_committed` is capped at the local log, and `cluster_committed` is unknown until the leader's first message.
            committed_index: index_of(&metrics.local_committed.max(metrics.cluster_committed)),
            applied_index: index_of(&metrics.last_applied),
            members: members_of(&metrics.membership_config),
            matched: matched.map(|(replica, id)| (*replica, index_of(id))).collect(),
            stopped: metrics.running_state.err().map(|error| error.to_string()),
        }
    }

    /// The index of the last entry in the log. Unlike the metrics, it is never behind what the replica has acknowledged.
    pub(crate) async fn last_index(&self) -> Option<u64> {
        let read = self.read_raft_state(|state| state.log_ids.last().map_or(0, |last| last.index));
        read.await.ok()
    }

    fn proofs(&self) -> MutexGuard<'_, Proofs> {
        self.proofs.lock()
    }

    /// Records where a voter's log ended, in answer to a question sent at `asked_ms`.
    pub(crate) fn record_log_end(&self, voter: ReplicaId, log_end: u64, asked_ms: u64) {
        // Makes room by dropping the answers that are applied.
        self.proved_point_ms();
        self.proofs().record(voter, log_end, asked_ms);
    }

    /// The recovery point that the voters' answers prove, or zero.
    pub(crate) fn proved_point_ms(&self) -> u64 {
        let metrics = self.metrics();
        let membership = &metrics.membership_config;
        let members: Vec<_> = members_of(membership)
            .into_iter()
            .map(|(id, _, votes)| (id, votes))
            .collect();
        let (applied, members_index) = (index_of(&metrics.last_applied), index_of(membership.log_id()));
        self.proofs().point_ms(applied, &members, members_index)
    }

    /// Proposes a command, if this replica leads.
    pub(crate) async fn propose(&self, command: LogCommand) -> ProposalResult {
        let queued = self.machine.store().shelf().queued_bytes();
        if queued > ADMIT_QUEUED_BYTES_MAX {
            return ProposalResult::Busy(format!("{queued} bytes are queued for the leader's disk"));
        }
        self.wake().await;
        match self.raft.client_write(command).await {
            Ok(response) => ProposalResult::Applied(response.data, response.log_id),
            Err(RaftError::APIError(ClientWriteError::ForwardToLeader(forward))) => {
                ProposalResult::NotLeader(forward.leader_node)
            }
            Err(error) => ProposalResult::Unsettled(error.to_string()),
        }
    }

    /// Reads a blob record, or returns `None` if its entry is not applied yet. Until then the entry may be another leader's, with
    /// a different blob. Blocks on the disk.
    pub(crate) fn blob(&self, index: LogIndex) -> Result<Option<Bytes>, ShelfError> {
        self.machine.store().shelf().bulk().record_user_activity();
        if self.has_applied(index) {
            self.machine.store().blob(index)
        } else {
            Ok(None)
        }
    }

    /// Replaces the local blob with another replica's record, in the background. If the write fails, the shelf fails and reports
    /// the error. A blob that is purged concurrently may be left behind, unreferenced.
    pub(crate) fn repair_blob(&self, index: LogIndex, record: Bytes) {
        let store = self.machine.store().clone();
        let shelf = store.shelf().clone();
        drop(shelf.run_io(move || store.restore_blob(index, record)));
    }

    /// Shuts down the openraft instance. Its last calls into the shelf may still be running.
    pub(crate) async fn stop(&self) {
        // This fails if the core panicked, in which case it is stopped anyway.
        let _ = self.raft.shutdown().await;
    }
}

fn index_of(id: &Option<LogId>) -> u64 {
    id.as_ref().map_or(0, |id| id.index)
}

pub(crate) fn members_of(stored: &StoredMembership) -> MemberList {
    let membership = stored.membership();
    let members = membership.nodes();
    members
        .map(|(id, place)| (*id, *place, votes_of(membership, id)))
        .collect()
}

#[cfg(test)]
mod tests {
    use std::sync::Weak;
    use std::sync::atomic::Ordering;

    use futures::FutureExt;
    use shelf::{MemDisk, Shelf, ShelfLabel};
    use tracing::span::{Attributes, Id, Record};
    use tracing::{Event, Level, Metadata, Subscriber};

    use super::*;
    use crate::peers::Outgoing;
    use crate::raft::conformance::NoopMachine;
    use crate::replicas::PeerBlobs;
    use crate::types::{TokioTypes, Vote};

    /// Counts the errors that are logged.
    struct ErrorCounter(Arc<AtomicU64>);

    impl Subscriber for ErrorCounter {
        fn enabled(&self, metadata: &Metadata<'_>) -> bool {
            metadata.is_event() && *metadata.level() == Level::ERROR
        }

        fn event(&self, event: &Event<'_>) {
            if self.enabled(event.metadata()) {
                self.0.fetch_add(1, Ordering::Relaxed);
            }
        }

        fn new_span(&self, _: &Attributes<'_>) -> Id {
            Id::from_u64(1)
        }

        fn record(&self, _: &Id, _: &Record<'_>) {}

        fn record_follows_from(&self, _: &Id, _: &Id) {}

        fn enter(&self, _: &Id) {}

        fn exit(&self, _: &Id) {}
    }

    /// An empty replica with the id 1 that reaches no other replica.
    pub(super) async fn isolated_replica(group: GroupId) -> Arc<Replica<TokioTypes>> {
        let shelf = Shelf::start(ShelfLabel::new("s", 1), Arc::new(MemDisk::new("s").open())).unwrap();
        let spec = ReplicaSpec {
            store: shelf.create_replica(ReplicaId(1), group).unwrap(),
            place: ReplicaPlace::default(),
            app: Arc::new(NoopMachine),
        };
        let context = ReplicaContext {
            blobs: Arc::new(PeerBlobs::<TokioTypes> {
                replicas: Weak::new(),
                group,
            }),
            transport: Arc::new(Outgoing::<TokioTypes>(Weak::new())),
            seen_table: Arc::default(),
            pace: Arc::new(|_| crate::raft::pace::Pace::DEFAULT),
        };
        Arc::new(Replica::start(spec, context).await.unwrap())
    }

    /// openraft's core runs on the thread of the test, and only while the test waits.
    #[tokio::test]
    async fn caller_that_stops_waiting_causes_no_error_in_the_log() {
        let errors = Arc::new(AtomicU64::new(0));
        let _subscriber = tracing::subscriber::set_default(ErrorCounter(errors.clone()));
        let (replica, other) = (isolated_replica(GroupId(1)).await, ReplicaId(2));

        let votes = vec![(other, Vote::new_committed(1, other))];
        assert!(replica.confirm(votes.clone()).now_or_never().is_none());
        assert!(replica.log_end().now_or_never().is_none());
        assert!(replica.initialize(Vec::new()).now_or_never().is_none());
        // The core answers in order, so it has handled the abandoned requests after this one.
        assert_eq!(replica.confirm(votes).await, None);
        assert_eq!(errors.load(Ordering::Relaxed), 0);
        replica.stop().await;
    }
}
