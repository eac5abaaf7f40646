//! openraft's own suite for log stores and state machines, over both kinds of shelf.
//!
//! The suite appends to empty logs at index 1 or 2 and reads them from 0. A Holdfast log starts at 0 with the group's membership
//! entry, or after the purged range, and a missing first entry counts as corruption. [`FromZero`] keeps that rule and lets the
//! suite run: it fills the gap at the start with blank entries, as if an earlier leader had written them.

use std::fmt::Debug;
use std::io;
use std::ops::RangeBounds;
use std::path::Path;
use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::AtomicU64;

use bytes::Bytes;
use futures::FutureExt;
use mail_model::{ClusterId, GroupId, Level, LogIndex, NodeId, ReplicaId, ShelfId};
use openraft::storage::{IOFlushed, LogState, RaftLogReader, RaftLogStorage};
use openraft::testing::log::{StoreBuilder, Suite};
use openraft::{EntryPayload, OptionalSend, StorageError};
use shelf::{MemDisk, OpenOutcome, SharedPool, Shelf, ShelfConfig, ShelfError, ShelfIdentity, StateTxn, StateView};

use crate::api::{AppliedAt, BoxFuture, StateMachine};
use crate::raft::feed::FeedHub;
use crate::raft::log_store::{BlobSource, LogStore};
use crate::raft::machine::Machine;
use crate::types::{Entry, LeaderId, LogId, TokioTypes, Vote};

/// A no-op state machine. The suite sends no commands.
pub(crate) struct NoopMachine;

impl StateMachine for NoopMachine {
    fn increases_disk_usage(&self, _: &[u8]) -> bool {
        true
    }

    fn apply(&self, _: &mut StateTxn<'_>, _: &AppliedAt, _: &[u8]) -> Result<Vec<u8>, ShelfError> {
        Ok(Vec::new())
    }

    fn query(&self, _: &StateView, _: Level, _: &[u8]) -> Result<Vec<u8>, ShelfError> {
        Ok(Vec::new())
    }

    fn live_blobs(&self, _: &StateView, _: LogIndex, _: usize) -> Result<Vec<LogIndex>, ShelfError> {
        Ok(Vec::new())
    }
}

/// A blob source that never finds a blob.
struct NoPeers;

impl BlobSource for NoPeers {
    fn fetch(&self, _: LogIndex) -> BoxFuture<'_, Option<Bytes>> {
        Box::pin(async { None })
    }
}

/// A log store that pads the start of an empty log with blank entries.
#[derive(Clone)]
struct FromZero(LogStore);

impl FromZero {
    /// Blank entries up to the first of `entries`, if the log is empty.
    async fn padding(&mut self, entries: &[Entry]) -> Result<Vec<Entry>, io::Error> {
        let state = RaftLogStorage::<TokioTypes>::get_log_state(&mut self.0).await?;
        let first = entries.first().map_or(0, |entry| entry.log_id.index);
        if state.last_log_id.is_some() {
            return Ok(Vec::new());
        }
        let blank = |index| Entry {
            log_id: LogId {
                leader_id: LeaderId {
                    term: 0,
                    node_id: ReplicaId(0),
                },
                index,
            },
            payload: EntryPayload::Blank,
        };
        Ok((0..first).map(blank).collect())
    }
}

impl RaftLogReader<TokioTypes> for FromZero {
    async fn try_get_log_entries<RB: RangeBounds<u64> + Clone + Debug + OptionalSend>(
        &mut self,
        range: RB,
    ) -> Result<Vec<Entry>, io::Error> {
        RaftLogReader::<TokioTypes>::try_get_log_entries(&mut self.0, range).await
    }

    async fn read_vote(&mut self) -> Result<Option<Vote>, io::Error> {
        RaftLogReader::<TokioTypes>::read_vote(&mut self.0).await
    }

    async fn limited_get_log_entries(&mut self, start: u64, end: u64) -> Result<Vec<Entry>, io::Error> {
        RaftLogReader::<TokioTypes>::limited_get_log_entries(&mut self.0, start, end).await
    }
}

impl RaftLogStorage<TokioTypes> for FromZero {
    type LogReader = Self;

    async fn get_log_state(&mut self) -> Result<LogState<TokioTypes>, io::Error> {
        self.0.get_log_state().await
    }

    async fn get_log_reader(&mut self) -> Self {
        self.clone()
    }

    async fn save_vote(&mut self, vote: &Vote) -> Result<(), io::Error> {
        RaftLogStorage::<TokioTypes>::save_vote(&mut self.0, vote).await
    }

    async fn append<I>(&mut self, entries: I, callback: IOFlushed<TokioTypes>) -> Result<(), io::Error>
    where
        I: IntoIterator<Item = Entry> + OptionalSend,
        I::IntoIter: OptionalSend,
    {
        let new_entries: Vec<_> = entries.into_iter().collect();
        let mut padded_entries = self.padding(&new_entries).await?;
        padded_entries.extend(new_entries);
        self.0.append(padded_entries, callback).await
    }

