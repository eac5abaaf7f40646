//! Decides which node claims from which lane (a sub-queue of a group), and when. No I/O, no clock.
//!
//! Invariant: every lane becomes due for every node in the end, so no mail waits for one node for ever.

use std::collections::BTreeSet;

use mail_model::NodeId;
use mailstore::record::{Lane, LaneSummary, OutboundSummary};

use super::limits::{DRAINED_WAITS_MS, STALLED_AFTER_MS, TAKEN_OVER_AFTER_MS};

/// Who can send, as this node sees it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Roster {
    pub(super) own: NodeId,
    /// The nodes of the cluster that answer and are not drained.
    pub(super) well: BTreeSet<NodeId>,
    /// Whether this node can send to every host: it has a fit address, or a smarthost takes everything.
    pub(super) reaches_all: bool,
}

/// The next claim of this node in a group.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct NextClaim {
    pub(super) lane: Lane,
    /// Whether the lane is meant for another node.
    pub(super) stands_in: bool,
    /// In milliseconds since 1970.
    pub(super) due_ms: u64,
}

impl Roster {
    /// `None` if nothing waits.
    pub(super) fn next_turn(&self, queue: &OutboundSummary) -> Option<NextClaim> {
        let turns = queue.lanes.iter().map(|lane| self.turn(lane));
        turns.min_by_key(|turn| turn.due_ms)
    }

    fn turn(&self, summary: &LaneSummary) -> NextClaim {
        let (lane, first_ms) = (summary.lane, summary.first_ms);
        let stalled_ms = first_ms.max(summary.served_ms).saturating_add(STALLED_AFTER_MS);
        let (stands_in, due_ms) = match lane {
            Lane::For(node) if node == self.own => (false, first_ms),
            Lane::For(node) if self.well.contains(&node) => (true, stalled_ms),
            Lane::For(_) => (true, first_ms.saturating_add(TAKEN_OVER_AFTER_MS)),
            Lane::AnySender if self.reaches_all => (false, first_ms),
            Lane::AnySender => (true, stalled_ms),
            Lane::ClaimedBy(node) => (node != self.own, first_ms),
        };
        let waits_ms = if self.well.contains(&self.own) {
            0
        } else {
            DRAINED_WAITS_MS
        };
        NextClaim {
            lane,
            stands_in,
            due_ms: due_ms.saturating_add(waits_ms),
        }
    }
}

#[cfg(test)]
mod tests {
    use mailstore::testing::{N1, N2};

    use super::*;

    #[test]
    fn a_lane_is_left_to_its_node_while_that_is_well_and_works() {
        let (first_ms, served_ms) = (1_000, 5_000);
        for (lane, well, reaches_all, due_ms) in [
            (Lane::For(N1), &[N1, N2][..], false, first_ms),
            (Lane::For(N1), &[N2], true, first_ms + DRAINED_WAITS_MS),
            (Lane::For(N2), &[N1, N2], true, served_ms + STALLED_AFTER_MS),
            (Lane::For(N2), &[N1], false, first_ms + TAKEN_OVER_AFTER_MS),
            (Lane::AnySender, &[N1], true, first_ms),
            (Lane::AnySender, &[N1], false, served_ms + STALLED_AFTER_MS),
            (Lane::ClaimedBy(N2), &[N1, N2], false, first_ms),
        ] {
            let roster = Roster {
                own: N1,
                well: well.iter().copied().collect(),
                reaches_all,
            };
            let summary = LaneSummary {
                lane,
                rows: 1,
                first_ms,
                served_ms,
            };
            assert_eq!(roster.turn(&summary).due_ms, due_ms, "{lane:?} {roster:?}");
        }
    }
}
