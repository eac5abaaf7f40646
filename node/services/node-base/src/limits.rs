//! Limits that several services share.

use std::time::Duration;

/// How often the service manager is told that the node is alive, in the time after which it would believe that it is not.
pub const SIGNS_OF_LIFE_PER_WATCHDOG: u32 = 4;
/// Pause before a background worker starts again after a panic.
pub const WORKER_PAUSE: Duration = Duration::from_secs(5);
/// A background worker counts as failing for so long after a panic.
pub const WORKER_FAILING_FOR: Duration = Duration::from_secs(300);
/// Block cache of all shelves of the process, in bytes.
pub const BLOCK_CACHE_BYTES: usize = 128 << 20;
/// Least time between two events of one node about that.
pub const DROPPED_TOLD_EVERY: Duration = Duration::from_secs(600);
/// Events that wait for the journal of the cluster. Over it, further ones are in the trace only.
pub const EVENTS_WAITING_MAX: usize = 1_000;
/// Pause before the journal is offered events again that it could not take.
pub const EVENTS_RETRY_EVERY: Duration = Duration::from_secs(1);
/// How long an event waits for further changes of the same administrator.
pub const EVENTS_SERIES_WITHIN: Duration = Duration::from_secs(2);
/// How long the state directory may hold up an event.
pub const EVENTS_SAVED_WITHIN: Duration = Duration::from_secs(1);
/// How long sessions get to say good-bye.
pub const SESSIONS_END_WITHIN: Duration = Duration::from_secs(5);

// A worker that panics at each start never looks well in between.
const _: () = assert!(WORKER_PAUSE.as_secs() < WORKER_FAILING_FOR.as_secs());

mail_model::limits_table!("node":
    SIGNS_OF_LIFE_PER_WATCHDOG, WORKER_PAUSE, WORKER_FAILING_FOR, BLOCK_CACHE_BYTES, DROPPED_TOLD_EVERY,
    EVENTS_WAITING_MAX, EVENTS_RETRY_EVERY, EVENTS_SERIES_WITHIN, EVENTS_SAVED_WITHIN, SESSIONS_END_WITHIN,
);
