//! The address books of an account, for import, undo and export.

use admin_api::{
    AddBook, AddressBook, CardChangeOutcome, ChangeCards, ItemChange, ItemLocation, ListBooks, ReadCards,
    ReadDeletedEntries, StoredCard,
};
use mail_model::CollectionKind::Books;
use mailstore::command::{ItemCondition, PutItem};
use mailstore::front::Freshness;
use mailstore::record::{CollectionRow, CollectionSettings, ItemPlace};
use vcard::VCard;

use super::CallContext;
use super::collections::{self, find, find_to_read};
use super::failure::ApiError;

pub(super) async fn books(node: CallContext, call: ListBooks) -> Result<Vec<AddressBook>, ApiError> {
    let account = find(&node, &call.account, Books).await?;
    let list = account.books().list(Freshness::Latest).await?;
    let book = |row: CollectionRow| AddressBook {
        id: row.id.to_string(),
        name: row.settings.name,
        title: row.settings.title,
    };
    Ok(list.collections.into_iter().map(book).collect())
}

pub(super) async fn add_book(node: CallContext, call: AddBook) -> Result<String, ApiError> {
    let account = find(&node, &call.account, Books).await?;
    collections::add(&account, Books, CollectionSettings::new(String::new(), call.title)).await
}

pub(super) async fn read(node: CallContext, call: ReadCards) -> Result<Vec<StoredCard>, ApiError> {
    let account = find_to_read(&node, &call.account, Books).await?;
    let page = collections::read(&account, Books, call.after.map(ItemLocation::from)).await?;
    Ok(page.into_iter().map(StoredCard::from).collect())
}

pub(super) async fn read_deleted_entries(
    node: CallContext,
    call: ReadDeletedEntries,
) -> Result<Vec<(u8, Vec<u64>)>, ApiError> {
    let account = find_to_read(&node, &call.account, Books).await?;
    Ok(account.books().deleted_entries_after(call.after).await?)
}

pub(super) async fn change(node: CallContext, call: ChangeCards) -> Result<Vec<CardChangeOutcome>, ApiError> {
    let account = find(&node, &call.account, Books).await?;
    let changes = Vec::from_iter(call.card_changes.into_iter().map(ItemChange::from));
    collections::change(&node, &account, Books, changes, check).await
}

/// An invalid card fails the whole call.
fn check(place: ItemPlace, condition: ItemCondition, text: String) -> Result<Result<PutItem, String>, ApiError> {
    let uid = VCard::parse(&text)
        .and_then(|card| card.uid())
        .map_err(ApiError::refused)?;
    Ok(Ok(PutItem::new(place, condition, uid, text)))
}
