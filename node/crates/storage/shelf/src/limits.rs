//! All limits of a shelf, with compile-time checks of the relations between them.

use std::time::Duration;

/// Maximum bytes in one write batch of the committer. A vote waits behind at most one batch of bulk data. A larger single append
/// gets its own batch.
pub const COMMIT_BYTES_MAX: usize = 4 << 20;

/// Maximum bytes of written entries that the tail of one replica caches for readers. Entries that wait for the committer are
/// retained beyond this limit, since the tail holds their only readable copy.
pub const TAIL_BYTES_MAX: usize = 2 << 20;

/// Size of the cache of recently read rows of one replica's applied state: about two thousand rows.
pub const STATE_CACHE_BYTES: usize = 512 << 10;

/// Maximum bytes queued for the committer of one shelf. Leaders limit the data in flight per group, so only a disk that has
/// stopped writing reaches this. The shelf then fails as stalled, so that it cannot exhaust the node's memory.
pub const QUEUE_BYTES_MAX: usize = 512 << 20;

/// Threads per shelf for each kind of call: applying, reading bodies, and other reads. A hung disk can block all of them without
/// affecting other shelves.
pub const IO_THREADS: usize = 8;

/// Maximum number of jobs that wait for an I/O thread of one shelf. When the queue is full, a job is refused as stalled.
pub const IO_QUEUE_LEN_MAX: usize = 16_384;

/// Maximum bytes of an entry's head. Entries with a larger head are refused before they are queued.
pub const HEAD_BYTES_MAX: usize = 2 << 20;

/// Maximum bytes of an entry's blob.
pub const BLOB_BYTES_MAX: usize = 1 << 20;

/// Bytes of plain text in one body piece; every piece but the last is full. A power of two of BLAKE3 chunks, so that
/// pieces are whole subtrees.
pub const PIECE_BYTES: usize = 256 << 10;

/// Maximum bytes by which a piece record exceeds its plain text. Only the header adds bytes: incompressible data is stored raw.
pub const PIECE_OVERHEAD_MAX: usize = 256;

/// Maximum rows in one page of a scan over a snapshot. A page also ends at its byte limit.
pub const SCAN_PAGE_ROWS: usize = 4_096;
/// Maximum bytes in one page of a scan over a snapshot. See also [`SCAN_PAGE_ROWS`].
pub const SCAN_PAGE_BYTES: usize = 256 << 10;

/// Maximum number of freed blobs that one purge deletes, so that its batch stays small. The next purge deletes the remaining
/// blobs.
pub const PURGE_BLOBS_MAX: usize = 20_000;

/// Interval at which the high-water mark is written to each of its locations.
pub const HIGH_WATER_INTERVAL: Duration = Duration::from_secs(1);

/// Timeout for reading the high-water marks on other disks when a shelf is opened. A disk that does not answer is skipped.
pub const MARK_READ_TIMEOUT: Duration = Duration::from_secs(2);
/// Timeout for reading high-water marks while none has been found. Disks are slow while a machine boots.
pub const FIRST_MARK_TIMEOUT: Duration = Duration::from_secs(30);

/// Retries of a failed read before its error is reported.
pub const REREADS_MAX: u32 = 3;
/// Delay before the first retry of a failed read. Each further delay is five times as long. The total stays below the threshold
/// for a slow disk.
pub const REREAD_DELAY: Duration = Duration::from_millis(10);

/// Number of recent misreads that a shelf retains.
pub const INCIDENTS_MAX: usize = 100;

/// Maximum number of repaired pieces per day for a healthy disk. More repairs indicate a failing disk.
pub const REPAIRS_PER_DAY_MAX: usize = 5;
/// Number of recent repair times that a shelf retains.
pub const REPAIR_TIMES_MAX: usize = 100;

/// Maximum number of damaged pieces that a shelf quarantines.
pub const QUARANTINED_PIECES_MAX: usize = 100;

/// How many times the same damage must be found before a shelf is abandoned.
pub const SAME_DAMAGE_MAX: usize = 3;

/// The maximum amount by which renewal advances a shelf's batch number. No shelf writes this many batches in its lifetime.
pub const RENEWAL_BATCHES: u64 = 1 << 40;

/// How long background work pauses while foreground calls wait for the shelf, before it checks again.
pub const BACKGROUND_YIELD_DELAY: Duration = Duration::from_millis(20);
/// Number of [`BACKGROUND_YIELD_DELAY`] pauses after which background work continues anyway.
pub const BACKGROUND_YIELDS_MAX: u32 = 100;

