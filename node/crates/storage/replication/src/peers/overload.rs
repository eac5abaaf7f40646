//! Decides whether this node is overloaded: its own timers are late, or several nodes answer it slowly. A late reply then says
//! little about the other node, and further probes, reports and elections would add to the load.
//!
//! A dead node sends no reply at all, so failures alone never count as overload. In a small cluster, nothing does.
//!
//! | | normal | overloaded |
//! |---|---|---|
//! | silence after which a node is dead | `LIVENESS_TIMEOUT_MS` | `OVERLOADED_TIMEOUT_MS` |
//! | least pause after an answered probe | none | `PROBE_TURN_MS` if the node is watched, else `OVERLOADED_TIMEOUT_MS` |
//! | a late node is reported to all | yes | only once it is dead |
//! | an unanswered roll call wakes its groups | yes | only if the node is dead |
//! | watched nodes below `Level::BOUNDED_PROBES` | all | a few |
//!
//! This module is pure: the caller supplies the uptime.

use std::collections::BTreeMap;
use std::time::Duration;

use mail_model::NodeId;

use crate::limits::{OVERLOAD_DELAY_MS, OVERLOAD_SLOW_NODES, OVERLOAD_WINDOW_MS};

const DELAY: Duration = Duration::from_millis(OVERLOAD_DELAY_MS);
const WINDOW: Duration = Duration::from_millis(OVERLOAD_WINDOW_MS);

/// The recent signs of overload.
#[derive(Default)]
pub(super) struct Overload {
    slow_reply_at: BTreeMap<NodeId, Duration>,
    ends_at: Duration,
}

impl Overload {
    /// Records how late a timer of this node was.
    pub(super) fn record_timer_delay(&mut self, delay: Duration, now: Duration) {
        if delay >= DELAY {
            self.ends_at = now + WINDOW;
        }
    }

    /// Records the round trip of an answered probe.
    pub(super) fn record_reply(&mut self, node: NodeId, round_trip: Duration, now: Duration) {
        if round_trip < DELAY {
            return;
        }
        self.slow_reply_at.retain(|_, at| now < *at + WINDOW);
        self.slow_reply_at.insert(node, now);
        if self.slow_reply_at.len() >= OVERLOAD_SLOW_NODES {
            self.ends_at = now + WINDOW;
        }
    }

    pub(super) fn is_active(&self, now: Duration) -> bool {
        now < self.ends_at
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn late_timer_means_overload_for_a_while() {
        let mut overload = Overload::default();
        overload.record_timer_delay(DELAY / 2, Duration::ZERO);
        assert!(!overload.is_active(Duration::ZERO));
        overload.record_timer_delay(DELAY, WINDOW);
        assert!(overload.is_active(WINDOW + DELAY));
        assert!(!overload.is_active(WINDOW * 2));
    }

    #[test]
    fn only_slow_replies_of_several_nodes_mean_overload() {
        let mut overload = Overload::default();
        let mut reply = |number: u8, round_trip: Duration, now: Duration| {
            overload.record_reply(NodeId([number; 16]), round_trip, now);
            overload.is_active(now)
        };
        assert!(!reply(1, DELAY, Duration::ZERO));
        assert!((0..5).all(|_| !reply(2, DELAY, WINDOW)), "one slow node");
        assert!(!reply(3, DELAY, WINDOW), "the first reply is too old");
        assert!(!reply(4, DELAY / 2, WINDOW), "a prompt reply");
        assert!(reply(4, DELAY, WINDOW));
    }
}
