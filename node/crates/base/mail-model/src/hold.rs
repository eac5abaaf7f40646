//! What the legal holds and retention rules of an account require together (DESIGN D49).

use minicbor::{Decode, Encode};

const DAY_MS: u64 = 24 * 60 * 60 * 1_000;

/// How long an account keeps what is deleted, replaced or sent. The default keeps nothing.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct HoldTerms {
    /// A legal hold keeps everything, whatever its age.
    #[n(0)]
    pub is_indefinite: bool,
    /// Retention keeps data for so many days after its arrival.
    #[n(1)]
    pub retention_days: Option<u32>,
}

impl HoldTerms {
    /// No hold.
    pub const NONE: Self = Self {
        is_indefinite: false,
        retention_days: None,
    };

    /// A legal hold.
    pub const INDEFINITE: Self = Self {
        is_indefinite: true,
        retention_days: None,
    };

    /// Retention for so many days.
    #[must_use]
    pub const fn for_days(days: u32) -> Self {
        Self {
            is_indefinite: false,
            retention_days: Some(days),
        }
    }

    /// The terms that keep whatever one of the two keeps.
    #[must_use]
    pub fn union(self, other: Self) -> Self {
        Self {
            is_indefinite: self.is_indefinite || other.is_indefinite,
            retention_days: self.retention_days.max(other.retention_days),
        }
    }

    /// Whether there is a hold of either kind.
    #[must_use]
    pub fn is_active(self) -> bool {
        self != Self::NONE
    }

    /// When data that has arrived at `arrived_ms` may be removed; `None` for never. Times are milliseconds since 1970.
    #[must_use]
    pub fn end_ms(self, arrived_ms: u64) -> Option<u64> {
        let end_ms = |days: u32| arrived_ms.saturating_add(u64::from(days) * DAY_MS);
        (!self.is_indefinite).then(|| self.retention_days.map_or(0, end_ms))
    }

    /// Whether data that has arrived at `arrived_ms` must be kept at `now_ms`.
    #[must_use]
    pub fn covers(self, arrived_ms: u64, now_ms: u64) -> bool {
        self.end_ms(arrived_ms).is_none_or(|end_ms| now_ms < end_ms)
    }
}
