//! Folds values, so that values which match have the same bytes, and values that have an order sort by their bytes.
//!
//! Text is folded as slapd does it, which is simpler than RFC 4518: lower case, NFKC, and single spaces.

use std::borrow::Cow;

use jiff::civil::DateTime;
use jiff::tz::Offset;
use jiff::{SignedDuration, Timestamp};
use unicode_normalization::UnicodeNormalization;
use unicode_normalization::char::is_combining_mark;

/// The place of a text in a value. Spaces are insignificant at the ends of a value, but not at the ends of a substring.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Place {
    Whole,
    Initial,
    Any,
    Last,
}

pub(crate) fn case_ignore(text: &str) -> String {
    case_ignore_at(text, Place::Whole)
}

pub(crate) fn case_ignore_at(text: &str, place: Place) -> String {
    let lower = |letter: char| letter.to_lowercase().next().unwrap_or(letter);
    let folded = if text.is_ascii() {
        text.to_ascii_lowercase()
    } else {
        // Decomposing can produce capitals.
        text.chars().map(lower).nfkd().map(lower).nfc().collect()
    };
    squeeze(folded, place)
}

pub(crate) fn case_exact(text: &str) -> String {
    squeeze(text.nfkc().collect(), Place::Whole)
}

/// Removes insignificant spaces. A text of only spaces becomes one space.
fn squeeze(mut text: String, place: Place) -> String {
    if !text.contains(' ') {
        return text;
    }
    let mut follows_space = matches!(place, Place::Whole | Place::Initial);
    text.retain(|letter| !(std::mem::replace(&mut follows_space, letter == ' ') && letter == ' '));
    if text.is_empty() {
        text.push(' ');
    } else if follows_space && matches!(place, Place::Whole | Place::Last) {
        text.pop();
    }
    text
}

/// Removes spaces and hyphens. A number of only those becomes one space.
pub(crate) fn telephone(text: &str) -> String {
    let mut folded = text.to_ascii_lowercase();
    folded.retain(|letter| letter != ' ' && letter != '-');
    if folded.is_empty() {
        folded.push(' ');
    }
    folded
}

/// The words of a folded text for approximate matching: without accents and doubled letters.
pub(crate) fn rough_words(folded: &[u8]) -> Vec<String> {
    let text: Cow<'_, str> = String::from_utf8_lossy(folded);
    let mut letters: Vec<char> = text.nfd().filter(|letter| !is_combining_mark(*letter)).collect();
    letters.dedup_by(|letter, previous| letter == previous && letter.is_alphabetic());
    let words = letters.split(|letter| !letter.is_alphanumeric());
    words.filter(|word| !word.is_empty()).map(String::from_iter).collect()
}

/// Folds an Integer (RFC 4517 section 3.3.16), which has neither a plus sign nor leading zeros.
pub(crate) fn integer(text: &str) -> Option<String> {
    let number = text.parse::<i64>().ok().filter(|number| number.to_string() == text)?;
    Some(format!("{:016x}", number.abs_diff(i64::MIN)))
}

/// Folds a UUID (RFC 4530).
pub(crate) fn uuid(text: &str) -> Option<String> {
    let fits = |(index, byte): (usize, u8)| match index {
        8 | 13 | 18 | 23 => byte == b'-',
        _ => byte.is_ascii_hexdigit(),
    };
    (text.len() == 36 && text.bytes().enumerate().all(fits)).then(|| text.to_ascii_lowercase())
}

pub(crate) fn spell_uuid(uuid: [u8; 16]) -> String {
    let mut text = format!("{:032x}", u128::from_be_bytes(uuid));
    for index in [8, 13, 18, 23] {
        text.insert(index, '-');
    }
    text
}

/// The Generalized Time of the second that contains `unix_ms`.
pub fn spell_time(unix_ms: u64) -> String {
    let time = Timestamp::from_second((unix_ms / 1_000).cast_signed()).unwrap_or(Timestamp::MAX);
    spell_utc(Offset::UTC.to_datetime(time))
}

fn spell_utc(time: DateTime) -> String {
    time.strftime("%Y%m%d%H%M%SZ").to_string()
}

/// Folds a Generalized Time (RFC 4517 section 3.3.13) to UTC. A fraction of a second follows the `Z`, so that it sorts correctly.
pub fn time(text: &str) -> Option<String> {
    let (local, zone) = text.split_at(text.find(['Z', '+', '-'])?);
    let (digits, fraction) = local.split_once(['.', ',']).unwrap_or((local, "0"));
    let (pairs, unit_seconds) = match *digit_pairs(digits)? {
        [a, b, c, d, e] => ([a, b, c, d, e, 0, 0], 3_600),
        [a, b, c, d, e, f] => ([a, b, c, d, e, f, 0], 60),
        [a, b, c, d, e, f, g @ 0..=60] => ([a, b, c, d, e, f, g.min(59)], 1),
        _ => return None,
    };
    let [century, year, month, day, hour, minute, second] = pairs;
    let local = DateTime::new(
        i16::from(century) * 100 + i16::from(year),
        month,
        day,
        hour,
        minute,
        second,
        0,
    )
    .ok()?;
    let shift = SignedDuration::from_nanos(billionths(fraction)? * unit_seconds)
        - SignedDuration::from_mins(zone_minutes(zone)?);
    let utc = local.checked_add(shift).ok()?;
    Some(match utc.subsec_nanosecond() {
        0 => spell_utc(utc),
        nanoseconds => format!("{}{nanoseconds:09}", spell_utc(utc)),
    })
}

fn digit_pairs(digits: &str) -> Option<Vec<i8>> {
    let number = |pair: &[u8]| match *pair {
        [tens @ b'0'..=b'9', ones @ b'0'..=b'9'] => Some(((tens - b'0') * 10 + ones - b'0').cast_signed()),
        _ => None,
    };
    digits.as_bytes().chunks(2).map(number).collect()
}

fn billionths(fraction: &str) -> Option<i64> {
    let is_valid = !fraction.is_empty() && fraction.bytes().all(|byte| byte.is_ascii_digit());
    is_valid.then(|| format!("{fraction:0<9.9}"))?.parse().ok()
}

fn zone_minutes(zone: &str) -> Option<i64> {
    let (sign, digits) = zone.split_at(1);
    let minutes = match (sign, &*digit_pairs(digits)?) {
        ("Z", []) => 0,
        ("+" | "-", &[hours @ 0..24]) => i64::from(hours) * 60,
        ("+" | "-", &[hours @ 0..24, minutes @ 0..60]) => i64::from(hours) * 60 + i64::from(minutes),
        _ => return None,
    };
    Some(if sign == "-" { -minutes } else { minutes })
}
