//! Complete transfers between two in-memory disks, and helpers shared with the single-step tests.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use bytes::Bytes;
use mail_model::{GroupId, Level, LogIndex, NodeId, ReplicaId, ShelfId};
use openraft::network::{RPCOption, RaftNetworkFactory};
use parking_lot::Mutex;
use shelf::{Column, Crash, LogEntry, MemDisk, ReplicaStore, Shelf, ShelfError, StateTxn, StateView, piece};

use super::send;
use crate::api::{AppliedAt, BoxFuture, StateMachine};
use crate::raft::log_store::{BlobSource, LogStore};
use crate::raft::machine::{GroupSnapshot, GroupSnapshotMeta, Machine, RaftSnapshot};
use crate::raft::network::PeerFactory;
use crate::raft::pace::Pace;
use crate::rpc::{self, ReplyRow, RequestRow, refused};
use crate::transport::{Class, ReplicaTransport, Transport, TransportError};
use crate::types::{LogId, ReplicaPlace, StoredMembership, TokioTypes, Vote};

/// The entries that have a body. The bodies fill two transfer steps.
const BODIES: &[u64] = &[1, 2, 3, 4, 5, 6, 7];
const REPLICA: ReplicaId = ReplicaId(1);

/// A state machine that references the blobs of these entries.
struct BlobReferences(&'static [u64]);

impl StateMachine for BlobReferences {
    fn increases_disk_usage(&self, _: &[u8]) -> bool {
        true
    }

    fn apply(&self, _: &mut StateTxn<'_>, _: &AppliedAt, _: &[u8]) -> Result<Vec<u8>, ShelfError> {
        Ok(Vec::new())
    }

    fn query(&self, _: &StateView, _: Level, _: &[u8]) -> Result<Vec<u8>, ShelfError> {
        Ok(Vec::new())
    }

    fn live_blobs(&self, _: &StateView, from: LogIndex, limit: usize) -> Result<Vec<LogIndex>, ShelfError> {
        let live = self.0.iter().copied().map(LogIndex);
        Ok(live.filter(|index| *index >= from).take(limit).collect())
    }
}

pub(super) fn record(text: &str) -> Bytes {
    let piece = piece::encode(text.as_bytes(), piece::PiecePosition::Whole);
    piece.unwrap().record
}

pub(super) fn machine(store: ReplicaStore, live_indexes: &'static [u64]) -> Machine {
    Machine::open(store, Arc::new(BlobReferences(live_indexes)), Arc::default()).unwrap()
}

pub(super) fn log_id_at(index: u64) -> LogId {
    LogId::new(Vote::new_committed(2, ReplicaId(2)).leader_id, index)
}

pub(super) fn body(index: u64) -> Bytes {
    let mut noise = vec![0; 250_000];
    blake3::Hasher::new()
        .update(&index.to_be_bytes())
        .finalize_xof()
        .fill(&mut noise);
    piece::encode(&noise, piece::PiecePosition::Whole).unwrap().record
}

/// The store of a new disk's only replica.
fn store_on(disk: &MemDisk) -> ReplicaStore {
    let shelf = Shelf::simulated(disk.open()).unwrap();
    shelf.create_replica(REPLICA, GroupId(1)).unwrap()
}

/// A disk whose replica has these bodies, and a row.
fn sender(bodies: &[u64]) -> (MemDisk, ReplicaStore) {
    sender_with(|index| bodies.contains(&index).then(|| body(index)))
}

fn sender_with(record_at: impl Fn(u64) -> Option<Bytes>) -> (MemDisk, ReplicaStore) {
    let disk = MemDisk::new("sender");
    let store = store_on(&disk);
    let entry = |index| LogEntry::new(LogIndex(index), Bytes::new(), record_at(index));
    store.append((0..=7).map(entry).collect(), Box::new(|done| done.unwrap()));
    let view = store.state_view().unwrap();
    let mut txn = StateTxn::new(&view, LogIndex(7));
    txn.put(*b"row", Bytes::new());
    store.write_state(LogIndex(7), &txn.finish().batch).unwrap();
    store.shelf().pump();
    (disk, store)
}

/// A hook that runs before each step, and gets the step's number.
type BeforeStep = dyn Fn(&Receiver, usize) + Send + Sync;

/// The network, the receiver at its other end, and a third replica that has every body.
struct Receiver {
    disk: MemDisk,
    machine: Mutex<Machine>,
    before: Box<BeforeStep>,
    steps: AtomicUsize,
}

impl Receiver {
    fn new(before_step: impl Fn(&Self, usize) + Send + Sync + 'static) -> Arc<Self> {
        let disk = MemDisk::new("receiver");
        Arc::new(Self {
            machine: Mutex::new(machine(store_on(&disk), BODIES)),
            disk,
            before: Box::new(before_step),
            steps: AtomicUsize::new(0),
        })
    }

    fn store(&self) -> ReplicaStore {
        self.machine.lock().store().clone()
    }

    fn cut_power(&self, crash: Crash) {
        self.disk.crash(crash);
        let shelf = Shelf::simulated(self.disk.open()).unwrap();
        *self.machine.lock() = machine(shelf.replica(REPLICA).unwrap(), BODIES);
    }

    fn is_installed(&self) -> bool {
        self.store().state_view().unwrap().get(b"row").unwrap().is_some()
    }

    fn answer(&self, row: RequestRow, frame_data: Bytes) -> Result<ReplyRow, super::SnapshotError> {
        (self.before)(self, self.steps.fetch_add(1, Ordering::Relaxed));
        let machine = self.machine.lock();
        let RequestRow::SnapshotInstall { vote, last, .. } = row else {
            return Ok(machine.handle_snapshot_step(row, frame_data)?.0);
        };
        let GroupSnapshot::Staged(staged_snapshot) = machine
            .staged_snapshot(last.into(), StoredMembership::default())?
            .snapshot
        else {
            unreachable!("it was gathered")
        };
        staged_snapshot.install(LogIndex(7), Box::new(|done| done.unwrap()));
        machine.store().shelf().pump();
        Ok(ReplyRow::Vote {
            vote,
            granted: true,
            last: None,
        })
    }

    /// Makes `from` send its snapshot to this receiver. Returns whether it was installed.
    async fn receive_from(self: &Arc<Self>, from: &Machine) -> bool {
        let log = LogStore::new(from.store().clone(), self.clone(), Arc::default());
        let place = ReplicaPlace {
            node: NodeId([2; 16]),
            shelf: ShelfId([2; 16]),
        };
        let mut peers = PeerFactory::<TokioTypes>::new(self.clone(), Arc::default(), log, Arc::new(|_| Pace::DEFAULT));
        let peer = peers.new_client(REPLICA, &place).await;
        let snapshot = RaftSnapshot {
            meta: GroupSnapshotMeta {
                last_log_id: Some(log_id_at(7)),
                last_membership: StoredMembership::default(),
            },
            snapshot: GroupSnapshot::View(from.store().state_view().unwrap(), from.clone()),
        };
        let (vote, option) = (Vote::new_committed(2, ReplicaId(2)), RPCOption::new(Duration::ZERO));
        send(&peer, vote, snapshot, option).await.is_ok()
    }
}

impl Transport for Receiver {
    fn call(&self, _: NodeId, _: Class, frame: Bytes, _: Duration) -> BoxFuture<'_, Result<Bytes, TransportError>> {
        let (row, rest) = rpc::read_request(&frame).unwrap();
        let reply = self.answer(row, rest);
        Box::pin(async { Ok(reply.map_or_else(refused, |row| rpc::write_reply(&row, &[]))) })
    }
}

