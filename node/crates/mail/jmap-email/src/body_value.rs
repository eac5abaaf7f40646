//! Streams a text part into an EmailBodyValue (RFC 8621 4.1.4), truncated as RFC 8621 4.2 demands.

use mail_message::{BodyText, MimeFields};
use serde_json::{Map, Value};

use crate::body_part::has_type;
use crate::limits::DECODED_PIECE_BYTES;

const KNOWN_ENCODINGS: [&str; 5] = ["7bit", "8bit", "binary", "base64", "quoted-printable"];

/// A decoded text part.
pub(crate) struct BodyValue {
    pub(crate) text: String,
    is_encoding_problem: bool,
    is_truncated: bool,
    is_html: bool,
}

impl BodyValue {
    pub(crate) fn into_json(self, marks_html: bool) -> Value {
        let mut object = Map::from_iter([
            ("value".to_owned(), self.text.into()),
            ("isEncodingProblem".to_owned(), self.is_encoding_problem.into()),
            ("isTruncated".to_owned(), self.is_truncated.into()),
        ]);
        object.extend(marks_html.then(|| ("isHtml".to_owned(), self.is_html.into())));
        object.into()
    }
}

/// Decodes the raw body of a text part.
pub(crate) struct ValueReader {
    body: BodyText,
    text: String,
    bytes_max: usize,
    /// Raw bytes until the length is next compared with `bytes_max`. Decoding stops only at fixed offsets, so that
    /// `isEncodingProblem` does not depend on the size of the chunks.
    piece_bytes_left: usize,
    is_full: bool,
    is_html: bool,
    has_unknown_encoding: bool,
}

impl ValueReader {
    pub(crate) fn new(mime: &MimeFields, bytes_max: usize, decodes_enriched: bool) -> Self {
        let is_known = |name: &[u8]| {
            KNOWN_ENCODINGS
                .iter()
                .any(|known| name.eq_ignore_ascii_case(known.as_bytes()))
        };
        let body = if decodes_enriched && mime.is_enriched_text() {
            BodyText::displayed(mime)
        } else {
            BodyText::with_markup(mime)
        };
        Self {
            body,
            text: String::new(),
            bytes_max,
            piece_bytes_left: DECODED_PIECE_BYTES,
            is_full: false,
            is_html: has_type(mime, "text", "html"),
            has_unknown_encoding: !mime.encoding.as_deref().is_none_or(is_known),
        }
    }

    /// Consumes the next bytes. Returns whether it needs more.
    pub(crate) fn push(&mut self, mut bytes: &[u8]) -> bool {
        let mut decoded = String::new();
        while !self.is_full && !bytes.is_empty() {
            let (piece, rest) = bytes.split_at(bytes.len().min(self.piece_bytes_left));
            bytes = rest;
            decoded.clear();
            self.body.push(piece, &mut decoded);
            append_with_lf(&mut self.text, &decoded);
            self.piece_bytes_left -= piece.len();
            if self.piece_bytes_left == 0 {
                self.piece_bytes_left = DECODED_PIECE_BYTES;
                self.is_full = self.text.len() > self.bytes_max;
            }
        }
        !self.is_full
    }

    pub(crate) fn finish(mut self) -> BodyValue {
        // Decoding may have stopped within a character, which is no fault of the message.
        let has_charset_problem = if self.is_full {
            self.body.has_charset_problem()
        } else {
            let mut decoded = String::new();
            let has_problem = self.body.finish_checked(&mut decoded);
            append_with_lf(&mut self.text, &decoded);
            has_problem
        };
        let is_truncated = self.text.len() > self.bytes_max;
        if is_truncated {
            let end = self.text.floor_char_boundary(self.bytes_max);
            let tag_start = self.is_html.then(|| start_of_tag_around(self.text.as_bytes(), end));
            self.text.truncate(tag_start.flatten().unwrap_or(end));
        }
        BodyValue {
            text: self.text,
            is_encoding_problem: has_charset_problem || self.has_unknown_encoding,
            is_truncated,
            is_html: self.is_html,
        }
    }
}

/// Appends `piece` with each CRLF as LF. The CR may be the end of the previous piece.
fn append_with_lf(text: &mut String, piece: &str) {
    for line in piece.split_inclusive('\n') {
        let content = line.strip_suffix('\n');
        text.push_str(content.unwrap_or(line));
        if content.is_some() {
            if text.ends_with('\r') {
                text.pop();
            }
            text.push('\n');
        }
    }
}

/// The offset of the `<` of the tag that a cut at `end` would split.
fn start_of_tag_around(html: &[u8], end: usize) -> Option<usize> {
    let begins_tag = |next: &u8| next.is_ascii_alphabetic() || b"/!?".contains(next);
    let (mut start, mut quote, mut previous) = (None, None, 0);
    for (offset, byte) in html.iter().copied().enumerate().take(end) {
        match byte {
            _ if quote.is_some() => quote = quote.filter(|quote| *quote != byte),
            b'<' if start.is_none() && html.get(offset + 1).is_some_and(begins_tag) => start = Some(offset),
            b'>' => start = None,
            b'"' | b'\'' if start.is_some() && previous == b'=' => quote = Some(byte),
            _ => {}
        }
        if !byte.is_ascii_whitespace() {
            previous = byte;
        }
    }
    start
}
