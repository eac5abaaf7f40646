//! Names the instances of a series, and turns one into an override.

use calendar::{Calendar, CalendarError, Component, Expander, Instance, Time};

use crate::exceptions::{RECURRENCE_ID, has_range, is_series, main_of};
use crate::refusal::{Refusal, Result};
use crate::times::Clocks;

/// What tells an instance from the others of its event: digits and upper-case letters. `None` if the event does not recur.
#[must_use]
pub fn instance_key(instance: &Instance<'_>) -> Option<String> {
    instance.recurrence_id.as_ref().map(Time::to_string)
}

/// The inverse of [`instance_key`].
///
/// # Errors
/// Those of [`Expander::instance`].
pub fn find_instance<'c>(
    calendar: &'c Calendar,
    key: &str,
    expander: &mut Expander,
) -> Result<Option<Instance<'c>>, CalendarError> {
    // A key has no zone. The series supplies it, or else the override itself.
    let id = if is_series(main_of(calendar)?) {
        Time::parse(key, None)
    } else {
        let mut ids = calendar
            .items()
            .filter_map(|item| Time::of(item.first(RECURRENCE_ID)?).ok());
        ids.find(|id| id.to_string() == key)
    };
    let Some(id) = id else {
        return Ok(None);
    };
    let found = expander.instance(calendar, &id)?;
    Ok(found.filter(|instance| instance_key(instance).as_deref() == Some(key)))
}

/// The override of an instance with the original start `id`: its own, or a new one.
pub(crate) fn override_of(instance: &Instance<'_>, id: &Time, clocks: &mut Clocks<'_>) -> Result<Component> {
    let item = instance.component;
    if let Some(own_id) = item.first(RECURRENCE_ID) {
        if !has_range(item) {
            return Ok(item.clone());
        }
        if clocks.on_clock(&Time::of(own_id)?, id)? == *id {
            return Err(Refusal::forbidden("this instance also describes the following ones"));
        }
    }
    let mut item = clocks.expander.detach(clocks.calendar, instance)?;
    item.set(id.to_property(RECURRENCE_ID));
    Ok(item)
}

/// Replaces the overrides with the same `RECURRENCE-ID` line, or adds one.
pub(crate) fn put_override(calendar: &mut Calendar, new: Component) {
    let mut is_new = true;
    for item in calendar.items_mut() {
        if item.first(RECURRENCE_ID) == new.first(RECURRENCE_ID) {
            item.clone_from(&new);
            is_new = false;
        }
    }
    if is_new {
        calendar.push_component(new);
    }
}
