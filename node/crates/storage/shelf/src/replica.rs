//! One replica's durable data: its log, vote, applied state and blobs.
//!
//! Invariants
//! - Changes by `append`, `truncate_after`, `purge` and `save_vote` are visible to readers when the call returns, and durable
//!   when its callback reports success. They reach the disk in call order.
//! - The log has no gaps: all entries from the purge marker to the last entry exist, or reading returns an error.
//! - Applied state never precedes its log entries on disk: [`ReplicaStore::write_state`] waits for them to be written.
//! - Blocking calls are documented as such, and belong on the shelf's I/O threads ([`crate::Shelf::run_io`]).
//!
//! Must not know: what heads, markers, votes and state mean.

use std::ops::{ControlFlow, Range};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use bytes::Bytes;
use mail_model::{GroupId, LogIndex, ReplicaId};
use parking_lot::{Condvar, Mutex, MutexGuard};

use crate::committer::{Completion, Core, QueuedOp};
use crate::encode::Op;
use crate::engine::{Batch, Column};
use crate::error::{ErrorClass, ShelfError};
use crate::key::{Generation, Prefix};
use crate::limits::{BLOB_BYTES_MAX, HEAD_BYTES_MAX};
use crate::log_reader;
use crate::quarantine;
use crate::scrub::DamagedPiece;
use crate::shelf::Shelf;
use crate::state::StateView;
use crate::state_cache::{NotInMemory, StateCache};
use crate::tail::{Budget, LogEntry, Tail};

/// The ends of a log.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LogBounds {
    /// The last purged index, with the marker that replication supplied.
    pub purged: Option<(LogIndex, Bytes)>,
    /// The last entry's index and head; `None` when no entry is left.
    pub last: Option<(LogIndex, Bytes)>,
}

/// The mutable state of a running replica.
#[derive(Default)]
pub(crate) struct Inner {
    pub(crate) generation: Generation,
    pub(crate) tail: Tail,
    /// Number of the last operation queued.
    pub(crate) last_queued_op: u64,
    /// Number of the last operation written.
    pub(crate) last_written_op: u64,
    pub(crate) purged: Option<(LogIndex, Bytes)>,
    /// The last entry, unless all entries are purged or truncated.
    pub(crate) last: Option<LogIndex>,
    /// Counts purges, truncations and installs, so that a reader can detect that it raced with one of them.
    pub(crate) log_edits: u64,
    pub(crate) vote: Option<Bytes>,
    pub(crate) retired: bool,
    /// An install is being written, so the current generation is uncertain.
    pub(crate) is_switching: bool,
}

impl Inner {
    /// The index that must be appended next, if known.
    fn next_index(&self) -> Option<LogIndex> {
        let purged = self.purged.as_ref().map(|(upto, _)| *upto);
        self.last
            .max(purged)
            .and_then(|last| last.0.checked_add(1))
            .map(LogIndex)
    }

    /// First index that was not purged.
    pub(crate) fn first_index(&self) -> LogIndex {
        self.purged
            .as_ref()
            .map_or(LogIndex(0), |(upto, _)| LogIndex(upto.0.saturating_add(1)))
    }

    /// The part of `range` that exists.
    pub(crate) fn clamp(&self, range: &Range<LogIndex>) -> Range<LogIndex> {
        let Some(last) = self.last else {
            return LogIndex(0)..LogIndex(0);
        };
        range.start.max(self.first_index())..range.end.min(LogIndex(last.0.saturating_add(1)))
    }
}

/// The state that all handles of a replica share.
pub(crate) struct Replica {
    pub(crate) id: ReplicaId,
    pub(crate) group: GroupId,
    inner: Mutex<Inner>,
    changed: Condvar,
    pub(crate) cache: StateCache,
    /// Held while the applied state is changed.
    state_lock: Mutex<()>,
    /// Held while a blob is repaired.
    repair_lock: Mutex<()>,
    /// The tag of the snapshot being staged in this opening of the shelf. Locked during each step.
    pub(crate) staging_tag: Mutex<Option<Vec<u8>>>,
    /// A completely staged snapshot waits to be installed.
    pub(crate) is_installing: AtomicBool,
    /// Since staging began, a search for blobs of inactive replicas has found none.
    pub(crate) has_nothing_to_reuse: AtomicBool,
}

impl Replica {
    pub(crate) fn new(id: ReplicaId, group: GroupId, inner: Inner) -> Self {
        Self {
            id,
            group,
            inner: Mutex::new(inner),
            changed: Condvar::new(),
            cache: StateCache::default(),
            state_lock: Mutex::default(),
            repair_lock: Mutex::default(),
            staging_tag: Mutex::default(),
            is_installing: AtomicBool::default(),
            has_nothing_to_reuse: AtomicBool::default(),
        }
    }

