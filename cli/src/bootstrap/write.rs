//! Creates files atomically, without overwriting. This is the only part of bootstrap that writes. Only the administrator's
//! inventory is ever replaced.
//!
//! Invariants
//! - A file is synced before it is renamed to its final name, and its directory is synced afterwards.
//! - The final name is checked again after the temporary file has been created exclusively, so two concurrent bootstraps cannot
//!   both succeed.
//! - Directories have mode 0700, secrets 0600.
//! - When writing one file fails, the files written before it are removed.

use std::fs::{self, DirBuilder, File, OpenOptions, Permissions};
use std::io::{self, Write};
use std::os::unix::fs::{DirBuilderExt, MetadataExt, OpenOptionsExt, PermissionsExt, chown};
use std::path::{Path, PathBuf};

use cluster_config::{INVENTORY_FILE, Inventory};

use super::BootstrapError;

const DIR_MODE: u32 = 0o700;
const SECRET_MODE: u32 = 0o600;
const PUBLIC_MODE: u32 = 0o644;
const LOST_AND_FOUND: &str = "lost+found";

/// A file to be written.
pub(super) struct NewFile {
    path: PathBuf,
    bytes: Vec<u8>,
    mode: u32,
}

impl NewFile {
    pub(super) fn public(path: PathBuf, text: impl AsRef<str>) -> Self {
        Self::with_mode(path, text.as_ref(), PUBLIC_MODE)
    }

    pub(super) fn secret(path: PathBuf, text: impl AsRef<str>) -> Self {
        Self::with_mode(path, text.as_ref(), SECRET_MODE)
    }

    pub(super) fn inventory(dir: &Path, inventory: &Inventory) -> Result<Self, BootstrapError> {
        let path = dir.join(INVENTORY_FILE);
        let text = inventory.to_toml().map_err(|error| write_error(&path, error))?;
        Ok(Self::public(path, text))
    }

    fn with_mode(path: PathBuf, text: &str, mode: u32) -> Self {
        let bytes = text.as_bytes().to_vec();
        Self { path, bytes, mode }
    }

    fn dir(&self) -> &Path {
        parent(&self.path)
    }

    fn temporary_path(&self) -> PathBuf {
        temporary_path(&self.path)
    }

    fn write(&self) -> io::Result<()> {
        let temporary = self.temporary_path();
        let mut file = OpenOptions::new()
            .write(true)
            .create_new(true)
            .mode(self.mode)
            .open(&temporary)?;
        let result = (|| {
            if path_exists(&self.path)? {
                return Err(io::ErrorKind::AlreadyExists.into());
            }
            file.write_all(&self.bytes)?;
            file.sync_all()?;
            fs::rename(&temporary, &self.path)
        })();
        if result.is_err() {
            // Best effort: the first error is the one that matters, and the next attempt reports any leftover file.
            let _ = fs::remove_file(&temporary);
        }
        result?;
        File::open(self.dir())?.sync_all()
    }
}

/// The path that a file has until it is complete.
pub(super) fn temporary_path(path: &Path) -> PathBuf {
    let mut name = path.as_os_str().to_owned();
    name.push(".new");
    name.into()
}

/// Writes one secret file, without overwriting.
pub(crate) fn save_secret(path: &Path, text: &str) -> Result<(), BootstrapError> {
    let result = NewFile::secret(path.to_owned(), text).write();
    result.map_err(|error| write_error(path, error))
}

/// Replaces the inventory in `dir`.
pub(crate) fn save_inventory(dir: &Path, inventory: &Inventory) -> Result<(), BootstrapError> {
    let mut file = NewFile::inventory(dir, inventory)?;
    let path = file.path.clone();
    // Several commands may run at once.
    file.path.set_extension(std::process::id().to_string());
    let replace = || {
        file.write()?;
        fs::rename(&file.path, &path)?;
        File::open(dir)?.sync_all()
    };
    replace().map_err(|error| write_error(&path, error))
}

/// All files of a bootstrap, in the order in which they are written.
#[derive(Default)]
pub(super) struct Files {
    files: Vec<NewFile>,
    required_empty_dirs: Vec<PathBuf>,
    /// The user and group that will own all files. `None` means the user and group of this process.
    owner: Option<(u32, u32)>,
}

impl Files {
    /// Creates an empty set whose files get the same owner as `dir`, if `dir` exists.
    pub(super) fn owned_like(dir: &Path) -> Self {
        let dir_metadata = fs::metadata(dir).ok();
        Self {
            owner: dir_metadata.map(|dir_metadata| (dir_metadata.uid(), dir_metadata.gid())),
            ..Self::default()
        }
    }

    pub(super) fn add(&mut self, file: NewFile) {
        self.files.push(file);
    }

    /// Adds directories that must be empty or missing.
    pub(super) fn must_be_empty(&mut self, dirs: impl Iterator<Item = PathBuf>) {
        self.required_empty_dirs.extend(dirs);
    }

