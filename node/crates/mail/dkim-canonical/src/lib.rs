//! The canonical forms of header fields and of a body (RFC 6376 section 3.4), for signing and for verifying. Pure.
//!
//! The implementations in `mail_auth` 0.13 are not used: they hash whitespace lines at the end of a body, and treat a form feed
//! as a blank.

pub mod limits;

use std::mem::take;

use aws_lc_rs::digest::{Context, SHA256};

use self::limits::HASH_BUFFER_BYTES;

/// The line ending of messages and of their canonical forms.
pub const CRLF: &[u8] = b"\r\n";

/// How much of the white space a signature covers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Form {
    /// White space is signed as written (RFC 6376 sections 3.4.1 and 3.4.3).
    Simple,
    /// Runs of white space count as one space, and field names as lower case (RFC 6376 sections 3.4.2 and 3.4.4).
    Relaxed,
}

/// A header field as it is written.
#[derive(Clone, Copy, Debug)]
pub struct Field<'a> {
    /// The bytes before the colon.
    pub name: &'a [u8],
    /// The bytes after the colon, including all line endings.
    pub value: &'a [u8],
}

impl Field<'_> {
    /// Whether the field has this name, ignoring case and white space before the colon.
    pub fn has_name(&self, name: &str) -> bool {
        self.name.trim_ascii_end().eq_ignore_ascii_case(name.as_bytes())
    }

    /// Returns the whole field, name included, as it is hashed in this form.
    pub fn canonical(&self, form: Form) -> Vec<u8> {
        if form == Form::Simple {
            return [self.name, b":", self.value].concat();
        }
        let words = self.value.split(|byte| is_blank(byte) || CRLF.contains(byte));
        let words = Vec::from_iter(words.filter(|word| !word.is_empty()));
        let name = self.name.trim_ascii_end().to_ascii_lowercase();
        [&name[..], b":", &words.join(&b' '), CRLF].concat()
    }
}

/// The fields of a header, from the top. Lines without a colon are left out.
pub fn fields(mut header: &[u8]) -> Vec<Field<'_>> {
    let mut fields = Vec::new();
    while !header.is_empty() {
        let end = header
            .windows(2)
            .position(|pair| pair[0] == b'\n' && !is_blank(&pair[1]));
        let (field, rest) = header.split_at(end.map_or(header.len(), |end| end + 1));
        fields.extend(field.iter().position(|byte| *byte == b':').map(|colon| Field {
            name: &field[..colon],
            value: &field[colon + 1..],
        }));
        header = rest;
    }
    fields
}

/// Whether the byte is a space or a tab.
pub fn is_blank(byte: &u8) -> bool {
    matches!(byte, b' ' | b'\t')
}

/// Hashes a body line by line. White space and line endings are deferred until text follows them.
pub struct Body {
    form: Form,
    hash: Context,
    buffer: Vec<u8>,
    pending_line_ends: u64,
    has_pending_blank: bool,
    has_text: bool,
}

impl Body {
    /// Starts the SHA-256 hash of a body in this canonical form.
    pub fn new(form: Form) -> Self {
        Self {
            form,
            hash: Context::new(&SHA256),
            buffer: Vec::new(),
            pending_line_ends: 0,
            has_pending_blank: false,
            has_text: false,
        }
    }

    /// Hashes the next bytes. CR and LF must occur only as a pair.
    pub fn push(&mut self, bytes: &[u8]) {
        for piece in bytes.split_inclusive(|byte| matches!(byte, b'\r' | b'\n')) {
            match piece {
                [text @ .., b'\n'] => {
                    self.push_text(text);
                    self.end_line();
                }
                [text @ .., b'\r'] | text => self.push_text(text),
            }
        }
    }

    /// Hashes more text of the current line.
    fn push_text(&mut self, text: &[u8]) {
        let is_relaxed = self.form == Form::Relaxed;
        for (index, word) in text.split(|byte| is_relaxed && is_blank(byte)).enumerate() {
            self.has_pending_blank |= index > 0;
            if word.is_empty() {
                continue;
            }
            for _ in 0..take(&mut self.pending_line_ends) {
                self.write(CRLF);
            }
            if take(&mut self.has_pending_blank) {
                self.write(b" ");
            }
            self.write(word);
            self.has_text = true;
        }
    }

    fn end_line(&mut self) {
        self.pending_line_ends += 1;
        self.has_pending_blank = false;
    }

    /// Returns the SHA-256 hash of the body.
    pub fn finish(mut self) -> Vec<u8> {
        if self.has_text || self.form == Form::Simple {
            self.write(CRLF);
        }
        self.hash.update(&self.buffer);
        self.hash.finish().as_ref().to_vec()
    }

    fn write(&mut self, bytes: &[u8]) {
        if self.buffer.len() + bytes.len() <= HASH_BUFFER_BYTES {
            return self.buffer.extend_from_slice(bytes);
        }
        self.hash.update(&self.buffer);
        self.hash.update(bytes);
        self.buffer.clear();
    }
}
