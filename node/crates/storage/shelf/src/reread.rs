//! An engine wrapper that retries failed reads, bypassing the page cache (DESIGN D9).
//!
//! Most corrupt reads succeed when retried: the cause is a cable, a controller, or a page under memory pressure. So an error is
//! reported only after [`REREADS_MAX`] retries. Each read that needed a retry is recorded as an incident.
//!
//! Invariants
//! - A caller gets the bytes that were written, or an error. A misread only costs time.
//! - A checksum mismatch is reported as such only if every attempt gave the same mismatch. Attempts that differ are a link error.
//! - A visitor sees every row exactly once, however often a scan restarts.
//! - An unreadable log, state or table of references, or a broken connection to the disk, fails the shelf, since work cannot
//!   continue. A damaged blob does not fail the shelf, since other replicas have the blob. Nor does a damaged vote, which has a second copy
//!   (`load.rs`).
//!
//! Must not know: files, what rows mean.

use std::sync::{Arc, Weak};
use std::time::Duration;

use bytes::Bytes;
use mail_model::LevelMark;

use crate::blob_header;
use crate::committer::Core;
use crate::engine::{Batch, Column, Engine, EngineSnapshot, KeyRange, RowVisitor};
use crate::error::{ErrorClass, ShelfError};
use crate::incident::Reread;
use crate::limits::{CACHE_EVICTION_TIMEOUT, REREAD_DELAY, REREADS_MAX};
use crate::mismatch::Mismatch;
use crate::space::BlobUsage;

/// An engine that retries failed reads.
#[derive(Clone)]
pub(crate) struct RereadEngine {
    pub(crate) engine: Arc<dyn Engine>,
    /// The shelf that records the incidents, and that is failed by a fatal incident.
    pub(crate) core: Weak<Core>,
}

impl RereadEngine {
    fn retry_state(&self, column: Column) -> RetryState<'_> {
        RetryState {
            engine: self,
            column,
            first_error: None,
            failures: 0,
            has_varied: false,
        }
    }

    /// Visits the rows of a range with `scan`. After a failure, restarts it after the last visited row.
    fn scan_with_retry(
        &self,
        (column, range, shrink): (Column, &KeyRange, ShrinkRange),
        visit: &mut RowVisitor<'_>,
        scan: impl Fn(&KeyRange, &mut RowVisitor<'_>) -> Result<(), ShelfError>,
        multi_get: impl Fn(&[Vec<u8>]) -> Result<Vec<Option<Bytes>>, ShelfError>,
    ) -> Result<(), ShelfError> {
        let mut retry = self.retry_state(column);
        let mut remaining = range.clone();
        let mut last_key = Vec::new();
        loop {
            let mut visited = false;
            let outcome = scan(&remaining, &mut |key, value| {
                visited = true;
                last_key.clear();
                last_key.extend_from_slice(key);
                visit(key, value)
            });
            if visited {
                retry.record_success();
                shrink(&mut remaining, &last_key);
            }
            match outcome {
                Ok(()) => {
                    retry.record_success();
                    return Ok(());
                }
                Err(error) => {
                    let is_header = blob_header::may_be_misread(&error);
                    retry.record_failure(error)?;
                    if is_header {
                        // The next scan shows whether this has helped.
                        let _ = multi_get(&[blob_header::first_key(&remaining, &scan)]);
                    }
                }
            }
        }
    }

    /// Reads one value by `get`. A blob is read again by `multi_get`, which also reads its file's header again.
    fn get_with_retry(
        &self,
        (column, key): (Column, &[u8]),
        get: impl Fn() -> Result<Option<Bytes>, ShelfError>,
        multi_get: impl Fn(&[Vec<u8>]) -> Result<Vec<Option<Bytes>>, ShelfError>,
    ) -> Result<Option<Bytes>, ShelfError> {
        let mut is_first = true;
        self.with_retry(column, || {
            if std::mem::take(&mut is_first) || column != Column::Blob {
                get()
            } else {
                Ok(multi_get(&[key.to_vec()])?.pop().flatten())
            }
        })
    }

    /// A failed write may report a compaction's read error. Drop the cached pages, so that the next opening reads them from the
    /// disk.
    fn drop_cache_on_mismatch<T>(&self, written: Result<T, ShelfError>) -> Result<T, ShelfError> {
        written.inspect_err(|error| {
            if Mismatch::from_error(error).is_some() {
                self.engine.drop_page_cache(error.file(), CACHE_EVICTION_TIMEOUT);
            }
        })
    }

    fn with_retry<T>(&self, column: Column, mut read: impl FnMut() -> Result<T, ShelfError>) -> Result<T, ShelfError> {
        let mut retry = self.retry_state(column);
        loop {
            match read() {
                Ok(answer) => {
                    retry.record_success();
                    return Ok(answer);
                }
                Err(error) => retry.record_failure(error)?,
            }
        }
    }
}

