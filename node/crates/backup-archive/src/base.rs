//! The base file, which lists the pieces of one state of a group. It has a head and no body.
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
use crate::error::{ArchiveError, Flaw};
use crate::frame::Front;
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
pub(crate) struct Head {
    /// The level of the state.
    #[n(0)]
    pub(crate) level: LevelMark,
    /// All groups that the cluster had.
    #[n(1)]
    pub(crate) groups: Vec<GroupId>,
    /// The cluster could not archive the log that leads to this state.
    #[n(2)]
    pub(crate) ends_gap: bool,
    /// The names of its pieces of rows, in order.
    #[cbor(n(3), with = "minicbor::bytes")]
    pub(crate) rows: Vec<u8>,
    /// The names of its lists, in order.
    #[cbor(n(4), with = "minicbor::bytes")]
    pub(crate) lists: Vec<u8>,
    /// The packs that held its pieces when it was written. The next base verifies only a subset of these.
    #[n(5)]
    pub(crate) packs: Vec<String>,
    /// Absent in release 0.11.0. A base that has it gets a receipt.
    #[n(6)]
    pub(crate) audit: Option<Audit>,
}

/// Verification results that the writer of a base records.
#[derive(Clone, Copy, Encode, Decode)]
pub(crate) struct Audit {
    /// The previous base's `run_number` plus one. It selected the subset of packs that was verified.
    #[n(0)]
    pub(crate) run_number: u64,
    /// Number of blobs of which no replica had an intact copy.
    #[n(1)]
    pub(crate) lost_blobs: u64,
}

impl Head {
    /// Reads the file of a base. With a key it checks that a node wrote it.
    pub(crate) async fn read(archive: &Archive, file: &str, key: Option<&SealingKey>) -> Result<Self, ArchiveError> {
        let (front, _) = Front::read_whole(archive.place(), file).await?;
        key.map(|key| front.expect_tag(key)).transpose()?;
        front.head()
    }
}

/// A base with its lists read.
pub(crate) struct Base {
    file: String,
    pub(crate) head: Head,
    /// Ascending.
    pub(crate) blobs: Vec<Blob>,
}

impl Base {
    /// Reads a base. With a key it checks that a node wrote it.
    pub(crate) async fn read(
        archive: &Archive,
        catalog: &Catalog,
        (group, position): (GroupId, LogPosition),
        key: Option<&SealingKey>,
    ) -> Result<Self, ArchiveError> {
        let file = position.file(group);
        let (head, blobs) = (Head::read(archive, &file, key).await?, Vec::new());
        let mut base = Self { file, head, blobs };
        let lists = PieceName::parse_all(&base.head.lists);
        base.expect_pieces(&lists, catalog)?;
        for list in catalog.read(&lists, None).await? {
            base.blobs
                .extend(list.as_chunks::<LIST_ENTRY_BYTES>().0.iter().map(|listed| {
                    let (mut listed, mut name) = (&listed[..], PieceName::NONE);
                    let index = LogIndex(listed.get_u64());
                    listed.copy_to_slice(&mut name.0);
                    (index, name)
                }));
        }
        Ok(base)
    }

    /// The names of all its pieces.
    pub(crate) fn pieces(&self) -> impl Iterator<Item = PieceName> {
        let blobs = self.blobs.iter().map(|(_, name)| *name);
        let own = [&self.head.rows, &self.head.lists].map(|names| PieceName::parse_all(names));
        let all = own.into_iter().flatten().chain(blobs);
        all.filter(|name| *name != PieceName::NONE)
    }

    /// The piece of a blob, if the state refers to it.
    pub(crate) fn blob(&self, index: LogIndex) -> Option<PieceName> {
        let at = self.blobs.binary_search_by_key(&index, |(index, _)| *index).ok()?;
        Some(self.blobs[at].1)
    }

    /// Checks that some pack has each piece of its rows.
    pub(crate) fn expect_rows(&self, catalog: &Catalog) -> Result<(), ArchiveError> {
        self.expect_pieces(&PieceName::parse_all(&self.head.rows), catalog)
    }

    /// Checks that the catalog has `pieces`. The fault counts all missing pieces of the base.
    fn expect_pieces(&self, pieces: &[PieceName], catalog: &Catalog) -> Result<(), ArchiveError> {
        match pieces.iter().all(|name| catalog.has(*name)) {
            true => Ok(()),
            false => self.expect_complete(catalog),
        }
    }

    /// Checks that some pack has each of its pieces.
    pub(crate) fn expect_complete(&self, catalog: &Catalog) -> Result<(), ArchiveError> {
        let pieces = self.pieces().filter(|name| !catalog.has(*name)).count() as u64;
        if pieces == 0 {
            return Ok(());
        }
        let present: HashSet<_> = catalog.packs().iter().map(|pack| pack.name.leaf()).collect();
        let absent = self.head.packs.iter().filter(|pack| !present.contains(*pack));
        let packs = absent.map(|pack| format!("packs/{}", pack.escape_debug())).collect();
        Err(Flaw::LacksPieces { pieces, packs }.into_error(&self.file))
    }
}

/// Counts the blobs of which no replica had an intact copy.
pub(crate) fn count_lost(blobs: &[Blob]) -> u64 {
    blobs.iter().filter(|(_, name)| *name == PieceName::NONE).count() as u64
}

/// Splits blobs, in ascending order, into lists. The indexes decide where a list ends, so a change affects only one list.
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
