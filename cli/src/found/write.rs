//! Creates files atomically, without overwriting. This is the only part of bootstrap that writes. Only the administrator's
//! inventory is ever replaced.
//!
//! Invariants
//! - A file is synced before it is renamed to its final name, and its directory is synced afterwards.
//! - The final name is checked again after the temporary file has been created exclusively, so two concurrent bootstraps cannot
//!   both succeed.
//! - Directories have mode 0700, secrets 0600.
//! - When one file fails, those written before are removed.

use std::fs::{self, DirBuilder, File, OpenOptions, Permissions};
use std::io::{self, Write};
use std::os::unix::fs::{DirBuilderExt, MetadataExt, OpenOptionsExt, PermissionsExt, chown};
use std::path::{Path, PathBuf};

use cluster_config::{INVENTORY_FILE, Inventory};

use super::FoundError;

const DIR_MODE: u32 = 0o700;
const SECRET_MODE: u32 = 0o600;
const OPEN_MODE: u32 = 0o644;
const LOST_AND_FOUND: &str = "lost+found";

/// A file to be written.
pub(super) struct NewFile {
    path: PathBuf,
    bytes: Vec<u8>,
    mode: u32,
}

impl NewFile {
    pub(super) fn open(path: PathBuf, text: impl AsRef<str>) -> Self {
        Self::with_mode(path, text.as_ref(), OPEN_MODE)
    }

    pub(super) fn secret(path: PathBuf, text: impl AsRef<str>) -> Self {
        Self::with_mode(path, text.as_ref(), SECRET_MODE)
    }

    pub(super) fn inventory(dir: &Path, inventory: &Inventory) -> Result<Self, FoundError> {
        let path = dir.join(INVENTORY_FILE);
        let text = inventory.to_toml().map_err(|error| failed(&path, error))?;
        Ok(Self::open(path, text))
    }

    fn with_mode(path: PathBuf, text: &str, mode: u32) -> Self {
        let bytes = text.as_bytes().to_vec();
        Self { path, bytes, mode }
    }

    fn dir(&self) -> &Path {
        parent(&self.path)
    }

    fn temporary(&self) -> PathBuf {
        temporary(&self.path)
    }

    fn write(&self) -> io::Result<()> {
        let temporary = self.temporary();
        let mut file = OpenOptions::new()
            .write(true)
            .create_new(true)
            .mode(self.mode)
            .open(&temporary)?;
        let written = (|| {
            if is_there(&self.path)? {
                return Err(io::ErrorKind::AlreadyExists.into());
            }
            file.write_all(&self.bytes)?;
            file.sync_all()?;
            fs::rename(&temporary, &self.path)
        })();
        if written.is_err() {
            // Best effort: the first error is the one that matters, and the next attempt reports any leftover.
            let _ = fs::remove_file(&temporary);
        }
        written?;
        File::open(self.dir())?.sync_all()
    }
}

/// The name that a file has until it is complete.
pub(super) fn temporary(path: &Path) -> PathBuf {
    let mut name = path.as_os_str().to_owned();
    name.push(".new");
    name.into()
}

/// Writes one secret file, without overwriting.
pub(crate) fn save_secret(path: &Path, text: &str) -> Result<(), FoundError> {
    let written = NewFile::secret(path.to_owned(), text).write();
    written.map_err(|error| failed(path, error))
}

/// Replaces the inventory in `dir`.
pub(crate) fn save_inventory(dir: &Path, inventory: &Inventory) -> Result<(), FoundError> {
    let mut file = NewFile::inventory(dir, inventory)?;
    let path = file.path.clone();
    // Several commands may run at once.
    file.path.set_extension(std::process::id().to_string());
    let replace = || {
        file.write()?;
        fs::rename(&file.path, &path)?;
        File::open(dir)?.sync_all()
    };
    replace().map_err(|error| failed(&path, error))
}

/// All files of a bootstrap, in the order in which they are written.
#[derive(Default)]
pub(super) struct Files {
    files: Vec<NewFile>,
    empty: Vec<PathBuf>,
    /// The user and group that will own all files; `None` for those of this process.
    owner: Option<(u32, u32)>,
}

impl Files {
    /// Files with the same owner as `dir`, if it exists.
    pub(super) fn owned_like(dir: &Path) -> Self {
        let found = fs::metadata(dir).ok();
        Self {
            owner: found.map(|found| (found.uid(), found.gid())),
            ..Self::default()
        }
    }

    pub(super) fn add(&mut self, file: NewFile) {
        self.files.push(file);
    }

    /// Adds directories that must be empty or missing.
    pub(super) fn must_be_empty(&mut self, dirs: impl Iterator<Item = PathBuf>) {
        self.empty.extend(dirs);
    }

    /// Removes the leftovers of an interrupted attempt, in reverse order.
    pub(super) fn remove_leftovers(&self) -> Result<(), FoundError> {
        for path in self
            .files
            .iter()
            .rev()
            .flat_map(|file| [file.path.clone(), file.temporary()])
        {
            match fs::remove_file(&path) {
                Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(failed(&path, error)),
                _ => {}
            }
        }
        Ok(())
    }

