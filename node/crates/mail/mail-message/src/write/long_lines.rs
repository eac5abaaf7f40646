//! Makes lines short enough for SMTP (RFC 5322 2.1.1), and encodes the bytes above 127 in them.
//!
//! Invariant: a reader decodes the same text as before. A line that cannot be broken without a change stays long, except in
//! [`append_broken`].

use super::raw_header::{RawField, fields, lines};
use crate::limits::{ENCODED_LINE_BYTES_MAX, OUTPUT_LINE_BYTES_MAX};

/// Fields in which whitespace between items is insignificant.
const LIST_FIELDS: [&str; 5] = ["To", "Cc", "Reply-To", "References", "In-Reply-To"];

/// How the lines of a body are re-encoded.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Recoding {
    Keep,
    /// Long lines of base64 are broken.
    BreakBase64,
    /// Long lines of quoted-printable get soft line breaks.
    BreakQuoted,
    /// Long lines of quoted-printable get soft line breaks, and raw bytes above 127 are escaped.
    EscapeQuoted,
    /// All lines become quoted-printable.
    Quote,
}

/// A line without its end, or a piece of a long line.
#[derive(Clone, Copy)]
pub(super) struct Piece<'a> {
    pub(super) text: &'a [u8],
    pub(super) is_long: bool,
    pub(super) ends_line: bool,
}

impl Piece<'_> {
    pub(super) fn append_to(self, out: &mut Vec<u8>) {
        out.extend_from_slice(self.text);
        if self.ends_line {
            out.extend_from_slice(b"\r\n");
        }
    }
}

/// Writes the body of one part.
pub(super) struct Recoder {
    recoding: Recoding,
    column: usize,
    /// Digits of an escape that are still to come.
    digits_remaining: u8,
    /// Whether no soft line break falls within a character of UTF-8.
    keeps_characters: bool,
}

impl Recoder {
    pub(super) fn new(recoding: Recoding) -> Self {
        Self {
            recoding,
            column: 0,
            digits_remaining: 0,
            keeps_characters: false,
        }
    }

    /// For a text that we write in UTF-8. A program that decodes it line by line gets whole characters.
    pub(super) fn for_utf8(recoding: Recoding) -> Self {
        Self {
            keeps_characters: true,
            ..Self::new(recoding)
        }
    }

    pub(super) fn push(&mut self, piece: Piece<'_>, out: &mut Vec<u8>) {
        let bytes = piece.text.iter().copied();
        match self.recoding {
            Recoding::BreakBase64 if piece.is_long => bytes.for_each(|byte| self.put_base64(byte, out)),
            Recoding::BreakQuoted if piece.is_long => bytes.for_each(|byte| self.put_quoted(byte, out)),
            Recoding::EscapeQuoted if piece.is_long || !piece.text.is_ascii() => self.escape_quoted(piece.text, out),
            Recoding::Quote => self.quote(piece.text, out),
            _ => out.extend_from_slice(piece.text),
        }
        if piece.ends_line {
            out.extend_from_slice(b"\r\n");
            (self.column, self.digits_remaining) = (0, 0);
        }
    }

    fn quote(&mut self, text: &[u8], out: &mut Vec<u8>) {
        for (index, &byte) in text.iter().enumerate() {
            // The first byte of a character tells its length.
            let escaped_bytes = "=XX".len() * byte.leading_ones().min(4) as usize;
            if self.keeps_characters && byte >= 0xc0 && self.column + escaped_bytes >= ENCODED_LINE_BYTES_MAX {
                self.soft_break(out);
            }
            // Decoders drop a space at the end of a line.
            let is_inner_blank = byte == b' ' && index + 1 < text.len();
            if is_inner_blank || byte.is_ascii_graphic() && byte != b'=' {
                self.put_quoted(byte, out);
            } else {
                escape(byte).into_iter().for_each(|byte| self.put_quoted(byte, out));
            }
        }
    }

    fn escape_quoted(&mut self, text: &[u8], out: &mut Vec<u8>) {
        for &byte in text {
            if byte.is_ascii() {
                self.put_quoted(byte, out)
            } else {
                escape(byte).into_iter().for_each(|byte| self.put_quoted(byte, out))
            }
        }
    }

    fn put_base64(&mut self, byte: u8, out: &mut Vec<u8>) {
        if self.column == ENCODED_LINE_BYTES_MAX {
            out.extend_from_slice(b"\r\n");
            self.column = 0;
        }
        self.put(&[byte], out);
    }

