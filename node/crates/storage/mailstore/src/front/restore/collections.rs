//! Restores the collections and items that an account lacks. An item whose UID it has stays as the owner has left it: if its text
//! has changed, the former version goes into a *restored collection*.
//!
//! Invariant: a restore brings back no grant and no link, and sends no invitation. A subscription returns without its events, and
//! is fetched again. The scheduling inbox stays as it is.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::{CollectionId, CollectionKind, ItemId};

use super::{RestoreError, RestoreFilter, RestoreSelection, RestoreSpace, with_retries};
use crate::command::{CalendarOperation, CollectionOperation, CollectionUpdate};
use crate::front::collections::FormerItem;
use crate::front::{Account, AddedItems, Collections, Freshness, ItemWriter, RecoveredItems, StoreError};
use crate::limits::{COLLECTION_NAME_BYTES_MAX, RESTORED_ROW_BYTES};
use crate::query::{CollectionList, ItemRef};
use crate::record::{CalendarSettings, CollectionRow, CollectionSettings, ItemRow, RESTORED_COLLECTION};

/// What only the backup has of one kind of collection.
#[derive(Clone, Debug, Default)]
pub struct MissingItems {
    collections: Vec<CollectionSettings>,
    /// They set what a live collection, or the account, has no value for.
    updates: Vec<CollectionOperation>,
    selected: u64,
    items: Vec<ItemRef>,
    /// Those of `items` that the account has in another version.
    overwritten: BTreeSet<ItemId>,
    bytes: u64,
}

impl MissingItems {
    /// The number of items in the selected collections of the backup, including those that the account has.
    #[must_use]
    pub fn selected(&self) -> u64 {
        self.selected
    }

    /// How many of the items to restore are former versions of items that the account has.
    #[must_use]
    pub fn overwritten(&self) -> u64 {
        self.overwritten.len() as u64
    }

    /// The number of items to restore.
    #[must_use]
    pub fn count(&self) -> u64 {
        self.items.len() as u64
    }

    /// Their size, as the quota counts it.
    #[must_use]
    pub fn bytes(&self) -> u64 {
        self.bytes
    }

    /// Whether there is no item, collection or setting to restore.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.collections.is_empty() && self.updates.is_empty() && self.items.is_empty()
    }

    /// What the items add to each replica.
    pub(super) fn stored_bytes(&self) -> u64 {
        self.bytes + self.count() * RESTORED_ROW_BYTES
    }
}

/// The past items that no live item stands for. Several collections may have an item with one UID. A live item stands for the one
/// in its own collection, or else for one that has moved there. Former versions in restored collections have not moved there.
fn missing_items(
    (past, mut past_items): (&CollectionList, Vec<ItemRow>),
    (live, live_items): (&CollectionList, Vec<ItemRow>),
) -> Vec<ItemRow> {
    let mut unmatched = BTreeMap::<String, BTreeSet<_>>::new();
    for item in live_items {
        unmatched.entry(item.uid).or_default().insert(item.place.collection);
    }
    let live_ids = (past.collections.iter()).filter_map(|row| Some((row.id, live.named(&row.settings.name)?.id)));
    let live_ids = BTreeMap::from_iter(live_ids);
    past_items.retain(|item| {
        let holders_and_own = unmatched.get_mut(&item.uid).zip(live_ids.get(&item.place.collection));
        !holders_and_own.is_some_and(|(holders, own)| holders.remove(own))
    });
    let is_restored = |id: &CollectionId| live.get(*id).is_some_and(CollectionRow::is_restored);
    for holders in unmatched.values_mut() {
        holders.retain(|id| !is_restored(id));
    }
    past_items.retain(|item| unmatched.get_mut(&item.uid).and_then(BTreeSet::pop_first).is_none());
    past_items
}

/// The collection for the overwritten items of `row`. A UID is unique within a collection, so each state of each collection has
/// its own. Former versions of events make nobody busy.
fn restored_collection(row: &CollectionRow, title: &str) -> CollectionSettings {
    let state = blake3::hash(format!("{}/{}", row.position, row.settings.name).as_bytes());
    let mut title = format!("{title} ({})", row.settings.title);
    title.truncate(title.floor_char_boundary(COLLECTION_NAME_BYTES_MAX));
    CollectionSettings {
        calendar: row.settings.calendar.clone().map(|calendar| CalendarSettings {
            is_transparent: true,
            ..calendar
        }),
        ..CollectionSettings::new(format!("{RESTORED_COLLECTION}{}", &state.to_hex()[..16]), title)
    }
}

