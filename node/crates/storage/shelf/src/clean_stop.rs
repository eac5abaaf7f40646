//! The marker file of a clean shutdown. It records the number of the shelf's last batch.
//!
//! Invariants
//! - The file is written after everything else is durable, and durably removed before an opened shelf accepts work.

use std::io;
use std::path::Path;

use crate::crashsafe;
use crate::disk_bytes;
use crate::error::{ShelfError, ShelfLabel};
use crate::record;

pub(crate) const FILE: &str = "clean-stop";

/// Returns the number of the last batch before a clean shutdown, if the file exists and is intact. A damaged file is ignored.
pub(crate) fn read(label: &ShelfLabel, dir: &Path) -> Result<Option<u64>, ShelfError> {
    const READ: &str = "read clean stop";
    let read = || {
        let bytes = match disk_bytes::read(&dir.join(FILE)) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
            bytes => bytes.map_err(|error| ShelfError::io(label, READ, dir.display(), &error))?,
        };
        let body = record::unseal(label, READ, FILE.as_bytes(), &bytes.into()).ok();
        Ok(body.and_then(|body| Some(u64::from_be_bytes(body.as_ref().try_into().ok()?))))
    };
    // Read twice: if no high-water marks exist, one misread would make the shelf doubtful.
    read()?.map_or_else(read, |batch| Ok(Some(batch)))
}

pub(crate) fn write(label: &ShelfLabel, dir: &Path, sequence: u64) -> Result<(), ShelfError> {
    let value = record::seal(FILE.as_bytes(), &sequence.to_be_bytes());
    crashsafe::write_file(dir, FILE, &value)
        .map_err(|error| ShelfError::io(label, "write clean stop", dir.display(), &error))
}

pub(crate) fn remove(label: &ShelfLabel, dir: &Path) -> Result<(), ShelfError> {
    crashsafe::remove_file(dir, FILE).map_err(|error| ShelfError::io(label, "remove clean stop", dir.display(), &error))
}
