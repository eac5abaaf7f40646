//! The address books of an account, their cards, and the log of their changes. From level 19 on.
//!
//! Invariants
//! - Each card has a [`CardRow`], a [`CardData`], a row by its id and a row by its UID. A UID is unique within a book.
//! - A vCard is stored byte for byte, and never parsed here. Its tag is the hash of those bytes.
//! - Each change of a book or a card is one entry of the log, and positions have no gaps. The log is not that of the mail, so a
//!   busy mailbox expires no sync token.
//! - A pair of epoch and position never gets another meaning (DESIGN P2). Recovery and restore begin a new epoch.

use std::collections::BTreeMap;

use mail_model::{AccountId, BookId, CardId, CardOrigin, CardTag};
use minicbor::{Decode, Encode};

use crate::actor::Grants;
use crate::codec;
use crate::limits::{BOOK_PROPERTIES_BYTES_MAX, CHARGED_BYTES_MIN, CONTACT_LOG_ENTRIES};
use crate::record::{Amount, ChangeKind, DataKind, LogState};

/// The part of the account row that describes its address books. The default is an account that has never changed them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct ContactsHead {
    /// The newest entry of the log.
    #[n(0)]
    pub last: LogState,
    /// The last entry that has created, changed or deleted a book.
    #[n(1)]
    pub(crate) books_position: u64,
    /// The same for a card.
    #[n(2)]
    pub(crate) cards_position: u64,
    /// The number of cards.
    #[n(3)]
    pub cards: u64,
    /// Their size, which counts against the quota.
    #[n(4)]
    pub bytes: u64,
    /// The retained cards, and their charged size.
    #[n(5)]
    pub(crate) deleted: Amount,
    /// No retained card was deleted before this position. A scan from there need not skip the rows that were purged.
    #[n(6)]
    pub(crate) deleted_from: u64,
}

impl ContactsHead {
    /// The current state of the books, or of the cards.
    #[must_use]
    pub fn state(&self, kind: DataKind) -> LogState {
        let position = match kind {
            DataKind::Book => self.books_position,
            _ => self.cards_position,
        };
        LogState { position, ..self.last }
    }

    /// The current state of one book with its cards.
    #[must_use]
    pub fn state_of_book(&self, book: &BookRow) -> LogState {
        let position = book.position;
        LogState { position, ..self.last }
    }

    /// Whether `state` is part of this history. Every history begins with the default state.
    #[must_use]
    pub fn has_had(&self, state: LogState) -> bool {
        state == LogState::default() || (state.epoch == self.last.epoch && state.position <= self.last.position)
    }

    /// The head for a reader. The totals include hidden books, unless the reader `reads_all`.
    pub(crate) fn as_seen_by(self, reads_all: bool) -> Self {
        let (cards, bytes) = if reads_all { (self.cards, self.bytes) } else { (0, 0) };
        Self {
            cards,
            bytes,
            deleted: Amount::default(),
            deleted_from: 0,
            ..self
        }
    }

    /// Whether the log has all changes after `state`.
    pub(crate) fn has_changes_since(&self, state: LogState) -> bool {
        self.has_had(state) && self.last.position - state.position <= CONTACT_LOG_ENTRIES
    }
}

/// What the owner chooses for a book.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct BookSettings {
    /// The last segment of its URL. It is unique in the account, and never changes.
    #[n(0)]
    pub name: String,
    /// The name that clients show; not empty.
    #[n(1)]
    pub title: String,
    /// A longer text; may be empty.
    #[n(2)]
    pub description: String,
    /// Where clients list it.
    #[n(3)]
    pub sort_order: u32,
    /// Whether clients should show it.
    #[n(4)]
    pub is_subscribed: bool,
    /// The WebDAV properties that only clients understand: the XML of each, by its name. Not empty. From level 24 on.
    #[n(5)]
    pub properties: Option<BTreeMap<String, String>>,
}

impl BookSettings {
    /// The settings of a new book.
    #[must_use]
    pub fn new(name: String, title: String) -> Self {
        Self {
            name,
            title,
            description: String::new(),
            sort_order: 0,
            is_subscribed: true,
            properties: None,
        }
    }

