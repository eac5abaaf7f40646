//! Decodes arbitrary bytes as stored records of a shelf, for the fuzz target `records`.
//!
//! Invariant: every record that decodes survives a round trip through encoding. A violation panics.

use bytes::Bytes;
use mail_model::ShelfId;

use crate::error::ShelfLabel;
use crate::log_lengths::LogLengths;
use crate::log_records::{self, Record};
use crate::manifest::Manifest;
use crate::packs::{self, ClearedRow, Reference};
use crate::record::{self, EntryRecord, MarkerRecord, ReplicaRecord, ScrubRow};
use crate::write_ahead_log::WriteAheadLog;
use crate::{high_water, key, piece};

/// The number of record kinds that [`record()`] supports.
pub const KINDS: u8 = 12;

macro_rules! twice {
    ($record:ty, $bytes:expr) => {
        if let Ok(value) = minicbor::decode::<$record>($bytes) {
            let once = minicbor::to_vec(&value).expect("encoding to a vector cannot fail");
            let value: $record = minicbor::decode(&once).expect("an encoded record decodes");
            assert_eq!(
                minicbor::to_vec(&value).expect("encoding to a vector cannot fail"),
                once
            );
        }
    };
}

/// Decodes `bytes` as the record type that `kind` selects, modulo [`KINDS`].
///
/// # Panics
/// When the invariant of this module does not hold.
pub fn record(kind: u8, bytes: &[u8]) {
    match kind % KINDS {
        0 => twice!(EntryRecord<'_>, bytes),
        1 => twice!(MarkerRecord, bytes),
        2 => twice!(ReplicaRecord, bytes),
        3 => check_piece(&Bytes::copy_from_slice(bytes)),
        4 => check_sealed(bytes),
        5 => twice!(ScrubRow, bytes),
        7 => twice!(LogLengths, bytes),
        8 => check_log(bytes),
        9 => twice!(Reference, bytes),
        10 => twice!(ClearedRow, bytes),
        11 => packs::fuzz(bytes),
        _ => {
            let _ = (high_water::decode_slot(bytes, ShelfId([0; 16])), key::last_index(bytes));
        }
    }
}

/// The intact prefix of a log must scan without a torn end. Records are also parsed directly, since few inputs pass a checksum.
fn check_log(log: &[u8]) {
    if let Ok(intact) = log_records::scan(log, |_| {}) {
        assert_eq!(log_records::scan(&log[..intact], |_| {}), Ok(intact));
    }
    let (mut manifest, mut write_ahead) = (Manifest::default(), WriteAheadLog::default());
    for record in log.split(|byte| *byte == b'\n') {
        manifest.apply(record);
        write_ahead.apply(Record::Data(record));
        write_ahead.apply(Record::Predecessor(record));
    }
}

fn check_piece(record: &Bytes) {
    let read = piece::decode(record);
    assert_eq!(
        read.is_ok(),
        piece::verify(record).is_ok(),
        "decode and verify disagree"
    );
    let Ok((summary, plain)) = read else { return };
    assert_eq!(summary, piece::summary(record).expect("the piece was decoded"));
    assert_eq!(plain.len(), summary.plain_len as usize);
    let reencoded = piece::encode(&plain, summary.position).expect("a decoded piece fits the size limit");
    assert_eq!(reencoded.summary, summary);
}

/// A sealed value unseals only under its own key, and to the original bytes.
fn check_sealed(bytes: &[u8]) {
    let label = ShelfLabel::new("fuzzed", 0);
    let (key, body) = bytes.split_at(bytes.len() / 2);
    let value = record::seal(key, body);
    let opened = record::unseal(&label, "fuzz", key, &value).expect("the value was sealed under this key");
    assert_eq!(&opened[..], body);
    assert!(record::unseal(&label, "fuzz", &[key, b"x"].concat(), &value).is_err());
    let _ = record::unseal(&label, "fuzz", b"", &Bytes::copy_from_slice(bytes));
}
