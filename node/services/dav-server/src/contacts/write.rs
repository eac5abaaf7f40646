//! Checks and stores a card (RFC 6352 6.3.2).
//!
//! Invariant: a card gains no [`CardFault`]. It may keep those that an earlier release has stored, so that clients can edit it.

use dav_wire::{Name, Refusal};
use mail_model::ItemTag;
use mailstore::command::{CollectionOutcome, PutItem};
use mailstore::limits::ITEM_UID_BYTES_MAX;
use mailstore::query::{Item, ItemRef};
use mailstore::record::{ItemPlace, ItemRow};
use vcard::{CardFault, VCard, without_controls};

use super::address_data::ensure_vcard;
use crate::account_collections::AccountCollections;
use crate::failure::{invalid_card, of_store, uncertain};
use crate::scope::Scope;
use crate::{Request, Response, Result};

/// Answers a PUT.
pub(crate) async fn put(scope: &Scope, books: &AccountCollections, place: ItemPlace, request: Request) -> Result {
    ensure_vcard(request.headers.content_type.as_deref())?;
    let vcard = String::from_utf8(request.body).map_err(|_| not_valid("the card is not in UTF-8"))?;
    let uid = validate(books, &place, &vcard).await?;
    let is_served_unchanged = without_controls(&vcard) == vcard;
    let put = PutItem::new(place, request.headers.tag_condition(), uid, vcard);
    let (tag, is_new) = store(scope, books, put).await?;
    Ok(Response::stored(is_new, is_served_unchanged.then_some(tag)))
}

fn not_valid(text: impl Into<String>) -> Refusal {
    Refusal::new(403, text).violating(Name::carddav("valid-address-data"))
}

/// Validates a card for `place`, and returns the UID to store it with.
async fn validate(books: &AccountCollections, place: &ItemPlace, vcard: &str) -> Result<String> {
    let parsed = VCard::parse(vcard).and_then(|card| Ok((card.uid()?, card.faults())));
    let (uid, faults) = parsed.map_err(invalid_card)?;
    // The command holds the UID a second time, so a long one could make it too large for the log.
    if uid.len() > ITEM_UID_BYTES_MAX {
        return Err(not_valid(format!("the UID has more than {ITEM_UID_BYTES_MAX} bytes")));
    }
    let replaced = stored_card(books, ItemRef::Place(place.clone()), false).await?;
    // The client has read the UID without its control characters.
    let replaced = replaced
        .map(|card| card.row)
        .filter(|row| without_controls(&row.uid).trim() == uid);
    let uid = replaced.as_ref().map_or(uid, |row| row.uid.clone());
    if !faults.is_empty() {
        let tolerated = stored_faults(books, place, replaced, &uid).await?;
        if let Some(fault) = faults.iter().find(|fault| !tolerated.contains(fault)) {
            return Err(not_valid(fault.to_string()));
        }
    }
    Ok(uid)
}

async fn stored_card(books: &AccountCollections, card: ItemRef, with_data: bool) -> Result<Option<Item>> {
    let mut cards = books.handle().get_items(&[card], with_data).await.map_err(of_store)?;
    Ok(cards.pop().flatten())
}

/// The faults of the replaced card, or else of those with this UID in other books: clients move a card by storing it again.
async fn stored_faults(
    books: &AccountCollections,
    place: &ItemPlace,
    replaced: Option<ItemRow>,
    uid: &str,
) -> Result<Vec<CardFault>> {
    let has_other_cards = books
        .list
        .collections
        .iter()
        .any(|book| book.id != place.collection && book.items > 0);
    let rows = match replaced {
        None if has_other_cards => books.handle().item_rows().await.map_err(of_store)?,
        replaced => Vec::from_iter(replaced),
    };
    let mut faults = Vec::new();
    for row in rows.iter().filter(|row| row.uid == uid) {
        let data = stored_card(books, ItemRef::Id(row.id), true)
            .await?
            .and_then(|card| card.data);
        if let Some(Ok(card)) = data.map(|data| VCard::parse(&data.text)) {
            faults.extend(card.faults());
        }
    }
    Ok(faults)
}

/// Returns the tag of the card, and whether it is new.
pub(crate) async fn store(scope: &Scope, books: &AccountCollections, put: PutItem) -> Result<(ItemTag, bool)> {
    match scope.change(books, put.into()).await? {
        CollectionOutcome::Item(_, tag, is_new) => Ok((tag, is_new)),
        _ => Err(uncertain()),
    }
}
