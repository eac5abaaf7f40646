//! Limits of the admin API.

use std::time::Duration;

/// Queued deliveries after which one answer to an administrator ends.
pub const QUEUE_ROWS_MAX: usize = 1_000;
/// How often a node looks whether the groups that it leads hold mail.
pub const HELD_EVERY: Duration = Duration::from_secs(2);
/// Time after which it reads such a queue again, to see whose mail that is.
pub const HELD_READ_AGAIN_AFTER: Duration = Duration::from_secs(60);
/// One call that brings deleted mail back, or drops it, begins no further step after this time. The tool then calls again.
pub const UNDELETE_STEPS_WITHIN: Duration = Duration::from_secs(30);
/// After this time who asks for a comparison is told to ask again. It goes on meanwhile.
pub const COMPARED_WITHIN: Duration = Duration::from_secs(80);
/// How long `holdfast shelf add` waits until the new shelf is in use.
pub const NEW_SHELF_WITHIN: Duration = Duration::from_secs(10);

// The last question may begin just before.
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
