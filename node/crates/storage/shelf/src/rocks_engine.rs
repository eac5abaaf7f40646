//! The engine over RocksDB: six column families, one write-ahead log, no retries.
//!
//! Invariants
//! - Only the bodies of a snapshot are written without the write-ahead log. `sync` is one sync of that log.
//! - A background error persists until the shelf is closed (`max_bgerror_resume_count=0`), because RocksDB's own resume can
//!   report success without having done anything. That option does not cover a full disk: RocksDB flushes again once there is
//!   free space. The log still has all acknowledged writes, and a write that fails meanwhile fails the shelf.
//! - Recovery refuses a log that it cannot read to its end. A higher layer decides what may be truncated, and whether
//!   acknowledged writes are missing (`recover.rs`, DESIGN D10).
//! - Only [`create`] creates a database. Opening never does.

use std::collections::BTreeSet;
use std::fs::File;
use std::ops::ControlFlow;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant};

use bytes::Bytes;
use mail_model::LevelMark;
use parking_lot::Mutex;
use rocksdb::{
    Cache, ColumnFamily, CompactOptions, DBWithThreadMode, Env, LruCacheOptions, ReadOptions, SingleThreaded,
    WriteBatch, WriteBufferManager, WriteOptions,
};

use crate::blob_files::BlobFiles;
use crate::disk_bytes;
use crate::engine::{Batch, BatchOp, Column, Engine, EngineSnapshot, KeyRange, RowVisitor};
use crate::error::{ErrorClass, ShelfError, ShelfLabel};
use crate::identity::ShelfLock;
use crate::level;
use crate::limits::{BACKGROUND_FLUSHES, BACKGROUND_JOBS, CACHE_SHARD_BITS, RECLAIM_INTERVAL};
use crate::log_lengths::LengthRecorder;
use crate::rocks_options::{columns, database_options, memtables};
use crate::rocks_rewrite::Rewriter;
use crate::rocks_snapshot::RocksSnapshot;
use crate::space::BlobUsage;

pub(crate) type Db = DBWithThreadMode<SingleThreaded>;

/// The resources that the shelves of one process share: background threads and the block cache. Memtables are not shared, so that
/// a hung shelf cannot hold memory that its sibling needs to flush.
#[derive(Clone)]
pub struct SharedPool {
    pub(crate) env: Env,
    pub(crate) cache: Cache,
}

impl SharedPool {
    /// Creates a pool for `shelves` shelves with one block cache of `cache_bytes`. It has enough threads that one shelf whose
    /// jobs all hang does not starve the others.
    ///
    /// # Errors
    /// If RocksDB cannot create its environment.
    pub fn new(shelves: usize, cache_bytes: usize) -> Result<Self, ShelfError> {
        let label = ShelfLabel::new("all", 0);
        let env = Env::new().map_err(|error| ShelfError::rocks(&label, "start background threads", &error))?;
        let mut cache_options = LruCacheOptions::default();
        cache_options.set_capacity(cache_bytes);
        cache_options.set_num_shard_bits(CACHE_SHARD_BITS);
        let cache = Cache::new_lru_cache_opts(&cache_options);
        let pool = Self { env, cache };
        pool.resize(shelves);
        Ok(pool)
    }

    /// Resizes the thread pools for a new number of shelves.
    pub fn resize(&self, shelves: usize) {
        let mut env = self.env.clone();
        let shelves = i32::try_from(shelves).unwrap_or(i32::MAX / BACKGROUND_JOBS);
        env.set_high_priority_background_threads(shelves.saturating_mul(BACKGROUND_FLUSHES));
        env.set_low_priority_background_threads(shelves.saturating_mul(BACKGROUND_JOBS - BACKGROUND_FLUSHES));
    }

    /// Bytes of memory that the block cache uses.
    #[must_use]
    pub fn cache_used_bytes(&self) -> u64 {
        self.cache.get_usage() as u64
    }
}

