//! A cursor over the bytes of one command, with the token parsers.
//!
//! Invariants
//! - The command is complete: each literal follows its `{n}` and CRLF. The command's final CRLF has been removed.
//! - Extra spaces are ignored between words, inside parentheses, and at the end.
//! - A parser that fails reports what it expected. It never panics on any input.
//!
//! Must not know: where bytes come from, how long a command may be.

use std::borrow::Cow;
use std::num::NonZeroU32;

use mail_model::ModSeq;

use super::{Encoding, is_astring_char, is_atom_char};
use crate::path::SharedRoot;
use crate::refusal::{Parse, Refusal};

/// The end of a line that announces a literal (RFC 3501 4.3, RFC 7888).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct LiteralMarker {
    /// The offset of the marker's `{`.
    pub(crate) start: usize,
    /// The number of octets that follow. Saturates at `u64::MAX`.
    pub(crate) size: u64,
    /// Whether the client waits for a continuation.
    pub(crate) synchronizing: bool,
}

/// Returns the marker at the end of `line`, whose CRLF has been removed.
pub(crate) fn literal_marker(line: &[u8]) -> Option<LiteralMarker> {
    let inner = line.strip_suffix(b"}")?;
    let (inner, synchronizing) = match inner.strip_suffix(b"+") {
        Some(inner) => (inner, false),
        None => (inner, true),
    };
    let digits = inner.iter().rev().take_while(|byte| byte.is_ascii_digit()).count();
    let digits_start = inner.len() - digits;
    if digits == 0 || digits_start == 0 || inner[digits_start - 1] != b'{' {
        return None;
    }
    let size = inner[digits_start..].iter().fold(0_u64, |size, digit| {
        size.saturating_mul(10).saturating_add(u64::from(digit - b'0'))
    });
    Some(LiteralMarker {
        start: digits_start - 1,
        size,
        synchronizing,
    })
}

/// A parse position in the bytes of one complete command.
#[derive(Clone, Debug)]
pub(crate) struct Cursor<'a> {
    bytes: &'a [u8],
    offset: usize,
    /// The encoding of mailbox names.
    pub(crate) encoding: Encoding,
    /// Decides which mailbox names belong to other accounts.
    pub(crate) shared_root: SharedRoot,
}

impl<'a> Cursor<'a> {
    pub(crate) fn new(bytes: &'a [u8]) -> Self {
        Self {
            bytes,
            offset: 0,
            encoding: Encoding::Ascii,
            shared_root: SharedRoot::default(),
        }
    }

    pub(crate) const fn position(&self) -> usize {
        self.offset
    }

