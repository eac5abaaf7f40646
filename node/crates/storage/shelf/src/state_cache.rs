//! A cache of recently read rows of one replica's applied state, so that `apply` and short queries avoid a call into the
//! database.
//!
//! The only writer is `apply`. It calls [`StateCache::begin`] before a write and [`StateCache::publish`] after it. Between the
//! two, the cache is bypassed.
//!
//! Invariants
//! - For a given version, [`StateCache::get`] returns the same data as a snapshot taken during that version.
//! - A row from a snapshot is cached only while the snapshot's version is current.
//! - Keys include the generation, so an install needs no invalidation: the replaced rows age out.
//! - A write updates cached rows, but adds no new ones.
//! - The cache holds at most [`STATE_CACHE_BYTES`]. A row is evicted if it goes unused while half that many bytes are used.
//!
//! Must not know: what keys and values mean.

use std::collections::HashMap;

use bytes::Bytes;
use foldhash::fast::RandomState;
use parking_lot::Mutex;

use crate::engine::{Batch, BatchOp, Column, EngineSnapshot, KeyRange, RowVisitor};
use crate::error::{ErrorClass, ShelfError, ShelfLabel};
use crate::limits::STATE_CACHE_BYTES;

/// Approximate overhead of a row besides its key and value.
const ROW_OVERHEAD_BYTES: usize = 96;

/// The version of the cached state. Each write starts a new one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct CacheVersion(u64);

struct Row {
    /// `None` for a row that is known to be absent.
    value: Option<Bytes>,
    /// The era in which the row was last used.
    last_used_era: u64,
}

#[derive(Default)]
struct Rows {
    version: u64,
    /// A write is under way, or has failed.
    is_writing: bool,
    /// The cached rows, by full key.
    by_key: HashMap<Vec<u8>, Row, RandomState>,
    /// The current era. An era ends when rows totalling half of the cache size have been used in it.
    era: u64,
    era_bytes: usize,
}

/// The approximate number of bytes that a cached row occupies.
fn cost(key: &[u8], value: Option<&Bytes>) -> usize {
    ROW_OVERHEAD_BYTES + key.len() + value.map_or(0, Bytes::len)
}

/// The row cache of one replica.
#[derive(Default)]
pub(crate) struct StateCache {
    rows: Mutex<Rows>,
}

impl StateCache {
    /// The current version, unless a write is in progress. Call it before and after taking a snapshot. If both results are equal,
    /// the version matches the snapshot.
    pub(crate) fn version(&self) -> Option<CacheVersion> {
        let rows = self.rows.lock();
        (!rows.is_writing).then_some(CacheVersion(rows.version))
    }

    /// Looks up a row: `None` on a cache miss, `Some(None)` if the row is known to be absent.
    pub(crate) fn get(&self, version: CacheVersion, key: &[u8]) -> Option<Option<Bytes>> {
        let mut rows = self.rows.lock();
        if !rows.is_current(version) {
            return None;
        }
        rows.use_row(key)
    }

    /// Caches a row that was read from the snapshot of `version`.
    pub(crate) fn fill(&self, version: CacheVersion, key: Vec<u8>, value: Option<Bytes>) {
        let mut rows = self.rows.lock();
        if rows.is_current(version) {
            rows.insert(key, value);
        }
    }

    /// Marks the start of a write.
    pub(crate) fn begin(&self) {
        self.rows.lock().is_writing = true;
    }

    /// Applies a written batch to the cache, and starts a new version.
    pub(crate) fn publish(&self, batch: &Batch) {
        let mut rows = self.rows.lock();
        rows.version += 1;
        rows.is_writing = false;
        for op in batch.ops() {
            match op {
                BatchOp::Put { column, key, value } if *column == Column::State => rows.replace(key, Some(value)),
                BatchOp::Delete { column, key } if *column == Column::State => rows.replace(key, None),
                BatchOp::DeleteRange { column, .. } if *column == Column::State => rows.clear(),
                _ => {}
            }
        }
    }
}

/// A stand-in snapshot for callers that must not block. Every read fails.
pub(crate) struct NotInMemory(pub(crate) ShelfLabel);

impl NotInMemory {
    fn refuse<T>(&self) -> Result<T, ShelfError> {
        let class = ErrorClass::NotInMemory;
        Err(ShelfError::new(&self.0, class, "read memory", "the row is not cached"))
    }
}

impl EngineSnapshot for NotInMemory {
    fn get(&self, _: Column, _: &[u8]) -> Result<Option<Bytes>, ShelfError> {
        self.refuse()
    }

    fn multi_get(&self, _: Column, _: &[Vec<u8>]) -> Result<Vec<Option<Bytes>>, ShelfError> {
        self.refuse()
    }

    fn scan(&self, _: Column, _: &KeyRange, _: &mut RowVisitor<'_>) -> Result<(), ShelfError> {
        self.refuse()
    }

    fn scan_reverse(&self, _: Column, _: &KeyRange, _: &mut RowVisitor<'_>) -> Result<(), ShelfError> {
        self.refuse()
    }
}

impl Rows {
    fn is_current(&self, version: CacheVersion) -> bool {
        !self.is_writing && CacheVersion(self.version) == version
    }