/// Concurrent bulk sends from one shelf to other nodes. Requests for bodies on behalf of users share the same path.
pub const BULK_SENDS_MAX: usize = 8;

/// Bytes of a snapshot's blobs at which a write to the engine is full. Users' writes wait for one such write at most, and its
/// bytes are still in the processor's cache when the engine copies them.
pub const STAGED_WRITE_BYTES: usize = 128 << 10;

/// Bytes that a scrub reads before it saves its position and yields to other work.
pub const SCRUB_PAGE_BYTES: usize = 4 << 20;
/// Maximum number of blobs that a scrub reads individually to find a damaged blob, before it tries a scan again.
pub const SCRUB_PROBES_MAX: u32 = 65_536;

/// Bytes that a probe writes and reads back to test a shelf.
pub const PROBE_BYTES: usize = 64 << 10;

/// Interval at which a closing shelf checks whether its last view has been dropped.
pub const RELEASE_POLL_INTERVAL: Duration = Duration::from_millis(2);

/// Write buffer size of the blob column. Bodies are written only twice: to the write-ahead log, and to a pack or a blob file.
pub const BLOB_WRITE_BUFFER_BYTES: usize = 64 << 20;
/// Write buffer size of each other column.
pub const WRITE_BUFFER_BYTES: usize = 16 << 20;
/// Size of the Bloom filter of a write buffer of applied state: more than 10 bits for each of about 100,000 rows.
pub const MEMTABLE_FILTER_BYTES: usize = 160 << 10;
/// Memory limit for all memtables of one shelf. A shelf that cannot flush stalls at this limit without affecting its siblings.
pub const MEMTABLE_BYTES_MAX: usize = 256 << 20;
/// Maximum size of the live write-ahead log of one shelf. It bounds the time that reopening takes.
pub const WAL_BYTES_MAX: u64 = 256 << 20;
/// On a small disk, the write-ahead log takes at most this fraction. RocksDB preallocates no more than that, either.
pub const WAL_DISK_DIVISOR: u64 = 32;
/// The write-ahead log may always have this size, so that flushes are not tiny.
pub const WAL_BYTES_MIN: u64 = 8 << 20;
/// A database moves to a fast disk only if that is at most this full afterwards.
pub const FAST_DISK_MOVE_PERCENT_MAX: u64 = 80;

/// Size at which RocksDB starts a new blob file. Garbage collection rewrites one such file at a time.
pub const BLOB_FILE_BYTES: u64 = 256 << 20;
/// Interval at which a shelf checks how much space deleted bodies use. An account that stores and deletes in a loop creates
/// garbage as fast as the disk writes.
pub const GARBAGE_CHECK_INTERVAL: Duration = Duration::from_secs(2);
/// Garbage that is tolerated even on a full disk, in thousandths of the disk. Otherwise the collector might copy the whole disk
/// for a tiny gain.
pub const GARBAGE_PERMILLE_MIN: u64 = 5;
/// Minimum interval between flushes whose only purpose is to reclaim the space of deleted data.
pub const RECLAIM_INTERVAL: Duration = Duration::from_secs(60);
/// Consecutive deletions that trigger the compaction of a table of body keys. Fewer deletions hide at most one write buffer of
/// garbage.
pub const COMPACTION_TRIGGER_DELETIONS: usize = BLOB_WRITE_BUFFER_BYTES / PIECE_BYTES;
/// Time limit for dropping files from the page cache after a failed read, if the error names no file.
pub const CACHE_EVICTION_TIMEOUT: Duration = Duration::from_secs(1);
/// Total size of the blob files that one round of garbage collection empties.
pub const GARBAGE_ROUND_BYTES: u64 = 8 * BLOB_FILE_BYTES;

