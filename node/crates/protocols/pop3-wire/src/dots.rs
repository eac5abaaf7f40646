//! Encodes a message as the body of a multi-line reply (RFC 1939 3): CRLF form, dot-stuffed, and truncated for TOP.

use bytes::{BufMut, BytesMut};

use crate::crlf::{CrlfForm, Piece};

/// A streaming encoder of one message.
#[derive(Clone, Debug)]
pub(crate) struct DotEncoder {
    form: CrlfForm,
    truncation: Truncation,
    is_line_start: bool,
    octets: u64,
}

/// Where the message is truncated for the client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Truncation {
    /// The whole message is sent.
    Never,
    /// This many lines after the empty line that ends the header. That line has not been seen yet.
    AfterHeader(u64),
    /// After this many lines.
    After(u64),
}

impl DotEncoder {
    /// Creates an encoder for the whole message.
    pub(crate) fn whole() -> Self {
        Self::with_truncation(Truncation::Never)
    }

    /// Creates an encoder for the header, the empty line and `lines` lines of the body (RFC 1939 7, TOP).
    pub(crate) fn top(lines: u64) -> Self {
        Self::with_truncation(Truncation::AfterHeader(lines))
    }

    fn with_truncation(cut: Truncation) -> Self {
        Self {
            form: CrlfForm::default(),
            truncation: cut,
            is_line_start: true,
            octets: 0,
        }
    }

    /// Encodes the next bytes. Returns whether the encoder needs more input.
    pub(crate) fn push(&mut self, bytes: &[u8], output: &mut BytesMut) -> bool {
        if self.truncation == Truncation::Never {
            // Some more for stuffed dots and for the end of the reply.
            output.reserve(bytes.len() + 64);
        }
        let mut form = std::mem::take(&mut self.form);
        form.push(bytes, |piece| self.put(piece, output));
        self.form = form;
        !self.is_complete()
    }

    /// Ends the message and the reply. Returns the octets sent, excluding the dots added by dot-stuffing.
    pub(crate) fn finish(&mut self, output: &mut BytesMut) -> u64 {
        if self.form.needs_line_end() {
            self.put(Piece::LineEnd, output);
        }
        output.put_slice(b".\r\n");
        self.octets
    }

    fn is_complete(&self) -> bool {
        self.truncation == Truncation::After(0)
    }

    fn put(&mut self, piece: Piece<'_>, output: &mut BytesMut) {
        if self.is_complete() {
            return;
        }
        match piece {
            Piece::Text(text) => {
                if self.is_line_start && text.starts_with(b".") {
                    output.put_u8(b'.');
                }
                output.put_slice(text);
                self.octets += text.len() as u64;
                self.is_line_start = false;
            }
            Piece::LineEnd => {
                output.put_slice(b"\r\n");
                self.octets += 2;
                self.truncation = match self.truncation {
                    Truncation::AfterHeader(lines) if self.is_line_start => Truncation::After(lines),
                    Truncation::After(lines) => Truncation::After(lines - 1),
                    cut => cut,
                };
                self.is_line_start = true;
            }
        }
    }
}

/// Determines how much of a message TOP needs, before the reply begins.
#[derive(Debug)]
pub struct TopEnd(DotEncoder);

impl TopEnd {
    /// Creates a scanner for TOP with `lines` lines of the body.
    #[must_use]
    pub fn new(lines: u64) -> Self {
        Self(DotEncoder::top(lines))
    }

    /// Consumes the next bytes of the message. Returns true if TOP needs no further bytes.
    pub fn is_reached_in(&mut self, bytes: &[u8]) -> bool {
        !self.0.push(bytes, &mut BytesMut::new())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn encode(mut encoder: DotEncoder, message: &[u8], chunk_size: usize) -> (String, u64) {
        let mut output = BytesMut::new();
        for piece in message.chunks(chunk_size) {
            if !encoder.push(piece, &mut output) {
                break;
            }
        }
        let octets = encoder.finish(&mut output);
        (String::from_utf8(output.to_vec()).unwrap(), octets)
    }

    #[test]
    fn line_endings_are_normalized_and_dots_stuffed() {
        for chunk_size in 1..9 {
            for (message, sent, octets) in [
                ("", ".\r\n", 0),
                (".", "..\r\n.\r\n", 3),
                ("a\n.b\r..c\r\n.", "a\r\n..b\r\n...c\r\n..\r\n.\r\n", 15),
                ("a\r\r\n.\n", "a\r\n\r\n..\r\n.\r\n", 8),
            ] {
                let encoded = encode(DotEncoder::whole(), message.as_bytes(), chunk_size);
                assert_eq!(encoded, (sent.to_owned(), octets), "{message:?} by {chunk_size}");
            }
        }
    }

    #[test]
    fn top_ends_after_the_lines_asked_for() {
        let message = b"A: b\r\nC: d\r\n\r\n.one\r\n\r\nthree";
        for chunk_size in 1..9 {
            for (lines, sent) in [
                (0, "A: b\r\nC: d\r\n\r\n.\r\n"),
                (1, "A: b\r\nC: d\r\n\r\n..one\r\n.\r\n"),
                (2, "A: b\r\nC: d\r\n\r\n..one\r\n\r\n.\r\n"),
                (3, "A: b\r\nC: d\r\n\r\n..one\r\n\r\nthree\r\n.\r\n"),
                (u64::MAX, "A: b\r\nC: d\r\n\r\n..one\r\n\r\nthree\r\n.\r\n"),
            ] {
                assert_eq!(
                    encode(DotEncoder::top(lines), message, chunk_size).0,
                    sent,
                    "{lines} by {chunk_size}"
                );
            }
        }
        assert_eq!(encode(DotEncoder::top(0), b"A: b", 1).0, "A: b\r\n.\r\n");
    }
}
