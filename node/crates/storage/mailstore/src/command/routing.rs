//! Which account a command is for, and whether it can follow that account to another group.

use mail_model::AccountId;

use super::{AnyCommand, AppendToSelected, Operation};
use crate::state::BodySource;

impl AnyCommand {
    /// The account that must be live in the group. `None` for a command to the group itself.
    pub fn account(&self) -> Option<AccountId> {
        Some(match self {
            Self::EnsureAccount(command) => command.account,
            Self::RecreateAccount(command) => command.ensure.account,
            Self::AppendMessages(command) => command.account,
            Self::CopyMessages(command) => command.account,
            Self::MoveMessages(command) => command.account,
            Self::StoreFlags(command) => command.account,
            Self::Expunge(command) => command.account,
            Self::Pop3Quit(command) => command.account,
            Self::CreateMailbox(command) => command.account,
            Self::DeleteMailbox(command) => command.account,
            Self::RenameMailbox(command) => command.account,
            Self::SetSubscription(command) => command.account,
            Self::AdvanceRecent(command) => command.account,
            Self::LockMaildrop(command) => command.account,
            Self::UnlockMaildrop(command) => command.account,
            Self::SetQuota(command) => command.account,
            Self::RestoreSubmission(command) => command.account,
            Self::HoldMessage(command) => command.account,
            Self::HoldItem(command) => command.account,
            Self::RecordSending(command) => command.account,
            Self::EraseAccount(command) => command.account,
            Self::AssignSpecialUse(command) => command.account,
            Self::SetMetadata(command) => command.account,
            Self::Acting(command) => command.account,
            Self::ChangeGrants(command) => command.account,
            Self::RemoveGrants(command) => command.account,
            Self::SetReaderChoices(command) => command.account,
            Self::RemoveMessages(command) => command.account,
            Self::Undelete(command) => command.account,
            Self::PurgeMessages(command) => command.account,
            Self::RestoreMailbox(command) => command.account,
            Self::RestoreMessages(command) => command.account,
            Self::PrepareImport(command) => command.account,
            Self::ImportMessages(command) => command.account,
            Self::UpdateImported(command) => command.account,
            Self::FinishImport(command) => command.account,
            Self::RecordImportedGrants(command) => command.account,
            Self::ChangeScripts(command) => command.account,
            Self::ChangeWebSessions(command) => command.account,
            Self::ChangePush(command) => command.account,
            Self::ChangeShareNotifications(command) => command.account,
            Self::ChangeList(command) => command.account,
            Self::ScheduleList(command) => command.account,
            Self::StartChangeLog(command) => command.account,
            Self::ChangeObjects(command) => command.account,
            Self::ChangeCollections(command) => command.account,
            Self::CopyStep(command) => command.copy.account,
            Self::CreateWithUses(command) => command.create.account,
            Self::AppendToSelected(command) => command.0.account,
            Self::StoreUnchanged(command) => command.store.account,
            Self::ExpungeRetaining(command) => command.0.account,
            Self::Pop3QuitRetaining(command) => command.0.account,
            Self::DeleteMailboxRetaining(command) => command.0.account,
            // These check each of their accounts themselves.
            Self::Deliver(_)
            | Self::CloseDeliveries(_)
            | Self::ChangeMove(_)
            | Self::CreateAccounts(_)
            | Self::SetHolds(_) => return None,
            Self::UploadPiece(_)
            | Self::AbortUpload(_)
            | Self::Sweep(_)
            | Self::Enqueue(_)
            | Self::RetryQueued(_)
            | Self::CompleteQueued(_)
            | Self::ResumeAfterRecovery(_)
            | Self::EnqueueOutbound(_)
            | Self::ClaimOutbound(_)
            | Self::RenewClaims(_)
            | Self::ReleaseClaims(_)
            | Self::SettleOutbound(_)
            | Self::ChangeOutbound(_)
            | Self::PurgeDeleted(_)
            | Self::Reopen(_)
            | Self::RetainUndeliverable(_)
            | Self::RemoveUndeliverable(_)
            | Self::CompleteReplies(_) => return None,
        })
    }

    /// Whether the command means something else in another group. Above all, the id of a stored body is another person's mail
    /// there.
    pub(crate) fn is_bound_to_group(&self) -> bool {
        let is_stored = |source: &BodySource| matches!(source, BodySource::Stored { .. });
        match self {
            Self::AppendMessages(command) | Self::AppendToSelected(AppendToSelected(command)) => {
                command.messages.iter().any(|item| is_stored(&item.source))
            }
            Self::ImportMessages(command) => command.messages.iter().any(|(_, item)| is_stored(&item.source)),
            Self::ChangeObjects(command) => command.operations.iter().any(|operation| match operation {
                Operation::CreateEmail(email) => is_stored(&email.item.source),
                Operation::StoreBlob(source) => is_stored(source),
                _ => false,
            }),
            Self::ChangeList(command) => {
                command.new_body.iter().any(is_stored)
                    || command.step.added.iter().any(|message| message.body.is_some())
                    || command.step.copies.iter().any(|copies| copies.body.is_some())
            }
            Self::RestoreSubmission(command) => is_stored(&command.source),
            Self::HoldMessage(command) => is_stored(&command.source),
            Self::RestoreMessages(_) | Self::ScheduleList(_) => true,
            _ => self.account().is_none(),
        }
    }
}
