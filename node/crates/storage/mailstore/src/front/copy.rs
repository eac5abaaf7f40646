//! COPY of any number of messages (DESIGN D18).
//!
//! Invariants
//! - Up to [`MESSAGES_PER_COPY`] messages are one entry. More are copied in steps, and other sessions see each step.
//! - After an error no copy is left (RFC 3501, section 6.4.7), unless the error is `Uncertain`. Then the first steps may stay.

use mail_model::{FlagSet, MailboxId, SystemFlags, Uid};

use super::{Account, StoreError};
use crate::command::{Copied, CopyMessages, CopyStep, Expunge, StoreMode};
use crate::limits::{MESSAGES_PER_COMMAND, MESSAGES_PER_COPY};
use crate::record::Amount;
use crate::rejection::Rejection;

impl Account {
    /// COPY: all messages or none. `uids` ascend. Returns what each entry copied. Not cancel safe.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn copy(&self, from: MailboxId, uids: &[Uid], to: MailboxId) -> Result<Vec<Copied>, StoreError> {
        let step = |uids: &[Uid]| CopyMessages {
            account: self.id(),
            from,
            uids: uids.iter().copied().collect(),
            to,
        };
        let (first, rest) = uids.split_at(if uids.len() > MESSAGES_PER_COPY {
            MESSAGES_PER_COMMAND
        } else {
            uids.len()
        });
        let later_amount = self.total_amount(from, rest).await?;
        let mut copied_steps = vec![self.copy_step(step(first), later_amount).await?];
        for uids in rest.chunks(MESSAGES_PER_COMMAND) {
            match self.copy_step(step(uids), Amount::default()).await {
                Ok(copied) => copied_steps.push(copied),
                Err(error) => return Err(self.fail_copy(to, &copied_steps, error).await),
            }
        }
        Ok(copied_steps)
    }

    /// Removes the copies of earlier steps after `error`, and returns the error of the COPY.
    pub(super) async fn fail_copy(&self, to: MailboxId, copied_steps: &[Copied], error: StoreError) -> StoreError {
        if matches!(error, StoreError::Uncertain(_)) {
            return error;
        }
        // A reader may lack the rights to delete, and these messages are the reader's own copies.
        match self.as_owner().roll_back_copies(to, copied_steps).await {
            // The copies were deleted with the mailbox.
            Ok(()) | Err(StoreError::Rejected(Rejection::NoSuchMailbox)) => error,
            Err(cause) => StoreError::Uncertain(format!("roll back a partial COPY: {cause}")),
        }
    }

    async fn copy_step(&self, copy: CopyMessages, later_amount: Amount) -> Result<Copied, StoreError> {
        if !self.supports_account_rules() {
            return self.run(copy, None).await;
        }
        let step = |only_to_delete| CopyStep {
            copy: copy.clone(),
            later_steps: later_amount,
            only_to_delete,
        };
        match self.run(step(false), None).await {
            Err(no_space_error @ StoreError::NoSpace(_)) => match self.run(step(true), None).await {
                Err(StoreError::Rejected(Rejection::OverQuota)) => Err(no_space_error),
                outcome => outcome,
            },
            outcome => outcome,
        }
    }

    /// Returns the total count and size of the messages with these UIDs.
    async fn total_amount(&self, mailbox: MailboxId, mut uids: &[Uid]) -> Result<Amount, StoreError> {
        let mut sum = Amount::default();
        while let (Some(first), Some(last)) = (uids.first(), uids.last()) {
            let page = self.hot_page(mailbox, first.get(), last.get()).await?;
            for message in page.messages() {
                let (uid, hot) = message?;
                if uids.binary_search(&uid).is_ok() {
                    sum = sum.plus(Amount::of(&hot));
                }
            }
            let Some(next) = page.next else { break };
            uids = &uids[uids.partition_point(|uid| uid.get() < next)..];
        }
        Ok(sum)
    }

    /// Rolls back by expunging the copies, which works even over quota or on full shelves. The user did not delete them, so
    /// undelete does not retain them.
    async fn roll_back_copies(&self, to: MailboxId, copied_steps: &[Copied]) -> Result<(), StoreError> {
        let deleted = FlagSet::from(SystemFlags::DELETED);
        for range in copied_steps.iter().filter_map(|copied| copied.target) {
            let uids: Vec<_> = (range.first.get()..=range.last.get()).filter_map(Uid::new).collect();
            self.store_flags(to, &uids, StoreMode::Add, &deleted).await?;
            // One step copied these messages, so they fit into one entry.
            let (account, mailbox, uids) = (self.id(), to, uids.into_iter().collect());
            self.run(Expunge { account, mailbox, uids }, None).await?;
        }
        Ok(())
    }
}
