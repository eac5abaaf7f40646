//! AssignSpecialUse and CreateWithUses: the user assigns a special use to a mailbox (RFC 6154). The last assignment wins. It survives
//! renames and ends when the mailbox is deleted.

use std::collections::BTreeSet;

use mail_model::{AccountId, Level, MailboxId, MailboxName, SpecialUse};
use minicbor::{Decode, Encode};

use crate::command::{CreateMailbox, GroupCommand};
use crate::rejection::Rejection;
use crate::rows::{Failure, WriteBuffer};
use crate::state::{AccountTxn, INBOX, all_mailboxes, find, special_use_holders};

/// Assigns a special use to an existing mailbox.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct AssignSpecialUse {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The use.
    #[n(1)]
    pub special_use: SpecialUse,
    /// Its mailbox; `None` reverts to detection by mailbox name.
    #[n(2)]
    pub mailbox: Option<MailboxName>,
}

/// `CREATE name (USE (...))`: creates the mailbox with all its uses, or not at all.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct CreateWithUses {
    /// The mailbox.
    #[n(0)]
    pub create: CreateMailbox,
    /// Its uses.
    #[n(1)]
    pub uses: BTreeSet<SpecialUse>,
}

impl GroupCommand for AssignSpecialUse {
    type Reply = ();

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<(), Failure> {
        let mut account = AccountTxn::begin(buffer, self.account)?;
        let chosen = self
            .mailbox
            .as_ref()
            .map(|name| find(account.buffer, self.account, name));
        assign_uses(
            &mut account,
            &BTreeSet::from([self.special_use]),
            chosen.transpose()?,
            OtherUses::Keep,
        )?;
        account.finish();
        Ok(())
    }

    fn level(&self) -> Level {
        level_with_uses(Level::ACCOUNT_RULES, [&self.special_use])
    }
}

impl GroupCommand for CreateWithUses {
    type Reply = MailboxId;

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<MailboxId, Failure> {
        let id = self.create.apply(buffer)?;
        let mut account = AccountTxn::begin(buffer, self.create.account)?;
        assign_uses(&mut account, &self.uses, Some(id), OtherUses::Keep)?;
        // Creating the mailbox already advanced the modseq; a command does so only once (DESIGN M3).
        account.finish_quietly();
        Ok(id)
    }

    fn level(&self) -> Level {
        level_with_uses(Level::ACCOUNT_RULES, &self.uses)
    }
}

/// The level of a command that names these uses, and otherwise needs `level`. Older releases cannot decode a newer use.
pub(super) fn level_with_uses<'a>(level: Level, uses: impl IntoIterator<Item = &'a SpecialUse>) -> Level {
    let levels = uses.into_iter().map(|special| match special {
        SpecialUse::Drafts | SpecialUse::Sent | SpecialUse::Junk | SpecialUse::Trash | SpecialUse::Archive => level,
        SpecialUse::Snoozed => Level::SNOOZE,
    });
    levels.fold(level, Level::max)
}

/// Whether the chosen mailbox retains its other special uses.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum OtherUses {
    Keep,
    Clear,
}

/// Removes `uses` from all other mailboxes, and assigns them to `chosen`.
pub(super) fn assign_uses(
    account: &mut AccountTxn<'_, '_, '_>,
    uses: &BTreeSet<SpecialUse>,
    chosen: Option<MailboxId>,
    others: OtherUses,
) -> Result<(), Failure> {
    let mut mailboxes = all_mailboxes(account.buffer, account.account)?;
    for row in mailboxes.values_mut() {
        let old_uses = row.chosen_uses.take().unwrap_or_default();
        let clears_other_uses = Some(row.id) == chosen && others == OtherUses::Clear;
        let new_uses = if clears_other_uses {
            uses.clone()
        } else if Some(row.id) == chosen {
            &old_uses | uses
        } else {
            &old_uses - uses
        };
        let was_inherited = row
            .special_use
            .take_if(|special| clears_other_uses || uses.contains(special))
            .is_some();
        let is_changed = was_inherited || new_uses != old_uses;
        row.chosen_uses = (!new_uses.is_empty()).then_some(new_uses);
        if is_changed {
            account.touch(row.id)?.clone_from(row);
        }
    }
    let Some(id) = chosen else { return Ok(()) };
    account.selectable_mailbox(id)?;
    account.check_writable(id)?;
    let holders = special_use_holders(&mailboxes);
    for special in uses {
        // Mail clients empty Trash and Junk automatically.
        let empties_inbox = id == INBOX && matches!(special, SpecialUse::Trash | SpecialUse::Junk);
        if empties_inbox || holders.get(special) != Some(&id) {
            return Err(Rejection::UnfitForUse.into());
        }
    }
    let keeps_other_use = holders
        .iter()
        .any(|(special, holder)| *holder == id && !uses.contains(special));
    if keeps_other_use && others == OtherUses::Clear {
        return Err(Rejection::UseByName.into());
    }
    Ok(())
}
