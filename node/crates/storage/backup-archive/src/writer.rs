//! Adds segments and base snapshots to an archive. Any number of nodes may write concurrently, even for the same group, and while
//! `prune` runs.
//!
//! Invariants
//! - A new base snapshot relies only on the pieces that `verify.rs` allows. It rewrites all other pieces, which repairs data that
//!   the destination has lost. If no replica has such a piece either, the snapshot keeps the piece's name, since a damaged pack
//!   may hold the last copy. The piece counts as lost.
//! - A new base snapshot reuses the latest snapshot's piece for an index only if the files prove that both states share one
//!   history.
//! - If a file's name already exists, the file counts as written only if the existing file is intact.

use std::cmp::Reverse;
use std::collections::{BTreeSet, HashMap, HashSet};
use std::mem;
use std::sync::Arc;

use bytes::Bytes;
use futures::{StreamExt, TryStreamExt, stream};
use mail_model::{GroupId, LevelMark, LogIndex, LogPosition};
use tokio::task::JoinSet;

use crate::base::{self, Audit, Base, BaseHead, Blob, Row};
use crate::catalog::Catalog;
use crate::destination::LABELS;
use crate::error::{ArchiveError, run_blocking, split_fault};
use crate::history::History;
use crate::key::SealingKey;
use crate::label::{Archive, read_label};
use crate::limits::{
    ARCHIVE_READ_CONCURRENCY, RECEIPTS_ADDED_MAX, ROWS_PIECE_BYTES, ROWS_PIECE_BYTES_MAX, VERIFY_ALL_BYTES, VERIFY_RUNS,
};
use crate::names::{FileName, PackName, PieceName, SegmentName};
use crate::pack::Packer;
use crate::receipt::Receipt;
use crate::segment::{self, Entry};
use crate::verify::{ReusableData, VerifySelection};
use crate::{frame, pairs};

/// Adds segments and base snapshots to an archive. Cheap to clone.
#[derive(Clone)]
pub struct Writer {
    archive: Archive,
    key: SealingKey,
    /// [`VERIFY_ALL_BYTES`], unless a test lowers it.
    pub(crate) verify_all_bytes: u64,
    verify_runs: u64,
}

/// Describes the state that a new base snapshot stores.
#[derive(Clone, Debug)]
pub struct BaseStart {
    /// The group.
    pub group: GroupId,
    /// The log position of the group's state.
    pub position: LogPosition,
    /// The level of that state.
    pub level: LevelMark,
    /// All groups of the cluster, so that `check` can detect a missing group.
    pub groups: Vec<GroupId>,
    /// Whether the cluster has left a gap in the log since the previous base snapshot.
    pub ends_gap: bool,
}

impl Writer {
    /// A writer for an archive that is sealed to this key.
    ///
    /// # Errors
    /// [`ArchiveError::OtherKey`].
    pub fn new(archive: Archive, key: SealingKey) -> Result<Self, ArchiveError> {
        archive.expect_key(&key)?;
        Ok(Self {
            archive,
            key,
            verify_all_bytes: VERIFY_ALL_BYTES,
            verify_runs: VERIFY_RUNS,
        })
    }

    /// Spreads the verification of the older packs over this many base snapshots, instead of [`VERIFY_RUNS`].
    pub fn set_verify_runs(&mut self, runs: u32) {
        self.verify_runs = runs.max(1).into();
    }

    /// Adds the committed entries that `name` describes. Returns the bytes added, once they are durable.
    ///
    /// # Errors
    /// An error from the destination, or a fault in an existing file with this name.
    pub async fn write_segment(
        &self,
        group: GroupId,
        name: SegmentName,
        entries: Vec<Entry>,
    ) -> Result<u64, ArchiveError> {
        let (file, key) = (name.file(group), self.key.clone());
        let (file, bytes) =
            run_blocking(move || segment::encode(&file, &entries, &key).map(|bytes| (file, bytes))).await?;
        let added = frame::put(self.archive.destination(), &file, bytes, Some(&self.key)).await?;
        Receipt::Segment(name).write(&self.archive, group, &self.key).await?;
        Ok(added)
    }

    /// Records that the entries after this state cannot be archived. The record applies until the archive has a later state.
    ///
    /// # Errors
    /// If the destination returns an error.
    pub async fn record_stall(&self, group: GroupId, after: LogPosition) -> Result<(), ArchiveError> {
        Receipt::Stall(after).write(&self.archive, group, &self.key).await
    }

