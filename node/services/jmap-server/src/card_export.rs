//! `ContactCard/export`, an extension: writes cards into one vCard file, with their stored bytes.

use std::collections::BTreeSet;

use jmap_wire::limits::JMAP_GET_OBJECTS_MAX;
use jmap_wire::{Arguments, MethodError};
use mail_model::{CollectionId, CollectionKind, ItemId};
use mailstore::front::Freshness;
use mailstore::query::{Item, ItemRef};

use crate::blob::ExportFile;
use crate::call::Call;
use crate::contacts::no_such_book;
use crate::error::{Failure, Result};
use crate::limits::JMAP_CONTACT_EXPORT_BYTES_MAX;

/// The file so far.
struct File {
    export: ExportFile,
    count: usize,
    not_found: Vec<String>,
}

pub(crate) async fn export(call: &mut Call<'_>, mut arguments: Arguments) -> Result {
    // Every session has the capability of this method, also one that may not use contacts.
    if !call.jmap.has_contacts(call.user) {
        return Err(Failure::new("unknownMethod", "this session has no contacts"));
    }
    let book_id: Option<String> = arguments.optional("addressBookId")?;
    let ids: Option<Vec<String>> = arguments.optional("ids")?;
    arguments.finish()?;
    MethodError::check_count(ids.as_ref().map_or(0, Vec::len), JMAP_GET_OBJECTS_MAX)?;
    if book_id.is_some() && ids.is_some() {
        return Err(MethodError::invalid("give addressBookId or ids, not both").into());
    }
    let book = match book_id {
        Some(id) => Some(readable_book(call, id).await?),
        None => None,
    };
    let mut file = File {
        export: Box::pin(ExportFile::begin(
            call,
            CollectionKind::Books,
            JMAP_CONTACT_EXPORT_BYTES_MAX,
        ))
        .await?,
        count: 0,
        not_found: Vec::new(),
    };
    match ids {
        Some(ids) => Box::pin(file.write_chosen(call, ids)).await?,
        None => Box::pin(file.write_all(call, book)).await?,
    }
    Box::pin(file.export.finish("text/vcard", file.count, file.not_found)).await
}

async fn readable_book(call: &Call<'_>, id: String) -> Result<CollectionId> {
    let book = CollectionId::parse(&call.resolve(id)).ok_or_else(no_such_book)?;
    let contacts = call.account.books().list(Freshness::Seen).await?;
    contacts.get(book).map(|row| row.id).ok_or_else(no_such_book)
}

impl File {
    /// Writes one book, or all that the user may read.
    async fn write_all(&mut self, call: &Call<'_>, book: Option<CollectionId>) -> Result<()> {
        let mut after = None;
        loop {
            let page = call.account.books().list_items(book, after, true).await?;
            after = page.last().map(|card| card.row.place.clone());
            if after.is_none() {
                return Ok(());
            }
            self.write(call, page).await?;
        }
    }

    async fn write_chosen(&mut self, call: &Call<'_>, texts: Vec<String>) -> Result<()> {
        let (mut ids, mut seen) = (Vec::new(), BTreeSet::new());
        for text in texts {
            match ItemId::parse(&call.resolve(text.clone())) {
                Some(id) => ids.extend(seen.insert(id).then_some(id)),
                None => self.not_found.push(text),
            }
        }
        let mut rest = &ids[..];
        while !rest.is_empty() {
            let wanted = Vec::from_iter(rest.iter().copied().map(ItemRef::Id));
            let (page, batch, mut cards) = (call.account.books().get_items(&wanted, true).await?, rest, Vec::new());
            rest = &rest[page.len()..];
            for (id, card) in batch.iter().zip(page) {
                match card {
                    Some(card) => cards.push(card),
                    None => self.not_found.push(id.to_string()),
                }
            }
            self.write(call, cards).await?;
        }
        Ok(())
    }

    async fn write(&mut self, call: &Call<'_>, cards: Vec<Item>) -> Result<()> {
        let mut text = String::new();
        for card in cards {
            if let Some(data) = card.data {
                text.extend(vcard::file_parts(&data.text));
                self.count += 1;
            }
        }
        self.export.push(call, text.as_bytes()).await
    }
}
