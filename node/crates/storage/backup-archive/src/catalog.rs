//! Maps the pieces of a group to packs, and reads pieces. The heads of the packs are the only index.

use std::cmp::Reverse;
use std::collections::{HashMap, HashSet};
use std::sync::Arc;

use bytes::Bytes;
use futures::{StreamExt, TryStreamExt, stream};
use mail_model::GroupId;
use parking_lot::RecursiveRwLock;

use crate::error::{ArchiveError, Fault, FaultKind, map_read_error, run_blocking, split_fault};
use crate::frame::FileHeader;
use crate::key::BackupKey;
use crate::label::Archive;
use crate::limits::{ARCHIVE_READ_CONCURRENCY, PACK_HEADS_BATCH_MAX, READ_COALESCE_GAP_BYTES_MAX};
use crate::names::{FileName, PackName, PieceName};
use crate::pack::{self, Envelopes, Opener, Slot};
use crate::piece_table::{PieceTable, Value};

/// A pack whose head is intact.
pub(crate) struct Pack {
    pub(crate) name: PackName,
    /// The size of the pack file.
    pub(crate) bytes: u64,
    pub(crate) envelopes: Arc<Envelopes>,
}

/// A pack and its pieces.
pub(crate) type PackHead = (Pack, Vec<(PieceName, Slot)>);

/// Which base snapshots have a piece, as far as the user of a catalog has [marked](Catalog::mark) them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Mark {
    Unused = 1,
    EarlierBase,
    LatestBase,
}

/// One stored copy of a piece.
#[derive(Clone, Copy)]
pub(crate) struct PieceCopy {
    /// The position in [`Catalog::packs`].
    pub(crate) pack: usize,
    pub(crate) slot: Slot,
    pub(crate) mark: Mark,
}

impl PieceCopy {
    /// The mark has the two lowest bits, and is never 0.
    fn encode(self) -> Value {
        let Slot { key, offset, len } = self.slot;
        let head = u32::try_from(self.pack << 2).unwrap_or(0) | self.mark as u32;
        let words = [head, key, offset, len].map(u32::to_le_bytes);
        std::array::from_fn(|at| words.as_flattened()[at])
    }

    fn decode(value: Value) -> Self {
        let [head, key, offset, len] = std::array::from_fn(|word| u32::from_le_bytes(value.as_chunks().0[word]));
        Self {
            pack: head as usize >> 2,
            slot: Slot { key, offset, len },
            mark: match head & 3 {
                3 => Mark::LatestBase,
                2 => Mark::EarlierBase,
                _ => Mark::Unused,
            },
        }
    }
}

/// Collects the packs of one group.
pub(crate) struct CatalogBuilder {
    packs: Vec<Pack>,
    pieces: PieceTable,
}

impl CatalogBuilder {
    pub(crate) fn new(archive: &Archive) -> Self {
        Self {
            packs: Vec::new(),
            pieces: PieceTable::new(&archive.spill),
        }
    }

    pub(crate) async fn add(mut self, heads: Vec<PackHead>) -> Result<Self, ArchiveError> {
        run_blocking(move || {
            for (head, pieces) in heads {
                let (pack, mark) = (self.packs.len(), Mark::Unused);
                for (name, slot) in pieces {
                    self.pieces.insert(name, PieceCopy { pack, slot, mark }.encode())?;
                }
                self.packs.push(head);
            }
            Ok(self)
        })
        .await
    }

    pub(crate) fn finish(self, archive: &Archive, group: GroupId) -> Catalog {
        Catalog {
            archive: archive.clone(),
            group,
            packs: self.packs.into(),
            pieces: Arc::new(RecursiveRwLock::new(self.pieces)),
        }
    }
}

/// The packs of one group. Cheap to clone. Its methods block, unless they are async.
#[derive(Clone)]
pub(crate) struct Catalog {
    archive: Archive,
    group: GroupId,
    packs: Arc<[Pack]>,
    pieces: Arc<RecursiveRwLock<PieceTable>>,
}

/// The pieces that one request reads, each with its position in the caller's list.
struct ReadRequest {
    pack: usize,
    pieces: Vec<(usize, PieceName, Slot)>,
}

/// The position of a piece in the caller's list, and its plaintext.
type Fetched = (usize, Result<Bytes, Fault>);

impl Catalog {
    /// Reads the heads of all packs. Skips packs that are truncated or have a damaged head.
    ///
    /// `prune` may move pieces concurrently. It writes the new pack before it deletes an old one, so a second listing finds any
    /// pack that the first listing missed.
    pub(crate) async fn load(archive: &Archive, group: GroupId) -> Result<Self, ArchiveError> {
        let read = |(name, bytes): (PackName, u64)| async move {
            let header = FileHeader::read(archive.destination(), &name.file(group), bytes).await;
            split_fault(header.and_then(|header| Pack::from_header(name, bytes, &header))).map(Result::ok)
        };
        let (mut builder, mut listed) = (CatalogBuilder::new(archive), HashSet::new());
        for _ in 0..2 {
            let mut files = archive.files(group).await?;
            files.retain(|(name, _)| listed.insert(*name));
            let heads = stream::iter(files).map(read).buffered(ARCHIVE_READ_CONCURRENCY);
            let mut batches = heads.try_chunks(PACK_HEADS_BATCH_MAX).boxed();
            while let Some(heads) = batches.try_next().await.map_err(|error| error.1)? {
                builder = builder.add(heads.into_iter().flatten().collect()).await?;
            }
        }
        Ok(builder.finish(archive, group))
    }

    /// Reloads the catalog from the archive.
    pub(crate) async fn reload(&self) -> Result<Self, ArchiveError> {
        Self::load(&self.archive, self.group).await
    }

