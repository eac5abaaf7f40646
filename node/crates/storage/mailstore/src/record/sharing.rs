//! What can be shared, and what a reader chooses for the collections of others. From level 25 on.
//!
//! The grants themselves are part of the row of their mailbox, book or calendar, so they move and end with it.

use std::collections::BTreeMap;

use mail_model::{CollectionId, CollectionKind, Level, MailboxId};
use minicbor::{Decode, Encode};

use crate::record::CollectionSettings;

/// A mailbox, an address book or a calendar.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode)]
pub enum Collection {
    /// A mailbox.
    #[n(0)]
    Mailbox(#[n(0)] MailboxId),
    /// An address book.
    #[n(1)]
    Book(#[n(0)] CollectionId),
    /// A calendar. From level 28 on.
    #[n(2)]
    Calendar(#[n(0)] CollectionId),
}

impl Collection {
    /// An address book or a calendar.
    #[must_use]
    pub fn of(kind: CollectionKind, id: CollectionId) -> Self {
        match kind {
            CollectionKind::Books => Self::Book(id),
            CollectionKind::Calendars => Self::Calendar(id),
        }
    }

    /// `None` for a mailbox.
    #[must_use]
    pub fn kind(self) -> Option<CollectionKind> {
        match self {
            Self::Mailbox(_) => None,
            Self::Book(_) => Some(CollectionKind::Books),
            Self::Calendar(_) => Some(CollectionKind::Calendars),
        }
    }

    /// The level of a command that names it.
    pub(crate) fn level(self) -> Level {
        match self {
            Self::Mailbox(_) | Self::Book(_) => Level::SHARING,
            Self::Calendar(_) => Level::CALENDARS,
        }
    }
}

impl From<MailboxId> for Collection {
    fn from(id: MailboxId) -> Self {
        Self::Mailbox(id)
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
    /// The title of a book or a calendar, in place of the owner's.
    #[n(2)]
    pub title: Option<String>,
    /// Its description, in place of the owner's.
    #[n(3)]
    pub description: Option<String>,
    /// See [`CollectionSettings::properties`].
    #[n(4)]
    pub properties: Option<BTreeMap<String, String>>,
    /// The colour of a calendar, in place of the owner's. From level 28 on, like the next.
    #[n(5)]
    pub color: Option<String>,
    /// Whether clients list a calendar without showing its events.
    #[n(6)]
    pub is_hidden: Option<bool>,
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

    /// These choices, overridden by those of `change`. An empty text, the order 0, or not hiding ends a choice.
    pub(crate) fn changed_by(self, change: Self) -> Self {
        Self {
            is_subscribed: change.is_subscribed.or(self.is_subscribed),
            sort_order: change.sort_order.or(self.sort_order).filter(|order| *order > 0),
            title: change.title.or(self.title).filter(|text| !text.is_empty()),
            description: change.description.or(self.description).filter(|text| !text.is_empty()),
            properties: change.properties.or(self.properties).filter(|all| !all.is_empty()),
            color: change.color.or(self.color).filter(|text| !text.is_empty()),
            is_hidden: change.is_hidden.or(self.is_hidden).filter(|is_hidden| *is_hidden),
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
    /// The same for a book or a calendar.
    #[cbor(skip)]
    pub(crate) has_opt_in_collections: bool,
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
            Collection::Book(_) | Collection::Calendar(_) => !self.has_opt_in_collections,
        })
    }

    /// False if the reader subscribes to none of the owner's collections of a kind, whichever there are.
    #[must_use]
    pub fn may_subscribe_to(&self, kind: CollectionKind) -> bool {
        let is_subscribed = |id: &Collection| id.kind() == Some(kind) && self.is_subscribed(*id);
        !self.has_opt_in_collections || self.choices.keys().any(is_subscribed)
    }

    /// All that decides how the reader sees the collections of a kind, or with `None` the mailboxes: whether one without a choice
    /// is unsubscribed, and the choices.
    #[must_use]
    pub fn of_kind(&self, kind: Option<CollectionKind>) -> (bool, BTreeMap<&Collection, &ReaderChoices>) {
        let is_opt_in = kind.map_or(self.has_opt_in_mailboxes, |_| self.has_opt_in_collections);
        let choices = self.choices.iter().filter(|(collection, _)| collection.kind() == kind);
        (is_opt_in, choices.collect())
    }

    /// Where the reader's clients list a collection.
    #[must_use]
    pub fn sort_order(&self, collection: impl Into<Collection>) -> u32 {
        let choices = self.choices.get(&collection.into());
        choices.and_then(|choices| choices.sort_order).unwrap_or(0)
    }

    /// The settings of a book or a calendar as the reader sees them.
    #[must_use]
    pub fn settings_of(&self, collection: Collection, of_owner: CollectionSettings) -> CollectionSettings {
        let choices = self.choices.get(&collection).cloned().unwrap_or_default();
        let mut calendar = of_owner.calendar;
        if let Some(calendar) = &mut calendar {
            calendar.is_hidden = choices.is_hidden.unwrap_or(false);
            if let Some(color) = choices.color {
                calendar.color = color;
            }
        }
        CollectionSettings {
            name: of_owner.name,
            title: choices.title.unwrap_or(of_owner.title),
            description: choices.description.unwrap_or(of_owner.description),
            sort_order: self.sort_order(collection),
            is_subscribed: self.is_subscribed(collection),
            properties: choices.properties,
            calendar,
        }
    }
}