    /// Checks for conflicting files and unsafe directories.
    pub(super) fn check(&self) -> Result<(), FoundError> {
        let mut there = Vec::new();
        for file in &self.files {
            for path in [file.path.clone(), file.temporary()] {
                if is_there(&path).map_err(|error| failed(&path, error))? {
                    there.push(path);
                }
            }
        }
        for dir in &self.empty {
            there.extend(first_in(dir).map_err(|error| failed(dir, error))?);
        }
        if !there.is_empty() {
            return Err(FoundError::Exists(there));
        }
        for dir in self.dirs() {
            if is_open(dir).map_err(|error| failed(dir, error))? && first_in(dir).is_ok_and(|first| first.is_some()) {
                return Err(FoundError::Open(dir.to_owned()));
            }
        }
        Ok(())
    }

    /// Writes all files, and rolls back on failure.
    pub(super) fn write(&self) -> Result<(), FoundError> {
        self.check()?;
        let mut made = Made::default();
        let written = self.write_each(&mut made);
        if written.is_err() {
            made.undo();
        }
        written
    }

    fn write_each(&self, made: &mut Made) -> Result<(), FoundError> {
        for dir in self.dirs() {
            made.directory(dir).map_err(|error| failed(dir, error))?;
        }
        for file in &self.files {
            file.write().map_err(|error| failed(&file.path, error))?;
            made.files.push(file.path.clone());
        }
        let Some((user, group)) = self.owner else { return Ok(()) };
        for path in made.dirs.iter().chain(&made.files) {
            chown(path, Some(user), Some(group)).map_err(|error| failed(path, error))?;
        }
        Ok(())
    }

    fn dirs(&self) -> Vec<&Path> {
        let mut dirs: Vec<&Path> = self.files.iter().map(NewFile::dir).collect();
        dirs.sort();
        dirs.dedup();
        dirs
    }
}

/// The files and directories created so far, for rollback.
#[derive(Default)]
struct Made {
    dirs: Vec<PathBuf>,
    files: Vec<PathBuf>,
}

impl Made {
    /// Creates `dir` and its missing parents with mode 0700. Restricts an existing empty directory to that mode.
    fn directory(&mut self, dir: &Path) -> io::Result<()> {
        if dir.is_dir() {
            return if is_open(dir)? {
                fs::set_permissions(dir, Permissions::from_mode(DIR_MODE))
            } else {
                Ok(())
            };
        }
        let parent = parent(dir);
        if !parent.is_dir() {
            self.directory(parent)?;
        }
        DirBuilder::new().mode(DIR_MODE).create(dir)?;
        self.dirs.push(dir.to_owned());
        File::open(parent)?.sync_all()
    }

    /// Best effort: the next bootstrap attempt reports whatever could not be removed.
    fn undo(&self) {
        for file in self.files.iter().rev() {
            let _ = fs::remove_file(file);
        }
        for dir in self.dirs.iter().rev() {
            let _ = fs::remove_dir(dir);
        }
    }
}

/// The parent directory of a path; the current directory for a bare name.
fn parent(path: &Path) -> &Path {
    match path.parent() {
        Some(parent) if parent.as_os_str().is_empty() => Path::new("."),
        Some(parent) => parent,
        None => Path::new("/"),
    }
}

/// Whether the path exists, even as a dangling symlink.
fn is_there(path: &Path) -> io::Result<bool> {
    match fs::symlink_metadata(path) {
        Ok(_) => Ok(true),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(false),
        Err(error) => Err(error),
    }
}

/// Whether `dir` grants any permission to group or others. False if it does not exist.
fn is_open(dir: &Path) -> io::Result<bool> {
    match fs::metadata(dir) {
        Ok(found) => Ok(found.permissions().mode() & 0o077 != 0),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(false),
        Err(error) => Err(error),
    }
}

/// The first entry of `dir`, ignoring `lost+found`.
fn first_in(dir: &Path) -> io::Result<Option<PathBuf>> {
    let entries = match fs::read_dir(dir) {
        Ok(entries) => entries,
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
        Err(error) => return Err(error),
    };
    for entry in entries {
        let entry = entry?;
        if entry.file_name() != LOST_AND_FOUND {
            return Ok(Some(entry.path()));
        }
    }
    Ok(None)
}

fn failed(path: &Path, error: io::Error) -> FoundError {
    FoundError::Write {
        path: path.to_owned(),
        error,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_was_written_before_a_failure_is_removed() {
        let root = tempfile::tempdir().unwrap();
        let mut files = Files::default();
        for name in ["a/b/one", "c/two", "a/b/one"] {
            files.add(NewFile::secret(root.path().join(name), "text"));
        }
        match files.write() {
            Err(FoundError::Write { path, error }) => {
                assert_eq!(
                    (path, error.kind()),
                    (root.path().join("a/b/one"), io::ErrorKind::AlreadyExists)
                );
            }
            other => panic!("{other:?}"),
        }
        assert_eq!(fs::read_dir(root.path()).unwrap().count(), 0);
    }

    #[test]
    fn a_link_to_nowhere_is_not_written_over() {
        let root = tempfile::tempdir().unwrap();
        let path = root.path().join("one");
        std::os::unix::fs::symlink("nowhere", &path).unwrap();
        let mut files = Files::default();
        files.add(NewFile::open(path.clone(), "text"));
        assert!(matches!(files.write(), Err(FoundError::Exists(there)) if there == [path.clone()]));
        assert!(path.is_symlink());
    }
}
