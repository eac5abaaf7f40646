//! Limits for the contact with the system group.

use std::time::Duration;

/// How often a node with a zone or floating addresses asks a majority of the system group.
pub const CONTACT_INTERVAL: Duration = Duration::from_secs(1);
/// The timeout for one answer.
pub const CONTACT_TIMEOUT: Duration = Duration::from_secs(2);
/// How long an answer is valid. After that the zone answers SERVFAIL, and the kernel drops the floating addresses.
pub const CONTACT_TTL: Duration = Duration::from_secs(8);

mail_model::limits_table!("node: dns":
    CONTACT_INTERVAL as "CONTACT_EVERY", CONTACT_TIMEOUT as "CONTACT_WITHIN", CONTACT_TTL as "CONTACT_LASTS",
);
