//! How the audit log shortens arguments.

use admin::internals::audit::arguments::{detailed, summary, to_text};
use admin::limits::{AUDIT_ADDRESSES_MAX, AUDIT_TEXT_CHARS_MAX};
use serde_json::json;

#[test]
fn long_lists_of_addresses_are_counted() {
    let members = |count| json!({"addresses": vec!["bob@a.org"; count]});
    assert_eq!(summary(&members(2)), members(2));
    let counted = summary(&members(AUDIT_ADDRESSES_MAX + 1));
    assert_eq!(counted["addresses"], AUDIT_ADDRESSES_MAX + 1);
}

#[test]
fn large_field_does_not_hide_a_later_one() {
    let padding = vec!["ä".repeat(2 * AUDIT_TEXT_CHARS_MAX); AUDIT_ADDRESSES_MAX];
    let text = to_text(&detailed(json!({"a": padding, "target": "eve@b.org"})));
    assert!(text.len() < 100 && text.contains("eve@b.org"), "{text}");
}
