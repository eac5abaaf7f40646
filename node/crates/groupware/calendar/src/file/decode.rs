//! Turns the bytes of a calendar file or an invitation into text.
//!
//! Invariants
//! - No charset is guessed but UTF-8 and UTF-16. A line that is valid UTF-8 is read as UTF-8.
//! - Lines keep their numbers.

use encoding_rs::{Encoding, UTF_8, UTF_16BE, UTF_16LE};

use crate::CalendarError;
use crate::error::Result;
use crate::limits::FILE_BYTES_MAX;

/// Returns text with CRLF as line ends, and without a byte-order mark. `charset` is that of text which is not Unicode.
///
/// # Errors
/// [`CalendarError::FileTooLarge`], [`CalendarError::Compressed`] or [`CalendarError::UnknownCharset`].
pub fn decode(bytes: &[u8], charset: Option<&'static Encoding>) -> Result<String> {
    if bytes.len() > FILE_BYTES_MAX {
        return Err(CalendarError::FileTooLarge);
    }
    let of_whole_file = match bytes {
        [b'P', b'K', 3, 4, ..] | [0x1f, 0x8b, ..] => return Err(CalendarError::Compressed),
        [0xff, 0xfe, ..] | [_, 0, ..] => Some(UTF_16LE),
        [0xfe, 0xff, ..] | [0, ..] => Some(UTF_16BE),
        // ISO-2022-JP is valid UTF-8, but has escape sequences.
        _ => charset.filter(|charset| !charset.is_ascii_compatible() && bytes.contains(&0x1b)),
    };
    let text = match of_whole_file {
        Some(charset) => strictly(charset, bytes).ok_or(CalendarError::UnknownCharset(1))?,
        None => match strictly(UTF_8, bytes).or_else(|| strictly(UTF_8, &with_whole_characters(bytes))) {
            Some(text) => text,
            None => by_lines(bytes, charset)?,
        },
    };
    let text = text.trim_start_matches('\u{feff}').replace("\r\r\n", "\n");
    Ok(text.replace("\r\n", "\n").replace('\r', "\n").replace('\n', "\r\n"))
}

/// [`decode`] for a part of a mail or a response. It reads Windows-1252 if `charset` is missing or wrong.
///
/// # Errors
/// As [`decode`].
pub fn decode_part(bytes: &[u8], charset: Option<&'static Encoding>) -> Result<String> {
    decode(bytes, charset).or_else(|_| decode(bytes, Some(encoding_rs::WINDOWS_1252)))
}

fn strictly(charset: &'static Encoding, bytes: &[u8]) -> Option<String> {
    let text = charset.decode_without_bom_handling_and_without_replacement(bytes);
    text.map(String::from)
}

/// Some programs fold a line within a character of UTF-8 (RFC 5545 3.1). This moves the rest of the character before the fold.
fn with_whole_characters(bytes: &[u8]) -> Vec<u8> {
    let mut moved = bytes.to_vec();
    for at in 0..moved.len() {
        let fold = match moved[..at] {
            _ if moved[at] & 0xc0 != 0x80 => continue,
            [.., b'\r', b'\n', b' ' | b'\t'] => 3,
            [.., b'\r' | b'\n', b' ' | b'\t'] => 2,
            _ => continue,
        };
        moved[at - fold..=at].rotate_right(1);
    }
    moved
}

fn by_lines(bytes: &[u8], charset: Option<&'static Encoding>) -> Result<String> {
    let charset = charset.filter(|charset| charset.is_ascii_compatible());
    let mut text = String::with_capacity(bytes.len());
    for (index, line) in bytes.split_inclusive(|byte| *byte == b'\n').enumerate() {
        let decoded = strictly(UTF_8, line).or_else(|| strictly(charset?, line));
        text.push_str(&decoded.ok_or(CalendarError::UnknownCharset(index + 1))?);
    }
    Ok(text)
}
