//! Names of mailboxes (DESIGN M6): paths of UTF-8 leaves in NFC, separated by `/`.
//!
//! Invariants
//! - `INBOX` as the first leaf is normalized to upper case. Every other leaf is case-sensitive.
//! - No leaf is empty, and none has a control character.
//!
//! Must not know: modified UTF-7, which belongs to the wire protocol.

use std::fmt;

use minicbor::{Decode, Encode};
use unicode_normalization::UnicodeNormalization;

use crate::limits::{DEPTH_MAX, NAME_BYTES_MAX};

/// The hierarchy separator.
pub const SEPARATOR: char = '/';

const INBOX: &str = "INBOX";
/// The namespace prefix (RFC 3501 5.1.2). Reserved for mailboxes that other accounts may share in the future.
const NAMESPACE: char = '#';

/// Why a string is not a valid mailbox name.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum InvalidName {
    /// Nothing between two separators, or nothing at all.
    #[error("a mailbox name has no empty part")]
    Empty,
    /// Control characters or line separators.
    #[error("a mailbox name has no control characters")]
    Character,
    /// Over [`NAME_BYTES_MAX`].
    #[error("a mailbox name has at most {NAME_BYTES_MAX} octets")]
    TooLong,
    /// Over [`DEPTH_MAX`].
    #[error("a mailbox name has at most {DEPTH_MAX} parts")]
    TooDeep,
    /// The name begins with the reserved namespace prefix.
    #[error("names that begin with # are reserved")]
    Reserved,
}

/// A valid mailbox name.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode)]
#[cbor(transparent)]
pub struct MailboxName(#[n(0)] String);

impl MailboxName {
    /// Reads a name, normalising it. A separator at its end is dropped, as CREATE allows (RFC 3501 6.3.3).
    ///
    /// # Errors
    /// Fails if `text` is not a valid mailbox name.
    pub fn new(text: &str) -> Result<Self, InvalidName> {
        let text = text.strip_suffix(SEPARATOR).unwrap_or(text);
        if text.len() > NAME_BYTES_MAX {
            return Err(InvalidName::TooLong);
        }
        let mut name: String = text.nfc().collect();
        if name.len() > NAME_BYTES_MAX {
            return Err(InvalidName::TooLong);
        }
        if name.split(SEPARATOR).any(str::is_empty) {
            return Err(InvalidName::Empty);
        }
        if name.split(SEPARATOR).count() > DEPTH_MAX {
            return Err(InvalidName::TooDeep);
        }
        if name
            .chars()
            .any(|c| c.is_control() || matches!(c, '\u{2028}' | '\u{2029}'))
        {
            return Err(InvalidName::Character);
        }
        let first = name.split(SEPARATOR).next().unwrap_or_default();
        if first.starts_with(NAMESPACE) {
            return Err(InvalidName::Reserved);
        }
        if first.eq_ignore_ascii_case(INBOX) {
            name.replace_range(..INBOX.len(), INBOX);
        }
        Ok(Self(name))
    }

    /// The mailbox that every account has.
    #[must_use]
    pub fn inbox() -> Self {
        Self(INBOX.to_owned())
    }

    /// Whether it is the INBOX itself, not something below it.
    #[must_use]
    pub fn is_inbox(&self) -> bool {
        self.0 == INBOX
    }

    /// Whether it contains `%` or `*`. Groups accept such names from [`crate::Level::WILDCARD_NAMES`] on.
    #[must_use]
    pub fn has_wildcards(&self) -> bool {
        self.0.contains(['%', '*'])
    }

    /// The whole name.
    #[must_use]
    pub fn as_str(&self) -> &str {
        &self.0
    }

    /// Its parts, from the top.
    pub fn leaves(&self) -> impl DoubleEndedIterator<Item = &str> {
        self.0.split(SEPARATOR)
    }

    /// The last part.
    #[must_use]
    pub fn leaf(&self) -> &str {
        self.leaves().next_back().unwrap_or_default()
    }

    /// The name without its last part; `None` at the top.
    #[must_use]
    pub fn parent(&self) -> Option<Self> {
        self.0.rsplit_once(SEPARATOR).map(|(parent, _)| Self(parent.to_owned()))
    }

    /// The name of a mailbox below this one.
    ///
    /// # Errors
    /// Fails if the joined name is invalid.
    pub fn join(&self, leaf: &str) -> Result<Self, InvalidName> {
        Self::new(&format!("{}{SEPARATOR}{leaf}", self.0))
    }

    /// Whether it is a descendant of `other`, at any depth.
    #[must_use]
    pub fn is_below(&self, other: &Self) -> bool {
        self.0
            .strip_prefix(&other.0)
            .is_some_and(|rest| rest.starts_with(SEPARATOR))
    }
}

impl fmt::Display for MailboxName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

/// The special use of a mailbox (RFC 6154).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode)]
#[cbor(index_only)]
pub enum SpecialUse {
    /// `\Drafts`
    #[n(0)]
    Drafts,
    /// `\Sent`
    #[n(1)]
    Sent,
    /// `\Junk`
    #[n(2)]
    Junk,
    /// `\Trash`
    #[n(3)]
    Trash,
    /// `\Archive`
    #[n(4)]
    Archive,
    /// `\Snoozed` (RFC 9979). From level 26 on.
    #[n(700)]
    Snoozed,
}

impl SpecialUse {
    /// Every use that is stored.
    pub const ALL: [Self; 6] = [
        Self::Drafts,
        Self::Sent,
        Self::Junk,
        Self::Trash,
        Self::Archive,
        Self::Snoozed,
    ];

    /// The uses that a new account has mailboxes for. Only JMAP can assign another one.
    pub const DEFAULTS: [Self; 5] = [Self::Drafts, Self::Sent, Self::Junk, Self::Trash, Self::Archive];

    /// The name on the wire.
    #[must_use]
    pub const fn attribute(self) -> &'static str {
        match self {
            Self::Drafts => "\\Drafts",
            Self::Sent => "\\Sent",
            Self::Junk => "\\Junk",
            Self::Trash => "\\Trash",
            Self::Archive => "\\Archive",
            Self::Snoozed => "\\Snoozed",
        }
    }

    /// The name of the mailbox that a new account gets for this special use.
    #[must_use]
    pub fn mailbox(self) -> &'static str {
        self.attribute().trim_start_matches('\\')
    }

    /// Looks up one of [`Self::DEFAULTS`] by an attribute such as `\Sent`, ignoring case.
    #[must_use]
    pub fn by_attribute(name: &str) -> Option<Self> {
        Self::DEFAULTS
            .into_iter()
            .find(|special| special.attribute().eq_ignore_ascii_case(name))
    }
}