    fn put_quoted(&mut self, byte: u8, out: &mut Vec<u8>) {
        if self.digits_remaining > 0 {
            self.digits_remaining -= 1;
            return self.put(&[byte], out);
        }
        if self.column + "=XX=".len() > ENCODED_LINE_BYTES_MAX {
            self.soft_break(out);
        }
        self.digits_remaining = if byte == b'=' { 2 } else { 0 };
        match (self.column, byte) {
            // The new line must not look like a delimiter.
            (0, b'-') => self.put(&escape(byte), out),
            _ => self.put(&[byte], out),
        }
    }

    fn soft_break(&mut self, out: &mut Vec<u8>) {
        out.extend_from_slice(b"=\r\n");
        self.column = 0;
    }

    fn put(&mut self, bytes: &[u8], out: &mut Vec<u8>) {
        out.extend_from_slice(bytes);
        self.column += bytes.len();
    }
}

fn escape(byte: u8) -> [u8; 3] {
    let digit = |value: u8| b"0123456789ABCDEF"[usize::from(value)];
    [b'=', digit(byte >> 4), digit(byte & 15)]
}

/// Whether a line with its CR LF is too long.
fn is_long(line: &[u8]) -> bool {
    line.len() > OUTPUT_LINE_BYTES_MAX + 2
}

/// Writes a header, and folds the lines that are too long.
pub(super) fn append_folded(header: &[u8], out: &mut Vec<u8>) {
    for field in fields(header) {
        let start = out.len();
        let is_list = LIST_FIELDS.iter().any(|name| field.has_name(name));
        for line in lines(field.0) {
            if is_long(line) {
                fold(line, is_list, out)
            } else {
                out.extend_from_slice(line)
            }
        }
        if lines(&out[start..]).any(is_long)
            && let Some(subject) = encoded_subject(field)
        {
            out.truncate(start);
            out.extend_from_slice(&subject);
        }
    }
}

/// Writes a header, and breaks overlong lines wherever they reach the limit. Each break adds a space to the value.
pub(super) fn append_broken(header: &[u8], out: &mut Vec<u8>) {
    for mut line in lines(header) {
        let mut indent = 0;
        while line.len() + indent > OUTPUT_LINE_BYTES_MAX + 2 {
            let available = OUTPUT_LINE_BYTES_MAX - indent;
            // Do not split a UTF-8 character.
            let break_offset = (available - 3..=available)
                .rfind(|at| line[*at] & 0xc0 != 0x80)
                .unwrap_or(available);
            out.extend_from_slice(&line[..break_offset]);
            out.extend_from_slice(b"\r\n ");
            (line, indent) = (&line[break_offset..], 1);
        }
        out.extend_from_slice(line);
    }
}

/// Folds before whitespace, and in a list also between its items.
fn fold(line: &[u8], is_list: bool, out: &mut Vec<u8>) {
    let is_blank = |byte: u8| matches!(byte, b' ' | b'\t');
    let mut is_quoted = false;
    let words = line.trim_ascii_end().chunk_by(|&before, &next| {
        is_quoted ^= before == b'"';
        let ends_item = is_list && !is_quoted && matches!((before, next), (b',', _) | (b'>', b'<'));
        !(ends_item || is_blank(next) && !is_blank(before))
    });
    let mut column = 0;
    for word in words {
        // A word that is too long for any line is not moved to a new line.
        if column > 0 && column + word.len() > OUTPUT_LINE_BYTES_MAX && word.len() < OUTPUT_LINE_BYTES_MAX {
            let blank: &[u8] = if is_blank(word[0]) { b"" } else { b" " };
            out.extend_from_slice(b"\r\n");
            out.extend_from_slice(blank);
            column = blank.len();
        }
        out.extend_from_slice(word);
        column += word.len();
    }
    // A whitespace-only line must not become the empty line that ends the header.
    out.extend_from_slice(if column == 0 { b" \r\n" } else { b"\r\n" });
}

/// Rewrites a Subject field as encoded words (RFC 2047), because folding between them adds no space to the text.
fn encoded_subject(field: RawField<'_>) -> Option<Vec<u8>> {
    let value = field.value();
    if !field.has_name("Subject") || str::from_utf8(&value).is_err() {
        return None;
    }
    let text = crate::decode_text(&value);
    if text.is_empty() || text.contains(char::REPLACEMENT_CHARACTER) {
        return None;
    }
    let word_bytes_max = (ENCODED_LINE_BYTES_MAX - "Subject: =?utf-8?q??=".len()) / "=XX".len();
    let (mut out, mut rest) = (b"Subject:".to_vec(), &text[..]);
    while !rest.is_empty() {
        let (word, remainder) = rest.split_at(rest.floor_char_boundary(word_bytes_max));
        out.extend_from_slice(b" =?utf-8?q?");
        out.extend(word.bytes().flat_map(escape));
        out.extend_from_slice(b"?=\r\n");
        rest = remainder;
    }
    Some(out)
}