    /// Whether this is its title or its name, in any letter case.
    #[must_use]
    pub fn is_called(&self, text: &str) -> bool {
        [&self.title, &self.name]
            .iter()
            .any(|name| name.to_lowercase() == text.to_lowercase())
    }

    /// The XML of one of its properties.
    #[must_use]
    pub fn property(&self, name: &str) -> Option<&str> {
        self.properties.as_ref()?.get(name).map(String::as_str)
    }

    /// Whether the properties are within [`BOOK_PROPERTIES_BYTES_MAX`].
    #[must_use]
    pub fn has_room_for_properties(&self) -> bool {
        codec::encode(&self.properties).len() <= BOOK_PROPERTIES_BYTES_MAX
    }
}

/// An address book. The default book has no row until its first change.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct BookRow {
    /// Its id.
    #[n(0)]
    pub id: BookId,
    /// Its names.
    #[n(1)]
    pub settings: BookSettings,
    /// The number of its cards.
    #[n(2)]
    pub cards: u32,
    /// The last entry of the log that has changed it or one of its cards.
    #[n(3)]
    pub position: u64,
    /// The rights of others on it. Not empty. From level 25 on.
    #[n(4)]
    pub(crate) grants: Option<Grants>,
}

impl Default for BookRow {
    fn default() -> Self {
        Self {
            id: BookId::default(),
            settings: BookSettings::new("contacts".to_owned(), "Contacts".to_owned()),
            cards: 0,
            position: 0,
            grants: None,
        }
    }
}

/// Where a card is.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
pub struct CardPlace {
    /// Its book.
    #[n(0)]
    pub book: BookId,
    /// The last segment of its URL, not percent-encoded.
    #[n(1)]
    pub name: String,
}

/// What a list of cards shows.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct CardRow {
    /// Its id.
    #[n(0)]
    pub id: CardId,
    /// Its book and name.
    #[n(1)]
    pub place: CardPlace,
    /// The UID in its vCard, which never changes.
    #[n(2)]
    pub uid: String,
    /// The hash of its vCard.
    #[n(3)]
    pub tag: CardTag,
    /// The size of its vCard.
    #[n(4)]
    pub bytes: u32,
    /// The log time of its last change, in milliseconds since 1970.
    #[n(5)]
    pub modified_ms: u64,
}

/// The content of a card.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct CardData {
    /// As it came.
    #[n(0)]
    pub vcard: String,
    /// The imports that have created it or added to it, the oldest first.
    #[n(1)]
    pub origins: Vec<CardOrigin>,
}

/// A deleted card. Its [`CardData`] stays until it is purged.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct DeletedCardRow {
    /// The entry of the log that has deleted it.
    #[n(0)]
    pub position: u64,
    /// The log time of that entry.
    #[n(1)]
    pub deleted_ms: u64,
    /// Its last row.
    #[n(2)]
    pub card: CardRow,
    /// The name of its book, which may have been deleted too.
    #[n(3)]
    pub book_name: String,
    /// The title of that book.
    #[n(4)]
    pub book_title: String,
    /// Who has deleted it, unless the owner has. From level 25 on.
    #[n(5)]
    pub deleted_by: Option<AccountId>,
}

impl DeletedCardRow {
    /// Its share of the limit for retained cards.
    pub(crate) fn charge(&self) -> Amount {
        Amount {
            messages: 1,
            bytes: u64::from(self.card.bytes).max(CHARGED_BYTES_MIN),
        }
    }
}

/// One entry of the log.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub enum ContactChange {
    /// A change of a book itself.
    #[n(0)]
    Book(#[n(0)] BookId, #[n(1)] ChangeKind),
    /// A card, with its place before and after. They differ if it has moved, and are `None` if it is absent.
    #[n(1)]
    Card(#[n(0)] CardId, #[n(1)] Option<CardPlace>, #[n(2)] Option<CardPlace>),
    /// Stands for a change that the reader may not see. It is never stored.
    #[n(500)]
    Hidden,
}
