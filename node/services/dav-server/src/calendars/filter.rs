//! Applies the filter of `calendar-query` (RFC 4791 9.7) to events.

use std::cell::RefCell;
use std::collections::hash_map::Entry;
use std::collections::{HashMap, HashSet};

use calendar::{Calendar, CalendarError, Component, Expander, Window};
use dav_wire::Refusal;
use dav_wire::caldav::{self, CalendarFilter, TimeRange};

use super::{component_name, window_of};
use crate::collection::{Collection, Item};
use crate::content_line::PropertyView;
use crate::failure::invalid_event;

/// False if the row of an item shows that it does not match. The row of a message in the inbox lacks its UID.
pub(crate) fn may_match(filter: &CalendarFilter, collection: &Collection, item: &Item) -> bool {
    let component = item.event.map(|event| component_name(event.component));
    filter.component().is_none_or(|wanted| Some(wanted) == component)
        && (collection.is_inbox() || filter.may_match_uid(&item.uid))
}

/// The only error is [`CalendarError::TooManySteps`].
pub(crate) fn matches(
    filter: &CalendarFilter,
    calendar: &Calendar,
    expander: &mut Expander,
) -> Result<bool, CalendarError> {
    let context = Context {
        calendar,
        expander: RefCell::new(expander),
        in_range: RefCell::default(),
    };
    let root = Handle {
        component: calendar,
        context: &context,
    };
    filter.matches(&root).map_err(|_| CalendarError::TooManySteps)
}

/// Whether it is about alarms, and the range.
type Question = (bool, Window);

struct Context<'c> {
    calendar: &'c Calendar,
    expander: RefCell<&'c mut Expander>,
    /// The components that are in a range. The filter asks once for each override.
    in_range: RefCell<HashMap<Question, HashSet<*const Component>>>,
}

struct Handle<'h, 'c> {
    component: &'h Component,
    context: &'h Context<'c>,
}

/// A time that this machine cannot compute matches nothing.
fn unless_faulty<T: Default>(result: Result<T, CalendarError>) -> Result<T, Refusal> {
    match result {
        Err(CalendarError::TooManySteps) => Err(invalid_event(CalendarError::TooManySteps)),
        other => Ok(other.unwrap_or_default()),
    }
}

impl<'h> caldav::Component for Handle<'h, '_> {
    type Line = PropertyView<'h>;

    fn name(&self) -> &str {
        self.component.name()
    }

    fn lines(&self) -> impl Iterator<Item = Self::Line> {
        let component: &'h Component = self.component;
        component.properties().map(PropertyView)
    }

    fn components(&self) -> impl Iterator<Item = Self> {
        let (component, context) = (self.component, self.context);
        component.components().map(move |component| Self { component, context })
    }

    fn overlaps(&self, range: TimeRange) -> Result<bool, Refusal> {
        let (is_alarm, window) = (self.component.name() == "VALARM", window_of(range));
        let mut in_range = self.context.in_range.borrow_mut();
        let components = match in_range.entry((is_alarm, window)) {
            Entry::Occupied(entry) => entry.into_mut(),
            Entry::Vacant(entry) => {
                let mut expander = self.context.expander.borrow_mut();
                let found = if is_alarm {
                    expander.triggered(self.context.calendar, window)
                } else {
                    expander.overlapping(self.context.calendar, window)
                };
                entry.insert(unless_faulty(found)?.into_iter().map(std::ptr::from_ref).collect())
            }
        };
        Ok(components.contains(&std::ptr::from_ref(self.component)))
    }

    fn is_time_in(&self, line: &Self::Line, range: TimeRange) -> Result<bool, Refusal> {
        let mut expander = self.context.expander.borrow_mut();
        unless_faulty(expander.property_is_in(self.context.calendar, line.0, window_of(range)))
    }
}
