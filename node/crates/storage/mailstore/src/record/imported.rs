//! The origin of a mailbox that has the numbers or the rights of another server (DESIGN D32). From level 13 on.

use mail_model::{Grantee, MailboxId, Rights};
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

/// The grants that the last import read for one folder. A grant that differs from them was changed here. From level 25 on.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ImportedGrants {
    /// The mailbox that had the folder's name then.
    #[n(0)]
    pub mailbox: MailboxId,
    /// The grants whose grantees were found.
    #[n(1)]
    pub grants: Vec<ImportedGrant>,
}

/// One grant of the source.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ImportedGrant {
    /// A hash of the grantee's name in the source, which may later belong to somebody else.
    #[n(0)]
    pub name_hash: u64,
    /// Who had that name.
    #[n(1)]
    pub grantee: Grantee,
    /// The rights in the source.
    #[n(2)]
    pub rights: Rights,
}
