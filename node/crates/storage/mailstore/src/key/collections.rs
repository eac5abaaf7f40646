//! The keys of collections and their items. The kind of the collections selects the tables.

use mail_model::{AccountId, CollectionId, CollectionKind, ItemId};
use replication::KeyRange;

use super::{Key, number_at};
use crate::id::derive_id;
use crate::record::ItemPlace;
use crate::tables::{self, AccountTable};

/// The tables of one kind of collection.
pub(crate) struct KindTables {
    pub(crate) collections: AccountTable,
    pub(crate) items: AccountTable,
    pub(crate) places: AccountTable,
    pub(crate) uids: AccountTable,
    pub(crate) data: AccountTable,
    pub(crate) log: AccountTable,
    pub(crate) deleted_items: AccountTable,
    pub(crate) deleted_entries: AccountTable,
    deleted_ages: u8,
}

fn tables_of(kind: CollectionKind) -> KindTables {
    match kind {
        CollectionKind::Books => KindTables {
            collections: AccountTable::Book,
            items: AccountTable::Card,
            places: AccountTable::CardPlace,
            uids: AccountTable::CardUid,
            data: AccountTable::CardData,
            log: AccountTable::ContactLog,
            deleted_items: AccountTable::DeletedCard,
            deleted_entries: AccountTable::DeletedEntries,
            deleted_ages: tables::DELETED_CARD_AGE,
        },
        CollectionKind::Calendars => KindTables {
            collections: AccountTable::Calendar,
            items: AccountTable::Event,
            places: AccountTable::EventPlace,
            uids: AccountTable::EventUid,
            data: AccountTable::EventData,
            log: AccountTable::CalendarLog,
            deleted_items: AccountTable::DeletedEvent,
            deleted_entries: AccountTable::DeletedEventEntries,
            deleted_ages: tables::DELETED_EVENT_AGE,
        },
    }
}

/// The collections of one kind in one account. Its methods give the keys of their rows.
#[derive(Clone, Copy, Debug)]
pub struct Home {
    pub(crate) account: AccountId,
    pub(crate) kind: CollectionKind,
}

impl Home {
    /// The collections of one kind in an account.
    pub const fn new(account: AccountId, kind: CollectionKind) -> Self {
        Self { account, kind }
    }

    pub(crate) const fn calendars(account: AccountId) -> Self {
        Self::new(account, CollectionKind::Calendars)
    }

    pub(crate) fn tables(self) -> KindTables {
        tables_of(self.kind)
    }

    fn key(self, table: AccountTable) -> Key {
        Key::account(table, self.account)
    }

    /// All its rows in one table.
    pub(crate) fn rows_in(self, table: AccountTable) -> KeyRange {
        self.key(table).range()
    }

    pub(crate) fn collection(self, id: CollectionId) -> Vec<u8> {
        self.key(self.tables().collections).bytes(&id.0).0
    }

    fn items_prefix(self, collection: CollectionId) -> Key {
        self.key(self.tables().items).bytes(&collection.0)
    }

    pub(crate) fn item(self, place: &ItemPlace) -> Vec<u8> {
        self.items_prefix(place.collection).bytes(place.name.as_bytes()).0
    }

    /// The items of one collection, or of all but the scheduling inbox, which has the highest id.
    pub fn items(self, collection: Option<CollectionId>) -> KeyRange {
        match collection {
            Some(id) => self.items_prefix(id).range(),
            None => KeyRange::new(
                self.key(self.tables().items).0,
                self.items_prefix(CollectionId::SCHEDULE_INBOX).0,
            ),
        }
    }

    /// The key by which an item's id finds its collection and name.
    pub fn item_place(self, item: ItemId) -> Vec<u8> {
        self.key(self.tables().places).bytes(&item.0).0
    }

    /// The key of an item's text and origins.
    pub fn item_data(self, item: ItemId) -> Vec<u8> {
        self.key(self.tables().data).bytes(&item.0).0
    }

    fn uid_prefix(self, uid: &str) -> Key {
        self.key(self.tables().uids).bytes(&derive_id(&[uid.as_bytes()]))
    }

    /// The key by which a UID finds its item in a collection.
    pub fn item_uid(self, uid: &str, collection: CollectionId) -> Vec<u8> {
        self.uid_prefix(uid).bytes(&collection.0).0
    }

    /// The items with this UID in all collections.
    pub(crate) fn item_uids(self, uid: &str) -> KeyRange {
        self.uid_prefix(uid).range()
    }

    /// The key of an entry in the change log.
    pub fn log_entry(self, position: u64) -> Vec<u8> {
        self.key(self.tables().log).number(position).0
    }

    /// An item that the change at `position` has deleted.
    pub(crate) fn deleted_item(self, position: u64) -> Vec<u8> {
        self.key(self.tables().deleted_items).number(position).0
    }

    /// The items that were deleted at `position` or later.
    pub fn deleted_items_from(self, position: u64) -> KeyRange {
        KeyRange {
            from: self.deleted_item(position),
            to: self.rows_in(self.tables().deleted_items).to,
        }
    }

    /// The checksums of deleted imported items whose lowest byte is `row`.
    pub(crate) fn deleted_entries(self, row: u8) -> Vec<u8> {
        self.key(self.tables().deleted_entries).bytes(&[row]).0
    }

    /// Indexes the deleted items of all accounts by log time.
    pub(crate) fn deleted_item_age(self, deleted_ms: u64, position: u64) -> Vec<u8> {
        let time = Key::table(self.tables().deleted_ages).number(deleted_ms);
        time.number(self.account.0).number(position).0
    }
}

/// The items that were deleted by `deleted_ms`, the oldest first.
pub(crate) fn items_deleted_by(kind: CollectionKind, deleted_ms: u64) -> KeyRange {
    let table = tables_of(kind).deleted_ages;
    KeyRange {
        from: Key::table(table).0,
        to: Key::table(table).number(deleted_ms).range().to,
    }
}

pub(crate) fn deleted_item_age_of(key: &[u8]) -> Option<(u64, AccountId, u64)> {
    Some((number_at(key, 1)?, AccountId(number_at(key, 9)?), number_at(key, 17)?))
}
