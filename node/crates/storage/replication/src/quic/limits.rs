//! The limits of the inter-node transport, with compile-time checks of their relations.

use std::time::Duration;

use mail_model::limits::Bound;

use crate::limits::{BLOB_BYTES_MAX, COPY_BYTES_MAX, HEARTBEATS_PER_FRAME_MAX, REPLICATE_BYTES_MAX};
use crate::transport::Class;

/// Bounds of one class of frames, for each pair of nodes and each direction.
#[derive(Clone, Copy, Debug)]
pub struct ClassLimits {
    /// Maximum size of a request, in bytes.
    pub request_bytes_max: usize,
    /// Maximum size of a reply, in bytes.
    pub reply_bytes_max: usize,
    /// Maximum calls in flight from one node to another.
    pub calls_max: usize,
    /// Maximum bytes of requests, or of replies, being read or processed at once.
    pub bytes_max: usize,
    /// The QUIC receive window. At least 2 ms of data on a 10 Gbit/s link.
    pub receive_window_bytes: u32,
    /// The QUIC send window. Equal to the peer's receive window.
    pub send_window_bytes: u32,
}

/// Votes, leadership transfers and liveness for a few hundred groups at once, each a few hundred bytes.
pub const VOTE: ClassLimits = ClassLimits {
    request_bytes_max: 64 << 10,
    reply_bytes_max: 64 << 10,
    calls_max: 1_024,
    bytes_max: 64 << 20,
    receive_window_bytes: 1 << 20,
    send_window_bytes: 1 << 20,
};

/// Log entries, proposals and queries. Calls to a hung shelf hold their share until their deadline, so the remainder must suffice
/// for all other shelves.
pub const LOG: ClassLimits = ClassLimits {
    request_bytes_max: 8 << 20,
    reply_bytes_max: 8 << 20,
    calls_max: 2_048,
    bytes_max: 256 << 20,
    receive_window_bytes: 8 << 20,
    send_window_bytes: 8 << 20,
};

/// Snapshot pages and bodies. A few calls saturate a link.
pub const BULK: ClassLimits = ClassLimits {
    request_bytes_max: 4 << 20,
    reply_bytes_max: 4 << 20,
    calls_max: 64,
    bytes_max: 64 << 20,
    receive_window_bytes: 8 << 20,
    send_window_bytes: 8 << 20,
};

impl ClassLimits {
    /// The limits of `class`.
    #[must_use]
    pub const fn of(class: Class) -> Self {
        match class {
            Class::Vote => VOTE,
            Class::Log => LOG,
            Class::Bulk => BULK,
        }
    }

    const fn is_consistent(&self) -> bool {
        let largest = if self.request_bytes_max > self.reply_bytes_max {
            self.request_bytes_max
        } else {
            self.reply_bytes_max
        };
        self.bytes_max >= largest
            && self.bytes_max <= u32::MAX as usize
            && self.calls_max * SERVER_CONCURRENCY_FACTOR <= u32::MAX as usize
            && self.calls_max * SERVER_CONCURRENCY_FACTOR >= INITIAL_STREAMS_MAX as usize
    }
}

impl Bound for ClassLimits {
    fn numbers(&self) -> Vec<(&'static str, u64, Option<&'static str>)> {
        let numbers = [
            (".request_bytes_max", self.request_bytes_max as u64),
            (".reply_bytes_max", self.reply_bytes_max as u64),
            (".calls_max", self.calls_max as u64),
            (".bytes_max", self.bytes_max as u64),
            (".receive_window_bytes", u64::from(self.receive_window_bytes)),
            (".send_window_bytes", u64::from(self.send_window_bytes)),
        ];
        numbers.map(|(suffix, value)| (suffix, value, None)).into()
    }
}

/// How many requests a node serves at once for each call that its peer may have in flight. The margin covers requests that
/// briefly outlive their caller's deadline, and requests from the peer's previous process.
pub const SERVER_CONCURRENCY_FACTOR: usize = 2;

/// Streams that a new connection may open at once. After half as many requests, the peer announces the limit for its class.
pub const INITIAL_STREAMS_MAX: u32 = 128;

/// Calls that may queue, within their deadline, for an in-flight slot. Further calls fail immediately because they would not be
/// served in time.
pub const CALLS_WAITING_MAX: usize = 1_024;

/// Flow-control window of one stream. It fits a piece and its header without a stall.
pub const STREAM_WINDOW_BYTES: u32 = 1 << 20;

/// Connections per class from one peer: the active connection, and an abandoned connection that this node does not yet know to be
/// dead. A further connection closes the oldest.
pub const CONNECTIONS_PER_PEER_AND_CLASS: usize = 2;

/// Maximum inbound connections in total. In a cluster of 512 nodes, each peer may have two of each of the three classes.
pub const CONNECTIONS_MAX: usize = 4_096;

