//! Sets of UIDs in commands and queries, stored as ascending ranges.

use mail_model::Uid;
use minicbor::{Decode, Encode};

/// UIDs in ascending ranges that neither overlap nor touch.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
#[cbor(transparent)]
pub struct UidSet(#[n(0)] Vec<UidRange>);

/// The UIDs from `first` to `last`, both included.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
pub struct UidRange {
    /// The lowest UID.
    #[n(0)]
    pub first: Uid,
    /// The highest UID, not below `first`.
    #[n(1)]
    pub last: Uid,
}

impl UidSet {
    /// Builds a set from ranges in any order. A reversed range is normalized, since IMAP allows those.
    #[must_use]
    pub fn from_ranges(ranges: impl IntoIterator<Item = (Uid, Uid)>) -> Self {
        let normalized = ranges.into_iter().map(|(a, b)| UidRange {
            first: a.min(b),
            last: a.max(b),
        });
        let mut ranges: Vec<_> = normalized.collect();
        ranges.sort_unstable();
        let mut merged: Vec<UidRange> = Vec::with_capacity(ranges.len());
        for range in ranges {
            match merged.last_mut() {
                Some(previous) if range.first.get() <= previous.last.get().saturating_add(1) => {
                    previous.last = previous.last.max(range.last);
                }
                _ => merged.push(range),
            }
        }
        Self(merged)
    }

    /// The ranges, ascending.
    #[must_use]
    pub fn ranges(&self) -> &[UidRange] {
        &self.0
    }

    /// The UIDs, ascending.
    pub fn iter(&self) -> impl Iterator<Item = Uid> + '_ {
        let numbers = self.0.iter().flat_map(|range| range.first.get()..=range.last.get());
        numbers.filter_map(Uid::new)
    }

    /// Whether the set is empty.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Whether the set contains `uid`.
    #[must_use]
    pub fn contains(&self, uid: Uid) -> bool {
        let index = self.0.partition_point(|range| range.last < uid);
        self.0.get(index).is_some_and(|range| range.first <= uid)
    }

    /// Whether the ranges ascend and none is reversed. Decoding does not check that.
    pub(crate) fn is_valid(&self) -> bool {
        let is_each_ordered = self.0.iter().all(|range| range.first <= range.last);
        is_each_ordered && self.0.windows(2).all(|pair| pair[0].last < pair[1].first)
    }
}

impl FromIterator<Uid> for UidSet {
    fn from_iter<I: IntoIterator<Item = Uid>>(uids: I) -> Self {
        Self::from_ranges(uids.into_iter().map(|uid| (uid, uid)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn uid(uid: u32) -> Uid {
        Uid::new(uid).unwrap()
    }

    #[test]
    fn ranges_are_sorted_normalized_and_merged() {
        let set = UidSet::from_ranges([(uid(9), uid(7)), (uid(1), uid(2)), (uid(3), uid(4)), (uid(8), uid(12))]);
        let ranges: Vec<_> = set.ranges().iter().map(|r| (r.first.get(), r.last.get())).collect();
        assert_eq!(ranges, [(1, 4), (7, 12)]);
        assert!(set.is_valid() && set.contains(uid(4)) && !set.contains(uid(5)) && set.contains(uid(12)));
        assert!(!UidSet::default().contains(uid(1)));
    }

    #[test]
    fn invalid_set_is_detected() {
        let range = |first, last| UidRange {
            first: uid(first),
            last: uid(last),
        };
        assert!(!UidSet(vec![range(3, 2)]).is_valid());
        assert!(!UidSet(vec![range(3, 4), range(4, 5)]).is_valid());
    }
}
