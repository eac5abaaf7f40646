//! A group of three replicas on in-memory disks, on one node or three, and the network between them.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use bytes::Bytes;
use mail_model::{GroupId, Level, LogIndex, NodeId, ReplicaId, ShelfId};
use parking_lot::Mutex;
use replication::piece::{self, PiecePosition};
use replication::{
    AppliedAt, BoxFuture, Class, Command, DirectoryRetiredReplicas, GroupClient, GroupPlan, Handler, Incarnation,
    KeyRange, MemberChangeError, MemberProgress, ReplicaPlace, Replicator, ReplicatorConfig, ShelfError, ShelfLabel,
    StateMachine, StateTxn, StateView, SystemClock, TokioTypes, Transport, TransportError,
};
use shelf::{Column, DamagedPiece, MemDisk, ScrubStep, Shelf};

pub(crate) const GROUP: GroupId = GroupId(1);
pub(crate) const REPLICAS: u8 = 3;
pub(crate) const WAIT_TIMEOUT: Duration = Duration::from_secs(60);
/// The piece size. Pieces are random bytes, so that they do not compress.
pub(crate) const PIECE_SIZE: usize = 250_000;

/// A state machine that keeps one row per blob, until a later command names the blob's entry. It replies with the level at which
/// it was called.
pub(crate) struct BlobStateMachine;

impl StateMachine for BlobStateMachine {
    fn increases_disk_usage(&self, _: &[u8]) -> bool {
        false
    }

    fn apply(&self, txn: &mut StateTxn<'_>, at: &AppliedAt, command: &[u8]) -> Result<Vec<u8>, ShelfError> {
        if let Ok(deleted) = command.try_into() {
            txn.free_blob(LogIndex(u64::from_be_bytes(deleted)));
            txn.delete(deleted);
            return Ok(at.level.0.to_be_bytes().to_vec());
        }
        let row = at.index.0.to_be_bytes();
        assert!(txn.get(&row)?.is_none(), "an entry is applied once");
        txn.put(row, Bytes::new());
        Ok(at.level.0.to_be_bytes().to_vec())
    }

    fn query(&self, _: &StateView, _: Level, _: &[u8]) -> Result<Vec<u8>, ShelfError> {
        Ok(Vec::new())
    }

    fn live_blobs(&self, view: &StateView, from: LogIndex, limit: usize) -> Result<Vec<LogIndex>, ShelfError> {
        let mut live = Vec::new();
        let range = KeyRange::new(from.0.to_be_bytes(), [0xFF]);
        view.scan(&range, &mut |key, _| {
            live.extend(key.try_into().map(u64::from_be_bytes).map(LogIndex));
            if live.len() < limit {
                ControlFlow::Continue(())
            } else {
                ControlFlow::Break(())
            }
        })?;
        Ok(live)
    }
}

/// The network between nodes of this process.
#[derive(Default)]
pub(crate) struct TestNetwork {
    pub(crate) nodes: OnceLock<BTreeMap<NodeId, Replicator<TokioTypes>>>,
    pub(crate) bytes: AtomicUsize,
    /// From the first node to the second, only frames with entries or a request are delivered.
    pub(crate) muted_link: OnceLock<(NodeId, NodeId)>,
    /// Nodes that are partitioned from all others.
    pub(crate) partitioned: Mutex<BTreeSet<NodeId>>,
    /// Two nodes that cannot reach each other.
    pub(crate) cut_link: OnceLock<[NodeId; 2]>,
    /// The bytes of bulk requests and replies between two nodes, the lower id first.
    pub(crate) bulk_bytes: Mutex<BTreeMap<[NodeId; 2], usize>>,
    /// The last frame with entries that each node has sent.
    pub(crate) last_frames: Mutex<BTreeMap<NodeId, Bytes>>,
}

/// One node's end of the network.
pub(crate) struct TestTransport(pub(crate) NodeId, pub(crate) Arc<TestNetwork>);

impl Transport for TestTransport {
    fn call(
        &self,
        to: NodeId,
        class: Class,
        request: Bytes,
        within: Duration,
    ) -> BoxFuture<'_, Result<Bytes, TransportError>> {
        Box::pin(async move {
            let partitioned = self.1.partitioned.lock().clone();
            if partitioned.contains(&self.0) || partitioned.contains(&to) {
                return Err(TransportError::Unreachable(to));
            }
            if self
                .1
                .cut_link
                .get()
                .is_some_and(|ends| ends.contains(&self.0) && ends.contains(&to))
            {
                return Err(TransportError::Unreachable(to));
            }
            if class == Class::Vote && self.1.muted_link.get() == Some(&(self.0, to)) {
                return Err(TransportError::Unreachable(to));
            }
            let node = self.1.nodes.get().and_then(|nodes| nodes.get(&to));
            let node = node.ok_or(TransportError::Unreachable(to))?;
            if class == Class::Log {
                let mut frames = self.1.last_frames.lock();
                frames.insert(self.0, request.clone());
            }
            let request_bytes = request.len();
            let reply = tokio::time::timeout(within, node.handle(self.0, request)).await;
            let reply = reply.map_err(|_| TransportError::NoReply(to, "it takes too long".to_owned()))?;
            self.1.bytes.fetch_add(request_bytes + reply.len(), Ordering::Relaxed);
            if class == Class::Bulk {
                let mut bulk_bytes = self.1.bulk_bytes.lock();
                *bulk_bytes.entry([self.0.min(to), self.0.max(to)]).or_default() += request_bytes + reply.len();
            }
            Ok(reply)
        })
    }
}

