//! The base snapshot file, which lists the pieces of one state of a group. It has a head and no body.
//!
//! | piece | bytes | sealed |
//! |---|---|---|
//! | rows | consecutive keys and values (`pairs.rs`) | yes |
//! | blob | its record, as a shelf has it | yes |
//! | list | for each blob, ascending: its index (8, big-endian) and its name; zeros if no replica had an intact copy | no, so that `check` and `prune` need no key |

use std::collections::HashSet;
use std::sync::Arc;

use bytes::{Buf, BufMut, Bytes};
use mail_model::{GroupId, LevelMark, LogIndex, LogPosition};
use minicbor::{Decode, Encode};

use crate::catalog::{Catalog, Mark};
use crate::error::{ArchiveError, FaultKind, run_blocking};
use crate::frame::FileHeader;
use crate::key::SealingKey;
use crate::label::Archive;
use crate::limits::{LIST_PIECE_BLOBS, LIST_PIECE_BLOBS_MAX, LIST_PIECES_BATCH_MAX};
use crate::names::{FileName, PieceName};
use crate::spill::Spill;

/// The key and the value of a row.
pub type Row = (Bytes, Bytes);

/// A blob of a state, and its piece.
pub(crate) type Blob = (LogIndex, PieceName);

/// Size of one blob's entry in a list, in bytes.
const LIST_ENTRY_BYTES: usize = 24;

#[derive(Encode, Decode)]
pub(crate) struct BaseHead {
    /// The level of the state.
    #[n(0)]
    pub(crate) level: LevelMark,
    /// All groups that the cluster had when the base snapshot was written.
    #[n(1)]
    pub(crate) groups: Vec<GroupId>,
    /// Whether the cluster failed to archive the log that leads to this state.
    #[n(2)]
    pub(crate) ends_gap: bool,
    /// The names of the base snapshot's row pieces, in order.
    #[cbor(n(3), with = "minicbor::bytes")]
    pub(crate) rows: Vec<u8>,
    /// The names of the base snapshot's blob lists, in order.
    #[cbor(n(4), with = "minicbor::bytes")]
    pub(crate) lists: Vec<u8>,
    /// The packs that held the pieces when the base snapshot was written. The next base snapshot verifies only a subset of these
    /// packs.
    #[n(5)]
    pub(crate) packs: Vec<String>,
    /// Absent in release 0.11.0. A base snapshot with this field gets a receipt (a marker file that records that it was written).
    #[n(6)]
    pub(crate) audit: Option<Audit>,
}

/// Verification results that the writer of a base snapshot records.
#[derive(Clone, Copy, Encode, Decode)]
pub(crate) struct Audit {
    /// The previous base snapshot's `run_number` plus one. This number selected the subset of packs that was verified.
    #[n(0)]
    pub(crate) run_number: u64,
    /// Number of blobs of which no replica had an intact copy.
    #[n(1)]
    pub(crate) lost_blobs: u64,
}

impl BaseHead {
    /// Reads the head of a base snapshot file. With a key, also verifies that a node wrote the file.
    pub(crate) async fn read(archive: &Archive, file: &str, key: Option<&SealingKey>) -> Result<Self, ArchiveError> {
        let (header, _) = FileHeader::read_whole(archive.destination(), file).await?;
        key.map(|key| header.expect_tag(key)).transpose()?;
        header.head()
    }
}

/// A base snapshot whose blob lists have been read. Its methods block, unless they are async.
pub(crate) struct Base {
    file: String,
    pub(crate) head: BaseHead,
    /// The lists, one after the other.
    entries: Spill,
    /// The first blob of each list that is not empty, and where the list begins in `entries`.
    lists: Vec<(LogIndex, u64)>,
    /// The number of row pieces that are in no pack.
    missing_rows: u64,
    /// The number of blobs whose piece is in no pack.
    pub(crate) missing_blobs: u64,
    /// The number of blobs of which no replica had an intact copy.
    pub(crate) lost_blobs: u64,
}

impl Base {
    /// Reads a base snapshot, and counts what the catalog lacks of it. With a key, also verifies that a node wrote the file.
    pub(crate) async fn read(
        archive: &Archive,
        catalog: &Catalog,
        (group, position): (GroupId, LogPosition),
        key: Option<&SealingKey>,
    ) -> Result<Arc<Self>, ArchiveError> {
        let file = position.file(group);
        let (head, task_catalog) = (BaseHead::read(archive, &file, key).await?, catalog.clone());
        let (lists, entries) = (PieceName::parse_all(&head.lists), Spill::new(&archive.spill));
        let begin = move || {
            let count = |names: &[u8]| count_missing(&task_catalog, PieceName::parse_all(names));
            let (missing_rows, missing_lists) = (count(&head.rows)?, count(&head.lists)?);
            let base = Self {
                file,
                head,
                entries,
                lists: Vec::new(),
                missing_rows,
                missing_blobs: 0,
                lost_blobs: 0,
            };
            match missing_lists {
                0 => Ok(base),
                _ => Err(base.lack_error(missing_rows + missing_lists, &task_catalog)),
            }
        };
        let mut base = run_blocking(begin).await?;
        for names in lists.chunks(LIST_PIECES_BATCH_MAX) {
            let (lists, catalog) = (catalog.read(names, None).await?, catalog.clone());
            let add = move || {
                lists
                    .iter()
                    .try_for_each(|list| base.add_list(list, &catalog))
                    .map(|()| base)
            };
            base = run_blocking(add).await?;
        }
        Ok(Arc::new(base))
    }

