//! The difference between the stored bytes of a message and its downgraded form.
//!
//! Invariants: edits are sorted and do not overlap. An edit's new text is attached to the first byte that it replaces, so each
//! chunk of a message can be edited independently.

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

/// The edits that turn a stored message into its downgraded form. Offsets exclude the prefix that a delivery adds.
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

    /// The length of the first `offset` stored bytes after editing.
    #[must_use]
    pub fn position(&self, offset: u64) -> u64 {
        let preceding_edits = self.0.iter().take_while(|edit| edit.start < offset);
        preceding_edits.fold(offset, |position, edit| {
            position + edit.text.len() as u64 - (edit.end.min(offset) - edit.start)
        })
    }

    /// Applies the edits to the stored `bytes` at offset `start`. Returns `None` if they are unchanged.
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
        let (mut out, mut copied_up_to) = (Vec::with_capacity(bytes.len()), 0);
        for edit in edits {
            out.extend_from_slice(&bytes[copied_up_to..index(edit.start)]);
            if edit.start >= start {
                out.extend_from_slice(&edit.text);
            }
            copied_up_to = index(edit.end);
        }
        out.extend_from_slice(&bytes[copied_up_to..]);
        Some(out)
    }
}