/// Bytes of blob files in one round of a purge. Each round ends by compacting most keys of the blobs, so there must be few.
pub const PURGE_ROUND_BYTES: u64 = 32 * GARBAGE_ROUND_BYTES;
/// Bytes that garbage collection copies before it syncs and yields to other work.
pub const GARBAGE_PAGE_BYTES: usize = COMMIT_BYTES_MAX;
/// How far garbage collection skips ahead in a blob file after a failed read.
pub const SECTOR_BYTES: u64 = 4_096;
/// Number of failed reads after which garbage collection skips the remainder of a blob file. Each failed read may take seconds.
pub const BAD_SECTORS_MAX: u32 = 64;
/// Smallest size at which RocksDB replaces its manifest with one that has only the live files.
pub const MANIFEST_ROLLOVER_BYTES: usize = 4 << 20;
/// Size of the key with which a purge pads the manifest up to that size. Each flush adds the key at least once.
pub const MANIFEST_PADDING_BYTES: usize = 512 << 10;
/// Flushes after which a purge stops padding: enough for a manifest of a million files.
pub const MANIFEST_PADDINGS_MAX: u32 = 1_024;
/// Free space that a purge needs to rewrite tables, unless they are smaller. One compaction reads 1.6 GiB at most.
pub const PURGE_WORKING_BYTES: u64 = 2 << 30;
/// Files that RocksDB keeps open per shelf.
pub const OPEN_FILES_MAX: i32 = 1_024;
/// Flushes and compactions that one shelf may run at once. RocksDB gives a quarter of them to flushes.
pub const BACKGROUND_JOBS: i32 = 4;
/// Flushes that one shelf may run at once. See [`BACKGROUND_JOBS`].
pub const BACKGROUND_FLUSHES: i32 = 1;

/// Buffer size for reading a file directly from the disk, in bytes.
pub const FILE_READ_BYTES: usize = 1 << 20;

/// Rows of the first page of a scan: most scans are short.
pub const FIRST_PAGE_ROWS: usize = 32;
/// Initial capacity of a page of a scan, in bytes: enough for the rows of one screen of messages.
pub const FIRST_PAGE_BYTES: usize = 8 << 10;

/// Number of rows after which a scan resets its start time. This is often enough for slow visitors, and rare enough to have
/// negligible cost.
pub const ROWS_PER_TIMER_RESET: u32 = 256;
/// Maximum number of keys in one timed read. Each key may cost a seek, and many seeks in one call would make a healthy spinning
/// disk look slow.
pub const KEYS_PER_READ_MAX: usize = 4;

/// Number of separately locked parts of the block cache, as a power of two. Each part must have room for the index of a table
/// that is not partitioned.
pub const CACHE_SHARD_BITS: i32 = 4;

/// The unit in which packs are written and freed, in bytes. It is a whole number of sectors on common disks.
pub const PACK_BLOCK_BYTES: usize = 4_096;
/// Size at which a pack is full, on a large disk.
pub const PACK_BYTES_MAX: u64 = 1 << 30;
/// Minimum number of packs that fill a disk. A file system without holes needs space to rewrite one pack.
pub const PACKS_PER_DISK: u64 = 256;
/// Maximum number of pieces in one extent of a pack.
pub const EXTENT_PIECES_MAX: usize = 64;
/// An extent ends once it is this many times as long as its padding.
pub const EXTENT_PADDING_DIVISOR: usize = 32;
/// Bytes of new pieces that a replica collects before they move into a pack. Each move costs a sync.
pub const PACK_MOVE_BYTES_MIN: usize = 1 << 20;
/// Bytes at which one append to a pack is full.
pub const PACK_PAGE_BYTES: usize = 4 << 20;
/// Pieces at which one append to a pack is full.
pub const PACK_PAGE_PIECES: usize = 4_096;
/// Free bytes that a disk needs for an append to a pack. A write-ahead log that finds the disk full fails the shelf.
pub const PACK_FREE_BYTES_MIN: u64 = 3 * PACK_PAGE_BYTES as u64;
/// Maximum number of new pieces that a replica remembers. Others move into a pack with their blob file.
pub const RECENT_PIECES_MAX: usize = 8 * PACK_PAGE_PIECES;
/// Total size of the blob files at which their pieces move into packs.
pub const UNPACKED_BYTES_MAX: u64 = 8 << 20;
/// Pages of base rows that a scratch shelf keeps in memory. A page of a backup has about 32 KiB.
pub const CACHED_BASE_PAGES_MAX: usize = 1_024;
/// Packs that a shelf keeps open for reading.
pub const OPEN_PACKS_MAX: usize = 256;
/// References in one page of a scan.
pub const REFERENCE_PAGE_ROWS: usize = 1_024;
/// Maximum bytes of partly deleted extents that a sweep empties before it frees them.
pub const SWEEP_WINDOW_BYTES: u64 = 4 << 30;
/// Maximum number of references in those extents.
pub const SWEEP_WINDOW_KEYS: usize = 200_000;
/// After reading the references of a group, the sweeper waits this many times as long before it begins with the next group.
pub const SWEEP_PAUSE_FACTOR: u32 = 50;
/// Blocks that one step of an adoption reads.
pub const ADOPTION_STEP_READS: usize = 1_024;

