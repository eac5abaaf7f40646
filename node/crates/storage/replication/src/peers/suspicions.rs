//! Decides when a late node of a large cluster is reported, and when reports suggest that a whole rack has failed (DESIGN D13).
//!
//! Each report costs two calls for each node of the cluster. In an overloaded cluster all nodes are late all the time, so the reports
//! have to become rare, or they would keep it overloaded.
//!
//! This module is pure: the caller supplies the uptime.

use std::collections::BTreeMap;
use std::time::Duration;

use mail_model::NodeId;

use crate::limits::{DETECTION_MS_MAX, SUSPICION_INTERVAL_MS, SUSPICION_INTERVAL_MS_MAX, WATCHED_NODES};

/// Limits how often something is done. The interval doubles while it is done again and again.
#[derive(Default)]
pub(super) struct Throttle {
    /// When it was last done, and the interval that began then.
    last: Option<(Duration, Duration)>,
}

impl Throttle {
    /// Whether it may be done now. If so, it counts as done.
    pub(super) fn admit(&mut self, now: Duration) -> bool {
        let interval = match self.last {
            Some((at, interval)) if now < at + interval => return false,
            Some((at, interval)) if now < at + interval * 2 => {
                (interval * 2).min(Duration::from_millis(SUSPICION_INTERVAL_MS_MAX))
            }
            _ => Duration::from_millis(SUSPICION_INTERVAL_MS),
        };
        self.last = Some((now, interval));
        true
    }
}

/// The nodes that were reported just now.
#[derive(Default)]
pub(super) struct Suspects {
    reported_at: BTreeMap<NodeId, Duration>,
    full_checks: Throttle,
}

impl Suspects {
    /// Records a report. Returns whether all nodes are to be probed, because the suspects could be all watchers of another node.
    pub(super) fn record(&mut self, node: NodeId, now: Duration) -> bool {
        let window = Duration::from_millis(DETECTION_MS_MAX);
        self.reported_at.retain(|_, at| now < *at + window);
        self.reported_at.insert(node, now);
        self.reported_at.len() >= WATCHED_NODES && self.full_checks.admit(now)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn recurring_reports_become_rare_until_they_pause() {
        let mut throttle = Throttle::default();
        let seconds = (0..150).chain(300..304);
        let admitted = Vec::from_iter(seconds.filter(|second| throttle.admit(Duration::from_secs(*second))));
        assert_eq!(admitted, [0, 3, 9, 21, 45, 93, 141, 300, 303]);
    }

    #[test]
    fn only_three_suspects_at_once_start_a_check_of_all_nodes() {
        let mut suspects = Suspects::default();
        let reports: [(u8, u64); 6] = [(1, 0), (2, 1_000), (2, 1_010), (3, 1_020), (4, 1_030), (5, 1_040)];
        let checks = reports.map(|(number, ms)| suspects.record(NodeId([number; 16]), Duration::from_millis(ms)));
        assert_eq!(checks, [false, false, false, false, true, false]);
    }
}
