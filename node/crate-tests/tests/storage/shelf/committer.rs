//! Tests of the committer and the I/O threads, on an engine that can block, count and record calls.

use std::sync::{Arc, mpsc};
use std::time::Duration;

use bytes::Bytes;
use mail_model::{GroupId, LevelMark, LogIndex, ReplicaId};
use parking_lot::{Condvar, Mutex};
use shelf::{
    Batch, BatchOp, Column, Completion, Engine, EngineSnapshot, ErrorClass, IoQueue, LogEntry, MemDisk, MemEngine,
    ReplicaStore, Shelf, ShelfError, ShelfLabel, StateTxn,
};

#[derive(Default)]
struct GateState {
    /// Blocks only the writes that contain log entries.
    entries_held: bool,
    syncs_held: bool,
    syncs: usize,
    /// Calls that are blocked at a closed gate.
    blocked_calls: usize,
}

/// Gates in front of a memory engine.
struct GatedEngine {
    inner: MemEngine,
    seen: Mutex<GateState>,
    changed: Condvar,
}

impl GatedEngine {
    fn change(&self, change: impl FnOnce(&mut GateState)) {
        change(&mut self.seen.lock());
        self.changed.notify_all();
    }

    fn wait(&self, condition: impl Fn(&GateState) -> bool) {
        self.changed
            .wait_while(&mut self.seen.lock(), |state| !condition(state));
    }

    /// Counts only blocked calls: other calls return before a test could observe them.
    fn pass_gate(&self, is_held: impl Fn(&GateState) -> bool) {
        if !is_held(&self.seen.lock()) {
            return;
        }
        self.change(|seen| seen.blocked_calls += 1);
        self.wait(|seen| !is_held(seen));
        self.change(|seen| seen.blocked_calls -= 1);
    }
}

impl Engine for GatedEngine {
    fn write(&self, batch: &Batch) -> Result<(), ShelfError> {
        let is_entry = |op: &BatchOp| {
            matches!(
                op,
                BatchOp::Put {
                    column: Column::Log,
                    ..
                }
            )
        };
        let has_entries = batch.ops().iter().any(is_entry);
        self.pass_gate(|seen| seen.entries_held && has_entries);
        self.inner.write(batch)
    }

    fn sync(&self) -> Result<(), ShelfError> {
        self.pass_gate(|seen| seen.syncs_held);
        self.change(|seen| seen.syncs += 1);
        self.inner.sync()
    }

    fn write_unlogged(&self, blobs: &Batch) -> Result<(), ShelfError> {
        self.inner.write_unlogged(blobs)
    }

    fn flush_blobs(&self) -> Result<(), ShelfError> {
        self.inner.flush_blobs()
    }

    fn get(&self, column: Column, key: &[u8]) -> Result<Option<Bytes>, ShelfError> {
        self.inner.get(column, key)
    }

    fn get_unchecked(&self, column: Column, key: &[u8]) -> Result<Option<Bytes>, ShelfError> {
        self.inner.get_unchecked(column, key)
    }

    fn multi_get(&self, column: Column, keys: &[Vec<u8>]) -> Result<Vec<Option<Bytes>>, ShelfError> {
        self.inner.multi_get(column, keys)
    }

    fn snapshot(&self) -> Result<Arc<dyn EngineSnapshot>, ShelfError> {
        self.inner.snapshot()
    }

    fn level_at_open(&self) -> LevelMark {
        self.inner.level_at_open()
    }

    fn write_level(&self, mark: &LevelMark) -> Result<(), ShelfError> {
        self.inner.write_level(mark)
    }
}

fn rig() -> (Arc<GatedEngine>, Shelf, ReplicaStore) {
    let inner = MemDisk::new("gated").open();
    let gated = Arc::new(GatedEngine {
        inner,
        seen: Mutex::default(),
        changed: Condvar::new(),
    });
    let shelf = Shelf::start(ShelfLabel::new("gated", 1), gated.clone()).expect("starts");
    let store = shelf.create_replica(ReplicaId(1), GroupId(1)).expect("created");
    gated.change(|seen| *seen = GateState::default());
    (gated, shelf, store)
}

fn entry(index: u64) -> LogEntry {
    LogEntry::new(LogIndex(index), Bytes::from_static(b"head"), None)
}

