//! Copies and moves messages between mailboxes. Within an account, a transfer into or out of Junk trains the spam filters.

use futures::future::BoxFuture;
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
    /// The account that has the messages.
    pub account: &'a Account,
    /// The mailbox that has the messages.
    pub source: MailboxId,
    /// The messages, ascending.
    pub uids: &'a [Uid],
    /// The account that gets them, for the same person. It may be the same account.
    pub target_account: &'a Account,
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
        let heavy = operation
            .permit_if(count > LIGHT_MESSAGES_MAX, account.own_account().id())
            .await?;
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
        if transfer.target_account.id() != account.id() {
            return copy_between_accounts(transfer).await;
        }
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
        if transfer.target_account.id() != account.id() {
            return with_error(move_between_accounts(transfer).await);
        }
        let (moved, error) = with_error(account.move_messages(source, transfer.uids, target).await);
        self.screening
            .record_move(account, source, target, moved.iter().rev().flat_map(newest_first));
        (moved, error)
    }
}

/// The batches that were moved; after a failure, with its error.
type Moved = Result<Vec<Copied>, (Vec<Copied>, StoreError)>;

fn with_error(moved: Moved) -> (Vec<Copied>, Option<StoreError>) {
    moved.map_or_else(|(moved, error)| (moved, Some(error)), |moved| (moved, None))
}

/// Boxed, so that the protocols neither compile this nor hold its large future.
fn copy_between_accounts(transfer: Transfer<'_>) -> BoxFuture<'_, Result<Vec<Copied>, StoreError>> {
    let target = (transfer.target_account, transfer.target);
    Box::pin(transfer.account.copy_to(transfer.source, transfer.uids, target))
}

fn move_between_accounts(transfer: Transfer<'_>) -> BoxFuture<'_, Moved> {
    let target = (transfer.target_account, transfer.target);
    Box::pin(transfer.account.move_to(transfer.source, transfer.uids, target))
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
