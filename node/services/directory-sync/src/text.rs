//! Makes text from the source safe to store and to show.

use cluster_directory::text::is_control;

use crate::limits::SYNC_LINE_BYTES_MAX;

/// Writes control characters as `\0A`. A DN still names the same entry afterwards (RFC 4514 section 2.4).
pub(crate) fn printable(text: &str) -> String {
    let mut printable = String::with_capacity(text.len());
    for letter in text.chars() {
        if is_control(letter) {
            printable.extend(letter.to_string().bytes().map(|byte| format!("\\{byte:02X}")))
        } else {
            printable.push(letter)
        }
    }
    printable
}

/// The printable start of an error or a reason.
pub(crate) fn line(text: &str) -> String {
    let mut line = printable(text);
    line.truncate(line.floor_char_boundary(SYNC_LINE_BYTES_MAX));
    line
}
