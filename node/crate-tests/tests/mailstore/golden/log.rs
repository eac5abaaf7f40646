//! The contents of a golden log, and its file format: a version byte and CBOR with numbered fields, compressed with zstd.
//!
//! Invariant: a file holds only bytes and numbers, and no production types. So it stays readable however those types change.

use std::path::PathBuf;

use mailstore::codec;
use minicbor::{Decode, Encode};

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
    /// Length of the entry's blob. The blob's bytes are not recorded, because `apply` never reads them.
    #[n(2)]
    pub(super) blob_len: Option<u32>,
    #[cbor(n(3), with = "minicbor::bytes")]
    pub(super) payload: Vec<u8>,
    /// The command's name, for human readers.
    #[n(4)]
    pub(super) command: String,
    /// A description of this and the following entries; empty if an earlier description still applies.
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
    /// The log indexes of the blobs that the entry freed.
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

/// How the state differs from the state before the step.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub(super) struct Changes {
    #[n(0)]
    pub(super) rows: Rows,
    /// Blobs that a snapshot carries from now on.
    #[n(1)]
    pub(super) live: Vec<u64>,
    /// Blobs that a snapshot no longer carries.
    #[n(2)]
    pub(super) dead: Vec<u64>,
}

/// Rows that were written or removed.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub(super) enum Rows {
    #[n(0)]
    Few(#[n(0)] Vec<Row>),
    /// Too many rows to store in the file.
    #[n(1)]
    Many {
        #[n(0)]
        count: u64,
        /// BLAKE3 of the rows, in the form that [`Rows::Few`] would store.
        #[cbor(n(1), with = "minicbor::bytes")]
        digest: [u8; 32],
    },
}

/// One row.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub(super) struct Row {
    #[cbor(n(0), with = "minicbor::bytes")]
    pub(super) key: Vec<u8>,
    /// `None` if the row was removed.
    #[cbor(n(1), with = "minicbor::bytes")]
    pub(super) value: Option<Vec<u8>>,
}

/// The file of the log called `name`, such as `level-0/mail-messages`.
pub(super) fn path(name: &str) -> PathBuf {
    let folder = PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("../crates/storage/mailstore/golden");
    folder.join(format!("{name}.zst"))
}

/// A prefix of a file's BLAKE3 hash, as recorded in the list of logs.
pub(super) fn checksum(file: &[u8]) -> String {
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