impl ReplicaTransport for Receiver {
    fn append(&self, _: ReplicaPlace, _: Class, _: Bytes, _: Duration) -> BoxFuture<'_, Result<Bytes, TransportError>> {
        unreachable!("a snapshot has no entries")
    }
}

impl BlobSource for Receiver {
    fn fetch(&self, index: LogIndex) -> BoxFuture<'_, Option<Bytes>> {
        Box::pin(async move { Some(body(index.0)) })
    }
}

#[tokio::test]
async fn power_cut_during_or_after_a_transfer_loses_no_blob() {
    // Rows, the request for missing blobs, two steps with blobs, and the install.
    const STEPS: usize = 5;
    let from = machine(sender(BODIES).1, BODIES);
    for (cut_at, crash) in (1..=STEPS).flat_map(|at| [(at, Crash::LoseUnsynced), (at, Crash::KeepAll)]) {
        let to = Receiver::new(move |to, step| {
            if step == cut_at {
                to.cut_power(crash);
            }
        });
        assert_eq!(to.receive_from(&from).await, cut_at == STEPS);
        if cut_at < STEPS {
            assert!(!to.is_installed() && to.receive_from(&from).await);
        }
        to.cut_power(crash);
        assert!(to.is_installed());
        for index in BODIES {
            let stored_blob = to.store().blob(LogIndex(*index)).unwrap();
            assert!(
                stored_blob == Some(body(*index)),
                "body {index}, step {cut_at}, {crash:?}"
            );
        }
    }
}

