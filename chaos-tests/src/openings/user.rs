//! The process that uses the shelf. It prints one line: a digest of the replicas' contents, or why there is none.

use std::error::Error;
use std::fs;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::ops::ControlFlow;
use std::path::Path;
use std::sync::mpsc;
use std::thread;

use bytes::Bytes;
use clap::ValueEnum;
use mail_model::{ClusterId, GroupId, Level, LevelMark, LogIndex, NodeId, ReplicaId, ShelfId};
use rand::rngs::StdRng;
use rand::{Rng, SeedableRng};
use shelf::{
    Completion, KeyRange, LogEntry, NextAction, OpenOutcome, RecoveryEvent, ReplicaStore, SharedPool, Shelf,
    ShelfConfig, ShelfError, ShelfIdentity, StateTxn, piece,
};

use crate::process::limits::{POLL_INTERVAL, WAIT_TIMEOUT};

pub(super) const REFUSED: &str = "refused";
pub(super) const DOUBTFUL: &str = "doubtful";
pub(super) const UNREADABLE_BODY: &str = "a body is unreadable";

/// The replica that gets entries, state and votes in each opening.
const WRITTEN_REPLICA: ReplicaId = ReplicaId(1);
/// The replica that gets a snapshot.
const SNAPSHOT_REPLICA: ReplicaId = ReplicaId(2);
/// The replica that the last synced write creates.
const LAST_CREATED_REPLICA: ReplicaId = ReplicaId(3);
/// The replica that gets data that may be lost. It is excluded from the digest.
const EXTRA_REPLICA: ReplicaId = ReplicaId(4);
/// The replica whose bodies are in a pack.
const PACKED_REPLICA: ReplicaId = ReplicaId(5);
/// Enough bodies for the mover to begin.
const PACKED_BLOBS: u64 = 5;
const PACKED_BLOB_BYTES: usize = 220_000;
const SNAPSHOT_BLOBS: u64 = 3;
/// The number of examinations and openings within which the shelf must recover from a single bad read.
const RECOVERY_EVENTS_MAX: usize = 5;

type Outcome<T> = Result<T, Box<dyn Error>>;

/// What to do with the shelf.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Task {
    /// Create the shelf if it does not exist, and write to it
    Write,
    /// Create the shelf at level 30, and fill a pack
    Pack,
    /// Write, install a snapshot, and write again
    Install,
    /// Like `install`, then exit in the middle of a write
    InstallAndDie,
    /// Read the shelf, and reopen it for as long as the recovery verdicts say so
    Read,
    /// Read the shelf if it opens at the first attempt
    ReadOnce,
    /// Like `read-once`, then install a snapshot in another replica, and at level 30 fill a pack
    Extend,
}

/// Does the task with the shelf, its fast disk and the state directory below `root`, and prints its line.
pub fn run(task: Task, root: &Path, has_fast_disk: bool) {
    match open_and_run(task, root, has_fast_disk) {
        Ok(digest) => println!("rows {digest:016x}"),
        Err(error) => println!("{error}"),
    }
}

