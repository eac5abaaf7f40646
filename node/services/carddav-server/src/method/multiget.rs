//! The report `addressbook-multiget` (RFC 6352 8.7).

use std::collections::HashSet;
use std::sync::Arc;

use dav_wire::limits::DAV_HREF_BYTES_MAX;
use dav_wire::{Element, Name, Refusal, Selection};

use crate::Result;
use crate::book::Book;
use crate::listing::{self, Plan};
use crate::path::Target;
use crate::scope::Scope;
use crate::wanted::Wanted;

/// A card is listed once, in the order of the request and with the href that every other list gives it.
pub(super) async fn run(scope: Arc<Scope>, book: Arc<Book>, body: Element) -> Result {
    let wanted = Wanted::new(Selection::of_report(&body)?)?;
    if body.child(Name::dav("href")).is_none() {
        return Err(Refusal::bad_request("addressbook-multiget needs an href"));
    }
    let (base, mut plan, mut seen) = (scope.href(&book.target()), Plan::default(), HashSet::new());
    for href in body.children.into_iter().filter(|it| it.name() == Name::dav("href")) {
        // The response would repeat it, and escaping can make it five times as long.
        if href.text.len() > DAV_HREF_BYTES_MAX {
            return Err(Refusal::bad_request(format!(
                "an href has more than {DAV_HREF_BYTES_MAX} bytes"
            )));
        }
        match scope.target_of(&base, &href.text) {
            Some(Target::Card(in_book, name)) if in_book == book.name => {
                if seen.insert(name.clone()) {
                    plan.names.push_back(name);
                }
            }
            _ => plan.unknown_hrefs.push(href.text.trim().to_owned()),
        }
        tokio::task::coop::consume_budget().await;
    }
    listing::respond(scope, book, wanted, plan).await
}
