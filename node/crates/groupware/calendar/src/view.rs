//! What other people see of a calendar object.
//!
//! Invariant: a hidden item keeps only what this file lists, so that an unknown property or parameter reveals nothing.

use vcard::Property;

use crate::property::has_parameter;
use crate::{Calendar, Component, Kind};

/// What identifies an item, and decides which time ranges it matches and whether it takes time.
const VISIBLE_PROPERTIES: [&str; 17] = [
    "UID",
    "DTSTAMP",
    "SEQUENCE",
    "CLASS",
    "DTSTART",
    "DTEND",
    "DUE",
    "DURATION",
    "CREATED",
    "COMPLETED",
    "RECURRENCE-ID",
    "RRULE",
    "RDATE",
    "EXRULE",
    "EXDATE",
    "STATUS",
    "TRANSP",
];
const VISIBLE_PARAMETERS: [&str; 3] = ["TZID", "VALUE", "RANGE"];
const VISIBLE_CALENDAR_PROPERTIES: [&str; 3] = ["VERSION", "PRODID", "CALSCALE"];
/// Apple's mark of a private object. It stands in the `VCALENDAR`.
pub(crate) const ACCESS_PROPERTY: &str = "X-CALENDARSERVER-ACCESS";

impl Calendar {
    /// Whether a reader sees any of its items as busy time only.
    #[must_use]
    pub fn is_private(&self) -> bool {
        self.is_all_private() || self.items().any(|item| is_restricted(item, "CLASS"))
    }

    /// The view of somebody who may read the owner's calendar. It has no alarms. Private items have only their times, and
    /// `busy_title` as their summary.
    #[must_use]
    pub fn for_reader(&self, busy_title: &str) -> Self {
        self.view(self.is_all_private(), busy_title)
    }

    /// The view of somebody who may see only busy times: as [`Self::for_reader`] if all items were private.
    #[must_use]
    pub fn as_busy_time(&self, busy_title: &str) -> Self {
        self.view(true, busy_title)
    }

    /// A private item that describes many instances hides all items, since not every client repeats `CLASS` in overrides. Apple
    /// marks the whole calendar.
    fn is_all_private(&self) -> bool {
        let is_private_series = |item: &Component| {
            let id = item.first("RECURRENCE-ID");
            id.is_none_or(|id| has_parameter(id, "RANGE", "THISANDFUTURE")) && is_restricted(item, "CLASS")
        };
        is_restricted(self, ACCESS_PROPERTY) || self.items().any(is_private_series)
    }

    fn view(&self, hides_all: bool, busy_title: &str) -> Self {
        let mut view = self.clone();
        if hides_all || self.is_private() {
            keep_only(&mut view, &VISIBLE_CALENDAR_PROPERTIES);
            view.retain_components(|component| Kind::of(component).is_some() || component.name() == "VTIMEZONE");
        }
        for item in view.items_mut() {
            if hides_all || is_restricted(item, "CLASS") {
                keep_only(item, &VISIBLE_PROPERTIES);
                item.retain_components(|_| false);
                item.push(Property::text("SUMMARY", busy_title));
            } else {
                // Thunderbird notes here when the owner has dismissed or postponed an alarm.
                item.retain(|property| property.name != "X-MOZ-LASTACK" && !property.name.starts_with("X-MOZ-SNOOZE"));
                item.retain_components(|component| component.name() != "VALARM");
            }
        }
        view
    }
}

fn is_restricted(component: &Component, name: &str) -> bool {
    restriction(component.all(name)).is_some()
}

/// The first of these classes that is not public. An unknown one counts as private (RFC 5545 3.8.1.3).
pub(crate) fn restriction<'p>(properties: impl Iterator<Item = &'p Property>) -> Option<&'static str> {
    let mut values = properties.map(|property| property.value.trim());
    let value = values.find(|value| !value.is_empty() && !value.eq_ignore_ascii_case("PUBLIC"))?;
    let mut known = ["CONFIDENTIAL", "RESTRICTED"].into_iter();
    Some(known.find(|name| value.eq_ignore_ascii_case(name)).unwrap_or("PRIVATE"))
}

fn keep_only(component: &mut Component, names: &[&str]) {
    component.retain(|property| names.contains(&property.name.as_str()));
    component.edit(|property| {
        let parameters = &mut property.parameters;
        parameters.retain(|(name, _)| VISIBLE_PARAMETERS.contains(&name.as_str()));
    });
}
