//! Limits of the outbound queue worker, with compile-time checks of their relations.

use std::time::Duration;

use mailstore::limits::{
    CLAIM_LEASE_MS, DIRECT_DELIVERY_TIMEOUT, OUTBOUND_ROW_RECIPIENTS_MAX, OUTBOUND_ROWS_PER_COMMAND,
};
use node_base::limits::SESSION_SHUTDOWN_TIMEOUT;
use replication::limits::CLOCK_OFFSET_MS_MAX;

/// The maximum number of remote recipients that a node has claimed at a time. This bounds the node's memory, whatever the depth
/// of the queues.
pub const CLAIMED_RECIPIENTS_MAX: usize = 20_000;
/// The maximum number of recipients that one log entry claims.
pub const RECIPIENTS_PER_CLAIM: u32 = 256;

/// How long a node uses a claim, measured from just before the node requested the claim. The remainder of `CLAIM_LEASE_MS` allows for
/// clock skew between leaders.
pub const CLAIM_LOCAL_TTL: Duration = Duration::from_millis(CLAIM_LEASE_MS - 2 * CLOCK_OFFSET_MS_MAX);
/// A node renews a claim when the claim has less than this time left.
pub const CLAIM_RENEWAL_THRESHOLD: Duration = Duration::from_secs(30);
/// Interval between checks for claims that need renewal.
pub const CLAIM_RENEWAL_INTERVAL: Duration = Duration::from_secs(5);

/// Minimum interval between two claims of a node in one group, and between two settlements. Work that arrives meanwhile is
/// batched into one entry.
pub const BATCH_WINDOW: Duration = Duration::from_millis(10);

/// Milliseconds after which other nodes take the due mail of a node that is dead, drained or removed.
pub const TAKEOVER_DELAY_MS: u64 = 10_000;
/// Milliseconds after which any node takes unclaimed due mail, although the assigned node seems healthy.
pub const STALLED_TAKEOVER_DELAY_MS: u64 = 300_000;
/// Milliseconds for which a drained node leaves due mail to the other nodes.
pub const DRAINED_CLAIM_DELAY_MS: u64 = 2 * TAKEOVER_DELAY_MS;

/// Retry delay after a group has failed, or after a claim found nothing due.
pub const CLAIM_RETRY_DELAY: Duration = Duration::from_millis(500);
/// Grace period after an outage of a group, in which nodes report what they sent during the outage. Only after this period do
/// other nodes claim that mail.
pub const SETTLE_GRACE_PERIOD: Duration = Duration::from_secs(2);
/// Longest sleep of a worker while mail waits, in case the wall clock jumps.
pub const SLEEP_MAX: Duration = Duration::from_secs(60);

/// How often a node checks whether it has received a replica of a group whose queue it does not follow. This sends no request.
pub const QUEUE_ROLE_CHECK_INTERVAL: Duration = Duration::from_secs(5);
/// How often a node reads the summary of such a queue, in case a proposal that it gave up has committed later.
pub const UNFOLLOWED_QUEUE_READ_INTERVAL: Duration = Duration::from_secs(120);

/// How often a node checks which groups exist, and which nodes can send.
pub const SENDER_VIEW_REFRESH_INTERVAL: Duration = Duration::from_secs(1);
/// Time after startup in which a sender node claims nothing unless an address has passed its check.
pub const FIRST_SENDER_CHECK_TIMEOUT: Duration = Duration::from_secs(30);
/// How often a node updates the gauges of the outbound queues that it leads.
pub const QUEUE_GAUGE_INTERVAL: Duration = Duration::from_secs(5);

/// DSNs that a node writes concurrently. Each may hold the returned message in memory.
pub const DSN_CONCURRENCY: usize = 32;

