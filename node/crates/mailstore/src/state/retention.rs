//! The retention allowance for the bodies of expunged messages (DESIGN M11). These bodies count against no quota, so they need a
//! separate limit.
//!
//! Invariants
//! - No command takes an account above its allowance, or further above it. The allowance never causes an expunge to be refused.
//! - A moved message counts too: its tombstone holds the body after the message itself is deleted.

use mail_model::{AccountId, Level, MailboxId, ModSeq, Uid};

use crate::key;
use crate::limits::{CHARGED_BYTES_MIN, SWEEP_ROWS};
use crate::record::{AccountRow, Amount, ExpungeReason, HotRow, RetainedRow, RetainedTotal};
use crate::rows::{Failure, Rows, WriteBuffer, missing};
use crate::state::{AccountTxn, release_retained_body};

impl AccountTxn<'_, '_, '_> {
    /// Charges the messages that this command has expunged, and releases the oldest bodies that exceed the allowance.
    pub(super) fn retain_bodies(
        &mut self,
        mailbox: MailboxId,
        gone: &[(Uid, HotRow)],
        leaving: ExpungeReason,
    ) -> Result<(), Failure> {
        let (level, now) = (self.work.level(), self.modseq);
        if level < Level::ACCOUNT_RULES || gone.is_empty() {
            return Ok(());
        }
        let mut total = self.row.retained.unwrap_or(RetainedTotal { bytes: 0, since: now });
        for (uid, hot) in gone {
            let bytes = Amount::of(hot).charged_bytes(level);
            self.work.put(
                key::retained(self.account, now, mailbox, *uid),
                &RetainedRow { bytes, reason: leaving },
            );
            total.bytes += bytes;
        }
        let untrimmed = total.bytes;
        total.since = self.trim(&mut total.bytes, total.since, gone.len() + SWEEP_ROWS)?;
        // One large message can exceed the size of all the small bodies that one log entry may release. In that case the large
        // message's body is released.
        self.trim(&mut total.bytes, now, gone.len())?;
        self.row.retained = (total.bytes > 0).then_some(total);
        if total.bytes < untrimmed {
            self.trim_tombstones(2 * gone.len() + SWEEP_ROWS)?;
        }
        Ok(())
    }

    /// Releases at most `limit` bodies from the modseq `since` on, until `bytes` is within the allowance. Returns the last modseq
    /// reached.
    fn trim(&mut self, bytes: &mut u64, mut since: ModSeq, limit: usize) -> Result<ModSeq, Failure> {
        let allowance = self.row.retention_allowance();
        let enough = bytes.saturating_sub(allowance).div_ceil(CHARGED_BYTES_MIN);
        let limit = usize::try_from(enough).map_or(limit, |enough| enough.min(limit));
        for (key, _) in self.work.rows(&key::retained_since(self.account, since), limit)? {
            if *bytes <= allowance {
                break;
            }
            let (modseq, mailbox, uid) = key::retained_of(&key).ok_or_else(|| missing("id of a retained message"))?;
            *bytes = bytes.saturating_sub(release_retained_body(self.work, self.account, mailbox, uid)?);
            since = modseq;
        }
        Ok(since)
    }
}

/// Removes the row of a retained message, if there is one. Returns its charge against the allowance.
pub(super) fn remove_retained_row(work: &mut WriteBuffer<'_, '_>, key: Vec<u8>) -> Result<u64, Failure> {
    let Some(row) = work.row::<RetainedRow>("retained row", &key)? else {
        return Ok(0);
    };
    work.delete(key);
    Ok(row.bytes)
}

/// Credits bytes to an account's allowance, unless the account is being erased.
pub(crate) fn credit_retention(work: &mut WriteBuffer<'_, '_>, account: AccountId, bytes: u64) -> Result<(), Failure> {
    let key = key::account(account);
    if bytes > 0
        && let Some(mut row) = work.row::<AccountRow>("account row", &key)?
    {
        let left = row.retained.filter(|total| total.bytes > bytes);
        row.retained = left.map(|total| RetainedTotal {
            bytes: total.bytes - bytes,
            ..total
        });
        work.put(key, &row);
    }
    Ok(())
}
