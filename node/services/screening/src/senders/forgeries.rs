//! Removes Authentication-Results fields with our name from an incoming message stream (RFC 8601 section 5). Mail clients and
//! scripts trust such a field, so only we may write it.
//!
//! Invariants
//! - Every other byte passes unchanged, however the message is split into chunks.
//! - The filter buffers at most [`RESULTS_LOOKAHEAD_BYTES`].

use std::borrow::Cow;

use dkim_canonical::{CRLF, is_blank};
use mail_message::decode_text;
use mail_model::Domain;

use super::limits::RESULTS_LOOKAHEAD_BYTES;
use super::results::{NAME, statements};

/// A streaming filter that removes forged Authentication-Results fields.
pub struct ForgedResultsFilter {
    our_name: Domain,
    state: FilterState,
    is_line_start: bool,
    /// The start of the current field, buffered until it is known whether to remove it.
    buffered: Vec<u8>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum FilterState {
    Undecided,
    Kept,
    Removed,
    Body,
}

impl ForgedResultsFilter {
    pub(super) fn new(our_name: Domain) -> Self {
        Self {
            our_name,
            state: FilterState::Undecided,
            is_line_start: true,
            buffered: Vec::new(),
        }
    }

    /// Processes the next bytes, in which CR and LF occur only as a pair. Returns the bytes that are known to be retained.
    pub fn push<'a>(&mut self, bytes: &'a [u8]) -> Cow<'a, [u8]> {
        if self.state == FilterState::Body {
            return Cow::Borrowed(bytes);
        }
        let mut output = Vec::with_capacity(bytes.len());
        let mut rest = bytes;
        while let Some(first) = rest.first() {
            if self.is_line_start && !is_blank(first) {
                self.decide(&mut output);
                self.state = if CRLF.contains(first) {
                    FilterState::Body
                } else {
                    FilterState::Undecided
                };
            }
            let line_bytes = || {
                rest.iter()
                    .position(|byte| *byte == b'\n')
                    .map_or(rest.len(), |end| end + 1)
            };
            let (piece, remaining) = rest.split_at(match self.state {
                FilterState::Body => rest.len(),
                FilterState::Undecided => line_bytes().min(RESULTS_LOOKAHEAD_BYTES - self.buffered.len()),
                FilterState::Kept | FilterState::Removed => line_bytes(),
            });
            match self.state {
                FilterState::Undecided => self.buffered.extend_from_slice(piece),
                FilterState::Kept | FilterState::Body => output.extend_from_slice(piece),
                FilterState::Removed => {}
            }
            if self.buffered.len() == RESULTS_LOOKAHEAD_BYTES {
                self.decide(&mut output);
            }
            self.is_line_start = piece.ends_with(b"\n");
            rest = remaining;
        }
        Cow::Owned(output)
    }

    /// Returns the retained part of the last field of a message without a body.
    pub fn finish(mut self) -> Vec<u8> {
        let mut output = Vec::new();
        self.decide(&mut output);
        output
    }

    fn decide(&mut self, output: &mut Vec<u8>) {
        if self.state != FilterState::Undecided {
            return;
        }
        self.state = if self.is_forged() {
            FilterState::Removed
        } else {
            FilterState::Kept
        };
        if self.state == FilterState::Kept {
            output.extend_from_slice(&self.buffered);
        }
        self.buffered.clear();
    }

    fn is_forged(&self) -> bool {
        let mut parts = self.buffered.splitn(2, |byte| *byte == b':');
        let (name, value) = (parts.next().unwrap_or_default(), parts.next().unwrap_or_default());
        if !name.trim_ascii().eq_ignore_ascii_case(NAME.as_bytes()) {
            return false;
        }
        let is_truncated = self.buffered.len() == RESULTS_LOOKAHEAD_BYTES;
        // Some programs decode a field before they read it.
        [value, decode_text(value).as_bytes()].into_iter().any(|value| {
            let statements = statements(value);
            let first = statements.iter().flatten().next();
            let has_complete_name = statements.iter().rev().skip(1).any(|words| !words.is_empty());
            // OpenDKIM appends a slash and the transaction id to the name.
            let name = first.and_then(|word| Domain::new(word.split('/').next()?.trim()).ok());
            name.as_ref() == Some(&self.our_name) || is_truncated && !has_complete_name
        })
    }
}
