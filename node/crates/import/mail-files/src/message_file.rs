//! Opens a file that should hold one message, as in a Maildir.
//!
//! Invariant: a file that does not begin like a message is never returned as one, whether or not its format is known.

use std::io;

use crate::compression::Compression;
use crate::limits::FORMAT_PROBE_BYTES;
use crate::source::Source;
use crate::text::{BOM, header_field, split_once};
use crate::unsupported::Unsupported;

/// Returns the text of the message, decompressed if necessary, and then at most `bytes_max` long.
pub(crate) fn decode(mut source: Source, bytes_max: u64) -> io::Result<Source> {
    let mut head = source.read(0, FORMAT_PROBE_BYTES)?;
    if let Some(compression) = Compression::of(&head) {
        source = compression.decompress(&source, bytes_max)?;
        head = source.read(0, FORMAT_PROBE_BYTES)?;
    }
    let detail = match Unsupported::of_content(&source.path, &head) {
        Some(format) => format.advice(),
        None if begins_like_message(&head) => return Ok(source),
        None => "the file does not begin like a message; it may be damaged or encrypted".to_owned(),
    };
    Err(io::Error::new(io::ErrorKind::InvalidData, detail))
}

/// Servers also store messages with an empty header, and delivery agents and converters leave an mbox separator before the header.
fn begins_like_message(head: &[u8]) -> bool {
    let line = first_line(head);
    line.is_empty() || line.starts_with(b"From ") || line.starts_with(b">From ") || begins_with_field(head)
}

/// Whether the first line is a header field. A colon alone does not show that: random bytes have one early enough in one of 500 files.
pub(crate) fn begins_with_field(head: &[u8]) -> bool {
    let line = first_line(head);
    // The obsolete syntax allows white space before the colon (RFC 5322 4.5).
    let name = split_once(line, b':').map(|(name, _)| [name.trim_ascii_end(), b":"].concat());
    let is_text = |byte: &u8| !byte.is_ascii_control() || matches!(byte, b'\t' | b'\r' | 0x1b);
    name.is_some_and(|name| header_field(&name).is_some()) && line.iter().all(is_text)
}

fn first_line(head: &[u8]) -> &[u8] {
    let head = head.strip_prefix(BOM).unwrap_or(head);
    split_once(head, b'\n').map_or(head, |(line, _)| line).trim_ascii_end()
}
