//! Keeps a reader from giving a shared mailbox a name that brings a special use.
//!
//! At the top level or directly below INBOX, a mailbox such as `Sent` may get that use by its name. The owner's clients would then
//! file mail there that its grantees were never given. So a reader of single mailboxes gives no such name, and a reader of the whole
//! account gives none to a mailbox that is shared with others. A manager of the account may. The group does not check this.

use futures::future::BoxFuture;
use mail_model::{Grantee, MailboxId, MailboxName};

use super::{Account, Freshness, StoreError};
use crate::actor::Actor;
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
    /// Checks the name that CREATE, or RENAME of `renamed`, is about to give, with the parents that it would create.
    pub(super) fn check_new_name<'a>(
        &'a self,
        name: &'a MailboxName,
        renamed: Option<&'a MailboxName>,
    ) -> BoxFuture<'a, Result<(), StoreError>> {
        Box::pin(async move {
            let Some(actor) = self.actor().await?.filter(|actor| !actor.manages_all()) else {
                return Ok(());
            };
            let special = std::iter::successors(Some(name.clone()), MailboxName::parent).find(brings_use);
            let Some(special) = special else { return Ok(()) };
            let is_parent = special != *name;
            let granting = match renamed {
                Some(renamed) if !is_parent => Some(renamed.clone()),
                _ => special.parent(),
            };
            if !self.may_expose_mail(&actor, granting.map(MailboxRef::from)).await? {
                return Ok(());
            }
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
            let Some(actor) = self.actor().await?.filter(|actor| !actor.manages_all()) else {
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
        if !actor.reads_all() {
            return Ok(true);
        }
        let Some(granting) = granting else { return Ok(false) };
        let Some(info) = self.owners_mailbox(granting).await? else {
            return Ok(false);
        };
        let owner = self.as_owner();
        let grants = owner.stored_grants(info.id.into(), Freshness::Seen).await?;
        Ok(grants.keys().any(|grantee| *grantee != Grantee::Account(actor.account)))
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
