//! The operations on a collection.

use std::collections::BTreeMap;

use mail_model::{CollectionId, CollectionKind, Level};
use minicbor::{Decode, Encode};

use super::{Abort, CollectionOutcome, CollectionRejection, check_name, ensure};
use crate::codec;
use crate::limits::{
    CALENDAR_COLOR_BYTES_MAX, CALENDAR_SOURCE_URL_BYTES_MAX, CALENDAR_TIME_ZONE_BYTES_MAX,
    COLLECTION_DESCRIPTION_BYTES_MAX, COLLECTION_NAME_BYTES_MAX, COLLECTIONS_PER_ACCOUNT,
    DELETED_COLLECTION_BYTES_PER_COMMAND, OPERATIONS_PER_COMMAND,
};
use crate::record::{CalendarSettings, ChangeKind, CollectionRow, CollectionSettings, FetchState, ItemRow};
use crate::rows::Rows;
use crate::state::{CollectionsTxn, all_collections, set_fetch_state};

/// New values for some [`CollectionSettings`]. `None` keeps the old one.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct CollectionUpdate {
    /// The name that clients show.
    #[n(0)]
    pub title: Option<String>,
    /// The longer text.
    #[n(1)]
    pub description: Option<String>,
    /// Where clients list it.
    #[n(2)]
    pub sort_order: Option<u32>,
    /// Whether clients should show it.
    #[n(3)]
    pub is_subscribed: Option<bool>,
    /// The properties to set, and with `None` those to remove. From level 24 on.
    #[n(4)]
    pub properties: Option<BTreeMap<String, Option<String>>>,
    /// [`CalendarSettings::color`]. Only for calendars, like the following.
    #[n(5)]
    pub color: Option<String>,
    /// [`CalendarSettings::time_zone`]
    #[n(6)]
    pub time_zone: Option<String>,
    /// [`CalendarSettings::is_transparent`]
    #[n(7)]
    pub is_transparent: Option<bool>,
    /// [`CalendarSettings::is_hidden`]
    #[n(8)]
    pub is_hidden: Option<bool>,
}

fn check(settings: &CollectionSettings) -> Result<(), CollectionRejection> {
    check_name(&settings.name)?;
    ensure(
        (1..=COLLECTION_NAME_BYTES_MAX).contains(&settings.title.len()),
        CollectionRejection::InvalidName,
    )?;
    let fits = |calendar: &CalendarSettings| {
        calendar.color.len() <= CALENDAR_COLOR_BYTES_MAX
            && calendar.time_zone.len() <= CALENDAR_TIME_ZONE_BYTES_MAX
            && calendar.source_url.as_ref().map_or(0, String::len) <= CALENDAR_SOURCE_URL_BYTES_MAX
    };
    ensure(
        settings.description.len() <= COLLECTION_DESCRIPTION_BYTES_MAX
            && settings.has_room_for_properties()
            && settings.calendar.as_ref().is_none_or(fits),
        CollectionRejection::TooLarge,
    )
}

pub(super) fn create(
    txn: &mut CollectionsTxn<'_, '_, '_>,
    settings: &CollectionSettings,
) -> Result<CollectionOutcome, Abort> {
    let (id, mut settings) = (CollectionId(txn.next_id()), settings.clone());
    if settings.name.is_empty() {
        settings.name = id.to_string();
    }
    check(&settings)?;
    let all = all_collections(txn.buffer, txn.home)?;
    let mut is_taken = all.iter().any(|row| row.settings.name == settings.name);
    if txn.home.kind == CollectionKind::Calendars {
        settings.calendar.get_or_insert_default();
        // CalDAV has these two beside the calendars (RFC 6638 2).
        is_taken |= matches!(settings.name.as_str(), "inbox" | "outbox");
    }
    ensure(!is_taken, CollectionRejection::CollectionExists)?;
    ensure(all.len() < COLLECTIONS_PER_ACCOUNT, CollectionRejection::TooMany)?;
    if settings.is_subscription() {
        set_fetch_state(txn.buffer, txn.home.account, id, Some(&FetchState::default()));
    }
    txn.change_collection(CollectionRow::new(id, settings), ChangeKind::Created);
    Ok(CollectionOutcome::Collection(id))
}

