//! The operations on an item.

use mail_model::limits::CARD_BYTES_MAX;
use mail_model::{CollectionId, ItemId, ItemOrigin, ItemTag};
use minicbor::{Decode, Encode};

use super::calendar::{Announcement, CalendarWorker, check_writable, trim_inbox};
use super::{Abort, ChangeCollections, CollectionOutcome, CollectionRejection, check_name, ensure};
use crate::codec;
use crate::id::derive_id;
use crate::limits::{ITEM_BYTES_PER_ACCOUNT, ITEM_ORIGINS_BYTES_MAX, ITEM_UID_BYTES_MAX, ITEMS_PER_ACCOUNT};
use crate::record::{CollectionRow, EventFacts, ItemData, ItemPlace, ItemRow};
use crate::rows::{Rows, missing};
use crate::state::{CollectionsTxn, item_data, item_row, places_of_uid};

/// A set of items.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub enum Tags {
    /// Every item.
    #[n(0)]
    Any,
    /// Those with one of these tags.
    #[n(1)]
    OneOf(#[n(0)] Vec<ItemTag>),
}

/// What has to be at a place, like the headers of RFC 9110 13.1. The default always holds.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct ItemCondition {
    /// One of these items is there.
    #[n(0)]
    pub if_match: Option<Tags>,
    /// None of these is there.
    #[n(1)]
    pub if_none_match: Option<Tags>,
    /// An event with this schedule tag is there (RFC 6638 8.3). Only for calendars.
    #[n(2)]
    pub if_schedule_tag: Option<ItemTag>,
}

impl ItemCondition {
    /// No item is there.
    #[must_use]
    pub fn absent() -> Self {
        Self {
            if_none_match: Some(Tags::Any),
            ..Self::default()
        }
    }

    /// An item with this tag is there.
    #[must_use]
    pub fn unchanged(tag: ItemTag) -> Self {
        Self {
            if_match: Some(Tags::OneOf(vec![tag])),
            ..Self::default()
        }
    }

    /// Whether the conditions on the entity tag hold for a place that has an item with this tag, or none.
    #[must_use]
    pub fn holds(&self, current: Option<ItemTag>) -> bool {
        let matches = |tags: &Tags| match tags {
            Tags::Any => current.is_some(),
            Tags::OneOf(tags) => current.is_some_and(|tag| tags.contains(&tag)),
        };
        self.if_match.as_ref().is_none_or(matches) && !self.if_none_match.as_ref().is_some_and(matches)
    }

    fn check(&self, current: Option<&ItemRow>) -> Result<(), CollectionRejection> {
        let has_schedule_tag = |tag| current.map(ItemRow::schedule_tag) == Some(tag);
        ensure(
            self.holds(current.map(|item| item.tag)) && self.if_schedule_tag.is_none_or(has_schedule_tag),
            CollectionRejection::ConditionFailed,
        )
    }
}

/// Stores a vCard or an iCalendar object. The sender has validated it.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct PutItem {
    /// Where it is stored.
    #[n(0)]
    pub place: ItemPlace,
    /// Where the item has been, if it moves. Its new place has to be free.
    #[n(1)]
    pub moved_from: Option<ItemPlace>,
    /// What has to be at the old place.
    #[n(2)]
    pub condition: ItemCondition,
    /// The UID in the text.
    #[n(3)]
    pub uid: String,
    /// The text.
    #[n(4)]
    pub text: String,
    /// New origins; `None` keeps those of the item.
    #[n(5)]
    pub origins: Option<Vec<ItemOrigin>>,
    /// Whether a new item's UID has to be unique in all address books, or in all calendars with scheduling, and not only in its
    /// collection.
    #[n(6)]
    pub needs_unique_uid: bool,
    /// Whether the item is stored even if the quota is used up.
    #[n(7)]
    pub ignores_quota: bool,
    /// Required in a calendar. Only for calendars, like the following.
    #[n(8)]
    pub event: Option<EventFacts>,
    /// Whether the event keeps its schedule tag, because only answers of attendees have changed.
    #[cbor(n(9), skip_if = "std::ops::Not::not")]
    pub keeps_schedule_tag: bool,
    /// Adds an outbox row, if the calendar has scheduling, and the text changes or somebody is to get it again.
    #[n(10)]
    pub announcement: Option<Announcement>,
}

