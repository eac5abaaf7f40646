//! Tests of the structure and the machine-readable part of DSNs.

use super::*;
use crate::StructureReader;

const DATE: InternalDate = InternalDate {
    utc_seconds: 1_790_000_000,
    offset_minutes: 0,
};

const UNKNOWN_RECIPIENT: ReportedRecipient<'static> = ReportedRecipient {
    address: "bob@far.example",
    original: None,
    has_copy: false,
    status: StatusCode(5, 1, 1),
    reason: "550 5.1.1 no such user",
    is_reply: true,
    remote: Some("mx.far.example"),
};

const DSN: Dsn<'static> = Dsn {
    host: "mail.demo.test",
    id: "4f2a",
    id_suffix: "7",
    to: "ann@demo.test",
    dsn: &MessageDsn {
        returned: None,
        envelope_id: None,
    },
    arrived: DATE,
    date: DATE,
    action: DsnAction::Failed,
    recipients: &[UNKNOWN_RECIPIENT],
};

const TEXT: DsnText<'static> = DsnText {
    subject: "Not delivered",
    body: "It did not arrive.\n--4f2a--\n",
    language: "en",
};

const RETURN_FULL: MessageDsn = MessageDsn {
    returned: Some(Returned::Full),
    envelope_id: None,
};

fn render(notice: Dsn<'_>, message: &[u8]) -> String {
    let beginning = message.get(..notice.original_bytes_needed()).unwrap_or(message);
    String::from_utf8(notice.message(TEXT, beginning)).unwrap()
}

fn types(message: &str) -> Vec<String> {
    let mut reader = StructureReader::new();
    reader.push(message.as_bytes());
    let kind = |part: &crate::Part| {
        let (media, sub) = (&part.mime.media_type, &part.mime.subtype);
        format!("{}/{}", media.escape_ascii(), sub.escape_ascii())
    };
    reader.finish().parts.iter().map(kind).collect()
}

const TYPES_WITH_HEADER_ONLY: [&str; 4] = [
    "multipart/report",
    "text/plain",
    "message/delivery-status",
    "text/rfc822-headers",
];

#[test]
fn failure_dsn_names_recipient_message_and_reason() {
    let dsn = MessageDsn {
        returned: None,
        envelope_id: Some("order 17".to_owned()),
    };
    let gone = ReportedRecipient {
        address: "gone@demo.test",
        original: Some("rfc822;Gone@demo.test"),
        reason: "the account has been removed",
        is_reply: false,
        remote: None,
        ..UNKNOWN_RECIPIENT
    };
    let notice = Dsn {
        dsn: &dsn,
        recipients: &[UNKNOWN_RECIPIENT, gone],
        ..DSN
    };
    let expected = r#"From: Mail delivery <MAILER-DAEMON@mail.demo.test>
To: <ann@demo.test>
Subject: Not delivered
Date: Mon, 21 Sep 2026 14:13:20 +0000
Message-ID: <notice.4f2a.7@mail.demo.test>
Auto-Submitted: auto-replied
MIME-Version: 1.0
Content-Language: en
Content-Type: multipart/report; report-type=delivery-status;
 boundary="4f2a"

--4f2a
Content-Type: text/plain; charset=us-ascii

It did not arrive.

--4f2a
Content-Type: message/delivery-status

Original-Envelope-Id: order 17
Reporting-MTA: dns; mail.demo.test
Arrival-Date: Mon, 21 Sep 2026 14:13:20 +0000

Final-Recipient: rfc822; bob@far.example
Action: failed
Status: 5.1.1
Remote-MTA: dns; mx.far.example
Diagnostic-Code: smtp; 550 5.1.1 no such user

Original-Recipient: rfc822;Gone@demo.test
Final-Recipient: rfc822; gone@demo.test
Action: failed
Status: 5.1.1

--4f2a
Content-Type: text/rfc822-headers; charset=us-ascii

Subject: x
X-Bare: y

--4f2a--
"#;
    let text = render(notice, b"Subject: x\r\nX-Bare: y\n\r\nbody\r\n");
    assert_eq!(text, expected.replace('\n', "\r\n"));
    assert_eq!(types(&text), TYPES_WITH_HEADER_ONLY);
}

