//! The streaming MIME parser, which builds the [`Structure`] of a message (RFC 5322, RFC 2045, RFC 2046).
//!
//! Invariants
//! - Lines end in LF or CR LF. A bare CR does not end a line. Only enough of a line to detect a delimiter is buffered, so state
//!   is bounded by `limits::STATE_BYTES_MAX`.
//! - A header ends at its first empty line, at a delimiter, or at the end of the message. Lines in it that are not fields are
//!   skipped. So the prefix that a delivery adds joins the first header, whatever the body begins with.
//! - `open_parts` holds the parts that contain the current line, outermost first. The first is always `parts[0]`. While
//!   `in_header` is set, the parser is in the header of the innermost part.
//! - The line ending before a delimiter belongs to the delimiter (RFC 2046 5.1.1), but is never taken from a header.
//! - Once `PARTS_MAX` has caused a part to be omitted, all further delimiters are ignored. The remaining input belongs to the
//!   deepest part.

use crate::budget::Budget;
use crate::field_scan::{FieldScan, ScannedField};
use crate::header_draft::{Budgets, HeaderDraft, MessageMetadata, set_default_type};
use crate::limits::{
    DELIMITER_BYTES_MAX, ENCODING_BYTES, ENVELOPE_TEXT_BYTES_MAX, MIME_TEXT_BYTES_MAX, NEST_MAX, PARTS_MAX, TYPE_BYTES,
    VALUE_OVERHEAD,
};
use crate::part::{Part, PartKind, RawText, Structure};

/// Memory per part outside the budgets: its encoding and its type. The default type takes two strings and a parameter.
const DEFAULT_TYPE_BYTES: usize = 4 * VALUE_OVERHEAD + ENCODING_BYTES;
const _: () = assert!(TYPE_BYTES + ENCODING_BYTES <= DEFAULT_TYPE_BYTES);

/// Parses a message chunk by chunk into its [`Structure`].
#[derive(Debug)]
pub struct StructureReader {
    /// Bytes read.
    offset: u64,
    /// Line ends read.
    lines: u64,
    line: Line,
    /// For the previous line: the length of its line ending, and whether it had any text.
    last_end_bytes: u64,
    last_had_text: bool,
    in_header: bool,
    part_limit_reached: bool,
    parses_global_messages: bool,
    scan: FieldScan,
    draft: HeaderDraft,
    open_parts: Vec<OpenPart>,
    parts: Vec<Part>,
    metadata: Option<Box<MessageMetadata>>,
    budgets: Budgets,
}

/// The current line.
#[derive(Debug, Default)]
struct Line {
    start: u64,
    bytes: u64,
    ends_in_cr: bool,
    /// The line may be a delimiter. `head` has its first bytes, and `has_trailing_text` is set if non-whitespace follows them.
    may_delimit: bool,
    head: Vec<u8>,
    has_trailing_text: bool,
}

/// A part that contains the current line.
#[derive(Debug)]
struct OpenPart {
    part: usize,
    /// The boundary of a multipart, until its closing delimiter.
    boundary: Option<Vec<u8>>,
    /// The number of line endings before its body.
    lines_before: u64,
    has_parts: bool,
    in_digest: bool,
}

/// A position at which parts end.
#[derive(Clone, Copy)]
struct PartEnd {
    offset: u64,
    /// The number of line endings before `offset`.
    lines: u64,
    /// An unterminated line directly precedes `offset`.
    has_partial_line: bool,
    /// The number of line endings before the current line. Used for a part that begins after `offset`.
    lines_before_line: u64,
}

struct Delimiter {
    /// Index into `open_parts`.
    level: usize,
    is_last: bool,
}

impl Default for StructureReader {
    fn default() -> Self {
        Self::new()
    }
}

