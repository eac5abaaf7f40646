//! The table of one part of `bench scale`: a row for each figure, a column for each size, and the goals.

use std::fmt;

use crate::cpu;
use crate::report::{format_number, table};

/// A goal for the last value of a row.
#[derive(Clone, Copy)]
pub(super) enum Goal {
    AtMost(f64),
    AtLeast(f64),
    /// At most this many times the value in the first column.
    TimesFirst(f64),
    /// At most this many times the value in the column before.
    TimesPrevious(f64),
}

impl Goal {
    /// States the goal, and whether these values meet it.
    fn judge(self, values: &[Option<f64>]) -> String {
        let last = values.last().copied().flatten();
        let before = values.split_last().map_or(&[][..], |(_, before)| before);
        let times = |base: Option<&Option<f64>>| Some(last? / (*base?).filter(|base| *base > 0.0)?);
        let (goal, value) = match self {
            Self::AtMost(limit) => (format!("≤ {limit}"), last),
            Self::AtLeast(limit) => (format!("≥ {limit}"), last),
            Self::TimesFirst(limit) => (format!("≤ {limit} × the first"), times(before.first())),
            Self::TimesPrevious(limit) => (format!("≤ {limit} × the previous"), times(before.last())),
        };
        let Some(value) = value else {
            return format!("{goal}: not measured");
        };
        let is_met = match self {
            Self::AtLeast(limit) => value >= limit,
            Self::AtMost(limit) | Self::TimesFirst(limit) | Self::TimesPrevious(limit) => value <= limit,
        };
        let verdict = if is_met { "met" } else { "**missed**" };
        format!("{goal}: {verdict}, {}", format_number(value))
    }
}

pub(super) struct Sheet {
    /// What grows.
    unit: &'static str,
    goals: &'static [(&'static str, Goal)],
    sizes: Vec<u64>,
    /// Each figure, with one value for each size.
    rows: Vec<(&'static str, Vec<Option<f64>>)>,
    failures: Vec<String>,
}

impl Sheet {
    pub(super) fn new(unit: &'static str, goals: &'static [(&'static str, Goal)]) -> Self {
        Self {
            unit,
            goals,
            sizes: Vec::new(),
            rows: Vec::new(),
            failures: Vec::new(),
        }
    }

    /// Later figures belong to this size.
    pub(super) fn add_column(&mut self, size: u64) {
        self.sizes.push(size);
        self.rows.iter_mut().for_each(|(_, values)| values.push(None));
    }

    fn column_name(&self) -> String {
        let size = self.sizes.last();
        size.map_or_else(|| self.unit.to_owned(), |size| format!("{size} {}", self.unit))
    }

    /// Records and prints a failure of `step`.
    pub(super) fn check<T>(&mut self, step: &str, outcome: anyhow::Result<T>) -> Option<T> {
        if let Err(error) = &outcome {
            let failure = format!("{}: {step}: failed: {error:#}", self.column_name());
            eprintln!("{failure}");
            self.failures.push(failure);
        }
        outcome.ok()
    }

    /// Records and prints the values of some figures, or the failure to measure them.
    pub(super) fn record<const N: usize>(
        &mut self,
        figures: [&'static str; N],
        outcome: anyhow::Result<[f64; N]>,
    ) -> Option<[f64; N]> {
        let measured = self.check(figures[0], outcome);
        for (index, figure) in figures.into_iter().enumerate() {
            let value = measured.map(|values| values[index]);
            if let Some(value) = value {
                eprintln!("{}: {figure}: {}", self.column_name(), format_number(value));
            }
            if self.rows.iter().all(|(name, _)| *name != figure) {
                self.rows.push((figure, vec![None; self.sizes.len()]));
            }
            let row = self.rows.iter_mut().find(|(name, _)| *name == figure);
            if let Some(cell) = row.and_then(|(_, values)| values.last_mut()) {
                *cell = value;
            }
        }
        measured
    }

    pub(super) fn failure_count(&self) -> usize {
        self.failures.len()
    }
}

impl fmt::Display for Sheet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut header = vec![self.unit.to_owned()];
        header.extend(self.sizes.iter().map(u64::to_string));
        header.push("goal".to_owned());
        let rows = self.rows.iter().map(|(figure, values)| {
            let mut row = vec![(*figure).to_owned()];
            let cells = values
                .iter()
                .map(|value| value.map_or_else(|| "–".to_owned(), format_number));
            row.extend(cells);
            let goal = self.goals.iter().find(|(name, _)| name == figure);
            row.push(goal.map_or_else(String::new, |(_, goal)| goal.judge(values)));
            row
        });
        writeln!(f, "### More {}, on {} cores\n", self.unit, cpu::cores())?;
        writeln!(f, "{}\n", table(header, rows))?;
        self.failures.iter().try_for_each(|failure| writeln!(f, "- {failure}"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn goals_are_judged_by_the_last_column() {
        let judge = |goal: Goal| goal.judge(&[Some(1.0), Some(2.0), Some(2.5)]);
        assert_eq!(judge(Goal::AtMost(2.0)), "≤ 2: **missed**, 2.50");
        assert_eq!(judge(Goal::AtLeast(2.0)), "≥ 2: met, 2.50");
        assert_eq!(judge(Goal::TimesFirst(1.3)), "≤ 1.3 × the first: **missed**, 2.50");
        assert_eq!(judge(Goal::TimesPrevious(1.3)), "≤ 1.3 × the previous: met, 1.25");
        assert!(Goal::TimesFirst(1.3).judge(&[Some(1.0)]).ends_with("not measured"));
    }

    #[test]
    fn a_failed_measurement_leaves_its_cell_empty_and_meets_no_goal() {
        let mut sheet = Sheet::new("nodes", &[("a", Goal::AtMost(2.0))]);
        sheet.add_column(3);
        sheet.record(["a"], Ok([1.0]));
        sheet.add_column(30);
        sheet.record(["a"], Err(anyhow::anyhow!("no reply")));
        sheet.record(["b"], Ok([4.0]));
        assert_eq!(sheet.rows, [("a", vec![Some(1.0), None]), ("b", vec![None, Some(4.0)])]);
        assert_eq!(sheet.failures, ["30 nodes: a: failed: no reply"]);
        assert!(sheet.to_string().contains("≤ 2: not measured"));
    }
}
