//! The attributes `start` and `end` of `time-range` (RFC 4791 9.9), `expand` and the elements that limit `calendar-data`.

use jiff::civil::DateTime;

use crate::{Element, Refusal};

/// A period, in seconds since 1970 in UTC. Its start is not after its end.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TimeRange {
    /// Inclusive. `i64::MIN` if the request gives none.
    pub start: i64,
    /// Exclusive. `i64::MAX` if the request gives none.
    pub end: i64,
}

impl TimeRange {
    /// Reads a range that may be open on one side.
    pub(super) fn parse(element: &Element) -> Result<Self, Refusal> {
        let (start, end) = (time_in(element, "start")?, time_in(element, "end")?);
        let range = Self {
            start: start.unwrap_or(i64::MIN),
            end: end.unwrap_or(i64::MAX),
        };
        if start.is_none() && end.is_none() {
            return Err(invalid(element, "needs a start or an end"));
        }
        if range.end < range.start {
            return Err(invalid(element, "ends before it starts"));
        }
        Ok(range)
    }

    /// Reads a range that needs both sides.
    pub(super) fn parse_closed(element: &Element) -> Result<Self, Refusal> {
        if element.attribute("start").is_none() || element.attribute("end").is_none() {
            return Err(invalid(element, "needs a start and an end"));
        }
        Self::parse(element)
    }
}

fn time_in(element: &Element, attribute: &str) -> Result<Option<i64>, Refusal> {
    let Some(text) = element.attribute(attribute) else {
        return Ok(None);
    };
    let malformed = || {
        invalid(
            element,
            &format!("needs its {attribute} in UTC, such as 20260131T090000Z"),
        )
    };
    utc_time(text.trim()).map(Some).ok_or_else(malformed)
}

/// RFC 5545 3.3.5, form 2.
fn utc_time(text: &str) -> Option<i64> {
    let (date, time) = text.strip_suffix('Z')?.split_once('T')?;
    if date.len() != 8 || time.len() != 6 || !date.bytes().chain(time.bytes()).all(|it| it.is_ascii_digit()) {
        return None;
    }
    let pair = |digits: &str, offset: usize| digits[offset..offset + 2].parse::<i8>().ok();
    let second = match pair(time, 4)? {
        // A leap second.
        60 => 59,
        second => second,
    };
    let year: i16 = date[..4].parse().ok()?;
    let civil = DateTime::new(
        year,
        pair(date, 4)?,
        pair(date, 6)?,
        pair(time, 0)?,
        pair(time, 2)?,
        second,
        0,
    )
    .ok()?;
    // Clients write "no end" as the last day of the year 9999, which a `jiff::Timestamp` cannot represent.
    Some(
        civil
            .duration_since(DateTime::constant(1970, 1, 1, 0, 0, 0, 0))
            .as_secs(),
    )
}

fn invalid(element: &Element, fault: &str) -> Refusal {
    Refusal::bad_request(format!("{} {fault}", element.name().local))
}
