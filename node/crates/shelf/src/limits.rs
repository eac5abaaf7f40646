//! Every bound of a shelf, in one place, with the relations between them proved.

use std::time::Duration;

/// Most bytes that the committer puts into one write batch. Bounds how long a vote waits behind bulk: one batch.
/// A single append that is larger goes alone.
pub const COMMIT_BYTES_MAX: usize = 4 << 20;

/// Most bytes of written entries that the tail of one replica keeps for readers. Entries that wait for the committer
/// are kept beyond it, since nothing else holds them.
pub const TAIL_BYTES_MAX: usize = 2 << 20;

/// Memory that the rows of one replica's applied state take that were asked for lately: some two thousand of them.
pub const STATE_CACHE_BYTES: usize = 512 << 10;

/// Most bytes queued for the committer of one shelf. Leaders bound what is in flight per group, so only a disk that no
/// longer writes gets here: the shelf then fails itself as stalled, so that it cannot take the node's memory.
pub const QUEUE_BYTES_MAX: usize = 512 << 20;

/// Threads per shelf for reads and for applying. A hung disk can hold all of them and still hurts no other shelf.
pub const IO_THREADS: usize = 8;

/// Jobs that may wait for an I/O thread of one shelf. When full, a job is refused as stalled.
pub const IO_QUEUE_LEN_MAX: usize = 16_384;

/// Most bytes of an entry's head. Larger ones are refused before they are queued.
pub const HEAD_BYTES_MAX: usize = 2 << 20;

/// Most bytes of an entry's blob.
pub const BLOB_BYTES_MAX: usize = 1 << 20;

/// Bytes of plain text in one body piece; every piece but the last is full. A power of two of BLAKE3 chunks, so that
/// pieces are whole subtrees.
pub const PIECE_BYTES: usize = 256 << 10;

/// What a piece record may be larger than its plain text: header, and data that does not compress is kept raw.
pub const PIECE_OVERHEAD_MAX: usize = 256;

/// Rows or bytes that one page of a scan over a snapshot carries, whichever is reached first.
pub const SCAN_PAGE_ROWS: usize = 4_096;
/// See [`SCAN_PAGE_ROWS`].
pub const SCAN_PAGE_BYTES: usize = 256 << 10;

/// Freed blobs that one purge deletes, so that its batch stays small; the rest goes with the next purge.
pub const PURGE_BLOBS_MAX: usize = 20_000;

/// How often the acknowledged high-water mark is written to each of its places.
pub const HIGH_WATER_INTERVAL: Duration = Duration::from_secs(1);

/// How long an opening waits for marks that other disks keep; one that does not answer counts as gone.
pub const MARK_READ_WAIT: Duration = Duration::from_secs(2);
/// The same while none was found: disks are slow when all of a machine starts.
pub const FIRST_MARK_WAIT: Duration = Duration::from_secs(30);

/// How often a failed read is done again before its error is believed.
pub const REREADS_MAX: u32 = 3;
/// What is waited before a failed read is done again; five times as long before each further time. All of it together stays
/// below what counts as a slow disk.
pub const REREAD_PAUSE: Duration = Duration::from_millis(10);

/// The last misreads that a shelf remembers.
pub const INCIDENTS_KEPT: usize = 100;

/// Pieces mended on one shelf within a day up to which its disk may still be good: more is rot.
pub const MENDED_PER_DAY_MAX: usize = 5;
/// The last times of mended pieces that a shelf remembers.
pub const MENDED_KEPT: usize = 100;

/// Damaged pieces that a shelf keeps aside.
pub const PIECES_ASIDE_MAX: usize = 100;

/// How often damage has to be found, the same each time, before a shelf is given up for it.
pub const SAME_DAMAGE_MAX: usize = 3;

/// By how many batch numbers a renewed shelf is ahead of its past at most: more than any shelf writes in its life.
pub const RENEWAL_BATCHES: u64 = 1 << 40;

/// How long work that nobody waits for pauses while calls wait for the shelf, before it looks again.
pub const GIVE_WAY_PAUSE: Duration = Duration::from_millis(20);
/// So often, and then it goes on all the same.
pub const GIVE_WAY_PAUSES_MAX: u32 = 100;

/// How many at once may send much from one shelf to other nodes: users ask those for bodies by the same way.
pub const BULK_SENDS_MAX: usize = 8;

/// What a scrub reads before it notes its place and lets others go first.
pub const SCRUB_PAGE_BYTES: usize = 4 << 20;
/// Blobs that a scrub asks for one by one to find a damaged one, before it tries a scan again.
pub const SCRUB_PROBES_MAX: u32 = 65_536;

/// What is written and read back to see whether a shelf keeps it.
pub const PROBE_BYTES: usize = 64 << 10;

/// How often a closing shelf looks whether the last view of it is gone.
pub const RELEASE_POLL: Duration = Duration::from_millis(2);

/// Write buffer of the blob column: bodies are written twice (log, blob file), not more often.
pub const BLOB_WRITE_BUFFER_BYTES: usize = 64 << 20;
/// Write buffer of each other column.
pub const WRITE_BUFFER_BYTES: usize = 16 << 20;
/// The filter that says which keys a write buffer of applied state has: more than 10 bits for each of some 100,000 rows.
pub const MEMTABLE_FILTER_BYTES: usize = 160 << 10;
/// Memory that all memtables of one shelf may take; a shelf that cannot flush stops there and not in its sibling.
pub const MEMTABLE_BYTES_MAX: usize = 256 << 20;
/// Live write-ahead log of one shelf: bounds the time that reopening takes.
pub const WAL_BYTES_MAX: u64 = 256 << 20;

