//! The layouts of the records in the shelf's own columns, and how they are sealed with a checksum.
//!
//! Invariants
//! - A sealed value is: version (1 byte), CRC-32C (4 bytes, little-endian) over version, key and body, then the body. RocksDB
//!   also checks its blocks, but this checksum additionally covers memory errors and a value under the wrong key. The key of a small
//!   file is its name.
//! - A value that cannot be unsealed is damaged, never "missing" (DESIGN D10). A value from a newer release is neither damaged
//!   nor missing.
//! - Field numbers are never reused; old versions stay readable.

use bytes::{Buf, BufMut, Bytes, BytesMut};
use mail_model::{GroupId, LogIndex};
use minicbor::{Decode, Encode};

use crate::error::{ErrorClass, ShelfError, ShelfLabel};
use crate::key::Generation;

const VERSION: u8 = 1;
const HEADER_BYTES: usize = 5;

/// A value ready to be stored under `key`.
pub(crate) fn seal(key: &[u8], body: &[u8]) -> Bytes {
    let mut value = BytesMut::with_capacity(HEADER_BYTES + body.len());
    value.put_u8(VERSION);
    value.put_u32_le(checksum(VERSION, key, body));
    value.put_slice(body);
    value.freeze()
}

fn checksum(version: u8, key: &[u8], body: &[u8]) -> u32 {
    crc32c::crc32c_append(crc32c::crc32c_append(crc32c::crc32c(&[version]), key), body)
}

/// The body of a sealed value.
pub(crate) fn unseal(
    label: &ShelfLabel,
    operation: &'static str,
    key: &[u8],
    value: &Bytes,
) -> Result<Bytes, ShelfError> {
    let mut rest = value.clone();
    if rest.len() < HEADER_BYTES {
        return Err(ShelfError::damage(label, operation, "record is cut short"));
    }
    let version = rest.get_u8();
    if version > VERSION {
        let detail = format_args!("record has version {version}, this program knows {VERSION}");
        return Err(ShelfError::new(label, ErrorClass::Newer, operation, detail));
    }
    let expected = rest.get_u32_le();
    if checksum(version, key, &rest) != expected {
        return Err(ShelfError::damage(
            label,
            operation,
            "checksum of the record does not match",
        ));
    }
    Ok(rest)
}

/// Encodes and seals a record.
pub(crate) fn seal_record<R: Encode<()>>(key: &[u8], record: &R) -> Bytes {
    // Encoding into a Vec has no failing write, and the records here have no failing encoders.
    let body = minicbor::to_vec(record).unwrap_or_default();
    seal(key, &body)
}

/// Unseals and decodes a record.
pub(crate) fn unseal_record<R: for<'b> Decode<'b, ()>>(
    label: &ShelfLabel,
    operation: &'static str,
    key: &[u8],
    value: &Bytes,
) -> Result<R, ShelfError> {
    let body = unseal(label, operation, key, value)?;
    minicbor::decode(&body).map_err(|error| {
        let class = if error.is_unknown_variant() {
            ErrorClass::Newer
        } else {
            ErrorClass::Medium
        };
        ShelfError::new(label, class, operation, format_args!("record: {error}"))
    })
}

/// Encodes a record twice, for a small standalone file. One bad bit in such a file must not make the whole shelf unusable.
pub(crate) fn seal_twice<R: Encode<()>>(key: &[u8], record: &R) -> Vec<u8> {
    seal_record(key, record).repeat(2)
}

/// Decodes either of the two copies. If both fail, returns the error of the first.
pub(crate) fn unseal_either<R: for<'b> Decode<'b, ()>>(
    label: &ShelfLabel,
    operation: &'static str,
    key: &[u8],
    value: &Bytes,
) -> Result<R, ShelfError> {
    let half = value.len() / 2;
    let read = |range| unseal_record(label, operation, key, &value.slice(range));
    read(0..half).or_else(|error| read(half..value.len()).map_err(|_| error))
}

/// An entry of the log without its blob.
#[derive(Encode, Decode)]
pub(crate) struct EntryRecord<'a> {
    /// Encoded by replication; opaque here.
    #[cbor(b(0), with = "minicbor::bytes")]
    pub(crate) head: &'a [u8],
    /// Length of the blob under the same index, if the entry carried one.
    #[n(1)]
    pub(crate) blob_len: Option<u32>,
}

/// The index up to which a log was purged.
#[derive(Encode, Decode)]
pub(crate) struct MarkerRecord {
    #[n(0)]
    pub(crate) upto: u64,
    /// Replication's data about the last purged entry; opaque here.
    #[cbor(n(1), with = "minicbor::bytes")]
    pub(crate) marker: Vec<u8>,
}

impl MarkerRecord {
    pub(crate) fn upto(&self) -> LogIndex {
        LogIndex(self.upto)
    }
}