/// A replica's location, and the disk, shelf and replicator at that location.
pub(crate) struct ReplicaHost {
    pub(crate) place: ReplicaPlace,
    pub(crate) disk: MemDisk,
    pub(crate) shelf: Shelf,
    pub(crate) replicator: Replicator<TokioTypes>,
}

impl ReplicaHost {
    pub(crate) async fn start_replica(&self, replica: ReplicaId) {
        let store = self.shelf.create_replica(replica, GROUP).expect("created");
        let started = self
            .replicator
            .start_replica(store, self.place, Arc::new(BlobStateMachine));
        started.await.expect("it runs");
    }

    /// Counts this replica's rows in a column.
    pub(crate) fn count_keys(&self, replica: ReplicaId, column: Column) -> usize {
        let keys = self.disk.keys(column).into_iter();
        keys.filter(|key| key.starts_with(&replica.0.to_be_bytes())).count()
    }
}

pub(crate) struct Rig {
    pub(crate) homes: Vec<ReplicaHost>,
    pub(crate) wires: Arc<TestNetwork>,
}

impl Rig {
    /// A rig on three nodes or on one.
    pub(crate) async fn new(nodes: u8) -> Self {
        Self::with_max_levels(nodes, |_| Level::MAX_SUPPORTED).await
    }

    /// Like `new`, with nodes that support the given levels.
    pub(crate) async fn with_max_levels(nodes: u8, max_level_of: impl Fn(u8) -> Level) -> Self {
        let place = |number: u8| ReplicaPlace {
            node: NodeId([number.min(nodes); 16]),
            shelf: ShelfId([number; 16]),
        };
        let voters = (1..=REPLICAS).map(|number| (ReplicaId(number.into()), place(number)));
        let plan = GroupPlan {
            group: GROUP,
            voters: voters.collect(),
            learners: Vec::new(),
            level: Level::FIRST,
        };
        let network = Arc::new(TestNetwork::default());
        let replicator = |number: u8| {
            let node = NodeId([number; 16]);
            let replicator = Replicator::new(ReplicatorConfig {
                node,
                incarnation: Incarnation {
                    started_ms: 1,
                    random: number.into(),
                },
                groups: vec![plan.clone()],
                shelves: BTreeSet::new(),
                clock: Arc::new(SystemClock),
                max_level: max_level_of(number),
            });
            replicator.connect(Arc::new(TestTransport(node, network.clone())));
            (node, replicator)
        };
        let replicators: BTreeMap<_, _> = (1..=nodes).map(replicator).collect();
        let home = |(number, (_, place)): (u8, &(ReplicaId, ReplicaPlace))| {
            let disk = MemDisk::new(&number.to_string());
            ReplicaHost {
                place: *place,
                shelf: Shelf::start(ShelfLabel::new("s", 1), Arc::new(disk.open())).expect("starts"),
                disk,
                replicator: replicators[&place.node].clone(),
            }
        };
        let homes: Vec<_> = (1..).zip(&plan.voters).map(home).collect();
        assert!(network.nodes.set(replicators.clone()).is_ok());
        for (home, (replica, _)) in homes.iter().zip(&plan.voters) {
            home.start_replica(*replica).await;
        }
        for replicator in replicators.values() {
            replicator.bootstrap().await.expect("founded");
        }
        Self { homes, wires: network }
    }

    pub(crate) fn replicator(&self) -> &Replicator<TokioTypes> {
        &self.homes[0].replicator
    }

    /// The group's leader and its location. The group must have accepted an entry.
    pub(crate) fn leader(&self) -> (ReplicaId, &ReplicaHost) {
        let mut homes = (1..).map(ReplicaId).zip(&self.homes);
        let leader = homes.find(|(_, home)| home.replicator.leads(GROUP));
        leader.expect("somebody leads")
    }

    /// Commits an entry with a piece.
    pub(crate) async fn propose(&self, number: u8) -> LogIndex {
        let applied = self
            .replicator()
            .propose(GROUP, piece_command(number), WAIT_TIMEOUT)
            .await;
        applied.expect("taken").index
    }

