//! Splits a message into lines with LF at the end, as Maildir and mbox files have them, in constant memory.

use std::io::{self, BufRead, BufReader, Read};

use crate::limits::FILE_LINE_BYTES_MAX;

/// The note for messages in which [`Lines::has_bare_lf`] is set.
pub(super) const BARE_LF_NOTE: &str = "messages with a bare LF, which will be read as CRLF";

/// A line, or part of a long one.
pub(super) struct Piece<'a> {
    pub(super) bytes: &'a [u8],
    pub(super) starts_line: bool,
}

pub(super) struct Lines<'a> {
    input: BufReader<&'a mut dyn Read>,
    piece: Vec<u8>,
    /// Whether the message has an LF without a CR, which the file cannot tell from the others.
    pub(super) has_bare_lf: bool,
}

impl<'a> Lines<'a> {
    pub(super) fn new(input: &'a mut dyn Read) -> Self {
        Self {
            input: BufReader::new(input),
            piece: Vec::new(),
            has_bare_lf: false,
        }
    }

    pub(super) fn next(&mut self) -> io::Result<Option<Piece<'_>>> {
        let before = self.piece.last().copied();
        self.piece.clear();
        let mut limited = (&mut self.input).take(FILE_LINE_BYTES_MAX as u64);
        limited.read_until(b'\n', &mut self.piece)?;
        if self.piece.ends_with(b"\r") && self.input.fill_buf()?.starts_with(b"\n") {
            self.input.consume(1);
            self.piece.push(b'\n');
        }
        match self.piece[..] {
            [] => return Ok(None),
            // A reader adds no CR where there is one, so a line that ends with a CR of its own keeps both.
            [.., b'\r', b'\r', b'\n'] => {}
            [b'\r', b'\n'] if before == Some(b'\r') => {}
            [.., b'\r', b'\n'] => {
                self.piece.remove(self.piece.len() - 2);
            }
            [.., b'\n'] => self.has_bare_lf = true,
            _ => {}
        }
        Ok(Some(Piece {
            bytes: &self.piece,
            starts_line: before.is_none_or(|byte| byte == b'\n'),
        }))
    }
}
