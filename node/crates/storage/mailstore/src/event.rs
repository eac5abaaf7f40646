//! Events that `apply` publishes to the subscribers of an account. The topic is the account id.
//!
//! An event only identifies what changed. The subscriber then reads the state at the event's token or later.

use mail_model::{AccountId, MailboxId, ModSeq};
use minicbor::{Decode, Encode};

use crate::codec::{self, CodecError};

/// The topic under which `apply` announces each new summary of the outbound queue. No account has this id.
pub const OUTBOUND_TOPIC: u64 = replication::GROUP_TOPIC;

/// The topic under which `apply` names each push subscription that its sender has to read again. No account has this id.
pub const PUSH_TOPIC: u64 = OUTBOUND_TOPIC - 1;

/// The topic under which `apply` names each account that has new outbox rows or incoming rows. No account has this id.
pub const SCHEDULE_TOPIC: u64 = OUTBOUND_TOPIC - 2;

/// The topic under which `apply` names each calendar whose fetch state has changed. No account has this id, or a higher one.
pub const FETCH_TOPIC: u64 = OUTBOUND_TOPIC - 3;

/// The event of an account that leaves or enters a group. It is no [`AccountEvent`], so subscribers read everything again.
pub const RELOCATED_EVENT: &[u8] = &[];

/// The modseq of an account that was created and has not changed since. It has no mail.
const CREATION_MODSEQ: ModSeq = ModSeq(1);

/// The account whose mail may have changed, given a topic and its last event.
#[must_use]
pub fn changed_account(topic: u64, last_event: &[u8]) -> Option<AccountId> {
    let is_new = || AccountEvent::from_bytes(last_event).is_ok_and(|event| event.modseq == CREATION_MODSEQ);
    (topic < FETCH_TOPIC && !is_new()).then_some(AccountId(topic))
}

/// One command changed the account.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct AccountEvent {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The modseq of the change.
    #[n(1)]
    pub modseq: ModSeq,
    /// Mailboxes whose messages, counts or names changed.
    #[n(2)]
    pub mailboxes: Vec<MailboxId>,
    /// The mailbox of a SETMETADATA; 0 for the server. From level 9 on.
    #[n(3)]
    pub metadata: Option<MailboxId>,
}

impl AccountEvent {
    /// Encodes the event for the group's feed.
    pub fn to_bytes(&self) -> Vec<u8> {
        codec::encode(self)
    }

    /// Decodes an event from the group's feed.
    pub fn from_bytes(bytes: &[u8]) -> Result<Self, CodecError> {
        codec::decode("account event", bytes)
    }
}