const _: () = assert!(BACKGROUND_FLUSHES * 4 == BACKGROUND_JOBS);
const _: () = assert!(PIECE_BYTES.is_power_of_two() && PIECE_BYTES >= 1024);
const _: () = assert!(PIECE_BYTES + PIECE_OVERHEAD_MAX <= BLOB_BYTES_MAX);
const _: () = assert!(HEAD_BYTES_MAX + BLOB_BYTES_MAX <= COMMIT_BYTES_MAX);
const _: () = assert!(REPAIRS_PER_DAY_MAX < REPAIR_TIMES_MAX);
const _: () = assert!(COMMIT_BYTES_MAX < QUEUE_BYTES_MAX);
const _: () = assert!(2 * BLOB_WRITE_BUFFER_BYTES + 4 * 2 * WRITE_BUFFER_BYTES <= MEMTABLE_BYTES_MAX);

mail_model::limits_table!("shelf":
    COMMIT_BYTES_MAX, TAIL_BYTES_MAX, STATE_CACHE_BYTES, QUEUE_BYTES_MAX, IO_THREADS, IO_QUEUE_LEN_MAX, HEAD_BYTES_MAX,
    BLOB_BYTES_MAX, PIECE_BYTES, PIECE_OVERHEAD_MAX, SCAN_PAGE_ROWS, SCAN_PAGE_BYTES, PURGE_BLOBS_MAX,
    HIGH_WATER_INTERVAL, MARK_READ_TIMEOUT as "MARK_READ_WAIT", FIRST_MARK_TIMEOUT as "FIRST_MARK_WAIT", REREADS_MAX,
    REREAD_DELAY as "REREAD_PAUSE", INCIDENTS_MAX as "INCIDENTS_KEPT", REPAIRS_PER_DAY_MAX as "MENDED_PER_DAY_MAX",
    REPAIR_TIMES_MAX as "MENDED_KEPT", QUARANTINED_PIECES_MAX as "PIECES_ASIDE_MAX", SAME_DAMAGE_MAX, RENEWAL_BATCHES,
    PROBE_BYTES, BACKGROUND_YIELD_DELAY as "GIVE_WAY_PAUSE", BACKGROUND_YIELDS_MAX as "GIVE_WAY_PAUSES_MAX",
    BULK_SENDS_MAX, SCRUB_PAGE_BYTES, SCRUB_PROBES_MAX, RELEASE_POLL_INTERVAL as "RELEASE_POLL",
    BLOB_WRITE_BUFFER_BYTES, WRITE_BUFFER_BYTES, MEMTABLE_FILTER_BYTES, MEMTABLE_BYTES_MAX, WAL_BYTES_MAX,
    WAL_DISK_DIVISOR, WAL_BYTES_MIN, FAST_DISK_MOVE_PERCENT_MAX, CACHED_BASE_PAGES_MAX,
    BLOB_FILE_BYTES, GARBAGE_CHECK_INTERVAL as "GARBAGE_LOOK_EVERY", RECLAIM_INTERVAL as "RECLAIM_EVERY",
    COMPACTION_TRIGGER_DELETIONS as "DELETIONS_TOGETHER", CACHE_EVICTION_TIMEOUT as "FORGET_WITHIN",
    GARBAGE_PERMILLE_MIN, GARBAGE_ROUND_BYTES, GARBAGE_PAGE_BYTES, SECTOR_BYTES, BAD_SECTORS_MAX, OPEN_FILES_MAX,
    BACKGROUND_JOBS, BACKGROUND_FLUSHES, FILE_READ_BYTES, FIRST_PAGE_ROWS, FIRST_PAGE_BYTES,
    ROWS_PER_TIMER_RESET as "ROWS_PER_TOUCH", STAGED_WRITE_BYTES, MANIFEST_ROLLOVER_BYTES, MANIFEST_PADDING_BYTES,
    MANIFEST_PADDINGS_MAX, PURGE_ROUND_BYTES, PURGE_WORKING_BYTES, KEYS_PER_READ_MAX, CACHE_SHARD_BITS,
    PACK_BLOCK_BYTES, PACK_BYTES_MAX, PACKS_PER_DISK, EXTENT_PIECES_MAX, EXTENT_PADDING_DIVISOR, PACK_MOVE_BYTES_MIN,
    PACK_PAGE_BYTES, PACK_PAGE_PIECES, RECENT_PIECES_MAX, UNPACKED_BYTES_MAX, OPEN_PACKS_MAX, REFERENCE_PAGE_ROWS,
    SWEEP_WINDOW_BYTES, SWEEP_WINDOW_KEYS, SWEEP_PAUSE_FACTOR, ADOPTION_STEP_READS, PACK_FREE_BYTES_MIN,
);
