//! Forwarded mail that could be neither delivered nor bounced, and of which no mailbox has a copy. From level 11 on.
//! `docs/developer/outbound.md` has its states.
//!
//! Invariants
//! - It holds one reference to its body, and has at least one recipient.
//! - The time in its key is when retention began. The remainder of the key is the id of its outbound row.

use mail_model::{AccountId, InternalDate, LogIndex, Mailbox};
use minicbor::{Decode, Encode};

use super::path::mailbox;
use super::{Amount, OutboundEnvelope, OutboundRowId, RemoteOutcome};

/// One message, with the recipients at one domain for whom it failed.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Undeliverable {
    /// The outbound row that it had.
    #[n(0)]
    pub queued_as: OutboundRowId,
    /// The envelope: sender, prefix and the other data common to all recipients.
    #[n(1)]
    pub envelope: OutboundEnvelope,
    /// The message without its prefix.
    #[n(2)]
    pub body: LogIndex,
    /// Bytes of prefix and body.
    #[n(3)]
    pub bytes: u64,
    /// When it was received.
    #[n(4)]
    pub date: InternalDate,
    /// The Message-ID without brackets.
    #[n(5)]
    pub message_id: Option<String>,
    /// The attempts that were made.
    #[n(6)]
    pub attempts: u32,
    /// The failed recipients.
    #[n(7)]
    pub recipients: Vec<UndeliverableRecipient>,
}

/// A recipient who did not get a message.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct UndeliverableRecipient {
    /// Its index in the outbound row.
    #[n(0)]
    pub index: u16,
    /// The forward path.
    #[cbor(n(1), with = "mailbox")]
    pub mailbox: Mailbox,
    /// As in [`mail_model::RecipientDsn::original`].
    #[n(2)]
    pub original: Option<String>,
    /// The account that forwarded it, if one did.
    #[n(3)]
    pub account: Option<AccountId>,
    /// How the last attempt ended.
    #[n(4)]
    pub last_outcome: Option<RemoteOutcome>,
}

impl Undeliverable {
    pub(crate) fn amount(&self) -> Amount {
        Amount {
            messages: 1,
            bytes: self.bytes,
        }
    }
}