impl StructureReader {
    /// A reader at the start of a message.
    #[must_use]
    pub fn new() -> Self {
        let budgets = Budgets {
            mime: Budget::new(MIME_TEXT_BYTES_MAX),
            envelopes: Budget::new(ENVELOPE_TEXT_BYTES_MAX),
        };
        let mut reader = Self {
            offset: 0,
            lines: 0,
            line: Line::default(),
            last_end_bytes: 0,
            last_had_text: false,
            in_header: true,
            part_limit_reached: false,
            parses_global_messages: false,
            scan: FieldScan::default(),
            draft: HeaderDraft::default(),
            open_parts: Vec::new(),
            parts: Vec::new(),
            metadata: None,
            budgets,
        };
        reader.begin_part(None, 0, true, false);
        reader
    }

    /// Creates a reader that treats message/global like message/rfc822 (RFC 9051 6.4.5.1). Its result is never stored, because
    /// older versions would show it to IMAP4rev1 clients, for which that type has no parts.
    #[must_use]
    pub fn with_global_messages() -> Self {
        Self {
            parses_global_messages: true,
            ..Self::new()
        }
    }

    /// Takes the next bytes of the message.
    pub fn push(&mut self, chunk: &[u8]) {
        let mut rest = chunk;
        while !rest.is_empty() {
            rest = self.skip_body_lines(rest);
            let end = memchr::memchr(b'\n', rest);
            let (piece, remainder) = rest.split_at(end.unwrap_or(rest.len()));
            rest = remainder;
            if !piece.is_empty() {
                self.push_piece(piece);
            }
            if end.is_some() {
                rest = rest.get(1..).unwrap_or_default();
                self.offset += 1;
                self.line_end();
            }
        }
    }

    /// Ends the message and returns its structure.
    #[must_use]
    pub fn finish(mut self) -> Structure {
        if let Some(delimiter) = self.delimiter() {
            self.handle_delimiter(&delimiter, self.lines);
        }
        let part_end = PartEnd {
            offset: self.offset,
            lines: self.lines,
            // A delimiter also counts as a line of the enclosing parts.
            has_partial_line: self.line.bytes > 0,
            lines_before_line: self.lines,
        };
        self.close_down_to(0, part_end);
        let metadata = self.metadata.map(|metadata| *metadata).unwrap_or_default();
        Structure {
            size: self.offset,
            parts: self.parts,
            thread: metadata.thread,
            sent: metadata.sent,
            base_subject: metadata.base_subject,
        }
    }

    /// Whether the next line belongs to a header.
    pub(crate) fn is_in_header(&self) -> bool {
        self.in_header
    }

    /// Returns the memory in use, in bytes. It is at most `limits::STATE_BYTES_MAX` for any input.
    #[must_use]
    pub fn state_bytes(&self) -> usize {
        let open: usize = self
            .open_parts
            .iter()
            .map(|open| open.boundary.as_ref().map_or(0, Vec::capacity))
            .sum();
        let ids = |list: &[RawText]| list.iter().map(|id| id.len() + VALUE_OVERHEAD).sum::<usize>();
        let pending = self.metadata.as_ref();
        let metadata_bytes = pending.map_or(0, |metadata_bytes| {
            let message_id = metadata_bytes.thread.message_id.as_ref().map_or(0, |id| id.len());
            message_id
                + ids(&metadata_bytes.thread.in_reply_to)
                + ids(&metadata_bytes.thread.references)
                + metadata_bytes.base_subject.len()
        });
        self.parts.capacity() * size_of::<Part>()
            + self.parts.len() * DEFAULT_TYPE_BYTES
            + self.budgets.mime.spent()
            + self.budgets.envelopes.spent()
            + self.open_parts.capacity() * size_of::<OpenPart>()
            + open
            + metadata_bytes
            + self.scan.state_bytes()
            + self.line.head.capacity()
    }

