//! Where the files of an archive are.
//!
//! A name is parts of ASCII letters, digits, `.` and `-`, with `/` between them. No part begins with a dot.

mod address;
mod credential;
mod dir;
mod pulse;
mod s3;
mod ssh;
#[cfg(test)]
mod tests;

use std::fmt;
use std::ops::Range;
use std::sync::Arc;

use async_trait::async_trait;
use bytes::Bytes;

pub use self::address::{Address, InvalidAddress, S3Address, SshAddress};
pub use self::credential::Credential;
pub use self::dir::Dir;
pub use self::ssh::serve;
use crate::limits::{LISTED_MAX, PLACE_ERROR_BYTES_MAX, PLACE_NAME_BYTES_MAX};

/// The two copies of an archive's label. They are the first files of a place.
pub(crate) const LABELS: [&str; 2] = ["holdfast-archive", "holdfast-archive.copy"];

/// The place at an address. This does no I/O: the place connects and reconnects by itself. Keep it, since it keeps its connection.
///
/// # Errors
/// When the credential lacks something, or a part of it cannot be used.
pub fn connect(address: &Address, credential: &Credential) -> Result<Arc<dyn Place>, PlaceError> {
    Ok(match address {
        Address::Dir(dir) => Arc::new(Dir::new(dir.clone())),
        Address::Ssh(address) => Arc::new(ssh::Ssh::new(address, credential)?),
        Address::S3(address) => Arc::new(s3::S3::new(address, credential)?),
    })
}

/// Keeps files. Every call ends within a bounded time, and may be dropped.
#[async_trait]
pub trait Place: Send + Sync + 'static {
    /// Adds a file, whole or not at all, and returns when it is durable. It never replaces one.
    ///
    /// # Errors
    /// [`PlaceErrorKind::Exists`] if the name is taken.
    async fn create(&self, name: &str, bytes: Bytes) -> Result<(), PlaceError>;

    /// Reads a file, or a range of it that is not empty and begins within it. The range ends with the file at the latest.
    ///
    /// # Errors
    /// [`PlaceErrorKind::NotFound`] if there is no such file.
    async fn read(&self, name: &str, range: Option<Range<u64>>) -> Result<Bytes, PlaceError>;

    /// What is directly in a folder, in any order. `""` is the place itself. Any other folder that is not there is empty.
    ///
    /// # Errors
    /// When the place cannot be read.
    async fn list(&self, folder: &str) -> Result<Listing, PlaceError>;

    /// Deletes a file.
    ///
    /// # Errors
    /// [`PlaceErrorKind::Denied`] with a credential for writing; perhaps [`PlaceErrorKind::NotFound`].
    async fn delete(&self, name: &str) -> Result<(), PlaceError>;

    /// Removes what interrupted writes have left in a folder long ago. No listing shows that, and in most places there is none.
    ///
    /// # Errors
    /// Perhaps [`PlaceErrorKind::Denied`] with a credential for writing.
    async fn sweep(&self, _folder: &str) -> Result<(), PlaceError> {
        Ok(())
    }
}

/// A call of [`Place`], as an error names it.
#[derive(Clone, Copy, Debug)]
enum Verb {
    Write,
    Read,
    List,
    Delete,
    Sweep,
}

impl Verb {
    /// Refuses what is no name. Every place calls this first, so no name leads out of a place.
    fn expect_name(self, name: &str) -> Result<(), PlaceError> {
        let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || b".-".contains(&byte);
        let is_part = |part: &str| !part.is_empty() && !part.starts_with('.') && part.bytes().all(is_plain);
        let is_top = name.is_empty() && matches!(self, Self::List | Self::Sweep);
        match is_top || name.len() <= PLACE_NAME_BYTES_MAX && name.split('/').all(is_part) {
            true => Ok(()),
            false => Err(PlaceErrorKind::Other.because(format!("{self}: this is no name in an archive: {name:?}"))),
        }
    }
}

impl fmt::Display for Verb {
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

/// See [`Place::list`].
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Listing {
    /// The last part of each name, and what the place says of that file.
    pub files: Vec<(String, Stored)>,
    /// The last part of each name.
    pub folders: Vec<String>,
}

/// What a place says of a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Stored {
    /// Its length in bytes.
    pub bytes: u64,
    /// When it came, in milliseconds since 1970 by the clock of the place. No writer chooses that.
    pub written_ms: u64,
}

impl Listing {
    /// Adds a file, or else a folder. It leaves out hidden ones.
    fn add(&mut self, name: String, file: Option<Stored>) -> Result<(), &'static str> {
        match file {
            _ if self.files.len() + self.folders.len() >= LISTED_MAX => return Err("the folder has too many files"),
            _ if name.starts_with('.') => {}
            Some(file) => self.files.push((name, file)),
            None => self.folders.push(name),
        }
        Ok(())
    }
}

/// Why a place did not do something.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{text}")]
pub struct PlaceError {
    /// For programs.
    pub kind: PlaceErrorKind,
    /// For people: what was tried, and the cause.
    pub text: String,
}

/// See [`PlaceError`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PlaceErrorKind {
    /// There is no such file.
    NotFound,
    /// There is such a file.
    Exists,
    /// There is no room.
    Full,
    /// The credential does not allow it.
    Denied,
    /// Anything else, such as a place that does not answer.
    Other,
}

impl PlaceErrorKind {
    /// An error of this kind. The text may come from another machine: it becomes one line that is safe for terminals and logs.
    fn because(self, cause: impl AsRef<str>) -> PlaceError {
        let lines = cause.as_ref().lines().map(str::trim).filter(|line| !line.is_empty());
        let mut text = String::new();
        for letter in lines.collect::<Vec<_>>().join("; ").chars() {
            match letter == ' ' || letter.is_ascii_graphic() || letter.is_alphanumeric() {
                _ if text.len() >= PLACE_ERROR_BYTES_MAX => break,
                true => text.push(letter),
                false => text.extend(letter.escape_unicode()),
            }
        }
        PlaceError { kind: self, text }
    }
}
