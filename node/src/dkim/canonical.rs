//! The relaxed canonical forms of header fields and of a body (RFC 6376 sections 3.4.2 and 3.4.4). Pure.
//!
//! Those of `mail_auth` 0.13 are not used. It hashes lines of white space at the end of a body, and takes a form feed for a blank.

use std::mem::take;

use aws_lc_rs::digest::{Context, SHA256};

use super::limits::HASHED_AT_ONCE_BYTES;

pub(super) const CRLF: &[u8] = b"\r\n";

/// A field that has this name and this value, which may be folded.
pub(super) fn field(name: &str, value: &[u8]) -> Vec<u8> {
    let words = value.split(|byte| is_blank(byte) || CRLF.contains(byte));
    let words = Vec::from_iter(words.filter(|word| !word.is_empty()));
    [name.to_ascii_lowercase().as_bytes(), b":", &words.join(&b' '), CRLF].concat()
}

pub(super) fn is_blank(byte: &u8) -> bool {
    matches!(byte, b' ' | b'\t')
}

/// Hashes a body line by line. White space and line ends wait until text follows them.
pub(super) struct Body {
    hash: Context,
    ready: Vec<u8>,
    line_ends: u64,
    has_blank: bool,
    has_text: bool,
}

impl Body {
    pub(super) fn new() -> Self {
        Self {
            hash: Context::new(&SHA256),
            ready: Vec::new(),
            line_ends: 0,
            has_blank: false,
            has_text: false,
        }
    }

    /// Takes more of the present line.
    pub(super) fn text(&mut self, text: &[u8]) {
        for (at, word) in text.split(is_blank).enumerate() {
            self.has_blank |= at > 0;
            if word.is_empty() {
                continue;
            }
            for _ in 0..take(&mut self.line_ends) {
                self.write(CRLF);
            }
            if take(&mut self.has_blank) {
                self.write(b" ");
            }
            self.write(word);
            self.has_text = true;
        }
    }

    pub(super) fn end_line(&mut self) {
        self.line_ends += 1;
        self.has_blank = false;
    }

    /// Its SHA-256.
    pub(super) fn finish(mut self) -> Vec<u8> {
        if self.has_text {
            self.write(CRLF);
        }
        self.hash.update(&self.ready);
        self.hash.finish().as_ref().to_vec()
    }

    fn write(&mut self, bytes: &[u8]) {
        if self.ready.len() + bytes.len() <= HASHED_AT_ONCE_BYTES {
            return self.ready.extend_from_slice(bytes);
        }
        self.hash.update(&self.ready);
        self.hash.update(bytes);
        self.ready.clear();
    }
}
