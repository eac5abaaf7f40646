//! A period of time.

/// Seconds since 1970. `i64::MIN` and `i64::MAX` stand for open ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Window {
    /// Its first second.
    pub start: i64,
    /// The first second after it.
    pub end: i64,
}

impl Window {
    /// All times.
    pub const ALL: Self = Self::new(i64::MIN, i64::MAX);

    /// From `start` up to, and without, `end`.
    #[must_use]
    pub const fn new(start: i64, end: i64) -> Self {
        Self { start, end }
    }

    /// Whether each begins before the other ends.
    #[must_use]
    pub fn overlaps(self, other: Self) -> bool {
        self.start < other.end && other.start < self.end
    }

    pub(crate) fn contains(self, second: i64) -> bool {
        (self.start..self.end).contains(&second)
    }

    /// What both cover. It ends before it starts if that is nothing.
    pub(crate) fn intersection(self, other: Self) -> Self {
        Self::new(self.start.max(other.start), self.end.min(other.end))
    }

    /// The smallest window that covers both.
    pub(crate) fn hull(self, other: Self) -> Self {
        Self::new(self.start.min(other.start), self.end.max(other.end))
    }

    /// Moves the start back by `before` seconds, and the end forward by `after`.
    pub(crate) fn widened(self, before: i64, after: i64) -> Self {
        Self::new(self.start.saturating_sub(before), self.end.saturating_add(after))
    }
}
