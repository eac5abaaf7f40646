//! The reply to a command.

use mail_model::{AccountId, GroupId, LevelMark, ReplicaId};
use minicbor::{Decode, Encode};

use crate::rejection::Rejection;

/// The result of a command.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub enum ChangeReply {
    /// The requested state now holds; it may have held before.
    #[n(0)]
    Done,
    /// An account in state `Creating`. The caller creates the account's mailboxes in `group`, then sends [`super::ActivateAccount`].
    #[n(1)]
    AccountAdded {
        /// The account id.
        #[n(0)]
        account: AccountId,
        /// The account's group.
        #[n(1)]
        group: GroupId,
        /// Whether the account already existed from an interrupted attempt.
        #[n(2)]
        resumed: bool,
    },
    /// The command was rejected, and nothing has changed.
    #[n(2)]
    Rejected(#[n(0)] Rejection),
    /// A successor replica is planned on the requested shelf.
    #[n(3)]
    ReplicaPlanned {
        /// The id of the new replica.
        #[n(0)]
        replica: ReplicaId,
    },
    /// The announcement is on the service page.
    #[n(10)]
    AnnouncementAdded {
        /// The announcement's number.
        #[n(0)]
        number: u64,
    },
    /// The node's version report was recorded, and this is the cluster's level. A node whose release does not support that level
    /// must exit.
    #[n(4)]
    AtLevel(#[n(0)] LevelMark),
    /// For each sequence of [`super::ChangeAccounts`], the encoded reply of the last step that ran.
    #[n(840)]
    Sequences(#[n(0)] Vec<minicbor::bytes::ByteVec>),
    /// What has become of a message to the account for reports.
    #[n(940)]
    Report(#[n(0)] crate::record::ReportOutcome),
}

impl ChangeReply {
    /// Decodes a reply of the state machine.
    ///
    /// # Errors
    /// A description of the decoding error.
    pub fn from_reply(reply: &[u8]) -> Result<Self, String> {
        crate::record::decode(reply)
    }
}
