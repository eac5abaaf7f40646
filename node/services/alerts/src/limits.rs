//! Limits of the problem monitor and of alert mail.

use std::time::Duration;

/// Interval at which a node collects the status of the cluster. It is shorter if `delay_s` of `[alerts]` needs that.
pub const PROBLEM_POLL_INTERVAL: Duration = Duration::from_secs(10);
/// In a large cluster the interval is at least this long for each node, because a poll asks all nodes.
pub const PROBLEM_POLL_INTERVAL_PER_NODE: Duration = Duration::from_millis(250);
/// Nodes that poll at this interval: the one that sends the alerts, and those that would follow it.
pub const ALERT_WATCHERS: usize = 3;
/// The other nodes wait this long for each node of the cluster, unless a node fails or returns.
pub const PROBLEM_SLOW_POLL_INTERVAL_PER_NODE: Duration = Duration::from_secs(3);
/// Groups that are asked concurrently whether they can queue an alert.
pub const ALERT_GROUP_CONCURRENCY: usize = 32;
/// Longest time that a flapping problem must be absent before its end is mailed.
pub const ALERT_QUIET_PERIOD_MAX: Duration = Duration::from_hours(6);
/// After this time without a problem, its next occurrence no longer counts as flapping.
pub const ALERT_FLAP_MEMORY: Duration = Duration::from_hours(24);
/// Unsent alerts that a node keeps for one recipient. The oldest are dropped.
pub const ALERTS_PENDING_MAX: usize = 64;
/// Problems listed in each section of an alert.
pub const ALERT_PROBLEMS_LISTED_MAX: usize = 50;
/// Timeout for each read of the directory, and for finding a group that can queue an alert.
pub const ALERT_LOOKUP_TIMEOUT: Duration = Duration::from_secs(3);
/// Timeout for storing or queueing an alert.
pub const ALERT_STORE_TIMEOUT: Duration = Duration::from_secs(10);
/// Timeout for reaching a mail server with an alert that could not be queued.
pub const ALERT_SEND_TIMEOUT: Duration = Duration::from_secs(120);
/// First delay before an alert is retried. It doubles each time.
pub const ALERT_RETRY_DELAY_MIN: Duration = Duration::from_secs(2);
/// Longest delay before an alert is retried.
pub const ALERT_RETRY_DELAY_MAX: Duration = Duration::from_secs(60);

const _: () = assert!(ALERT_QUIET_PERIOD_MAX.as_secs() < ALERT_FLAP_MEMORY.as_secs());

mail_model::limits_table!("node: alerts":
    PROBLEM_POLL_INTERVAL, PROBLEM_POLL_INTERVAL_PER_NODE, ALERT_QUIET_PERIOD_MAX, ALERT_FLAP_MEMORY, ALERTS_PENDING_MAX,
    ALERT_PROBLEMS_LISTED_MAX, ALERT_LOOKUP_TIMEOUT, ALERT_STORE_TIMEOUT, ALERT_SEND_TIMEOUT, ALERT_RETRY_DELAY_MIN,
    ALERT_RETRY_DELAY_MAX, ALERT_WATCHERS, PROBLEM_SLOW_POLL_INTERVAL_PER_NODE, ALERT_GROUP_CONCURRENCY,
);
