//! Base subject (RFC 5256 2.1): the subject with reply and forward markers removed.

use crate::encoded_word::decode_text;
use crate::limits::BASE_SUBJECT_BYTES_MAX;

/// The base subject of a raw Subject value.
pub(crate) fn base_subject(value: &[u8]) -> String {
    strip_markers(value).0
}

/// Whether a raw Subject value has a reply or forward marker (RFC 5256 3).
#[must_use]
pub fn is_reply_or_forward(value: &[u8]) -> bool {
    strip_markers(value).1
}

/// The base subject, and whether a marker was removed.
fn strip_markers(value: &[u8]) -> (String, bool) {
    let mut has_marker = false;
    let text = decode_text(value);
    let text = text.split_whitespace().collect::<Vec<_>>().join(" ");
    // Bound the text searched for markers, because a run of blobs is rescanned once per blob.
    let mut rest = truncate(&text, 4 * BASE_SUBJECT_BYTES_MAX).trim_end();
    loop {
        // Step 2: trailers.
        while let Some(before) = strip_end(rest, "(fwd)") {
            (rest, has_marker) = (before, true);
        }
        // Steps 3 to 5: leaders, then a blob unless removing it would leave nothing.
        loop {
            if let Some(after) = strip_leader(rest) {
                (rest, has_marker) = (after, true);
            } else if let Some(after) = strip_blob(rest).filter(|after| !after.is_empty()) {
                rest = after;
            } else {
                break;
            }
        }
        // Step 6: a wrapped forward.
        let inside = strip_start(rest, "[fwd:").and_then(|inside| inside.strip_suffix(']'));
        match inside {
            Some(inside) => {
                (rest, has_marker) = (inside.trim(), true);
            }
            None => break,
        }
    }
    (truncate(rest, BASE_SUBJECT_BYTES_MAX).to_owned(), has_marker)
}

/// Truncates `text` to `bytes_max` at a character boundary.
fn truncate(text: &str, bytes_max: usize) -> &str {
    let mut end = text.len().min(bytes_max);
    while !text.is_char_boundary(end) {
        end -= 1;
    }
    text.get(..end).unwrap_or_default()
}

fn strip_start<'a>(text: &'a str, prefix: &str) -> Option<&'a str> {
    let (head, tail) = text.split_at_checked(prefix.len())?;
    head.eq_ignore_ascii_case(prefix).then_some(tail)
}

fn strip_end<'a>(text: &'a str, suffix: &str) -> Option<&'a str> {
    let (head, tail) = text.split_at_checked(text.len().checked_sub(suffix.len())?)?;
    tail.eq_ignore_ascii_case(suffix).then(|| head.trim_end())
}

/// `subj-leader`: blobs, then re, fw or fwd, then perhaps a blob, then a colon.
fn strip_leader(text: &str) -> Option<&str> {
    let mut rest = text.trim_start();
    while let Some(after) = strip_blob(rest) {
        rest = after;
    }
    let rest = ["re", "fwd", "fw"]
        .iter()
        .find_map(|mark| strip_start(rest, mark))?
        .trim_start();
    let rest = strip_blob(rest).unwrap_or(rest);
    rest.strip_prefix(':').map(str::trim_start)
}

/// `subj-blob`: brackets without nested brackets, and the whitespace after them.
fn strip_blob(text: &str) -> Option<&str> {
    let inside = text.strip_prefix('[')?;
    let end = inside.find(['[', ']'])?;
    inside.get(end..)?.strip_prefix(']').map(str::trim_start)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn base_subjects_follow_rfc_5256() {
        let cases = [
            ("hello", "hello"),
            ("Re: hello", "hello"),
            ("re:  RE:\tFwd: hello  world", "hello world"),
            ("Re [2]: hello", "hello"),
            ("[list] hello", "hello"),
            ("[list] Re: [list] hello", "hello"),
            ("[only]", "[only]"),
            ("Re: [a] [only]", "[only]"),
            ("hello (fwd) (FWD)", "hello"),
            ("[Fwd: [list] hello (fwd)]", "hello"),
            ("=?utf-8?q?Re=3A_gr=C3=BCn?=", "gr\u{fc}n"),
            ("regarding: x", "regarding: x"),
            ("Re:", ""),
            ("", ""),
        ];
        for (subject, base) in cases {
            assert_eq!(base_subject(subject.as_bytes()), base, "{subject}");
        }
    }

    #[test]
    fn long_subject_is_truncated_at_char_boundary() {
        let base = base_subject("\u{20ac}".repeat(1_000).as_bytes());
        assert_eq!(base.len(), BASE_SUBJECT_BYTES_MAX / 3 * 3);
    }

    #[test]
    fn many_reply_markers_are_stripped_in_linear_time() {
        assert_eq!(base_subject("Re: ".repeat(16_000).as_bytes()), "");
        assert_eq!(base_subject("[ab]".repeat(16_000).as_bytes()), "[ab]");
    }
}
