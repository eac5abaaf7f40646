//! Creates and opens a shelf, and decides whether it still has all acknowledged writes (DESIGN D10).
//!
//! Invariants
//! - Only [`init`] creates a shelf. Opening changes nothing before identity and level are checked.
//! - A shelf that has lost acknowledged writes, or cannot prove that it has not, is returned as [`DoubtfulShelf`]. It accepts no
//!   work until each of its replicas is marked as doubtful.
//! - The clean shutdown marker is durably removed before the shelf accepts work.
//! - Nothing is deleted before the opened state is verified (`recover.rs`).
//! - A shelf of an older format is upgraded once its database is open, before it accepts work. Until then the older release can
//!   still use the shelf.

use std::fmt;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use mail_model::{ClusterId, Level, NodeId, ShelfId};

use crate::clean_stop;
use crate::committer::ShelfDirs;
use crate::crashsafe;
use crate::error::{ShelfError, ShelfLabel};
use crate::examine;
use crate::fast_disk;
use crate::high_water::{self, HighWater, MarkLocation};
use crate::identity::{self, DATABASE, ShelfIdentity};
use crate::level;
use crate::log_lengths::LengthRecorder;
use crate::open_rollback;
use crate::recover::Recovery;
use crate::renew;
use crate::rocks_engine::{self, OwningShelf, SharedPool};
use crate::shelf::{Shelf, ShutdownResources};

/// Which shelf to open, and where its high-water marks go.
#[derive(Clone, Debug)]
pub struct ShelfConfig {
    /// The name that the operator gave the shelf, for errors, traces and metrics.
    pub name: String,
    /// The shelf's directory.
    pub dir: PathBuf,
    /// The directory on a second disk that has the shelf's database and search index (`fast_disk.rs`).
    pub fast_dir: Option<PathBuf>,
    /// The cluster that the shelf must belong to.
    pub cluster: ClusterId,
    /// The node that the shelf must belong to.
    pub node: NodeId,
    /// The node's state directory, which stores a copy of the shelf's high-water mark.
    pub state_dir: PathBuf,
    /// Directories of the node's other shelves. Each one that is present stores a copy of the mark.
    pub siblings: Vec<PathBuf>,
    /// Number of this opening within the process: the previous number plus one.
    pub epoch: u64,
    /// The highest level that this release can read. A shelf above that level needs a newer release.
    pub max_level: Level,
}

impl ShelfConfig {
    /// Checks that the shelf belongs to this node, and that this release can read it. Changes nothing.
    pub(crate) fn check(&self, label: &ShelfLabel) -> Result<(), ShelfError> {
        identity::check(label, &self.dir, self.cluster, self.node)?;
        level::check(label, &self.dir, self.max_level).map(drop)
    }

    pub(crate) fn mark_locations(&self) -> Vec<MarkLocation> {
        let own_dir = self.fast_dir.as_ref().map(|_| &self.dir);
        let siblings = self.siblings.iter().chain(own_dir).map(|dir| MarkLocation {
            dir: dir.clone(),
            max_shelf_level: Some(self.max_level),
        });
        std::iter::once(MarkLocation {
            dir: self.state_dir.clone(),
            max_shelf_level: None,
        })
        .chain(siblings)
        .collect()
    }
}

/// The result of comparing an opened shelf with its high-water marks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RestartVerdict {
    /// The shelf has all data that it had at its clean shutdown.
    CleanStop,
    /// The shelf was not shut down cleanly, but has every batch up to the highest surviving high-water mark.
    Intact {
        /// The high-water mark.
        mark: u64,
        /// The last batch found.
        recovered: u64,
    },
    /// The shelf has lost acknowledged batches.
    LostAcknowledged {
        /// The last batch that is known to be acknowledged.
        mark: u64,
        /// The last batch found.
        recovered: u64,
    },
    /// The shelf was not shut down cleanly, and no high-water mark survives to compare it with.
    NoMark {
        /// The last batch found.
        recovered: u64,
    },
    /// The shelf failed its checks on a file system without hard links, where an opening cannot be rolled back.
    Unproved,
}

