//! Every bound of the courier, in one place, with the relations between them proved.

use std::time::Duration;

/// Connections to other sites that a node uses at once. Most of them only wait, and cost a descriptor each.
pub(super) const CONNECTIONS_MAX: usize = 4_096;
/// Those of them that are being made to hosts which are unknown or dead.
pub(super) const TRIALS_MAX: usize = 3_072;
/// Those of these whose host has failed the last time.
pub(super) const RETRIALS_MAX: usize = 1_024;
/// Connections that are at work at once. Only these read messages, so this bounds memory and the load on the shelves.
pub(super) const TURNS_MAX: usize = 256;
/// Time after which a connection that is not made yet gives its turn to the next.
pub(super) const CONNECT_SLOW_AFTER: Duration = Duration::from_millis(100);
/// Time after which a connection that waits for its server does so.
pub(super) const REPLY_SLOW_AFTER: Duration = Duration::from_secs(1);

/// Connections of the whole cluster to one address of an MX host or smarthost. Each node that sends has an equal part.
pub(super) const HOST_CONNECTIONS_MAX: usize = 20;
/// Connections that a host may get in addition, for each one that it has taken. It begins with one.
pub(super) const WIDENED_BY: usize = 2;
/// Time for which a host gets no more connections than it had when it refused a further one.
pub(super) const NARROWED_FOR: Duration = Duration::from_mins(1);
/// Parcels that wait for one host, unless it is the smarthost for all. Further ones go back to the queue.
pub(super) const HOST_WAITING_MAX: usize = 2_048;
/// How long a parcel waits for a connection to a busy host.
pub(super) const HOST_AWAITED: Duration = Duration::from_mins(1);
/// Time after which a host is silent that has not got its first connection ready.
pub(super) const SILENT_AFTER: Duration = Duration::from_secs(2);
/// Parcels that wait for silent hosts, all together. The queue has only so many under claims, and the living need the rest.
pub(super) const SILENT_WAITING_MAX: usize = 1_024;
/// Least time for which a parcel stays in the queue after the courier has handed it back untried.
pub(super) const PUT_OFF_MIN: Duration = Duration::from_secs(1);
/// The most, however long the backlog of its host is.
pub(super) const PUT_OFF_MAX: Duration = Duration::from_mins(5);
/// Time for which a host is left alone after a failure. Each further failure doubles it.
pub(super) const REST_MIN: Duration = Duration::from_secs(5);
/// The most that this time may be. It is short, so that `holdfast queue retry` soon reaches a host that has been mended.
pub(super) const REST_MAX: Duration = Duration::from_mins(1);
/// Time for which a node remembers a host that it has no mail for.
pub(super) const HOST_KEPT: Duration = Duration::from_mins(30);
/// Hosts that it remembers. Beyond that it forgets all that it is not using.
pub(super) const HOSTS_KEPT_MAX: usize = 65_536;

/// Connections that are kept open for the next message.
pub(super) const IDLE_MAX: usize = 1_024;
/// How long such a connection is kept.
pub(super) const IDLE_KEPT: Duration = Duration::from_secs(4);
/// Transactions of one connection. Servers have such limits, and do not tell them.
pub(super) const TRANSACTIONS_MAX: u32 = 100;
/// How often idle connections are closed, and what has expired is forgotten.
pub(super) const TIDY_EVERY: Duration = Duration::from_secs(1);

/// How long a host may take to accept a connection: five tries of the kernel.
pub(super) const CONNECT_WITHIN: Duration = Duration::from_secs(20);
/// How long it may take for its TLS handshake.
pub(super) const HANDSHAKE_WITHIN: Duration = Duration::from_mins(1);
/// How long it may take to read one piece of a message (RFC 5321 4.5.3.2.5), and the store to give one.
pub(super) const PIECE_WITHIN: Duration = Duration::from_mins(3);
/// Bytes of replies that are taken from a socket at a time.
pub(super) const READ_BYTES: usize = 2 << 10;

/// How long getting an access token for a smarthost may take.
pub(super) const TOKEN_TIMEOUT: Duration = Duration::from_secs(30);
/// Largest answer of a token endpoint, in bytes.
pub(super) const TOKEN_ANSWER_BYTES_MAX: usize = 64 << 10;
/// Longest time for which a token is used, whatever the endpoint says.
pub(super) const TOKEN_LIFETIME_MAX: Duration = Duration::from_hours(1);
/// A token is replaced so long before it expires.
pub(super) const TOKEN_EXPIRY_MARGIN: Duration = Duration::from_mins(1);

