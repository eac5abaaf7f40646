//! The mail that is searched: messages that all differ, each computed from its number.
//!
//! A body is an excerpt of the text and a signature. A reply first quotes its parent. Eight messages in ten are plain text, one is
//! quoted-printable, and one is HTML.

use std::collections::HashSet;

use rand::RngExt;

use super::draw::{self, Aspect};
use super::header::{self, Person};
use super::text::Text;
use crate::limits::{LETTER_BYTES, LONG_LETTER_DIVISOR, LONG_LETTER_FACTOR};
use crate::message::MessageSource;

/// Longest line of quoted-printable text without the `=` of a soft line break (RFC 2045 section 6.7).
const ENCODED_LINE_BYTES: usize = 75;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Format {
    Plain,
    QuotedPrintable,
    /// Also quoted-printable.
    Html,
}

impl Format {
    pub(super) fn of(message: u64) -> Self {
        match draw::rng(Aspect::Format, message).random_range(0..10_u32) {
            0 => Self::Html,
            1 => Self::QuotedPrintable,
            _ => Self::Plain,
        }
    }
}

/// Generates the messages.
pub(super) struct Letters(pub(super) Text);

/// The size of some messages together.
pub(super) struct Totals {
    pub(super) bytes: u64,
    /// Distinct runs of letters and digits in headers and bodies, ignoring case.
    pub(super) words: usize,
}

/// A message before it is encoded.
struct Letter {
    fields: String,
    body: String,
    format: Format,
}

impl Letters {
    /// Generates the first `messages` and measures them. It keeps only a hash of each word.
    pub(super) fn totals(&self, messages: usize) -> Totals {
        let (mut bytes, mut hashes, mut encoded) = (0, HashSet::new(), Vec::new());
        for message in 0..messages as u64 {
            let letter = self.letter(message);
            letter.encode(&mut encoded);
            bytes += encoded.len() as u64;
            for part in [&letter.fields, &letter.body] {
                let words = part.split(|symbol: char| !symbol.is_alphanumeric());
                hashes.extend(words.filter(|word| !word.is_empty()).map(hash_of_word));
            }
        }
        Totals {
            bytes,
            words: hashes.len(),
        }
    }

    fn letter(&self, message: u64) -> Letter {
        let mut rng = draw::rng(Aspect::Size, message);
        let mut size = draw::skewed(&mut rng, LETTER_BYTES);
        if rng.random_ratio(1, LONG_LETTER_DIVISOR) {
            size *= LONG_LETTER_FACTOR;
        }
        let format = Format::of(message);
        let (subtype, encoding) = match format {
            Format::Plain => ("plain", "8bit"),
            Format::QuotedPrintable => ("plain", "quoted-printable"),
            Format::Html => ("html", "quoted-printable"),
        };
        let fields = format!(
            "{}MIME-Version: 1.0\r\nContent-Type: text/{subtype}; charset=utf-8\r\nContent-Transfer-Encoding: {encoding}\r\n",
            header::fields(&self.0, message)
        );
        let signature = format!(
            "\r\n-- \r\n{}\r\nPhone +1 555 {:04}, our reference {}\r\n",
            Person::sender_of(message).name,
            rng.random_range(0..10_000_u32),
            rng.random_range(0..10_000_000_u32)
        );
        let room = size.saturating_sub(fields.len() + signature.len());
        let mut body = header::parent(message).map_or_else(String::new, |parent| self.quote(parent, room / 4));
        let own_bytes = room.saturating_sub(body.len());
        body.push_str(self.0.excerpt(draw::rng(Aspect::Body, message), own_bytes));
        body.push_str(&signature);
        Letter { fields, body, format }
    }

    /// Quotes about `bytes` from where the text of `message` begins.
    fn quote(&self, message: u64, bytes: usize) -> String {
        let mut quote = format!("{} wrote:\r\n", Person::sender_of(message).mailbox());
        for line in self.0.excerpt(draw::rng(Aspect::Body, message), bytes).lines() {
            quote.extend(["> ", line, "\r\n"]);
        }
        quote + "\r\n"
    }
}

impl MessageSource for Letters {
    fn write_message(&self, number: u64, out: &mut Vec<u8>) {
        self.letter(number).encode(out);
    }
}

impl Letter {
    fn encode(&self, out: &mut Vec<u8>) {
        out.clear();
        out.extend_from_slice(self.fields.as_bytes());
        out.extend_from_slice(b"\r\n");
        match self.format {
            Format::Plain => out.extend_from_slice(self.body.as_bytes()),
            Format::QuotedPrintable => append_quoted_printable(&self.body, out),
            Format::Html => append_quoted_printable(&html(&self.body), out),
        }
    }
}

fn html(text: &str) -> String {
    let escaped = text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;");
    let paragraphs = escaped.replace("\r\n\r\n", "</p>\r\n<p>");
    format!("<html><body style=\"font-family: sans-serif\">\r\n<p>{paragraphs}</p></body></html>\r\n")
}

fn append_quoted_printable(text: &str, out: &mut Vec<u8>) {
    for line in text.lines() {
        let mut line_start = out.len();
        for (index, octet) in line.bytes().enumerate() {
            let is_inner_space = octet == b' ' && index + 1 < line.len();
            let is_literal = is_inner_space || (octet.is_ascii_graphic() && octet != b'=');
            let width = if is_literal { 1 } else { 3 };
            if out.len() - line_start + width > ENCODED_LINE_BYTES {
                out.extend_from_slice(b"=\r\n");
                line_start = out.len();
            }
            if is_literal {
                out.push(octet);
            } else {
                out.extend_from_slice(format!("={octet:02X}").as_bytes());
            }
        }
        out.extend_from_slice(b"\r\n");
    }
}

/// FNV-1a of the word, with ASCII letters in lower case.
fn hash_of_word(word: &str) -> u64 {
    word.bytes().fold(0xcbf2_9ce4_8422_2325_u64, |hash, octet| {
        (hash ^ u64::from(octet.to_ascii_lowercase())).wrapping_mul(0x0100_0000_01b3)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn letters() -> Letters {
        let mut text = Text::default();
        text.add(
            &"A line with <markup>, a = sign and a Größe.\nAnother line of the same paragraph.\n\n".repeat(50_000),
        );
        Letters(text)
    }

    #[test]
    fn mean_size_is_that_of_real_mail() {
        let totals = letters().totals(10_000);
        assert!((4_500..5_300).contains(&(totals.bytes / 10_000)), "{}", totals.bytes);
        assert!(totals.words > 30_000, "{}", totals.words);
    }

    #[test]
    fn messages_are_repeatable_and_have_valid_lines() {
        let (letters, mut message, mut again) = (letters(), Vec::new(), Vec::new());
        for number in (0..200).chain([999_999]) {
            letters.write_message(number, &mut message);
            letters.write_message(number, &mut again);
            assert_eq!(message, again);
            let text = std::str::from_utf8(&message).unwrap();
            let is_valid = |line: &str| line.len() <= 998 && !line.contains(['\r', '\n']);
            assert!(text.ends_with("\r\n") && text.split("\r\n").all(is_valid), "{text}");
        }
    }

    #[test]
    fn quoted_printable_breaks_long_lines_and_protects_trailing_spaces() {
        let (long, mut out) = ("x".repeat(74), Vec::new());
        append_quoted_printable(&format!("a = b \r\n{long}ö\r\n"), &mut out);
        assert_eq!(
            String::from_utf8(out).unwrap(),
            format!("a =3D b=20\r\n{long}=\r\n=C3=B6\r\n")
        );
    }
}
