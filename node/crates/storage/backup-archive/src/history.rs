//! Computes which states of a group can be restored from its base snapshots and log segments. No I/O.
//!
//! Files are chained by full entry ids, never by indexes alone. So segments may overlap, for example if two nodes wrote
//! concurrently. The log may also fork, for example if a group was recovered from a replica that lacked archived entries.
//!
//! Invariants
//! - The state at a given time is that of the greatest entry whose log timestamp is not later and that is reachable from a base
//!   snapshot taken before that time.
//! - If later files exist (or receipts show that they existed) and none continues from that entry, the route reports a gap.

use mail_model::{EntryId, LogIndex, LogPosition};

use crate::names::SegmentName;
use crate::receipt::Receipt;

/// The base snapshots and log segments of one group.
#[derive(Clone, Debug, Default)]
pub struct History {
    bases: Vec<LogPosition>,
    segments: Vec<SegmentName>,
    /// The last entry of any file that was written, whether or not that file still exists.
    last_written: Option<EntryId>,
    /// The last entry after which the cluster has failed to archive the log.
    stalled_after: Option<EntryId>,
}

/// A period for which the archive does not have the state of a group.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Gap {
    /// The last state before the gap.
    pub after: LogPosition,
    /// The log timestamp of the next known state, in milliseconds since 1970. `None` until a new base snapshot is complete.
    pub until_ms: Option<u64>,
}

/// The steps to restore a state: a base snapshot, and log entries to apply to it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Route {
    /// The base snapshot to start from.
    pub base: LogPosition,
    /// The steps, in log order. The last step may contain entries from after the requested restore point.
    pub steps: Vec<Step>,
    /// The gap in which the requested restore point lies, if any. The route then leads to the last state before the gap.
    pub gap: Option<Gap>,
}

impl Route {
    /// The last entry of the route's last file.
    #[must_use]
    pub fn end(&self) -> EntryId {
        self.steps.last().map_or(self.base, |step| step.segment.last).entry
    }
}

/// A segment of a route.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Step {
    /// The segment. Its first entries may already be applied.
    pub segment: SegmentName,
    /// The index of the segment's last entry that is on the route.
    pub last_index: LogIndex,
}

/// Files that a route must not use, for example because reading them has failed. They count as missing.
#[derive(Clone, Debug, Default)]
pub struct ExcludedFiles {
    /// Base snapshots.
    pub bases: Vec<LogPosition>,
    /// Log segments.
    pub segments: Vec<SegmentName>,
}

/// A segment that is reachable from a base snapshot.
struct ReachableSegment {
    segment: SegmentName,
    /// The entry after which the segment is applied.
    from: EntryId,
    base: LogPosition,
    /// Index of the earlier reachable segment that contains the entry `from`; `None` if the base snapshot contains it.
    predecessor: Option<usize>,
}

impl ReachableSegment {
    fn leads_to(&self, entry: EntryId) -> bool {
        self.segment.contains(entry) && self.from.index <= entry.index
    }
}

impl History {
    pub(crate) fn new(mut bases: Vec<LogPosition>, mut segments: Vec<SegmentName>) -> Self {
        bases.sort_unstable();
        segments.sort_unstable();
        Self {
            bases,
            segments,
            last_written: None,
            stalled_after: None,
        }
    }

    /// Records from receipts how far the history extends.
    pub(crate) fn with_receipts(mut self, receipts: &[Receipt]) -> Self {
        for receipt in receipts {
            let end = match receipt {
                Receipt::Base(_) | Receipt::Segment(_) => &mut self.last_written,
                Receipt::Stall(_) => &mut self.stalled_after,
            };
            *end = Some(receipt.entry()).max(*end);
        }
        self
    }

    /// Whether the group has entries after this state that the cluster has failed to archive, and the archive has nothing later.
    #[must_use]
    pub fn is_stalled_after(&self, state: LogPosition) -> bool {
        self.stalled_after >= Some(state.entry) && self.latest() == Some(state)
    }

    /// The last entry that receipts name.
    pub(crate) fn last_written(&self) -> Option<EntryId> {
        self.last_written
    }

    /// The base snapshots, in ascending order.
    #[must_use]
    pub fn bases(&self) -> &[LogPosition] {
        &self.bases
    }

    /// The segments, ascending.
    #[must_use]
    pub fn segments(&self) -> &[SegmentName] {
        &self.segments
    }

    /// Excludes a damaged or incomplete base snapshot.
    pub(crate) fn exclude_base(&mut self, base: LogPosition) {
        self.bases.retain(|other| *other != base);
        self.last_written = self.last_written.max(Some(base.entry));
    }

