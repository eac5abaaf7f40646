//! Durations (RFC 5545 3.3.6).

use std::fmt;

use crate::time::{DAY, WRITABLE};

/// Both fields have the same sign. `Display` gives the value of its property.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Duration {
    /// Days on the clock, which have 23 or 25 hours when it changes. They are added first.
    pub days: i64,
    /// Seconds that really pass.
    pub seconds: i64,
}

impl Duration {
    /// Reads a value such as `-P1DT12H`. `None` also if it exceeds 10,000 years.
    #[must_use]
    pub fn parse(text: &str) -> Option<Self> {
        let text = text.trim().to_ascii_uppercase();
        let sign = if text.starts_with('-') { -1 } else { 1 };
        let parts = text.strip_prefix(['+', '-']).unwrap_or(&text).strip_prefix('P')?;
        let mut duration = None::<Self>;
        let mut is_time = false;
        for part in parts.split_inclusive(|letter: char| !letter.is_ascii_digit()) {
            if part == "T" {
                is_time = true;
                continue;
            }
            let (digits, unit) = part.split_at_checked(part.len() - 1)?;
            let number = sign * i64::from(digits.parse::<u32>().ok()?);
            let sum = duration.get_or_insert_default();
            match unit {
                "W" if !is_time => sum.days += 7 * number,
                "D" if !is_time => sum.days += number,
                "H" => sum.seconds += 3_600 * number,
                "M" if is_time => sum.seconds += 60 * number,
                // Android writes seconds without the `T`.
                "S" => sum.seconds += number,
                _ => return None,
            }
            if sum.total_seconds().abs() > WRITABLE.end - WRITABLE.start {
                return None;
            }
        }
        duration
    }

    /// Its length if every day has 24 hours.
    #[must_use]
    pub fn total_seconds(self) -> i64 {
        self.days.saturating_mul(DAY).saturating_add(self.seconds)
    }
}

impl fmt::Display for Duration {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(if self.total_seconds() < 0 { "-P" } else { "P" })?;
        if self.days != 0 {
            write!(f, "{}D", self.days.unsigned_abs())?;
        }
        let total = self.seconds.unsigned_abs();
        match (total / 3_600, total / 60 % 60, total % 60) {
            (0, 0, 0) if self.days != 0 => Ok(()),
            (0, 0, seconds) => write!(f, "T{seconds}S"),
            (0, minutes, 0) => write!(f, "T{minutes}M"),
            (hours, 0, 0) => write!(f, "T{hours}H"),
            (hours, minutes, 0) => write!(f, "T{hours}H{minutes}M"),
            (hours, minutes, seconds) => write!(f, "T{hours}H{minutes}M{seconds}S"),
        }
    }
}