    /// Writes `pieces` pieces and waits until every replica has applied them.
    pub(crate) async fn write(&self, pieces: u8) -> Vec<LogIndex> {
        let mut indexes = Vec::new();
        for number in 0..pieces {
            indexes.push(self.propose(number).await);
        }
        let last = indexes.last().map_or(0, |index| index.0);
        for home in &self.homes {
            eventually(|| {
                home.replicator
                    .status()
                    .iter()
                    .all(|replica| replica.applied_index >= last)
            })
            .await;
        }
        indexes
    }

    /// Damages a piece on the disk of a replica.
    pub(crate) fn damage(&self, replica: usize, index: LogIndex) {
        let disk = &self.homes[replica].disk;
        let keys = disk.keys(Column::Blob);
        let key = keys.iter().find(|key| key.ends_with(&index.0.to_be_bytes()));
        disk.corrupt(Column::Blob, key.expect("written"));
    }

    /// Replaces the third shelf's lost replica with a new one, which becomes a member.
    pub(crate) async fn replace_replica(&self, lost: ReplicaId, new: ReplicaId) {
        let succeeded = self.try_replace_replica(lost, new).await;
        succeeded.expect("all have the same");
    }

    /// Like `replace_replica`, but if the replicas differ, the new replica is not promoted.
    pub(crate) async fn try_replace_replica(&self, lost: ReplicaId, new: ReplicaId) -> Result<(), MemberChangeError> {
        let home = &self.homes[2];
        home.replicator.stop_replica(lost).await;
        home.shelf.retire_replica(lost).expect("retired");
        for home in &self.homes {
            let given_up = DirectoryRetiredReplicas {
                recovered_ms: 0,
                replicas: [lost].into(),
                ..DirectoryRetiredReplicas::default()
            };
            home.replicator.set_placement(Vec::new(), given_up);
        }
        home.start_replica(new).await;
        let desired_members: BTreeMap<_, _> = [(1, 0), (2, 1), (new.0, 2)]
            .map(|(id, home): (u64, usize)| (ReplicaId(id), (self.homes[home].place, true)))
            .into();
        let began = std::time::Instant::now();
        loop {
            assert!(began.elapsed() < WAIT_TIMEOUT, "it is no member yet");
            let mut results = Vec::new();
            for home in &self.homes {
                results.push(
                    home.replicator
                        .reconcile_members(GROUP, &desired_members, async { true })
                        .await,
                );
            }
            if results.contains(&Ok(MemberProgress::Done)) {
                return Ok(());
            }
            let mut errors = results.into_iter().filter_map(Result::err);
            if let Some(differ) = errors.find(|error| matches!(error, MemberChangeError::Diverged { .. })) {
                return Err(differ);
            }
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    }

    /// Purges logs that held this many pieces, so that a new replica gets a snapshot.
    pub(crate) async fn purge_logs(&self, pieces: u8) {
        self.homes
            .iter()
            .for_each(|home| home.replicator.start_log_retention(1));
        let entries = |home: &ReplicaHost| home.disk.keys(Column::Log).len();
        eventually(|| self.homes.iter().all(|home| entries(home) < pieces.into())).await;
    }

    /// The number of log rows of each initial replica.
    pub(crate) fn log_row_counts(&self) -> Vec<usize> {
        let count_rows = |(number, home): (u64, &ReplicaHost)| home.count_keys(ReplicaId(number), Column::Log);
        (1..).zip(&self.homes).map(count_rows).collect()
    }

    pub(crate) fn damaged_pieces(&self, replica: usize) -> Vec<DamagedPiece> {
        let mut scrub = self.homes[replica].shelf.scrub(u64::MAX).expect("begins");
        let mut damaged = Vec::new();
        while let ScrubStep::Page(found) = scrub.step().expect("reads") {
            damaged.extend(found);
        }
        damaged
    }
}

/// Builds a command with a piece that is unique to `number`.
pub(crate) fn piece_command(number: u8) -> Command {
    let mut plain = vec![0; PIECE_SIZE];
    blake3::Hasher::new().update(&[number]).finalize_xof().fill(&mut plain);
    Command {
        payload: Bytes::new(),
        blob: Some(piece::encode(&plain, PiecePosition::Whole).expect("fits").record),
        level: Level::FIRST,
    }
}

/// Whether a reply contains this text.
pub(crate) fn reply_contains(answer: &Bytes, text: &str) -> bool {
    answer.windows(text.len()).any(|part| part == text.as_bytes())
}

pub(crate) async fn eventually(condition: impl Fn() -> bool) {
    let began = std::time::Instant::now();
    while !condition() {
        assert!(began.elapsed() < WAIT_TIMEOUT, "it never came to that");
        tokio::time::sleep(Duration::from_millis(2)).await;
    }
}
