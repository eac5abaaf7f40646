//! What can be shared, and what a reader chooses for the collections of others. From level 25 on.
//!
//! The grants themselves are part of the row of their mailbox or book, so they move and end with it.

use std::collections::BTreeMap;

use mail_model::{BookId, MailboxId};
use minicbor::{Decode, Encode};

use crate::record::BookSettings;

/// A mailbox or an address book.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode)]
pub enum Collection {
    /// A mailbox.
    #[n(0)]
    Mailbox(#[n(0)] MailboxId),
    /// An address book.
    #[n(1)]
    Book(#[n(0)] BookId),
}

impl From<MailboxId> for Collection {
    fn from(id: MailboxId) -> Self {
        Self::Mailbox(id)
    }
}

impl From<BookId> for Collection {
    fn from(id: BookId) -> Self {
        Self::Book(id)
    }
}

/// What a reader has chosen for one collection of another account. `None` is no choice.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct ReaderChoices {
    /// Whether clients should show it.
    #[n(0)]
    pub is_subscribed: Option<bool>,
    /// Where clients list it.
    #[n(1)]
    pub sort_order: Option<u32>,
    /// The title of a book, in place of the owner's.
    #[n(2)]
    pub title: Option<String>,
    /// The description of a book, in place of the owner's.
    #[n(3)]
    pub description: Option<String>,
    /// See [`BookSettings::properties`].
    #[n(4)]
    pub properties: Option<BTreeMap<String, String>>,
}

impl ReaderChoices {
    /// The choice to subscribe or to unsubscribe.
    #[must_use]
    pub fn subscription(is_subscribed: bool) -> Self {
        Self {
            is_subscribed: Some(is_subscribed),
            ..Self::default()
        }
    }

    /// These choices, overridden by those of `change`. An empty text or the order 0 ends a choice.
    pub(crate) fn changed_by(self, change: Self) -> Self {
        Self {
            is_subscribed: change.is_subscribed.or(self.is_subscribed),
            sort_order: change.sort_order.or(self.sort_order).filter(|order| *order > 0),
            title: change.title.or(self.title).filter(|text| !text.is_empty()),
            description: change.description.or(self.description).filter(|text| !text.is_empty()),
            properties: change.properties.or(self.properties).filter(|all| !all.is_empty()),
        }
    }
}

/// A reader's choices for the collections of one owner. It is a row of the reader's account.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct ReaderSettings {
    /// The log time of the last change, in milliseconds since 1970.
    #[n(0)]
    pub changed_ms: u64,
    /// No value is the default one.
    #[n(1)]
    pub choices: BTreeMap<Collection, ReaderChoices>,
    /// Whether a mailbox without a choice is unsubscribed. It is not stored, like the next.
    #[cbor(skip)]
    pub(crate) has_opt_in_mailboxes: bool,
    /// The same for a book.
    #[cbor(skip)]
    pub(crate) has_opt_in_books: bool,
}

impl ReaderSettings {
    /// Whether the reader subscribes to a collection. Without a choice they do, since many clients would hide it otherwise, except
    /// for what is only shared with everyone.
    #[must_use]
    pub fn is_subscribed(&self, collection: impl Into<Collection>) -> bool {
        let collection = collection.into();
        let chosen = self.choices.get(&collection).and_then(|choices| choices.is_subscribed);
        chosen.unwrap_or(match collection {
            Collection::Mailbox(_) => !self.has_opt_in_mailboxes,
            Collection::Book(_) => !self.has_opt_in_books,
        })
    }

    /// False if the reader subscribes to none of the owner's books, whichever there are.
    #[must_use]
    pub fn may_subscribe_to_books(&self) -> bool {
        let is_subscribed_book = |id: &Collection| matches!(id, Collection::Book(_)) && self.is_subscribed(*id);
        !self.has_opt_in_books || self.choices.keys().any(is_subscribed_book)
    }

    /// Where the reader's clients list a collection.
    #[must_use]
    pub fn sort_order(&self, collection: impl Into<Collection>) -> u32 {
        let choices = self.choices.get(&collection.into());
        choices.and_then(|choices| choices.sort_order).unwrap_or(0)
    }

    /// The settings of a book as the reader sees them.
    #[must_use]
    pub fn book_settings(&self, book: BookId, of_owner: BookSettings) -> BookSettings {
        let choices = self.choices.get(&book.into()).cloned().unwrap_or_default();
        BookSettings {
            name: of_owner.name,
            title: choices.title.unwrap_or(of_owner.title),
            description: choices.description.unwrap_or(of_owner.description),
            sort_order: self.sort_order(book),
            is_subscribed: self.is_subscribed(book),
            properties: choices.properties,
        }
    }
}
