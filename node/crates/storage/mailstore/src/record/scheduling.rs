//! The scheduling settings of an account, and the work that waits for the leader's worker: changed events in the *outbox*, and
//! *incoming* mail with a calendar part. From level 28 on.
//!
//! | row | added by | removed by |
//! |---|---|---|
//! | [`OutboxRow`] | the entry that changes its event | the worker after its last message, or `Reopen` below level 30 |
//! | [`IncomingRow`] | the entry that delivers its message | the entry that applies the message |
//!
//! Invariants
//! - A rejected change adds no outbox row. Neither does the deletion of a whole calendar, an undelete or a restore.
//! - The cursor of an outbox row only grows.
//! - An incoming row holds one reference to its body, so it does not depend on any mailbox. It never delays or rejects mail.
//! - The rows of an account have ascending numbers. They follow the log time, so not even a recovery uses one again.
//! - Each new row publishes an event that names its account. So does the arrival of an account that has rows.

use mail_model::{AccountId, EmailId, LogIndex};
use minicbor::{Decode, Encode};

use crate::id::DeliveryId;
use crate::record::Amount;

/// Who may ask when an account is busy.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode)]
#[cbor(index_only)]
pub enum BusyAudience {
    /// Everybody who can log in.
    #[default]
    #[n(0)]
    Everyone,
    /// Those who have the right `l` on a calendar, and only for that calendar.
    #[n(1)]
    Grantees,
}

/// How a room or an instrument answers invitations. It always declines one that conflicts with a booking.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct BookingPolicy {
    /// Whether a manager answers the others.
    #[n(0)]
    pub needs_approval: bool,
    /// The longest instance that it accepts.
    #[n(1)]
    pub minutes_max: Option<u32>,
    /// How far ahead a booking may begin.
    #[n(2)]
    pub days_ahead_max: Option<u32>,
}

/// What an account has chosen for all its calendars.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct SchedulingSettings {
    /// Who sees its busy times.
    #[n(0)]
    pub busy_audience: BusyAudience,
    /// Set if it answers invitations by itself.
    #[n(1)]
    pub booking: Option<BookingPolicy>,
}

impl SchedulingSettings {
    pub(crate) fn is_default(&self) -> bool {
        *self == Self::default()
    }
}

/// The settings of an account, and the totals of its waiting work. The default is an account that has no row.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct SchedulingRow {
    /// The account's scheduling settings.
    #[n(0)]
    pub settings: SchedulingSettings,
    /// The last number that an outbox row or an incoming row has got.
    #[n(1)]
    pub last_number: u64,
    /// The outbox rows, and the size of their texts.
    #[n(2)]
    pub outbox: Amount,
    /// The number of incoming rows.
    #[n(3)]
    pub incoming: u64,
}

/// A change of an event, whose messages are not all sent yet. Its former and its new text are rows of their own.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct OutboxRow {
    /// With the account, it identifies the change in the whole cluster.
    #[n(0)]
    pub number: u64,
    /// The log time of the change, or of a later `Reopen`, in milliseconds since 1970.
    #[n(1)]
    pub changed_ms: u64,
    /// Who has made it, unless the owner has.
    #[n(2)]
    pub changed_by: Option<AccountId>,
    /// The UID of the event.
    #[n(3)]
    pub uid: String,
    /// The addresses that get a message even if nothing has changed for them (RFC 6638 7.2).
    #[n(4)]
    pub resend_to: Vec<String>,
    /// The size of both texts.
    #[n(5)]
    pub bytes: u64,
    /// How many of its messages are known to be sent.
    #[n(6)]
    pub cursor: u32,
}

impl OutboxRow {
    pub(crate) fn amount(&self) -> Amount {
        Amount {
            messages: 1,
            bytes: self.bytes,
        }
    }
}

/// What the node that has received a message knows about the address in its `From` field.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub enum AuthorProof {
    /// Anybody could have written it.
    #[n(0)]
    Unconfirmed,
    /// Its domain has confirmed it.
    #[n(1)]
    Confirmed,
    /// This account has logged in to send the message. The worker checks that it may use the address.
    #[n(2)]
    LoggedIn(#[n(0)] AccountId),
}

/// A delivered message with a calendar part that was not applied yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct IncomingRow {
    /// With the account, it identifies the row in the whole cluster.
    #[n(0)]
    pub number: u64,
    /// The log time of the delivery, in milliseconds since 1970.
    #[n(1)]
    pub delivered_ms: u64,
    /// The message without its prefix.
    #[n(2)]
    pub body: LogIndex,
    /// Whether its author is who the message says.
    #[n(3)]
    pub author: AuthorProof,
    /// Its mail transaction.
    #[n(4)]
    pub delivery: DeliveryId,
    /// Its EMAILID. No mailbox need have it any more.
    #[n(5)]
    pub email: EmailId,
}
