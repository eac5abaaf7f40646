//! Limits of DKIM signing, with compile-time checks of their relations.

use std::time::Duration;

use cluster_directory::limits::{DKIM_KEPT_MS, DKIM_STEP_BYTES_MAX};
use mail_model::limits::DOMAIN_BYTES_MAX;

/// Age at which a cluster with a zone rotates its keys.
pub const DKIM_ROTATED_AFTER: Duration = Duration::from_secs(180 * 86_400);
/// Interval at which a node rereads the keys if the directory does not change.
pub const DKIM_EVERY: Duration = Duration::from_secs(2);
/// How long a message waits on a node that has not loaded the keys yet. Then the sender gets a temporary failure.
pub const DKIM_READY_WITHIN: Duration = Duration::from_secs(5);

/// Longest interval between DNS checks of a domain that lacks a record. The interval doubles, starting at [`DKIM_EVERY`].
pub const DKIM_LACKING_EVERY: Duration = Duration::from_secs(300);
/// Interval between DNS checks of a domain that signs with the newest keys.
pub const DKIM_SIGNING_EVERY: Duration = Duration::from_secs(3_600);
/// Maximum number of domains whose name servers are queried in one batch.
pub const DKIM_DOMAINS_AT_ONCE: usize = 32;
/// Maximum number of name servers per zone, and of addresses per server, that are queried.
pub const DKIM_SERVERS_MAX: usize = 16;
/// Maximum number of CNAME aliases that are followed to a record.
pub const DKIM_ALIASES_MAX: usize = 4;
/// Maximum length of the text that explains which record a domain lacks, in bytes.
pub const DKIM_LACK_BYTES_MAX: usize = 600;

/// Maximum total size of the signed header fields, in bytes. A message with more is sent unsigned.
pub const SIGNED_FIELDS_BYTES_MAX: usize = 512 << 10;
/// Maximum number of signed header fields. A signature lists each field, and must fit into the message's prefix.
pub const SIGNED_FIELDS_MAX: usize = 48;
/// Size of the buffer in which a canonical body is collected for hashing, in bytes.
pub const HASHED_AT_ONCE_BYTES: usize = 8 << 10;

const _: () = assert!(2 * DKIM_KEPT_MS < DKIM_ROTATED_AFTER.as_secs() * 1_000);
const _: () = assert!(DKIM_DOMAINS_AT_ONCE * (DOMAIN_BYTES_MAX + DKIM_LACK_BYTES_MAX + 32) < DKIM_STEP_BYTES_MAX);
const _: () = assert!(DKIM_EVERY.as_secs() < DKIM_READY_WITHIN.as_secs());

mail_model::limits_table!("node: dkim":
    DKIM_ROTATED_AFTER, DKIM_EVERY, DKIM_READY_WITHIN, DKIM_LACKING_EVERY, DKIM_SIGNING_EVERY, DKIM_DOMAINS_AT_ONCE,
    DKIM_SERVERS_MAX, DKIM_ALIASES_MAX, DKIM_LACK_BYTES_MAX, SIGNED_FIELDS_BYTES_MAX, SIGNED_FIELDS_MAX, HASHED_AT_ONCE_BYTES,
);
