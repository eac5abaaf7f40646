//! Moves pieces into packs: new ones while they are still in the database's memory, those in blob files (`blob_garbage.rs`), and
//! those that share an extent with a deleted piece (`sweep.rs`).
//!
//! Invariants
//! - Until the last step of a move, the piece stays where it was. So a full disk only postpones the move.
//! - A pack is appended to only in the opening that created it, and only until an append fails. So its end is always known.
//! - A pack's number is at least that of a new, durable batch. So numbers never repeat, not even in a renewed database.

use std::collections::BTreeMap;
use std::io;

use mail_model::{GroupId, ReplicaId};
use parking_lot::MutexGuard;

use super::format::{self, NewPiece, PackId};
use super::{Packs, Reference, Writes};
use crate::committer::Core;
use crate::engine::{Batch, Column};
use crate::error::{ErrorClass, ShelfError};
use crate::incident::Reread;
use crate::key::{self, BlobKey};
use crate::limits::{
    PACK_BLOCK_BYTES, PACK_BYTES_MAX, PACK_FREE_BYTES_MIN, PACK_MOVE_BYTES_MIN, PACK_PAGE_BYTES, PACK_PAGE_PIECES,
    PACKS_PER_DISK, RECENT_PIECES_MAX, REREADS_MAX,
};
use crate::load;

const WRITE: &str = "write pack";

/// The pack that a group appends to.
#[derive(Clone, Copy)]
pub(super) struct OpenPack {
    pub(super) id: PackId,
    pub(super) blocks: u64,
}

/// Pieces of one replica that were written in this opening, and not moved yet.
#[derive(Default)]
pub(super) struct RecentPieces {
    keys: Vec<BlobKey>,
    bytes: usize,
}

impl Writes {
    /// A piece that is not recorded is moved later, with its blob file.
    pub(super) fn record_new_piece(&mut self, key: &[u8], bytes: usize) {
        if let (Ok(key), Some(replica)) = (BlobKey::try_from(key), key::replica_of(key)) {
            let recent = self.recent.entry(replica).or_default();
            if recent.keys.len() < RECENT_PIECES_MAX {
                recent.keys.push(key);
                recent.bytes += bytes;
            }
        }
    }
}

/// Where the pieces to move are.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Source {
    Database,
    Packs,
}

/// The result of moving one page.
#[derive(Default)]
pub(crate) struct Moved {
    /// The number of keys that are dealt with.
    pub(crate) keys: usize,
    pub(crate) bytes: usize,
    /// The last of those keys, if its piece is damaged. It stays where it is.
    pub(crate) damaged: Option<BlobKey>,
}

/// A page whose pieces are in a pack, and have no references yet.
pub(super) struct CopiedPage<'p> {
    _open_packs: MutexGuard<'p, BTreeMap<GroupId, OpenPack>>,
    source: Source,
    references: Vec<(BlobKey, Reference)>,
    moved: Moved,
}

impl Packs {
    /// Moves the recent pieces of each replica that has enough of them to be worth a sync. Returns whether there were any.
    pub(crate) fn move_all_recent(&self, core: &Core) -> Result<bool, ShelfError> {
        let (replicas, mut has_moved) = (Vec::from_iter(self.writes.lock().recent.keys().copied()), false);
        for replica in replicas {
            has_moved |= self.move_recent(core, replica, PACK_MOVE_BYTES_MIN)?;
        }
        Ok(has_moved)
    }

    /// Moves the recent pieces of a replica if they have `bytes_min`, or fill a page. Returns whether they did.
    pub(crate) fn move_recent(&self, core: &Core, replica: ReplicaId, bytes_min: usize) -> Result<bool, ShelfError> {
        let is_due = |recent: &RecentPieces| recent.bytes >= bytes_min || recent.keys.len() >= PACK_PAGE_PIECES;
        let recent = {
            let all = &mut self.writes.lock().recent;
            let is_due = all.get(&replica).is_some_and(is_due);
            is_due.then(|| all.remove(&replica)).flatten()
        };
        let Some(RecentPieces { mut keys, .. }) = recent else {
            return Ok(false);
        };
        keys.sort_unstable();
        keys.dedup();
        let mut rest = &keys[..];
        while !rest.is_empty() {
            core.check_open()?;
            match self.move_page(core, rest, Source::Database) {
                Ok(moved) => rest = &rest[moved.keys..],
                Err(error) if error.class() == ErrorClass::Full => return core.check().map(|()| false),
                Err(error) => return Err(error),
            }
        }
        Ok(true)
    }