/// Time that a stopping node waits for the replies to messages that it has sent.
pub const SHUTDOWN_REPLY_TIMEOUT: Duration = Duration::from_secs(2);
/// Total time that a stopping node has to wait for replies, settle the finished claims, and release the remaining claims.
pub const SHUTDOWN_CLAIMS_TIMEOUT: Duration = Duration::from_secs(4);
/// How long a message that bypasses the queue waits for the DKIM keys. It is then sent unsigned.
pub const UNQUEUED_SIGN_TIMEOUT: Duration = Duration::from_secs(2);

/// Delay of the next attempt at mail for an account that is being switched from the old server.
pub const REROUTE_RETRY_DELAY: Duration = Duration::from_secs(1);

/// Age of a message up to which its other recipients wait for such an account, in milliseconds.
pub const REROUTE_WAIT_MS_MAX: u64 = 10_000;

const _: () = assert!(OUTBOUND_ROW_RECIPIENTS_MAX <= RECIPIENTS_PER_CLAIM as usize);
const _: () = assert!(RECIPIENTS_PER_CLAIM as usize <= OUTBOUND_ROWS_PER_COMMAND);
const _: () = assert!(OUTBOUND_ROWS_PER_COMMAND <= CLAIMED_RECIPIENTS_MAX);
// There is enough time to retry a renewal that fails once.
const _: () = assert!(
    2 * (CLAIM_RENEWAL_INTERVAL.as_secs() + DIRECT_DELIVERY_TIMEOUT.as_secs()) < CLAIM_RENEWAL_THRESHOLD.as_secs()
);
const _: () = assert!(CLAIM_RENEWAL_THRESHOLD.as_secs() < CLAIM_LOCAL_TTL.as_secs());
const _: () = assert!(2 * UNFOLLOWED_QUEUE_READ_INTERVAL.as_secs() * 1_000 < STALLED_TAKEOVER_DELAY_MS);
const _: () = assert!(DRAINED_CLAIM_DELAY_MS < STALLED_TAKEOVER_DELAY_MS);
const _: () = assert!(CLAIM_RETRY_DELAY.as_millis() < SETTLE_GRACE_PERIOD.as_millis());
const _: () = assert!(SHUTDOWN_REPLY_TIMEOUT.as_secs() < SHUTDOWN_CLAIMS_TIMEOUT.as_secs());
const _: () = assert!(SHUTDOWN_CLAIMS_TIMEOUT.as_secs() < SESSION_SHUTDOWN_TIMEOUT.as_secs());

mail_model::limits_table!("node: outbound":
    CLAIMED_RECIPIENTS_MAX, RECIPIENTS_PER_CLAIM, CLAIM_LOCAL_TTL as "CLAIM_USED_FOR",
    CLAIM_RENEWAL_THRESHOLD as "RENEWED_WITH_LEFT", CLAIM_RENEWAL_INTERVAL as "RENEW_EVERY",
    BATCH_WINDOW as "GATHER_FOR", TAKEOVER_DELAY_MS as "TAKEN_OVER_AFTER_MS",
    STALLED_TAKEOVER_DELAY_MS as "STALLED_AFTER_MS", DRAINED_CLAIM_DELAY_MS as "DRAINED_WAITS_MS",
    CLAIM_RETRY_DELAY as "ASKED_AGAIN_AFTER", SETTLE_GRACE_PERIOD as "SETTLED_FIRST_FOR", SLEEP_MAX,
    SENDER_VIEW_REFRESH_INTERVAL as "ROSTER_EVERY", QUEUE_GAUGE_INTERVAL as "COUNTED_EVERY",
    FIRST_SENDER_CHECK_TIMEOUT as "FIRST_CHECK_AWAITED", DSN_CONCURRENCY as "NOTICES_AT_ONCE",
    SHUTDOWN_REPLY_TIMEOUT as "REPLIES_END_WITHIN", SHUTDOWN_CLAIMS_TIMEOUT as "CLAIMS_END_WITHIN",
    UNQUEUED_SIGN_TIMEOUT, REROUTE_RETRY_DELAY, REROUTE_WAIT_MS_MAX, QUEUE_ROLE_CHECK_INTERVAL,
    UNFOLLOWED_QUEUE_READ_INTERVAL,
);
