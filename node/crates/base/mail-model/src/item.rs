//! What the store, the admin API and the import know about an item, besides its text. An item is a card in an address book, or an
//! event or a task in a calendar.

use std::fmt;

use minicbor::{Decode, Encode};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The two kinds of collections that hold items.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode)]
#[cbor(index_only)]
pub enum CollectionKind {
    /// Address books, with cards.
    #[default]
    #[n(0)]
    Books,
    /// Calendars, with events and tasks.
    #[n(1)]
    Calendars,
}

impl CollectionKind {
    /// Both kinds.
    pub const ALL: [Self; 2] = [Self::Books, Self::Calendars];

    /// Whether it is the kind that older releases assume.
    #[must_use]
    pub fn is_books(&self) -> bool {
        *self == Self::Books
    }

    /// What messages call one collection.
    #[must_use]
    pub fn collection_noun(self) -> &'static str {
        match self {
            Self::Books => "address book",
            Self::Calendars => "calendar",
        }
    }

    /// What messages call one item.
    #[must_use]
    pub fn item_noun(self) -> &'static str {
        match self {
            Self::Books => "card",
            Self::Calendars => "event",
        }
    }

    /// The usual end of an item's name, without the dot.
    #[must_use]
    pub fn file_extension(self) -> &'static str {
        match self {
            Self::Books => "vcf",
            Self::Calendars => "ics",
        }
    }
}

/// The hash of an item's text, which is its entity tag.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, Serialize, Deserialize, JsonSchema)]
#[cbor(transparent)]
#[schemars(rename = "CardTag")]
pub struct ItemTag(#[cbor(n(0), with = "minicbor::bytes")] pub [u8; 16]);

impl ItemTag {
    /// The inverse of `Display`.
    #[must_use]
    pub fn parse(text: &str) -> Option<Self> {
        crate::message::parse_hex_id("", text).map(Self)
    }
}

impl fmt::Display for ItemTag {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:032x}", u128::from_be_bytes(self.0))
    }
}

/// A file from which an import has created an item, or added to it. It is stored beside the text, so no client can drop it.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "CardOrigin")]
pub struct ItemOrigin {
    /// When the import began, in milliseconds since 1970. It identifies the import.
    #[n(0)]
    pub import_ms: u64,
    /// The program or service that the file is from, such as `IMP`.
    #[n(1)]
    pub source: String,
    /// The name of the file, without its directory.
    #[n(2)]
    pub file: String,
    /// A checksum of each entry of the file that went into the item. Later imports skip such an entry.
    #[n(3)]
    pub entries: Vec<u64>,
    /// A checksum of the text as this file has left it. An undo needs the item unchanged.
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

/// What undoes the import of a file into an item.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, Serialize, Deserialize, JsonSchema)]
pub enum ImportUndo {
    /// The file has created the item.
    #[n(0)]
    Delete,
    /// These replacements give the former text. They are ascending, and do not overlap.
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
