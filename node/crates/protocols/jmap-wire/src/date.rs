//! `UTCDate` (RFC 8620 1.4).

use jiff::Timestamp;
use jiff::civil::DateTime;
use serde::Deserialize;
use serde_json::Value;

/// A point in time, in seconds since 1970. A fraction of a second is dropped.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(try_from = "String")]
pub struct UtcDate(pub i64);

/// 0000-01-01T00:00:00Z. Earlier years have no form in RFC 3339.
const FIRST_SECOND: i64 = -62_167_219_200;

impl UtcDate {
    /// The second that contains a time in milliseconds since 1970.
    #[must_use]
    pub fn from_ms(time_ms: u64) -> Self {
        Self((time_ms / 1_000).cast_signed())
    }

    /// Reads any date and time of RFC 3339.
    #[must_use]
    pub fn parse(text: &str) -> Option<Self> {
        let has_shape = text
            .bytes()
            .zip(*b"0000-00-00T00:00:00")
            .all(|(byte, expected)| match expected {
                b'0' => byte.is_ascii_digit(),
                separator => byte == separator,
            });
        let time = text.parse::<Timestamp>().ok().filter(|_| has_shape)?;
        Some(Self(time.as_second() - i64::from(time.subsec_nanosecond() < 0)))
    }
}

impl TryFrom<String> for UtcDate {
    type Error = &'static str;

    fn try_from(text: String) -> Result<Self, Self::Error> {
        // Clients write the last day of 9999 for "never". `Timestamp` ends some hours earlier.
        let is_last_days = |civil: &str| {
            (civil.starts_with("9999-12-30T") || civil.starts_with("9999-12-31T")) && civil.parse::<DateTime>().is_ok()
        };
        let last = |civil| is_last_days(civil).then(|| Self(Timestamp::MAX.as_second()));
        let date = text
            .strip_suffix('Z')
            .and_then(|civil| Self::parse(&text).or_else(|| last(civil)));
        date.ok_or("expected a time in UTC, such as 2014-10-30T06:12:00Z")
    }
}

impl From<UtcDate> for Value {
    fn from(UtcDate(seconds): UtcDate) -> Self {
        let time = Timestamp::from_second(seconds.max(FIRST_SECOND)).unwrap_or(Timestamp::MAX);
        time.strftime("%Y-%m-%dT%H:%M:%SZ").to_string().into()
    }
}
