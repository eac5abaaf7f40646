//! The RocksDB options of a shelf: those that safety depends on, the file formats, and memory use.

use std::path::Path;

use rocksdb::{
    BlockBasedIndexType, BlockBasedOptions, ColumnFamilyDescriptor, DBCompressionType, DBRecoveryMode, Options,
    WriteBufferManager,
};

use crate::engine::Column;
use crate::error::{ShelfError, ShelfLabel};
use crate::limits::{
    BACKGROUND_JOBS, BLOB_FILE_BYTES, BLOB_WRITE_BUFFER_BYTES, COMPACTION_TRIGGER_DELETIONS, MANIFEST_ROLLOVER_BYTES,
    MEMTABLE_BYTES_MAX, MEMTABLE_FILTER_BYTES, OPEN_FILES_MAX, WAL_BYTES_MAX, WAL_BYTES_MIN, WAL_DISK_DIVISOR,
    WRITE_BUFFER_BYTES,
};
use crate::rocks_engine::SharedPool;
use crate::space;

/// Options that the bindings have no setter for are given as text.
///
/// Each log records the length of the previous log (`track_and_verify_wals`). A power failure may lose the end of one log but
/// preserve the next, or a listing may miss a log, and the recovered state must have no gap.
///
/// An opening must not append to the old manifest (`reuse_manifest_on_open`), or `open_rollback.rs` could not roll it back.
///
/// A shelf that closes writes no table (`avoid_flush_during_shutdown`): it may have failed, or its disk may be unmounted.
///
/// A flush has at most two mebibytes in flight to the disk (`strict_bytes_per_sync`), so a sync of the log waits for no more than
/// that.
///
/// A large manifest is replaced when it has doubled (`max_manifest_space_amp_pct`), which bounds the padding of a purge.
const TEXT_OPTIONS: &str = "max_bgerror_resume_count=0;track_and_verify_wals=true;reuse_manifest_on_open=false;\
                            avoid_flush_during_shutdown=true;strict_bytes_per_sync=true;max_manifest_space_amp_pct=100;\
                            file_checksum_gen_factory=FileChecksumGenCrc32cFactory";

/// Text options for columns. A memtable insert starts its search at the last row with the same first 13 bytes, which are replica,
/// generation and table. Without this hint a write costs a third more.
const TEXT_COLUMN_OPTIONS: &str = "memtable_insert_with_hint_prefix_extractor=rocksdb.FixedPrefix.13";

/// The budget of one database's memtables.
pub(crate) fn memtables() -> WriteBufferManager {
    WriteBufferManager::new_write_buffer_manager(MEMTABLE_BYTES_MAX, false)
}

pub(crate) fn database_options(
    label: &ShelfLabel,
    dir: &Path,
    pool: &SharedPool,
    memtables: &WriteBufferManager,
) -> Result<Options, ShelfError> {
    let options = Options::default().get_options_from_string(TEXT_OPTIONS);
    let mut options = options.map_err(|error| ShelfError::rocks(label, "set options", &error))?;
    options.set_env(&pool.env);
    options.set_paranoid_checks(true);
    options.set_wal_recovery_mode(DBRecoveryMode::AbsoluteConsistency);
    // A recycled log file holds old records past its end, which recovery could mistake for new records.
    options.set_recycle_log_file_num(0);
    options.set_track_and_verify_wals_in_manifest(true);
    options.set_max_manifest_file_size(MANIFEST_ROLLOVER_BYTES);
    options.set_max_total_wal_size(wal_bytes_max(dir));
    options.set_write_buffer_manager(memtables);
    // When writers meet, the first inserts the rows of all. Parallel inserts wake each writer once more, and ignore the hint of
    // `TEXT_COLUMN_OPTIONS`.
    options.set_allow_concurrent_memtable_write(false);
    // A waiting writer sleeps. Otherwise it first calls `sched_yield` for 100 microseconds, which is CPU time that others need.
    options.set_enable_write_thread_adaptive_yield(false);
    options.set_max_background_jobs(BACKGROUND_JOBS);
    options.set_max_open_files(OPEN_FILES_MAX);
    // With several threads, which damaged table is reported would vary. A verdict needs the same error to recur.
    options.set_max_file_opening_threads(1);
    options.set_skip_stats_update_on_db_open(true);
    // Bodies that arrived together are adjacent. The kernel reads ahead on such sequences, unless it is advised of random access.
    options.set_advise_random_on_open(false);
    options.set_bytes_per_sync(1 << 20);
    // A copy of a group is synced once it is complete. That sync must not have to write the whole copy.
    options.set_wal_bytes_per_sync(1 << 20);
    options.set_max_log_file_size(16 << 20);
    options.set_keep_log_file_num(4);
    Ok(options)
}

