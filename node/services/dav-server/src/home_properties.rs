//! The properties that Apple's clients set on a home: `me-card`, the href of the owner's own card, and the default alarms of all
//! calendars.
//!
//! Each is stored as a metadata entry of the account (RFC 5464), so backup, restore and erase cover it.

use std::collections::BTreeMap;

use dav_wire::{Name, PropertyUpdate};
use mail_model::{CollectionKind, EntryName};
use mailstore::Account;
use mailstore::record::EntryValue;

use crate::Result;
use crate::failure::of_store;

pub(crate) const ME_CARD: Name<'static> = Name::calendar_server("me-card");

const DEFAULT_ALARMS: [Name<'static>; 4] = [
    Name::caldav("default-alarm-vevent-datetime"),
    Name::caldav("default-alarm-vevent-date"),
    Name::caldav("default-alarm-vtodo-datetime"),
    Name::caldav("default-alarm-vtodo-date"),
];

/// The properties that a home stores.
pub(crate) fn names(kind: CollectionKind) -> &'static [Name<'static>] {
    match kind {
        CollectionKind::Books => &[ME_CARD],
        CollectionKind::Calendars => &DEFAULT_ALARMS,
    }
}

fn entry_name(property: Name<'_>) -> EntryName {
    let protocol = if property == ME_CARD { "carddav" } else { "caldav" };
    let name = format!("/private/vendor/holdfast/{protocol}/{}", property.local);
    EntryName::new(name.as_bytes()).expect("it is a valid name")
}

/// The values that are set, by the key of their names.
pub(crate) async fn read(account: &Account, kind: CollectionKind) -> Result<BTreeMap<String, String>> {
    let entries = Vec::from_iter(names(kind).iter().map(|name| entry_name(*name)));
    let values = account.entry_values(None, &entries).await.map_err(of_store)?;
    let pairs = names(kind).iter().zip(values);
    let set = pairs.filter_map(|(name, value)| Some((name.to_key(), String::from_utf8(value?.0).ok()?)));
    Ok(set.collect())
}

/// The text of the href in a property; `None` if the instruction removes it.
pub(crate) fn href_in(update: PropertyUpdate<'_>) -> Option<String> {
    let href = update.property.child(Name::dav("href")).filter(|_| !update.is_removal);
    href.map(|href| href.text.trim().to_owned())
}

/// The value that an instruction for one of [`names`] sets; `None` if it removes it.
pub(crate) fn value_in(update: PropertyUpdate<'_>) -> Option<String> {
    if update.property.name() == ME_CARD {
        return href_in(update);
    }
    (!update.is_removal).then(|| update.property.text.clone())
}

/// Carries out those instructions that are for one of [`names`].
pub(crate) async fn write(account: &Account, kind: CollectionKind, updates: &[PropertyUpdate<'_>]) -> Result<()> {
    let mut entries = BTreeMap::new();
    for update in updates {
        let name = update.property.name();
        if names(kind).contains(&name) {
            let value = value_in(*update).map(|text| EntryValue(text.into_bytes()));
            entries.insert(entry_name(name), value);
        }
    }
    if entries.is_empty() {
        return Ok(());
    }
    account.set_metadata(None, entries, None).await.map_err(of_store)
}
