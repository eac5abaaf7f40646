//! Sets of entry ids. A scope or an object class is a range, so it costs nothing however many entries it has.

use std::ops::Range;

/// A set of entry ids.
#[derive(Clone, Debug)]
pub(crate) enum IdSet {
    Range(Range<u32>),
    /// Ascending, without duplicates.
    List(Vec<u32>),
}

impl IdSet {
    pub(crate) const EMPTY: Self = Self::List(Vec::new());

    pub(crate) fn len(&self) -> usize {
        match self {
            Self::Range(range) => range.len(),
            Self::List(list) => list.len(),
        }
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.len() == 0
    }

    pub(crate) fn contains(&self, id: u32) -> bool {
        match self {
            Self::Range(range) => range.contains(&id),
            Self::List(list) => list.binary_search(&id).is_ok(),
        }
    }

    /// The ids in ascending order.
    pub(crate) fn iter(&self) -> impl Iterator<Item = u32> {
        let (range, list) = match self {
            Self::Range(range) => (range.clone(), &[][..]),
            Self::List(list) => (0..0, list.as_slice()),
        };
        range.chain(list.iter().copied())
    }

    pub(crate) fn filter(&self, mut keeps: impl FnMut(u32) -> bool) -> Self {
        Self::List(self.iter().filter(|id| keeps(*id)).collect())
    }

    pub(crate) fn intersection(&self, other: &Self) -> Self {
        match (self, other) {
            (Self::Range(a), Self::Range(b)) => Self::Range(a.start.max(b.start)..a.end.min(b.end)),
            (Self::Range(range), Self::List(list)) | (Self::List(list), Self::Range(range)) => {
                let rest = &list[list.partition_point(|id| *id < range.start)..];
                Self::List(rest[..rest.partition_point(|id| *id < range.end)].to_vec())
            }
            _ if self.len() <= other.len() => self.filter(|id| other.contains(id)),
            _ => other.filter(|id| self.contains(id)),
        }
    }

    /// The ids that are not in `subset`.
    pub(crate) fn without(&self, subset: &Self) -> Self {
        let mut removed = subset.iter().peekable();
        self.filter(|id| removed.next_if_eq(&id).is_none())
    }

    /// The set of ids that consist of ascending runs.
    pub(crate) fn from_runs(mut ids: Vec<u32>) -> Self {
        // The stable sort finds the runs and merges them.
        ids.sort();
        ids.dedup();
        Self::List(ids)
    }
}
