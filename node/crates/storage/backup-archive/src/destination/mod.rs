//! Backup destinations, which store the files of an archive: a local directory, a directory over SSH, or S3.
//!
//! A name consists of parts separated by `/`. A part has only ASCII letters, digits, `.` and `-`, and does not begin with a dot.

mod address;
mod credential;
mod dir;
mod idle_timer;
mod s3;
mod ssh;
#[cfg(test)]
mod tests;

use std::fmt;
use std::ops::Range;
use std::sync::Arc;

use bytes::Bytes;
use futures::future::BoxFuture;

pub use self::address::{Address, InvalidAddress, S3Address, SshAddress};
pub use self::credential::Credential;
pub use self::dir::Dir;
#[cfg(feature = "fuzzing")]
pub use self::s3::fuzz_version_listing;
#[cfg(feature = "fuzzing")]
pub use self::ssh::fuzzing::fuzz_ssh_frames;
pub use self::ssh::serve;
use crate::limits::{DESTINATION_ERROR_BYTES_MAX, DESTINATION_FILE_NAME_BYTES_MAX, FOLDER_FILES_MAX};

/// The file names of the two copies of an archive's label. They are the first files written to a destination.
pub(crate) const LABELS: [&str; 2] = ["holdfast-archive", "holdfast-archive.copy"];

/// Returns the destination at an address. Does no I/O: the destination connects and reconnects on demand. Reuse the result, since
/// it holds the connection.
///
/// # Errors
/// If the credential is incomplete or invalid.
pub fn connect(address: &Address, credential: &Credential) -> Result<Arc<dyn Destination>, DestinationError> {
    Ok(match address {
        Address::Dir(dir) => Arc::new(Dir::new(dir.clone())),
        Address::Ssh(address) => Arc::new(ssh::Ssh::new(address, credential)?),
        Address::S3(address) => {
            let bucket = s3::S3::new(address, credential)?;
            match address.versions_since {
                Some(since) => Arc::new(s3::Versions::new(
                    bucket,
                    since.as_millisecond().try_into().unwrap_or(0),
                )),
                None => Arc::new(bucket),
            }
        }
    })
}

/// Storage for the files of an archive. Every call has a timeout, and may be cancelled.
pub trait Destination: Send + Sync + 'static {
    /// Creates a file atomically, and returns when it is durable. Never overwrites a file.
    ///
    /// # Errors
    /// [`DestinationErrorKind::Exists`] if the name already exists.
    fn create<'a>(&'a self, name: &'a str, bytes: Bytes) -> BoxFuture<'a, Result<(), DestinationError>>;

    /// Reads a file, or a non-empty range that begins within it. The range is clipped at the end of the file.
    ///
    /// # Errors
    /// [`DestinationErrorKind::NotFound`] if there is no such file.
    fn read<'a>(&'a self, name: &'a str, range: Option<Range<u64>>) -> BoxFuture<'a, Result<Bytes, DestinationError>>;

    /// Lists the direct children of a folder, in any order. `""` is the root of the destination. Any other missing folder counts
    /// as empty.
    ///
    /// # Errors
    /// When the destination cannot be read.
    fn list<'a>(&'a self, folder: &'a str) -> BoxFuture<'a, Result<Listing, DestinationError>>;

    /// Deletes a file.
    ///
    /// # Errors
    /// [`DestinationErrorKind::Denied`] with an append-only credential; possibly [`DestinationErrorKind::NotFound`].
    fn delete<'a>(&'a self, name: &'a str) -> BoxFuture<'a, Result<(), DestinationError>>;

    /// Removes old partial files that interrupted writes left in a folder. Listings do not show such files, and most destinations
    /// have none.
    ///
    /// # Errors
    /// Possibly [`DestinationErrorKind::Denied`] with an append-only credential.
    fn remove_partial_files<'a>(&'a self, _folder: &'a str) -> BoxFuture<'a, Result<(), DestinationError>> {
        Box::pin(async move { Ok(()) })
    }
}

/// An operation of [`Destination`], for error messages.
#[derive(Clone, Copy, Debug)]
enum Operation {
    Write,
    Read,
    List,
    Delete,
    Sweep,
}

impl Operation {
    /// Rejects an invalid name. Every destination calls this first, so no name can refer to a path outside the destination.
    fn validate_name(self, name: &str) -> Result<(), DestinationError> {
        let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || b".-".contains(&byte);
        let is_part = |part: &str| !part.is_empty() && !part.starts_with('.') && part.bytes().all(is_plain);
        let is_root = name.is_empty() && matches!(self, Self::List | Self::Sweep);
        if is_root || name.len() <= DESTINATION_FILE_NAME_BYTES_MAX && name.split('/').all(is_part) {
            Ok(())
        } else {
            Err(DestinationErrorKind::Other.with_cause(format!("{self}: invalid archive file name: {name:?}")))
        }
    }
}

impl fmt::Display for Operation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Write => "write",
            Self::Read => "read",
            Self::List => "list",
            Self::Delete => "delete",
            Self::Sweep => "remove leftovers in",
        })
    }
}

/// The result of [`Destination::list`].
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Listing {
    /// The last path component and the metadata of each file.
    pub files: Vec<(String, FileMetadata)>,
    /// The last path component of each subfolder.
    pub folders: Vec<String>,
}

/// The metadata of a stored file.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct FileMetadata {
    /// The file size in bytes.
    pub bytes: u64,
    /// When the file was written, in milliseconds since 1970 by the destination's clock. A writer cannot choose this time.
    pub written_ms: u64,
}

impl Listing {
    /// Adds a file, or a folder if `file` is `None`. Skips hidden names.
    fn add(&mut self, name: String, file: Option<FileMetadata>) -> Result<(), &'static str> {
        match file {
            _ if self.files.len() + self.folders.len() >= FOLDER_FILES_MAX => {
                return Err("the folder has too many files");
            }
            _ if name.starts_with('.') => {}
            Some(file) => self.files.push((name, file)),
            None => self.folders.push(name),
        }
        Ok(())
    }
}

/// The error of an operation on a backup destination.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{text}")]
pub struct DestinationError {
    /// The machine-readable kind.
    pub kind: DestinationErrorKind,
    /// The message: the operation and the cause.
    pub text: String,
}

/// The kind of a [`DestinationError`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DestinationErrorKind {
    /// There is no such file.
    NotFound,
    /// The file already exists.
    Exists,
    /// There is no free space, or a quota is exceeded.
    Full,
    /// The credential does not permit the operation.
    Denied,
    /// Any other error, such as a destination that does not respond.
    Other,
}

impl DestinationErrorKind {
    /// Creates an error of this kind. The text may come from another machine, so it is escaped into one line that is safe for
    /// terminals and logs.
    fn with_cause(self, cause: impl AsRef<str>) -> DestinationError {
        let lines = cause.as_ref().lines().map(str::trim).filter(|line| !line.is_empty());
        let mut text = String::new();
        for letter in lines.collect::<Vec<_>>().join("; ").chars() {
            match letter == ' ' || letter.is_ascii_graphic() || letter.is_alphanumeric() {
                _ if text.len() >= DESTINATION_ERROR_BYTES_MAX => break,
                true => text.push(letter),
                false => text.extend(letter.escape_unicode()),
            }
        }
        DestinationError { kind: self, text }
    }
}
