//! Queries on the address books or the calendars of an account. A page has at least one item, unless none is left.
//!
//! A replica below level 28 skips the field `kind`, so the front asks only groups of that level for calendars.

use std::collections::BTreeMap;

use mail_model::{AccountId, CollectionId, CollectionKind, ItemId, Level, Rights};
use minicbor::{Decode, Encode};
use replication::KeyRange;

use crate::key::collections::{Home, deleted_item_age_of, items_deleted_by};
use crate::limits::{DETAILS_BYTES, PAGE_ROWS};
use crate::query::GroupQuery;
use crate::record::{
    CollectionChange, CollectionRow, CollectionsHead, DeletedItemRow, FetchState, ItemData, ItemPlace, ItemRow,
    LinkHash, LogState, PublicLink, SchedulingSettings,
};
use crate::rejection::Rejection;
use crate::rows::{Failure, Rows, missing};
use crate::state::{
    account_row, all_collections, collection_row, fetch_states, item_data, item_row, live_rows, scheduling_row,
};
use crate::{codec, key};

/// Takes items while they fit into one reply.
pub(super) fn page<T: Encode<()>>(items: impl Iterator<Item = Result<T, Failure>>) -> Result<Vec<T>, Failure> {
    let (mut page, mut bytes) = (Vec::new(), 0);
    for item in items.take(PAGE_ROWS) {
        let item = item?;
        bytes += codec::encode(&item).len();
        if bytes > DETAILS_BYTES && !page.is_empty() {
            break;
        }
        page.push(item);
    }
    Ok(page)
}

/// Reads the collections.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ListCollections {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// Their kind.
    #[cbor(n(1), skip_if = "CollectionKind::is_books")]
    pub kind: CollectionKind,
}

/// The collections of one kind in an account, at one moment.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct CollectionList {
    /// Their states and totals.
    #[n(0)]
    pub head: CollectionsHead,
    /// The default one is the first. A reader gets only those on which they have `lr`.
    #[n(1)]
    pub collections: Vec<CollectionRow>,
    /// The rights of the asker on each of them, unless that is the owner. From level 25 on.
    #[n(2)]
    pub(super) reader_rights: Option<BTreeMap<CollectionId, Rights>>,
    /// CalDAV's scheduling inbox, for the owner of calendars. The methods of this list ignore it.
    #[n(3)]
    pub schedule_inbox: Option<CollectionRow>,
    /// The state of each subscription. A reader needs `a` on it.
    #[cbor(n(4), skip_if = "BTreeMap::is_empty")]
    pub fetch_states: BTreeMap<CollectionId, FetchState>,
    /// The settings for all calendars. Anybody may see them.
    #[cbor(n(5), skip_if = "SchedulingSettings::is_default")]
    pub scheduling: SchedulingSettings,
}

impl CollectionList {
    /// What the asker may do in one of the collections. Nobody may change the events of a subscription.
    #[must_use]
    pub fn rights(&self, id: CollectionId) -> Rights {
        let rights = (self.reader_rights.as_ref()).map_or(Rights::ALL, |all| all.get(&id).copied().unwrap_or_default());
        if self.get(id).is_some_and(|row| row.settings.is_subscription()) {
            return rights - (Rights::INSERT | Rights::WRITE | Rights::REMOVE);
        }
        rights
    }

    /// The collection with this id.
    #[must_use]
    pub fn get(&self, id: CollectionId) -> Option<&CollectionRow> {
        self.collections.iter().find(|row| row.id == id)
    }

    /// The collection whose URL ends with `name`.
    #[must_use]
    pub fn named(&self, name: &str) -> Option<&CollectionRow> {
        self.collections.iter().find(|row| row.settings.name == name)
    }

    /// The link with this hash, and the calendar that it publishes.
    #[must_use]
    pub fn published_by(&self, hash: LinkHash) -> Option<(&CollectionRow, PublicLink)> {
        let mut rows = self.collections.iter();
        rows.find_map(|row| Some((row, *row.links.iter().find(|link| link.hash == hash)?)))
    }
}

