//! Remembers the senders behind short SRS addresses.

use crate::key;
use crate::limits::STORED_SENDER_TTL_MS;
use crate::record::{Due, StoredSender, StoredSenderRow};
use crate::rows::{Failure, Rows, WriteBuffer};
use crate::state::due_row;

/// Stores a sender, or extends its lifetime.
pub(crate) fn store_sender(buffer: &mut WriteBuffer<'_, '_>, stored: &StoredSender) -> Result<(), Failure> {
    let (key, due) = (key::stored_sender(stored.token), Due::StoredSender(stored.token));
    if let Some(existing_row) = buffer.row::<StoredSenderRow>("stored sender", &key)? {
        buffer.delete(due_row(existing_row.due_ms, &due));
    }
    let row = StoredSenderRow {
        sender: stored.sender.clone(),
        due_ms: buffer.now_ms().saturating_add(STORED_SENDER_TTL_MS),
    };
    buffer.put(key, &row);
    buffer.put_bytes(due_row(row.due_ms, &due), Vec::new());
    Ok(())
}