/// The ids of the past collections with the `wanted` titles or names, or without any, of all.
fn selected_collections(
    past: &CollectionList,
    kind: CollectionKind,
    wanted: &[String],
) -> Result<BTreeSet<CollectionId>, RestoreError> {
    let all = &past.collections;
    let is_known = |text: &&String| all.iter().any(|row| row.settings.is_called(text));
    if let Some(unknown) = wanted.iter().find(|text| !is_known(text)) {
        let titles = Vec::from_iter(all.iter().map(|row| format!("{:?}", row.settings.title)));
        let (name, known) = (unknown.clone(), titles.join(", "));
        return Err(RestoreError::NoSuchCollection { kind, name, known });
    }
    let is_selected = |row: &&CollectionRow| wanted.is_empty() || wanted.iter().any(|it| row.settings.is_called(it));
    Ok(all.iter().filter(is_selected).map(|row| row.id).collect())
}

/// The update that gives a live collection the properties, the colour and the time zone that only its past version has.
fn missing_settings(past: &CollectionSettings, live: &CollectionList) -> Option<CollectionOperation> {
    let row = live.named(&past.name)?;
    let mut properties = past.properties.clone().unwrap_or_default();
    properties.retain(|name, _| row.settings.property(name).is_none());
    let mut update = CollectionUpdate {
        properties: Some(properties.into_iter().map(|(name, xml)| (name, Some(xml))).collect()),
        ..CollectionUpdate::default()
    };
    if let (Some(then), Some(now)) = (&past.calendar, &row.settings.calendar) {
        update.color = now.color.is_empty().then(|| then.color.clone());
        update.time_zone = now.time_zone.is_empty().then(|| then.time_zone.clone());
    }
    let has_effect = update.applied_to(row.settings.clone()) != row.settings;
    has_effect.then_some(CollectionOperation::UpdateCollection(row.id, update))
}

impl RestoreFilter {
    /// Whether it selects collections, and no mail.
    #[must_use]
    pub fn selects_only_collections(&self) -> bool {
        self.only_books.is_some() || self.only_calendars.is_some()
    }

    /// The titles or names of the selected collections of a kind. Empty for all, and `None` if it selects only the other kind.
    fn wanted(&self, kind: CollectionKind) -> Option<&[String]> {
        match kind {
            _ if !self.selects_only_collections() => Some([].as_slice()),
            CollectionKind::Books => self.only_books.as_deref(),
            CollectionKind::Calendars => self.only_calendars.as_deref(),
        }
    }
}

impl RestoreSelection {
    /// What there is to restore of one kind of collection.
    #[must_use]
    pub fn items(&self, kind: CollectionKind) -> &MissingItems {
        match kind {
            CollectionKind::Books => &self.books,
            CollectionKind::Calendars => &self.calendars,
        }
    }
}