    /// At the start of a line in a body, consumes the whole lines that cannot be delimiters, and returns the rest. The last such
    /// line stays in the rest, because a delimiter needs to know how it ends.
    fn skip_body_lines<'c>(&mut self, bytes: &'c [u8]) -> &'c [u8] {
        if self.in_header || self.line.bytes > 0 || bytes.first() == Some(&b'-') {
            return bytes;
        }
        let last_end = memchr::memmem::find(bytes, b"\n-").or_else(|| memchr::memrchr(b'\n', bytes));
        let Some(end) = last_end.and_then(|last_end| memchr::memrchr(b'\n', bytes.split_at(last_end).0)) else {
            return bytes;
        };
        let (skipped, rest) = bytes.split_at(end + 1);
        self.offset += skipped.len() as u64;
        self.lines += memchr::memchr_iter(b'\n', skipped).count() as u64;
        self.line.start = self.offset;
        rest
    }

    /// Consumes bytes of the current line, excluding its LF.
    fn push_piece(&mut self, piece: &[u8]) {
        self.offset += piece.len() as u64;
        let line = &mut self.line;
        if line.bytes == 0 {
            line.may_delimit = !self.part_limit_reached && piece.first() == Some(&b'-');
        }
        if line.may_delimit {
            let available = DELIMITER_BYTES_MAX.saturating_sub(line.head.len());
            let (head, tail) = piece.split_at(available.min(piece.len()));
            line.head.extend_from_slice(head);
            line.has_trailing_text |= tail.iter().any(|byte| !byte.is_ascii_whitespace());
        }
        line.bytes += piece.len() as u64;
        line.ends_in_cr = piece.last() == Some(&b'\r');
        if self.in_header {
            let field = self.scan.push_piece(piece, |name| self.draft.wants(name));
            self.add_field(field);
        }
    }

    fn add_field(&mut self, field: Option<ScannedField>) {
        if let Some(field) = field {
            self.draft.add_field(&field, &mut self.budgets);
        }
    }

    /// The current line has ended with the LF before `offset`.
    fn line_end(&mut self) {
        let lines_before = self.lines;
        self.lines += 1;
        let end_bytes = 1 + u64::from(self.line.ends_in_cr);
        let has_text = self.line.bytes > u64::from(self.line.ends_in_cr);
        let delimiter = self.delimiter();
        let is_delimiter = delimiter.is_some_and(|delimiter| self.handle_delimiter(&delimiter, lines_before));
        if !is_delimiter && self.in_header {
            if has_text {
                self.scan.line_end(self.line.ends_in_cr);
            } else {
                let (at, lines) = (self.offset, self.lines);
                self.end_header(PartEnd {
                    offset: at,
                    lines,
                    has_partial_line: false,
                    lines_before_line: lines,
                });
            }
        }
        self.last_end_bytes = end_bytes;
        self.last_had_text = has_text;
        self.line.start = self.offset;
        self.line.bytes = 0;
        self.line.ends_in_cr = false;
        self.line.may_delimit = false;
        self.line.has_trailing_text = false;
        self.line.head.clear();
    }

    /// Finds the innermost multipart that the current line delimits. A delimiter is two hyphens, the boundary, two more hyphens
    /// if it is the closing one, and optional whitespace.
    fn delimiter(&self) -> Option<Delimiter> {
        if !self.line.may_delimit || self.line.has_trailing_text {
            return None;
        }
        let text = self.line.head.strip_prefix(b"--")?;
        self.open_parts.iter().enumerate().rev().find_map(|(level, open)| {
            let rest = text.strip_prefix(open.boundary.as_deref()?)?;
            let is_last = rest.starts_with(b"--");
            let rest = if is_last { rest.get(2..)? } else { rest };
            rest.trim_ascii().is_empty().then_some(Delimiter { level, is_last })
        })
    }

    /// Closes the parts that the delimiter ends and begins the next one. Returns false if the part limit causes it to be ignored.
    fn handle_delimiter(&mut self, delimiter: &Delimiter, lines_before: u64) -> bool {
        if !delimiter.is_last && self.parts.len() >= PARTS_MAX {
            self.part_limit_reached = true;
            return false;
        }
        let part_end = PartEnd {
            offset: self.line.start.saturating_sub(self.last_end_bytes),
            lines: lines_before.saturating_sub(u64::from(self.last_end_bytes > 0)),
            has_partial_line: self.last_had_text,
            lines_before_line: lines_before,
        };
        self.close_down_to(delimiter.level + 1, part_end);
        let Some(open) = self.open_parts.last_mut() else {
            return true;
        };
        if delimiter.is_last {
            open.boundary = None;
            return true;
        }
        open.has_parts = true;
        let parent = open.part;
        let in_digest = self
            .parts
            .get(parent)
            .is_some_and(|part| part.mime.subtype.eq_ignore_ascii_case(b"digest"));
        self.begin_part(u32::try_from(parent).ok(), self.offset, false, in_digest);
        true
    }

    fn begin_part(&mut self, parent: Option<u32>, header_start: u64, is_root: bool, in_digest: bool) {
        let part = self.parts.len();
        self.draft = HeaderDraft::new(is_root, part == 0);
        self.in_header = true;
        self.parts.push(Part {
            parent,
            header_start,
            ..Part::default()
        });
        self.open_parts.push(OpenPart {
            part,
            boundary: None,
            lines_before: 0,
            has_parts: false,
            in_digest,
        });
    }

    /// Ends the header of the innermost part at `part_end`, and begins its body.
    fn end_header(&mut self, part_end: PartEnd) {
        let field = self.scan.end();
        self.add_field(field);
        self.in_header = false;
        let draft = std::mem::take(&mut self.draft);
        let can_nest = self.open_parts.len() < NEST_MAX && self.parts.len() < PARTS_MAX;
        let Some(open) = self.open_parts.last_mut() else {
            return;
        };
        let Some(part) = self.parts.get_mut(open.part) else {
            return;
        };
        let parsed = draft.finish(open.in_digest, can_nest, self.parses_global_messages);
        part.body_start = part_end.offset.max(part.header_start);
        open.lines_before = if part.body_start > part_end.offset {
            part_end.lines_before_line
        } else {
            part_end.lines
        };
        open.boundary = parsed.boundary;
        part.kind = parsed.kind;
        part.mime = parsed.mime;
        part.envelope = parsed.envelope;
        if parsed.metadata.is_some() {
            self.metadata = parsed.metadata;
        }
        if part.kind == PartKind::Message {
            open.has_parts = true;
            let (parent, header_start) = (u32::try_from(open.part).ok(), part.body_start);
            self.begin_part(parent, header_start, true, false);
        }
    }

    /// Ends all parts except the `level` outermost ones at `part_end`, or at the end of their headers if that is later.
    fn close_down_to(&mut self, level: usize, part_end: PartEnd) {
        // Ending the header of a message/rfc822 part opens another header. The depth limit bounds this loop.
        while self.in_header && self.open_parts.len() > level {
            self.end_header(part_end);
        }
        let mut part_end = part_end;
        while self.open_parts.len() > level {
            let Some(open) = self.open_parts.pop() else {
                return;
            };
            let Some(part) = self.parts.get_mut(open.part) else {
                continue;
            };
            if part.body_start > part_end.offset {
                part_end = PartEnd {
                    offset: part.body_start,
                    lines: open.lines_before,
                    has_partial_line: false,
                    ..part_end
                };
            }
            part.body_end = part_end.offset;
            let has_unterminated_line = part_end.has_partial_line && part_end.offset > part.body_start;
            part.body_lines = part_end.lines.saturating_sub(open.lines_before) + u64::from(has_unterminated_line);
            if part.kind == PartKind::Multipart && !open.has_parts {
                part.kind = PartKind::Text;
                set_default_type(&mut part.mime);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn skipping_body_lines_gives_the_structure_of_reading_byte_by_byte() {
        let message = "Content-Type: multipart/mixed; boundary=b\r\n\r\none\r\ntwo\r\n--b\r\n\r\na\r\nb\r\n\r\n--b\r\n\
                       \r\na\r\n-no delimiter\r\n\n\nbare\n--b\nContent-Type: message/rfc822\n\nA: b\n\nc\nd\r\n--b--\r\ne\r\nf\r\ng";
        let read = |step: usize| {
            let mut reader = StructureReader::new();
            message.as_bytes().chunks(step).for_each(|chunk| reader.push(chunk));
            reader.finish()
        };
        let expected = read(1);
        for step in 2..=message.len() {
            assert_eq!(read(step), expected, "by {step}");
        }
    }
}
