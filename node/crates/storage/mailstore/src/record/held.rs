//! The hold of an account, and the data that only the hold keeps (DESIGN D49). From level 29 on. `docs/developer/holds.md` has the
//! states.
//!
//! Invariants
//! - A held message has one reference to its body, and a held item has an [`ItemData`](super::ItemData) of its own.
//! - [`HeldTotal`] is the sum over these rows. An account without them has no such row.
//! - Held data counts against no quota and no limit, and no query of a session reads it.

use mail_model::{AccountId, CollectionKind, EmailId, FlagSet, HoldTerms, InternalDate, ItemId, LogIndex};
use minicbor::{Decode, Encode};

use crate::codec;
use crate::id::{content_id, derive_id};
use crate::record::{Amount, BodyFacts, ItemRow};

/// The hold in an account's row. It stays after a release, for its version.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct AccountHold {
    /// What has to be kept.
    #[n(0)]
    pub terms: HoldTerms,
    /// The version of the directory's holds from which the terms were computed. It only grows.
    #[n(1)]
    pub version: u64,
    /// While the terms are active, none of the account's data has arrived after this log time.
    #[n(2)]
    pub last_arrival_ms: u64,
}

impl AccountHold {
    /// Whether the account may have data that must be kept at `now_ms`. If not, it can be erased.
    #[must_use]
    pub fn has_covered_data(&self, now_ms: u64) -> bool {
        self.terms.covers(self.last_arrival_ms, now_ms)
    }
}

/// The envelope with which an account has sent a message.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct SentEnvelope {
    /// The reverse path without its brackets; empty for the null sender.
    #[n(0)]
    pub sender: String,
    /// The recipients, including those that no header names.
    #[n(1)]
    pub recipients: Vec<String>,
}

/// Why an account has a message outside its mailboxes.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub enum MessageOrigin {
    /// It was deleted.
    #[n(0)]
    Deleted {
        /// The name that its folder had.
        #[n(0)]
        folder: String,
        /// Who has deleted it, unless the owner has.
        #[n(1)]
        deleted_by: Option<AccountId>,
    },
    /// It was sent.
    #[n(1)]
    Sent(#[n(0)] SentEnvelope),
}

/// A message outside the mailboxes, without its body.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct HeldMessage {
    /// The log time at which it came into the account. Unlike INTERNALDATE, no client chooses it.
    #[n(0)]
    pub arrived_ms: u64,
    /// The log time at which it was deleted or sent.
    #[n(1)]
    pub removed_ms: u64,
    /// Its folder, or its envelope.
    #[n(2)]
    pub origin: MessageOrigin,
    /// The trace headers that precede the body.
    #[cbor(n(3), with = "minicbor::bytes")]
    pub prefix: Vec<u8>,
    /// Its last flags.
    #[n(4)]
    pub flags: FlagSet,
    /// Its INTERNALDATE.
    #[n(5)]
    pub date: InternalDate,
    /// Its EMAILID.
    #[n(6)]
    pub email: EmailId,
    /// As in [`crate::command::DeliverTo`].
    #[n(7)]
    pub downgraded_size: Option<u32>,
}

/// The arrival of held data, and a hash of its content. Data with one id is held once.
pub(crate) type HeldId = (u64, [u8; 16]);

impl HeldMessage {
    pub(crate) fn id(&self, body: &BodyFacts) -> HeldId {
        let content = content_id(&self.prefix, body);
        let hash = match &self.origin {
            MessageOrigin::Deleted { .. } => content,
            MessageOrigin::Sent(envelope) => derive_id(&[content.as_slice(), codec::encode(envelope).as_slice()]),
        };
        (self.arrived_ms, hash)
    }

    pub(crate) fn amount(&self, body: &BodyFacts) -> Amount {
        Amount {
            messages: 1,
            bytes: body.size + self.prefix.len() as u64,
        }
    }
}

/// A deleted card or event, or an earlier version of one, without its text. It has arrived when that version was written.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct HeldItem {
    /// Whether it is a card or an event.
    #[n(0)]
    pub kind: CollectionKind,
    /// Its last row.
    #[n(1)]
    pub item: ItemRow,
    /// The title that its collection had.
    #[n(2)]
    pub collection_title: String,
    /// The log time at which it was deleted or replaced.
    #[n(3)]
    pub removed_ms: u64,
    /// Who has done that, unless the owner has.
    #[n(4)]
    pub removed_by: Option<AccountId>,
    /// A newer version has replaced it.
    #[n(5)]
    pub is_replaced: bool,
}

impl HeldItem {
    /// The ids of cards and of events never meet.
    pub(crate) fn id_of(item: &ItemRow) -> HeldId {
        let hash = derive_id(&[item.id.0.as_slice(), item.tag.0.as_slice()]);
        (item.modified_ms, hash)
    }

    pub(crate) fn amount(&self) -> Amount {
        Amount {
            messages: 1,
            bytes: self.item.bytes.into(),
        }
    }
}

/// One piece of held data.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub enum HeldRow {
    /// A message, with the id of its body.
    #[n(0)]
    Message(#[n(0)] LogIndex, #[n(1)] HeldMessage),
    /// A card or an event, with the id under which its text is stored.
    #[n(1)]
    Item(#[n(0)] ItemId, #[n(1)] HeldItem),
}

/// The total of an account's held data.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct HeldTotal {
    /// The messages.
    #[n(0)]
    pub messages: Amount,
    /// The cards and events.
    #[n(1)]
    pub items: Amount,
    /// The earliest arrival among them. A scan from the start would have to skip all removed rows.
    #[n(2)]
    pub oldest_ms: u64,
    /// The time in the key of the account's due row. It has none under a legal hold.
    #[n(3)]
    pub due_ms: Option<u64>,
}

impl HeldTotal {
    pub(crate) fn is_empty(&self) -> bool {
        self.messages.messages == 0 && self.items.messages == 0
    }
}
