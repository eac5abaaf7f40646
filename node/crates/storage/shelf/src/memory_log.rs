//! A checked copy of a manifest or write-ahead log in memory, which RocksDB reads instead of the file.
//!
//! Verifying a file does not protect RocksDB's own read of it. One wrong bit in that read can silently end a log or make the
//! reader loop forever. The bindings offer no way to supply bytes, so during the open the file is replaced by a symbolic link to
//! the copy. RocksDB reads each of these logs once, and then deletes it.
//!
//! Invariant: a file is replaced only while it has another hard link (`open_rollback.rs`).

use std::fs::{self, File};
use std::io::{self, Write};
use std::os::fd::AsRawFd;
use std::os::unix::fs::{FileExt, symlink};
use std::path::Path;

use nix::sys::memfd::{MFdFlags, memfd_create};

use crate::crashsafe;
use crate::database_files::is_link_unsupported;

const NEW_LINK: &str = "link.tmp";

/// The intact records of one log.
pub(crate) struct MemoryLog {
    /// The name of the log's file.
    pub(crate) name: String,
    pub(crate) bytes: u64,
    copy: File,
}

impl MemoryLog {
    pub(crate) fn new(name: String, bytes: &[u8]) -> io::Result<Self> {
        let mut copy = File::from(memfd_create("checked copy", MFdFlags::MFD_CLOEXEC)?);
        copy.write_all(bytes)?;
        let bytes = bytes.len() as u64;
        Ok(Self { name, bytes, copy })
    }

    /// Replaces the file in `database` by a symbolic link to the copy. `false` if symbolic links or `/proc` are unavailable.
    pub(crate) fn link(&self, database: &Path) -> io::Result<bool> {
        let link = database.join(NEW_LINK);
        match symlink(format!("/proc/self/fd/{}", self.copy.as_raw_fd()), &link) {
            Err(error) if is_link_unsupported(&error) => return Ok(false),
            result => result?,
        }
        if fs::metadata(&link).is_ok_and(|target| target.len() == self.bytes) {
            fs::rename(link, database.join(&self.name)).map(|()| true)
        } else {
            fs::remove_file(link).map(|()| false)
        }
    }

    /// Replaces the file with a regular file that has the content of the copy.
    pub(crate) fn write(&self, database: &Path) -> io::Result<()> {
        let mut bytes = vec![0; self.bytes as usize];
        self.copy.read_exact_at(&mut bytes, 0)?;
        crashsafe::write_file(database, &self.name, &bytes)
    }
}