    pub(crate) fn lock(&self) -> MutexGuard<'_, Inner> {
        self.inner.lock()
    }

    pub(crate) fn generation(&self) -> Generation {
        self.lock().generation
    }

    /// Records that operation `number` and all before it are written.
    pub(crate) fn mark_written(&self, number: u64) {
        let mut inner = self.lock();
        inner.last_written_op = inner.last_written_op.max(number);
        let written = inner.last_written_op;
        inner.tail.evict(written);
        self.changed.notify_all();
    }

    /// Records that an install is about to be written.
    pub(crate) fn mark_installing(&self) {
        self.lock().is_switching = true;
    }

    /// Records that the install is written.
    pub(crate) fn mark_installed(&self, generation: Generation) {
        let mut inner = self.lock();
        inner.generation = generation;
        inner.is_switching = false;
        inner.log_edits += 1;
        self.is_installing.store(false, Ordering::Release);
        self.changed.notify_all();
    }

    /// Whether `generation` is still current, so that data read under it is valid.
    fn is_current(&self, generation: Generation) -> bool {
        let inner = self.lock();
        inner.generation == generation && !inner.is_switching
    }

    /// Wakes waiting threads so that they see the shelf's failure.
    pub(crate) fn wake(&self) {
        // Hold the lock, so that no thread is between checking for the failure and waiting.
        let _inner = self.lock();
        self.changed.notify_all();
    }
}

/// Handle to one replica of a shelf. Cheap to clone; keeps the shelf running.
#[derive(Clone)]
pub struct ReplicaStore {
    pub(crate) shelf: Shelf,
    pub(crate) core: Arc<Core>,
    pub(crate) replica: Arc<Replica>,
}

impl ReplicaStore {
    /// This replica's id.
    #[must_use]
    pub fn id(&self) -> ReplicaId {
        self.replica.id
    }

    /// The group whose replica this is.
    #[must_use]
    pub fn group(&self) -> GroupId {
        self.replica.group
    }

    /// The shelf that holds this replica.
    #[must_use]
    pub fn shelf(&self) -> &Shelf {
        &self.shelf
    }

    /// Which opening of the shelf this handle belongs to.
    #[must_use]
    pub fn epoch(&self) -> u64 {
        self.core.label.epoch
    }

    /// Appends entries after the last one. Returns immediately, and the entries are then readable. `done` is called when they are
    /// durable, on the committer's thread (or inside [`crate::Shelf::pump`]).
    ///
    /// Back-pressure: the queue accepts up to [`crate::limits::QUEUE_BYTES_MAX`] per shelf, so proposers should check
    /// [`crate::Shelf::queued_bytes`] first. Above the limit, `done` gets an error of class `Stalled`.
    pub fn append(&self, entries: Vec<LogEntry>, done: Completion) {
        if entries.is_empty() {
            // There is nothing to write, but the callback must still come after those of earlier operations.
            return self.queue(Op::Append(entries), Some(done), |_, _| Ok(()));
        }
        let tail_entries = entries.clone();
        self.queue(Op::Append(entries), Some(done), move |inner, number| {
            let mut next = inner.next_index();
            for entry in &tail_entries {
                check_entry(entry, next)?;
                next = entry.index.0.checked_add(1).map(LogIndex);
            }
            inner.last = tail_entries.last().map(|entry| entry.index);
            tail_entries
                .into_iter()
                .for_each(|entry| inner.tail.push(entry, number));
            Ok(())
        });
    }

    /// Removes all entries after `after`, or the whole log for `None`. Never truncates below the purge marker.
    pub fn truncate_after(&self, after: Option<LogIndex>, done: Completion) {
        self.queue(Op::Truncate(after), Some(done), |inner, _| {
            if inner.purged.as_ref().is_some_and(|(upto, _)| after < Some(*upto)) {
                return Err("truncation below the purge marker".to_owned());
            }
            inner.log_edits += 1;
            inner.tail.truncate_after(after);
            let first = inner.first_index();
            inner.last = inner.last.min(after).filter(|last| *last >= first);
            Ok(())
        });
    }

