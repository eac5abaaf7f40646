//! Writes people's text into header fields, where it stays text.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;

/// Bytes of text in one encoded word, so that its line has at most 76 characters (RFC 2047 section 2).
const WORD_BYTES: usize = 39;
/// Text is folded before this column, where it has a space.
const FOLD_COLUMN: usize = 66;

/// `text` with single spaces and without control characters, cut to `bytes_max`.
pub(crate) fn one_line(text: &str, bytes_max: usize) -> String {
    let words = text.split(|letter: char| letter.is_whitespace() || letter.is_control());
    let mut line = Vec::from_iter(words.filter(|word| !word.is_empty())).join(" ");
    line.truncate(line.floor_char_boundary(bytes_max));
    line
}

/// The value of a field such as Subject, folded.
pub(crate) fn unstructured(text: &str) -> String {
    let text = one_line(text, usize::MAX);
    if !is_plain(&text) || text.split(' ').any(|word| word.len() > 10 * FOLD_COLUMN) {
        return encoded_words(&text);
    }
    let (mut value, mut column) = (String::new(), 0);
    for word in text.split(' ') {
        if column > 0 && column + word.len() > FOLD_COLUMN {
            value.push_str("\r\n");
            column = 0;
        }
        value.extend([if value.is_empty() { "" } else { " " }, word]);
        column += word.len() + 1;
    }
    value
}

/// A short text as a display name.
pub(crate) fn phrase(text: &str) -> String {
    let text = one_line(text, 10 * FOLD_COLUMN);
    if is_plain(&text) && !text.contains(['"', '\\']) {
        format!("\"{text}\"")
    } else {
        encoded_words(&text)
    }
}

/// A MIME part of plain text, with its header.
pub(crate) fn text_part(text: &str) -> String {
    let text = String::from_iter(text.lines().flat_map(|line| [line, "\r\n"]));
    let header = "Content-Type: text/plain; charset=utf-8\r\nContent-Disposition: inline\r\n";
    if text.is_ascii() && text.lines().all(|line| line.len() <= 10 * FOLD_COLUMN) {
        return format!("{header}\r\n{text}");
    }
    let lines = text.as_bytes().chunks(57).map(|chunk| STANDARD.encode(chunk) + "\r\n");
    format!(
        "{header}Content-Transfer-Encoding: base64\r\n\r\n{}",
        String::from_iter(lines)
    )
}

fn is_plain(text: &str) -> bool {
    text.is_ascii() && !text.contains("=?")
}

fn encoded_words(mut text: &str) -> String {
    let mut words = Vec::new();
    while !text.is_empty() {
        let word;
        (word, text) = text.split_at(text.floor_char_boundary(WORD_BYTES));
        words.push(format!("=?utf-8?b?{}?=", STANDARD.encode(word)));
    }
    words.join("\r\n ")
}

#[cfg(test)]
mod tests {
    use mail_message::{decode_text, unfold};

    use super::*;

    #[test]
    fn text_reads_back_from_short_ascii_lines() {
        for text in [
            "plain",
            "=?utf-8?b?YQ==?=",
            &"Grüße ".repeat(40),
            &"word ".repeat(300),
            &"x".repeat(2_000),
            "a\r\nBcc: b",
        ] {
            let value = unstructured(text);
            assert!(value.is_ascii() && value.lines().all(|line| line.len() < 76), "{value}");
            assert!(value.split("\r\n").skip(1).all(|line| line.starts_with(' ')), "{value}");
            assert_eq!(decode_text(&unfold(value.as_bytes())), one_line(text, usize::MAX));
        }
    }
}
