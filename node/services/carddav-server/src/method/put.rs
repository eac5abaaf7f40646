//! PUT of a card (RFC 6352 6.3.2).

use dav_wire::Refusal;
use mail_model::CardTag;
use mailstore::command::{ContactOperation, ContactOutcome, PutCard};
use mailstore::limits::CARD_UID_BYTES_MAX;
use mailstore::record::CardPlace;
use vcard::VCard;

use crate::address_data::ensure_vcard;
use crate::book::place;
use crate::failure::{invalid_card, not_allowed, uncertain};
use crate::message::entity_tag;
use crate::path::Target;
use crate::scope::Scope;
use crate::{Request, Response, Result, carddav};

pub(super) async fn run(scope: &Scope, target: &Target, request: Request) -> Result {
    let Target::Card(book, name) = target else {
        return Err(not_allowed());
    };
    let place = writable_place(scope, book, name).await?;
    ensure_vcard(request.headers.content_type.as_deref())?;
    let not_utf_8 = |_| Refusal::new(403, "the card is not in UTF-8").violating(carddav("valid-address-data"));
    let vcard = String::from_utf8(request.body).map_err(not_utf_8)?;
    let put = PutCard::new(place, request.headers.card_condition(), uid_of(&vcard)?, vcard);
    let (tag, is_new) = store(scope, put).await?;
    // The card is stored as it came, so the client need not read it again (6.3.2.3).
    Ok(Response::empty(if is_new { 201 } else { 204 }).with("etag", entity_tag(tag)))
}

pub(super) async fn writable_place(scope: &Scope, book: &str, name: &str) -> Result<CardPlace> {
    let book = scope.book(book).await?;
    let book = book.ok_or_else(|| Refusal::new(409, "there is no such address book"))?;
    Ok(place(book.id_for(scope, "write")?, name))
}

/// Validates a card, and returns its UID.
pub(super) fn uid_of(vcard: &str) -> Result<String> {
    let uid = VCard::parse(vcard).and_then(|card| card.uid()).map_err(invalid_card)?;
    // The command holds the UID a second time, so a long one could make it too large for the log.
    if uid.len() > CARD_UID_BYTES_MAX {
        let text = format!("the UID has more than {CARD_UID_BYTES_MAX} bytes");
        return Err(Refusal::new(403, text).violating(carddav("valid-address-data")));
    }
    Ok(uid)
}

/// Returns the tag of the card, and whether it is new.
pub(super) async fn store(scope: &Scope, put: PutCard) -> Result<(CardTag, bool)> {
    match scope.change(ContactOperation::PutCard(Box::new(put))).await? {
        ContactOutcome::Card(_, tag, is_new) => Ok((tag, is_new)),
        _ => Err(uncertain()),
    }
}