    /// Removes the leftovers of an interrupted attempt, in reverse order.
    pub(super) fn remove_leftovers(&self) -> Result<(), BootstrapError> {
        for path in self
            .files
            .iter()
            .rev()
            .flat_map(|file| [file.path.clone(), file.temporary_path()])
        {
            match fs::remove_file(&path) {
                Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(write_error(&path, error)),
                _ => {}
            }
        }
        Ok(())
    }

    /// Checks for conflicting files and unsafe directories.
    pub(super) fn check(&self) -> Result<(), BootstrapError> {
        let mut conflicts = Vec::new();
        for file in &self.files {
            for path in [file.path.clone(), file.temporary_path()] {
                if path_exists(&path).map_err(|error| write_error(&path, error))? {
                    conflicts.push(path);
                }
            }
        }
        for dir in &self.required_empty_dirs {
            conflicts.extend(first_entry(dir).map_err(|error| write_error(dir, error))?);
        }
        if !conflicts.is_empty() {
            return Err(BootstrapError::Exists(conflicts));
        }
        for dir in self.dirs() {
            if is_accessible_to_others(dir).map_err(|error| write_error(dir, error))?
                && first_entry(dir).is_ok_and(|first| first.is_some())
            {
                return Err(BootstrapError::InsecureDirectory(dir.to_owned()));
            }
        }
        Ok(())
    }

    /// Writes all files, and rolls back on failure.
    pub(super) fn write(&self) -> Result<(), BootstrapError> {
        self.check()?;
        let mut created = CreatedPaths::default();
        let result = self.write_each(&mut created);
        if result.is_err() {
            created.roll_back();
        }
        result
    }

    fn write_each(&self, created: &mut CreatedPaths) -> Result<(), BootstrapError> {
        for dir in self.dirs() {
            created.create_dir(dir).map_err(|error| write_error(dir, error))?;
        }
        for file in &self.files {
            file.write().map_err(|error| write_error(&file.path, error))?;
            created.files.push(file.path.clone());
        }
        let Some((user, group)) = self.owner else { return Ok(()) };
        for path in created.dirs.iter().chain(&created.files) {
            chown(path, Some(user), Some(group)).map_err(|error| write_error(path, error))?;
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
struct CreatedPaths {
    dirs: Vec<PathBuf>,
    files: Vec<PathBuf>,
}

impl CreatedPaths {
    /// Creates `dir` and its missing parents with mode 0700. Restricts an existing empty directory to that mode.
    fn create_dir(&mut self, dir: &Path) -> io::Result<()> {
        if dir.is_dir() {
            return if is_accessible_to_others(dir)? {
                fs::set_permissions(dir, Permissions::from_mode(DIR_MODE))
            } else {
                Ok(())
            };
        }
        let parent = parent(dir);
        if !parent.is_dir() {
            self.create_dir(parent)?;
        }
        DirBuilder::new().mode(DIR_MODE).create(dir)?;
        self.dirs.push(dir.to_owned());
        File::open(parent)?.sync_all()
    }

    /// Best effort: the next bootstrap attempt reports whatever could not be removed.
    fn roll_back(&self) {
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
fn path_exists(path: &Path) -> io::Result<bool> {
    match fs::symlink_metadata(path) {
        Ok(_) => Ok(true),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(false),
        Err(error) => Err(error),
    }
}

/// Whether `dir` grants any permission to group or others. False if it does not exist.
fn is_accessible_to_others(dir: &Path) -> io::Result<bool> {
    match fs::metadata(dir) {
        Ok(dir_metadata) => Ok(dir_metadata.permissions().mode() & 0o077 != 0),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(false),
        Err(error) => Err(error),
    }
}

/// The first entry of `dir`, ignoring `lost+found`.
fn first_entry(dir: &Path) -> io::Result<Option<PathBuf>> {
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

fn write_error(path: &Path, error: io::Error) -> BootstrapError {
    BootstrapError::Write {
        path: path.to_owned(),
        error,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn failed_write_rolls_back_earlier_files() {
        let root = tempfile::tempdir().unwrap();
        let mut files = Files::default();
        for name in ["a/b/one", "c/two", "a/b/one"] {
            files.add(NewFile::secret(root.path().join(name), "text"));
        }
        match files.write() {
            Err(BootstrapError::Write { path, error }) => {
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
    fn dangling_symlink_is_not_overwritten() {
        let root = tempfile::tempdir().unwrap();
        let path = root.path().join("one");
        std::os::unix::fs::symlink("nowhere", &path).unwrap();
        let mut files = Files::default();
        files.add(NewFile::public(path.clone(), "text"));
        assert!(matches!(files.write(), Err(BootstrapError::Exists(there)) if there == [path.clone()]));
        assert!(path.is_symlink());
    }
}
