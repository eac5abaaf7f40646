//! Restored mailboxes: copies from a backup, placed under one marked top-level mailbox. They expire automatically. From level 10
//! on.
//!
//! Invariants
//! - Only a restore adds messages or mailboxes to this tree, so its expiry loses nothing that is not in the backup.
//! - Mail deleted from restored mailboxes is not retained for undelete.
//! - The account row stores the total size of the restored mailboxes, which does not count against the quota.

use std::collections::BTreeMap;

use mail_model::{AccountId, DEPTH_MAX, Level, MailboxId};

use crate::key;
use crate::record::{AccountRow, Amount, MailboxRow};
use crate::rejection::Rejection;
use crate::rows::{Failure, WriteBuffer};
use crate::state::{AccountTxn, TOP, account_row, all_mailboxes};

impl AccountTxn<'_, '_, '_> {
    /// Whether a mailbox is a restored mailbox. Reads no row if the account never had a restore.
    pub(crate) fn is_restored(&mut self, mut id: MailboxId) -> Result<bool, Failure> {
        if self.row.restores.is_none() {
            return Ok(false);
        }
        for _ in 0..DEPTH_MAX {
            let row = self.mailbox(id)?;
            if row.parent == TOP {
                return Ok(row.restored.is_some());
            }
            id = row.parent;
        }
        Ok(false)
    }

    /// Checks that this command may add to a mailbox.
    pub(crate) fn check_writable(&mut self, id: MailboxId) -> Result<(), Failure> {
        if !self.is_restoring && self.is_restored(id)? {
            Err(Rejection::RestoredMailbox.into())
        } else {
            Ok(())
        }
    }

    /// Applies `change` to the total of the restored mailboxes, if `id` is a restored mailbox.
    pub(crate) fn update_restored_total(
        &mut self,
        id: MailboxId,
        change: impl FnOnce(Amount) -> Amount,
    ) -> Result<(), Failure> {
        if self.is_restored(id)?
            && let Some(restores) = &mut self.row.restores
        {
            restores.total = change(restores.total);
        }
        Ok(())
    }
}

/// Whether the account has had a restore, and JMAP could show its restored mailboxes but does not yet.
pub(crate) fn has_restored_to_show(row: &AccountRow, level: Level) -> bool {
    level >= Level::RESTORED_FOLDERS_IN_JMAP && row.restores.is_some_and(|restores| !restores.are_in_jmap)
}

/// Sums the restored mailboxes of an account.
pub(crate) fn restored_sum(mailboxes: &BTreeMap<MailboxId, MailboxRow>) -> Amount {
    let is_restored = |row: &&MailboxRow| {
        let ancestors = std::iter::successors(Some(*row), |row| mailboxes.get(&row.parent));
        ancestors.take(DEPTH_MAX).any(|row| row.restored.is_some())
    };
    mailboxes
        .values()
        .filter(is_restored)
        .fold(Amount::default(), |sum, row| {
            sum.plus(Amount {
                messages: row.messages.into(),
                bytes: row.bytes,
            })
        })
}

/// Recomputes the restored total after mailboxes have left the restored tree.
pub(crate) fn recount_restored(buffer: &mut WriteBuffer<'_, '_>, account: AccountId) -> Result<(), Failure> {
    let mut row = account_row(buffer, account)?;
    if let Some(restores) = &mut row.restores {
        restores.total = restored_sum(&all_mailboxes(buffer, account)?);
        buffer.put(key::account(account), &row);
    }
    Ok(())
}
