//! What holds for any message that is read as an MDN, or answered with one. The fuzz target `mdn` runs the same check.

use std::collections::BTreeMap;

use jiff::Timestamp;
use jmap_email::{MdnDisposition, MdnDraft, MdnRequest, parse_mdn};
use mail_model::Mailbox;
use serde_json::{Value, json};

/// An MDN of `bob@b.test` with only the properties that it needs.
pub(crate) fn displayed(subject: &str) -> MdnDraft {
    MdnDraft {
        from: Mailbox::parse("bob@b.test").unwrap(),
        name: String::new(),
        subject: subject.to_owned(),
        text: "It was displayed.\n".to_owned(),
        reporting_ua: None,
        disposition: MdnDisposition::new("manual-action", "mdn-sent-manually", "displayed").unwrap(),
        extension_fields: BTreeMap::new(),
    }
}

/// Returns the answer to `message` as it reads back, if it gets one.
pub(crate) fn check(message: &[u8]) -> Option<Value> {
    if let Some(mdn) = parse_mdn(message) {
        assert!(mdn["disposition"]["type"].is_string(), "{mdn}");
    }
    let request = MdnRequest::read(message).ok()?;
    let (draft, original) = (displayed(&request.subject), Some(message.to_vec()));
    let written = draft.write(&request, original, Timestamp::UNIX_EPOCH, "new@b.test");
    let written = written.ok()?;
    for line in written.split_inclusive(|byte| *byte == b'\n') {
        let is_valid = |text: &[u8]| text.len() <= 998 && !text.contains(&b'\r') && !text.contains(&0);
        assert!(
            line.strip_suffix(b"\r\n").is_some_and(is_valid),
            "{}",
            line.escape_ascii()
        );
    }
    assert!(MdnRequest::read(&written).is_err(), "an MDN asks for none");
    let mdn = parse_mdn(&written).expect("our own MDN can be read");
    let original_id = request.message_id.map(|id| format!("<{id}>"));
    assert_eq!(mdn["originalMessageId"], json!(original_id));
    assert_eq!(mdn["finalRecipient"], "rfc822; bob@b.test");
    assert_eq!(mdn["disposition"]["type"], "displayed");
    assert!(mdn["extensionFields"].is_null() && mdn["error"].is_null(), "{mdn}");
    Some(mdn)
}
