//! Decides whether this node's clock is trusted, and which time its leaders stamp on entries (DESIGN D5).
//!
//! A node keeps a *timeline*. The timeline follows the wall clock while the wall clock advances steadily against the monotonic
//! clock, and ignores jumps. Other nodes' timelines arrive in liveness frames. They are stored as offsets from the monotonic
//! clock, so that a step of the local clock shows immediately.
//!
//! Invariants
//! - A jump of more than [`CLOCK_JUMP_MS`] affects neither log time nor expiry until half of the other nodes also show the new
//!   time, or the new time has been steady for [`CLOCK_TRUST_DELAY_MS`].
//! - A node more than [`CLOCK_OFFSET_MS_MAX`] off the median does not lead. Meanwhile it stamps entries with the median time.
//! - If there are only two clocks and they differ, it is unknown which is wrong, so neither counts as skewed.
//!
//! This module is pure: the caller supplies both clocks.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::NodeId;

use crate::limits::{CLOCK_JUMP_MS, CLOCK_OFFSET_MS_MAX, CLOCK_SAMPLE_TTL_MS, CLOCK_TRUST_DELAY_MS, PROBE_TURN_MS};

/// The wall clock, used only for log time. It is a trait so that tests can supply a wrong clock.
pub trait Clock: Send + Sync + 'static {
    /// Milliseconds since 1970.
    fn now_ms(&self) -> u64;
}

/// The system clock.
pub struct SystemClock;

impl Clock for SystemClock {
    fn now_ms(&self) -> u64 {
        let since_epoch = std::time::SystemTime::now().duration_since(std::time::UNIX_EPOCH);
        since_epoch.map_or(0, |since_epoch| {
            u64::try_from(since_epoch.as_millis()).unwrap_or(u64::MAX)
        })
    }
}

/// Both clocks at one instant.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ClockReading {
    /// Milliseconds since an epoch that is fixed while the node runs.
    pub(crate) mono_ms: u64,
    /// Milliseconds since 1970, if the wall clock is correct.
    pub(crate) wall_ms: u64,
}

/// The status of a node's clock.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ClockStatus {
    /// How far the clock is ahead of the median of the nodes' clocks, in milliseconds; negative when behind.
    pub ahead_ms: i64,
    /// The offset is so large that this node does not lead.
    pub is_skewed: bool,
    /// The size of a jump that is not yet accepted, in milliseconds. Expiry ignores the jump.
    pub jumped_ms: Option<i64>,
}

/// A sample of another node's timeline.
#[derive(Clone, Copy, Debug)]
struct Sample {
    /// The other node's timeline minus the local monotonic clock.
    offset_ms: i64,
    at_mono_ms: u64,
}

/// A clock jump that is not accepted yet.
#[derive(Clone, Copy, Debug)]
struct Jump {
    /// The new clock minus the monotonic clock, updated while it stays steady.
    wall_offset_ms: i64,
    since_mono_ms: u64,
}

/// Tracks this node's timeline and compares it with those of the other nodes.
#[derive(Debug)]
pub(crate) struct ClockMonitor {
    /// The number of other nodes.
    pub(super) other_node_count: usize,
    /// Those of them that are at a standby or at a former primary. They count only while they answer.
    pub(super) inactive_nodes: BTreeSet<NodeId>,
    /// The timeline minus the monotonic clock.
    offset_ms: Option<i64>,
    jump: Option<Jump>,
    samples: BTreeMap<NodeId, Sample>,
}

fn signed(ms: u64) -> i64 {
    i64::try_from(ms).unwrap_or(i64::MAX)
}

impl ClockMonitor {
    pub(crate) fn new(other_nodes: usize) -> Self {
        Self {
            other_node_count: other_nodes,
            inactive_nodes: BTreeSet::new(),
            offset_ms: None,
            jump: None,
            samples: BTreeMap::new(),
        }
    }

    /// Records that another node's timeline read `their_ms` when the local monotonic clock read `mono_ms`.
    pub(crate) fn record_sample(&mut self, node: NodeId, mono_ms: u64, their_ms: u64) {
        let sample = Sample {
            offset_ms: signed(their_ms).saturating_sub(signed(mono_ms)),
            at_mono_ms: mono_ms,
        };
        self.samples.insert(node, sample);
    }

    /// This node's current timeline, as reported to the other nodes.
    pub(crate) fn timeline_ms(&mut self, now: ClockReading) -> u64 {
        let offset = self.sample_local_clock(now);
        u64::try_from(signed(now.mono_ms).saturating_add(offset)).unwrap_or(0)
    }

