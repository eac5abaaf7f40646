//! Decodes charsets to UTF-8, in one call or streaming.
//!
//! Text with a missing or unknown label is decoded as UTF-8 if valid, otherwise as windows-1252, so decoding never fails. The
//! result does not depend on how the input is chunked, as long as lines stay within `CHARSET_LINE_BYTES_MAX`.

use encoding_rs::{Decoder, Encoding, REPLACEMENT, UTF_8, WINDOWS_1252};
use mail_parser::decoders::charsets::{DecoderFnc, charset_decoder};

use crate::limits::CHARSET_LINE_BYTES_MAX;

/// Decodes `bytes`, labelled `charset` (which may be empty).
#[must_use]
pub fn decode_charset(charset: &[u8], bytes: &[u8]) -> String {
    match Coding::of(charset) {
        Coding::Incremental(encoding) => encoding.decode_without_bom_handling(bytes).0.into_owned(),
        Coding::LineByLine(decode) => decode(bytes),
        Coding::Guess | Coding::Unknown => decode_utf8_or_windows_1252(bytes),
    }
}

/// Whether text with this label is decoded without a guess. ASCII and the empty label count as known.
pub(crate) fn is_known_charset(label: &[u8]) -> bool {
    !matches!(Coding::of(label), Coding::Unknown)
}

/// The encoding that a label names. `None` for ASCII, and for a label that `encoding_rs` does not know.
pub(crate) fn named_encoding(label: &[u8]) -> Option<&'static Encoding> {
    match Coding::of(label) {
        Coding::Incremental(encoding) => Some(encoding),
        Coding::LineByLine(_) | Coding::Guess | Coding::Unknown => None,
    }
}

fn decode_utf8_or_windows_1252(bytes: &[u8]) -> String {
    match std::str::from_utf8(bytes) {
        Ok(text) => text.to_owned(),
        Err(_) => WINDOWS_1252.decode_without_bom_handling(bytes).0.into_owned(),
    }
}

enum Coding {
    /// Decoded incrementally.
    Incremental(&'static Encoding),
    /// Decoded one whole line at a time.
    LineByLine(DecoderFnc),
    /// UTF-8 if valid, otherwise windows-1252.
    Guess,
    /// Like `Guess`, for a label that has no decoder.
    Unknown,
}

impl Coding {
    fn of(label: &[u8]) -> Self {
        let label = label.trim_ascii();
        // RFC 2231 5 allows a language after the charset of an encoded word.
        let label = label.split(|byte| *byte == b'*').next().unwrap_or_default();
        // ASCII labels are unreliable: many senders put them on UTF-8 text.
        if label.is_empty() || label.eq_ignore_ascii_case(b"us-ascii") || label.eq_ignore_ascii_case(b"ascii") {
            return Self::Guess;
        }
        if label.eq_ignore_ascii_case(b"utf8") || label.eq_ignore_ascii_case(b"utf-8") {
            return Self::Incremental(UTF_8);
        }
        // Microsoft's reports use this label.
        let label = if label.eq_ignore_ascii_case(b"unicode-1-1-utf-7") {
            b"utf-7"
        } else {
            label
        };
        match Encoding::for_label(label) {
            // This decoder would discard every byte, although much of such text is ASCII.
            Some(encoding) if encoding == REPLACEMENT => Self::Unknown,
            Some(encoding) => Self::Incremental(encoding),
            None => charset_decoder(label).map_or(Self::Unknown, Self::LineByLine),
        }
    }
}

/// A streaming charset decoder. Buffers at most one line, and only for charsets that need it.
pub struct CharsetReader {
    coding: StreamDecoder,
    line: Vec<u8>,
    is_guessing: bool,
    has_problem: bool,
}

enum StreamDecoder {
    Known(Box<Decoder>),
    Lines(DecoderFnc),
}

impl CharsetReader {
    /// A reader of text labelled `charset`, which may be empty.
    #[must_use]
    pub fn new(charset: &[u8]) -> Self {
        let coding = Coding::of(charset);
        let has_problem = matches!(coding, Coding::Unknown);
        let is_guessing = has_problem || matches!(coding, Coding::Guess);
        let coding = match coding {
            Coding::Incremental(encoding) => StreamDecoder::Known(Box::new(encoding.new_decoder())),
            Coding::LineByLine(decode) => StreamDecoder::Lines(decode),
            Coding::Guess | Coding::Unknown => StreamDecoder::Lines(decode_utf8_or_windows_1252),
        };
        Self {
            coding,
            line: Vec::new(),
            is_guessing,
            has_problem,
        }
    }

    /// Whether the charset is unknown, or the text decoded so far was malformed in it.
    pub(crate) fn has_problem(&self) -> bool {
        self.has_problem
    }

