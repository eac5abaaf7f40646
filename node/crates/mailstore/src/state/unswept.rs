//! Removes the rows of a deleted mailbox. DELETE and each sweep remove [`SWEEP_ROWS`] of them. If [undelete
//! retains](super::deleted) the mailbox, its hot and cold rows stay.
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
use crate::record::{Amount, DeletionCountersRow, Due, HotRow, TombstoneRow, UnsweptRow};
use crate::rejection::{LimitKind, Rejection};
use crate::rows::{Failure, Rows, WriteBuffer, missing};
use crate::state::retention::remove_retained_row;
use crate::state::tombstones::remove_index_rows;
use crate::state::{DeletedMailFate, account_row, credit_retention, deletion_counters_row, due_row, release};

/// Removes the first batch of rows of a mailbox that this command has deleted, and leaves the remaining rows to sweeps.
pub(crate) fn begin_mailbox_cleanup(
    work: &mut WriteBuffer<'_, '_>,
    account: AccountId,
    mailbox: MailboxId,
    held: Amount,
    fate: DeletedMailFate,
) -> Result<(), Failure> {
    let is_retained = fate == DeletedMailFate::Retained;
    let Some(reached) = delete_batch(work, account, mailbox, &[], is_retained)? else {
        return Ok(());
    };
    let due = due_row(work.now_ms(), &Due::DeletedMailbox(account, mailbox));
    if work.level() < Level::BOUNDED_DELETION_RECORDS {
        work.put_bytes(due, Vec::new());
        return Ok(());
    }
    if !is_within_unswept_limit(work, account)? {
        return Err(Rejection::Limit(LimitKind::Unswept).into());
    }
    let mut remains = deletion_counters_row(work, account)?;
    // Even a mailbox without messages leaves the change rows of its tombstones, so there is a minimum charge.
    let bytes = held
        .charged_bytes(work.level())
        .max(SWEEP_ROWS as u64 * CHARGED_BYTES_MIN);
    remains.unswept_bytes = remains.unswept_bytes.saturating_add(bytes);
    work.put(key::deletion_counters(account), &remains);
    work.put(
        due,
        &UnsweptRow {
            bytes,
            last_removed_key: reached,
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
    work: &mut WriteBuffer<'_, '_>,
    account: AccountId,
    mailbox: MailboxId,
    due: Vec<u8>,
    value: &[u8],
) -> Result<bool, Failure> {
    let UnsweptRow {
        bytes,
        last_removed_key: reached,
        is_retained,
    } = match value {
        [] => UnsweptRow::default(),
        _ => codec::decode("unswept row", value)?,
    };
    if let Some(reached) = delete_batch(work, account, mailbox, &reached, is_retained)? {
        if work.level() >= Level::BOUNDED_DELETION_RECORDS {
            work.put(
                due,
                &UnsweptRow {
                    bytes,
                    last_removed_key: reached,
                    is_retained,
                },
            );
        }
        return Ok(false);
    }
    work.delete(due);
    // Do not recreate the counters row for an erased account.
    if let Some(mut remains) = work.row::<DeletionCountersRow>("deletion counters row", &key::deletion_counters(account))? {
        remains.unswept_bytes = remains.unswept_bytes.saturating_sub(bytes);
        work.put(key::deletion_counters(account), &remains);
    }
    Ok(true)
}

/// Removes rows after the key `cursor`. Returns the last key removed, or `None` when no rows are left.
fn delete_batch(
    work: &mut WriteBuffer<'_, '_>,
    account: AccountId,
    mailbox: MailboxId,
    reached: &[u8],
    is_retained: bool,
) -> Result<Option<Vec<u8>>, Failure> {
    work.delete(key::keywords(account, mailbox));
    // The rows that refer to bodies are removed first.
    let (hots, colds) = (key::hots(account, mailbox, 0), key::colds(account, mailbox));
    let mut tables = vec![
        hots.clone(),
        key::tombstones(account, mailbox),
        colds.clone(),
        key::changes(account, mailbox, ModSeq(0), 0),
        key::uidls(account, mailbox),
    ];
    tables.retain(|range| !is_retained || range.from != hots.from && range.from != colds.from);
    let begun = tables.iter().position(|range| range.from.first() == reached.first());
    if let Some(begun) = begun {
        tables[begun].from = reached.to_vec();
    }
    let mut left = SWEEP_ROWS;
    for range in &tables[begun.unwrap_or(0)..] {
        for (key, bytes) in work.rows(range, left)? {
            if key::is_hot(&key) {
                release(work, HotRow::from_bytes(&bytes)?.body)?;
            } else if key::is_tombstone(&key) {
                let row: TombstoneRow = codec::decode("tombstone", &bytes)?;
                let uid = key::uid_of(&key).ok_or_else(|| missing("uid of a tombstone"))?;
                remove_index_rows(work, account, mailbox, uid, &row);
                if row.retained.is_some() {
                    release(work, row.body)?;
                    let bytes = remove_retained_row(work, key::retained(account, row.modseq, mailbox, uid))?;
                    credit_retention(work, account, bytes)?;
                }
            }
            work.delete(key.clone());
            left -= 1;
            if left == 0 {
                return Ok(Some(key));
            }
        }
    }
    Ok(None)
}