    /// Excludes files. A route that ends before one of them reports a gap.
    pub(crate) fn exclude(&mut self, files: &ExcludedFiles) {
        files.bases.iter().for_each(|base| self.exclude_base(*base));
        self.segments.retain(|segment| !files.segments.contains(segment));
        let last_entries = files.segments.iter().map(|segment| segment.last.entry);
        self.last_written = self.last_written.max(last_entries.max());
    }

    /// Excludes everything after an entry, so that files added later do not change the route to it.
    pub(crate) fn end_at(&mut self, entry: EntryId) {
        self.bases.retain(|base| base.entry <= entry);
        self.segments
            .retain(|segment| segment.last.entry <= entry || segment.contains(entry));
    }

    /// The latest state that can be restored.
    #[must_use]
    pub fn latest(&self) -> Option<LogPosition> {
        let last = self
            .reachable_segments(u64::MAX)
            .last()
            .map(|reached| reached.segment.last);
        last.max(self.bases.last().copied())
    }

    /// Returns the route to the state at `moment_ms`, in milliseconds since 1970. `None` if no base snapshot is that old.
    #[must_use]
    pub fn route_at(&self, moment_ms: u64) -> Option<Route> {
        let latest_base = *self.bases.iter().rfind(|base| base.time_ms <= moment_ms)?;
        let reached = self.reachable_segments(moment_ms);
        let (mut base, mut end, mut steps) = (latest_base, latest_base, Vec::new());
        if let Some(last) = reached.last().filter(|last| last.segment.last > latest_base) {
            (base, end) = (last.base, last.segment.last);
            let (mut next, mut upto) = (Some(last), end.entry.index);
            while let Some(current) = next {
                let segment = current.segment;
                steps.push(Step {
                    segment,
                    last_index: upto,
                });
                (next, upto) = (current.predecessor.map(|before| &reached[before]), current.from.index);
            }
            steps.reverse();
        }
        let gap = self.gap_after(end, &self.reachable_segments(u64::MAX));
        let gap = gap.filter(|gap| gap.after.time_ms < moment_ms);
        Some(Route { base, steps, gap })
    }

    /// All gaps after the oldest base snapshot, in ascending order.
    #[must_use]
    pub fn gaps(&self) -> Vec<Gap> {
        let reached = self.reachable_segments(u64::MAX);
        let ends = reached.iter().map(|reached| reached.segment.last);
        let mut ends: Vec<_> = ends.chain(self.bases.iter().copied()).collect();
        ends.sort_unstable();
        ends.dedup();
        let gaps = ends.into_iter().filter_map(|end| self.gap_after(end, &reached));
        gaps.collect()
    }

    /// Whether the files prove that the history of `entry` goes through the latest base snapshot.
    pub(crate) fn descends_from_latest_base(&self, entry: EntryId) -> bool {
        let Some(latest) = self.bases.last() else { return false };
        let descends = |reached: &ReachableSegment| reached.base == *latest && reached.leads_to(entry);
        latest.entry == entry || self.reachable_segments(u64::MAX).iter().any(descends)
    }

    /// The oldest base snapshot that is needed to restore any state from `moment_ms` onwards.
    pub(crate) fn oldest_needed(&self, moment_ms: u64) -> Option<LogPosition> {
        let reached = self.reachable_segments(u64::MAX);
        let later = reached
            .iter()
            .filter(|reachable| reachable.segment.last.time_ms > moment_ms);
        later
            .map(|reachable| reachable.base)
            .chain([self.route_at(moment_ms)?.base])
            .min()
    }

    /// Returns the segments that are reachable using only base snapshots and entries up to `moment_ms`, in ascending order. Each
    /// segment is paired with the latest base snapshot that reaches it.
    fn reachable_segments(&self, moment_ms: u64) -> Vec<ReachableSegment> {
        let mut reached: Vec<ReachableSegment> = Vec::new();
        for &segment in self.segments.iter().filter(|segment| segment.first_ms <= moment_ms) {
            let bases_end = self.bases.partition_point(|base| base.entry <= segment.last.entry);
            let candidates = self.bases[..bases_end].iter().rev();
            let mut candidates = candidates.take_while(|base| base.entry >= segment.after);
            let start_base = candidates.find(|base| base.time_ms <= moment_ms && segment.follows(base.entry));
            let start = start_base.map(|base| (base.entry, *base, None)).or_else(|| {
                let candidates = reached.iter().enumerate().rev();
                let mut candidates =
                    candidates.take_while(|(_, reachable)| reachable.segment.last.entry >= segment.after);
                let (before, reachable) = candidates.find(|(_, reachable)| reachable.leads_to(segment.after))?;
                Some((segment.after, reachable.base, Some(before)))
            });
            reached.extend(start.map(|(from, base, before)| ReachableSegment {
                segment,
                from,
                base,
                predecessor: before,
            }));
        }
        reached
    }