type CallbackResults = mpsc::Receiver<(&'static str, Result<(), ShelfError>)>;

/// Callbacks that report their name.
fn callbacks() -> (impl Fn(&'static str) -> Completion, CallbackResults) {
    let (sender, receiver) = mpsc::channel();
    let done = move |name| -> Completion {
        let sender = sender.clone();
        Box::new(move |result| {
            // The test may have dropped the receiver.
            let _ = sender.send((name, result));
        })
    };
    (done, receiver)
}

#[test]
fn writes_queued_during_a_sync_share_the_next_sync() {
    let (gated, shelf, store) = rig();
    let (done, results) = callbacks();
    gated.change(|seen| seen.syncs_held = true);
    store.append(vec![entry(0)], done("first"));
    gated.wait(|seen| seen.blocked_calls == 1);
    for index in 1..50 {
        store.append(vec![entry(index)], done("later"));
    }
    assert!(results.try_recv().is_err(), "nothing is durable yet");
    gated.change(|seen| seen.syncs_held = false);
    assert!((0..50).all(|_| results.recv().expect("told").1.is_ok()));
    gated.wait(|seen| seen.syncs == 2);
    assert_eq!(shelf.high_water(), 3, "one batch made the replica");
}

#[test]
fn vote_is_written_before_bulk_data_of_other_replicas() {
    let (gated, shelf, store) = rig();
    let other = shelf.create_replica(ReplicaId(2), GroupId(2)).expect("created");
    let (done, results) = callbacks();
    gated.change(|seen| seen.syncs_held = true);
    store.append(vec![entry(0)], done("first"));
    gated.wait(|seen| seen.blocked_calls == 1);
    let bulk = |index| LogEntry::new(LogIndex(index), Bytes::new(), Some(Bytes::from(vec![0; 1 << 20])));
    for index in 1..9 {
        store.append(vec![bulk(index)], done("bulk"));
    }
    other.save_vote(Bytes::from_static(b"vote"), done("vote"));
    gated.change(|seen| seen.syncs_held = false);
    assert_eq!(results.recv().expect("told").0, "first");
    assert_eq!(results.recv().expect("told").0, "vote");
}

#[test]
fn applied_state_waits_for_its_log_entries_despite_other_writes() {
    let (gated, shelf, store) = rig();
    let other = shelf.create_replica(ReplicaId(2), GroupId(2)).expect("created");
    let (done, results) = callbacks();
    gated.change(|seen| seen.entries_held = true);
    store.append(vec![entry(0)], done("append"));
    gated.wait(|seen| seen.blocked_calls == 1);
    let apply = |store: &ReplicaStore| {
        let view = store.state_view().expect("opens");
        let mut txn = StateTxn::new(&view, LogIndex(0));
        txn.put("key", "value");
        store.write_state(LogIndex(0), &txn.finish().batch)
    };
    let (started, waits) = mpsc::channel();
    std::thread::scope(|scope| {
        let writer = scope.spawn(|| {
            started.send(()).expect("test waits");
            apply(&store)
        });
        waits.recv().expect("started");
        // The other replica has no pending entry.
        for _ in 0..20_000 {
            apply(&other).expect("written");
        }
        let was_early = writer.is_finished();
        gated.change(|seen| seen.entries_held = false);
        writer.join().expect("no panic").expect("written");
        assert!(!was_early, "its entry was not written yet");
    });
    results.recv().expect("told").1.expect("durable");
}

#[test]
fn failing_a_hung_shelf_releases_all_waiters() {
    let (gated, shelf, store) = rig();
    let (done, results) = callbacks();
    gated.change(|seen| seen.syncs_held = true);
    store.append(vec![entry(0)], done("in the disk"));
    gated.wait(|seen| seen.blocked_calls == 1);
    store.append(vec![entry(1)], done("queued"));
    let hung_engine = gated.clone();
    let read = shelf.run_io(move || hung_engine.sync());
    gated.wait(|seen| seen.blocked_calls == 2);
    assert_eq!(shelf.oldest_in_flight().map(|call| call.operation), Some("sync log"));

    shelf.fail(ErrorClass::Stalled, "a sync takes longer than 10 s");
    let (name, result) = results.recv().expect("told");
    assert_eq!(
        (name, result.expect_err("failed").class()),
        ("queued", ErrorClass::Stalled)
    );
    let runtime = tokio::runtime::Builder::new_current_thread().build().expect("runtime");
    assert_eq!(runtime.block_on(read).expect_err("failed").class(), ErrorClass::Stalled);
    assert_eq!(runtime.block_on(shelf.failed()).class(), ErrorClass::Stalled);
    assert!(!shelf.close(Duration::from_millis(20)), "its threads still hang");

    // The disk finally responds. The hung call gets its real result, once.
    gated.change(|seen| seen.syncs_held = false);
    assert_eq!(results.recv().expect("told").0, "in the disk");
    store.append(vec![entry(2)], done("later"));
    assert_eq!(
        results.recv().expect("told").1.expect_err("failed").class(),
        ErrorClass::Stalled
    );
}

#[test]
fn calls_run_on_io_threads_and_a_panic_fails_only_that_call() {
    let (_gated, shelf, _store) = rig();
    let runtime = tokio::runtime::Builder::new_current_thread().build().expect("runtime");
    let test_thread = std::thread::current().id();
    let io_thread = runtime
        .block_on(shelf.run_io(|| Ok(std::thread::current().id())))
        .expect("runs");
    assert_ne!(test_thread, io_thread);
    let panicked: Result<(), _> = runtime.block_on(shelf.run_io(|| panic!("injected")));
    assert_eq!(panicked.expect_err("no answer").class(), ErrorClass::Bug);
    assert_eq!(runtime.block_on(shelf.run_io(|| Ok(5))).expect("runs"), 5);
}

#[test]
fn applying_and_queries_do_not_wait_behind_reads_of_bodies() {
    let (_gated, shelf, _store) = rig();
    let disk = Arc::new(Mutex::new(()));
    let busy_disk = disk.lock();
    for queue in [IoQueue::Bodies, IoQueue::General] {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_time().build();
        let call = async { tokio::time::timeout(Duration::from_secs(60), shelf.run_in(queue, || Ok(()))).await };
        runtime
            .expect("runtime")
            .block_on(call)
            .expect("a thread is free")
            .expect("runs");
        for _ in 0..shelf::limits::IO_THREADS {
            let disk = disk.clone();
            drop(shelf.run_in(queue, move || {
                drop(disk.lock());
                Ok(())
            }));
        }
    }
    let (sender, applied) = mpsc::channel();
    drop(shelf.run_in(IoQueue::Apply, move || Ok(sender.send(()))));
    applied.recv_timeout(Duration::from_secs(60)).expect("a thread is free");
    drop(busy_disk);
}

#[test]
fn background_jobs_run_serially_block_no_call_and_stop_on_close() {
    let (gated, shelf, _store) = rig();
    let (started_sender, started_receiver) = mpsc::channel();
    for number in 0..2 * shelf::limits::IO_THREADS {
        let (job_shelf, started_sender) = (shelf.clone(), started_sender.clone());
        let job = move || {
            started_sender.send(number).expect("the test waits");
            while job_shelf.yield_to_foreground().is_ok() {
                std::thread::sleep(Duration::from_millis(1));
            }
        };
        shelf.run_background(job).expect("taken");
    }
    assert_eq!(started_receiver.recv().expect("it begins"), 0);
    let runtime = tokio::runtime::Builder::new_current_thread().build().expect("runtime");
    assert_eq!(runtime.block_on(shelf.run_io(|| Ok(5))).expect("runs"), 5);
    drop(gated);
    assert!(shelf.close(Duration::from_secs(120)), "the work has ended");
    assert_eq!(
        started_receiver.try_iter().count(),
        0,
        "one at a time, and none after the end"
    );
    assert!(shelf.run_background(|| ()).is_err());
}

#[test]
fn closing_commits_what_is_queued_first() {
    let (gated, shelf, store) = rig();
    let (done, results) = callbacks();
    for index in 0..100 {
        store.append(vec![entry(index)], done("queued"));
    }
    drop(gated);
    assert!(
        shelf.close(Duration::from_secs(120)),
        "nobody holds the engine any more"
    );
    assert!((0..100).all(|_| results.recv().expect("told").1.is_ok()));
    store.append(vec![entry(100)], done("late"));
    assert_eq!(
        results.recv().expect("told").1.expect_err("closed").class(),
        ErrorClass::Closed
    );
}
