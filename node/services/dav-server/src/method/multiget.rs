//! The reports `addressbook-multiget` (RFC 6352 8.7) and `calendar-multiget` (RFC 4791 7.9).

use std::collections::HashSet;
use std::sync::Arc;

use dav_wire::{Element, Multiget};

use crate::Result;
use crate::collection::Collection;
use crate::listing::{self, Plan};
use crate::path::Target;
use crate::scope::Scope;
use crate::wanted::Wanted;

/// An item is listed once, in the order of the request and with the href that every other list gives it.
pub(super) async fn run(scope: Arc<Scope>, collection: Arc<Collection>, body: Element) -> Result {
    let Multiget { selection, hrefs } = Multiget::parse(body)?;
    let wanted = Wanted::new(selection)?;
    let (base, mut plan, mut seen) = (scope.href(&collection.target()), Plan::default(), HashSet::new());
    for href in hrefs {
        match scope.target_of(&base, &href) {
            Some(Target::Item(_, parent, name)) if parent == collection.settings.name => {
                if seen.insert(name.clone()) {
                    plan.names.push_back(name);
                }
            }
            _ => plan.unknown_hrefs.push(href),
        }
        tokio::task::coop::consume_budget().await;
    }
    listing::respond(scope, collection, wanted, plan).await
}
