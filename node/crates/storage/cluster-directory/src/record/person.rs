//! The person who owns an account. From level 12 on.
//!
//! Invariants
//! - No two persons have the same uid or the same UUID. The UUID never changes: other systems identify the person by it.
//! - The row is separate from the account's, which every login reads. It stays until the account is erased.

use minicbor::{Decode, Encode};

use super::{PosixAccount, SshKey};

/// The names and identifiers of an account's owner.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct Person {
    /// The permanent identifier.
    #[cbor(n(0), with = "minicbor::bytes")]
    pub uuid: [u8; 16],
    /// The user name. Uids that differ only in ASCII case are the same.
    #[n(1)]
    pub uid: String,
    /// The full name, as it is displayed; empty if unknown.
    #[n(2)]
    pub name: String,
    /// The given name; empty if unknown.
    #[n(3)]
    pub given_name: String,
    /// The surname; empty if unknown.
    #[n(4)]
    pub surname: String,
    /// The telephone number; empty if unknown. This and the following fields exist from level 15 on.
    #[cbor(n(5), skip_if = "String::is_empty")]
    pub phone: String,
    /// The room; empty if unknown.
    #[cbor(n(6), skip_if = "String::is_empty")]
    pub room: String,
    /// The department; empty if unknown.
    #[cbor(n(7), skip_if = "String::is_empty")]
    pub department: String,
    /// Whether address books leave the person out.
    #[cbor(n(8), skip_if = "std::ops::Not::not")]
    pub is_hidden: bool,
    /// The uid that the person had first, if it has changed. It stays reserved.
    #[n(9)]
    pub first_uid: Option<String>,
    /// The POSIX attributes. This and the following fields exist from level 24 on.
    #[n(10)]
    pub posix: Option<Box<PosixAccount>>,
    /// Whether the POSIX attributes were taken away, so that only a command for this person brings them back.
    #[cbor(n(11), skip_if = "std::ops::Not::not")]
    pub is_posix_removed: bool,
    /// The SSH keys, oldest first. Removing the account deletes them.
    #[cbor(n(12), skip_if = "Vec::is_empty")]
    pub ssh_keys: Vec<SshKey>,
}

impl Person {
    /// The uid in the person's DN, which never changes.
    #[must_use]
    pub fn dn_uid(&self) -> &str {
        self.first_uid.as_deref().unwrap_or(&self.uid)
    }
}
