//! Rate-limits the log lines about refused clients, so that the log has enough to act on but stays small however many refusals
//! there are.
//!
//! Invariant: one line per minute for each kind and network, for at most [`REFUSALS_NETWORKS_MAX`] networks.

use std::collections::HashMap;
use std::net::IpAddr;

use parking_lot::Mutex;

// Tests can pause this clock.
use tokio::time::Instant;

use crate::budget::ReachedLimit;
use crate::client_network::{ClientNetwork, NetworkSize};
use crate::limits::{REFUSAL_LOG_INTERVAL, REFUSALS_NETWORKS_MAX};

/// Administrators search their logs for these lines, so the target must not change.
const TARGET: &str = "node::refusals";

/// What was refused.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum RefusalKind {
    /// A new connection that was not admitted.
    Connection,
    /// A request of a client that has reached this limit.
    Limit(ReachedLimit),
    /// A failed login attempt.
    LogIn,
    /// A login to a disabled account with the correct password.
    Disabled,
}

struct LastLogged {
    at: Instant,
    /// The number of refusals suppressed since `at`.
    suppressed: u64,
}

/// Tracks when each kind of refusal was last logged for each network.
#[derive(Default)]
pub struct Refusals {
    last_logged: Mutex<HashMap<(RefusalKind, ClientNetwork), LastLogged>>,
}

impl Refusals {
    /// Counts a reached limit in the metrics, and logs it unless the line is suppressed.
    pub fn report(&self, limit: ReachedLimit, client: IpAddr) {
        metrics::counter!("holdfast_limit_reached_total", "limit" => limit.as_str()).increment(1);
        if let Some(untold) = self.count(RefusalKind::Limit(limit), client) {
            tracing::warn!(target: TARGET, %client, limit = limit.as_str(), untold, "limit reached");
        }
    }

    /// Counts a refusal. If the refusal should be logged, returns the number of refusals suppressed since the last log line.
    pub fn count(&self, kind: RefusalKind, client: IpAddr) -> Option<u64> {
        let (key, now) = (
            (kind, ClientNetwork::containing(client, NetworkSize::Host)),
            Instant::now(),
        );
        let is_recent = |entry: &LastLogged| now.saturating_duration_since(entry.at) < REFUSAL_LOG_INTERVAL;
        let mut entries = self.last_logged.lock();
        if let Some(entry) = entries.get_mut(&key).filter(|entry| is_recent(entry)) {
            entry.suppressed += 1;
            return None;
        }
        let suppressed = entries.remove(&key).map_or(0, |entry| entry.suppressed);
        if entries.len() >= REFUSALS_NETWORKS_MAX {
            entries.retain(|_, entry| is_recent(entry));
        }
        if entries.len() >= REFUSALS_NETWORKS_MAX {
            return None;
        }
        entries.insert(key, LastLogged { at: now, suppressed: 0 });
        Some(suppressed)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn refusals_are_logged_once_a_minute_with_suppressed_count() {
        let (refusals, client) = (Refusals::default(), IpAddr::from([192, 0, 2, 1]));
        let counted = [(); 3].map(|()| refusals.count(RefusalKind::LogIn, client));
        assert_eq!(counted, [Some(0), None, None]);
        assert_eq!(refusals.count(RefusalKind::Connection, client), Some(0));
        assert_eq!(
            refusals.count(RefusalKind::LogIn, IpAddr::from([192, 0, 2, 2])),
            Some(0)
        );
        tokio::time::advance(REFUSAL_LOG_INTERVAL).await;
        assert_eq!(refusals.count(RefusalKind::LogIn, client), Some(2));
    }

    #[tokio::test(start_paused = true)]
    async fn tracked_networks_are_bounded() {
        let refusals = Refusals::default();
        let crowd = (0_u32..)
            .take(REFUSALS_NETWORKS_MAX + 1)
            .map(|bits| IpAddr::from(bits.to_be_bytes()));
        let logged = crowd.filter(|client| refusals.count(RefusalKind::LogIn, *client).is_some());
        assert_eq!(logged.count(), REFUSALS_NETWORKS_MAX);
        tokio::time::advance(REFUSAL_LOG_INTERVAL).await;
        assert_eq!(
            refusals.count(RefusalKind::LogIn, IpAddr::from([192, 0, 2, 1])),
            Some(0)
        );
    }
}
