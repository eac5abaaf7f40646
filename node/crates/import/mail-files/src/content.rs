//! The bytes of a message: in memory if it is small, and otherwise read from its file again on demand.
//!
//! A large message is read once to learn its size and checksum. If a later pass differs, it fails before it returns the last byte.

use std::fmt;
use std::hash::{DefaultHasher, Hasher};
use std::io::{self, Cursor, Read};
use std::ops::Range;

use mail_model::limits::MESSAGE_BYTES_MAX;

use crate::convert::{Conversion, Decoder};
use crate::limits::{FILE_CHUNK_BYTES, IN_MEMORY_BYTES_MAX};
use crate::source::{Source, changed};

/// Where the text of a message is stored.
pub(crate) struct Extent {
    pub(crate) source: Source,
    /// The parts of the file, in order. The gaps are the format's own header fields.
    pub(crate) ranges: Vec<Range<u64>>,
    pub(crate) conversion: Conversion,
}

impl Extent {
    pub(crate) fn contiguous(source: Source, range: Range<u64>, conversion: Conversion) -> Self {
        Self {
            source,
            ranges: vec![range],
            conversion,
        }
    }

    /// The text of a file that holds one message from `start` on.
    pub(crate) fn rest_of_file(source: Source, start: u64) -> Self {
        let range = start..source.size;
        Self::contiguous(source, range, Conversion::Crlf)
    }

    /// The converted text, chunk by chunk.
    fn chunks(&self) -> impl Iterator<Item = io::Result<Vec<u8>>> + Send + '_ {
        let reads = self.ranges.iter().flat_map(|range| {
            let starts = range.clone().step_by(FILE_CHUNK_BYTES);
            starts.map(|start| (start, (range.end - start).min(FILE_CHUNK_BYTES as u64) as usize))
        });
        let mut decoder = Decoder::new(self.conversion);
        reads.map(Some).chain([None]).map(move |read| {
            let mut output = Vec::new();
            match read {
                Some((start, length)) => {
                    output.reserve(length + length / 16);
                    decoder.push(&self.source.read(start, length)?, &mut output);
                }
                None => decoder.flush(&mut output),
            }
            Ok(output)
        })
    }
}

/// The bytes of a message as the old server showed them.
pub struct Content(Storage);

enum Storage {
    Memory(Vec<u8>),
    File { extent: Extent, size: u64, checksum: u64 },
}

impl Content {
    pub(crate) fn load(extent: Extent) -> io::Result<Self> {
        let (mut bytes, mut size, mut hasher) = (Vec::new(), 0, DefaultHasher::new());
        for chunk in extent.chunks() {
            let chunk = chunk?;
            size += chunk.len() as u64;
            if size > MESSAGE_BYTES_MAX {
                let detail = format!("the message is larger than {} MiB", MESSAGE_BYTES_MAX >> 20);
                return Err(io::Error::new(io::ErrorKind::FileTooLarge, detail));
            }
            bytes.extend_from_slice(&chunk);
            if size > IN_MEMORY_BYTES_MAX {
                hasher.write(&bytes);
                bytes.clear();
            }
        }
        if size <= IN_MEMORY_BYTES_MAX {
            return Ok(Self(Storage::Memory(bytes)));
        }
        let checksum = hasher.finish();
        Ok(Self(Storage::File { extent, size, checksum }))
    }

    /// The exact number of bytes.
    #[must_use]
    pub fn size(&self) -> u64 {
        match &self.0 {
            Storage::Memory(bytes) => bytes.len() as u64,
            Storage::File { size, .. } => *size,
        }
    }

    /// The bytes, if there are at most [`IN_MEMORY_BYTES_MAX`].
    #[must_use]
    pub fn as_bytes(&self) -> Option<&[u8]> {
        match &self.0 {
            Storage::Memory(bytes) => Some(bytes),
            Storage::File { .. } => None,
        }
    }

    /// Reads the bytes from the start. May be called repeatedly.
    ///
    /// # Errors
    /// Reading fails if the message has changed in its file.
    pub fn reader(&self) -> io::Result<Box<dyn Read + Send + '_>> {
        Ok(match &self.0 {
            Storage::Memory(bytes) => Box::new(bytes.as_slice()),
            Storage::File { extent, size, checksum } => Box::new(CheckedReader {
                chunks: extent.chunks(),
                chunk: Cursor::default(),
                remaining: *size,
                hasher: DefaultHasher::new(),
                checksum: *checksum,
            }),
        })
    }
}

impl fmt::Debug for Content {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Content({} bytes)", self.size())
    }
}

struct CheckedReader<Chunks> {
    chunks: Chunks,
    chunk: Cursor<Vec<u8>>,
    /// The bytes behind `chunk`.
    remaining: u64,
    hasher: DefaultHasher,
    checksum: u64,
}

impl<Chunks: Iterator<Item = io::Result<Vec<u8>>>> Read for CheckedReader<Chunks> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        while self.remaining > 0 && self.chunk.position() == self.chunk.get_ref().len() as u64 {
            let chunk = self.chunks.next().ok_or_else(changed)??;
            let remaining = self.remaining.checked_sub(chunk.len() as u64).ok_or_else(changed)?;
            self.hasher.write(&chunk);
            if remaining == 0 && self.hasher.finish() != self.checksum {
                return Err(changed());
            }
            (self.chunk, self.remaining) = (Cursor::new(chunk), remaining);
        }
        self.chunk.read(buffer)
    }
}
