//! An outbound message (DESIGN D28). `docs/developer/outbound.md` has its states. Times are log time, in milliseconds since 1970.
//!
//! Invariants
//! - A message has one [`OutboundMessage`], which holds one reference to the body, and an [`OutboundRow`] for each host.
//! - A row exists while a recipient is pending or its sender is owed a DSN. The message is removed with its last row.

use std::net::IpAddr;

use mail_model::{
    AccountId, InternalDate, LogIndex, Mailbox, MessageDsn, NodeId, RecipientDsn, ReversePath, StatusCode,
};
use minicbor::{Decode, Encode};

use super::path::{mailbox, reverse_path};
use super::{SubQueue, Undeliverable};
use crate::id::DeliveryId;
use crate::limits::QUEUE_LIFETIME_MS;

/// Identifies one [`OutboundRow`] in its group. Ids sort by age.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode)]
pub struct OutboundRowId {
    /// When the message was queued.
    #[n(0)]
    pub queued_ms: u64,
    /// Its mail transaction.
    #[n(1)]
    pub delivery: DeliveryId,
    /// The index of the row among the rows of its message, from 0.
    #[n(2)]
    pub number: u16,
}

/// The party that submitted a message.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Encode, Decode)]
pub enum Originator {
    /// An authenticated user.
    #[n(0)]
    Account(#[n(0)] AccountId),
    /// A host that may relay without authentication.
    #[n(1)]
    Host(#[n(0)] IpAddr),
    /// A local address or domain that forwards mail from unauthenticated clients.
    #[n(2)]
    Forwarding(#[n(0)] String),
    /// The cluster itself: the message is a notification.
    #[n(3)]
    Cluster,
    /// A mailing list. From level 17 on.
    #[n(4)]
    List(#[n(0)] AccountId),
    /// Journaling: the message is a report for the archive, and neither expires nor fails. From level 29 on.
    #[n(5)]
    Journal,
}

/// Who gets the DSNs for a message.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub enum DsnTarget {
    /// Nobody: it came from `<>`.
    #[n(0)]
    Nobody,
    /// A trusted sender, local or remote.
    #[n(1)]
    Trusted(#[cbor(n(0), with = "mailbox")] Mailbox),
    /// A sender who may be forged. No DSN for this sender leaves the cluster.
    #[n(2)]
    Unverified(#[cbor(n(0), with = "mailbox")] Mailbox),
}

/// What all recipients of a message have in common.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct OutboundEnvelope {
    /// The reverse path with which the message is sent.
    #[cbor(n(0), with = "reverse_path")]
    pub sender: ReversePath,
    /// The DSN parameters of MAIL.
    #[n(1)]
    pub dsn: MessageDsn,
    /// Whether it came with the parameter SMTPUTF8.
    #[n(2)]
    pub is_utf8: bool,
    /// Signatures and trace headers: whole lines with CRLF.
    #[cbor(n(3), with = "minicbor::bytes")]
    pub prefix: Vec<u8>,
    /// Who submitted it.
    #[n(4)]
    pub originator: Originator,
    /// Who gets its DSNs.
    #[n(5)]
    pub dsn_target: DsnTarget,
}

/// What the rows of a message share.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct OutboundMessage {
    /// The envelope: sender, prefix and the other data common to all recipients.
    #[n(0)]
    pub envelope: OutboundEnvelope,
    /// The message without its prefix.
    #[n(1)]
    pub body: LogIndex,
    /// Bytes of prefix and body.
    #[n(2)]
    pub bytes: u64,
    /// When it was received.
    #[n(3)]
    pub date: InternalDate,
    /// The Message-ID without brackets.
    #[n(4)]
    pub message_id: Option<String>,
    /// How many rows it still has.
    #[n(5)]
    pub rows: u16,
    /// From level 11 on: set if this message is the bounce of a forwarded message. The forwarded message is retained if the
    /// bounce fails too, and holds a reference to its own body.
    #[n(6)]
    pub bounced: Option<Box<Undeliverable>>,
}

/// One message for one host.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct OutboundRow {
    /// At least one. All have the same host after the `@`.
    #[n(0)]
    pub recipients: Vec<OutboundRecipient>,
    /// The node that sends this row, so that retries come from one address; `None` while any sending node may take it.
    #[n(1)]
    pub node: Option<NodeId>,
    /// The current claim, if any.
    #[n(2)]
    pub claim: Option<Claim>,
    /// Why no attempt is made.
    #[n(3)]
    pub hold: Option<Hold>,
    /// Attempts so far.
    #[n(4)]
    pub attempts: u32,
    /// When the next attempt is due.
    #[n(5)]
    pub next_attempt_ms: u64,
    /// When the owed DSNs are due.
    #[n(6)]
    pub dsn_due_ms: u64,
    /// The number of DSNs that it has triggered.
    #[n(7)]
    pub dsn_count: u32,
    /// When it was queued or last released. Its queue lifetime counts from then.
    #[n(8)]
    pub lifetime_start_ms: u64,
    /// From level 17 on: replaces the envelope of the message. Each member of a list has its own sender and signature.
    #[n(9)]
    pub envelope: Option<Box<OutboundEnvelope>>,
}

/// A lease that lets one node work on a row.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Claim {
    /// The holder.
    #[n(0)]
    pub node: NodeId,
    /// The entry that granted it, which identifies the claim.
    #[n(1)]
    pub entry: LogIndex,
    /// When it expires and another claim may be granted.
    #[n(2)]
    pub until_ms: u64,
    /// What was due when it was granted.
    #[n(3)]
    pub purpose: ClaimPurpose,
}

/// What the holder of a claim has to do, in addition to sending the owed DSNs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
#[cbor(index_only)]
pub enum ClaimPurpose {
    /// Nothing else.
    #[n(0)]
    DsnsOnly,
    /// An attempt.
    #[n(1)]
    Attempt,
    /// The final attempt, after which pending recipients expire.
    #[n(2)]
    LastAttempt,
}

/// Why a row waits for an administrator.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
#[cbor(index_only)]
pub enum Hold {
    /// An administrator put it on hold.
    #[n(0)]
    Administrator,
    /// Its originator exceeded the hourly rate limit.
    #[n(1)]
    HourlyAllowance,
    /// Its originator exceeded the daily rate limit.
    #[n(2)]
    DailyAllowance,
    /// It came from a backup, so the former cluster may have sent it. Its DSNs are held too. From level 10 on.
    #[n(3)]
    Restored,
    /// The account that has sent or redirected it is suspected of being stolen. From level 23 on.
    #[n(4)]
    Suspected,
    /// It is a journal report, and the archive has refused it. From level 29 on.
    #[n(5)]
    Refused,
}

/// One recipient at another site.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct OutboundRecipient {
    /// The forward path.
    #[cbor(n(0), with = "mailbox")]
    pub mailbox: Mailbox,
    /// The DSN parameters of RCPT.
    #[n(1)]
    pub dsn: RecipientDsn,
    /// Its delivery state.
    #[n(2)]
    pub progress: Progress,
    /// How the last attempt ended.
    #[n(3)]
    pub last_outcome: Option<RemoteOutcome>,
    /// The number of the DSN that must report its progress to the sender.
    #[n(4)]
    pub pending_dsn: Option<u32>,
    /// From level 11 on: set if a local address forwards to this recipient.
    #[n(5)]
    pub forwarded: Option<Forwarded>,
}

