//! Where the files of an archive are.
//!
//! A name is parts of ASCII letters, digits, `.` and `-`, with `/` between them. No part begins with a dot.

mod address;
mod credential;
mod dir;

use std::ops::Range;
use std::sync::Arc;

use async_trait::async_trait;
use bytes::Bytes;

pub use self::address::{Address, InvalidAddress, S3Address, SshAddress};
pub use self::credential::Credential;
pub use self::dir::Dir;

/// The two copies of an archive's label. They are the first files of a place.
pub(crate) const LABELS: [&str; 2] = ["holdfast-archive", "holdfast-archive.copy"];

/// The place at an address. This does no I/O: the place connects and reconnects by itself. Keep it, since it keeps its connection.
///
/// # Errors
/// When the credential lacks something, or a part of it cannot be used.
pub fn connect(address: &Address, _credential: &Credential) -> Result<Arc<dyn Place>, PlaceError> {
    match address {
        Address::Dir(dir) => Ok(Arc::new(Dir::new(dir.clone()))),
        _ => Err(PlaceError {
            kind: PlaceErrorKind::Other,
            text: format!("this program cannot reach {address}"),
        }),
    }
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
}

/// See [`Place::list`].
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Listing {
    /// The last part of each name, and the length in bytes.
    pub files: Vec<(String, u64)>,
    /// The last part of each name.
    pub folders: Vec<String>,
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
