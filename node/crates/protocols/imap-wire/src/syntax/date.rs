//! Reads and writes the dates of SEARCH and INTERNALDATE (RFC 3501 `date`, `date-time`).
//!
//! An INTERNALDATE outside the years 0 to 9999 is clamped to that range when written.

use bytes::{BufMut as _, BytesMut};
use mail_model::{CalendarDate, InternalDate};

use super::cursor::Cursor;
use crate::refusal::{Parse, Refusal};

const MONTHS: [&str; 12] = [
    "Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec",
];
const SECONDS_PER_DAY: i64 = 86_400;

/// `date`, quoted or not.
pub(crate) fn read_date(cursor: &mut Cursor<'_>) -> Parse<CalendarDate> {
    let quoted = cursor.eat(b'"');
    let start = cursor.clone();
    let day = cursor.take_while("a day of the month", |byte| byte.is_ascii_digit())?;
    if day.len() > 2 {
        return Err(start.unexpected("one or two digits"));
    }
    let day = day.iter().fold(0, |day, digit| day * 10 + (digit - b'0'));
    let date = read_month_and_year(cursor, day)?;
    if quoted {
        cursor.expect(b'"')?;
    }
    Ok(date)
}

fn read_month_and_year(cursor: &mut Cursor<'_>, day: u8) -> Parse<CalendarDate> {
    cursor.expect(b'-')?;
    let month = (1..).zip(MONTHS).find(|(_, name)| cursor.eat_word(name));
    let Some((month, _)) = month else {
        return Err(cursor.unexpected("a month such as Jan"));
    };
    cursor.expect(b'-')?;
    let year = cursor.digits(4)?;
    u16::try_from(year)
        .ok()
        .and_then(|year| CalendarDate::new(year, month, day))
        .ok_or_else(|| Refusal::bad("there is no such day"))
}

/// `date-time`. A one-digit day should be padded with a space, but iOS and Outlook on Android omit it. Rejecting that would leave
/// their Sent mailbox without messages from the first nine days of each month.
pub(crate) fn read_date_time(cursor: &mut Cursor<'_>) -> Parse<InternalDate> {
    cursor.expect(b'"')?;
    cursor.eat(b' ');
    let day = cursor.digits(2).or_else(|_| cursor.digits(1))?;
    let date = read_month_and_year(cursor, u8::try_from(day).unwrap_or_default())?;
    cursor.space()?;
    let hour = cursor.digits(2)?;
    cursor.expect(b':')?;
    let minute = cursor.digits(2)?;
    cursor.expect(b':')?;
    let second = cursor.digits(2)?;
    // 60 is a leap second.
    if hour > 23 || minute > 59 || second > 60 {
        return Err(Refusal::bad("there is no such time of day"));
    }
    cursor.space()?;
    let offset_minutes = read_zone(cursor)?;
    cursor.expect(b'"')?;
    let local_seconds = date.epoch_days() * SECONDS_PER_DAY + i64::from(hour * 3_600 + minute * 60 + second);
    Ok(InternalDate {
        utc_seconds: local_seconds - i64::from(offset_minutes) * 60,
        offset_minutes,
    })
}

fn read_zone(cursor: &mut Cursor<'_>) -> Parse<i16> {
    let is_west = cursor.eat(b'-');
    if !is_west {
        cursor.expect(b'+')?;
    }
    let (hours, minutes) = (cursor.digits(2)?, cursor.digits(2)?);
    if hours > 23 || minutes > 59 {
        return Err(Refusal::bad("there is no such time zone"));
    }
    let offset = i16::try_from(hours * 60 + minutes).unwrap_or_default();
    Ok(if is_west { -offset } else { offset })
}

