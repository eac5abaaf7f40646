//! Keeps a reader of single mailboxes from giving one a name that brings a special use.
//!
//! At the top level or directly below INBOX, a mailbox such as `Sent` may get that use by its name. The owner's clients would then
//! file mail there that the reader was never given. The group does not check this.

use futures::future::BoxFuture;
use mail_model::{MailboxId, MailboxName};

use super::{Account, Freshness, StoreError};
use crate::command::{MailboxSettings, Operation};
use crate::query::{MailboxInfo, MailboxRef};
use crate::rejection::Rejection;
use crate::state::{INBOX, TOP, allow_if, use_of};

fn brings_use(name: &MailboxName) -> bool {
    use_of(name.leaf()).is_some() && name.parent().is_none_or(|parent| parent.is_inbox())
}

fn settings_bring_use(settings: &MailboxSettings) -> bool {
    let leaf = settings.leaf.as_deref().and_then(|leaf| MailboxName::new(leaf).ok());
    [TOP, INBOX].contains(&settings.parent.unwrap_or(TOP)) && leaf.is_some_and(|leaf| brings_use(&leaf))
}

impl Account {
    /// Checks the name that CREATE or RENAME is about to give, with the parents that it would create.
    pub(super) fn check_new_name<'a>(&'a self, name: &'a MailboxName) -> BoxFuture<'a, Result<(), StoreError>> {
        Box::pin(async move {
            if !self.has_partial_reader().await? {
                return Ok(());
            }
            let special = std::iter::successors(Some(name.clone()), MailboxName::parent).find(brings_use);
            let Some(special) = special else { return Ok(()) };
            let is_parent = special != *name;
            let existing = self.owners_mailbox(special.into()).await?;
            allow_if(existing.is_some_and(|info| is_parent || !info.no_select))?;
            Ok(())
        })
    }

    /// Removes the operations that would give such a name. Returns the indexes that they had, ascending.
    pub(super) fn remove_special_names<'a>(
        &'a self,
        operations: &'a mut Vec<Operation>,
    ) -> BoxFuture<'a, Result<Vec<usize>, StoreError>> {
        Box::pin(async move {
            let mut removed = Vec::new();
            if !self.has_partial_reader().await? {
                return Ok(removed);
            }
            for (index, mut operation) in std::mem::take(operations).into_iter().enumerate() {
                if let Operation::UpdateMailbox(id, settings) = &mut operation {
                    self.complete_name(*id, settings).await?;
                }
                if let Operation::CreateMailbox(settings) | Operation::UpdateMailbox(_, settings) = &operation
                    && settings_bring_use(settings)
                {
                    removed.push(index);
                } else {
                    operations.push(operation);
                }
            }
            Ok(removed)
        })
    }

    /// Makes an update that has only a parent or only a leaf have both. Otherwise two updates could give such a name together.
    async fn complete_name(&self, id: MailboxId, settings: &mut MailboxSettings) -> Result<(), StoreError> {
        if settings.parent.is_some() == settings.leaf.is_some() {
            return Ok(());
        }
        let current = self.owners_mailbox(id.into()).await?;
        let Some(name) = current.and_then(|info| MailboxName::new(&info.name).ok()) else {
            return Ok(());
        };
        if settings.leaf.is_none() {
            settings.leaf = Some(name.leaf().to_owned());
        } else if let Some(parent) = name.parent() {
            settings.parent = self.owners_mailbox(parent.into()).await?.map(|info| info.id);
        } else {
            settings.parent = Some(TOP);
        }
        Ok(())
    }

    /// Also finds a mailbox that is hidden from the reader.
    async fn owners_mailbox(&self, mailbox: MailboxRef) -> Result<Option<MailboxInfo>, StoreError> {
        let owner = self.as_owner();
        match owner.mailbox(mailbox, Freshness::Latest).await {
            Err(StoreError::Rejected(Rejection::NoSuchMailbox)) => Ok(None),
            found => Ok(Some(found?.info)),
        }
    }
}