/// Where a forwarded recipient comes from.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Forwarded {
    /// Whether the cluster has another copy of the message.
    #[n(0)]
    pub copy: LocalCopy,
    /// The account that forwards the message, if any.
    #[n(1)]
    pub account: Option<AccountId>,
}

/// What the cluster has of a forwarded message outside its outbound queue.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
#[cbor(index_only)]
pub enum LocalCopy {
    /// The cluster has no other copy.
    #[n(0)]
    Missing,
    /// A mailbox of the forwarding address has a copy.
    #[n(1)]
    InMailbox,
    /// It was retained as [`Undeliverable`].
    #[n(2)]
    Kept,
}

impl OutboundRecipient {
    /// `None` unless the recipient is forwarded.
    #[must_use]
    pub fn copy(&self) -> Option<LocalCopy> {
        self.forwarded.map(|forwarded| forwarded.copy)
    }

    /// Whether delivery has failed, and the message would be lost with this row.
    #[must_use]
    pub fn would_be_lost(&self) -> bool {
        self.copy() == Some(LocalCopy::Missing) && matches!(self.progress, Progress::Refused | Progress::Expired)
    }
}

/// A recipient's delivery state. It only moves forward.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
#[cbor(index_only)]
pub enum Progress {
    /// It waits for an attempt.
    #[n(0)]
    Waiting,
    /// Still waiting, and long enough for a delay notification.
    #[n(1)]
    Delayed,
    /// The remote server accepted the message.
    #[n(2)]
    Sent,
    /// The remote server rejected it permanently.
    #[n(3)]
    Refused,
    /// Attempts have failed for too long.
    #[n(4)]
    Expired,
    /// An administrator bounced it.
    #[n(5)]
    Bounced,
}

