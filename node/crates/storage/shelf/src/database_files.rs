//! File names in a database's directory, and verified listings.

use std::fs;
use std::io;
use std::path::Path;

use nix::errno::Errno;

/// The file that names the current manifest.
pub(crate) const CURRENT: &str = "CURRENT";

/// A kind of numbered file. RocksDB uses one increasing counter for all kinds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    Manifest,
    Log,
    Table,
    Blobs,
}

impl Kind {
    fn affixes(self) -> (&'static str, &'static str) {
        match self {
            Self::Manifest => ("MANIFEST-", ""),
            Self::Log => ("", ".log"),
            Self::Table => ("", ".sst"),
            Self::Blobs => ("", ".blob"),
        }
    }

    pub(crate) fn name(self, number: u64) -> String {
        let (prefix, suffix) = self.affixes();
        format!("{prefix}{number:06}{suffix}")
    }

    /// The number in `name`, if that is a file of this kind.
    pub(crate) fn number(self, name: &str) -> Option<u64> {
        let (prefix, suffix) = self.affixes();
        name.strip_prefix(prefix)?.strip_suffix(suffix)?.parse().ok()
    }
}

/// The number of a manifest, log, table or blob file.
pub(crate) fn number(name: &str) -> Option<u64> {
    let kinds = [Kind::Manifest, Kind::Log, Kind::Table, Kind::Blobs];
    kinds.into_iter().find_map(|kind| kind.number(name))
}

/// The number of the manifest that this content of CURRENT names.
pub(crate) fn current_manifest(current: &[u8]) -> Option<u64> {
    Kind::Manifest.number(str::from_utf8(current).ok()?.strip_suffix('\n')?)
}

/// Lists a directory once and returns the sorted names.
pub(crate) fn list(dir: &Path) -> io::Result<Vec<String>> {
    let mut names = Vec::new();
    for entry in fs::read_dir(dir)? {
        names.push(entry?.file_name().to_string_lossy().into_owned());
    }
    names.sort_unstable();
    Ok(names)
}

/// Lists an unchanging directory twice and compares the results, since a listing has no checksum.
pub(crate) fn list_twice(dir: &Path) -> io::Result<Vec<String>> {
    let names = list(dir)?;
    if names != list(dir)? {
        // This error kind classifies the failure as a link error.
        return Err(io::Error::new(io::ErrorKind::NotConnected, "two listings differ"));
    }
    Ok(names)
}

/// Whether creating a hard or symbolic link failed because the file system does not support links.
pub(crate) fn is_link_unsupported(error: &io::Error) -> bool {
    let errno = error.raw_os_error().map(Errno::from_raw);
    matches!(
        errno,
        Some(Errno::EPERM | Errno::EOPNOTSUPP | Errno::ENOSYS | Errno::EMLINK)
    )
}