impl PutItem {
    /// An operation that keeps the origins, and respects the quota.
    #[must_use]
    pub fn new(place: ItemPlace, condition: ItemCondition, uid: String, text: String) -> Self {
        Self {
            place,
            moved_from: None,
            condition,
            uid,
            text,
            origins: None,
            needs_unique_uid: false,
            ignores_quota: false,
            event: None,
            keeps_schedule_tag: false,
            announcement: None,
        }
    }

    /// Puts the message of the incoming row `number` into the scheduling inbox. A repetition changes nothing.
    #[must_use]
    pub fn for_schedule_inbox(number: u64, event: EventFacts, text: String) -> Self {
        // Several messages can be about one event, so the name serves as the UID.
        let (collection, name) = (CollectionId::SCHEDULE_INBOX, format!("{number:016x}.ics"));
        let uid = name.clone();
        Self {
            event: Some(event),
            ..Self::new(ItemPlace { collection, name }, ItemCondition::default(), uid, text)
        }
    }

    /// The tag of an item with this text.
    #[must_use]
    pub fn tag_of(text: &str) -> ItemTag {
        ItemTag(derive_id(&[text.as_bytes()]))
    }

    pub(super) fn needs_calendars(&self) -> bool {
        self.event.is_some()
            || self.keeps_schedule_tag
            || self.announcement.is_some()
            || self.condition.if_schedule_tag.is_some()
    }

    pub(super) fn apply(
        &self,
        txn: &mut CollectionsTxn<'_, '_, '_>,
        worker: Option<CalendarWorker>,
    ) -> Result<CollectionOutcome, Abort> {
        self.check_sizes()?;
        let collection = txn.collection(self.place.collection)?;
        let collection = collection.ok_or(CollectionRejection::NoSuchCollection)?;
        self.check_calendars(txn, &collection, worker)?;
        let old = self.replaced_item(txn)?;
        self.check_uid(txn, &collection, old.as_ref())?;
        self.check_room(txn, old.as_ref())?;
        let old_data = old.as_ref().map(|old| item_data(txn.buffer, txn.home, old.id));
        let old_data = old_data.transpose()?;
        let origins = self.origins.as_ref().or(old_data.as_ref().map(|data| &data.origins));
        let data = ItemData {
            text: self.text.clone(),
            origins: origins.cloned().unwrap_or_default(),
        };
        if let Some(announcement) = self.announcement.as_ref().filter(|_| collection.has_scheduling()) {
            let old_text = old_data.as_ref().map(|data| data.text.as_str());
            announcement.add_to_outbox(txn, &self.uid, [old_text, Some(self.text.as_str())])?;
        }
        let item = self.new_row(txn, old.as_ref());
        let has_same_row = (old.as_ref()).is_some_and(|old| old.place == item.place && old.event == item.event);
        if !has_same_row || old_data.as_ref() != Some(&data) {
            txn.put_item(old.as_ref(), &item, &data)?;
        }
        if collection.id.is_schedule_inbox() {
            trim_inbox(txn, item.id)?;
        }
        Ok(CollectionOutcome::Item(item.id, item.tag, old.is_none()))
    }

    fn new_row(&self, txn: &CollectionsTxn<'_, '_, '_>, old: Option<&ItemRow>) -> ItemRow {
        let tag = Self::tag_of(&self.text);
        // The same text at another place or with other facts is no change for scheduling.
        let kept = old.filter(|old| self.keeps_schedule_tag || old.tag == tag);
        ItemRow {
            id: old.map_or_else(|| ItemId(txn.next_id()), |old| old.id),
            place: self.place.clone(),
            uid: self.uid.clone(),
            tag,
            bytes: self.text.len() as u32,
            modified_ms: txn.buffer.now_ms(),
            event: self.event,
            kept_schedule_tag: kept.map(ItemRow::schedule_tag).filter(|kept| *kept != tag),
        }
    }

    fn check_sizes(&self) -> Result<(), CollectionRejection> {
        check_name(&self.place.name)?;
        ensure(
            (1..=ITEM_UID_BYTES_MAX).contains(&self.uid.len()),
            CollectionRejection::InvalidName,
        )?;
        ensure(
            self.text.len() <= CARD_BYTES_MAX && codec::encode(&self.origins).len() <= ITEM_ORIGINS_BYTES_MAX,
            CollectionRejection::TooLarge,
        )
    }