    pub(crate) fn packs(&self) -> &[Pack] {
        &self.packs
    }

    pub(crate) fn has(&self, piece: PieceName) -> Result<bool, ArchiveError> {
        Ok(!self.pieces.read().get(piece)?.is_empty())
    }

    /// The copies of a piece, the one in the latest pack first.
    pub(crate) fn copies(&self, piece: PieceName) -> Result<Vec<PieceCopy>, ArchiveError> {
        let values = self.pieces.read().get(piece)?;
        let mut copies = Vec::from_iter(values.into_iter().map(PieceCopy::decode));
        copies.sort_by_key(|copy| Reverse(self.packs[copy.pack].name));
        Ok(copies)
    }

    /// Raises the mark of all copies of a piece.
    pub(crate) fn mark(&self, piece: PieceName, mark: Mark) -> Result<(), ArchiveError> {
        self.pieces.write().update(piece, |value| {
            let copy = PieceCopy::decode(value);
            let mark = copy.mark.max(mark);
            PieceCopy { mark, ..copy }.encode()
        })
    }

    /// Visits every copy of every piece. `visit` may call [`Catalog::copies`].
    pub(crate) fn scan(
        &self,
        mut visit: impl FnMut(PieceName, PieceCopy) -> Result<(), ArchiveError>,
    ) -> Result<(), ArchiveError> {
        self.pieces
            .read()
            .scan(|name, value| visit(name, PieceCopy::decode(value)))
    }

    /// Returns the plaintext of pieces, in the order of `names`. If a copy is damaged or missing, tries the next one.
    pub(crate) async fn read(&self, names: &[PieceName], key: Option<&BackupKey>) -> Result<Vec<Bytes>, ArchiveError> {
        let (catalog, sought) = (self.clone(), names.to_vec());
        let copies: Vec<_> = run_blocking(move || sought.iter().map(|name| catalog.copies(*name)).collect()).await?;
        let mut plaintexts = vec![Bytes::new(); names.len()];
        let (mut remaining, mut faults, mut copy) = (Vec::from_iter(0..names.len()), HashMap::<usize, Fault>::new(), 0);
        while !remaining.is_empty() {
            let mut locations = Vec::new();
            for number in remaining.drain(..) {
                let Some(location) = copies[number].get(copy) else {
                    let missing = || FaultKind::Missing.into_error(&PackName::folder(self.group));
                    return Err(faults.remove(&number).map_or_else(missing, Into::into));
                };
                locations.push((location.pack, (number, names[number], location.slot)));
            }
            let fetched = stream::iter(Self::plan_reads(locations)).map(|read| self.fetch(read, key.cloned()));
            let mut fetched = fetched.buffer_unordered(ARCHIVE_READ_CONCURRENCY).boxed();
            while let Some(pieces) = fetched.try_next().await? {
                for (number, piece) in pieces {
                    match piece {
                        Ok(bytes) => plaintexts[number] = bytes,
                        Err(fault) => {
                            // `prune` may have moved a missing copy, so that fault takes precedence: the caller must see it.
                            if fault.kind == FaultKind::Missing || !faults.contains_key(&number) {
                                faults.insert(number, fault);
                            }
                            remaining.push(number);
                        }
                    }
                }
            }
            copy += 1;
        }
        Ok(plaintexts)
    }

    /// Plans the read requests for these copies. Nearby pieces of a pack share one request.
    fn plan_reads(mut locations: Vec<(usize, (usize, PieceName, Slot))>) -> Vec<ReadRequest> {
        locations.sort_unstable_by_key(|(pack, (_, _, slot))| (*pack, slot.offset));
        let mut reads: Vec<ReadRequest> = Vec::new();
        for (pack, piece @ (_, _, slot)) in locations {
            match reads.last_mut() {
                Some(read) if read.pack == pack && slot.range().start <= read.end() + READ_COALESCE_GAP_BYTES_MAX => {
                    read.pieces.push(piece);
                }
                _ => reads.push(ReadRequest {
                    pack,
                    pieces: vec![piece],
                }),
            }
        }
        reads
    }

    async fn fetch(&self, read: ReadRequest, key: Option<BackupKey>) -> Result<Vec<Fetched>, ArchiveError> {
        let pack = &self.packs[read.pack];
        let (file, envelopes) = (pack.name.file(self.group), pack.envelopes.clone());
        let start = read.pieces.first().map_or(0, |(_, _, slot)| slot.range().start);
        let part = self.archive.destination().read(&file, Some(start..read.end())).await;
        let part = split_fault(part.map_err(|error| map_read_error(&file, error)))?;
        run_blocking(move || {
            let mut opener = Opener::new(&envelopes, key.as_ref())?;
            let mut open = |name, slot: Slot| {
                let stored = slot.slice_of(part.as_ref().map_err(Fault::clone)?, start);
                let plain = stored.and_then(|stored| opener.open(name, slot, stored));
                plain.ok_or_else(|| FaultKind::Damaged.in_file(&file))
            };
            let pieces = read.pieces.into_iter();
            Ok(pieces.map(|(number, name, slot)| (number, open(name, slot))).collect())
        })
        .await
    }
}

impl Pack {
    pub(crate) fn from_header(name: PackName, bytes: u64, header: &FileHeader) -> Result<PackHead, ArchiveError> {
        let (envelopes, pieces) = pack::contents(header)?;
        let envelopes = Arc::new(envelopes);
        Ok((Self { name, bytes, envelopes }, pieces))
    }
}

impl ReadRequest {
    fn end(&self) -> u64 {
        self.pieces.last().map_or(0, |(_, _, slot)| slot.range().end)
    }
}
