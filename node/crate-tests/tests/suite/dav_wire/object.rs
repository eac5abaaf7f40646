//! An iCalendar object for the filters to work on. Each component has one instance.

use super::wire::caldav::{Component, TimeRange};
use super::wire::{ContentLine, Refusal};

/// 2026-03-02 at 09:00 UTC.
pub(super) const START: i64 = 1_772_442_000;

pub(super) struct Part {
    pub(super) name: &'static str,
    /// Its start and end. `None` if they cannot be computed.
    pub(super) period: Option<(i64, i64)>,
    pub(super) properties: Vec<Line>,
    pub(super) parts: Vec<Part>,
}

/// A name, parameters and a value. The value of a time is in seconds.
pub(super) struct Line(
    pub(super) &'static str,
    pub(super) &'static [(&'static str, &'static str)],
    pub(super) String,
);

impl Part {
    /// An event of one hour from [`START`], with an alarm ten minutes before.
    pub(super) fn meeting() -> Self {
        let alarm = Self {
            name: "VALARM",
            period: Some((START - 600, START - 599)),
            properties: vec![Line("ACTION", &[], "DISPLAY".into())],
            parts: Vec::new(),
        };
        let event = Self {
            name: "VEVENT",
            period: Some((START, START + 3_600)),
            properties: vec![
                Line("UID", &[], "a-1".into()),
                Line("DTSTART", &[], START.to_string()),
                Line("SUMMARY", &[], "Änderung, Plan".into()),
                Line("ATTENDEE", &[("PARTSTAT", "ACCEPTED")], "mailto:ann@demo.test".into()),
                Line(
                    "ATTENDEE",
                    &[("PARTSTAT", "NEEDS-ACTION")],
                    "mailto:bob@demo.test".into(),
                ),
            ],
            parts: vec![alarm],
        };
        Self {
            name: "VCALENDAR",
            period: None,
            properties: vec![Line("VERSION", &[], "2.0".into())],
            parts: vec![event],
        }
    }
}

impl ContentLine for &Line {
    fn group(&self) -> Option<&str> {
        None
    }

    fn name(&self) -> &str {
        self.0
    }

    fn parameters(&self) -> impl Iterator<Item = (&str, &str)> {
        let parameters: &[(&str, &str)] = self.1;
        parameters.iter().copied()
    }

    fn text(&self) -> String {
        self.2.clone()
    }
}

impl<'p> Component for &'p Part {
    type Line = &'p Line;

    fn name(&self) -> &str {
        self.name
    }

    fn lines(&self) -> impl Iterator<Item = Self::Line> {
        let part: &'p Part = self;
        part.properties.iter()
    }

    fn components(&self) -> impl Iterator<Item = Self> {
        let part: &'p Part = self;
        part.parts.iter()
    }

    fn overlaps(&self, range: TimeRange) -> Result<bool, Refusal> {
        let (start, end) = self.period.ok_or_else(|| Refusal::new(507, "too many steps"))?;
        Ok(range.start < end && start < range.end)
    }

    fn is_time_in(&self, line: &Self::Line, range: TimeRange) -> Result<bool, Refusal> {
        Ok((range.start..range.end).contains(&line.2.parse::<i64>().unwrap()))
    }
}
