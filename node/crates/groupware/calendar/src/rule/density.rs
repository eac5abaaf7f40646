//! How often a rule can match, at any time of its life.
//!
//! A rule with an interval matches some of what it would match without one. Without one, its matches depend only on the length of
//! the year and the weekday of its first day, and all combinations occur within 28 years.

use std::collections::VecDeque;

use super::{Frequency, Rule, Walk};
use crate::Window;
use crate::budget::Budget;
use crate::error::Result;
use crate::time::DAY;

/// The start of 2001.
const FIRST_WALL: i64 = 978_307_200;

#[derive(Default)]
pub(crate) struct Density {
    /// The most matches in one period.
    pub(crate) matches: u64,
    /// The most steps from one match to the next.
    pub(crate) steps_to_match: u64,
    /// The steps of the search through one year.
    pub(crate) steps_per_year: u64,
}

impl Rule {
    pub(crate) fn density(&self, period_days: u32, budget: &mut Budget) -> Result<Density> {
        let of_dates = [&self.months, &self.weeks, &self.year_days, &self.month_days];
        let repeats_weekly = self.frequency <= Frequency::Weekly && of_dates.iter().all(|list| list.is_empty());
        let days = period_days + if repeats_weekly { 14 } else { 28 * 366 };
        let rule = Self {
            start: FIRST_WALL,
            interval: 1,
            ..self.endless()
        };
        let (mut density, mut recent) = (Density::default(), VecDeque::<i64>::new());
        let (at_start, mut at_match) = (budget.steps, budget.steps);
        let mut walk = Walk::new(
            &rule,
            Window::new(FIRST_WALL, FIRST_WALL + i64::from(days) * DAY),
            budget,
        )?;
        loop {
            let next = walk.next(budget)?;
            density.steps_to_match = density.steps_to_match.max(at_match - budget.steps);
            at_match = budget.steps;
            let Some(wall) = next else {
                break;
            };
            let expired = recent.partition_point(|other| *other <= wall - i64::from(period_days) * DAY);
            recent.drain(..expired);
            recent.push_back(wall);
            density.matches = density.matches.max(recent.len() as u64);
        }
        density.steps_per_year = (at_start - budget.steps) * 366 / u64::from(days);
        Ok(density)
    }
}
