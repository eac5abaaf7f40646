//! The over-quota allowance for mail that the owner of a full account writes, from level 4 on. A mail client sends a message
//! first and saves it afterwards.
//!
//! | event | the account's over-quota amount |
//! |---|---|
//! | APPEND to Sent over quota | grows, up to the allowance |
//! | APPEND to Drafts over quota | grows, up to half the allowance, to leave space for sent mail |
//! | a message is deleted | shrinks by the part that does not repay the [overdraft](super::admission) |
//! | APPEND within the quota | is reset |
//!
//! Invariant: these commands never increase a full account's usage minus its over-quota amount and its overdraft.

use mail_model::{AccountId, Level, MailboxId, SpecialUse};

use crate::limits::{SENT_ALLOWANCE_BYTES_MIN, SENT_ALLOWANCE_QUOTA_DIVISOR};
use crate::record::{AccountRow, Amount};
use crate::rejection::Rejection;
use crate::rows::{Failure, Rows};
use crate::state::special::is_used_for;
use crate::state::{AccountTxn, all_mailboxes, check_counts};

/// The over-quota bytes that an account may have after an APPEND to `to`. Reads all mailboxes, so callers use it only after the
/// quota check has failed.
pub(crate) fn sent_allowance(
    rows: &impl Rows,
    account: AccountId,
    row: &AccountRow,
    to: MailboxId,
) -> Result<u64, Failure> {
    let full_allowance = (row.quota_bytes.unwrap_or(0) / SENT_ALLOWANCE_QUOTA_DIVISOR).max(SENT_ALLOWANCE_BYTES_MIN);
    let mailboxes = all_mailboxes(rows, account)?;
    Ok(if is_used_for(&mailboxes, to, SpecialUse::Sent) {
        full_allowance
    } else if is_used_for(&mailboxes, to, SpecialUse::Drafts) {
        full_allowance / 2
    } else {
        0
    })
}

impl AccountTxn<'_, '_, '_> {
    /// Checks that `to` can accept one appended message, or else adds the message to the account's over-quota amount.
    pub(crate) fn charge_append(&mut self, to: MailboxId, bytes: u64) -> Result<(), Failure> {
        self.row.sent_over_quota = match self.rejection_reason(to, Amount::default())? {
            None => None,
            Some(Rejection::OverQuota) if self.buffer.level() >= Level::BOUNDED_DELETION_RECORDS => {
                let in_mailbox = u64::from(self.mailbox(to)?.messages);
                check_counts(self.buffer.level(), self.row.messages + 1, in_mailbox + 1)?;
                Some(
                    self.row
                        .sent_over_quota
                        .unwrap_or_default()
                        .plus(Amount { messages: 1, bytes }),
                )
            }
            Some(rejection) => return Err(rejection.into()),
        };
        Ok(())
    }

    /// Checks, after the last message of an APPEND, that the over-quota amount is within the allowance.
    pub(crate) fn check_sent_allowance(&self, to: MailboxId) -> Result<(), Failure> {
        if let Some(over_quota) = self.row.sent_over_quota
            && over_quota.charged_bytes(self.buffer.level()) > sent_allowance(self.buffer, self.account, &self.row, to)?
        {
            return Err(Rejection::OverQuota.into());
        }
        Ok(())
    }
}
