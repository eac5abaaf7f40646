//! Decodes old address books, which do not name their charset.
//!
//! Invariant: a line that is valid UTF-8 is read as UTF-8. A webmail that has changed its charset leaves files with lines in both.

use anyhow::{anyhow, ensure};
use encoding_rs::{Encoding, UTF_8};

use crate::limits::CONTACT_SAMPLES_MAX;
use crate::sheet;

const LIKELY_CHARSETS: [&str; 6] = [
    "windows-1252",
    "iso-8859-2",
    "windows-1250",
    "windows-1251",
    "koi8-r",
    "macintosh",
];

/// Returns text with line feeds as line ends.
pub(super) fn decode(bytes: &[u8], legacy: Option<&'static Encoding>) -> anyhow::Result<String> {
    ensure!(
        !bytes.starts_with(b"!BDN"),
        "it is Outlook's own format; export the contacts as CSV"
    );
    ensure!(
        !bytes.starts_with(b"SQLite format"),
        "it is a database; export the address book as vCard, LDIF or CSV"
    );
    // UTF-16 has zero bytes, and ISO-2022-JP has escape sequences.
    let whole_file_charset = legacy.filter(|legacy| !legacy.is_ascii_compatible());
    if bytes.contains(&0) || (bytes.contains(&0x1b) && whole_file_charset.is_some()) {
        return sheet::decode(bytes, whole_file_charset);
    }
    let mut text = String::with_capacity(bytes.len());
    for (line, number) in bytes.split_inclusive(|byte| *byte == b'\n').zip(1..) {
        let error = || anyhow!("line {number} {}", advice(bytes, legacy));
        let decoded = decode_value(line, legacy).ok_or_else(error)?;
        text += &decoded;
    }
    sheet::decode(text.as_bytes(), None)
}

pub(super) fn decode_value(bytes: &[u8], legacy: Option<&'static Encoding>) -> Option<String> {
    let mut charsets = [UTF_8].into_iter().chain(legacy);
    let text = charsets.find_map(|charset| charset.decode_without_bom_handling_and_without_replacement(bytes));
    text.map(String::from)
}

/// A predicate for text that cannot be decoded, with some of its words in the likely charsets.
pub(super) fn advice(bytes: &[u8], tried: Option<&'static Encoding>) -> String {
    let words = bytes.split(|byte| byte.is_ascii() && !byte.is_ascii_alphabetic());
    let words = words.filter(|word| str::from_utf8(word).is_err());
    let words = words
        .map(|word| word.get(..40).unwrap_or(word))
        .take(CONTACT_SAMPLES_MAX);
    let sample = Vec::from_iter(words).join(&b", "[..]);
    let tried = tried.map(|tried| format!(" or {}", tried.name())).unwrap_or_default();
    let mut advice = format!("is not in UTF-8{tried}. Use the option with which these words look right:");
    for label in LIKELY_CHARSETS {
        let text = Encoding::for_label(label.as_bytes()).map(|charset| charset.decode_without_bom_handling(&sample).0);
        advice += &format!("\n  --encoding {label:12}  {}", text.unwrap_or_default());
    }
    advice
}
