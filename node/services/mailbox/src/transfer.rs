//! Copies and moves messages between the mailboxes of an account. A transfer into or out of Junk trains the spam filters.

use mail_model::{MailboxId, Uid};
use mailstore::command::Copied;
use mailstore::{Account, StoreError};
use net::budget::HeavyCommandPermit;

use crate::limits::LIGHT_MESSAGES_MAX;
use crate::operation::Operation;
use crate::{Error, MailLayer, Observer};

/// The messages to copy or move, and their destination.
#[derive(Clone, Copy)]
pub struct Transfer<'a> {
    /// The account that has both mailboxes.
    pub account: &'a Account,
    /// The mailbox that has the messages.
    pub source: MailboxId,
    /// The messages, ascending.
    pub uids: &'a [Uid],
    /// The mailbox that gets them.
    pub target: MailboxId,
    /// From [`MailLayer::transfer_permit`].
    pub permit: &'a TransferPermit,
}

/// Allows one transfer. A permit for many messages counts as a heavy operation until it is dropped.
pub struct TransferPermit {
    _heavy: Option<HeavyCommandPermit>,
}

impl MailLayer {
    /// Waits until `account` may transfer `count` messages. That can take minutes, so look up the messages and the target afterwards.
    ///
    /// # Errors
    /// Fails if no permit becomes free in time, or `observer` cancels the wait.
    pub async fn transfer_permit(
        &self,
        account: &Account,
        count: usize,
        observer: &mut dyn Observer,
    ) -> Result<TransferPermit, Error> {
        let mut operation = Operation::start(self, observer);
        let heavy = operation.permit_if(count > LIGHT_MESSAGES_MAX, account.id()).await?;
        Ok(TransferPermit { _heavy: heavy })
    }

    /// Copies all of the messages or none.
    ///
    /// # Errors
    /// As [`Account::copy`].
    pub async fn copy(&self, transfer: Transfer<'_>) -> Result<Vec<Copied>, StoreError> {
        let Transfer {
            account,
            source,
            target,
            ..
        } = transfer;
        let copied = account.copy(source, transfer.uids, target).await?;
        self.screening
            .record_move(account, source, target, copied.iter().rev().flat_map(newest_first));
        Ok(copied)
    }

    /// Moves the messages in batches. Returns the batches that were moved, and the error that stopped the rest, if any.
    pub async fn move_messages(&self, transfer: Transfer<'_>) -> (Vec<Copied>, Option<StoreError>) {
        let Transfer {
            account,
            source,
            target,
            ..
        } = transfer;
        let (moved, error) = match account.move_messages(source, transfer.uids, target).await {
            Ok(moved) => (moved, None),
            Err((moved, error)) => (moved, Some(error)),
        };
        self.screening
            .record_move(account, source, target, moved.iter().rev().flat_map(newest_first));
        (moved, error)
    }
}

/// Returns the UIDs of each original and of its copy, newest first.
fn newest_first(step: &Copied) -> impl Iterator<Item = (Uid, Uid)> {
    let descending = |range: &mailstore::UidRange| (range.first.get()..=range.last.get()).rev().filter_map(Uid::new);
    step.source
        .ranges()
        .iter()
        .rev()
        .flat_map(descending)
        .zip(step.target.iter().flat_map(descending))
}
