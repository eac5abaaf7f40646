//! A website or program that searches LDAP under a name of its own. From level 15 on.

use minicbor::{Decode, Encode};

/// An LDAP application. It has no mailbox and no address.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Application {
    /// The permanent identifier.
    #[cbor(n(0), with = "minicbor::bytes")]
    pub uuid: [u8; 16],
    /// The name, as it was first written. Names that differ only in ASCII case are the same.
    #[n(1)]
    pub name: String,
    /// The SHA-256 of its password. The password is generated and cannot be guessed, so a fast hash is enough.
    #[cbor(n(2), with = "minicbor::bytes")]
    pub password_sha256: [u8; 32],
    /// The log timestamp of the creation, in milliseconds since 1970.
    #[n(3)]
    pub created_ms: u64,
}
