//! The purge of a shelf: rewrites its files, so that none has anything that was deleted before the purge began.
//!
//! The stages:
//! 1. Each replica applies and purges its log up to the group's latest entry, unless the backup or a member needs it. This removes
//!    entries, freed bodies and abandoned snapshots.
//! 2. Flush, wait until no view sees deleted rows, and compact every table. This replaces write-ahead logs and tables.
//! 3. Pad the manifest until RocksDB replaces it, and empty RocksDB's text log: both have keys, which contain names. Record the last
//!    blob file.
//! 4. Collect each blob file up to that one that has any garbage, and sweep the packs of every group. This removes bodies.
//! 5. Wait until a listing has no old file. Name other directories, and schedule the next purge.
//!
//! After a crash in stages 1 to 3, the purge is still due and begins again. After a later crash it continues at stage 4.
//!
//! Invariants
//! - A purge changes no row, and never removes quarantined data (DESIGN P7).
//! - It finishes only when a listing shows that the old files are gone. It names what else may hold deleted data.
//! - It never fills the disk: it stops with an error, or leaves a file.
//!
//! Must not know: what was deleted, and why. The caller purges the replicas' logs first.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::time::Instant;

use crate::blob_files::BlobFiles;
use crate::collector::Collector;
use crate::committer::ShelfDirs;
use crate::database_files::{self, Kind};
use crate::engine::{Column, KeyRange};
use crate::error::{ErrorClass, ShelfError};
use crate::fast_disk;
use crate::identity::{DATABASE, INDEX_DIR};
use crate::limits::{MANIFEST_PADDINGS_MAX, MANIFEST_ROLLOVER_BYTES, PURGE_WORKING_BYTES};
use crate::packs::PACKS_DIR;
use crate::purge_schedule::PurgeSchedule;
use crate::renew::NEW_DATABASE;
use crate::rocks_rewrite::{Rewriter, Slice};
use crate::shelf::Shelf;

const PURGE: &str = "purge files";
/// The directories of a shelf that are purged, here or by their owner, or that never have rows.
const PURGED_DIRS: [&str; 3] = [PACKS_DIR, "marks", "lost+found"];
/// The same, on the disk that has the database.
const PURGED_DATABASE_DIRS: [&str; 3] = [DATABASE, NEW_DATABASE, INDEX_DIR];

/// The result of one step of a purge.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PurgeStep {
    /// There is more to do.
    More,
    /// The purge waits for its collector, or for a reader of the old files.
    Waiting,
    /// Only these may still hold deleted data.
    Finished(Vec<PurgeLeftover>),
}

/// What a purge has not removed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PurgeLeftover {
    /// A blob file with a damaged piece, or whose copy the disk has no space for.
    BlobFile(PathBuf),
    /// A pack with a damaged piece, or a group's directory of packs that could not be swept.
    Packs(PathBuf),
    /// The quarantine, or another directory that a purge does not delete.
    Directory(PathBuf),
}

enum Stage {
    Flush,
    /// Views from before this sequence number still see deleted rows.
    AwaitViews(u64),
    /// The slices that are left, and the tables that must go.
    Compact(Vec<Slice>, BTreeSet<String>),
    /// The manifest that must go, and how often it was padded.
    ReplaceManifest(u64, u32),
    /// The highest number of a blob file that may have deleted bodies.
    SelectBlobFiles(u64),
    /// The blob files that must go.
    Collect(BTreeSet<String>),
    /// Files that the database no longer needs, and that may still exist.
    AwaitRemoval(Vec<String>),
}

/// Purges an open shelf, step by step.
pub struct Purge {
    shelf: Shelf,
    began_s: u64,
    bytes_per_second: u64,
    stage: Stage,
    /// The write-ahead logs that existed when the purge began.
    old_logs: Vec<String>,
    leftovers: Vec<PurgeLeftover>,
}

impl Shelf {
    /// Begins a purge that rewrites at most `bytes_per_second`. It stays due until [`Shelf::schedule_purge`] is called. Blocks.
    ///
    /// # Errors
    /// An I/O error, or the shelf is closed.
    pub fn begin_purge(&self, now_s: u64, bytes_per_second: u64) -> Result<Purge, ShelfError> {
        self.schedule_purge(now_s)?;
        Ok(Purge::new(self, now_s, bytes_per_second, Stage::Flush))
    }

    /// Continues an interrupted purge, if that had reached the blob files.
    #[must_use]
    pub fn resume_purge(&self, schedule: PurgeSchedule, bytes_per_second: u64) -> Option<Purge> {
        let stage = Stage::SelectBlobFiles(schedule.last_blob_file?);
        Some(Purge::new(self, schedule.due_s, bytes_per_second, stage))
    }
}