    /// Checks that the event may leave its old calendar, and enter `target`.
    fn check_calendars(
        &self,
        txn: &CollectionsTxn<'_, '_, '_>,
        target: &CollectionRow,
        worker: Option<CalendarWorker>,
    ) -> Result<(), Abort> {
        let (Some(event), Some(calendar)) = (self.event, &target.settings.calendar) else {
            return Ok(());
        };
        check_writable(target, worker)?;
        if let Some(from) = &self.moved_from
            && let Some(source) = txn.collection(from.collection)?
        {
            check_writable(&source, worker)?;
        }
        let is_supported = calendar.only_component.is_none_or(|only| only == event.component);
        Ok(ensure(is_supported, CollectionRejection::UnsupportedComponent)?)
    }

    fn replaced_item(&self, txn: &CollectionsTxn<'_, '_, '_>) -> Result<Option<ItemRow>, Abort> {
        let old_place = self.moved_from.as_ref().unwrap_or(&self.place);
        let old = item_row(txn.buffer, txn.home, old_place)?;
        self.condition.check(old.as_ref())?;
        if *old_place != self.place {
            ensure(old.is_some(), CollectionRejection::NoSuchItem)?;
            let is_free = item_row(txn.buffer, txn.home, &self.place)?.is_none();
            ensure(is_free, CollectionRejection::ConditionFailed)?;
        }
        Ok(old)
    }

    fn check_uid(
        &self,
        txn: &CollectionsTxn<'_, '_, '_>,
        target: &CollectionRow,
        old: Option<&ItemRow>,
    ) -> Result<(), Abort> {
        if let Some(old) = old.filter(|old| old.uid != self.uid) {
            return Err(CollectionRejection::UidConflict(old.place.clone()).into());
        }
        // An event that moves out of a restored calendar is new to the calendars with scheduling.
        let may_be_new = if self.event.is_some() {
            target.has_scheduling() && (old.is_none() || self.moved_from.is_some())
        } else {
            old.is_none()
        };
        let mut holder: Option<ItemPlace> = None;
        if may_be_new && self.needs_unique_uid {
            let places = places_of_uid(txn.buffer, txn.home, &self.uid)?;
            if old.is_none_or(|old| !places.contains(&old.place)) {
                holder = places.into_iter().next();
            }
        }
        if holder.is_none() {
            let in_collection = txn.home.item_uid(&self.uid, self.place.collection);
            holder = txn.buffer.row("place of an item", &in_collection)?;
        }
        match holder {
            Some(holder) if old.is_none_or(|old| old.place != holder) => {
                Err(CollectionRejection::UidConflict(holder).into())
            }
            _ => Ok(()),
        }
    }

    /// An item that does not grow always fits. The scheduling inbox has limits of its own.
    fn check_room(
        &self,
        txn: &mut CollectionsTxn<'_, '_, '_>,
        old: Option<&ItemRow>,
    ) -> Result<(), CollectionRejection> {
        let growth = (self.text.len() as u64).saturating_sub(old.map_or(0, |old| old.bytes.into()));
        if (old.is_some() && growth == 0) || self.place.collection.is_schedule_inbox() {
            return Ok(());
        }
        let items = txn.head.items + u64::from(old.is_none());
        ensure(
            items <= ITEMS_PER_ACCOUNT && txn.head.bytes + growth <= ITEM_BYTES_PER_ACCOUNT,
            CollectionRejection::TooMany,
        )?;
        ensure(
            self.ignores_quota || txn.has_free_quota(),
            CollectionRejection::OverQuota,
        )
    }
}

/// The three operations that delete an item.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Deletion {
    Silent,
    Announced,
    Undo,
}

pub(super) fn delete(
    txn: &mut CollectionsTxn<'_, '_, '_>,
    command: &ChangeCollections,
    (place, condition): (&ItemPlace, &ItemCondition),
    deletion: Deletion,
) -> Result<CollectionOutcome, Abort> {
    let item = item_row(txn.buffer, txn.home, place)?.ok_or(CollectionRejection::NoSuchItem)?;
    condition.check(Some(&item))?;
    let collection = txn.collection(place.collection)?;
    let collection = collection.ok_or_else(|| missing("collection row"))?;
    // Clients delete the messages that they have read.
    if !collection.id.is_schedule_inbox() {
        check_writable(&collection, command.worker)?;
    }
    if deletion == Deletion::Announced && collection.has_scheduling() {
        let text = item_data(txn.buffer, txn.home, item.id)?.text;
        Announcement::default().add_to_outbox(txn, &item.uid, [Some(text.as_str()), None])?;
    }
    if deletion != Deletion::Undo {
        txn.remember_entries_of(item.id)?;
    }
    txn.delete_item(item, command.retains_deleted)?;
    Ok(CollectionOutcome::Done)
}
