//! Classifies the files of a shelf by name.

use std::ffi::OsStr;
use std::path::Path;

/// The role of a file in a shelf.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum FileKind {
    /// A write-ahead log.
    Wal,
    /// A sorted table.
    Sst,
    /// Bodies, in a blob file or a pack.
    Blob,
    /// The list of the database's files.
    Manifest,
    /// The pointer to the current manifest.
    Current,
    /// The identity of the shelf or of the database.
    Identity,
    /// Anything else, directories too.
    Other,
}

impl FileKind {
    /// Classifies a file by its name.
    pub fn of(path: &Path) -> Self {
        let name = path.file_name().and_then(OsStr::to_str).unwrap_or_default();
        match path.extension().and_then(OsStr::to_str) {
            Some("log") => return Self::Wal,
            Some("sst") => return Self::Sst,
            Some("blob" | "pack") => return Self::Blob,
            _ => {}
        }
        match name {
            "CURRENT" => Self::Current,
            "IDENTITY" | "holdfast-shelf" => Self::Identity,
            name if name.starts_with("MANIFEST-") => Self::Manifest,
            _ => Self::Other,
        }
    }
}