/// Writes `date-time`.
pub(crate) fn write_date_time(out: &mut BytesMut, date: InternalDate) {
    // A stored offset beyond a day could not be written with four digits.
    let offset_minutes = date.offset_minutes.clamp(-(23 * 60 + 59), 23 * 60 + 59);
    let date = InternalDate { offset_minutes, ..date };
    let (day, second) = (CalendarDate::of(date), date.local_seconds().rem_euclid(SECONDS_PER_DAY));
    let sign = if offset_minutes < 0 { '-' } else { '+' };
    let zone = offset_minutes.unsigned_abs();
    let text = format!(
        "\"{:2}-{}-{:04} {:02}:{:02}:{:02} {sign}{:02}{:02}\"",
        day.day(),
        MONTHS[usize::from(day.month()) - 1],
        day.year(),
        second / 3_600,
        second / 60 % 60,
        second % 60,
        zone / 60,
        zone % 60,
    );
    out.put_slice(text.as_bytes());
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn read(text: &str) -> Parse<InternalDate> {
        let mut cursor = Cursor::new(text.as_bytes());
        let date = read_date_time(&mut cursor)?;
        cursor.end()?;
        Ok(date)
    }

    fn write(date: InternalDate) -> String {
        let mut out = BytesMut::new();
        write_date_time(&mut out, date);
        String::from_utf8(out.to_vec()).unwrap()
    }

    #[test]
    fn dates_parse_and_format_consistently() {
        let cases = [
            ("\"17-Jul-1996 02:44:25 -0700\"", 837_596_665, -420),
            ("\" 1-Jan-1970 00:00:00 +0000\"", 0, 0),
            ("\"31-Dec-1969 23:59:59 +0000\"", -1, 0),
            ("\" 1-Jan-1970 05:30:00 +0530\"", 0, 330),
            ("\"29-Feb-2000 12:00:00 +0000\"", 951_825_600, 0),
            ("\" 1-Mar-1900 00:00:00 +0000\"", -2_203_891_200, 0),
        ];
        for (text, utc_seconds, offset_minutes) in cases {
            let date = InternalDate {
                utc_seconds,
                offset_minutes,
            };
            assert_eq!(read(text), Ok(date), "{text}");
            assert_eq!(write(date), text);
        }
    }

    #[test]
    fn a_day_of_one_digit_may_lack_its_space() {
        let with_space = read("\" 3-Feb-2025 18:28:47 +0000\"").unwrap();
        assert_eq!(read("\"3-Feb-2025 18:28:47 +0000\""), Ok(with_space));
        assert_eq!(read("\"03-Feb-2025 18:28:47 +0000\""), Ok(with_space));
    }

    #[test]
    fn days_and_times_that_do_not_exist_are_refused() {
        for text in [
            "\"30-Feb-2000 00:00:00 +0000\"",
            "\"29-Feb-1900 00:00:00 +0000\"",
            "\" 0-Jan-2000 00:00:00 +0000\"",
            "\" 1-Foo-2000 00:00:00 +0000\"",
            "\" 1-Jan-2000 24:00:00 +0000\"",
            "\" 1-Jan-2000 00:60:00 +0000\"",
            "\" 1-Jan-2000 00:00:61 +0000\"",
            "\" 1-Jan-2000 00:00:00 +2400\"",
            "\" 1-Jan-2000 00:00:00 GMT\"",
            "\" 1-Jan-200 00:00:00 +0000\"",
            " 1-Jan-2000 00:00:00 +0000",
        ] {
            assert!(read(text).is_err(), "{text}");
        }
    }

    #[test]
    fn a_search_date_may_be_quoted_and_has_one_or_two_digits() {
        for text in ["1-Feb-1994", "\"1-Feb-1994\"", "01-feb-1994"] {
            let date = read_date(&mut Cursor::new(text.as_bytes())).unwrap();
            assert_eq!(date, CalendarDate::new(1994, 2, 1).unwrap(), "{text}");
        }
        for text in [
            "001-Feb-1994",
            "1-Feb-94",
            "30-Feb-1994",
            "\"1-Feb-1994",
            "-Feb-1994",
            "1 Feb 1994",
        ] {
            assert!(read_date(&mut Cursor::new(text.as_bytes())).is_err(), "{text}");
        }
    }

    #[test]
    fn year_outside_four_digits_is_clamped() {
        for (utc_seconds, year) in [(i64::MAX, "9999"), (i64::MIN, "0000")] {
            let text = write(InternalDate {
                utc_seconds,
                offset_minutes: i16::MAX,
            });
            assert!(text.contains(year), "{text}");
            assert!(read(&text).is_ok(), "{text}");
        }
    }

    proptest! {
        #[test]
        fn every_date_of_four_digits_round_trips(utc_seconds in -62_000_000_000..253_000_000_000_i64, offset in -1439..=1439_i16) {
            let date = InternalDate { utc_seconds, offset_minutes: offset };
            prop_assert_eq!(read(&write(date)), Ok(date));
        }
    }
}
