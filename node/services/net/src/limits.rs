//! Limits of connections, HTTP and DNS queries.

use std::time::Duration;

/// How long a client may take for its handshake.
pub const HANDSHAKE_WITHIN: Duration = Duration::from_secs(20);
/// Largest header by which a balancer names its client, fields behind the addresses included. Those that are in use,
/// certificates of clients left out, stay below a quarter of it.
pub const PROXY_HEADER_BYTES_MAX: usize = 4 << 10;
/// How long a balancer may take for it. It is the first that it sends, and nothing goes back before.
pub const PROXY_HEADER_WITHIN: Duration = Duration::from_secs(5);
/// Connections that the kernel keeps while we are busy.
pub const BACKLOG: u32 = 1_024;
/// Pause after a failed accept, such as for want of file descriptors: others may close some meanwhile.
pub const ACCEPT_PAUSE: Duration = Duration::from_millis(200);
/// Bytes taken from a socket at a time.
pub const SOCKET_READ_BYTES: usize = 16 << 10;
/// How long a node waits for an answer of the DNS.
pub const QUESTION_WITHIN: Duration = Duration::from_secs(10);
/// Questions to the DNS that a node has open at once. Each needs up to four descriptors for each resolver that it asks.
pub const QUESTIONS_MAX: usize = 1_024;
/// Those of them that are not slow yet. A larger burst would overflow the socket of the resolver.
pub const QUESTIONS_FRESH_MAX: usize = 128;
/// Time after which a question is slow, and leaves its place to others: dead name servers must not delay living ones.
pub const QUESTION_SLOW_AFTER: Duration = Duration::from_millis(250);
/// Clients that are remembered for what they did lately, before those are looked for that can be forgotten. What is kept
/// then is bounded by what a node admits within the time that one client's allowance takes to fill up.
pub const CLIENTS_SWEPT_AT: usize = 1_024;
/// A refusal of a client is told in the trace this often for each network, with how many there were meanwhile.
pub const REFUSALS_TOLD_EVERY: Duration = Duration::from_secs(60);
/// Networks of which that is told within this time. Those of others are in the metrics only.
pub const REFUSALS_NETWORKS_MAX: usize = 1_024;
/// Connections of one account from one address. A program that watches every folder has one for each.
pub const ACCOUNT_CONNECTIONS_PER_CLIENT_MAX: usize = 256;
/// Connections of one account from all addresses: a mailbox that some hundred people share.
pub const ACCOUNT_CONNECTIONS_MAX: usize = 2_048;
/// Hosts of administrators, or of LMTP clients, that a node remembers. Strangers never displace their connections.
pub const VOUCHED_HOSTS_MAX: usize = 32;
/// Connections to the admin port at once. The first handshake of a new host has time until so many others have come.
pub const ADMIN_CONNECTIONS_MAX: usize = 1_024;
/// How long an administrator's tool may take for the head of a request.
pub const ADMIN_HEAD_WITHIN: Duration = Duration::from_secs(10);
/// How long one call may take, the longest check of an account included.
pub const ADMIN_CALL_WITHIN: Duration = Duration::from_secs(120);
/// Connections of administrators that one address may have: the others must find a place.
pub const ADMIN_CONNECTIONS_PER_CLIENT_MAX: usize = 16;

const _: () = assert!(VOUCHED_HOSTS_MAX * ADMIN_CONNECTIONS_PER_CLIENT_MAX < ADMIN_CONNECTIONS_MAX);
// Two unix addresses are the most that a header has before its fields.
const _: () = assert!(PROXY_HEADER_BYTES_MAX > 16 + 216 && PROXY_HEADER_BYTES_MAX <= 16 + u16::MAX as usize);
const _: () = assert!(PROXY_HEADER_WITHIN.as_secs() <= node_base::limits::SESSIONS_END_WITHIN.as_secs());

mail_model::limits_table!("node":
    HANDSHAKE_WITHIN, PROXY_HEADER_BYTES_MAX, PROXY_HEADER_WITHIN, BACKLOG, ACCEPT_PAUSE, SOCKET_READ_BYTES, QUESTION_WITHIN,
    QUESTIONS_MAX, QUESTIONS_FRESH_MAX, QUESTION_SLOW_AFTER, CLIENTS_SWEPT_AT, REFUSALS_TOLD_EVERY,
    REFUSALS_NETWORKS_MAX, ACCOUNT_CONNECTIONS_PER_CLIENT_MAX, ACCOUNT_CONNECTIONS_MAX, VOUCHED_HOSTS_MAX,
    ADMIN_CONNECTIONS_MAX, ADMIN_HEAD_WITHIN, ADMIN_CALL_WITHIN, ADMIN_CONNECTIONS_PER_CLIENT_MAX,
);
