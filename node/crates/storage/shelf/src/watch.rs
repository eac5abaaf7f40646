//! Start times of engine calls in flight, so that a watchdog in a higher layer can distinguish a slow shelf from a hung shelf
//! (DESIGN D11).
//!
//! Invariants
//! - Every call to the wrapped engine goes through this module; a call that never returns stays visible forever.
//! - Time spent in a scan's visitor is not attributed to the disk.
//! - The timer measures a few reads at most. A call that reads many keys or bodies restarts it as it proceeds.

use std::collections::BTreeMap;
use std::ops::ControlFlow;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::{Duration, Instant};

use bytes::Bytes;
use mail_model::LevelMark;
use parking_lot::Mutex;

use crate::engine::{Batch, Column, Engine, EngineSnapshot, KeyRange, RowVisitor};
use crate::error::ShelfError;
use crate::limits::{KEYS_PER_READ_MAX, ROWS_PER_TIMER_RESET};
use crate::space::BlobUsage;

/// A call that has not returned.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct InFlight {
    /// The name of the operation.
    pub operation: &'static str,
    /// How long the call has been running.
    pub age: Duration,
}

#[derive(Default)]
struct Slots {
    last_id: u64,
    running: BTreeMap<u64, (&'static str, Arc<AtomicU64>)>,
}

/// The calls in flight of one shelf.
pub(crate) struct CallTracker {
    base: Instant,
    slots: Mutex<Slots>,
    has_synced: AtomicBool,
}

impl CallTracker {
    pub(crate) fn new() -> Arc<Self> {
        Arc::new(Self {
            base: Instant::now(),
            slots: Mutex::default(),
            has_synced: AtomicBool::new(false),
        })
    }

    pub(crate) fn oldest(&self) -> Option<InFlight> {
        let now = self.now();
        let slots = self.slots.lock();
        let ages = slots.running.values().map(|(operation, start)| {
            let age = now.saturating_sub(start.load(Ordering::Relaxed));
            InFlight {
                operation,
                age: Duration::from_nanos(age),
            }
        });
        ages.max_by_key(|call| call.age)
    }

    /// Whether the log was synced since the last call.
    pub(crate) fn take_has_synced(&self) -> bool {
        self.has_synced.swap(false, Ordering::Relaxed)
    }

    /// Watches disk I/O that does not go through the engine.
    pub(crate) fn watch<T>(&self, operation: &'static str, call: impl FnOnce() -> T) -> T {
        let _call = self.enter(operation);
        call()
    }

    fn now(&self) -> u64 {
        u64::try_from(self.base.elapsed().as_nanos()).unwrap_or(u64::MAX)
    }

    fn enter(&self, operation: &'static str) -> Call<'_> {
        let start = Arc::new(AtomicU64::new(self.now()));
        let mut slots = self.slots.lock();
        slots.last_id += 1;
        let id = slots.last_id;
        slots.running.insert(id, (operation, start.clone()));
        Call {
            tracker: self,
            id,
            start,
        }
    }
}

/// Removes the call from the list when dropped.
struct Call<'w> {
    tracker: &'w CallTracker,
    id: u64,
    start: Arc<AtomicU64>,
}

impl Call<'_> {
    fn reset_start_time(&self) {
        self.start.store(self.tracker.now(), Ordering::Relaxed);
    }

    /// Wraps a scan's visitor, so that the start time is reset periodically. Each body may cost a seek of its own.
    fn timed_visitor(&self, column: Column, visit: &mut RowVisitor<'_>) -> impl FnMut(&[u8], &[u8]) -> ControlFlow<()> {
        let mut rows = 0_u32;
        move |key, value| {
            let flow = visit(key, value);
            rows = rows.wrapping_add(1);
            if column == Column::Blob || rows.is_multiple_of(ROWS_PER_TIMER_RESET) {
                self.reset_start_time();
            }
            flow
        }
    }

    /// Reads `keys` a few at a time, and resets the start time in between.
    fn read_many(&self, keys: &[Vec<u8>], read: impl Fn(&[Vec<u8>]) -> Values) -> Values {
        if keys.len() <= KEYS_PER_READ_MAX {
            return read(keys);
        }
        let mut values = Vec::with_capacity(keys.len());
        for chunk in keys.chunks(KEYS_PER_READ_MAX) {
            values.extend(read(chunk)?);
            self.reset_start_time();
        }
        Ok(values)
    }
}

type Values = Result<Vec<Option<Bytes>>, ShelfError>;

impl Drop for Call<'_> {
    fn drop(&mut self) {
        self.tracker.slots.lock().running.remove(&self.id);
    }
}

/// An engine whose calls are listed while they run.
pub(crate) struct WatchedEngine {
    pub(crate) engine: Arc<dyn Engine>,
    pub(crate) tracker: Arc<CallTracker>,
}

impl Engine for WatchedEngine {
    fn write(&self, batch: &Batch) -> Result<(), ShelfError> {
        let _call = self.tracker.enter("write batch");
        self.engine.write(batch)
    }

    fn sync(&self) -> Result<(), ShelfError> {
        let _call = self.tracker.enter("sync log");
        self.tracker.has_synced.store(true, Ordering::Relaxed);
        self.engine.sync()
    }

    fn write_unlogged(&self, blobs: &Batch) -> Result<(), ShelfError> {
        let _call = self.tracker.enter("write blobs");
        self.engine.write_unlogged(blobs)
    }

    /// Not watched: a healthy disk may take seconds to flush, and no client waits for the flush.
    fn flush_blobs(&self) -> Result<(), ShelfError> {
        self.engine.flush_blobs()
    }

    fn get(&self, column: Column, key: &[u8]) -> Result<Option<Bytes>, ShelfError> {
        let _call = self.tracker.enter("read");
        self.engine.get(column, key)
    }

