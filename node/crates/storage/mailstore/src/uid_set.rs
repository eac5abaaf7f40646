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
    pub fn is_valid(&self) -> bool {
        let is_each_ordered = self.0.iter().all(|range| range.first <= range.last);
        is_each_ordered && self.0.windows(2).all(|pair| pair[0].last < pair[1].first)
    }
}

impl FromIterator<Uid> for UidSet {
    fn from_iter<I: IntoIterator<Item = Uid>>(uids: I) -> Self {
        Self::from_ranges(uids.into_iter().map(|uid| (uid, uid)))
    }
}
