//! Opens files below one directory, and no others.
//!
//! Root imports directories that their owners can change at any time. So a file is opened one path component after the other,
//! without following links, from a directory whose identity is checked. A link is resolved first, and its target is opened in the
//! same way.

use std::ffi::{OsStr, OsString};
use std::fs::{self, File, Metadata};
use std::io;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

use nix::fcntl::{AtFlags, OFlag, openat};
use nix::sys::stat::{Mode, SFlag, fstatat};
use nix::unistd::geteuid;

use crate::source::{Source, changed};

/// The directory that confines a reader.
#[derive(Clone, Debug)]
pub(crate) struct Tree {
    /// Absolute, and without links.
    root: PathBuf,
    identity: (u64, u64),
    /// What [`Tree::list`] leaves out, with everything below it.
    excluded: Vec<PathBuf>,
}

impl Tree {
    /// Returns the tree for a path that the administrator gave, and that path without links. For a file, the tree is its directory.
    pub(crate) fn around(path: &Path) -> io::Result<(Self, PathBuf)> {
        let real = fs::canonicalize(path)?;
        check_link_owners(path)?;
        let root = real.parent().filter(|_| !real.is_dir()).unwrap_or(&real).to_owned();
        let identity = identity(&fs::symlink_metadata(&root)?);
        let excluded = Vec::new();
        Ok((
            Self {
                root,
                identity,
                excluded,
            },
            real,
        ))
    }

    /// Leaves out `path`, which is absolute or relative to the root. Returns its absolute form, if the tree has it.
    pub(crate) fn exclude(&mut self, path: &Path) -> Option<PathBuf> {
        let path = self.root.join(path);
        let goes_up = path.components().any(|part| part == std::path::Component::ParentDir);
        if goes_up || !path.starts_with(&self.root) || fs::symlink_metadata(&path).is_err() {
            return None;
        }
        self.excluded.push(path.clone());
        Some(path)
    }

    pub(crate) fn root(&self) -> &Path {
        &self.root
    }

    /// Resolves the links in `path`. Fails if they lead out of the tree.
    pub(crate) fn resolve(&self, path: &Path) -> io::Result<PathBuf> {
        let real = fs::canonicalize(path)?;
        if !real.starts_with(&self.root) {
            return Err(io::Error::other("a symbolic link leads out of the imported directory"));
        }
        Ok(real)
    }

    /// Opens a regular file.
    pub(crate) fn open(&self, path: &Path) -> io::Result<Source> {
        let file = self
            .open_without_links(path)
            .or_else(|_| self.open_without_links(&self.resolve(path)?))?;
        let metadata = file.metadata()?;
        if !metadata.is_file() {
            return Err(changed());
        }
        Ok(Source::from_file(file, path, &metadata))
    }

    /// Opens a regular file if it exists.
    pub(crate) fn open_optional(&self, path: &Path) -> io::Result<Option<Source>> {
        match self.open(path) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
            result => result.map(Some),
        }
    }

    /// The names in a directory, sorted.
    pub(crate) fn list(&self, directory: &Path) -> io::Result<Vec<OsString>> {
        let entries = fs::read_dir(self.resolve(directory)?)?;
        let names = entries.map(|entry| Ok(entry?.file_name()));
        let mut names = names.collect::<io::Result<Vec<_>>>()?;
        for excluded in &self.excluded {
            names.retain(|name| !directory.join(name).starts_with(excluded));
        }
        names.sort_unstable();
        Ok(names)
    }

    fn open_without_links(&self, path: &Path) -> io::Result<File> {
        let relative = path.strip_prefix(&self.root).map_err(io::Error::other)?;
        let mut components = relative.iter();
        let name = components.next_back().ok_or_else(not_regular)?;
        let flags = OFlag::O_RDONLY | OFlag::O_DIRECTORY | OFlag::O_CLOEXEC;
        let mut directory = File::from(nix::fcntl::open(&self.root, flags, Mode::empty())?);
        if identity(&directory.metadata()?) != self.identity {
            return Err(changed());
        }
        for component in components {
            directory = open_in(&directory, component, OFlag::O_DIRECTORY)?;
        }
        let mode = fstatat(&directory, name, AtFlags::AT_SYMLINK_NOFOLLOW)?.st_mode;
        if SFlag::from_bits_truncate(mode) & SFlag::S_IFMT != SFlag::S_IFREG {
            return Err(not_regular());
        }
        // The file can still be replaced by a FIFO, whose opening would block.
        open_in(&directory, name, OFlag::O_NONBLOCK | OFlag::O_NOCTTY)
    }
}

fn open_in(directory: &File, name: &OsStr, flags: OFlag) -> io::Result<File> {
    let flags = flags | OFlag::O_RDONLY | OFlag::O_NOFOLLOW | OFlag::O_CLOEXEC;
    Ok(openat(directory, name, flags, Mode::empty())?.into())
}

fn not_regular() -> io::Error {
    io::Error::other("not a regular file")
}

/// Adds up the sizes of files in a directory.
pub(crate) fn total_size(directory: &Path, names: &[OsString]) -> u64 {
    let files = names
        .iter()
        .filter_map(|name| fs::symlink_metadata(directory.join(name)).ok());
    files.map(|file| file.len()).fold(0, u64::saturating_add)
}

/// Device and inode.
pub(crate) fn identity(metadata: &Metadata) -> (u64, u64) {
    (metadata.dev(), metadata.ino())
}

/// Fails if `path` goes through a user's link to something that this user does not own. A user's `Maildir` can itself be such a
/// link.
fn check_link_owners(path: &Path) -> io::Result<()> {
    // Without a trailing slash, which would make the system follow the last link.
    let path: PathBuf = std::path::absolute(path)?.components().collect();
    for ancestor in path.ancestors() {
        let link = fs::symlink_metadata(ancestor)?;
        let is_trusted = !link.is_symlink() || link.uid() == 0 || link.uid() == geteuid().as_raw();
        if !is_trusted && link.uid() != fs::metadata(ancestor)?.uid() {
            let detail = format!("{} is a symbolic link to another user's files", ancestor.display());
            return Err(io::Error::new(io::ErrorKind::PermissionDenied, detail));
        }
    }
    Ok(())
}
