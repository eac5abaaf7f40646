//! Puts former items back, for undelete and restore. It only adds, so it is safe to repeat. It announces no event.

use std::collections::BTreeMap;

use futures::future::BoxFuture;
use mail_model::{CollectionId, ItemTag};

use super::Collections;
use crate::command::{CollectionOperation, CollectionOutcome, CollectionRejection, ItemCondition, PutItem};
use crate::front::{Freshness, StoreError};
use crate::record::{CollectionSettings, ItemData, ItemPlace, ItemRow};

/// An item that the account has had.
pub(in crate::front) struct FormerItem {
    pub(in crate::front) collection: CollectionSettings,
    pub(in crate::front) row: ItemRow,
    pub(in crate::front) data: ItemData,
}

/// What has become of former items.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct AddedItems {
    /// Those that are back.
    pub added: u64,
    /// Those that the account has no room for.
    pub refused: u64,
}

/// The store's outcome of an operation, or a description of why an [`ItemWriter`] has left it out.
pub type WriteOutcome = Result<CollectionOutcome, String>;

/// Stores former items after a check that the store cannot make.
pub trait ItemWriter: Sync {
    /// Like [`Collections::run_all`], but may leave out operations.
    fn write(&self, puts: Vec<CollectionOperation>) -> BoxFuture<'_, Result<Vec<WriteOutcome>, StoreError>>;
}

/// A former item that an [`ItemWriter`] has left out. It stays among the deleted ones, or in the backup.
#[derive(Clone, Debug)]
pub struct LeftOutItem {
    /// Its entity tag.
    pub tag: ItemTag,
    /// The writer's description.
    pub description: String,
}

/// What has become of former items that went through an [`ItemWriter`].
#[derive(Clone, Debug, Default)]
pub struct RecoveredItems {
    /// Those that are back, and those that the store has refused.
    pub items: AddedItems,
    /// Those that the writer has left out.
    pub left_out: Vec<LeftOutItem>,
}

impl RecoveredItems {
    /// Counts an outcome for each item. An item whose UID is taken is back already.
    pub(in crate::front) fn count(&mut self, items: &[FormerItem], outcomes: &[WriteOutcome]) {
        for (item, outcome) in items.iter().zip(outcomes) {
            match outcome {
                Ok(CollectionOutcome::Item(..)) => self.items.added += 1,
                Ok(CollectionOutcome::Rejected(CollectionRejection::UidConflict(_))) => {}
                Ok(_) => self.items.refused += 1,
                Err(description) => self.left_out.push(LeftOutItem {
                    tag: item.row.tag,
                    description: description.clone(),
                }),
            }
        }
    }
}

impl Collections<'_> {
    /// The id of the collection with this name, which is created if necessary. The default one stands in if there is no room for
    /// it, or if a subscription has the name.
    pub(in crate::front) async fn ensure(self, settings: &CollectionSettings) -> Result<CollectionId, StoreError> {
        if self.list(Freshness::Seen).await?.named(&settings.name).is_none() {
            self.run(CollectionOperation::CreateCollection(settings.clone()))
                .await?;
        }
        let list = self.list(Freshness::Seen).await?;
        let row = list.named(&settings.name).filter(|row| row.has_own_items());
        Ok(row.map(|row| row.id).unwrap_or_default())
    }

    async fn write_former(
        self,
        puts: Vec<CollectionOperation>,
        writer: Option<&dyn ItemWriter>,
    ) -> Result<Vec<WriteOutcome>, StoreError> {
        if let Some(writer) = writer {
            return writer.write(puts).await;
        }
        let outcomes = self.run_all(puts).await?;
        Ok(outcomes.into_iter().map(Ok).collect())
    }

    /// Stores items at their former places, regardless of the quota. Returns an outcome for each.
    pub(in crate::front) async fn add_former(
        self,
        items: &[FormerItem],
        writer: Option<&dyn ItemWriter>,
    ) -> Result<Vec<WriteOutcome>, StoreError> {
        let mut ids = BTreeMap::new();
        for item in items {
            if !ids.contains_key(&item.collection.name) {
                ids.insert(&item.collection.name, self.ensure(&item.collection).await?);
            }
        }
        let put = |item: &FormerItem, name: String| {
            let (collection, condition) = (ids[&item.collection.name], ItemCondition::absent());
            let (uid, text) = (item.row.uid.clone(), item.data.text.clone());
            CollectionOperation::from(PutItem {
                origins: Some(item.data.origins.clone()),
                ignores_quota: true,
                event: item.row.event,
                ..PutItem::new(ItemPlace { collection, name }, condition, uid, text)
            })
        };
        let puts = items
            .iter()
            .map(|item| put(item, item.row.place.name.clone()))
            .collect();
        let mut outcomes = self.write_former(puts, writer).await?;
        // The name is taken, perhaps by another item.
        let is_taken = |outcome: &WriteOutcome| {
            matches!(
                outcome,
                Ok(CollectionOutcome::Rejected(CollectionRejection::ConditionFailed))
            )
        };
        let taken = Vec::from_iter((0..items.len()).filter(|index| is_taken(&outcomes[*index])));
        let extension = self.kind.file_extension();
        let puts = taken
            .iter()
            .map(|index| put(&items[*index], format!("{}.{extension}", items[*index].row.id)));
        let second_outcomes = self.write_former(puts.collect(), writer).await?;
        for (index, outcome) in taken.into_iter().zip(second_outcomes) {
            // Only an earlier attempt can have taken this name.
            let place = items[index].row.place.clone();
            outcomes[index] = if is_taken(&outcome) {
                Ok(CollectionOutcome::Rejected(CollectionRejection::UidConflict(place)))
            } else {
                outcome
            };
        }
        Ok(outcomes)
    }
}
