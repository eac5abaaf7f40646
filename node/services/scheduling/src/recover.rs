//! Undelete and restore of events. The store does both by itself, except for a room: it cannot search for conflicts, so the events
//! of a room return through [`Scheduling::import`].
//!
//! Invariants
//! - Both only add, so they are safe to repeat.
//! - An event that is left out stays among the deleted ones, or in the backup.

use std::collections::{BTreeMap, BTreeSet};

use calendar::Calendar;
use calendar::limits::QUOTED_CHARACTERS_MAX;
use futures::future::BoxFuture;
use mail_model::{CollectionId, GroupId, ItemTag};
use mailstore::command::{CollectionOperation, CollectionOutcome, CollectionRejection, ItemCondition, PutItem};
use mailstore::front::{AddedItems, Freshness, RestoreFilter, RestoreSelection, RestoreSpace};
use mailstore::limits::{COLLECTION_NAME_BYTES_MAX, RESTORED_ROW_BYTES};
use mailstore::query::{CollectionList, ItemRef};
use mailstore::record::{CalendarSettings, CollectionRow, CollectionSettings, ItemData, ItemPlace, ItemRow};
use mailstore::{Account, StoreError, derive_id};

use crate::context::Scheduling;
use crate::error::Result;

/// What has become of former events.
#[derive(Clone, Debug, Default)]
pub struct Recovered {
    /// Those that are back, and those that the store has refused.
    pub items: AddedItems,
    /// Those for which a room is not free.
    pub left_out: Vec<LeftOutEvent>,
}

/// A former event for which a room is not free.
#[derive(Clone, Debug)]
pub struct LeftOutEvent {
    /// Its entity tag.
    pub tag: ItemTag,
    /// Its title, and the reason.
    pub description: String,
}

/// An event that the account has had.
struct FormerEvent {
    calendar: CollectionSettings,
    row: ItemRow,
    data: ItemData,
}

/// Ends the store's restore after the calendars and the settings, which need no reservation, and before the first event.
struct NoSpaceForEvents;

impl RestoreSpace for NoSpaceForEvents {
    async fn reserve(&mut self, _: GroupId, _: u64) -> std::result::Result<(), String> {
        Err(Self::REASON.to_owned())
    }
}

impl NoSpaceForEvents {
    const REASON: &str = "the events of a room are restored separately";
}

