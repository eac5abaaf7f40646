//! All limits of archives, with compile-time checks of the relations between them.

use std::time::Duration;

/// Size at which a pack of a backup is closed, in bytes.
pub const PACK_BYTES: usize = 16 << 20;
/// Bytes of entries and bodies at which a segment of the archived log is closed.
pub const SEGMENT_BYTES: usize = 16 << 20;
/// Maximum size of an archive file, also after decompression. The base snapshot file of a group with a terabyte of rows stays
/// below this size.
pub const ARCHIVE_FILE_BYTES_MAX: usize = 1 << 30;

/// Average bytes of rows in one piece of a base snapshot. If a row changes, the next base snapshot rewrites the piece with that
/// row.
pub(crate) const ROWS_PIECE_BYTES: u32 = 32 << 10;
/// Size at which a piece of rows always ends, in bytes.
pub(crate) const ROWS_PIECE_BYTES_MAX: usize = 1 << 20;
/// Average number of blobs that one list piece of a base snapshot contains.
pub(crate) const LIST_PIECE_BLOBS: u64 = 256;
/// Maximum number of blobs that one piece lists.
pub(crate) const LIST_PIECE_BLOBS_MAX: usize = 4_096;

/// Size at which a table or list of pieces moves from memory to a temporary file, in bytes.
pub(crate) const SPILL_MEMORY_BYTES_MAX: u64 = 4 << 20;
/// Entries of a table of pieces that a lookup reads at once.
pub(crate) const TABLE_PROBE_ENTRIES: usize = 8;
/// Entries of such a table that a scan reads at once.
pub(crate) const TABLE_SCAN_ENTRIES: usize = 2_048;
/// Packs whose heads are in memory at once, while a group's catalog is built.
pub(crate) const PACK_HEADS_BATCH_MAX: usize = 16;
/// Lists of a base snapshot that are read in one step.
pub(crate) const LIST_PIECES_BATCH_MAX: usize = 256;

/// Maximum number of archive files that are read concurrently.
pub(crate) const ARCHIVE_READ_CONCURRENCY: usize = 8;
/// Pieces of rows that a restore reads in one step.
pub(crate) const ROWS_PIECES_BATCH_MAX: usize = 128;
/// How many times one read reloads the catalog because `prune` has moved its pieces.
pub(crate) const CATALOG_RELOADS_MAX: usize = 5;
/// Largest gap between two requested pieces of a pack that is read through to save a request, in bytes.
pub(crate) const READ_COALESCE_GAP_BYTES_MAX: u64 = 256 << 10;

/// Number of backup runs within which every pack that a group needs is verified again, unless the cluster file sets
/// `backup_verify_runs`. Each run reads a subset.
pub const VERIFY_RUNS: u64 = 7;
/// If the packs of a group total at most this many bytes, each run verifies all of them.
pub(crate) const VERIFY_ALL_BYTES: u64 = 64 << 20;
/// Maximum number of packs that the writer of a base snapshot verifies concurrently.
pub(crate) const PACK_VERIFY_CONCURRENCY: usize = 2;
/// Maximum number of receipts that the writer of a base snapshot adds for earlier files that have none.
pub(crate) const RECEIPTS_ADDED_MAX: usize = 1_000;
/// How long a check waits for a receipt that a node may be about to write.
pub(crate) const RECEIPT_TIMEOUT: Duration = Duration::from_secs(3);

/// Maximum length of the address of a backup destination, in bytes.
pub(crate) const DESTINATION_ADDRESS_BYTES_MAX: usize = 1_024;
/// Maximum length of a file name in a destination, in bytes. Names of segments and their receipts are the longest, at up to 200
/// bytes.
pub(crate) const DESTINATION_FILE_NAME_BYTES_MAX: usize = 255;
/// Length at which an error text from a destination is truncated, in bytes.
pub(crate) const DESTINATION_ERROR_BYTES_MAX: usize = 2_048;
/// Maximum number of files in one folder of a destination. A group that writes a segment every five seconds reaches this after a
/// year and a half.
pub(crate) const FOLDER_FILES_MAX: usize = 10_000_000;
/// Maximum number of concurrent calls to one destination. Further calls wait.
pub(crate) const DESTINATION_CALL_CONCURRENCY: usize = 16;
/// Overall timeout of a call to a destination, even if the call makes progress.
pub(crate) const DESTINATION_CALL_TIMEOUT: Duration = Duration::from_secs(4 * 3_600);
/// Timeout for connecting to the server of a destination.
pub(crate) const DESTINATION_CONNECT_TIMEOUT: Duration = Duration::from_secs(20);
/// Timeout for one file system step of a call to a directory.
pub(crate) const DIRECTORY_STEP_TIMEOUT: Duration = Duration::from_secs(90);
/// Bytes that one file system step transfers.
pub(crate) const DIRECTORY_STEP_BYTES: usize = 1 << 20;
/// How long `prune` keeps a partial file in a directory, since a writer may still be writing it.
pub(crate) const PARTIAL_FILE_RETENTION: Duration = Duration::from_secs(86_400);
/// Idle timeout of a call over SSH or to S3: the longest wait for one transfer step.
pub(crate) const TRANSFER_IDLE_TIMEOUT: Duration = Duration::from_secs(120);
/// Bytes of one transfer step over SSH or to S3.
pub(crate) const TRANSFER_STEP_BYTES: usize = 64 << 10;
/// Timeout for the SSH login and the start of the server.
pub(crate) const SSH_OPEN_TIMEOUT: Duration = Duration::from_secs(60);
/// Delay between a failed login and the next attempt. Calls fail immediately during this delay.
pub(crate) const SSH_RETRY_DELAY: Duration = Duration::from_secs(3);
/// How long `ssh` may take to exit and report the reason before it is killed.
pub(crate) const SSH_EXIT_TIMEOUT: Duration = Duration::from_secs(3);
/// Trailing bytes of the error output of `ssh` that an error includes.
pub(crate) const SSH_STDERR_BYTES_MAX: usize = 1_024;
/// Bytes of a request or reply over SSH, without the file or listing that it carries.
pub(crate) const SSH_HEAD_BYTES_MAX: usize = 8 << 10;
/// Retries of an S3 request after a temporary failure.
pub(crate) const S3_RETRIES: usize = 5;
/// Delay before the first retry. It grows with each retry.
pub(crate) const S3_RETRY_DELAY: Duration = Duration::from_millis(200);
/// Time after the first attempt beyond which no retry starts.
pub(crate) const S3_RETRY_TIMEOUT: Duration = Duration::from_secs(60);

