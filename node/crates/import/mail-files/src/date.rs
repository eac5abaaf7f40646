//! The dates of mailbox files. A date without a zone is taken as UTC, because the files do not say where the old server stood.

use jiff::civil::DateTime;
use jiff::tz::Offset;
use jiff::{Timestamp, fmt::rfc2822};
use mail_model::InternalDate;

use crate::text::{decimal, words};

const WEEKDAYS: [&str; 7] = ["Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"];
const MONTHS: [&str; 12] = [
    "Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec",
];

pub(crate) fn utc(utc_seconds: i64) -> InternalDate {
    InternalDate {
        utc_seconds,
        offset_minutes: 0,
    }
}

/// Finds `Www Mmm dd hh:mm[:ss] [zone] yyyy [zone]` in the separator line of an mbox file.
pub(crate) fn in_separator(line: &[u8]) -> Option<InternalDate> {
    let words: Vec<&[u8]> = words(line).collect();
    (0..words.len()).find_map(|start| {
        let [weekday, month, day, time, rest @ ..] = &words[start..] else {
            return None;
        };
        position_in(&WEEKDAYS, weekday)?;
        let rest = rest.split(|word| *word == b"remote").next()?;
        let (year, zone) = match rest {
            [year] => (year, 0),
            [year, zone] if year[0].is_ascii_digit() => (year, zone_minutes(zone)?),
            [zone, year] | [zone, _, year] => (year, zone_minutes(zone)?),
            _ => return None,
        };
        let year = decimal(year).filter(|_| year.len() == 4)?;
        at(year, position_in(&MONTHS, month)?, decimal(day)?, clock(time)?, zone)
    })
}

/// Parses `dd-Mmm-yyyy hh:mm:ss +zzzz`. Early versions of MBX have two digits for the year.
pub(crate) fn from_mbx(text: &[u8]) -> Option<InternalDate> {
    let mut words = words(text);
    let mut date = words.next()?.split(|byte| *byte == b'-');
    let (day, month) = (decimal(date.next()?)?, position_in(&MONTHS, date.next()?)?);
    let year = match decimal(date.next()?)? {
        year @ 0..70 => year + 2000,
        year @ 70..100 => year + 1900,
        year => year,
    };
    at(year, month, day, clock(words.next()?)?, zone_minutes(words.next()?)?)
}

/// Parses `yyyymmddhhmmss+zzzz`.
pub(crate) fn from_mix(text: &[u8]) -> Option<InternalDate> {
    let (digits, zone) = text.split_at_checked(14)?;
    let pair = |start: usize| decimal(&digits[start..start + 2]);
    let time = [pair(8)?, pair(10)?, pair(12)?];
    at(decimal(&digits[..4])?, pair(4)?, pair(6)?, time, zone_minutes(zone)?)
}

/// Parses the value of a `Date` header field.
pub(crate) fn from_field(value: &[u8]) -> Option<InternalDate> {
    let parser = rfc2822::DateTimeParser::new().relaxed_weekday(true);
    let date = parser.parse_zoned_datetime(value.trim_ascii()).ok()?;
    let minutes = date.offset().seconds() / 60;
    Some(InternalDate {
        utc_seconds: date.timestamp().as_second(),
        offset_minutes: i16::try_from(minutes).ok().filter(|minutes| minutes.abs() < 24 * 60)?,
    })
}

/// Formats a date for the separator line of an mbox file. The zone is always written, or servers would assume their own.
pub(crate) fn for_separator(mut date: InternalDate) -> String {
    // Dovecot 2.3 takes the minutes of a zone for seconds.
    if date.offset_minutes % 60 != 0 {
        date.offset_minutes = 0;
    }
    let local = Timestamp::from_second(date.local_seconds()).ok();
    let local = local.map(|local| Offset::UTC.to_datetime(local));
    let local = local.filter(|local| local.year() >= 0).unwrap_or_default();
    let (time, year) = (local.strftime("%a %b %e %H:%M:%S"), local.year());
    format!("{time} {year:04} {:+03}00", date.offset_minutes / 60)
}

fn at(year: i16, month: i8, day: i8, [hour, minute, second]: [i8; 3], offset_minutes: i16) -> Option<InternalDate> {
    let local = DateTime::new(year, month, day, hour, minute, second.min(59), 0).ok()?;
    Some(InternalDate {
        utc_seconds: Offset::UTC.to_timestamp(local).ok()?.as_second() - i64::from(offset_minutes) * 60,
        offset_minutes,
    })
}

/// Counts from 1.
fn position_in(names: &[&str], word: &[u8]) -> Option<i8> {
    let mut numbered = names.iter().zip(1..);
    numbered.find_map(|(name, number)| word.eq_ignore_ascii_case(name.as_bytes()).then_some(number))
}

fn clock(text: &[u8]) -> Option<[i8; 3]> {
    let mut parts = text.split(|byte| *byte == b':').map(decimal);
    Some([parts.next()??, parts.next()??, parts.next().unwrap_or(Some(0))?])
}

/// Names other than those of RFC 5322 4.3 count as UTC.
fn zone_minutes(zone: &[u8]) -> Option<i16> {
    match zone {
        [sign @ (b'+' | b'-'), digits @ ..] if digits.len() == 4 => {
            let minutes = decimal::<i16>(&digits[..2])? * 60 + decimal::<i16>(&digits[2..])?;
            (minutes < 24 * 60).then_some(if *sign == b'-' { -minutes } else { minutes })
        }
        b"EDT" => Some(-4 * 60),
        b"EST" | b"CDT" => Some(-5 * 60),
        b"CST" | b"MDT" => Some(-6 * 60),
        b"MST" | b"PDT" => Some(-7 * 60),
        b"PST" => Some(-8 * 60),
        _ => ((1..=5).contains(&zone.len()) && zone.iter().all(u8::is_ascii_uppercase)).then_some(0),
    }
}
