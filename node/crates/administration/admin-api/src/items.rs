//! Items in collections: the events of calendars, and the cards of address books. The calls for cards have types of their own with
//! the same content, which convert into these.

use mail_model::{ItemOrigin, ItemTag};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{CardChange, CardLocation, StoredCard};

/// Where an item is.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ItemLocation {
    /// The id of its collection, such as a calendar.
    pub collection: String,
    /// The last segment of its URL.
    pub name: String,
}

/// One item, such as an event.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct StoredItem {
    /// Its collection and name.
    pub location: ItemLocation,
    /// The hash of its text.
    pub tag: ItemTag,
    /// Its text. That of an event is one iCalendar object.
    pub text: String,
    /// The imports that have touched it, the oldest first.
    pub origins: Vec<ItemOrigin>,
}

/// A conditional change of one item.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ItemChange {
    /// Its collection and name.
    pub location: ItemLocation,
    /// The tag that it has to have; `None` if it has to be absent.
    pub tag: Option<ItemTag>,
    /// Its new text. `None` deletes it to undo an import, so a later import adds it again.
    #[schemars(extend("x-secret" = true))]
    pub text: Option<String>,
    /// Its new origins.
    pub origins: Vec<ItemOrigin>,
}

impl From<CardLocation> for ItemLocation {
    fn from(CardLocation { book, name }: CardLocation) -> Self {
        Self { collection: book, name }
    }
}

impl From<ItemLocation> for CardLocation {
    fn from(ItemLocation { collection, name }: ItemLocation) -> Self {
        Self { book: collection, name }
    }
}

impl From<StoredCard> for StoredItem {
    fn from(card: StoredCard) -> Self {
        Self {
            location: card.location.into(),
            tag: card.tag,
            text: card.vcard,
            origins: card.origins,
        }
    }
}

impl From<StoredItem> for StoredCard {
    fn from(item: StoredItem) -> Self {
        Self {
            location: item.location.into(),
            tag: item.tag,
            vcard: item.text,
            origins: item.origins,
        }
    }
}

impl From<CardChange> for ItemChange {
    fn from(change: CardChange) -> Self {
        Self {
            location: change.location.into(),
            tag: change.tag,
            text: change.vcard,
            origins: change.origins,
        }
    }
}

impl From<ItemChange> for CardChange {
    fn from(change: ItemChange) -> Self {
        Self {
            location: change.location.into(),
            tag: change.tag,
            vcard: change.text,
            origins: change.origins,
        }
    }
}
