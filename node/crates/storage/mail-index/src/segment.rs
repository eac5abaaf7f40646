//! Reads a segment.

use crate::bitset::Bitset;
use crate::columns::{Column, ColumnReader, Records};
use crate::dictionary::{DictionaryReader, Scope};
use crate::format::{ContainerReader, Contents, Error, Source};
use crate::query::{Matches, Query};

/// An open segment. It has read only its table of contents.
pub struct Segment<S> {
    container: ContainerReader<S>,
    contents: Contents,
    uids: Vec<u32>,
}

impl<S: Source> Segment<S> {
    /// Opens a segment that was built with `label`.
    ///
    /// # Errors
    /// See [`Error`].
    pub fn open(source: S, label: &str) -> Result<Self, Error> {
        let (container, contents) = ContainerReader::open(source, label)?;
        if (contents.dictionaries.len(), contents.columns.len()) != (Scope::ALL.len(), Column::COUNT) {
            return Err(Error::Damaged);
        }
        let uids = contents.uids()?;
        Ok(Self {
            container,
            contents,
            uids,
        })
    }

    /// The UIDs of its messages, ascending.
    #[must_use]
    pub fn uids(&self) -> &[u32] {
        &self.uids
    }

    /// The memory that a builder needs for a copy of it.
    #[must_use]
    pub fn builder_bytes(&self) -> u64 {
        self.contents.builder_bytes
    }

    /// Finds `uids`, which ascend. Yields the index in `uids` and the index in [`Self::uids`] of each that the segment has. A
    /// UID that is out of order is not found.
    pub fn locate<'a>(&'a self, uids: &'a [u32]) -> impl Iterator<Item = (usize, usize)> + 'a {
        let mut next = 0;
        uids.iter().enumerate().filter_map(move |(index, uid)| {
            if self.uids.get(next) != Some(uid) {
                next += self.uids[next..].binary_search(uid).ok()?;
            }
            next += 1;
            Some((index, next - 1))
        })
    }

    /// Looks for a string in each of `scopes`.
    ///
    /// # Errors
    /// See [`Error`].
    pub fn find(&self, scopes: &[Scope], query: &Query) -> Result<Matches, Error> {
        let (mut certain, mut possible) = (Bitset::new(self.uids.len()), Bitset::new(self.uids.len()));
        for scope in scopes {
            let matches = self.dictionary(*scope as usize).find(query)?;
            certain.unite(&matches.certain);
            possible.unite(&matches.possible);
        }
        Ok(Matches { certain, possible })
    }

    /// Reads the records of `uids`, which ascend.
    ///
    /// # Errors
    /// See [`Error`].
    pub fn records(&self, column: Column, uids: &[u32]) -> Result<Records, Error> {
        let (mut reader, mut records) = (self.column(column as usize), Records::absent(uids.len()));
        for (index, message) in self.locate(uids) {
            if let Some(record) = reader.read(message)? {
                records.set(index, record);
            }
        }
        Ok(records)
    }

    pub(crate) fn dictionary(&self, index: usize) -> DictionaryReader<'_, S> {
        DictionaryReader {
            container: &self.container,
            chunks: &self.contents.dictionaries[index],
            messages: self.uids.len(),
        }
    }

    pub(crate) fn column(&self, index: usize) -> ColumnReader<'_, S> {
        ColumnReader::new(&self.container, &self.contents.columns[index])
    }
}
