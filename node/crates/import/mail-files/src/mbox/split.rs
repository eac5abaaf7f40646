//! Finds where the messages of an mbox file start and end.
//!
//! `Content-Length` is believed only if a separator or the end of the file follows that many bytes. Otherwise a message ends at
//! the next separator.

use std::io;

use super::dialect::{Dialect, Field};
use super::header::Header;
use super::separator::Separator;
use crate::limits::SEPARATOR_BYTES_MAX;
use crate::scanner::Scanner;
use crate::text::{decimal, header_field, split_once};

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
        if is_dated_separator(line.text) {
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
    let stated_end = if has_body && dialect.uses_content_length() {
        stated_end(scanner, &header)?
    } else {
        None
    };
    scanner.position = stated_end.unwrap_or(scanner.position);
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
    let is_field = scanner.line()?.is_some_and(|line| header_field(line.text).is_some());
    scanner.position = position;
    Ok(is_field)
}

/// Where `Content-Length` ends the body that starts at the scanner's position, if a separator or the end of the file follows.
fn stated_end(scanner: &Scanner, header: &Header) -> io::Result<Option<u64>> {
    let Some(length) = header.get(Field::ContentLength).and_then(decimal::<u32>) else {
        return Ok(None);
    };
    let end = scanner.position + u64::from(length);
    let bytes = scanner.source.read(end, SEPARATOR_BYTES_MAX)?;
    let is_confirmed = match bytes.strip_prefix(b"\n").or_else(|| bytes.strip_prefix(b"\r\n")) {
        Some([]) => true,
        Some(rest) => split_once(rest, b'\n').is_some_and(|(line, _)| is_dated_separator(line)),
        // If the file ends with the header's empty line, that line is the writer's padding.
        None => end == scanner.source.size && length > 0,
    };
    Ok(is_confirmed.then_some(end))
}

fn is_dated_separator(line: &[u8]) -> bool {
    Separator::parse(line, 0, 0).is_some_and(|separator| separator.date.is_some())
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