    /// Removes all entries up to and including `upto`, and the blobs that they had freed. Stores `marker` to describe the last
    /// removed entry. `upto` may be past the last entry. Earlier purges are never undone.
    pub fn purge(&self, upto: LogIndex, marker: Bytes, done: Completion) {
        let stored_marker = marker.clone();
        self.queue(Op::Purge { upto, marker }, Some(done), move |inner, _| {
            if inner
                .purged
                .as_ref()
                .is_some_and(|(purged_upto, _)| *purged_upto > upto)
            {
                return Err(format!("purge up to {} below the purge marker", upto.0));
            }
            inner.log_edits += 1;
            inner.purged = Some((upto, stored_marker));
            inner.tail.purge(upto);
            inner.last = inner.last.filter(|last| *last > upto);
            Ok(())
        });
    }

    /// Whether there are blobs to be removed with a purge up to `upto`. Blocks on the disk.
    ///
    /// # Errors
    /// When the log cannot be read.
    pub fn has_freed_blobs(&self, upto: LogIndex) -> Result<bool, ShelfError> {
        let range = Prefix::new(self.replica.id, self.replica.generation()).freed_through(upto);
        let mut has_freed = false;
        self.core.engine()?.snapshot()?.scan(Column::Log, &range, &mut |_, _| {
            has_freed = true;
            ControlFlow::Break(())
        })?;
        Ok(has_freed)
    }

    /// Stores the vote. [`ReplicaStore::vote`] returns it immediately, but it is durable only once `done` reports success.
    pub fn save_vote(&self, vote: Bytes, done: Completion) {
        let stored_vote = vote.clone();
        self.queue(Op::Vote(vote), Some(done), move |inner, _| {
            inner.vote = Some(stored_vote);
            Ok(())
        });
    }

    /// The last vote given to [`ReplicaStore::save_vote`].
    #[must_use]
    pub fn vote(&self) -> Option<Bytes> {
        self.replica.lock().vote.clone()
    }

    /// Applies `change` to the in-memory state and queues `op`, both under the replica's lock.
    pub(crate) fn queue(
        &self,
        op: Op,
        done: Option<Completion>,
        change: impl FnOnce(&mut Inner, u64) -> Result<(), String>,
    ) {
        let refused = {
            let mut inner = self.replica.lock();
            let number = inner.last_queued_op + 1;
            let checked = if inner.retired {
                Err("the replica is retired".to_owned())
            } else {
                change(&mut inner, number)
            };
            match checked {
                Ok(()) => {
                    inner.last_queued_op = number;
                    let queued = QueuedOp {
                        replica: self.replica.clone(),
                        number,
                        op,
                        completion: done,
                    };
                    self.core.enqueue(queued).err()
                }
                Err(detail) => {
                    let detail = format!("replica {}: {detail}", self.replica.id.0);
                    let class = if inner.retired {
                        ErrorClass::Closed
                    } else {
                        ErrorClass::Bug
                    };
                    Some((done, ShelfError::new(&self.core.label, class, "queue write", detail)))
                }
            }
        };
        match refused {
            None => self.core.write_inline(),
            Some((done, error)) => {
                // The in-memory state is now ahead of the queue, or the caller broke the contract. Work must not continue.
                let error = if error.class() == ErrorClass::Stalled {
                    self.core.fail(error)
                } else {
                    error
                };
                if let Some(done) = done {
                    done(Err(error));
                }
            }
        }
    }

    /// The ends of the log. Blocks on the disk when the last entry is not in memory.
    ///
    /// # Errors
    /// When the last entry cannot be read.
    pub fn bounds(&self) -> Result<LogBounds, ShelfError> {
        loop {
            let (purged, last, log_edits) = {
                let inner = self.replica.lock();
                (inner.purged.clone(), inner.last, inner.log_edits)
            };
            let Some(last) = last else {
                return Ok(LogBounds { purged, last: None });
            };
            let range = last..LogIndex(last.0.saturating_add(1));
            if let Some(entry) = self.read_log(range, 0, false)?.pop() {
                return Ok(LogBounds {
                    purged,
                    last: Some((last, entry.head)),
                });
            }
            if self.replica.lock().log_edits == log_edits {
                let detail = format_args!("replica {}: entry {} is missing", self.replica.id.0, last.0);
                return Err(ShelfError::damage(&self.core.label, "read log", detail));
            }
        }
    }

    /// Reads entries from the start of `range`: as many as fit into `byte_limit` and at least one, unless the log ends. Empty
    /// only if the log has nothing in `range`. Blocks on the disk.
    ///
    /// A missing or unreadable blob is returned as `blob: None` with `blob_len: Some`, and must be fetched elsewhere. Blobs are
    /// returned as stored. The caller verifies them before forwarding them ([`crate::piece`]).
    ///
    /// # Errors
    /// When an entry that should be there is missing or damaged.
    pub fn read_log(
        &self,
        range: Range<LogIndex>,
        byte_limit: usize,
        with_blobs: bool,
    ) -> Result<Vec<LogEntry>, ShelfError> {
        log_reader::read(&self.core, &self.replica, &range, byte_limit, with_blobs)
            .map_err(|error| self.core.handle_read_error(error))
    }

