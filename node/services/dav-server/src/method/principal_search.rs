//! The reports that search for people and rooms (RFC 3744 9.4).

use std::sync::Arc;

use dav_wire::{Element, Multistatus, PrincipalSearch};

use crate::limits::CALDAV_PRINCIPALS_MAX;
use crate::listing::TOO_MANY_MATCHES;
use crate::path::Target;
use crate::resource::Resource;
use crate::scope::Scope;
use crate::wanted::Wanted;
use crate::{Response, Result};

/// There is one collection of principals, so every URL searches it. The user comes first.
pub(super) async fn run(scope: &Scope, target: &Target, body: &Element) -> Result {
    let search = Arc::new(PrincipalSearch::parse(body)?);
    let wanted = Wanted::new(search.selection.clone())?;
    let limit = search.limit.unwrap_or(usize::MAX).min(CALDAV_PRINCIPALS_MAX);
    let mut found = Vec::new();
    if scope.own_principal().await?.matches(&search) {
        found.push(Resource::Fixed(Target::Principal));
    }
    let others = Box::pin(scope.search_principals(search, limit + 1)).await?;
    found.extend(others.into_iter().map(Resource::OtherPrincipal));
    let mut multistatus = Multistatus::default();
    for resource in found.iter().take(limit) {
        wanted.write(scope, resource, &mut multistatus);
    }
    if found.len() > limit {
        multistatus.status(&scope.href(target), 507, Some(TOO_MANY_MATCHES));
    }
    Ok(Response::xml(207, multistatus.finish(None)))
}
