//! Messages that were written for these tests, and Holdfast's own reports.

use bounce_reader::Bounce;
use bounce_reader::limits::HEAD_BYTES;
use mail_message::{Dsn, DsnAction, DsnText, ReportedRecipient};
use mail_model::{InternalDate, MessageDsn, StatusCode};

use crate::bounce_reader::any_bytes::checked;

const DAEMON: &str = "MAILER-DAEMON@mx.test";

fn kind(message: impl AsRef<[u8]>) -> &'static str {
    match checked(message.as_ref()) {
        Bounce::Failed { .. } => "failed",
        Bounce::Rejected { .. } => "rejected",
        Bounce::Delayed => "delayed",
        Bounce::Complaint => "complaint",
        Bounce::Other => "other",
    }
}

fn plain(from: &str, subject: &str, text: &str) -> String {
    format!("From: {from}\nSubject: {subject}\n\n{text}\n").replace('\n', "\r\n")
}

fn report(subtype: &str, body: &str) -> String {
    let parts = format!("--b\n\nA report.\n--b\nContent-Type: message/{subtype}\n\n{body}\n--b--\n");
    format!("From: a@mx.test\nContent-Type: multipart/report; boundary=b\n\n{parts}").replace('\n', "\r\n")
}

fn dsn(action: &str, status: &str, reply: &str) -> String {
    let fields = format!("Action: {action}\nStatus: {status}\nDiagnostic-Code: smtp; {reply}\n");
    report("delivery-status", &format!("Reporting-MTA: dns; mx.test\n\n{fields}"))
}

#[test]
fn action_status_and_diagnostic_decide_a_dsn() {
    for (action, status, reply, expected) in [
        ("failed", "5.1.1", "550 unknown here, see our policy", "failed"),
        ("failed", "5.2.2", "552 no room", "failed"),
        (
            "failed",
            "4.4.1",
            "no answer from spam.example.org [10.5.7.1]",
            "failed",
        ),
        ("failed", "5.7.1", "550 no such user", "rejected"),
        ("failed", "4.7.0", "421 slow down", "rejected"),
        ("failed", "5.3.4", "552 no", "rejected"),
        ("failed", "5.2.3", "552 no", "rejected"),
        ("failed", "5.0.0", "550-5.7.26 no", "rejected"),
        ("failed", "5.0.0", "554 this looks\n like spam", "rejected"),
        ("failed", "5.1.1", "550 sender address: user unknown", "rejected"),
        ("failed", "4.3.0", "451 local error", "rejected"),
        (
            "failed",
            "5.0.0",
            "an administrator removed it from the queue",
            "rejected",
        ),
        ("Delayed", "4.2.2", "452 mailbox full", "delayed"),
        ("delivered", "2.0.0", "250 ok", "delayed"),
    ] {
        assert_eq!(kind(dsn(action, status, reply)), expected, "{status} {reply}");
    }
    assert_eq!(
        kind(report("global-delivery-status", "Action: failed\nStatus: 5.1.1")),
        "failed"
    );
}

#[test]
fn own_reports_are_classified() {
    let date = InternalDate::default();
    let reason = "550 5.1.1 no such user".to_owned();
    let own = |action, status, reason| {
        let recipient = ReportedRecipient {
            address: "ann@far.test",
            original: None,
            has_copy: false,
            status,
            reason,
            is_reply: true,
            remote: Some("mx.far.test"),
        };
        let dsn = Dsn {
            host: "mx.test",
            id: "id1",
            id_suffix: "1",
            to: "list@near.test",
            dsn: &MessageDsn::default(),
            arrived: date,
            date,
            action,
            recipients: &[recipient],
        };
        let text = DsnText {
            subject: "Ihre Nachricht",
            body: "Der Status sagt, was geschehen ist.\n",
            language: "de",
        };
        dsn.message(text, b"Subject: spam is delayed\r\n\r\n")
    };
    let failed = own(DsnAction::Failed, StatusCode(5, 1, 1), &reason);
    assert_eq!(checked(&failed), Bounce::Failed { reason: reason.clone() });
    assert_eq!(kind(own(DsnAction::Failed, StatusCode(4, 4, 7), "451 later")), "failed");
    assert_eq!(kind(own(DsnAction::Failed, StatusCode(5, 7, 1), "550 no")), "rejected");
    for action in [
        DsnAction::Delayed { until: date },
        DsnAction::Relayed,
        DsnAction::Delivered,
        DsnAction::Expanded,
    ] {
        let message = own(action, StatusCode(4, 2, 2), "452 mailbox full");
        assert_eq!(kind(&message), "delayed");
        for end in 0..message.len() {
            assert_ne!(kind(&message[..end]), "failed", "{action:?} cut at {end}");
        }
    }
}

#[test]
fn sender_subject_and_text_decide_without_a_dsn() {
    for (from, subject, text, expected) in [
        (DAEMON, "failure notice", "<ann@far.test>: no such user", "failed"),
        (
            DAEMON,
            "Undeliverable: flight delayed",
            "Subject: spam\nIt did not reach Ann.",
            "failed",
        ),
        (DAEMON, "failure notice", "554 your host is on a block list", "rejected"),
        (
            DAEMON,
            "Notice",
            "Not delivered: mailbox full. We will keep trying.",
            "delayed",
        ),
        (
            "postmaster@far.test",
            "Away",
            "I am away. Parcels can not be delivered.",
            "other",
        ),
        (
            "postmaster@far.test",
            "Re: build failed",
            "Thanks, that file does not exist.",
            "other",
        ),
        ("ann@far.test", "Auto: undeliverable mail", "550 no such user", "other"),
        ("ann@far.test", "Question", "What does 550 no such user mean?", "other"),
    ] {
        assert_eq!(kind(plain(from, subject, text)), expected, "{subject}: {text}");
    }
}

#[test]
fn the_returned_message_is_not_read() {
    let quoted = dsn("failed", "5.1.1", "550 no such user");
    assert_eq!(
        kind(report(
            "rfc822",
            &quoted.replace('\r', "").replace("--b", "--c").replace("=b", "=c")
        )),
        "other"
    );
    for start in ["--- The original message ---", "Received: by mx.test"] {
        let text = format!("No such user.\n\n{start}\n\n550 5.7.1 spam, we will retry");
        assert_eq!(kind(plain(DAEMON, "failure notice", &text)), "failed");
        assert_eq!(
            kind(plain(DAEMON, "Notice", &format!("Hello.\n{start}\n{quoted}"))),
            "other"
        );
    }
}

#[test]
fn a_status_part_that_a_person_attached_is_no_bounce() {
    let message = dsn("failed", "5.1.1", "550 no such user").replace("multipart/report", "multipart/mixed");
    assert_eq!(kind(&message), "other");
    assert_eq!(kind(message.replace("a@mx.test", DAEMON)), "failed");
}

#[test]
fn only_feedback_of_type_abuse_is_a_complaint() {
    assert_eq!(
        kind(report("feedback-report", "Version: 1\nFeedback-Type: Abuse\n")),
        "complaint"
    );
    assert_eq!(
        kind(report("feedback-report", "Feedback-Type: auth-failure\n")),
        "other"
    );
}

#[test]
fn long_and_damaged_input_gives_a_short_reason() {
    for filler in ["é\u{1b}", "550 ", "\nAction: failed", "\n--b\n", "5.", "\0\u{2028}"] {
        let filler = filler.repeat(HEAD_BYTES / filler.len());
        checked(dsn("failed", "5.1.1", &filler).as_bytes());
        checked(plain(DAEMON, "failure notice", &filler).as_bytes());
    }
}
