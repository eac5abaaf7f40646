//! The change log of an account, and its messages by EMAILID. An account has both from its first JMAP request on (level 18).
//!
//! Invariants
//! - Once the log is complete, each hot row has one [`CopyRow`] with the same flags, date and size, and there is no other.
//! - The entries above `floor` are every change that a client could see since that position. Positions have no gaps.
//! - A pair of epoch and position never gets another meaning (DESIGN P2). Recovery and restore begin a new epoch.

use std::collections::BTreeMap;

use mail_model::{EmailId, MailboxId, SpecialUse, SystemFlags, ThreadId, Uid};
use minicbor::{Decode, Encode};

use crate::record::{HotRow, KeywordBits, Snooze};

/// One of the messages that share an EMAILID.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
pub struct CopyId {
    /// Its EMAILID.
    #[n(0)]
    pub email: EmailId,
    /// Its mailbox.
    #[n(1)]
    pub mailbox: MailboxId,
    /// Its UID.
    #[n(2)]
    pub uid: Uid,
}

/// What a list of emails needs to know about one copy.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct CopyRow {
    /// THREADID.
    #[n(0)]
    pub thread: ThreadId,
    /// INTERNALDATE, in seconds since 1970.
    #[n(1)]
    pub received: i64,
    /// RFC822.SIZE.
    #[n(2)]
    pub size: u32,
    /// System flags.
    #[n(3)]
    pub flags: SystemFlags,
    /// Keywords by their numbers in the copy's mailbox.
    #[n(4)]
    pub keywords: KeywordBits,
    /// That of its cold row. It is boxed because nodes keep these rows in memory, and few have one. From level 26 on.
    #[n(5)]
    snooze: Option<Box<Snooze>>,
}

impl CopyRow {
    /// Builds the row of one copy of a message.
    pub fn new(hot: &HotRow, thread: ThreadId, snooze: Option<Snooze>) -> Self {
        Self {
            thread,
            received: hot.date.utc_seconds,
            size: hot.size,
            flags: hot.flags,
            keywords: hot.keywords.clone(),
            snooze: snooze.map(Box::new),
        }
    }

    /// Set if the copy is snoozed, or has been.
    #[must_use]
    pub fn snooze(&self) -> Option<Snooze> {
        self.snooze.as_deref().copied()
    }

    /// Whether both have the same of the flags that decide whether an email counts as unread.
    #[must_use]
    pub fn counts_like(&self, other: &Self) -> bool {
        let is_same = |flag| self.flags.contains(flag) == other.flags.contains(flag);
        is_same(SystemFlags::SEEN) && is_same(SystemFlags::DRAFT)
    }

    /// A copy with `\Deleted` is hidden (RFC 8621 4.1.1).
    pub fn is_visible(&self) -> bool {
        !self.flags.contains(SystemFlags::DELETED)
    }
}

/// What has happened to an object.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
#[cbor(index_only)]
pub enum ChangeKind {
    /// It is new.
    #[n(0)]
    Created,
    /// It has changed.
    #[n(1)]
    Updated,
    /// It is gone.
    #[n(2)]
    Destroyed,
}

impl ChangeKind {
    /// `None` if there is no change.
    pub fn between<T: PartialEq>(before: Option<T>, after: Option<T>) -> Option<Self> {
        match (&before, &after) {
            _ if before == after => None,
            (None, _) => Some(Self::Created),
            (_, None) => Some(Self::Destroyed),
            _ => Some(Self::Updated),
        }
    }
}

/// One entry of the log.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub enum LogEntry {
    /// A copy before and after a change, each `None` if it is absent or hidden. A reader can replay and undo it.
    #[n(0)]
    Copy(#[n(0)] CopyId, #[n(1)] Option<CopyRow>, #[n(2)] Option<CopyRow>),
    /// A change of a mailbox other than its counts.
    #[n(1)]
    Mailbox(#[n(0)] MailboxId, #[n(1)] ChangeKind),
    /// A change of an identity or a submission, by its id.
    #[n(2)]
    Object(#[n(0)] DataKind, #[n(1)] String, #[n(2)] ChangeKind),
    /// Changes that are not listed. It raises the floor.
    #[n(3)]
    Gap,
    /// Stands for an entry that the reader may not see. It is never stored.
    #[n(500)]
    Hidden,
}

/// The data that a state describes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
#[cbor(index_only)]
pub enum DataKind {
    /// Emails, with their keywords and mailboxes.
    #[n(0)]
    Email,
    /// The members of threads.
    #[n(1)]
    Thread,
    /// Mailboxes, with their counts.
    #[n(2)]
    Mailbox,
    /// Mailboxes, without their counts.
    #[n(3)]
    MailboxProperties,
    /// The arrival of new emails.
    #[n(4)]
    Delivery,
    /// Stored identities.
    #[n(5)]
    Identity,
    /// Submissions.
    #[n(6)]
    Submission,
    /// Address books, without their cards. From level 19 on, and in a [log of their own](super::CollectionsHead), like the next.
    #[n(7)]
    Book,
    /// The cards of all address books.
    #[n(8)]
    Card,
    /// Calendars, without their events. From level 28 on, and in a third log, like the next.
    #[n(9)]
    Calendar,
    /// The events and tasks of all calendars.
    #[n(10)]
    CalendarEvent,
}

/// A point in the history of an account.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct LogState {
    /// The log time at which this history began.
    #[n(0)]
    pub epoch: u64,
    /// The last entry that it includes.
    #[n(1)]
    pub position: u64,
}

/// The part of the account row that describes its log.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct LogHead {
    /// The newest entry.
    #[n(0)]
    pub last: LogState,
    /// The oldest position from which changes can be listed.
    #[n(1)]
    pub floor: u64,
    /// The last entry that has changed each kind of data. Kinds without one have that of the last gap.
    #[n(2)]
    pub(crate) positions: BTreeMap<DataKind, u64>,
    /// The position of the last gap.
    #[n(3)]
    pub(crate) last_gap: u64,
    /// The special uses, to notice when one passes to a mailbox whose row has not changed.
    #[n(4)]
    pub special_uses: BTreeMap<SpecialUse, MailboxId>,
    /// The next message that needs a [`CopyRow`], by mailbox and UID. `None` once all have one.
    #[n(5)]
    pub(crate) next_to_index: Option<(MailboxId, u32)>,
}

impl LogHead {
    /// The current state of one kind of data.
    #[must_use]
    pub fn state(&self, kind: DataKind) -> LogState {
        let position = self.positions.get(&kind).copied().unwrap_or(self.last_gap);
        LogState { position, ..self.last }
    }

    pub(crate) fn is_complete(&self) -> bool {
        self.next_to_index.is_none()
    }
}