impl Collections<'_> {
    pub(super) async fn missing(self, backup: &Account, filter: &RestoreFilter) -> Result<MissingItems, RestoreError> {
        let backup = backup.collections(self.kind);
        let has_level = self.is_supported() && backup.is_supported();
        let Some(wanted) = filter.wanted(self.kind).filter(|_| has_level) else {
            return Ok(MissingItems::default());
        };
        let live = self.list(Freshness::Latest).await?;
        let past = backup.list(Freshness::Seen).await?;
        let mut past_items = backup.own_item_rows(&past).await?;
        let live_items = self.own_item_rows(&live).await?;
        let live_tags = BTreeSet::from_iter(live_items.iter().map(|item| item.tag.0));
        let mut items = missing_items((&past, past_items.clone()), (&live, live_items));
        let mut selected = selected_collections(&past, self.kind, wanted)?;
        if let Some(lost) = &filter.only_lost {
            items.retain(|item| lost.has_item(item.id));
            past_items.retain(|item| lost.has_item(item.id));
            selected = past_items.iter().map(|item| item.place.collection).collect();
            let created = past
                .collections
                .iter()
                .filter(|row| lost.has_collection(self.kind, &row.settings.name));
            selected.extend(created.map(|row| row.id));
        }
        items.retain(|item| selected.contains(&item.place.collection));
        past_items.retain(|item| selected.contains(&item.place.collection));
        let selected_items = past_items.len() as u64;
        let missing_ids = BTreeSet::from_iter(items.iter().map(|item| item.id));
        past_items.retain(|item| !missing_ids.contains(&item.id) && !live_tags.contains(&item.tag.0));
        let overwritten = past_items.iter().map(|item| item.id).collect();
        items.append(&mut past_items);
        let settings = past.collections.iter().filter(|row| selected.contains(&row.id));
        let settings = settings.map(|row| &row.settings);
        let updates = settings.clone().filter_map(|past| missing_settings(past, &live));
        let has_settings = filter.only_lost.is_none();
        let mut updates = Vec::from_iter(updates.filter(|_| has_settings && self.account.supports_contact_history()));
        let lacks_scheduling = has_settings && live.scheduling.is_default() && !past.scheduling.is_default();
        if lacks_scheduling && wanted.is_empty() && !filter.is_for_other_account {
            updates.push(CalendarOperation::SetScheduling(past.scheduling).into());
        }
        Ok(MissingItems {
            collections: settings.filter(|it| live.named(&it.name).is_none()).cloned().collect(),
            updates,
            selected: selected_items,
            items: items.iter().map(|row| ItemRef::Id(row.id)).collect(),
            overwritten,
            bytes: items.iter().map(|row| u64::from(row.bytes)).sum(),
        })
    }

    /// Restores the collections and items of this kind in a selection. The title of a restored collection begins with `title`.
    /// Cancel safe.
    ///
    /// # Errors
    /// See [`StoreError`]; `NoSpace` if `space` refuses an entry.
    pub async fn restore(
        self,
        backup: &Account,
        selection: &RestoreSelection,
        title: &str,
        space: &mut impl RestoreSpace,
    ) -> Result<AddedItems, StoreError> {
        let restoring = self.restore_with(backup, selection, title, space, None);
        Ok(Box::pin(restoring).await?.items)
    }

    /// [`Self::restore`], in which `writer` stores the items, after the collections and the settings are back.
    ///
    /// # Errors
    /// See [`StoreError`]; `NoSpace` if `space` refuses an entry.
    pub async fn restore_with(
        self,
        backup: &Account,
        selection: &RestoreSelection,
        title: &str,
        space: &mut impl RestoreSpace,
        writer: Option<&dyn ItemWriter>,
    ) -> Result<RecoveredItems, StoreError> {
        let (backup, missing) = (backup.collections(self.kind), selection.items(self.kind));
        let (mut remaining, mut total) = (&missing.items[..], RecoveredItems::default());
        if missing.is_empty() {
            return Ok(total);
        }
        for settings in &missing.collections {
            with_retries(|| self.ensure(settings)).await?;
        }
        for update in &missing.updates {
            with_retries(|| self.run(update.clone())).await?;
        }
        let past = with_retries(|| backup.list(Freshness::Seen)).await?;
        while !remaining.is_empty() {
            let page = with_retries(|| backup.get_items(remaining, true)).await?;
            remaining = &remaining[page.len()..];
            let items = Vec::from_iter(page.into_iter().flatten().filter_map(|item| {
                let (source, data, row) = (past.get(item.row.place.collection)?, item.data?, item.row);
                let collection = if missing.overwritten.contains(&row.id) {
                    restored_collection(source, title)
                } else {
                    source.settings.clone()
                };
                Some(FormerItem { collection, row, data })
            }));
            let bytes: u64 = items
                .iter()
                .map(|item| u64::from(item.row.bytes) + RESTORED_ROW_BYTES)
                .sum();
            let group = self.account.group();
            space.reserve(group, bytes).await.map_err(StoreError::NoSpace)?;
            let outcomes = with_retries(|| self.add_former(&items, writer)).await?;
            total.count(&items, &outcomes);
        }
        Ok(total)
    }
}