impl GroupQuery for ListCollections {
    type Reply = CollectionList;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<CollectionList, Failure> {
        let home = Home::new(self.account, self.kind);
        let mut list = CollectionList {
            head: account_row(rows, self.account)?.head(self.kind),
            collections: all_collections(rows, home)?,
            reader_rights: None,
            schedule_inbox: None,
            fetch_states: BTreeMap::new(),
            scheduling: SchedulingSettings::default(),
        };
        if self.kind == CollectionKind::Calendars {
            list.schedule_inbox = collection_row(rows, home, CollectionId::SCHEDULE_INBOX)?;
            list.scheduling = scheduling_row(rows, self.account)?.settings;
        }
        if list.collections.iter().any(|row| row.settings.is_subscription()) {
            list.fetch_states.extend(fetch_states(rows, self.account)?);
        }
        Ok(list)
    }
}

/// An item as a query returns it.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Item {
    /// What a list shows.
    #[n(0)]
    pub row: ItemRow,
    /// Its content, if that was asked for, and the asker may see it.
    #[n(1)]
    pub data: Option<ItemData>,
    /// In place of `data`: the text of a private event, for a reader without `a`. That person may see only its times.
    #[n(2)]
    pub private_text: Option<String>,
}

pub(super) fn read_item(rows: &impl Rows, home: Home, row: ItemRow, with_data: bool) -> Result<Item, Failure> {
    Ok(Item {
        data: with_data.then(|| item_data(rows, home, row.id)).transpose()?,
        private_text: None,
        row,
    })
}

/// Reads a page of items, ordered by place.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ListItems {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// Their collection; `None` for all but the scheduling inbox.
    #[n(1)]
    pub collection: Option<CollectionId>,
    /// The last place of the previous page.
    #[n(2)]
    pub after: Option<ItemPlace>,
    /// Whether to read their content.
    #[n(3)]
    pub with_data: bool,
    /// The kind of the collections.
    #[cbor(n(4), skip_if = "CollectionKind::is_books")]
    pub kind: CollectionKind,
}

impl GroupQuery for ListItems {
    type Reply = Vec<Item>;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Vec<Item>, Failure> {
        let is_listed = |id: CollectionId| self.collection.map_or(!id.is_schedule_inbox(), |wanted| wanted == id);
        if self.after.as_ref().is_some_and(|last| !is_listed(last.collection)) {
            return Err(Rejection::Malformed.into());
        }
        let home = Home::new(self.account, self.kind);
        let last = self.after.as_ref().map(|last| home.item(last));
        let range = key::after(home.items(self.collection), last);
        let read = |bytes: &[u8]| read_item(rows, home, codec::decode("item row", bytes)?, self.with_data);
        page(rows.rows(&range, PAGE_ROWS)?.iter().map(|(_, bytes)| read(bytes)))
    }
}

/// Names an item.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub enum ItemRef {
    /// By collection and name.
    #[n(0)]
    Place(#[n(0)] ItemPlace),
    /// By id. It finds nothing in the scheduling inbox.
    #[n(1)]
    Id(#[n(0)] ItemId),
}

/// Reads some items.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct GetItems {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The items.
    #[n(1)]
    pub items: Vec<ItemRef>,
    /// Whether to read their content.
    #[n(2)]
    pub with_data: bool,
    /// The kind of their collections.
    #[cbor(n(3), skip_if = "CollectionKind::is_books")]
    pub kind: CollectionKind,
}

impl GroupQuery for GetItems {
    /// The first of them, with `None` for one that does not exist.
    type Reply = Vec<Option<Item>>;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Self::Reply, Failure> {
        let home = Home::new(self.account, self.kind);
        page(self.items.iter().map(|item| {
            let place = match item {
                ItemRef::Place(place) => Some(place.clone()),
                ItemRef::Id(id) => {
                    let place: Option<ItemPlace> = rows.row("place of an item", &home.item_place(*id))?;
                    place.filter(|place| !place.collection.is_schedule_inbox())
                }
            };
            let row = place.map(|place| item_row(rows, home, &place)).transpose()?;
            let item = row.flatten().map(|row| read_item(rows, home, row, self.with_data));
            item.transpose()
        }))
    }
}

