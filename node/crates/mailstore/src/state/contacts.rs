//! Reads and writes the rows of address books. The callers check conditions and limits.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::{AccountId, BookId, CardId, Level};

use crate::id::derive_id;
use crate::key::contacts as key;
use crate::limits::{
    CARDS_PER_ACCOUNT, CHARGED_BYTES_MIN, CONTACT_LOG_ENTRIES, DELETED_CARD_BYTES_PER_ACCOUNT, DELETED_ENTRIES_PER_ROW,
    SWEEP_ROWS, UNDELETE_QUOTA_FACTOR,
};
use crate::record::{
    AccountRow, Amount, BookRow, CardData, CardPlace, CardRow, ChangeKind, ContactChange, ContactsHead, DeletedCardRow,
};
use crate::rows::{Failure, Rows, WriteBuffer, missing};
use crate::state::account_row;
use crate::tables::AccountTable;
use crate::{codec, key::table_of_account};

/// All books of an account, the default one first.
pub(crate) fn books(rows: &impl Rows, account: AccountId) -> Result<Vec<BookRow>, Failure> {
    let mut books = Vec::<BookRow>::new();
    for (_, bytes) in rows.rows(&table_of_account(AccountTable::Book, account), usize::MAX)? {
        books.push(codec::decode("book row", &bytes)?);
    }
    if books.first().is_none_or(|book| book.id != BookId::default()) {
        books.insert(0, BookRow::default());
    }
    Ok(books)
}

/// The row of a book. The default book has one even before its first change.
pub(crate) fn book_row(rows: &impl Rows, account: AccountId, id: BookId) -> Result<Option<BookRow>, Failure> {
    let row = rows.row("book row", &key::book(account, id))?;
    Ok(row.or_else(|| (id == BookId::default()).then(BookRow::default)))
}

pub(crate) fn card_row(rows: &impl Rows, account: AccountId, place: &CardPlace) -> Result<Option<CardRow>, Failure> {
    rows.row("card row", &key::card(account, place))
}

pub(crate) fn card_data(rows: &impl Rows, account: AccountId, card: CardId) -> Result<CardData, Failure> {
    let data = rows.row("data of a card", &key::card_data(account, card))?;
    data.ok_or_else(|| missing("data of a card"))
}

/// Purges the cards of all accounts that were deleted by `cutoff_ms`. Returns whether more may be left.
pub(crate) fn purge_deleted_cards(buffer: &mut WriteBuffer<'_, '_>, cutoff_ms: u64) -> Result<bool, Failure> {
    let expired = super::live_rows(buffer, key::cards_deleted_by(cutoff_ms), SWEEP_ROWS)?;
    for (age_key, _) in &expired {
        let (_, account, position) = key::deleted_card_age_of(age_key).ok_or_else(|| missing("name in an age row"))?;
        // An account that is being erased has no row, and the erasure removes its cards.
        if buffer.bytes(&crate::key::account(account))?.is_none() {
            buffer.delete(age_key.clone());
            continue;
        }
        let mut txn = ContactsTxn::begin(buffer, account)?;
        let deleted = txn.deleted_card(position)?.ok_or_else(|| missing("deleted card"))?;
        txn.purge(&deleted);
        txn.finish();
    }
    Ok(expired.len() == SWEEP_ROWS)
}

/// One command's working copy of an account's address books.
pub(crate) struct ContactsTxn<'w, 't, 'v> {
    pub(crate) buffer: &'w mut WriteBuffer<'t, 'v>,
    pub(crate) account: AccountId,
    pub(crate) head: ContactsHead,
    row: AccountRow,
    /// The checksums that [`Self::write_deleted_entries`] adds to each row.
    deleted_entries: BTreeMap<u8, BTreeSet<u64>>,
}

impl<'w, 't, 'v> ContactsTxn<'w, 't, 'v> {
    pub(crate) fn begin(buffer: &'w mut WriteBuffer<'t, 'v>, account: AccountId) -> Result<Self, Failure> {
        let row = account_row(buffer, account)?;
        Ok(Self {
            buffer,
            account,
            head: row.contacts.unwrap_or_default(),
            row,
            deleted_entries: BTreeMap::new(),
        })
    }