// The server must report a hung disk before its client times out.
const _: () = assert!(DIRECTORY_STEP_TIMEOUT.as_secs() < TRANSFER_IDLE_TIMEOUT.as_secs());
const _: () = assert!(DESTINATION_CALL_TIMEOUT.as_secs() < PARTIAL_FILE_RETENTION.as_secs());
const _: () = assert!(DESTINATION_CONNECT_TIMEOUT.as_secs() < SSH_OPEN_TIMEOUT.as_secs());
const _: () = assert!(DESTINATION_ADDRESS_BYTES_MAX + DESTINATION_ERROR_BYTES_MAX < SSH_HEAD_BYTES_MAX);
const _: () = assert!(ARCHIVE_READ_CONCURRENCY <= DESTINATION_CALL_CONCURRENCY);
const _: () = assert!(2 * PACK_BYTES < ARCHIVE_FILE_BYTES_MAX && 2 * SEGMENT_BYTES < ARCHIVE_FILE_BYTES_MAX);
const _: () = assert!((ROWS_PIECE_BYTES as usize) < ROWS_PIECE_BYTES_MAX && ROWS_PIECE_BYTES_MAX < PACK_BYTES);

mail_model::limits_table!("archive":
    PACK_BYTES, SEGMENT_BYTES, ARCHIVE_FILE_BYTES_MAX, ROWS_PIECE_BYTES, ROWS_PIECE_BYTES_MAX, LIST_PIECE_BLOBS,
    SPILL_MEMORY_BYTES_MAX, TABLE_PROBE_ENTRIES, TABLE_SCAN_ENTRIES, PACK_HEADS_BATCH_MAX, LIST_PIECES_BATCH_MAX,
    LIST_PIECE_BLOBS_MAX, ARCHIVE_READ_CONCURRENCY as "ARCHIVE_READS_AT_ONCE",
    ROWS_PIECES_BATCH_MAX as "ROWS_PIECES_AT_ONCE", CATALOG_RELOADS_MAX as "PIECES_SOUGHT_MAX",
    READ_COALESCE_GAP_BYTES_MAX as "READ_ALONG_BYTES_MAX", VERIFY_RUNS, VERIFY_ALL_BYTES,
    PACK_VERIFY_CONCURRENCY as "VERIFY_PACKS_AT_ONCE", RECEIPTS_ADDED_MAX, RECEIPT_TIMEOUT,
    DESTINATION_ADDRESS_BYTES_MAX as "PLACE_ADDRESS_BYTES_MAX",
    DESTINATION_FILE_NAME_BYTES_MAX as "PLACE_NAME_BYTES_MAX", DESTINATION_ERROR_BYTES_MAX as "PLACE_ERROR_BYTES_MAX",
    FOLDER_FILES_MAX as "LISTED_MAX", DESTINATION_CALL_CONCURRENCY as "PLACE_CALLS_AT_ONCE",
    DESTINATION_CALL_TIMEOUT as "PLACE_CALL_WITHIN", DESTINATION_CONNECT_TIMEOUT as "PLACE_OPENED_WITHIN",
    DIRECTORY_STEP_TIMEOUT as "DIRECTORY_SILENT_MAX", DIRECTORY_STEP_BYTES, PARTIAL_FILE_RETENTION as "PART_KEPT",
    TRANSFER_IDLE_TIMEOUT as "LINE_SILENT_MAX", TRANSFER_STEP_BYTES as "LINE_STEP_BYTES",
    SSH_OPEN_TIMEOUT as "SSH_OPEN_WITHIN", SSH_RETRY_DELAY as "SSH_AGAIN_AFTER", SSH_EXIT_TIMEOUT as "SSH_ENDS_WITHIN",
    SSH_STDERR_BYTES_MAX as "SSH_SAID_BYTES_MAX", SSH_HEAD_BYTES_MAX, S3_RETRIES, S3_RETRY_DELAY as "S3_AGAIN_AFTER",
    S3_RETRY_TIMEOUT as "S3_AGAIN_WITHIN",
);
