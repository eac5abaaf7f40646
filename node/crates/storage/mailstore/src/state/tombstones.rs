//! The lifecycle of a tombstone (DESIGN M3, M11), and the limit on their number.
//!
//! | state | other rows | ends |
//! |---|---|---|
//! | retained: it holds the body | change, due, retained | after [`EXPUNGED_BODY_RETENTION_MS`], or beyond the [allowance](super::retention) |
//! | bare | change, due; from level 4 on a numbered bare row | after [`TOMBSTONE_TTL_MS`], or when there are too many newer tombstones |
//! | gone | none; `tombstone_floor` of the mailbox is at least its modseq | |
//!
//! A bare tombstone holds no body. The tombstone of a message that [undelete retains](super::deleted) is bare from the start.
//!
//! Invariants from level 4 on
//! - An account may have one bare tombstone for each [`ALLOWANCE_PER_TOMBSTONE_BYTES`] of its allowance. No command takes the
//!   account above that number, or further above it. Tombstones that became bare below level 4 do not count.
//! - When a state ends early, its due row is removed too.

use mail_model::{AccountId, Level, MailboxId, ModSeq, Uid};

use crate::codec;
use crate::key;
use crate::limits::{ALLOWANCE_PER_TOMBSTONE_BYTES, EXPUNGED_BODY_RETENTION_MS, TOMBSTONE_TTL_MS};
use crate::record::{BareTombstoneRow, DeletionCountersRow, Due, MailboxRow, TombstoneRow};
use crate::rejection::Rejection;
use crate::rows::{Failure, Rows, WriteBuffer, missing};
use crate::state::retention::remove_retained_row;
use crate::state::{AccountTxn, due_row, release};

/// Reads an account's counters for tombstones and deleted mailboxes.
pub fn deletion_counters_row(rows: &impl Rows, account: AccountId) -> Result<DeletionCountersRow, Failure> {
    Ok(rows
        .row("deletion counters row", &key::deletion_counters(account))?
        .unwrap_or_default())
}

/// The key of the due row that ends the present state of a tombstone.
pub(super) fn tombstone_due_key(account: AccountId, mailbox: MailboxId, uid: Uid, row: &TombstoneRow) -> Vec<u8> {
    let (lifetime_ms, due) = match row.retained {
        Some(_) => (EXPUNGED_BODY_RETENTION_MS, Due::RetainedBody(account, mailbox, uid)),
        None => (TOMBSTONE_TTL_MS, Due::Tombstone(account, mailbox, uid)),
    };
    due_row(row.expunged_ms.saturating_add(lifetime_ms), &due)
}

/// Removes the due row and the bare row of a tombstone whose state ends.
pub(super) fn remove_index_rows(
    buffer: &mut WriteBuffer<'_, '_>,
    account: AccountId,
    mailbox: MailboxId,
    uid: Uid,
    row: &TombstoneRow,
) {
    if buffer.level() >= Level::BOUNDED_DELETION_RECORDS {
        buffer.delete(tombstone_due_key(account, mailbox, uid, row));
    }
    if let Some(number) = row.bare_tombstone_number {
        buffer.delete(key::bare_tombstone(account, number));
    }
}

/// Releases a tombstone's body, which makes the tombstone bare. Returns the bytes that the caller has to credit to the account's
/// allowance. The caller also has to call [`AccountTxn::trim_tombstones`].
pub(crate) fn release_retained_body(
    buffer: &mut WriteBuffer<'_, '_>,
    account: AccountId,
    mailbox: MailboxId,
    uid: Uid,
) -> Result<u64, Failure> {
    let key = key::tombstone(account, mailbox, uid);
    let Some(mut row) = buffer.row::<TombstoneRow>("tombstone", &key)? else {
        return Ok(0);
    };
    let retained_key = key::retained(account, row.modseq, mailbox, uid);
    if row.retained.is_some() {
        remove_index_rows(buffer, account, mailbox, uid, &row);
        row.retained = None;
        release(buffer, row.body)?;
        put_bare_tombstone(buffer, account, mailbox, uid, row)?;
    }
    remove_retained_row(buffer, retained_key)
}

