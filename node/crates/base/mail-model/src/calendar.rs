//! Days of the Gregorian calendar.
//!
//! Invariant: a [`CalendarDate`] is in the years 0 to 9999, the range that mail formats can write.

use jiff::SignedDuration;
use jiff::civil::Date;

use crate::InternalDate;

const EPOCH: Date = Date::constant(1970, 1, 1);
const SECONDS_PER_DAY: i64 = 86_400;

/// A day without time and zone. Ordered chronologically.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct CalendarDate(Date);

impl CalendarDate {
    const FIRST: Self = Self(Date::ZERO);
    const LAST: Self = Self(Date::MAX);

    /// Returns `None` if there is no such day. `month` and `day` count from 1.
    #[must_use]
    pub fn new(year: u16, month: u8, day: u8) -> Option<Self> {
        let date = Date::new(year.try_into().ok()?, month.try_into().ok()?, day.try_into().ok()?);
        date.ok().map(Self)
    }

    /// The day of `date` in its own time zone, clamped to the supported years.
    #[must_use]
    pub fn of(date: InternalDate) -> Self {
        let seconds = date.local_seconds();
        let midnight = seconds.div_euclid(SECONDS_PER_DAY).saturating_mul(SECONDS_PER_DAY);
        Self(EPOCH.saturating_add(SignedDuration::from_secs(midnight))).clamp(Self::FIRST, Self::LAST)
    }

    /// The year, 0 to 9999.
    #[must_use]
    pub fn year(self) -> u16 {
        self.0.year().unsigned_abs()
    }

    /// The month, from 1.
    #[must_use]
    pub fn month(self) -> u8 {
        self.0.month().unsigned_abs()
    }

    /// The day of the month, from 1.
    #[must_use]
    pub fn day(self) -> u8 {
        self.0.day().unsigned_abs()
    }

    /// Days since 1970-01-01.
    #[must_use]
    pub fn epoch_days(self) -> i64 {
        self.0.duration_since(EPOCH).as_secs() / SECONDS_PER_DAY
    }
}

impl InternalDate {
    /// Seconds since 1970-01-01 00:00 in the date's own time zone.
    #[must_use]
    pub fn local_seconds(self) -> i64 {
        self.utc_seconds.saturating_add(i64::from(self.offset_minutes) * 60)
    }
}