impl Scheduling {
    /// Recovers the events that were deleted at these positions, and their calendars.
    ///
    /// # Errors
    /// If the store fails. Some events may be back.
    pub fn undelete<'a>(
        &'a self,
        account: &'a Account,
        mut positions: BTreeSet<u64>,
    ) -> BoxFuture<'a, Result<Recovered>> {
        Box::pin(async move {
            let (calendars, mut total) = (account.calendars(), Recovered::default());
            if !is_room(account, Freshness::Latest).await? {
                total.items = Box::pin(calendars.undelete(positions)).await?;
                return Ok(total);
            }
            while let Some(first) = positions.first().copied() {
                let page = calendars.deleted_items_after(first.saturating_sub(1)).await?;
                let Some(last) = page.last().map(|(deleted, _)| deleted.position) else {
                    break;
                };
                let (mut selected, mut events) = (Vec::new(), Vec::new());
                for (deleted, data) in page {
                    if positions.contains(&deleted.position) {
                        let calendar = CollectionSettings {
                            calendar: deleted.calendar,
                            ..CollectionSettings::new(deleted.collection_name, deleted.collection_title)
                        };
                        let row = deleted.item;
                        selected.push(deleted.position);
                        events.push(FormerEvent { calendar, row, data });
                    }
                }
                let added = Box::pin(self.add_former(account, events, &mut total)).await?;
                let back = BTreeSet::from_iter(added.into_iter().map(|index| selected[index]));
                calendars.purge(back).await?;
                positions = positions.split_off(&(last + 1));
            }
            Ok(total)
        })
    }

    /// Restores the calendars and events of a selection, which was made with `filter`. The title of a calendar for former versions
    /// begins with `title`.
    ///
    /// # Errors
    /// If the store fails, or `space` refuses an entry. Some events may be back.
    pub fn restore<'a, S: RestoreSpace>(
        &'a self,
        (backup, account): (&'a Account, &'a Account),
        (filter, selection): (&'a RestoreFilter, &'a RestoreSelection),
        title: &'a str,
        space: &'a mut S,
    ) -> BoxFuture<'a, Result<Recovered>> {
        Box::pin(async move {
            let (calendars, mut total) = (account.calendars(), Recovered::default());
            // The booking rules may return with this restore.
            if !is_room(account, Freshness::Latest).await? && !is_room(backup, Freshness::Seen).await? {
                total.items = Box::pin(calendars.restore(backup, selection, title, space)).await?;
                return Ok(total);
            }
            let mut no_space = NoSpaceForEvents;
            match Box::pin(calendars.restore(backup, selection, title, &mut no_space)).await {
                Err(StoreError::NoSpace(reason)) if reason == NoSpaceForEvents::REASON => {}
                Err(error) => return Err(error.into()),
                // The selection has no event.
                Ok(_) => return Ok(total),
            }
            let past = backup.calendars().list(Freshness::Seen).await?;
            let (missing, overwritten) = Box::pin(missing_events((backup, account), &past, filter)).await?;
            let mut remaining = &missing[..];
            while !remaining.is_empty() {
                let page = backup.calendars().get_items(remaining, true).await?;
                remaining = &remaining[page.len()..];
                let (mut events, mut bytes) = (Vec::new(), 0);
                for item in page {
                    let Some(item) = item else { continue };
                    let (Some(source), Some(data)) = (past.get(item.row.place.collection), item.data) else {
                        continue;
                    };
                    let row = item.row;
                    let calendar = if overwritten.contains(&row.place) {
                        calendar_for_former_versions(source, title)
                    } else {
                        source.settings.clone()
                    };
                    bytes += u64::from(row.bytes) + RESTORED_ROW_BYTES;
                    events.push(FormerEvent { calendar, row, data });
                }
                let reserved = space.reserve(account.group(), bytes).await;
                reserved.map_err(StoreError::NoSpace)?;
                Box::pin(self.add_former(account, events, &mut total)).await?;
            }
            Ok(total)
        })
    }

    /// Stores events at their former places, regardless of the quota. Returns the indexes of those that are back.
    async fn add_former(&self, room: &Account, events: Vec<FormerEvent>, total: &mut Recovered) -> Result<Vec<usize>> {
        let (mut ids, mut operations) = (BTreeMap::<String, CollectionId>::new(), Vec::new());
        for FormerEvent { calendar, row, data } in &events {
            let collection = match ids.get(&calendar.name).copied() {
                Some(id) => id,
                None => ensure_calendar(room, calendar).await?,
            };
            ids.insert(calendar.name.clone(), collection);
            let name = row.place.name.clone();
            let mut place = ItemPlace { collection, name };
            let wanted = [ItemRef::Place(place.clone())];
            let holders = room.calendars().get_items(&wanted, false).await?;
            if holders.iter().any(Option::is_some) {
                place.name = format!("{}.ics", row.id);
            }
            operations.push(CollectionOperation::from(PutItem {
                origins: Some(data.origins.clone()),
                ignores_quota: true,
                event: row.event,
                ..PutItem::new(place, ItemCondition::absent(), row.uid.clone(), data.text.clone())
            }));
        }
        let (outcomes, mut added) = (self.import(room, operations).await?, Vec::new());
        for (index, (event, outcome)) in events.iter().zip(outcomes).enumerate() {
            match outcome {
                Ok(CollectionOutcome::Item(..)) => added.push(index),
                // It is back already.
                Ok(CollectionOutcome::Rejected(CollectionRejection::UidConflict(_))) => {}
                Ok(_) => total.items.refused += 1,
                Err(reason) => total.left_out.push(LeftOutEvent {
                    tag: event.row.tag,
                    description: format!("{}: {reason}", event.title()),
                }),
            }
        }
        total.items.added += added.len() as u64;
        Ok(added)
    }
}

