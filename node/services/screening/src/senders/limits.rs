//! Limits of the sender checks: what one message from an unauthenticated client can cost.

use std::time::Duration;

use mail_model::limits::DOMAIN_BYTES_MAX;
use net::limits::DNS_QUERY_TIMEOUT;

/// Timeout for the lookups of SPF, PTR, HELO and block lists, which run concurrently (RFC 7208 section 4.6.4).
pub const CLIENT_CHECK_TIMEOUT: Duration = Duration::from_secs(20);
/// Timeout for the key lookups of one message, and separately for its DMARC lookups.
pub const RECORD_LOOKUP_TIMEOUT: Duration = Duration::from_secs(20);

/// Maximum number of names from a client's PTR answer whose addresses are looked up.
pub const PTR_NAMES_MAX: usize = 3;

/// Maximum number of DKIM signatures of a message that are verified, counted from the top of the header.
pub const SIGNATURES_MAX: usize = 8;
/// Maximum concurrent key lookups for one message, for DKIM and separately for ARC.
pub const KEY_LOOKUP_CONCURRENCY: usize = 4;
/// Maximum number of sets in an ARC chain. A longer chain fails.
pub const ARC_SETS_MAX: usize = 10;
/// The number of labels of the longest name above a domain at which DMARC looks for a record (RFC 9989 section 4.10).
pub const DMARC_LABELS_MAX: usize = 7;

/// Maximum size of our Authentication-Results field. Signatures that do not fit are omitted.
pub const RESULTS_BYTES_MAX: usize = 2_560;
/// A foreign Authentication-Results field must name its server within this many bytes. Otherwise the field is removed.
pub const RESULTS_LOOKAHEAD_BYTES: usize = 2_048;

/// The number of consecutive messages for which the resolver or a block list must fail before `holdfast status` reports it.
pub const CONSECUTIVE_ERRORS_MAX: u32 = 5;
/// Time between two probes of the test entries of a block list.
pub const BLOCK_LIST_PROBE_INTERVAL: Duration = Duration::from_secs(300);
/// The probe interval after a probe has failed.
pub const BLOCK_LIST_RETRY_INTERVAL: Duration = Duration::from_secs(30);

// One query that times out leaves time for the others.
const _: () = assert!(DNS_QUERY_TIMEOUT.as_secs() < RECORD_LOOKUP_TIMEOUT.as_secs());
// Our name, and the results of DMARC, SPF, PTR and ARC, always fit.
const _: () = assert!(5 * (DOMAIN_BYTES_MAX + 192) < RESULTS_BYTES_MAX);

mail_model::limits_table!("node: senders":
    CLIENT_CHECK_TIMEOUT as "CLIENT_CHECKED_WITHIN", RECORD_LOOKUP_TIMEOUT as "RECORDS_FOUND_WITHIN",
    BLOCK_LIST_PROBE_INTERVAL, BLOCK_LIST_RETRY_INTERVAL, PTR_NAMES_MAX, SIGNATURES_MAX,
    KEY_LOOKUP_CONCURRENCY as "KEYS_AT_ONCE", ARC_SETS_MAX, DMARC_LABELS_MAX, RESULTS_BYTES_MAX,
    RESULTS_LOOKAHEAD_BYTES as "RESULTS_NAMED_WITHIN_BYTES", CONSECUTIVE_ERRORS_MAX as "ERRORS_IN_A_ROW_MAX",
);
