//! Bounds the attributes of a tag before the tokenizer sees it, because the tokenizer reports nothing until the tag ends.
//!
//! Whether a `<` begins a tag depends on the tree builder. So the scan follows every possible tag at once, and keeps the highest
//! count for each state. It can count too many, but never too few.

use crate::limits::HTML_TAG_ATTRIBUTES_MAX;

/// The states of the tokenizer within a tag (HTML 13.2.5).
#[derive(Clone, Copy, PartialEq, Eq)]
enum State {
    TagName,
    BeforeName,
    Name,
    AfterName,
    BeforeValue,
    Quoted(u8),
    Unquoted,
}

impl State {
    /// `None` at the end of the tag.
    fn next(self, byte: u8) -> Option<Self> {
        let is_space = byte.is_ascii_whitespace();
        Some(match (self, byte) {
            (Self::Quoted(quote), _) if byte == quote => Self::BeforeName,
            (Self::Quoted(_), _) => self,
            (_, b'>') => return None,
            (Self::BeforeValue, b'"' | b'\'') => Self::Quoted(byte),
            (Self::BeforeValue, _) if is_space => self,
            (Self::Name | Self::AfterName, _) if is_space => Self::AfterName,
            _ if is_space => Self::BeforeName,
            (Self::BeforeValue | Self::Unquoted, _) => Self::Unquoted,
            (_, b'/') => Self::BeforeName,
            (Self::TagName, _) => self,
            (Self::Name | Self::AfterName, b'=') => Self::BeforeValue,
            _ => Self::Name,
        })
    }
}

/// Whether no tag in `html` can have too many attributes.
pub(crate) fn is_within_limit(html: &[u8]) -> bool {
    let (mut tags, mut next_tags) = (Vec::<(State, usize)>::new(), Vec::new());
    for (offset, &byte) in html.iter().enumerate() {
        if byte.is_ascii_alphabetic() && matches!(html[..offset], [.., b'<'] | [.., b'<', b'/']) {
            tags.push((State::TagName, 0));
        }
        for &(state, count) in &tags {
            let Some(next) = state.next(byte) else { continue };
            let count = count + usize::from(next == State::Name && state != State::Name);
            if count > HTML_TAG_ATTRIBUTES_MAX {
                return false;
            }
            match next_tags.iter_mut().find(|(other, _)| *other == next) {
                Some((_, highest)) => *highest = count.max(*highest),
                None => next_tags.push((next, count)),
            }
        }
        std::mem::swap(&mut tags, &mut next_tags);
        next_tags.clear();
    }
    true
}
