//! Splits a state into pieces, and packs the new pieces. Its calls block, but it does not use the destination.

use std::collections::{BTreeSet, HashSet};
use std::mem;
use std::sync::Arc;

use mail_model::LogIndex;

use crate::base::{Audit, Base, BaseHead, Blob, ListEncoder};
use crate::error::ArchiveError;
use crate::key::SealingKey;
use crate::limits::{PACK_BYTES, ROWS_PIECE_BYTES, ROWS_PIECE_BYTES_MAX};
use crate::names::{FileName, PackName, PieceName};
use crate::pack::Packer;
use crate::pairs;
use crate::piece_table::PieceTable;
use crate::spill::SpillPolicy;
use crate::verify::ReusableData;
use crate::writer::{BaseStart, MissingBlobs};

pub(crate) struct Chunker {
    key: SealingKey,
    reusable: ReusableData,
    /// The latest base snapshot, if the new state descends from it.
    ancestor: Option<Arc<Base>>,
    /// The pieces that this base snapshot has added to the archive.
    added: PieceTable,
    used_packs: HashSet<PackName>,
    open_pack: (PackName, Packer),
    pub(crate) full_packs: Vec<(PackName, Packer)>,
    /// The rows that are in no piece yet.
    rows: Vec<u8>,
    row_pieces: Vec<u8>,
    /// The blobs of the present page.
    blobs: Vec<Blob>,
    list: ListEncoder,
    list_pieces: Vec<u8>,
    /// The new lists that are in no pack yet, and their size. Lists change often, and `prune` rewrites each pack that has an
    /// outdated one. So they are kept together.
    new_lists: (Vec<(PieceName, Vec<u8>)>, usize),
    lost_blobs: u64,
}

impl Chunker {
    pub(crate) fn new(
        key: SealingKey,
        reusable: ReusableData,
        ancestor: Option<Arc<Base>>,
        spill: &SpillPolicy,
        time_ms: u64,
    ) -> Self {
        Self {
            key,
            reusable,
            ancestor,
            added: PieceTable::new(spill),
            used_packs: HashSet::new(),
            open_pack: (PackName::new(time_ms), Packer::default()),
            full_packs: Vec::new(),
            rows: Vec::new(),
            row_pieces: Vec::new(),
            blobs: Vec::new(),
            list: ListEncoder::default(),
            list_pieces: Vec::new(),
            new_lists: (Vec::new(), 0),
            lost_blobs: 0,
        }
    }

    /// Returns whether an earlier base snapshot has stored a piece that may be reused. If so, marks its pack as used.
    fn try_reuse(&mut self, name: PieceName) -> Result<bool, ArchiveError> {
        let pack = self.reusable.pack_of(name)?;
        self.used_packs.extend(pack);
        Ok(pack.is_some())
    }

    /// Returns whether the caller must store a piece.
    fn is_new(&mut self, name: PieceName) -> Result<bool, ArchiveError> {
        Ok(!self.try_reuse(name)? && self.added.insert_new(name)?)
    }

    /// Each row alone decides whether it ends a piece (content-defined chunking). So a changed row affects at most two pieces.
    pub(crate) fn add_row(&mut self, key: &[u8], value: &[u8]) -> Result<(), ArchiveError> {
        pairs::push(&mut self.rows, key, value);
        let ends_piece = self.key.row_hash(key) % u64::from(ROWS_PIECE_BYTES) < (key.len() + value.len()) as u64;
        if ends_piece || self.rows.len() >= ROWS_PIECE_BYTES_MAX {
            self.end_rows()
        } else {
            Ok(())
        }
    }

    fn end_rows(&mut self) -> Result<(), ArchiveError> {
        if !self.rows.is_empty() {
            let name = self.add_sealed(&pairs::compress(&self.rows)?)?;
            self.row_pieces.extend(name.0);
            self.rows.clear();
        }
        Ok(())
    }