/// Reads a page of the log's entries after a state.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct GetCollectionChanges {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The state.
    #[n(1)]
    pub since: LogState,
    /// The position of the last entry to read.
    #[n(2)]
    pub until: u64,
    /// The kind whose log is read.
    #[cbor(n(3), skip_if = "CollectionKind::is_books")]
    pub kind: CollectionKind,
}

impl GroupQuery for GetCollectionChanges {
    type Reply = Vec<CollectionChange>;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Self::Reply, Failure> {
        let head = account_row(rows, self.account)?.head(self.kind);
        let (since, until) = (self.since.position, self.until);
        if !head.has_changes_since(self.since) || since >= until || until > head.last.position {
            return Err(Rejection::ChangesUnknown.into());
        }
        let home = Home::new(self.account, self.kind);
        let [from, to] = [since, until].map(|position| home.log_entry(position + 1));
        let entries = rows.rows(&KeyRange::new(from, to), PAGE_ROWS)?;
        if entries.is_empty() {
            return Err(missing("entry of a collection log"));
        }
        page((entries.iter()).map(|(_, bytes)| Ok(codec::decode("entry of a collection log", bytes)?)))
    }
}

/// Reads a page of the retained items, in the order of their deletion.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ListDeletedItems {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The last position of the previous page, or 0.
    #[n(1)]
    pub after: u64,
    /// The kind of their collections.
    #[cbor(n(2), skip_if = "CollectionKind::is_books")]
    pub kind: CollectionKind,
}

impl GroupQuery for ListDeletedItems {
    type Reply = Vec<(DeletedItemRow, ItemData)>;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Self::Reply, Failure> {
        let home = Home::new(self.account, self.kind);
        let range = home.deleted_items_from(self.after.saturating_add(1));
        page(rows.rows(&range, PAGE_ROWS)?.iter().map(|(_, bytes)| {
            let deleted: DeletedItemRow = codec::decode("deleted item", bytes)?;
            let data = item_data(rows, home, deleted.item.id)?;
            Ok((deleted, data))
        }))
    }
}

/// Reads a page of the checksums of the imported entries whose items were deleted. From level 24 on.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ListDeletedEntries {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The last row of the previous page.
    #[n(1)]
    pub after: Option<u8>,
    /// The kind of their collections.
    #[cbor(n(2), skip_if = "CollectionKind::is_books")]
    pub kind: CollectionKind,
}

impl GroupQuery for ListDeletedEntries {
    /// The number and the checksums of each row.
    type Reply = Vec<(u8, Vec<u64>)>;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Self::Reply, Failure> {
        let home = Home::new(self.account, self.kind);
        let last = self.after.map(|row| home.deleted_entries(row));
        let range = key::after(home.rows_in(home.tables().deleted_entries), last);
        page(rows.rows(&range, PAGE_ROWS)?.iter().map(|(row_key, bytes)| {
            let row = row_key.last().copied().unwrap_or_default();
            Ok((row, codec::decode("deleted entries", bytes)?))
        }))
    }
}

/// Reads when the oldest item of any kind that the group retains was deleted, in milliseconds since 1970.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct GetOldestDeletedItem {}

impl GroupQuery for GetOldestDeletedItem {
    type Reply = Option<u64>;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Option<u64>, Failure> {
        let mut oldest = Vec::new();
        for kind in CollectionKind::ALL {
            oldest.extend(live_rows(rows, items_deleted_by(kind, u64::MAX), 1)?);
        }
        let ages = oldest.iter().filter_map(|(key, _)| deleted_item_age_of(key));
        Ok(ages.map(|(deleted_ms, ..)| deleted_ms).min())
    }
}
