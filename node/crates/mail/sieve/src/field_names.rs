//! Which header fields a script may write.

use mail_message::limits::FIELD_NAME_BYTES_MAX;
use mail_model::is_list_field;

use crate::error::quoted;

/// The fields that detect loops, or that say what this site has checked. A name that ends with `-` stands for all that begin so.
const PROTECTED: [&str; 8] = [
    "received",
    "auto-submitted",
    "return-path",
    "delivered-to",
    "authentication-results",
    "x-beenthere",
    "holdfast-",
    "x-holdfast-",
];

/// The fields that the server writes in a notification, or that would be false there (RFC 5436 2.7.1, RFC 6068 3).
const RESERVED_IN_NOTIFICATION: [&str; 15] = [
    "from",
    "sender",
    "bcc",
    "date",
    "message-id",
    "in-reply-to",
    "references",
    "importance",
    "x-priority",
    "x-auto-response-suppress",
    "mime-version",
    "content-",
    "resent-",
    "dkim-",
    "arc-",
];

fn is_among(names: &[&str], name: &str) -> bool {
    let name = name.to_ascii_lowercase();
    names
        .iter()
        .any(|known| name == *known || known.ends_with('-') && name.starts_with(known))
}

/// Whether `addheader` and `deleteheader` ignore this field (RFC 5293 6).
pub(crate) fn is_protected(name: &str) -> bool {
    is_among(&PROTECTED, name)
}

/// Whether a mailto URI cannot set this field.
pub(crate) fn is_reserved_in_notification(name: &str) -> bool {
    is_protected(name) || is_among(&RESERVED_IN_NOTIFICATION, name) || is_list_field(name)
}

/// RFC 5322 3.6.8.
pub(crate) fn check(name: &str) -> Result<(), String> {
    let is_allowed = |byte: u8| byte.is_ascii_graphic() && byte != b':';
    if (1..=FIELD_NAME_BYTES_MAX).contains(&name.len()) && name.bytes().all(is_allowed) {
        return Ok(());
    }
    Err(format!(
        "{} is not the name of a header field, which has ASCII characters without spaces or a colon",
        quoted(name)
    ))
}