    /// Verifies the file of a base snapshot, and returns the number of its blobs of which no replica had an intact copy. For the
    /// system group, also verifies both copies of the label.
    ///
    /// # Errors
    /// A fault in one of these files, or an error from the destination.
    pub async fn verify_base(&self, group: GroupId, base: LogPosition) -> Result<u64, ArchiveError> {
        let (archive, key) = (&self.archive, Some(&self.key));
        if group == GroupId::SYSTEM {
            for file in LABELS {
                read_label(archive.destination(), file).await?;
            }
        }
        if let Some(audit) = BaseHead::read(archive, &base.file(group), key).await?.audit {
            return Ok(audit.lost_blobs);
        }
        // Release 0.11.0 did not record the number of lost blobs, so count them here.
        let catalog = Catalog::load(archive, group).await?;
        Ok(base::count_lost(
            &Base::read(archive, &catalog, (group, base), key).await?.blobs,
        ))
    }

    /// Begins a base snapshot. First verifies a subset of the packs, and calls `progress` after each pack. If the log up to the
    /// snapshot is not archived yet, the writer requests every blob. If the snapshot is never finished, the next snapshot reuses
    /// its packs.
    ///
    /// # Errors
    /// If the destination returns an error.
    pub async fn begin_base(&self, start: BaseStart, progress: &(dyn Fn() + Sync)) -> Result<BaseWriter, ArchiveError> {
        let (archive, group) = (&self.archive, start.group);
        let (history, receipts) = archive.history_and_receipts(group).await?;
        self.add_receipts(group, &history, receipts, progress).await?;
        let catalog = Catalog::load(archive, group).await?;
        let (position, mut latest) = (history.bases().last().copied(), None);
        if let Some(position) = position {
            latest = split_fault(Base::read(archive, &catalog, (group, position), Some(&self.key)).await)?
                .ok()
                .map(Arc::new);
        }
        let audit = latest.as_ref().and_then(|base| base.head.audit);
        let selection = VerifySelection {
            // While nodes of release 0.11.0 write some of the base snapshots, the rotation must not always restart at the same
            // subset.
            run_number: audit.map_or(start.position.entry.index.0, |audit| audit.run_number.wrapping_add(1)),
            runs: self.verify_runs,
            // Only a base snapshot of a later state advances the rotation.
            verify_all_bytes_max: if position < Some(start.position) {
                self.verify_all_bytes
            } else {
                u64::MAX
            },
        };
        let latest_ms = position.map_or(0, |latest| latest.time_ms);
        let reusable_data = Arc::new(ReusableData {
            catalog,
            latest,
            latest_ms,
        });
        let reusable_pieces = reusable_data.verify((archive, group), selection, progress).await?;
        let entry = start.position.entry;
        let is_descendant = run_blocking(move || Ok(history.descends_from_latest_base(entry))).await?;
        Ok(BaseWriter {
            chunker: Some(Box::new(Chunker::new(
                self.key.clone(),
                reusable_pieces,
                start.position.time_ms,
            ))),
            ancestor: reusable_data.latest.clone().filter(|_| is_descendant),
            reusable: reusable_data,
            run_number: selection.run_number,
            writer: self.clone(),
            start,
            uploads: JoinSet::new(),
            added_bytes: 0,
        })
    }

    /// Writes receipts that are missing because of a crash, the destination or an older release, latest first.
    async fn add_receipts(
        &self,
        group: GroupId,
        history: &History,
        existing: Vec<Receipt>,
        progress: &(dyn Fn() + Sync),
    ) -> Result<(), ArchiveError> {
        let mut missing =
            Vec::from_iter(Receipt::expected_for(history).filter(|expected| existing.binary_search(expected).is_err()));
        missing.sort_unstable_by_key(|receipt| Reverse(receipt.entry()));
        missing.truncate(RECEIPTS_ADDED_MAX);
        let writes = stream::iter(missing).map(|receipt| receipt.write(&self.archive, group, &self.key));
        let mut writes = writes.buffer_unordered(ARCHIVE_READ_CONCURRENCY).boxed();
        while writes.try_next().await?.is_some() {
            progress();
        }
        Ok(())
    }
}

