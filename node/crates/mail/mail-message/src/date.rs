//! Lenient parser for the Date field (RFC 5322 3.3, 4.3). Accepts the order and separators of RFC 5322, asctime and old software,
//! two-digit years, and named zones. Skips day names, comments and commas.
//!
//! Scripts also write ISO 8601 or localized dates. In an all-numeric date the day precedes the month, unless the year comes first
//! or the month would be invalid.

use mail_model::CalendarDate;
use minicbor::{Decode, Encode};
use unicode_normalization::char::is_combining_mark;

use crate::encoded_word::decode_text;
use crate::params::comment_len;
use crate::text_match::fold;

/// Prefixes of month names, without accents, in English, German, Dutch, the Scandinavian languages, French, Spanish, Portuguese
/// and Italian.
const MONTHS: [&[&str]; 12] = [
    &["jan", "ene", "gen"],
    &["feb", "fev"],
    &["mar", "mrz", "maer", "mrt", "maar"],
    &["apr", "avr", "abr"],
    &["may", "mai", "maj", "mei", "mag"],
    &["jun", "juin", "giu"],
    &["jul", "juil", "lug"],
    &["aug", "aou", "ago"],
    &["sep", "set"],
    &["oct", "okt", "out", "ott"],
    &["nov"],
    &["dec", "dez", "des", "dic"],
];
const DAY_SECONDS: i64 = 86_400;

/// The time in a message's Date field.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct SentDate {
    /// Seconds since 1970, UTC.
    #[n(0)]
    pub utc_seconds: i64,
    /// Minutes east of Greenwich, as written.
    #[n(1)]
    pub offset_minutes: i16,
}

impl SentDate {
    /// Parses the value of a Date field. Returns `None` if it has no valid date.
    #[must_use]
    pub fn parse(value: &[u8]) -> Option<Self> {
        let mut fields = DateFields::default();
        let mut uncommented = without_comments(value);
        if !uncommented.is_ascii() || uncommented.contains(&b'?') {
            let text = fold(&decode_text(&uncommented)).replace(is_combining_mark, "");
            uncommented = without_comments(text.as_bytes());
        }
        let mut rest = uncommented.as_slice();
        while let Some((byte, after)) = rest.split_first() {
            rest = match byte {
                b'+' | b'-' if fields.time.is_some() => fields.numeric_zone(*byte == b'-', after),
                b'0'..=b'9' => fields.number(rest)?,
                b'a'..=b'z' | b'A'..=b'Z' => fields.word(rest),
                _ => after,
            };
        }
        fields.date()
    }

    /// Days from 1970-01-01 to the date as written, zone and time disregarded: what SENTBEFORE, SENTON and SENTSINCE
    /// compare (RFC 3501 6.4.4).
    #[must_use]
    pub fn day(&self) -> i64 {
        self.utc_seconds
            .saturating_add(i64::from(self.offset_minutes) * 60)
            .div_euclid(DAY_SECONDS)
    }
}

/// Replaces each comment with a space and removes spaces around colons (RFC 5322 4.3 allows both within a time).
fn without_comments(value: &[u8]) -> Vec<u8> {
    let mut out: Vec<u8> = Vec::with_capacity(value.len());
    let mut rest = value;
    while let Some((byte, after)) = rest.split_first() {
        let from_current_byte = rest;
        rest = after;
        match byte {
            b'(' | b' ' | b'\t' | b'\r' | b'\n' => {
                if *byte == b'(' {
                    rest = skip_comment(from_current_byte);
                }
                if !matches!(out.last(), Some(b' ' | b':')) {
                    out.push(b' ');
                }
            }
            b':' => {
                out.truncate(out.trim_ascii_end().len());
                out.push(b':');
            }
            _ => out.push(*byte),
        }
    }
    out
}

fn skip_comment(bytes: &[u8]) -> &[u8] {
    bytes.get(comment_len(bytes)..).unwrap_or_default()
}

/// Days from 1970-01-01 to a date of the Gregorian calendar; `None` where there is no such day.
fn day_number(year: u16, month: u8, day: u8) -> Option<i64> {
    CalendarDate::new(year, month, day).map(CalendarDate::epoch_days)
}

#[derive(Default)]
struct DateFields {
    day: Option<u8>,
    month: Option<u8>,
    year: Option<u16>,
    /// Seconds since midnight.
    time: Option<i64>,
    zone_minutes: Option<i16>,
}

