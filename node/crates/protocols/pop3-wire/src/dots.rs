//! Encodes a message as the body of a multi-line reply (RFC 1939 3): CRLF form, dot-stuffed, and truncated for TOP.

use bytes::{BufMut, BytesMut};

use crate::crlf::{CrlfForm, Piece};

/// A streaming encoder of one message.
#[derive(Clone, Debug)]
pub struct DotEncoder {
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
    pub fn whole() -> Self {
        Self::with_truncation(Truncation::Never)
    }

    /// Creates an encoder for the header, the empty line and `lines` lines of the body (RFC 1939 7, TOP).
    pub fn top(lines: u64) -> Self {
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
    pub fn push(&mut self, bytes: &[u8], output: &mut BytesMut) -> bool {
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
    pub fn finish(&mut self, output: &mut BytesMut) -> u64 {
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
