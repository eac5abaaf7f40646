//! Limits of the zone and the floating addresses, with compile-time checks of their relations.

use std::time::Duration;

use cluster_config::limits::ZONE_TTL_S;
use membership::contact::limits::{CONTACT_INTERVAL, CONTACT_TIMEOUT, CONTACT_TTL};
use replication::limits::{ELECTION_TIMEOUT_MS_MAX, LIVENESS_TIMEOUT_MS};

/// After a node goes silent, new connections reach a healthy one within this time.
pub const FAILOVER_TIME_MAX: Duration = Duration::from_secs(40);

/// Largest query, in bytes.
pub const DNS_QUERY_BYTES_MAX: usize = 1_232;
/// Largest answer over UDP, in bytes. It crosses any IPv6 link without fragmentation.
pub const DNS_DATAGRAM_BYTES_MAX: u16 = 1_232;
/// UDP rate limit per address, in bytes per second. A site's network gets 4 times as much, and a provider's network 16 times.
/// Above the limit, answers are truncated ("use TCP"), so spoofing the source gains nothing.
pub const DNS_BYTES_PER_SECOND: u64 = 16 << 10;
/// Connections to the listener `dns` that are open at once.
pub const DNS_CONNECTIONS_MAX: usize = 256;
/// Such connections per client.
pub const DNS_CONNECTIONS_PER_CLIENT_MAX: usize = 16;
/// Maximum lifetime of such a connection.
pub const DNS_CONNECTION_TIMEOUT: Duration = Duration::from_secs(10);

/// After SERVFAIL, a resolver has this long to ask the other nodes before it gets the last known records.
pub const LAST_RESORT_DELAY: Duration = Duration::from_secs(2);
/// A resolver that repeats its query within this time is assumed to have got no answer from another node.
pub const LAST_RESORT_WINDOW: Duration = Duration::from_secs(20);
/// Failed queries that a node remembers.
pub const LAST_RESORT_QUERIES_MAX: usize = 20_000;

// Resolvers that prefetch do so in the last tenth of the TTL.
const _: () = assert!(LAST_RESORT_WINDOW.as_secs() < ZONE_TTL_S as u64 * 9 / 10);

/// How long the holder of the floating addresses may be silent before it loses them.
pub const HOLDER_SILENCE_TIMEOUT: Duration = Duration::from_secs(2);
/// How long the next holder waits after that timeout. The kernel drops an address up to two seconds late.
pub const ADDRESS_OVERLAP_DELAY: Duration = Duration::from_secs(10);
/// How long a drained or unhealthy node waits for others to claim unheld floating addresses.
pub const UNHEALTHY_CLAIM_DELAY: Duration = Duration::from_secs(3);
/// How long a node does not claim the floating addresses after the kernel refused one.
pub const CLAIM_FAILURE_BACKOFF: Duration = Duration::from_secs(30);
/// How many times a new holder announces the addresses and prompts the previous holder's clients, since frames may be lost.
pub const INITIAL_ANNOUNCEMENTS: u64 = 5;
/// The holder repeats the announcement after this many renewals.
pub const RENEWALS_PER_ANNOUNCEMENT: u64 = 30;
/// Interval at which the holder lists its connections for another node. The other nodes take turns requesting the list.
pub const CONNECTION_LIST_INTERVAL: Duration = Duration::from_secs(1);
/// Timeout for a stopping node to hand over the floating addresses.
pub const ADDRESS_HANDOVER_TIMEOUT: Duration = Duration::from_secs(1);

// An election in the system group interrupts neither DNS answers nor floating addresses.
const _: () = assert!(
    (CONTACT_INTERVAL.as_secs() + CONTACT_TIMEOUT.as_secs()) * 1_000 + 2 * ELECTION_TIMEOUT_MS_MAX
        < CONTACT_TTL.as_secs() * 1_000
);
const _: () = assert!(
    LIVENESS_TIMEOUT_MS / 1_000 + 1 + CONTACT_TTL.as_secs() + (ZONE_TTL_S as u64) < FAILOVER_TIME_MAX.as_secs()
);
const _: () = assert!(CONTACT_TTL.as_secs() + 2 <= ADDRESS_OVERLAP_DELAY.as_secs());
const _: () = assert!(
    CONTACT_TTL.as_secs()
        + HOLDER_SILENCE_TIMEOUT.as_secs()
        + UNHEALTHY_CLAIM_DELAY.as_secs()
        + ADDRESS_OVERLAP_DELAY.as_secs()
        < FAILOVER_TIME_MAX.as_secs()
);
// The addresses remain until the sessions have closed.
const _: () =
    assert!(node_base::limits::SESSION_SHUTDOWN_TIMEOUT.as_secs() + CONTACT_INTERVAL.as_secs() < CONTACT_TTL.as_secs());

mail_model::limits_table!("node: dns":
    FAILOVER_TIME_MAX as "FAILOVER_WITHIN", DNS_QUERY_BYTES_MAX, DNS_DATAGRAM_BYTES_MAX, DNS_BYTES_PER_SECOND,
    DNS_CONNECTIONS_MAX, DNS_CONNECTIONS_PER_CLIENT_MAX, DNS_CONNECTION_TIMEOUT as "DNS_CONNECTION_WITHIN",
    HOLDER_SILENCE_TIMEOUT as "HOLDER_SILENT_AFTER", ADDRESS_OVERLAP_DELAY as "OVERLAP_ENDS_AFTER",
    UNHEALTHY_CLAIM_DELAY as "RELUCTANT_FOR", CLAIM_FAILURE_BACKOFF as "UNFIT_FOR",
    INITIAL_ANNOUNCEMENTS as "FIRST_ANNOUNCEMENTS", RENEWALS_PER_ANNOUNCEMENT,
    CONNECTION_LIST_INTERVAL as "LISTED_EVERY", ADDRESS_HANDOVER_TIMEOUT as "TURN_END_WITHIN",
    LAST_RESORT_DELAY, LAST_RESORT_WINDOW, LAST_RESORT_QUERIES_MAX,
);
