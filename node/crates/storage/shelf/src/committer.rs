//! The only writer of a shelf's logs and votes. It takes the queued operations, writes them as one batch, syncs once, then
//! completes the callbacks (DESIGN D4).
//!
//! Invariants
//! - A callback gets `Ok` only after a sync that began after its operation had been written.
//! - Callbacks of one replica run in the order of its operations.
//! - The first write or sync error fails the shelf until it is reopened: every pending and every later callback gets that error.
//!   A retry would prove nothing, since the kernel marks the pages of a failed fsync as clean.
//! - No callback runs while a lock is held.
//!
//! In a simulation there is no thread: queued work is written at once, and [`Core::pump`] syncs.
//!
//! [`Core::replicas`] is locked only briefly, and never across a call into the engine. Failing the shelf needs that lock, and
//! must not wait for a hung disk.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, OnceLock, Weak};
use std::time::{Duration, Instant};

use mail_model::ReplicaId;
use parking_lot::{Condvar, Mutex, MutexGuard, RwLock};

use crate::bulk::BulkCoordinator;
use crate::encode::{self, Op};
use crate::engine::{Batch, Column, Engine};
use crate::error::{ErrorClass, ShelfError, ShelfLabel};
use crate::incident::{Incidents, Reread};
use crate::key;
use crate::level::OpenLevel;
use crate::limits::{COMMIT_BYTES_MAX, QUEUE_BYTES_MAX, RELEASE_POLL_INTERVAL};
use crate::packs::{PackEngine, Packs};
use crate::queue::{Queue, QueueItem};
use crate::record;
use crate::replica::Replica;
use crate::reread::RereadEngine;
use crate::scrub::DamagedPiece;
use crate::watch::{CallTracker, WatchedEngine};

/// A callback that is called once with the result of making an operation durable. Runs on the committer's thread, so it must only
/// forward the result.
pub type Completion = Box<dyn FnOnce(Result<(), ShelfError>) + Send>;

/// An operation in the queue.
pub(crate) struct QueuedOp {
    pub(crate) replica: Arc<Replica>,
    /// The operation's sequence number within its replica.
    pub(crate) number: u64,
    pub(crate) op: Op,
    /// `None` when no caller waits for the operation to be durable.
    pub(crate) completion: Option<Completion>,
}

/// A batch that is written and not yet synced.
struct WrittenBatch {
    completions: Vec<Completion>,
    sequence: u64,
    bytes: usize,
}

/// The metrics of every sync. They are looked up once, at the first sync.
struct SyncMetrics {
    count: metrics::Counter,
    seconds: metrics::Histogram,
    batch_bytes: metrics::Histogram,
}

#[derive(Default)]
struct Inbox {
    queue: Queue<QueuedOp>,
    closing: bool,
    thread_ended: bool,
}

/// Two ways to one engine. Both watch their calls, and retry failed reads.
struct Engines {
    /// Its blob column includes the pieces in packs.
    with_packs: Arc<dyn Engine>,
    database: Arc<dyn Engine>,
}

/// Where an open shelf has its files.
pub(crate) struct ShelfDirs {
    pub(crate) own: PathBuf,
    /// Has the database, if that is on a second disk.
    pub(crate) fast: Option<PathBuf>,
}

impl ShelfDirs {
    /// The directory that has the database.
    pub(crate) fn database_dir(&self) -> &PathBuf {
        self.fast.as_ref().unwrap_or(&self.own)
    }
}

