//! Lists, recovers and purges the items that are retained for undelete (DESIGN M15).

use std::collections::{BTreeMap, BTreeSet};

use mail_model::GroupId;
use replication::Token;

use super::{AddedItems, Collections, FormerItem, ItemWriter, RecoveredItems, WriteOutcome};
use crate::command::{CollectionOperation, CollectionOutcome};
use crate::front::{Freshness, Mailstore, StoreError};
use crate::query::{GetOldestDeletedItem, ListDeletedItems};
use crate::record::{CollectionSettings, DeletedItemRow, ItemData};

/// A retained item, with what a caller has made of its content.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DeletedItem<T> {
    /// Its last place, and the time of its deletion.
    pub row: DeletedItemRow,
    /// The caller's summary.
    pub summary: T,
    /// Whether a live item or a later deletion has its UID. Clients move an item by storing it again and deleting the old one.
    pub is_superseded: bool,
}

impl Mailstore {
    /// Like [`Mailstore::oldest_deleted_ms`], for cards and events.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn oldest_deleted_item_ms(&self, group: GroupId) -> Result<Option<u64>, StoreError> {
        if !self.supports_contacts(group) {
            return Ok(None);
        }
        Ok(self.query(group, Token::default(), GetOldestDeletedItem {}).await?.0)
    }
}

impl Collections<'_> {
    /// A page of the retained items that were deleted after a position. The last page is empty.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn deleted_items_after(self, after: u64) -> Result<Vec<(DeletedItemRow, ItemData)>, StoreError> {
        let (account, kind) = (self.account.id(), self.kind);
        (self.query(Freshness::Seen, ListDeletedItems { account, after, kind })).await
    }

    /// All retained items, in the order of their deletion.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn deleted_items<T>(self, summarize: impl Fn(&ItemData) -> T) -> Result<Vec<DeletedItem<T>>, StoreError> {
        let list = self.list(Freshness::Latest).await?;
        let mut items = Vec::<DeletedItem<T>>::new();
        loop {
            let after = items.last().map_or(0, |item| item.row.position);
            let page = self.deleted_items_after(after).await?;
            if page.is_empty() {
                break;
            }
            items.extend(page.into_iter().map(|(row, data)| DeletedItem {
                row,
                summary: summarize(&data),
                is_superseded: false,
            }));
        }
        let mut uids = BTreeSet::from_iter(self.own_item_rows(&list).await?.into_iter().map(|row| row.uid));
        for item in items.iter_mut().rev() {
            item.is_superseded = !uids.insert(item.row.item.uid.clone());
        }
        Ok(items)
    }

    /// Recovers the items that were deleted at these positions, and their collections. Cancel safe.
    ///
    /// # Errors
    /// See [`StoreError`]. Some items may be back.
    pub async fn undelete(self, positions: BTreeSet<u64>) -> Result<AddedItems, StoreError> {
        Ok(Box::pin(self.undelete_with(positions, None)).await?.items)
    }

    /// [`Self::undelete`], in which `writer` stores the items.
    ///
    /// # Errors
    /// See [`StoreError`]. Some items may be back.
    pub async fn undelete_with(
        self,
        mut positions: BTreeSet<u64>,
        writer: Option<&dyn ItemWriter>,
    ) -> Result<RecoveredItems, StoreError> {
        let mut total = RecoveredItems::default();
        while let Some(first) = positions.first() {
            let page = self.deleted_items_after(first.saturating_sub(1)).await?;
            let Some(last) = page.last().map(|(row, _)| row.position) else {
                break;
            };
            let selected = page.into_iter().filter(|(row, _)| positions.contains(&row.position));
            let items = BTreeMap::from_iter(selected.map(|(deleted, data)| {
                let collection = CollectionSettings {
                    calendar: deleted.calendar,
                    ..CollectionSettings::new(deleted.collection_name, deleted.collection_title)
                };
                let row = deleted.item;
                (deleted.position, FormerItem { collection, row, data })
            }));
            let (selected, items): (Vec<_>, Vec<_>) = items.into_iter().unzip();
            let outcomes = self.add_former(&items, writer).await?;
            total.count(&items, &outcomes);
            let is_back = |(_, outcome): &(u64, WriteOutcome)| matches!(outcome, Ok(CollectionOutcome::Item(..)));
            let back = selected.into_iter().zip(outcomes).filter(is_back);
            self.purge(back.map(|(position, _)| position).collect()).await?;
            positions = positions.split_off(&(last + 1));
        }
        Ok(total)
    }

    /// Permanently removes the items that were deleted at these positions, and returns their number.
    ///
    /// # Errors
    /// See [`StoreError`]. Some items may be gone.
    pub async fn purge(self, positions: BTreeSet<u64>) -> Result<u64, StoreError> {
        let purges = positions.into_iter().map(CollectionOperation::PurgeItem).collect();
        let outcomes = self.run_all(purges).await?;
        Ok(outcomes.iter().filter(|it| **it == CollectionOutcome::Done).count() as u64)
    }
}
