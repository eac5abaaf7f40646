//! Metadata that mail clients store on a mailbox or on the server (RFC 5464). From level 9 on.
//!
//! Invariants
//! - An entry has two rows, so that listing entries reads no value.
//! - Every entry belongs to a mailbox that exists, or to mailbox 0, which stands for the server.
//! - [`MetadataRow`] has the sums over the entries. An account without entries has no such row.

use mail_model::ModSeq;
use minicbor::{Decode, Encode};

/// An entry without its value.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct EntryRow {
    /// The change that set it last.
    #[n(0)]
    pub modseq: ModSeq,
    /// Bytes of its name and value.
    #[n(1)]
    pub bytes: u64,
}

/// The value of an entry: any octets.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
#[cbor(transparent)]
pub struct EntryValue(#[cbor(n(0), with = "minicbor::bytes")] pub Vec<u8>);

/// All entries of an account.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct MetadataRow {
    /// How many there are.
    #[n(0)]
    pub entries: u64,
    /// Bytes of their names and values.
    #[n(1)]
    pub bytes: u64,
}
