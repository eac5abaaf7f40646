//! Assigns inode numbers and maps them to paths.
//!
//! Invariants
//! - A number is assigned once. It identifies one file for the lifetime of the mount, across renames.
//! - The kernel looks a name up before each use, since names have a TTL of zero.

use std::collections::HashMap;
use std::path::{Path, PathBuf};

/// The directory that is mounted.
pub const ROOT: u64 = 1;

/// The inode table. Paths are relative to the mount point.
pub struct Names {
    by_path: HashMap<PathBuf, u64>,
    by_number: HashMap<u64, PathBuf>,
    last_number: u64,
}

impl Default for Names {
    fn default() -> Self {
        Self {
            by_path: HashMap::from([(PathBuf::new(), ROOT)]),
            by_number: HashMap::from([(ROOT, PathBuf::new())]),
            last_number: ROOT,
        }
    }
}

impl Names {
    /// Returns the inode number of an existing file.
    pub fn number(&mut self, path: &Path) -> u64 {
        if let Some(number) = self.by_path.get(path) {
            return *number;
        }
        self.last_number += 1;
        self.by_path.insert(path.to_owned(), self.last_number);
        self.by_number.insert(self.last_number, path.to_owned());
        self.last_number
    }

    /// Returns a file's path, or `None` once it has no name.
    pub fn path(&self, number: u64) -> Option<&Path> {
        self.by_number.get(&number).map(PathBuf::as_path)
    }

    /// Records an additional hard link.
    pub fn linked(&mut self, number: u64, path: &Path) {
        self.by_path.insert(path.to_owned(), number);
    }

    /// Records the removal of a name.
    pub fn removed(&mut self, path: &Path) {
        let Some(number) = self.by_path.remove(path) else {
            return;
        };
        if self
            .by_number
            .get(&number)
            .is_some_and(|recorded_path| recorded_path == path)
        {
            let other = self.by_path.iter().find(|(_, inode)| **inode == number);
            match other.map(|(path, _)| path.clone()) {
                Some(other) => self.by_number.insert(number, other),
                None => self.by_number.remove(&number),
            };
        }
    }

    /// Records the rename of a file, or of a directory and its contents.
    pub fn renamed(&mut self, from: &Path, to: &Path) {
        self.removed(to);
        let affected_paths: Vec<PathBuf> = self
            .by_path
            .keys()
            .filter(|path| path.starts_with(from))
            .cloned()
            .collect();
        for old in affected_paths {
            let rest = old.strip_prefix(from).expect("the path starts with the renamed path");
            let new = if rest.as_os_str().is_empty() {
                to.to_owned()
            } else {
                to.join(rest)
            };
            if let Some(number) = self.by_path.remove(&old) {
                self.by_path.insert(new.clone(), number);
                self.by_number.insert(number, new);
            }
        }
    }

    /// Forgets all names. For use when no file is open and names may have changed externally.
    pub(super) fn forget_all(&mut self) {
        self.by_path.retain(|_, number| *number == ROOT);
        self.by_number.retain(|number, _| *number == ROOT);
    }
}