/// [`Engine`] over one RocksDB.
pub struct RocksEngine {
    label: ShelfLabel,
    db: Arc<Db>,
    memtables: WriteBufferManager,
    blob_files: BlobFiles,
    rewriter: Rewriter,
    /// When deletions were last flushed only to reclaim space.
    last_reclaim: Mutex<Option<Instant>>,
    /// Dropped after the database.
    owner: Option<OwningShelf>,
}

/// The shelf that a database belongs to.
pub(crate) struct OwningShelf {
    pub(crate) dir: PathBuf,
    /// The shelf's level when it was opened.
    pub(crate) level: LevelMark,
    pub(crate) lengths: Arc<LengthRecorder>,
    /// Held for as long as the database is open.
    pub(crate) _lock: ShelfLock,
}

/// Makes an empty database in a directory that has none.
pub(crate) fn create(label: &ShelfLabel, dir: &Path, pool: &SharedPool) -> Result<(), ShelfError> {
    let mut options = database_options(label, dir, pool, &memtables())?;
    options.create_if_missing(true);
    options.create_missing_column_families(true);
    options.set_error_if_exists(true);
    let db = Db::open_cf_descriptors(&options, dir, columns(label, pool)?);
    let db = db.map_err(|error| ShelfError::rocks(label, "create database", &error))?;
    db.flush_wal(true)
        .map_err(|error| ShelfError::rocks(label, "create database", &error))
}

impl RocksEngine {
    /// Opens a database that [`create`] made. RocksDB trusts what it reads from the files, so [`crate::open`] verifies the
    /// result.
    ///
    /// # Errors
    /// If the database is missing, in use, damaged or unreachable, or if its log ends in the middle of a record.
    pub fn open(label: &ShelfLabel, dir: &Path, pool: &SharedPool) -> Result<Self, ShelfError> {
        let memtables = memtables();
        let options = database_options(label, dir, pool, &memtables)?;
        let db = Db::open_cf_descriptors(&options, dir, columns(label, pool)?);
        let db = Arc::new(db.map_err(|error| ShelfError::rocks(label, "open database", &error))?);
        Ok(Self {
            label: label.clone(),
            blob_files: BlobFiles::new(label.clone(), db.clone()),
            rewriter: Rewriter::new(label.clone(), db.clone()),
            db,
            memtables,
            last_reclaim: Mutex::default(),
            owner: None,
        })
    }

    /// Attaches the database to its shelf.
    pub(crate) fn attach_to(&mut self, owner: OwningShelf) {
        self.owner = Some(owner);
    }

    /// RocksDB's latest sequence number.
    pub(crate) fn last_sequence(&self) -> u64 {
        self.db.latest_sequence_number()
    }

    /// The names of the tables and blob files that the database consists of now.
    pub(crate) fn live_files(&self) -> Result<BTreeSet<String>, ShelfError> {
        self.rewriter.live_files(&self.blob_files)
    }

    fn write_with_options(&self, batch: &Batch, options: &WriteOptions) -> Result<(), ShelfError> {
        let mut rows = WriteBatch::with_capacity_bytes(batch.approximate_bytes());
        for op in batch.ops() {
            match op {
                BatchOp::Put { column, key, value } => rows.put_cf(family(&self.label, &self.db, *column)?, key, value),
                BatchOp::Delete { column, key } => rows.delete_cf(family(&self.label, &self.db, *column)?, key),
                BatchOp::DeleteRange { column, from, to } => {
                    rows.delete_range_cf(family(&self.label, &self.db, *column)?, from, to);
                }
            }
        }
        let _copy_guard = self.blob_files.before_write(batch);
        self.db
            .write_opt(rows, options)
            .map_err(|error| self.error("write batch", &error))
    }

    fn flush_blob_column(&self) -> Result<(), ShelfError> {
        let flushed = self.db.flush_cf(family(&self.label, &self.db, Column::Blob)?);
        flushed.map_err(|error| self.error("flush blobs", &error))
    }

    fn get_with_options(&self, column: Column, key: &[u8], options: &ReadOptions) -> Result<Option<Bytes>, ShelfError> {
        let family = family(&self.label, &self.db, column)?;
        let value = self.db.get_pinned_cf_opt(family, key, options);
        let value = value.map_err(|error| self.error("read", &error))?;
        Ok(value.map(|value| Bytes::copy_from_slice(&value)))
    }

