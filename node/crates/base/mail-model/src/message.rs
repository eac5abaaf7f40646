//! Numbers and ids of messages and mailboxes as the mail protocols show them (RFC 3501 2.3, RFC 7162, RFC 8474).
//!
//! Invariants: a [`Uid`], [`SeqNum`] or [`UidValidity`] is never zero. A [`ModSeq`] fits in 63 bits.

use std::fmt;
use std::num::NonZeroU32;

use minicbor::{Decode, Encode};

use crate::{AccountId, MailboxId};

macro_rules! nonzero_number {
    ($(#[$doc:meta])* $name:ident) => {
        $(#[$doc])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode)]
        #[cbor(transparent)]
        pub struct $name(#[n(0)] pub NonZeroU32);

        impl $name {
            /// The lowest value.
            pub const MIN: Self = Self(NonZeroU32::MIN);
            /// The highest value.
            pub const MAX: Self = Self(NonZeroU32::MAX);

            /// `None` for zero.
            #[must_use]
            pub const fn new(number: u32) -> Option<Self> {
                match NonZeroU32::new(number) {
                    Some(number) => Some(Self(number)),
                    None => None,
                }
            }

            /// The plain number.
            #[must_use]
            pub const fn get(self) -> u32 {
                self.0.get()
            }

            /// Returns the next value, or `None` after the highest.
            #[must_use]
            pub fn next(self) -> Option<Self> {
                self.0.checked_add(1).map(Self)
            }
        }

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                self.0.fmt(f)
            }
        }
    };
}

nonzero_number! {
    /// Unique identifier of a message in its mailbox. Never reused under one UIDVALIDITY (RFC 3501 2.3.1.1).
    Uid
}
nonzero_number! {
    /// Position of a message in a session's view of a mailbox, from 1 (RFC 3501 2.3.1.2).
    SeqNum
}
nonzero_number! {
    /// Shows whether UIDs from earlier sessions are still valid. Strictly increasing within an account (DESIGN M5).
    UidValidity
}

/// A value of the account-wide change counter (RFC 7162, DESIGN M3). Zero precedes every change.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode)]
#[cbor(transparent)]
pub struct ModSeq(#[n(0)] pub u64);

impl ModSeq {
    /// The highest that the protocols can carry.
    pub const MAX: Self = Self(i64::MAX as u64);
}

impl fmt::Display for ModSeq {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

macro_rules! object_id {
    ($(#[$doc:meta])* $name:ident, $letter:literal) => {
        $(#[$doc])*
        #[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode)]
        #[cbor(transparent)]
        pub struct $name(#[cbor(n(0), with = "minicbor::bytes")] pub [u8; 16]);

        impl $name {
            /// The inverse of `Display`.
            #[must_use]
            pub fn parse(text: &str) -> Option<Self> {
                parse_hex_id($letter, text).map(Self)
            }
        }

        /// As an object id of RFC 8474: a letter and 32 hexadecimal digits.
        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str($letter)?;
                f.write_str(&hex::encode(self.0))
            }
        }

        impl fmt::Debug for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                write!(f, concat!(stringify!($name), "({})"), self)
            }
        }
    };
}

object_id! {
    /// EMAILID: identifies the content of a message. COPY and MOVE preserve it (DESIGN M7).
    EmailId, "M"
}
object_id! {
    /// THREADID: set at arrival and never merged (DESIGN M7).
    ThreadId, "T"
}

object_id! {
    /// A file that the owner of an account has uploaded.
    UploadedBlobId, "U"
}
object_id! {
    /// A message that the owner of an account has asked to send.
    SubmissionId, "S"
}

object_id! {
    /// An address book or a calendar of an account. The default value is the one of each kind that every account has.
    CollectionId, "B"
}
object_id! {
    /// A card or an event. It stays the same when the item changes or moves to another collection.
    ItemId, "C"
}

impl CollectionId {
    /// CalDAV's scheduling inbox, which every account has beside its calendars.
    pub const SCHEDULE_INBOX: Self = Self([0xFF; 16]);

    /// Whether it is [`Self::SCHEDULE_INBOX`].
    #[must_use]
    pub fn is_schedule_inbox(self) -> bool {
        self == Self::SCHEDULE_INBOX
    }
}

pub(crate) fn parse_hex_id(letter: &str, text: &str) -> Option<[u8; 16]> {
    let digits = text.strip_prefix(letter)?;
    let is_canonical = digits.len() == 32 && digits.bytes().all(|digit| matches!(digit, b'0'..=b'9' | b'a'..=b'f'));
    let number = u128::from_str_radix(digits, 16).ok().filter(|_| is_canonical)?;
    Some(number.to_be_bytes())
}

/// MAILBOXID (RFC 8474 4): identifies a mailbox across the cluster for its whole lifetime.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MailboxObjectId(pub AccountId, pub MailboxId);

impl MailboxObjectId {
    /// The mailbox that `text` names, if it is one of `account`.
    #[must_use]
    pub fn parse(account: AccountId, text: &str) -> Option<MailboxId> {
        let mailbox = MailboxId(u64::from_str_radix(text.split_once('-')?.1, 16).ok()?);
        (mailbox.0 != 0 && Self(account, mailbox).to_string() == text).then_some(mailbox)
    }
}

impl fmt::Display for MailboxObjectId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self(account, mailbox) = self;
        write!(f, "F{:x}-{:x}", account.0, mailbox.0)
    }
}

/// When a message was received, as INTERNALDATE shows it. May be before 1970.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Encode, Decode)]
pub struct InternalDate {
    /// Seconds since 1970, UTC.
    #[n(0)]
    pub utc_seconds: i64,
    /// Minutes east of Greenwich, within a day.
    #[n(1)]
    pub offset_minutes: i16,
}
