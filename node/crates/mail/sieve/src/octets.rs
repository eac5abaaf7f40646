//! Strings are octets (RFC 5228 2.4.2). These functions serve the places that need text.

use std::borrow::Cow;

use mail_message::decode_charset;

/// Reads octets as UTF-8, and those that are not as Windows-1252, which includes Latin-1. One string can have both, if a script in
/// Latin-1 quotes a header field.
#[must_use]
pub fn text(octets: &[u8]) -> Cow<'_, str> {
    if let Ok(text) = str::from_utf8(octets) {
        return text.into();
    }
    let mut text = String::with_capacity(octets.len());
    for chunk in octets.utf8_chunks() {
        // `ß` and a quotation mark look like a letter of N'Ko in UTF-8.
        for letter in chunk.valid().chars() {
            match letter.encode_utf8(&mut [0; 4]).as_bytes() {
                pair @ [0xdf, _] => text += &decode_charset(b"windows-1252", pair),
                _ => text.push(letter),
            }
        }
        text += &decode_charset(b"windows-1252", chunk.invalid());
    }
    text.into()
}

/// Like [`text`], without a copy of valid UTF-8.
pub(crate) fn into_text(octets: Vec<u8>) -> String {
    String::from_utf8(octets).unwrap_or_else(|error| text(error.as_bytes()).into_owned())
}

/// The octets of a text.
pub(crate) fn of_text(text: Cow<'_, str>) -> Cow<'_, [u8]> {
    match text {
        Cow::Borrowed(text) => text.as_bytes().into(),
        Cow::Owned(text) => text.into_bytes().into(),
    }
}

/// For names that must be exact. A guess at their charset could name something else.
pub(crate) fn utf8<'o>(octets: &'o [u8], what: &str) -> Result<&'o str, String> {
    str::from_utf8(octets).map_err(|_| format!("{what} must be in UTF-8; save the script as UTF-8"))
}

/// Shortens to at most `bytes_max`, but not within a UTF-8 character.
pub(crate) fn truncate(octets: &mut Vec<u8>, bytes_max: usize) {
    if octets.len() > bytes_max {
        let mut ends = (bytes_max.saturating_sub(3)..=bytes_max).rev();
        let end = ends.find(|end| !matches!(octets[*end], 0x80..=0xbf));
        octets.truncate(end.unwrap_or(bytes_max));
    }
}
