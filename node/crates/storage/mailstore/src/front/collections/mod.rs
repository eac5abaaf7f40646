//! Address books with their cards, and calendars with their events. The group needs the level of that kind.
//!
//! Each read is as fresh as this handle's last one, and the pages of a list are from different moments. So a caller reads
//! [`Collections::list`] first: every change that a list of items may have missed is after that state.

mod add_missing;
mod calendars;
mod scheduling;
mod undelete;

use mail_model::{CollectionId, CollectionKind, GroupId, Level};

pub(super) use self::add_missing::FormerItem;
pub use self::add_missing::{AddedItems, ItemWriter, LeftOutItem, RecoveredItems, WriteOutcome};
pub use self::scheduling::{SchedulingFeed, SubscriptionFeed};
pub use self::undelete::DeletedItem;
use super::objects::count_for_one_command;
use super::{Account, Condition, Freshness, Mailstore, StoreError};
use crate::command::{CalendarWorker, ChangeCollections, CollectionOperation, CollectionOutcome, CollectionsChanged};
use crate::limits::{COLLECTION_NAME_BYTES_MAX, ITEM_UPDATE_WEIGHT, ITEMS_PER_QUERY};
use crate::query::{
    CollectionList, GetCollectionChanges, GetItems, GroupQuery, Item, ItemRef, ListCollections, ListDeletedEntries,
    ListItems,
};
use crate::record::{CollectionChange, ItemPlace, ItemRow, LogState};

impl Mailstore {
    /// Whether a group is known to have the level of address books.
    #[must_use]
    pub fn supports_contacts(&self, group: GroupId) -> bool {
        self.client().level(group) >= Level::CONTACTS
    }

    /// Whether a group is known to have the level of calendars.
    #[must_use]
    pub fn supports_calendars(&self, group: GroupId) -> bool {
        self.client().level(group) >= Level::CALENDARS
    }
}

impl CollectionOperation {
    /// How many of `operations`, from the first on, fit into one command. At least one, if there is one.
    #[must_use]
    pub fn count_for_one_command(operations: &[Self]) -> usize {
        // A deletion reads the origins of its item, which may be large.
        count_for_one_command(operations, |operation| match operation {
            Self::DeleteItem(..) => ITEM_UPDATE_WEIGHT,
            other => other.weight(),
        })
    }
}

/// The collections of one kind in an account, for the user of the account's handle.
#[derive(Clone, Copy, Debug)]
pub struct Collections<'a> {
    pub(super) account: &'a Account,
    pub(super) kind: CollectionKind,
    worker: Option<CalendarWorker>,
    is_atomic: bool,
}

impl Account {
    /// Whether its group is known to have [`Level::CONTACT_HISTORY`].
    #[must_use]
    pub fn supports_contact_history(&self) -> bool {
        self.store().client().level(self.group()) >= Level::CONTACT_HISTORY
    }

    /// Its collections of one kind.
    #[must_use]
    pub fn collections(&self, kind: CollectionKind) -> Collections<'_> {
        Collections {
            account: self,
            kind,
            worker: None,
            is_atomic: false,
        }
    }

    /// Its address books.
    #[must_use]
    pub fn books(&self) -> Collections<'_> {
        self.collections(CollectionKind::Books)
    }

    /// Its calendars.
    #[must_use]
    pub fn calendars(&self) -> Collections<'_> {
        self.collections(CollectionKind::Calendars)
    }
}

