//! Decodes old address books, which do not name their charset.
//!
//! Invariant: a line that is valid UTF-8 is read as UTF-8. A webmail that has changed its charset leaves files with lines in both.

use anyhow::anyhow;
use encoding_rs::{Encoding, UTF_8};

use super::error::{ReadError, UnknownCharset};
use crate::sheet;

/// Returns text with line feeds as line ends.
pub(super) fn decode(bytes: &[u8], legacy: Option<&'static Encoding>) -> Result<String, ReadError> {
    if bytes.starts_with(b"!BDN") {
        return Err(anyhow!("it is Outlook's own format; export the contacts as CSV").into());
    }
    if bytes.starts_with(b"SQLite format") {
        return Err(anyhow!("it is a database; export the address book as vCard, LDIF or CSV").into());
    }
    // UTF-16 has zero bytes, and ISO-2022-JP has escape sequences.
    let whole_file_charset = legacy.filter(|legacy| !legacy.is_ascii_compatible());
    if bytes.contains(&0) || (bytes.contains(&0x1b) && whole_file_charset.is_some()) {
        return Ok(sheet::decode(bytes, whole_file_charset)?);
    }
    let mut text = String::with_capacity(bytes.len());
    for (line, number) in bytes.split_inclusive(|byte| *byte == b'\n').zip(1..) {
        let error = || UnknownCharset::new(format!("line {number}"), bytes, legacy);
        let decoded = decode_value(line, legacy).ok_or_else(error)?;
        text += &decoded;
    }
    Ok(sheet::decode(text.as_bytes(), None)?)
}

pub(super) fn decode_value(bytes: &[u8], legacy: Option<&'static Encoding>) -> Option<String> {
    let mut charsets = [UTF_8].into_iter().chain(legacy);
    let text = charsets.find_map(|charset| charset.decode_without_bom_handling_and_without_replacement(bytes));
    text.map(String::from)
}
