//! The tables of a mail group. Each has a prefix byte, which is assigned here and never reused.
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
        pub(crate) enum AccountTable {
            $($(#[$doc])* $name = $prefix,)*
        }

        impl AccountTable {
            /// All tables, in the order of their prefixes.
            pub(crate) const ALL: &[Self] = &[$(Self::$name,)*];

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
    Account = 0x01,
    /// One row for each mailbox.
    Mailbox = 0x02,
    /// Mailboxes by parent and name.
    Name = 0x03,
    /// Subscribed mailbox names.
    Subscription = 0x04,
    /// The flags, size and date of each message.
    Hot = 0x05,
    /// The ids and trace fields of each message.
    Cold = 0x06,
    /// Messages by modseq.
    Change = 0x07,
    /// Expunged messages.
    Tombstone = 0x08,
    /// The keywords of each mailbox.
    Keywords = 0x0F,
    /// Threads by message id.
    Thread = 0x10,
    /// Messages by imported POP3 UIDL.
    Uidl = 0x11,
    /// The POP3 lock.
    Maildrop = 0x12,
    /// Recent deliveries, to detect duplicates.
    Delivery = 0x13,
    /// Expunged messages whose body is still retained.
    RetainedBody = 0x17,
    /// Slots that assign replies to threads.
    Reply = 0x18,
    /// The counters for tombstones and deleted mailboxes.
    TombstoneTotal = 0x19,
    /// Tombstones whose body was released.
    BodylessTombstone = 0x1A,
    /// Metadata entries.
    Entry = 0x21,
    /// The values of metadata entries.
    EntryValue = 0x22,
    /// The totals of the metadata.
    Metadata = 0x23,
    /// Deletions that can be undone.
    Deletion = 0x28,
    /// The messages of those deletions.
    DeletedMessage = 0x29,
    /// The totals of those deletions.
    DeletedTotal = 0x2A,
    /// Small objects, such as Sieve scripts, by kind and name.
    Object = 0x30,
    /// The values of those objects.
    ObjectValue = 0x31,
    /// What filters remember: senders who got a vacation reply, and the ids of `duplicate`.
    Remembered = 0x32,
    /// When a mailing list needs its worker.
    ListSchedule = 0x33,
    /// Messages by EMAILID, for an account with a change log.
    EmailCopy = 0x34,
    /// The latest changes of such an account.
    ChangeLog = 0x35,
    /// Uploaded files.
    Blob = 0x36,
    /// Messages that the owner has asked to send.
    Submission = 0x37,
    /// When each unfinished submission needs a node.
    SubmissionDue = 0x38,
    /// Address books.
    Book = 0x39,
    /// Their cards, by book and name.
    Card = 0x3A,
    /// The book and name of each card, by its id.
    CardPlace = 0x3B,
    /// The name of each card, by UID and book.
    CardUid = 0x3C,
    /// The latest changes of books and cards.
    ContactLog = 0x3D,
    /// Deleted cards that are retained for undelete.
    DeletedCard = 0x3E,
    /// The vCard and the origins of each live or retained card.
    CardData = 0x3F,
    /// In the target of a move: the bodies that have arrived, by their ids in the source.
    MovedBody = 0x42,
    /// In the source of a move: the keys that have changed since it began, by log index. A copy reads them after all other
    /// tables, so they have the highest prefix.
    ChangedKey = 0xFE,
}

impl AccountTable {
    /// The first byte of the table's keys.
    pub(crate) const fn prefix(self) -> u8 {
        self as u8
    }
}

// The tables of the group as a whole.
pub(crate) const DUE: u8 = 0x09;
pub(crate) const BODY: u8 = 0x0A;
pub(crate) const STRUCTURE: u8 = 0x0B;
pub(crate) const PIECE: u8 = 0x0C;
pub(crate) const UPLOAD: u8 = 0x0D;
pub(crate) const UPLOAD_PIECE: u8 = 0x0E;
pub(crate) const QUEUED: u8 = 0x14;
pub(crate) const QUEUE_DUE: u8 = 0x15;
pub(crate) const ERASED: u8 = 0x16;
pub(crate) const OUTBOUND_SUMMARY: u8 = 0x1B;
pub(crate) const OUTBOUND_MESSAGE: u8 = 0x1C;
pub(crate) const OUTBOUND_ROW: u8 = 0x1D;
pub(crate) const SUB_QUEUE: u8 = 0x1E;
pub(crate) const OUTBOUND_ACCEPTED: u8 = 0x1F;
pub(crate) const RATE_LIMIT: u8 = 0x20;
pub(crate) const DELETION_AGE: u8 = 0x2B;
pub(crate) const UNDELIVERABLE: u8 = 0x2C;
pub(crate) const UNDELIVERABLE_TOTAL: u8 = 0x2D;
pub(crate) const STORED_SENDER: u8 = 0x2E;
pub(crate) const PENDING_REPLY: u8 = 0x2F;
pub(crate) const DELETED_CARD_AGE: u8 = 0x40;
pub(crate) const MOVE: u8 = 0x41;
pub(crate) const DELETED_DRAFT_AGE: u8 = 0x43;

/// The tables of the group that are sorted by time, and have rows that belong to an account.
pub(crate) const TIME_INDEXES: [u8; 4] = [DUE, DELETION_AGE, DELETED_CARD_AGE, DELETED_DRAFT_AGE];
