//! A message that a filter has caused and that is not sent yet. The entry that delivers a message has only that message as its
//! blob, so a worker sends the reply later, under a key that makes it arrive once. From level 14 on.

use mail_model::{AccountId, Mailbox, MailboxName};
use minicbor::{Decode, Encode};

use super::path::mailbox;
use crate::id::DeliveryKey;
use crate::rejection::Rejection;

/// Identifies a pending reply.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
pub struct PendingReplyId {
    /// Log time at which it was queued, in milliseconds since 1970.
    #[n(0)]
    pub queued_ms: u64,
    /// The key under which it is sent.
    #[n(1)]
    pub key: DeliveryKey,
}

/// A pending reply.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct PendingReply {
    /// Its id.
    #[n(0)]
    pub id: PendingReplyId,
    /// The account whose filter has caused it.
    #[n(1)]
    pub account: AccountId,
    /// What to send.
    #[n(2)]
    pub content: ReplyContent,
}

/// What a pending reply sends.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub enum ReplyContent {
    /// A vacation reply or a rejection.
    #[n(0)]
    Message(#[n(0)] ReplyMessage),
    /// A note to the owner of a script that has failed.
    #[n(1)]
    FailureNote(#[n(0)] ScriptLine, #[n(1)] FailureCause),
    /// From level 24 on: a notification (RFC 5436).
    #[n(410)]
    Notification(#[n(0)] NotificationMessage),
}

/// A complete notification, not signed yet.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct NotificationMessage {
    /// Its envelope recipients.
    #[n(0)]
    pub recipients: Vec<NotificationRecipient>,
    /// Header and body.
    #[cbor(n(1), with = "minicbor::bytes")]
    pub bytes: Vec<u8>,
    /// Whether the message that it reports is Junk.
    #[n(2)]
    pub is_about_junk: bool,
    /// Whether a script of the site sends it.
    #[n(3)]
    pub is_of_site: bool,
}

/// An address as the script names it.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct NotificationRecipient(#[cbor(n(0), with = "mailbox")] pub Mailbox);

/// A complete message, not signed yet.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ReplyMessage {
    /// Its envelope recipient.
    #[cbor(n(0), with = "mailbox")]
    pub to: Mailbox,
    /// Header and body.
    #[cbor(n(1), with = "minicbor::bytes")]
    pub bytes: Vec<u8>,
}

/// A line of a script.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct ScriptLine {
    /// The name of the script.
    #[n(0)]
    pub script: String,
    /// Starts at 1.
    #[n(1)]
    pub line: u32,
    /// Whether the script belongs to the site.
    #[n(2)]
    pub is_site: bool,
}

/// Why a line of a script has failed.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub enum FailureCause {
    /// As the node that ran the script describes it.
    #[n(0)]
    Text(#[n(0)] String),
    /// This folder did not take the message.
    #[n(1)]
    NotFiled(#[n(0)] MailboxName, #[n(1)] Rejection),
    /// The rate limit holds too much redirected mail already.
    #[n(2)]
    TooMuchHeld,
}
