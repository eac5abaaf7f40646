//! The ledger of sent mail detects lost, duplicated and changed messages.

use chaos_tests::mail::{Ledger, as_pop3_sends};

const USER: &str = "ann@demo.test";

fn ledger() -> Ledger {
    let mut ledger = Ledger::default();
    ledger.record_delivered(
        "m1@x".to_owned(),
        USER.to_owned(),
        "one".to_owned(),
        b"Subject: 1\r\n\r\n.\r\n".to_vec(),
    );
    ledger.record_appended(USER.to_owned(), "two".to_owned(), b"Subject: 2\n\nx".to_vec());
    ledger.record_appended("bob@demo.test".to_owned(), "three".to_owned(), b"three".to_vec());
    ledger
}

fn delivered(sender: &str, user: &str, bytes: &str) -> Vec<u8> {
    let trace =
        format!("Return-Path: <{sender}>\r\nDelivered-To: {user}\r\nReceived: from a by b\r\n\tfor <{user}>; now\r\n");
    (trace + bytes).into_bytes()
}

fn intact_messages() -> Vec<Vec<u8>> {
    vec![
        delivered("m1@x", USER, "Subject: 1\r\n\r\n.\r\n"),
        b"Subject: 2\n\nx".to_vec(),
    ]
}

fn faults(found: &[Vec<u8>]) -> String {
    ledger().differences(USER, found, <[u8]>::to_vec).join("; ")
}

#[test]
fn intact_messages_have_no_faults() {
    assert_eq!(faults(&intact_messages()), "");
    let mut sent = intact_messages();
    sent[1] = b"Subject: 2\r\n\r\nx\r\n".to_vec();
    assert_eq!(ledger().differences(USER, &sent, as_pop3_sends), Vec::<String>::new());
    assert_eq!((ledger().count(USER), ledger().count("bob@demo.test")), (2, 1));
}

#[test]
fn lost_messages_are_detected() {
    assert_eq!(faults(&intact_messages()[1..]), "one is lost");
    assert_eq!(faults(&intact_messages()[..1]), "two is lost, or not as it was");
}

#[test]
fn duplicates_are_detected() {
    for number in 0..2 {
        let mut found = intact_messages();
        found.push(found[number].clone());
        assert!(!faults(&found).is_empty(), "{number}");
    }
}

#[test]
fn one_changed_octet_is_detected() {
    // The server may word the origin and the time as it likes.
    let variable_ranges = ["a by b", "; now"].map(|text| {
        let start = intact_messages()[0]
            .windows(text.len())
            .position(|window| window == text.as_bytes());
        start.map(|start| start..start + text.len()).expect("it is there")
    });
    for number in 0..2 {
        let offsets = (0..intact_messages()[number].len()).filter(|offset| {
            number == 1
                || variable_ranges
                    .iter()
                    .all(|variable_ranges| !variable_ranges.contains(offset))
        });
        for offset in offsets {
            let mut found = intact_messages();
            found[number].remove(offset);
            assert!(!faults(&found).is_empty(), "{number} without {offset}");
        }
    }
}

#[test]
fn mail_of_another_user_is_detected() {
    let mut found = intact_messages();
    found.push(b"three".to_vec());
    assert!(faults(&found).starts_with("nobody sent these 5 octets"));
    let found = [
        delivered("m1@x", "bob@demo.test", "Subject: 1\r\n\r\n.\r\n"),
        b"three".to_vec(),
    ];
    let faults = ledger().differences("bob@demo.test", &found, <[u8]>::to_vec);
    assert_eq!(faults, ["one is of ann@demo.test"]);
}
