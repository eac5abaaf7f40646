//! Sets of UIDs or sequence numbers.
//!
//! Invariant: the ranges are ascending, neither overlap nor adjoin, and never contain zero.

use std::ops::RangeInclusive;

/// Numbers as ascending ranges.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct NumberRanges(Vec<(u32, u32)>);

impl NumberRanges {
    /// Whether `number` is in it.
    #[must_use]
    pub fn contains(&self, number: u32) -> bool {
        let next_range_index = self.0.partition_point(|(first, _)| *first <= number);
        next_range_index.checked_sub(1).is_some_and(|at| number <= self.0[at].1)
    }

    /// The ranges, ascending. They may extend far beyond the mailbox, so intersect them instead of enumerating their numbers.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = RangeInclusive<u32>> + '_ {
        self.0.iter().map(|(first, last)| *first..=*last)
    }

    /// The numbers that are in both.
    #[must_use]
    pub fn intersection(&self, other: &Self) -> Self {
        let intersect_range = |&(first, last): &(u32, u32)| {
            let candidates = &other.0[other.0.partition_point(|theirs| theirs.1 < first)..];
            let overlapping = candidates.iter().take_while(move |theirs| theirs.0 <= last);
            overlapping.map(move |theirs| (first.max(theirs.0), last.min(theirs.1)))
        };
        Self(self.0.iter().flat_map(intersect_range).collect())
    }

    /// Whether the set is empty.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}

/// Accepts ranges in any order. They must not contain zero. Empty ranges are ignored.
impl FromIterator<RangeInclusive<u32>> for NumberRanges {
    fn from_iter<I: IntoIterator<Item = RangeInclusive<u32>>>(ranges: I) -> Self {
        let ranges = ranges.into_iter().filter(|range| !range.is_empty());
        let mut ranges: Vec<(u32, u32)> = ranges.map(RangeInclusive::into_inner).collect();
        ranges.sort_unstable();
        ranges.dedup_by(|(first, last), previous| {
            let is_mergeable = *first <= previous.1.saturating_add(1);
            if is_mergeable {
                previous.1 = previous.1.max(*last);
            }
            is_mergeable
        });
        ranges.shrink_to_fit();
        Self(ranges)
    }
}
