//! The single reader for text that users save or paste: cluster files, certificates, keys, passwords and lists.
//!
//! Invariants
//! - UTF-8 and UTF-16 give the same text, with or without a byte-order mark, and with the line ends of any system.
//! - No other encoding is guessed: a wrong guess would change a path or a password unnoticed.
//! - Lines keep their numbers. An error never quotes the text, which may be a secret.

use std::fs::File;
use std::io::{self, BufRead, Read};
use std::path::Path;

use crate::limits::FILE_BYTES_MAX;

/// Reads a file as [`read`] does.
///
/// # Errors
/// When the file cannot be read, is too large, or is not text.
pub fn read_file(file: &Path) -> io::Result<String> {
    read(File::open(file)?)
}

/// Reads a text to its end. Markdown code fence lines around the text are replaced by empty lines.
///
/// # Errors
/// When the source cannot be read, is too large, or is not text.
pub fn read(source: impl Read) -> io::Result<String> {
    Ok(strip_markdown_fence(&decode(&read_bytes(source)?)?))
}

/// Reads the first line, without its line ending. For UTF-8 this does not wait for further input, since the writing program may
/// keep its pipe open.
///
/// # Errors
/// When the source cannot be read, or is not text.
pub fn read_line(source: impl BufRead) -> io::Result<String> {
    read_first_matching_line(source, |_| true)
}

/// Reads the first line that is neither blank nor a Markdown code fence, as [`read_line`] does. Returns an empty string if there
/// is no such line.
///
/// # Errors
/// When the source cannot be read, or is not text.
pub fn read_nonblank_line(source: impl BufRead) -> io::Result<String> {
    read_first_matching_line(source, |line| !trimmed(line).is_empty() && !is_fence(line))
}

fn read_first_matching_line(source: impl BufRead, is_wanted: fn(&str) -> bool) -> io::Result<String> {
    let mut source = source.take(FILE_BYTES_MAX);
    let mut bytes = Vec::new();
    while source.read_until(b'\n', &mut bytes)? > 0 {
        // In UTF-16, a line feed byte may be half of another character.
        if utf16_order(&bytes).is_some() {
            source.read_to_end(&mut bytes)?;
        }
        if let Some(line) = decode(&bytes)?.lines().find(|line| is_wanted(line)) {
            return Ok(line.to_owned());
        }
        bytes.clear();
    }
    Ok(String::new())
}

pub(crate) fn read_bytes(source: impl Read) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    if source.take(FILE_BYTES_MAX + 1).read_to_end(&mut bytes)? as u64 > FILE_BYTES_MAX {
        return Err(invalid(format!(
            "it has more than {FILE_BYTES_MAX} bytes; is it another file?"
        )));
    }
    Ok(bytes)
}

/// The text of these bytes, with line feeds as line ends.
///
/// # Errors
/// When the bytes are not UTF-8 or UTF-16 text.
pub fn decode(bytes: &[u8]) -> io::Result<String> {
    let not_text_error = || invalid("it is not UTF-8 or UTF-16 text; is it another file?");
    let text = match (utf16_order(bytes), bytes.as_chunks()) {
        (Some(order), (pairs, [])) => {
            let letters = char::decode_utf16(pairs.iter().copied().map(order));
            letters.collect::<Result<String, _>>().map_err(|_| not_text_error())?
        }
        (None, _) if !bytes.contains(&0) => utf8(bytes)?.to_owned(),
        _ => return Err(not_text_error()),
    };
    if text.contains('\0') {
        return Err(not_text_error());
    }
    if text.starts_with("{\\rtf") {
        return Err(invalid("it is rich text (RTF); save it as plain text"));
    }
    // The Windows `copy` command ends a file with Ctrl-Z.
    let text = text.trim_start_matches('\u{feff}').trim_end_matches('\u{1a}');
    Ok(text.replace("\r\n", "\n").replace('\r', "\n"))
}

fn utf8(bytes: &[u8]) -> io::Result<&str> {
    str::from_utf8(bytes).map_err(|error| {
        let line = bytes[..error.valid_up_to()].split(|byte| *byte == b'\n').count();
        invalid(format!(
            "line {line} is not in UTF-8, perhaps in Windows-1252; save it as UTF-8"
        ))
    })
}

/// The byte order, if the text begins with a byte-order mark or a Latin character in UTF-16.
fn utf16_order(bytes: &[u8]) -> Option<fn([u8; 2]) -> u16> {
    match bytes {
        [0xff, 0xfe, ..] | [1..=0xff, 0, ..] => Some(u16::from_le_bytes),
        [0xfe, 0xff, ..] | [0, 1..=0xff, ..] => Some(u16::from_be_bytes),
        _ => None,
    }
}

