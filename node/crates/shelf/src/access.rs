//! Checks that this process still has permission to use an open shelf.
//!
//! Open files remain usable after permissions change. Without this check the database would notice the change only when it needs
//! a new file.

use nix::errno::Errno;
use nix::fcntl::{AT_FDCWD, AtFlags};
use nix::unistd::{AccessFlags, faccessat};

use crate::error::{ErrorClass, ShelfError};
use crate::identity::DATABASE;
use crate::shelf::Shelf;

impl Shelf {
    /// Fails the shelf if its directories are missing, or no longer readable and writable. Blocks.
    ///
    /// # Errors
    /// In those cases, or if the shelf is closed or has failed.
    pub fn check_access(&self) -> Result<(), ShelfError> {
        let core = self.core();
        core.check_open()?;
        let required_access = AccessFlags::R_OK | AccessFlags::W_OK | AccessFlags::X_OK;
        for dir in core
            .dir
            .get()
            .into_iter()
            .flat_map(|dir| [dir.clone(), dir.join(DATABASE)])
        {
            let error = match faccessat(AT_FDCWD, &dir, required_access, AtFlags::AT_EACCESS) {
                Err(errno @ (Errno::EACCES | Errno::EROFS)) => {
                    ShelfError::io(&core.label, "check permissions", dir.display(), &errno.into())
                }
                Err(Errno::ENOENT) => {
                    let detail = format_args!("{} is gone; is its disk mounted?", dir.display());
                    ShelfError::new(&core.label, ErrorClass::Link, "check directory", detail)
                }
                // Other errors are handled where data is read or written.
                _ => continue,
            };
            return Err(core.fail(error));
        }
        Ok(())
    }
}
