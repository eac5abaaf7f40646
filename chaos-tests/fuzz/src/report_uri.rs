//! Fuzzes a URI of a tag `rua`. Checks for no panic, and that its address is safe in a header field and in RCPT.

#[path = "../../../node/services/mail-reports/src/outgoing/uri.rs"]
mod uri;

pub(crate) fn run(input: &[u8]) {
    let text = format!("mailto:{}", String::from_utf8_lossy(input));
    if let Some(uri::ReportUri { mailbox, bytes_max }) = uri::ReportUri::parse(&text) {
        assert!(mailbox.to_string().bytes().all(|byte| byte.is_ascii_graphic()));
        assert!(mailbox.address().is_some());
        assert!(bytes_max.is_none() || text.contains('!'));
    }
}
