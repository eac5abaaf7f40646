//! A body: the bytes of a message as received, shared by all its instances in the group (DESIGN D3).
//!
//! Invariants
//! - A body is named by the log index of its first piece.
//! - `references` counts live messages, messages retained for undelete or by a hold, and tombstones that still retain their body.
//!   At zero, the same command frees body, structure and pieces.

use mail_model::LogIndex;
use minicbor::{Decode, Encode};

/// One piece of a body.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Piece {
    /// The entry that carried it.
    #[n(0)]
    pub blob: LogIndex,
    /// Uncompressed length in bytes.
    #[n(1)]
    pub plain_len: u32,
    /// Its checksum, which depends on its position (see [`replication::piece`]).
    #[cbor(n(2), with = "minicbor::bytes")]
    pub checksum: [u8; 32],
}

/// Properties of a body that the receiving node computed on arrival. `apply` trusts them (DESIGN M2).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct BodyFacts {
    /// The size in bytes.
    #[n(0)]
    pub size: u64,
    /// Bytes as POP3 sends them (DESIGN M10): bare CR and LF as CRLF, CRLF at the end.
    #[n(1)]
    pub pop3_size: u64,
    /// The BLAKE3 hash of the whole body.
    #[cbor(n(2), with = "minicbor::bytes")]
    pub root: [u8; 32],
}

/// A stored, reference-counted body.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct BodyRow {
    /// The reference count.
    #[n(0)]
    pub references: u32,
    /// Sizes and checksum.
    #[n(1)]
    pub facts: BodyFacts,
    /// Its pieces in order, at least one.
    #[n(2)]
    pub pieces: Vec<Piece>,
}

/// Envelope, body structure and part offsets of a body, in the format of the parser that produced it.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct StructureRow {
    /// The parser's version.
    #[n(0)]
    pub parser_version: u32,
    /// The parser's output; empty if the structure was too large to store.
    #[cbor(n(1), with = "minicbor::bytes")]
    pub bytes: Vec<u8>,
}
