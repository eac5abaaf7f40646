//! A body that is being uploaded to the group (DESIGN D3). Its pieces are durable, but nothing refers to them yet.
//!
//! Invariants
//! - `pieces` and `bytes` are the sums over the upload's piece rows.
//! - Exactly one due row names the upload.

use minicbor::{Decode, Encode};

use crate::record::Piece;

/// The progress of an upload.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct UploadRow {
    /// Timestamp of the log entry that carried the last piece, in milliseconds since 1970.
    #[n(0)]
    pub active_ms: u64,
    /// The number of pieces received.
    #[n(1)]
    pub pieces: u32,
    /// The uncompressed size of the received pieces.
    #[n(2)]
    pub bytes: u64,
    /// The time of this upload's due row.
    #[n(3)]
    pub due_ms: u64,
}

/// One piece of an upload; its number is in the key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct UploadPieceRow {
    /// See [`Piece`].
    #[n(0)]
    pub piece: Piece,
}