    fn error(&self, operation: &'static str, error: &rocksdb::Error) -> ShelfError {
        ShelfError::rocks(&self.label, operation, error)
    }
}

/// The column family of a column. Every open database has all column families, or opening would have failed.
pub(crate) fn family<'d>(label: &ShelfLabel, db: &'d Db, column: Column) -> Result<&'d ColumnFamily, ShelfError> {
    let missing = || ShelfError::new(label, ErrorClass::Bug, "find column", column.name());
    db.cf_handle(column.name()).ok_or_else(missing)
}

impl Engine for RocksEngine {
    fn write(&self, batch: &Batch) -> Result<(), ShelfError> {
        self.write_with_options(batch, &WriteOptions::default())
    }

    fn write_unlogged(&self, blobs: &Batch) -> Result<(), ShelfError> {
        let mut options = WriteOptions::default();
        options.disable_wal(true);
        self.write_with_options(blobs, &options)
    }

    fn flush_blobs(&self) -> Result<(), ShelfError> {
        self.flush_blob_column()?;
        // Blobs that bypassed the write-ahead log are recorded only in the manifest.
        self.owner
            .as_ref()
            .map_or(Ok(()), |owner| owner.lengths.record_manifest())
    }

    fn sync(&self) -> Result<(), ShelfError> {
        self.db.flush_wal(true).map_err(|error| self.error("sync log", &error))
    }

    fn get(&self, column: Column, key: &[u8]) -> Result<Option<Bytes>, ShelfError> {
        self.get_with_options(column, key, &ReadOptions::default())
    }

    fn get_unchecked(&self, column: Column, key: &[u8]) -> Result<Option<Bytes>, ShelfError> {
        let mut options = ReadOptions::default();
        options.set_verify_checksums(false);
        options.fill_cache(false);
        self.get_with_options(column, key, &options)
    }

