//! A set of block numbers, stored as ranges.

use std::collections::BTreeMap;
use std::ops::Range;

use minicbor::{Decode, Encode};

/// Adjacent ranges are merged, so the memory grows only with the number of gaps.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
#[cbor(transparent)]
pub(crate) struct BlockRanges {
    /// The end of each range, by its start.
    #[n(0)]
    ends: BTreeMap<u64, u64>,
}

impl BlockRanges {
    pub(crate) fn is_empty(&self) -> bool {
        self.ends.is_empty()
    }

    pub(crate) fn contains(&self, block: u64) -> bool {
        self.ends
            .range(..=block)
            .next_back()
            .is_some_and(|(_, end)| block < *end)
    }

    pub(crate) fn insert(&mut self, mut range: Range<u64>) {
        while let Some((&start, &end)) = self.ends.range(..=range.end).next_back()
            && end >= range.start
        {
            self.ends.remove(&start);
            range = range.start.min(start)..range.end.max(end);
        }
        self.ends.insert(range.start, range.end);
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = Range<u64>> {
        self.ends.iter().map(|(start, end)| *start..*end)
    }

    /// The ranges below `end` that are not in the set, in ascending order.
    pub(crate) fn gaps(&self, end: u64) -> Vec<Range<u64>> {
        let starts = std::iter::once(0).chain(self.ends.values().copied());
        let ends = self.ends.keys().copied().chain([end]);
        let gaps = starts.zip(ends).map(|(start, gap_end)| start..gap_end.min(end));
        gaps.filter(|gap| !gap.is_empty()).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn overlapping_and_adjacent_ranges_merge() {
        let mut set = BlockRanges::default();
        assert_eq!(set.gaps(3), vec![0..3]);
        [2..4, 8..9, 4..5, 12..14, 7..13, 20..30]
            .into_iter()
            .for_each(|range| set.insert(range));
        assert_eq!(Vec::from_iter(set.iter()), [2..5, 7..14, 20..30]);
        assert_eq!(set.gaps(40), [0..2, 5..7, 14..20, 30..40]);
        assert_eq!(set.gaps(16), [0..2, 5..7, 14..16]);
        assert_eq!(
            [1, 2, 4, 5].map(|block| set.contains(block)),
            [false, true, true, false]
        );
    }
}
