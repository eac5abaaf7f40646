//! Tests of the module `mail_model::ids`.

use mail_model::{BlobId, GroupId, LogIndex, NodeId, ShelfId};

#[test]
fn random_id_round_trips_through_text() {
    let id = NodeId(*b"\x00\x11\x22\x33\x44\x55\x66\x77\x88\x99\xaa\xbb\xcc\xdd\xee\xff");
    assert_eq!(id.to_string(), "00112233-4455-6677-8899-aabbccddeeff");
    assert_eq!(id.to_string().parse(), Ok(id));
    assert_eq!(id.to_string().to_uppercase().parse(), Ok(id));
}

#[test]
fn malformed_ids_are_rejected() {
    for text in [
        "",
        "00112233-4455-6677-8899-aabbccddeef",
        "00112233-4455-6677-8899-aabbccddeefg",
        "00112233x4455-6677-8899-aabbccddeeff",
        "0011223344556677-8899-aabbccddeeff-00",
        "é0112233-4455-6677-8899-aabbccddeef",
    ] {
        assert!(text.parse::<ShelfId>().is_err(), "{text:?}");
    }
}

#[test]
fn ids_round_trip_through_cbor() {
    let blob = BlobId {
        group: GroupId(7),
        index: LogIndex(u64::MAX),
    };
    let stored = minicbor::to_vec(blob).unwrap();
    assert_eq!(minicbor::decode::<BlobId>(&stored).unwrap(), blob);
    let shelf = ShelfId([9; 16]);
    let stored = minicbor::to_vec(shelf).unwrap();
    assert_eq!(minicbor::decode::<ShelfId>(&stored).unwrap(), shelf);
}
