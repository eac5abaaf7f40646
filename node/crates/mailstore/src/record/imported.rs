//! The origin of a mailbox that has the numbers of another server (DESIGN D32). From level 13 on.

use minicbor::{Decode, Encode};

/// Marks a mailbox whose UIDVALIDITY comes from an import.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Imported {
    /// The migration that keeps the mailbox equal to a folder of the old server, if any.
    #[n(0)]
    pub migration: Option<u64>,
    /// Whether every UID so far is one of the source. Only then may further messages keep theirs.
    #[n(1)]
    pub has_only_source_uids: bool,
    /// Whether the source gave another mailbox the same UIDVALIDITY. A RENAME then assigns a new one.
    #[n(2)]
    pub shares_uid_validity: bool,
}