/// Shrinks a range to exclude the keys up to the last visited one.
type ShrinkRange = fn(&mut KeyRange, &[u8]);

fn shrink_front(remaining: &mut KeyRange, last: &[u8]) {
    remaining.from = [last, &[0]].concat();
}

fn shrink_back(remaining: &mut KeyRange, last: &[u8]) {
    remaining.to = Some(last.to_vec());
}

/// The retry state of one read.
struct RetryState<'e> {
    engine: &'e RereadEngine,
    column: Column,
    /// The first error.
    first_error: Option<ShelfError>,
    /// Number of failed attempts.
    failures: u32,
    /// Whether the attempts did not all give the same checksum mismatch.
    has_varied: bool,
}

impl RetryState<'_> {
    /// Records a successful attempt, and resets the state for the next read.
    fn record_success(&mut self) {
        if let Some(error) = self.first_error.take() {
            self.record_incident(error, Reread::RightAt(self.failures + 1));
            (self.failures, self.has_varied) = (0, false);
        }
    }

    /// Records a failed attempt. Returns `Ok` after the retry delay, or the error if there is no further retry.
    fn record_failure(&mut self, error: ShelfError) -> Result<(), ShelfError> {
        if !matches!(error.class(), ErrorClass::Medium | ErrorClass::Link) {
            return Err(error);
        }
        self.failures += 1;
        let mismatch = Mismatch::from_error(&error);
        self.has_varied |= self
            .first_error
            .as_ref()
            .is_some_and(|first| Mismatch::from_error(first) != mismatch);
        if self.failures > REREADS_MAX {
            let error = match self.engine.core.upgrade() {
                Some(core) if self.has_varied && mismatch.is_some() => {
                    let detail = format_args!("the readings differ, and the last one failed: {error}");
                    ShelfError::new(&core.label, ErrorClass::Link, "read again", detail)
                }
                _ => error,
            };
            self.record_incident(error.clone(), Reread::WrongEachTime);
            return Err(self.handle_final_error(error));
        }
        if let Some(core) = self.engine.core.upgrade() {
            core.check()?;
            self.engine.engine.drop_page_cache(error.file(), CACHE_EVICTION_TIMEOUT);
            core.pause(REREAD_DELAY * 5_u32.pow(self.failures - 1));
        }
        self.first_error.get_or_insert(error);
        Ok(())
    }

    fn record_incident(&self, error: ShelfError, outcome: Reread) {
        if let Some(core) = self.engine.core.upgrade() {
            core.record_incident(self.column, error, outcome);
        }
    }

    fn handle_final_error(&self, error: ShelfError) -> ShelfError {
        let is_fatal =
            matches!(self.column, Column::Log | Column::State | Column::Reference) || error.class() == ErrorClass::Link;
        match self.engine.core.upgrade() {
            Some(core) if is_fatal => core.handle_read_error(error),
            _ => error,
        }
    }
}

impl Engine for RereadEngine {
    fn write(&self, batch: &Batch) -> Result<(), ShelfError> {
        self.drop_cache_on_mismatch(self.engine.write(batch))
    }

    fn sync(&self) -> Result<(), ShelfError> {
        self.drop_cache_on_mismatch(self.engine.sync())
    }

    fn write_unlogged(&self, blobs: &Batch) -> Result<(), ShelfError> {
        self.drop_cache_on_mismatch(self.engine.write_unlogged(blobs))
    }

    fn flush_blobs(&self) -> Result<(), ShelfError> {
        self.drop_cache_on_mismatch(self.engine.flush_blobs())
    }

    fn get(&self, column: Column, key: &[u8]) -> Result<Option<Bytes>, ShelfError> {
        let multi_get = |keys: &[Vec<u8>]| self.engine.multi_get(column, keys);
        self.get_with_retry((column, key), || self.engine.get(column, key), multi_get)
    }

    fn get_unchecked(&self, column: Column, key: &[u8]) -> Result<Option<Bytes>, ShelfError> {
        self.engine.get_unchecked(column, key)
    }

