//! Address books and cards as a reader sees them: the books on which the reader has `lr`, without the history of imports.

use std::collections::BTreeMap;

use mail_model::{BookId, Level, Rights};

use crate::query::{Card, Contacts, GetCards, GetContactChanges, GetContacts, GroupQuery, ListCards};
use crate::record::{CardPlace, ContactChange};
use crate::rows::{Failure, Rows};
use crate::state::{self, Visitor};

fn readable_books(visitor: &Visitor<'_, impl Rows>) -> Result<BTreeMap<BookId, Rights>, Failure> {
    let books = state::books(visitor.rows, visitor.account)?.into_iter();
    let books = books.map(|book| (book.id, visitor.actor.rights_with(book.grants.as_ref())));
    Ok((books.filter(|(_, rights)| rights.contains(Rights::PRESET_READ))).collect())
}

fn without_origins(mut card: Card) -> Card {
    if let Some(data) = &mut card.data {
        data.origins.clear();
    }
    card
}

pub(super) fn books(visitor: &Visitor<'_, impl Rows>, query: &GetContacts, level: Level) -> Result<Contacts, Failure> {
    let mut contacts = query.run(visitor.rows, level)?;
    let mut all_rights = BTreeMap::new();
    for book in &mut contacts.books {
        let rights = visitor.actor.rights_with(book.grants.take().as_ref());
        if rights.contains(Rights::PRESET_READ) {
            all_rights.insert(book.id, rights);
        }
        let settings = &mut book.settings;
        (settings.is_subscribed, settings.sort_order, settings.properties) = (true, 0, None);
    }
    contacts.books.retain(|book| all_rights.contains_key(&book.id));
    contacts.head = contacts.head.as_seen_by(visitor.actor.reads_all());
    contacts.head.cards = contacts.books.iter().map(|book| u64::from(book.cards)).sum();
    contacts.reader_rights = Some(all_rights);
    Ok(contacts)
}

/// A page has the cards of one book, so that hidden books do not decide where it ends.
pub(super) fn list_cards(
    visitor: &Visitor<'_, impl Rows>,
    query: &ListCards,
    level: Level,
) -> Result<Vec<Card>, Failure> {
    let first = query.after.as_ref().map(|last| last.book).unwrap_or_default();
    let books = readable_books(visitor)?.into_keys();
    for book in books.filter(|book| *book >= first && query.book.is_none_or(|wanted| wanted == *book)) {
        let in_book = ListCards {
            book: Some(book),
            after: query.after.clone().filter(|last| last.book == book),
            ..*query
        };
        let page = in_book.run(visitor.rows, level)?;
        if !page.is_empty() {
            return Ok(page.into_iter().map(without_origins).collect());
        }
    }
    Ok(Vec::new())
}

pub(super) fn get_cards(
    visitor: &Visitor<'_, impl Rows>,
    query: &GetCards,
    level: Level,
) -> Result<Vec<Option<Card>>, Failure> {
    let books = readable_books(visitor)?;
    let visible = |card: Option<Card>| {
        let card = card.filter(|card| books.contains_key(&card.row.place.book));
        card.map(without_origins)
    };
    Ok(query.run(visitor.rows, level)?.into_iter().map(visible).collect())
}

/// A card that moves out of a hidden book seems new, and one that moves into such a book seems deleted.
pub(super) fn changes(
    visitor: &Visitor<'_, impl Rows>,
    query: &GetContactChanges,
    level: Level,
) -> Result<Vec<ContactChange>, Failure> {
    let changes = query.run(visitor.rows, level)?;
    if visitor.actor.reads_all() {
        return Ok(changes);
    }
    let books = readable_books(visitor)?;
    let visible_place = |place: Option<CardPlace>| place.filter(|place| books.contains_key(&place.book));
    let visible = |change: ContactChange| match change {
        ContactChange::Book(id, kind) if books.contains_key(&id) => ContactChange::Book(id, kind),
        ContactChange::Card(id, before, after) => match (visible_place(before), visible_place(after)) {
            (None, None) => ContactChange::Hidden,
            (before, after) => ContactChange::Card(id, before, after),
        },
        ContactChange::Book(..) | ContactChange::Hidden => ContactChange::Hidden,
    };
    Ok(changes.into_iter().map(visible).collect())
}
