//! The results of the operations on collections and items.

use mail_model::{CollectionId, CollectionKind, ItemId, ItemTag};
use minicbor::{Decode, Encode};

use crate::record::{CollectionsHead, ItemPlace};
use crate::rows::Failure;

/// The reply to [`ChangeCollections`](super::ChangeCollections).
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct CollectionsChanged {
    /// The account before the first operation.
    #[n(0)]
    pub before: CollectionsHead,
    /// The account after the last one.
    #[n(1)]
    pub after: CollectionsHead,
    /// One for each operation.
    #[n(2)]
    pub outcomes: Vec<CollectionOutcome>,
}

/// The result of one operation.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub enum CollectionOutcome {
    /// Nothing has changed.
    #[n(0)]
    Rejected(#[n(0)] CollectionRejection),
    /// It has taken effect.
    #[n(1)]
    Done,
    /// The new collection.
    #[n(2)]
    Collection(#[n(0)] CollectionId),
    /// The item with its tag, and whether it is new.
    #[n(3)]
    Item(#[n(0)] ItemId, #[n(1)] ItemTag, #[n(2)] bool),
    /// Some items of the collection were deleted, and others are left. The operation has to be repeated.
    #[n(4)]
    Unfinished,
}

/// Why an operation has changed nothing.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub enum CollectionRejection {
    /// No collection has this id.
    #[n(0)]
    NoSuchCollection,
    /// The name is taken.
    #[n(1)]
    CollectionExists,
    /// The collection was to be deleted only if it is empty.
    #[n(2)]
    CollectionNotEmpty,
    /// Every account has its default collections and its scheduling inbox.
    #[n(3)]
    DefaultCollection,
    /// No item is at this place, or the link or the outbox row is gone.
    #[n(4)]
    NoSuchItem,
    /// The item is not as its [`ItemCondition`](super::ItemCondition) says, or another item is where it was to move.
    #[n(5)]
    ConditionFailed,
    /// The item at this place has the UID already, or would get another one.
    #[n(6)]
    UidConflict(#[n(0)] ItemPlace),
    /// A name or a UID is empty or too long, or a name does not fit into a URL.
    #[n(7)]
    InvalidName,
    /// The text or the origins of an item, or a setting of a collection.
    #[n(8)]
    TooLarge,
    /// The limit for collections, for items, or for their total size.
    #[n(9)]
    TooMany,
    /// The account's quota is used up.
    #[n(10)]
    OverQuota,
    /// The asker may read the collection, but lacks another right. From level 25 on.
    #[n(500)]
    Forbidden,
    /// Only a worker writes to a subscription or to the scheduling inbox. Only for calendars, like the following.
    #[n(900)]
    ReadOnly,
    /// The calendar accepts only events, or only tasks.
    #[n(901)]
    UnsupportedComponent,
    /// The outbox is at its limit. A later attempt may succeed.
    #[n(902)]
    OutboxFull,
    /// [`crate::limits::LINKS_PER_CALENDAR`]
    #[n(903)]
    TooManyLinks,
}

impl CollectionRejection {
    /// The reason, for users.
    #[must_use]
    pub fn text(&self, kind: CollectionKind) -> String {
        let (collection, item) = (kind.collection_noun(), kind.item_noun());
        match self {
            Self::NoSuchCollection => format!("there is no such {collection}"),
            Self::CollectionExists => format!("the {collection} exists already"),
            Self::CollectionNotEmpty => format!("the {collection} is not empty"),
            Self::DefaultCollection => format!("the default {collection} cannot be deleted"),
            Self::NoSuchItem => format!("there is no such {item}"),
            Self::ConditionFailed => format!("the {item} has changed meanwhile"),
            Self::UidConflict(_) => format!("another {item} has this UID, or the {item} had a different one"),
            Self::InvalidName => {
                "a name or the UID is empty, too long, or has a slash or a control character".to_owned()
            }
            Self::TooLarge => format!("the {item} or the description is too large"),
            Self::TooMany => format!("the account has no room for more {collection}s or {item}s"),
            Self::OverQuota => "the quota is used up".to_owned(),
            Self::Forbidden => "you do not have the right to do this".to_owned(),
            Self::ReadOnly => format!("this {collection} is read-only"),
            Self::UnsupportedComponent => "this calendar accepts only events, or only tasks".to_owned(),
            Self::OutboxFull => "too many invitations are waiting to be sent, try again later".to_owned(),
            Self::TooManyLinks => "this calendar has too many links: revoke one first".to_owned(),
        }
    }
}

/// Why an operation has ended early.
pub(super) enum Abort {
    Operation(CollectionRejection),
    Command(Failure),
}

impl From<CollectionRejection> for Abort {
    fn from(rejection: CollectionRejection) -> Self {
        Self::Operation(rejection)
    }
}

impl<E: Into<Failure>> From<E> for Abort {
    fn from(error: E) -> Self {
        Self::Command(error.into())
    }
}

pub(super) fn ensure(condition: bool, rejection: CollectionRejection) -> Result<(), CollectionRejection> {
    condition.then_some(()).ok_or(rejection)
}
