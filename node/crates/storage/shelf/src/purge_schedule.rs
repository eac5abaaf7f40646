//! The file `purge`: when the next purge of a shelf is due, and how far an interrupted one has got.
//!
//! Invariant: the file only decides when work is done, so releases that do not know it may use the shelf.

use minicbor::{Decode, Encode};

use crate::committer::ShelfDirs;
use crate::error::ShelfError;
use crate::shelf::Shelf;
use crate::{crashsafe, record};

const FILE: &str = "purge";
const READ: &str = "read purge schedule";

/// The content of the file.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct PurgeSchedule {
    /// When the next purge is due, or the unfinished one began, in seconds since 1970.
    #[n(0)]
    pub due_s: u64,
    /// Set once only blob files are left to rewrite: those up to this number.
    #[n(1)]
    pub(crate) last_blob_file: Option<u64>,
}

impl Shelf {
    /// Returns `None` if no purge was ever scheduled. If the file is damaged, a purge is due. Blocks.
    ///
    /// # Errors
    /// An I/O error.
    pub fn purge_schedule(&self) -> Result<Option<PurgeSchedule>, ShelfError> {
        let (label, Some(ShelfDirs { own: dir, .. })) = (self.label(), &self.core().dirs) else {
            return Ok(None);
        };
        let bytes =
            crashsafe::read_file(dir, FILE).map_err(|error| ShelfError::io(label, READ, dir.display(), &error))?;
        Ok(bytes.map(|bytes| record::unseal_record(label, READ, FILE.as_bytes(), &bytes.into()).unwrap_or_default()))
    }

    /// Durably records when the next purge is due, in seconds since 1970. Blocks.
    ///
    /// # Errors
    /// An I/O error, or the shelf is closed.
    pub fn schedule_purge(&self, due_s: u64) -> Result<(), ShelfError> {
        self.write_purge_schedule(PurgeSchedule {
            due_s,
            last_blob_file: None,
        })
    }

    pub(crate) fn write_purge_schedule(&self, schedule: PurgeSchedule) -> Result<(), ShelfError> {
        // The file must not land in a bare mount point.
        self.check_access()?;
        let Some(ShelfDirs { own: dir, .. }) = &self.core().dirs else {
            return Ok(());
        };
        let written = crashsafe::write_file(dir, FILE, &record::seal_record(FILE.as_bytes(), &schedule));
        written.map_err(|error| ShelfError::io(self.label(), "write purge schedule", dir.display(), &error))
    }
}