impl fmt::Display for RestartVerdict {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::CleanStop => write!(f, "it has all data that it had at its clean shutdown"),
            Self::Intact { mark, recovered } => {
                write!(f, "it has {recovered} batches, and acknowledged {mark} at least")
            }
            Self::LostAcknowledged { mark, recovered } => {
                write!(f, "it has {recovered} batches only, and had acknowledged {mark}")
            }
            Self::Unproved => write!(f, "it failed its checks after an opening that cannot be rolled back"),
            Self::NoMark { recovered } => {
                write!(
                    f,
                    "it has {recovered} batches, and no high-water mark records how many it acknowledged"
                )
            }
        }
    }
}

impl RestartVerdict {
    /// Whether replicas may continue under their ids.
    #[must_use]
    pub fn is_trusted(&self) -> bool {
        matches!(self, Self::CleanStop | Self::Intact { .. })
    }

    fn from_marks(clean_stop: Option<u64>, mark: Option<u64>, recovered: u64) -> Self {
        match mark {
            Some(mark) if mark > recovered => Self::LostAcknowledged { mark, recovered },
            _ if clean_stop == Some(recovered) => Self::CleanStop,
            Some(mark) => Self::Intact { mark, recovered },
            None => Self::NoMark { recovered },
        }
    }
}

/// An opened shelf.
pub enum OpenOutcome {
    /// The shelf is ready for use.
    Trusted(Shelf, RestartVerdict),
    /// The shelf's replicas must not run in their current state.
    Doubtful(DoubtfulShelf),
}

/// A shelf that may have lost writes that its replicas acknowledged. It writes no high-water marks and no clean shutdown marker
/// until each replica is marked as doubtful, since those files would make the next open trust the shelf.
pub struct DoubtfulShelf {
    shelf: Shelf,
    verdict: RestartVerdict,
    id: ShelfId,
    config: ShelfConfig,
    lengths: Arc<LengthRecorder>,
}

impl DoubtfulShelf {
    /// Why the shelf is doubtful.
    #[must_use]
    pub fn verdict(&self) -> RestartVerdict {
        self.verdict
    }

    /// Closes the shelf unchanged. Returns whether every thread released it within `timeout`, as [`Shelf::close`] does.
    #[must_use]
    pub fn close(self, timeout: Duration) -> bool {
        self.shelf.close(timeout)
    }

    /// Durably marks every replica as doubtful, and returns the shelf, which can then accept new replicas. The old replicas' data
    /// stays, since it may be the best remaining copy of a group. Blocks.
    ///
    /// # Errors
    /// An engine error. The shelf is then still doubtful.
    pub fn mark_replicas_doubtful(self) -> Result<Shelf, ShelfError> {
        self.shelf.mark_all_doubtful()?;
        start_recording(self.shelf, self.id, &self.config, self.lengths)
    }
}

/// Creates a shelf in an existing empty directory.
///
/// # Errors
/// `Refused` if the directory is not empty or is already a shelf, or an I/O error.
pub fn init(name: &str, dir: &Path, identity: &ShelfIdentity, pool: &SharedPool) -> Result<(), ShelfError> {
    let label = ShelfLabel::new(name, 0);
    identity::begin(&label, dir)?;
    rocks_engine::create(&label, &dir.join(DATABASE), pool)?;
    clean_stop::write(&label, dir, 0)?;
    identity::finish(&label, dir, identity)
}

/// Stores a backup copy of a small file on a shelf, atomically and durably, unless an identical copy exists.
///
/// # Errors
/// `Refused` if the directory is not a shelf of this node, `Newer` if only a newer release can read it, or an I/O error.
pub fn store_copy(config: &ShelfConfig, name: &str, bytes: &[u8]) -> Result<(), ShelfError> {
    let label = ShelfLabel::new(&config.name, config.epoch);
    config.check(&label)?;
    let existing = crashsafe::read_file(&config.dir, name);
    let stored = existing.and_then(|existing| {
        if existing.as_deref() == Some(bytes) {
            Ok(())
        } else {
            crashsafe::write_file(&config.dir, name, bytes)
        }
    });
    stored.map_err(|error| ShelfError::io(&label, "store file copy", config.dir.join(name).display(), &error))
}

