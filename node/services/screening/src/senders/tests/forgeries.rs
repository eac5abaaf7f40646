//! Tests that Authentication-Results fields with our name are removed, and that nothing else is.

use super::super::ForgedResultsFilter;
use super::super::limits::RESULTS_LOOKAHEAD_BYTES;
use super::domain;

fn filtered(message: &str) -> String {
    let by_pieces = |piece_bytes| {
        let mut filter = ForgedResultsFilter::new(domain("mail.here.test"));
        let pieces = message.as_bytes().chunks(piece_bytes);
        let mut output = Vec::from_iter(pieces.flat_map(|piece| filter.push(piece).into_owned()));
        output.extend(filter.finish());
        String::from_utf8(output).unwrap()
    };
    let whole = by_pieces(usize::MAX);
    assert!(
        [1, 2, 7].into_iter().all(|bytes| by_pieces(bytes) == whole),
        "{message}"
    );
    whole
}

#[test]
fn our_name_is_found_however_it_is_written() {
    let long = " ".repeat(RESULTS_LOOKAHEAD_BYTES);
    for rest in [
        ": mail.here.test; dkim=pass",
        " :MAIL.Here.test.;dkim=pass",
        ":\r\n\t(a (nested; \\) one)) mail.here.test(b) 1;\r\n dkim=pass",
        ": \"mail.h\\ere.test\"; dkim=pass",
        ": mail.here.test/4711; dkim=pass",
        ": mail.here.test (open; dkim=pass",
        ": ; mail.here.test; dkim=pass",
        ": =?utf-8?q?mail.here.test?=; dkim=pass",
        &format!(": mail.here.test;{long}\r\n dkim=pass"),
        &format!(": ({long}) mail.here.test; dkim=pass"),
        &format!(": ;{long}mail.here.test; dkim=pass"),
        &format!("{long}: mail.here.test; dkim=pass"),
    ] {
        let forged = format!("authentication-RESULTS{rest}\r\n");
        let message = format!("{forged}A: b\r\n{forged}{forged}\r\n{forged}");
        assert_eq!(filtered(&message), format!("A: b\r\n\r\n{forged}"), "{rest}");
        assert_eq!(filtered(&format!("A: b\r\n{forged}")), "A: b\r\n");
    }
}

#[test]
fn the_results_of_others_stay() {
    let long = "x".repeat(RESULTS_LOOKAHEAD_BYTES);
    for field in [
        "Authentication-Results: mail.here.test.example; dkim=pass",
        "Authentication-Results: (mail.here.test) relay.test;\r\n spf=pass smtp.helo=mail.here.test",
        "ARC-Authentication-Results: mail.here.test; dkim=pass",
        &format!("Authentication-Results: relay.test; {long}\r\n more"),
        &format!("Subject: {long}\r\n Authentication-Results: mail.here.test; dkim=pass"),
    ] {
        for message in [format!("{field}\r\nA: b\r\n\r\nc"), format!("A: b\r\n{field}")] {
            assert_eq!(filtered(&message), message);
        }
    }
}
