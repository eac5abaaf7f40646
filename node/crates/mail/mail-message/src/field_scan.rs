//! Assembles header lines into fields, chunk by chunk. Shared by all streaming header readers.
//!
//! Invariants: at most one field is buffered, with name and value within `limits`. A piece never spans a line ending. A line that
//! is not a field is skipped, along with its continuation lines. Values are unfolded by omitting their line endings (RFC 5322
//! 2.2.3), unless `keeps_folds` is set.

use crate::limits::{FIELD_BYTES_MAX, FIELD_NAME_BYTES_MAX};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum State {
    #[default]
    LineStart,
    Name,
    Value,
}

/// A complete field: its name as written, and its unfolded value, truncated to the limit.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct ScannedField {
    pub(crate) name: Vec<u8>,
    pub(crate) value: Vec<u8>,
}

/// An incremental scanner of header fields.
#[derive(Debug, Default)]
pub(crate) struct FieldScan {
    state: State,
    name: Vec<u8>,
    value: Vec<u8>,
    /// Whether the caller wants the current field.
    is_wanted: bool,
    /// Whether values keep the line endings before their continuation lines.
    pub(crate) keeps_folds: bool,
    last_line_had_cr: bool,
}

impl FieldScan {
    /// Consumes the next bytes of the current line. If they start a new field, returns the previous one, provided that it is
    /// wanted.
    pub(crate) fn push_piece(&mut self, piece: &[u8], wants: impl Fn(&[u8]) -> bool) -> Option<ScannedField> {
        let first = piece.first()?;
        let mut completed_field = None;
        let mut rest = piece;
        if self.state == State::LineStart {
            if matches!(first, b' ' | b'\t') {
                self.state = State::Value;
                if self.keeps_folds && self.is_wanted && self.value.len() + 2 < FIELD_BYTES_MAX {
                    self.value.extend(self.last_line_had_cr.then_some(b'\r'));
                    self.value.push(b'\n');
                }
            } else {
                completed_field = self.end();
                self.state = State::Name;
            }
        }
        if self.state == State::Name {
            let colon = memchr::memchr(b':', rest);
            let (name, value) = rest.split_at(colon.unwrap_or(rest.len()));
            let available = (FIELD_NAME_BYTES_MAX + 1).saturating_sub(self.name.len());
            self.name.extend_from_slice(name.get(..available).unwrap_or(name));
            rest = value;
            if colon.is_some() {
                rest = value.get(1..).unwrap_or_default();
                let len = self.name.trim_ascii_end().len();
                self.name.truncate(len);
                self.is_wanted = (1..=FIELD_NAME_BYTES_MAX).contains(&len) && wants(&self.name);
                self.state = State::Value;
            }
        }
        if self.state == State::Value && self.is_wanted {
            let available = FIELD_BYTES_MAX.saturating_sub(self.value.len());
            self.value.extend_from_slice(rest.get(..available).unwrap_or(rest));
        }
        completed_field
    }

    /// Ends the current line. `had_cr` is true if the last byte fed was the CR of the line ending.
    pub(crate) fn line_end(&mut self, had_cr: bool) {
        self.last_line_had_cr = had_cr;
        if had_cr
            && self.state == State::Value
            && self.value.len() < FIELD_BYTES_MAX
            && self.value.last() == Some(&b'\r')
        {
            self.value.pop();
        }
        if self.state == State::Name {
            // No colon: continuations of this line belong to no field.
            self.name.clear();
            self.is_wanted = false;
        }
        self.state = State::LineStart;
    }

    /// Ends the header and returns its last field, if wanted.
    pub(crate) fn end(&mut self) -> Option<ScannedField> {
        let wanted = std::mem::take(&mut self.is_wanted);
        self.state = State::LineStart;
        let name = std::mem::take(&mut self.name);
        let value = std::mem::take(&mut self.value);
        wanted.then_some(ScannedField { name, value })
    }

    /// Returns the memory in use, in bytes.
    pub(crate) fn state_bytes(&self) -> usize {
        self.name.capacity() + self.value.capacity()
    }
}
