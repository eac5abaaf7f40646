//! Bounds the memory and the work of reading one file.
//!
//! A small file can give many large cards, because each note repeats its heading and each list repeats its members' addresses. So
//! every step is charged with an estimate before it runs.

use std::cell::Cell;

use super::error::ReadError;
use crate::heading::{Column, Field};
use crate::limits::{CONTACT_CELL_MEMORY_BYTES, CONTACT_LINE_MEMORY_BYTES};

/// The estimated memory, in bytes, of the rows or cards that are parsed from `text`.
#[must_use]
pub fn estimated_memory(text: &[u8]) -> usize {
    let overhead = |pair: &[u8]| match pair {
        // A folded line, such as one of a photo, continues a value.
        [b'\r', b'\n'] | [b'\r' | b'\n', b' '] => 0,
        [b'\r' | b'\n', _] => CONTACT_LINE_MEMORY_BYTES,
        [b',' | b';' | b'\t' | b'|', _] => CONTACT_CELL_MEMORY_BYTES,
        _ => 0,
    };
    2 * text.len() + text.windows(2).map(overhead).sum::<usize>()
}

/// The bytes that are left, if there is a limit.
pub(super) struct Budget(Cell<Option<usize>>);

impl Budget {
    pub(super) fn new(bytes: Option<usize>) -> Self {
        Self(Cell::new(bytes))
    }

    pub(super) fn charge(&self, bytes: usize) -> Result<(), ReadError> {
        if let Some(left) = self.0.get() {
            self.0.set(Some(left.checked_sub(bytes).ok_or(ReadError::TooLarge)?));
        }
        Ok(())
    }

    /// Charges the card that these cells become. Each value may become a line with its heading, and with any of the labels.
    pub(super) fn charge_card(&self, cells: &[(&Column, String)]) -> Result<(), ReadError> {
        let filled = cells.iter().filter(|(_, cell)| !cell.is_empty());
        let labels = filled.clone().filter(|(column, _)| column.field == Field::Label);
        let label_bytes: usize = labels.map(|(_, label)| label.len()).sum();
        for (column, cell) in filled {
            let value_count = cell.matches(":::").count().max(cell.matches('@').count()) + 1;
            let line_count = if label_bytes > 0 { 2 } else { 1 };
            let line_bytes = line_count * CONTACT_LINE_MEMORY_BYTES + column.heading.len() + 4 * label_bytes;
            self.charge(value_count.saturating_mul(line_bytes))?;
        }
        Ok(())
    }
}
