//! Limits that several services share.

use std::time::Duration;

/// The number of keep-alive pings sent to the service manager in each watchdog period.
pub const PINGS_PER_WATCHDOG_PERIOD: u32 = 4;
/// The delay before a background worker is restarted after a panic.
pub const WORKER_RESTART_DELAY: Duration = Duration::from_secs(5);
/// How long a background worker counts as failing after a panic.
pub const WORKER_FAILING_PERIOD: Duration = Duration::from_secs(300);
/// Block cache of all shelves of the process, in bytes, unless the cluster file sets `cache_mib`.
pub const BLOCK_CACHE_BYTES: usize = 128 << 20;
/// Minimum interval between two events of one node about dropped mail.
pub const DROP_REPORT_INTERVAL: Duration = Duration::from_secs(600);
/// Minimum interval at which a worker checks the version of its parts of the directory, while only other parts change.
pub const DIRECTORY_CHECK_INTERVAL_MIN: Duration = Duration::from_millis(25);
/// Maximum number of pending events. Further events are only logged.
pub const EVENTS_PENDING_MAX: usize = 1_000;
/// Delay before events that the journal could not accept are sent again.
pub const EVENTS_RETRY_INTERVAL: Duration = Duration::from_secs(1);
/// How long an event stays open to collect further changes by the same administrator.
pub const EVENTS_SERIES_WINDOW: Duration = Duration::from_secs(2);
/// Timeout for saving the pending events to the state directory.
pub const EVENTS_SAVE_TIMEOUT: Duration = Duration::from_secs(1);
/// How long sessions get to close at shutdown.
pub const SESSION_SHUTDOWN_TIMEOUT: Duration = Duration::from_secs(5);

// A worker that panics at each start never appears healthy in between.
const _: () = assert!(WORKER_RESTART_DELAY.as_secs() < WORKER_FAILING_PERIOD.as_secs());

mail_model::limits_table!("node":
    PINGS_PER_WATCHDOG_PERIOD as "SIGNS_OF_LIFE_PER_WATCHDOG", WORKER_RESTART_DELAY as "WORKER_PAUSE",
    WORKER_FAILING_PERIOD as "WORKER_FAILING_FOR", BLOCK_CACHE_BYTES, DROP_REPORT_INTERVAL as "DROPPED_TOLD_EVERY",
    EVENTS_PENDING_MAX as "EVENTS_WAITING_MAX", EVENTS_RETRY_INTERVAL as "EVENTS_RETRY_EVERY",
    EVENTS_SERIES_WINDOW as "EVENTS_SERIES_WITHIN", EVENTS_SAVE_TIMEOUT as "EVENTS_SAVED_WITHIN",
    SESSION_SHUTDOWN_TIMEOUT as "SESSIONS_END_WITHIN", DIRECTORY_CHECK_INTERVAL_MIN,
);
