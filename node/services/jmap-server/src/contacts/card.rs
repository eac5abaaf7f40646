//! The ContactCard object, and `ContactCard/get` (RFC 9610 3, 3.1).

use std::collections::BTreeSet;
use std::sync::Arc;

use jmap_wire::limits::JMAP_GET_OBJECTS_MAX;
use jmap_wire::{Arguments, GetResponse, JsonBudget, MethodError, Object, UtcDate};
use mail_model::{ItemId, ItemOrigin};
use mailstore::query::Item;
use mailstore::record::DataKind;
use serde_json::{Value, json};

use super::{in_background, media, parse_or_empty};
use crate::call::Call;
pub(super) use crate::collections::BOOKS;
use crate::error::Result;

/// The files that a card was imported from. The name of a vendor's property begins with a domain, and the project has none.
pub(super) const ORIGINS: &str = "holdfast.invalid:origins";

/// The view of a vCard, without the names that the server owns. A `JSPROP` line could set them.
pub(super) fn without_own_properties(mut view: Object) -> Object {
    view.retain(|name, _| !["id", BOOKS, ORIGINS].contains(&name.as_str()));
    view
}

/// The whole object for a card with this view.
pub(super) fn object(card: &Item, view: Object) -> Object {
    let mut object = without_own_properties(view);
    media::show_as_blobs(&mut object, card.row.id);
    object.insert("id".to_owned(), card.row.id.to_string().into());
    object.insert(BOOKS.to_owned(), json!({card.row.place.collection.to_string(): true}));
    let origin = |origin: &ItemOrigin| {
        let time = Value::from(UtcDate::from_ms(origin.import_ms));
        json!({"source": origin.source, "file": origin.file, "importedAt": time})
    };
    let origins = card.data.as_ref().map(|data| &data.origins).filter(|it| !it.is_empty());
    object.extend(origins.map(|origins| (ORIGINS.to_owned(), origins.iter().map(origin).collect())));
    object
}

pub(crate) async fn get(call: &mut Call<'_>, arguments: Arguments) -> Result {
    let get = call.get_arguments(arguments)?;
    let is_known =
        |name: &&String| *name == "id" || *name == BOOKS || name.contains(':') || jscontact::is_property(name);
    if let Some(unknown) = get.properties.iter().flatten().find(|name| !is_known(name)) {
        return Err(MethodError::invalid(format!("{unknown:.200} is not a property of this type")).into());
    }
    let state = call.contacts_state(DataKind::Card).await?;
    let (mut response, mut budget, mut ids) = (GetResponse::default(), call.budget, Vec::new());
    match get.ids {
        None => ids = all_ids(call).await?,
        Some(texts) => texts.into_iter().for_each(|text| match ItemId::parse(&text) {
            Some(id) => ids.push(id),
            None => response.not_found.push(text),
        }),
    }
    let (wanted, mut rest) = (Arc::new(get.properties.map(BTreeSet::from_iter)), &ids[..]);
    while !rest.is_empty() {
        let (cards, wanted) = (call.first_cards(rest).await?, wanted.clone());
        let missing = rest.iter().zip(&cards).filter(|(_, card)| card.is_none());
        response.not_found.extend(missing.map(|(id, _)| id.to_string()));
        rest = &rest[cards.len()..];
        for object in in_background(move || objects(&cards, (*wanted).as_ref())).await?? {
            budget.charge(&object)?;
            response.list.push(object);
        }
    }
    Ok(response.into_json(&state))
}

/// A view can take far more memory than its vCard, so even one page has to fit into a response.
fn objects(cards: &[Option<Item>], wanted: Option<&BTreeSet<String>>) -> Result<Vec<Value>, MethodError> {
    let mut budget = JsonBudget::default();
    let objects = cards.iter().flatten().map(|card| {
        let mut object = object(card, jscontact::view(&parse_or_empty(card)));
        object.retain(|name, _| name == "id" || wanted.is_none_or(|wanted| wanted.contains(name)));
        let object = Value::from(object);
        budget.charge(&object).map(|()| object)
    });
    objects.collect()
}

async fn all_ids(call: &Call<'_>) -> Result<Vec<ItemId>> {
    let (mut ids, mut page) = (BTreeSet::new(), call.next_cards(None, false).await?);
    while let Some(last) = page.last().map(|card| card.row.clone()) {
        ids.extend(page.iter().map(|card| card.row.id));
        MethodError::check_count(ids.len(), JMAP_GET_OBJECTS_MAX)?;
        page = call.next_cards(Some(last), false).await?;
    }
    Ok(Vec::from_iter(ids))
}
