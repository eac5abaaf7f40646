//! What each operation needs if somebody other than the owner sends it.
//!
//! For such a person an email consists of its copies in readable mailboxes, so other copies never change.

use mail_model::{AccountId, FlagSet, MailboxId, Rights, SpecialUse, SubmissionId};

use super::{MailboxSettings, Operation, SubmissionStep};
use crate::record::SubmissionRequest;
use crate::rejection::Rejection;
use crate::rows::{Failure, Rows, WriteBuffer};
use crate::state::{REVEALING_RIGHTS, TOP, Visitor, allow_if, mailbox_row, settable_flags, submission_row};

impl Operation {
    /// Checks that `visitor` may send the operation, and returns it without the parts that do not concern the owner's data.
    pub(super) fn permitted_for(mut self, visitor: &Visitor<'_, WriteBuffer<'_, '_>>) -> Result<Self, Failure> {
        match &mut self {
            Self::CreateEmail(new) => {
                for mailbox in &new.mailboxes {
                    let rights = visitor.require(*mailbox, Rights::INSERT)?;
                    new.item.flags = settable_flags(rights, &new.item.flags);
                }
                new.item.pop3 = None;
            }
            Self::UpdateEmail(update) => {
                allow_if(update.snooze.is_none() || visitor.actor.may_snooze())?;
                for mailbox in &update.added_mailboxes {
                    if !visitor.rights(*mailbox)?.intersects(REVEALING_RIGHTS | Rights::INSERT) {
                        return Err(Rejection::NoSuchMailbox.into());
                    }
                }
            }
            // Its copies decide, as do those of an update; see `require_in_each`.
            Self::DestroyEmail(_) => {}
            Self::CreateMailbox(settings) => permit_creation(visitor, settings)?,
            Self::UpdateMailbox(id, settings) => permit_update(visitor, *id, settings)?,
            Self::DestroyMailbox(id, _) => allow_if(known_rights(visitor, *id)?.contains(Rights::DELETE_MAILBOX))?,
            Self::SetIdentity(..) => allow_if(visitor.actor.manages_all())?,
            Self::Submit(new) => allow_if(visitor.actor.may_submit() && is_delegate(visitor, &new.request))?,
            Self::AdvanceSubmission(id, step) => permit_step(visitor, *id, step)?,
            Self::StoreBlob(_) => return Err(Rejection::Forbidden.into()),
        }
        Ok(self)
    }
}

fn is_delegate(visitor: &Visitor<'_, impl Rows>, request: &SubmissionRequest) -> bool {
    request.delegate.is_some_and(|it| it.account == visitor.actor.account)
}

/// A delegate keeps control of the own submissions after the right has ended, so that a running attempt can record its result.
fn permit_step(visitor: &Visitor<'_, impl Rows>, id: SubmissionId, step: &SubmissionStep) -> Result<(), Failure> {
    use SubmissionStep as Step;
    let row = submission_row(visitor.rows, visitor.account, id)?;
    let is_own = row.is_some_and(|row| is_delegate(visitor, &row.request));
    if !is_own && !visitor.actor.may_submit() {
        return Err(Rejection::NoSuchObject.into());
    }
    Ok(allow_if(match step {
        Step::Cancel | Step::Hide => is_own || visitor.actor.manages_all(),
        Step::Finish(_) | Step::RecordProgress(_) | Step::Withdraw => is_own,
        Step::Claim | Step::Hold(_) | Step::CheckPassword(_) | Step::MarkReported | Step::Release(_) | Step::Remove => {
            false
        }
    })?)
}

/// Checks that the sender of the command has `needed` in each of `mailboxes`.
pub(super) fn require_in_each(
    buffer: &WriteBuffer<'_, '_>,
    account: AccountId,
    mailboxes: impl IntoIterator<Item = MailboxId>,
    needed: Rights,
) -> Result<(), Failure> {
    let Some(actor) = buffer.actor() else { return Ok(()) };
    let visitor = Visitor::new(buffer, account, &actor);
    for mailbox in mailboxes {
        allow_if(visitor.rights(mailbox)?.contains(needed))?;
    }
    Ok(())
}

