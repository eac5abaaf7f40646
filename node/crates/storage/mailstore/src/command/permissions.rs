//! What each command needs if somebody other than the owner sends it (RFC 4314, section 4).
//!
//! `CreateMailbox` and `RenameMailbox` also check the new name themselves; see `state/special_names.rs`.
//!
//! Invariant: the match has no wildcard, so a new command does not compile until it has a rule. If in doubt, it is for the owner.

use mail_model::{EntryName, FlagSet, MailboxId, MailboxName, Rights};

use super::{
    AnyCommand, AppendMessages, CopyMessages, CopyStep, CreateWithUses, Retaining, SetMetadata, StoreFlags, StoreMode,
    StoreUnchanged,
};
use crate::rejection::Rejection;
use crate::rows::{Failure, Rows, WriteBuffer};
use crate::state::{Visitor, allow_if, find, settable_flags};

impl AnyCommand {
    /// Checks that `visitor` may send the command, and returns it without the flags that the visitor may not set.
    pub(super) fn permitted_for(mut self, visitor: &Visitor<'_, WriteBuffer<'_, '_>>) -> Result<Self, Failure> {
        let id_of = |name: &MailboxName| find(visitor.rows, visitor.account, name);
        match &mut self {
            Self::AppendMessages(append) => permit_append(visitor, append)?,
            Self::CopyMessages(copy) | Self::CopyStep(CopyStep { copy, .. }) => {
                let CopyMessages { from, to, .. } = *copy;
                permit_transfer(visitor, (from, to), Rights::NONE)?;
            }
            Self::MoveMessages(command) => permit_transfer(visitor, (command.from, command.to), Rights::REMOVE)?,
            Self::RemoveMessages(command) => {
                visitor.require_in_selected(command.mailbox, Rights::REMOVE)?;
            }
            Self::StoreFlags(store) | Self::StoreUnchanged(StoreUnchanged { store, .. }) => {
                permit_store(visitor, store)?;
            }
            Self::Expunge(command) | Self::ExpungeRetaining(Retaining(command)) => {
                visitor.require_in_selected(command.mailbox, Rights::EXPUNGE)?;
            }
            Self::CreateMailbox(create) => {
                visitor.require_free_name(&create.name)?;
            }
            Self::CreateWithUses(CreateWithUses { create, uses }) => {
                visitor.require_free_name(&create.name)?;
                allow_if(uses.is_empty() || visitor.actor.manages_all())?;
            }
            Self::DeleteMailbox(command) | Self::DeleteMailboxRetaining(Retaining(command)) => {
                visitor.require(id_of(&command.name)?, Rights::DELETE_MAILBOX)?;
            }
            Self::RenameMailbox(command) => {
                let id = id_of(&command.from)?;
                let moves_hidden = visitor.require_renamable(id)?;
                let new_ancestor = visitor.require_free_name(&command.to)?;
                if moves_hidden {
                    visitor.require_no_move_into_trash(id, new_ancestor)?;
                }
            }
            Self::SetMetadata(command) => permit_metadata(visitor, command)?,
            Self::AssignSpecialUse(_) | Self::ChangeScripts(_) => allow_if(visitor.actor.manages_all())?,
            // It changes nothing that a client can see.
            Self::StartChangeLog(_) => {}
            // These check each operation or grant, with the state that the previous one has left.
            Self::ChangeObjects(_) | Self::ChangeCollections(_) | Self::ChangeGrants(_) => {}
            Self::Acting(_)
            | Self::RemoveGrants(_)
            | Self::SetReaderChoices(_)
            | Self::EnsureAccount(_)
            | Self::RecreateAccount(_)
            | Self::CreateAccounts(_)
            | Self::Deliver(_)
            | Self::UploadPiece(_)
            | Self::AbortUpload(_)
            | Self::Pop3Quit(_)
            | Self::Pop3QuitRetaining(_)
            | Self::SetSubscription(_)
            | Self::AdvanceRecent(_)
            | Self::AppendToSelected(_)
            | Self::LockMaildrop(_)
            | Self::UnlockMaildrop(_)
            | Self::SetQuota(_)
            | Self::SetHolds(_)
            | Self::RestoreSubmission(_)
            | Self::HoldMessage(_)
            | Self::HoldItem(_)
            | Self::Sweep(_)
            | Self::CloseDeliveries(_)
            | Self::Enqueue(_)
            | Self::RetryQueued(_)
            | Self::CompleteQueued(_)
            | Self::ResumeAfterRecovery(_)
            | Self::EraseAccount(_)
            | Self::EnqueueOutbound(_)
            | Self::ClaimOutbound(_)
            | Self::RenewClaims(_)
            | Self::ReleaseClaims(_)
            | Self::SettleOutbound(_)
            | Self::ChangeOutbound(_)
            | Self::RecordSending(_)
            | Self::Undelete(_)
            | Self::PurgeMessages(_)
            | Self::PurgeDeleted(_)
            | Self::RestoreMailbox(_)
            | Self::RestoreMessages(_)
            | Self::Reopen(_)
            | Self::RetainUndeliverable(_)
            | Self::RemoveUndeliverable(_)
            | Self::PrepareImport(_)
            | Self::RecordImportedGrants(_)
            | Self::ImportMessages(_)
            | Self::UpdateImported(_)
            | Self::FinishImport(_)
            | Self::CompleteReplies(_)
            | Self::ChangeWebSessions(_)
            | Self::ChangeList(_)
            | Self::ScheduleList(_)
            | Self::ChangePush(_)
            | Self::ChangeShareNotifications(_)
            | Self::ChangeMove(_) => return Err(Rejection::Forbidden.into()),
        }
        Ok(self)
    }
}

fn permit_append(visitor: &Visitor<'_, impl Rows>, append: &mut AppendMessages) -> Result<(), Failure> {
    let rights = visitor.require(append.mailbox, Rights::INSERT)?;
    for item in &mut append.messages {
        item.flags = settable_flags(rights, &item.flags);
        item.pop3 = None;
    }
    Ok(())
}

/// Each copy loses the flags that may not be set in `to` when it is made.
fn permit_transfer(
    visitor: &Visitor<'_, impl Rows>,
    (from, to): (MailboxId, MailboxId),
    needed_in_source: Rights,
) -> Result<(), Failure> {
    visitor.require_in_selected(from, needed_in_source)?;
    visitor.require(to, Rights::INSERT).map(drop)
}

/// STORE fails only if it may change none of its flags. Each message keeps the flags that may not be changed.
fn permit_store(visitor: &Visitor<'_, impl Rows>, store: &mut StoreFlags) -> Result<(), Failure> {
    let rights = visitor.require_in_selected(store.mailbox, Rights::NONE)?;
    let permitted = settable_flags(rights, &store.flags);
    allow_if(match store.mode {
        StoreMode::Replace => !rights.changeable_flags().is_empty(),
        StoreMode::Add | StoreMode::Remove => permitted != FlagSet::default() || permitted == store.flags,
    })?;
    store.flags = permitted;
    Ok(())
}

/// Private entries and those of the server are the owner's.
fn permit_metadata(visitor: &Visitor<'_, impl Rows>, command: &SetMetadata) -> Result<(), Failure> {
    let name = command.mailbox.as_ref().ok_or(Rejection::Forbidden)?;
    let mailbox = find(visitor.rows, visitor.account, name)?;
    visitor.require(mailbox, Rights::LOOKUP | Rights::WRITE)?;
    allow_if(command.entries.keys().all(EntryName::is_shared))?;
    Ok(allow_if(command.uses.is_none() || visitor.actor.manages_all())?)
}