    /// Writes the account row. The modseq stays, since IMAP sees no change.
    pub(crate) fn finish(mut self) {
        if self.head != self.row.contacts.unwrap_or_default() {
            self.row.contacts = Some(self.head);
            self.buffer.put(crate::key::account(self.account), &self.row);
        }
    }

    /// Whether the quota admits one more card. Like a message, that card may exceed it.
    pub(crate) fn has_free_quota(&mut self) -> bool {
        let stored = self.row.contacts.replace(self.head);
        let has_room = self.row.has_free_quota_after(self.buffer.level(), Amount::default());
        self.row.contacts = stored;
        has_room
    }

    pub(crate) fn book(&self, id: BookId) -> Result<Option<BookRow>, Failure> {
        book_row(self.buffer, self.account, id)
    }

    /// The id for the book or card that the next entry of the log creates.
    pub(crate) fn next_id(&self) -> [u8; 16] {
        let numbers = [self.account.0, self.epoch(), self.head.last.position + 1];
        derive_id(&[numbers.map(u64::to_be_bytes).as_flattened()])
    }

    fn epoch(&self) -> u64 {
        match self.head.last.epoch {
            0 => self.buffer.now_ms().max(1),
            epoch => epoch,
        }
    }

    /// Appends an entry to the log, and returns its position.
    fn log(&mut self, change: &ContactChange) -> u64 {
        self.head.last.epoch = self.epoch();
        self.head.last.position += 1;
        let position = self.head.last.position;
        self.buffer.put(key::log_entry(self.account, position), change);
        if let Some(expired) = position.checked_sub(CONTACT_LOG_ENTRIES) {
            self.buffer.delete(key::log_entry(self.account, expired));
        }
        match change {
            ContactChange::Book(..) => self.head.books_position = position,
            ContactChange::Card(..) => self.head.cards_position = position,
            ContactChange::Hidden => {}
        }
        position
    }

    /// Creates, changes or deletes a book.
    pub(crate) fn change_book(&mut self, mut book: BookRow, kind: ChangeKind) {
        book.position = self.log(&ContactChange::Book(book.id, kind));
        match kind {
            ChangeKind::Destroyed => self.buffer.delete(key::book(self.account, book.id)),
            _ => self.buffer.put(key::book(self.account, book.id), &book),
        }
    }

    /// Writes a card in place of `old`, which has the same id.
    pub(crate) fn put_card(&mut self, old: Option<&CardRow>, card: &CardRow, data: &CardData) -> Result<(), Failure> {
        let (account, old_place) = (self.account, old.map(|old| old.place.clone()));
        self.log(&ContactChange::Card(card.id, old_place, Some(card.place.clone())));
        if let Some(old) = old {
            self.unlink(old)?;
        }
        self.buffer.put(key::card(account, &card.place), card);
        self.buffer.put(key::card_place(account, card.id), &card.place);
        (self.buffer).put(key::card_uid(account, &card.uid, card.place.book), &card.place);
        self.buffer.put(key::card_data(account, card.id), data);
        self.head.cards += 1;
        self.head.bytes += u64::from(card.bytes);
        self.count_in_book(card.place.book, 1).map(drop)
    }

    pub(crate) fn delete_card(&mut self, card: CardRow, is_retained: bool) -> Result<(), Failure> {
        let position = self.log(&ContactChange::Card(card.id, Some(card.place.clone()), None));
        let book = self.unlink(&card)?.settings;
        if !is_retained {
            self.buffer.delete(key::card_data(self.account, card.id));
            return Ok(());
        }
        let deleted = DeletedCardRow {
            position,
            deleted_ms: self.buffer.now_ms(),
            card,
            book_name: book.name,
            book_title: book.title,
            deleted_by: self.buffer.actor().map(|actor| actor.account),
        };
        self.head.deleted = self.head.deleted.plus(deleted.charge());
        self.buffer.put(key::deleted_card(self.account, position), &deleted);
        (self.buffer).put_bytes(
            key::deleted_card_age(deleted.deleted_ms, self.account, position),
            Vec::new(),
        );
        Ok(())
    }

