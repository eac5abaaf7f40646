//! Reads the replies of another server (RFC 5321 4.2), with their enhanced codes (RFC 3463).
//!
//! Invariant: a reply is bounded and contains only printable ASCII. It is safe to write to a log, a DSN or a terminal.

use std::fmt;

use mail_model::StatusCode;
use memchr::memchr;

use super::Failure;
use crate::limits::{REPLY_READ_BYTES_MAX, REPLY_STORED_BYTES_MAX};

/// One reply of another server.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Reply {
    code: u16,
    /// The reply's lines without their codes, joined by line feeds.
    text: String,
}

impl Reply {
    /// The reply code, 200 to 599.
    #[must_use]
    pub fn code(&self) -> u16 {
        self.code
    }

    /// The enhanced code, or else the class of the reply code, as in `5.0.0`.
    #[must_use]
    pub fn status(&self) -> StatusCode {
        let class = (self.code / 100) as u8;
        let parsed = self.lines().next().and_then(|line| Some(split_status(line)?.0));
        parsed
            .filter(|status| status.0 == class)
            .unwrap_or(StatusCode(class, 0, 0))
    }

    pub(super) fn lines(&self) -> impl Iterator<Item = &str> {
        self.text.split('\n')
    }
}

/// Formats the reply as one line of at most [`REPLY_STORED_BYTES_MAX`] bytes, as in `550 5.1.1 no such user`.
impl fmt::Display for Reply {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut formatted = self.code.to_string();
        for (number, line) in self.lines().enumerate() {
            let repeated = split_status(line).filter(|_| number > 0);
            let line = repeated.map_or(line, |(_, rest)| rest).trim();
            if !line.is_empty() {
                formatted.extend([" ", line]);
            }
        }
        formatted.truncate(REPLY_STORED_BYTES_MAX);
        f.write_str(&formatted)
    }
}

fn split_status(line: &str) -> Option<(StatusCode, &str)> {
    let (first, rest) = line.split_once(' ').unwrap_or((line, ""));
    let (class, others) = first.split_once('.')?;
    let (subject, detail) = others.split_once('.')?;
    let number = |digits: &str| digits.parse().ok().filter(|number| *number < 1_000);
    Some((StatusCode(class.parse().ok()?, number(subject)?, number(detail)?), rest))
}

/// Assembles one reply at a time.
#[derive(Debug, Default)]
pub(super) struct ReplyReader {
    /// The current, incomplete line.
    line: Vec<u8>,
    /// The earlier lines of the current reply.
    partial_reply: Option<Reply>,
    reply_bytes: usize,
}

impl ReplyReader {
    /// Consumes `input` through the next line ending. Returns the reply if that completes one.
    pub(super) fn read(&mut self, input: &mut &[u8]) -> Result<Option<Reply>, Failure> {
        let (piece, rest) = input.split_at(memchr(b'\n', input).map_or(input.len(), |end| end + 1));
        *input = rest;
        self.reply_bytes += piece.len();
        if self.reply_bytes > REPLY_READ_BYTES_MAX {
            return Err(Failure::EndlessReply);
        }
        self.line.extend_from_slice(piece);
        if !piece.ends_with(b"\n") {
            return Ok(None);
        }
        let line = printable(self.line.trim_ascii_end());
        self.line.clear();
        let garbled = || Failure::Garbled(line.chars().take(REPLY_STORED_BYTES_MAX / 4).collect());
        let (code, is_last, text) = split_line(&line).ok_or_else(garbled)?;
        let text = match self.partial_reply.take() {
            None => text.to_owned(),
            Some(partial) if partial.code == code => partial.text + "\n" + text,
            // The lines have different codes, so the reply is ambiguous.
            Some(_) => return Err(garbled()),
        };
        if is_last {
            self.reply_bytes = 0;
            return Ok(Some(Reply { code, text }));
        }
        self.partial_reply = Some(Reply { code, text });
        Ok(None)
    }
}

fn printable(bytes: &[u8]) -> String {
    let letter = |byte: &u8| match byte {
        b' '..=b'~' => char::from(*byte),
        b'\t' => ' ',
        _ => '?',
    };
    bytes.iter().map(letter).collect()
}

/// The code of a line, whether the line is the last one, and its text.
fn split_line(line: &str) -> Option<(u16, bool, &str)> {
    let (code, rest) = line.split_at_checked(3)?;
    let code = code.parse().ok().filter(|code| (200..600).contains(code))?;
    match rest.split_at_checked(1) {
        None => Some((code, true, "")),
        Some((" ", text)) => Some((code, true, text)),
        Some(("-", text)) => Some((code, false, text)),
        Some(_) => None,
    }
}
