//! Adds segments and bases to an archive. Any number of nodes may do so at once, also for one group, and while `prune` runs.
//!
//! Invariants
//! - A new base relies only on pieces that `prune` keeps: those of the latest base, and those in packs that are no older than it.
//! - It takes over what the latest base says of an index only if the files prove that both states are of one history.
//! - It writes again what it needs and no whole pack has. So a base mends what was lost in the place.

use std::collections::{BTreeSet, HashMap, HashSet};
use std::mem;

use bytes::Bytes;
use mail_model::{GroupId, LevelMark, LogIndex, LogPosition};
use tokio::task::JoinSet;

use crate::base::{self, Base, Blob, Head, Row};
use crate::catalog::Catalog;
use crate::error::{ArchiveError, aside, or_fault};
use crate::key::SealingKey;
use crate::label::Archive;
use crate::limits::{ROWS_PIECE_BYTES, ROWS_PIECE_BYTES_MAX};
use crate::names::{FileName, PackName, PieceName, SegmentName};
use crate::pack::Packer;
use crate::segment::{self, Entry};
use crate::{frame, pairs};

/// See the module. Cheap to clone.
#[derive(Clone)]
pub struct Writer {
    archive: Archive,
    key: SealingKey,
}

/// What a base is of.
#[derive(Clone, Debug)]
pub struct BaseStart {
    /// The group.
    pub group: GroupId,
    /// Its state.
    pub position: LogPosition,
    /// The level of that state.
    pub level: LevelMark,
    /// All groups of the cluster, so that `check` misses none.
    pub groups: Vec<GroupId>,
    /// Whether the cluster has left a gap in the log since the base before.
    pub ends_gap: bool,
}

impl Writer {
    /// A writer for an archive that is sealed to this key.
    ///
    /// # Errors
    /// [`ArchiveError::OtherKey`].
    pub fn new(archive: Archive, key: SealingKey) -> Result<Self, ArchiveError> {
        archive.expect_key(&key)?;
        Ok(Self { archive, key })
    }

    /// Adds the committed entries that `name` describes. Returns the bytes added, once they are durable.
    ///
    /// # Errors
    /// What the place says.
    pub async fn segment(&self, group: GroupId, name: SegmentName, entries: Vec<Entry>) -> Result<u64, ArchiveError> {
        let (file, key) = (name.file(group), self.key.clone());
        let (file, bytes) = aside(move || segment::make(&file, &entries, &key).map(|bytes| (file, bytes))).await?;
        frame::put(self.archive.place(), &file, bytes).await
    }

    /// Begins a base. If the log up to it is not archived yet, it asks for every blob. If it is never finished, the next one uses
    /// the packs that it has written.
    ///
    /// # Errors
    /// What the place says.
    pub async fn base(&self, start: BaseStart) -> Result<BaseWriter, ArchiveError> {
        let (archive, group) = (&self.archive, start.group);
        let history = archive.history(group).await?;
        let catalog = Catalog::load(archive, group).await?;
        let (latest, mut before) = (history.bases().last().copied(), None);
        if let Some(latest) = latest {
            before = or_fault(Base::read(archive, &catalog, (group, latest), Some(&self.key)).await)?.ok();
        }
        let (writer, packs_from_ms) = (self.clone(), latest.map_or(0, |latest| latest.time_ms));
        aside(move || {
            let young = catalog.packs().iter().filter(|pack| pack.name.time_ms >= packs_from_ms);
            let young = young.flat_map(|pack| pack.pieces.iter().map(|(name, _)| *name));
            let kept = young.chain(before.iter().flat_map(Base::pieces));
            let kept = kept.filter_map(|name| Some((name, catalog.pack_of(name)?))).collect();
            Ok(BaseWriter {
                cutter: Some(Box::new(Cutter::new(writer.key.clone(), kept, start.position.time_ms))),
                ancestor: before.filter(|_| history.descends_from_latest_base(start.position.entry)),
                writer,
                start,
                uploads: JoinSet::new(),
                added_bytes: 0,
            })
        })
        .await
    }
}

/// A base in the making. After an error it is of no further use. Dropping it ends its upload.
pub struct BaseWriter {
    writer: Writer,
    start: BaseStart,
    ancestor: Option<Base>,
    /// Away while it works.
    cutter: Option<Box<Cutter>>,
    /// At most one, which runs while the next pack is made.
    uploads: JoinSet<Result<u64, ArchiveError>>,
    added_bytes: u64,
}

impl BaseWriter {
    /// Adds the next rows of the state, in the order of their keys.
    ///
    /// # Errors
    /// What the place says.
    pub async fn add_rows(&mut self, rows: Vec<Row>) -> Result<(), ArchiveError> {
        self.work(move |cutter| rows.iter().try_for_each(|(key, value)| cutter.add_row(key, value)))
            .await
    }

    /// Adds those blobs of the state that the archive is known to have. Returns the others, for [`BaseWriter::add_blobs`].
    pub fn add_known_blobs(&mut self, blobs: &[LogIndex]) -> Vec<LogIndex> {
        let mut lacking = blobs.to_vec();
        if let (Some(ancestor), Some(cutter)) = (&self.ancestor, &mut self.cutter) {
            lacking.retain(|index| {
                let known = ancestor.blob(*index).filter(|name| cutter.relies_on(*name));
                cutter.blobs.extend(known.map(|name| (*index, name)));
                known.is_none()
            });
        }
        lacking
    }