/// The limit for the log of the database in `dir`, which need not exist yet.
fn wal_bytes_max(dir: &Path) -> u64 {
    match space::disk_bytes(dir.parent().unwrap_or(dir)) {
        Ok((used, free)) if used + free > 0 => ((used + free) / WAL_DISK_DIVISOR).clamp(WAL_BYTES_MIN, WAL_BYTES_MAX),
        _ => WAL_BYTES_MAX,
    }
}

pub(crate) fn columns(label: &ShelfLabel, pool: &SharedPool) -> Result<Vec<ColumnFamilyDescriptor>, ShelfError> {
    let shelf_columns = Column::ALL.iter().map(|column| {
        let options = column_options(*column, pool).map_err(|error| ShelfError::rocks(label, "set options", &error))?;
        Ok(ColumnFamilyDescriptor::new(column.name(), options))
    });
    shelf_columns.collect()
}

fn column_options(column: Column, pool: &SharedPool) -> Result<Options, rocksdb::Error> {
    let mut table = BlockBasedOptions::default();
    table.set_block_cache(&pool.cache);
    table.set_format_version(6);
    table.set_bloom_filter(10.0, false);
    // Indexes and filters grow with the mail, so they count against the cache. They are partitioned, so that a miss reads one
    // small block, and not megabytes.
    table.set_cache_index_and_filter_blocks(true);
    table.set_index_type(BlockBasedIndexType::TwoLevelIndexSearch);
    table.set_partition_filters(true);
    // Every read consults the few tables of level 0.
    table.set_pin_l0_filter_and_index_blocks_in_cache(true);
    let mut options = Options::default().get_options_from_string(TEXT_COLUMN_OPTIONS)?;
    options.set_block_based_table_factory(&table);
    options.set_write_buffer_size(WRITE_BUFFER_BYTES);
    options.set_compression_type(DBCompressionType::Lz4);
    if column == Column::State {
        // Most lookups of a delivery miss, such as the check whether a message was seen before.
        options.set_memtable_whole_key_filtering(true);
        options.set_memtable_prefix_bloom_ratio(MEMTABLE_FILTER_BYTES as f64 / WRITE_BUFFER_BYTES as f64);
    }
    if column == Column::Blob {
        options.set_write_buffer_size(BLOB_WRITE_BUFFER_BYTES);
        // Bodies go to blob files, which are written once and not rewritten by compaction. The node that received the bodies has
        // already compressed them.
        options.set_enable_blob_files(true);
        options.set_min_blob_size(0);
        options.set_blob_file_size(BLOB_FILE_BYTES);
        options.set_blob_compression_type(DBCompressionType::None);
        // Deletions free no space until they are compacted with the rows they delete, and a full shelf triggers no other
        // compaction.
        options.add_compact_on_deletion_collector_factory(
            COMPACTION_TRIGGER_DELETIONS,
            COMPACTION_TRIGGER_DELETIONS,
            0.75,
        );
        // A compaction that hits a damaged body would stop all writes. `blob_garbage.rs` collects the garbage instead.
        options.set_enable_blob_gc(false);
    }
    Ok(options)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::rocks_engine::{RocksEngine, create};

    /// The options that determine the file format of every column.
    const COLUMN_FORMAT_OPTIONS: &[&str] = &[
        "comparator=leveldb.BytewiseComparator",
        "merge_operator=nullptr",
        "prefix_extractor=nullptr",
        "compaction_style=kCompactionStyleLevel",
        "num_levels=7",
        "compression=kLZ4Compression",
        "bottommost_compression=kDisableCompressionOption",
        "compression_manager=nullptr",
        "blob_compression_type=kNoCompression",
        "min_blob_size=0",
        "enable_blob_direct_write=false",
        "persist_user_defined_timestamps=true",
        "preserve_internal_time_seconds=0",
        "preclude_last_level_data_seconds=0",
        "default_write_temperature=kUnknown",
        "last_level_temperature=kUnknown",
        "table_factory=BlockBasedTable",
    ];

    /// The options that determine the format of tables.
    const TABLE_FORMAT_OPTIONS: &[&str] = &[
        "format_version=6",
        "checksum=kXXH3",
        "filter_policy=bloomfilter",
        "whole_key_filtering=true",
        "partition_filters=true",
        "index_type=kTwoLevelIndexSearch",
        "index_shortening=kShortenSeparators",
        "enable_index_compression=true",
        "user_defined_index_factory=nullptr",
        "uniform_cv_threshold=-1.000000",
        "data_block_index_type=kDataBlockBinarySearch",
        "separate_key_value_in_data_block=false",
        "use_delta_encoding=true",
        "block_align=false",
        "super_block_alignment_size=0",
    ];

    /// The options that determine the format of logs and the manifest.
    const DATABASE_FORMAT_OPTIONS: &[&str] = &[
        "wal_compression=kNoCompression",
        "recycle_log_file_num=0",
        "track_and_verify_wals=true",
        "track_and_verify_wals_in_manifest=true",
        "two_write_queues=false",
        "allow_2pc=false",
        "atomic_flush=false",
        "persist_stats_to_disk=false",
        "write_dbid_to_manifest=true",
        "write_identity_file=true",
        "file_checksum_gen_factory=FileChecksumGenCrc32cFactory",
        "fast_sst_open=false",
        "optimize_manifest_for_recovery=false",
        "reuse_manifest_on_open=false",
    ];

    /// Reads the OPTIONS file, in which RocksDB records the options that are really in effect.
    fn options_in_use() -> String {
        let dir = tempfile::tempdir().expect("temporary directory");
        let label = ShelfLabel::new("s", 1);
        let pool = SharedPool::new(2, 1 << 20).expect("pool");
        create(&label, dir.path(), &pool).expect("created");
        let _engine = RocksEngine::open(&label, dir.path(), &pool).expect("opens");
        let files = std::fs::read_dir(dir.path()).expect("lists");
        let files = files.map(|file| file.expect("listed").path());
        let newest = files.filter(|path| path.to_string_lossy().contains("OPTIONS-")).max();
        std::fs::read_to_string(newest.expect("written")).expect("reads")
    }

    /// Asserts that one section of the OPTIONS file has these lines.
    fn assert_has(options: &str, section: &str, expected: &[&str]) {
        let (_, lines) = options.split_once(&format!("[{section}]")).expect("it is there");
        let lines: Vec<_> = lines.lines().skip(1).map(str::trim).collect();
        let lines = lines.split(|line| line.starts_with('[')).next().unwrap_or_default();
        let missing: Vec<_> = expected.iter().filter(|expected| !lines.contains(expected)).collect();
        assert!(missing.is_empty(), "{section} lacks {missing:?}: {lines:#?}");
    }

    #[test]
    fn safety_critical_options_are_in_effect() {
        let options = options_in_use();
        let database_lines = [
            "max_bgerror_resume_count=0",
            "file_checksum_gen_factory=FileChecksumGenCrc32cFactory",
            "paranoid_checks=true",
            "max_file_opening_threads=1",
            "reuse_manifest_on_open=false",
            "avoid_flush_during_shutdown=true",
            "wal_recovery_mode=kAbsoluteConsistency",
            "recycle_log_file_num=0",
            "manual_wal_flush=false",
            "track_and_verify_wals_in_manifest=true",
            "track_and_verify_wals=true",
            "max_total_wal_size=268435456",
        ];
        assert_has(&options, "DBOptions", &database_lines);
        let blob_lines = [
            "enable_blob_files=true",
            "min_blob_size=0",
            "blob_compression_type=kNoCompression",
            "write_buffer_size=67108864",
            "enable_blob_garbage_collection=false",
        ];
        assert_has(&options, "CFOptions \"blob\"", &blob_lines);
    }

    #[test]
    fn waiting_writers_sleep_until_their_rows_are_written() {
        let lines = [
            "allow_concurrent_memtable_write=false",
            "enable_write_thread_adaptive_yield=false",
        ];
        assert_has(&options_in_use(), "DBOptions", &lines);
    }

    #[test]
    fn indexes_and_filters_count_against_the_cache() {
        let options = options_in_use();
        for column in Column::ALL {
            let section = format!("TableOptions/BlockBasedTable \"{}\"", column.name());
            assert_has(&options, &section, &["cache_index_and_filter_blocks=true"]);
        }
    }

    #[test]
    fn the_kernel_may_read_ahead() {
        assert_has(&options_in_use(), "DBOptions", &["advise_random_on_open=false"]);
    }

    /// After a downgrade, an older RocksDB reads these files, and it reports unknown features as damage. So change a value here
    /// only if the oldest release that a downgrade may return to can read the result.
    #[test]
    fn file_format_options_stay_compatible_with_older_releases() {
        let options = options_in_use();
        // Another RocksDB version may have new options that change the file formats. Add those options to the lists above.
        assert_has(&options, "Version", &["rocksdb_version=11.8.1"]);
        assert_has(&options, "DBOptions", DATABASE_FORMAT_OPTIONS);
        for column in Column::ALL {
            let name = column.name();
            let section = format!("CFOptions \"{name}\"");
            assert_has(&options, &section, COLUMN_FORMAT_OPTIONS);
            let has_blob_files = format!("enable_blob_files={}", column == Column::Blob);
            assert_has(&options, &section, &[&has_blob_files]);
            assert_has(
                &options,
                &format!("TableOptions/BlockBasedTable \"{name}\""),
                TABLE_FORMAT_OPTIONS,
            );
        }
    }
}
