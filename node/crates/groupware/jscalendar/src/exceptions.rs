//! Reads and edits what departs from the rule of a series: its lists of dates, and the items that override single instances.

use calendar::limits::OBJECT_BYTES_MAX;
use calendar::{Calendar, CalendarError, Component, Duration, Form, Property, Time};

use crate::refusal::Result;

pub(crate) const RECURRENCE_ID: &str = "RECURRENCE-ID";
/// The lists of dates.
pub(crate) const LISTS: [&str; 2] = ["RDATE", "EXDATE"];

/// A time in a list, with its own duration if it is a period.
pub(crate) type Date = (Time, Option<Duration>);

/// False for an override. Somebody who is invited to single instances has only those.
pub(crate) fn is_series(item: &Component) -> bool {
    item.first(RECURRENCE_ID).is_none()
}

/// Whether an override also describes the later instances.
pub(crate) fn has_range(item: &Component) -> bool {
    (item.first(RECURRENCE_ID)).is_some_and(|id| id.parameter("RANGE").next().is_some())
}

pub(crate) fn main_of(calendar: &Calendar) -> Result<&Component, CalendarError> {
    calendar.main().ok_or(CalendarError::Empty)
}

pub(crate) fn series_mut(calendar: &mut Calendar) -> Result<&mut Component, CalendarError> {
    let series = calendar.items_mut().find(|item| is_series(item));
    series.ok_or(CalendarError::Empty)
}

/// The items of one list that can be read.
pub(crate) fn dates(property: &Property) -> Vec<Date> {
    let zone = Vec::from_iter(property.parameter("TZID")).join(",");
    let zone = Some(zone.trim()).filter(|zone| !zone.is_empty());
    let read = |text: &str| -> Option<Date> {
        let (start, end) = text.split_once('/').unwrap_or((text, ""));
        let start = Time::parse(start, zone)?;
        let up_to = |end: Time| Duration {
            days: 0,
            seconds: end.wall - start.wall,
        };
        let duration = Duration::parse(end).or_else(|| Time::parse(end, zone).map(up_to));
        Some((start, duration))
    };
    property.value.split(',').filter_map(read).collect()
}

fn line_of(name: &str, (time, duration): Date) -> Property {
    let mut property = time.to_property(name);
    if let Some(duration) = duration.filter(|_| time.form != Form::Date) {
        property.value = format!("{time}/{duration}");
        return property.with("VALUE", "PERIOD");
    }
    property
}

/// Replaces each time in the lists with this name. `None` removes it.
pub(crate) fn edit_dates(
    series: &mut Component,
    name: &str,
    mut change: impl FnMut(&Time) -> Result<Option<Time>, CalendarError>,
) -> Result<(), CalendarError> {
    let (mut is_kept, mut added) = (Vec::new(), Vec::new());
    for property in series.all(name) {
        let (old, mut new) = (dates(property), Vec::new());
        for (time, duration) in &old {
            new.extend(change(time)?.map(|time| (time, *duration)));
        }
        is_kept.push(new == old);
        if new != old {
            added.extend(new);
        }
    }
    let mut is_kept = is_kept.into_iter();
    series.retain(|property| property.name != name || is_kept.next() == Some(true));
    added.into_iter().for_each(|date| series.push(line_of(name, date)));
    Ok(())
}

/// Removes the overrides for whose `RECURRENCE-ID` `keep` is false.
pub(crate) fn retain_overrides(
    calendar: &mut Calendar,
    mut keep: impl FnMut(&Time) -> Result<bool, CalendarError>,
) -> Result<(), CalendarError> {
    let mut decisions = Vec::new();
    for component in calendar.components() {
        decisions.push(match component.first(RECURRENCE_ID) {
            Some(id) => keep(&Time::of(id)?)?,
            None => true,
        });
    }
    let mut decisions = decisions.into_iter();
    calendar.retain_components(|_| decisions.next() == Some(true));
    Ok(())
}

/// The series with its rule, and without any exception.
pub(crate) fn without_exceptions(calendar: &Calendar) -> Result<Calendar, CalendarError> {
    let mut plain = calendar.clone();
    retain_overrides(&mut plain, |_| Ok(false))?;
    series_mut(&mut plain)?.retain(|property| !LISTS.contains(&property.name.as_str()));
    Ok(plain)
}

/// The size of the items that an edit has written. A small patch could otherwise copy a large text into thousands of overrides.
#[derive(Default)]
pub(crate) struct WrittenBytes(usize);

impl WrittenBytes {
    pub(crate) fn add(&mut self, item: &Component) -> Result<(), CalendarError> {
        self.0 += item.to_string().len();
        (self.0 <= OBJECT_BYTES_MAX)
            .then_some(())
            .ok_or(CalendarError::TooLarge)
    }
}
