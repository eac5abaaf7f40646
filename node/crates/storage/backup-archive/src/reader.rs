//! Reads the state of a group at a given time: a base snapshot, and the log entries after it.
//!
//! Invariants
//! - A lost message body does not prevent reading other mail.
//! - A piece counts as damaged only if all its copies are damaged.
//! - A piece that disappears while its base snapshot is being read never counts as lost: `prune` moves pieces, and disks get
//!   unmounted.

use std::path::Path;
use std::sync::Arc;

use bytes::Bytes;
use mail_model::{EntryId, GroupId, Level, LevelMark, LogIndex};
use tokio::sync::Mutex;

use crate::base::{Base, Row};
use crate::catalog::Catalog;
use crate::error::{ArchiveError, Fault, FaultKind, run_blocking, split_fault};
use crate::frame::FileHeader;
use crate::history::{ExcludedFiles, History, Route};
use crate::key::BackupKey;
use crate::label::Archive;
use crate::limits::{CATALOG_RELOADS_MAX, ROWS_PIECES_BATCH_MAX};
use crate::names::{FileName, PackName, PieceName, SegmentName};
use crate::pairs;
use crate::segment::{self, Entry};

/// Reads and decrypts the base snapshots and segments of an archive. Cheap to clone.
#[derive(Clone)]
pub struct Reader {
    archive: Archive,
    key: BackupKey,
}

impl Reader {
    /// A reader for an archive that is sealed to this key.
    ///
    /// # Errors
    /// [`ArchiveError::OtherKey`].
    pub fn new(archive: Archive, key: BackupKey) -> Result<Self, ArchiveError> {
        archive.expect_key(&key.sealing_key()?)?;
        Ok(Self { archive, key })
    }

    /// A reader that keeps the temporary files of a large group in `dir`, instead of the system's directory for them.
    #[must_use]
    pub fn with_temporary_dir(&self, dir: &Path) -> Self {
        let mut reader = self.clone();
        reader.archive.spill.dir = dir.into();
        reader
    }

    /// The archive being read.
    #[must_use]
    pub fn archive(&self) -> &Archive {
        &self.archive
    }

    /// Returns the route to a group's state at `moment_ms`, in milliseconds since 1970, and a reader for the base snapshot where
    /// the route begins. If a base snapshot is incomplete, falls back to the previous one. If the fallback route would end
    /// earlier, accepts a base snapshot that lacks only message bodies.
    ///
    /// # Errors
    /// [`ArchiveError::TooEarly`], [`ArchiveError::NewerLevel`], a fault if no base snapshot has all its rows, or an error from
    /// the destination.
    pub async fn route(
        &self,
        group: GroupId,
        moment_ms: u64,
        excluded: &ExcludedFiles,
    ) -> Result<(Route, BaseReader), ArchiveError> {
        let mut history = self.archive.history(group).await?;
        history.exclude(excluded);
        self.route_in(history, group, moment_ms).await
    }

    /// Like `route`, for the state after one entry. Ignores later files. If the archive lacks the entry, the route ends earlier.
    ///
    /// # Errors
    /// As [`Reader::route`].
    pub async fn route_to(
        &self,
        group: GroupId,
        entry: EntryId,
        excluded: &ExcludedFiles,
    ) -> Result<(Route, BaseReader), ArchiveError> {
        let mut history = self.archive.history(group).await?;
        history.exclude(excluded);
        history.end_at(entry);
        let (mut route, base) = self.route_in(history, group, u64::MAX).await?;
        for step in &mut route.steps {
            step.last_index = step.last_index.min(entry.index);
        }
        Ok((route, base))
    }

    async fn route_in(
        &self,
        mut history: History,
        group: GroupId,
        moment_ms: u64,
    ) -> Result<(Route, BaseReader), ArchiveError> {
        let catalog = Catalog::load(&self.archive, group).await?;
        let (sealing_key, oldest_ms) = (
            self.key.sealing_key()?,
            history.bases().first().map(|base| base.time_ms),
        );
        let mut best: Result<(Route, Arc<Base>), _> = Err(ArchiveError::TooEarly { group, oldest_ms });
        while let Some(route) = history.route_at(moment_ms) {
            if best
                .as_ref()
                .is_ok_and(|(best_route, _)| route.end() < best_route.end())
            {
                break;
            }
            history.exclude_base(route.base);
            let base = Base::read(&self.archive, &catalog, (group, route.base), Some(&sealing_key)).await;
            match split_fault(base.and_then(|base| base.expect_rows(&catalog).map(|()| base)))? {
                Ok(base) if base.expect_complete(&catalog).is_ok() => {
                    best = Ok((route, base));
                    break;
                }
                Ok(base) => best = best.or(Ok((route, base))),
                Err(fault) => {
                    tracing::warn!(%fault, "skipping a damaged or incomplete base snapshot");
                    best = best.or(Err(fault.into()));
                }
            }
        }
        let (route, base) = best?;
        if !base.head.level.is_supported(Level::MAX_SUPPORTED) {
            return Err(ArchiveError::NewerLevel(base.head.level.clone()));
        }
        let reader = BaseReader {
            group,
            key: self.key.clone(),
            rows: PieceName::parse_all(&base.head.rows),
            incomplete_catalog: (base.missing_blobs > 0).then(|| catalog.clone()),
            catalog: Mutex::new(Arc::new(catalog)),
            base,
        };
        Ok((route, reader))
    }

