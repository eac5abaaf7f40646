//! Limits of the admin API.

use std::time::Duration;

/// Number of queued deliveries after which a page of the queue listing ends.
pub const QUEUE_ROWS_MAX: usize = 1_000;
/// Interval at which a node checks the groups that it leads for held mail.
pub const HELD_EVERY: Duration = Duration::from_secs(2);
/// Interval after which a node rescans a queue with held mail, to find out whose mail is held.
pub const HELD_READ_AGAIN_AFTER: Duration = Duration::from_secs(60);
/// A call that undeletes or purges deleted mail starts no further step after this time. The command-line tool then calls again.
pub const UNDELETE_STEPS_WITHIN: Duration = Duration::from_secs(30);
/// After this time, a comparison call asks the caller to retry. The comparison continues in the background.
pub const COMPARED_WITHIN: Duration = Duration::from_secs(80);
/// How long `holdfast shelf add` waits until the new shelf is in use.
pub const NEW_SHELF_WITHIN: Duration = Duration::from_secs(10);

// The last request may start just before the deadline.
const _: () = assert!(
    COMPARED_WITHIN.as_millis() as u64 + replication::limits::DIGEST_MS + replication::limits::ATTEMPT_MS
        < net::limits::ADMIN_CALL_WITHIN.as_millis() as u64
);
const _: () = assert!(
    UNDELETE_STEPS_WITHIN.as_secs() + mailstore::limits::COMMAND_WITHIN.as_secs()
        < net::limits::ADMIN_CALL_WITHIN.as_secs()
);

mail_model::limits_table!("node":
    QUEUE_ROWS_MAX, HELD_EVERY, HELD_READ_AGAIN_AFTER, UNDELETE_STEPS_WITHIN, COMPARED_WITHIN,
    NEW_SHELF_WITHIN,
);
