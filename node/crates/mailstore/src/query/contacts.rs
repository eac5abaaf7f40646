//! Queries on the address books of an account. From level 19 on. A page has at least one item, unless none is left.

use std::collections::BTreeMap;

use mail_model::{AccountId, BookId, CardId, Level, Rights};
use minicbor::{Decode, Encode};
use replication::KeyRange;

use crate::limits::{DETAILS_BYTES, PAGE_ROWS};
use crate::query::GroupQuery;
use crate::record::{BookRow, CardData, CardPlace, CardRow, ContactChange, ContactsHead, DeletedCardRow, LogState};
use crate::rejection::Rejection;
use crate::rows::{Failure, Rows, missing};
use crate::state::{account_row, books, card_data, card_row, live_rows};
use crate::tables::AccountTable;
use crate::{codec, key};

/// Takes items while they fit into one reply.
fn page<T: Encode<()>>(items: impl Iterator<Item = Result<T, Failure>>) -> Result<Vec<T>, Failure> {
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

/// Reads the books.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct GetContacts {
    /// The account.
    #[n(0)]
    pub account: AccountId,
}

/// The address books of an account at one moment.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Contacts {
    /// Their states and totals.
    #[n(0)]
    pub head: ContactsHead,
    /// The default book is the first. A reader gets only the books on which they have `lr`.
    #[n(1)]
    pub books: Vec<BookRow>,
    /// The rights of the asker on each book, unless that is the owner. From level 25 on.
    #[n(2)]
    pub(super) reader_rights: Option<BTreeMap<BookId, Rights>>,
}

impl Contacts {
    /// What the asker may do in one of the books.
    #[must_use]
    pub fn rights(&self, book: BookId) -> Rights {
        (self.reader_rights.as_ref()).map_or(Rights::ALL, |all| all.get(&book).copied().unwrap_or_default())
    }

    /// The book with this id.
    #[must_use]
    pub fn book(&self, id: BookId) -> Option<&BookRow> {
        self.books.iter().find(|book| book.id == id)
    }

    /// The book whose URL ends with `name`.
    #[must_use]
    pub fn book_named(&self, name: &str) -> Option<&BookRow> {
        self.books.iter().find(|book| book.settings.name == name)
    }
}

impl GroupQuery for GetContacts {
    type Reply = Contacts;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Contacts, Failure> {
        Ok(Contacts {
            head: account_row(rows, self.account)?.contacts.unwrap_or_default(),
            books: books(rows, self.account)?,
            reader_rights: None,
        })
    }
}

/// A card as a query returns it.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Card {
    /// What a list shows.
    #[n(0)]
    pub row: CardRow,
    /// Its content, if that was asked for.
    #[n(1)]
    pub data: Option<CardData>,
}

fn read_card(rows: &impl Rows, account: AccountId, row: CardRow, with_data: bool) -> Result<Card, Failure> {
    let data = with_data.then(|| card_data(rows, account, row.id)).transpose()?;
    Ok(Card { row, data })
}

/// Reads a page of cards, ordered by place.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ListCards {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// Their book; `None` for all books.
    #[n(1)]
    pub book: Option<BookId>,
    /// The last place of the previous page.
    #[n(2)]
    pub after: Option<CardPlace>,
    /// Whether to read their content.
    #[n(3)]
    pub with_data: bool,
}

impl GroupQuery for ListCards {
    type Reply = Vec<Card>;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Vec<Card>, Failure> {
        if (self.book.zip(self.after.as_ref())).is_some_and(|(book, last)| last.book != book) {
            return Err(Rejection::Malformed.into());
        }
        let last = self.after.as_ref().map(|last| key::contacts::card(self.account, last));
        let range = key::after(key::contacts::cards(self.account, self.book), last);
        let read = |bytes: &[u8]| read_card(rows, self.account, codec::decode("card row", bytes)?, self.with_data);
        page(rows.rows(&range, PAGE_ROWS)?.iter().map(|(_, bytes)| read(bytes)))
    }
}