/// The state that all handles of an open shelf share.
pub(crate) struct Core {
    pub(crate) label: ShelfLabel,
    /// Removed when the shelf closes, so that the database can be dropped while handles still exist.
    engines: RwLock<Option<Engines>>,
    /// `None` for a shelf without a directory.
    packs: Option<Arc<Packs>>,
    inbox: Mutex<Inbox>,
    changed: Condvar,
    failure: OnceLock<ShelfError>,
    /// Wakes async callers when the shelf fails.
    pub(crate) failed: tokio::sync::watch::Sender<bool>,
    pub(crate) replicas: Mutex<BTreeMap<ReplicaId, Arc<Replica>>>,
    /// Held while a replica is created, opened or retired, across calls into the engine.
    pub(crate) replica_lifecycle_lock: Mutex<()>,
    pub(crate) incidents: Incidents,
    pub(crate) bulk_transfers: BulkCoordinator,
    /// A shelf in memory has none.
    pub(crate) dirs: Option<ShelfDirs>,
    pub(crate) level: OpenLevel,
    /// Number of the last batch written.
    sequence: AtomicU64,
    /// Held while a numbered batch is written, so that numbers reach the log in their order.
    numbering_lock: Mutex<()>,
    /// Number of the last batch that is durable: the high-water mark (DESIGN D10).
    pub(crate) acknowledged: Arc<AtomicU64>,
    pub(crate) call_tracker: Arc<CallTracker>,
    /// Alive while anything, such as a view, holds the engine.
    weak_engine: Weak<dyn Engine>,
    /// Batches that wait for [`Core::pump`]; `None` when a thread commits.
    simulated_batches: Option<Mutex<Vec<WrittenBatch>>>,
    sync_metrics: OnceLock<SyncMetrics>,
}

impl Core {
    /// Creates the core for `engine`, whose last batch had the number `sequence`.
    pub(crate) fn new(
        label: ShelfLabel,
        engine: Arc<dyn Engine>,
        dirs: Option<ShelfDirs>,
        sequence: u64,
        simulated: bool,
    ) -> Arc<Self> {
        let watch = CallTracker::new();
        let weak_engine = Arc::downgrade(&engine);
        let level = OpenLevel::new(engine.level_at_open());
        let packs = dirs
            .as_ref()
            .map(|dirs| Packs::new(&label, &dirs.own, engine.level_at_open().level));
        Arc::new_cyclic(|core| {
            let wrap = |engine: Arc<dyn Engine>| -> Arc<dyn Engine> {
                let core = core.clone();
                Arc::new(WatchedEngine {
                    engine: Arc::new(RereadEngine { engine, core }),
                    tracker: watch.clone(),
                })
            };
            let database = wrap(engine.clone());
            let with_packs = match packs.clone() {
                Some(packs) => wrap(Arc::new(PackEngine { engine, packs })),
                None => database.clone(),
            };
            Self {
                label,
                engines: RwLock::new(Some(Engines { with_packs, database })),
                packs,
                inbox: Mutex::default(),
                changed: Condvar::new(),
                failure: OnceLock::new(),
                failed: tokio::sync::watch::Sender::new(false),
                replicas: Mutex::default(),
                replica_lifecycle_lock: Mutex::default(),
                incidents: Incidents::default(),
                bulk_transfers: BulkCoordinator::default(),
                dirs,
                level,
                sequence: AtomicU64::new(sequence),
                numbering_lock: Mutex::default(),
                acknowledged: Arc::new(AtomicU64::new(sequence)),
                call_tracker: watch,
                weak_engine,
                simulated_batches: simulated.then(Mutex::default),
                sync_metrics: OnceLock::new(),
            }
        })
    }

    /// The engine, while the shelf is open and has not failed.
    pub(crate) fn engine(&self) -> Result<Arc<dyn Engine>, ShelfError> {
        self.check()?;
        let engine = self.engines.read().as_ref().map(|engines| engines.with_packs.clone());
        engine.ok_or_else(|| self.closed_error("use"))
    }

    /// Like [`Core::engine`], but blobs and references are separate columns. Only `packs` may write through it.
    pub(crate) fn database(&self) -> Result<Arc<dyn Engine>, ShelfError> {
        self.check()?;
        let engine = self.engines.read().as_ref().map(|engines| engines.database.clone());
        engine.ok_or_else(|| self.closed_error("use"))
    }

    /// The packs, if the shelf may have any.
    pub(crate) fn packs(&self) -> Option<&Packs> {
        self.packs.as_deref().filter(|packs| packs.is_enabled())
    }

    /// Removes the engine. Every later call reports that the shelf is closed.
    pub(crate) fn take_engine(&self) -> Option<Arc<dyn Engine>> {
        self.engines.write().take().map(|engines| engines.with_packs)
    }

    /// Whether all references to the engine have been dropped.
    pub(crate) fn is_released(&self) -> bool {
        self.weak_engine.strong_count() == 0
    }

