//! Operations on a mailbox by its id. They look up its name, and then follow the rules of the commands that take names.

use std::collections::BTreeSet;

use mail_model::{AccountId, Level, MailboxId, MailboxName, SEPARATOR, SpecialUse};
use minicbor::{Decode, Encode};

use super::Outcome;
use crate::command::delete_mailbox::delete_mailbox;
use crate::command::special_use::{OtherUses, assign_uses, level_with_uses};
use crate::command::{CreateMailbox, GroupCommand, RenameMailbox, SetSubscription};
use crate::key;
use crate::rejection::{LimitKind, Rejection};
use crate::rows::{Failure, Rows, WriteBuffer};
use crate::state::{
    AccountTxn, DeletedMailFate, INBOX, TOP, Visitor, all_mailboxes, child, is_in_trash, is_visible_mailbox,
    mailbox_row, name_of, special_use_holders, uses_of,
};

/// The properties to set. `None` leaves one as it is, or at its default.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct MailboxSettings {
    /// The parent; 0 is the top level.
    #[n(0)]
    pub parent: Option<MailboxId>,
    /// The last part of the name.
    #[n(1)]
    pub leaf: Option<String>,
    /// Its special uses.
    #[n(2)]
    pub uses: Option<BTreeSet<SpecialUse>>,
    /// Whether it may take them from another mailbox.
    #[n(3)]
    pub takes_uses: bool,
    /// Where clients list it.
    #[n(4)]
    pub sort_order: Option<u32>,
    /// Whether its name is subscribed.
    #[n(5)]
    pub is_subscribed: Option<bool>,
}

impl MailboxSettings {
    /// The first level that can apply them.
    pub(super) fn level(&self) -> Level {
        level_with_uses(Level::JMAP, self.uses.iter().flatten())
    }

    pub(super) fn create(&self, buffer: &mut WriteBuffer<'_, '_>, account: AccountId) -> Result<Outcome, Failure> {
        let (parent, leaf) = (self.parent.unwrap_or(TOP), self.leaf.as_deref().unwrap_or_default());
        let name = full_name(buffer, account, parent, leaf)?;
        if child(buffer, account, parent, name.leaf())?.is_some() {
            return Err(Rejection::MailboxExists.into());
        }
        self.check_uses(buffer, account, None)?;
        let create = CreateMailbox { account, name };
        let id = create.apply(buffer)?;
        self.set_others(buffer, account, id, create.name)?;
        Ok(Outcome::Mailbox(id))
    }

    pub(super) fn update(
        &self,
        buffer: &mut WriteBuffer<'_, '_>,
        account: AccountId,
        id: MailboxId,
    ) -> Result<Outcome, Failure> {
        check_exists(buffer, account, id)?;
        let row = mailbox_row(buffer, account, id)?;
        let from = full_name(buffer, account, row.parent, &row.leaf)?;
        let leaf = self.leaf.as_ref().unwrap_or(&row.leaf);
        let to = full_name(buffer, account, self.parent.unwrap_or(row.parent), leaf)?;
        self.check_uses(buffer, account, Some(id))?;
        let mut settings = self.clone();
        if from != to {
            if id == INBOX {
                return Err(Rejection::InboxStays.into());
            }
            // A use that the mailbox has by its name would be lost with that name.
            let uses = uses_held_by(buffer, account, id)?;
            RenameMailbox {
                account,
                from,
                to: to.clone(),
            }
            .apply(buffer)?;
            let is_deleted = is_in_trash(&all_mailboxes(buffer, account)?, self.parent.unwrap_or(row.parent));
            settings.uses = settings.uses.or((!uses.is_empty() && !is_deleted).then_some(uses));
        }
        settings.set_others(buffer, account, id, to)?;
        Ok(Outcome::Done)
    }