    /// The timestamp for a new entry: this node's timeline, or the median time while the timeline is skewed.
    pub(crate) fn stamp_ms(&mut self, now: ClockReading) -> u64 {
        let local_ms = self.timeline_ms(now);
        let status = self.status(now);
        if !status.is_skewed {
            return local_ms;
        }
        u64::try_from(signed(local_ms).saturating_sub(status.ahead_ms)).unwrap_or(0)
    }

    pub(crate) fn status(&mut self, now: ClockReading) -> ClockStatus {
        let local_offset = self.sample_local_clock(now);
        let ahead_ms = self.ahead_of_median(local_offset, now.mono_ms);
        ClockStatus {
            ahead_ms,
            is_skewed: ahead_ms.unsigned_abs() > CLOCK_OFFSET_MS_MAX,
            jumped_ms: self.jump.map(|jump| jump.wall_offset_ms.saturating_sub(local_offset)),
        }
    }

    /// The other nodes whose clocks are off the median.
    pub(crate) fn skewed_peers(&mut self, now: ClockReading) -> Vec<NodeId> {
        let local_offset = self.sample_local_clock(now);
        let median = local_offset.saturating_sub(self.ahead_of_median(local_offset, now.mono_ms));
        let is_skewed_sample = |sample: &Sample| sample.offset_ms.abs_diff(median) > CLOCK_OFFSET_MS_MAX;
        let fresh_samples = self.samples.iter().filter(|(_, sample)| is_fresh(sample, now.mono_ms));
        fresh_samples
            .filter(|(_, sample)| is_skewed_sample(sample))
            .map(|(node, _)| *node)
            .collect()
    }

    /// Samples the local clock. Returns the timeline minus the monotonic clock.
    fn sample_local_clock(&mut self, now: ClockReading) -> i64 {
        let observed_offset = signed(now.wall_ms).saturating_sub(signed(now.mono_ms));
        let previous_offset = *self.offset_ms.get_or_insert(observed_offset);
        if observed_offset.abs_diff(previous_offset) <= CLOCK_JUMP_MS {
            self.jump = None;
            self.offset_ms = Some(observed_offset);
            return observed_offset;
        }
        let steady_jump = self
            .jump
            .filter(|jump| observed_offset.abs_diff(jump.wall_offset_ms) <= CLOCK_OFFSET_MS_MAX);
        let since_mono_ms = steady_jump.map_or(now.mono_ms, |jump| jump.since_mono_ms);
        let has_been_steady = now.mono_ms.saturating_sub(since_mono_ms) >= CLOCK_TRUST_DELAY_MS;
        if has_been_steady || self.others_agree(observed_offset, now.mono_ms) {
            self.jump = None;
            self.offset_ms = Some(observed_offset);
            return observed_offset;
        }
        self.jump = Some(Jump {
            wall_offset_ms: observed_offset,
            since_mono_ms,
        });
        previous_offset
    }

    /// Whether at least half of the other nodes show this time. In a cluster that is too large for all samples to be fresh, half
    /// of the fresh ones suffice.
    fn others_agree(&self, offset_ms: i64, mono_ms: u64) -> bool {
        let agrees =
            |sample: &&Sample| is_fresh(sample, mono_ms) && sample.offset_ms.abs_diff(offset_ms) <= CLOCK_OFFSET_MS_MAX;
        let agreeing = self.samples.values().filter(agrees).count();
        let fresh = self.samples.values().filter(|sample| is_fresh(sample, mono_ms)).count();
        let fresh_in_turn = usize::try_from(CLOCK_SAMPLE_TTL_MS / PROBE_TURN_MS).unwrap_or(usize::MAX);
        let is_silent = |node: &&NodeId| self.samples.get(*node).is_none_or(|sample| !is_fresh(sample, mono_ms));
        let silent = self.inactive_nodes.iter().filter(is_silent).count();
        let counted = self.other_node_count.saturating_sub(silent);
        agreeing > 0 && agreeing * 2 >= counted.min(fresh.max(fresh_in_turn))
    }

    /// How far `local_offset` is ahead of the median of all clocks. Zero if it lies between the middle two clocks.
    fn ahead_of_median(&self, local_offset: i64, mono_ms: u64) -> i64 {
        let fresh_samples = self.samples.values().filter(|sample| is_fresh(sample, mono_ms));
        let mut offsets: Vec<_> = fresh_samples
            .map(|sample| sample.offset_ms)
            .chain([local_offset])
            .collect();
        offsets.sort_unstable();
        let (low, high) = (offsets[(offsets.len() - 1) / 2], offsets[offsets.len() / 2]);
        local_offset.saturating_sub(local_offset.clamp(low, high))
    }
}

