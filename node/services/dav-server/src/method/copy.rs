//! COPY and MOVE of an item (RFC 4918 9.8, 9.9). An item that moves to a free place of its account keeps its id and its origins.
//! Otherwise it is stored first and deleted afterwards, so a failure may leave two items, and never none.
//!
//! Neither method sends an invitation, an answer or a cancellation (RFC 6638 3.2.3.3, 3.2.3.4).

use dav_wire::{Method, Refusal, allows_overwrite};
use mail_model::{CollectionKind, Rights};
use mailstore::command::{CollectionOperation, CollectionOutcome, ItemCondition, PutItem};
use mailstore::record::ItemPlace;
use scheduling::{EventDeletion, EventWrite};

use super::put::writable_place;
use crate::account_collections::AccountCollections;
use crate::collection::{Collection, Item, place};
use crate::failure::{condition_failed, forbidden, not_allowed, uncertain};
use crate::path::Target;
use crate::resource::Resource;
use crate::scope::Scope;
use crate::{Request, Response, Result, calendars, contacts};

pub(super) async fn run(scope: &Scope, target: &Target, request: &Request) -> Result {
    let Resource::Item(collection, item) = scope.resource(target, true).await? else {
        return Err(not_allowed());
    };
    let (kind, headers) = (collection.kind, &request.headers);
    let href = headers.destination.as_deref();
    let href = href.ok_or_else(|| Refusal::bad_request("the Destination header is missing"))?;
    let destination = scope.target_of("/", href).filter(|it| it != target);
    let Some(destination @ Target::Item(_, to_collection, to_name)) = &destination else {
        let (item, collection) = (kind.item_noun(), kind.collection_noun());
        let text = format!("the destination is not another {item} in one of your {collection}s");
        return Err(Refusal::new(403, text));
    };
    let (receiver, to) = writable_place(scope, to_collection, to_name).await?;
    let from = (request.method == Method::Move).then(|| collection.to_change(scope, "unbind"));
    let from = from.transpose()?.map(|(source, id)| (source, place(id, &item.name)));
    let may_overwrite = allows_overwrite(headers.overwrite.as_deref())?;
    let replaced = match scope.find(destination, false).await? {
        Some(Resource::Item(_, replaced)) => Some(replaced.tag),
        _ => None,
    };
    let condition = headers.change_condition(kind)?;
    let has_schedule_tag = condition
        .if_schedule_tag
        .is_none_or(|tag| item.schedule_tag == Some(tag));
    if !condition.holds(Some(item.tag)) || !has_schedule_tag || (replaced.is_some() && !may_overwrite) {
        return Err(condition_failed());
    }
    if let Some((source, from)) = &from {
        let is_one_step = replaced.is_none() && source.account.id() == receiver.account.id();
        let is_renamed = is_one_step && from.collection == to.collection;
        // The store would reject only the deletion, when the copy is already made.
        if !is_renamed && !may_delete(&collection, &item) {
            return Err(forbidden(kind).needing("unbind", &scope.href(&collection.target())));
        }
        if is_one_step {
            relocate(scope, source, (from.clone(), to), item).await?;
            return Ok(Response::empty(201));
        }
    }
    let unchanged = ItemCondition::unchanged(item.tag);
    let as_seen = replaced.map_or_else(ItemCondition::absent, ItemCondition::unchanged);
    store_copy(scope, &receiver, to, as_seen, item).await?;
    if let Some((source, from)) = from {
        delete_original(scope, &source, from, unchanged).await?;
    }
    Ok(Response::empty(if replaced.is_some() { 204 } else { 201 }))
}

fn may_delete(collection: &Collection, item: &Item) -> bool {
    let (rights, is_private) = (collection.rights(), item.event.is_some_and(|event| event.is_private));
    rights.contains(Rights::REMOVE) && (!is_private || rights.contains(Rights::ADMINISTER))
}

async fn relocate(
    scope: &Scope,
    source: &AccountCollections,
    places: (ItemPlace, ItemPlace),
    item: Item,
) -> Result<()> {
    let unchanged = ItemCondition::unchanged(item.tag);
    match source.kind {
        CollectionKind::Books => {
            let put = PutItem {
                moved_from: Some(places.0),
                ..PutItem::new(places.1, unchanged, item.uid, item.text.unwrap_or_default())
            };
            contacts::write::store(scope, source, put).await.map(drop)
        }
        CollectionKind::Calendars => calendars::write::relocate(scope, source, places, unchanged).await,
    }
}

async fn store_copy(
    scope: &Scope,
    receiver: &AccountCollections,
    to: ItemPlace,
    condition: ItemCondition,
    item: Item,
) -> Result<()> {
    let text = item.text.unwrap_or_default();
    match receiver.kind {
        CollectionKind::Books => {
            let put = PutItem::new(to, condition, item.uid, text);
            contacts::write::store(scope, receiver, put).await.map(drop)
        }
        CollectionKind::Calendars => {
            let write = EventWrite {
                is_silent: true,
                ..EventWrite::new(to, condition, text)
            };
            calendars::write::store(scope, receiver, write).await.map(drop)
        }
    }
}

/// The copy exists by now, so any failure leaves the request half done.
async fn delete_original(
    scope: &Scope,
    source: &AccountCollections,
    from: ItemPlace,
    condition: ItemCondition,
) -> Result<()> {
    let is_deleted = match source.kind {
        CollectionKind::Books => {
            let deleted = source
                .handle()
                .run(CollectionOperation::DeleteItem(from, condition))
                .await;
            matches!(deleted, Ok(CollectionOutcome::Done))
        }
        CollectionKind::Calendars => {
            let deletion = EventDeletion {
                is_silent: true,
                ..EventDeletion::new(from, condition)
            };
            calendars::write::delete(scope, source, deletion).await.is_ok()
        }
    };
    if is_deleted { Ok(()) } else { Err(uncertain()) }
}
