//! Deferred work: the keys of due rows, and the removal of an erased account's rows.

use mail_model::AccountId;

use crate::codec;
use crate::key;
use crate::record::{CardRow, DeletedCardRow, DeletionRow, Due};
use crate::rows::{Failure, Rows, WriteBuffer};
use crate::state::snoozes::WaitingMessage;
use crate::state::{body_of, release};
use crate::tables::AccountTable;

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
        // These rows are large, so they are removed with their cards, without being read.
        if key::is_in(AccountTable::CardData, &range.from) {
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
            erase_rows_of_card(buffer, account, &key, &row)?;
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

/// If the row is a live or a retained card, removes the rows that the scan does not reach.
fn erase_rows_of_card(
    buffer: &mut WriteBuffer<'_, '_>,
    account: AccountId,
    row_key: &[u8],
    row: &[u8],
) -> Result<(), Failure> {
    if key::is_in(AccountTable::Card, row_key) {
        let card: CardRow = codec::decode("card row", row)?;
        buffer.delete(key::contacts::card_data(account, card.id));
    } else if key::is_in(AccountTable::DeletedCard, row_key) {
        let deleted: DeletedCardRow = codec::decode("deleted card", row)?;
        buffer.delete(key::contacts::card_data(account, deleted.card.id));
        buffer.delete(key::contacts::deleted_card_age(
            deleted.deleted_ms,
            account,
            deleted.position,
        ));
    }
    Ok(())
}
