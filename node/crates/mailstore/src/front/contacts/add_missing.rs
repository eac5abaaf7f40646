//! Puts former cards back, for undelete and restore. It only adds, so it is safe to repeat.

use std::collections::BTreeMap;

use mail_model::BookId;

use crate::command::{CardCondition, ContactOperation, ContactOutcome, ContactRejection, PutCard};
use crate::front::{Account, Freshness, StoreError};
use crate::record::{BookSettings, CardData, CardPlace, CardRow};

/// A card that the account has had.
pub(in crate::front) struct FormerCard {
    pub(in crate::front) book: BookSettings,
    pub(in crate::front) row: CardRow,
    pub(in crate::front) data: CardData,
}

/// What has become of former cards.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct AddedCards {
    /// Those that are back.
    pub added: u64,
    /// Those that the account has no room for.
    pub refused: u64,
}

impl AddedCards {
    /// Counts an outcome. A card whose UID is taken is back already.
    pub(in crate::front) fn count(&mut self, outcome: &ContactOutcome) {
        match outcome {
            ContactOutcome::Card(..) => self.added += 1,
            ContactOutcome::Rejected(ContactRejection::UidConflict(_)) => {}
            _ => self.refused += 1,
        }
    }
}

impl Account {
    /// The id of the book with this name, which is created if necessary. The default book stands in if there is no room for it.
    pub(in crate::front) async fn ensure_book(&self, settings: &BookSettings) -> Result<BookId, StoreError> {
        if self
            .contacts(Freshness::Seen)
            .await?
            .book_named(&settings.name)
            .is_none()
        {
            (self.run_contact_operation(ContactOperation::CreateBook(settings.clone()))).await?;
        }
        let contacts = self.contacts(Freshness::Seen).await?;
        Ok(contacts
            .book_named(&settings.name)
            .map(|book| book.id)
            .unwrap_or_default())
    }

    /// Stores cards at their former places, regardless of the quota. Returns an outcome for each.
    pub(in crate::front) async fn add_former_cards(
        &self,
        cards: &[FormerCard],
    ) -> Result<Vec<ContactOutcome>, StoreError> {
        let mut books = BTreeMap::new();
        for card in cards {
            if !books.contains_key(&card.book.name) {
                books.insert(&card.book.name, self.ensure_book(&card.book).await?);
            }
        }
        let put = |card: &FormerCard, name: String| {
            let (book, condition) = (books[&card.book.name], CardCondition::absent());
            let (uid, vcard) = (card.row.uid.clone(), card.data.vcard.clone());
            ContactOperation::PutCard(Box::new(PutCard {
                origins: Some(card.data.origins.clone()),
                ignores_quota: true,
                ..PutCard::new(CardPlace { book, name }, condition, uid, vcard)
            }))
        };
        let puts = cards
            .iter()
            .map(|card| put(card, card.row.place.name.clone()))
            .collect();
        let mut outcomes = self.run_contact_operations(puts).await?;
        // The name is taken, perhaps by another card.
        let is_taken =
            |outcome: &ContactOutcome| *outcome == ContactOutcome::Rejected(ContactRejection::ConditionFailed);
        let taken = Vec::from_iter((0..cards.len()).filter(|index| is_taken(&outcomes[*index])));
        let puts = taken
            .iter()
            .map(|index| put(&cards[*index], format!("{}.vcf", cards[*index].row.id)));
        let second_outcomes = self.run_contact_operations(puts.collect()).await?;
        for (index, outcome) in taken.into_iter().zip(second_outcomes) {
            // Only an earlier attempt can have taken this name.
            let place = cards[index].row.place.clone();
            outcomes[index] = match is_taken(&outcome) {
                true => ContactOutcome::Rejected(ContactRejection::UidConflict(place)),
                false => outcome,
            };
        }
        Ok(outcomes)
    }
}