    fn use_row(&mut self, key: &[u8]) -> Option<Option<Bytes>> {
        let row = self.by_key.get_mut(key)?;
        let value = row.value.clone();
        if row.last_used_era != self.era {
            row.last_used_era = self.era;
            self.era_bytes += cost(key, value.as_ref());
            self.end_era_if_full();
        }
        Some(value)
    }

    fn insert(&mut self, key: Vec<u8>, value: Option<Bytes>) {
        let bytes = cost(&key, value.as_ref());
        if bytes > STATE_CACHE_BYTES / 8 {
            return;
        }
        let era = self.era;
        // Two readers may fill the same row, with the same value.
        if let Some(replaced) = self.by_key.insert(
            key,
            Row {
                value,
                last_used_era: era,
            },
        ) && replaced.last_used_era == era
        {
            return;
        }
        self.era_bytes += bytes;
        self.end_era_if_full();
    }

    /// Updates a written row if it is cached.
    fn replace(&mut self, key: &[u8], value: Option<&Bytes>) {
        let Some(row) = self.by_key.get_mut(key) else { return };
        if row.last_used_era == self.era {
            self.era_bytes -= cost(key, row.value.as_ref());
        }
        if cost(key, value) > STATE_CACHE_BYTES / 8 {
            self.by_key.remove(key);
            return;
        }
        *row = Row {
            value: value.cloned(),
            last_used_era: self.era,
        };
        self.era_bytes += cost(key, value);
        self.end_era_if_full();
    }

    fn end_era_if_full(&mut self) {
        if self.era_bytes >= STATE_CACHE_BYTES / 2 {
            let era = self.era;
            self.by_key.retain(|_, row| row.last_used_era == era);
            self.era += 1;
            self.era_bytes = 0;
        }
    }

    fn clear(&mut self) {
        self.by_key.clear();
        self.era_bytes = 0;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn value(text: &'static str) -> Option<Bytes> {
        Some(Bytes::from_static(text.as_bytes()))
    }

    fn put(key: &str, text: &'static str) -> Batch {
        let mut batch = Batch::new();
        batch.put(Column::State, key, text);
        batch
    }

    fn write(cache: &StateCache, batch: &Batch) -> CacheVersion {
        cache.begin();
        cache.publish(batch);
        cache.version().expect("nothing is under way")
    }

    #[test]
    fn cached_row_is_updated_by_writes() {
        let cache = StateCache::default();
        let first = cache.version().expect("nothing is under way");
        cache.fill(first, b"k".to_vec(), value("v1"));
        assert_eq!(cache.get(first, b"k"), Some(value("v1")));
        let second = write(&cache, &put("k", "v2"));
        assert_eq!(cache.get(second, b"k"), Some(value("v2")));
        let mut batch = Batch::new();
        batch.delete(Column::State, b"k".as_slice());
        let third = write(&cache, &batch);
        assert_eq!(cache.get(third, b"k"), Some(None), "known not to be there");
    }

    #[test]
    fn version_is_invalid_once_a_write_begins() {
        let cache = StateCache::default();
        let first = cache.version().expect("nothing is under way");
        cache.fill(first, b"k".to_vec(), value("v1"));
        cache.begin();
        assert_eq!(cache.version(), None);
        assert_eq!(cache.get(first, b"k"), None);
        cache.fill(first, b"j".to_vec(), value("late"));
        cache.publish(&put("j", "new"));
        let second = cache.version().expect("nothing is under way");
        assert_eq!(cache.get(first, b"k"), None, "of an edition that is over");
        cache.fill(first, b"j".to_vec(), value("later"));
        assert_eq!(cache.get(second, b"j"), None, "nobody asked for it");
    }

    #[test]
    fn writes_to_other_columns_are_ignored() {
        let cache = StateCache::default();
        let first = cache.version().expect("nothing is under way");
        cache.fill(first, b"k".to_vec(), value("v1"));
        let mut batch = Batch::new();
        batch.put(Column::Log, b"k".as_slice(), b"other".as_slice());
        let second = write(&cache, &batch);
        assert_eq!(cache.get(second, b"k"), Some(value("v1")));
    }

    #[test]
    fn unused_rows_are_evicted_and_used_rows_stay() {
        let cache = StateCache::default();
        let version = cache.version().expect("nothing is under way");
        cache.fill(version, b"used".to_vec(), value("v"));
        cache.fill(version, b"unused".to_vec(), value("v"));
        for number in 0..STATE_CACHE_BYTES / ROW_OVERHEAD_BYTES {
            cache.fill(version, number.to_be_bytes().to_vec(), None);
            assert_eq!(cache.get(version, b"used"), Some(value("v")));
        }
        assert_eq!(cache.get(version, b"unused"), None);
        let version = write(&cache, &put("used", "and grown"));
        assert_eq!(cache.get(version, b"used"), Some(value("and grown")));
        let rows = cache.rows.lock();
        let bytes: usize = rows.by_key.iter().map(|(key, row)| cost(key, row.value.as_ref())).sum();
        assert!(bytes <= STATE_CACHE_BYTES + STATE_CACHE_BYTES / 4, "{bytes}");
        let current_era_usage = rows.by_key.iter().filter(|(_, row)| row.last_used_era == rows.era);
        let current_era_usage: usize = current_era_usage.map(|(key, row)| cost(key, row.value.as_ref())).sum();
        assert_eq!(current_era_usage, rows.era_bytes);
    }
}