    fn ancestor_pieces(&self, indexes: &[LogIndex]) -> Result<Vec<Option<PieceName>>, ArchiveError> {
        let pieces = self.ancestor.as_ref().map(|ancestor| ancestor.pieces_of(indexes));
        pieces.unwrap_or_else(|| Ok(vec![None; indexes.len()]))
    }

    /// See [`crate::BaseWriter::add_known_blobs`].
    pub(crate) fn add_known_blobs(&mut self, indexes: &[LogIndex]) -> Result<MissingBlobs, ArchiveError> {
        self.end_page()?;
        let mut missing = MissingBlobs::default();
        for (index, piece) in indexes.iter().zip(self.ancestor_pieces(indexes)?) {
            match piece {
                Some(PieceName::NONE) => missing.lost_before.push(*index),
                Some(name) if self.try_reuse(name)? => self.blobs.push((*index, name)),
                _ => missing.new.push(*index),
            }
        }
        Ok(missing)
    }

    /// A blob without a record keeps the piece that it had, since a damaged pack may hold the last copy.
    pub(crate) fn add_blob(&mut self, index: LogIndex, record: Option<&[u8]>) -> Result<(), ArchiveError> {
        let name = match record {
            Some(record) => self.add_sealed(record)?,
            None => {
                self.lost_blobs += 1;
                match self.ancestor_pieces(&[index])?.pop().flatten() {
                    Some(name) if self.reusable.catalog.has(name)? => name,
                    _ => PieceName::NONE,
                }
            }
        };
        self.blobs.push((index, name));
        Ok(())
    }

    fn end_page(&mut self) -> Result<(), ArchiveError> {
        self.blobs.sort_unstable();
        for blob in mem::take(&mut self.blobs) {
            if let Some(list) = self.list.push(blob) {
                self.add_list(list)?;
            }
        }
        Ok(())
    }

    fn add_list(&mut self, list: Vec<u8>) -> Result<(), ArchiveError> {
        let name = PieceName::from_unsealed(&list);
        self.list_pieces.extend(name.0);
        if self.is_new(name)? {
            self.new_lists.1 += list.len();
            self.new_lists.0.push((name, list));
        }
        if self.new_lists.1 >= PACK_BYTES {
            self.end_pack();
            self.pack_lists();
        }
        Ok(())
    }

    /// Adds the new lists to the open pack, and ends that.
    fn pack_lists(&mut self) {
        for (name, list) in mem::take(&mut self.new_lists).0 {
            self.open_pack.1.add_unsealed(name, &list);
        }
        self.end_pack();
    }

    fn add_sealed(&mut self, plaintext: &[u8]) -> Result<PieceName, ArchiveError> {
        let name = self.key.name_of(plaintext);
        if self.is_new(name)? {
            self.open_pack.1.seal(name, plaintext, &self.key)?;
            if self.open_pack.1.is_full() {
                self.end_pack();
            }
        }
        Ok(name)
    }

    fn end_pack(&mut self) {
        if !self.open_pack.1.is_empty() {
            self.used_packs.insert(self.open_pack.0);
            let next = (PackName::new(self.open_pack.0.time_ms), Packer::default());
            self.full_packs.push(mem::replace(&mut self.open_pack, next));
        }
    }

    /// Packs the remaining data, and returns the head of the base snapshot.
    pub(crate) fn finish(&mut self, start: BaseStart, run_number: u64) -> Result<BaseHead, ArchiveError> {
        self.end_rows()?;
        self.end_page()?;
        if let Some(list) = self.list.finish() {
            self.add_list(list)?;
        }
        self.pack_lists();
        let packs: BTreeSet<_> = self.used_packs.iter().map(PackName::leaf).collect();
        Ok(BaseHead {
            level: start.level,
            groups: start.groups,
            ends_gap: start.ends_gap,
            rows: mem::take(&mut self.row_pieces),
            lists: mem::take(&mut self.list_pieces),
            packs: packs.into_iter().collect(),
            audit: Some(Audit {
                run_number,
                lost_blobs: self.lost_blobs,
            }),
        })
    }
}
