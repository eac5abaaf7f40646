//! Tests of the encoding of frames. Other releases read the golden bytes, so those must not change.

use bytes::Bytes;
use mail_model::{BlobId, EntryId, GroupId, Level, LevelMark, LogIndex, LogPosition, NodeId, ReplicaId, ShelfId};

use super::{
    ReplyRow, RequestRow, RetiredCopy, join_small_parts, read_reply, read_request, write_reply, write_request,
};
use crate::limits::SHARED_REQUEST_BYTES_MAX;
use crate::types::ReplicaPlace;

/// The encoding of [`copy`].
const COPY: &str = "84 07 82 5011111111111111111111111111111111 5022222222222222222222222222222222 \
                    82 83020304 05 82 181d 66302e33302e30";

fn copy() -> RetiredCopy {
    let (node, shelf) = (NodeId([0x11; 16]), ShelfId([0x22; 16]));
    let (term, leader, index) = (2, ReplicaId(3), LogIndex(4));
    RetiredCopy {
        replica: ReplicaId(7),
        place: ReplicaPlace { node, shelf },
        last: LogPosition {
            entry: EntryId { term, leader, index },
            time_ms: 5,
        },
        level: LevelMark::of(Level::HOLDS),
    }
}

#[test]
fn requests_for_repair_and_recovery_have_their_golden_bytes() {
    let (group, replica, from, upto) = (GroupId(1), ReplicaId(7), LogIndex(8), LogIndex(9));
    let (blob, checksum, blobs) = (BlobId { group, index: from }, [0x33; 32], vec![from, upto]);
    for (row, golden) in [
        (RequestRow::RetiredCopies { group }, "19041a 81 01".to_owned()),
        (RequestRow::RetiredRows { copy: copy() }, format!("19041b 81 {COPY}")),
        (
            RequestRow::RetiredBlobs { copy: copy(), blobs },
            format!("19041c 82 {COPY} 820809"),
        ),
        (
            RequestRow::KeptBlob { blob, checksum },
            format!("190424 82 820108 5820{}", "33".repeat(32)),
        ),
        (
            RequestRow::VerifyBlobs { replica, from, upto },
            "190425 83 07 08 09".to_owned(),
        ),
    ] {
        let frame = write_request(&row, &[0xff]);
        assert_eq!(hex::encode(&frame), format!("01 82 {golden} ff").replace(' ', ""));
        let (read, body) = read_request(&frame).unwrap();
        assert_eq!(write_request(&read, &body), frame);
    }
}

#[test]
fn replies_for_repair_and_recovery_have_their_golden_bytes() {
    let (next, repaired, unrepaired) = (LogIndex(9), vec![LogIndex(7)], vec![LogIndex(8)]);
    for (row, golden) in [
        (
            ReplyRow::RetiredCopies { copies: vec![copy()] },
            format!("19041a 81 81 {COPY}"),
        ),
        (
            ReplyRow::RetiredRows { lengths: vec![(1, 0)] },
            "19041b 81 81 820100".to_owned(),
        ),
        (
            ReplyRow::Verified {
                next,
                repaired,
                unrepaired,
            },
            "190425 83 09 8107 8108".to_owned(),
        ),
        // The checksum of a piece that was not found follows this row.
        (
            ReplyRow::Blob {
                found: false,
                is_damaged: true,
            },
            "07 82 f4 f5".to_owned(),
        ),
    ] {
        let frame = write_reply(&row, &[0xff]);
        assert_eq!(hex::encode(&frame), format!("01 82 {golden} ff").replace(' ', ""));
        let (read, body) = read_reply(&frame).unwrap();
        assert_eq!(write_reply(&read, &body), frame);
    }
}

#[test]
fn large_parts_of_a_request_are_not_copied_and_small_ones_are_joined() {
    let (small, large) = (
        Bytes::from_static(b"head"),
        Bytes::from(vec![7; SHARED_REQUEST_BYTES_MAX + 1]),
    );
    let parts = [small.clone(), small.clone(), large.clone(), small, Bytes::new()];
    let joined = join_small_parts(&parts);
    assert_eq!(joined.concat(), parts.concat());
    assert_eq!((joined.len(), joined[1].as_ptr()), (3, large.as_ptr()));
}
