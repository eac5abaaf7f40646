//! All limits of the tests with real processes.

use std::time::Duration;

/// Timeout for waiting for a cluster state. It allows for a machine that is busy with other tests.
pub const WAIT_TIMEOUT: Duration = Duration::from_secs(120);
/// Timeout for replacing lost replicas. Full shelves take minutes on a busy machine, and after several losses the planner first waits
/// for ten minutes.
pub const REBUILD_TIMEOUT: Duration = Duration::from_secs(15 * 60);
/// How long mail may stay queued after its groups were unreachable. Queued mail is retried at least every five minutes.
pub const QUEUE_DRAIN_TIMEOUT: Duration = Duration::from_secs(420);
/// Consecutive polls that must find the queue empty. The queried replica may not know of recently queued mail yet.
pub const EMPTY_QUEUE_POLLS: u32 = 5;
/// Timeout for starting a cluster, including its bootstrap. The demo's own timeout is shorter.
pub const START_TIMEOUT: Duration = Duration::from_secs(240);
/// A large cluster gets this long for each node instead. The demo's own timeout is shorter here too.
pub const START_TIMEOUT_PER_NODE: Duration = Duration::from_secs(25);
/// Timeout for free ports. About nine clusters fit, so with more test threads a cluster waits for other tests to end.
pub const PORTS_TIMEOUT: Duration = Duration::from_secs(1_800);
/// Timeout for stopping a cluster. The demo's own timeout is shorter.
pub const STOP_TIMEOUT: Duration = Duration::from_secs(60);
/// Poll interval while waiting for a state.
pub const POLL_INTERVAL: Duration = Duration::from_millis(50);
/// Poll interval of a long wait, and of polls that start the operator's tool.
pub const SLOW_POLL_INTERVAL: Duration = Duration::from_millis(500);
/// Age at which the cluster templates of a test run are removed. No run takes this long.
pub const TEMPLATE_TTL: Duration = Duration::from_secs(6 * 3_600);
/// Timeout for a rebalance of a few hundred megabytes.
pub const REBALANCE_TIMEOUT: Duration = Duration::from_secs(900);
/// Poll interval while waiting for a rebalance.
pub const REBALANCE_POLL_INTERVAL: Duration = Duration::from_secs(1);
/// Timeout for a listener's greeting, after which the connection is retried.
pub const GREETING_TIMEOUT: Duration = Duration::from_secs(5);
/// Timeout for one reply: longer than any server timeout and any failover pause.
pub const REPLY_TIMEOUT: Duration = Duration::from_secs(60);
/// Longest line that a client accepts, in bytes.
pub const LINE_BYTES_MAX: u64 = 1 << 20;
/// Longest literal that a client accepts, in bytes.
pub const LITERAL_BYTES_MAX: usize = 64 << 20;
/// Lines of a node's log that are shown when a test fails.
pub const LOG_LINES: usize = 30;
/// Nodes whose logs are shown when a test fails.
pub const LOGS_SHOWN_MAX: u16 = 5;

const _: () = assert!(REPLY_TIMEOUT.as_secs() < WAIT_TIMEOUT.as_secs());
const _: () = assert!(WAIT_TIMEOUT.as_secs() < START_TIMEOUT.as_secs());
const _: () = assert!(POLL_INTERVAL.as_millis() < SLOW_POLL_INTERVAL.as_millis());
const _: () = assert!(SLOW_POLL_INTERVAL.as_millis() < GREETING_TIMEOUT.as_millis());