    async fn truncate_after(&mut self, last: Option<LogId>) -> Result<(), io::Error> {
        RaftLogStorage::<TokioTypes>::truncate_after(&mut self.0, last).await
    }

    async fn purge(&mut self, upto: LogId) -> Result<(), io::Error> {
        RaftLogStorage::<TokioTypes>::purge(&mut self.0, upto).await
    }
}

fn stores(shelf: &Shelf) -> (FromZero, Machine) {
    let store = shelf
        .create_replica(ReplicaId(1), GroupId(1))
        .expect("the replica is created");
    let feeds = Arc::new(FeedHub::default());
    let machine = Machine::open(store.clone(), Arc::new(NoopMachine), feeds).expect("the state machine opens");
    let log = LogStore::new(store, Arc::new(NoPeers), Arc::new(AtomicU64::new(0)));
    (FromZero(log), machine)
}

/// Shelves in memory.
struct InMemory;

impl StoreBuilder<TokioTypes, FromZero, Machine, Shelf> for InMemory {
    async fn build(&self) -> Result<(Shelf, FromZero, Machine), StorageError<TokioTypes>> {
        let engine = MemDisk::new("m").open();
        let shelf = Shelf::start(engine.label().clone(), Arc::new(engine)).expect("the shelf starts");
        let (log, machine) = stores(&shelf);
        Ok((shelf, log, machine))
    }
}

/// Shelves in RocksDB, each in a directory of its own.
struct OnDisk {
    pool: SharedPool,
}

const IDENTITY: ShelfIdentity = ShelfIdentity {
    cluster: ClusterId([1; 16]),
    node: NodeId([2; 16]),
    shelf: ShelfId([3; 16]),
};

pub(crate) fn shelf_in(root: &Path, pool: &SharedPool) -> Shelf {
    let (dir, state_dir) = (root.join("shelf"), root.join("state"));
    for path in [&dir, &state_dir] {
        std::fs::create_dir(path).expect("the directory is created");
    }
    shelf::init("r", &dir, &IDENTITY, pool).expect("the shelf is initialized");
    let config = ShelfConfig {
        name: "r".to_owned(),
        dir,
        fast_dir: None,
        cluster: IDENTITY.cluster,
        node: IDENTITY.node,
        state_dir,
        siblings: Vec::new(),
        epoch: 1,
        max_level: mail_model::Level::MAX_SUPPORTED,
    };
    match shelf::open(&config, pool).expect("opens") {
        OpenOutcome::Trusted(shelf, _) => shelf,
        OpenOutcome::Doubtful(doubtful) => panic!("a new shelf lost something: {:?}", doubtful.verdict()),
    }
}

/// Closes its shelf. RocksDB aborts a process that exits while another thread still closes a database.
pub(crate) struct CloseOnDrop(pub(crate) Shelf);

impl Drop for CloseOnDrop {
    fn drop(&mut self) {
        let is_closed = self.0.close(std::time::Duration::from_secs(60));
        assert!(is_closed || std::thread::panicking());
    }
}

impl StoreBuilder<TokioTypes, FromZero, Machine, (CloseOnDrop, tempfile::TempDir)> for OnDisk {
    async fn build(&self) -> Result<((CloseOnDrop, tempfile::TempDir), FromZero, Machine), StorageError<TokioTypes>> {
        let root = tempfile::tempdir().expect("a directory");
        let shelf = shelf_in(root.path(), &self.pool);
        let (log, machine) = stores(&shelf);
        Ok(((CloseOnDrop(shelf), root), log, machine))
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn openraft_suite_passes_on_an_in_memory_shelf() {
    Suite::test_all(InMemory).await.expect("conforms");
}

#[tokio::test(flavor = "multi_thread")]
async fn openraft_suite_passes_on_a_rocksdb_shelf() {
    let pool = SharedPool::new(1, 8 << 20).expect("the pool is created");
    Suite::test_all(OnDisk { pool }).await.expect("conforms");
}

#[test]
fn a_vote_is_given_only_once_it_is_synced() {
    let shelf = Shelf::simulated(MemDisk::new("m").open()).expect("opens");
    let (FromZero(mut log), _machine) = stores(&shelf);
    let vote = Vote::new(1, ReplicaId(1));
    let mut saved = pin!(RaftLogStorage::<TokioTypes>::save_vote(&mut log, &vote));
    assert!(
        saved.as_mut().now_or_never().is_none(),
        "an unsynced vote would not survive a power cut"
    );
    shelf.pump();
    let saved = saved.now_or_never().expect("the vote is synced");
    saved.expect("the shelf is healthy");
}