impl Collections<'_> {
    /// Whether the account's group is known to have the level of this kind.
    #[must_use]
    pub fn is_supported(self) -> bool {
        let (store, group) = (self.account.store(), self.account.group());
        match self.kind {
            CollectionKind::Books => store.supports_contacts(group),
            CollectionKind::Calendars => store.supports_calendars(group),
        }
    }

    /// A handle whose changes are those of a worker. Only for the owner's calendars.
    #[must_use]
    pub fn as_worker(self, worker: CalendarWorker) -> Self {
        let worker = Some(worker);
        Self { worker, ..self }
    }

    /// A handle whose entries change nothing if one of their operations is rejected. Only for calendars.
    #[must_use]
    pub fn atomically(self) -> Self {
        let is_atomic = true;
        Self { is_atomic, ..self }
    }

    /// A replica of an older release would answer a query for calendars with the address books.
    fn ensure_level(self) -> Result<(), StoreError> {
        if self.kind == CollectionKind::Calendars && !self.is_supported() {
            let text = "calendars work once the administrator has finished the upgrade";
            return Err(StoreError::Unavailable(text.to_owned()));
        }
        Ok(())
    }

    async fn query<Q: GroupQuery>(self, freshness: Freshness, query: Q) -> Result<Q::Reply, StoreError> {
        self.ensure_level()?;
        self.account.query(freshness, query).await
    }

    /// The next rows of checksums of the imported entries whose items were deleted, each with its number. Empty at the end.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn deleted_entries_after(self, after: Option<u8>) -> Result<Vec<(u8, Vec<u64>)>, StoreError> {
        if !self.account.supports_contact_history() {
            return Ok(Vec::new());
        }
        let (account, kind) = (self.account.id(), self.kind);
        (self.query(Freshness::Seen, ListDeletedEntries { account, after, kind })).await
    }

    /// The collections, and the states.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn list(self, freshness: Freshness) -> Result<CollectionList, StoreError> {
        let (account, kind) = (self.account.id(), self.kind);
        self.query(freshness, ListCollections { account, kind }).await
    }

    /// The next items of one collection, or of all but the scheduling inbox, ordered by place. Empty at the end.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn list_items(
        self,
        collection: Option<CollectionId>,
        after: Option<ItemPlace>,
        with_data: bool,
    ) -> Result<Vec<Item>, StoreError> {
        let query = ListItems {
            account: self.account.id(),
            collection,
            after,
            with_data,
            kind: self.kind,
        };
        self.query(Freshness::Seen, query).await
    }

    /// The rows of all items in all collections but the scheduling inbox.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn item_rows(self) -> Result<Vec<ItemRow>, StoreError> {
        let mut rows = Vec::<ItemRow>::new();
        loop {
            let after = rows.last().map(|row| row.place.clone());
            match self.list_items(None, after, false).await? {
                page if page.is_empty() => return Ok(rows),
                page => rows.extend(page.into_iter().map(|item| item.row)),
            }
        }
    }

    /// Like [`Self::item_rows`], without the events of the subscriptions in `list`.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn own_item_rows(self, list: &CollectionList) -> Result<Vec<ItemRow>, StoreError> {
        let mut rows = self.item_rows().await?;
        rows.retain(|row| list.get(row.place.collection).is_none_or(|it| it.has_own_items()));
        Ok(rows)
    }

    /// The first of `items`, and at least one, with `None` for one that does not exist.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn get_items(self, items: &[ItemRef], with_data: bool) -> Result<Vec<Option<Item>>, StoreError> {
        // No item has an empty name, or one that is too long.
        let bounded = |item: &ItemRef| match item {
            ItemRef::Place(ItemPlace { collection, name }) if name.len() > COLLECTION_NAME_BYTES_MAX => {
                let (collection, name) = (*collection, String::new());
                ItemRef::Place(ItemPlace { collection, name })
            }
            item => item.clone(),
        };
        let query = GetItems {
            account: self.account.id(),
            items: items.iter().take(ITEMS_PER_QUERY).map(bounded).collect(),
            with_data,
            kind: self.kind,
        };
        self.query(Freshness::Seen, query).await
    }

    /// The first entries of the log after `since`, up to the position of `until`, which this handle has seen. Empty if there are
    /// none. The state after `n` entries has the epoch of `until`, and the position of `since` plus `n`.
    ///
    /// # Errors
    /// `ChangesUnknown` if the log does not have them; see [`StoreError`].
    pub async fn changes(self, since: LogState, until: LogState) -> Result<Vec<CollectionChange>, StoreError> {
        let is_same_history = since == LogState::default() || since.epoch == until.epoch;
        if is_same_history && since.position == until.position {
            return Ok(Vec::new());
        }
        let query = GetCollectionChanges {
            account: self.account.id(),
            since,
            until: until.position,
            kind: self.kind,
        };
        self.query(Freshness::Seen, query).await
    }

    /// Runs operations in one entry; see [`CollectionOperation::count_for_one_command`].
    ///
    /// # Errors
    /// `StateMismatch` if the condition does not hold; `NoSuchObject` if the worker's incoming row is gone; see [`StoreError`].
    pub async fn change(
        self,
        condition: Condition,
        mut operations: Vec<CollectionOperation>,
    ) -> Result<CollectionsChanged, StoreError> {
        self.ensure_level()?;
        if !self.account.supports_contact_history() {
            operations
                .iter_mut()
                .for_each(CollectionOperation::drop_contact_history);
        }
        let command = ChangeCollections {
            account: self.account.id(),
            condition,
            retains_deleted: self.account.store().retains_deleted(),
            operations,
            kind: self.kind,
            worker: self.worker,
            is_atomic: self.is_atomic,
        };
        self.account.run(command, None).await
    }

    /// Runs operations in as many entries as they take, and returns an outcome for each.
    ///
    /// # Errors
    /// See [`StoreError`]. Earlier entries may have taken effect.
    pub async fn run_all(self, mut operations: Vec<CollectionOperation>) -> Result<Vec<CollectionOutcome>, StoreError> {
        let mut outcomes = Vec::with_capacity(operations.len());
        while !operations.is_empty() {
            let batch = operations.drain(..CollectionOperation::count_for_one_command(&operations));
            let batch = batch.collect();
            outcomes.extend(self.change(None, batch).await?.outcomes);
        }
        Ok(outcomes)
    }

    /// Runs one operation to its end.
    ///
    /// # Errors
    /// See [`StoreError`]. A collection that was to be deleted may have lost some of its items.
    pub async fn run(self, operation: CollectionOperation) -> Result<CollectionOutcome, StoreError> {
        loop {
            match self.change(None, vec![operation.clone()]).await?.outcomes.pop() {
                Some(CollectionOutcome::Unfinished) => {}
                Some(outcome) => return Ok(outcome),
                None => return Err(StoreError::Inconsistent("an operation has no outcome".to_owned())),
            }
        }
    }
}
