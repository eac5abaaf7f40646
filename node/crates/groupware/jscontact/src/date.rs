//! Dates and times in both versions of vCard (RFC 2426 3.1.5, RFC 6350 4.3). `calcard` reads each spelling in one version only.

use jiff::Timestamp;
use jiff::civil::DateTime;
use jiff::tz::TimeZone;
use serde_json::{Value, json};
use vcard::{Property, Version};

/// Version 3.0 has no date without a year. Apple writes a placeholder, and names it in this parameter.
pub(crate) const OMITTED_YEAR: &str = "X-APPLE-OMIT-YEAR";
const PLACEHOLDER_YEAR: &str = "1604";

/// A time with a zone, in a year that has four digits.
fn parse_zoned(text: &str) -> Option<Timestamp> {
    text.parse().ok().filter(is_in_range)
}

fn is_in_range(time: &Timestamp) -> bool {
    TimeZone::UTC.to_datetime(*time).year() >= 0
}

/// Reads a `UTCDateTime` (RFC 9553 1.4.5).
pub(crate) fn parse_utc(text: &str) -> Option<Timestamp> {
    let has_shape = text.ends_with('Z') && text.as_bytes().get(10) == Some(&b'T');
    parse_zoned(text).filter(|_| has_shape)
}

/// A `UTCDateTime`, without a fraction.
pub(crate) fn utc(time: Timestamp) -> Value {
    time.strftime("%Y-%m-%dT%H:%M:%SZ").to_string().into()
}

/// Reads the value of `REV` or `CREATED`. Without a zone it is UTC.
pub(crate) fn read_timestamp(line: &Property) -> Option<Timestamp> {
    let text = line.to_text();
    let civil = || TimeZone::UTC.to_timestamp(text.trim().parse::<DateTime>().ok()?).ok();
    parse_zoned(text.trim()).or_else(|| civil().filter(is_in_range))
}

/// The value of a line for a `UTCDateTime`.
pub(crate) fn write_timestamp(utc: &str, version: Version) -> String {
    match version {
        Version::Three => utc.to_owned(),
        Version::Four => utc.replace(['-', ':'], ""),
    }
}

/// The date of an anniversary.
pub(crate) fn read_date(line: &Property) -> Option<Value> {
    let text = line.to_text();
    if let Some(time) = parse_zoned(text.trim()) {
        return Some(json!({"@type": "Timestamp", "utc": utc(time)}));
    }
    let date = text.trim().split('T').next()?;
    let digits = date.replace('-', "");
    if !digits.bytes().all(|byte| byte.is_ascii_digit()) {
        return None;
    }
    let (year, month, day) = match (date.starts_with("--"), digits.len()) {
        (true, 4) => ("", &digits[..2], &digits[2..]),
        (false, 4) => (&digits[..], "", ""),
        (false, 6 | 8) => (&digits[..4], &digits[4..6], &digits[6..]),
        _ => return None,
    };
    let is_omitted = line.parameter(OMITTED_YEAR).any(|omitted| omitted == year);
    let parts = [
        ("year", if is_omitted { "" } else { year }),
        ("month", month),
        ("day", day),
    ];
    let numbers = parts.map(|(name, digits)| Some((name, digits.parse::<u16>().ok()?)));
    Some(numbers.into_iter().flatten().collect())
}

/// The line `name` for the date of an anniversary; `None` if vCard has no form for it.
pub(crate) fn write_date(name: &str, date: &Value, version: Version) -> Option<Property> {
    let line = |value: String| Property::text(name, &value);
    if let Some(utc) = date["utc"].as_str() {
        let line = line(write_timestamp(utc, version));
        return Some(match version {
            Version::Three => line.with("VALUE", "date-time"),
            Version::Four => line,
        });
    }
    Some(
        match (["year", "month", "day"].map(|part| date[part].as_u64()), version) {
            ([Some(10_000..), ..], _) => return None,
            ([Some(year), Some(month), Some(day)], Version::Three) => line(format!("{year:04}-{month:02}-{day:02}")),
            ([Some(year), Some(month), Some(day)], Version::Four) => line(format!("{year:04}{month:02}{day:02}")),
            ([Some(year), Some(month), None], _) => line(format!("{year:04}-{month:02}")),
            ([Some(year), None, None], _) => line(format!("{year:04}")),
            ([None, Some(month), Some(day)], Version::Three) => {
                line(format!("{PLACEHOLDER_YEAR}-{month:02}-{day:02}")).with(OMITTED_YEAR, PLACEHOLDER_YEAR)
            }
            ([None, Some(month), Some(day)], Version::Four) => line(format!("--{month:02}{day:02}")),
            _ => return None,
        },
    )
}
