//! The part of the consistency check that covers the address books.

use std::collections::BTreeMap;
use std::ops::ControlFlow;

use mail_model::{AccountId, BookId};

use super::CheckReport;
use crate::command::PutCard;
use crate::limits::CONTACT_LOG_ENTRIES;
use crate::record::{Amount, CardData, CardPlace, CardRow, ContactsHead, DeletedCardRow};
use crate::rows::{Failure, Rows};
use crate::state::books;
use crate::tables::AccountTable;
use crate::{codec, key};

pub(super) fn check_contacts(
    rows: &impl Rows,
    (account, head): (AccountId, ContactsHead),
    report: &mut CheckReport,
) -> Result<(), Failure> {
    let (mut cards, mut bytes, mut by_book) = (0, 0, BTreeMap::<BookId, u32>::new());
    for (row_key, row) in rows.rows(&key::contacts::cards(account, None), usize::MAX)? {
        let card: CardRow = codec::decode("card row", &row)?;
        let mut is_indexed = row_key == key::contacts::card(account, &card.place);
        let by_uid = key::contacts::card_uid(account, &card.uid, card.place.book);
        for index_key in [key::contacts::card_place(account, card.id), by_uid] {
            is_indexed &= rows.row::<CardPlace>("place of a card", &index_key)?.as_ref() == Some(&card.place);
        }
        report.expect(is_indexed, || format!("card {} is missing from an index", card.id));
        check_data(rows, account, &card, report)?;
        (cards, bytes) = (cards + 1, bytes + u64::from(card.bytes));
        *by_book.entry(card.place.book).or_default() += 1;
    }
    report.expect((head.cards, head.bytes) == (cards, bytes), || {
        format!(
            "account counts {} cards of {} bytes, there are {cards} of {bytes}",
            head.cards, head.bytes
        )
    });
    for book in books(rows, account)? {
        let found = by_book.remove(&book.id).unwrap_or(0);
        report.expect(book.cards == found && book.position <= head.last.position, || {
            format!("address book {} has a wrong count or position", book.id)
        });
    }
    report.expect(by_book.is_empty(), || "a card has no address book".to_owned());
    let deleted = check_deleted(rows, (account, head), report)?;
    for (table, expected) in [
        (AccountTable::CardPlace, cards),
        (AccountTable::CardUid, cards),
        (AccountTable::CardData, cards + deleted),
        (AccountTable::ContactLog, head.last.position.min(CONTACT_LOG_ENTRIES)),
    ] {
        let mut found = 0;
        rows.visit(&key::table_of_account(table, account), &mut |_, _| {
            found += 1;
            ControlFlow::Continue(())
        })?;
        report.expect(found == expected, || {
            format!("the table {table:?} has {found} rows, and should have {expected}")
        });
    }
    Ok(())
}

fn check_data(rows: &impl Rows, account: AccountId, card: &CardRow, report: &mut CheckReport) -> Result<(), Failure> {
    let data: Option<CardData> = rows.row("data of a card", &key::contacts::card_data(account, card.id))?;
    let found = data.map(|data| (PutCard::tag_of(&data.vcard), data.vcard.len()));
    report.expect(found == Some((card.tag, card.bytes as usize)), || {
        format!("card {} has no vCard, or a wrong one", card.id)
    });
    Ok(())
}

/// Returns the number of retained cards.
fn check_deleted(
    rows: &impl Rows,
    (account, head): (AccountId, ContactsHead),
    report: &mut CheckReport,
) -> Result<u64, Failure> {
    let mut total = Amount::default();
    for (_, row) in rows.rows(&key::contacts::deleted_cards_from(account, 0), usize::MAX)? {
        let deleted: DeletedCardRow = codec::decode("deleted card", &row)?;
        let age = key::contacts::deleted_card_age(deleted.deleted_ms, account, deleted.position);
        report.expect(
            head.deleted_from <= deleted.position && rows.bytes(&age)?.is_some(),
            || format!("the deleted card {} would never be purged", deleted.card.id),
        );
        check_data(rows, account, &deleted.card, report)?;
        total = total.plus(deleted.charge());
    }
    report.expect(head.deleted == total, || {
        format!(
            "account counts {:?} as deleted cards, there are {total:?}",
            head.deleted
        )
    });
    Ok(total.messages)
}
