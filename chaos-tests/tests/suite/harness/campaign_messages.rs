//! The messages of a campaign carry their number, and any change to them is detected.

use chaos_tests::campaign::message::{describe_mismatch, generate, parse_number};

#[test]
fn message_number_is_parsed_from_header() {
    assert_eq!(generate(1, 7), generate(1, 7));
    assert_ne!(generate(1, 7), generate(2, 7));
    assert_eq!(parse_number(&generate(1, 7)), Some(7));
    assert!((1..200).map(|number| generate(1, number).len()).max() > Some(512 << 10));
}

#[test]
fn any_changed_octet_is_detected() {
    let sent = generate(1, 3);
    let trace = "Return-Path: <a@b>\r\nDelivered-To: u\r\nReceived: from x\r\n\tby y\r\n";
    let stored = [trace.as_bytes(), &sent].concat();
    assert_eq!(describe_mismatch(&stored, &sent, Some("u")), None);
    assert_eq!(describe_mismatch(&sent, &sent, None), None);
    assert!(describe_mismatch(&stored, &sent, None).is_some() && describe_mismatch(&sent, &sent, Some("u")).is_some());
    assert!(describe_mismatch(&stored, &sent, Some("other")).is_some());
    for at in (trace.len()..stored.len()).step_by(97) {
        let mut changed = stored.clone();
        changed[at] ^= 1;
        assert!(describe_mismatch(&changed, &sent, Some("u")).is_some(), "{at}");
    }
}
