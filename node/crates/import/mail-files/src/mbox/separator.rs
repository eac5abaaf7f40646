//! Recognises the `From ` line that starts a message of an mbox file.

use std::io;

use mail_model::InternalDate;

use crate::date;
use crate::limits::SEPARATOR_BYTES_MAX;
use crate::scanner::Scanner;
use crate::text::{BOM, header_field, words};

/// A line that starts a message.
#[derive(Clone, Copy)]
pub(super) struct Separator {
    pub(super) start: u64,
    pub(super) end: u64,
    pub(super) date: Option<InternalDate>,
    pub(super) sender: Sender,
}

/// The senders that show which program wrote a separator.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Sender {
    /// Thunderbird writes a dash, or nothing.
    Thunderbird,
    /// Dovecot's spelling in the message that holds the folder's numbers.
    Dovecot,
    /// UW's spelling there.
    Uw,
    Other,
}

impl Separator {
    /// Parses a line without its line end. Only Thunderbird's separators can lack the date.
    pub(super) fn parse(line: &[u8], start: u64, end: u64) -> Option<Self> {
        let rest = line.strip_prefix(b"From ")?;
        if line.len() > SEPARATOR_BYTES_MAX {
            return None;
        }
        let sender = match words(rest).next() {
            None | Some(b"-") => Sender::Thunderbird,
            Some(b"MAILER_DAEMON") => Sender::Dovecot,
            Some(b"MAILER-DAEMON") => Sender::Uw,
            Some(_) => Sender::Other,
        };
        let date = date::in_separator(rest);
        let is_valid = date.is_some() || matches!(rest.trim_ascii(), b"" | b"-");
        is_valid.then_some(Self {
            start,
            end,
            date,
            sender,
        })
    }

    /// Finds the first separator of a file. Also returns whether there is text before it.
    pub(super) fn first(scanner: &mut Scanner) -> io::Result<(Option<Self>, bool)> {
        let mut has_text = false;
        while let Some(line) = scanner.line()? {
            let text = line.text.strip_prefix(BOM).unwrap_or(line.text);
            if let Some(separator) = Self::parse(text, line.start, line.end) {
                return Ok((Some(separator), has_text));
            }
            has_text |= !text.trim_ascii().is_empty();
        }
        Ok((None, has_text))
    }
}

fn lines(head: &[u8]) -> impl Iterator<Item = &[u8]> {
    head.strip_prefix(BOM).unwrap_or(head).split(|byte| *byte == b'\n')
}

/// Whether a file that starts with `head` is an mbox file.
pub(crate) fn is_mbox(head: &[u8]) -> bool {
    let first = lines(head).find(|line| !line.trim_ascii().is_empty());
    first.is_some_and(|line| Separator::parse(line, 0, 0).is_some())
}

/// Whether a message starts anywhere in `head`, as in an mbox file whose start is damaged.
pub(crate) fn contains_message(head: &[u8]) -> bool {
    let mut pairs = lines(head).zip(lines(head).skip(1));
    pairs.any(|(line, next)| Separator::parse(line, 0, 0).is_some() && header_field(next).is_some())
}