    /// The entries of a segment.
    ///
    /// # Errors
    /// A fault in the segment's file, or an error from the destination.
    pub async fn segment(&self, group: GroupId, name: SegmentName) -> Result<Vec<Entry>, ArchiveError> {
        let (header, body) = FileHeader::read_whole(self.archive.destination(), &name.file(group)).await?;
        let key = self.key.clone();
        run_blocking(move || segment::open(&header, &body, &key)).await
    }
}

/// Reads the rows and blobs of one base snapshot.
pub struct BaseReader {
    group: GroupId,
    key: BackupKey,
    catalog: Mutex<Arc<Catalog>>,
    base: Arc<Base>,
    rows: Vec<PieceName>,
    /// The catalog at the opening of the base snapshot, if that lacked body pieces.
    incomplete_catalog: Option<Catalog>,
}

impl BaseReader {
    /// The level of the base snapshot's state.
    #[must_use]
    pub fn level(&self) -> &LevelMark {
        &self.base.head.level
    }

    /// The number of body pieces of the base snapshot that are in no pack.
    #[must_use]
    pub fn missing_piece_count(&self) -> u64 {
        self.base.missing_blobs
    }

    /// The number of pages of rows in the base snapshot.
    #[must_use]
    pub fn page_count(&self) -> usize {
        self.rows.len().div_ceil(ROWS_PIECES_BATCH_MAX)
    }

    /// Reads the rows of a page, counted from 0: a few mebibytes, in key order.
    ///
    /// # Errors
    /// A fault in a pack, [`ArchiveError::Gone`], or an error from the destination.
    pub async fn rows(&self, page: usize) -> Result<Vec<Row>, ArchiveError> {
        let pieces = self.row_pieces(self.page(page)).await?;
        Ok(pieces.into_iter().flatten().collect())
    }

    /// Reads and verifies a page like [`BaseReader::rows`], but returns only the first key of each of its pieces.
    ///
    /// # Errors
    /// As [`BaseReader::rows`].
    pub async fn first_keys(&self, page: usize) -> Result<Vec<Box<[u8]>>, ArchiveError> {
        let first_key = |rows: &Vec<Row>| rows.first().map(|(key, _)| key[..].into()).unwrap_or_default();
        Ok(self.row_pieces(self.page(page)).await?.iter().map(first_key).collect())
    }

    /// Reads the rows of one piece, counted from 0 over all pages.
    ///
    /// # Errors
    /// As [`BaseReader::rows`].
    pub async fn row_piece(&self, number: usize) -> Result<Vec<Row>, ArchiveError> {
        let names = self.rows.get(number..=number).unwrap_or_default();
        Ok(self.row_pieces(names).await?.pop().unwrap_or_default())
    }

    fn page(&self, page: usize) -> &[PieceName] {
        self.rows.chunks(ROWS_PIECES_BATCH_MAX).nth(page).unwrap_or_default()
    }

    async fn row_pieces(&self, names: &[PieceName]) -> Result<Vec<Vec<Row>>, ArchiveError> {
        let (pieces, group) = (self.read(names).await?, self.group);
        run_blocking(move || {
            let rows: Option<Vec<_>> = pieces.iter().map(|piece| pairs::unpack(piece)).collect();
            rows.ok_or_else(|| FaultKind::Damaged.into_error(&PackName::folder(group)))
        })
        .await
    }

    /// Reads the records of blobs, in the order of `indexes`. Gives `None` for a blob that the state does not refer to, that no
    /// replica had intact, or that is [missing](Self::missing_piece_count). Large batches save requests.
    ///
    /// # Errors
    /// A fault in a pack, [`ArchiveError::Gone`], or an error from the destination.
    pub async fn blobs(&self, indexes: &[LogIndex]) -> Result<Vec<Option<Bytes>>, ArchiveError> {
        let (base, catalog, indexes) = (self.base.clone(), self.incomplete_catalog.clone(), indexes.to_vec());
        let if_present = move |name: Option<PieceName>| match (name.filter(|name| *name != PieceName::NONE), &catalog) {
            (Some(name), Some(catalog)) => catalog.has(name).map(|has| has.then_some(name)),
            (name, _) => Ok(name),
        };
        let names: Vec<_> =
            run_blocking(move || base.pieces_of(&indexes)?.into_iter().map(if_present).collect()).await?;
        let present: Vec<_> = names.iter().flatten().copied().collect();
        let mut records = self.read(&present).await?.into_iter();
        Ok(names.iter().map(|name| name.and_then(|_| records.next())).collect())
    }

    async fn read(&self, names: &[PieceName]) -> Result<Vec<Bytes>, ArchiveError> {
        for _ in 0..CATALOG_RELOADS_MAX {
            let catalog = self.catalog.lock().await.clone();
            match catalog.read(names, Some(&self.key)).await {
                Err(ArchiveError::Fault(Fault {
                    kind: FaultKind::Missing,
                    ..
                })) => {}
                outcome => return outcome,
            }
            // Only the first of several concurrent reads reloads the catalog.
            let mut cached = self.catalog.lock().await;
            if Arc::ptr_eq(&cached, &catalog) {
                *cached = Arc::new(catalog.reload().await?);
            }
        }
        Err(ArchiveError::Gone)
    }
}
