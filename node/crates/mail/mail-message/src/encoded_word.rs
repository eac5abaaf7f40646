//! Unfolding (RFC 5322 2.2.3) and lenient decoding of encoded words (RFC 2047). Words may appear anywhere, even inside quotes.
//! Adjacent words with the same charset and encoding are joined before decoding, because many senders split a character across
//! words. [`decode_text_strictly`] decodes only the words that RFC 2047 allows.

use crate::charset::{decode_charset, is_known_charset};
use crate::limits::ENCODED_WORD_BYTES_MAX;
use crate::transfer::{TransferEncoding, TransferReader};

/// `value` without the line ends of its folding.
#[must_use]
pub fn unfold(value: &[u8]) -> Vec<u8> {
    let mut out = Vec::with_capacity(value.len());
    for line in value.split_inclusive(|byte| *byte == b'\n') {
        let line = line
            .strip_suffix(b"\n")
            .map_or(line, |line| line.strip_suffix(b"\r").unwrap_or(line));
        out.extend_from_slice(line);
    }
    out
}

/// A header value as text: unfolded, trimmed, encoded words decoded; bytes outside them are UTF-8 or windows-1252.
#[must_use]
pub fn decode_text(value: &[u8]) -> String {
    let value = unfold(value);
    let mut rest = value.trim_ascii();
    let mut out = String::with_capacity(rest.len());
    let mut pending: Option<PendingWord<'_>> = None;
    while !rest.is_empty() {
        let Some((before, word, after)) = next_word(rest) else {
            break;
        };
        if !before.trim_ascii().is_empty() || pending.is_none() {
            flush(&mut pending, &mut out);
            out.push_str(&decode_charset(b"", before));
        }
        match &mut pending {
            Some(open) if open.charset.eq_ignore_ascii_case(word.charset) => word.decode_into(&mut open.bytes),
            _ => {
                flush(&mut pending, &mut out);
                let mut bytes = Vec::new();
                word.decode_into(&mut bytes);
                pending = Some(PendingWord {
                    charset: word.charset,
                    bytes,
                });
            }
        }
        rest = after;
    }
    flush(&mut pending, &mut out);
    out.push_str(&decode_charset(b"", rest));
    out
}

/// Decodes an unfolded value as RFC 8621 4.1.2.2 demands. An encoded word counts only if whitespace delimits it and its charset
/// is known. Encoded control characters other than tab are dropped. Nothing is trimmed.
#[must_use]
pub fn decode_text_strictly(value: &[u8]) -> String {
    let is_blank = |byte: &u8| matches!(byte, b' ' | b'\t');
    let flush_printable = |pending: &mut Option<PendingWord<'_>>, out: &mut String| {
        let mut text = String::new();
        flush(pending, &mut text);
        out.extend(text.chars().filter(|letter| *letter == '\t' || !letter.is_control()));
    };
    let mut out = String::with_capacity(value.len());
    let mut pending: Option<PendingWord<'_>> = None;
    // The bytes from `plain_start` to `position` follow the last encoded word.
    let (mut plain_start, mut position) = (0, 0);
    for token in value.split(is_blank) {
        if let Some(word) = whole_word(token) {
            let before = value.get(plain_start..position).unwrap_or_default();
            if pending.is_none() || !before.iter().all(is_blank) {
                flush_printable(&mut pending, &mut out);
                out.push_str(&decode_charset(b"", before));
            }
            // Each word of ISO-2022-JP ends with an escape sequence, and two of those in a row are an error.
            let is_continued = |open: &PendingWord<'_>| {
                open.charset.eq_ignore_ascii_case(word.charset) && !open.bytes.ends_with(b"\x1b(B")
            };
            if !pending.as_ref().is_some_and(is_continued) {
                flush_printable(&mut pending, &mut out);
            }
            let open = pending.get_or_insert(PendingWord {
                charset: word.charset,
                bytes: Vec::new(),
            });
            word.decode_into(&mut open.bytes);
            plain_start = position + token.len();
        }
        position += token.len() + 1;
    }
    flush_printable(&mut pending, &mut out);
    out.push_str(&decode_charset(b"", value.get(plain_start..).unwrap_or_default()));
    out
}

/// Parses `token` if it is exactly one encoded word in a known charset.
fn whole_word(token: &[u8]) -> Option<EncodedWord<'_>> {
    let inside = token.strip_prefix(b"=?")?;
    let (word, len) = word_at(inside)?;
    (len == inside.len() && !word.text.contains(&b'?') && is_known_charset(word.charset)).then_some(word)
}

struct PendingWord<'a> {
    charset: &'a [u8],
    bytes: Vec<u8>,
}

fn flush(pending: &mut Option<PendingWord<'_>>, out: &mut String) {
    if let Some(PendingWord { charset, bytes }) = pending.take() {
        out.push_str(&decode_charset(charset, &bytes));
    }
}

struct EncodedWord<'a> {
    charset: &'a [u8],
    is_base64: bool,
    text: &'a [u8],
}