fn is_fresh(sample: &Sample, mono_ms: u64) -> bool {
    mono_ms.saturating_sub(sample.at_mono_ms) <= CLOCK_SAMPLE_TTL_MS
}

#[cfg(test)]
mod tests {
    use super::*;

    const HOUR: u64 = 3_600_000;
    const START_MS: u64 = 1_800_000_000_000;

    fn reading(mono_ms: u64, wall_ms: u64) -> ClockReading {
        ClockReading { mono_ms, wall_ms }
    }

    fn node(number: u8) -> NodeId {
        NodeId([number; 16])
    }

    /// One of three nodes. The other two have correct clocks.
    fn one_of_three() -> ClockMonitor {
        let mut monitor = ClockMonitor::new(2);
        monitor.timeline_ms(reading(0, START_MS));
        monitor.record_sample(node(2), 0, START_MS);
        monitor.record_sample(node(3), 0, START_MS + 10);
        monitor
    }

    #[test]
    fn small_clock_step_is_followed_and_larger_one_is_skewed_at_once() {
        let mut monitor = one_of_three();
        let status = monitor.status(reading(1_000, START_MS + 5_000));
        assert!(!status.is_skewed && status.ahead_ms == 3_990, "{status:?}");
        assert_eq!(monitor.stamp_ms(reading(1_000, START_MS + 5_000)), START_MS + 5_000);
        let status = monitor.status(reading(1_000, START_MS + 21_000));
        assert!(status.is_skewed && status.ahead_ms == 19_990, "{status:?}");
        assert_eq!(monitor.stamp_ms(reading(1_000, START_MS + 21_000)), START_MS + 1_010);
        let behind = monitor.status(reading(60_000, START_MS + 30_000));
        assert!(behind.is_skewed && behind.ahead_ms == -30_000, "{behind:?}");
    }

    #[test]
    fn two_clocks_are_never_skewed_and_stale_samples_are_ignored() {
        let mut monitor = ClockMonitor::new(2);
        monitor.record_sample(node(2), 0, START_MS + 60_000);
        assert_eq!(monitor.status(reading(0, START_MS)), ClockStatus::default());
        monitor.record_sample(node(3), 0, START_MS + 60_000);
        assert!(monitor.status(reading(0, START_MS)).is_skewed);
        assert!(!monitor.status(reading(CLOCK_SAMPLE_TTL_MS + 1, START_MS)).is_skewed);
    }

    #[test]
    fn skewed_peers_are_detected() {
        let mut monitor = one_of_three();
        monitor.record_sample(node(3), 0, START_MS + 7_000);
        assert_eq!(monitor.skewed_peers(reading(0, START_MS)), [node(3)]);
        // The local clock is the outlier.
        monitor.record_sample(node(2), 0, START_MS + 7_000);
        assert!(monitor.skewed_peers(reading(0, START_MS)).is_empty());
    }

    #[test]
    fn log_time_ignores_a_jump_that_no_peer_confirms() {
        for jumped_to_ms in [START_MS + 9 * HOUR, START_MS - 9 * HOUR] {
            let mut monitor = one_of_three();
            assert_eq!(monitor.stamp_ms(reading(1_000, jumped_to_ms)), START_MS + 1_000);
            let status = monitor.status(reading(2_000, jumped_to_ms + 1_000));
            assert!(
                !status.is_skewed && status.jumped_ms.is_some(),
                "its timeline is right: {status:?}"
            );
            assert_eq!(
                monitor.timeline_ms(reading(30_000, START_MS + 30_000)),
                START_MS + 30_000
            );
            assert_eq!(
                monitor.status(reading(30_000, START_MS + 30_000)).jumped_ms,
                None,
                "it came back"
            );
        }
    }

    #[test]
    fn a_jump_that_half_of_the_others_show_is_accepted_at_once() {
        let mut monitor = one_of_three();
        let new_time_ms = START_MS + 9 * HOUR;
        assert_eq!(monitor.stamp_ms(reading(1_000, new_time_ms)), START_MS + 1_000);
        monitor.record_sample(node(2), 1_100, new_time_ms + 200);
        assert_eq!(monitor.stamp_ms(reading(1_200, new_time_ms + 200)), new_time_ms + 200);
        assert_eq!(monitor.status(reading(1_200, new_time_ms + 200)).jumped_ms, None);
    }

