//! Tracks unsynced name changes so that a power cut can undo them. A directory sync makes that directory's changes durable. A
//! change that involves two directories becomes durable with the first of them that is synced. An unlinked file is set aside
//! until its removal is durable.
//!
//! Invariant: undoing the changes, newest first, restores the directories as of their last syncs.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};

use super::unsynced::Loss;

/// A name change. Paths are relative to the mount point. `unlinked` is the removed or overwritten file, which was set aside.
pub(super) enum Change {
    Created {
        path: PathBuf,
    },
    Removed {
        path: PathBuf,
        unlinked: UnlinkedFile,
    },
    RemovedDirectory {
        path: PathBuf,
    },
    Renamed {
        from: PathBuf,
        to: PathBuf,
        unlinked: Option<UnlinkedFile>,
    },
}

/// An unlinked file that was set aside.
pub(super) struct UnlinkedFile {
    pub(super) aside_path: PathBuf,
    pub(super) number: u64,
}

/// The log of unsynced name changes.
pub(super) struct UnsyncedNames {
    root: PathBuf,
    changes: Vec<Change>,
}

impl UnsyncedNames {
    pub(super) fn new(root: PathBuf) -> Self {
        let changes = Vec::new();
        Self { root, changes }
    }

    pub(super) fn record(&mut self, change: Change) {
        self.changes.push(change);
    }

    /// Records a directory sync. Returns the inode numbers of the files that are now permanently deleted.
    pub(super) fn record_sync(&mut self, directory: &Path) -> Vec<u64> {
        let is_in_directory = |change: &mut Change| change.touches_directory(directory);
        self.changes
            .extract_if(.., is_in_directory)
            .filter_map(Change::make_durable)
            .collect()
    }

    /// Makes all changes so far durable. A directory rename does this, and is itself durable at once.
    pub(super) fn make_all_durable(&mut self) -> Vec<u64> {
        self.changes.drain(..).filter_map(Change::make_durable).collect()
    }

    /// Undoes unsynced changes and returns their number.
    pub(super) fn discard(&mut self, loss: Loss) -> io::Result<usize> {
        let surviving_count = match loss {
            Loss::Everything => 0,
            Loss::Some { seed } => StdRng::seed_from_u64(seed).random_range(0..=self.changes.len()),
        };
        self.changes
            .drain(..surviving_count)
            .filter_map(Change::make_durable)
            .for_each(drop);
        let lost = self.changes.len();
        for change in self.changes.drain(..).rev() {
            change.undo(&self.root)?;
        }
        Ok(lost)
    }
}

impl Change {
    fn touches_directory(&self, directory: &Path) -> bool {
        let is_in = |path: &Path| path.parent() == Some(directory);
        match self {
            Self::Created { path } | Self::Removed { path, .. } | Self::RemovedDirectory { path } => is_in(path),
            Self::Renamed { from, to, .. } => is_in(from) || is_in(to),
        }
    }

    /// Makes the change durable. Returns the inode number of the file that it deletes, if any.
    fn make_durable(self) -> Option<u64> {
        let (Self::Removed { unlinked, .. }
        | Self::Renamed {
            unlinked: Some(unlinked),
            ..
        }) = self
        else {
            return None;
        };
        // Nothing reads the directory of unlinked files, so a failure is harmless.
        let _ = fs::remove_file(unlinked.aside_path);
        Some(unlinked.number)
    }

    /// Undoes the change, unless a durable change has since removed its target.
    fn undo(self, root: &Path) -> io::Result<()> {
        let ignore_not_found = |outcome: io::Result<()>| match outcome {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
            outcome => outcome,
        };
        match self {
            Self::Created { path } => {
                let path = root.join(path);
                // A link to `/proc/self/fd` may lead into this very mount, which cannot answer now.
                let is_dir = fs::symlink_metadata(&path).is_ok_and(|metadata| metadata.is_dir());
                ignore_not_found(if is_dir {
                    fs::remove_dir_all(path)
                } else {
                    fs::remove_file(path)
                })
            }
            Self::Removed { path, unlinked } => ignore_not_found(fs::rename(unlinked.aside_path, root.join(path))),
            Self::RemovedDirectory { path } => ignore_not_found(fs::create_dir(root.join(path))),
            Self::Renamed { from, to, unlinked } => {
                ignore_not_found(fs::rename(root.join(&to), root.join(from)))?;
                match unlinked {
                    Some(unlinked) => ignore_not_found(fs::rename(unlinked.aside_path, root.join(to))),
                    None => Ok(()),
                }
            }
        }
    }
}
