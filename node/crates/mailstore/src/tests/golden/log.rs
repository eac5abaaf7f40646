//! What a golden log holds, and its file: a version byte and CBOR with numbered fields, compressed with zstd.
//!
//! Invariant: a file holds bytes and numbers alone, no type of the program. So it can be read whatever becomes of those types.

use std::path::PathBuf;

use minicbor::{Decode, Encode};

use crate::codec;

/// Which state machine a log is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
#[cbor(index_only)]
pub(super) enum Machine {
    /// The state machine of a mail group.
    #[n(0)]
    Mail,
    /// The directory.
    #[n(1)]
    Directory,
}

/// A log from its first entry, with all its effects.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub(super) struct Log {
    #[n(0)]
    pub(super) machine: Machine,
    #[n(1)]
    pub(super) steps: Vec<Step>,
    /// The digest of all final rows, as replicas compare it: BLAKE3 over the length (8 bytes, little-endian) and the bytes of
    /// each key and each value, in key order.
    #[cbor(n(2), with = "minicbor::bytes")]
    pub(super) digest: [u8; 32],
}

/// Entries that were applied in one transaction, nearly always a single one.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub(super) struct Step {
    #[n(0)]
    pub(super) entries: Vec<Entry>,
    /// The effects of each entry.
    #[n(1)]
    pub(super) effects: Vec<Effects>,
    /// The combined state changes.
    #[n(2)]
    pub(super) changes: Changes,
}

/// One entry, as replication hands it to the state machine.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub(super) struct Entry {
    #[n(0)]
    pub(super) index: u64,
    #[n(1)]
    pub(super) log_time_ms: u64,
    /// Length of the blob that came with it. Its bytes are not kept: `apply` never reads them.
    #[n(2)]
    pub(super) blob_len: Option<u32>,
    #[cbor(n(3), with = "minicbor::bytes")]
    pub(super) payload: Vec<u8>,
    /// The command's name, for people.
    #[n(4)]
    pub(super) command: String,
    /// A description of the entries from here on; empty if an earlier one still applies.
    #[n(5)]
    pub(super) about: String,
}

/// An entry's effects other than row changes.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub(super) struct Effects {
    #[cbor(n(0), with = "minicbor::bytes")]
    pub(super) reply: Vec<u8>,
    #[n(1)]
    pub(super) events: Vec<Event>,
    /// The log indexes of the blobs that it freed.
    #[n(2)]
    pub(super) freed: Vec<u64>,
}

/// An event published to the subscribers of a topic.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub(super) struct Event {
    #[n(0)]
    pub(super) topic: u64,
    #[cbor(n(1), with = "minicbor::bytes")]
    pub(super) event: Vec<u8>,
}

/// How the state differs from the one before.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub(super) struct Changes {
    #[n(0)]
    pub(super) rows: Rows,
    /// Blobs that a snapshot carries from now on.
    #[n(1)]
    pub(super) live: Vec<u64>,
    /// Blobs that it carries no more.
    #[n(2)]
    pub(super) dead: Vec<u64>,
}

/// Rows that were written or removed.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub(super) enum Rows {
    #[n(0)]
    Few(#[n(0)] Vec<Row>),
    /// More than a file should hold.
    #[n(1)]
    Many {
        #[n(0)]
        count: u64,
        /// BLAKE3 of the same rows as [`Rows::Few`] would have them.
        #[cbor(n(1), with = "minicbor::bytes")]
        digest: [u8; 32],
    },
}

/// One row.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub(super) struct Row {
    #[cbor(n(0), with = "minicbor::bytes")]
    pub(super) key: Vec<u8>,
    /// `None` once it is removed.
    #[cbor(n(1), with = "minicbor::bytes")]
    pub(super) value: Option<Vec<u8>>,
}

/// The file of the log called `name`, such as `level-0/mail-messages`.
pub(super) fn path(name: &str) -> PathBuf {
    let folder = PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("golden");
    folder.join(format!("{name}.zst"))
}

/// The beginning of the BLAKE3 of a file, as the list of logs has it.
pub(super) fn sum(file: &[u8]) -> String {
    blake3::hash(file).to_hex()[..16].to_owned()
}

impl Log {
    pub(super) fn to_file(&self) -> Vec<u8> {
        zstd::encode_all(codec::encode(self).as_slice(), 19).expect("compresses")
    }

    pub(super) fn from_file(file: &[u8]) -> Self {
        let bytes = zstd::decode_all(file).expect("a file that zstd can read");
        codec::decode("golden log", &bytes).expect("a golden log")
    }
}
