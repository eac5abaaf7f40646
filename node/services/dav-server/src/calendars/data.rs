//! The form and the parts of an event that a report asks for (RFC 4791 9.6).

use calendar::{Calendar, CalendarError, Component, Expander};
use dav_wire::LinePart;
use dav_wire::caldav::{CalendarData, CalendarFilter, ComponentParts, Recurrences};

use super::{filter, window_of};
use crate::TextPass;
use crate::content_line::PropertyView;
use crate::failure::invalid_event;

/// Leaves out the events that do not match `search`, and gives the others the form `data`.
pub(crate) fn pass(mut expander: Expander, search: Option<CalendarFilter>, data: Option<CalendarData>) -> TextPass {
    Box::new(move |text: String| {
        let Ok(calendar) = Calendar::parse(&text) else {
            return Ok(search.is_none().then_some(text));
        };
        if let Some(search) = &search
            && !filter::matches(search, &calendar, &mut expander).map_err(invalid_event)?
        {
            return Ok(None);
        }
        match &data {
            Some(data) => in_form(calendar, data, &mut expander).map(Some).map_err(invalid_event),
            None => Ok(Some(text)),
        }
    })
}

/// An event whose instances this machine cannot compute keeps its rules, so that the client still gets it.
fn in_form(stored: Calendar, data: &CalendarData, expander: &mut Expander) -> Result<String, CalendarError> {
    let computed = match data.recurrences {
        Recurrences::Stored => None,
        Recurrences::Expanded(range) => Some(expander.expand(&stored, window_of(range))),
        Recurrences::Limited(range) => Some(expander.limit_recurrence_set(&stored, window_of(range))),
    };
    let mut calendar = match computed {
        Some(Ok(calendar)) => calendar,
        Some(Err(CalendarError::TooManySteps)) => return Err(CalendarError::TooManySteps),
        Some(Err(_)) | None => stored,
    };
    keep_parts(&mut calendar, &data.parts);
    Ok(calendar.to_string())
}

fn keep_parts(component: &mut Component, parts: &ComponentParts) {
    if !parts.lines.is_all() {
        component.retain(|property| parts.lines.part_of(&PropertyView(property)) != LinePart::Omitted);
        component.edit(|property| {
            if parts.lines.part_of(&PropertyView(property)) == LinePart::WithoutValue {
                property.value.clear();
            }
        });
    }
    component.retain_components(|inner| parts.component(inner.name()).is_some());
    for inner in component.components_mut() {
        if let Some(parts) = parts.component(inner.name()) {
            keep_parts(inner, parts);
        }
    }
}
