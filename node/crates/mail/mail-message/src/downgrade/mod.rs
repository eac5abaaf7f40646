//! Downgrades a message with UTF-8 in its headers, for clients that expect ASCII headers (RFC 6858).
//!
//! The downgraded form is computed once, while the message arrives, and stored as [`Edits`] with its own structure. It therefore
//! stays the same across software versions, and any range of it can be read independently.
//!
//! Invariants
//! - Only header fields change, including those of parts and attached messages. The message keeps its parts.
//! - A field is left unchanged if it is not UTF-8, is longer than [`FIELD_BYTES_MAX`], or comes after [`EDITS_BYTES_MAX`] is used
//!   up.

mod edits;
mod field;

pub use edits::Edits;
use field::to_ascii;
pub(crate) use field::to_ascii_for_sending;
pub use field::{encoded_words, quoted};

use crate::limits::{EDITS_BYTES_MAX, FIELD_BYTES_MAX, VALUE_OVERHEAD};
use crate::part::Structure;
use crate::reader::StructureReader;

/// Downgrades a message as a stream.
#[derive(Debug)]
pub struct Downgrader {
    /// Parses the output, to track where headers are.
    reader: StructureReader,
    /// The current field, which may have more continuation lines.
    field: Vec<u8>,
    /// Input bytes consumed.
    offset: u64,
    is_at_line_start: bool,
    edits: Edits,
    /// The remainder of [`EDITS_BYTES_MAX`]. It also bounds the work: at zero, no more fields are examined.
    edit_budget: usize,
}

impl Default for Downgrader {
    fn default() -> Self {
        Self {
            reader: StructureReader::new(),
            field: Vec::new(),
            offset: 0,
            is_at_line_start: true,
            edits: Edits::default(),
            edit_budget: EDITS_BYTES_MAX,
        }
    }
}

impl Downgrader {
    /// Returns the memory in use, in bytes.
    #[must_use]
    pub fn state_bytes(&self) -> usize {
        self.reader.state_bytes() + self.field.len() + (EDITS_BYTES_MAX - self.edit_budget)
    }

    /// Consumes the next chunk and passes the downgraded bytes to `sink`.
    pub fn push(&mut self, chunk: &[u8], sink: &mut impl FnMut(&[u8])) {
        let mut rest = chunk;
        while let Some(first) = rest.first() {
            let piece;
            (piece, rest) = rest.split_at(memchr::memchr(b'\n', rest).map_or(rest.len(), |end| end + 1));
            if self.is_at_line_start && !matches!(first, b' ' | b'\t') {
                self.end_field(sink);
            }
            // Do not buffer the empty line or a delimiter, since they end a header.
            let begins_field = self.is_at_line_start && self.reader.is_in_header() && first.is_ascii_alphanumeric();
            if (begins_field || !self.field.is_empty()) && self.field.len() + piece.len() <= FIELD_BYTES_MAX {
                self.field.extend_from_slice(piece);
            } else {
                let too_long = std::mem::take(&mut self.field);
                self.emit(&too_long, sink);
                self.emit(piece, sink);
            }
            self.offset += piece.len() as u64;
            self.is_at_line_start = piece.ends_with(b"\n");
        }
    }

    /// Ends the message. Returns the edits and the structure of the downgraded form.
    pub fn finish(mut self, sink: &mut impl FnMut(&[u8])) -> (Edits, Structure) {
        self.end_field(sink);
        (self.edits, self.reader.finish())
    }

    fn end_field(&mut self, sink: &mut impl FnMut(&[u8])) {
        let field = std::mem::take(&mut self.field);
        match self.downgrade_field(&field) {
            Some(ascii) => {
                self.emit(&ascii, sink);
                self.edits.push(self.offset - field.len() as u64..self.offset, ascii);
            }
            None => self.emit(&field, sink),
        }
    }

