//! Writes small files atomically, even across a power failure. Only this module renames and syncs them.
//!
//! Invariants
//! - A file is synced before it gets its final name, and the directory is synced afterwards.

use std::fs::{self, File};
use std::io::{self, Write};
use std::path::{Path, PathBuf};

use crate::disk_bytes;

/// Writes `dir/name`, replacing any existing file.
///
/// # Errors
/// Any I/O error. The file is then either the old one or the new one.
pub fn write_file(dir: &Path, name: &str, bytes: &[u8]) -> io::Result<()> {
    write_file_held(dir, name, bytes, |file| {
        drop(file);
        Ok(())
    })
}

/// Like [`write_file_held`], for a file that a shelf cannot be opened without: it is read back before it replaces the old one.
pub(crate) fn write_file_verified<T>(
    dir: &Path,
    name: &str,
    bytes: &[u8],
    hold: impl FnOnce(File) -> io::Result<T>,
) -> io::Result<T> {
    write_file_held(dir, name, bytes, |file| {
        if disk_bytes::read(&temporary_path(dir, name))? != bytes {
            let detail = format!("{name} does not read back as it was written");
            return Err(io::Error::new(io::ErrorKind::NotConnected, detail));
        }
        hold(file)
    })
}

fn temporary_path(dir: &Path, name: &str) -> PathBuf {
    dir.join(format!("{name}.tmp"))
}

/// Like [`write_file`], but passes the file to `hold` before the file gets its final name. Returns the result of `hold`.
fn write_file_held<T>(dir: &Path, name: &str, bytes: &[u8], hold: impl FnOnce(File) -> io::Result<T>) -> io::Result<T> {
    let temporary = temporary_path(dir, name);
    let mut file = File::create(&temporary)?;
    file.write_all(bytes)?;
    file.sync_all()?;
    let held = hold(file)?;
    rename(dir, &temporary, &dir.join(name))?;
    Ok(held)
}

/// Renames within `dir`, durably.
pub(crate) fn rename(dir: &Path, from: &Path, to: &Path) -> io::Result<()> {
    fs::rename(from, to)?;
    sync_dir(dir)
}

/// Moves a file or directory to another directory, durably.
pub(crate) fn move_to(from: &Path, to: &Path) -> io::Result<()> {
    fs::rename(from, to)?;
    for dir in [to.parent(), from.parent()].into_iter().flatten() {
        sync_dir(dir)?;
    }
    Ok(())
}

/// Removes `dir/name` durably. A missing file is not an error.
pub(crate) fn remove_file(dir: &Path, name: &str) -> io::Result<()> {
    match fs::remove_file(dir.join(name)) {
        Ok(()) => sync_dir(dir),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
        Err(error) => Err(error),
    }
}

/// Syncs the data of a file that was written elsewhere.
pub(crate) fn sync_file(path: &Path) -> io::Result<()> {
    File::open(path)?.sync_data()
}

/// Makes the directory entries of `dir` durable.
pub(crate) fn sync_dir(dir: &Path) -> io::Result<()> {
    File::open(dir)?.sync_all()
}

/// The bytes of `dir/name`; `None` when there is no such file in a directory that exists.
pub(crate) fn read_file(dir: &Path, name: &str) -> io::Result<Option<Vec<u8>>> {
    match fs::read(dir.join(name)) {
        Ok(bytes) => Ok(Some(bytes)),
        Err(error) if error.kind() == io::ErrorKind::NotFound && dir.is_dir() => Ok(None),
        Err(error) => Err(error),
    }
}