    fn rest(&self) -> &'a [u8] {
        self.bytes.get(self.offset..).unwrap_or_default()
    }

    pub(crate) fn peek(&self) -> Option<u8> {
        self.bytes.get(self.offset).copied()
    }

    /// Takes `byte` if it is next.
    pub(crate) fn eat(&mut self, byte: u8) -> bool {
        let is_next = self.peek() == Some(byte);
        self.offset += usize::from(is_next);
        is_next
    }

    /// Consumes `word` if it is next, ignoring case.
    pub(crate) fn eat_word(&mut self, word: &str) -> bool {
        let is_next = self
            .rest()
            .get(..word.len())
            .is_some_and(|next| next.eq_ignore_ascii_case(word.as_bytes()));
        self.offset += if is_next { word.len() } else { 0 };
        is_next
    }

    pub(crate) fn expect(&mut self, byte: u8) -> Parse<()> {
        if self.eat(byte) {
            return Ok(());
        }
        let expected = if byte == b' ' {
            "a space".into()
        } else {
            format!("{:?}", char::from(byte))
        };
        Err(self.unexpected(&expected))
    }

    pub(crate) fn space(&mut self) -> Parse<()> {
        self.expect(b' ').map(|()| self.skip_blanks())
    }

    pub(crate) fn skip_blanks(&mut self) {
        while self.eat(b' ') {}
    }

    /// Consumes the spaces after a list member. Returns whether another member follows.
    pub(crate) fn has_more(&mut self) -> bool {
        let is_separated = self.eat(b' ');
        self.skip_blanks();
        is_separated && !matches!(self.peek(), None | Some(b')'))
    }

    /// Consumes the opening parenthesis of a list.
    pub(crate) fn open(&mut self) -> Parse<()> {
        self.expect(b'(').map(|()| self.skip_blanks())
    }

    /// Consumes the closing parenthesis of a list.
    pub(crate) fn close(&mut self) -> Parse<()> {
        self.skip_blanks();
        self.expect(b')')
    }

    /// Expects the end of the command.
    pub(crate) fn end(&mut self) -> Parse<()> {
        self.skip_blanks();
        match self.peek() {
            None => Ok(()),
            Some(_) => Err(self.unexpected("the end of the command")),
        }
    }

    /// Returns a BAD that says what was expected at this position.
    pub(crate) fn unexpected(&self, expected: &str) -> Refusal {
        let found = match self.peek() {
            None => "the end".to_owned(),
            Some(byte) if byte.is_ascii_graphic() || byte == b' ' => format!("{:?}", char::from(byte)),
            Some(byte) => format!("octet {byte:#04x}"),
        };
        Refusal::bad(format!("expected {expected} at octet {}, not {found}", self.offset + 1))
    }

    /// Consumes one or more bytes for which `predicate` is true.
    pub(crate) fn take_while(&mut self, expected: &str, predicate: impl Fn(u8) -> bool) -> Parse<&'a [u8]> {
        let rest = self.rest();
        let taken = rest.iter().take_while(|byte| predicate(**byte)).count();
        if taken == 0 {
            return Err(self.unexpected(expected));
        }
        self.offset += taken;
        Ok(&rest[..taken])
    }

    /// `atom`
    pub(crate) fn atom(&mut self, expected: &str) -> Parse<&'a str> {
        let atom = self.take_while(expected, is_atom_char)?;
        std::str::from_utf8(atom).map_err(|_| Refusal::bad("an atom is ASCII"))
    }

    /// `number`, extended to 64 bits. RFC 3501 itself allows only 32.
    pub(crate) fn number64(&mut self, expected: &str) -> Parse<u64> {
        let start = self.clone();
        let digits = self.take_while(expected, |byte| byte.is_ascii_digit())?;
        digits
            .iter()
            .try_fold(0_u64, |number, digit| {
                number.checked_mul(10)?.checked_add(u64::from(digit - b'0'))
            })
            .ok_or_else(|| start.unexpected(&format!("{expected} that fits into 64 bits")))
    }

    /// `number`
    pub(crate) fn number(&mut self, expected: &str) -> Parse<u32> {
        let start = self.clone();
        let number = self.number64(expected)?;
        u32::try_from(number).map_err(|_| start.unexpected(&format!("{expected} that fits into 32 bits")))
    }

    /// `nz-number`, which never begins with a zero.
    pub(crate) fn nz_number(&mut self, expected: &str) -> Parse<NonZeroU32> {
        if self.peek() == Some(b'0') {
            return Err(self.unexpected(expected));
        }
        let start = self.clone();
        NonZeroU32::new(self.number(expected)?).ok_or_else(|| start.unexpected(expected))
    }

    /// `mod-sequence-valzer` (RFC 7162 7).
    pub(crate) fn modseq(&mut self) -> Parse<ModSeq> {
        let start = self.clone();
        let modseq = Some(ModSeq(self.number64("a mod-sequence")?)).filter(|modseq| *modseq <= ModSeq::MAX);
        modseq.ok_or_else(|| start.unexpected("a mod-sequence that fits into 63 bits"))
    }

    /// Parses one of the words in `choices`, ignoring case, and returns its value.
    pub(crate) fn one_of<T: Copy>(&mut self, choices: &[(&str, T)]) -> Parse<T> {
        let start = self.clone();
        let word = self.atom("a word").unwrap_or_default();
        let found = choices.iter().find(|(name, _)| name.eq_ignore_ascii_case(word));
        found.map(|(_, value)| *value).ok_or_else(|| {
            let names: Vec<&str> = choices.iter().map(|(name, _)| *name).collect();
            match names[..] {
                [only] => start.unexpected(only),
                _ => start.unexpected(&format!("one of {}", names.join(", "))),
            }
        })
    }

    /// Parses a list in parentheses, which may be empty. `read_member` reads each member. Returns the number of members.
    pub(crate) fn list(&mut self, mut read_member: impl FnMut(&mut Self) -> Parse<()>) -> Parse<usize> {
        self.open()?;
        let mut count = 0;
        let mut has_more = self.peek() != Some(b')');
        while has_more {
            read_member(self)?;
            count += 1;
            has_more = self.has_more();
        }
        self.close().map(|()| count)
    }

    /// Parses a list in parentheses with at least one member.
    pub(crate) fn nonempty_list(&mut self, read_member: impl FnMut(&mut Self) -> Parse<()>) -> Parse<()> {
        let start = self.clone();
        match self.list(read_member)? {
            0 => Err(start.unexpected("a list that is not empty")),
            _ => Ok(()),
        }
    }

    /// Parses exactly `count` digits as a number.
    pub(crate) fn digits(&mut self, count: usize) -> Parse<u32> {
        let start = self.clone();
        let taken = self
            .rest()
            .get(..count)
            .filter(|taken| taken.iter().all(u8::is_ascii_digit));
        let Some(taken) = taken else {
            return Err(start.unexpected(&format!("{count} digits")));
        };
        self.offset += count;
        Ok(taken
            .iter()
            .fold(0, |number, digit| number * 10 + u32::from(digit - b'0')))
    }

    /// `quoted`. Accepts octets above 127, because clients send them in passwords and search strings. The code that uses the
    /// string validates them.
    fn quoted(&mut self) -> Parse<Cow<'a, [u8]>> {
        self.expect(b'"')?;
        let rest = self.rest();
        let unescaped_len = rest
            .iter()
            .take_while(|byte| !matches!(byte, b'"' | b'\\' | b'\r' | b'\n' | 0))
            .count();
        self.offset += unescaped_len;
        if self.eat(b'"') {
            return Ok(Cow::Borrowed(&rest[..unescaped_len]));
        }
        let mut text = rest[..unescaped_len].to_vec();
        loop {
            match self.peek() {
                Some(b'"') => {
                    self.offset += 1;
                    return Ok(Cow::Owned(text));
                }
                Some(b'\\') => {
                    self.offset += 1;
                    match self.peek() {
                        Some(byte @ (b'"' | b'\\')) => text.push(byte),
                        _ => return Err(self.unexpected("\\\" or \\\\ in a quoted string")),
                    }
                }
                Some(b'\r' | b'\n' | 0) | None => return Err(self.unexpected("the end of the quoted string")),
                Some(byte) => text.push(byte),
            }
            self.offset += 1;
        }
    }

    /// `literal`, with its octets.
    fn literal(&mut self) -> Parse<&'a [u8]> {
        let octets = self.literal8()?;
        if octets.contains(&0) {
            return Err(Refusal::bad("a literal has no NUL"));
        }
        Ok(octets)
    }

    /// The rest of `literal8` after the `~`, with its octets.
    pub(crate) fn literal8(&mut self) -> Parse<&'a [u8]> {
        let start = self.clone();
        let rest = self.rest();
        let line = rest.iter().position(|byte| *byte == b'\n').map(|end| &rest[..end]);
        let marker = line
            .and_then(|line| line.strip_suffix(b"\r"))
            .and_then(|line| Some((line.len(), literal_marker(line)?)))
            .filter(|(_, marker)| marker.start == 0);
        let Some((line_len, marker)) = marker else {
            return Err(start.unexpected("a literal"));
        };
        let data_start = line_len + 2;
        let octets = usize::try_from(marker.size)
            .ok()
            .and_then(|size| data_start.checked_add(size))
            .and_then(|data_end| rest.get(data_start..data_end));
        let Some(octets) = octets else {
            return Err(start.unexpected("a whole literal"));
        };
        self.offset += data_start + octets.len();
        Ok(octets)
    }

    /// `string`
    pub(crate) fn string(&mut self, expected: &str) -> Parse<Cow<'a, [u8]>> {
        match self.peek() {
            Some(b'"') => self.quoted(),
            Some(b'{') => self.literal().map(Cow::Borrowed),
            _ => Err(self.unexpected(expected)),
        }
    }

    /// Parses a string, or an atom of the characters that `predicate` accepts: `astring`, `list-mailbox`.
    pub(crate) fn string_or(&mut self, expected: &str, predicate: impl Fn(u8) -> bool) -> Parse<Cow<'a, [u8]>> {
        match self.peek() {
            Some(b'"' | b'{') => self.string(expected),
            _ => {
                // Client libraries that never quote send UTF-8 as an atom.
                let is_utf8 = self.encoding == Encoding::Utf8;
                self.take_while(expected, |byte| predicate(byte) || is_utf8 && !byte.is_ascii())
                    .map(Cow::Borrowed)
            }
        }
    }

    /// `astring`
    pub(crate) fn astring(&mut self, expected: &str) -> Parse<Cow<'a, [u8]>> {
        self.string_or(expected, is_astring_char)
    }

    /// `astring` that has to be UTF-8.
    pub(crate) fn astring_text(&mut self, expected: &str) -> Parse<String> {
        let text = self.astring(expected)?;
        String::from_utf8(text.into_owned()).map_err(|_| Refusal::bad(format!("{expected} is not UTF-8")))
    }

    /// `nstring`
    pub(crate) fn nstring(&mut self, expected: &str) -> Parse<Option<Cow<'a, [u8]>>> {
        if self.eat_word("NIL") {
            return Ok(None);
        }
        self.string(expected).map(Some)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_that_ends_in_a_number_in_braces_announces_a_literal() {
        let marker = |line: &str| literal_marker(line.as_bytes()).map(|m| (m.start, m.size, m.synchronizing));
        assert_eq!(marker("a {12}"), Some((2, 12, true)));
        assert_eq!(marker("a {12+}"), Some((2, 12, false)));
        assert_eq!(marker("{0}"), Some((0, 0, true)));
        assert_eq!(marker(&format!("{{{}+}}", "9".repeat(40))), Some((0, u64::MAX, false)));
        for line in [
            "", "}", "{}", "{+}", "{1", "1}", "{-1}", "{1++}", "{1} ", "\"{1}\"", "{ 1}",
        ] {
            assert_eq!(marker(line), None, "{line}");
        }
    }

    #[test]
    fn atom_quoted_string_and_literal_parse_to_the_same_value() {
        for text in ["ab", "\"ab\"", "{2}\r\nab", "{2+}\r\nab"] {
            let mut cursor = Cursor::new(text.as_bytes());
            assert_eq!(cursor.astring("a name").unwrap().as_ref(), b"ab", "{text}");
            assert!(cursor.end().is_ok());
        }
        let mut cursor = Cursor::new(br#""a\"\\b""#);
        assert_eq!(cursor.astring("a name").unwrap().as_ref(), br#"a"\b"#);
    }

    #[test]
    fn malformed_strings_are_rejected() {
        for text in [
            "",
            "\"",
            "\"a",
            "\"a\\",
            "\"a\\x\"",
            "\"a\r\nb\"",
            "{2}\r\na",
            "{2}ab",
            "{2}\nab",
            "{1}\r\n\0",
            "(a",
        ] {
            assert!(Cursor::new(text.as_bytes()).astring("a name").is_err(), "{text:?}");
        }
    }

    #[test]
    fn numbers_must_fit_their_bit_width() {
        assert_eq!(Cursor::new(b"4294967295").number("a number").unwrap(), u32::MAX);
        assert!(Cursor::new(b"4294967296").number("a number").is_err());
        assert!(Cursor::new(b"0").nz_number("a number").is_err());
        assert!(Cursor::new(b"01").nz_number("a number").is_err());
        assert!(Cursor::new(b"18446744073709551616").number64("a number").is_err());
    }
}
