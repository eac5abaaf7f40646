//! Names of metadata entries (RFC 5464 3.2), such as `/private/comment`.
//!
//! Invariant: a name is printable ASCII in lower case, begins with `/private` or `/shared`, and has no empty part, `%` or `*`.

use minicbor::{Decode, Encode};

use crate::limits::ENTRY_NAME_BYTES_MAX;

/// Why a string is not a valid entry name.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum InvalidEntryName {
    /// The first part is neither `private` nor `shared`.
    #[error("an entry name must begin with /private or /shared")]
    Scope,
    /// Two slashes in a row, or one at the end.
    #[error("an entry name must not have an empty part")]
    Empty,
    /// A forbidden character.
    #[error("an entry name must be printable ASCII without % and *")]
    Character,
    /// Over [`ENTRY_NAME_BYTES_MAX`].
    #[error("an entry name has at most {ENTRY_NAME_BYTES_MAX} octets")]
    TooLong,
}

/// A valid entry name, or one of the two scopes.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode)]
#[cbor(transparent)]
pub struct EntryName(#[n(0)] String);

impl EntryName {
    /// Parses a name, ignoring case.
    ///
    /// # Errors
    /// Fails if `text` is not a valid entry name.
    pub fn new(text: &[u8]) -> Result<Self, InvalidEntryName> {
        if text.len() > ENTRY_NAME_BYTES_MAX {
            return Err(InvalidEntryName::TooLong);
        }
        if text
            .iter()
            .any(|byte| !matches!(byte, b' '..=b'~') || matches!(byte, b'%' | b'*'))
        {
            return Err(InvalidEntryName::Character);
        }
        let name = String::from_utf8_lossy(text).to_ascii_lowercase();
        let mut parts = name.split('/');
        if !matches!((parts.next(), parts.next()), (Some(""), Some("private" | "shared"))) {
            return Err(InvalidEntryName::Scope);
        }
        if parts.any(str::is_empty) {
            return Err(InvalidEntryName::Empty);
        }
        Ok(Self(name))
    }

    /// The entry that shows the special uses of a mailbox (RFC 6154 4).
    #[must_use]
    pub fn special_use() -> Self {
        Self("/private/specialuse".to_owned())
    }

    /// The entry of the server that says how to reach its administrator (RFC 5464 3.2.1.1).
    #[must_use]
    pub fn admin() -> Self {
        Self("/shared/admin".to_owned())
    }

    /// The whole name.
    #[must_use]
    pub fn as_str(&self) -> &str {
        &self.0
    }

    /// Whether it is below `/shared`, and so is the same for all who may read its mailbox.
    #[must_use]
    pub fn is_shared(&self) -> bool {
        self.0.starts_with("/shared/")
    }

    /// Whether it is `/private` or `/shared` alone, which has entries below it and no value.
    #[must_use]
    pub fn is_scope(&self) -> bool {
        self.0.rfind('/') == Some(0)
    }

    /// The names of its ancestors, nearest first.
    pub fn ancestors(&self) -> impl Iterator<Item = &str> {
        let ends = self.0.rmatch_indices('/').filter(|(at, _)| *at > 0);
        ends.map(|(at, _)| &self.0[..at])
    }
}
