//! Maps the pieces of a group to packs, and reads pieces. The heads of the packs are the only index.

use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;

use bytes::Bytes;
use futures::{StreamExt, TryStreamExt, stream};
use mail_model::GroupId;

use crate::error::{ArchiveError, Fault, FaultKind, map_read_error, run_blocking, split_fault};
use crate::frame::FileHeader;
use crate::key::BackupKey;
use crate::label::Archive;
use crate::limits::{ARCHIVE_READ_CONCURRENCY, READ_COALESCE_GAP_BYTES_MAX};
use crate::names::{FileName, PackName, PieceName};
use crate::pack::{self, Envelopes, Opener, Slot};

/// The parsed head of a pack.
pub(crate) struct Pack {
    pub(crate) name: PackName,
    /// The size of the pack file.
    pub(crate) bytes: u64,
    pub(crate) envelopes: Arc<Envelopes>,
    pub(crate) pieces: Vec<(PieceName, Slot)>,
}

/// The packs of one group, with about a hundred bytes of memory for each piece.
pub(crate) struct Catalog {
    archive: Archive,
    group: GroupId,
    packs: Vec<Pack>,
    /// For each piece, the latest pack that holds it and its position in that pack.
    pieces: HashMap<PieceName, (usize, usize)>,
    /// The older copies of the few pieces that are stored more than once, oldest first.
    older_copies: HashMap<PieceName, Vec<(usize, usize)>>,
}

/// The pieces that one request reads, each with its position in the caller's list.
struct ReadRequest {
    pack: usize,
    pieces: Vec<(usize, PieceName, Slot)>,
}

/// The position of a piece in the caller's list, and its plaintext.
type Fetched = (usize, Result<Bytes, Fault>);

impl Catalog {
    pub(crate) fn empty(archive: &Archive, group: GroupId) -> Self {
        Self {
            archive: archive.clone(),
            group,
            packs: Vec::new(),
            pieces: HashMap::new(),
            older_copies: HashMap::new(),
        }
    }

    /// Reads the heads of all packs. Skips packs that are truncated or have a damaged head.
    ///
    /// `prune` may move pieces concurrently. It writes the new pack before it deletes an old one, so a second listing finds any
    /// pack that the first listing missed.
    pub(crate) async fn load(archive: &Archive, group: GroupId) -> Result<Self, ArchiveError> {
        let read = |(name, bytes): (PackName, u64)| async move {
            let header = FileHeader::read(archive.destination(), &name.file(group), bytes).await;
            split_fault(header.and_then(|header| Pack::from_header(name, bytes, &header))).map(|pack| (name, pack.ok()))
        };
        let mut packs = BTreeMap::new();
        for _ in 0..2 {
            let mut files = archive.files(group).await?;
            files.retain(|(name, _)| !packs.contains_key(name));
            let new_packs = stream::iter(files).map(read).buffered(ARCHIVE_READ_CONCURRENCY).boxed();
            packs.extend(new_packs.try_collect::<Vec<_>>().await?);
        }
        let mut catalog = Self::empty(archive, group);
        packs.into_values().flatten().for_each(|pack| catalog.add(pack));
        Ok(catalog)
    }

    /// Reloads the catalog from the archive.
    pub(crate) async fn reload(&self) -> Result<Self, ArchiveError> {
        Self::load(&self.archive, self.group).await
    }

    /// Adds a pack that is no older than the others.
    pub(crate) fn add(&mut self, pack: Pack) {
        for (position, (name, _)) in pack.pieces.iter().enumerate() {
            if let Some(older) = self.pieces.insert(*name, (self.packs.len(), position)) {
                self.older_copies.entry(*name).or_default().push(older);
            }
        }
        self.packs.push(pack);
    }

    pub(crate) fn packs(&self) -> &[Pack] {
        &self.packs
    }

    pub(crate) fn has(&self, piece: PieceName) -> bool {
        self.pieces.contains_key(&piece)
    }

    /// The packs that have a piece, latest first.
    pub(crate) fn packs_of(&self, piece: PieceName) -> impl Iterator<Item = PackName> {
        self.copies(piece).map(|(pack, _)| self.packs[pack].name)
    }

    fn copies(&self, piece: PieceName) -> impl Iterator<Item = (usize, usize)> {
        let older = self.older_copies.get(&piece).into_iter().flatten().rev();
        self.pieces.get(&piece).into_iter().chain(older).copied()
    }

    /// Returns the plaintext of pieces, in the order of `names`. If a copy is damaged or missing, tries the next one.
    pub(crate) async fn read(&self, names: &[PieceName], key: Option<&BackupKey>) -> Result<Vec<Bytes>, ArchiveError> {
        let mut plaintexts = vec![Bytes::new(); names.len()];
        let (mut remaining, mut faults, mut copy) = (Vec::from_iter(0..names.len()), HashMap::<usize, Fault>::new(), 0);
        while !remaining.is_empty() {
            let mut locations = Vec::new();
            for number in remaining.drain(..) {
                let Some(location) = self.copies(names[number]).nth(copy) else {
                    let missing = || FaultKind::Missing.into_error(&PackName::folder(self.group));
                    return Err(faults.remove(&number).map_or_else(missing, Into::into));
                };
                locations.push((location, number));
            }
            let fetched = stream::iter(self.plan_reads(locations)).map(|read| self.fetch(read, key.cloned()));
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
    fn plan_reads(&self, mut locations: Vec<((usize, usize), usize)>) -> Vec<ReadRequest> {
        locations.sort_unstable();
        let mut reads: Vec<ReadRequest> = Vec::new();
        for ((pack, position), number) in locations {
            let (name, slot) = self.packs[pack].pieces[position];
            let piece = (number, name, slot);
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
    pub(crate) fn from_header(name: PackName, bytes: u64, header: &FileHeader) -> Result<Self, ArchiveError> {
        let (envelopes, pieces) = pack::contents(header)?;
        Ok(Self {
            name,
            bytes,
            envelopes: Arc::new(envelopes),
            pieces,
        })
    }
}

impl ReadRequest {
    fn end(&self) -> u64 {
        self.pieces.last().map_or(0, |(_, _, slot)| slot.range().end)
    }
}