/// Writes one base snapshot. The writer is unusable after an error. Dropping the writer cancels its upload.
pub struct BaseWriter {
    writer: Writer,
    start: BaseStart,
    ancestor: Option<Arc<Base>>,
    reusable: Arc<ReusableData>,
    run_number: u64,
    /// `None` while the chunker runs on a blocking thread.
    chunker: Option<Box<Chunker>>,
    /// At most one upload, which runs while the next pack is built.
    uploads: JoinSet<Result<u64, ArchiveError>>,
    added_bytes: u64,
}

impl BaseWriter {
    /// Adds the next rows of the state, in the order of their keys.
    ///
    /// # Errors
    /// If the destination returns an error.
    pub async fn add_rows(&mut self, rows: Vec<Row>) -> Result<(), ArchiveError> {
        self.run_chunker(move |chunker| rows.iter().try_for_each(|(key, value)| chunker.add_row(key, value)))
            .await
    }

    /// Adds those blobs of the state that the archive is known to have. Returns the others, for [`BaseWriter::add_blobs`].
    pub fn add_known_blobs(&mut self, blobs: &[LogIndex]) -> Vec<LogIndex> {
        let mut missing = blobs.to_vec();
        if let (Some(ancestor), Some(chunker)) = (&self.ancestor, &mut self.chunker) {
            missing.retain(|index| {
                let reused_piece = ancestor.blob(*index).filter(|name| chunker.try_reuse(*name));
                chunker.blobs.extend(reused_piece.map(|name| (*index, name)));
                reused_piece.is_none()
            });
        }
        missing
    }

    /// Whether the previous base snapshot already recorded that no replica has an intact copy of this blob.
    #[must_use]
    pub fn was_lost(&self, index: LogIndex) -> bool {
        self.ancestor_piece(index) == Some(PieceName::NONE)
    }

    fn ancestor_piece(&self, index: LogIndex) -> Option<PieceName> {
        self.ancestor.as_ref()?.blob(index)
    }

    /// Adds blobs with their records, in any order. `None` means that no replica has an intact copy.
    ///
    /// # Errors
    /// If the destination returns an error.
    pub async fn add_blobs(&mut self, blobs: Vec<(LogIndex, Option<Bytes>)>) -> Result<(), ArchiveError> {
        let last_copy = |index| {
            self.ancestor_piece(index)
                .filter(|name| self.reusable.catalog.has(*name))
        };
        let lost = blobs.iter().filter(|(_, record)| record.is_none());
        let lost = Vec::from_iter(lost.map(|(index, _)| (*index, last_copy(*index).unwrap_or(PieceName::NONE))));
        self.run_chunker(move |chunker| {
            chunker.lost_blobs += lost.len() as u64;
            chunker.blobs.extend(lost);
            for (index, record) in blobs {
                if let Some(record) = record {
                    let name = chunker.add_sealed(&record)?;
                    chunker.blobs.push((index, name));
                }
            }
            Ok(())
        })
        .await
    }

    /// The number of bytes that this writer has added to the destination so far.
    #[must_use]
    pub fn added_bytes(&self) -> u64 {
        self.added_bytes
    }

    /// Writes the remaining packs, and then the base snapshot file. Returns the total number of bytes added, once they are
    /// durable.
    ///
    /// # Errors
    /// An error from the destination. If the name already exists: a fault in the existing file, or [`ArchiveError::NameTaken`].
    pub async fn finish(mut self) -> Result<u64, ArchiveError> {
        let (start, run_number) = (self.start.clone(), self.run_number);
        let head = self
            .run_chunker(move |chunker| chunker.finish(start, run_number))
            .await?;
        self.wait_for_upload().await?;
        let (Writer { archive, key, .. }, BaseStart { group, position, .. }) = (&self.writer, &self.start);
        let file = position.file(*group);
        let bytes = frame::encode(&file, &head, &[], Some(key))?;
        let mut added = bytes.len() as u64;
        if !frame::create(archive.destination(), &file, bytes).await? {
            // Only this snapshot's pieces are known to be stored, so the existing file must list the same pieces.
            let existing = BaseHead::read(archive, &file, Some(key)).await?;
            if existing.rows != head.rows || existing.lists != head.lists {
                return Err(ArchiveError::NameTaken(file));
            }
            added = 0;
        }
        Receipt::Base(*position).write(archive, *group, key).await?;
        Ok(self.added_bytes + added)
    }