/// MX hosts of one domain that count: the most preferred ones.
pub(super) const MX_HOSTS_MAX: usize = 16;
/// Addresses of one host that count.
pub(super) const HOST_ADDRESSES_MAX: usize = 4;
/// Addresses that one attempt connects to.
pub(super) const ADDRESSES_TRIED_MAX: usize = 10;
/// Servers that one attempt offers the message to, while they answer "later".
pub(super) const SERVERS_TRIED_MAX: usize = 2;
/// Least time for which an answer or a failure of the DNS is kept.
pub(super) const ROUTE_KEPT_MIN: Duration = Duration::from_secs(10);
/// The most, whatever its TTL says. The resolver keeps it longer.
pub(super) const ROUTE_KEPT_MAX: Duration = Duration::from_mins(10);
/// Domains, and hosts, whose answers are kept.
pub(super) const ROUTES_KEPT_MAX: usize = 32_768;

/// Largest policy of MTA-STS, in bytes (RFC 8461 3.3).
pub(super) const POLICY_BYTES_MAX: usize = 64 << 10;
/// Patterns of MX hosts in one policy.
pub(super) const POLICY_HOSTS_MAX: usize = 100;
/// How long fetching a policy may take.
pub(super) const POLICY_WITHIN: Duration = Duration::from_secs(45);
/// Policies that are fetched at once.
pub(super) const POLICY_FETCHES_MAX: usize = 256;
/// Time after which a policy is fetched again although its id is the same.
pub(super) const POLICY_REFRESHED_AFTER: Duration = Duration::from_hours(24);
/// Time after which a fetch that failed is tried again (RFC 8461 3.3).
pub(super) const POLICY_RETRY_AFTER: Duration = Duration::from_mins(5);
/// Longest time for which a policy holds: a year (RFC 8461 3.2).
pub(super) const POLICY_KEPT_MAX: Duration = Duration::from_secs(31_557_600);
/// Policies that a node keeps. The one that was fetched longest ago makes room.
pub(super) const POLICIES_KEPT_MAX: usize = 16_384;

const _: () = assert!(RETRIALS_MAX < TRIALS_MAX && TRIALS_MAX + TURNS_MAX < CONNECTIONS_MAX);
const _: () = assert!(HOST_CONNECTIONS_MAX < TURNS_MAX && HOST_ADDRESSES_MAX < ADDRESSES_TRIED_MAX);
const _: () = assert!(CONNECT_WITHIN.as_secs() < HOST_AWAITED.as_secs() && REST_MAX.as_secs() < HOST_KEPT.as_secs());
const _: () = assert!(2 * CONNECT_WITHIN.as_secs() < POLICY_WITHIN.as_secs());

mail_model::limits_table!("node: courier":
    CONNECTIONS_MAX, TRIALS_MAX, RETRIALS_MAX, TURNS_MAX, CONNECT_SLOW_AFTER, REPLY_SLOW_AFTER,
    HOST_CONNECTIONS_MAX, WIDENED_BY, NARROWED_FOR, HOST_WAITING_MAX, HOST_AWAITED, SILENT_AFTER, SILENT_WAITING_MAX,
    PUT_OFF_MIN, PUT_OFF_MAX, REST_MIN, REST_MAX, HOST_KEPT, HOSTS_KEPT_MAX, IDLE_MAX, IDLE_KEPT, TRANSACTIONS_MAX, TIDY_EVERY,
    CONNECT_WITHIN, HANDSHAKE_WITHIN, PIECE_WITHIN, READ_BYTES,
    TOKEN_TIMEOUT, TOKEN_ANSWER_BYTES_MAX, TOKEN_LIFETIME_MAX, TOKEN_EXPIRY_MARGIN,
    MX_HOSTS_MAX, HOST_ADDRESSES_MAX, ADDRESSES_TRIED_MAX, SERVERS_TRIED_MAX, ROUTE_KEPT_MIN, ROUTE_KEPT_MAX, ROUTES_KEPT_MAX,
    POLICY_BYTES_MAX, POLICY_HOSTS_MAX, POLICY_WITHIN, POLICY_FETCHES_MAX, POLICY_REFRESHED_AFTER, POLICY_RETRY_AFTER,
    POLICY_KEPT_MAX, POLICIES_KEPT_MAX,
);