    /// Waits until the engine is released or `deadline` passes. Returns whether it was released.
    pub(crate) fn wait_released(&self, deadline: Instant) -> bool {
        while !self.is_released() && Instant::now() < deadline {
            std::thread::sleep(RELEASE_POLL_INTERVAL);
        }
        self.is_released()
    }

    /// Returns the error that failed the shelf, if any.
    pub(crate) fn check(&self) -> Result<(), ShelfError> {
        self.failure.get().map_or(Ok(()), |error| Err(error.clone()))
    }

    /// Like [`Core::check`], but also fails once the shelf is closing.
    pub(crate) fn check_open(&self) -> Result<(), ShelfError> {
        self.check()?;
        if self.inbox().closing {
            return Err(self.closed_error("continue operation"));
        }
        Ok(())
    }

    pub(crate) fn closed_error(&self, operation: &'static str) -> ShelfError {
        ShelfError::new(&self.label, ErrorClass::Closed, operation, "the shelf is closed")
    }

    /// Number of the last batch written.
    pub(crate) fn sequence(&self) -> u64 {
        self.sequence.load(Ordering::Acquire)
    }

    pub(crate) fn queued_bytes(&self) -> usize {
        self.inbox().queue.bytes()
    }

    fn inbox(&self) -> MutexGuard<'_, Inbox> {
        self.inbox.lock()
    }

    /// Queues an operation. The caller holds the replica's lock, which determines the order of operations. On failure the
    /// callback is therefore returned, and the caller runs it after unlocking.
    pub(crate) fn enqueue(&self, queued: QueuedOp) -> Result<(), (Option<Completion>, ShelfError)> {
        let mut inbox = self.inbox();
        // `fail` sets the failure before it drains the queue. Anything queued after that would never be completed.
        if let Err(error) = self.check() {
            return Err((queued.completion, error));
        }
        if inbox.closing {
            return Err((queued.completion, self.closed_error("queue write")));
        }
        if inbox.queue.bytes() > QUEUE_BYTES_MAX {
            let error = ShelfError::new(
                &self.label,
                ErrorClass::Stalled,
                "queue write",
                "the write queue is full",
            );
            return Err((queued.completion, error));
        }
        let item = QueueItem {
            bytes: queued.op.bytes(),
            is_urgent: queued.op.is_vote(),
            op: queued,
        };
        inbox.queue.push(item.op.replica.id, item);
        self.changed.notify_all();
        Ok(())
    }

    /// Writes and syncs a batch, bypassing the queue. The batch gets a number, so that the high-water marks reveal if it is lost.
    /// Blocks.
    pub(crate) fn write_synced(&self, batch: &Batch) -> Result<(), ShelfError> {
        let engine = self.engine()?;
        let written = self.write_next(engine.as_ref(), batch.clone());
        let sequence = self.sequence();
        written.and_then(|_| engine.sync()).map_err(|error| self.fail(error))?;
        self.acknowledged.fetch_max(sequence, Ordering::AcqRel);
        Ok(())
    }

    /// Makes all written data durable, bypassing the queue. Blocks.
    pub(crate) fn sync(&self) -> Result<(), ShelfError> {
        self.engine()?.sync().map_err(|error| self.fail(error))
    }

    /// In a simulation, writes the queued operations. Otherwise does nothing, because the committer's thread writes them.
    pub(crate) fn write_inline(&self) {
        let Some(pending) = &self.simulated_batches else { return };
        while let Some(written) = self.write_from_queue() {
            pending.lock().push(written);
        }
    }

    /// In a simulation, syncs the written batches and completes their callbacks. Returns whether any callback was waiting.
    pub(crate) fn pump(&self) -> bool {
        let Some(pending) = &self.simulated_batches else {
            return false;
        };
        let written = std::mem::take(&mut *pending.lock());
        if written.iter().all(|batch| batch.completions.is_empty()) {
            return false;
        }
        let sequence = written.last().map_or(0, |last| last.sequence);
        let bytes = written.iter().map(|batch| batch.bytes).sum();
        let done = written.into_iter().flat_map(|batch| batch.completions).collect();
        self.sync_and_complete(WrittenBatch {
            completions: done,
            sequence,
            bytes,
        });
        true
    }

    /// The main loop of the committer's thread.
    pub(crate) fn run(&self) {
        while self.wait_for_work() {
            if let Some(written) = self.write_from_queue() {
                self.sync_and_complete(written);
            }
        }
        self.inbox().thread_ended = true;
        self.changed.notify_all();
    }

    /// Waits until there is something to write. Returns `false` once the shelf has failed, or is closing and drained.
    fn wait_for_work(&self) -> bool {
        let mut inbox = self.inbox();
        loop {
            if self.failure.get().is_some() {
                return false;
            }
            if !inbox.queue.is_empty() {
                return true;
            }
            if inbox.closing {
                return false;
            }
            self.changed.wait(&mut inbox);
        }
    }

    /// Takes one batch from the queue and writes it. `None` if the queue was empty, or the write failed the shelf.
    fn write_from_queue(&self) -> Option<WrittenBatch> {
        let mut queued = self.inbox().queue.take(COMMIT_BYTES_MAX);
        if queued.is_empty() {
            return None;
        }
        let outcome = self.write_batches(&queued);
        let done = queued
            .iter_mut()
            .filter_map(|queued_op| queued_op.completion.take())
            .collect();
        match outcome {
            Ok(bytes) => {
                queued
                    .iter()
                    .for_each(|queued_op| queued_op.replica.mark_written(queued_op.number));
                Some(WrittenBatch {
                    completions: done,
                    sequence: self.sequence(),
                    bytes,
                })
            }
            Err(error) => {
                let error = self.fail(error);
                complete(done, &Err(error));
                None
            }
        }
    }

    /// Writes operations as one batch. An install gets its own batch, since it reads earlier writes and changes the meaning of
    /// later ones.
    fn write_batches(&self, queued: &[QueuedOp]) -> Result<usize, ShelfError> {
        let engine = self.engine()?;
        let mut batch = Batch::new();
        let mut bytes = 0;
        for queued_op in queued {
            let Op::Install { generation, .. } = queued_op.op else {
                encode::encode(self, &queued_op.replica, &queued_op.op, &mut batch)?;
                continue;
            };
            bytes += self.write_numbered(engine.as_ref(), std::mem::take(&mut batch))?;
            encode::encode(self, &queued_op.replica, &queued_op.op, &mut batch)?;
            queued_op.replica.mark_installing();
            bytes += self.write_numbered(engine.as_ref(), std::mem::take(&mut batch))?;
            queued_op.replica.mark_installed(generation);
        }
        Ok(bytes + self.write_numbered(engine.as_ref(), batch)?)
    }

    /// Writes one batch, and includes the next batch number in it (DESIGN D10).
    fn write_numbered(&self, engine: &dyn Engine, batch: Batch) -> Result<usize, ShelfError> {
        if batch.is_empty() {
            Ok(0)
        } else {
            self.write_next(engine, batch)
        }
    }

    fn write_next(&self, engine: &dyn Engine, mut batch: Batch) -> Result<usize, ShelfError> {
        let _guard = self.numbering_lock.lock();
        let sequence = self.sequence() + 1;
        let key = key::sequence();
        let sealed = record::seal(&key, &sequence.to_be_bytes());
        batch.put(Column::Shelf, key, sealed);
        engine.write(&batch)?;
        self.sequence.store(sequence, Ordering::Release);
        Ok(batch.approximate_bytes())
    }

    /// Syncs a written batch if any callback waits for it, and completes the callbacks.
    fn sync_and_complete(&self, written: WrittenBatch) {
        if written.completions.is_empty() {
            return;
        }
        let started = Instant::now();
        match self.engine().and_then(|engine| engine.sync()) {
            Ok(()) => {
                self.acknowledged.fetch_max(written.sequence, Ordering::AcqRel);
                self.record_sync_metrics(started.elapsed(), written.bytes);
                complete(written.completions, &Ok(()));
            }
            Err(error) => {
                let error = self.fail(error);
                complete(written.completions, &Err(error));
            }
        }
    }

    fn record_sync_metrics(&self, sync_duration: Duration, bytes: usize) {
        let handles = self.sync_metrics.get_or_init(|| {
            let shelf = self.label.name.to_string();
            SyncMetrics {
                count: metrics::counter!("shelf_syncs_total", "shelf" => shelf.clone()),
                seconds: metrics::histogram!("shelf_sync_seconds", "shelf" => shelf.clone()),
                batch_bytes: metrics::histogram!("shelf_batch_bytes", "shelf" => shelf),
            }
        });
        handles.count.increment(1);
        handles.seconds.record(sync_duration.as_secs_f64());
        #[expect(clippy::cast_precision_loss, reason = "a size in a histogram")]
        handles.batch_bytes.record(bytes as f64);
    }

    /// Fails the shelf with `error`, unless it has already failed. Returns the first error.
    pub(crate) fn fail(&self, error: ShelfError) -> ShelfError {
        if self.failure.set(error.clone()).is_ok() {
            tracing::error!(shelf = %self.label.name, class = error.class().as_str(), %error, "the shelf failed and is out of service");
            let class = error.class().as_str();
            metrics::counter!("shelf_failures_total", "shelf" => self.label.name.to_string(), "class" => class)
                .increment(1);
        }
        let error = self.failure.get().cloned().unwrap_or(error);
        let mut waiting = self.inbox().queue.take(usize::MAX);
        self.changed.notify_all();
        let done = waiting
            .iter_mut()
            .filter_map(|queued_op| queued_op.completion.take())
            .collect();
        complete(done, &Err(error.clone()));
        self.drop_unsynced(&error);
        let replicas: Vec<_> = self.replicas.lock().values().cloned().collect();
        replicas.iter().for_each(|replica| replica.wake());
        self.failed.send_replace(true);
        error
    }

    /// Handles a failed read of required data: damage or a broken connection to the disk fails the shelf. Returns the error to
    /// report.
    pub(crate) fn handle_read_error(&self, error: ShelfError) -> ShelfError {
        match error.class() {
            ErrorClass::Medium | ErrorClass::Link => self.fail(error),
            _ => error,
        }
    }

    /// Sleeps before a read is retried. Does nothing in a simulation, whose clock would not advance.
    pub(crate) fn pause(&self, pause: Duration) {
        if self.simulated_batches.is_none() {
            std::thread::sleep(pause);
        }
    }

    /// Records that a read failed and was retried.
    pub(crate) fn record_incident(&self, column: Column, error: ShelfError, outcome: Reread) {
        let shelf = self.label.name.to_string();
        tracing::warn!(%shelf, column = column.name(), %error, ?outcome, "a read of the shelf failed and was retried");
        let outcome_label = match outcome {
            Reread::RightAt(_) => "right later",
            Reread::WrongEachTime => "wrong each time",
        };
        metrics::counter!("shelf_misreads_total", "shelf" => shelf, "outcome" => outcome_label).increment(1);
        self.incidents.record(column, error, outcome);
    }

    /// Records that a damaged piece was replaced.
    pub(crate) fn record_repair(&self, piece: DamagedPiece) {
        metrics::counter!("shelf_mended_pieces_total", "shelf" => self.label.name.to_string()).increment(1);
        self.incidents.record_repair(piece);
    }

    /// In a simulation: fails the callbacks of batches that will never be synced.
    fn drop_unsynced(&self, error: &ShelfError) {
        if let Some(pending) = &self.simulated_batches {
            let written = std::mem::take(&mut *pending.lock());
            complete(
                written.into_iter().flat_map(|batch| batch.completions).collect(),
                &Err(error.clone()),
            );
        }
    }

    /// Stops accepting operations. Queued ones are still committed.
    pub(crate) fn close(&self) {
        self.inbox().closing = true;
        self.changed.notify_all();
    }

    /// Whether the committer's thread has ended by `deadline`.
    pub(crate) fn wait_ended(&self, deadline: Instant) -> bool {
        if self.simulated_batches.is_some() {
            return true;
        }
        let mut inbox = self.inbox();
        while !inbox.thread_ended {
            if self.changed.wait_until(&mut inbox, deadline).timed_out() {
                return inbox.thread_ended;
            }
        }
        true
    }
}

fn complete(completions: Vec<Completion>, result: &Result<(), ShelfError>) {
    for completion in completions {
        completion(result.clone());
    }
}
