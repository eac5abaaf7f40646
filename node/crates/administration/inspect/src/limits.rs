//! The limits of the self-test, of the DNS checks and of the list of problems.

use std::time::Duration;

use cluster_config::limits::MTA_STS_MX_MAX;
use mail_model::DOMAIN_BYTES_MAX;

/// A port that accepts no connection within this time counts as closed. It allows for one lost packet.
pub const PROBE_CONNECT_TIMEOUT: Duration = Duration::from_millis(2_500);
/// Timeout for the greeting, TLS and a few commands on an open port.
pub const PROBE_SESSION_TIMEOUT: Duration = Duration::from_secs(4);
/// Largest answer that the self-test reads.
pub const PROBE_ANSWER_BYTES_MAX: u64 = 8 << 10;
/// Domains whose MTA-STS policy the self-test fetches from each node: the first ones of the cluster file.
pub const PROBE_POLICIES_MAX: usize = 8;

// A whole policy fits, with the response header.
const _: () = assert!(MTA_STS_MX_MAX * (DOMAIN_BYTES_MAX + 8) + 1_024 < PROBE_ANSWER_BYTES_MAX as usize);

/// Characters of a shelf's reason that the list of problems quotes.
pub const SHELF_REASON_CHARS_MAX: usize = 160;

/// Characters of a site's name or of a label that a sentence quotes.
pub const LABEL_CHARS_MAX: usize = 40;
/// Sites, racks or nodes that a sentence names. It counts the others.
pub const LISTED_NAMES_MAX: usize = 5;

/// A standby that lags by more is a problem. A healthy one lags by less than a second.
pub const STANDBY_LAG_MAX: Duration = Duration::from_secs(30);

/// A shelf that will be full within this many days is a problem.
pub const FULL_SOON_DAYS: u64 = 30;
/// The advised maximum of mail in one group, in bytes. A larger group gets a note.
pub const ADVISED_GROUP_BYTES_MAX: u64 = 100 << 30;

/// Timeout for one query of `dns check`.
pub const DNS_QUERY_TIMEOUT: Duration = Duration::from_secs(4);
/// Retries of a failed DNS query.
pub const DNS_RETRIES: usize = 1;
/// Domains that `dns check` checks concurrently, each with a dozen queries.
pub const DNS_DOMAIN_CONCURRENCY: usize = 2;
/// The TTL that `dns show` gives a record, in seconds.
pub const RECORD_TTL_S: u32 = 3_600;
/// The TTL of records that change when nodes are added or removed, in seconds.
pub const NODE_RECORD_TTL_S: u32 = 300;

mail_model::limits_table!("inspect":
    PROBE_CONNECT_TIMEOUT as "PROBE_ACCEPTED_WITHIN", PROBE_SESSION_TIMEOUT as "PROBE_TALK_WITHIN",
    PROBE_ANSWER_BYTES_MAX, PROBE_POLICIES_MAX,
    SHELF_REASON_CHARS_MAX, LABEL_CHARS_MAX, LISTED_NAMES_MAX, STANDBY_LAG_MAX, FULL_SOON_DAYS, ADVISED_GROUP_BYTES_MAX,
    DNS_QUERY_TIMEOUT as "DNS_ANSWER_WITHIN", DNS_RETRIES, DNS_DOMAIN_CONCURRENCY as "DNS_DOMAINS_AT_ONCE",
    RECORD_TTL_S, NODE_RECORD_TTL_S,
);