fn open_and_run(task: Task, root: &Path, has_fast_disk: bool) -> Outcome<u64> {
    let (cluster, node, shelf) = (ClusterId([1; 16]), NodeId([2; 16]), ShelfId([3; 16]));
    let config = ShelfConfig {
        name: "tested".to_owned(),
        dir: root.join("shelf"),
        fast_dir: has_fast_disk.then(|| root.join("fast/tested")),
        cluster,
        node,
        state_dir: root.join("state"),
        siblings: Vec::new(),
        epoch: 1,
        max_level: Level::MAX_SUPPORTED,
    };
    let pool = SharedPool::new(1, 8 << 20)?;
    if matches!(task, Task::Write | Task::Pack) && !shelf::is_shelf(&config.dir) {
        shelf::init(
            &config.name,
            &config.dir,
            &ShelfIdentity { cluster, node, shelf },
            &pool,
        )?;
    }
    let mut recovery_events = Vec::new();
    loop {
        let mut prepared = shelf::prepare_fast_disk(&config);
        if task == Task::Read {
            // A node repeats this step without a verdict. A misread of the identity skips it.
            prepared = shelf::prepare_fast_disk(&config);
        }
        let event = match prepared.and_then(|()| shelf::open(&config, &pool)) {
            Ok(OpenOutcome::Trusted(shelf, _)) => {
                let outcome = run_task(&shelf, task, &config);
                assert!(shelf.close(WAIT_TIMEOUT));
                match (outcome, shelf.failure()) {
                    (Err(_), Some(failure)) if task == Task::Read => RecoveryEvent::Failed(failure),
                    (outcome, _) => return outcome,
                }
            }
            Ok(OpenOutcome::Doubtful(doubtful)) => {
                let verdict = doubtful.verdict();
                assert!(doubtful.close(WAIT_TIMEOUT));
                return Err(format!("{DOUBTFUL}: {verdict}").into());
            }
            Err(error) if task == Task::Read => RecoveryEvent::OpenFailed(error),
            Err(error) => return Err(format!("{REFUSED}: {error}").into()),
        };
        recovery_events.extend([event, RecoveryEvent::Examined(shelf::examine(&config))]);
        if shelf::judge(&[], &recovery_events).next_action != NextAction::Open
            || recovery_events.len() > RECOVERY_EVENTS_MAX
        {
            return Err(format!("{REFUSED}: {recovery_events:?}").into());
        }
    }
}

fn run_task(shelf: &Shelf, task: Task, config: &ShelfConfig) -> Outcome<u64> {
    match task {
        Task::Read | Task::ReadOnce => return digest(shelf),
        Task::Extend => {
            let store = shelf.create_replica(EXTRA_REPLICA, GroupId(1))?;
            write(&store, 100)?;
            install(&store)?;
            write(&store, 20_000)?;
            if shelf.level().level >= Level::ONE_ZERO {
                pack(&store)?;
            }
            return digest(shelf);
        }
        Task::Pack => {
            shelf.raise_level(&LevelMark::of(Level::ONE_ZERO))?;
            pack(&replica(shelf, PACKED_REPLICA)?)?;
        }
        Task::Write => write(&replica(shelf, WRITTEN_REPLICA)?, 100)?,
        Task::Install | Task::InstallAndDie => {
            write(&replica(shelf, WRITTEN_REPLICA)?, 40_000)?;
            install(&replica(shelf, SNAPSHOT_REPLICA)?)?;
            write(&replica(shelf, WRITTEN_REPLICA)?, 100)?;
            replica(shelf, LAST_CREATED_REPLICA)?;
        }
    }
    wait_for_high_water_mark(shelf, config);
    let digest = digest(shelf)?;
    if task == Task::InstallAndDie {
        let store = shelf.replica(WRITTEN_REPLICA)?;
        put_state(&store, LogIndex(0), b"torn", vec![7; 20_000])?;
        println!("rows {digest:016x}");
        nix::sys::signal::raise(nix::sys::signal::SIGKILL)?;
    }
    Ok(digest)
}

fn replica(shelf: &Shelf, id: ReplicaId) -> Result<ReplicaStore, ShelfError> {
    shelf.replica(id).or_else(|_| shelf.create_replica(id, GroupId(1)))
}

/// Writes an entry with a head of `head_bytes` and a blob, a state row, and a vote, which syncs them.
fn write(store: &ReplicaStore, head_bytes: usize) -> Outcome<()> {
    let index = LogIndex(store.bounds()?.last.map_or(0, |(last, _)| last.0 + 1));
    let entry = LogEntry::new(index, vec![9; head_bytes].into(), Some(blob(index)));
    durably(|done| store.append(vec![entry], done))?;
    put_state(store, index, &index.0.to_be_bytes(), vec![8; 50])?;
    durably(|done| store.save_vote(format!("vote {index}").into(), done))
}

