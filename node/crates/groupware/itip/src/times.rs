//! Converts times, and bounds the text that is copied in order to look at single instances.
//!
//! A *position* is the instant of a time that has a zone, and the wall time of a date or a floating time.

use std::collections::BTreeSet;

use calendar::{Calendar, CalendarError, Component, Expander, Form, Property, Time};

use crate::error::Result;
use crate::limits::COPIED_BYTES_MAX;

/// In seconds.
pub(crate) const DAY: i64 = 86_400;

pub(crate) struct Times {
    pub(crate) expander: Expander,
    bytes_left: usize,
}

impl Times {
    pub(crate) fn new(expander: Expander) -> Self {
        Self {
            expander,
            bytes_left: COPIED_BYTES_MAX,
        }
    }

    pub(crate) fn spend(&mut self, bytes: usize) -> Result<()> {
        self.bytes_left = self
            .bytes_left
            .checked_sub(bytes)
            .ok_or(CalendarError::TooManyInstances)?;
        Ok(())
    }

    pub(crate) fn position(&mut self, zones: &Calendar, time: &Time) -> Result<i64> {
        if !is_fixed(time) {
            return Ok(time.wall);
        }
        self.expander.to_utc(zones, time)
    }

    /// `None` also if the zone is unknown. A reply counts even so, and anything else fails its check before it is stored.
    pub(crate) fn known_position(&mut self, zones: &Calendar, time: Option<&Time>) -> Result<Option<i64>> {
        match time.map(|time| self.position(zones, time)).transpose() {
            Err(CalendarError::TooManySteps) => Err(CalendarError::TooManySteps),
            result => Ok(result.ok().flatten()),
        }
    }

    /// A position as a time on the clock of `model`.
    pub(crate) fn time_like(&mut self, zones: &Calendar, position: i64, model: &Time) -> Result<Time> {
        if !is_fixed(model) {
            let (wall, form) = (position, model.form.clone());
            return Ok(Time { wall, form });
        }
        self.expander.to_local(zones, position, &model.form)
    }
}

/// Whether it is the same instant for every viewer.
pub(crate) fn is_fixed(time: &Time) -> bool {
    matches!(time.form, Form::Utc | Form::Zoned(_))
}

pub(crate) fn time_of(item: &Component, name: &str) -> Option<Time> {
    Time::of(item.first(name)?).ok()
}

pub(crate) fn start_of(item: &Component) -> Option<Time> {
    ["DTSTART", "DUE", "RECURRENCE-ID"]
        .into_iter()
        .find_map(|name| time_of(item, name))
}

fn zone_name(property: &Property) -> Option<String> {
    let name = Vec::from_iter(property.parameter("TZID")).join(",");
    Some(name.trim().to_owned()).filter(|name| !name.is_empty())
}

/// The times of an `EXDATE` or `RDATE`, each with the end of its period or an empty text.
pub(crate) fn listed_times(property: &Property) -> Vec<(Time, &str)> {
    let zone = zone_name(property);
    let parts = property
        .value
        .split(',')
        .map(|text| text.split_once('/').unwrap_or((text, "")));
    parts
        .filter_map(|(start, end)| Some((Time::parse(start, zone.as_deref())?, end)))
        .collect()
}

/// Adds the definitions in `source` that the items of `calendar` use and lack.
pub(crate) fn copy_used_zones(source: &Calendar, calendar: &mut Calendar) {
    let name_of = |zone: &Component| {
        let name = zone.text("TZID").filter(|_| zone.name() == "VTIMEZONE");
        name.map(|name| name.to_ascii_lowercase())
    };
    let used = calendar.items().flat_map(Component::properties).filter_map(zone_name);
    let mut missing = BTreeSet::from_iter(used.map(|name| name.to_ascii_lowercase()));
    for name in calendar.components().filter_map(name_of) {
        missing.remove(&name);
    }
    for zone in source.components() {
        if name_of(zone).is_some_and(|name| missing.remove(&name)) {
            calendar.push_component(zone.clone());
        }
    }
}
