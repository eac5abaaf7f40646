//! Deletes mail for an administrator, who must be able to restore it.

use mail_model::{FlagSet, MailboxId, SystemFlags, Uid};

use crate::command::{Expunge, Retaining, StoreMode};
use crate::front::{Account, Freshness, StoreError};
use crate::limits::MESSAGES_PER_COMMAND;
use crate::query::{GetUndeleteSpace, UndeleteSpace};

impl Account {
    /// How much more the account can delete before its oldest deleted mail is purged. Needs level 23.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn undelete_space(&self) -> Result<UndeleteSpace, StoreError> {
        let account = self.id();
        self.query(Freshness::Seen, GetUndeleteSpace { account }).await
    }

    /// Expunges exactly these messages and retains them for undelete, whatever this node knows of the policy. `uids` ascend. The
    /// caller checks the policy, the space, and that the mailbox is not a restored one.
    ///
    /// # Errors
    /// See [`StoreError`]. Some messages may be expunged, and others may have `\Deleted`.
    pub async fn delete_retaining(&self, mailbox: MailboxId, uids: &[Uid]) -> Result<(), StoreError> {
        let deleted = FlagSet {
            system: SystemFlags::DELETED,
            keywords: Vec::new(),
        };
        for uids in uids.chunks(MESSAGES_PER_COMMAND) {
            self.store_flags(mailbox, uids, StoreMode::Add, &deleted).await?;
            let (account, uids) = (self.id(), uids.iter().copied().collect());
            self.run(Retaining(Expunge { account, mailbox, uids }), None).await?;
        }
        Ok(())
    }
}
