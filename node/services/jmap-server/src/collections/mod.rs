//! The AddressBook and Calendar types, and what cards and events have in common.
//!
//! The default collection is fixed. In another's account, the order and the subscription are the reader's. So are the name, the
//! colour and the visibility of a calendar.

mod calendar;
pub(crate) mod changes;
mod set;

use jmap_wire::{Arguments, Object, SetError, into_object};
use mail_model::{CollectionId, CollectionKind, Rights};
use mailstore::command::{CollectionRejection, GrantUpdate};
use mailstore::front::Freshness;
use mailstore::query::{CollectionList, ItemRef};
use mailstore::record::{Collection, CollectionRow, CollectionSettings, DataKind};
use serde_json::{Value, json};

pub(crate) use self::set::set;
use crate::call::Call;
use crate::error::Result;
use crate::list_query::respond_to_get;
use crate::share_with::{AllGrants, BOOK_RIGHTS, CALENDAR_RIGHTS, RightNames, SHARE_WITH, grants_of};
use crate::view::View;

/// The property of a card that names its book.
pub(crate) const BOOKS: &str = "addressBookIds";
/// The same for an event.
pub(crate) const CALENDAR_IDS: &str = "calendarIds";

/// Those of both types.
pub(crate) const PROPERTIES: [&str; 8] = [
    "id",
    "name",
    "description",
    "sortOrder",
    "isDefault",
    "isSubscribed",
    "shareWith",
    "myRights",
];

fn data_kind(kind: CollectionKind) -> DataKind {
    match kind {
        CollectionKind::Books => DataKind::Book,
        CollectionKind::Calendars => DataKind::Calendar,
    }
}

fn right_names(kind: CollectionKind) -> RightNames {
    match kind {
        CollectionKind::Books => BOOK_RIGHTS,
        CollectionKind::Calendars => CALENDAR_RIGHTS,
    }
}

/// An object with [`PROPERTIES`].
pub(crate) fn object(
    (kind, id): (CollectionKind, CollectionId),
    settings: &CollectionSettings,
    rights: Rights,
    share_with: Value,
) -> Object {
    let is_default = id == CollectionId::default();
    let rights = if is_default {
        rights - Rights::DELETE_MAILBOX
    } else {
        rights
    };
    into_object(json!({
        "id": id.to_string(),
        "name": settings.title,
        "description": (!settings.description.is_empty()).then_some(&settings.description),
        "sortOrder": settings.sort_order,
        "isDefault": is_default,
        "isSubscribed": settings.is_subscribed,
        "shareWith": share_with,
        "myRights": right_names(kind).object(rights),
    }))
}

/// The collections of one kind in an account, as the user sees them.
struct Listing {
    kind: CollectionKind,
    view: View,
    list: CollectionList,
    /// `None` if the user cannot share yet.
    grants: Option<AllGrants>,
}

impl Listing {
    async fn read(call: &Call<'_>, kind: CollectionKind) -> Result<Self> {
        Ok(Self {
            kind,
            view: View::read(&call.account, Freshness::Latest).await?,
            list: call.account.collections(kind).list(Freshness::Seen).await?,
            grants: if call.jmap.has_sharing(call.user) {
                Some(call.all_grants().await?)
            } else {
                None
            },
        })
    }

    fn object(&self, row: &CollectionRow) -> Object {
        let collection = Collection::of(self.kind, row.id);
        let settings = match &self.view.settings {
            Some(of_reader) => of_reader.settings_of(collection, row.settings.clone()),
            None => row.settings.clone(),
        };
        let rights = self.list.rights(row.id);
        let (rights, share_with) = match &self.grants {
            Some(all) => (rights, right_names(self.kind).share_with(grants_of(all, collection))),
            None => (rights - Rights::ADMINISTER, Value::Null),
        };
        let mut object = object((self.kind, row.id), &settings, rights, share_with);
        if let Some(settings) = &settings.calendar {
            object.extend(calendar::object(
                settings,
                &row.links,
                self.list.fetch_states.get(&row.id),
            ));
        }
        object
    }

    /// Takes `shareWith` from the changed properties of the collection `id`, or from those of a new one.
    fn take_grants(&self, id: Option<CollectionId>, properties: &mut Object) -> Result<Option<GrantUpdate>, SetError> {
        match (properties.remove(SHARE_WITH), &self.grants) {
            (Some(new), Some(all)) => {
                let old = id.map(|id| grants_of(all, Collection::of(self.kind, id)));
                right_names(self.kind).update(old.unwrap_or_default(), &new)
            }
            (None | Some(Value::Null), _) => Ok(None),
            (Some(_), None) => {
                let noun = self.kind.collection_noun();
                let description = format!("{noun}s can be shared once the administrator has finished the upgrade");
                Err(SetError::new("forbidden", description))
            }
        }
    }
}

pub(crate) async fn get(call: &Call<'_>, kind: CollectionKind, arguments: Arguments) -> Result {
    let (get, all) = (call.get_arguments(arguments)?, Listing::read(call, kind).await?);
    let state = (all.view.format(data_kind(kind))).format(all.list.head.state(data_kind(kind)));
    let mut properties = PROPERTIES.to_vec();
    if kind == CollectionKind::Calendars {
        properties.extend(calendar::PROPERTIES);
    }
    let objects = all.list.collections.iter().map(|row| all.object(row)).collect();
    Ok(respond_to_get(get, &properties, objects)?.into_json(&state))
}

/// The collection in a value of [`BOOKS`] or [`CALENDAR_IDS`], if that has exactly one.
pub(crate) fn only_collection(call: &Call<'_>, ids: &Value) -> Option<CollectionId> {
    let (id, value) = ids.as_object().filter(|ids| ids.len() == 1)?.iter().next()?;
    CollectionId::parse(&call.resolve(id.clone())).filter(|_| *value == true)
}

/// The error for a card or an event that the store has rejected.
pub(crate) async fn item_error(
    call: &Call<'_>,
    kind: CollectionKind,
    rejection: CollectionRejection,
) -> Result<SetError> {
    use CollectionRejection as R;
    let (description, noun) = (rejection.text(kind), kind.item_noun());
    Ok(match rejection {
        R::NoSuchCollection if kind == CollectionKind::Books => SetError::invalid([BOOKS], description),
        R::NoSuchCollection | R::UnsupportedComponent => SetError::invalid([CALENDAR_IDS], description),
        R::InvalidName => SetError::invalid(["uid"], description),
        R::UidConflict(place) => {
            let mut found = (call
                .account
                .collections(kind)
                .get_items(&[ItemRef::Place(place)], false))
            .await?;
            let holder = found.pop().flatten().map(|item| item.row.id.to_string());
            SetError::new("alreadyExists", format!("another {noun} has this uid")).with("existingId", holder)
        }
        R::TooLarge => SetError::new("tooLarge", description),
        R::TooMany | R::OverQuota => SetError::new("overQuota", description),
        R::OutboxFull => SetError::new("rateLimit", description),
        R::ConditionFailed | R::NoSuchItem => kept_changing(kind),
        _ => SetError::new("forbidden", description),
    })
}

/// The error after the last attempt to change a card or an event.
pub(crate) fn kept_changing(kind: CollectionKind) -> SetError {
    let description = format!("other clients keep changing the {}, try again later", kind.item_noun());
    SetError::new("rateLimit", description)
}