/// Writes a tombstone that holds no body, with its other rows. The caller has to call [`AccountTxn::trim_tombstones`].
pub(super) fn put_bare_tombstone(
    buffer: &mut WriteBuffer<'_, '_>,
    account: AccountId,
    mailbox: MailboxId,
    uid: Uid,
    mut row: TombstoneRow,
) -> Result<(), Failure> {
    if buffer.level() >= Level::BOUNDED_DELETION_RECORDS {
        let mut counters = deletion_counters_row(buffer, account)?;
        row.bare_tombstone_number = Some(counters.bare_next);
        buffer.put(
            key::bare_tombstone(account, counters.bare_next),
            &BareTombstoneRow { mailbox, uid },
        );
        counters.bare_next += 1;
        buffer.put(key::deletion_counters(account), &counters);
    }
    buffer.put_bytes(tombstone_due_key(account, mailbox, uid, &row), Vec::new());
    buffer.put(key::tombstone(account, mailbox, uid), &row);
    Ok(())
}

/// Removes an expired bare tombstone.
pub(crate) fn drop_tombstone(
    buffer: &mut WriteBuffer<'_, '_>,
    account: AccountId,
    mailbox: MailboxId,
    uid: Uid,
) -> Result<(), Failure> {
    let key = key::mailbox(account, mailbox);
    if let Some(modseq) = remove_tombstone_rows(buffer, account, mailbox, uid)?
        && let Some(mut row) = buffer.row::<MailboxRow>("mailbox row", &key)?
    {
        row.tombstone_floor = row.tombstone_floor.max(modseq);
        buffer.put(key, &row);
    }
    Ok(())
}

/// Removes a tombstone. Returns the modseq to which the caller has to raise the mailbox's `tombstone_floor`.
fn remove_tombstone_rows(
    buffer: &mut WriteBuffer<'_, '_>,
    account: AccountId,
    mailbox: MailboxId,
    uid: Uid,
) -> Result<Option<ModSeq>, Failure> {
    let key = key::tombstone(account, mailbox, uid);
    let Some(row) = buffer.row::<TombstoneRow>("tombstone", &key)? else {
        return Ok(None);
    };
    remove_index_rows(buffer, account, mailbox, uid, &row);
    buffer.delete(key::change(account, mailbox, row.modseq, uid));
    buffer.delete(key);
    Ok(Some(row.modseq))
}

impl AccountTxn<'_, '_, '_> {
    /// Removes the oldest bare tombstones beyond the limit, at most `batch_max` of them.
    pub(crate) fn trim_tombstones(&mut self, batch_max: usize) -> Result<(), Failure> {
        let mut counters = deletion_counters_row(self.buffer, self.account)?;
        let bound = self.row.retention_allowance() / ALLOWANCE_PER_TOMBSTONE_BYTES;
        let surplus = counters.bare_from..counters.bare_next.saturating_sub(bound);
        if surplus.is_empty() {
            return Ok(());
        }
        let rows = self
            .buffer
            .rows(&key::bare_tombstones(self.account, surplus.clone()), batch_max + 1)?;
        counters.bare_from = match rows.get(batch_max) {
            Some((key, _)) => key::bare_tombstone_of(key).ok_or_else(|| missing("number of a bare row"))?,
            None => surplus.end,
        };
        self.buffer.put(key::deletion_counters(self.account), &counters);
        for (_, bytes) in rows.iter().take(batch_max) {
            let BareTombstoneRow { mailbox, uid } = codec::decode("bare row", bytes)?;
            let modseq =
                remove_tombstone_rows(self.buffer, self.account, mailbox, uid)?.ok_or_else(|| missing("tombstone"))?;
            // This command may hold a working copy of the mailbox row, which would overwrite a floor that was stored directly.
            match self.mailbox(mailbox) {
                Ok(row) => row.tombstone_floor = row.tombstone_floor.max(modseq),
                Err(Failure::Rejected(Rejection::NoSuchMailbox)) => {}
                Err(failure) => return Err(failure),
            }
        }
        Ok(())
    }
}
