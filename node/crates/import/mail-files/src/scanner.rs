//! Reads a file line by line in constant memory, however long the lines are.

use std::io;

use memchr::memchr;

use crate::limits::{FILE_CHUNK_BYTES, FILE_LINE_BYTES_MAX};
use crate::source::Source;

/// A line of a file.
pub(crate) struct Line<'a> {
    /// The line without its line end, cut at [`FILE_LINE_BYTES_MAX`].
    pub(crate) text: &'a [u8],
    pub(crate) start: u64,
    /// The offset behind the line end.
    pub(crate) end: u64,
}

pub(crate) struct Scanner {
    pub(crate) source: Source,
    /// Where the next line starts. May be set to any offset.
    pub(crate) position: u64,
    chunk: Vec<u8>,
    chunk_start: u64,
    line: Vec<u8>,
}

impl Scanner {
    pub(crate) fn new(source: Source) -> Self {
        Self {
            source,
            position: 0,
            chunk: Vec::new(),
            chunk_start: 0,
            line: Vec::new(),
        }
    }

    /// The next line, or `None` at the end of the file.
    pub(crate) fn line(&mut self) -> io::Result<Option<Line<'_>>> {
        let start = self.position;
        self.line.clear();
        while self.position < self.source.size {
            let offset = self.fill()?;
            let rest = &self.chunk[offset..];
            let line_feed = memchr(b'\n', rest);
            let length = line_feed.unwrap_or(rest.len());
            let room = FILE_LINE_BYTES_MAX - self.line.len();
            self.line.extend_from_slice(&rest[..length.min(room)]);
            self.position += length as u64;
            if line_feed.is_some() {
                self.position += 1;
                break;
            }
        }
        Ok((self.position > start).then(|| Line {
            text: self.line.strip_suffix(b"\r").unwrap_or(&self.line),
            start,
            end: self.position,
        }))
    }

    /// Makes the chunk contain the position, and returns the position's offset in it.
    fn fill(&mut self) -> io::Result<usize> {
        if !(self.chunk_start..self.chunk_start + self.chunk.len() as u64).contains(&self.position) {
            self.chunk = self.source.read(self.position, FILE_CHUNK_BYTES)?;
            self.chunk_start = self.position;
        }
        Ok((self.position - self.chunk_start) as usize)
    }
}

/// Calls `visit` with each line of a file that is not empty.
pub(crate) fn for_each_line(source: Source, mut visit: impl FnMut(Line<'_>)) -> io::Result<()> {
    let mut scanner = Scanner::new(source);
    while let Some(line) = scanner.line()? {
        if !line.text.is_empty() {
            visit(line);
        }
    }
    Ok(())
}