    /// The gap after a state, if later files were written and none of them continues from that state.
    fn gap_after(&self, end: LogPosition, reached: &[ReachableSegment]) -> Option<Gap> {
        let segments = &self.segments[self
            .segments
            .partition_point(|candidate| candidate.last.entry <= end.entry)..];
        let bases = &self.bases[self.bases.partition_point(|base| base.entry <= end.entry)..];
        let is_last = segments.is_empty() && bases.is_empty() && self.last_written <= Some(end.entry);
        if is_last || segments.iter().any(|candidate| candidate.follows(end.entry)) {
            return None;
        }
        // After a recovery the log may continue from an earlier entry.
        let forks = reached
            .iter()
            .filter(|candidate| candidate.segment.last.entry > end.entry);
        let forks = forks.map(|candidate| candidate.segment.first_ms.max(candidate.base.time_ms));
        Some(Gap {
            after: end,
            until_ms: bases.iter().map(|base| base.time_ms).chain(forks).min(),
        })
    }
}

#[cfg(test)]
mod tests {
    use mail_model::ReplicaId;
    use rand::rngs::SmallRng;
    use rand::{RngExt, SeedableRng};

    use super::*;

    fn id(term: u64, index: u64) -> EntryId {
        let (leader, index) = (ReplicaId(1), LogIndex(index));
        EntryId { term, leader, index }
    }

    /// In term 1, an entry's time in milliseconds equals its index. Each later term adds 1,000.
    fn state(term: u64, index: u64) -> LogPosition {
        let (entry, time_ms) = (id(term, index), (term - 1) * 1_000 + index);
        LogPosition { entry, time_ms }
    }

    fn segment(after: (u64, u64), (term, last): (u64, u64)) -> SegmentName {
        SegmentName {
            last: state(term, last),
            after: id(after.0, after.1),
            first_ms: state(term, after.1 + 1).time_ms,
        }
    }

    /// The index of the base snapshot, followed by the index of the last entry of each step.
    fn route_indexes(history: &History, moment_ms: u64) -> Vec<u64> {
        let route = history.route_at(moment_ms).unwrap();
        let steps = route.steps.iter().map(|step| step.last_index.0);
        [route.base.entry.index.0].into_iter().chain(steps).collect()
    }

    #[test]
    fn route_starts_at_latest_earlier_base_and_handles_overlaps() {
        let log = [(10, 20), (20, 40), (25, 30), (30, 50), (50, 60)];
        let log = log.map(|(after, last)| segment((1, after), (1, last)));
        let history = History::new(vec![state(1, 10), state(1, 45)], log.into());
        assert_eq!(history.route_at(9), None);
        assert_eq!(route_indexes(&history, 10), [10]);
        assert_eq!(route_indexes(&history, 22), [10, 20, 40]);
        assert_eq!(route_indexes(&history, 44), [10, 20, 30, 50]);
        assert_eq!(route_indexes(&history, 45), [45, 50]);
        assert_eq!(route_indexes(&history, 900), [45, 50, 60]);
        assert_eq!((history.gaps(), history.latest()), (vec![], Some(state(1, 60))));
        assert_eq!(history.oldest_needed(44), Some(state(1, 10)));
        assert_eq!(history.oldest_needed(45), Some(state(1, 45)));
        assert!(history.descends_from_latest_base(id(1, 55)) && !history.descends_from_latest_base(id(2, 55)));
    }