/// Maximum concurrent handshakes. Each costs a signature. Above half of this number, a peer must first validate its address.
pub const HANDSHAKES_MAX: usize = 64;

/// Additional handshakes, reserved for callers with the validated address of a node.
pub const HANDSHAKES_RESERVED: usize = 64;

/// Server-side timeout for one handshake. A caller that has had an answer waits as long for the rest.
pub const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(3);

/// Bytes buffered per connection attempt until it is accepted or refused.
pub const ATTEMPT_BYTES_MAX: u64 = 64 << 10;
/// The total of [`ATTEMPT_BYTES_MAX`] over all attempts.
pub const ATTEMPTS_BYTES_MAX: u64 = 4 << 20;

/// Length of connection ids, long enough to avoid random collisions.
pub const CONNECTION_ID_BYTES: usize = 8;

/// Timeout for the first answer from an address. With [`INITIAL_RTT`], a lost first datagram is retransmitted twice within this time.
pub const DIAL_TIMEOUT: Duration = Duration::from_millis(1_500);

/// How long a handshake stays open after [`DIAL_TIMEOUT`], so that an overloaded node can still complete it. QUIC's idle timeout
/// also applies, and ends an unanswered bulk handshake after [`IDLE_TIMEOUT`].
pub const LATE_HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(6);

/// The initial round-trip estimate. Nodes are assumed to be in one building or one town.
pub const INITIAL_RTT: Duration = Duration::from_millis(100);

/// Addresses of one peer that are tried, in the order of the table.
pub const ADDRESSES_PER_PEER_MAX: usize = 4;

/// Connections that one call tries, since a connection may turn out to be dead before the request is written.
pub const ATTEMPTS_PER_CALL_MAX: usize = 3;

/// Backoff after the first failed dial. It doubles with each further failure. Half of the backoff is jitter, so that nodes do not
/// dial at the same time.
pub const BACKOFF_MIN: Duration = Duration::from_millis(50);
/// Maximum backoff between dials, and so the longest delay before a started node is found. An inbound connection from the peer
/// ends the backoff.
pub const BACKOFF_MAX: Duration = Duration::from_secs(1);

/// Idle timeout of a bulk connection. The layer above detects failures much earlier. This timeout only frees a dead peer's
/// resources and fails calls with long deadlines.
pub const IDLE_TIMEOUT: Duration = Duration::from_secs(2);

/// Keep-alive interval of a bulk connection. Three probes may be lost.
pub const KEEP_ALIVE_INTERVAL: Duration = Duration::from_millis(500);

/// Idle timeout of a log connection. A silent or reset vote connection to the same node ends its use earlier.
pub const LOG_IDLE_TIMEOUT: Duration = Duration::from_secs(8);
/// Keep-alive interval of a log connection. Long polls keep these open to many nodes. QUIC repeats a lost keep-alive. Releases up
/// to 0.27.0 have a shorter idle timeout, and send their own keep-alives on inbound connections too.
pub const LOG_KEEP_ALIVE_INTERVAL: Duration = Duration::from_secs(4);

/// Idle timeout of a vote connection, which has no keep-alives.
pub const VOTE_IDLE_TIMEOUT: Duration = Duration::from_secs(120);

/// Interval between checks for unused connections. A bulk connection closes after a whole interval without a call.
pub const UNUSED_CHECK_INTERVAL: Duration = Duration::from_secs(10);
/// The number of such intervals after which a vote or log connection closes. The keep-alives of a log connection cost about as much
/// in that time as one handshake.
pub const UNUSED_INTERVALS: u32 = 9;

/// Timeout for a request header after its stream opens.
pub const REQUEST_HEAD_TIMEOUT: Duration = Duration::from_secs(5);

/// Maximum processing time of a request, whatever timeout its caller sent.
pub const HANDLER_TIMEOUT: Duration = Duration::from_secs(60);

/// How long a closing transport waits for its peers to be notified.
pub const CLOSE_NOTIFY_TIMEOUT: Duration = Duration::from_millis(500);

/// UDP socket buffer size for all connections together: a few milliseconds of a fast link. The kernel may grant less.
pub const SOCKET_BUFFER_BYTES: usize = 8 << 20;

/// How long a connection stays open after the peer's key is no longer accepted, so that a key renewal breaks no call in flight.
pub const FORMER_KEY_GRACE: Duration = Duration::from_secs(2);
/// Handshake bytes that may be buffered behind a lost packet. A node's certificate chain grows with each key renewal.
pub const HANDSHAKE_BYTES_MAX: usize = 64 << 10;

/// Largest datagram that QUIC probes a path for. On links with jumbo frames, large datagrams save much of the CPU time of copying
/// a replica.
pub const DATAGRAM_BYTES_MAX: u16 = 6_500;

