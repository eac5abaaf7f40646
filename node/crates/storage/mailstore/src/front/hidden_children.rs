//! For a group at level 25: RENAME and DELETE of a mailbox that has children which its reader cannot list.
//!
//! Such a group refuses some of these, which would tell the reader of the children. So after a refusal, this node checks the rules of
//! `state/hidden_children.rs`, and sends a command that the group accepts. The mailboxes can change in between.

use std::sync::Arc;

use futures::future::BoxFuture;
use mail_model::{MailboxId, MailboxName, Rights, SEPARATOR, SpecialUse};

use super::{Account, Freshness, StoreError};
use crate::command::{Operation, Outcome, RenameMailbox};
use crate::query::{MailboxInfo, MailboxRef};
use crate::rejection::Rejection;
use crate::state::{TOP, allow_if};

fn is_below(name: &str, ancestor: &str) -> bool {
    name.strip_prefix(ancestor)
        .is_some_and(|rest| rest.starts_with(SEPARATOR))
}

impl Account {
    /// Repeats a reader's RENAME that the group has forbidden.
    pub(super) fn rename_with_hidden_children(&self, command: RenameMailbox) -> BoxFuture<'_, Result<(), StoreError>> {
        Box::pin(async move {
            let handle = self
                .handle_for_rename(command.from.clone().into(), command.to.as_str())
                .await?;
            handle.run(command, None).await
        })
    }

    /// The outcome that a reader's operation on a mailbox has without hidden children. The group has answered it with `rejection`.
    ///
    /// # Errors
    /// `rejection` if hidden children are not its cause; see [`StoreError`].
    pub fn retry_with_hidden_children<'a>(
        &'a self,
        operation: &'a Operation,
        rejection: Rejection,
    ) -> BoxFuture<'a, Result<Outcome, StoreError>> {
        Box::pin(async move {
            match operation {
                _ if self.group_checks_shared_folders() => Err(rejection.into()),
                Operation::UpdateMailbox(id, settings) if rejection == Rejection::Forbidden => {
                    let mut new_prefix = String::new();
                    if let Some(parent) = settings.parent.filter(|parent| *parent != TOP) {
                        new_prefix = self.find_mailbox(parent, Freshness::Seen).await?.info.name;
                        new_prefix.push(SEPARATOR);
                    }
                    let handle = self.handle_for_rename((*id).into(), &new_prefix).await?;
                    handle
                        .change_objects(None, vec![operation.clone()])
                        .await?
                        .into_outcome()
                }
                Operation::DestroyMailbox(id, with_mail) if rejection == Rejection::HasChildren => {
                    self.destroy_above_hidden_children(*id, *with_mail).await?;
                    Ok(Outcome::Done)
                }
                _ => Err(rejection.into()),
            }
        })
    }

    /// A handle with `x` on all mailboxes, for one rename. The reader needs `x` on `mailbox` and on all that is listed below it.
    /// Of `new_name`, only the ancestors count.
    async fn handle_for_rename(&self, mailbox: MailboxRef, new_name: &str) -> Result<Self, StoreError> {
        let mut actor = self.actor().await?.ok_or(Rejection::Forbidden)?;
        allow_if(!actor.rights.contains(Rights::LOOKUP))?;
        let renamed = self.find_mailbox(mailbox, Freshness::Latest).await?.info;
        let listed = self.list(Freshness::Seen).await?.mailboxes;
        let all = self.as_owner().list(Freshness::Seen).await?;
        let may_move = |info: &MailboxInfo| info.rights().contains(Rights::DELETE_MAILBOX);
        allow_if(may_move(&renamed))?;
        allow_if(
            listed
                .iter()
                .all(|info| may_move(info) || !is_below(&info.name, &renamed.name)),
        )?;
        let is_trash = |info: &MailboxInfo| all.is_regarded_as(info, SpecialUse::Trash);
        allow_if(!(all.mailboxes.iter()).any(|info| is_below(new_name, &info.name) && is_trash(info)))?;
        actor.rights |= Rights::DELETE_MAILBOX;
        Ok(self.acting_as(self.own_account(), Arc::new(actor)))
    }

    /// Deletes it as IMAP does, which leaves a placeholder for the children. The group checks `x`. Mail that arrives after the
    /// check for emptiness goes to undelete.
    async fn destroy_above_hidden_children(&self, id: MailboxId, with_mail: bool) -> Result<(), StoreError> {
        let list = self.list(Freshness::Latest).await?;
        if list.parents.contains(&id) {
            return Err(Rejection::HasChildren.into());
        }
        let info = self.mailbox(id, Freshness::Seen).await?.info;
        if !with_mail && info.messages > info.deleted {
            return Err(Rejection::MailboxNotEmpty.into());
        }
        let name = MailboxName::new(&info.name).map_err(|_| Rejection::Malformed)?;
        self.delete(name).await
    }
}
