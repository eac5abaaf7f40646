//! What the store, the admin API and the import know about a card of an address book, besides its vCard.

use std::fmt;

use minicbor::{Decode, Encode};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The hash of a vCard's bytes, which is its entity tag.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, Serialize, Deserialize, JsonSchema)]
#[cbor(transparent)]
pub struct CardTag(#[cbor(n(0), with = "minicbor::bytes")] pub [u8; 16]);

impl CardTag {
    /// The inverse of `Display`.
    #[must_use]
    pub fn parse(text: &str) -> Option<Self> {
        crate::message::parse_hex_id("", text).map(Self)
    }
}

impl fmt::Display for CardTag {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:032x}", u128::from_be_bytes(self.0))
    }
}

/// A file from which an import has created a card, or added to it. It is stored beside the vCard, so no client can drop it.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, Serialize, Deserialize, JsonSchema)]
pub struct CardOrigin {
    /// When the import began, in milliseconds since 1970. It identifies the import.
    #[n(0)]
    pub import_ms: u64,
    /// The program or service that the file is from, such as `IMP`.
    #[n(1)]
    pub source: String,
    /// The name of the file, without its directory.
    #[n(2)]
    pub file: String,
    /// A checksum of each entry of the file that went into the card. Later imports skip such an entry.
    #[n(3)]
    pub entries: Vec<u64>,
    /// A checksum of the vCard as this file has left it. An undo needs the card unchanged.
    #[n(4)]
    pub result: u64,
    /// How to take it back.
    #[n(5)]
    pub undo: ImportUndo,
    /// Checksums by which an import recognizes those entries in another file, such as that of a UID. From level 24 on.
    #[n(6)]
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub identities: Option<Vec<u64>>,
}

/// What undoes the import of a file into a card.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, Serialize, Deserialize, JsonSchema)]
pub enum ImportUndo {
    /// The file has created the card.
    #[n(0)]
    Delete,
    /// These replacements give the former vCard. They are ascending, and do not overlap.
    #[n(1)]
    Edit(#[n(0)] Vec<Splice>),
}

/// Replaces a range of bytes by a text.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, Serialize, Deserialize, JsonSchema)]
pub struct Splice {
    /// The offset of the first byte.
    #[n(0)]
    pub start: u32,
    /// The offset after the last byte.
    #[n(1)]
    pub end: u32,
    /// What takes their place.
    #[n(2)]
    pub text: String,
}
