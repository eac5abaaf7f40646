//! Tasks that become due at a log time. Only the due row of a deleted mailbox may have a value.
//!
//! Invariant: variant numbers are never reused. A row of an unknown kind stops the replica, because a newer release wrote it.

use mail_model::{AccountId, MailboxId, SubmissionId, Uid, UploadedBlobId};
use minicbor::{Decode, Encode};

use super::Originator;
use crate::id::{DeliveryKey, RememberedId, SenderToken, UploadId};

/// A scheduled task.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub enum Due {
    /// The retention of an expunged message's body ends.
    #[n(0)]
    RetainedBody(#[n(0)] AccountId, #[n(1)] MailboxId, #[n(2)] Uid),
    /// The tombstone of an expunged message expires.
    #[n(1)]
    Tombstone(#[n(0)] AccountId, #[n(1)] MailboxId, #[n(2)] Uid),
    /// Check whether the upload has been idle for an hour.
    #[n(2)]
    Upload(#[n(0)] UploadId),
    /// Remove more rows of a deleted mailbox.
    #[n(3)]
    DeletedMailbox(#[n(0)] AccountId, #[n(1)] MailboxId),
    /// The duplicate detection window of a delivery ends.
    #[n(4)]
    Delivery(#[n(0)] AccountId, #[n(1)] DeliveryKey),
    /// From level 7: the duplicate detection window for a remote recipient ends.
    #[n(5)]
    OutboundDedup(#[n(0)] DeliveryKey),
    /// From level 7: the daily period of a rate limit ends.
    #[n(6)]
    Allowance(#[n(0)] Originator),
    /// From level 9: the account retains more deleted mail than its limit.
    #[n(7)]
    DeletedSurplus(#[n(0)] AccountId),
    /// From level 10: this restored top mailbox may have expired.
    #[n(8)]
    Restored(#[n(0)] AccountId, #[n(1)] MailboxId),
    /// From level 11: this short SRS address expires and accepts no more bounces.
    #[n(9)]
    StoredSender(#[n(0)] SenderToken),
    /// From level 14: a filter forgets this id.
    #[n(10)]
    Remembered(#[n(0)] AccountId, #[n(1)] RememberedId),
    /// From level 18: this uploaded file expires.
    #[n(11)]
    Blob(#[n(0)] AccountId, #[n(1)] UploadedBlobId),
    /// From level 18: this finished submission expires.
    #[n(12)]
    Submission(#[n(0)] AccountId, #[n(1)] SubmissionId),
    /// From level 26: this snoozed message wakes.
    #[n(700)]
    Snoozed(#[n(0)] AccountId, #[n(1)] MailboxId, #[n(2)] Uid),
    /// From level 29: no hold covers the oldest held data of the account any more.
    #[n(950)]
    Held(#[n(0)] AccountId),
}

impl Due {
    /// The account whose rows the task changes.
    pub(crate) fn account(&self) -> Option<AccountId> {
        match self {
            Self::RetainedBody(account, ..)
            | Self::Tombstone(account, ..)
            | Self::DeletedMailbox(account, _)
            | Self::Delivery(account, _)
            | Self::DeletedSurplus(account)
            | Self::Restored(account, _)
            | Self::Remembered(account, _)
            | Self::Blob(account, _)
            | Self::Snoozed(account, ..)
            | Self::Held(account)
            | Self::Submission(account, _) => Some(*account),
            Self::Upload(_) | Self::OutboundDedup(_) | Self::Allowance(_) | Self::StoredSender(_) => None,
        }
    }
}