    #[test]
    fn standby_counts_for_a_jump_only_while_it_answers() {
        let new_time_ms = START_MS + 9 * HOUR;
        for (answering, expected_ms) in [(0, new_time_ms), (3, START_MS)] {
            let mut monitor = ClockMonitor::new(5);
            monitor.inactive_nodes = (4..7).map(node).collect();
            monitor.timeline_ms(reading(0, START_MS));
            monitor.record_sample(node(2), 0, new_time_ms);
            (4..4 + answering).for_each(|number| monitor.record_sample(node(number), 0, START_MS));
            assert_eq!(monitor.timeline_ms(reading(0, new_time_ms)), expected_ms);
        }
    }

    #[test]
    fn in_a_large_cluster_a_jump_needs_half_of_the_fresh_samples() {
        let (mut monitor, new_time_ms) = (ClockMonitor::new(299), START_MS + 9 * HOUR);
        monitor.timeline_ms(reading(0, START_MS));
        (0..29).for_each(|number| monitor.record_sample(node(number), 0, new_time_ms));
        assert_eq!(monitor.timeline_ms(reading(0, new_time_ms)), START_MS);
        (29..99).for_each(|number| monitor.record_sample(node(number), 0, START_MS));
        (99..139).for_each(|number| monitor.record_sample(node(number), 0, new_time_ms));
        assert_eq!(monitor.timeline_ms(reading(0, new_time_ms)), START_MS);
        monitor.record_sample(node(139), 0, new_time_ms);
        assert_eq!(monitor.timeline_ms(reading(0, new_time_ms)), new_time_ms);
    }

    #[test]
    fn jump_on_all_nodes_is_accepted_only_after_it_stays_steady() {
        let (mut one, mut two) = (ClockMonitor::new(1), ClockMonitor::new(1));
        for monitor in [&mut one, &mut two] {
            monitor.timeline_ms(reading(0, START_MS));
        }
        let jumped_to_ms = START_MS + 100 * HOUR;
        let peer_ms = two.timeline_ms(reading(1_000, jumped_to_ms));
        one.record_sample(node(2), 1_000, peer_ms);
        assert_eq!(one.stamp_ms(reading(1_000, jumped_to_ms)), START_MS + 1_000);
        let just_before_accept_ms = 1_000 + CLOCK_TRUST_DELAY_MS - 1;
        assert_eq!(
            one.stamp_ms(reading(just_before_accept_ms, jumped_to_ms + just_before_accept_ms)),
            START_MS + just_before_accept_ms
        );
        assert_eq!(
            one.stamp_ms(reading(
                just_before_accept_ms + 1,
                jumped_to_ms + just_before_accept_ms + 1
            )),
            jumped_to_ms + just_before_accept_ms + 1
        );
    }

    #[test]
    fn second_jump_restarts_the_acceptance_timer() {
        let mut monitor = ClockMonitor::new(0);
        monitor.timeline_ms(reading(0, START_MS));
        assert_eq!(monitor.stamp_ms(reading(1, START_MS + 2 * HOUR)), START_MS + 1);
        let half_delay_ms = CLOCK_TRUST_DELAY_MS / 2;
        assert_eq!(
            monitor.stamp_ms(reading(half_delay_ms, START_MS + 9 * HOUR)),
            START_MS + half_delay_ms
        );
        let full_delay_ms = CLOCK_TRUST_DELAY_MS + 1;
        assert_eq!(
            monitor.stamp_ms(reading(
                full_delay_ms,
                START_MS + 9 * HOUR + full_delay_ms - half_delay_ms
            )),
            START_MS + full_delay_ms
        );
    }

    proptest::proptest! {
        /// Whatever one of three clocks shows, its node's timestamps stay close to the other two.
        #[test]
        fn one_wrong_clock_of_three_does_not_skew_timestamps(steps in proptest::collection::vec((1_u64..2_000, -20_000_000_i64..20_000_000), 1..60)) {
            let mut judge = ClockMonitor::new(2);
            judge.timeline_ms(reading(0, START_MS));
            let mut mono_ms = 0;
            for (passed, skew) in steps {
                mono_ms += passed;
                let right = START_MS + mono_ms;
                judge.record_sample(node(2), mono_ms, right);
                judge.record_sample(node(3), mono_ms, right);
                let wall = u64::try_from(signed(right) + skew).unwrap();
                let stamp = judge.stamp_ms(reading(mono_ms, wall));
                proptest::prop_assert!(stamp.abs_diff(right) <= CLOCK_OFFSET_MS_MAX, "{stamp} at {right}");
            }
        }
    }
}
