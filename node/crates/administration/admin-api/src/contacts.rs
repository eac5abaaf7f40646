//! The address books of an account.

use mail_model::{ItemOrigin, ItemTag};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Lists the books of an account. The default book is the first.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ListBooks {
    /// An address of the account.
    pub account: String,
}

/// One address book.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct AddressBook {
    /// Its id.
    pub id: String,
    /// The last segment of its URL.
    pub name: String,
    /// The name that clients show.
    pub title: String,
}

/// Creates a book, unless one has this title. The reply is its id.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct AddBook {
    /// An address of the account.
    pub account: String,
    /// The name that clients show.
    pub title: String,
}

/// Where a card is.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct CardLocation {
    /// The id of its book.
    pub book: String,
    /// The last segment of its URL.
    pub name: String,
}

/// Reads the next cards of all books. The reply is empty at the end.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ReadCards {
    /// An address of the account.
    pub account: String,
    /// The last card of the previous page.
    pub after: Option<CardLocation>,
}

/// One card.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct StoredCard {
    /// Its book and name.
    pub location: CardLocation,
    /// The hash of its vCard.
    pub tag: ItemTag,
    /// Its vCard.
    pub vcard: String,
    /// The imports that have touched it, the oldest first.
    pub origins: Vec<ItemOrigin>,
}

/// Reads the next checksums of the imported entries whose cards the owner has deleted. The reply has numbered rows of them, and is
/// empty at the end. Below level 24 there are none.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ReadDeletedEntries {
    /// An address of the account.
    pub account: String,
    /// The number of the last row of the previous page.
    pub after: Option<u8>,
}

/// Stores or deletes cards, regardless of the quota. The reply has an outcome for each. Safe to repeat.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ChangeCards {
    /// An address of the account.
    pub account: String,
    /// The journal records only the length of a field with this name.
    pub card_changes: Vec<CardChange>,
}

/// A conditional change of one card.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct CardChange {
    /// Its book and name.
    pub location: CardLocation,
    /// The tag that it has to have; `None` if it has to be absent.
    pub tag: Option<ItemTag>,
    /// Its new vCard. `None` deletes it to undo an import, so a later import adds it again.
    #[schemars(extend("x-secret" = true))]
    pub vcard: Option<String>,
    /// Its new origins.
    pub origins: Vec<ItemOrigin>,
}

/// The result of a change of one card or event.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum CardChangeOutcome {
    /// It has taken effect.
    Done,
    /// It, its book or its calendar has changed since it was read.
    Conflict,
    /// It cannot be made, for this reason.
    Refused(String),
}

/// Selects deleted cards or events. All conditions must match.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
pub struct DeletedCardFilter {
    /// Those that were deleted at this time or later, in milliseconds since 1970.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub since_ms: Option<u64>,
    /// Those that were deleted before this time.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub before_ms: Option<u64>,
    /// A case-insensitive substring of the name or of an address.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
}

/// Lists the cards that [`UndeleteCards`] would restore.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ListDeletedCards {
    /// An address of the account.
    pub account: String,
    /// The selection.
    pub filter: DeletedCardFilter,
    /// How many cards the reply lists, at most [`DELETED_ROWS_MAX`](cluster_config::limits::DELETED_ROWS_MAX).
    pub limit: usize,
}

/// The reply to [`ListDeletedCards`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DeletedCardsReport {
    /// The policy's retention period, in days.
    pub undelete_days: u32,
    /// The number of all selected cards.
    pub cards: usize,
    /// Those that were deleted last, in the order of their deletion.
    pub latest: Vec<DeletedCardSummary>,
}

/// One deleted card.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DeletedCardSummary {
    /// When it was deleted, in milliseconds since 1970.
    pub deleted_ms: u64,
    /// The address of the person who deleted it, if that was not the owner.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub deleted_by: Option<String>,
    /// The title of its book.
    pub book: String,
    /// Its name. Long text is truncated.
    pub name: String,
    /// Its addresses, truncated likewise.
    pub addresses: String,
}

/// Restores deleted cards, and their books. Repeating the call creates no duplicates.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct UndeleteCards {
    /// An address of the account.
    pub account: String,
    /// The selection.
    pub filter: DeletedCardFilter,
}

/// Permanently purges deleted cards.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ForgetCards {
    /// An address of the account.
    pub account: String,
    /// The selection.
    pub filter: DeletedCardFilter,
}

/// The result of one [`UndeleteCards`] or [`ForgetCards`] call.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DeletedCardsOutcome {
    /// Cards restored or purged.
    pub cards: u64,
    /// Selected cards that are left. If `cards` is not 0, repeat the call to continue.
    pub left: u64,
}
