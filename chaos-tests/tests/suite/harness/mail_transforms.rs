//! The changes that the tests expect each protocol to make to a message.

use chaos_tests::mail::{Refusal, as_pop3_sends, as_smtp_carries, crlf, dot_stuffed, lf, smtp_refusal};

#[test]
fn missing_line_endings_are_added() {
    assert_eq!(crlf(b"a\nb\r\n\n\r"), b"a\r\nb\r\n\r\n\r");
    assert_eq!(lf(b"a\nb\r\n\r\n\r"), b"a\nb\n\n\r");
    assert_eq!(as_smtp_carries(b""), b"\r\n");
    assert_eq!(as_smtp_carries(b"a:"), b"a:\r\n");
    assert_eq!(as_smtp_carries(b"a:\nb"), b"a:\r\n\r\nb\r\n");
    assert_eq!(as_smtp_carries(b"a\r\nb:\r\n"), b"\r\na\r\nb:\r\n");
    assert_eq!(
        as_smtp_carries(b"a:\r\nb\r\n c\r\n\r\nd\r\n"),
        b"a:\r\nb\r\n c\r\n\r\nd\r\n"
    );
    assert_eq!(as_smtp_carries(b"a:\rb\r\r\n\nc\rd"), b"a: b\r\n\r\nc\r\nd\r\n");
    assert_eq!(as_pop3_sends(b""), b"");
    assert_eq!(as_pop3_sends(b"a\rb\r\r\n\nc"), b"a\r\nb\r\n\r\n\r\nc\r\n");
}

#[test]
fn leading_dots_are_stuffed() {
    assert_eq!(dot_stuffed(b".\r\na.\r\n..b\r\n"), b"..\r\na.\r\n...b\r\n");
}

#[test]
fn smtp_refusal_reports_the_first_fault() {
    assert_eq!(smtp_refusal(b"a\r\n"), None);
    assert_eq!(smtp_refusal(b"a"), None);
    assert_eq!(smtp_refusal(b"a\nb"), None);
    assert_eq!(smtp_refusal(b"a\0\n"), Some(Refusal::Nul));
    assert_eq!(smtp_refusal(b"a\r\r\n"), None);
    assert_eq!(smtp_refusal(b"a\r\0"), Some(Refusal::Nul));
    let hops = |count| "Received: x\r\n".repeat(count);
    assert_eq!(smtp_refusal(hops(100).as_bytes()), None);
    assert_eq!(smtp_refusal(hops(101).as_bytes()), Some(Refusal::Loop));
    assert_eq!(smtp_refusal(format!("\r\n{}", hops(101)).as_bytes()), None);
}
