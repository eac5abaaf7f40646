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
        expunged: &[(Uid, HotRow)],
        expunge_reason: ExpungeReason,
    ) -> Result<(), Failure> {
        let (level, modseq) = (self.buffer.level(), self.modseq);
        if level < Level::ACCOUNT_RULES || expunged.is_empty() {
            return Ok(());
        }
        let mut total = self.row.retained.unwrap_or(RetainedTotal {
            bytes: 0,
            since: modseq,
        });
        for (uid, hot) in expunged {
            let bytes = Amount::of(hot).charged_bytes(level);
            self.buffer.put(
                key::retained(self.account, modseq, mailbox, *uid),
                &RetainedRow {
                    bytes,
                    reason: expunge_reason,
                },
            );
            total.bytes += bytes;
        }
        let bytes_before_trim = total.bytes;
        total.since = self.release_over_allowance(&mut total.bytes, total.since, expunged.len() + SWEEP_ROWS)?;
        // One large message can exceed the size of all the small bodies that one log entry may release. In that case the large
        // message's body is released.
        self.release_over_allowance(&mut total.bytes, modseq, expunged.len())?;
        self.row.retained = (total.bytes > 0).then_some(total);
        if total.bytes < bytes_before_trim {
            self.trim_tombstones(2 * expunged.len() + SWEEP_ROWS)?;
        }
        Ok(())
    }

    /// Releases at most `limit` bodies from the modseq `since` on, until `bytes` is within the allowance. Returns the last modseq
    /// reached.
    fn release_over_allowance(&mut self, bytes: &mut u64, mut since: ModSeq, limit: usize) -> Result<ModSeq, Failure> {
        let allowance = self.row.retention_allowance();
        let releases_needed = bytes.saturating_sub(allowance).div_ceil(CHARGED_BYTES_MIN);
        let limit = usize::try_from(releases_needed).map_or(limit, |releases_needed| releases_needed.min(limit));
        for (key, _) in self.buffer.rows(&key::retained_since(self.account, since), limit)? {
            if *bytes <= allowance {
                break;
            }
            let (modseq, mailbox, uid) = key::retained_of(&key).ok_or_else(|| missing("id of a retained message"))?;
            *bytes = bytes.saturating_sub(release_retained_body(self.buffer, self.account, mailbox, uid)?);
            since = modseq;
        }
        Ok(since)
    }
}

/// Removes the row of a retained message, if there is one. Returns its charge against the allowance.
pub(super) fn remove_retained_row(buffer: &mut WriteBuffer<'_, '_>, key: Vec<u8>) -> Result<u64, Failure> {
    let Some(row) = buffer.row::<RetainedRow>("retained row", &key)? else {
        return Ok(0);
    };
    buffer.delete(key);
    Ok(row.bytes)
}

/// Credits bytes to an account's allowance, unless the account is being erased.
pub(crate) fn credit_retention(
    buffer: &mut WriteBuffer<'_, '_>,
    account: AccountId,
    bytes: u64,
) -> Result<(), Failure> {
    let key = key::account(account);
    if bytes > 0
        && let Some(mut row) = buffer.row::<AccountRow>("account row", &key)?
    {
        let remaining_total = row.retained.filter(|total| total.bytes > bytes);
        row.retained = remaining_total.map(|total| RetainedTotal {
            bytes: total.bytes - bytes,
            ..total
        });
        buffer.put(key, &row);
    }
    Ok(())
}