    /// Adds blobs with their records, in any order. `None` stands for one that no replica has whole.
    ///
    /// # Errors
    /// What the place says.
    pub async fn add_blobs(&mut self, blobs: Vec<(LogIndex, Option<Bytes>)>) -> Result<(), ArchiveError> {
        self.work(move |cutter| {
            for (index, record) in blobs {
                let name = record.map_or(Ok(PieceName::NONE), |record| cutter.add_sealed(&record))?;
                cutter.blobs.push((index, name));
            }
            Ok(())
        })
        .await
    }

    /// Bytes that it has added to the place so far.
    #[must_use]
    pub fn added_bytes(&self) -> u64 {
        self.added_bytes
    }

    /// Writes the rest, and then the file of the base. Returns all bytes that it has added, once they are durable.
    ///
    /// # Errors
    /// What the place says.
    pub async fn finish(mut self) -> Result<u64, ArchiveError> {
        let start = self.start.clone();
        let head = self.work(|cutter| cutter.finish(start)).await?;
        self.wait_for_upload().await?;
        let file = self.start.position.file(self.start.group);
        let bytes = frame::make(&file, &head, &[], Some(&self.writer.key))?;
        Ok(self.added_bytes + frame::put(self.writer.archive.place(), &file, bytes).await?)
    }

    /// Has the cutter work, and uploads the packs that it has filled.
    async fn work<T: Send + 'static>(
        &mut self,
        work: impl FnOnce(&mut Cutter) -> Result<T, ArchiveError> + Send + 'static,
    ) -> Result<T, ArchiveError> {
        let mut cutter = self.cutter.take().ok_or(ArchiveError::Failed("an earlier step"))?;
        let (outcome, mut cutter) = aside(move || Ok((work(&mut cutter)?, cutter))).await?;
        for (name, packer) in mem::take(&mut cutter.full) {
            self.wait_for_upload().await?;
            let (archive, file) = (self.writer.archive.clone(), name.file(self.start.group));
            self.uploads.spawn(async move {
                let (bytes, file) = aside(move || Ok((packer.finish(&file)?, file))).await?;
                frame::put(archive.place(), &file, bytes).await
            });
        }
        self.cutter = Some(cutter);
        Ok(outcome)
    }

    async fn wait_for_upload(&mut self) -> Result<(), ArchiveError> {
        if let Some(ended) = self.uploads.join_next().await {
            self.added_bytes += ended.map_err(|_| ArchiveError::Failed("an upload"))??;
        }
        Ok(())
    }
}

/// Cuts a state into pieces, and packs those that are new. No I/O.
struct Cutter {
    key: SealingKey,
    /// The pieces that the base may rely on, and where they are.
    kept: HashMap<PieceName, PackName>,
    used: HashSet<PackName>,
    open: (PackName, Packer),
    full: Vec<(PackName, Packer)>,
    /// The rows that are in no piece yet.
    rows: Vec<u8>,
    row_pieces: Vec<u8>,
    blobs: Vec<Blob>,
}

impl Cutter {
    fn new(key: SealingKey, kept: HashMap<PieceName, PackName>, time_ms: u64) -> Self {
        Self {
            key,
            kept,
            used: HashSet::new(),
            open: (PackName::new(time_ms), Packer::default()),
            full: Vec::new(),
            rows: Vec::new(),
            row_pieces: Vec::new(),
            blobs: Vec::new(),
        }
    }

    /// Whether a piece need not be written.
    fn relies_on(&mut self, name: PieceName) -> bool {
        let pack = self.kept.get(&name).copied();
        self.used.extend(pack);
        pack.is_some()
    }

    /// A row itself decides whether a piece ends with it. So a changed row changes one piece, or two.
    fn add_row(&mut self, key: &[u8], value: &[u8]) -> Result<(), ArchiveError> {
        pairs::push(&mut self.rows, key, value);
        let ends_piece = self.key.dice_of(key) % u64::from(ROWS_PIECE_BYTES) < (key.len() + value.len()) as u64;
        match ends_piece || self.rows.len() >= ROWS_PIECE_BYTES_MAX {
            true => self.end_rows(),
            false => Ok(()),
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

    fn add_sealed(&mut self, plain: &[u8]) -> Result<PieceName, ArchiveError> {
        let name = self.key.name_of(plain);
        if !self.relies_on(name) {
            self.open.1.seal(name, plain, &self.key)?;
            self.note_packed(name);
        }
        Ok(name)
    }

    fn note_packed(&mut self, name: PieceName) {
        self.kept.insert(name, self.open.0);
        self.used.insert(self.open.0);
        if self.open.1.is_full() {
            self.end_pack();
        }
    }

    fn end_pack(&mut self) {
        if !self.open.1.is_empty() {
            let next = (PackName::new(self.open.0.time_ms), Packer::default());
            self.full.push(mem::replace(&mut self.open, next));
        }
    }

    /// Packs the rest, and describes the base.
    fn finish(&mut self, start: BaseStart) -> Result<Head, ArchiveError> {
        self.end_rows()?;
        let (mut blobs, mut lists) = (mem::take(&mut self.blobs), Vec::new());
        blobs.sort_unstable();
        for list in base::lists_of(&blobs) {
            let name = PieceName::of_clear(&list);
            if !self.relies_on(name) {
                self.open.1.add_clear(name, &list);
                self.note_packed(name);
            }
            lists.extend(name.0);
        }
        self.end_pack();
        let packs: BTreeSet<_> = self.used.iter().map(PackName::leaf).collect();
        Ok(Head {
            level: start.level,
            groups: start.groups,
            ends_gap: start.ends_gap,
            rows: mem::take(&mut self.row_pieces),
            lists,
            packs: packs.into_iter().collect(),
        })
    }
}