    fn check_uses(&self, rows: &impl Rows, account: AccountId, id: Option<MailboxId>) -> Result<(), Failure> {
        let Some(uses) = self.uses.as_ref().filter(|uses| !uses.is_empty() && !self.takes_uses) else {
            return Ok(());
        };
        let holders = special_use_holders(&all_mailboxes(rows, account)?);
        if uses
            .iter()
            .filter_map(|special| holders.get(special))
            .any(|holder| Some(*holder) != id)
        {
            Err(Rejection::UseTaken.into())
        } else {
            Ok(())
        }
    }

    /// Sets everything but the name.
    fn set_others(
        &self,
        buffer: &mut WriteBuffer<'_, '_>,
        account: AccountId,
        id: MailboxId,
        name: MailboxName,
    ) -> Result<(), Failure> {
        if let Some(subscribed) = self.is_subscribed {
            SetSubscription {
                account,
                name,
                subscribed,
            }
            .apply(buffer)?;
        }
        if let Some(uses) = &self.uses
            && *uses != uses_held_by(buffer, account, id)?
        {
            let mut txn = AccountTxn::begin(buffer, account)?;
            assign_uses(&mut txn, uses, Some(id), OtherUses::Clear)?;
            txn.finish();
        }
        if let Some(sort_order) = self.sort_order {
            let mut txn = AccountTxn::begin(buffer, account)?;
            txn.mailbox(id)?.sort_order = (sort_order > 0).then_some(sort_order);
            txn.finish_quietly();
        }
        Ok(())
    }
}

pub(super) fn destroy(
    buffer: &mut WriteBuffer<'_, '_>,
    account: AccountId,
    id: MailboxId,
    fate: DeletedMailFate,
    with_mail: bool,
) -> Result<Outcome, Failure> {
    check_exists(buffer, account, id)?;
    let row = mailbox_row(buffer, account, id)?;
    if id == INBOX {
        Err(Rejection::InboxStays.into())
    } else if has_known_children(buffer, account, id)? {
        Err(Rejection::HasChildren.into())
    } else if !with_mail && row.messages > row.deleted {
        Err(Rejection::MailboxNotEmpty.into())
    } else {
        delete_mailbox(buffer, account, id, fate).map(|()| Outcome::Done)
    }
}

/// Whether `id` has children that count for the sender of the command. Others stay, below a placeholder.
fn has_known_children(buffer: &WriteBuffer<'_, '_>, account: AccountId, id: MailboxId) -> Result<bool, Failure> {
    let has_children = !buffer.is_empty(&key::children(account, id))?;
    match buffer.actor() {
        Some(actor) if has_children => Ok(!Visitor::new(buffer, account, &actor).ignores_children_of(id)?),
        _ => Ok(has_children),
    }
}

fn check_exists(rows: &impl Rows, account: AccountId, id: MailboxId) -> Result<(), Failure> {
    if is_visible_mailbox(rows, account, id)? {
        Ok(())
    } else {
        Err(Rejection::NoSuchObject.into())
    }
}

fn uses_held_by(rows: &impl Rows, account: AccountId, id: MailboxId) -> Result<BTreeSet<SpecialUse>, Failure> {
    let row = mailbox_row(rows, account, id)?;
    Ok(BTreeSet::from_iter(uses_of(rows, account, &row)?))
}

fn full_name(rows: &impl Rows, account: AccountId, parent: MailboxId, leaf: &str) -> Result<MailboxName, Failure> {
    if leaf.is_empty() || leaf.contains(SEPARATOR) {
        return Err(Rejection::Malformed.into());
    }
    let name = match parent {
        TOP => leaf.to_owned(),
        _ if !is_visible_mailbox(rows, account, parent)? => return Err(Rejection::NoSuchMailbox.into()),
        _ => format!("{}{SEPARATOR}{leaf}", name_of(rows, account, parent)?),
    };
    Ok(MailboxName::new(&name).map_err(|_| Rejection::Limit(LimitKind::NameLength))?)
}
