//! Deferred work: the keys of due rows, and the removal of an erased account's rows.

use mail_model::{AccountId, CollectionKind};

use crate::codec;
use crate::key;
use crate::key::collections::Home;
use crate::record::{DeletedItemRow, DeletionRow, Due, HeldRow, HeldTotal, ItemRow, OutboxRow};
use crate::rows::{Failure, Rows, WriteBuffer};
use crate::state::snoozes::WaitingMessage;
use crate::state::{body_of, release};
use crate::tables::AccountTable;

/// The rows of these tables are large, so an erasure removes them with the rows that name them, without reading them.
const TEXT_TABLES: [AccountTable; 3] = [
    AccountTable::CardData,
    AccountTable::EventData,
    AccountTable::ScheduleOutboxText,
];

/// The key of a due row.
pub(crate) fn due_row(due_ms: u64, due: &Due) -> Vec<u8> {
    key::due(due_ms, &codec::encode(due))
}

/// Removes up to `rows_max` rows of an erased account, starting after the key `cursor`. Freed body pieces count as rows. Returns
/// the last key removed, or `None` when no rows are left.
pub(crate) fn erase_batch(
    buffer: &mut WriteBuffer<'_, '_>,
    account: AccountId,
    mut cursor: Vec<u8>,
    rows_max: usize,
) -> Result<Option<Vec<u8>>, Failure> {
    let mut row_budget = rows_max;
    for mut range in key::account_ranges(account) {
        if TEXT_TABLES.iter().any(|table| key::is_in(*table, &range.from)) {
            continue;
        }
        // A scan from the start would have to skip all rows removed before.
        range.from = range.from.max(cursor.clone());
        for (key, row) in buffer.rows(&range, row_budget)? {
            let pieces = match body_of(&key, &row)? {
                Some(body) => release(buffer, body)?,
                None => 0,
            };
            if let Some(modseq) = key::undelete::deletion_of(&key) {
                let deletion: DeletionRow = codec::decode("deletion row", &row)?;
                buffer.delete(key::undelete::deletion_age(deletion.deleted_ms, account, modseq));
                if deletion.has_drafts() {
                    buffer.delete(key::undelete::deleted_draft_age(deletion.deleted_ms, account, modseq));
                }
            }
            // Its due row could be years ahead.
            if key::is_in(AccountTable::Snoozed, &key) {
                buffer.delete(WaitingMessage::from_row(&key, &row)?.due_key(account));
            }
            erase_dependent_rows(buffer, account, &key, &row)?;
            buffer.delete(key.clone());
            cursor = key;
            row_budget = row_budget.saturating_sub(1 + pieces);
            if row_budget == 0 {
                return Ok(Some(cursor));
            }
        }
    }
    Ok(None)
}

/// If the row is an item in any state, an outbox row or the total of held data, removes the rows that the scan does not reach.
fn erase_dependent_rows(
    buffer: &mut WriteBuffer<'_, '_>,
    account: AccountId,
    row_key: &[u8],
    row: &[u8],
) -> Result<(), Failure> {
    for home in CollectionKind::ALL.map(|kind| Home::new(account, kind)) {
        if key::is_in(home.tables().items, row_key) {
            let item: ItemRow = codec::decode("item row", row)?;
            buffer.delete(home.item_data(item.id));
        } else if key::is_in(home.tables().deleted_items, row_key) {
            let deleted: DeletedItemRow = codec::decode("deleted item", row)?;
            buffer.delete(home.item_data(deleted.item.id));
            buffer.delete(home.deleted_item_age(deleted.deleted_ms, deleted.position));
        }
    }
    if key::is_in(AccountTable::Held, row_key)
        && let HeldRow::Item(text_id, item) = codec::decode("held row", row)?
    {
        buffer.delete(Home::new(account, item.kind).item_data(text_id));
    }
    if key::is_in(AccountTable::HeldTotal, row_key)
        && let Some(due_ms) = codec::decode::<HeldTotal>("total of held data", row)?.due_ms
    {
        buffer.delete(due_row(due_ms, &Due::Held(account)));
    }
    if key::is_in(AccountTable::ScheduleOutbox, row_key) {
        let change: OutboxRow = codec::decode("outbox row", row)?;
        for text_key in key::calendars::outbox_texts(account, change.number) {
            buffer.delete(text_key);
        }
    }
    Ok(())
}
