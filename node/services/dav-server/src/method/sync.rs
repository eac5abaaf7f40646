//! The report `sync-collection` (RFC 6578 3).
//!
//! The log gives the names that have changed, and each is reported as it is now: with its properties, or as removed. A first
//! sync lists the collection by name. If it was truncated, the next one reports the changes up to the last name, and goes on from there.

use std::collections::BTreeSet;
use std::sync::Arc;

use dav_wire::{Element, Name, Refusal, SyncCollection};
use mailstore::Rejection;
use mailstore::record::{CollectionChange, LogState};

use crate::account_collections::AccountCollections;
use crate::collection::Collection;
use crate::failure::of_store;
use crate::limits::CARDDAV_CHANGES_MAX;
use crate::listing::{self, Plan, TOO_MANY_MATCHES};
use crate::scope::Scope;
use crate::sync_token::SyncToken;
use crate::wanted::Wanted;
use crate::{Headers, Result};

pub(super) async fn run(
    scope: Arc<Scope>,
    collection: Arc<Collection>,
    (source, current): (&Arc<AccountCollections>, &SyncToken),
    headers: &Headers,
    body: &Element,
) -> Result {
    let SyncCollection {
        token,
        limit,
        selection,
    } = SyncCollection::parse(body)?;
    let wanted = Wanted::new(selection)?;
    if limit == Some(0) {
        return Err(limit_too_low());
    }
    let mut plan = Plan {
        after: Some(String::new()),
        limit,
        token: Some(current.clone()),
        ..Plan::default()
    };
    if let Some(token) = token {
        let since = SyncToken::parse(&token)
            .filter(|it| it.collection == current.collection && source.list.head.has_had(it.state));
        let since = since.filter(|since| since.state.position <= current.state.position);
        let since = since.ok_or_else(|| invalid_token(headers))?;
        let names_max = limit.unwrap_or(usize::MAX).min(CARDDAV_CHANGES_MAX);
        let changes = changed_names(source, &since, current.state, names_max).await?;
        let (names, state) = changes.ok_or_else(|| invalid_token(headers))?;
        plan.is_truncated = state != current.state;
        if plan.is_truncated && names.is_empty() {
            return Err(limit_too_low());
        }
        plan.names = names.into_iter().collect();
        if plan.is_truncated {
            // A truncated first sync continues only after the client has all changes.
            plan.after = None;
            plan.token = Some(SyncToken { state, ..since });
        } else {
            plan.after = since.listed_until;
        }
    }
    listing::respond(scope, collection, wanted, plan).await
}

/// The names that the client has to read again, and the state that this brings it to. `None` if the log does not reach back.
async fn changed_names(
    source: &AccountCollections,
    since: &SyncToken,
    until: LogState,
    names_max: usize,
) -> Result<Option<(BTreeSet<String>, LogState)>> {
    let (mut names, mut position) = (BTreeSet::new(), since.state.position);
    let is_listed = |name: &String| since.listed_until.as_ref().is_none_or(|last| name <= last);
    'log: while position < until.position {
        let page = match source.handle().changes(LogState { position, ..until }, until).await {
            Err(error) if error.rejection() == Some(Rejection::ChangesUnknown) => return Ok(None),
            page => page.map_err(of_store)?,
        };
        for change in page {
            if let CollectionChange::Item(_, before, after) = change {
                let places = before
                    .into_iter()
                    .chain(after)
                    .filter(|it| it.collection == since.collection);
                let new = places
                    .map(|it| it.name)
                    .filter(|it| is_listed(it) && !names.contains(it));
                let new = BTreeSet::from_iter(new);
                if names.len() + new.len() > names_max {
                    break 'log;
                }
                names.extend(new);
            }
            position += 1;
        }
        // The local replica may answer without a wait.
        tokio::task::yield_now().await;
    }
    Ok(Some((names, LogState { position, ..until })))
}

/// Thunderbird starts again only after the status 400. After 403 it would never sync this address book again.
fn invalid_token(headers: &Headers) -> Refusal {
    let status = if headers.is_thunderbird { 400 } else { 403 };
    Refusal::new(status, "the sync token is unknown or too old").violating(Name::dav("valid-sync-token"))
}

/// RFC 6578 3.7. An item that is renamed takes two results.
fn limit_too_low() -> Refusal {
    Refusal::new(507, "the next change does not fit into the limit").violating(TOO_MANY_MATCHES)
}