impl EncodedWord<'_> {
    fn decode_into(&self, out: &mut Vec<u8>) {
        if self.is_base64 {
            let mut reader = TransferReader::new(TransferEncoding::Base64);
            reader.push(self.text, out);
            reader.finish(out);
            return;
        }
        let spaced: Vec<u8> = self
            .text
            .iter()
            .map(|byte| if *byte == b'_' { b' ' } else { *byte })
            .collect();
        let mut reader = TransferReader::new(TransferEncoding::QuotedWord);
        reader.push(&spaced, out);
        reader.finish(out);
    }
}

/// Splits `bytes` at the first encoded word into the preceding bytes, the word, and the following bytes.
fn next_word(bytes: &[u8]) -> Option<(&[u8], EncodedWord<'_>, &[u8])> {
    let mut search_start = 0;
    loop {
        let start = search_start + find(bytes.get(search_start..)?, b"=?")?;
        if let Some((word, len)) = word_at(bytes.get(start + 2..)?) {
            return Some((bytes.get(..start)?, word, bytes.get(start + 2 + len..)?));
        }
        search_start = start + 1;
    }
}

/// Like [`next_word`], with the word as written. Without a word, the last two slices are empty.
pub(crate) fn split_at_word(bytes: &[u8]) -> (&[u8], &[u8], &[u8]) {
    let (before, after) = next_word(bytes).map_or((bytes, &[][..]), |(before, _, after)| (before, after));
    (before, &bytes[before.len()..bytes.len() - after.len()], after)
}

/// Parses a word after its opening `=?`. Also returns its length through the closing `?=`.
fn word_at(bytes: &[u8]) -> Option<(EncodedWord<'_>, usize)> {
    let charset_end = memchr::memchr(b'?', bytes)?;
    let (charset, rest) = bytes.split_at_checked(charset_end)?;
    let coding = *rest.get(1)?;
    let is_base64 = match coding {
        b'b' | b'B' => true,
        b'q' | b'Q' => false,
        _ => return None,
    };
    let text = rest.get(2..)?.strip_prefix(b"?")?;
    let is_charset_char =
        |byte: &u8| byte.is_ascii_graphic() && !matches!(byte, b'(' | b')' | b'<' | b'>' | b'@' | b',' | b'"');
    if charset.is_empty() || !charset.iter().all(is_charset_char) {
        return None;
    }
    // The text may begin with `=`, as in `=?x?q?=41?=`, so search for `?=` only from the start of the text.
    let text_end = find(text.get(..ENCODED_WORD_BYTES_MAX).unwrap_or(text), b"?=")?;
    let text = text.get(..text_end)?;
    Some((
        EncodedWord {
            charset,
            is_base64,
            text,
        },
        charset_end + 3 + text_end + 2,
    ))
}

fn find(haystack: &[u8], needle: &[u8]) -> Option<usize> {
    memchr::memmem::find(haystack, needle)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn decodes_rfc_2047_and_nonstandard_encoded_words() {
        let cases: [(&[u8], &str); 16] = [
            (b"plain", "plain"),
            (b"(=?ISO-8859-1?Q?a?=)", "(a)"),
            (b"(=?ISO-8859-1?Q?a?= b)", "(a b)"),
            (b"(=?ISO-8859-1?Q?a?= =?ISO-8859-1?Q?b?=)", "(ab)"),
            (b"(=?ISO-8859-1?Q?a?=\r\n    =?ISO-8859-1?Q?b?=)", "(ab)"),
            (b"(=?ISO-8859-1?Q?a_b?=)", "(a b)"),
            (b"(=?ISO-8859-1?Q?a?= =?ISO-8859-2?Q?_b?=)", "(a b)"),
            (b"=?utf-8?B?w6Q=?=", "\u{e4}"),
            (b"=?utf-8?B?ww==?= =?utf-8?Q?=A4?=", "\u{e4}"),
            (b"=?utf-8?q?=C3=A4?= end", "\u{e4} end"),
            (
                b"=?utf-8?x?=C3?= =?broken =?utf-8?q?open",
                "=?utf-8?x?=C3?= =?broken =?utf-8?q?open",
            ),
            (b"caf\xe9", "caf\u{e9}"),
            ("caf\u{e9}".as_bytes(), "caf\u{e9}"),
            (b"  a\r\n b \t", "a b"),
            (b"\"=?us-ascii*en?q?x=3D?=\" <a@b>", "\"x=\" <a@b>"),
            (b"=?utf-8?q?a b?=", "a b"),
        ];
        for (value, text) in cases {
            assert_eq!(decode_text(value), text, "{}", value.escape_ascii());
        }
    }

    #[test]
    fn many_unclosed_encoded_words_decode_in_one_pass() {
        let value = b"=?a".repeat(20_000);
        assert_eq!(decode_text(&value).len(), value.len());
    }

    #[test]
    fn only_line_ends_are_unfolded() {
        assert_eq!(unfold(b"a\r\n b\n\tc\rd\r\n"), b"a b\tc\rd");
    }
}
