//! The difference between the stored bytes of a message and its downgraded form.
//!
//! Invariants: edits stand in order and do not overlap. The new text of an edit belongs to the first byte that it replaces, so each
//! piece of a message can be edited by itself.

use std::ops::Range;

use minicbor::{Decode, Encode};

use crate::part::RawText;

#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
struct Edit {
    #[n(0)]
    start: u64,
    #[n(1)]
    end: u64,
    #[n(2)]
    text: RawText,
}

/// See the head of this file. Offsets count without what a delivery puts before the message.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
#[cbor(transparent)]
pub struct Edits(#[n(0)] Vec<Edit>);

impl Edits {
    pub(super) fn push(&mut self, Range { start, end }: Range<u64>, text: Vec<u8>) {
        let text = RawText(text);
        self.0.push(Edit { start, end, text });
    }

    /// Whether nothing changes.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(crate) fn are_in_order(&self) -> bool {
        self.0.iter().flat_map(|edit| [edit.start, edit.end]).is_sorted()
    }

    /// How many bytes the first `offset` stored bytes become.
    #[must_use]
    pub fn position(&self, offset: u64) -> u64 {
        let before = self.0.iter().take_while(|edit| edit.start < offset);
        before.fold(offset, |position, edit| {
            position + edit.text.len() as u64 - (edit.end.min(offset) - edit.start)
        })
    }

    /// What becomes of the stored `bytes` that stand at `start`; `None` if they stay.
    #[must_use]
    pub fn apply(&self, bytes: &[u8], start: u64) -> Option<Vec<u8>> {
        let end = start + bytes.len() as u64;
        let index = |offset: u64| usize::try_from(offset.clamp(start, end) - start).unwrap_or(bytes.len());
        let mut edits = self
            .0
            .iter()
            .filter(|edit| edit.start < end && start < edit.end)
            .peekable();
        edits.peek()?;
        let (mut out, mut done) = (Vec::with_capacity(bytes.len()), 0);
        for edit in edits {
            out.extend_from_slice(&bytes[done..index(edit.start)]);
            if edit.start >= start {
                out.extend_from_slice(&edit.text);
            }
            done = index(edit.end);
        }
        out.extend_from_slice(&bytes[done..]);
        Some(out)
    }
}
