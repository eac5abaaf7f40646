//! The person who owns an account. From level 12 on.
//!
//! Invariants
//! - No two persons have the same uid or the same UUID. The UUID never changes: other systems identify the person by it.
//! - The row is separate from the account's, which every login reads. It stays until the account is erased.

use minicbor::{Decode, Encode};

/// The names and identifiers of an account's owner.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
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
}
