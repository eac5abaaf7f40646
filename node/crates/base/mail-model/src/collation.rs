//! How IMAP, JMAP, Sieve and DAV order and compare texts: i;unicode-casemap (RFC 5051).

use unicode_normalization::char::decompose_compatible;

/// Returns a key whose byte order is the collation order of `text`. Upper case approximates title case. They differ only in a few
/// digraphs and in Georgian.
#[must_use]
pub fn collation_key(text: &str) -> String {
    if text.is_ascii() {
        return text.to_ascii_uppercase();
    }
    let mut key = String::with_capacity(text.len());
    for letter in text.chars() {
        let mut upper = letter.to_uppercase();
        // The simple case mapping leaves a letter unchanged if it would expand to several.
        let upper = if upper.len() == 1 { upper.next() } else { None };
        decompose_compatible(upper.unwrap_or(letter), |part| key.push(part));
    }
    key
}
