//! Maps strings so that those that a comparator takes as equal are the same octets.
//!
//! Invariant: each character is mapped by itself, and octets that are not UTF-8 stay. So a text can be folded in chunks.

use std::borrow::Cow;

use mail_message::collation_key;

use super::Captures;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Folding {
    None,
    Ascii,
    /// Upper case and decomposition (RFC 5051 2).
    Unicode,
    /// Upper case alone. A class of a regular expression needs one character to stay one.
    UnicodeCase,
}

impl Folding {
    pub(super) fn apply(self, bytes: &[u8]) -> Cow<'_, [u8]> {
        match self {
            Self::None => bytes.into(),
            _ if self.keeps_offsets(bytes) => bytes.to_ascii_uppercase().into(),
            _ => {
                let mut folded = Vec::with_capacity(bytes.len());
                for chunk in bytes.utf8_chunks() {
                    folded.extend_from_slice(self.of_text(chunk.valid()).as_bytes());
                    folded.extend_from_slice(chunk.invalid());
                }
                folded.into()
            }
        }
    }

    /// Like [`Self::apply`], but allocates nothing if `buffer` is long enough and only ASCII letters change.
    pub(super) fn apply_in<'b>(self, bytes: &'b [u8], buffer: &'b mut [u8]) -> Cow<'b, [u8]> {
        if self == Self::None || bytes.len() > buffer.len() || !self.keeps_offsets(bytes) {
            return self.apply(bytes);
        }
        let folded = &mut buffer[..bytes.len()];
        folded.copy_from_slice(bytes);
        folded.make_ascii_uppercase();
        Cow::Borrowed(&*folded)
    }

    pub(super) fn is_unicode(self) -> bool {
        matches!(self, Self::Unicode | Self::UnicodeCase)
    }

    /// The steps that folding `bytes` and mapping captures back cost, beyond those of reading them.
    pub(super) fn steps(self, bytes: &[u8]) -> usize {
        if self.keeps_offsets(bytes) { 0 } else { 50 * bytes.len() }
    }

    fn keeps_offsets(self, bytes: &[u8]) -> bool {
        !self.is_unicode() || bytes.is_ascii()
    }

    fn of_text(self, text: &str) -> String {
        match self {
            Self::UnicodeCase => text.chars().map(upper_case).collect(),
            _ => collation_key(text),
        }
    }

    /// Maps ranges of the folded `value` to `value`. An offset within a decomposed character moves behind it.
    pub(super) fn original_ranges(self, value: &[u8], captures: Captures) -> Captures {
        if captures.is_empty() || self.keeps_offsets(value) {
            return captures;
        }
        // Where each character begins: in the folded text, and in the original.
        let (mut starts, mut folded, mut original) = (vec![(0, 0)], 0, 0);
        for chunk in value.utf8_chunks() {
            let lengths = |letter: char| (self.of_text(letter.encode_utf8(&mut [0; 4])).len(), letter.len_utf8());
            let invalid = chunk.invalid().iter().map(|_| (1, 1));
            for (folded_len, original_len) in chunk.valid().chars().map(lengths).chain(invalid) {
                (folded, original) = (folded + folded_len, original + original_len);
                starts.push((folded, original));
            }
        }
        let offset = |at: usize| {
            let next = starts.get(starts.partition_point(|(folded, _)| *folded < at));
            next.map_or(value.len(), |(_, original)| *original)
        };
        let ranges = captures.into_iter();
        ranges.map(|range| offset(range.start)..offset(range.end)).collect()
    }
}

/// The simple case mapping, which leaves a letter such as `ß` as it is.
pub(super) fn upper_case(letter: char) -> char {
    let mut upper = letter.to_uppercase();
    if upper.len() == 1 {
        upper.next().unwrap_or(letter)
    } else {
        letter
    }
}

/// The length of `bytes` without a UTF-8 character that the next chunk may complete.
pub(super) fn complete_len(bytes: &[u8]) -> usize {
    let last_start = (bytes.len().saturating_sub(3)..bytes.len()).rfind(|at| bytes[*at] >= 0xc0);
    let is_cut = |at: &usize| str::from_utf8(&bytes[*at..]).is_err_and(|error| error.error_len().is_none());
    last_start.filter(is_cut).unwrap_or(bytes.len())
}
