//! Removes the rows of a deleted mailbox. DELETE and each sweep remove [`SWEEP_ROWS`] of them. If [undelete
//! retains](super::deleted) the mailbox, its hot and cold rows stay. Otherwise a [hold](super::held) may keep its messages.
//!
//! | from level 4 on, a DELETE that | is |
//! |---|---|
//! | leaves no row | done |
//! | leaves rows, while the unswept mailboxes of the account are within its allowance | done, and charged until the last row is removed |
//! | leaves rows, beyond the allowance | refused; the node that serves the client sweeps and retries |
//!
//! Invariant: the unswept mailboxes of an account exceed its retention allowance by at most one mailbox.

use mail_model::{AccountId, Level, MailboxId, ModSeq};

use crate::codec;
use crate::key;
use crate::limits::{CHARGED_BYTES_MIN, SWEEP_ROWS};
use crate::record::{Amount, DeletionCountersRow, DeletionRow, Due, HotRow, TombstoneRow, UnsweptRow};
use crate::rejection::{LimitKind, Rejection};
use crate::rows::{Failure, Rows, WriteBuffer, missing};
use crate::state::mutes::remove_mute;
use crate::state::retention::remove_retained_row;
use crate::state::tombstones::remove_index_rows;
use crate::state::{
    DeletedMailFate, Keeper, account_row, cold_row, credit_retention, deletion_counters_row, due_row, release,
};
use crate::tables::AccountTable;

/// Removes the first batch of rows of a mailbox that this command has deleted, and leaves the remaining rows to sweeps.
pub(crate) fn begin_mailbox_cleanup(
    buffer: &mut WriteBuffer<'_, '_>,
    account: AccountId,
    mailbox: MailboxId,
    contents: Amount,
    fate: DeletedMailFate,
) -> Result<(), Failure> {
    let is_retained = fate == DeletedMailFate::Retained;
    let Some(cursor) = delete_batch(buffer, account, mailbox, &[], is_retained)? else {
        return Ok(());
    };
    let due = due_row(buffer.now_ms(), &Due::DeletedMailbox(account, mailbox));
    if buffer.level() < Level::BOUNDED_DELETION_RECORDS {
        buffer.put_bytes(due, Vec::new());
        return Ok(());
    }
    if !is_within_unswept_limit(buffer, account)? {
        return Err(Rejection::Limit(LimitKind::Unswept).into());
    }
    let mut counters = deletion_counters_row(buffer, account)?;
    // Even a mailbox without messages leaves the change rows of its tombstones, so there is a minimum charge.
    let bytes = contents
        .charged_bytes(buffer.level())
        .max(SWEEP_ROWS as u64 * CHARGED_BYTES_MIN);
    counters.unswept_bytes = counters.unswept_bytes.saturating_add(bytes);
    buffer.put(key::deletion_counters(account), &counters);
    buffer.put(
        due,
        &UnsweptRow {
            bytes,
            last_removed_key: cursor,
            is_retained,
        },
    );
    Ok(())
}

/// Whether the unswept mailboxes of an account are within its allowance.
pub(crate) fn is_within_unswept_limit(rows: &impl Rows, account: AccountId) -> Result<bool, Failure> {
    Ok(deletion_counters_row(rows, account)?.unswept_bytes <= account_row(rows, account)?.retention_allowance())
}