#[test]
fn only_failure_dsn_returns_the_message_and_only_if_it_fits() {
    let full = Dsn {
        dsn: &RETURN_FULL,
        ..DSN
    };
    let small = "Subject: x\r\n\r\nbody ä\r\n";
    let text = render(full, small.as_bytes());
    assert_eq!(types(&text)[3], "message/rfc822");
    assert!(text.contains(small) && text.matches(EIGHT_BIT_ENCODING_FIELD).count() == 2);
    assert!(render(full, "Subject: ä\r\n\r\n".as_bytes()).contains("message/global\r\n"));

    let large = small.to_owned() + &"more\r\n".repeat(DSN_RETURNED_MESSAGE_BYTES_MAX / 6);
    let action = DsnAction::Delayed { until: DATE };
    for (notice, message) in [
        (full, large),
        (full, format!("{small}--4f2a--\r\n")),
        (full, format!("{small}{}\r\n", "x".repeat(1_000))),
        (Dsn { action, ..full }, small.to_owned()),
    ] {
        let text = render(notice, message.as_bytes());
        assert_eq!(types(&text), TYPES_WITH_HEADER_ONLY);
        assert!(text.ends_with("\r\n\r\nSubject: x\r\n\r\n--4f2a--\r\n"), "{text}");
    }
}

#[test]
fn each_dsn_action_writes_its_status_fields() {
    for (action, field) in [
        (DsnAction::Delayed { until: DATE }, "Will-Retry-Until: Mon, 21 Sep"),
        (DsnAction::Delayed { until: DATE }, "Action: delayed"),
        (DsnAction::Relayed, "Action: relayed"),
        (DsnAction::Delivered, "Action: delivered"),
        (DsnAction::Expanded, "Action: expanded"),
    ] {
        assert!(render(Dsn { action, ..DSN }, b"").contains(&format!("\r\n{field}")));
    }
}

#[test]
fn remote_reply_text_cannot_inject_fields() {
    let reply_text = format!(
        "550 x\r\n\r\n--4f2a\r\nAction: delivered\n\u{1b}[2J\u{202e}ä {}",
        "y".repeat(5_000)
    );
    let hostile = ReportedRecipient {
        reason: &reply_text,
        remote: Some("mx\r\nStatus: 2.0.0"),
        original: Some("rfc822;a\r\nStatus: 2.0.0"),
        ..UNKNOWN_RECIPIENT
    };
    let recipients = &[hostile];
    let text = render(Dsn { recipients, ..DSN }, b"");
    assert_eq!(types(&text), TYPES_WITH_HEADER_ONLY);
    assert!(!text.contains("\nAction: delivered") && !text.contains("\nStatus: 2"));
    assert!(!text.contains("=1B") && !text.contains("=E2=80=AE"), "{text}");
    let is_plain = |line: &str| line.len() <= 998 && line.bytes().all(|byte| matches!(byte, b' '..=b'~'));
    assert!(text.split("\r\n").all(is_plain), "{text}");
}

#[test]
fn dsn_for_utf8_addresses_is_ascii() {
    let address = "ann+ä@b.example";
    let notice = Dsn {
        to: "jörg@a.example",
        recipients: &[ReportedRecipient {
            address,
            ..UNKNOWN_RECIPIENT
        }],
        ..DSN
    };
    let text = render(notice, "Subject: Grüße\r\nCut: of".as_bytes());
    assert!(text.is_ascii(), "{text}");
    assert!(text.contains("utf-8; ann\\x{2B}\\x{E4}@b.example\r\n"));
    assert!(
        text.ends_with("\r\nSubject: Gr=C3=BC=C3=9Fe\r\n\r\n--4f2a--\r\n"),
        "{text}"
    );
}

#[test]
fn dsn_for_forwarded_mail_names_the_original_recipient() {
    let recipients = &[ReportedRecipient {
        original: Some("rfc822;joe@demo.test"),
        ..UNKNOWN_RECIPIENT
    }];
    let text = render(Dsn { recipients, ..DSN }, b"");
    let fields = "Original-Recipient: rfc822;joe@demo.test\r\nFinal-Recipient: rfc822; bob@far.example\r\n";
    assert!(text.contains(fields), "{text}");
}

#[test]
fn text_in_another_script_is_encoded_and_leaves_the_status_fields_alone() {
    let wording = DsnText {
        subject: "メッセージを配信できませんでした\r\nBcc: eve@b.org",
        body: "配信できませんでした。\n",
        language: "ja, en",
    };
    let message = String::from_utf8(DSN.message(wording, b"")).unwrap();
    assert!(message.is_ascii() && !message.contains("\nBcc:"), "{message}");
    assert!(message.contains("\r\nContent-Language: ja, en\r\n") && message.contains(&DSN.status_part()));
    let parsed = mail_parser::MessageParser::new().parse(&message).unwrap();
    assert_eq!(
        parsed.subject(),
        Some("メッセージを配信できませんでした Bcc: eve@b.org")
    );
    assert_eq!(parsed.body_text(0).unwrap().trim_end(), wording.body.trim_end());
}