    /// Runs `task` on the `Chunker`, and uploads the packs that the chunker has filled.
    async fn run_chunker<T: Send + 'static>(
        &mut self,
        task: impl FnOnce(&mut Chunker) -> Result<T, ArchiveError> + Send + 'static,
    ) -> Result<T, ArchiveError> {
        let mut chunker = self.chunker.take().ok_or(ArchiveError::Failed("an earlier step"))?;
        let (outcome, mut chunker) = run_blocking(move || Ok((task(&mut chunker)?, chunker))).await?;
        for (name, packer) in mem::take(&mut chunker.full_packs) {
            self.wait_for_upload().await?;
            let (archive, file) = (self.writer.archive.clone(), name.file(self.start.group));
            self.uploads.spawn(async move {
                let (bytes, file) = run_blocking(move || Ok((packer.finish(&file)?, file))).await?;
                frame::put(archive.destination(), &file, bytes, None).await
            });
        }
        self.chunker = Some(chunker);
        Ok(outcome)
    }

    async fn wait_for_upload(&mut self) -> Result<(), ArchiveError> {
        if let Some(joined) = self.uploads.join_next().await {
            self.added_bytes += joined.map_err(|_| ArchiveError::Failed("an upload"))??;
        }
        Ok(())
    }
}

/// Splits a state into pieces, and packs the new pieces. No I/O.
struct Chunker {
    key: SealingKey,
    /// The pieces that the base snapshot may rely on, each with its pack.
    reusable_pieces: HashMap<PieceName, PackName>,
    used_packs: HashSet<PackName>,
    open_pack: (PackName, Packer),
    full_packs: Vec<(PackName, Packer)>,
    /// The rows that are in no piece yet.
    rows: Vec<u8>,
    row_pieces: Vec<u8>,
    blobs: Vec<Blob>,
    lost_blobs: u64,
}

impl Chunker {
    fn new(key: SealingKey, reusable: HashMap<PieceName, PackName>, time_ms: u64) -> Self {
        Self {
            key,
            reusable_pieces: reusable,
            used_packs: HashSet::new(),
            open_pack: (PackName::new(time_ms), Packer::default()),
            full_packs: Vec::new(),
            rows: Vec::new(),
            row_pieces: Vec::new(),
            blobs: Vec::new(),
            lost_blobs: 0,
        }
    }

    /// Returns whether a piece is already stored and need not be written. If so, marks its pack as used.
    fn try_reuse(&mut self, name: PieceName) -> bool {
        let pack = self.reusable_pieces.get(&name).copied();
        self.used_packs.extend(pack);
        pack.is_some()
    }

    /// Each row alone decides whether it ends a piece (content-defined chunking). So a changed row affects at most two pieces.
    fn add_row(&mut self, key: &[u8], value: &[u8]) -> Result<(), ArchiveError> {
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

    fn add_sealed(&mut self, plaintext: &[u8]) -> Result<PieceName, ArchiveError> {
        let name = self.key.name_of(plaintext);
        if !self.try_reuse(name) {
            self.open_pack.1.seal(name, plaintext, &self.key)?;
            self.record_packed(name);
        }
        Ok(name)
    }

    fn record_packed(&mut self, name: PieceName) {
        self.reusable_pieces.insert(name, self.open_pack.0);
        self.used_packs.insert(self.open_pack.0);
        if self.open_pack.1.is_full() {
            self.end_pack();
        }
    }

    fn end_pack(&mut self) {
        if !self.open_pack.1.is_empty() {
            let next = (PackName::new(self.open_pack.0.time_ms), Packer::default());
            self.full_packs.push(mem::replace(&mut self.open_pack, next));
        }
    }

    /// Packs the remaining data, and returns the head of the base snapshot.
    fn finish(&mut self, start: BaseStart, run_number: u64) -> Result<BaseHead, ArchiveError> {
        self.end_rows()?;
        let (mut blobs, mut lists) = (mem::take(&mut self.blobs), Vec::new());
        blobs.sort_unstable();
        for list in base::encode_lists(&blobs) {
            let name = PieceName::from_unsealed(&list);
            if !self.try_reuse(name) {
                self.open_pack.1.add_unsealed(name, &list);
                self.record_packed(name);
            }
            lists.extend(name.0);
        }
        self.end_pack();
        let packs: BTreeSet<_> = self.used_packs.iter().map(PackName::leaf).collect();
        Ok(BaseHead {
            level: start.level,
            groups: start.groups,
            ends_gap: start.ends_gap,
            rows: mem::take(&mut self.row_pieces),
            lists,
            packs: packs.into_iter().collect(),
            audit: Some(Audit {
                run_number,
                lost_blobs: self.lost_blobs,
            }),
        })
    }
}