pub(crate) fn invalid(cause: impl Into<String>) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, cause.into())
}

fn is_fence(line: &str) -> bool {
    ["```", "~~~"].iter().any(|fence| trimmed(line).starts_with(fence))
}

fn strip_markdown_fence(text: &str) -> String {
    let mut lines: Vec<&str> = text.split('\n').collect();
    let mut nonblank = lines.iter_mut().filter(|line| !trimmed(line).is_empty());
    for edge_line in [nonblank.next(), nonblank.next_back()].into_iter().flatten() {
        if is_fence(edge_line) {
            *edge_line = "";
        }
    }
    lines.join("\n")
}

/// Whether a character is invisible and has no width.
#[must_use]
pub fn is_invisible(letter: char) -> bool {
    matches!(letter, '\u{ad}' | '\u{200b}'..='\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2060}'..='\u{2069}' | '\u{feff}')
}

/// Whether a character is a hyphen, or a dash that word processors substitute for one.
#[must_use]
pub fn is_dash(letter: char) -> bool {
    matches!(letter, '-' | '\u{2010}'..='\u{2015}' | '\u{2212}')
}

/// The text without blanks and invisible characters at its ends.
#[must_use]
pub fn trimmed(text: &str) -> &str {
    text.trim_matches(|letter: char| letter.is_whitespace() || is_invisible(letter))
}

/// Describes the first character that is invisible or looks like an ASCII character.
#[must_use]
pub fn describe_lookalike(text: &str) -> Option<String> {
    text.chars().filter(|letter| !letter.is_ascii()).find_map(|letter| {
        let name = match letter {
            '\u{feff}' => "a byte-order mark",
            '\u{a0}' | '\u{202f}' => "a no-break space",
            '\u{2018}'..='\u{201f}' | '«' | '»' => "a curly quotation mark",
            _ if is_dash(letter) => "a typographic dash",
            _ if is_invisible(letter) => "an invisible character",
            _ if letter.is_whitespace() => "a typographic space",
            _ => return None,
        };
        Some(format!("{name} (U+{:04X})", u32::from(letter)))
    })
}

/// Reads the password in the first line of a file. Blocks.
///
/// # Errors
/// When the file cannot be read, or its first line is empty. The error names the file.
pub fn read_password(path: &Path) -> io::Result<mail_model::Secret> {
    let line = File::open(path).and_then(|file| read_line(io::BufReader::new(file)));
    let password = line.and_then(|line| {
        if line.is_empty() {
            Err(invalid("its first line is empty"))
        } else {
            Ok(mail_model::Secret::new(line))
        }
    });
    password.map_err(|error| io::Error::new(error.kind(), format!("read {}: {error}", path.display())))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn all_encodings_and_line_endings_decode_to_the_same_text() {
        // One byte of U+4E0A is that of a line feed.
        let text = "aü\u{4e0a}b \n\nc\n";
        for (bom, end) in [("", "\n"), ("", "\r"), ("", "\r\n"), ("\u{feff}", "\r\n")] {
            let saved = format!("{bom}{}", text.replace('\n', end));
            let utf16_le = saved.encode_utf16().flat_map(u16::to_le_bytes).collect();
            let utf16_be = saved.encode_utf16().flat_map(u16::to_be_bytes).collect();
            for bytes in [utf16_le, utf16_be, saved.into_bytes()] {
                assert_eq!(read(&bytes[..]).unwrap(), text, "{bytes:?}");
                assert_eq!(read_line(&bytes[..]).unwrap(), "aü\u{4e0a}b ", "{bytes:?}");
            }
        }
    }

    #[test]
    fn markdown_fence_is_stripped_and_line_numbers_are_preserved() {
        let mut pasted = &b"\n```toml\na\n```\n"[..];
        assert_eq!(read(pasted).unwrap(), "\n\na\n\n");
        assert_eq!(read_nonblank_line(&mut pasted).unwrap(), "a");
        assert_eq!(
            read_line(pasted).unwrap(),
            "```",
            "the rest is left, and may be a password"
        );
    }

    #[test]
    fn unsupported_encodings_are_rejected_with_the_cause() {
        for (bytes, cause) in [
            (&b"a\nJ\xfcrgen\n"[..], "line 2 is not in UTF-8"),
            (b"\xff\xfe\0\0a\0\0\0", "not UTF-8 or UTF-16 text"),
            (b"PK\x03\x04\0\xff", "not UTF-8 or UTF-16 text"),
            (b"{\\rtf1 a}", "rich text"),
        ] {
            let error = read(bytes).unwrap_err().to_string();
            assert!(error.contains(cause), "{error}");
        }
        assert!(read(io::repeat(b'a')).unwrap_err().to_string().contains("more than"));
    }
}
