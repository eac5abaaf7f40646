//! The errors of an update.

use mailbox::index::FileError;
use mailstore::StoreError;

/// Why the files of an account are not up to date. The update can be repeated.
#[derive(Debug, thiserror::Error)]
pub enum UpdateError {
    /// The mail cannot be read.
    #[error(transparent)]
    Store(#[from] StoreError),
    /// The files cannot be read or written.
    #[error(transparent)]
    Files(#[from] FileError),
}

impl UpdateError {
    /// Whether the account's other mailboxes may still be updated.
    pub(crate) fn is_limited_to_mailbox(&self) -> bool {
        match self {
            Self::Store(error) => error.is_unreadable(),
            Self::Files(_) => true,
        }
    }
}