/// How an attempt ended for one recipient.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct RemoteOutcome {
    /// The enhanced status code.
    #[n(0)]
    pub status: StatusCode,
    /// A one-line description of the outcome.
    #[n(1)]
    pub text: String,
    /// Whether `text` is the remote server's reply. Otherwise it was generated locally.
    #[n(2)]
    pub is_reply: bool,
    /// The name of the last host that was tried.
    #[n(3)]
    pub remote: Option<String>,
}

impl Progress {
    /// Whether delivery is still pending.
    #[must_use]
    pub fn is_pending(self) -> bool {
        matches!(self, Self::Waiting | Self::Delayed)
    }
}

impl OutboundRow {
    /// The pending recipients, each with its index in the row.
    pub fn pending_recipients(&self) -> impl Iterator<Item = (u16, &OutboundRecipient)> {
        (0..).zip(&self.recipients).filter(|(_, to)| to.progress.is_pending())
    }

    /// The recipients that an administrator sees: pending ones, and those with a held DSN.
    pub fn listed_recipients(&self) -> impl Iterator<Item = &OutboundRecipient> {
        let holds_dsns = self.hold == Some(Hold::Restored);
        let is_listed =
            move |to: &&OutboundRecipient| to.progress.is_pending() || holds_dsns && to.pending_dsn.is_some();
        self.recipients.iter().filter(is_listed)
    }

    /// Whether another attempt will happen automatically.
    #[must_use]
    pub fn is_active(&self) -> bool {
        self.hold.is_none() && self.pending_recipients().next().is_some()
    }

    /// What a claim that is granted now is for.
    pub(crate) fn purpose(&self, now_ms: u64) -> ClaimPurpose {
        // Do not expire recipients on a single attempt after a long local outage.
        let was_delayed = || {
            self.pending_recipients()
                .all(|(_, to)| to.progress == Progress::Delayed)
        };
        if !self.is_active() || now_ms < self.next_attempt_ms {
            ClaimPurpose::DsnsOnly
        } else if now_ms.saturating_sub(self.lifetime_start_ms) >= QUEUE_LIFETIME_MS && was_delayed() {
            ClaimPurpose::LastAttempt
        } else {
            ClaimPurpose::Attempt
        }
    }

    pub(crate) fn has_pending_dsn(&self) -> bool {
        self.recipients.iter().any(|to| to.pending_dsn.is_some())
    }

    /// Whether nothing is left to do.
    pub(crate) fn is_done(&self) -> bool {
        self.pending_recipients().next().is_none() && !self.has_pending_dsn()
    }

    /// Returns its sub-queue and the time from which it may be claimed; `None` if it waits for an administrator.
    pub(crate) fn queue_position(&self) -> Option<(SubQueue, u64)> {
        if let Some(claim) = self.claim {
            return Some((SubQueue::ClaimedBy(claim.node), claim.until_ms));
        }
        if self.hold == Some(Hold::Restored) {
            return None;
        }
        let attempt_ms = self.is_active().then_some(self.next_attempt_ms);
        let dsn_due_ms = self.has_pending_dsn().then_some(self.dsn_due_ms);
        let due_ms = attempt_ms.into_iter().chain(dsn_due_ms).min()?;
        Some((self.node.map_or(SubQueue::AnySender, SubQueue::For), due_ms))
    }
}
