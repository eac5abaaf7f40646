//! The Event objects of a stored event and of its instances. A property that would be null is left out.

use std::collections::BTreeSet;

use calendar::{Calendar, CalendarError, Component, Expander, Instance, Time, Window};
use jmap_wire::Object;
use serde_json::Value;

use crate::exceptions::{RECURRENCE_ID, main_of};
use crate::fields;
use crate::json::or_null;
use crate::overrides::{self, OVERRIDES};
use crate::refusal::Result;
use crate::rule::{self, RULE};
use crate::times::{Clocks, DAY, TIME_PROPERTIES, Times, instant_of, is_fixed, time_at};

const OTHER_PROPERTIES: [&str; 8] = [
    "@type",
    "uid",
    "created",
    "updated",
    "sequence",
    "recurrenceId",
    RULE,
    OVERRIDES,
];

/// The properties that a client asks for; `None` for all. A view may have more.
pub type Wanted<'a> = Option<&'a BTreeSet<String>>;

/// Whether an event can have this property.
#[must_use]
pub fn is_property(name: &str) -> bool {
    let mut names = fields::names().chain(TIME_PROPERTIES).chain(OTHER_PROPERTIES);
    names.any(|other| other == name)
}

fn has(wanted: Wanted<'_>, name: &str) -> bool {
    wanted.is_none_or(|wanted| wanted.contains(name))
}

fn add(view: &mut Object, name: &str, value: impl Into<Value>) {
    let value: Value = value.into();
    view.extend((!value.is_null()).then(|| (name.to_owned(), value)));
}

fn without_times(item: &Component, wanted: Wanted<'_>) -> Object {
    let mut view = fields::view(item, &|name| has(wanted, name));
    let updated = instant_of(item, "LAST-MODIFIED").or_else(|| instant_of(item, "DTSTAMP"));
    add(&mut view, "@type", "Event");
    add(&mut view, "uid", item.text("UID"));
    add(&mut view, "sequence", item.sequence().max(0));
    add(&mut view, "created", instant_of(item, "CREATED"));
    add(&mut view, "updated", updated);
    view
}

/// An event whose times cannot be read is still shown, such as a reply without a start.
fn unless_unreadable<T>(result: Result<T, CalendarError>) -> Result<Option<T>, CalendarError> {
    match result {
        Err(CalendarError::TooManySteps) => Err(CalendarError::TooManySteps),
        other => Ok(other.ok()),
    }
}

/// The whole event. Without a series, that is its first instance, and the others are its overrides.
///
/// # Errors
/// If it has no item, or the expander has spent its budget.
pub fn event(calendar: &Calendar, wanted: Wanted<'_>, expander: &mut Expander) -> Result<Object, CalendarError> {
    let main = main_of(calendar)?;
    let mut view = without_times(main, wanted);
    let times = times_of_event(main, wanted, &mut Clocks::new(calendar, expander));
    view.extend(unless_unreadable(times)?.unwrap_or_default());
    Ok(view)
}

fn times_of_event(main: &Component, wanted: Wanted<'_>, clocks: &mut Clocks<'_>) -> Result<Object, CalendarError> {
    let times = Times::of(main, clocks)?;
    let mut view = times.view(clocks)?;
    if let Some(id) = main.first(RECURRENCE_ID) {
        add(&mut view, "recurrenceId", clocks.text(&Time::of(id)?, &times.start)?);
    }
    if has(wanted, RULE) {
        add(&mut view, RULE, rule::view(main, &times.start, clocks)?);
    }
    if has(wanted, OVERRIDES) {
        add(&mut view, OVERRIDES, or_null(overrides::view(&times, clocks)?));
    }
    Ok(view)
}

/// One instance of an event, without its rule and its overrides.
///
/// # Errors
/// Those of the expander.
pub fn instance(
    calendar: &Calendar,
    instance: &Instance<'_>,
    wanted: Wanted<'_>,
    expander: &mut Expander,
) -> Result<Object, CalendarError> {
    let clocks = &mut Clocks::new(calendar, expander);
    let mut view = without_times(instance.component, wanted);
    view.extend(Times::of_instance(instance, clocks)?.view(clocks)?);
    if let Some(id) = &instance.recurrence_id {
        add(&mut view, "recurrenceId", clocks.text(id, id)?);
    }
    Ok(view)
}

/// The `recurrenceRule` of an event, or null.
///
/// # Errors
/// Those of the expander.
pub fn series_rule(calendar: &Calendar, expander: &mut Expander) -> Result<Value, CalendarError> {
    let (main, clocks) = (main_of(calendar)?, &mut Clocks::new(calendar, expander));
    let start = Times::of(main, clocks)?.start;
    rule::view(main, &start, clocks)
}

/// `utcStart` and `utcEnd` of the whole event. `None` if its times cannot be read.
///
/// # Errors
/// If the expander has spent its budget.
pub fn main_period(calendar: &Calendar, expander: &mut Expander) -> Result<Option<Window>, CalendarError> {
    unless_unreadable(period(&mut Clocks::new(calendar, expander)))
}

fn period(clocks: &mut Clocks<'_>) -> Result<Window, CalendarError> {
    let Times { start, duration } = Times::of(main_of(clocks.calendar)?, clocks)?;
    let passing = if is_fixed(&start) { duration.seconds } else { 0 };
    let on_clock = time_at(
        start.wall + duration.days * DAY + duration.seconds - passing,
        &start.form,
    );
    Ok(Window::new(clocks.utc(&start)?, clocks.utc(&on_clock)? + passing))
}
