//! DELETE. An account that deletes mailboxes faster than its group sweeps them must run sweeps itself and wait for them.

use futures::future::BoxFuture;
use mail_model::MailboxName;
use tokio::time::Instant;

use super::{Account, Freshness, StoreError};
use crate::command::{DeleteMailbox, GrantUpdate, Sweep};
use crate::limits::{DELETE_SWEEP_TIMEOUT, SWEEPS_PER_YIELD};
use crate::rejection::{LimitKind, Rejection};

impl Account {
    /// DELETE.
    ///
    /// # Errors
    /// See [`StoreError`]; `Limit(Unswept)` if the sweeps have not caught up within [`DELETE_SWEEP_TIMEOUT`].
    pub async fn delete(&self, name: MailboxName) -> Result<(), StoreError> {
        let outcome = self.delete_with(name.clone(), true).await;
        let is_refused = matches!(
            outcome,
            Err(StoreError::Rejected(Rejection::Forbidden | Rejection::HasChildren))
        );
        if is_refused && self.is_shared() {
            // A placeholder for hidden children answers like a missing mailbox.
            Box::pin(self.find_mailbox(name, Freshness::Latest)).await?;
        }
        outcome
    }

    /// Like [`Account::delete`], for the copy of a folder that an old server no longer has. Undelete does not get its messages.
    ///
    /// # Errors
    /// As for [`Account::delete`].
    pub async fn delete_imported(&self, name: MailboxName) -> Result<(), StoreError> {
        self.delete_with(name, false).await
    }

    async fn delete_once(&self, command: DeleteMailbox, may_retain: bool) -> Result<(), StoreError> {
        let (name, group_removes_grants) = (command.name.clone(), self.group_checks_shared_folders());
        if may_retain {
            self.run_deleting(command).await?;
        } else {
            self.run(command, None).await?;
        }
        // The mailbox is deleted, so its client must not get an error.
        if !group_removes_grants && let Err(error) = self.remove_placeholder_grants(name).await {
            tracing::warn!(account = %self.id(), %error, "failed to remove the grants of a deleted mailbox");
        }
        Ok(())
    }

    /// A group at level 25 leaves the grants on the placeholder, where new children would inherit them (RFC 4314, section 4).
    fn remove_placeholder_grants(&self, name: MailboxName) -> BoxFuture<'_, Result<(), StoreError>> {
        Box::pin(async move {
            if !self.supports_sharing() {
                return Ok(());
            }
            let owner = self.as_owner();
            let info = match owner.mailbox(name, Freshness::Seen).await {
                Err(StoreError::Rejected(Rejection::NoSuchMailbox)) => return Ok(()),
                found => found?.info,
            };
            if info.no_select && !owner.stored_grants(info.id.into(), Freshness::Seen).await?.is_empty() {
                let update = GrantUpdate {
                    removes_others: true,
                    ..GrantUpdate::default()
                };
                owner.store_grants(info.id.into(), update).await?;
            }
            Ok(())
        })
    }

    async fn delete_with(&self, name: MailboxName, may_retain: bool) -> Result<(), StoreError> {
        let account = self.id();
        let command = DeleteMailbox { account, name };
        let deadline = Instant::now() + DELETE_SWEEP_TIMEOUT;
        loop {
            let outcome = self.delete_once(command.clone(), may_retain).await;
            if !matches!(outcome, Err(StoreError::Rejected(Rejection::Limit(LimitKind::Unswept)))) {
                return outcome;
            }
            for _ in 0..SWEEPS_PER_YIELD {
                // Whatever the sweep's outcome, the mailbox has not been deleted.
                match tokio::time::timeout_at(deadline, self.as_owner().run(Sweep, None)).await {
                    Ok(Ok(swept)) if !swept.has_more => return self.delete_once(command, may_retain).await,
                    Ok(Ok(_)) => {}
                    Ok(Err(_)) | Err(_) => return outcome,
                }
            }
        }
    }
}
