//! `CalendarEvent/query` and `/queryChanges`. A query keeps only the id and the sort keys of each result.
//!
//! Invariant: the results are complete, or the query fails.

use std::cmp::Ordering;
use std::collections::HashMap;
use std::collections::hash_map::Entry;
use std::sync::Arc;

use calendar::{CalendarError, Component, Expander, Time};
use jmap_wire::{Arguments, Comparator, MethodError, QueryChangesArguments, Window};
use mailstore::front::Freshness;
use mailstore::record::DataKind;
use scheduling::{Event, Range};

use super::event::{EventId, is_event};
use super::filter::Filter;
use super::{is_too_long, take_zone};
use crate::call::Call;
use crate::changes::removed_and_affected;
use crate::collections;
use crate::error::{Failure, Result};
use crate::limits::JMAP_EVENT_RESULTS_MAX;
use crate::list_query::any_id;

#[derive(Clone, Copy)]
enum SortKey {
    Start,
    Uid,
    RecurrenceId,
    Created,
    Updated,
}

struct Query {
    filter: Filter,
    /// Each key with whether it is descending.
    order: Vec<(SortKey, bool)>,
    zone: String,
    is_expanded: bool,
}

/// An event or an instance that matches.
#[derive(Clone)]
struct Found {
    id: EventId,
    uid: Arc<str>,
    start: Option<i64>,
    created: Option<i64>,
    updated: Option<i64>,
}

impl Found {
    fn new(event: &Event, item: &Component) -> Self {
        let time = |name: &str| Some(Time::of(item.first(name)?).ok()?.wall);
        Self {
            id: EventId::of_event(event.row.id),
            uid: event.row.uid.as_str().into(),
            start: None,
            created: time("CREATED"),
            updated: time("LAST-MODIFIED").or_else(|| time("DTSTAMP")),
        }
    }

    fn compare(&self, other: &Self, (key, is_descending): (SortKey, bool)) -> Ordering {
        let order = match key {
            SortKey::Start => self.start.cmp(&other.start),
            SortKey::Uid => self.uid.cmp(&other.uid),
            SortKey::RecurrenceId => self.id.key.cmp(&other.id.key),
            SortKey::Created => self.created.cmp(&other.created),
            SortKey::Updated => self.updated.cmp(&other.updated),
        };
        if is_descending { order.reverse() } else { order }
    }
}

impl Query {
    fn take(call: &Call<'_>, arguments: &mut Arguments) -> Result<Self, MethodError> {
        let zone = take_zone(arguments)?;
        let (filter, mut order) = (Filter::take(call, arguments, &zone)?, Vec::new());
        for comparator in Comparator::take_all(arguments)? {
            let key = match comparator.property.as_str() {
                "start" => SortKey::Start,
                "uid" => SortKey::Uid,
                "recurrenceId" => SortKey::RecurrenceId,
                "created" => SortKey::Created,
                "updated" => SortKey::Updated,
                _ => return Err(comparator.unsupported()),
            };
            order.push((key, comparator.is_descending));
        }
        order.push((SortKey::Start, false));
        let (is_expanded, window) = (arguments.or_default::<bool>("expandRecurrences")?, filter.window());
        if is_expanded && (!filter.is_plain() || window.start >= window.end || is_too_long(window)) {
            let description =
                "expandRecurrences needs one condition with after and before, at most maxExpandedQueryDuration apart";
            return Err(MethodError::invalid(description));
        }
        Ok(Self {
            filter,
            order,
            zone,
            is_expanded,
        })
    }

    fn select_event(&self, event: &Event, expander: &mut Expander) -> Result<Vec<Found>, CalendarError> {
        if !self.filter.matches(event, None, expander)? {
            return Ok(Vec::new());
        }
        let mut found = Found::new(event, event.calendar.main().ok_or(CalendarError::Empty)?);
        found.start = jscalendar::main_period(&event.calendar, expander)?.map(|period| period.start);
        Ok(vec![found])
    }

