//! Message ids for threads (RFC 5322 3.6.4, RFC 5256 2.2): normalized, so that two spellings of one id are equal.

use crate::limits::{IN_REPLY_TO_MAX, MESSAGE_ID_BYTES_MAX, REFERENCES_MAX, THREAD_FIELD_BYTES_MAX};
use crate::params::{comment_len, unquote};
use crate::part::RawText;

/// Returns the id in a Message-ID field, or the first word if the field has no brackets.
#[must_use]
pub fn message_id(value: &[u8]) -> Option<RawText> {
    let mut first = None;
    for_each_id(value, Quotes::Removed, |id| {
        first.get_or_insert_with(|| RawText::from(id));
    });
    first.or_else(|| {
        let word = value.trim_ascii().split(u8::is_ascii_whitespace).next()?;
        let is_valid = (1..=MESSAGE_ID_BYTES_MAX).contains(&word.len()) && !word.contains(&b'<');
        is_valid.then(|| RawText::from(word))
    })
}

/// The ids in In-Reply-To. Skips the phrases that old clients put there.
pub(crate) fn in_reply_to(value: &[u8]) -> Vec<RawText> {
    let mut ids = Ids::default();
    for_each_id(value, Quotes::Removed, |id| {
        if ids.list.len() < IN_REPLY_TO_MAX {
            ids.push(id);
        }
    });
    ids.list
}

/// The ids in References: the first, which identifies the thread, and the last ones, which give the position in it.
pub(crate) fn references(value: &[u8]) -> Vec<RawText> {
    let mut ids = Ids::default();
    for_each_id(value, Quotes::Removed, |id| ids.push(id));
    ids.list
}

/// All ids in a field, without brackets, whitespace and comments, but otherwise as written (RFC 8621 4.1.2.5).
#[must_use]
pub fn message_ids(value: &[u8]) -> Vec<RawText> {
    let mut ids = Vec::new();
    for_each_id(value, Quotes::Kept, |id| ids.push(RawText::from(id)));
    ids
}

/// What happens to the quoting within an id.
#[derive(Clone, Copy)]
enum Quotes {
    Kept,
    Removed,
}

#[derive(Default)]
struct Ids {
    list: Vec<RawText>,
    bytes: usize,
}

impl Ids {
    fn push(&mut self, id: &[u8]) {
        if self.list.iter().any(|known| **known == *id) {
            return;
        }
        self.bytes += id.len();
        self.list.push(RawText::from(id));
        while (self.list.len() > REFERENCES_MAX || self.bytes > THREAD_FIELD_BYTES_MAX) && self.list.len() > 1 {
            self.bytes -= self.list.remove(1).len();
        }
    }
}

fn for_each_id(value: &[u8], quotes: Quotes, mut on_id: impl FnMut(&[u8])) {
    let mut rest = value;
    while let Some((byte, after)) = rest.split_first() {
        rest = match byte {
            b'(' => rest.get(comment_len(rest)..).unwrap_or_default(),
            b'"' => after.get(unquote(after).1..).unwrap_or_default(),
            b'<' => {
                let (id, len) = parse_bracketed_id(after, quotes);
                if (1..=MESSAGE_ID_BYTES_MAX).contains(&id.len()) {
                    on_id(&id);
                }
                after.get(len..).unwrap_or_default()
            }
            _ => after,
        };
    }
}

/// Parses the id after `<`, removing whitespace and comments. Also returns the consumed length, including `>`.
fn parse_bracketed_id(bytes: &[u8], quotes: Quotes) -> (Vec<u8>, usize) {
    let mut id = Vec::new();
    let mut pos = 0;
    while let Some(byte) = bytes.get(pos) {
        match byte {
            b'>' => return (id, pos + 1),
            // An id that is never closed ends where the next begins.
            b'<' => return (id, pos),
            b' ' | b'\t' | b'\r' | b'\n' => {}
            b'(' => pos += comment_len(bytes.get(pos..).unwrap_or_default()) - 1,
            b'"' => {
                let (inside, len) = unquote(bytes.get(pos + 1..).unwrap_or_default());
                id.extend_from_slice(match quotes {
                    Quotes::Kept => bytes.get(pos..=pos + len).unwrap_or_default(),
                    Quotes::Removed => &inside,
                });
                pos += len;
            }
            _ => id.push(*byte),
        }
        pos += 1;
    }
    (id, bytes.len())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ids(list: &[RawText]) -> Vec<String> {
        list.iter().map(|id| String::from_utf8_lossy(id).into_owned()).collect()
    }

    #[test]
    fn equivalent_message_ids_normalize_equal() {
        for value in [
            "<a.b@c>",
            " < a.b@c > ",
            "(x <y>) <\"a.b\"@c>",
            "<a.b@(z)c>",
            "<a.b@c",
            "a.b@c more",
        ] {
            assert_eq!(
                message_id(value.as_bytes()),
                Some(RawText::from(&b"a.b@c"[..])),
                "{value}"
            );
        }
        for value in ["", "  ", "<>", "< >"] {
            assert_eq!(message_id(value.as_bytes()), None, "{value}");
        }
    }

    #[test]
    fn in_reply_to_phrases_are_skipped() {
        assert_eq!(
            ids(&in_reply_to(
                b"Your message of \"Mon <x@y>\" <a@b> (c <d@e>) <f@g><a@b>"
            )),
            ["a@b", "f@g"]
        );
    }

    #[test]
    fn long_references_keep_first_and_last_ids() {
        let value: String = (0..100).map(|nth| format!("<{nth}@x> ")).collect();
        let retained_ids = ids(&references(value.as_bytes()));
        assert_eq!(retained_ids.len(), REFERENCES_MAX);
        assert_eq!((retained_ids[0].as_str(), retained_ids[1].as_str()), ("0@x", "69@x"));
        assert_eq!(retained_ids[REFERENCES_MAX - 1], "99@x");
        let long: String = (0..60).map(|nth| format!("<{nth}{}> ", "x".repeat(900))).collect();
        let retained_ids = references(long.as_bytes());
        assert!(retained_ids.iter().map(|id| id.len()).sum::<usize>() <= THREAD_FIELD_BYTES_MAX);
        assert!(retained_ids[0].starts_with(b"0x"));
    }
}
