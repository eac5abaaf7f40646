//! Gives a mount the size of a small disk: it reports that size, and refuses writes beyond it.

use std::collections::BTreeMap;
use std::os::unix::fs::MetadataExt;
use std::path::Path;
use std::{fs, io};

use nix::errno::Errno;

/// The size of a disk and its free space, in bytes.
#[derive(Clone, Copy)]
pub(super) struct Space {
    pub(super) total: u64,
    pub(super) free: u64,
}

pub(super) struct Capacity {
    bytes: u64,
    /// The bytes that were free at the last measurement, less all that was written since.
    surely_free: u64,
}

impl Capacity {
    pub(super) fn new(bytes: u64) -> Self {
        Self { bytes, surely_free: 0 }
    }

    pub(super) fn measure(&mut self, root: &Path) -> Space {
        self.surely_free = self.bytes.saturating_sub(used_bytes(root));
        Space {
            total: self.bytes,
            free: self.surely_free,
        }
    }

    /// Accounts for a write or an allocation. On a full disk it also refuses to overwrite, as a copying file system does.
    pub(super) fn take(&mut self, root: &Path, bytes: u64) -> io::Result<()> {
        if bytes > self.surely_free && bytes > self.measure(root).free {
            return Err(Errno::ENOSPC.into());
        }
        self.surely_free -= bytes;
        Ok(())
    }
}

/// The space that the files below `root` take. Hard links count once.
pub(super) fn used_bytes(root: &Path) -> u64 {
    let (mut dirs, mut bytes_by_inode) = (vec![root.to_owned()], BTreeMap::new());
    while let Some(dir) = dirs.pop() {
        for entry in fs::read_dir(dir).into_iter().flatten().flatten() {
            // The file may have been removed meanwhile.
            let Ok(metadata) = entry.metadata() else { continue };
            bytes_by_inode.insert(metadata.ino(), metadata.blocks() * 512);
            dirs.extend(metadata.is_dir().then(|| entry.path()));
        }
    }
    bytes_by_inode.values().sum()
}