impl Purge {
    fn new(shelf: &Shelf, began_s: u64, bytes_per_second: u64, stage: Stage) -> Self {
        Self {
            shelf: shelf.clone(),
            began_s,
            bytes_per_second,
            stage,
            old_logs: Vec::new(),
            leftovers: Vec::new(),
        }
    }

    /// When the purge began, in seconds since 1970.
    #[must_use]
    pub fn began_s(&self) -> u64 {
        self.began_s
    }

    /// The size of the files that the present stage has yet to rewrite.
    #[must_use]
    pub fn remaining_bytes(&self, collector: &Collector) -> u64 {
        match &self.stage {
            Stage::Compact(slices, _) => slices.iter().map(|slice| slice.bytes).sum(),
            Stage::Collect(_) => collector.blob_files.required_bytes().unwrap_or(0),
            _ => 0,
        }
    }

    /// Runs the next step. The caller alternates it with the steps of the shelf's `collector`. Blocks.
    ///
    /// # Errors
    /// If the shelf is closed, has failed or is too full, or a file cannot be replaced. The purge cannot continue then.
    pub fn step(&mut self, collector: &mut Collector) -> Result<PurgeStep, ShelfError> {
        let core = self.shelf.core().clone();
        core.check_open()?;
        let engine = core.engine()?;
        let (Some(rewriter), Some(blobs)) = (engine.rewriter(), engine.blob_files()) else {
            return Ok(PurgeStep::Finished(Vec::new()));
        };
        let next = match &mut self.stage {
            Stage::Flush => self.flush(rewriter, blobs)?,
            Stage::AwaitViews(sequence) if blobs.has_snapshot_before(*sequence)? => return Ok(PurgeStep::Waiting),
            Stage::AwaitViews(_) => {
                let mut tables = rewriter.live_files(blobs)?;
                tables.retain(|name| Kind::Table.number(name).is_some());
                Stage::Compact(rewriter.slices()?, tables)
            }
            Stage::Compact(slices, tables) => match slices.pop() {
                Some(slice) => return self.compact(&slice, rewriter, blobs).map(|()| PurgeStep::More),
                None => match rewriter.live_files(blobs)?.intersection(tables).next().cloned() {
                    Some(table) => return Err(self.not_replaced(&table)),
                    None => Stage::ReplaceManifest(rewriter.manifest()?, 0),
                },
            },
            &mut Stage::ReplaceManifest(old, _) if rewriter.manifest()? != old => {
                // This records the new manifest in `log-lengths`.
                engine.flush_blobs().map_err(|error| core.fail(error))?;
                self.end_tables(rewriter, blobs)?
            }
            &mut Stage::ReplaceManifest(old, MANIFEST_PADDINGS_MAX..) => {
                return Err(self.not_replaced(&Kind::Manifest.name(old)));
            }
            &mut Stage::ReplaceManifest(old, paddings) => {
                rewriter
                    .switch_log_and_pad_manifest()
                    .map_err(|error| core.fail(error))?;
                Stage::ReplaceManifest(old, paddings + 1)
            }
            &mut Stage::SelectBlobFiles(last) => {
                let mut files = blobs.list()?;
                files.retain(|file| file.number <= last && file.garbage_bytes > 0);
                let names = files.iter().map(|file| Kind::Blobs.name(file.number)).collect();
                collector.blob_files.require(files, self.bytes_per_second);
                if let Some(packs) = core.packs() {
                    collector.sweeper.require_all(&self.shelf, packs)?;
                }
                Stage::Collect(names)
            }
            Stage::Collect(names) => {
                let (None, Some(packs)) = (collector.blob_files.required_bytes(), collector.sweeper.leftovers()) else {
                    return Ok(PurgeStep::Waiting);
                };
                self.leftovers = remaining_blob_files(names, rewriter, blobs)?;
                self.leftovers.extend(packs.iter().cloned().map(PurgeLeftover::Packs));
                Stage::AwaitRemoval(rewriter.list()?)
            }
            Stage::AwaitRemoval(names) => {
                retain_obsolete(names, &self.old_logs, rewriter, blobs)?;
                return if names.is_empty() {
                    self.finish()
                } else {
                    Ok(PurgeStep::Waiting)
                };
            }
        };
        self.stage = next;
        Ok(PurgeStep::More)
    }

    /// Moves everything from the write-ahead logs to tables and blob files.
    fn flush(&mut self, rewriter: &Rewriter, blobs: &BlobFiles) -> Result<Stage, ShelfError> {
        self.require_space(blobs, 2 * MANIFEST_ROLLOVER_BYTES as u64)?;
        self.old_logs = rewriter.list()?;
        self.old_logs.retain(|name| Kind::Log.number(name).is_some());
        // Without the switch, a column that is flushed early could write to an old log again.
        let flushed = rewriter.switch_log_and_pad_manifest().and_then(|()| blobs.flush());
        Ok(Stage::AwaitViews(
            flushed.map_err(|error| self.shelf.core().fail(error))?,
        ))
    }

