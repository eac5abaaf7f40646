//! Pages of the journal.

use minicbor::{Decode, Encode};
use replication::{ShelfError, StateView};

use super::listing::{self, Page};
use crate::key;
use crate::limits::PAGE_ROWS_MAX;
use crate::record::Event;
use crate::rows;

/// One line of the journal.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct JournalEntry {
    /// The entry's sequence number, one more than that of the previous entry.
    #[n(0)]
    pub number: u64,
    /// What happened.
    #[n(1)]
    pub event: Event,
}

/// The events after `after`, or the newest events if it is `None`.
pub(super) fn events(view: &StateView, after: Option<u64>, limit: u32) -> Result<Page<JournalEntry>, ShelfError> {
    let after = match after {
        Some(after) => after,
        None => rows::last_event(view)?.saturating_sub(u64::from(limit).min(PAGE_ROWS_MAX as u64)),
    };
    listing::page(view, key::EVENTS, Some(key::event(after)), limit, |row, event| {
        let number = key::last_u64(row)?;
        Some(JournalEntry { number, event })
    })
}
