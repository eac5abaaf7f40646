//! RENAME. It is one entry, except for an INBOX with more messages than an entry may move (DESIGN D18).

use mail_model::{MailboxId, MailboxName};

use super::{Account, Freshness, SelectMode, StoreError};
use crate::command::RenameMailbox;
use crate::rejection::{LimitKind, Rejection};
use crate::state::INBOX;

impl Account {
    /// RENAME.
    ///
    /// # Errors
    /// See [`StoreError`]. `Uncertain` if a large INBOX was only partly moved; each message is then in one of the two mailboxes.
    pub async fn rename(&self, from: MailboxName, to: MailboxName) -> Result<(), StoreError> {
        self.check_new_name(&to, Some(&from)).await?;
        let may_retry = self.is_shared() && !self.group_checks_shared_folders();
        let (account, name) = (self.id(), to.clone());
        let command = RenameMailbox { account, from, to };
        match self.run(command.clone(), None).await {
            Err(StoreError::Rejected(Rejection::Forbidden)) if may_retry => {
                self.rename_with_hidden_children(command).await
            }
            Err(StoreError::Rejected(Rejection::Limit(LimitKind::Messages))) => {
                let id = self.create(name.clone()).await?;
                let moved = self.move_inbox(name, id).await;
                moved.map_err(|cause| StoreError::Uncertain(format!("move all messages of INBOX: {cause}")))
            }
            outcome => outcome,
        }
    }

    async fn move_inbox(&self, name: MailboxName, to: MailboxId) -> Result<(), StoreError> {
        if self.supports_metadata() {
            self.copy_entries(INBOX, &name).await?;
        }
        let subscribed = self.list(Freshness::Seen).await?.subscriptions;
        if subscribed.contains(&MailboxName::inbox().to_string()) {
            match self.set_subscription(name, true).await {
                Err(StoreError::Rejected(Rejection::Limit(_))) => {}
                outcome => outcome?,
            }
        }
        let view = self.select(INBOX, SelectMode::ReadOnly).await?;
        let uids: Vec<_> = view.entries().iter().map(|entry| entry.uid).collect();
        let moved = self.move_messages(INBOX, &uids, to).await;
        moved.map(drop).map_err(|(_, error)| error)
    }
}
