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
use std::collections::HashSet;
use std::mem;
use std::path::Path;

use bytes::Bytes;
use futures::{StreamExt, TryStreamExt, stream};
use mail_model::{GroupId, LevelMark, LogIndex, LogPosition};
use tokio::task::JoinSet;

use crate::base::{Base, BaseHead, Row};
use crate::catalog::{Catalog, Mark};
use crate::chunker::Chunker;
use crate::destination::LABELS;
use crate::error::{ArchiveError, run_blocking, split_fault};
use crate::frame;
use crate::history::History;
use crate::key::SealingKey;
use crate::label::{Archive, read_label};
use crate::limits::{ARCHIVE_READ_CONCURRENCY, RECEIPTS_ADDED_MAX, VERIFY_ALL_BYTES, VERIFY_RUNS};
use crate::names::{FileName, SegmentName};
use crate::receipt::Receipt;
use crate::segment::{self, Entry};
use crate::verify::{ReusableData, VerifySelection};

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

    /// Keeps the temporary files of a large group in `dir`, instead of the system's directory for them.
    pub fn set_temporary_dir(&mut self, dir: &Path) {
        self.archive.spill.dir = dir.into();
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
        Ok(Base::read(archive, &catalog, (group, base), key).await?.lost_blobs)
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
            latest = split_fault(Base::read(archive, &catalog, (group, position), Some(&self.key)).await)?.ok();
        }
        if let Some(latest) = latest.clone() {
            latest.mark_pieces(&catalog, Mark::LatestBase).await?;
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
        let mut reusable = ReusableData {
            catalog,
            latest,
            latest_ms,
            damaged: HashSet::new(),
        };
        reusable.verify((archive, group), selection, progress).await?;
        let entry = start.position.entry;
        let is_descendant = run_blocking(move || Ok(history.descends_from_latest_base(entry))).await?;
        let ancestor = reusable.latest.clone().filter(|_| is_descendant);
        let chunker = Chunker::new(
            self.key.clone(),
            reusable,
            ancestor,
            &archive.spill,
            start.position.time_ms,
        );
        Ok(BaseWriter {
            chunker: Some(Box::new(chunker)),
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

/// The blobs of a state that the archive is not known to have.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct MissingBlobs {
    /// Those of which no replica had an intact copy when the previous base snapshot was written.
    pub lost_before: Vec<LogIndex>,
    /// All others.
    pub new: Vec<LogIndex>,
}

/// Writes one base snapshot. The writer is unusable after an error. Dropping the writer cancels its upload.
pub struct BaseWriter {
    writer: Writer,
    start: BaseStart,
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

    /// Begins the next page of the state's blobs, whose indexes are higher than those of all earlier pages. Adds the blobs that
    /// the archive is known to have. Returns the others, which [`BaseWriter::add_blobs`] must get before the next page.
    ///
    /// # Errors
    /// If the destination returns an error.
    pub async fn add_known_blobs(&mut self, blobs: Vec<LogIndex>) -> Result<MissingBlobs, ArchiveError> {
        self.run_chunker(move |chunker| chunker.add_known_blobs(&blobs)).await
    }

    /// Adds blobs of the present page with their records, in any order. `None` means that no replica has an intact copy.
    ///
    /// # Errors
    /// If the destination returns an error.
    pub async fn add_blobs(&mut self, blobs: Vec<(LogIndex, Option<Bytes>)>) -> Result<(), ArchiveError> {
        self.run_chunker(move |chunker| {
            (blobs.iter()).try_for_each(|(index, record)| chunker.add_blob(*index, record.as_deref()))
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
