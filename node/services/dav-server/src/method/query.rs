//! The reports `addressbook-query` (RFC 6352 8.6) and `calendar-query` (RFC 4791 7.8). A query without a filter lists all items.

use std::sync::Arc;

use calendar::{CalendarError, Expander, Window};
use dav_wire::caldav::{CalendarFilter, CalendarQuery};
use dav_wire::{CardFilter, Element, Name, Selection, result_limit};
use mail_model::CollectionKind;
use scheduling::{Event, Range};

use crate::calendars::{data, filter, window_of, zone};
use crate::collection::{Collection, ensure_still_shared};
use crate::failure::{not_found, of_scheduling};
use crate::listing::{self, Plan};
use crate::path::Target;
use crate::scope::Scope;
use crate::wanted::Wanted;
use crate::{Result, contacts};

pub(super) async fn run(scope: Arc<Scope>, collection: Arc<Collection>, target: &Target, body: &Element) -> Result {
    let mut plan = Plan {
        is_search: true,
        ..Plan::default()
    };
    match target {
        Target::Item(_, _, name) => plan.names.push_back(name.clone()),
        _ => plan.after = Some(String::new()),
    }
    let wanted = match collection.kind {
        CollectionKind::Books => plan_cards(body, &mut plan)?,
        CollectionKind::Calendars => plan_events(&scope, &collection, body, &mut plan).await?,
    };
    listing::respond(scope, collection, wanted, plan).await
}

fn plan_cards(body: &Element, plan: &mut Plan) -> Result<Wanted> {
    let wanted = Wanted::new(Selection::of_report(body)?)?;
    let filter = body.child(Name::carddav("filter")).map(CardFilter::parse).transpose()?;
    plan.pass = filter.flatten().map(contacts::filter::pass);
    plan.limit = result_limit(body, body.name().namespace)?;
    Ok(wanted)
}

/// A time range is searched before the response begins, so a query that needs too many steps gets a refusal. Without one, the rows
/// decide as far as they can: clients often ask for all events, or for one UID.
async fn plan_events(scope: &Scope, collection: &Collection, body: &Element, plan: &mut Plan) -> Result<Wanted> {
    let query = CalendarQuery::parse(body)?;
    let (wanted, scheduling) = (Wanted::new(query.selection)?, scope.scheduling()?);
    let time_zone = match query.zone {
        Some(sent) => {
            zone::resolve(scheduling, sent).map_err(|it| it.refusal("the time zone is unknown or invalid"))?
        }
        None => collection.time_zone().to_owned(),
    };
    let text_filter = match query.filter {
        Some(filter) if plan.after.is_none() => Some(filter),
        Some(filter) => match filter.time_range() {
            Some(range) => {
                plan.names = matching_names(scope, collection, filter, window_of(range), &time_zone)
                    .await?
                    .into();
                plan.after = None;
                None
            }
            None => {
                plan.row_filter = Some(filter.clone());
                filter.needs_data().then_some(filter)
            }
        },
        None => None,
    };
    let form = wanted.event_form();
    if text_filter.is_some() || form.is_some() {
        plan.pass = Some(data::pass(scheduling.expander(&time_zone), text_filter, form));
    }
    Ok(wanted)
}

/// The sorted names of the events that match a filter. All of them overlap `window`.
async fn matching_names(
    scope: &Scope,
    collection: &Collection,
    search: CalendarFilter,
    window: Window,
    time_zone: &str,
) -> Result<Vec<String>> {
    let (source, token) = collection.in_store().ok_or_else(not_found)?;
    let calendars = std::slice::from_ref(source.row(token.collection).ok_or_else(not_found)?);
    let range = Range {
        window,
        zone: Some(time_zone.to_owned()),
    };
    let visit = move |expander: &mut Expander, event: Event| -> std::result::Result<Option<String>, CalendarError> {
        Ok(filter::matches(&search, &event.calendar, expander)?.then_some(event.row.place.name))
    };
    let names = scope.scheduling()?.scan(&source.account, calendars, range, visit).await;
    let mut names = names.map_err(of_scheduling)?;
    ensure_still_shared(source, token.collection).await?;
    names.sort_unstable();
    Ok(names)
}
