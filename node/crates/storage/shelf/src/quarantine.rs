//! Quarantine for damaged data: the folder `damaged` of a shelf holds whole databases, single files and single pieces.
//!
//! Invariants
//! - The node never reads, changes or removes anything in that folder. Only an administrator does (DESIGN P7).
//! - At most [`QUARANTINED_PIECES_MAX`] single pieces are saved. Later pieces are not saved, since the first are the most
//!   informative.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use mail_model::{LogIndex, ReplicaId};

use crate::committer::Core;
use crate::crashsafe;
use crate::engine::Column;
use crate::error::ShelfError;
use crate::limits::QUARANTINED_PIECES_MAX;
use crate::piece;

const QUARANTINE_DIR: &str = "damaged";

/// Whether the quarantine of the shelf in this directory has any files. Blocks on the disk.
#[must_use]
pub fn has_quarantine(shelf: &Path) -> bool {
    fs::read_dir(shelf.join(QUARANTINE_DIR)).is_ok_and(|mut entries| entries.next().is_some())
}

fn ensure_quarantine_dir(shelf: &Path) -> io::Result<PathBuf> {
    let folder = shelf.join(QUARANTINE_DIR);
    match fs::create_dir(&folder) {
        Ok(()) => crashsafe::sync_dir(shelf)?,
        Err(error) if error.kind() == io::ErrorKind::AlreadyExists => {}
        Err(error) => return Err(error),
    }
    Ok(folder)
}

/// Quarantines a damaged blob, if it can be read at all. Returns false for the placeholder of a lost blob ([`piece::lost`]).
pub(crate) fn quarantine_blob(
    core: &Core,
    replica: ReplicaId,
    index: LogIndex,
    key: &[u8],
) -> Result<bool, ShelfError> {
    let stored = core.engine()?.get_unchecked(Column::Blob, key);
    if matches!(&stored, Ok(Some(record)) if *record == piece::lost()) {
        return Ok(false);
    }
    let Some(dirs) = &core.dirs else {
        return Ok(true);
    };
    let saved = match stored {
        Ok(Some(damaged)) => save_piece(&dirs.own, replica, index, &damaged).map_err(|error| error.to_string()),
        Ok(None) => Ok(()),
        Err(error) => Err(error.to_string()),
    };
    if let Err(error) = saved {
        tracing::warn!(shelf = %core.label.name, %index, error, "failed to save a copy of a damaged piece");
    }
    Ok(true)
}

/// Saves the damaged record of a piece that is about to be replaced.
fn save_piece(shelf: &Path, replica: ReplicaId, index: LogIndex, record: &[u8]) -> io::Result<()> {
    let folder = ensure_quarantine_dir(shelf)?;
    if fs::read_dir(&folder)?.count() >= QUARANTINED_PIECES_MAX {
        return Ok(());
    }
    crashsafe::write_file(&folder, &format!("piece-{replica}-{index}"), record)
}

/// Quarantines the database `shelf/name`, if it exists, and returns its new path.
#[cfg(feature = "rocksdb")]
pub(crate) fn move_database(shelf: &Path, name: &str) -> io::Result<Option<PathBuf>> {
    let from = shelf.join(name);
    if !from.try_exists()? {
        return Ok(None);
    }
    let to = unused_path(&ensure_quarantine_dir(shelf)?, "db")?;
    crashsafe::move_to(&from, &to)?;
    Ok(Some(to))
}

/// Creates a folder for the files that are replaced while the shelf is opened.
#[cfg(feature = "rocksdb")]
pub(crate) fn make_folder_for_files(shelf: &Path) -> io::Result<PathBuf> {
    let folder = ensure_quarantine_dir(shelf)?;
    let path = unused_path(&folder, "files")?;
    fs::create_dir(&path)?;
    crashsafe::sync_dir(&folder)?;
    Ok(path)
}

/// Returns an unused path in `folder`, with the date in its name.
#[cfg(feature = "rocksdb")]
fn unused_path(folder: &Path, prefix: &str) -> io::Result<PathBuf> {
    let name = format!("{prefix}-{}", jiff::Timestamp::now().strftime("%Y-%m-%dT%H%M%SZ"));
    let names = std::iter::once(name.clone()).chain((2_u32..).map(|suffix| format!("{name}-{suffix}")));
    for path in names.map(|name| folder.join(name)) {
        if !path.try_exists()? {
            return Ok(path);
        }
    }
    Err(io::ErrorKind::AlreadyExists.into())
}
