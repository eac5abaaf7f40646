//! Encodes a streamed message for the wire (RFC 5321 4.5.2).
//!
//! Invariants, for any chunking of the input
//! - CR and LF are sent only as a pair, and the message ends with CR LF.
//! - For DATA, a dot after any line ending is doubled, so no server can find an end-of-data sequence in the message.
//! - The UTF-8 header of a message received with SMTPUTF8 is sent only to a server that supports SMTPUTF8.

use bytes::{BufMut, BytesMut};
use memchr::memmem;

use super::UnmetRequirement;
use super::extensions::Extensions;
use crate::line_ends::LineEnds;

/// The encoder of one message.
#[derive(Debug)]
pub(super) struct Body {
    /// Encoded bytes that are ready to send.
    pub(super) output: BytesMut,
    line_ends: LineEnds,
    stuffs_dots: bool,
    is_at_line_start: bool,
    /// Whether a byte above 127 in the header aborts the message.
    needs_ascii_header: bool,
}

impl Body {
    pub(super) fn new(extensions: &Extensions, is_utf8: bool) -> Self {
        Self {
            output: BytesMut::new(),
            line_ends: LineEnds::default(),
            stuffs_dots: !extensions.chunking,
            is_at_line_start: true,
            needs_ascii_header: is_utf8 && !extensions.utf8,
        }
    }

    /// Encodes the next bytes of the message.
    pub(super) fn push(&mut self, mut bytes: &[u8]) -> Result<(), UnmetRequirement> {
        if self.needs_ascii_header
            && let Some(first) = bytes.iter().position(|byte| !byte.is_ascii())
        {
            self.repair(&bytes[..first]);
            if !self.line_ends.is_in_body() {
                return Err(UnmetRequirement::Utf8Header);
            }
            (self.needs_ascii_header, bytes) = (false, &bytes[first..]);
        }
        self.repair(bytes);
        Ok(())
    }

    /// Ends the last line.
    pub(super) fn finish(&mut self) {
        self.put(&self.line_ends.finish());
        if !self.is_at_line_start {
            self.put(b"\r\n");
        }
    }

    fn repair(&mut self, bytes: &[u8]) {
        let repaired = self.line_ends.repair(bytes);
        self.put(&repaired);
    }

    fn put(&mut self, repaired: &[u8]) {
        let Some(last) = repaired.last() else { return };
        let mut from = 0;
        if self.stuffs_dots {
            let first = (self.is_at_line_start && repaired[0] == b'.').then_some(0);
            for dot in first
                .into_iter()
                .chain(memmem::find_iter(repaired, b"\n.").map(|end| end + 1))
            {
                self.output.put_slice(&repaired[from..=dot]);
                from = dot;
            }
        }
        self.output.put_slice(&repaired[from..]);
        self.is_at_line_start = *last == b'\n';
    }
}
