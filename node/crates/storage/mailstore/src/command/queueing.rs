//! Which commands add rows to the outbound queue. The node that proposes one must then follow that queue.
//!
//! Invariant: only such a command adds a row. The compiler asks for a decision about each new command, and a test checks the
//! decision against the golden logs, which have every command.

use super::AnyCommand;

impl AnyCommand {
    /// Whether the command may add outbound rows.
    pub fn may_queue_outbound(&self) -> bool {
        match self {
            // A proposer asks before it wraps a command.
            Self::EnqueueOutbound(_) | Self::Acting(_) => true,
            Self::ChangeList(command) => {
                let mut copies = command.step.copies.iter().flat_map(|post| &post.copies);
                copies.any(|copy| !copy.remote.is_empty())
            }
            Self::Deliver(deliver) => {
                let recipients = deliver.recipients.iter();
                let mut actions = recipients.filter_map(|to| to.filtering.as_ref()?.actions.as_ref());
                actions.any(|actions| {
                    actions.remote_redirects.is_some()
                        || actions.edited.iter().any(|edited| edited.remote_redirects.is_some())
                })
            }
            Self::EnsureAccount(_)
            | Self::RecreateAccount(_)
            | Self::CreateAccounts(_)
            | Self::AppendMessages(_)
            | Self::UploadPiece(_)
            | Self::AbortUpload(_)
            | Self::CopyMessages(_)
            | Self::MoveMessages(_)
            | Self::StoreFlags(_)
            | Self::Expunge(_)
            | Self::Pop3Quit(_)
            | Self::CreateMailbox(_)
            | Self::DeleteMailbox(_)
            | Self::RenameMailbox(_)
            | Self::SetSubscription(_)
            | Self::AdvanceRecent(_)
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
            | Self::CopyStep(_)
            | Self::AssignSpecialUse(_)
            | Self::CreateWithUses(_)
            | Self::AppendToSelected(_)
            | Self::ClaimOutbound(_)
            | Self::RenewClaims(_)
            | Self::ReleaseClaims(_)
            | Self::SettleOutbound(_)
            | Self::ChangeOutbound(_)
            | Self::RecordSending(_)
            | Self::StoreUnchanged(_)
            | Self::SetMetadata(_)
            | Self::ChangeGrants(_)
            | Self::RemoveGrants(_)
            | Self::SetReaderChoices(_)
            | Self::RemoveMessages(_)
            | Self::ExpungeRetaining(_)
            | Self::Pop3QuitRetaining(_)
            | Self::DeleteMailboxRetaining(_)
            | Self::Undelete(_)
            | Self::PurgeMessages(_)
            | Self::PurgeDeleted(_)
            | Self::RestoreMailbox(_)
            | Self::RestoreMessages(_)
            | Self::Reopen(_)
            | Self::RetainUndeliverable(_)
            | Self::RemoveUndeliverable(_)
            | Self::PrepareImport(_)
            | Self::ImportMessages(_)
            | Self::UpdateImported(_)
            | Self::FinishImport(_)
            | Self::RecordImportedGrants(_)
            | Self::ChangeScripts(_)
            | Self::CompleteReplies(_)
            | Self::ChangeWebSessions(_)
            | Self::ScheduleList(_)
            | Self::StartChangeLog(_)
            | Self::ChangeObjects(_)
            | Self::ChangePush(_)
            | Self::ChangeShareNotifications(_)
            | Self::ChangeCollections(_)
            | Self::ChangeMove(_) => false,
        }
    }
}