impl FormerEvent {
    /// The beginning of its summary, or else of its name.
    fn title(&self) -> String {
        let event = Calendar::parse(&self.data.text).unwrap_or_default();
        let summary = event.main().and_then(|main| main.text("SUMMARY"));
        let title = summary.as_deref().unwrap_or(&self.row.place.name);
        title.chars().take(QUOTED_CHARACTERS_MAX).collect()
    }
}

async fn is_room(account: &Account, freshness: Freshness) -> Result<bool> {
    Ok(account.calendars().list(freshness).await?.scheduling.booking.is_some())
}

/// The id of the calendar with this name, which is created if necessary. The default one stands in if that fails, or if a
/// subscription has the name.
async fn ensure_calendar(room: &Account, settings: &CollectionSettings) -> Result<CollectionId> {
    let calendars = room.calendars();
    let mut list = calendars.list(Freshness::Seen).await?;
    if list.named(&settings.name).is_none() {
        let creation = CollectionOperation::CreateCollection(settings.clone());
        Box::pin(calendars.run(creation)).await?;
        list = calendars.list(Freshness::Seen).await?;
    }
    let row = list.named(&settings.name).filter(|row| row.has_own_items());
    Ok(row.map(|row| row.id).unwrap_or_default())
}

/// The selected events of `past` that the room lacks, and the places of those among them that it has in another version.
async fn missing_events(
    (backup, room): (&Account, &Account),
    past: &CollectionList,
    filter: &RestoreFilter,
) -> Result<(Vec<ItemRef>, BTreeSet<ItemPlace>)> {
    let live = room.calendars().list(Freshness::Latest).await?;
    let (mut keys, mut tags) = (BTreeSet::new(), BTreeSet::new());
    for row in room.calendars().own_item_rows(&live).await? {
        keys.insert(key_of(&live, &row));
        tags.insert(row.tag.0);
    }
    let wanted = filter.only_calendars.as_deref().unwrap_or_default();
    let (mut missing, mut overwritten) = (Vec::new(), BTreeSet::new());
    for row in backup.calendars().own_item_rows(past).await? {
        let Some(source) = past.get(row.place.collection) else {
            continue;
        };
        if !wanted.is_empty() && !wanted.iter().any(|text| source.settings.is_called(text)) {
            continue;
        }
        if !keys.contains(&key_of(past, &row)) {
            missing.push(ItemRef::Id(row.id));
        } else if !tags.contains(&row.tag.0) {
            missing.push(ItemRef::Id(row.id));
            overwritten.insert(row.place);
        }
    }
    Ok((missing, overwritten))
}

/// What the versions of an event share, wherever it has moved. A former version counts only in its own calendar.
fn key_of(list: &CollectionList, row: &ItemRow) -> (String, Option<String>) {
    let restored = list.get(row.place.collection).filter(|it| it.is_restored());
    (row.uid.clone(), restored.map(|it| it.settings.name.clone()))
}

/// One for each state of `source`. Its name makes it a [restored one](CollectionRow::is_restored), and it takes no time.
fn calendar_for_former_versions(source: &CollectionRow, title: &str) -> CollectionSettings {
    let state = format!("{}/{}", source.position, source.settings.name);
    let name = format!("restored-{:032x}", u128::from_be_bytes(derive_id(&[state.as_bytes()])));
    let mut title = format!("{title} ({})", source.settings.title);
    title.truncate(title.floor_char_boundary(COLLECTION_NAME_BYTES_MAX));
    CollectionSettings {
        calendar: Some(CalendarSettings {
            is_transparent: true,
            ..source.settings.calendar.clone().unwrap_or_default()
        }),
        ..CollectionSettings::new(name, title)
    }
}
