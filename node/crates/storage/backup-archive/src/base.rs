//! The base snapshot file, which lists the pieces of one state of a group. It has a head and no body.
//!
//! | piece | bytes | sealed |
//! |---|---|---|
//! | rows | consecutive keys and values (`pairs.rs`) | yes |
//! | blob | its record, as a shelf has it | yes |
//! | list | for each blob, ascending: its index (8, big-endian) and its name; zeros if no replica had an intact copy | no, so that `check` and `prune` need no key |

use std::collections::HashSet;

use bytes::{Buf, BufMut, Bytes};
use mail_model::{GroupId, LevelMark, LogIndex, LogPosition};
use minicbor::{Decode, Encode};

use crate::catalog::Catalog;
use crate::error::{ArchiveError, FaultKind};
use crate::frame::FileHeader;
use crate::key::SealingKey;
use crate::label::Archive;
use crate::limits::{LIST_PIECE_BLOBS, LIST_PIECE_BLOBS_MAX};
use crate::names::{FileName, PieceName};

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

/// A base snapshot whose blob lists have been read.
pub(crate) struct Base {
    file: String,
    pub(crate) head: BaseHead,
    /// The blobs, in ascending index order.
    pub(crate) blobs: Vec<Blob>,
}

impl Base {
    /// Reads a base snapshot. With a key, also verifies that a node wrote the file.
    pub(crate) async fn read(
        archive: &Archive,
        catalog: &Catalog,
        (group, position): (GroupId, LogPosition),
        key: Option<&SealingKey>,
    ) -> Result<Self, ArchiveError> {
        let file = position.file(group);
        let (head, blobs) = (BaseHead::read(archive, &file, key).await?, Vec::new());
        let mut base = Self { file, head, blobs };
        let lists = PieceName::parse_all(&base.head.lists);
        base.expect_pieces(&lists, catalog)?;
        for list in catalog.read(&lists, None).await? {
            base.blobs
                .extend(list.as_chunks::<LIST_ENTRY_BYTES>().0.iter().map(|entry| {
                    let (mut entry, mut name) = (&entry[..], PieceName::NONE);
                    let index = LogIndex(entry.get_u64());
                    entry.copy_to_slice(&mut name.0);
                    (index, name)
                }));
        }
        Ok(base)
    }

    /// The names of all pieces of this base snapshot.
    pub(crate) fn pieces(&self) -> impl Iterator<Item = PieceName> {
        let blobs = self.blobs.iter().map(|(_, name)| *name);
        let metadata_pieces = [&self.head.rows, &self.head.lists].map(|names| PieceName::parse_all(names));
        let piece_names = metadata_pieces.into_iter().flatten().chain(blobs);
        piece_names.filter(|name| *name != PieceName::NONE)
    }

    /// The piece that holds a blob, if the state refers to that blob.
    pub(crate) fn blob(&self, index: LogIndex) -> Option<PieceName> {
        let position = self.blobs.binary_search_by_key(&index, |(index, _)| *index).ok()?;
        Some(self.blobs[position].1)
    }

    /// Checks that every row piece is in some pack.
    pub(crate) fn expect_rows(&self, catalog: &Catalog) -> Result<(), ArchiveError> {
        self.expect_pieces(&PieceName::parse_all(&self.head.rows), catalog)
    }

    /// Checks that the catalog has `pieces`. The error counts all missing pieces of the base snapshot.
    fn expect_pieces(&self, pieces: &[PieceName], catalog: &Catalog) -> Result<(), ArchiveError> {
        if pieces.iter().all(|name| catalog.has(*name)) {
            Ok(())
        } else {
            self.expect_complete(catalog)
        }
    }

    /// Checks that every piece of this base snapshot is in some pack.
    pub(crate) fn expect_complete(&self, catalog: &Catalog) -> Result<(), ArchiveError> {
        let pieces = self.pieces().filter(|name| !catalog.has(*name)).count() as u64;
        if pieces == 0 {
            return Ok(());
        }
        let present: HashSet<_> = catalog.packs().iter().map(|pack| pack.name.leaf()).collect();
        let absent = self.head.packs.iter().filter(|pack| !present.contains(*pack));
        let packs = absent.map(|pack| format!("packs/{}", pack.escape_debug())).collect();
        Err(FaultKind::LacksPieces { pieces, packs }.into_error(&self.file))
    }
}

/// Counts the blobs of which no replica had an intact copy.
pub(crate) fn count_lost(blobs: &[Blob]) -> u64 {
    blobs.iter().filter(|(_, name)| *name == PieceName::NONE).count() as u64
}

/// Splits blobs, in ascending order, into lists. List boundaries depend only on the blob indexes, so a change affects only one
/// list.
pub(crate) fn encode_lists(blobs: &[Blob]) -> impl Iterator<Item = Vec<u8>> {
    let ends_list = |(index, _): &Blob| (index.0.wrapping_mul(0x9E37_79B9_7F4A_7C15) >> 32) % LIST_PIECE_BLOBS == 0;
    let lists = blobs.split_inclusive(ends_list);
    lists.flat_map(|list| list.chunks(LIST_PIECE_BLOBS_MAX)).map(|list| {
        let mut bytes = Vec::with_capacity(list.len() * LIST_ENTRY_BYTES);
        for (index, name) in list {
            bytes.put_u64(index.0);
            bytes.put_slice(&name.0);
        }
        bytes
    })
}