/// Names a card.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub enum CardRef {
    /// By book and name.
    #[n(0)]
    Place(#[n(0)] CardPlace),
    /// By id.
    #[n(1)]
    Id(#[n(0)] CardId),
}

/// Reads some cards.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct GetCards {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The cards.
    #[n(1)]
    pub cards: Vec<CardRef>,
    /// Whether to read their content.
    #[n(2)]
    pub with_data: bool,
}

impl GroupQuery for GetCards {
    /// The first of them, with `None` for one that does not exist.
    type Reply = Vec<Option<Card>>;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Self::Reply, Failure> {
        let account = self.account;
        page(self.cards.iter().map(|card| {
            let place = match card {
                CardRef::Place(place) => Some(place.clone()),
                CardRef::Id(id) => rows.row("place of a card", &key::contacts::card_place(account, *id))?,
            };
            let row = place.map(|place| card_row(rows, account, &place)).transpose()?;
            let card = row.flatten().map(|row| read_card(rows, account, row, self.with_data));
            card.transpose()
        }))
    }
}

/// Reads a page of the log's entries after a state.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct GetContactChanges {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The state.
    #[n(1)]
    pub since: LogState,
    /// The position of the last entry to read.
    #[n(2)]
    pub until: u64,
}

impl GroupQuery for GetContactChanges {
    type Reply = Vec<ContactChange>;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Self::Reply, Failure> {
        let head = account_row(rows, self.account)?.contacts.unwrap_or_default();
        let (since, until) = (self.since.position, self.until);
        if !head.has_changes_since(self.since) || since >= until || until > head.last.position {
            return Err(Rejection::ChangesUnknown.into());
        }
        let [from, to] = [since, until].map(|position| key::contacts::log_entry(self.account, position + 1));
        let entries = rows.rows(&KeyRange::new(from, to), PAGE_ROWS)?;
        if entries.is_empty() {
            return Err(missing("entry of the contact log"));
        }
        page((entries.iter()).map(|(_, bytes)| Ok(codec::decode("entry of the contact log", bytes)?)))
    }
}

/// Reads a page of the retained cards, in the order of their deletion.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ListDeletedCards {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The last position of the previous page, or 0.
    #[n(1)]
    pub after: u64,
}

impl GroupQuery for ListDeletedCards {
    type Reply = Vec<(DeletedCardRow, CardData)>;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Self::Reply, Failure> {
        let range = key::contacts::deleted_cards_from(self.account, self.after.saturating_add(1));
        page(rows.rows(&range, PAGE_ROWS)?.iter().map(|(_, bytes)| {
            let deleted: DeletedCardRow = codec::decode("deleted card", bytes)?;
            let data = card_data(rows, self.account, deleted.card.id)?;
            Ok((deleted, data))
        }))
    }
}

/// Reads a page of the checksums of the imported entries whose cards were deleted. From level 24 on.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ListDeletedEntries {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The last row of the previous page.
    #[n(1)]
    pub after: Option<u8>,
}

impl GroupQuery for ListDeletedEntries {
    /// The number and the checksums of each row.
    type Reply = Vec<(u8, Vec<u64>)>;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Self::Reply, Failure> {
        let last = self.after.map(|row| key::contacts::deleted_entries(self.account, row));
        let range = key::after(key::table_of_account(AccountTable::DeletedEntries, self.account), last);
        page(rows.rows(&range, PAGE_ROWS)?.iter().map(|(row_key, bytes)| {
            let row = row_key.last().copied().unwrap_or_default();
            Ok((row, codec::decode("deleted entries", bytes)?))
        }))
    }
}

/// Reads when the oldest card that the group retains was deleted, in milliseconds since 1970.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct GetOldestDeletedCard {}

impl GroupQuery for GetOldestDeletedCard {
    type Reply = Option<u64>;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Option<u64>, Failure> {
        let oldest = live_rows(rows, key::contacts::cards_deleted_by(u64::MAX), 1)?.pop();
        let age = oldest.and_then(|(key, _)| key::contacts::deleted_card_age_of(&key));
        Ok(age.map(|(deleted_ms, ..)| deleted_ms))
    }
}
