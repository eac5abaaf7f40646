//! The tables of a mail group. Each has a prefix byte, which is assigned here and never reused.
//!
//! The comment of each table gives its key after that byte, and its value or the file in `record/` that defines it. Accounts,
//! mailboxes, modseqs, positions, log indexes and times have 8 bytes, and UIDs 4. Times are log time in milliseconds. Names are
//! UTF-8.
//!
//! Invariant: a key of an account's row can only be built from an [`AccountTable`], so [`AccountTable::ALL`] is always complete.
//!
//! | operation | how it covers a new table of an account |
//! |---|---|
//! | erase | walks [`AccountTable::ALL`] |
//! | check | matches on each table, so it does not compile until it handles the new one |
//! | restore of one account | its test matches on each table |
//! | move to another group | walks [`AccountTable::ALL`] and [`TIME_INDEXES`]. A row that refers to a body needs `state/body_references.rs` |
//! | digest, snapshot, backup | read all rows of the group |

macro_rules! account_tables {
    ($($(#[$doc:meta])* $name:ident = $prefix:literal,)*) => {
        /// A table whose keys begin with an account id.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        #[repr(u8)]
        pub enum AccountTable {
            $($(#[$doc])* $name = $prefix,)*
        }

        impl AccountTable {
            /// All tables, in the order of their prefixes.
            pub const ALL: &[Self] = &[$(Self::$name,)*];

            pub(crate) fn from_prefix(prefix: u8) -> Option<Self> {
                match prefix {
                    $($prefix => Some(Self::$name),)*
                    _ => None,
                }
            }
        }
    };
}

account_tables! {
    /// The account itself: its quota and totals.
    /// Key: account. Value: `account.rs`.
    Account = 0x01,
    /// One row for each mailbox.
    /// Key: account, mailbox. Value: `mailbox.rs`.
    Mailbox = 0x02,
    /// Mailboxes by parent and name.
    /// Key: account, parent mailbox (0 at the top), last part of the name. Value: the mailbox id.
    Name = 0x03,
    /// Subscribed mailbox names.
    /// Key: account, name. Value: the modseq of SUBSCRIBE.
    Subscription = 0x04,
    /// The flags, size and date of each message.
    /// Key: account, mailbox, UID. Value: `message.rs`, packed and with a version byte of its own.
    Hot = 0x05,
    /// The ids and trace fields of each message.
    /// Key: account, mailbox, UID. Value: `message.rs`.
    Cold = 0x06,
    /// Messages by modseq.
    /// Key: account, mailbox, modseq, UID. Value: one byte, 0 for changed and 1 for expunged.
    Change = 0x07,
    /// Expunged messages.
    /// Key: account, mailbox, UID. Value: `tombstone.rs`.
    Tombstone = 0x08,
    /// The keywords of each mailbox.
    /// Key: account, mailbox. Value: `mailbox.rs`.
    Keywords = 0x0F,
    /// Threads by message id.
    /// Key: account, thread key (16 bytes). Value: the THREADID. Written only below level 4.
    Thread = 0x10,
    /// Messages by imported POP3 UIDL.
    /// Key: account, mailbox, UIDL. Value: the UID.
    Uidl = 0x11,
    /// The POP3 lock.
    /// Key: account. Value: `maildrop.rs`.
    Maildrop = 0x12,
    /// Recent deliveries, to detect duplicates.
    /// Key: account, delivery key (16 bytes). Value: `delivery.rs`.
    Delivery = 0x13,
    /// Expunged messages whose body is still retained. From level 3 on.
    /// Key: account, modseq, mailbox, UID. Value: `retained.rs`.
    RetainedBody = 0x17,
    /// Slots that assign replies to threads. From level 4 on.
    /// Key: account, slot (4 bytes). Value: `reply.rs`.
    Reply = 0x18,
    /// The counters for tombstones and deleted mailboxes. From level 4 on.
    /// Key: account. Value: `deletion_counters.rs`.
    TombstoneTotal = 0x19,
    /// Tombstones whose body was released. From level 4 on.
    /// Key: account, number (8 bytes). Value: `deletion_counters.rs`.
    BodylessTombstone = 0x1A,
    /// Metadata entries. From level 9 on.
    /// Key: account, mailbox (0 for the server), name. Value: `metadata.rs`.
    Entry = 0x21,
    /// The values of metadata entries. From level 9 on.
    /// Key: that of the entry. Value: `metadata.rs`.
    EntryValue = 0x22,
    /// The totals of the metadata. From level 9 on.
    /// Key: account. Value: `metadata.rs`.
    Metadata = 0x23,
    /// Deletions that can be undone. From level 9 on.
    /// Key: account, modseq. Value: `deleted.rs`.
    Deletion = 0x28,
    /// The messages of those deletions. From level 9 on.
    /// Key: account, modseq, UID. Value: `tombstone.rs`.
    DeletedMessage = 0x29,
    /// The totals of those deletions. From level 9 on.
    /// Key: account. Value: `deleted.rs`.
    DeletedTotal = 0x2A,
    /// Small objects, such as Sieve scripts, by kind and name. From level 14 on.
    /// Key: account, kind (1 byte), name. Value: `object.rs`.
    Object = 0x30,
    /// The values of those objects. From level 14 on.
    /// Key: that of the object. Value: `object.rs`, `web_session.rs`; the `sieve` crate defines the settings of the
    /// account page.
    ObjectValue = 0x31,
    /// What filters remember: senders who got a vacation reply, and the ids of `duplicate`. From level 14 on.
    /// Key: account, id (16 bytes). Value: the time until which it is remembered.
    Remembered = 0x32,
    /// When a mailing list needs its worker. From level 17 on.
    /// Key: account. Value: `list.rs`.
    ListSchedule = 0x33,
    /// Messages by EMAILID, for an account with a change log. From level 18 on.
    /// Key: account, EMAILID (16 bytes), mailbox, UID. Value: `change_log.rs`.
    EmailCopy = 0x34,
    /// The latest changes of such an account. From level 18 on.
    /// Key: account, position. Value: `change_log.rs`. The account's row has the head of the log.
    ChangeLog = 0x35,
    /// Uploaded files. From level 18 on.
    /// Key: account, blob id (16 bytes). Value: `blob.rs`.
    Blob = 0x36,
    /// Messages that the owner has asked to send. From level 18 on.
    /// Key: account, id (16 bytes). Value: `submission.rs`.
    Submission = 0x37,
    /// When each unfinished submission needs a node. From level 18 on.
    /// Key: that of the submission. Value: the time at which it is due, or its lease ends; `u64::MAX` for never.
    SubmissionDue = 0x38,
    /// Address books. From level 19 on.
    /// Key: account, book id (16 bytes, zeros for the default book). Value: `collections.rs`.
    Book = 0x39,
    /// Their cards, by book and name. From level 19 on.
    /// Key: account, book id, name. Value: `collections.rs`.
    Card = 0x3A,
    /// The book and name of each card, by its id. From level 19 on.
    /// Key: account, card id (16 bytes).
    CardPlace = 0x3B,
    /// The name of each card, by UID and book. From level 19 on.
    /// Key: account, hash of the UID (16 bytes), book id. Value: its book and name.
    CardUid = 0x3C,
    /// The latest changes of books and cards. From level 19 on.
    /// Key: account, position. Value: `collections.rs`. The account's row has the head of the log.
    ContactLog = 0x3D,
    /// Deleted cards that are retained for undelete. From level 19 on.
    /// Key: account, position of the deletion. Value: `collections.rs`.
    DeletedCard = 0x3E,
    /// The vCard and the origins of each live, retained or held card. From level 19 on.
    /// Key: account, card id. Value: `collections.rs`.
    CardData = 0x3F,
    /// In the target of a move: the bodies that have arrived, by their ids in the source. From level 20 on.
    /// Key: account, id in the source (8 bytes). Value: the id in this group.
    MovedBody = 0x42,
    /// What the account has sent to other sites in the last day. From level 23 on.
    /// Key: account. Value: `sending.rs`.
    SendingActivity = 0xA7,
    /// The recipients that it has written to. From level 23 on.
    /// Key: account, lowest byte of the hash. Value: the hashes, oldest first.
    KnownRecipients = 0xA8,
    /// The checksums in the origins of deleted cards, by which an import leaves their entries out. From level 24 on.
    /// Key: account, lowest byte of the checksum. Value: the checksums, oldest first.
    DeletedEntries = 0xB9,
    /// JMAP push subscriptions. From level 24 on.
    /// Key: account, id (16 bytes). Value: `push.rs`.
    PushSubscription = 0xBC,
    /// What the account's owner has chosen for the mailboxes, books and calendars of others. From level 25 on.
    /// Key: account, the other account. Value: `sharing.rs`.
    ReaderSettings = 0xC0,
    /// Calendars, and CalDAV's scheduling inbox. This table and the next seven are like those of address books. From level 28 on.
    /// Key: account, calendar id (16 bytes, zeros for the default calendar, ones for the inbox). Value: `collections.rs`.
    Calendar = 0xD0,
    /// Their events and tasks, by calendar and name. From level 28 on.
    /// Key: account, calendar id, name. Value: `collections.rs`.
    Event = 0xD1,
    /// The calendar and name of each event, by its id. From level 28 on.
    /// Key: account, event id (16 bytes).
    EventPlace = 0xD2,
    /// The name of each event, by UID and calendar. From level 28 on.
    /// Key: account, hash of the UID (16 bytes), calendar id. Value: its calendar and name.
    EventUid = 0xD3,
    /// The latest changes of calendars and events. From level 28 on.
    /// Key: account, position. Value: `collections.rs`. The account's row has the head of the log.
    CalendarLog = 0xD4,
    /// Deleted events that are retained for undelete. From level 28 on.
    /// Key: account, position of the deletion. Value: `collections.rs`.
    DeletedEvent = 0xD5,
    /// The text and the origins of each live, retained or held event. From level 28 on.
    /// Key: account, event id. Value: `collections.rs`.
    EventData = 0xD6,
    /// The checksums in the origins of deleted events. From level 28 on.
    /// Key: account, lowest byte of the checksum. Value: the checksums, oldest first.
    DeletedEventEntries = 0xD7,
    /// Events by the length and the start of their span. From level 28 on.
    /// Key: account, calendar id, class of the length (1 byte), start, event id. Value: the end of the span, and the name.
    EventSpan = 0xD8,
    /// The state of each subscription to an outside calendar. From level 28 on.
    /// Key: account, calendar id. Value: `calendars.rs`.
    CalendarFetch = 0xD9,
    /// Changes of events whose messages have to be sent. From level 28 on.
    /// Key: account, number (8 bytes). Value: `scheduling.rs`.
    ScheduleOutbox = 0xDA,
    /// The texts of those events. From level 28 on.
    /// Key: that of the change, and one byte: 0 before it, 1 after it. Value: the text.
    ScheduleOutboxText = 0xDB,
    /// Delivered messages whose calendar part has to be applied. From level 28 on.
    /// Key: account, number (8 bytes). Value: `scheduling.rs`.
    ScheduleIncoming = 0xDC,
    /// The scheduling settings, and the totals of the two kinds of waiting rows. From level 28 on.
    /// Key: account. Value: `scheduling.rs`.
    Scheduling = 0xDD,
    /// Snoozed messages that are waiting, by thread. From level 26 on.
    /// Key: account, THREADID (16 bytes), mailbox, UID. Value: `snooze.rs`.
    Snoozed = 0xE0,
    /// The messages that mute their thread, by thread. From level 26 on.
    /// Key: account, THREADID (16 bytes), mailbox, UID. Value: none.
    MutedThread = 0xE1,
    /// The same messages by mailbox. From level 26 on.
    /// Key: account, mailbox, UID. Value: the THREADID.
    MutedMessage = 0xE2,
    /// Messages, cards and events that only a hold keeps. From level 29 on.
    /// Key: account, time of arrival, hash of the content (16 bytes). Value: `held.rs`.
    Held = 0xE8,
    /// Their totals. From level 29 on.
    /// Key: account. Value: `held.rs`.
    HeldTotal = 0xE9,
    /// Mailboxes that were deleted under a hold and without undelete, until their messages are swept. From level 29 on.
    /// Key: account, mailbox. Value: `deleted.rs`.
    HeldMailbox = 0xEA,
    /// In the source of a move: the keys that have changed since it began, by log index. A copy reads them after all
    /// other tables, so they have the highest prefix. From level 20 on.
    /// Key: account, log index, the changed key. Value: none.
    ChangedKey = 0xFE,
}

impl AccountTable {
    /// The first byte of the table's keys.
    pub const fn prefix(self) -> u8 {
        self as u8
    }
}

// The tables of the group as a whole.

/// Tasks by the time at which they are due.
/// Key: time, encoded `Due`. Value: none, except for a deleted mailbox: `due.rs`, `deletion_counters.rs`.
pub const DUE: u8 = 0x09;
/// Bodies.
/// Key: log index of the first piece. Value: `body.rs`.
pub(crate) const BODY: u8 = 0x0A;
/// The MIME structure of each body.
/// Key: that of the body. Value: `body.rs`.
pub(crate) const STRUCTURE: u8 = 0x0B;
/// All other pieces of bodies and uploads.
/// Key: log index. Value: none.
pub(crate) const PIECE: u8 = 0x0C;
/// Bodies that are still arriving.
/// Key: upload id (16 bytes). Value: `upload.rs`.
pub(crate) const UPLOAD: u8 = 0x0D;
/// Their pieces.
/// Key: upload id, number (4 bytes). Value: `upload.rs`.
pub(crate) const UPLOAD_PIECE: u8 = 0x0E;
/// Queued deliveries.
/// Key: delivery key, transaction (16 bytes). Value: `queued.rs`.
pub(crate) const QUEUED: u8 = 0x14;
/// Queued deliveries by their next attempt.
/// Key: time, delivery key, transaction. Value: none.
pub(crate) const QUEUE_DUE: u8 = 0x15;
/// Erased accounts.
/// Key: account. Value: `erased.rs`.
pub const ERASED: u8 = 0x16;
/// The summary of the outbound queue, in one row. From level 7 on.
/// Value: `outbound_summary.rs`.
pub(crate) const OUTBOUND_SUMMARY: u8 = 0x1B;
/// Messages for other sites. From level 7 on.
/// Key: time, transaction. Value: `outbound.rs`.
pub const OUTBOUND_MESSAGE: u8 = 0x1C;
/// Their recipients, by domain. From level 7 on.
/// Key: time, transaction, number (2 bytes). Value: `outbound.rs`.
pub(crate) const OUTBOUND_ROW: u8 = 0x1D;
/// Outbound rows by sender and due time. From level 7 on.
/// Key: kind (0 for any sender, 1 for one node, 2 claimed), node (16 bytes), time, key of the outbound row. Value:
/// none.
pub(crate) const SUB_QUEUE: u8 = 0x1E;
/// Accepted outbound mail, to detect duplicates. From level 7 on.
/// Key: delivery key. Value: `outbound_dedup.rs`.
pub(crate) const OUTBOUND_ACCEPTED: u8 = 0x1F;
/// The counters of outbound rate limits. From level 7 on.
/// Key: encoded `Originator`. Value: `allowance.rs`.
pub(crate) const RATE_LIMIT: u8 = 0x20;
/// Deletions by age. From level 9 on.
/// Key: time, account, modseq. Value: none.
pub(crate) const DELETION_AGE: u8 = 0x2B;
/// Retained undeliverable mail. From level 11 on.
/// Key: that of its outbound row. Value: `undeliverable.rs`.
pub(crate) const UNDELIVERABLE: u8 = 0x2C;
/// Its total, in one row. From level 11 on.
/// Value: `amount.rs`.
pub(crate) const UNDELIVERABLE_TOTAL: u8 = 0x2D;
/// Stored senders of SRS addresses. From level 11 on.
/// Key: token (16 bytes). Value: `stored_sender.rs`.
pub(crate) const STORED_SENDER: u8 = 0x2E;
/// Replies of Sieve scripts that wait to be sent. From level 14 on.
/// Key: time, delivery key. Value: `pending_reply.rs`.
pub const PENDING_REPLY: u8 = 0x2F;
/// Deleted cards by age. From level 19 on.
/// Key: time, account, position. Value: none.
pub const DELETED_CARD_AGE: u8 = 0x40;
/// The marker of each account that has taken part in a move. From level 20 on.
/// Key: account. Value: `account_move.rs`.
pub const MOVE: u8 = 0x41;
/// Deletions that have drafts, by age. From level 22 on.
/// Key: time, account, modseq. Value: none.
pub(crate) const DELETED_DRAFT_AGE: u8 = 0x43;
/// Deleted events by age. From level 28 on.
/// Key: time, account, position. Value: none.
pub const DELETED_EVENT_AGE: u8 = 0x44;

/// Whether a prefix is that of a table which exists from level 28 on.
pub(crate) fn needs_calendars(prefix: u8) -> bool {
    prefix == DELETED_EVENT_AGE
        || (AccountTable::Calendar.prefix()..=AccountTable::Scheduling.prefix()).contains(&prefix)
}

/// The tables of the group that are sorted by time, and have rows that belong to an account.
pub const TIME_INDEXES: [u8; 5] = [
    DUE,
    DELETION_AGE,
    DELETED_CARD_AGE,
    DELETED_DRAFT_AGE,
    DELETED_EVENT_AGE,
];
