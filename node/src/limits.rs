//! Limits of the process: its ports, its start and its shutdown.

use std::time::Duration;

/// Silence after which a client is asked for a sign of life; phones wake for each.
pub const KEEPALIVE_AFTER: Duration = Duration::from_secs(120);
/// Time between two such questions.
pub const KEEPALIVE_EVERY: Duration = Duration::from_secs(15);
/// Questions without an answer after which a client is gone.
pub const KEEPALIVE_PROBES: u32 = 4;
/// Connections for metrics at once.
pub const METRICS_CONNECTIONS_MAX: usize = 16;
/// Time between looks at what the metrics show as a level.
pub const GAUGES_EVERY: Duration = Duration::from_secs(5);
/// How long a start waits for shelves that are slow to open.
pub const SHELVES_AWAITED: Duration = Duration::from_secs(10);
/// How long after the start of a node nothing is told of the others, which may be starting too.
pub const EVENTS_SETTLE: Duration = Duration::from_secs(10);
/// Time between looks at the other nodes and at the clock, for the journal.
pub const OTHERS_EVERY: Duration = Duration::from_secs(1);
/// How long the first look may hold up the start.
pub const PEERS_WITHIN: Duration = Duration::from_secs(5);
/// How long shelves get at the start to say their levels, and then their nodes. One that does not is refused when it is opened.
pub const SHELVES_SAY_WITHIN: Duration = Duration::from_secs(2);
/// Pause between attempts to found the directory.
pub const FOUND_EVERY: Duration = Duration::from_millis(500);
/// Time for what sessions have said of their deliveries to reach the groups, while a node stops.
pub const DELIVERIES_END_WITHIN: Duration = Duration::from_secs(1);
/// How long the journal gets to take what is left to tell.
pub const EVENTS_END_WITHIN: Duration = Duration::from_secs(1);
/// How long groups get to be led from elsewhere, and replicas to end.
pub const GROUPS_END_WITHIN: Duration = Duration::from_secs(6);
/// How long requests of other nodes get to be answered.
pub const TRANSPORT_END_WITHIN: Duration = Duration::from_secs(2);
/// How long calls that hang hold up the end of a process whose node has stopped.
pub const RUNTIME_END_WITHIN: Duration = Duration::from_millis(200);
/// The process is gone after this, whatever hangs.
pub const STOP_WITHIN: Duration = Duration::from_secs(25);

/// File descriptors that all but connections of mail clients needs.
const DESCRIPTORS_BESIDE: u64 = 16_384;

/// File descriptors that a node wants that may have so many connections of mail clients; each may need two.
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

mail_model::limits_table!("node":
    KEEPALIVE_AFTER, KEEPALIVE_EVERY, KEEPALIVE_PROBES, METRICS_CONNECTIONS_MAX, GAUGES_EVERY, SHELVES_AWAITED,
    EVENTS_SETTLE, OTHERS_EVERY, PEERS_WITHIN, SHELVES_SAY_WITHIN, FOUND_EVERY, DELIVERIES_END_WITHIN,
    EVENTS_END_WITHIN, GROUPS_END_WITHIN, TRANSPORT_END_WITHIN, RUNTIME_END_WITHIN, STOP_WITHIN,
);
