//! Read receipts. The name of a test begins with its section of RFC 8098.

use jiff::Timestamp;
use jmap_email::{MdnRequest, NoMdn, parse_mdn};
use serde_json::json;

use super::any_mdn::{check, displayed};

const REQUEST: &str = "Return-Path: <ann@a.test>\r\nOriginal-Recipient: rfc822;sales@b.test\r\nMessage-ID: <one@a.test>\r\n\
    Subject: Offer\r\nDisposition-Notification-To: Ann <ann@a.test>\r\n\r\ntext\r\n";

const RECEIPT: &str = "Subject: =?utf-8?q?Gel=C3=B6scht?=\r\n\
    Content-Type: multipart/report; report-type=disposition-notification; boundary=b\r\n\r\n\
    --b\r\n\r\nIt was deleted.\r\n\
    --b\r\nContent-Type: message/disposition-notification\r\n\r\n\
    Reporting-UA: desk; Reader 1\r\n\r\nFinal-Recipient: rfc822;bob@b.test\r\nOriginal-Message-ID: <one@a.test>\r\n\
    disposition: Automatic-Action (by a rule) /\r\n MDN-Sent-Automatically ; Deleted/error\r\n\
    Error: one\r\nError: two\r\nX-Rule: 7\r\n\
    --b\r\nContent-Type: text/rfc822-headers\r\n\r\nSubject: Offer\r\n--b--\r\n";

#[test]
fn s2_1_only_a_request_for_the_envelope_sender_alone_needs_no_consent() {
    for (field, count, is_for_sender) in [
        ("Ann <ann@a.test>", 1, true),
        ("ann@a.test, ann@A.test", 1, true),
        ("eve@a.test", 1, false),
        ("ann@a.test, eve@a.test", 2, false),
    ] {
        let request = MdnRequest::read(REQUEST.replace("Ann <ann@a.test>", field).as_bytes()).unwrap();
        assert_eq!(
            (request.recipients.len(), request.is_for_sender),
            (count, is_for_sender)
        );
    }
}

#[test]
fn s2_mdn_or_a_required_option_gets_no_answer() {
    let reason = |message: String| MdnRequest::read(message.as_bytes()).err();
    let with_option = |option: &str| reason(format!("Disposition-Notification-Options: {option}\r\n{REQUEST}"));
    assert_eq!(with_option("a=optional,required"), None);
    assert_eq!(with_option("a=optional,1; b=Required,2"), Some(NoMdn::RequiresOption));
    let asking_receipt = format!("Disposition-Notification-To: bob@b.test\r\n{RECEIPT}");
    assert_eq!(reason(asking_receipt), Some(NoMdn::IsMdn));
    assert_eq!(
        reason(REQUEST.replace("Ann <ann@a.test>", "")),
        Some(NoMdn::NotRequested)
    );
}

#[test]
fn s3_answer_names_the_original_and_its_recipient() {
    let mdn = check(REQUEST.as_bytes()).unwrap();
    assert_eq!(mdn["originalRecipient"], "rfc822;sales@b.test");
    assert_eq!(mdn["originalMessageId"], "<one@a.test>");
    assert_eq!(mdn["includeOriginalMessage"], true);
}

#[test]
fn s3_1_report_is_read_with_comments_folding_and_any_case() {
    let expected = json!({
        "forEmailId": null,
        "subject": "Gel\u{f6}scht",
        "textBody": "It was deleted.",
        "includeOriginalMessage": false,
        "reportingUA": "desk; Reader 1",
        "disposition": {"actionMode": "automatic-action", "sendingMode": "mdn-sent-automatically", "type": "deleted"},
        "mdnGateway": null,
        "originalRecipient": null,
        "finalRecipient": "rfc822;bob@b.test",
        "originalMessageId": "<one@a.test>",
        "error": ["one", "two"],
        "extensionFields": {"X-Rule": "7"},
    });
    assert_eq!(parse_mdn(RECEIPT.as_bytes()), Some(expected));
    let forwarded = format!("Content-Type: message/rfc822\r\n\r\n{RECEIPT}");
    for other in [REQUEST.to_owned(), forwarded, RECEIPT.replace("Deleted/", "denied/")] {
        assert_eq!(parse_mdn(other.as_bytes()), None, "{other}");
    }
}

#[test]
fn s3_3_extension_cannot_add_or_replace_a_field() {
    let request = MdnRequest::read(REQUEST.as_bytes()).unwrap();
    for (name, value) in [
        ("X-A", "1\r\nError: 2"),
        ("disposition", "1"),
        ("X-A: 1", "2"),
        ("", "1"),
    ] {
        let mut draft = displayed("Receipt");
        draft.extension_fields.insert(name.to_owned(), value.to_owned());
        let written = draft.write(&request, None, Timestamp::UNIX_EPOCH, "new@b.test");
        assert_eq!(written.unwrap_err().properties, ["extensionFields"], "{name}");
    }
}

#[test]
fn no_cut_or_changed_byte_breaks_the_reader_or_the_answer() {
    for message in [REQUEST, RECEIPT].map(str::as_bytes) {
        for index in 0..message.len() {
            check(&message[..index]);
            for byte in *b"\0\r\n(\"\xff" {
                let mut changed = message.to_vec();
                changed[index] = byte;
                check(&changed);
            }
        }
    }
}
