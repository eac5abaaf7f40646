//! The parts of a date that `date` and `currentdate` compare (RFC 5260 4).

use jiff::Timestamp;
use jiff::tz::Offset;
use mail_model::InternalDate;

use crate::error::quoted;

pub(crate) const DAY_SECONDS: u64 = 86_400;

/// The Modified Julian Day of 1970-01-01.
const JULIAN_EPOCH_DAYS: i64 = 40_587;

/// The time zone in which a date is shown.
#[derive(Debug)]
pub(crate) enum Zone<T> {
    Local,
    Original,
    Given(T),
}

/// A date part.
#[derive(Clone, Copy, Debug)]
pub(crate) enum DatePart {
    /// With its `strftime` format.
    Formatted(&'static str),
    Julian,
    Iso8601,
}

impl DatePart {
    pub(crate) fn parse(name: &str) -> Result<Self, String> {
        Ok(Self::Formatted(match name.to_ascii_lowercase().as_str() {
            "year" => "%Y",
            "month" => "%m",
            "day" => "%d",
            "date" => "%Y-%m-%d",
            "hour" => "%H",
            "minute" => "%M",
            "second" => "%S",
            "time" => "%H:%M:%S",
            "std11" => "%a, %d %b %Y %H:%M:%S %z",
            "zone" => "%z",
            "weekday" => "%w",
            "julian" => return Ok(Self::Julian),
            "iso8601" => return Ok(Self::Iso8601),
            _ => return Err(format!("{} is not a date part", quoted(name))),
        }))
    }

    /// Returns `None` for a date that is out of range.
    pub(crate) fn of(self, date: InternalDate) -> Option<String> {
        let offset = Offset::from_seconds(i32::from(date.offset_minutes) * 60).ok()?;
        let time = Timestamp::from_second(date.utc_seconds).ok()?;
        let format = match self {
            Self::Formatted(format) => format,
            Self::Iso8601 if date.offset_minutes == 0 => "%Y-%m-%dT%H:%M:%SZ",
            Self::Iso8601 => "%Y-%m-%dT%H:%M:%S%:z",
            Self::Julian => {
                let local_seconds = date.utc_seconds + i64::from(offset.seconds());
                return Some((local_seconds.div_euclid(DAY_SECONDS.cast_signed()) + JULIAN_EPOCH_DAYS).to_string());
            }
        };
        Some(
            time.to_zoned_datetime(offset.to_time_zone())
                .strftime(format)
                .to_string(),
        )
    }
}

/// The date of a Received field follows its last semicolon that is not in a comment. Other fields are a date as a whole.
pub(crate) fn date_in_field(value: &[u8]) -> &[u8] {
    // From the end, because the text before the date often has unbalanced parentheses.
    let mut depth = 0_usize;
    let semicolon = value.iter().rposition(|byte| {
        match byte {
            b')' => depth += 1,
            b'(' => depth = depth.saturating_sub(1),
            _ => {}
        }
        *byte == b';' && depth == 0
    });
    &value[semicolon.map_or(0, |at| at + 1)..]
}

/// Parses a zone such as `+0100` into minutes east of Greenwich.
pub(crate) fn parse_zone(zone: &str) -> Result<i16, String> {
    let parse = || {
        let [sign @ (b'+' | b'-'), digits @ ..] = zone.as_bytes() else {
            return None;
        };
        let is_valid = digits.len() == 4 && digits.iter().all(u8::is_ascii_digit);
        let number: i16 = zone[1..].parse().ok().filter(|_| is_valid)?;
        let minutes = (number / 100 < 24 && number % 100 < 60).then_some(number / 100 * 60 + number % 100)?;
        Some(if *sign == b'-' { -minutes } else { minutes })
    };
    parse().ok_or_else(|| format!("{} is not a time zone such as \"+0100\"", quoted(zone)))
}