impl CollectionUpdate {
    /// The settings that a collection has afterwards.
    #[must_use]
    pub fn applied_to(&self, old: CollectionSettings) -> CollectionSettings {
        let mut properties = old.properties.unwrap_or_default();
        for (name, value) in self.properties.iter().flatten() {
            properties.remove(name);
            properties.extend(value.clone().map(|value| (name.clone(), value)));
        }
        let calendar = old.calendar.map(|old| CalendarSettings {
            color: self.color.clone().unwrap_or(old.color),
            time_zone: self.time_zone.clone().unwrap_or(old.time_zone),
            only_component: old.only_component,
            is_transparent: self.is_transparent.unwrap_or(old.is_transparent),
            is_hidden: self.is_hidden.unwrap_or(old.is_hidden),
            source_url: old.source_url,
        });
        CollectionSettings {
            name: old.name,
            title: self.title.clone().unwrap_or(old.title),
            description: self.description.clone().unwrap_or(old.description),
            sort_order: self.sort_order.unwrap_or(old.sort_order),
            is_subscribed: self.is_subscribed.unwrap_or(old.is_subscribed),
            properties: (!properties.is_empty()).then_some(properties),
            calendar,
        }
    }

    pub(super) fn changes_calendar_settings(&self) -> bool {
        self.color.is_some() || self.time_zone.is_some() || self.is_transparent.is_some() || self.is_hidden.is_some()
    }

    pub(super) fn apply(
        &self,
        txn: &mut CollectionsTxn<'_, '_, '_>,
        id: CollectionId,
    ) -> Result<CollectionOutcome, Abort> {
        let row = txn.collection(id)?.ok_or(CollectionRejection::NoSuchCollection)?;
        let settings = self.applied_to(row.settings.clone());
        check(&settings)?;
        if settings != row.settings {
            txn.change_collection(CollectionRow { settings, ..row }, ChangeKind::Updated);
        }
        Ok(CollectionOutcome::Done)
    }
}

pub(super) fn delete(
    txn: &mut CollectionsTxn<'_, '_, '_>,
    id: CollectionId,
    with_items: bool,
    retains_deleted: bool,
) -> Result<CollectionOutcome, Abort> {
    let is_permanent = CollectionRow::initial(txn.home.kind, id).is_some();
    ensure(!is_permanent, CollectionRejection::DefaultCollection)?;
    let row = txn.collection(id)?.ok_or(CollectionRejection::NoSuchCollection)?;
    if row.items > 0 {
        ensure(with_items, CollectionRejection::CollectionNotEmpty)?;
        let mut bytes = 0;
        for (_, stored) in txn.buffer.rows(&txn.home.items(Some(id)), OPERATIONS_PER_COMMAND)? {
            if bytes >= DELETED_COLLECTION_BYTES_PER_COMMAND && txn.buffer.level() >= Level::CONTACT_HISTORY {
                return Ok(CollectionOutcome::Unfinished);
            }
            let item: ItemRow = codec::decode("item row", &stored)?;
            bytes += u64::from(item.bytes);
            txn.remember_entries_of(item.id)?;
            txn.delete_item(item, retains_deleted)?;
        }
    }
    if row.items as usize > OPERATIONS_PER_COMMAND {
        return Ok(CollectionOutcome::Unfinished);
    }
    if row.settings.is_subscription() {
        set_fetch_state(txn.buffer, txn.home.account, id, None);
    }
    txn.change_collection(row, ChangeKind::Destroyed);
    Ok(CollectionOutcome::Done)
}
