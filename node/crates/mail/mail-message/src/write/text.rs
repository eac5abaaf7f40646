//! Prepares texts for the mail that the cluster writes.

use crate::limits::DSN_QUOTED_TEXT_BYTES_MAX;

/// The column at which lines are wrapped, if they contain a space.
const WRAP_COLUMN: usize = 72;

/// Reduces untrusted text to one short line, without control characters, bidirectional overrides or isolates.
#[must_use]
pub fn one_line(text: &str) -> String {
    let is_bidirectional = |letter: char| matches!(letter, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
    let text = text[..text.floor_char_boundary(DSN_QUOTED_TEXT_BYTES_MAX)].replace(is_bidirectional, "");
    let is_separator = |letter: char| letter.is_control() || letter.is_whitespace();
    let words: Vec<_> = text.split(is_separator).filter(|word| !word.is_empty()).collect();
    words.join(" ")
}

/// Wraps a line at spaces. A text without spaces, as in Japanese and Chinese, stays one line, which the reader's client wraps.
#[must_use]
pub fn wrapped(text: &str) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    for word in text.split(' ') {
        match lines.last_mut() {
            Some(line) if line.chars().count() + word.chars().count() < WRAP_COLUMN => *line += &format!(" {word}"),
            _ => lines.push(word.to_owned()),
        }
    }
    lines
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_are_measured_in_characters() {
        let lines = wrapped(["مرحبا"; 13].join(" ").as_str());
        assert_eq!(Vec::from_iter(lines.iter().map(|line| line.chars().count())), [71, 5]);
    }

    #[test]
    fn isolates_leave_no_spaces_and_truncation_keeps_characters_whole() {
        assert_eq!(one_line("«\u{2068}a\r\nb\u{2069}»"), "«a b»");
        assert_eq!(
            one_line(&"語".repeat(1_000)),
            "語".repeat(DSN_QUOTED_TEXT_BYTES_MAX / 3)
        );
    }
}
