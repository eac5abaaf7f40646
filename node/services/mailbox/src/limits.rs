//! The limits of searching, sorting and threading.

use std::time::Duration;

/// How long a reader's shares and teams are used without reading them again, if the directory has not changed at all.
pub const ACTOR_CACHE_TTL_MS: u64 = 1_000;

/// A page of rows is read as one range if it has at most this many messages per requested message.
pub const ROWS_READ_PER_REQUESTED_MAX: usize = 8;
/// Fewest messages for which sorting, threading and fetching open the index.
pub const INDEX_READ_MESSAGES_MIN: usize = 8;
/// Messages of a mailbox that wait until they are indexed together. Each search reads the waiting ones.
pub const INDEX_BATCH_MESSAGES: usize = 32;
/// Messages whose headers and previews a command reads from the index at a time.
pub const INDEX_PAGE_MESSAGES: usize = 512;
/// Index files that one search reads concurrently.
pub const INDEX_READS_PER_SEARCH: usize = 4;
/// Threads that use the index files of one shelf.
pub const INDEX_THREADS_PER_SHELF: usize = 8;
/// How long a command waits for an index file before it reads the messages instead.
pub const INDEX_READ_TIMEOUT: Duration = Duration::from_secs(5);
/// Messages whose flags are processed before the task yields.
pub const MESSAGES_PER_YIELD: usize = 4_096;
/// Timeout of one search. A search can read a few gigabytes of text in that time.
pub const SEARCH_TIMEOUT: Duration = Duration::from_secs(10 * 60);
/// Interval between progress reports of a long search. Shorter than the timeouts of clients and NAT routers.
pub const SEARCH_PROGRESS_INTERVAL: Duration = Duration::from_secs(15);
/// Maximum number of strings that one search looks for in messages. Each string costs time for every octet read.
pub const SEARCH_STRINGS_MAX: usize = 64;
/// Strings that one search looks up in the index. Further ones are looked for in messages. A word of JMAP's `text` counts as six.
pub const SEARCH_LOOKUPS_MAX: usize = 192;
/// Maximum bytes of selected header fields that a search buffers per message.
pub const SEARCH_FIELD_BYTES_MAX: usize = 256 << 10;
/// Octets that a search scans before the task yields: less than a millisecond.
pub const SEARCH_BYTES_PER_YIELD: usize = 64 << 10;
/// The octets that evaluating a filter for one message counts as.
pub const SEARCH_BYTES_PER_MESSAGE: usize = 4 << 10;
/// A search reads small messages in batches. A batch ends when it has this many bytes, and two batches are in memory.
pub const SEARCH_BATCH_BYTES: u64 = 256 << 10;
/// Messages in one such batch.
pub const SEARCH_BATCH_MESSAGES: usize = 64;
/// Bytes of a subject or name that a sort compares.
pub const SORT_TEXT_BYTES_MAX: usize = 256;
/// Maximum memory of one sort, in bytes. That is enough for the dates of a full mailbox, or for 500,000 typical subjects.
pub const SORT_BYTES_MAX: usize = 64 << 20;
/// Messages of one threading run. Each takes about 150 bytes.
pub const THREAD_MESSAGES_MAX: usize = 500_000;
/// Maximum number of missing messages, which threading knows only from references. References to further missing messages are
/// ignored.
pub const THREAD_MISSING_MAX: usize = 250_000;
/// Steps that one threading run spends on loop detection. A link that needs more is not made. Only forged references need many.
pub const THREAD_STEPS_MAX: usize = 20_000_000;
/// Sorting, threading, copying or moving more messages than this is a heavy operation.
pub const LIGHT_MESSAGES_MAX: usize = 1_000;
/// Messages whose catalogs a node caches, unless `jmap_cache_messages` is set. Each takes up to 650 bytes. The catalog that was
/// used last stays, whatever its size.
pub const CATALOG_CACHE_EMAILS_MAX: usize = 1 << 20;
/// What a small catalog counts as.
pub const CATALOG_EMAILS_MIN: usize = 64;
/// Attempts to read a catalog while its account changes faster than the change log can tell.
pub const CATALOG_LOAD_ATTEMPTS_MAX: usize = 3;
/// Sent messages of an account whose recipients are suggested. Of more, the newest ones count.
pub const RECIPIENT_MESSAGES_MAX: usize = 200_000;
/// Bytes of the name of a suggested recipient. The rest is cut off.
pub const RECIPIENT_NAME_BYTES_MAX: usize = 255;
/// Memory for the recipients of one account. Beyond this, those of the oldest messages are left out.
pub const RECIPIENT_BYTES_PER_ACCOUNT: usize = 48 << 20;
/// Memory for the recipients of all accounts at a node. 50,000 messages to 5,000 people take about 5 MiB.
pub const RECIPIENT_CACHE_BYTES_MAX: usize = 192 << 20;
/// What an account with few recipients counts as in that cache.
pub const RECIPIENT_CACHE_ENTRY_BYTES_MIN: usize = 64 << 10;
/// The age at which a sent message counts half as much for the rank of its recipients.
pub const RECIPIENT_HALF_LIFE: Duration = Duration::from_hours(180 * 24);
/// How long a change of grants waits for the groups that store its notifications.
pub const SHARE_NOTIFICATION_TIMEOUT: Duration = Duration::from_secs(2);
/// How long a heavy operation waits for a permit.
pub const HEAVY_PERMIT_TIMEOUT: Duration = Duration::from_mins(5);
/// How often a waiting operation checks whether it was cancelled.
pub const CANCEL_CHECK_INTERVAL: Duration = Duration::from_secs(1);