impl DateFields {
    fn number<'a>(&mut self, bytes: &'a [u8]) -> Option<&'a [u8]> {
        let (number, digits, rest) = take_number(bytes)?;
        let is_time = match rest {
            [b':', ..] => true,
            // Until day and month are known, dots separate day, month and year.
            [b'.', b'0'..=b'9', ..] => self.day.is_some() && self.month.is_some(),
            _ => false,
        };
        if self.time.is_none() && is_time && digits <= 2 {
            return self.time(number, rest);
        }
        if self.year.is_some() && self.month.is_none() && digits <= 2 {
            self.month = Some(u8::try_from(number).ok()?);
        } else if self.day.is_none() && digits <= 2 {
            self.day = Some(u8::try_from(number).ok()?);
        } else if self.month.is_none() && digits <= 2 && self.day.is_some() {
            self.month = Some(u8::try_from(number).ok()?);
        } else if self.year.is_none() {
            // RFC 5322 4.3: two digits below 50 are after 2000, others after 1900, as are three digits.
            let year = match (digits, number) {
                (..=2, ..=49) => number + 2000,
                (..=3, _) => number + 1900,
                _ => number,
            };
            self.year = Some(u16::try_from(year).ok().filter(|year| *year <= 9999)?);
        }
        Some(rest)
    }

    fn time<'a>(&mut self, hour: u32, rest: &'a [u8]) -> Option<&'a [u8]> {
        let separator = *rest.first()?;
        let (minute, _, mut rest) = take_number(rest.get(1..)?)?;
        let mut second = 0;
        if rest.first() == Some(&separator)
            && let Some((found, _, after)) = take_number(rest.get(1..)?)
        {
            second = found;
            rest = after;
        }
        if hour > 24 || minute > 59 || second > 60 {
            return None;
        }
        self.time = Some(i64::from(hour * 3600 + minute * 60 + second));
        Some(rest)
    }

    fn numeric_zone<'a>(&mut self, is_west: bool, bytes: &'a [u8]) -> &'a [u8] {
        let Some((number, digits, mut rest)) = take_number(bytes) else {
            return bytes;
        };
        let (mut hours, mut minutes) = if digits <= 2 {
            (number, 0)
        } else {
            (number / 100, number % 100)
        };
        if digits <= 2
            && let Some((found, _, after)) = rest.strip_prefix(b":").and_then(take_number)
        {
            minutes = found;
            rest = after;
        }
        // An invalid zone does not invalidate the date.
        if hours > 23 || minutes > 59 {
            (hours, minutes) = (0, 0);
        }
        let total = i16::try_from(hours * 60 + minutes).unwrap_or(0);
        // The first zone wins, but a numeric offset overrides a preceding name, as in `GMT+0100`.
        if self.zone_minutes.is_none_or(|zone| zone == 0) {
            self.zone_minutes = Some(if is_west { -total } else { total });
        }
        rest
    }

    fn word<'a>(&mut self, bytes: &'a [u8]) -> &'a [u8] {
        let len = bytes
            .iter()
            .position(|byte| !byte.is_ascii_alphabetic())
            .unwrap_or(bytes.len());
        let (word, rest) = bytes.split_at(len);
        let is_prefix_of_word = |name: &&str| {
            word.get(..name.len())
                .is_some_and(|head| head.eq_ignore_ascii_case(name.as_bytes()))
        };
        if let Some(month_index) = MONTHS.iter().position(|names| names.iter().any(is_prefix_of_word))
            && self.time.is_none_or(|_| self.month.is_none())
        {
            self.month = u8::try_from(month_index + 1).ok();
        } else if self.time.is_some() {
            self.named_zone(word);
        }
        rest
    }

    fn named_zone(&mut self, word: &[u8]) {
        let upper = word.to_ascii_uppercase();
        let hours = match upper.as_slice() {
            b"EDT" => -4,
            b"EST" | b"CDT" => -5,
            b"CST" | b"MDT" => -6,
            b"MST" | b"PDT" => -7,
            b"PST" => -8,
            b"PM" => return self.apply_pm(),
            b"AM" => return self.apply_am(),
            // Military letters were used with either sign, so they are treated as UTC (RFC 5322 4.3).
            _ => 0,
        };
        self.zone_minutes.get_or_insert(hours * 60);
    }

    fn apply_am(&mut self) {
        self.time = self.time.map(|time| if time / 3600 == 12 { time % 3600 } else { time });
    }

    fn apply_pm(&mut self) {
        self.time = self
            .time
            .map(|time| if time < 12 * 3600 { time + 12 * 3600 } else { time });
    }

    fn date(self) -> Option<SentDate> {
        let (month, day) = (self.month?, self.day?);
        let (month, day) = if month > 12 { (day, month) } else { (month, day) };
        let day = day_number(self.year?, month, day)?;
        let offset_minutes = self.zone_minutes.unwrap_or(0);
        let local = day * DAY_SECONDS + self.time.unwrap_or(0);
        Some(SentDate {
            utc_seconds: local - i64::from(offset_minutes) * 60,
            offset_minutes,
        })
    }
}

