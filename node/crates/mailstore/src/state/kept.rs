//! The retention allowance for the bodies of expunged messages (DESIGN M11). No quota counts them, so they need their own limit.
//!
//! Invariants
//! - No command takes an account above its allowance, or further above it. No expunge is refused for that.
//! - A moved message counts too: its tombstone holds the body after the message itself is deleted.

use mail_model::{AccountId, Level, MailboxId, ModSeq, Uid};

use crate::key;
use crate::limits::{CHARGED_BYTES_MIN, SWEEP_ROWS};
use crate::record::{AccountRow, Amount, HotRow, KeptRow, KeptTotal, Leaving};
use crate::rows::{Failure, Rows, Work, missing};
use crate::state::{AccountWork, drop_kept_body};

impl AccountWork<'_, '_, '_> {
    /// Counts the messages that this command has expunged, and releases the oldest bodies beyond the allowance.
    pub(super) fn keep(&mut self, mailbox: MailboxId, gone: &[(Uid, HotRow)], leaving: Leaving) -> Result<(), Failure> {
        let (level, now) = (self.work.level(), self.modseq);
        if level < Level::ACCOUNT_RULES || gone.is_empty() {
            return Ok(());
        }
        let mut total = self.row.kept.unwrap_or(KeptTotal { bytes: 0, since: now });
        for (uid, hot) in gone {
            let bytes = Amount::of(hot).charged_bytes(level);
            self.work
                .put(key::kept(self.account, now, mailbox, *uid), &KeptRow { bytes, leaving });
            total.bytes += bytes;
        }
        let untrimmed = total.bytes;
        total.since = self.trim(&mut total.bytes, total.since, gone.len() + SWEEP_ROWS)?;
        // One large message can outweigh more small ones than an entry may release. Then its own body is released.
        self.trim(&mut total.bytes, now, gone.len())?;
        self.row.kept = (total.bytes > 0).then_some(total);
        if total.bytes < untrimmed {
            self.trim_tombstones(2 * gone.len() + SWEEP_ROWS)?;
        }
        Ok(())
    }

    /// Releases at most `limit` bodies from the change `since` on, until `bytes` fit. Returns the modseq reached.
    fn trim(&mut self, bytes: &mut u64, mut since: ModSeq, most: usize) -> Result<ModSeq, Failure> {
        let allowance = self.row.remains_allowance();
        let enough = bytes.saturating_sub(allowance).div_ceil(CHARGED_BYTES_MIN);
        let most = usize::try_from(enough).map_or(most, |enough| enough.min(most));
        for (key, _) in self.work.rows(&key::kept_since(self.account, since), most)? {
            if *bytes <= allowance {
                break;
            }
            let (modseq, mailbox, uid) = key::kept_of(&key).ok_or_else(|| missing("name of a kept message"))?;
            *bytes = bytes.saturating_sub(drop_kept_body(self.work, self.account, mailbox, uid)?);
            since = modseq;
        }
        Ok(since)
    }
}

/// Removes the row of a retained message, if there is one. Returns its charge against the allowance.
pub(super) fn forget_kept(work: &mut Work<'_, '_>, key: Vec<u8>) -> Result<u64, Failure> {
    let Some(row) = work.row::<KeptRow>("kept row", &key)? else {
        return Ok(0);
    };
    work.delete(key);
    Ok(row.bytes)
}

/// Credits bytes to an account's allowance, unless the account is being erased.
pub(crate) fn credit_kept(work: &mut Work<'_, '_>, account: AccountId, bytes: u64) -> Result<(), Failure> {
    let key = key::account(account);
    if bytes > 0
        && let Some(mut row) = work.row::<AccountRow>("account row", &key)?
    {
        let left = row.kept.filter(|total| total.bytes > bytes);
        row.kept = left.map(|total| KeptTotal {
            bytes: total.bytes - bytes,
            ..total
        });
        work.put(key, &row);
    }
    Ok(())
}
