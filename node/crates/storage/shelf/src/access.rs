//! Checks that this process can still write to an open shelf.
//!
//! Open files remain usable after permissions change, and an idle database does not touch its disk. Without these checks a fault
//! would show only with the next write, or when the database needs a new file.

use std::io::ErrorKind;

use nix::errno::Errno;
use nix::fcntl::{AT_FDCWD, AtFlags};
use nix::unistd::{AccessFlags, faccessat};

use crate::committer::{Core, ShelfDirs};
use crate::crashsafe;
use crate::error::{ErrorClass, ShelfError};
use crate::identity::{self, DATABASE};
use crate::shelf::Shelf;

const IDLE_PROBE: &str = "probe-idle";

impl Core {
    /// See [`Shelf::check_access`].
    pub(crate) fn check_access(&self) -> Result<(), ShelfError> {
        self.check_open()?;
        let required_access = AccessFlags::R_OK | AccessFlags::W_OK | AccessFlags::X_OK;
        let Some(dirs @ ShelfDirs { own, fast }) = &self.dirs else {
            return Ok(());
        };
        // A bare mount point is writable too.
        let identity = fast.as_ref().map(|_| (identity::path(own), AccessFlags::F_OK));
        let dirs = [own.clone(), dirs.database_dir().join(DATABASE)];
        for (dir, required_access) in dirs.map(|dir| (dir, required_access)).into_iter().chain(identity) {
            let error = match faccessat(AT_FDCWD, &dir, required_access, AtFlags::AT_EACCESS) {
                Err(errno @ (Errno::EACCES | Errno::EROFS)) => {
                    ShelfError::io(&self.label, "check permissions", dir.display(), &errno.into())
                }
                Err(Errno::ENOENT) => {
                    let detail = format_args!("{} is gone; is its disk mounted?", dir.display());
                    ShelfError::new(&self.label, ErrorClass::Link, "check directory", detail)
                }
                // Other errors are handled where data is read or written.
                _ => continue,
            };
            return Err(self.fail(error));
        }
        Ok(())
    }
}

impl Shelf {
    /// Fails the shelf if its directories are missing, or no longer readable and writable. Blocks.
    ///
    /// # Errors
    /// In those cases, or if the shelf is closed or has failed.
    pub fn check_access(&self) -> Result<(), ShelfError> {
        self.core().check_access()
    }

    /// Writes and syncs a small file on each disk, unless the log was synced there since the last call. Blocks, and counts as a
    /// call in flight.
    ///
    /// # Errors
    /// As for [`Self::check_access`], or if the write fails, which fails the shelf.
    pub fn check_idle_disk(&self) -> Result<(), ShelfError> {
        // The file must not land in a bare mount point.
        self.check_access()?;
        let core = self.core();
        let Some(dirs @ ShelfDirs { own, fast }) = &core.dirs else {
            return Ok(());
        };
        let log_dir = (!core.call_tracker.take_has_synced()).then(|| dirs.database_dir());
        for dir in log_dir.into_iter().chain(fast.as_ref().map(|_| own)) {
            let write = || crashsafe::write_file(dir, IDLE_PROBE, b"\n");
            match core.call_tracker.watch("write test file", write) {
                // The watermarks deal with a full disk.
                Err(error) if error.kind() != ErrorKind::StorageFull => {
                    return Err(core.fail(ShelfError::io(&core.label, "write test file", dir.display(), &error)));
                }
                _ => {}
            }
        }
        Ok(())
    }
}
