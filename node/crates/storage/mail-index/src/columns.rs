//! Columns: one optional record of bytes for each message. In a chunk, each record is preceded by its length plus one (two bytes,
//! little-endian). A length of zero marks a message without a record.

use std::ops::Range;

use crate::format::{Chunk, ContainerReader, Error, PackedChunk, Source, chunk_of};
use crate::limits::{CHUNK_BYTES, RECORD_BYTES_MAX};

/// A kind of record. The order is part of the format.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Column {
    /// The sort key of the internal date.
    Arrival,
    /// The sort key of the sent date.
    Date,
    /// The sort key of the size.
    Size,
    /// The sort key of the base subject.
    Subject,
    /// The sort key of the first From address.
    From,
    /// The sort key of the first To address.
    To,
    /// The sort key of the first Cc address.
    Cc,
    /// The sort key of the first From name.
    DisplayFrom,
    /// The sort key of the first To name.
    DisplayTo,
    /// What threading needs.
    Thread,
    /// The header without trace fields and signatures.
    Header,
    /// The first words of the text.
    Preview,
}

impl Column {
    pub(crate) const COUNT: usize = Self::Preview as usize + 1;
}

/// The records of one column for a list of messages.
#[derive(Debug, Default)]
pub struct Records {
    bytes: Vec<u8>,
    ranges: Vec<Option<Range<u32>>>,
}

impl Records {
    /// Creates a list of `len` messages without records.
    #[must_use]
    pub fn absent(len: usize) -> Self {
        Self {
            bytes: Vec::new(),
            ranges: vec![None; len],
        }
    }

    /// The record of the message at `index` of the list.
    #[inline]
    #[must_use]
    pub fn get(&self, index: usize) -> Option<&[u8]> {
        let range = self.ranges.get(index)?.as_ref()?;
        Some(&self.bytes[range.start as usize..range.end as usize])
    }

    /// Sets the record of the message at `index` of the list.
    pub fn set(&mut self, index: usize, record: &[u8]) {
        let start = self.bytes.len() as u32;
        self.bytes.extend_from_slice(record);
        self.ranges[index] = Some(start..self.bytes.len() as u32);
    }
}

#[derive(Default)]
pub(crate) struct ColumnWriter {
    chunks: Vec<PackedChunk>,
    packed_bytes: usize,
    /// The records of the messages from `first_pending` up to `len`.
    pending: Vec<u8>,
    first_pending: usize,
    len: usize,
}

impl ColumnWriter {
    /// Sets the record of a message that comes after all earlier ones. Ignores a record that is too large.
    pub(crate) fn set(&mut self, message: usize, record: &[u8]) {
        if message >= self.len && record.len() <= RECORD_BYTES_MAX {
            self.fill_up_to(message);
            self.pending.extend((record.len() as u16 + 1).to_le_bytes());
            self.pending.extend_from_slice(record);
            self.len += 1;
        }
        if self.pending.len() >= CHUNK_BYTES {
            self.end_chunk();
        }
    }

    fn fill_up_to(&mut self, len: usize) {
        self.pending.resize(self.pending.len() + 2 * (len - self.len), 0);
        self.len = len;
    }

    fn end_chunk(&mut self) {
        let chunk = PackedChunk::compressed(self.first_pending, &self.pending);
        self.packed_bytes += chunk.len();
        self.chunks.push(chunk);
        self.pending.clear();
        self.first_pending = self.len;
    }

    pub(crate) fn memory_bytes(&self) -> usize {
        self.packed_bytes
    }

    pub(crate) fn finish(mut self, messages: usize) -> Vec<PackedChunk> {
        self.fill_up_to(messages);
        if !self.pending.is_empty() {
            self.end_chunk();
        }
        self.chunks
    }
}

/// Reads the records of messages in ascending order, and only the chunks that have them.
pub(crate) struct ColumnReader<'a, S> {
    container: &'a ContainerReader<S>,
    chunks: &'a [Chunk],
    plain: Vec<u8>,
    /// The message whose record is at `offset` of `plain`.
    next: usize,
    offset: usize,
    /// The first message after `plain`.
    end: usize,
}

impl<'a, S: Source> ColumnReader<'a, S> {
    pub(crate) fn new(container: &'a ContainerReader<S>, chunks: &'a [Chunk]) -> Self {
        Self {
            container,
            chunks,
            plain: Vec::new(),
            next: 0,
            offset: 0,
            end: 0,
        }
    }

    pub(crate) fn read(&mut self, message: usize) -> Result<Option<&[u8]>, Error> {
        if !(self.next..self.end).contains(&message) {
            let index = chunk_of(self.chunks, message)?;
            self.plain = self.container.read(&self.chunks[index])?;
            (self.next, self.offset) = (self.chunks[index].first(), 0);
            self.end = self.chunks.get(index + 1).map_or(usize::MAX, Chunk::first);
        }
        let mut record = None;
        while self.next <= message {
            let len = self.plain.get(self.offset..).and_then(<[u8]>::first_chunk);
            let len = usize::from(u16::from_le_bytes(*len.ok_or(Error::Damaged)?)).checked_sub(1);
            let start = self.offset + 2;
            record = len.map(|len| start..start + len);
            (self.next, self.offset) = (self.next + 1, start + len.unwrap_or(0));
        }
        record
            .map(|range| self.plain.get(range).ok_or(Error::Damaged))
            .transpose()
    }
}
