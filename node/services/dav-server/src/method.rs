//! Passes a request to its method or report, and answers OPTIONS.

mod copy;
mod delete;
mod get;
mod multiget;
mod principal_search;
mod propfind;
mod put;
mod query;
mod settings;
mod sync;

use std::sync::Arc;

use dav_wire::{Depth, Method, Name, Refusal, SearchProperty, Selection};
use mail_model::CollectionKind;

use crate::calendars::free_busy;
use crate::failure::not_allowed;
use crate::path::Target;
use crate::report::Report;
use crate::scope::Scope;
use crate::{Request, Response, Result};

pub(crate) async fn run(scope: Arc<Scope>, target: Target, request: Request) -> Result {
    let classes = compliance_classes(&scope);
    let answer = match request.method {
        method if method.needs_calendars() && !scope.has_calendars() => Err(not_allowed()),
        Method::Options => Ok(options(&scope)),
        Method::Get | Method::Head => get::run(&scope, &target, &request).await,
        Method::Put => put::run(&scope, &target, request).await,
        Method::Delete => delete::run(&scope, &target, &request.headers).await,
        Method::Copy | Method::Move => Box::pin(copy::run(&scope, &target, &request)).await,
        Method::Mkcol | Method::Mkcalendar => settings::create(&scope, &target, request).await,
        Method::Proppatch => settings::proppatch(&scope, &target, request).await,
        Method::Propfind => propfind::run(scope, &target, request).await,
        Method::Report => Box::pin(report(scope, &target, request)).await,
        Method::Post if target == Target::Outbox => free_busy::post(&scope, request).await,
        Method::Post => Err(not_allowed()),
    };
    match answer {
        Err(refusal) if refusal.status == 405 => Ok(Response::from(refusal).with("allow", allowed_methods(&target))),
        // Evolution takes the classes from any response.
        answer => answer.map(|response| response.with("dav", classes)),
    }
}

/// RFC 4918 10.1. There are no locks, and no access lists to change.
fn compliance_classes(scope: &Scope) -> String {
    let of_kinds = scope.kinds.iter().map(|kind| match kind {
        CollectionKind::Books => "addressbook, ",
        CollectionKind::Calendars => {
            "calendar-access, calendar-auto-schedule, calendarserver-principal-property-search, \
             calendarserver-principal-search, "
        }
    });
    format!("1, 3, {}extended-mkcol", String::from_iter(of_kinds))
}

/// Lists the methods of all resources, like the example in RFC 6352 6.1.1. Clients ask a collection whether they may PUT into it.
fn options(scope: &Scope) -> Response {
    let methods = Method::ALL
        .into_iter()
        .filter(|method| scope.has_calendars() || !method.needs_calendars());
    Response::empty(200).with("allow", Vec::from_iter(methods.map(Method::name)).join(", "))
}

fn allowed_methods(target: &Target) -> &'static str {
    match target {
        Target::Item(..) => "OPTIONS, GET, HEAD, PUT, DELETE, COPY, MOVE, PROPFIND, PROPPATCH, REPORT",
        Target::Collection(..) => "OPTIONS, DELETE, PROPFIND, PROPPATCH, REPORT",
        Target::Outbox => "OPTIONS, POST, PROPFIND, PROPPATCH, REPORT",
        _ => "OPTIONS, PROPFIND, PROPPATCH, REPORT",
    }
}

/// RFC 3253 3.6. The reports on a collection ignore `Depth`: clients send 0, 1 or none, and always mean its items.
async fn report(scope: Arc<Scope>, target: &Target, request: Request) -> Result {
    let Request { headers, body, .. } = request;
    let body = scope.read_xml(body).await?;
    let body = body.ok_or_else(|| Refusal::bad_request("REPORT needs a body"))?;
    let resource = scope.resource(target, false).await?;
    let supported = Report::supported(&scope, &resource);
    let report = supported.into_iter().find(|(_, name)| *name == body.name());
    match (report.map(|(report, _)| report), resource.collection().cloned()) {
        (Some(Report::ExpandProperty), _) => {
            let depth = Depth::parse(headers.depth.as_deref(), Depth::Zero)?;
            propfind::describe(scope, target, Selection::of_expand_property(&body)?, depth).await
        }
        (Some(Report::Multiget(_)), Some(collection)) => multiget::run(scope, collection, body).await,
        (Some(Report::Query(_)), Some(collection)) => query::run(scope, collection, target, &body).await,
        (Some(Report::SyncCollection), Some(ref collection)) if let Some(stored) = collection.in_store() => {
            sync::run(scope, collection.clone(), stored, &headers, &body).await
        }
        (Some(Report::FreeBusy), _) => free_busy::report(&scope, &resource, &body).await,
        (Some(Report::PrincipalSearch), _) => principal_search::run(&scope, target, &body).await,
        (Some(Report::SearchProperties), _) => Ok(Response::xml(200, SearchProperty::report())),
        _ => {
            Err(Refusal::new(403, "this report is not supported at this URL").violating(Name::dav("supported-report")))
        }
    }
}