    /// Like [`ReplicaStore::read_log`], but reads only from memory and never blocks. `None` if a disk read is needed, or the
    /// shelf has failed.
    #[must_use]
    pub fn try_read_tail(&self, range: Range<LogIndex>, byte_limit: usize, with_blobs: bool) -> Option<Vec<LogEntry>> {
        self.core.check().ok()?;
        let inner = self.replica.lock();
        let range = inner.clamp(&range);
        if range.is_empty() {
            return Some(Vec::new());
        }
        let in_memory = inner.tail.first().is_some_and(|first| first <= range.start);
        in_memory.then(|| {
            inner
                .tail
                .collect(range.start, range.end, &mut Budget::new(byte_limit), with_blobs)
        })
    }

    /// The stored bytes of the blob that the entry at `index` carried, also after that entry was purged. Blocks.
    ///
    /// # Errors
    /// If the blob cannot be read or fails its checksum.
    pub fn blob(&self, index: LogIndex) -> Result<Option<Bytes>, ShelfError> {
        Ok(self.blobs(&[index])?.pop().flatten())
    }

    /// Several blobs in one read, in the order of `indexes`. Blocks.
    ///
    /// # Errors
    /// If any blob cannot be read or fails its checksum.
    pub fn blobs(&self, indexes: &[LogIndex]) -> Result<Vec<Option<Bytes>>, ShelfError> {
        let engine = self.core.engine()?;
        loop {
            let (mut found, generation) = {
                let inner = self.wait_for_install()?;
                let found: Vec<_> = indexes
                    .iter()
                    .map(|index| inner.tail.get(*index)?.blob.clone())
                    .collect();
                (found, inner.generation)
            };
            let prefix = Prefix::new(self.replica.id, generation);
            let missing: Vec<_> = (0..found.len()).filter(|position| found[*position].is_none()).collect();
            let keys: Vec<_> = missing.iter().map(|position| prefix.blob(indexes[*position])).collect();
            for (position, value) in missing.into_iter().zip(engine.multi_get(Column::Blob, &keys)?) {
                found[position] = value;
            }
            // An install may have moved the blobs during the read.
            if self.replica.is_current(generation) {
                return Ok(found);
            }
        }
    }

    /// Repairs a missing or damaged blob with a verified record from another replica. Quarantines the existing bytes, if any.
    /// Blocks; durable on return.
    ///
    /// # Errors
    /// If the write fails, which fails the shelf.
    pub fn restore_blob(&self, index: LogIndex, record: Bytes) -> Result<(), ShelfError> {
        let key = Prefix::new(self.replica.id, self.replica.generation()).blob(index);
        // Several readers may have hit the same damage. Without the lock, a second reader would count the damage again and
        // quarantine the repaired bytes.
        let _guard = self.replica.repair_lock.lock();
        if self.has_blob(&key, &record)? {
            return Ok(());
        }
        // A blob that arrived marked as lost is not this disk's fault.
        let is_disks_fault = quarantine::quarantine_blob(&self.core, self.id(), index, &key)?;
        let mut batch = Batch::new();
        // The deletion also removes a reference to the damaged bytes in a pack.
        batch.delete(Column::Blob, key.clone());
        batch.put(Column::Blob, key, record);
        self.core.write_synced(&batch)?;
        if is_disks_fault {
            let replica = self.id();
            self.core.record_repair(DamagedPiece { replica, index });
        }
        Ok(())
    }

    /// Whether a reader gets exactly this record.
    fn has_blob(&self, key: &[u8], record: &Bytes) -> Result<bool, ShelfError> {
        let engine = self.core.engine()?;
        let is_same = |found: Result<Option<Bytes>, _>| found.is_ok_and(|found| found.as_ref() == Some(record));
        // Read unchecked first: a checked read of a damaged blob is slow, and counts as an incident.
        Ok(is_same(engine.get_unchecked(Column::Blob, key)) && is_same(engine.get(Column::Blob, key)))
    }

