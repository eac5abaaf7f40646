//! Small parsers for bytes that all formats share.

use std::str::FromStr;

use memchr::memchr;

/// The byte order mark of UTF-8, which some editors and exporters put at the start of a file.
pub(crate) const BOM: &[u8] = b"\xef\xbb\xbf";

pub(crate) fn decimal<T: FromStr>(digits: &[u8]) -> Option<T> {
    let digits = str::from_utf8(digits.trim_ascii()).ok()?;
    digits.starts_with(|c: char| c.is_ascii_digit()).then_some(())?;
    digits.parse().ok()
}

pub(crate) fn hex(digits: &[u8]) -> Option<u32> {
    digits.iter().all(u8::is_ascii_hexdigit).then_some(())?;
    u32::from_str_radix(str::from_utf8(digits).ok()?, 16).ok()
}

pub(crate) fn words(text: &[u8]) -> impl Iterator<Item = &[u8]> {
    text.split(u8::is_ascii_whitespace).filter(|word| !word.is_empty())
}

pub(crate) fn split_once(text: &[u8], separator: u8) -> Option<(&[u8], &[u8])> {
    memchr(separator, text).map(|index| (&text[..index], &text[index + 1..]))
}

/// Splits the first line of a header field into name and value.
pub(crate) fn header_field(line: &[u8]) -> Option<(&[u8], &[u8])> {
    split_once(line, b':').filter(|(name, _)| !name.is_empty() && name.iter().all(u8::is_ascii_graphic))
}

/// Whether a line continues the header field before it (RFC 5322 2.2.3).
pub(crate) fn is_continuation(line: &[u8]) -> bool {
    matches!(line.first(), Some(b' ' | b'\t'))
}

/// Checks that `text` can be a UIDL: 1 to 70 printable characters (RFC 1939 section 7).
pub(crate) fn uidl(text: &[u8]) -> Option<String> {
    let is_valid = (1..=70).contains(&text.len()) && text.iter().all(u8::is_ascii_graphic);
    is_valid.then(|| String::from_utf8_lossy(text).into_owned())
}
