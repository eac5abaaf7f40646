//! Remembers the senders behind short SRS addresses.

use crate::key;
use crate::limits::STORED_SENDER_MS;
use crate::record::{Due, StoredSender, StoredSenderRow};
use crate::rows::{Failure, Rows, WriteBuffer};
use crate::state::due_row;

/// Stores a sender, or extends its lifetime.
pub(crate) fn store_sender(work: &mut WriteBuffer<'_, '_>, stored: &StoredSender) -> Result<(), Failure> {
    let (key, due) = (key::stored_sender(stored.token), Due::StoredSender(stored.token));
    if let Some(before) = work.row::<StoredSenderRow>("stored sender", &key)? {
        work.delete(due_row(before.due_ms, &due));
    }
    let row = StoredSenderRow {
        sender: stored.sender.clone(),
        due_ms: work.now_ms().saturating_add(STORED_SENDER_MS),
    };
    work.put(key, &row);
    work.put_bytes(due_row(row.due_ms, &due), Vec::new());
    Ok(())
}
