//! Limits for checking the sender addresses.

use std::time::Duration;

/// How often a node checks the PTR record and the HELO name of its sender addresses.
pub const SENDER_CHECK_INTERVAL: Duration = Duration::from_secs(300);
/// The check interval while any of the addresses is unusable.
pub const UNFIT_SENDER_CHECK_INTERVAL: Duration = Duration::from_secs(5);

mail_model::limits_table!("node":
    SENDER_CHECK_INTERVAL as "FIT_SENDERS_EVERY", UNFIT_SENDER_CHECK_INTERVAL as "UNFIT_SENDERS_EVERY",
);
