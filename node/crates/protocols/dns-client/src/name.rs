//! The text form of a DNS name. A label may have any octets, and a name from one answer is often the subject of the next query.
//!
//! Invariants
//! - [`parse_name`] is the inverse of [`name_to_string`], apart from letter case.
//! - The text is printable ASCII without spaces, quotes and comment marks, so it is safe in a log line or a header field.

use std::fmt::Write;

use hickory_resolver::proto::rr::Name;

/// Formats a name in lower case, without its final dot. The root name yields an empty string. An unsafe octet becomes a backslash
/// and three decimal digits (RFC 1035 section 5.1).
#[must_use]
pub fn name_to_string(name: &Name) -> String {
    let mut text = String::new();
    for label in name.iter() {
        if !text.is_empty() {
            text.push('.');
        }
        for octet in label.iter().map(u8::to_ascii_lowercase) {
            if octet.is_ascii_graphic() && !b".\\\"();<>".contains(&octet) {
                text.push(char::from(octet))
            } else {
                write!(text, "\\{octet:03}").expect("writing to a string succeeds")
            }
        }
    }
    text
}

/// Reads an absolute name, with or without its final dot. Every character stands for itself, except in the escapes of
/// [`name_to_string`]. Returns `None` if a label is empty or too long, or the name is too long.
#[must_use]
pub fn parse_name(text: &str) -> Option<Name> {
    let labels = Vec::from_iter(text.split_terminator('.').map(|label| unescape(label.as_bytes())));
    Name::from_labels(labels.iter().map(Vec::as_slice)).ok()
}

fn unescape(mut text: &[u8]) -> Vec<u8> {
    let mut label = Vec::with_capacity(text.len());
    while let [first, rest @ ..] = text {
        let digits = rest
            .get(..3)
            .filter(|digits| *first == b'\\' && digits.iter().all(u8::is_ascii_digit));
        let escaped = digits.and_then(|digits| std::str::from_utf8(digits).ok()?.parse::<u8>().ok());
        label.push(escaped.unwrap_or(*first));
        text = if escaped.is_some() { &rest[3..] } else { rest };
    }
    label
}
