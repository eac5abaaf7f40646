//! For a group at level 25: checks the rules of `state/special_names.rs` before a command is sent. The mailboxes can change in between.

use futures::future::BoxFuture;
use mail_model::{MailboxId, MailboxName};

use super::{Account, Freshness, StoreError};
use crate::actor::{Actor, Grants};
use crate::command::{MailboxSettings, Operation};
use crate::query::{MailboxInfo, MailboxRef};
use crate::rejection::Rejection;
use crate::state::{INBOX, SpecialName, TOP, allow_if, brings_use, exposes_mail};

fn settings_bring_use(settings: &MailboxSettings) -> bool {
    let leaf = settings.leaf.as_deref().and_then(|leaf| MailboxName::new(leaf).ok());
    [TOP, INBOX].contains(&settings.parent.unwrap_or(TOP)) && leaf.is_some_and(|leaf| brings_use(&leaf))
}

impl Account {
    /// Checks the name that CREATE, or RENAME of `renamed`, is about to give, with the parents that it would create.
    pub(super) fn check_new_name<'a>(
        &'a self,
        name: &'a MailboxName,
        renamed: Option<&'a MailboxName>,
    ) -> BoxFuture<'a, Result<(), StoreError>> {
        Box::pin(async move {
            let Some(actor) = self.actor_to_check().await? else {
                return Ok(());
            };
            let Some(special) = SpecialName::of(name, renamed) else {
                return Ok(());
            };
            let granting = special.granting.clone().map(MailboxRef::from);
            if self.may_expose_mail(&actor, granting).await? {
                let existing = self.owners_mailbox(special.name.clone().into()).await?;
                allow_if(existing.is_some_and(|info| special.leaves_existing(info.no_select)))?;
            }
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
            let Some(actor) = self.actor_to_check().await? else {
                return Ok(removed);
            };
            for (index, mut operation) in std::mem::take(operations).into_iter().enumerate() {
                if self.gives_refused_name(&actor, &mut operation).await? {
                    removed.push(index);
                } else {
                    operations.push(operation);
                }
            }
            Ok(removed)
        })
    }

    /// Who uses this handle, if this node has to check that person's names.
    async fn actor_to_check(&self) -> Result<Option<Actor>, StoreError> {
        if self.group_checks_shared_folders() {
            return Ok(None);
        }
        Ok(self.actor().await?.filter(|actor| !actor.manages_all()))
    }

    async fn gives_refused_name(&self, actor: &Actor, operation: &mut Operation) -> Result<bool, StoreError> {
        match operation {
            Operation::CreateMailbox(settings) => {
                let parent = settings.parent.filter(|parent| *parent != TOP).map(MailboxRef::Id);
                Ok(settings_bring_use(settings) && self.may_expose_mail(actor, parent).await?)
            }
            Operation::UpdateMailbox(id, settings) => {
                let renames = settings.parent.is_some() || settings.leaf.is_some();
                if !renames || !self.may_expose_mail(actor, Some(MailboxRef::Id(*id))).await? {
                    return Ok(false);
                }
                self.complete_name(*id, settings).await?;
                Ok(settings_bring_use(settings))
            }
            _ => Ok(false),
        }
    }

    /// Whether a special use would give somebody more mail to read, if its mailbox has the grants of `granting`.
    async fn may_expose_mail(&self, actor: &Actor, granting: Option<MailboxRef>) -> Result<bool, StoreError> {
        let mut grants = Grants::new();
        if let Some(granting) = granting
            && let Some(info) = self.owners_mailbox(granting).await?
        {
            grants = self.as_owner().stored_grants(info.id.into(), Freshness::Seen).await?;
        }
        Ok(exposes_mail(actor, &grants))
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
