//! Finds where the messages of an mbox file start and end.
//!
//! `Content-Length` is believed only if a separator or the end of the file follows that many bytes. Otherwise a message ends at the next
//! separator.

use std::io;

use super::dialect::{Dialect, Field};
use super::header::Header;
use super::separator::Separator;
use crate::limits::SEPARATOR_BYTES_MAX;
use crate::scanner::Scanner;
use crate::text::{decimal, split_once};

/// A message in the file.
pub(super) struct Entry {
    pub(super) separator: Separator,
    pub(super) header: Header,
    /// The end of its text.
    pub(super) end: u64,
    /// The separator of the message behind it.
    pub(super) next: Option<Separator>,
}

/// Reads a header. Returns whether an empty line ends it, and leaves the scanner behind that line or at the next separator.
pub(super) fn read_header(scanner: &mut Scanner, separator: &Separator) -> io::Result<(Header, bool)> {
    let mut header = Header::new(separator.end);
    scanner.position = separator.end;
    while let Some(line) = scanner.line()? {
        if line.text.is_empty() {
            return Ok((header, true));
        }
        if Separator::parse(line.text, line.start, line.end).is_some_and(|next| next.date.is_some()) {
            scanner.position = line.start;
            break;
        }
        header.push(&line);
    }
    Ok((header, false))
}

/// Reads the message that starts with `separator`.
pub(super) fn read_entry(scanner: &mut Scanner, separator: Separator, dialect: Dialect) -> io::Result<Entry> {
    let (header, has_body) = read_header(scanner, &separator)?;
    let length = header.get(Field::ContentLength).and_then(decimal::<u32>);
    let stated_end = length.map(|length| scanner.position + u64::from(length));
    let mut stated_end = stated_end.filter(|_| has_body && dialect.uses_content_length());
    if let Some(end) = stated_end {
        match is_end_of_message(scanner, end)? {
            true => scanner.position = end,
            false => stated_end = None,
        }
    }
    let next = find_separator(scanner, separator.date.is_none() || dialect == Dialect::Thunderbird)?;
    let end = match stated_end {
        Some(end) => end,
        None => {
            let end = next.map_or(scanner.source.size, |next| next.start);
            end.saturating_sub(padding_before(scanner, end, dialect)?)
        }
    };
    Ok(Entry {
        separator,
        header,
        end,
        next,
    })
}

fn find_separator(scanner: &mut Scanner, may_lack_date: bool) -> io::Result<Option<Separator>> {
    while let Some(line) = scanner.line()? {
        let Some(separator) = Separator::parse(line.text, line.start, line.end) else {
            continue;
        };
        if separator.date.is_some() || may_lack_date && is_before_header_field(scanner)? {
            return Ok(Some(separator));
        }
    }
    Ok(None)
}

fn is_before_header_field(scanner: &mut Scanner) -> io::Result<bool> {
    let position = scanner.position;
    let is_field = scanner
        .line()?
        .is_some_and(|line| crate::text::header_field(line.text).is_some());
    scanner.position = position;
    Ok(is_field)
}

/// Whether a line end and a separator, or the end of the file, are at `offset`.
fn is_end_of_message(scanner: &Scanner, offset: u64) -> io::Result<bool> {
    let bytes = scanner.source.read(offset, SEPARATOR_BYTES_MAX)?;
    let Some(rest) = bytes.strip_prefix(b"\n").or_else(|| bytes.strip_prefix(b"\r\n")) else {
        return Ok(offset == scanner.source.size);
    };
    let next = split_once(rest, b'\n').and_then(|(line, _)| Separator::parse(line, 0, 0));
    Ok(rest.is_empty() || next.is_some_and(|next| next.date.is_some()))
}

/// The length of the line end before `offset` that the writer added to the message.
fn padding_before(scanner: &Scanner, offset: u64, dialect: Dialect) -> io::Result<u64> {
    let start = offset.saturating_sub(3);
    Ok(match scanner.source.read(start, (offset - start) as usize)?[..] {
        [.., b'\n', b'\r', b'\n'] => 2,
        [.., b'\n', b'\n'] => 1,
        [.., b'\r', b'\n'] if dialect == Dialect::Dovecot => 2,
        [.., b'\n'] if dialect.separator_includes_line_end() => 1,
        _ => 0,
    })
}