    /// Decodes `bytes` and appends the completed text to `out`.
    pub fn push(&mut self, bytes: &[u8], out: &mut String) {
        match &mut self.coding {
            StreamDecoder::Known(decoder) => self.has_problem |= decode_piece(decoder, bytes, false, out),
            StreamDecoder::Lines(decode) => {
                for piece in bytes.split_inclusive(|byte| *byte == b'\n') {
                    let mut rest = piece;
                    while !rest.is_empty() {
                        let available = CHARSET_LINE_BYTES_MAX.saturating_sub(self.line.len()).max(1);
                        let (head, tail) = rest.split_at(available.min(rest.len()));
                        self.line.extend_from_slice(head);
                        rest = tail;
                        if self.line.len() >= CHARSET_LINE_BYTES_MAX || self.line.last() == Some(&b'\n') {
                            let complete_len = complete_prefix_len(&self.line);
                            self.has_problem |= decode_line(*decode, self.is_guessing, &self.line[..complete_len], out);
                            self.line.drain(..complete_len);
                        }
                    }
                }
            }
        }
    }

    /// Flushes the remaining text.
    pub fn finish(self, out: &mut String) {
        self.finish_checked(out);
    }

    /// Flushes the remaining text. Returns [`Self::has_problem`] for the whole text.
    pub(crate) fn finish_checked(mut self, out: &mut String) -> bool {
        let is_malformed = match &mut self.coding {
            StreamDecoder::Known(decoder) => decode_piece(decoder, b"", true, out),
            StreamDecoder::Lines(decode) => decode_line(*decode, self.is_guessing, &self.line, out),
        };
        self.has_problem || is_malformed
    }
}

/// Appends the text of `line` to `out`. Returns whether it was malformed.
fn decode_line(decode: DecoderFnc, is_guessing: bool, line: &[u8], out: &mut String) -> bool {
    let text = decode(line);
    out.push_str(&text);
    if is_guessing {
        text.as_bytes() != line
    } else {
        text.contains(char::REPLACEMENT_CHARACTER)
    }
}

/// The length of `line` without a trailing incomplete UTF-8 character. HTML often comes as one long line.
fn complete_prefix_len(line: &[u8]) -> usize {
    if line.ends_with(b"\n") {
        return line.len();
    }
    match std::str::from_utf8(line) {
        Err(error) if error.error_len().is_none() => error.valid_up_to(),
        _ => line.len(),
    }
}

/// Appends the text of `bytes` to `out`. Returns whether they were malformed.
fn decode_piece(decoder: &mut Decoder, bytes: &[u8], is_last: bool, out: &mut String) -> bool {
    let capacity = decoder.max_utf8_buffer_length(bytes.len()).unwrap_or(bytes.len());
    out.reserve(capacity);
    // With that capacity the decoder consumes all of the input.
    let (_, _, is_malformed) = decoder.decode_to_string(bytes, out, is_last);
    is_malformed
}

#[cfg(test)]
mod tests {
    use super::*;

    fn streamed(charset: &[u8], bytes: &[u8], chunk_size: usize) -> String {
        let mut reader = CharsetReader::new(charset);
        let mut out = String::new();
        bytes.chunks(chunk_size).for_each(|chunk| reader.push(chunk, &mut out));
        reader.finish(&mut out);
        out
    }

    #[test]
    fn streaming_and_one_shot_decoding_agree() {
        let cases: [(&str, &[u8], &str); 11] = [
            ("utf-8", "gr\u{fc}n".as_bytes(), "gr\u{fc}n"),
            ("", "gr\u{fc}n".as_bytes(), "gr\u{fc}n"),
            ("us-ascii", b"gr\xfcn", "gr\u{fc}n"),
            ("no-such-charset", b"gr\xfcn", "gr\u{fc}n"),
            ("ISO-8859-1*de", b"gr\xfcn", "gr\u{fc}n"),
            ("koi8-r", b"\xcd\xc9\xd2", "\u{43c}\u{438}\u{440}"),
            ("iso-2022-jp", b"\x1b$B%O%m\x1b(B!", "\u{30cf}\u{30ed}!"),
            (
                "utf-7",
                b"+ZYeB9FH6ckh5Pg-, 1980.",
                "\u{6587}\u{81f4}\u{51fa}\u{7248}\u{793e}, 1980.",
            ),
            ("unicode-1-1-utf-7", b"+ZYc-", "\u{6587}"),
            ("iso-2022-kr", b"Invoice 42", "Invoice 42"),
            ("ibm850", b"\x9b", "\u{f8}"),
        ];
        for (charset, bytes, text) in cases {
            assert_eq!(decode_charset(charset.as_bytes(), bytes), text, "{charset}");
            for chunk_size in 1..4 {
                assert_eq!(
                    streamed(charset.as_bytes(), bytes, chunk_size),
                    text,
                    "{charset} in pieces of {chunk_size}"
                );
            }
        }
    }

    #[test]
    fn unterminated_line_is_not_buffered_without_limit() {
        let mut reader = CharsetReader::new(b"us-ascii");
        let mut out = String::new();
        for _ in 0..1_000 {
            out.clear();
            reader.push(&[b'x'; 1_000], &mut out);
            assert!(reader.line.capacity() <= 2 * CHARSET_LINE_BYTES_MAX);
        }
    }
}