const _: () = assert!(2 * RECIPIENT_BYTES_PER_ACCOUNT <= RECIPIENT_CACHE_BYTES_MAX);
const _: () = assert!(HEAVY_PERMIT_TIMEOUT.as_secs() < SEARCH_TIMEOUT.as_secs());
const _: () = assert!(SEARCH_PROGRESS_INTERVAL.as_secs() < SEARCH_TIMEOUT.as_secs());

// `holdfast config show` lists these limits with the IMAP limits.
mail_model::limits_table!("node: imap":
    ROWS_READ_PER_REQUESTED_MAX as "ROWS_READ_PER_WANTED", INDEX_READ_MESSAGES_MIN as "FIELDS_READ_MESSAGES_MIN",
    INDEX_BATCH_MESSAGES,
    INDEX_PAGE_MESSAGES, INDEX_READS_PER_SEARCH, INDEX_THREADS_PER_SHELF, INDEX_READ_TIMEOUT,
    MESSAGES_PER_YIELD as "MESSAGES_PER_TURN", SEARCH_TIMEOUT as "SEARCH_WITHIN",
    SEARCH_PROGRESS_INTERVAL as "SEARCH_PROGRESS", SEARCH_STRINGS_MAX, SEARCH_FIELD_BYTES_MAX,
    SEARCH_BYTES_PER_YIELD as "SEARCH_BYTES_PER_TURN", SORT_TEXT_BYTES_MAX, SORT_BYTES_MAX, THREAD_MESSAGES_MAX,
    THREAD_MISSING_MAX, THREAD_STEPS_MAX, LIGHT_MESSAGES_MAX, HEAVY_PERMIT_TIMEOUT as "TURN_WITHIN",
    CANCEL_CHECK_INTERVAL as "TURN_CHECKED_EVERY", CATALOG_CACHE_EMAILS_MAX, CATALOG_EMAILS_MIN,
    CATALOG_LOAD_ATTEMPTS_MAX, SHARE_NOTIFICATION_TIMEOUT,
    RECIPIENT_MESSAGES_MAX, RECIPIENT_NAME_BYTES_MAX, RECIPIENT_BYTES_PER_ACCOUNT, RECIPIENT_CACHE_BYTES_MAX,
    RECIPIENT_CACHE_ENTRY_BYTES_MIN, RECIPIENT_HALF_LIFE,
    ACTOR_CACHE_TTL_MS, SEARCH_LOOKUPS_MAX, SEARCH_BYTES_PER_MESSAGE, SEARCH_BATCH_BYTES, SEARCH_BATCH_MESSAGES,
);