/// Returns the leading number of `bytes`, its digit count, and the remaining input.
fn take_number(bytes: &[u8]) -> Option<(u32, usize, &[u8])> {
    let len = bytes
        .iter()
        .position(|byte| !byte.is_ascii_digit())
        .unwrap_or(bytes.len());
    let (digits, rest) = bytes.split_at(len);
    let number = std::str::from_utf8(digits).ok()?.parse().ok()?;
    Some((number, len, rest))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_common_date_formats() {
        let cases = [
            ("Wed, 17 Jul 1996 02:23:25 -0700 (PDT)", 837_595_405, -420),
            ("21 Nov 97 09:55:06 GMT", 880_106_106, 0),
            (
                "Fri, 21 Nov 1997 09(comment):   55  :  06 (x) -0600",
                880_106_106 + 6 * 3600,
                -360,
            ),
            ("Thu, 1 Jan 1970 00:00 +0000", 0, 0),
            ("1 Jan 1970 01:00:00 +01:00", 0, 60),
            ("Thu Jan  1 00:00:00 1970", 0, 0),
            ("Thu Jan  1 00:00:00 EST 1970", 5 * 3600, -300),
            ("Wed, 31 Dec 1969 23:59:59 Z", -1, 0),
            ("1-Jan-1970 00:00:00 +0000", 0, 0),
            ("Thu, 1 January 1970 00:00:00 GMT+0100", -3600, 60),
            ("Mon, 29 Feb 2016 12:00:00 +0530", 1_456_727_400, 330),
            ("01 Jan 100 00:00:00 +0000", 946_684_800, 0),
            ("1 Jan 1970 00:00:00 +9999", 0, 0),
            ("1 Jan 1970", 0, 0),
            ("Thu, 1 Jan 1970 01:00:00 PM", 13 * 3600, 0),
            ("1 Jan 1970 12:30 AM", 1_800, 0),
            ("1 Jan 1970 00.30.00", 1_800, 0),
            ("1970-01-02T01:00:00.250+01:00", 86_400, 60),
        ];
        for (value, utc_seconds, offset_minutes) in cases {
            let parsed = SentDate::parse(value.as_bytes());
            assert_eq!(
                parsed,
                Some(SentDate {
                    utc_seconds,
                    offset_minutes
                }),
                "{value}"
            );
        }
        for value in [
            "",
            "tomorrow",
            "30 Feb 2020 00:00:00 +0000",
            "1 Jan",
            "99999999999999999999",
            "0 Jan 2000",
        ] {
            assert_eq!(SentDate::parse(value.as_bytes()), None, "{value}");
        }
    }

    #[test]
    fn day_is_the_written_date_in_every_zone() {
        let late_evening = SentDate::parse(b"17 Jul 1996 23:30:00 -0700").expect("date");
        let early_morning = SentDate::parse(b"17 Jul 1996 00:30:00 +1400").expect("date");
        assert_eq!(Some(late_evening.day()), day_number(1996, 7, 17));
        assert_eq!(late_evening.day(), early_morning.day());
    }

    #[test]
    fn day_numbers_are_consecutive_over_four_centuries() {
        let mut expected = day_number(1799, 12, 31).expect("day");
        for year in 1800..2201 {
            for month in 1..=12 {
                for day in 1..=31 {
                    if let Some(number) = day_number(year, month, day) {
                        expected += 1;
                        assert_eq!(number, expected, "{year}-{month}-{day}");
                    }
                }
            }
        }
        assert_eq!(day_number(1970, 1, 1), Some(0));
        assert_eq!(day_number(2024, 13, 1), None);
    }

    #[test]
    fn parses_script_generated_and_localized_dates() {
        for (value, month, day) in [
            ("2020-03-05", 3, 5),
            ("2020/03/05 14:30:00 -0500", 3, 5),
            ("2020.03.05", 3, 5),
            ("2020年3月5日 14:30", 3, 5),
            ("05.03.2020 14:30", 3, 5),
            ("3/25/2020 2:30 PM", 3, 25),
            ("Do, 5. März 2020 14:30", 3, 5),
            ("=?utf-8?q?5_M=C3=A4r_2020?=", 3, 5),
            ("Sa, 05 Dez 2020 14:30:00 +0100", 12, 5),
            ("tis, 5 maj 2020", 5, 5),
            ("mån, 5 okt 2020", 10, 5),
            ("mar., 4 août 2020", 8, 4),
            ("5 juil. 2020", 7, 5),
            ("martes, 7 de enero de 2020", 1, 7),
        ] {
            assert_eq!(
                SentDate::parse(value.as_bytes()).map(|sent| sent.day()),
                day_number(2020, month, day),
                "{value}"
            );
        }
        assert_eq!(
            SentDate::parse(b"5 M\xe4r 2020").map(|sent| sent.day()),
            day_number(2020, 3, 5)
        );
    }

    #[test]
    fn date_misparsed_by_older_parser_is_reparsed() {
        let mut reader = crate::StructureReader::new();
        reader.push(b"Date: 2020-03-05\r\n\r\n");
        let mut structure = reader.finish();
        structure.sent = SentDate::parse(b"3 May 2020");
        assert_eq!(structure.sent_date().map(|sent| sent.day()), day_number(2020, 3, 5));
    }
}