    fn compact(&self, slice: &Slice, rewriter: &Rewriter, blobs: &BlobFiles) -> Result<(), ShelfError> {
        let all_bytes = rewriter.slices()?.iter().map(|slice| slice.bytes).sum();
        self.require_space(blobs, PURGE_WORKING_BYTES.min(all_bytes))?;
        let began = Instant::now();
        rewriter.compact(slice.column, &slice.range)?;
        self.shelf.throttle(began, slice.bytes, self.bytes_per_second)
    }

    /// Records that only blob files are left, so that a restart does not repeat the earlier stages.
    fn end_tables(&self, rewriter: &Rewriter, blobs: &BlobFiles) -> Result<Stage, ShelfError> {
        rewriter.clear_text_logs()?;
        let last = blobs.list()?.iter().map(|file| file.number).max().unwrap_or(0);
        self.shelf.write_purge_schedule(PurgeSchedule {
            due_s: self.began_s,
            last_blob_file: Some(last),
        })?;
        Ok(Stage::SelectBlobFiles(last))
    }

    fn finish(&self) -> Result<PurgeStep, ShelfError> {
        let mut leftovers = self.leftovers.clone();
        let Some(dirs @ ShelfDirs { own, fast }) = &self.shelf.core().dirs else {
            return Ok(PurgeStep::Finished(leftovers));
        };
        for dir in std::iter::once(own).chain(fast) {
            let listed = kept_directories(dir, dir == dirs.database_dir());
            leftovers.extend(listed.map_err(|error| ShelfError::directory_io(self.shelf.label(), PURGE, dir, &error))?);
        }
        let abandoned = fast_disk::abandoned_dirs(self.shelf.label(), own, fast.as_deref())?;
        leftovers.extend(abandoned.into_iter().map(PurgeLeftover::Directory));
        Ok(PurgeStep::Finished(leftovers))
    }

    fn require_space(&self, blobs: &BlobFiles, bytes: u64) -> Result<(), ShelfError> {
        let free = blobs.usage()?.disk_free_bytes;
        if free < bytes {
            let detail = format_args!("it needs {bytes} free bytes, and the disk has {free}");
            return Err(ShelfError::new(self.shelf.label(), ErrorClass::Full, PURGE, detail));
        }
        Ok(())
    }

    fn not_replaced(&self, name: &str) -> ShelfError {
        let detail = format_args!("RocksDB has not replaced {name}");
        ShelfError::new(self.shelf.label(), ErrorClass::Refused, PURGE, detail)
    }
}

/// Those of the collected files that the database still refers to.
fn remaining_blob_files(
    collected: &BTreeSet<String>,
    rewriter: &Rewriter,
    blobs: &BlobFiles,
) -> Result<Vec<PurgeLeftover>, ShelfError> {
    if !rewriter.live_files(blobs)?.is_disjoint(collected) {
        // While a view was open, a compaction may have put the old and the new version of a key into one table.
        rewriter.compact(Column::Blob, &KeyRange::all())?;
    }
    let live = rewriter.live_files(blobs)?;
    let numbers = live.intersection(collected).filter_map(|name| Kind::Blobs.number(name));
    Ok(numbers
        .map(|number| PurgeLeftover::BlobFile(blobs.path(number)))
        .collect())
}

/// Keeps the `names` of files that exist although the database does not need them. RocksDB removes such a file when its last
/// reader ends.
fn retain_obsolete(
    names: &mut Vec<String>,
    old_logs: &[String],
    rewriter: &Rewriter,
    blobs: &BlobFiles,
) -> Result<(), ShelfError> {
    let (existing, mut live) = (rewriter.list()?, rewriter.live_files(blobs)?);
    live.insert(Kind::Manifest.name(rewriter.manifest()?));
    names.retain(|name| {
        let is_obsolete = match Kind::Log.number(name) {
            Some(_) => old_logs.contains(name),
            None => database_files::number(name).is_some() && !live.contains(name),
        };
        is_obsolete && existing.binary_search(name).is_ok()
    });
    Ok(())
}

/// The other directories of a shelf, unless they are empty: the quarantine, copies of the database, the scratch data of a restore.
fn kept_directories(shelf: &Path, has_database: bool) -> std::io::Result<Vec<PurgeLeftover>> {
    let names = database_files::list(shelf)?.into_iter();
    let paths = names
        .filter(|name| !PURGED_DIRS.contains(&name.as_str()))
        .filter(|name| !(has_database && PURGED_DATABASE_DIRS.contains(&name.as_str())))
        .map(|name| shelf.join(name));
    let kept = paths.filter(|path| path.is_dir() && !database_files::list(path).is_ok_and(|names| names.is_empty()));
    Ok(kept.map(PurgeLeftover::Directory).collect())
}
