//! Limits for reading the time zone.

use std::time::Duration;

/// How often a node reads the time zone from the policy.
pub const TIME_ZONE_POLL_INTERVAL: Duration = Duration::from_secs(1);
/// The poll interval until the directory has responded for the first time.
pub const TIME_ZONE_STARTUP_POLL_INTERVAL: Duration = Duration::from_millis(50);

mail_model::limits_table!("node: delivery":
    TIME_ZONE_POLL_INTERVAL as "TIME_ZONE_EVERY", TIME_ZONE_STARTUP_POLL_INTERVAL as "TIME_ZONE_FIRST_EVERY",
);