    fn get_unchecked(&self, column: Column, key: &[u8]) -> Result<Option<Bytes>, ShelfError> {
        let _call = self.tracker.enter("read unchecked");
        self.engine.get_unchecked(column, key)
    }

    fn multi_get(&self, column: Column, keys: &[Vec<u8>]) -> Result<Vec<Option<Bytes>>, ShelfError> {
        let call = self.tracker.enter("read many");
        call.read_many(keys, |keys| self.engine.multi_get(column, keys))
    }

    fn snapshot(&self) -> Result<Arc<dyn EngineSnapshot>, ShelfError> {
        let _call = self.tracker.enter("take snapshot");
        let snapshot = self.engine.snapshot()?;
        let (engine, watch) = (self.engine.clone(), self.tracker.clone());
        Ok(Arc::new(WatchedSnapshot {
            snapshot,
            tracker: watch,
            _engine: engine,
        }))
    }

    fn level_at_open(&self) -> LevelMark {
        self.engine.level_at_open()
    }

    fn write_level(&self, mark: &LevelMark) -> Result<(), ShelfError> {
        let _call = self.tracker.enter("write level");
        self.engine.write_level(mark)
    }

    fn write_buffer_bytes(&self) -> u64 {
        self.engine.write_buffer_bytes()
    }

    fn scan_uncached(&self, column: Column, range: &KeyRange, visit: &mut RowVisitor<'_>) -> Result<(), ShelfError> {
        let call = self.tracker.enter("scan");
        self.engine
            .scan_uncached(column, range, &mut call.timed_visitor(column, visit))
    }

    /// Not watched, like the following methods: its duration grows with the shelf, and no client waits for it.
    fn drop_page_cache(&self, file: Option<&str>, timeout: Duration) {
        self.engine.drop_page_cache(file, timeout);
    }

    fn reclaim(&self) -> Result<bool, ShelfError> {
        self.engine.reclaim()
    }

    fn blob_usage(&self) -> Result<Option<BlobUsage>, ShelfError> {
        self.engine.blob_usage()
    }

    fn reclaim_range(&self, deleted: &KeyRange) {
        self.engine.reclaim_range(deleted);
    }

    #[cfg(feature = "rocksdb")]
    fn blob_files(&self) -> Option<&crate::blob_files::BlobFiles> {
        self.engine.blob_files()
    }

    #[cfg(feature = "rocksdb")]
    fn rewriter(&self) -> Option<&crate::rocks_rewrite::Rewriter> {
        self.engine.rewriter()
    }
}

struct WatchedSnapshot {
    snapshot: Arc<dyn EngineSnapshot>,
    tracker: Arc<CallTracker>,
    /// Keeps the engine counted as in use. Dropped after the snapshot.
    _engine: Arc<dyn Engine>,
}

impl EngineSnapshot for WatchedSnapshot {
    fn get(&self, column: Column, key: &[u8]) -> Result<Option<Bytes>, ShelfError> {
        let _call = self.tracker.enter("read");
        self.snapshot.get(column, key)
    }

    fn multi_get(&self, column: Column, keys: &[Vec<u8>]) -> Result<Vec<Option<Bytes>>, ShelfError> {
        let call = self.tracker.enter("read many");
        call.read_many(keys, |keys| self.snapshot.multi_get(column, keys))
    }

    fn scan(&self, column: Column, range: &KeyRange, visit: &mut RowVisitor<'_>) -> Result<(), ShelfError> {
        let call = self.tracker.enter("scan");
        self.snapshot
            .scan(column, range, &mut call.timed_visitor(column, visit))
    }

    fn scan_reverse(&self, column: Column, range: &KeyRange, visit: &mut RowVisitor<'_>) -> Result<(), ShelfError> {
        let call = self.tracker.enter("scan");
        self.snapshot
            .scan_reverse(column, range, &mut call.timed_visitor(column, visit))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_oldest_call_is_the_one_reported_until_it_returns() {
        let watch = CallTracker::new();
        assert_eq!(watch.oldest(), None);
        let sync = watch.enter("sync log");
        let read = watch.enter("read");
        read.reset_start_time();
        assert_eq!(watch.oldest().map(|call| call.operation), Some("sync log"));
        drop(sync);
        assert_eq!(watch.oldest().map(|call| call.operation), Some("read"));
        drop(read);
        assert_eq!(watch.oldest(), None);
    }

    /// The start time that a test gives a call, to see whether it is reset.
    const MARK: u64 = u64::MAX;

    #[test]
    fn reading_many_keys_restarts_the_timer_after_every_few() {
        let tracker = CallTracker::new();
        let call = tracker.enter("read many");
        let keys = Vec::from_iter((0..64_u8).map(|key| vec![key]));
        let values = call.read_many(&keys, |keys| {
            assert!(keys.len() <= KEYS_PER_READ_MAX);
            assert_ne!(call.start.swap(MARK, Ordering::Relaxed), MARK);
            Ok(keys.iter().map(|key| Some(key.clone().into())).collect())
        });
        assert_eq!(Vec::from_iter(values.unwrap().into_iter().flatten()), keys);
    }

    #[test]
    fn scan_restarts_the_timer_after_each_body() {
        for (column, is_reset) in [(Column::Blob, true), (Column::State, false)] {
            let tracker = CallTracker::new();
            let call = tracker.enter("scan");
            call.start.store(MARK, Ordering::Relaxed);
            let _ = call.timed_visitor(column, &mut |_, _| ControlFlow::Continue(()))(b"key", b"value");
            assert_eq!(call.start.load(Ordering::Relaxed) != MARK, is_reset);
        }
    }
}