    /// Writers overlap, leaders change and files get lost. Stepping through the log entry by entry is the oracle.
    #[test]
    fn route_ends_at_the_last_reachable_entry() {
        let term_of = |index: u64| 1 + index / 20;
        let state_at = |index| state(term_of(index), index);
        for seed in 0..300 {
            let mut rng = SmallRng::seed_from_u64(seed);
            let bases: Vec<u64> = (0..3).map(|_| rng.random_range(0..60)).collect();
            let span = |_| {
                let after = rng.random_range(0..59);
                (
                    after,
                    (after + rng.random_range(1..12)).min(term_of(after + 1) * 20 - 1),
                )
            };
            let spans: Vec<(u64, u64)> = (0..25).map(span).collect();
            let log = spans
                .iter()
                .map(|&(after, last)| segment((term_of(after), after), (term_of(last), last)));
            let history = History::new(bases.iter().copied().map(state_at).collect(), log.collect());
            let mut expected_end: Option<u64> = None;
            for index in 0..60 {
                let is_logged = spans.iter().any(|(after, last)| (after + 1..=*last).contains(&index));
                if bases.contains(&index)
                    || is_logged && expected_end.is_some_and(|expected_end| expected_end + 1 == index)
                {
                    expected_end = Some(index);
                }
                let reached = history.route_at(state_at(index).time_ms).map(|route| {
                    let follow = |at: u64, step: &Step| {
                        assert!(step.segment.follows(state_at(at).entry), "seed {seed}: {route:?}");
                        step.last_index.0
                    };
                    let end = route.steps.iter().fold(route.base.entry.index.0, follow).min(index);
                    let has_later = bases
                        .iter()
                        .chain(spans.iter().map(|(_, last)| last))
                        .any(|at| *at > end);
                    assert_eq!(route.gap.is_some(), end < index && has_later, "seed {seed}, {index}");
                    end
                });
                assert_eq!(reached, expected_end, "seed {seed}, {index}");
            }
        }
    }

    #[test]
    fn route_to_an_entry_ignores_later_bases_and_branches() {
        let log = vec![
            segment((1, 10), (1, 20)),
            segment((1, 20), (1, 30)),
            segment((1, 15), (2, 40)),
        ];
        let mut history = History::new(vec![state(1, 10), state(1, 26)], log);
        history.end_at(id(1, 25));
        assert_eq!(route_indexes(&history, u64::MAX), [10, 20, 30]);
    }

    #[test]
    fn time_in_a_gap_yields_the_previous_state_and_reports_the_gap() {
        let log = vec![segment((1, 10), (1, 20)), segment((1, 30), (1, 40))];
        for (bases, until_ms) in [(vec![10], None), (vec![10, 35], Some(35))] {
            let history = History::new(bases.into_iter().map(|at| state(1, at)).collect(), log.clone());
            let after = state(1, 20);
            assert_eq!(history.gaps(), [Gap { after, until_ms }]);
            assert_eq!(history.route_at(20).unwrap().gap, None);
            assert_eq!(history.route_at(34).unwrap().gap, Some(Gap { after, until_ms }));
            assert_eq!(route_indexes(&history, 34), [10, 20]);
            assert_eq!(history.route_at(36).unwrap().gap.is_some(), until_ms.is_none());
        }
    }

    #[test]
    fn excluded_segment_is_a_gap_unless_another_covers_it() {
        let log = [(10, 20), (10, 25), (25, 30)].map(|(after, last)| segment((1, after), (1, last)));
        for (excluded, indexes, gap_after) in [
            (0, &[10, 25, 30][..], None),
            (1, &[10, 20], Some(20)),
            (2, &[10, 25], Some(25)),
        ] {
            let mut history = History::new(vec![state(1, 10)], log.into());
            let (bases, segments) = (Vec::new(), vec![log[excluded]]);
            history.exclude(&ExcludedFiles { bases, segments });
            assert_eq!(route_indexes(&history, u64::MAX), indexes);
            let gap = history.route_at(u64::MAX).unwrap().gap;
            assert_eq!(gap.map(|gap| gap.after.time_ms), gap_after);
        }
    }

    #[test]
    fn route_after_recovery_follows_the_branch_current_at_that_time() {
        let lost = [segment((1, 10), (1, 20)), segment((1, 20), (1, 30))];
        let log = [&lost[..], &[segment((1, 15), (2, 25))]].concat();
        let history = History::new(vec![state(1, 10), state(1, 28)], log);
        assert_eq!(route_indexes(&history, 25), [10, 20, 30]);
        assert_eq!(
            route_indexes(&history, 1_020),
            [10, 15, 25],
            "the later base is of the lost branch"
        );
        let (after, until_ms) = (state(1, 30), Some(1_016));
        assert_eq!(history.gaps(), [Gap { after, until_ms }]);
        assert_eq!(history.oldest_needed(500), Some(state(1, 10)));
        assert!(!history.descends_from_latest_base(id(2, 25)));

        let after_fork = History::new(vec![state(1, 18)], history.segments);
        assert_eq!(
            route_indexes(&after_fork, 1_020),
            [18, 20, 30],
            "no base leads to the fork"
        );
    }
}
