//! Limits of DKIM signing, with compile-time checks of their relations.

use std::time::Duration;

use cluster_directory::limits::{DKIM_KEY_RETENTION_MS, DKIM_STEP_BYTES_MAX};
use mail_model::limits::DOMAIN_BYTES_MAX;

/// Age at which a cluster with a zone rotates its keys.
pub const DKIM_ROTATION_INTERVAL: Duration = Duration::from_secs(180 * 86_400);
/// Interval at which a node rereads the keys if the directory does not change.
pub const DKIM_POLL_INTERVAL: Duration = Duration::from_secs(2);
/// How long a message waits on a node that has not loaded the keys yet. Then the sender gets a temporary failure.
pub const DKIM_READY_TIMEOUT: Duration = Duration::from_secs(5);

/// Longest interval between DNS checks of a domain that lacks a record. The interval doubles, starting at [`DKIM_EVERY`].
pub const DKIM_MISSING_CHECK_INTERVAL_MAX: Duration = Duration::from_secs(300);
/// Interval between DNS checks of a domain that signs with the newest keys.
pub const DKIM_SIGNING_CHECK_INTERVAL: Duration = Duration::from_secs(3_600);
/// Maximum number of domains whose name servers are queried in one batch.
pub const DKIM_DOMAIN_BATCH_MAX: usize = 32;
/// Maximum number of name servers per zone, and of addresses per server, that are queried.
pub const DKIM_SERVERS_MAX: usize = 16;
/// Maximum number of CNAME aliases that are followed to a record.
pub const DKIM_ALIASES_MAX: usize = 4;
/// Maximum length of the text that explains which record a domain lacks, in bytes.
pub const DKIM_REASON_BYTES_MAX: usize = 600;

/// Maximum total size of the signed header fields, in bytes. A message with more is sent unsigned.
pub const SIGNED_FIELDS_BYTES_MAX: usize = 512 << 10;
/// Maximum number of signed header fields. A signature lists each field, and must fit into the message's prefix.
pub const SIGNED_FIELDS_MAX: usize = 48;

const _: () = assert!(2 * DKIM_KEY_RETENTION_MS < DKIM_ROTATION_INTERVAL.as_secs() * 1_000);
const _: () = assert!(DKIM_DOMAIN_BATCH_MAX * (DOMAIN_BYTES_MAX + DKIM_REASON_BYTES_MAX + 32) < DKIM_STEP_BYTES_MAX);
const _: () = assert!(DKIM_POLL_INTERVAL.as_secs() < DKIM_READY_TIMEOUT.as_secs());

mail_model::limits_table!("node: dkim":
    DKIM_ROTATION_INTERVAL as "DKIM_ROTATED_AFTER", DKIM_POLL_INTERVAL as "DKIM_EVERY",
    DKIM_READY_TIMEOUT as "DKIM_READY_WITHIN", DKIM_MISSING_CHECK_INTERVAL_MAX as "DKIM_LACKING_EVERY",
    DKIM_SIGNING_CHECK_INTERVAL as "DKIM_SIGNING_EVERY", DKIM_DOMAIN_BATCH_MAX as "DKIM_DOMAINS_AT_ONCE",
    DKIM_SERVERS_MAX, DKIM_ALIASES_MAX, DKIM_REASON_BYTES_MAX as "DKIM_LACK_BYTES_MAX", SIGNED_FIELDS_BYTES_MAX,
    SIGNED_FIELDS_MAX,
);
