//! Finds reply boundaries: lines, and the literals in them (RFC 3501 section 4.3).

use memchr::memchr;

/// The kind of part at the start of the buffer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Part {
    /// A reply of one line.
    SingleLine,
    /// The last piece of an untagged FETCH.
    Fetch,
    /// A piece of an unfinished reply.
    Partial,
}

/// Splits the input into parts.
#[derive(Default)]
pub(super) struct Scanner {
    /// Octets of a literal that are still to come.
    literal_remaining: usize,
    /// `Some` if a reply began in earlier input. The value is whether it is a FETCH.
    partial_reply: Option<bool>,
}

impl Scanner {
    /// Returns the next part and its length, or `None` if more input is needed. `bytes` must start where the last part ended.
    pub(super) fn next(&mut self, bytes: &[u8]) -> Option<(Part, usize)> {
        if self.literal_remaining > 0 {
            let length = self.literal_remaining.min(bytes.len());
            self.literal_remaining -= length;
            return (length > 0).then_some((Part::Partial, length));
        }
        let length = memchr(b'\n', bytes)? + 1;
        let line = &bytes[..length];
        let is_fetch = self.partial_reply.unwrap_or_else(|| is_fetch(line));
        if let Some(literal) = literal_bytes(line) {
            self.literal_remaining = literal;
            self.partial_reply = Some(is_fetch);
            return Some((Part::Partial, length));
        }
        let part = match (is_fetch, self.partial_reply.take()) {
            (true, _) => Part::Fetch,
            (false, None) => Part::SingleLine,
            (false, Some(_)) => Part::Partial,
        };
        Some((part, length))
    }
}

/// `* 17 FETCH (…`.
fn is_fetch(line: &[u8]) -> bool {
    let Some(rest) = line.strip_prefix(b"* ") else {
        return false;
    };
    let digits = rest.iter().take_while(|byte| byte.is_ascii_digit()).count();
    digits > 0 && rest[digits..].starts_with(b" FETCH ")
}

/// The size of the literal that a line announces at its end.
fn literal_bytes(line: &[u8]) -> Option<usize> {
    let inner = line.strip_suffix(b"}\r\n")?;
    let digits = inner.iter().rev().take_while(|byte| byte.is_ascii_digit()).count();
    let (before, digits) = inner.split_at(inner.len() - digits);
    let size = std::str::from_utf8(digits).ok()?.parse().ok()?;
    before.ends_with(b"{").then_some(size)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns all parts of `text`, fed in `step` octets at a time.
    fn parts(text: &str, step: usize) -> Vec<Part> {
        let (mut scanner, mut parts) = (Scanner::default(), Vec::new());
        let (mut at, mut end) = (0, 0);
        while end < text.len() {
            end = (end + step).min(text.len());
            while let Some((part, length)) = scanner.next(&text.as_bytes()[at..end]) {
                at += length;
                parts.push(part);
            }
        }
        assert_eq!(at, text.len(), "something is left");
        parts
    }

    #[test]
    fn literal_content_is_not_parsed_as_replies() {
        let text = "* 1 FETCH (BODY[] {17}\r\na1 OK\r\n* 2 x {9}\n)\r\n* 2 FETCH (FLAGS ())\r\na2 OK done\r\n";
        for step in 1..text.len() {
            let parts = parts(text, step);
            let of = |wanted| parts.iter().filter(|part| **part == wanted).count();
            assert_eq!((of(Part::Fetch), of(Part::SingleLine)), (2, 1), "{parts:?} by {step}");
        }
    }

    #[test]
    fn only_fetch_replies_are_classified_as_fetch() {
        let text = "* 23 EXISTS\r\n* OK FETCH {3}x\r\n* LIST () \"/\" {3}\r\nabc\r\n+ idling\r\n";
        assert_eq!(
            parts(text, text.len()),
            [
                Part::SingleLine,
                Part::SingleLine,
                Part::Partial,
                Part::Partial,
                Part::Partial,
                Part::SingleLine
            ]
        );
    }
}