#[tokio::test]
async fn sender_pins_its_log_but_holds_no_view_while_sending_blobs() {
    let (disk, store) = sender(BODIES);
    let (from, observations) = (machine(store, BODIES), Arc::new(Mutex::new(Vec::new())));
    let (sending, shared_observations) = (from.clone(), observations.clone());
    let to = Receiver::new(move |_, _| {
        shared_observations
            .lock()
            .push((disk.snapshot_count(), sending.transfers().is_sending()))
    });
    assert!(to.receive_from(&from).await && !from.transfers().is_sending());
    let observations = observations.lock();
    assert_eq!(
        observations[..],
        [(1, false), (0, true), (0, true), (0, true), (0, true)]
    );
}

#[tokio::test]
async fn a_missing_body_comes_from_a_third_replica_unless_it_was_deleted_meanwhile() {
    for (live_indexes, is_installed) in [(BODIES, true), (&BODIES[1..], false)] {
        let (disk, store) = sender(&BODIES[1..]);
        let to = Receiver::new(|_, _| {});
        assert_eq!(to.receive_from(&machine(store, live_indexes)).await, is_installed);
        assert_eq!(to.is_installed(), is_installed);
        assert_eq!(disk.keys(Column::Blob).len(), live_indexes.len());
    }
}

#[tokio::test]
async fn body_that_is_damaged_under_a_valid_disk_checksum_is_repaired_at_both_ends() {
    // A changed body or hash shows only at the receiver, and costs a step. The receiver would accept the codec of a lost piece.
    for (offset, change, steps) in [(1_000, 1, 6), (20, 1, 6), (1, 2, 5)] {
        let (disk, _) = sender_with(|index| {
            let mut record = body(index).to_vec();
            record[offset] ^= if [2, 4].contains(&index) { change } else { 0 };
            BODIES.contains(&index).then(|| record.into())
        });
        // Reopen the shelf, so that the records come from its disk.
        disk.crash(Crash::KeepAll);
        let store = Shelf::simulated(disk.open()).unwrap().replica(REPLICA).unwrap();
        let (from, to) = (machine(store, BODIES), Receiver::new(|_, _| {}));
        assert!(to.receive_from(&from).await && to.is_installed());
        assert_eq!(to.steps.load(Ordering::Relaxed), steps, "byte {offset}");
        for (store, index) in BODIES
            .iter()
            .flat_map(|index| [(from.store().clone(), index), (to.store(), index)])
        {
            let stored_blob = store.blob(LogIndex(*index)).unwrap();
            assert!(stored_blob == Some(body(*index)), "body {index}, byte {offset}");
        }
    }
}
