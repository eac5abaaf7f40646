//! PROPFIND (RFC 4918 9.1).

use std::sync::Arc;

use dav_wire::{Depth, Multistatus, Name, Refusal, Selection};

use crate::listing::{self, Plan};
use crate::path::Target;
use crate::resource::Resource;
use crate::scope::Scope;
use crate::wanted::Wanted;
use crate::{Request, Response, Result};

pub(super) async fn run(scope: Arc<Scope>, target: &Target, request: Request) -> Result {
    let depth = Depth::parse(request.headers.depth.as_deref(), Depth::Infinity)?;
    let selection = Selection::of_propfind(scope.read_xml(request.body).await?.as_ref())?;
    describe(scope, target, selection, depth).await
}

/// Lists the properties of a resource, and with depth 1 those of its members.
pub(super) async fn describe(scope: Arc<Scope>, target: &Target, selection: Selection, depth: Depth) -> Result {
    let follows_links = matches!(selection, Selection::Expanded(_));
    let wanted = Wanted::new(selection)?;
    let resource = scope.resource(target, wanted.needs_data()).await?;
    if scope.has_calendars() && (follows_links || matches!(target, Target::Principals | Target::Principal)) {
        Box::pin(scope.own_principal()).await?;
    }
    let mut multistatus = Multistatus::default();
    wanted.write(&scope, &resource, &mut multistatus);
    match (resource, depth) {
        (_, Depth::Zero)
        | (Resource::Item(..) | Resource::OtherPrincipal(_) | Resource::Fixed(Target::Principal | Target::Outbox), _) =>
            {}
        (_, Depth::Infinity) => {
            return Err(Refusal::new(403, "Depth has to be 0 or 1").violating(Name::dav("propfind-finite-depth")));
        }
        (Resource::Fixed(_), Depth::One) => {
            for member in scope.members(target).await? {
                wanted.write(&scope, &member, &mut multistatus);
            }
        }
        (Resource::Collection(collection), Depth::One) => {
            let plan = Plan {
                multistatus,
                after: Some(String::new()),
                ..Plan::default()
            };
            return listing::respond(scope, collection, wanted, plan).await;
        }
    }
    Ok(Response::xml(207, multistatus.finish(None)))
}