    fn add_list(&mut self, list: &[u8], catalog: &Catalog) -> Result<(), ArchiveError> {
        let (blobs, offset) = (decode_list(list), self.entries.len());
        self.lists.extend(blobs.first().map(|(index, _)| (*index, offset)));
        self.entries.grow(list.len() as u64)?;
        self.entries.write(offset, list)?;
        let stored = Vec::from_iter(stored_pieces(&blobs));
        self.lost_blobs += (blobs.len() - stored.len()) as u64;
        self.missing_blobs += count_missing(catalog, stored)?;
        Ok(())
    }

    fn list(&self, number: usize) -> Result<Vec<Blob>, ArchiveError> {
        let (start, next) = (self.lists[number].1, self.lists.get(number + 1));
        let len = next.map_or(self.entries.len(), |(_, end)| *end) - start;
        let mut list = vec![0; usize::try_from(len).unwrap_or(0)];
        self.entries.read(start, &mut list)?;
        Ok(decode_list(&list))
    }

    /// Marks all pieces of this base snapshot in the catalog.
    pub(crate) async fn mark_pieces(self: Arc<Self>, catalog: &Catalog, mark: Mark) -> Result<(), ArchiveError> {
        let catalog = catalog.clone();
        run_blocking(move || {
            let metadata_pieces = [&self.head.rows, &self.head.lists].map(|names| PieceName::parse_all(names));
            (metadata_pieces.into_iter().flatten()).try_for_each(|name| catalog.mark(name, mark))?;
            for number in 0..self.lists.len() {
                stored_pieces(&self.list(number)?).try_for_each(|name| catalog.mark(name, mark))?;
            }
            Ok(())
        })
        .await
    }

    /// The piece of each blob, if the state refers to that blob. Ascending indexes are fastest.
    pub(crate) fn pieces_of(&self, indexes: &[LogIndex]) -> Result<Vec<Option<PieceName>>, ArchiveError> {
        let (mut current, mut list) = (None, Vec::new());
        let find = |index: &LogIndex| -> Result<_, ArchiveError> {
            let number = self.lists.partition_point(|(first, _)| first <= index).checked_sub(1);
            if std::mem::replace(&mut current, number) != number {
                list = number.map(|number| self.list(number)).transpose()?.unwrap_or_default();
            }
            let position = list.binary_search_by_key(index, |(index, _)| *index).ok();
            Ok(position.map(|position| list[position].1))
        };
        indexes.iter().map(find).collect()
    }

    /// Checks that every row piece is in some pack. Does not block.
    pub(crate) fn expect_rows(&self, catalog: &Catalog) -> Result<(), ArchiveError> {
        match self.missing_rows {
            0 => Ok(()),
            _ => self.expect_complete(catalog),
        }
    }

    /// Checks that every piece of this base snapshot is in some pack. Does not block.
    pub(crate) fn expect_complete(&self, catalog: &Catalog) -> Result<(), ArchiveError> {
        match self.missing_rows + self.missing_blobs {
            0 => Ok(()),
            pieces => Err(self.lack_error(pieces, catalog)),
        }
    }

    fn lack_error(&self, pieces: u64, catalog: &Catalog) -> ArchiveError {
        let present: HashSet<_> = catalog.packs().iter().map(|pack| pack.name.leaf()).collect();
        let absent = self.head.packs.iter().filter(|pack| !present.contains(*pack));
        let packs = absent.map(|pack| format!("packs/{}", pack.escape_debug())).collect();
        FaultKind::LacksPieces { pieces, packs }.into_error(&self.file)
    }
}

fn count_missing(catalog: &Catalog, pieces: Vec<PieceName>) -> Result<u64, ArchiveError> {
    pieces.into_iter().map(|name| Ok(u64::from(!catalog.has(name)?))).sum()
}

fn stored_pieces(blobs: &[Blob]) -> impl Iterator<Item = PieceName> {
    blobs
        .iter()
        .map(|(_, name)| *name)
        .filter(|name| *name != PieceName::NONE)
}

fn decode_list(list: &[u8]) -> Vec<Blob> {
    let decode = |entry: &[u8; LIST_ENTRY_BYTES]| {
        let (mut entry, mut name) = (&entry[..], PieceName::NONE);
        let index = LogIndex(entry.get_u64());
        entry.copy_to_slice(&mut name.0);
        (index, name)
    };
    list.as_chunks().0.iter().map(decode).collect()
}

/// Splits blobs, in ascending order, into lists. List boundaries depend only on the blob indexes, so a change affects only one
/// list.
#[derive(Default)]
pub(crate) struct ListEncoder(Vec<u8>);

impl ListEncoder {
    /// Returns a list if this blob ends one.
    pub(crate) fn push(&mut self, (index, name): Blob) -> Option<Vec<u8>> {
        self.0.put_u64(index.0);
        self.0.put_slice(&name.0);
        let ends_list = (index.0.wrapping_mul(0x9E37_79B9_7F4A_7C15) >> 32).is_multiple_of(LIST_PIECE_BLOBS);
        let is_full = self.0.len() >= LIST_PIECE_BLOBS_MAX * LIST_ENTRY_BYTES;
        (ends_list || is_full).then(|| std::mem::take(&mut self.0))
    }

    /// Returns the last list, unless it would be empty.
    pub(crate) fn finish(&mut self) -> Option<Vec<u8>> {
        Some(std::mem::take(&mut self.0)).filter(|list| !list.is_empty())
    }
}