    fn multi_get(&self, column: Column, keys: &[Vec<u8>]) -> Result<Vec<Option<Bytes>>, ShelfError> {
        self.with_retry(column, || self.engine.multi_get(column, keys))
    }

    fn snapshot(&self) -> Result<Arc<dyn EngineSnapshot>, ShelfError> {
        Ok(Arc::new(RereadSnapshot {
            snapshot: self.engine.snapshot()?,
            engine: self.clone(),
        }))
    }

    fn level_at_open(&self) -> LevelMark {
        self.engine.level_at_open()
    }

    fn write_level(&self, mark: &LevelMark) -> Result<(), ShelfError> {
        self.engine.write_level(mark)
    }

    fn write_buffer_bytes(&self) -> u64 {
        self.engine.write_buffer_bytes()
    }

    fn scan_uncached(&self, column: Column, range: &KeyRange, visit: &mut RowVisitor<'_>) -> Result<(), ShelfError> {
        let scan =
            |remaining: &KeyRange, visit: &mut RowVisitor<'_>| self.engine.scan_uncached(column, remaining, visit);
        let multi_get = |keys: &[Vec<u8>]| self.engine.multi_get(column, keys);
        self.scan_with_retry((column, range, shrink_front), visit, scan, multi_get)
    }

    fn drop_page_cache(&self, file: Option<&str>, timeout: Duration) {
        self.engine.drop_page_cache(file, timeout);
    }

    fn reclaim(&self) -> Result<bool, ShelfError> {
        self.drop_cache_on_mismatch(self.engine.reclaim())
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

struct RereadSnapshot {
    snapshot: Arc<dyn EngineSnapshot>,
    engine: RereadEngine,
}

impl EngineSnapshot for RereadSnapshot {
    fn get(&self, column: Column, key: &[u8]) -> Result<Option<Bytes>, ShelfError> {
        let multi_get = |keys: &[Vec<u8>]| self.snapshot.multi_get(column, keys);
        self.engine
            .get_with_retry((column, key), || self.snapshot.get(column, key), multi_get)
    }

    fn multi_get(&self, column: Column, keys: &[Vec<u8>]) -> Result<Vec<Option<Bytes>>, ShelfError> {
        self.engine.with_retry(column, || self.snapshot.multi_get(column, keys))
    }

    fn scan(&self, column: Column, range: &KeyRange, visit: &mut RowVisitor<'_>) -> Result<(), ShelfError> {
        let scan = |remaining: &KeyRange, visit: &mut RowVisitor<'_>| self.snapshot.scan(column, remaining, visit);
        let multi_get = |keys: &[Vec<u8>]| self.snapshot.multi_get(column, keys);
        self.engine
            .scan_with_retry((column, range, shrink_front), visit, scan, multi_get)
    }

    fn scan_reverse(&self, column: Column, range: &KeyRange, visit: &mut RowVisitor<'_>) -> Result<(), ShelfError> {
        let scan =
            |remaining: &KeyRange, visit: &mut RowVisitor<'_>| self.snapshot.scan_reverse(column, remaining, visit);
        let multi_get = |keys: &[Vec<u8>]| self.snapshot.multi_get(column, keys);
        self.engine
            .scan_with_retry((column, range, shrink_back), visit, scan, multi_get)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{MemDisk, Shelf};

    /// The error that fails a shelf if successive reads of one block compute these checksums.
    fn failure(computed: [u32; 1 + REREADS_MAX as usize]) -> ShelfError {
        let shelf = Shelf::simulated(MemDisk::new("m").open()).unwrap();
        let engine = RereadEngine {
            engine: Arc::new(MemDisk::new("other").open()),
            core: Arc::downgrade(shelf.core()),
        };
        let mut computed = computed.into_iter();
        let read = engine.with_retry::<()>(Column::State, || {
            let computed = computed.next().unwrap();
            let detail = format!("block checksum mismatch: stored = 1, computed = {computed} in 9.sst offset 0 size 9");
            Err(ShelfError::damage(shelf.label(), "read", detail))
        });
        read.unwrap_err();
        shelf.failure().unwrap()
    }

    #[test]
    fn varying_checksum_mismatches_are_a_link_error() {
        assert!(Mismatch::from_error(&failure([2, 2, 2, 2])).is_some());
        for computed in [[3, 2, 2, 2], [2, 3, 2, 2], [2, 2, 2, 3]] {
            let error = failure(computed);
            assert_eq!((error.class(), Mismatch::from_error(&error)), (ErrorClass::Link, None));
        }
    }
}
