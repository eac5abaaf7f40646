//! Limits of the process: its ports, its startup and its shutdown.

use std::time::Duration;

/// TCP keepalive idle time. Each probe wakes the client's device if that is a phone.
pub const KEEPALIVE_AFTER: Duration = Duration::from_secs(120);
/// Interval between keepalive probes.
pub const KEEPALIVE_EVERY: Duration = Duration::from_secs(15);
/// The number of unanswered probes after which the connection is dropped.
pub const KEEPALIVE_PROBES: u32 = 4;
/// Maximum concurrent connections to the metrics port.
pub const METRICS_CONNECTIONS_MAX: usize = 16;
/// Interval at which the gauges are updated.
pub const GAUGES_EVERY: Duration = Duration::from_secs(5);
/// How long startup waits for shelves that are slow to open.
pub const SHELVES_AWAITED: Duration = Duration::from_secs(10);
/// How long after startup a node emits no events about other nodes, which may be starting too.
pub const EVENTS_SETTLE: Duration = Duration::from_secs(10);
/// Interval at which the other nodes and the clock are checked for the journal.
pub const OTHERS_EVERY: Duration = Duration::from_secs(1);
/// How long the first lookup of the peers' addresses may delay startup.
pub const PEERS_WITHIN: Duration = Duration::from_secs(5);
/// Timeout at startup for reading the shelves' levels, and separately for reading their identities. If an unsuitable shelf times
/// out here, it is refused later when it is opened.
pub const SHELVES_SAY_WITHIN: Duration = Duration::from_secs(2);
/// Interval between attempts to bootstrap the directory.
pub const FOUND_EVERY: Duration = Duration::from_millis(500);
/// Shutdown timeout for closing the sessions' deliveries in their groups.
pub const DELIVERIES_END_WITHIN: Duration = Duration::from_secs(1);
/// Shutdown timeout for submitting pending events to the journal.
pub const EVENTS_END_WITHIN: Duration = Duration::from_secs(1);
/// Shutdown timeout for transferring leadership and stopping the replicas.
pub const GROUPS_END_WITHIN: Duration = Duration::from_secs(6);
/// Shutdown timeout for answering the requests of other nodes.
pub const TRANSPORT_END_WITHIN: Duration = Duration::from_secs(2);
/// How long hung calls may delay the exit after the node has stopped.
pub const RUNTIME_END_WITHIN: Duration = Duration::from_millis(200);
/// The overall shutdown timeout. The process exits after this time, even if something hangs.
pub const STOP_WITHIN: Duration = Duration::from_secs(25);

/// File descriptors for everything except mail client connections.
const DESCRIPTORS_BESIDE: u64 = 16_384;

/// Returns the number of file descriptors that a node needs for this many mail client connections. Each connection may need two.
#[must_use]
pub const fn descriptors_wanted(connections_max: u32) -> u64 {
    2 * connections_max as u64 + DESCRIPTORS_BESIDE
}

const _: () = assert!(
    membership::limits::STALLED_AFTER.as_secs() < membership::limits::PROBED_WITHIN.as_secs()
        && membership::limits::PROBED_WITHIN.as_secs() < net::limits::ADMIN_CALL_WITHIN.as_secs()
);
const _: () = assert!(replication::limits::HAND_OVER_MS < GROUPS_END_WITHIN.as_millis() as u64);
const _: () = assert!(
    node_base::limits::SESSIONS_END_WITHIN.as_secs()
        + DELIVERIES_END_WITHIN.as_secs()
        + ingress::dns::limits::TURN_END_WITHIN.as_secs()
        + EVENTS_END_WITHIN.as_secs()
        + GROUPS_END_WITHIN.as_secs()
        + TRANSPORT_END_WITHIN.as_secs()
        + membership::limits::SHELF_END_WITHIN.as_secs()
        < STOP_WITHIN.as_secs()
);

const _: () = assert!(delivery::log::limits::NAME_BYTES_MAX > smtp_wire::limits::HELLO_BYTES_MAX);
const _: () = assert!(imap_server::limits::APPEND_WITHIN.as_secs() == smtp_wire::limits::MESSAGE_TIMEOUT.as_secs());

mail_model::limits_table!("node":
    KEEPALIVE_AFTER, KEEPALIVE_EVERY, KEEPALIVE_PROBES, METRICS_CONNECTIONS_MAX, GAUGES_EVERY, SHELVES_AWAITED,
    EVENTS_SETTLE, OTHERS_EVERY, PEERS_WITHIN, SHELVES_SAY_WITHIN, FOUND_EVERY, DELIVERIES_END_WITHIN,
    EVENTS_END_WITHIN, GROUPS_END_WITHIN, TRANSPORT_END_WITHIN, RUNTIME_END_WITHIN, STOP_WITHIN,
);