    /// Notes the imported entries of a card that is about to be deleted.
    pub(crate) fn remember_entries_of(&mut self, card: CardId) -> Result<(), Failure> {
        if self.buffer.level() < Level::CONTACT_HISTORY {
            return Ok(());
        }
        for origin in card_data(self.buffer, self.account, card)?.origins {
            for checksum in origin.entries.into_iter().chain(origin.identities.unwrap_or_default()) {
                let row = self.deleted_entries.entry(checksum.to_le_bytes()[0]);
                row.or_default().insert(checksum);
            }
        }
        Ok(())
    }

    /// Writes each row once, however many cards the command has deleted.
    pub(crate) fn write_deleted_entries(&mut self) -> Result<(), Failure> {
        for (row, added) in std::mem::take(&mut self.deleted_entries) {
            let row_key = key::deleted_entries(self.account, row);
            let mut checksums: Vec<u64> = self.buffer.row("deleted entries", &row_key)?.unwrap_or_default();
            checksums.retain(|checksum| !added.contains(checksum));
            checksums.extend(added);
            checksums.drain(..checksums.len().saturating_sub(DELETED_ENTRIES_PER_ROW));
            self.buffer.put(row_key, &checksums);
        }
        Ok(())
    }

    /// Removes all rows of a card except its data. Returns its book.
    fn unlink(&mut self, card: &CardRow) -> Result<BookRow, Failure> {
        self.buffer.delete(key::card(self.account, &card.place));
        self.buffer.delete(key::card_place(self.account, card.id));
        (self.buffer).delete(key::card_uid(self.account, &card.uid, card.place.book));
        self.head.cards = self.head.cards.saturating_sub(1);
        self.head.bytes = self.head.bytes.saturating_sub(card.bytes.into());
        self.count_in_book(card.place.book, -1)
    }

    fn count_in_book(&mut self, id: BookId, difference: i32) -> Result<BookRow, Failure> {
        let mut book = self.book(id)?.ok_or_else(|| missing("book row"))?;
        book.cards = book.cards.saturating_add_signed(difference);
        book.position = self.head.last.position;
        self.buffer.put(key::book(self.account, id), &book);
        Ok(book)
    }

    pub(crate) fn deleted_card(&self, position: u64) -> Result<Option<DeletedCardRow>, Failure> {
        (self.buffer).row("deleted card", &key::deleted_card(self.account, position))
    }

    pub(crate) fn purge(&mut self, deleted: &DeletedCardRow) {
        self.buffer.delete(key::deleted_card(self.account, deleted.position));
        (self.buffer).delete(key::deleted_card_age(
            deleted.deleted_ms,
            self.account,
            deleted.position,
        ));
        self.buffer.delete(key::card_data(self.account, deleted.card.id));
        self.head.deleted = self.head.deleted.minus(deleted.charge());
    }

    /// The limit for retained cards. It follows the quota, since no lack of space purges them, and has room for all cards at once.
    fn deleted_bytes_max(&self) -> u64 {
        let quota_bytes = self.row.quota_bytes.unwrap_or(u64::MAX);
        (quota_bytes.saturating_mul(UNDELETE_QUOTA_FACTOR))
            .saturating_add(CARDS_PER_ACCOUNT * CHARGED_BYTES_MIN)
            .min(DELETED_CARD_BYTES_PER_ACCOUNT)
    }

    /// Purges the oldest retained cards while they exceed their limit, up to [`SWEEP_ROWS`] at a time.
    pub(crate) fn trim_deleted(&mut self) -> Result<(), Failure> {
        let bytes_max = self.deleted_bytes_max();
        let is_over_limit = |head: &ContactsHead| head.deleted.bytes > bytes_max;
        if !is_over_limit(&self.head) {
            return Ok(());
        }
        let oldest = key::deleted_cards_from(self.account, self.head.deleted_from);
        for (_, bytes) in self.buffer.rows(&oldest, SWEEP_ROWS)? {
            if !is_over_limit(&self.head) {
                break;
            }
            let deleted: DeletedCardRow = codec::decode("deleted card", &bytes)?;
            self.purge(&deleted);
            self.head.deleted_from = deleted.position;
        }
        Ok(())
    }
}
