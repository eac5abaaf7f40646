//! The ids that an account's filters remember, each until a log time. From level 14 on.
//!
//! Invariants: each id has exactly one due row, at its time. The account row counts the ids.

use mail_model::AccountId;

use super::{AccountTxn, due_row};
use crate::id::RememberedId;
use crate::key;
use crate::limits::REMEMBERED_PER_ACCOUNT;
use crate::record::{AccountRow, Due};
use crate::rows::{Failure, Rows, WriteBuffer};

/// Until when an id is remembered. That time may have passed, if no sweep has run since.
pub(crate) fn remembered_until(rows: &impl Rows, account: AccountId, id: RememberedId) -> Result<Option<u64>, Failure> {
    rows.row("remembered id", &key::remembered(account, id))
}

/// Removes an id whose due row is gone.
pub(crate) fn forget(buffer: &mut WriteBuffer<'_, '_>, account: AccountId, id: RememberedId) -> Result<(), Failure> {
    buffer.delete(key::remembered(account, id));
    // An account that is being erased has no row.
    if let Some(mut row) = buffer.row::<AccountRow>("account row", &key::account(account))? {
        row.remembered = row.remembered.and_then(|count| count.checked_sub(1));
        buffer.put(key::account(account), &row);
    }
    Ok(())
}

impl AccountTxn<'_, '_, '_> {
    /// Remembers an id from now on. Returns false if the account remembers too much already.
    pub(crate) fn remember(&mut self, id: RememberedId, duration_ms: u64) -> Result<bool, Failure> {
        let (due, count) = (Due::Remembered(self.account, id), self.row.remembered.unwrap_or(0));
        match remembered_until(self.buffer, self.account, id)? {
            Some(until_ms) => self.buffer.delete(due_row(until_ms, &due)),
            None if count >= REMEMBERED_PER_ACCOUNT => return Ok(false),
            None => self.row.remembered = Some(count + 1),
        }
        let until_ms = self.buffer.now_ms().saturating_add(duration_ms);
        self.buffer.put(key::remembered(self.account, id), &until_ms);
        self.buffer.put_bytes(due_row(until_ms, &due), Vec::new());
        Ok(true)
    }

    /// Remembers an id unless it is still remembered. Returns whether it did.
    pub(crate) fn remember_once(&mut self, id: RememberedId, duration_ms: u64) -> Result<bool, Failure> {
        match remembered_until(self.buffer, self.account, id)? {
            Some(until_ms) if until_ms > self.buffer.now_ms() => Ok(false),
            _ => self.remember(id, duration_ms),
        }
    }
}
