//! Estimates from above what an object will cost later queries, whichever period they ask for. [`Expander::check`] looks only at
//! its first year, which is not enough for an object that the owner of the calendar has not written.
//!
//! The estimate covers the instances and busy times of any [`LONG_QUERY_DAYS`], the expanded components of any
//! [`EXPANDED_QUERY_DAYS`], and a time range with an open end. It does not cover alarms.

use crate::error::Result;
use crate::limits::{EXPANDED_QUERY_DAYS, LONG_QUERY_DAYS, STEPS_GAINED_PER_ESTIMATE, STEPS_PER_INSTANCE};
use crate::property::list_items;
use crate::series::Series;
use crate::time::DAY;
use crate::{Calendar, CalendarError, Component, Expander, Window};

/// The steps that one object takes from the budget of a query.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Cost {
    /// Those of any query that reads it.
    fixed: u64,
    /// Those of a query whose period is near `span`.
    nearby: u64,
    span: Window,
}

impl Cost {
    /// The most steps that these objects take from one query together.
    #[must_use]
    pub fn total(costs: &[Self]) -> u64 {
        let mut changes = Vec::with_capacity(2 * costs.len());
        for cost in costs {
            let span = cost.span.widened(i64::from(EXPANDED_QUERY_DAYS) * DAY, 0);
            changes.extend([
                (span.start, i128::from(cost.nearby)),
                (span.end, -i128::from(cost.nearby)),
            ]);
        }
        changes.sort_unstable();
        let (mut current, mut highest) = (0_i128, 0_i128);
        for (_, change) in changes {
            current += change;
            highest = highest.max(current);
        }
        let fixed: i128 = costs.iter().map(|cost| i128::from(cost.fixed)).sum();
        u64::try_from(fixed + highest).unwrap_or(u64::MAX)
    }
}

impl Expander {
    /// The cost of an object. A zone that several objects define counts for the first one, as it does in a query.
    ///
    /// # Errors
    /// If its times cannot be read, or have no bound that is worth computing.
    pub fn cost(&mut self, calendar: &Calendar) -> Result<Cost> {
        self.budget.steps += STEPS_GAINED_PER_ESTIMATE;
        let at_start = self.budget.steps;
        let converter = &mut self.converter(calendar);
        let series = Series::read(calendar, converter)?;
        if !series.excluding_rules.is_empty() {
            return Err(CalendarError::TooManyInstances);
        }
        let span = series.span(converter)?;
        // This includes the search of a rule with `COUNT`, which each query repeats for each range.
        let read = at_start - converter.budget.steps;

        let listed = |name: &str| {
            let of_item = |item: &Component| item.all(name).flat_map(list_items).count() as u64;
            calendar.items().map(of_item).sum::<u64>()
        };
        let skipped = listed("EXDATE") + series.sources.len() as u64;
        let (mut matches, mut to_first, mut search) = (listed("RDATE"), 0_u64, 0_u64);
        for rule in &series.rules {
            let density = rule.density(EXPANDED_QUERY_DAYS, converter.budget)?;
            let per_day = density.matches.div_ceil(EXPANDED_QUERY_DAYS.into());
            matches += density.matches.min(rule.count.map_or(u64::MAX, i64::unsigned_abs));
            to_first = to_first.saturating_add(density.steps_to_match.saturating_mul(skipped * per_day.max(1)));
            search += 2 * density.steps_per_year;
        }

        let (mut fixed, mut nearby) = (0_u64, 0_u64);
        for source in &series.sources {
            let per_instance = steps_per_instance(source.item.component);
            nearby = nearby.saturating_add(per_instance);
            if source.range.is_some() {
                // A query also finds the instances that have begun before its period.
                let length_days = source.item.length.total_seconds().unsigned_abs() / DAY.unsigned_abs();
                let periods = 1 + length_days / u64::from(EXPANDED_QUERY_DAYS);
                let per_period = matches.saturating_mul(per_instance).saturating_add(search);
                nearby = nearby.saturating_add(per_period.saturating_mul(periods));
                fixed = fixed.saturating_add(read).saturating_add(to_first);
            }
        }
        let fixed = fixed.max(read);
        Ok(Cost { fixed, nearby, span })
    }
}

/// An instance of a short period stands for those of a long one, and is also written as a component.
fn steps_per_instance(item: &Component) -> u64 {
    let in_long_query = STEPS_PER_INSTANCE * u64::from(LONG_QUERY_DAYS.div_ceil(EXPANDED_QUERY_DAYS) + 1);
    in_long_query + (item.lines().count() + item.memory_bytes().div_ceil(16)) as u64
}
