//! Admission checks for new messages: the quota, the message count limits, and the overdraft for deleting.
//!
//! Many mail clients delete by COPY to Trash and EXPUNGE. A full account accepts such copies as an *overdraft*, and each deleted
//! message pays some of it back.
//!
//! Invariants
//! - The overdraft is limited to [`OVERDRAFT_FACTOR`] times the account's usage without the overdraft. So every message can be
//!   copied, however far the account is above its limits, and no sequence of commands makes a full account grow further.
//! - No limit refuses a MOVE to Trash.

use mail_model::{Level, MailboxId};

use crate::limits::{MESSAGES_PER_ACCOUNT, MESSAGES_PER_MAILBOX, OVERDRAFT_FACTOR};
use crate::record::{Amount, MailboxRow};
use crate::rejection::{LimitKind, Rejection};
use crate::rows::Failure;
use crate::state::{AccountTxn, all_mailboxes, is_in_trash};

/// Checks the message counts of an account and one of its mailboxes against their limits.
pub(crate) fn check_counts(level: Level, in_account: u64, in_mailbox: u64) -> Result<(), Rejection> {
    if level < Level::ACCOUNT_RULES {
        Ok(())
    } else if in_account > MESSAGES_PER_ACCOUNT {
        Err(Rejection::Limit(LimitKind::MessagesOfAccount))
    } else if in_mailbox > MESSAGES_PER_MAILBOX {
        Err(Rejection::Limit(LimitKind::MessagesOfMailbox))
    } else {
        Ok(())
    }
}

/// Whether a mailbox is below its limit of messages, and has a UID left.
pub(crate) fn has_room(level: Level, mailbox: &MailboxRow) -> bool {
    check_counts(level, 0, u64::from(mailbox.messages) + 1).is_ok() && mailbox.next_uid() <= u64::from(u32::MAX)
}

impl AccountTxn<'_, '_, '_> {
    /// Returns why `to` cannot accept the amount `preceding` plus one more message, if so. That last message may exceed the quota
    /// (DESIGN M13).
    pub(crate) fn rejection_reason(&mut self, to: MailboxId, preceding: Amount) -> Result<Option<Rejection>, Failure> {
        let level = self.buffer.level();
        if !self.row.has_free_quota_after(level, preceding) {
            return Ok(Some(Rejection::OverQuota));
        }
        if level < Level::ACCOUNT_RULES {
            return Ok(None);
        }
        let count_after = |count: u64| (count + 1).saturating_add(preceding.messages);
        let in_mailbox = self.mailbox(to)?.messages.into();
        Ok(check_counts(level, count_after(self.row.messages), count_after(in_mailbox)).err())
    }

    /// Checks that `to` can accept messages that are moved from another mailbox.
    pub(crate) fn check_move(&mut self, to: MailboxId, messages: u64) -> Result<(), Failure> {
        let in_mailbox = u64::from(self.mailbox(to)?.messages) + messages;
        // The account gains no message.
        match check_counts(self.buffer.level(), 0, in_mailbox) {
            Err(rejection) if !self.is_trash_target(to)? => Err(rejection.into()),
            _ => Ok(()),
        }
    }

    /// Adds `amount` to the overdraft if `to` is a Trash mailbox and `upcoming_amount` would fit too. Returns whether it was
    /// added.
    pub(crate) fn overdraw(&mut self, to: MailboxId, amount: Amount, upcoming_amount: Amount) -> Result<bool, Failure> {
        let overdraft = self.row.overdraft.unwrap_or_default();
        let bound = self.row.usage().minus(overdraft).times(OVERDRAFT_FACTOR);
        let fits = overdraft.plus(amount).plus(upcoming_amount).is_within(bound);
        if !fits || !self.is_trash_target(to)? {
            return Ok(false);
        }
        self.row.overdraft = Some(overdraft.plus(amount));
        Ok(true)
    }

    /// Reduces the overdraft and the over-quota sent mail by the deleted amount.
    pub(crate) fn repay_overdraft(&mut self, deleted: Amount) {
        let reduce_debt = |owed: Option<Amount>, paid| {
            owed.map(|owed| owed.minus(paid))
                .filter(|owed| *owed != Amount::default())
        };
        // If one message paid both debts, a loop of COPY to Trash and EXPUNGE would let Sent grow without limit.
        let remainder = deleted.minus(self.row.overdraft.unwrap_or_default());
        self.row.overdraft = reduce_debt(self.row.overdraft, deleted);
        self.row.sent_over_quota = reduce_debt(self.row.sent_over_quota, remainder);
    }

    /// Whether `to` is Trash or below it. Reads all mailboxes, so callers use it only after a limit check has failed.
    fn is_trash_target(&self, to: MailboxId) -> Result<bool, Failure> {
        Ok(self.buffer.level() >= Level::ACCOUNT_RULES && is_in_trash(&all_mailboxes(self.buffer, self.account)?, to))
    }
}