/// Appends entries with large bodies, moves those into a pack, and syncs their references.
fn pack(store: &ReplicaStore) -> Outcome<()> {
    let first = store.bounds()?.last.map_or(0, |(last, _)| last.0 + 1);
    for index in first..first + PACKED_BLOBS {
        let mut body = vec![0; PACKED_BLOB_BYTES];
        StdRng::seed_from_u64(index).fill_bytes(&mut body);
        let record = piece::encode(&body, piece::PiecePosition::Whole)?.record;
        let entry = LogEntry::new(LogIndex(index), Bytes::new(), Some(record));
        durably(|done| store.append(vec![entry], done))?;
    }
    // Moving is the first job. A sweep would make the rows depend on the opening.
    store.shelf().collector(u64::MAX, 1_000).step()?;
    Ok(store.shelf().sync()?)
}

fn put_state(store: &ReplicaStore, index: LogIndex, key: &[u8], value: Vec<u8>) -> Result<(), ShelfError> {
    let view = store.state_view()?;
    let mut changes = StateTxn::new(&view, index);
    changes.put(key, value);
    store.write_state(index, &changes.finish().batch)
}

/// Installs a snapshot. Its blobs bypass the write-ahead log, and their flush starts a new log.
fn install(store: &ReplicaStore) -> Outcome<()> {
    let staging = store.stage(b"snapshot")?;
    staging.put_state([(b"row", Bytes::from_static(b"installed"))])?;
    staging.put_blobs((0..SNAPSHOT_BLOBS).map(|index| (LogIndex(index), blob(LogIndex(index)))))?;
    let staged_snapshot = staging.complete()?;
    durably(|done| staged_snapshot.install(LogIndex(SNAPSHOT_BLOBS), done))
}

fn blob(index: LogIndex) -> Bytes {
    let text = format!("the body of entry {index}");
    piece::encode(text.as_bytes(), piece::PiecePosition::Whole)
        .expect("the body fits in one piece")
        .record
}

fn durably(begin: impl FnOnce(Completion)) -> Outcome<()> {
    let (sender, receiver) = mpsc::channel();
    begin(Box::new(move |result| drop(sender.send(result))));
    Ok(receiver.recv()??)
}

/// Waits until the high-water mark is stored. A single node can detect a lost log tail only from that mark, which is written once
/// a second.
fn wait_for_high_water_mark(shelf: &Shelf, config: &ShelfConfig) {
    let expected_mark = shelf.high_water().to_le_bytes();
    let has_mark = |file: fs::DirEntry| {
        // The batch number in each of the two slots, see `shelf/src/high_water.rs`.
        let bytes = fs::read(file.path()).unwrap_or_default();
        [25, 4096 + 25]
            .iter()
            .any(|at| bytes.get(*at..at + 8) == Some(&expected_mark))
    };
    let marks = || {
        fs::read_dir(config.state_dir.join("marks"))
            .into_iter()
            .flatten()
            .flatten()
    };
    while !marks().any(has_mark) {
        thread::sleep(POLL_INTERVAL);
    }
    for mark in marks() {
        fs::File::open(mark.path())
            .and_then(|file| file.sync_all())
            .expect("the mark file can be synced");
    }
}

fn digest(shelf: &Shelf) -> Outcome<u64> {
    let mut hasher = DefaultHasher::new();
    for replica in shelf.replicas()? {
        let store = shelf.replica(replica.id)?;
        let entries = store.read_log(LogIndex(0)..LogIndex(u64::MAX), usize::MAX, true)?;
        if entries
            .iter()
            .any(|entry| entry.blob_len.is_some() && entry.blob.is_none())
        {
            return Err(UNREADABLE_BODY.into());
        }
        if replica.id == EXTRA_REPLICA {
            continue;
        }
        (format!("{replica:?}"), store.vote()).hash(&mut hasher);
        for entry in entries {
            (entry.index.0, entry.head, entry.blob).hash(&mut hasher);
        }
        let indexes: Vec<_> = (0..SNAPSHOT_BLOBS).map(LogIndex).collect();
        store.blobs(&indexes)?.hash(&mut hasher);
        store.state_view()?.scan(&KeyRange::all(), &mut |key, value| {
            (key, value).hash(&mut hasher);
            ControlFlow::Continue(())
        })?;
    }
    Ok(hasher.finish())
}
