//! Limits of the delivery log, with compile-time checks of their relations.

use std::time::Duration;

/// Capacity of the queue of records that wait for the disk. When it is full, further records are lost. At about 500 bytes per
/// record it takes 4 MiB, and at 2,000 messages a second it covers a stall of four seconds.
pub const RECORDS_QUEUED_MAX: usize = 8_192;

/// Records that are written with one system call.
pub const RECORDS_PER_WRITE: usize = 256;

/// How long the writer batches records after it has emptied the queue, so that producers rarely need to wake it.
pub const BATCH_DELAY: Duration = Duration::from_millis(20);

/// Longest name or address in a record, in bytes. Longer values are truncated.
pub const NAME_BYTES_MAX: usize = 600;
/// Longest Message-ID in a record, in bytes: the line length limit of RFC 5322 2.1.1. Longer values are truncated.
pub const MESSAGE_ID_BYTES_MAX: usize = 998;
/// Longest reply text in a record, in bytes. Longer texts are truncated.
pub const TEXT_BYTES_MAX: usize = 1_024;
/// Maximum number of accounts in a record. The list of a larger alias is truncated.
pub const ACCOUNTS_PER_RECORD_MAX: usize = 1_000;

/// Longest line that is read, in bytes. A longer line is corrupt and is skipped.
pub const LINE_BYTES_MAX: usize = 128 << 10;
/// Bytes read at a time.
pub const READ_BYTES: usize = 64 << 10;

/// Most records that one search returns.
pub const RECORDS_FOUND_MAX: usize = 1_000;
/// How long one search reads.
pub const SEARCH_TIME_MAX: Duration = Duration::from_secs(20);
/// How long a search waits for the names of accounts and mailboxes. After the timeout it shows their ids.
pub const NAME_LOOKUP_TIMEOUT: Duration = Duration::from_secs(2);

/// Interval at which the writer expires old days, measures free space, and writes the collapsed refusals.
pub const MAINTENANCE_INTERVAL: Duration = Duration::from_secs(60);
/// Delay after start-up before a node removes files for their age. Clocks are often wrong at start-up.
pub const FIRST_EXPIRY_DELAY: Duration = Duration::from_secs(3_600);
/// Minimum interval between two removals of files for their age.
pub const EXPIRY_INTERVAL: Duration = Duration::from_secs(23 * 3_600);

/// The log uses at most 1/N of its file system.
pub const DISK_SHARE_DIVISOR: u64 = 10;
/// The log stops growing when its file system has only so many bytes free.
pub const FREE_BYTES_MIN: u64 = 256 << 20;
/// The refusals of one day use at most 1/N of the log: less than half of it in a month.
pub const REFUSAL_SHARE_DIVISOR: u64 = 64;
/// Distinct refusals that are remembered to collapse their repetitions.
pub const REPEATS_MAX: usize = 1_024;

/// Timeout for a flush of the writer.
pub const FLUSH_TIMEOUT: Duration = Duration::from_secs(2);

const _: () = assert!(RECORDS_PER_WRITE < RECORDS_QUEUED_MAX);
const _: () = assert!(BATCH_DELAY.as_millis() < FLUSH_TIMEOUT.as_millis());
const _: () = assert!(NAME_BYTES_MAX > mail_model::LOCAL_BYTES_MAX + mail_model::DOMAIN_BYTES_MAX + 3);
// Ten names, one Message-ID and two texts, each byte escaped as six, the accounts, and the names of the fields.
const _: () = assert!(
    LINE_BYTES_MAX
        > 6 * (10 * NAME_BYTES_MAX + MESSAGE_ID_BYTES_MAX + 2 * TEXT_BYTES_MAX) + 21 * ACCOUNTS_PER_RECORD_MAX + 1_024
);
const _: () = assert!(FLUSH_TIMEOUT.as_secs() < SEARCH_TIME_MAX.as_secs());

mail_model::limits_table!("node: delivery log":
    RECORDS_QUEUED_MAX, RECORDS_PER_WRITE, BATCH_DELAY as "GATHER", EXPIRY_INTERVAL as "EXPIRED_EVERY", NAME_BYTES_MAX,
    MESSAGE_ID_BYTES_MAX, TEXT_BYTES_MAX, LINE_BYTES_MAX, READ_BYTES, RECORDS_FOUND_MAX, SEARCH_TIME_MAX,
    FLUSH_TIMEOUT as "FLUSH_WITHIN", ACCOUNTS_PER_RECORD_MAX, NAME_LOOKUP_TIMEOUT as "NAMES_WITHIN",
    MAINTENANCE_INTERVAL as "TENDED_EVERY", FIRST_EXPIRY_DELAY as "EXPIRED_FIRST_AFTER",
    DISK_SHARE_DIVISOR as "DISK_PARTS", FREE_BYTES_MIN, REFUSAL_SHARE_DIVISOR as "REFUSAL_PARTS", REPEATS_MAX,
);