    /// Quarantines a damaged blob of which no better copy exists, because its replica may be abandoned later. Blocks.
    ///
    /// # Errors
    /// When the shelf is closed or has failed.
    pub fn quarantine_lost(&self, index: LogIndex) -> Result<(), ShelfError> {
        let key = Prefix::new(self.replica.id, self.replica.generation()).blob(index);
        quarantine::quarantine_blob(&self.core, self.id(), index, &key).map(drop)
    }

    /// The applied state as it is now. Blocks.
    ///
    /// # Errors
    /// When the shelf is closed or has failed.
    pub fn state_view(&self) -> Result<StateView, ShelfError> {
        let engine = self.core.engine()?;
        loop {
            let generation = self.wait_for_install()?.generation;
            let version = self.replica.cache.version();
            let snapshot = engine.snapshot()?;
            if !self.replica.is_current(generation) {
                continue;
            }
            let view = StateView::new(snapshot, Prefix::new(self.replica.id, generation));
            return Ok(match version {
                Some(version) if self.replica.cache.version() == Some(version) => {
                    view.with_cache(self.replica.clone(), version)
                }
                _ => view,
            });
        }
    }

    /// A view of the cached part of the current applied state, if available. Reading any other row fails with
    /// [`ErrorClass::NotInMemory`]. Never waits for the disk, so it is safe to call anywhere.
    #[must_use]
    pub fn memory_view(&self) -> Option<StateView> {
        self.core.check().ok()?;
        let version = self.replica.cache.version()?;
        let empty_snapshot = Arc::new(NotInMemory(self.core.label.clone()));
        let view = StateView::new(empty_snapshot, Prefix::new(self.replica.id, self.replica.generation()));
        Some(view.with_cache(self.replica.clone(), version))
    }

    /// Waits until the entry at `index` is written, though maybe not synced. Blocks.
    ///
    /// # Errors
    /// If the shelf fails first.
    pub fn wait_written(&self, index: LogIndex) -> Result<(), ShelfError> {
        let mut inner = self.replica.lock();
        loop {
            self.core.check()?;
            // An entry that is not in the tail is written, truncated or purged. For a purged one, wait for the queued operations.
            let op = inner.tail.op_of(index).unwrap_or_else(|| {
                if inner.first_index() > index {
                    inner.last_queued_op
                } else {
                    0
                }
            });
            if inner.last_written_op >= op {
                return Ok(());
            }
            self.replica.changed.wait(&mut inner);
        }
    }

    /// Waits while an install is being written.
    fn wait_for_install(&self) -> Result<MutexGuard<'_, Inner>, ShelfError> {
        let mut inner = self.replica.lock();
        while inner.is_switching {
            self.core.check()?;
            self.replica.changed.wait(&mut inner);
        }
        Ok(inner)
    }

    /// Locks the applied state. Hold the lock from taking the view that a change is based on until the change is written: a
    /// stopped state machine may still be writing when the next one starts. Blocks.
    #[must_use]
    pub fn lock_state(&self) -> StateGuard<'_> {
        StateGuard {
            _guard: self.replica.state_lock.lock(),
        }
    }

    /// Waits until everything queued so far is written. Blocks.
    pub(crate) fn wait_drained(&self) -> Result<(), ShelfError> {
        let mut inner = self.replica.lock();
        let queued = inner.last_queued_op;
        while inner.last_written_op < queued {
            self.core.check()?;
            self.replica.changed.wait(&mut inner);
        }
        Ok(())
    }

    /// Writes applied state (from [`crate::StateTxn::finish`]) once the entry at `after`, the last entry that the state reflects,
    /// is written. Does not sync, since the log provides durability. Blocks.
    ///
    /// # Errors
    /// If the write fails, which fails the shelf.
    pub fn write_state(&self, after: LogIndex, batch: &Batch) -> Result<(), ShelfError> {
        self.wait_written(after)?;
        let engine = self.core.engine()?;
        self.replica.cache.begin();
        engine.write(batch).map_err(|error| self.core.fail(error))?;
        self.replica.cache.publish(batch);
        Ok(())
    }
}

/// A lock guard that permits changing the applied state of a replica.
pub struct StateGuard<'s> {
    _guard: MutexGuard<'s, ()>,
}

fn check_entry(entry: &LogEntry, next: Option<LogIndex>) -> Result<(), String> {
    if next.is_some_and(|next| next != entry.index) {
        return Err(format!("entry {} does not follow the last one", entry.index.0));
    }
    let blob_bytes = entry.blob.as_ref().map_or(0, Bytes::len);
    if entry.head.len() > HEAD_BYTES_MAX || blob_bytes > BLOB_BYTES_MAX {
        return Err(format!("entry {} is too large", entry.index.0));
    }
    Ok(())
}
