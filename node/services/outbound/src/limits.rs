//! Limits of the outbound queue worker, with compile-time checks of their relations.

use std::time::Duration;

use mailstore::limits::{CLAIM_MS, DIRECT_WITHIN, OUTBOUND_ROW_RECIPIENTS_MAX, OUTBOUND_ROWS_PER_COMMAND};
use node_base::limits::SESSIONS_END_WITHIN;
use replication::limits::CLOCK_OFF_MS;

/// The maximum number of remote recipients that a node has claimed at a time. This bounds the node's memory, whatever the depth
/// of the queues.
pub const CLAIMED_RECIPIENTS_MAX: usize = 20_000;
/// The maximum number of recipients that one log entry claims.
pub const RECIPIENTS_PER_CLAIM: u32 = 256;

/// How long a node uses a claim, measured from just before the node requested the claim. The remainder of `CLAIM_MS` allows for
/// clock skew between leaders.
pub const CLAIM_USED_FOR: Duration = Duration::from_millis(CLAIM_MS - 2 * CLOCK_OFF_MS);
/// A node renews a claim when the claim has less than this time left.
pub const RENEWED_WITH_LEFT: Duration = Duration::from_secs(30);
/// Interval between checks for claims that need renewal.
pub const RENEW_EVERY: Duration = Duration::from_secs(5);

/// Minimum interval between two claims of a node in one group, and between two settlements. Work that arrives meanwhile is
/// batched into one entry.
pub const GATHER_FOR: Duration = Duration::from_millis(10);

/// Milliseconds after which other nodes take the due mail of a node that is dead, drained or removed.
pub const TAKEN_OVER_AFTER_MS: u64 = 10_000;
/// Milliseconds after which any node takes unclaimed due mail, although the assigned node seems healthy.
pub const STALLED_AFTER_MS: u64 = 300_000;
/// Milliseconds for which a drained node leaves due mail to the other nodes.
pub const DRAINED_WAITS_MS: u64 = 2 * TAKEN_OVER_AFTER_MS;

/// Retry delay after a group has failed, or after a claim found nothing due.
pub const ASKED_AGAIN_AFTER: Duration = Duration::from_millis(500);
/// Grace period after an outage of a group, in which nodes report what they sent during the outage. Only after this period do
/// other nodes claim that mail.
pub const SETTLED_FIRST_FOR: Duration = Duration::from_secs(2);
/// Longest sleep of a worker while mail waits, in case the wall clock jumps.
pub const SLEEP_MAX: Duration = Duration::from_secs(60);

/// How often a node checks which groups exist, and which nodes can send.
pub const ROSTER_EVERY: Duration = Duration::from_secs(1);
/// Time after startup in which a sender node claims nothing unless an address has passed its check.
pub const FIRST_CHECK_AWAITED: Duration = Duration::from_secs(30);
/// How often a node updates the gauges of the outbound queues that it leads.
pub const COUNTED_EVERY: Duration = Duration::from_secs(5);

/// DSNs that a node writes concurrently. Each may hold the returned message in memory.
pub const NOTICES_AT_ONCE: usize = 32;

/// Time that a stopping node waits for the replies to messages that it has sent.
pub const REPLIES_END_WITHIN: Duration = Duration::from_secs(2);
/// Total time that a stopping node has to wait for replies, settle the finished claims, and release the remaining claims.
pub const CLAIMS_END_WITHIN: Duration = Duration::from_secs(4);

const _: () = assert!(OUTBOUND_ROW_RECIPIENTS_MAX <= RECIPIENTS_PER_CLAIM as usize);
const _: () = assert!(RECIPIENTS_PER_CLAIM as usize <= OUTBOUND_ROWS_PER_COMMAND);
const _: () = assert!(OUTBOUND_ROWS_PER_COMMAND <= CLAIMED_RECIPIENTS_MAX);
// There is enough time to retry a renewal that fails once.
const _: () = assert!(2 * (RENEW_EVERY.as_secs() + DIRECT_WITHIN.as_secs()) < RENEWED_WITH_LEFT.as_secs());
const _: () = assert!(RENEWED_WITH_LEFT.as_secs() < CLAIM_USED_FOR.as_secs());
const _: () = assert!(DRAINED_WAITS_MS < STALLED_AFTER_MS);
const _: () = assert!(ASKED_AGAIN_AFTER.as_millis() < SETTLED_FIRST_FOR.as_millis());
const _: () = assert!(REPLIES_END_WITHIN.as_secs() < CLAIMS_END_WITHIN.as_secs());
const _: () = assert!(CLAIMS_END_WITHIN.as_secs() < SESSIONS_END_WITHIN.as_secs());

mail_model::limits_table!("node: outbound":
    CLAIMED_RECIPIENTS_MAX, RECIPIENTS_PER_CLAIM, CLAIM_USED_FOR, RENEWED_WITH_LEFT, RENEW_EVERY, GATHER_FOR, TAKEN_OVER_AFTER_MS,
    STALLED_AFTER_MS, DRAINED_WAITS_MS, ASKED_AGAIN_AFTER, SETTLED_FIRST_FOR, SLEEP_MAX, ROSTER_EVERY, COUNTED_EVERY,
    FIRST_CHECK_AWAITED, NOTICES_AT_ONCE, REPLIES_END_WITHIN, CLAIMS_END_WITHIN,
);
