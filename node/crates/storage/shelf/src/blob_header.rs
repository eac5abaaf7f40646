//! Recovers from a misread header of a blob file.
//!
//! The header's compression byte has no checksum, and RocksDB caches it with the open file. After one misread, `Get` and
//! iterators fail on every blob of that file and keep the cached header. Only `MultiGet` drops the cached header and reads it
//! again.

use std::ops::ControlFlow;

use crate::engine::{KeyRange, RowVisitor};
use crate::error::ShelfError;
use crate::key::PREFIX_BYTES;

/// Whether `error` may come from a cached header.
pub(crate) fn may_be_misread(error: &ShelfError) -> bool {
    error.to_string().contains("Compression type mismatch")
}

/// Finds the first blob key of `range`, even if its blob cannot be read. `MultiGet` needs the key, and a failed iterator does not
/// return it.
///
/// Searches for the largest key below which the range is empty, which takes one seek for each bit of the key.
pub(crate) fn first_key(
    range: &KeyRange,
    scan: impl Fn(&KeyRange, &mut RowVisitor<'_>) -> Result<(), ShelfError>,
) -> Vec<u8> {
    let is_empty_below = |key: &[u8]| {
        let mut is_empty = true;
        let mut visit = |_: &[u8], _: &[u8]| {
            is_empty = false;
            ControlFlow::Break(())
        };
        key <= range.from.as_slice() || (scan(&KeyRange::new(range.from.clone(), key), &mut visit).is_ok() && is_empty)
    };
    let mut key = vec![0; PREFIX_BYTES + size_of::<u64>()];
    for byte_index in 0..key.len() {
        for bit in (0..u8::BITS).rev() {
            key[byte_index] |= 1 << bit;
            if !is_empty_below(&key) {
                key[byte_index] ^= 1 << bit;
            }
        }
    }
    key
}
