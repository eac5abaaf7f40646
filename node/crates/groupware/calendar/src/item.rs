//! The start and the length of one event or task, and the time ranges that it matches (RFC 4791 9.9).

use crate::error::Result;
use crate::expander::{Converter, Point};
use crate::limits::STEPS_PER_INSTANCE;
use crate::time::DAY;
use crate::{CalendarError, Component, Duration, Form, Kind, Time, Window};

/// One occurrence of an event or task.
#[derive(Clone, Debug)]
pub struct Instance<'c> {
    /// The series, or the override that describes it.
    pub component: &'c Component,
    /// Its original start, on the clock of the series. `None` if the item does not recur.
    pub recurrence_id: Option<Time>,
    /// Its start, or when it is due if it has none. `None` for a task without dates.
    pub start: Option<Time>,
    /// Its start and its end. For a task without dates, the period in which a query finds it.
    pub utc: Window,
    pub(crate) length: Duration,
    pub(crate) shape: Shape,
}

/// The rows of the tables in RFC 4791 9.9.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Shape {
    Event,
    StartAndDuration,
    StartAndDue,
    OnlyStart,
    OnlyDue,
    /// With the period in which it is found.
    Undated(Window),
}

impl Instance<'_> {
    /// A time range matches if it overlaps this. One second more turns a `<=` of the RFC into a `<`.
    pub(crate) fn extent(&self) -> Window {
        let Window { start, end } = self.utc;
        match self.shape {
            Shape::Event | Shape::OnlyStart => Window::new(start, end.max(start + 1)),
            Shape::StartAndDuration => Window::new(start.min(end - 1), end + 1),
            Shape::StartAndDue => Window::new(start.min(end - 1), end.max(start + 1)),
            Shape::OnlyDue => Window::new(start - 1, start),
            Shape::Undated(period) => period,
        }
    }
}

pub(crate) struct Item<'c> {
    pub(crate) component: &'c Component,
    /// As in [`Instance`].
    pub(crate) start: Option<Point>,
    pub(crate) length: Duration,
    shape: Shape,
}

impl<'c> Item<'c> {
    /// An override without a start of its own keeps `original`.
    pub(crate) fn read(component: &'c Component, original: Option<&Point>, converter: &mut Converter) -> Result<Self> {
        let is_event = Kind::of(component) == Some(Kind::Event);
        let time = |name: &str| component.first(name).map(Time::of).transpose();
        let own_start = time("DTSTART")?;
        let end = time(if is_event { "DTEND" } else { "DUE" })?;
        let duration = component.first("DURATION");
        let shape = match (own_start.is_some(), end.is_some()) {
            _ if is_event => Shape::Event,
            (true, true) => Shape::StartAndDue,
            (false, true) => Shape::OnlyDue,
            (false, false) if original.is_none() => Shape::Undated(undated_extent(component, converter)?),
            (_, false) if duration.is_some() => Shape::StartAndDuration,
            (_, false) => Shape::OnlyStart,
        };
        let start = match own_start.or_else(|| end.clone().filter(|_| !is_event)) {
            Some(time) => Some(converter.point(time)?),
            None => original.cloned(),
        };
        let mut length = match (&start, end, duration) {
            (None, ..) if is_event => return Err(CalendarError::NoStart),
            (Some(start), Some(end), _) => length_up_to(start, &end, converter)?,
            (Some(start), None, Some(property)) => {
                let invalid = || CalendarError::invalid_value(property, &property.value);
                fitted(Duration::parse(&property.value).ok_or_else(invalid)?, &start.time.form)
            }
            _ => Duration::default(),
        };
        if is_event && start.as_ref().is_some_and(|start| start.time.form == Form::Date) {
            length.days = length.days.max(1);
        }
        Ok(Self {
            component,
            start,
            length,
            shape,
        })
    }

    pub(crate) fn instance(
        &self,
        recurrence_id: Option<Time>,
        start: Option<Point>,
        length: Duration,
        converter: &mut Converter,
    ) -> Result<Instance<'c>> {
        converter.budget.spend(STEPS_PER_INSTANCE)?;
        let utc = match (&start, self.shape) {
            (Some(start), _) => Window::new(start.utc, end_of(start, length, converter)?),
            (None, Shape::Undated(period)) => period,
            (None, _) => return Err(CalendarError::NoStart),
        };
        Ok(Instance {
            component: self.component,
            recurrence_id,
            start: start.map(|start| start.time),
            utc,
            length,
            shape: self.shape,
        })
    }
}

fn undated_extent(task: &Component, converter: &mut Converter) -> Result<Window> {
    let mut instant = |name: &str| {
        let time = task.first(name).and_then(|property| Time::of(property).ok());
        time.map(|time| converter.utc_of(&time)).transpose()
    };
    Ok(match (instant("CREATED")?, instant("COMPLETED")?) {
        (None, None) => Window::ALL,
        (Some(created), None) => Window::new(created, i64::MAX),
        (created, Some(completed)) => {
            let created = created.unwrap_or(completed);
            Window::new(created.min(completed) - 1, created.max(completed) + 1)
        }
    })
}

fn end_of(start: &Point, length: Duration, converter: &mut Converter) -> Result<i64> {
    let on_clock = if start.time.is_fixed() {
        length.days * DAY
    } else {
        length.total_seconds()
    };
    let base = match on_clock {
        0 => start.utc,
        _ => converter.utc_of(&start.time.at(start.time.wall + on_clock))?,
    };
    Ok(start.utc.max(base + length.total_seconds() - on_clock))
}

/// With an end, all instances last equally long, even across a change of the clock (RFC 5545 3.8.5.3).
pub(crate) fn length_up_to(start: &Point, end: &Time, converter: &mut Converter) -> Result<Duration> {
    let seconds = match (start.time.is_fixed(), end.is_fixed()) {
        (false, _) => end.wall - start.time.wall,
        (true, false) => converter.utc_of(&start.time.at(end.wall))? - start.utc,
        (true, true) => converter.utc_of(end)? - start.utc,
    };
    Ok(fitted(Duration { days: 0, seconds }, &start.time.form))
}

/// No length is negative, and what starts with a date lasts whole days.
pub(crate) fn fitted(length: Duration, form: &Form) -> Duration {
    match length.total_seconds() {
        ..=0 => Duration::default(),
        total if *form == Form::Date => Duration {
            days: (total + DAY - 1) / DAY,
            seconds: 0,
        },
        _ => length,
    }
}