/// The rights that it takes to change the flags of a message from `old` to `new`.
pub(super) fn rights_to_change(old: &FlagSet, new: &FlagSet) -> Rights {
    let changed = old.system.without(new.system) | new.system.without(old.system);
    let has_same_keywords =
        old.keywords.len() == new.keywords.len() && old.keywords.iter().all(|it| new.keywords.contains(it));
    let for_keywords = if has_same_keywords { Rights::NONE } else { Rights::WRITE };
    let for_flags = [Rights::SEEN, Rights::WRITE, Rights::DELETE_MESSAGES].into_iter();
    let for_flags = for_flags.filter(|right| changed.without(right.changeable_flags()) != changed);
    for_flags.fold(for_keywords, Rights::union)
}

/// The rights on a mailbox that an operation names by id.
fn known_rights(visitor: &Visitor<'_, WriteBuffer<'_, '_>>, id: MailboxId) -> Result<Rights, Failure> {
    let rights = visitor.rights(id)?;
    if !rights.intersects(REVEALING_RIGHTS) || visitor.is_hidden_placeholder(id)? {
        return Err(Rejection::NoSuchObject.into());
    }
    Ok(rights)
}

fn require_parent(visitor: &Visitor<'_, impl Rows>, parent: MailboxId) -> Result<(), Failure> {
    if parent == TOP {
        return Ok(allow_if(visitor.actor.rights.contains(Rights::CREATE))?);
    }
    visitor.require(parent, Rights::CREATE).map(drop)
}

/// Subscription and order are the reader's, and are stored in the reader's account.
fn permit_settings(visitor: &Visitor<'_, impl Rows>, settings: &mut MailboxSettings) -> Result<(), Rejection> {
    (settings.is_subscribed, settings.sort_order) = (None, None);
    allow_if(settings.uses.is_none() || visitor.actor.manages_all())
}

fn permit_creation(visitor: &Visitor<'_, impl Rows>, settings: &mut MailboxSettings) -> Result<(), Failure> {
    let parent = settings.parent.unwrap_or(TOP);
    require_parent(visitor, parent)?;
    visitor.require_no_hidden_child(parent, settings.leaf.as_deref().unwrap_or_default())?;
    settings.uses.take_if(|uses| uses.is_empty());
    // Whoever may snooze needs that mailbox. Below another one it would inherit grants, which expose what the owner snoozes.
    let may_add_snoozed = visitor.actor.may_snooze() && parent == TOP && !settings.takes_uses;
    let only_snoozed = (settings.uses).take_if(|uses| may_add_snoozed && uses.iter().eq(&[SpecialUse::Snoozed]));
    permit_settings(visitor, settings)?;
    settings.uses = settings.uses.take().or(only_snoozed);
    Ok(())
}

fn permit_update(
    visitor: &Visitor<'_, WriteBuffer<'_, '_>>,
    id: MailboxId,
    settings: &mut MailboxSettings,
) -> Result<(), Failure> {
    known_rights(visitor, id)?;
    let row = mailbox_row(visitor.rows, visitor.account, id)?;
    // A mailbox whose parent is hidden seems to be at the top level.
    if settings.parent == Some(TOP) && !visitor.rights(row.parent)?.contains(Rights::PRESET_READ) {
        settings.parent = None;
    }
    let parent = settings.parent.unwrap_or(row.parent);
    let leaf = settings.leaf.as_ref().unwrap_or(&row.leaf);
    if (parent, leaf) != (row.parent, &row.leaf) {
        let moves_hidden = visitor.require_renamable(id)?;
        if parent != row.parent {
            require_parent(visitor, parent)?;
        }
        visitor.require_no_hidden_child(parent, leaf)?;
        if moves_hidden {
            visitor.require_no_move_into_trash(id, parent)?;
        }
    }
    Ok(permit_settings(visitor, settings)?)
}