    /// Moves the pieces of the first `keys`: at least one, and as many as fill a page. The keys must belong to one group.
    ///
    /// # Errors
    /// `Full` if the disk lacks space, which does not fail the shelf.
    pub(crate) fn move_page(&self, core: &Core, keys: &[BlobKey], source: Source) -> Result<Moved, ShelfError> {
        let page = self.copy_page(core, keys, source)?;
        self.write_references(core, page)
    }

    pub(super) fn copy_page(
        &self,
        core: &Core,
        keys: &[BlobKey],
        source: Source,
    ) -> Result<CopiedPage<'_>, ShelfError> {
        let mut open_packs = self.open_packs.lock();
        let (pieces, slots, moved) = self.read_page(core, keys, source)?;
        let mut references = Vec::new();
        if let Some(first) = pieces.first()
            && let Some(row) = load::row(core, first.replica)?
        {
            let appended = self.append(core, &mut open_packs, row.group(), &pieces);
            let appended = appended.inspect_err(|_| self.request_sweep(first.replica))?;
            references.extend(slots.into_iter().map(|(key, position)| (key, appended[position])));
        }
        Ok(CopiedPage {
            _open_packs: open_packs,
            source,
            references,
            moved,
        })
    }

    /// Returns the pieces, and the position of each key's piece among them. Adjacent keys with the same piece share it.
    fn read_page(&self, core: &Core, keys: &[BlobKey], source: Source) -> Result<ReadPage, ShelfError> {
        let engine = match source {
            Source::Database => core.database()?,
            Source::Packs => core.engine()?,
        };
        let (mut pieces, mut slots, mut moved) = (Vec::<NewPiece>::new(), Vec::new(), Moved::default());
        self.writes.lock().moving.clear();
        for key in keys {
            let (replica, index) = key::blob_parts(key);
            let previous = pieces.last().filter(|previous| previous.index == index);
            if previous.is_none() && (moved.bytes >= PACK_PAGE_BYTES || moved.keys >= PACK_PAGE_PIECES) {
                break;
            }
            moved.keys += 1;
            self.writes.lock().moving.insert(*key);
            let record = match engine.get(Column::Blob, key) {
                Ok(Some(record)) => record,
                Ok(None) => continue,
                Err(error) if error.is_damaged_blob() => {
                    moved.damaged = Some(*key);
                    break;
                }
                Err(error) => return Err(core.handle_read_error(error)),
            };
            if previous.is_none_or(|previous| previous.record != record) {
                moved.bytes += record.len();
                pieces.push(NewPiece { replica, index, record });
            }
            slots.push((*key, pieces.len() - 1));
        }
        Ok((pieces, slots, moved))
    }

    /// Ends a move. The batch needs no sync: if a crash loses it, the pieces are where they were.
    pub(super) fn write_references(&self, core: &Core, page: CopiedPage<'_>) -> Result<Moved, ShelfError> {
        let (database, mut batch) = (core.database()?, Batch::new());
        let mut writes = self.writes.lock();
        for (key, reference) in &page.references {
            if !writes.moving.contains(key) {
                writes.shrunk.insert(key::blob_parts(key).0);
                continue;
            }
            batch.put(Column::Reference, key, reference.seal(key));
            if page.source == Source::Database {
                batch.delete(Column::Blob, key);
            }
        }
        writes.moving.clear();
        let written = if batch.is_empty() {
            Ok(())
        } else {
            database.write(&batch)
        };
        drop(writes);
        written.map_err(|error| core.fail(error))?;
        let shelf = self.label.name.to_string();
        metrics::counter!("shelf_packed_bytes_total", "shelf" => shelf).increment(page.moved.bytes as u64);
        Ok(page.moved)
    }

    /// Appends pieces to the group's open pack, syncs them and reads them back.
    fn append(
        &self,
        core: &Core,
        open_packs: &mut BTreeMap<GroupId, OpenPack>,
        group: GroupId,
        pieces: &[NewPiece],
    ) -> Result<Vec<Reference>, ShelfError> {
        let usage = core.pack_disk_usage()?;
        if usage.is_some_and(|usage| usage.disk_free_bytes < PACK_FREE_BYTES_MIN) {
            return Err(ShelfError::new(
                &self.label,
                ErrorClass::Full,
                WRITE,
                "the disk is full",
            ));
        }
        let disk_bytes = usage.map_or(0, |usage| usage.disk_bytes_at(1_000));
        let bytes_max = (disk_bytes / PACKS_PER_DISK).clamp(PACK_PAGE_BYTES as u64, PACK_BYTES_MAX);
        let mut pack = match open_packs.remove(&group) {
            Some(pack) if format::block_offset(pack.blocks) < bytes_max => pack,
            _ => self.create_pack(core, group)?,
        };
        let ((bytes, references), offset) = (
            format::encode(pack.id, pack.blocks, pieces),
            format::block_offset(pack.blocks),
        );
        let written = self.files.write(pack.id, offset, &bytes);
        written.map_err(|error| self.write_error(core, pack.id, &error))?;
        self.read_back(core, pack.id, offset, &bytes)?;
        pack.blocks += (bytes.len() / PACK_BLOCK_BYTES) as u64;
        open_packs.insert(group, pack);
        Ok(references)
    }

    fn create_pack(&self, core: &Core, group: GroupId) -> Result<OpenPack, ShelfError> {
        // The pack must not land in a bare mount point.
        core.check_access()?;
        let numbers = self.files.numbers(group).map_err(|error| self.list_error(&error))?;
        core.write_synced(&Batch::new())?;
        let number = numbers
            .into_iter()
            .fold(core.sequence(), |next, used| next.max(used.saturating_add(1)));
        let id = PackId { group, number };
        self.files
            .create(id)
            .map_err(|error| self.write_error(core, id, &error))?;
        Ok(OpenPack { id, blocks: 0 })
    }

    /// Compares what is on the disk with what was written. A difference counts as a misread, and ends only this move.
    fn read_back(&self, core: &Core, pack: PackId, offset: u64, written: &[u8]) -> Result<(), ShelfError> {
        let is_same = |_: &u32| {
            self.files.evict(pack, offset, written.len());
            self.files
                .read(pack, offset, written.len())
                .is_ok_and(|read| read == written)
        };
        let outcome = match (1..=1 + REREADS_MAX).find(is_same) {
            Some(1) => return Ok(()),
            Some(attempt) => Reread::RightAt(attempt),
            None => Reread::WrongEachTime,
        };
        let path = self.files.path(pack);
        let detail = format_args!("{} does not read back as it was written", path.display());
        let error = ShelfError::damage(&self.label, WRITE, detail);
        core.record_incident(Column::Blob, error.clone(), outcome);
        if outcome == Reread::WrongEachTime {
            Err(error)
        } else {
            Ok(())
        }
    }

    /// Fails the shelf, unless it only lacks space, memory or file descriptors.
    pub(super) fn write_error(&self, core: &Core, pack: PackId, error: &io::Error) -> ShelfError {
        let error = ShelfError::directory_io(&self.label, WRITE, &self.files.path(pack), error);
        match error.class() {
            ErrorClass::Full | ErrorClass::Refused => error,
            _ => core.fail(error),
        }
    }

    pub(super) fn list_error(&self, error: &io::Error) -> ShelfError {
        ShelfError::directory_io(&self.label, "list packs", &self.files.root(), error)
    }
}

type ReadPage = (Vec<NewPiece>, Vec<(BlobKey, usize)>, Moved);