    fn select_instances(&self, event: &Event, expander: &mut Expander) -> Result<Vec<Found>, CalendarError> {
        // Each item is tested once, however many instances it describes.
        let (mut results, mut by_item) = (Vec::new(), HashMap::new());
        for instance in expander.instances(&event.calendar, self.filter.window())? {
            let item = instance.component;
            let of_item = match by_item.entry(std::ptr::from_ref(item)) {
                Entry::Occupied(entry) => entry.into_mut(),
                Entry::Vacant(entry) => entry.insert(
                    self.filter
                        .matches(event, Some(item), expander)?
                        .then(|| Found::new(event, item)),
                ),
            };
            if let Some(mut found) = of_item.clone() {
                (found.id.key, found.start) = (jscalendar::instance_key(&instance), Some(instance.utc.start));
                results.push(found);
            }
        }
        Ok(results)
    }

    /// The ids of the results. Equal ones are ordered by id.
    async fn results(self, call: &Call<'_>) -> Result<Vec<String>> {
        let mut calendars = call.account.calendars().list(Freshness::Seen).await?.collections;
        calendars.retain(|row| self.filter.may_match(row.id));
        let window = Some(self.filter.window()).filter(|window| window.start < window.end);
        let range = Range {
            window: window.unwrap_or(calendar::Window::ALL),
            zone: Some(self.zone.clone()),
        };
        let (order, mut count) = (self.order.clone(), 0);
        let select = move |expander: &mut Expander, event: Event| -> Result<Option<Vec<Found>>, CalendarError> {
            let found = match (is_event(&event.row), self.is_expanded) {
                (false, _) => Vec::new(),
                (true, false) => self.select_event(&event, expander)?,
                (true, true) => self.select_instances(&event, expander)?,
            };
            count += found.len();
            if count > JMAP_EVENT_RESULTS_MAX {
                return Err(CalendarError::TooManySteps);
            }
            Ok((!found.is_empty()).then_some(found))
        };
        let found = call
            .jmap
            .scheduling
            .scan(&call.account, &calendars, range, select)
            .await?;
        call.run_heavy(move || sorted(found, &order)).await
    }
}

fn sorted(found: Vec<Vec<Found>>, order: &[(SortKey, bool)]) -> Vec<String> {
    let mut found = Vec::from_iter(found.into_iter().flatten());
    found.sort_unstable_by(|one, other| {
        let mut orders = order.iter().map(|key| one.compare(other, *key));
        orders
            .find(|order| order.is_ne())
            .unwrap_or_else(|| one.id.cmp(&other.id))
    });
    found.iter().map(|found| found.id.to_string()).collect()
}

pub(crate) async fn query(call: &mut Call<'_>, mut arguments: Arguments) -> Result {
    let query = Query::take(call, &mut arguments)?;
    let window = Window::take(&mut arguments, |id| call.resolve(id))?;
    arguments.finish()?;
    let (state, is_expanded) = (call.events_state().await?, query.is_expanded);
    let results = query.results(call).await?;
    // If an event has changed during the query, the results do not match any state.
    let can_calculate_changes = !is_expanded && call.events_state().await? == state;
    Ok(window.respond((&results, None), any_id, (&state, can_calculate_changes))?)
}

pub(crate) async fn query_changes(call: &mut Call<'_>, mut arguments: Arguments) -> Result {
    let query = Query::take(call, &mut arguments)?;
    let request = QueryChangesArguments::take(&mut arguments)?;
    arguments.finish()?;
    // The log does not say which instances an event has had.
    if query.is_expanded {
        return Err(Failure::cannot_calculate_changes());
    }
    let (changes, state) =
        collections::changes::since(call, DataKind::CalendarEvent, &request.since, usize::MAX).await?;
    let results = query.results(call).await?;
    if call.events_state().await? != state {
        return Err(Failure::cannot_calculate_changes());
    }
    let (removed, affected) = removed_and_affected(changes.objects);
    Ok(request.respond((&results, None), (&removed, &affected), &state)?)
}
