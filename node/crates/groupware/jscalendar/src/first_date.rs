//! Keeps the start of a series on its rule.
//!
//! The start is an instance whatever the rule says. So a series that is changed from Mondays to Thursdays would keep its first
//! Monday.

use calendar::{Calendar, CalendarError, Expander, Time, Window, raw_property};

use crate::exceptions::{main_of, series_mut, without_exceptions};
use crate::times::{Clocks, DAY, Times};

const YEAR: i64 = 366 * DAY;

/// Starts `new` at the first date of its rule, if that is within a year. A start that was apart from the old rule too stays.
pub(crate) fn follow_rule(old: &Calendar, new: &mut Calendar, expander: &mut Expander) -> Result<(), CalendarError> {
    if starts_on_rule(new, expander)? || !starts_on_rule(old, expander)? {
        return Ok(());
    }
    let plain = without_exceptions(new)?;
    let clocks = &mut Clocks::new(&plain, expander);
    let times = Times::of(main_of(&plain)?, clocks)?;
    let from = clocks.utc(&times.start)?;
    let instances = clocks.expander.instances(&plain, Window::new(from, from + YEAR))?;
    let mut starts = instances.into_iter().filter_map(|instance| instance.start);
    if let Some(start) = starts.find(|start| start.wall > times.start.wall) {
        Times::new(start, times.duration).write(series_mut(new)?, clocks)?;
    }
    Ok(())
}

/// True for a series without a rule. Used as an exclusion, a rule removes the start only if it gives it.
fn starts_on_rule(calendar: &Calendar, expander: &mut Expander) -> Result<bool, CalendarError> {
    let mut probe = without_exceptions(calendar)?;
    let series = series_mut(&mut probe)?;
    let start = Time::of(series.first("DTSTART").ok_or(CalendarError::NoStart)?)?;
    let Some(rule) = series.text("RRULE") else {
        return Ok(true);
    };
    series.push(raw_property("EXRULE", &rule));
    Ok(expander.instance(&probe, &start)?.is_none())
}
