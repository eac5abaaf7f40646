//! PUT of a card or an event.

use std::sync::Arc;

use dav_wire::Refusal;
use mail_model::CollectionKind;
use mailstore::record::ItemPlace;

use crate::account_collections::AccountCollections;
use crate::collection::place;
use crate::failure::{no_collection, not_allowed};
use crate::path::Target;
use crate::scope::Scope;
use crate::{Request, Result, calendars, contacts};

pub(super) async fn run(scope: &Scope, target: &Target, request: Request) -> Result {
    let Target::Item(kind, collection, name) = target else {
        return Err(not_allowed());
    };
    let (source, place) = writable_place(scope, collection, name).await?;
    match kind {
        CollectionKind::Books => contacts::write::put(scope, &source, place, request).await,
        CollectionKind::Calendars => calendars::write::put(scope, &source, place, request).await,
    }
}

pub(super) async fn writable_place(
    scope: &Scope,
    collection: &str,
    name: &str,
) -> Result<(Arc<AccountCollections>, ItemPlace)> {
    let collection = scope.collection(collection).await?;
    let collection = collection.ok_or_else(|| no_collection(scope.kind()))?;
    if collection.is_inbox() {
        let refusal = Refusal::new(403, "only the server writes to the inbox");
        return Err(refusal.needing("bind", &scope.href(&collection.target())));
    }
    let (source, id) = collection.to_change(scope, "write")?;
    Ok((source, place(id, name)))
}
