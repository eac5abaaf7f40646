//! A delivery that waits in this group for a recipient in another one (DESIGN M13, D17); `docs/developer/delivery.md` has its
//! states.
//!
//! Invariants
//! - Exactly one due row refers to it. Both are removed together.
//! - It holds one reference to its body.

use mail_model::{AccountId, GroupId, InternalDate, LogIndex, MessageDsn, RecipientDsn};
use minicbor::{Decode, Encode};

use crate::record::AuthorProof;

/// A queued delivery to one recipient.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct QueuedRow {
    /// The recipient.
    #[n(0)]
    pub account: AccountId,
    /// The account's last known group.
    #[n(1)]
    pub group: GroupId,
    /// The message without its prefix.
    #[n(2)]
    pub body: LogIndex,
    /// Trace headers of this delivery.
    #[cbor(n(3), with = "minicbor::bytes")]
    pub prefix: Vec<u8>,
    /// When it was received.
    #[n(4)]
    pub date: InternalDate,
    /// The reverse path without brackets; empty for `<>`.
    #[n(5)]
    pub sender: String,
    /// The forward path without brackets, as the client gave it.
    #[n(6)]
    pub recipient: String,
    /// The Message-ID without brackets.
    #[n(7)]
    pub message_id: Option<String>,
    /// Log time at which it was queued, in milliseconds since 1970.
    #[n(8)]
    pub queued_ms: u64,
    /// The number of failed attempts from this queue.
    #[n(9)]
    pub attempts: u32,
    /// The time of its due row.
    #[n(10)]
    pub next_attempt_ms: u64,
    /// Start of the attempt whose reply the client received (DESIGN M14), in milliseconds since 1970.
    #[n(11)]
    pub acknowledged_ms: Option<u64>,
    /// When the transaction began, in milliseconds since 1970 by the clock of the receiving node.
    #[n(12)]
    pub received_ms: u64,
    /// The account was over quota. It gets the message once it has free quota.
    #[n(13)]
    #[cbor(default)]
    pub enforces_quota: bool,
    /// The DSNs that its sender requested.
    #[n(14)]
    pub requested_dsn: Option<RequestedDsn>,
    /// From level 8: the message goes to Junk.
    #[cbor(n(15), skip_if = "std::ops::Not::not")]
    pub is_junk: bool,
    /// From level 10: it came from a backup, so the former cluster may have sent its DSN.
    #[cbor(n(16), skip_if = "std::ops::Not::not")]
    pub is_restored: bool,
    /// From level 28: set if the message has a calendar part, which is to be applied to the account's calendars.
    #[n(17)]
    pub calendar_author: Option<AuthorProof>,
}

/// The DSN parameters of one delivery, from a client that has logged in or may relay. From [`mail_model::Level::OUTBOUND_MAIL`] on.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct RequestedDsn {
    /// The DSN parameters of MAIL.
    #[n(0)]
    pub message: MessageDsn,
    /// The DSN parameters of RCPT.
    #[n(1)]
    pub recipient: RecipientDsn,
}
