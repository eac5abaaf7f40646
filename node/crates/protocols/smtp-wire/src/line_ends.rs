//! Repairs the line endings of a streamed message. Scripts and devices get them wrong, and rejecting such mail would lose it.
//!
//! | input | output |
//! |---|---|
//! | LF alone, or several CR and an LF | CR LF |
//! | CR alone, before the first empty line | a space: a relay has checked the header, and must have seen every field of it |
//! | CR alone, after that line or at the very end | CR LF |
//!
//! Invariants
//! - CR and LF are emitted only as a pair, for any chunking of the input.
//! - SMTP smuggling is impossible, because the end of the data was already found in the unrepaired bytes.

use bytes::{BufMut, Bytes, BytesMut};
use memchr::memchr2;

use crate::limits::LINE_END_CRS_MAX;

/// Repairs the line endings of one message.
#[derive(Clone, Debug, Default)]
pub(crate) struct LineEnds {
    /// CRs that are buffered until it is known whether an LF follows.
    buffered_crs: usize,
    line_has_text: bool,
    is_in_body: bool,
}

impl LineEnds {
    /// Fast path for bytes in which CR and LF occur only as pairs. Returns false if they still need [`Self::repair`].
    pub(crate) fn try_fast_path(&mut self, well_formed: &[u8]) -> bool {
        if self.buffered_crs == 0 {
            self.detect_body_start(well_formed);
        }
        self.buffered_crs == 0
    }

    /// Repairs the next bytes and returns the output that is ready.
    pub(crate) fn repair(&mut self, bytes: &[u8]) -> Bytes {
        let mut out = BytesMut::with_capacity(bytes.len() + self.buffered_crs);
        let mut rest = bytes;
        while let Some(first) = rest.first() {
            let text_len = memchr2(b'\r', b'\n', rest).unwrap_or(rest.len());
            match first {
                b'\r' if self.buffered_crs < LINE_END_CRS_MAX => self.buffered_crs += 1,
                b'\r' => self.put_lone_cr(&mut out),
                b'\n' => {
                    self.buffered_crs = 0;
                    self.put(b"\r\n", &mut out);
                }
                _ => {
                    (0..std::mem::take(&mut self.buffered_crs)).for_each(|_| self.put_lone_cr(&mut out));
                    self.put(&rest[..text_len], &mut out);
                }
            }
            rest = &rest[text_len.max(1)..];
        }
        out.freeze()
    }

    /// Ends the message and returns the output for any buffered CRs.
    pub(crate) fn finish(&self) -> Bytes {
        Bytes::from_static(if self.buffered_crs > 0 { b"\r\n" } else { b"" })
    }

    /// Whether the empty line after the header has been emitted.
    pub(crate) fn is_in_body(&self) -> bool {
        self.is_in_body
    }

    fn put_lone_cr(&mut self, out: &mut BytesMut) {
        self.put(if self.is_in_body { b"\r\n" } else { b" " }, out);
    }

    fn put(&mut self, well_formed: &[u8], out: &mut BytesMut) {
        self.detect_body_start(well_formed);
        out.put_slice(well_formed);
    }

    fn detect_body_start(&mut self, well_formed: &[u8]) {
        if !self.is_in_body && !well_formed.is_empty() {
            let begins_empty = !self.line_has_text && well_formed.starts_with(b"\r");
            self.is_in_body = begins_empty || memchr::memmem::find(well_formed, b"\n\r").is_some();
            self.line_has_text = !well_formed.ends_with(b"\n");
        }
    }
}
