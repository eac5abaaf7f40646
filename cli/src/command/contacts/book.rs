//! The calls and the file format of address books.

use std::io::{self, Write};

use admin_api::{
    AddressBook, CardChange, CardChangeOutcome, CardLocation, ChangeCards, ItemChange, ItemLocation, ListBooks,
    ReadCards, ReadDeletedEntries, StoredItem,
};
use mail_model::CollectionKind;
use vcard::VCard;

use crate::admin_client::{AdminClient, CallError};
use crate::command::collections::Collection;
use crate::command::collections::calls::{Contents, call_with_retries_if_known};

/// The books of an account, and all their cards.
pub(super) type Books = Contents<AddressBook>;

pub(super) fn write_vcards<'c>(
    mut output: impl Write,
    cards: impl IntoIterator<Item = &'c StoredItem>,
) -> io::Result<()> {
    for card in cards {
        let [text, line_end] = vcard::file_parts(&card.text);
        write!(output, "{text}{line_end}")?;
    }
    output.flush()
}

impl Collection for AddressBook {
    const KIND: CollectionKind = CollectionKind::Books;

    fn id(&self) -> &str {
        &self.id
    }

    fn name(&self) -> &str {
        &self.name
    }

    fn title(&self) -> &str {
        &self.title
    }

    fn is_subscription(&self) -> bool {
        false
    }

    fn describe(text: &str) -> String {
        let name = VCard::parse(text).map(|card| card.display_name()).unwrap_or_default();
        format!("the card of {name}")
    }

    fn write(&self, items: &[&StoredItem], output: impl Write) -> anyhow::Result<()> {
        Ok(write_vcards(output, items.iter().copied())?)
    }

    async fn list(client: &AdminClient, account: String) -> Result<Vec<Self>, CallError> {
        call_with_retries_if_known(client, &ListBooks { account }).await
    }

    async fn read(
        client: &AdminClient,
        account: String,
        after: Option<ItemLocation>,
    ) -> Result<Vec<StoredItem>, CallError> {
        let after = after.map(CardLocation::from);
        let page = client.call_with_retries(&ReadCards { account, after }).await?;
        Ok(page.into_iter().map(StoredItem::from).collect())
    }

    async fn read_deleted_entries(
        client: &AdminClient,
        account: String,
        after: Option<u8>,
    ) -> Result<Vec<(u8, Vec<u64>)>, CallError> {
        call_with_retries_if_known(client, &ReadDeletedEntries { account, after }).await
    }

    async fn change(
        client: &AdminClient,
        account: String,
        changes: Vec<ItemChange>,
    ) -> Result<Vec<CardChangeOutcome>, CallError> {
        let card_changes = changes.into_iter().map(CardChange::from).collect();
        client.call_with_retries(&ChangeCards { account, card_changes }).await
    }
}
