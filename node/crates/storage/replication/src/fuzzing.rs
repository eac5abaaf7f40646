//! Decodes arbitrary bytes as inter-node frames and stored records, for the fuzz targets `frames` and `records`.
//!
//! Invariant: any decoded value can be encoded and decodes to the same value again. A violation panics.

use bytes::Bytes;
use openraft::EntryPayload;
pub use shelf::fuzzing as shelf;

use crate::record::Record;
use crate::rpc::{self, ReplyRow, RequestRow};
use crate::types::{Entry, LogId, StoredMembership, Vote};

/// The number of record types that [`record()`] can decode.
pub const KINDS: u8 = 4;

/// Decodes `bytes` as the record type `kind` modulo [`KINDS`].
///
/// # Panics
/// When the invariant of this module does not hold.
pub fn record(kind: u8, bytes: &[u8]) {
    let bytes = Bytes::copy_from_slice(bytes);
    match kind % KINDS {
        0 => check_round_trip::<Vote>(&bytes),
        1 => check_round_trip::<LogId>(&bytes),
        2 => check_round_trip::<StoredMembership>(&bytes),
        _ => check_round_trip::<Entry>(&bytes),
    }
}

fn check_round_trip<R: Record>(bytes: &Bytes) {
    if let Ok(value) = R::from_record(bytes) {
        let encoded = value.to_record();
        let decoded =
            R::from_record(&encoded).unwrap_or_else(|error| panic!("failed to decode a re-encoded record: {error}"));
        assert_eq!(decoded.to_record(), encoded);
    }
}

/// Decodes `frame` as another node's request, including the data that follows its row.
///
/// # Panics
/// When the invariant of this module does not hold.
pub fn request(frame: &[u8]) {
    let Ok((row, body)) = rpc::read_request(&Bytes::copy_from_slice(frame)) else {
        return;
    };
    let encoded = rpc::write_request(&row, &body);
    let (row, body) = rpc::read_request(&encoded).expect("a re-encoded request decodes");
    assert_eq!(rpc::write_request(&row, &body), encoded);
    match row {
        RequestRow::Append { lengths, .. } => {
            let Ok(entries) = rpc::append_entries(&lengths, body) else {
                return;
            };
            assert_eq!(entries.len(), lengths.len());
            for (entry, (_, blob_len)) in entries.iter().zip(lengths) {
                check_round_trip::<Entry>(&entry.to_record());
                if let EntryPayload::Normal(command) = &entry.payload
                    && let Some(blob) = &command.blob
                {
                    assert_eq!(rpc::len_u32(blob), blob_len);
                }
            }
        }
        RequestRow::Propose {
            payload_len, blob_len, ..
        } => {
            if let Ok((payload, blob)) = rpc::proposed_parts(payload_len, blob_len, body) {
                assert_eq!(rpc::len_u32(&payload), payload_len);
                assert_eq!(blob.as_deref().map(rpc::len_u32), blob_len);
            }
        }
        _ => {}
    }
}

/// Reads `frame` as another node's reply.
///
/// # Panics
/// When the invariant of this module does not hold.
pub fn reply(frame: &[u8]) {
    let Ok((row, body)) = rpc::read_reply(&Bytes::copy_from_slice(frame)) else {
        return;
    };
    let encoded = rpc::write_reply(&row, &body);
    let (row, body) = rpc::read_reply(&encoded).expect("a re-encoded reply decodes");
    assert_eq!(rpc::write_reply(&row, &body), encoded);
    if let ReplyRow::Proposed { outcome, .. } = row {
        drop(outcome.with_reply(body));
    }
}
