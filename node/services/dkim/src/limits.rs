//! Limits of DKIM signing, with compile-time checks of their relations.

use std::time::Duration;

use cluster_directory::limits::{DKIM_KEPT_MS, DKIM_STEP_BYTES_MAX};
use mail_model::limits::DOMAIN_BYTES_MAX;

/// A cluster with a zone makes new keys when the present ones are this old.
pub const DKIM_ROTATED_AFTER: Duration = Duration::from_secs(180 * 86_400);
/// Interval at which a node rereads the keys if the directory does not change.
pub const DKIM_EVERY: Duration = Duration::from_secs(2);
/// How long a message waits on a node that has not loaded the keys yet. Then the sender gets a temporary failure.
pub const DKIM_READY_WITHIN: Duration = Duration::from_secs(5);

/// Longest interval between DNS checks of a domain that lacks a record. The interval doubles, starting at [`DKIM_EVERY`].
pub const DKIM_LACKING_EVERY: Duration = Duration::from_secs(300);
/// Interval between DNS checks of a domain that signs with the newest keys.
pub const DKIM_SIGNING_EVERY: Duration = Duration::from_secs(3_600);
/// Domains whose name servers are asked at once.
pub const DKIM_DOMAINS_AT_ONCE: usize = 32;
/// Name servers of one zone, and addresses of one server, that are asked.
pub const DKIM_SERVERS_MAX: usize = 16;
/// Aliases that may lead to a record.
pub const DKIM_ALIASES_MAX: usize = 4;
/// Bytes of the text that says what a domain lacks.
pub const DKIM_LACK_BYTES_MAX: usize = 600;

/// Bytes of the header fields that are signed. A message with more leaves unsigned.
pub const SIGNED_FIELDS_BYTES_MAX: usize = 512 << 10;
/// The number of these fields. A signature names each, and has to fit into the prefix.
pub const SIGNED_FIELDS_MAX: usize = 48;
/// Bytes of a canonical body that are hashed at once.
pub const HASHED_AT_ONCE_BYTES: usize = 8 << 10;

const _: () = assert!(2 * DKIM_KEPT_MS < DKIM_ROTATED_AFTER.as_secs() * 1_000);
const _: () = assert!(DKIM_DOMAINS_AT_ONCE * (DOMAIN_BYTES_MAX + DKIM_LACK_BYTES_MAX + 32) < DKIM_STEP_BYTES_MAX);
const _: () = assert!(DKIM_EVERY.as_secs() < DKIM_READY_WITHIN.as_secs());

mail_model::limits_table!("node: dkim":
    DKIM_ROTATED_AFTER, DKIM_EVERY, DKIM_READY_WITHIN, DKIM_LACKING_EVERY, DKIM_SIGNING_EVERY, DKIM_DOMAINS_AT_ONCE,
    DKIM_SERVERS_MAX, DKIM_ALIASES_MAX, DKIM_LACK_BYTES_MAX, SIGNED_FIELDS_BYTES_MAX, SIGNED_FIELDS_MAX, HASHED_AT_ONCE_BYTES,
);
