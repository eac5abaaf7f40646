//! The filter of a `CalendarEvent/query`. It tests the lines of what the user sees of an event, without converting them.

use calendar::{Calendar, CalendarError, Component, Expander, Form, Time, Window};
use jmap_wire::{Arguments, FilterTree, MethodError, Operator};
use mail_message::{find_folded, fold_ignoring_accents};
use mail_model::CollectionId;
use scheduling::Event;

use crate::call::Call;
use crate::search_terms;

/// Each with the properties of iCalendar that it searches.
const TEXT_CONDITIONS: [(&str, &[&str]); 6] = [
    (
        "text",
        &[
            "SUMMARY",
            "DESCRIPTION",
            "LOCATION",
            "CATEGORIES",
            "ORGANIZER",
            "ATTENDEE",
        ],
    ),
    ("title", &["SUMMARY"]),
    ("description", &["DESCRIPTION"]),
    ("location", &["LOCATION"]),
    ("owner", &["ORGANIZER"]),
    ("attendee", &["ATTENDEE"]),
];

pub(super) enum Filter {
    Operator(Operator, Vec<Filter>),
    InCalendars(Vec<CollectionId>),
    Uid(String),
    /// An instance overlaps it. One of its sides is open.
    During(Window),
    /// Each of these folded terms is part of one of these properties.
    Text(&'static [&'static str], Vec<String>),
}

impl Filter {
    /// Takes the argument `filter`, whose times are in `zone`.
    pub(super) fn take(call: &Call<'_>, arguments: &mut Arguments, zone: &str) -> Result<Self, MethodError> {
        let (mut expander, mut term_count) = (call.jmap.scheduling.expander(zone), 0);
        let calendars = |ids: Vec<String>| {
            let ids = ids.into_iter().filter_map(|id| CollectionId::parse(&call.resolve(id)));
            let mut ids = Vec::from_iter(ids);
            ids.sort_unstable();
            Self::InCalendars(ids)
        };
        let mut condition = |name: &str, value: &mut Arguments| -> Result<Option<Self>, MethodError> {
            Ok(Some(match name {
                "inCalendar" => calendars(vec![value.required(name)?]),
                "inCalendars" => calendars(value.required(name)?),
                "uid" => Self::Uid(value.required(name)?),
                "after" => Self::During(Window::new(instant(value, name, &mut expander)?, i64::MAX)),
                "before" => Self::During(Window::new(i64::MIN, instant(value, name, &mut expander)?)),
                _ => {
                    let Some((_, names)) = TEXT_CONDITIONS.into_iter().find(|(other, _)| *other == name) else {
                        return Ok(None);
                    };
                    Self::Text(
                        names,
                        search_terms::parse(&value.required::<String>(name)?, &mut term_count)?,
                    )
                }
            }))
        };
        FilterTree::take(arguments)?.fold(&mut condition, &Self::Operator)
    }

    /// The conditions that every result has to meet.
    fn required(&self) -> Vec<&Self> {
        match self {
            Self::Operator(Operator::And, filters) => filters.iter().flat_map(Self::required).collect(),
            other => vec![other],
        }
    }

    /// Whether it is one FilterCondition, or an `AND` of some.
    pub(super) fn is_plain(&self) -> bool {
        !self.required().into_iter().any(|it| matches!(it, Self::Operator(..)))
    }

    /// Every result ends after its start, and begins before its end.
    pub(super) fn window(&self) -> Window {
        let narrow = |window: Window, filter: &Self| match filter {
            Self::During(other) => Window::new(window.start.max(other.start), window.end.min(other.end)),
            _ => window,
        };
        self.required().into_iter().fold(Window::ALL, narrow)
    }

    /// False if no event of this calendar can match.
    pub(super) fn may_match(&self, calendar: CollectionId) -> bool {
        let excludes =
            |filter: &Self| matches!(filter, Self::InCalendars(ids) if ids.binary_search(&calendar).is_err());
        !self.required().into_iter().any(excludes)
    }

    /// With `item`, it tests an instance within [`Self::window`] that this item describes. Else any instance may meet a condition.
    pub(super) fn matches(
        &self,
        event: &Event,
        item: Option<&Component>,
        expander: &mut Expander,
    ) -> Result<bool, CalendarError> {
        Ok(match self {
            Self::Operator(operator, filters) => {
                let decides = *operator != Operator::And;
                for filter in filters {
                    if filter.matches(event, item, expander)? == decides {
                        return Ok(*operator == Operator::Or);
                    }
                }
                *operator != Operator::Or
            }
            Self::InCalendars(ids) => ids.binary_search(&event.row.place.collection).is_ok(),
            Self::Uid(uid) => *uid == event.row.uid,
            Self::During(window) => item.is_some() || !expander.overlapping(&event.calendar, *window)?.is_empty(),
            Self::Text(names, terms) => match item {
                Some(item) => has_terms(item, names, terms),
                None => event.calendar.items().any(|item| has_terms(item, names, terms)),
            },
        })
    }
}

fn instant(value: &mut Arguments, name: &str, expander: &mut Expander) -> Result<i64, MethodError> {
    let invalid = || MethodError::invalid(format!("{name}: expected a local time, such as 2026-03-01T00:00:00"));
    let wall = jscalendar::parse_local(&value.required::<String>(name)?).ok_or_else(invalid)?;
    let time = Time {
        wall,
        form: Form::Floating,
    };
    expander.to_utc(&Calendar::new(), &time).map_err(|_| invalid())
}

fn has_terms(item: &Component, names: &[&str], terms: &[String]) -> bool {
    if terms.is_empty() {
        return true;
    }
    let mut text = String::new();
    for property in item
        .properties()
        .filter(|property| names.contains(&property.name.as_str()))
    {
        let value = property.to_text();
        let parts = property.parameter("CN").chain([value.trim_start_matches("mailto:")]);
        text.extend(parts.map(|part| fold_ignoring_accents(part) + "\n"));
    }
    terms.iter().all(|term| find_folded(text.as_bytes(), term).is_some())
}
