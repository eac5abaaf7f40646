//! Copies and moves messages between the mailboxes of an account. A transfer into or out of Junk trains the spam filters.

use mail_model::{MailboxId, Uid};
use mailstore::Account;
use mailstore::command::Copied;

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
}

impl MailLayer {
    /// Copies all of the messages or none.
    ///
    /// # Errors
    /// Fails if the store does, no permit becomes free, or `observer` cancels the wait for it.
    pub async fn copy(&self, transfer: Transfer<'_>, observer: &mut dyn Observer) -> Result<Vec<Copied>, Error> {
        let Transfer {
            account,
            source,
            uids,
            target,
        } = transfer;
        let mut operation = Operation::start(self, observer);
        let _permit = operation
            .permit_if(uids.len() > LIGHT_MESSAGES_MAX, account.id())
            .await?;
        let copied = account.copy(source, uids, target).await?;
        self.screening.record_move(account, source, target, &copied);
        Ok(copied)
    }

    /// Moves the messages in batches. Returns the batches that were moved, and the error that stopped the rest, if any.
    pub async fn move_messages(
        &self,
        transfer: Transfer<'_>,
        observer: &mut dyn Observer,
    ) -> (Vec<Copied>, Option<Error>) {
        let Transfer {
            account,
            source,
            uids,
            target,
        } = transfer;
        let mut operation = Operation::start(self, observer);
        let _permit = match operation.permit_if(uids.len() > LIGHT_MESSAGES_MAX, account.id()).await {
            Ok(permit) => permit,
            Err(error) => return (Vec::new(), Some(error)),
        };
        let (moved, error) = match account.move_messages(source, uids, target).await {
            Ok(moved) => (moved, None),
            Err((moved, error)) => (moved, Some(error.into())),
        };
        self.screening.record_move(account, source, target, &moved);
        (moved, error)
    }
}