    fn downgrade_field(&mut self, field: &[u8]) -> Option<Vec<u8>> {
        if self.edit_budget == 0 {
            return None;
        }
        let ascii = to_ascii(field)?;
        self.edit_budget = self
            .edit_budget
            .saturating_sub(VALUE_OVERHEAD + ascii.len().max(field.len()));
        (self.edit_budget > 0).then_some(ascii)
    }

    fn emit(&mut self, bytes: &[u8], sink: &mut impl FnMut(&[u8])) {
        if !bytes.is_empty() {
            self.reader.push(bytes);
            sink(bytes);
        }
    }
}

/// Downgrades a small message, or the fields that a delivery prepends to one.
///
/// Those fields are downgraded on every read, but their downgraded size is stored. The output for them must therefore never
/// change.
#[must_use]
pub fn downgraded(message: &[u8]) -> Vec<u8> {
    let mut out = Vec::with_capacity(message.len());
    let mut sink = |bytes: &[u8]| out.extend_from_slice(bytes);
    let mut downgrader = Downgrader::default();
    downgrader.push(message, &mut sink);
    downgrader.finish(&mut sink);
    out
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn trace_field_downgrade_output_is_stable() {
        let trace = "Return-Path: <jörg@a.example>\r\nDelivered-To: ann+ä@b.example\r\nReceived: by b\r\n\tfor <ann+ä@b.example>; now\r\n";
        assert_eq!(
            String::from_utf8(downgraded(trace.as_bytes())).unwrap(),
            "Return-Path: <invalid@internationalized-address.invalid>\r\nDelivered-To: ann+%C3%A4@b.example\r\n\
             Received: by b\r\n\tfor <ann+%C3%A4@b.example>; now\r\n"
        );
    }

    #[test]
    fn bodies_other_charsets_and_oversized_fields_are_unchanged() {
        let long = format!("Subject: ä\r\n{}\r\n", " ä\r\n".repeat(FIELD_BYTES_MAX / 4));
        for message in [
            "A: b\r\n\r\n ä\r\nSubject: ä\r\n".as_bytes(),
            b"Subject: \xe4\r\n",
            "no field: ä\r\n".as_bytes(),
            long.as_bytes(),
        ] {
            assert!(downgraded(message) == message, "{}", message[..10].escape_ascii());
        }
        let many_fields = downgraded("A: ä\r\n".repeat(EDITS_BYTES_MAX / 20).as_bytes());
        assert!(many_fields.starts_with(b"A: %C3%A4\r\n") && many_fields.ends_with("A: ä\r\n".as_bytes()));
    }

    const PIECES: &[&str] = &[
        "Subject: ä\r\n",
        "To: Ö <ö@b>,",
        " ü\r\n",
        "\r\n",
        "\n",
        "x",
        "--ß\r\n",
        "--ß--\r\n",
        "Content-Type: multipart/mixed; boundary=\"ß\"; x=ä\r\n\r\n--ß\r\n",
        "Content-Type: message/rfc822; name=ä\r\n",
    ];

    proptest! {
        #[test]
        fn edits_are_independent_of_chunking(
            pieces in prop::collection::vec(prop::sample::select(PIECES), 0..20),
            cut in 1_usize..30,
        ) {
            let message = pieces.concat().into_bytes();
            let (mut downgrader, mut original) = (Downgrader::default(), StructureReader::new());
            message.chunks(cut).for_each(|chunk| downgrader.push(chunk, &mut |_| ()));
            let (edits, structure) = downgrader.finish(&mut |_| ());
            let mut edited = Vec::new();
            for (start, chunk) in (0..).step_by(cut).zip(message.chunks(cut)) {
                prop_assert_eq!(edits.position(start), edited.len() as u64);
                edited.extend(edits.apply(chunk, start).unwrap_or_else(|| chunk.to_vec()));
            }
            prop_assert_eq!(structure.size, edited.len() as u64);
            prop_assert_eq!(edited, downgraded(&message));
            original.push(&message);
            prop_assert_eq!(structure.parts.len(), original.finish().parts.len());
        }
    }
}
