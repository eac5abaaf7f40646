//! Splits a script into tokens (RFC 5228 8.1).
//!
//! Lines may end with LF alone; in strings they become CR LF. Comments and strings may have any encoding.

use crate::error::{Error, Position};

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Token {
    /// In lower case.
    Identifier(String),
    /// In lower case, without its colon.
    Tag(String),
    Number(u64),
    String(Vec<u8>),
    /// One of `[](){},;`.
    Symbol(u8),
    End,
}

impl Token {
    pub(super) fn describe(&self) -> String {
        match self {
            Self::Identifier(name) => crate::error::quoted(name),
            Self::Tag(_) => "a tag".to_owned(),
            Self::Number(_) => "a number".to_owned(),
            Self::String(_) => "a string".to_owned(),
            Self::Symbol(symbol) => format!("'{}'", char::from(*symbol)),
            Self::End => "the end of the script".to_owned(),
        }
    }
}

pub(super) struct Lexer<'s> {
    rest: &'s [u8],
    position: Position,
    /// Strings must be UTF-8, and no comment may have a bare CR.
    is_legacy: bool,
}

impl<'s> Lexer<'s> {
    pub(super) fn new(source: &'s [u8], is_legacy: bool) -> Result<Self, Error> {
        if source.starts_with(b"\xff\xfe") || source.starts_with(b"\xfe\xff") {
            return Err(Position::START.error("the script is in UTF-16; save it as UTF-8"));
        }
        Ok(Self {
            rest: source.strip_prefix(b"\xef\xbb\xbf").unwrap_or(source),
            position: Position::START,
            is_legacy,
        })
    }

    pub(super) fn next(&mut self) -> Result<(Position, Token), Error> {
        self.skip_blanks()?;
        let start = self.position;
        let token = match self.rest {
            [] => Token::End,
            [b'"', ..] => self.quoted_string()?,
            [b'0'..=b'9', ..] => self.number()?,
            [b':', next, ..] if starts_identifier(*next) => {
                self.take(1);
                Token::Tag(self.identifier())
            }
            [first, ..] if starts_identifier(*first) => match self.identifier() {
                name if name == "text" && self.rest.starts_with(b":") => self.multi_line(start)?,
                name => Token::Identifier(name),
            },
            [first, ..] if b"[](){},;".contains(first) => Token::Symbol(self.take(1)[0]),
            _ => return Err(start.error(self.describe_unexpected())),
        };
        Ok((start, token))
    }

    fn describe_unexpected(&self) -> String {
        let first = self.rest.utf8_chunks().next();
        match first.and_then(|chunk| chunk.valid().chars().next()) {
            None => "the script is not in UTF-8".to_owned(),
            Some('\u{201c}'..='\u{201f}' | '\u{2018}' | '\u{2019}' | '\'') => {
                "strings need straight double quotes (\")".to_owned()
            }
            Some('\u{a0}') => "unexpected non-breaking space".to_owned(),
            Some(other) => format!("unexpected character {other:?}"),
        }
    }

    fn take(&mut self, len: usize) -> &'s [u8] {
        let (taken, rest) = self.rest.split_at(len);
        for byte in taken {
            match byte {
                b'\n' => (self.position.line, self.position.column) = (self.position.line + 1, 1),
                0x80..=0xbf => {}
                _ => self.position.column += 1,
            }
        }
        self.rest = rest;
        taken
    }

    fn take_while(&mut self, belongs: impl Fn(u8) -> bool) -> &'s [u8] {
        self.take(self.rest.iter().take_while(|byte| belongs(**byte)).count())
    }

    /// Takes a line, and returns it without its line end.
    fn take_line(&mut self) -> &'s [u8] {
        let line = self.take_while(|byte| byte != b'\n');
        self.take(self.rest.len().min(1));
        line.strip_suffix(b"\r").unwrap_or(line)
    }

    fn skip_blanks(&mut self) -> Result<(), Error> {
        loop {
            self.take_while(|byte| b" \t\r\n".contains(&byte));
            match self.rest {
                [b'#', ..] => {
                    let start = self.position;
                    // Otherwise the first comment of such a file would hide all its rules.
                    let has_bare_cr = self.take_line().trim_ascii_end().contains(&b'\r');
                    if has_bare_cr && (self.is_legacy || start.line == 1 && self.rest.is_empty()) {
                        return Err(start.error("lines must end with LF or CR LF, not with CR alone"));
                    }
                }
                [b'/', b'*', comment @ ..] => {
                    let len = memchr::memmem::find(comment, b"*/");
                    self.take(4 + len.ok_or_else(|| self.position.error("this comment has no closing */"))?);
                }
                _ => return Ok(()),
            }
        }
    }

    fn identifier(&mut self) -> String {
        let name = self.take_while(|byte| byte.is_ascii_alphanumeric() || byte == b'_');
        String::from_utf8_lossy(name).to_ascii_lowercase()
    }

    fn number(&mut self) -> Result<Token, Error> {
        let start = self.position;
        let digits = String::from_utf8_lossy(self.take_while(|byte| byte.is_ascii_digit()));
        let factor: u64 = match self.identifier().as_str() {
            "" => 1,
            "k" => 1 << 10,
            "m" => 1 << 20,
            "g" => 1 << 30,
            _ => return Err(start.error("only K, M or G may follow a number")),
        };
        let number = digits.parse().ok().and_then(|number| factor.checked_mul(number));
        number
            .map(Token::Number)
            .ok_or_else(|| start.error("this number is too large"))
    }

    fn quoted_string(&mut self) -> Result<Token, Error> {
        let (start, mut text) = (self.position, Vec::new());
        self.take(1);
        loop {
            text.extend_from_slice(self.take_while(|byte| !b"\"\\\n".contains(&byte)));
            match self.rest {
                [b'"', ..] => break,
                [b'\n', ..] | [b'\\', b'\n', ..] => {
                    text.pop_if(|last| *last == b'\r');
                    text.extend_from_slice(b"\r\n");
                    self.take_line();
                }
                [b'\\', _, ..] => text.push(self.take(2)[1]),
                _ => return Err(start.error("this string has no closing quote")),
            }
        }
        self.take(1);
        self.string_token(start, text)
    }

    /// Reads a string that begins with `text:` and ends with a line of one dot (RFC 5228 2.4.2).
    fn multi_line(&mut self, start: Position) -> Result<Token, Error> {
        self.take(1);
        if !matches!(self.take_line().trim_ascii_start(), [] | [b'#', ..]) {
            return Err(start.error("the string must begin on the line after text:"));
        }
        let mut text = Vec::new();
        while !self.rest.is_empty() {
            match self.take_line() {
                b"." => return self.string_token(start, text),
                line => text.extend_from_slice(&line[usize::from(line.starts_with(b".."))..]),
            }
            text.extend_from_slice(b"\r\n");
        }
        Err(start.error("this text does not end with a line of one dot"))
    }

    fn string_token(&self, start: Position, text: Vec<u8>) -> Result<Token, Error> {
        if text.contains(&0) {
            return Err(start.error("this string has a NUL character"));
        }
        if self.is_legacy && str::from_utf8(&text).is_err() {
            return Err(start.error("this string is not in UTF-8; save the script as UTF-8"));
        }
        Ok(Token::String(text))
    }
}

fn starts_identifier(byte: u8) -> bool {
    byte.is_ascii_alphabetic() || byte == b'_'
}