/// Whether a replica may run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
#[cbor(index_only)]
pub enum ReplicaState {
    /// The replica may run.
    #[n(0)]
    Active,
    /// The replica must never run again under this id (DESIGN D2). Its rows may still exist.
    #[n(1)]
    Retired,
    /// The replica must not run, because it may have lost acknowledged writes. Other replicas replace it, or an administrator
    /// recovers its group from it.
    #[n(2)]
    Doubtful,
}

/// The record of a replica in the shelf column.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub(crate) struct ReplicaRecord {
    #[n(0)]
    pub(crate) group: u32,
    #[n(1)]
    pub(crate) generation: Generation,
    #[n(2)]
    pub(crate) state: ReplicaState,
    /// Names the snapshot whose rows are being staged under `generation + 1`.
    #[cbor(n(3), with = "minicbor::bytes")]
    pub(crate) staging: Option<Vec<u8>>,
}

/// The progress or the result of a scrub.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub(crate) struct ScrubRow {
    /// Unix time in seconds.
    #[n(0)]
    pub(crate) start_time: u64,
    /// Unix time in seconds; 0 while the scrub runs.
    #[n(1)]
    pub(crate) end_time: u64,
    /// The next position to read, as `scrub.rs` encodes it.
    #[cbor(n(2), with = "minicbor::bytes")]
    pub(crate) position: Vec<u8>,
    #[n(3)]
    pub(crate) rows: u64,
    #[n(4)]
    pub(crate) bytes: u64,
    #[n(5)]
    pub(crate) damaged: u64,
    #[n(6)]
    #[cbor(default)]
    pub(crate) repaired: u64,
}

impl ReplicaRecord {
    pub(crate) fn group(&self) -> GroupId {
        GroupId(self.group)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn label() -> ShelfLabel {
        ShelfLabel::new("s", 1)
    }

    #[test]
    fn a_sealed_value_opens_under_its_own_key_only() {
        let value = seal(b"key", b"body");
        assert_eq!(
            unseal(&label(), "read", b"key", &value).expect("opens"),
            Bytes::from_static(b"body")
        );
        let error = unseal(&label(), "read", b"kez", &value).expect_err("another key");
        assert_eq!(error.class(), ErrorClass::Medium);
    }

    #[test]
    fn every_flipped_bit_is_detected() {
        let value = seal(b"key", b"body");
        for bit in 0..value.len() * 8 {
            let mut corrupted = value.to_vec();
            corrupted[bit / 8] ^= 1 << (bit % 8);
            assert!(
                unseal(&label(), "read", b"key", &Bytes::from(corrupted)).is_err(),
                "bit {bit}"
            );
        }
    }

    #[test]
    fn record_from_a_newer_release_is_not_classified_as_damage() {
        let mut value = seal(b"key", b"body").to_vec();
        let mut class_of_version = |version| {
            value[0] = version;
            let opened = unseal(&label(), "read", b"key", &value.clone().into());
            opened.expect_err("another version").class()
        };
        assert_eq!(class_of_version(2), ErrorClass::Newer);
        assert_eq!(class_of_version(0), ErrorClass::Medium, "nobody ever wrote that");

        // An unknown fourth replica state.
        let row = seal(b"key", &[0x84, 3, 2, 3, 0xF6]);
        let error = unseal_record::<ReplicaRecord>(&label(), "read", b"key", &row).expect_err("unknown state");
        assert_eq!(error.class(), ErrorClass::Newer, "{error}");
        let row = seal(b"key", &[0x84, 3, 2]);
        let error = unseal_record::<ReplicaRecord>(&label(), "read", b"key", &row).expect_err("cut short");
        assert_eq!(error.class(), ErrorClass::Medium, "{error}");
    }

    #[test]
    fn records_of_version_1_stay_readable() {
        // Bytes as written by the first version: these literals must never change.
        let row = ReplicaRecord {
            group: 3,
            generation: 2,
            state: ReplicaState::Retired,
            staging: Some(vec![9]),
        };
        assert_eq!(
            minicbor::to_vec(&row).expect("encodes"),
            [0x84, 0x03, 0x02, 0x01, 0x41, 0x09]
        );
        let scrub = ScrubRow {
            start_time: 1,
            end_time: 2,
            position: vec![3],
            rows: 4,
            bytes: 5,
            damaged: 6,
            repaired: 7,
        };
        assert_eq!(
            minicbor::to_vec(&scrub).expect("encodes"),
            [0x87, 1, 2, 0x41, 3, 4, 5, 6, 7]
        );
        let first: ScrubRow = minicbor::decode(&[0x86, 1, 2, 0x41, 3, 4, 5, 6]).expect("decodes");
        assert_eq!(first, ScrubRow { repaired: 0, ..scrub });
        let entry = EntryRecord {
            head: b"h",
            blob_len: Some(7),
        };
        assert_eq!(minicbor::to_vec(&entry).expect("encodes"), [0x82, 0x41, b'h', 0x07]);
        let marker = MarkerRecord {
            upto: 24,
            marker: b"m".to_vec(),
        };
        assert_eq!(
            minicbor::to_vec(&marker).expect("encodes"),
            [0x82, 0x18, 24, 0x41, b'm']
        );
    }
}
