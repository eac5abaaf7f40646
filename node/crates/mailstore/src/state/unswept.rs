//! Removes the rows of a deleted mailbox. DELETE and each sweep remove [`SWEEP_ROWS`] of them. If [undelete
//! retains](super::deleted) the mailbox, its hot and cold rows stay.
//!
//! | from level 4 on, a DELETE that | is |
//! |---|---|
//! | leaves no row | done |
//! | leaves rows, while the unswept mailboxes of the account are within its allowance | done, and charged until the last row is gone |
//! | leaves rows, beyond the allowance | refused; the front node sweeps and tries again |
//!
//! Invariant: the unswept mailboxes of an account exceed its retention allowance by at most one mailbox.

use mail_model::{AccountId, Level, MailboxId, ModSeq};

use crate::codec;
use crate::key;
use crate::limits::{CHARGED_BYTES_MIN, SWEEP_ROWS};
use crate::record::{Amount, Due, HotRow, RemainsRow, TombstoneRow, UnsweptRow};
use crate::rejection::{LimitKind, Rejection};
use crate::rows::{Failure, Rows, Work, missing};
use crate::state::kept::forget_kept;
use crate::state::tombstones::unlist;
use crate::state::{DeletedMailFate, account_row, credit_kept, due_row, release, remains_row};

/// Removes the first rows of a mailbox that this command has deleted, and leaves the others to sweeps.
pub(crate) fn leave_to_sweeps(
    work: &mut Work<'_, '_>,
    account: AccountId,
    mailbox: MailboxId,
    held: Amount,
    fate: DeletedMailFate,
) -> Result<(), Failure> {
    let is_kept = fate == DeletedMailFate::Kept;
    let Some(reached) = delete_some(work, account, mailbox, &[], is_kept)? else {
        return Ok(());
    };
    let due = due_row(work.now_ms(), &Due::DeletedMailbox(account, mailbox));
    if work.level() < Level::BOUNDED_REMAINS {
        work.put_bytes(due, Vec::new());
        return Ok(());
    }
    if !may_leave_rows(work, account)? {
        return Err(Rejection::Limit(LimitKind::Unswept).into());
    }
    let mut remains = remains_row(work, account)?;
    // A mailbox without messages leaves the change rows of its tombstones.
    let bytes = held
        .charged_bytes(work.level())
        .max(SWEEP_ROWS as u64 * CHARGED_BYTES_MIN);
    remains.unswept_bytes = remains.unswept_bytes.saturating_add(bytes);
    work.put(key::remains(account), &remains);
    work.put(
        due,
        &UnsweptRow {
            bytes,
            reached,
            is_kept,
        },
    );
    Ok(())
}

/// Whether the unswept mailboxes of an account are within its allowance.
pub(crate) fn may_leave_rows(rows: &impl Rows, account: AccountId) -> Result<bool, Failure> {
    Ok(remains_row(rows, account)?.unswept_bytes <= account_row(rows, account)?.remains_allowance())
}

/// Removes more rows of the mailbox that the due row `due` with its `value` names. Returns whether none is left.
pub(crate) fn sweep_mailbox(
    work: &mut Work<'_, '_>,
    account: AccountId,
    mailbox: MailboxId,
    due: Vec<u8>,
    value: &[u8],
) -> Result<bool, Failure> {
    let UnsweptRow {
        bytes,
        reached,
        is_kept,
    } = match value {
        [] => UnsweptRow::default(),
        _ => codec::open("unswept row", value)?,
    };
    if let Some(reached) = delete_some(work, account, mailbox, &reached, is_kept)? {
        if work.level() >= Level::BOUNDED_REMAINS {
            work.put(
                due,
                &UnsweptRow {
                    bytes,
                    reached,
                    is_kept,
                },
            );
        }
        return Ok(false);
    }
    work.delete(due);
    // An erased account must not get the row again.
    if let Some(mut remains) = work.row::<RemainsRow>("remains row", &key::remains(account))? {
        remains.unswept_bytes = remains.unswept_bytes.saturating_sub(bytes);
        work.put(key::remains(account), &remains);
    }
    Ok(true)
}

/// Removes rows after the key `reached`. Returns the last key removed, or `None` when no more are left.
fn delete_some(
    work: &mut Work<'_, '_>,
    account: AccountId,
    mailbox: MailboxId,
    reached: &[u8],
    is_kept: bool,
) -> Result<Option<Vec<u8>>, Failure> {
    work.delete(key::keywords(account, mailbox));
    // The rows that hold bodies go first.
    let (hots, colds) = (key::hots(account, mailbox, 0), key::colds(account, mailbox));
    let mut tables = vec![
        hots.clone(),
        key::tombstones(account, mailbox),
        colds.clone(),
        key::changes(account, mailbox, ModSeq(0), 0),
        key::uidls(account, mailbox),
    ];
    tables.retain(|range| !is_kept || range.from != hots.from && range.from != colds.from);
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
                let row: TombstoneRow = codec::open("tombstone", &bytes)?;
                let uid = key::uid_of(&key).ok_or_else(|| missing("uid of a tombstone"))?;
                unlist(work, account, mailbox, uid, &row);
                if row.kept.is_some() {
                    release(work, row.body)?;
                    let bytes = forget_kept(work, key::kept(account, row.modseq, mailbox, uid))?;
                    credit_kept(work, account, bytes)?;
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
