//! Writes one header field whose value is untrusted text.

use crate::limits::{ENCODED_LINE_BYTES_MAX, OUTPUT_LINE_BYTES_MAX};
use crate::{downgraded, encoded_words};

/// The fields in which only names and parameters may be encoded (RFC 2047 5).
const STRUCTURED_FIELDS: [&str; 10] = [
    "from",
    "sender",
    "reply-to",
    "to",
    "cc",
    "bcc",
    "mail-followup-to",
    "disposition-notification-to",
    "content-type",
    "content-disposition",
];

/// A field in ASCII, folded, with CRLF. Control characters in `value` become spaces. `name` must be a valid field name.
#[must_use]
pub fn encoded_field(name: &str, value: &str) -> Vec<u8> {
    let value = value.replace(|letter: char| letter.is_control() && letter != '\t', " ");
    let value = value.trim_matches([' ', '\t']);
    let mut field = folded(name, value).into_bytes();
    let lower = name.to_ascii_lowercase();
    if STRUCTURED_FIELDS.contains(&lower.strip_prefix("resent-").unwrap_or(&lower)) {
        field = downgraded(&field);
    }
    let mut lines = field.split(|byte| *byte == b'\n');
    if field.is_ascii() && lines.all(|line| line.len() <= OUTPUT_LINE_BYTES_MAX) {
        return field;
    }
    format!("{name}: {}\r\n", encoded_words(value)).into_bytes()
}

/// Unfolding restores the value exactly, and no line has only white space.
fn folded(name: &str, value: &str) -> String {
    let (mut field, mut line_start) = (format!("{name}:"), 0);
    for (index, word) in value.split(' ').enumerate() {
        let is_line_full = field.len() - line_start + word.len() >= ENCODED_LINE_BYTES_MAX;
        if index > 0 && is_line_full && !word.trim().is_empty() {
            field.push_str("\r\n");
            line_start = field.len();
        }
        field.extend([" ", word]);
    }
    field + "\r\n"
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::FieldReader;

    #[test]
    fn any_text_becomes_one_field_of_short_ascii_lines() {
        let long = [
            "word  ".repeat(300) + "end",
            "x".repeat(2_000),
            "Gr\u{fc}\u{df}e ".repeat(90) + "end",
        ];
        for value in long
            .iter()
            .map(String::as_str)
            .chain(["", "a\r\nBcc: eve@b.org\r\n\r\nb\0c"])
        {
            let (field, mut reader) = (encoded_field("Note", value), FieldReader::all(usize::MAX));
            assert!(field.is_ascii() && field.split(|byte| *byte == b'\n').all(|line| line.len() < 80));
            assert!(!reader.push(&field), "the header has ended");
            let texts = Vec::from_iter(reader.finish().iter().map(crate::Field::text));
            assert_eq!(texts, [value.replace(['\r', '\n', '\0'], " ")]);
        }
    }

    #[test]
    fn an_address_stays_readable_beside_an_encoded_name() {
        let field = encoded_field("Reply-To", "J\u{f6}rg <j@b.org>");
        assert_eq!(field, b"Reply-To: =?utf-8?q?J=C3=B6rg?=\r\n <j@b.org>\r\n");
    }
}