/// Packets of [`LOG`] requests after which the receiver sends an acknowledgement without waiting for a reply to carry it. QUIC's
/// default of two costs most requests an extra packet.
pub const LOG_PACKETS_PER_ACK: u32 = 8;
/// The initial congestion window for [`LOG`] requests, in bytes.
pub const LOG_INITIAL_WINDOW_BYTES: u64 = 128 << 10;

// With a smaller window, a new connection would wait for the receiver's acknowledgement timer.
const _: () = assert!(2 * LOG_PACKETS_PER_ACK as u64 * DATAGRAM_BYTES_MAX as u64 <= LOG_INITIAL_WINDOW_BYTES);
// quinn hands the kernel ten datagrams at once, as one UDP packet. If that packet is too large, the datagrams are dropped without
// an error.
const _: () = assert!(1_200 <= DATAGRAM_BYTES_MAX && 10 * DATAGRAM_BYTES_MAX as u32 <= 65_507);
const _: () = assert!(VOTE.is_consistent() && LOG.is_consistent() && BULK.is_consistent());
// One batch from the replication log reader, with a record header per entry, must fit in one request.
const _: () = assert!(2 * REPLICATE_BYTES_MAX <= LOG.request_bytes_max);
const _: () = assert!(2 * BLOB_BYTES_MAX <= BULK.request_bytes_max && 2 * BLOB_BYTES_MAX <= BULK.reply_bytes_max);
const _: () = assert!(2 * COPY_BYTES_MAX <= BULK.request_bytes_max && BLOB_BYTES_MAX < COPY_BYTES_MAX);
// A heartbeat takes less than half of the 256 bytes assumed here.
const _: () = assert!(256 * HEARTBEATS_PER_FRAME_MAX < VOTE.request_bytes_max);
// Votes never exhaust the byte budget.
const _: () = assert!(VOTE.request_bytes_max * VOTE.calls_max <= VOTE.bytes_max);
const _: () = assert!(KEEP_ALIVE_INTERVAL.as_millis() * 4 <= IDLE_TIMEOUT.as_millis());
const _: () = assert!(LOG_KEEP_ALIVE_INTERVAL.as_millis() * 2 <= LOG_IDLE_TIMEOUT.as_millis());
// The caller closes first. Otherwise a call could be sent just as the other side forgets the connection.
const _: () = assert!((UNUSED_INTERVALS as u64 + 1) * UNUSED_CHECK_INTERVAL.as_secs() < VOTE_IDLE_TIMEOUT.as_secs());
const _: () = assert!(BACKOFF_MIN.as_millis() <= BACKOFF_MAX.as_millis());
// QUIC's probe timeout (PTO) is three times the initial RTT, then doubles: 300 ms, 900 ms.
const _: () = assert!(INITIAL_RTT.as_millis() * 9 < DIAL_TIMEOUT.as_millis());
const _: () = assert!(DIAL_TIMEOUT.as_millis() < HANDSHAKE_TIMEOUT.as_millis());

mail_model::limits_table!("replication: quic":
    VOTE, LOG, BULK, SERVER_CONCURRENCY_FACTOR as "SERVED_PER_CALL", INITIAL_STREAMS_MAX as "STREAMS_AT_FIRST",
    CALLS_WAITING_MAX, STREAM_WINDOW_BYTES, CONNECTIONS_PER_PEER_AND_CLASS, CONNECTIONS_MAX, HANDSHAKES_MAX,
    HANDSHAKE_TIMEOUT as "HANDSHAKE_MAX", ATTEMPT_BYTES_MAX, HANDSHAKES_RESERVED, FORMER_KEY_GRACE, HANDSHAKE_BYTES_MAX,
    ATTEMPTS_BYTES_MAX, CONNECTION_ID_BYTES, DIAL_TIMEOUT as "DIAL_MAX", INITIAL_RTT as "FIRST_RTT",
    ADDRESSES_PER_PEER_MAX, ATTEMPTS_PER_CALL_MAX, BACKOFF_MIN as "BACK_OFF_MIN", BACKOFF_MAX as "BACK_OFF_MAX",
    IDLE_TIMEOUT as "IDLE_MAX", KEEP_ALIVE_INTERVAL as "KEEP_ALIVE", REQUEST_HEAD_TIMEOUT as "REQUEST_HEAD_MAX",
    HANDLER_TIMEOUT as "HANDLE_MAX", CLOSE_NOTIFY_TIMEOUT as "FAREWELL_MAX", SOCKET_BUFFER_BYTES, DATAGRAM_BYTES_MAX,
    VOTE_IDLE_TIMEOUT, UNUSED_CHECK_INTERVAL, UNUSED_INTERVALS as "VOTE_UNUSED_INTERVALS",
    LOG_IDLE_TIMEOUT, LOG_KEEP_ALIVE_INTERVAL,
    LOG_PACKETS_PER_ACK, LOG_INITIAL_WINDOW_BYTES, LATE_HANDSHAKE_TIMEOUT,
);