/// Opens a shelf. Blocks for as long as RocksDB takes to replay its log.
///
/// # Errors
/// `Refused` if the directory is not a shelf of this node or is in use, `Newer` if only a newer release can read it, `Link` if
/// two reads differ, `Medium` if it is damaged, or an I/O error. A failed open loses no data.
pub fn open(config: &ShelfConfig, pool: &SharedPool) -> Result<OpenOutcome, ShelfError> {
    let label = ShelfLabel::new(&config.name, config.epoch);
    let shelf_identity = identity::check(&label, &config.dir, config.cluster, config.node)?;
    let mut lock = identity::lock(&label, &config.dir)?;
    let level = level::check(&label, &config.dir, config.max_level)?;
    fast_disk::check(config, &label)?;
    let dir = config.database_dir();
    let cleaned_up = open_rollback::recover(dir).and_then(|()| renew::finish_interrupted(dir));
    let directory_error = |error| ShelfError::directory_io(&label, "open shelf", dir, &error);
    cleaned_up.map_err(directory_error)?;
    examine::require_intact_metadata(config)?;

    let mark = high_water::highest_mark(&label, shelf_identity.shelf, config.mark_locations());
    let clean_stop = clean_stop::read(&label, dir)?;
    let recovery = Recovery {
        label: &label,
        dir,
        pool,
        acknowledged: mark.max(clean_stop).unwrap_or(0),
        was_clean_shutdown: clean_stop.is_some(),
    };
    let mut recovered = recovery.open()?;
    let lengths = Arc::new(LengthRecorder::new(&label, dir, recovered.database_id));
    if recovered.is_verified {
        lengths.record_manifest()?;
    }
    identity::raise_format(&label, &config.dir, &mut lock)?;
    recovered.engine.attach_to(OwningShelf {
        dir: config.dir.clone(),
        level,
        lengths: lengths.clone(),
        _lock: lock,
    });
    let mark = mark.max(clean_stop.filter(|shutdown_batch| *shutdown_batch > recovered.batch));
    let verdict = if recovered.is_verified {
        RestartVerdict::from_marks(clean_stop, mark, recovered.batch)
    } else {
        RestartVerdict::Unproved
    };
    open_rollback::settle_displaced(dir, verdict.is_trusted()).map_err(directory_error)?;
    let dirs = ShelfDirs {
        own: config.dir.clone(),
        fast: config.fast_dir.clone(),
    };
    let shelf = Shelf::start_in(label, Arc::new(recovered.engine), Some(dirs), mark.unwrap_or(0))?;
    if verdict.is_trusted() {
        tracing::info!(shelf = %config.name, ?verdict, "shelf opened");
        return Ok(OpenOutcome::Trusted(
            start_recording(shelf, shelf_identity.shelf, config, lengths)?,
            verdict,
        ));
    }
    // A new shelf that replaces a lost shelf finds the lost shelf's high-water marks, which is not worth an error.
    if clean_stop != Some(0) {
        tracing::error!(shelf = %config.name, ?verdict, "shelf may have lost what it acknowledged");
    }
    Ok(OpenOutcome::Doubtful(DoubtfulShelf {
        shelf,
        verdict,
        id: shelf_identity.shelf,
        config: config.clone(),
        lengths,
    }))
}

/// Starts recording the shelf's progress: high-water marks while it runs, and a marker at shutdown.
fn start_recording(
    shelf: Shelf,
    id: ShelfId,
    config: &ShelfConfig,
    lengths: Arc<LengthRecorder>,
) -> Result<Shelf, ShelfError> {
    clean_stop::remove(shelf.label(), config.database_dir())?;
    let marks = HighWater::start(shelf.label(), id, config.mark_locations(), &shelf.acknowledged());
    shelf.set_shutdown_resources(ShutdownResources {
        dir: config.database_dir().to_owned(),
        lengths,
        _marks: marks,
    });
    Ok(shelf)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn mark_above_the_recovered_batch_overrides_a_clean_shutdown() {
        use RestartVerdict as V;
        let lost = V::LostAcknowledged { mark: 9, recovered: 8 };
        assert_eq!(V::from_marks(Some(8), Some(9), 8), lost);
        assert_eq!(V::from_marks(None, Some(9), 8), lost);
        assert_eq!(V::from_marks(Some(8), Some(8), 8), V::CleanStop);
        assert_eq!(V::from_marks(Some(8), None, 8), V::CleanStop);
        assert_eq!(V::from_marks(Some(7), None, 8), V::NoMark { recovered: 8 });
        assert_eq!(V::from_marks(None, None, 0), V::NoMark { recovered: 0 });
        assert_eq!(V::from_marks(None, Some(8), 8), V::Intact { mark: 8, recovered: 8 });
        assert!(!lost.is_trusted() && !V::NoMark { recovered: 8 }.is_trusted() && V::CleanStop.is_trusted());
    }
}
