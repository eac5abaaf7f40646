//! Decides which nodes this node watches, and when it probes the others (DESIGN D13).
//!
//! In a small cluster, and below `Level::BOUNDED_PROBES`, every node watches all others. In a large cluster the nodes form a ring
//! by id, and each watches the next [`WATCHED_NODES`] live ones.
//!
//! | other node | last probe | next probe |
//! |---|---|---|
//! | watched | answered | every [`LIVENESS_INTERVAL_MS`]; in a large cluster, every [`WATCH_INTERVAL_MS`] |
//! | watched, or not yet dead | unanswered | after [`LIVENESS_INTERVAL_MS`] |
//! | not watched | answered | in turn with the others, one node every [`PROBE_TURN_MS`] |
//! | not watched, dead | unanswered | soon at first, then after [`PROBE_TURN_MS`], or later if many nodes are dead |
//!
//! Invariant: every live node of a large cluster has [`WATCHED_NODES`] live watchers, once the deaths are known.
//!
//! This module is pure: the caller supplies the time.

use std::collections::BTreeSet;
use std::time::Duration;

use mail_model::NodeId;

use crate::limits::{
    DEAD_PROBE_INTERVAL_MS_MAX, LIVENESS_INTERVAL_MS, PROBE_TURN_MS, WATCH_INTERVAL_MS, WATCHED_NODES,
};

/// How this node probes another node.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Role {
    /// At every interval.
    #[default]
    Watched,
    /// On demand, and in turn `turn` of `turns`.
    InTurn { turn: usize, turns: usize },
}

/// The role of each of the `others` in a large cluster. `others` must be sorted.
pub(super) fn roles(local: NodeId, others: &[NodeId], dead: &BTreeSet<NodeId>) -> Vec<(NodeId, Role)> {
    let (before, after) = others.split_at(others.partition_point(|node| *node < local));
    let (turns, mut watched) = (others.len(), 0);
    let role_of = |(turn, node): (usize, &NodeId)| {
        if watched < WATCHED_NODES && !dead.contains(node) {
            watched += 1;
            return (*node, Role::Watched);
        }
        (*node, Role::InTurn { turn, turns })
    };
    after.iter().chain(before).enumerate().map(role_of).collect()
}

impl Role {
    /// The pause after an answered probe. Timers end at multiples of the interval, so that they wake the node together.
    pub(super) fn pause_after_reply(self, uptime: Duration, interval: Duration) -> Duration {
        match self {
            Self::Watched => until_multiple(uptime, interval),
            Self::InTurn { turn, turns } => {
                until_multiple(uptime + times(PROBE_TURN_MS, turn), times(PROBE_TURN_MS, turns.max(1)))
            }
        }
    }

    /// The pause after an unanswered probe of a dead node, while `dead_count` nodes are dead. It grows with the node's `silence`,
    /// so that a node that only stalled is soon used again.
    pub(super) fn pause_while_dead(self, silence: Duration, dead_count: usize) -> Duration {
        let shortest = Duration::from_millis(LIVENESS_INTERVAL_MS);
        let longest = times(WATCH_INTERVAL_MS, dead_count).clamp(
            Duration::from_millis(PROBE_TURN_MS),
            Duration::from_millis(DEAD_PROBE_INTERVAL_MS_MAX),
        );
        match self {
            Self::Watched => shortest,
            Self::InTurn { .. } => (silence / 8).clamp(shortest, longest),
        }
    }
}

fn times(ms: u64, count: usize) -> Duration {
    Duration::from_millis(ms.saturating_mul(count as u64))
}

/// The time from `now` to the next multiple of `period`.
fn until_multiple(now: Duration, period: Duration) -> Duration {
    let since_multiple = u64::try_from(now.as_nanos() % period.as_nanos()).unwrap_or(0);
    period.saturating_sub(Duration::from_nanos(since_multiple))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn node(number: u8) -> NodeId {
        NodeId([number; 16])
    }

    #[test]
    fn every_live_node_has_its_watchers() {
        let dead = BTreeSet::from([3, 4, 5, 6, 19].map(node));
        let live = Vec::from_iter((0..20).map(node).filter(|node| !dead.contains(node)));
        let mut watched = Vec::new();
        for local in &live {
            let others = Vec::from_iter((0..20).map(node).filter(|other| other != local));
            let roles = roles(*local, &others, &dead).into_iter();
            watched.extend(roles.filter(|(_, role)| *role == Role::Watched).map(|(node, _)| node));
        }
        watched.sort_unstable();
        assert_eq!(
            watched,
            Vec::from_iter(live.iter().flat_map(|node| [*node; WATCHED_NODES]))
        );
    }

    #[test]
    fn dead_node_is_probed_soon_at_first_and_never_rarely() {
        let role = Role::InTurn { turn: 0, turns: 299 };
        let pause_ms = |silence_ms, dead| {
            role.pause_while_dead(Duration::from_millis(silence_ms), dead)
                .as_millis()
        };
        assert_eq!(
            [pause_ms(800, 150), pause_ms(60_000, 1), pause_ms(60_000, 150)],
            [100, 1_000, 3_000]
        );
    }

    #[test]
    fn each_turn_has_a_time_of_its_own() {
        let uptime = Duration::from_millis(7 * PROBE_TURN_MS);
        let pauses = (0..30).map(|turn| Role::InTurn { turn, turns: 30 }.pause_after_reply(uptime, Duration::MAX));
        let expected = (1..=30).map(|count| times(PROBE_TURN_MS, count));
        assert_eq!(BTreeSet::from_iter(pauses), BTreeSet::from_iter(expected));
    }
}
