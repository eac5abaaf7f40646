//! Extracts selected fields from a streamed header, for SEARCH HEADER, FROM, SUBJECT and so on, and for the delivery log.
//!
//! Invariants: reading stops at the empty line. Only the requested fields are kept, up to a size limit.

use crate::encoded_word::decode_text;
use crate::field_scan::{FieldScan, ScannedField};
use crate::limits::VALUE_OVERHEAD;

/// One field of a header.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Field {
    /// Name as written.
    pub name: Vec<u8>,
    /// Value as written, at most `FIELD_BYTES_MAX` bytes. It is unfolded, except by [`FieldReader::raw`].
    pub value: Vec<u8>,
}

impl Field {
    /// The value as text: encoded words decoded, trimmed.
    #[must_use]
    pub fn text(&self) -> String {
        decode_text(&self.value)
    }
}

impl From<ScannedField> for Field {
    fn from(ScannedField { name, value }: ScannedField) -> Self {
        Self { name, value }
    }
}

/// Splits a streamed header into lines and detects its end.
#[derive(Debug, Default)]
pub(crate) struct HeaderLines {
    pub(crate) scan: FieldScan,
    line_bytes: u64,
    last_was_cr: bool,
    done: bool,
}

impl HeaderLines {
    /// Consumes `chunk` up to the empty line and passes each complete, wanted field to `on_field`. Returns how many bytes
    /// belonged to the header.
    pub(crate) fn push(
        &mut self,
        chunk: &[u8],
        wants: impl Fn(&[u8]) -> bool,
        mut on_field: impl FnMut(ScannedField),
    ) -> usize {
        let mut rest = chunk;
        while !rest.is_empty() && !self.done {
            let end = memchr::memchr(b'\n', rest);
            let piece = rest.get(..end.unwrap_or(rest.len())).unwrap_or_default();
            if let Some(field) = self.scan.push_piece(piece, &wants) {
                on_field(field);
            }
            self.line_bytes += piece.len() as u64;
            self.last_was_cr = piece.last().map_or(self.last_was_cr, |byte| *byte == b'\r');
            rest = rest.get(piece.len()..).unwrap_or_default();
            if end.is_some() {
                rest = rest.get(1..).unwrap_or_default();
                self.scan.line_end(self.last_was_cr);
                self.done = self.line_bytes == u64::from(self.last_was_cr);
                self.line_bytes = 0;
                self.last_was_cr = false;
            }
        }
        chunk.len() - rest.len()
    }

    /// Whether the empty line was read.
    pub(crate) fn is_done(&self) -> bool {
        self.done
    }
}

/// The names of the fields to keep.
#[derive(Debug)]
enum Names<'a> {
    All,
    Fixed(&'a [&'a str]),
    Requested(&'a [String]),
}

impl Names<'_> {
    fn contains(&self, name: &[u8]) -> bool {
        let is_same = |wanted: &str| name.eq_ignore_ascii_case(wanted.as_bytes());
        match self {
            Self::All => true,
            Self::Fixed(names) => names.iter().any(|wanted| is_same(wanted)),
            Self::Requested(names) => names.iter().any(|wanted| is_same(wanted)),
        }
    }
}

/// Collects the header fields with the given names from a streamed message.
#[derive(Debug)]
pub struct FieldReader<'a> {
    names: Names<'a>,
    lines: HeaderLines,
    fields: Vec<Field>,
    bytes_left: usize,
}

impl<'a> FieldReader<'a> {
    /// Creates a reader for the fields in `names`, ignoring case. It keeps at most `bytes_max` bytes and omits fields that do not
    /// fit.
    #[must_use]
    pub fn new(names: &'a [&'a str], bytes_max: usize) -> Self {
        Self {
            names: Names::Fixed(names),
            ..Self::all(bytes_max)
        }
    }

    /// Creates a reader that leaves values folded (RFC 8621 4.1.2.1), for the fields in `names` or for all fields.
    #[must_use]
    pub fn raw(names: Option<&'a [String]>, bytes_max: usize) -> Self {
        let mut reader = Self::all(bytes_max);
        reader.names = names.map_or(Names::All, Names::Requested);
        reader.lines.scan.keeps_folds = true;
        reader
    }

    /// Creates a reader for all fields.
    #[must_use]
    pub fn all(bytes_max: usize) -> Self {
        Self {
            names: Names::All,
            lines: HeaderLines::default(),
            fields: Vec::new(),
            bytes_left: bytes_max,
        }
    }

    /// Consumes the next bytes of the message. Returns whether the header has ended.
    pub fn push(&mut self, chunk: &[u8]) -> bool {
        let Self {
            names,
            lines,
            fields,
            bytes_left: left,
        } = self;
        let wants = |name: &[u8]| names.contains(name);
        lines.push(chunk, wants, |field| push_if_fits(fields, left, field));
        lines.is_done()
    }

    /// The fields in the order of the header.
    #[must_use]
    pub fn finish(mut self) -> Vec<Field> {
        if let Some(field) = self.lines.scan.end() {
            push_if_fits(&mut self.fields, &mut self.bytes_left, field);
        }
        self.fields
    }
}

fn push_if_fits(fields: &mut Vec<Field>, bytes_left: &mut usize, field: ScannedField) {
    let cost = field.name.len() + field.value.len() + 2 * VALUE_OVERHEAD;
    if let Some(rest) = bytes_left.checked_sub(cost) {
        *bytes_left = rest;
        fields.push(field.into());
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn selected_fields_are_read_regardless_of_chunking() {
        let message =
            b"Subject: one\r\n\ttwo\r\nno field\r\n going on\r\nX: y\nSUBJECT :=?utf-8?q?=C3=A4?=\r\n\r\nSubject: body";
        for chunk_size in 1..message.len() {
            let mut reader = FieldReader::new(&["subject"], 1_000);
            let has_header_ended = message.chunks(chunk_size).fold(false, |_, chunk| reader.push(chunk));
            assert!(has_header_ended);
            let fields = reader.finish();
            let texts: Vec<String> = fields.iter().map(Field::text).collect();
            assert_eq!(texts, ["one\ttwo", "\u{e4}"], "pieces of {chunk_size}");
            assert_eq!(fields[1].name, b"SUBJECT");
        }
    }

    #[test]
    fn unterminated_header_yields_its_last_field() {
        let mut reader = FieldReader::new(&["a"], 1_000);
        assert!(!reader.push(b"A: 1\r\n 2"));
        assert_eq!(
            reader.finish(),
            [Field {
                name: b"A".to_vec(),
                value: b" 1 2".to_vec()
            }]
        );
    }

    #[test]
    fn fields_over_the_size_limit_are_omitted() {
        let mut reader = FieldReader::new(&["a"], 1_000);
        for _ in 0..100 {
            reader.push(b"a: 0123456789\r\n");
        }
        assert!(reader.finish().len() < 20);
    }
}
