//! A checksum mismatch in one block of a table, as RocksDB reports it.
//!
//! Two equal mismatches mean that two reads returned the same wrong bytes, regardless of which operations made the reads.

use crate::error::{ErrorClass, ShelfError};

/// The stored and the computed checksum of a block, with its file and offset.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mismatch(String);

impl Mismatch {
    /// The mismatch that `error` reports, if any.
    #[must_use]
    pub fn from_error(error: &ShelfError) -> Option<Self> {
        let text = error.to_string();
        let (_, block) = text.split_once("block checksum mismatch: ")?;
        // The text after the offset depends on which operation read the block.
        let (block, _) = block.rsplit_once(" size ")?;
        (error.class() == ErrorClass::Medium).then(|| Self(block.to_owned()))
    }
}
