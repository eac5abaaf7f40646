//! Keeps a reader from giving a shared mailbox a name that brings a special use.
//!
//! At the top level or directly below INBOX, a mailbox such as `Sent` may get that use by its name. The owner's clients would then
//! file mail there that its grantees were never given. So a reader of single mailboxes gives no such name, and a reader of the whole
//! account gives none to a mailbox that is shared with others. A manager of the account may.
//!
//! `apply` checks this from level 26 on. For a group at level 25, `front/special_names.rs` applies the same rules.

use mail_model::{AccountId, Grantee, Level, MailboxName};

use crate::actor::{Actor, Grants};
use crate::record::MailboxRow;
use crate::rejection::Rejection;
use crate::rows::{Failure, Rows, WriteBuffer};
use crate::state::{allow_if, find, mailbox_row, use_of};

/// Whether a mailbox may get a special use by this name.
pub(crate) fn brings_use(name: &MailboxName) -> bool {
    use_of(name.leaf()).is_some() && name.parent().is_none_or(|parent| parent.is_inbox())
}

/// Whether somebody would get more mail to read if `actor` gave a special use to a mailbox with these grants.
pub(crate) fn exposes_mail(actor: &Actor, grants: &Grants) -> bool {
    !actor.reads_all() || grants.keys().any(|grantee| *grantee != Grantee::Account(actor.account))
}

/// The part of a new name that brings a special use: the whole name, or that of an ancestor.
pub(crate) struct SpecialName {
    pub(crate) name: MailboxName,
    /// The existing mailbox whose grants a mailbox with that name would get.
    pub(crate) granting: Option<MailboxName>,
    is_ancestor: bool,
}

impl SpecialName {
    /// Finds it in the name that CREATE, or RENAME of `renamed`, is about to give.
    pub(crate) fn of(new_name: &MailboxName, renamed: Option<&MailboxName>) -> Option<Self> {
        let name = std::iter::successors(Some(new_name.clone()), MailboxName::parent).find(brings_use)?;
        let is_ancestor = name != *new_name;
        let granting = match renamed {
            Some(renamed) if !is_ancestor => Some(renamed.clone()),
            _ => name.parent(),
        };
        Some(Self {
            name,
            granting,
            is_ancestor,
        })
    }

    /// Whether the command leaves an existing mailbox of that name as it is. CREATE makes a placeholder selectable.
    pub(crate) fn leaves_existing(&self, is_placeholder: bool) -> bool {
        self.is_ancestor || !is_placeholder
    }
}

/// Checks that the sender of a CREATE, or of a RENAME of `renamed`, may give `name`, which has to be in its normal form.
pub(crate) fn check_special_name(
    buffer: &WriteBuffer<'_, '_>,
    account: AccountId,
    name: &MailboxName,
    renamed: Option<&MailboxName>,
) -> Result<(), Failure> {
    let is_in_force = buffer.level() >= Level::SHARED_FOLDER_CHECKS;
    let Some(actor) = buffer.actor().filter(|actor| is_in_force && !actor.manages_all()) else {
        return Ok(());
    };
    let Some(special) = SpecialName::of(name, renamed) else {
        return Ok(());
    };
    let grants = match &special.granting {
        Some(granting) => row_named(buffer, account, granting)?.and_then(|row| row.grants),
        None => None,
    };
    if exposes_mail(&actor, &grants.unwrap_or_default()) {
        let existing = row_named(buffer, account, &special.name)?;
        allow_if(existing.is_some_and(|row| special.leaves_existing(row.no_select)))?;
    }
    Ok(())
}

fn row_named(rows: &impl Rows, account: AccountId, name: &MailboxName) -> Result<Option<MailboxRow>, Failure> {
    match find(rows, account, name) {
        Err(Failure::Rejected(Rejection::NoSuchMailbox)) => Ok(None),
        found => mailbox_row(rows, account, found?).map(Some),
    }
}
