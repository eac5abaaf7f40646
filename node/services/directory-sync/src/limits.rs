//! All limits of the copy from another directory server, and of its password checks.

use std::time::Duration;

/// Time to connect to a server of the source, including TLS and the bind of the service account.
pub const SOURCE_CONNECT_TIMEOUT: Duration = Duration::from_secs(3);
/// Time for one server to find a person and check the password.
pub const SOURCE_BIND_TIMEOUT: Duration = Duration::from_secs(3);
/// How long a login waits for the source in all, including the wait for its turn and failover.
pub const SOURCE_CHECK_TIMEOUT: Duration = Duration::from_secs(8);
/// Passwords that one node has the source check at a time.
pub const SOURCE_CHECK_CONCURRENCY: usize = 32;
/// How often a node tests a server that works, or that refuses the service account.
pub const SOURCE_PROBE_INTERVAL: Duration = Duration::from_secs(60);
/// Pause between tests of a server that does not answer.
pub const SOURCE_PROBE_RETRY_DELAY: Duration = Duration::from_secs(2);
/// Bytes of the reply to StartTLS, the only message that is read before the server has proved its name.
pub const START_TLS_REPLY_BYTES_MAX: usize = 512;

/// Time for one page of a search.
pub const SOURCE_PAGE_TIMEOUT: Duration = Duration::from_secs(60);
/// Entries in one page. OpenLDAP allows 500 by default, and Active Directory 1,000.
pub const SOURCE_PAGE_ENTRIES: u16 = 500;
/// Pages of one search, and ranges of one entry.
pub const SOURCE_PAGES_MAX: usize = 10_000;
/// Members of a group that are requested from Active Directory at a time. It allows 1,500 by default.
pub const SOURCE_RANGE_VALUES: usize = 1_000;

/// Accounts or teams that a copy changes concurrently, so that they share writes to the logs.
pub const SYNC_CONCURRENCY: usize = 64;
/// People that a copy adds, changes and activates together.
pub const SYNC_BATCH_PEOPLE: usize = 500;
/// Memberships, and likewise addresses, that a copy may always remove, whatever share of all they are.
pub const SYNC_LOSSES_FREE: usize = 20;
/// How often a node reads the report of the latest copy, and checks whether it has to run the next.
pub const SYNC_POLL_INTERVAL: Duration = Duration::from_secs(2);
/// Longest pause after a failed copy.
pub const SYNC_RETRY_DELAY: Duration = Duration::from_secs(60);
/// How long a copy may be overdue before that is a problem.
pub const SYNC_STALE_AFTER: Duration = Duration::from_secs(3_600);
/// Changes that the outcome of a copy lists, and likewise held removals and skipped entries.
pub const SYNC_LINES_MAX: usize = 10_000;
/// Bytes of one such line, or of an error.
pub const SYNC_LINE_BYTES_MAX: usize = 400;
/// Skipped entries that the directory keeps of the latest copy.
pub const SYNC_REASONS_KEPT: usize = 10;

// A login outlasts one hanging server.
const _: () =
    assert!(SOURCE_CONNECT_TIMEOUT.as_secs() + SOURCE_BIND_TIMEOUT.as_secs() < SOURCE_CHECK_TIMEOUT.as_secs());
const _: () = assert!((SYNC_REASONS_KEPT + 2) * SYNC_LINE_BYTES_MAX < cluster_directory::limits::SYNC_REPORT_BYTES_MAX);
// A change also has a name, and JSON adds to both.
const _: () = assert!(3 * SYNC_LINES_MAX * (2 * SYNC_LINE_BYTES_MAX + 200) < cluster_config::limits::REPLY_BYTES_MAX);

mail_model::limits_table!("directory-sync":
    SOURCE_CONNECT_TIMEOUT, SOURCE_BIND_TIMEOUT, SOURCE_CHECK_TIMEOUT, SOURCE_CHECK_CONCURRENCY, SOURCE_PROBE_INTERVAL,
    SOURCE_PROBE_RETRY_DELAY, START_TLS_REPLY_BYTES_MAX, SOURCE_PAGE_TIMEOUT, SOURCE_PAGE_ENTRIES, SOURCE_PAGES_MAX,
    SOURCE_RANGE_VALUES, SYNC_CONCURRENCY,
    SYNC_BATCH_PEOPLE, SYNC_LOSSES_FREE, SYNC_POLL_INTERVAL, SYNC_RETRY_DELAY, SYNC_STALE_AFTER,
    SYNC_LINES_MAX, SYNC_LINE_BYTES_MAX, SYNC_REASONS_KEPT,
);
