//! Whether a calendar can be stored as one object (RFC 4791 4.1), and what the store keeps beside its bytes.
//!
//! Invariants
//! - The text of an accepted calendar can be parsed again, and each time that decides an instance can be read.
//! - Its span covers all its instances, in every zone of a viewer.
//! - A rule that never matches, or matches too often in its first year, is refused. That catches mistakes. A crafted object can
//!   pass, and still spend the budget of each query that reads it.

use jiff::tz::TimeZone;

use crate::error::{Result, quote};
use crate::expander::Converter;
use crate::limits::{INSTANCES_PER_YEAR, RULE_SEARCH_DAYS, STEPS_GAINED_PER_CHECK, STEPS_PER_OBJECT, UID_BYTES_MAX};
use crate::property::is_forbidden;
use crate::rule::Walk;
use crate::series::Series;
use crate::time::DAY;
use crate::zone::Zone;
use crate::{Calendar, CalendarError, Component, Expander, Window};

/// The components that are stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Kind {
    /// `VEVENT`.
    Event,
    /// `VTODO`.
    Task,
}

impl Kind {
    /// `None` for any other component.
    #[must_use]
    pub fn of(component: &Component) -> Option<Self> {
        [Self::Event, Self::Task]
            .into_iter()
            .find(|kind| kind.name() == component.name())
    }

    /// The name of its component.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Event => "VEVENT",
            Self::Task => "VTODO",
        }
    }
}

/// What the store knows of an object without parsing it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Summary {
    /// The UID of all its items.
    pub uid: String,
    /// Their component.
    pub kind: Kind,
    /// From a day before its first instance to a day after its last one, or more. Alarms may trigger outside it.
    pub span: Window,
}

impl Expander {
    /// Checks a calendar before it is stored.
    ///
    /// # Errors
    /// The first reason why it is refused.
    pub fn check(&mut self, calendar: &Calendar) -> Result<Summary> {
        // Edits know no limits, so the text is what counts.
        self.check_text(&calendar.to_string())
    }

    pub(crate) fn check_text(&mut self, text: &str) -> Result<Summary> {
        let calendar = Calendar::parse(text)?;
        if text.contains(is_forbidden) {
            return Err(CalendarError::ControlCharacter);
        }
        check_lines(&calendar)?;
        let (uid, kind) = check_items(&calendar)?;

        let steps = self.budget.steps + STEPS_GAINED_PER_CHECK;
        let reserved = steps.saturating_sub(STEPS_PER_OBJECT);
        self.budget.steps = steps - reserved;
        let floating = std::mem::replace(&mut self.floating, Zone::Known(TimeZone::UTC));
        let span = self.check_times(&calendar);
        self.floating = floating;
        self.budget.steps += reserved;
        match span {
            Err(CalendarError::TooManySteps) if reserved > 0 => Err(CalendarError::TooManyInstances),
            span => Ok(Summary { uid, kind, span: span? }),
        }
    }

    fn check_times(&mut self, calendar: &Calendar) -> Result<Window> {
        let converter = &mut self.converter(calendar);
        let series = Series::read(calendar, converter)?;
        check_rules(&series, converter)?;
        series.span(converter)
    }
}

fn check_lines(component: &Component) -> Result<()> {
    if let Some(line) = component.lines().find(|line| line.property().name.is_empty()) {
        return Err(CalendarError::NotAProperty(quote(line.as_str())));
    }
    component.components().try_for_each(check_lines)
}

fn check_items(calendar: &Calendar) -> Result<(String, Kind)> {
    if calendar.first("VERSION").is_some() && !calendar.has("VERSION", "2.0") {
        return Err(CalendarError::UnsupportedVersion);
    }
    if calendar.first("METHOD").is_some() {
        return Err(CalendarError::HasMethod);
    }
    let mut identity = None::<(String, Kind)>;
    let mut series_count = 0;
    for component in calendar.components() {
        let Some(kind) = Kind::of(component) else {
            if component.name() == "VTIMEZONE" || component.name().starts_with("X-") {
                continue;
            }
            return Err(CalendarError::UnsupportedComponent(quote(component.name())));
        };
        let uid = component.text("UID").filter(|uid| uid.len() <= UID_BYTES_MAX);
        let own = (uid.ok_or(CalendarError::NoUid)?, kind);
        series_count += usize::from(component.first("RECURRENCE-ID").is_none());
        if series_count > 1 || identity.as_ref().is_some_and(|first| *first != own) {
            return Err(CalendarError::SeveralItems);
        }
        identity = Some(own);
    }
    identity.ok_or(CalendarError::Empty)
}

fn check_rules(series: &Series, converter: &mut Converter) -> Result<()> {
    let Some(start) = &series.start else {
        return Ok(());
    };
    let mut matches = 0;
    for rule in series.rules.iter().chain(&series.excluding_rules) {
        let endless = rule.endless();
        let searched = Window::new(rule.start, rule.start + i64::from(RULE_SEARCH_DAYS) * DAY);
        let first = Walk::new(&endless, searched, converter.budget)?.next(converter.budget)?;
        let first = first.ok_or_else(|| rule.refusal("matches no date"))?;
        let mut walk = Walk::new(rule, Window::new(first, first + 366 * DAY), converter.budget)?;
        while let Some(wall) = walk.next(converter.budget)? {
            matches += u64::from(rule.allows(converter.utc_of(&start.at(wall))?));
            if matches > INSTANCES_PER_YEAR {
                return Err(CalendarError::TooManyInstances);
            }
        }
    }
    Ok(())
}