/// Size at which RocksDB starts a new blob file: what garbage collection rewrites at a time.
pub const BLOB_FILE_BYTES: u64 = 256 << 20;
/// How often a shelf looks whether deleted bodies take much room. An account that stores and deletes in a loop makes garbage as
/// fast as the disk writes.
pub const GARBAGE_LOOK_EVERY: Duration = Duration::from_secs(2);
/// Garbage that stays even on a full disk, in thousandths of the disk: to gain less, the collector might copy all of it.
pub const GARBAGE_PERMILLE_MIN: u64 = 5;
/// How often deletions are written to a file for their own sake.
pub const RECLAIM_EVERY: Duration = Duration::from_secs(60);
/// Deletions in a row for which alone a file of bodies' keys is merged with older ones. Fewer hide at most as much garbage as a
/// write buffer holds.
pub const DELETIONS_TOGETHER: usize = BLOB_WRITE_BUFFER_BYTES / PIECE_BYTES;
/// How long a read that went wrong may spend on having the system forget files, where the error names none.
pub const FORGET_WITHIN: Duration = Duration::from_secs(1);
/// Size of the blob files that one round of garbage collection empties.
pub const GARBAGE_ROUND_BYTES: u64 = 8 * BLOB_FILE_BYTES;
/// What garbage collection copies before it syncs and lets others go first.
pub const GARBAGE_PAGE_BYTES: usize = COMMIT_BYTES_MAX;
/// How far garbage collection skips ahead in a blob file after a failed read.
pub const SECTOR_BYTES: u64 = 4_096;
/// Failed reads after which it leaves the rest of that file alone: each may take a disk seconds.
pub const BAD_SECTORS_MAX: u32 = 64;
/// Files that RocksDB keeps open per shelf.
pub const OPEN_FILES_MAX: i32 = 1_024;
/// Flushes and compactions that one shelf may run at once. RocksDB gives a quarter of them to flushes.
pub const BACKGROUND_JOBS: i32 = 4;
/// See [`BACKGROUND_JOBS`].
pub const BACKGROUND_FLUSHES: i32 = 1;

/// Bytes of a file that are read from the disk itself at once.
pub const FILE_READ_BYTES: usize = 1 << 20;

/// Rows of the first page of a scan: most scans are short.
pub const FIRST_PAGE_ROWS: usize = 32;
/// Room that a page of a scan begins with, in bytes: enough for the rows of a screen of messages.
pub const FIRST_PAGE_BYTES: usize = 8 << 10;

/// Rows after which a scan's start time is renewed: often enough for slow visitors, seldom enough to cost nothing.
pub const ROWS_PER_TOUCH: u32 = 256;

const _: () = assert!(BACKGROUND_FLUSHES * 4 == BACKGROUND_JOBS);
const _: () = assert!(PIECE_BYTES.is_power_of_two() && PIECE_BYTES >= 1024);
const _: () = assert!(PIECE_BYTES + PIECE_OVERHEAD_MAX <= BLOB_BYTES_MAX);
const _: () = assert!(HEAD_BYTES_MAX + BLOB_BYTES_MAX <= COMMIT_BYTES_MAX);
const _: () = assert!(MENDED_PER_DAY_MAX < MENDED_KEPT);
const _: () = assert!(COMMIT_BYTES_MAX < QUEUE_BYTES_MAX);
const _: () = assert!(2 * BLOB_WRITE_BUFFER_BYTES + 4 * 2 * WRITE_BUFFER_BYTES <= MEMTABLE_BYTES_MAX);

mail_model::limits_table!("shelf":
    COMMIT_BYTES_MAX, TAIL_BYTES_MAX, STATE_CACHE_BYTES, QUEUE_BYTES_MAX, IO_THREADS, IO_QUEUE_LEN_MAX, HEAD_BYTES_MAX,
    BLOB_BYTES_MAX, PIECE_BYTES, PIECE_OVERHEAD_MAX, SCAN_PAGE_ROWS, SCAN_PAGE_BYTES, PURGE_BLOBS_MAX,
    HIGH_WATER_INTERVAL, MARK_READ_WAIT, FIRST_MARK_WAIT, REREADS_MAX, REREAD_PAUSE, INCIDENTS_KEPT, MENDED_PER_DAY_MAX, MENDED_KEPT,
    PIECES_ASIDE_MAX, SAME_DAMAGE_MAX, RENEWAL_BATCHES, PROBE_BYTES, GIVE_WAY_PAUSE, GIVE_WAY_PAUSES_MAX, BULK_SENDS_MAX, SCRUB_PAGE_BYTES,
    SCRUB_PROBES_MAX,
    RELEASE_POLL, BLOB_WRITE_BUFFER_BYTES, WRITE_BUFFER_BYTES,
    MEMTABLE_FILTER_BYTES, MEMTABLE_BYTES_MAX, WAL_BYTES_MAX, BLOB_FILE_BYTES, GARBAGE_LOOK_EVERY, RECLAIM_EVERY, DELETIONS_TOGETHER, FORGET_WITHIN,
    GARBAGE_PERMILLE_MIN, GARBAGE_ROUND_BYTES, GARBAGE_PAGE_BYTES, SECTOR_BYTES, BAD_SECTORS_MAX, OPEN_FILES_MAX, BACKGROUND_JOBS,
    BACKGROUND_FLUSHES, FILE_READ_BYTES, FIRST_PAGE_ROWS, FIRST_PAGE_BYTES, ROWS_PER_TOUCH,
);