/// Removes the next batch of rows of a deleted mailbox. `due` and `value` are the key and value of its due row. Returns whether
/// all rows are now removed.
pub(crate) fn sweep_mailbox(
    buffer: &mut WriteBuffer<'_, '_>,
    account: AccountId,
    mailbox: MailboxId,
    due: Vec<u8>,
    value: &[u8],
) -> Result<bool, Failure> {
    let UnsweptRow {
        bytes,
        last_removed_key: cursor,
        is_retained,
    } = match value {
        [] => UnsweptRow::default(),
        _ => codec::decode("unswept row", value)?,
    };
    if let Some(cursor) = delete_batch(buffer, account, mailbox, &cursor, is_retained)? {
        if buffer.level() >= Level::BOUNDED_DELETION_RECORDS {
            buffer.put(
                due,
                &UnsweptRow {
                    bytes,
                    last_removed_key: cursor,
                    is_retained,
                },
            );
        }
        return Ok(false);
    }
    buffer.delete(due);
    // Do not recreate the counters row for an erased account.
    if let Some(mut counters) =
        buffer.row::<DeletionCountersRow>("deletion counters row", &key::deletion_counters(account))?
    {
        counters.unswept_bytes = counters.unswept_bytes.saturating_sub(bytes);
        buffer.put(key::deletion_counters(account), &counters);
    }
    Ok(true)
}

/// Removes rows after the key `cursor`. Returns the last key removed, or `None` when no rows are left.
fn delete_batch(
    buffer: &mut WriteBuffer<'_, '_>,
    account: AccountId,
    mailbox: MailboxId,
    cursor: &[u8],
    is_retained: bool,
) -> Result<Option<Vec<u8>>, Failure> {
    buffer.delete(key::keywords(account, mailbox));
    // The rows that refer to bodies are removed first.
    let (hot_range, cold_range) = (
        key::hot_rows_from(account, mailbox, 0),
        key::cold_rows(account, mailbox),
    );
    let mut tables = vec![
        hot_range.clone(),
        key::tombstones(account, mailbox),
        cold_range.clone(),
        key::changes(account, mailbox, ModSeq(0), 0),
        key::uidls(account, mailbox),
        key::threads::muted_messages(account, mailbox),
    ];
    tables.retain(|range| !is_retained || range.from != hot_range.from && range.from != cold_range.from);
    let current_table = tables.iter().position(|range| range.from.first() == cursor.first());
    if let Some(current_table) = current_table {
        tables[current_table].from = cursor.to_vec();
    }
    let held_key = key::held::mailbox(account, mailbox);
    let held: Option<DeletionRow> = if is_retained || buffer.level() < Level::HOLDS {
        None
    } else {
        buffer.row("held mailbox", &held_key)?
    };
    let keeper = held.as_ref().map(|_| Keeper::read(buffer, account)).transpose()?;
    let mut row_budget = SWEEP_ROWS;
    for range in &tables[current_table.unwrap_or(0)..] {
        for (key, bytes) in buffer.rows(range, row_budget)? {
            if key::is_hot(&key) {
                let hot = HotRow::from_bytes(&bytes)?;
                if let Some((deletion, keeper)) = held.as_ref().zip(keeper.filter(|keeper| keeper.is_active())) {
                    let uid = key::uid_of(&key).ok_or_else(|| missing("uid of a hot row"))?;
                    let cold = cold_row(buffer, account, mailbox, uid)?;
                    keeper.hold_deleted(buffer, deletion, (&hot, cold))?;
                }
                release(buffer, hot.body)?;
            } else if key::is_tombstone(&key) {
                let row: TombstoneRow = codec::decode("tombstone", &bytes)?;
                let uid = key::uid_of(&key).ok_or_else(|| missing("uid of a tombstone"))?;
                remove_index_rows(buffer, account, mailbox, uid, &row);
                if row.retained.is_some() {
                    release(buffer, row.body)?;
                    let bytes = remove_retained_row(buffer, key::retained(account, row.modseq, mailbox, uid))?;
                    credit_retention(buffer, account, bytes)?;
                }
            } else if key::is_in(AccountTable::MutedMessage, &key) {
                let uid = key::uid_of(&key).ok_or_else(|| missing("uid of a muted message"))?;
                remove_mute(buffer, account, (mailbox, uid))?;
            }
            buffer.delete(key.clone());
            row_budget -= 1;
            if row_budget == 0 {
                return Ok(Some(key));
            }
        }
    }
    if held.is_some() {
        buffer.delete(held_key);
    }
    Ok(None)
}
