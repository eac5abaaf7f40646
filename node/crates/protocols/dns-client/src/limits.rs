//! Limits for querying several DNS servers.

use std::time::Duration;

/// DNS servers queried concurrently, so that one server being down adds no latency.
pub const DNS_SERVER_CONCURRENCY: usize = 2;
/// Time without an answer after which the next server is queried.
pub const DNS_NEXT_SERVER_DELAY: Duration = Duration::from_millis(500);
/// Datagrams sent to an unresponsive server in the first second.
pub const DNS_INITIAL_DATAGRAMS: usize = 3;
/// Interval between later retransmissions.
pub const DNS_RESEND_INTERVAL: Duration = Duration::from_secs(2);

mail_model::limits_table!("dns-client":
    DNS_SERVER_CONCURRENCY as "DNS_SERVERS_AT_ONCE", DNS_NEXT_SERVER_DELAY, DNS_INITIAL_DATAGRAMS as "DNS_FIRST_SENDS",
    DNS_RESEND_INTERVAL,
);
