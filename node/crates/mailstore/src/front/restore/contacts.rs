//! Restores the address books and cards that an account lacks. A card whose UID it has stays as the owner has left it.

use std::collections::BTreeSet;

use super::{RestoreSelection, with_retries};
use crate::front::contacts::FormerCard;
use crate::front::{Account, AddedCards, Freshness, StoreError};
use crate::query::CardRef;
use crate::record::BookSettings;

/// What only the backup has.
#[derive(Clone, Debug, Default)]
pub(super) struct MissingContacts {
    books: Vec<BookSettings>,
    cards: Vec<CardRef>,
}

impl RestoreSelection {
    /// The number of cards to restore.
    #[must_use]
    pub fn cards(&self) -> u64 {
        self.contacts.cards.len() as u64
    }

    /// Whether there are cards or address books to restore.
    #[must_use]
    pub fn has_contacts(&self) -> bool {
        !self.contacts.books.is_empty() || !self.contacts.cards.is_empty()
    }
}

impl Account {
    pub(super) async fn missing_contacts(&self, backup: &Account) -> Result<MissingContacts, StoreError> {
        let has_level = |account: &Account| account.store().supports_contacts(account.group());
        if !has_level(self) || !has_level(backup) {
            return Ok(MissingContacts::default());
        }
        let live = self.contacts(Freshness::Latest).await?;
        let books = backup.contacts(Freshness::Seen).await?.books.into_iter();
        let books = books.filter(|book| live.book_named(&book.settings.name).is_none());
        let uids = BTreeSet::from_iter(self.card_rows().await?.into_iter().map(|row| row.uid));
        let cards = backup
            .card_rows()
            .await?
            .into_iter()
            .filter(|row| !uids.contains(&row.uid));
        Ok(MissingContacts {
            books: books.map(|book| book.settings).collect(),
            cards: cards.map(|row| CardRef::Id(row.id)).collect(),
        })
    }

    /// Restores the address books and cards of a selection. Cancel safe.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn restore_contacts(
        &self,
        backup: &Account,
        selection: &RestoreSelection,
    ) -> Result<AddedCards, StoreError> {
        for settings in &selection.contacts.books {
            with_retries(|| self.ensure_book(settings)).await?;
        }
        let (mut remaining, mut total) = (&selection.contacts.cards[..], AddedCards::default());
        while !remaining.is_empty() {
            let past = with_retries(|| backup.contacts(Freshness::Seen)).await?;
            let page = with_retries(|| backup.get_cards(remaining, true)).await?;
            remaining = &remaining[page.len()..];
            let cards = Vec::from_iter(page.into_iter().flatten().filter_map(|card| {
                let (book, data) = (past.book(card.row.place.book)?.settings.clone(), card.data?);
                let row = card.row;
                Some(FormerCard { book, row, data })
            }));
            let outcomes = with_retries(|| self.add_former_cards(&cards)).await?;
            outcomes.iter().for_each(|outcome| total.count(outcome));
        }
        Ok(total)
    }
}
