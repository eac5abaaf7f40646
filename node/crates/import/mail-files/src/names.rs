//! Converts between the levels of folder names and file names.
//!
//! File names are in modified UTF-7. A character that a format cannot have in a name is written as a backslash and two hex
//! digits, as Dovecot's listescape plugin does.

use encoding_rs::WINDOWS_1252;
use imap_wire::{decode_mutf7, encode_mutf7};

use crate::text::hex;

pub(crate) const INBOX: &str = "INBOX";

/// Decodes one level of a name. What is not modified UTF-7 is taken as UTF-8, or else as Windows-1252.
pub(crate) fn decode(stored: &[u8]) -> String {
    let stored = unescape(stored);
    decode_mutf7(&stored).unwrap_or_else(|_| match str::from_utf8(&stored) {
        Ok(text) => text.to_owned(),
        Err(_) => WINDOWS_1252.decode_without_bom_handling(&stored).0.into_owned(),
    })
}

/// Decodes a whole name.
pub(crate) fn decode_levels(stored: &[u8], separator: u8) -> Vec<String> {
    stored.split(|byte| *byte == separator).map(decode).collect()
}

/// Writes the first level in upper case if it is the INBOX, whose name is case-insensitive.
pub(crate) fn normalize_inbox(name: &mut [String]) {
    if let Some(first) = name.first_mut().filter(|first| first.eq_ignore_ascii_case(INBOX)) {
        first.make_ascii_uppercase();
    }
}

/// Encodes one level of a name. `must_escape` gets each character of the modified UTF-7 with its index.
pub(crate) fn encode(level: &str, must_escape: impl Fn(usize, char) -> bool) -> String {
    let mut stored = String::new();
    for (index, character) in encode_mutf7(level).char_indices() {
        if character == '\\' || (index, character) == (0, '~') || must_escape(index, character) {
            stored += &format!("\\{:02x}", u32::from(character));
        } else {
            stored.push(character);
        }
    }
    stored
}

fn unescape(mut stored: &[u8]) -> Vec<u8> {
    let mut plain = Vec::with_capacity(stored.len());
    while let [first, rest @ ..] = stored {
        let digits = rest.get(..2).filter(|_| *first == b'\\');
        let escaped = digits.and_then(hex).map(|code| code as u8).filter(u8::is_ascii_graphic);
        plain.push(escaped.unwrap_or(*first));
        stored = if escaped.is_some() { &rest[2..] } else { rest };
    }
    plain
}