    fn multi_get(&self, column: Column, keys: &[Vec<u8>]) -> Result<Vec<Option<Bytes>>, ShelfError> {
        let values = self
            .db
            .batched_multi_get_cf(family(&self.label, &self.db, column)?, keys, false);
        let copy = |value: Result<Option<rocksdb::DBPinnableSlice<'_>>, _>| {
            let value = value.map_err(|error| self.error("read many", &error))?;
            Ok(value.map(|value| Bytes::copy_from_slice(&value)))
        };
        values.into_iter().map(copy).collect()
    }

    fn snapshot(&self) -> Result<Arc<dyn EngineSnapshot>, ShelfError> {
        Ok(Arc::new(RocksSnapshot::take(self.label.clone(), self.db.clone())))
    }

    fn level_at_open(&self) -> LevelMark {
        self.owner
            .as_ref()
            .map_or_else(LevelMark::default, |owner| owner.level.clone())
    }

    fn write_level(&self, mark: &LevelMark) -> Result<(), ShelfError> {
        let no_shelf = || ShelfError::new(&self.label, ErrorClass::Bug, "write level", "the database has no shelf");
        level::write(&self.label, &self.owner.as_ref().ok_or_else(no_shelf)?.dir, mark)
    }

    fn write_buffer_bytes(&self) -> u64 {
        self.memtables.get_usage() as u64
    }

    fn scan_uncached(&self, column: Column, range: &KeyRange, visit: &mut RowVisitor<'_>) -> Result<(), ShelfError> {
        let mut options = ReadOptions::default();
        options.fill_cache(false);
        options.set_iterate_lower_bound(range.from.as_slice());
        if let Some(to) = &range.to {
            options.set_iterate_upper_bound(to.as_slice());
        }
        let mut rows = self
            .db
            .raw_iterator_cf_opt(family(&self.label, &self.db, column)?, options);
        rows.seek_to_first();
        while let Some((key, value)) = rows.item() {
            if let ControlFlow::Break(()) = visit(key, value) {
                return Ok(());
            }
            rows.next();
        }
        rows.status().map_err(|error| self.error("scan", &error))
    }

    fn reclaim(&self) -> Result<bool, ShelfError> {
        let Some(mut last_reclaim) = self.last_reclaim.try_lock() else {
            return Ok(false);
        };
        if last_reclaim.is_some_and(|at| at.elapsed() < RECLAIM_INTERVAL) {
            return Ok(false);
        }
        // RocksDB automatically compacts a table that is mostly deletions, once it is flushed.
        self.flush_blob_column()?;
        *last_reclaim = Some(Instant::now());
        Ok(true)
    }

    fn reclaim_range(&self, deleted: &KeyRange) {
        let Ok(blobs) = family(&self.label, &self.db, Column::Blob) else {
            return;
        };
        // RocksDB does not count the keys that a range deletion removes.
        let mut options = CompactOptions::default();
        options.set_exclusive_manual_compaction(false);
        let (from, to) = (Some(&deleted.from), deleted.to.as_ref());
        self.db.compact_range_cf_opt(blobs, from, to, &options);
    }

    fn blob_usage(&self) -> Result<Option<BlobUsage>, ShelfError> {
        self.blob_files.usage().map(Some)
    }

    fn blob_files(&self) -> Option<&BlobFiles> {
        Some(&self.blob_files)
    }

    fn rewriter(&self) -> Option<&Rewriter> {
        Some(&self.rewriter)
    }

    fn drop_page_cache(&self, file: Option<&str>, timeout: Duration) {
        let dir = self.db.path();
        let evicted = match file {
            Some(name) => File::open(dir.join(name)).and_then(|file| disk_bytes::evict_from_cache(&file)),
            None => disk_bytes::evict_dir_from_cache(dir, timeout),
        };
        if let Err(error) = evicted {
            // The next read will show whether this matters.
            tracing::debug!(shelf = %self.label.name, %error, "failed to drop cached pages");
        }
    }
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;
    use crate::limits::{BLOB_WRITE_BUFFER_BYTES, PIECE_BYTES};

    /// An empty database, open, and its directory.
    pub(crate) fn temp_engine() -> (tempfile::TempDir, RocksEngine) {
        let dir = tempfile::tempdir().expect("temporary directory");
        let (label, pool) = (ShelfLabel::new("s", 1), SharedPool::new(1, 1 << 20).expect("pool"));
        create(&label, dir.path(), &pool).expect("created");
        let engine = RocksEngine::open(&label, dir.path(), &pool).expect("opens");
        (dir, engine)
    }

    /// Hardware checksums save a tenth of the cost of a delivery. A build with custom compiler flags can lose them.
    #[test]
    #[cfg(target_arch = "x86_64")]
    fn hardware_crc32_is_enabled() {
        let dir = tempfile::tempdir().expect("temporary directory");
        let label = ShelfLabel::new("s", 1);
        create(&label, dir.path(), &SharedPool::new(1, 1 << 20).expect("pool")).expect("created");
        let log = std::fs::read_to_string(dir.path().join("LOG")).expect("reads");
        assert!(log.contains("Fast CRC32 supported: Supported on x86"), "{log}");
    }

    #[test]
    fn writes_increase_write_buffer_usage() {
        let dir = tempfile::tempdir().expect("temporary directory");
        let label = ShelfLabel::new("s", 1);
        let pool = SharedPool::new(1, 1 << 20).expect("pool");
        create(&label, dir.path(), &pool).expect("created");
        let engine = RocksEngine::open(&label, dir.path(), &pool).expect("opens");
        let before = engine.write_buffer_bytes();
        let mut batch = Batch::new();
        batch.put(Column::Blob, *b"key", vec![0; 4 << 20]);
        engine.write(&batch).expect("written");
        assert!(engine.write_buffer_bytes() >= before + (4 << 20));
    }

    #[test]
    fn deleted_bodies_count_as_garbage_without_any_further_write() {
        let (_dir, engine) = temp_engine();
        let mut batch = Batch::new();
        (0..4_u8).for_each(|body| batch.put(Column::Blob, [body], vec![body; 64 << 10]));
        engine.write(&batch).expect("written");
        engine.reclaim_range(&KeyRange::all());
        let mut batch = Batch::new();
        (1..4_u8).for_each(|body| batch.delete(Column::Blob, [body]));
        engine.write(&batch).expect("written");
        assert!(engine.reclaim().expect("flushed") && !engine.reclaim().expect("just done"));
        engine
            .db
            .wait_for_compact(&rocksdb::WaitForCompactOptions::default())
            .expect("compacted");
        assert_eq!(engine.blob_files.usage().expect("told").garbage_bytes / (64 << 10), 3);
    }

    #[test]
    fn deleted_bodies_of_one_write_buffer_count_as_garbage_among_many_new_ones() {
        let (_dir, engine) = temp_engine();
        let pieces = u16::try_from(BLOB_WRITE_BUFFER_BYTES / PIECE_BYTES).expect("some hundreds");
        let mut batch = Batch::new();
        (0..=pieces).for_each(|piece| batch.put(Column::Blob, piece.to_be_bytes(), vec![1; 1_000]));
        engine.write(&batch).expect("written");
        engine.reclaim_range(&KeyRange::all());
        let mut batch = Batch::new();
        (0..pieces).for_each(|piece| batch.delete(Column::Blob, piece.to_be_bytes()));
        (pieces + 1..3 * pieces).for_each(|piece| batch.put(Column::Blob, piece.to_be_bytes(), "new"));
        engine.write(&batch).expect("written");
        engine.flush_blobs().expect("flushed");
        let compacted = engine.db.wait_for_compact(&rocksdb::WaitForCompactOptions::default());
        compacted.expect("compacted");
        assert!(engine.blob_files.usage().expect("told").garbage_bytes >= u64::from(pieces) * 1_000);
    }

    #[test]
    fn reclaim_range_frees_deleted_space_immediately() {
        let dir = tempfile::tempdir().expect("temporary directory");
        let label = ShelfLabel::new("s", 1);
        let pool = SharedPool::new(1, 1 << 20).expect("pool");
        create(&label, dir.path(), &pool).expect("created");
        let engine = RocksEngine::open(&label, dir.path(), &pool).expect("opens");
        let mut batch = Batch::new();
        (0..8_u8).for_each(|body| batch.put(Column::Blob, [body], vec![body; 64 << 10]));
        engine.write(&batch).expect("written");
        let blobs = family(&label, &engine.db, Column::Blob).expect("there");
        engine.db.flush_cf(blobs).expect("flushed");
        let live_blob_bytes = || {
            engine
                .db
                .property_int_value_cf(blobs, "rocksdb.live-blob-file-size")
                .expect("asked")
        };
        assert!(live_blob_bytes() > Some(8 * (64 << 10)));
        let deleted = KeyRange::new([0], [8]);
        let mut batch = Batch::new();
        batch.delete_range(Column::Blob, [0], [8]);
        engine.write(&batch).expect("written");
        engine.reclaim_range(&deleted);
        assert_eq!(live_blob_bytes(), Some(0));
    }

    #[test]
    fn opening_never_makes_a_database() {
        let dir = tempfile::tempdir().expect("temporary directory");
        let label = ShelfLabel::new("s", 1);
        let pool = SharedPool::new(1, 1 << 20).expect("pool");
        assert!(RocksEngine::open(&label, &dir.path().join("db"), &pool).is_err());
        assert!(std::fs::read_dir(dir.path().join("db")).map_or(true, |mut files| {
            !files.any(|file| file.is_ok_and(|file| file.file_name() == "CURRENT"))
        }));
    }

    #[test]
    fn a_database_in_use_is_refused() {
        let dir = tempfile::tempdir().expect("temporary directory");
        let label = ShelfLabel::new("s", 1);
        let pool = SharedPool::new(1, 1 << 20).expect("pool");
        create(&label, dir.path(), &pool).expect("created");
        let _first = RocksEngine::open(&label, dir.path(), &pool).expect("opens");
        let error = RocksEngine::open(&label, dir.path(), &pool).err().expect("in use");
        assert_eq!(error.class(), ErrorClass::Refused, "{error}");
    }
}
