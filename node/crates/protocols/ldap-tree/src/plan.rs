//! Runs a planned filter on a set of entries. A plan has two values; `planner.rs` derives it from the three of a filter.

use std::collections::BTreeSet;
use std::rc::Rc;

use crate::budget::{Budget, Exhausted, Work};
use crate::id_set::IdSet;
use crate::layered_column::LayeredColumn;
use crate::links::Links;
use crate::matching::{Needle, Test};

/// Selects entries.
pub(crate) enum Plan<'a> {
    /// Those that all plans select.
    All(Vec<Plan<'a>>),
    /// Those that some plan selects.
    Any(Vec<Plan<'a>>),
    /// Those that the plan does not select.
    Except(Box<Plan<'a>>),
    /// Entries that are known in advance.
    Among(IdSet),
    /// Those with a value that passes a test.
    Scan(Box<Scan<'a>>),
    /// Those that link to one of these entries, or to any entry.
    Linked(&'a Links, Option<BTreeSet<u32>>),
}

/// A test of the values in a column.
pub(crate) struct Scan<'a> {
    column: &'a LayeredColumn,
    test: Rc<Test>,
    needle: Option<Needle>,
}

impl<'a> Plan<'a> {
    pub(crate) const NOTHING: Self = Self::Among(IdSet::EMPTY);

    /// The intersection of `plans`. Cheap plans run first, so that the others examine fewer entries.
    pub(crate) fn all(mut plans: Vec<Self>) -> Self {
        plans.sort_by_cached_key(Self::expense);
        Self::All(plans)
    }

    /// The union of `plans`.
    pub(crate) fn any(mut plans: Vec<Self>) -> Self {
        plans.retain(|plan| !matches!(plan, Self::Among(ids) if ids.is_empty()));
        match plans.len() {
            0 | 1 => plans.pop().unwrap_or(Self::NOTHING),
            _ => Self::Any(plans),
        }
    }

    /// Selects the entries with a value in `column` that passes `test`, by the index if there is one. A value that many
    /// entries share, such as a primary group, is cheaper to test on the entries that other items leave.
    pub(crate) fn values(column: &'a LayeredColumn, test: Rc<Test>, budget: &mut Budget) -> Result<Self, Exhausted> {
        if let Test::Equal(operand) | Test::Exact(operand, _) = &*test
            && let Some(candidates) = column.candidates(operand)
        {
            budget.spend(Work::TestEntry, candidates.len())?;
            return Ok(Self::Among(IdSet::List(
                candidates.into_iter().filter(|id| passes(column, &test, *id)).collect(),
            )));
        }
        let needle = test.needle();
        Ok(Self::Scan(Box::new(Scan { column, test, needle })))
    }

    fn expense(&self) -> u8 {
        match self {
            Self::Among(IdSet::List(_)) => 0,
            Self::Among(IdSet::Range(_)) => 1,
            Self::Scan(scan) if scan.needle.is_some() => 3,
            Self::Scan(_) | Self::Linked(..) | Self::Except(_) => 4,
            Self::All(plans) => plans.first().map_or(1, Self::expense),
            Self::Any(plans) => plans
                .iter()
                .map(Self::expense)
                .max()
                .map_or(0, |most| if most == 1 { 2 } else { most }),
        }
    }

    /// The entries of `within` that the plan selects.
    pub(crate) fn select(&self, within: &IdSet, budget: &mut Budget) -> Result<IdSet, Exhausted> {
        if within.is_empty() {
            return Ok(IdSet::EMPTY);
        }
        budget.spend(Work::Visit, 1)?;
        match self {
            Self::All(plans) => {
                spend_on_copy(within, budget)?;
                plans
                    .iter()
                    .try_fold(within.clone(), |rest, plan| plan.select(&rest, budget))
            }
            Self::Any(plans) => select_any(plans, within, budget),
            Self::Except(plan) => {
                budget.spend(Work::MoveId, within.len())?;
                Ok(within.without(&plan.select(within, budget)?))
            }
            Self::Among(ids) => {
                match (ids, within) {
                    (IdSet::List(_), IdSet::List(_)) => budget.spend(Work::TestEntry, ids.len().min(within.len()))?,
                    (IdSet::Range(_), IdSet::Range(_)) => {}
                    _ => budget.spend(Work::MoveId, ids.len().min(within.len()))?,
                }
                Ok(ids.intersection(within))
            }
            Self::Scan(scan) => scan.select(within, budget),
            Self::Linked(links, targets) => {
                budget.spend(Work::TestEntry, within.len())?;
                let is_target = |id: &u32| targets.as_ref().is_none_or(|targets| targets.contains(id));
                Ok(within.filter(|id| links.of(id).iter().any(is_target)))
            }
        }
    }
}

fn spend_on_copy(ids: &IdSet, budget: &mut Budget) -> Result<(), Exhausted> {
    match ids {
        IdSet::Range(_) => Ok(()),
        IdSet::List(list) => budget.spend(Work::MoveId, list.len()),
    }
}

fn select_any(plans: &[Plan<'_>], within: &IdSet, budget: &mut Budget) -> Result<IdSet, Exhausted> {
    let mut ids = Vec::new();
    for plan in plans {
        let selected = plan.select(within, budget)?;
        if selected.len() == within.len() {
            return Ok(selected);
        }
        // Each id is copied, and then merged a few times.
        budget.spend(Work::MoveId, 4 * selected.len())?;
        ids.extend(selected.iter());
        if ids.len() > 2 * within.len() {
            ids.sort();
            ids.dedup();
        }
    }
    Ok(IdSet::from_runs(ids))
}

impl Scan<'_> {
    fn select(&self, within: &IdSet, budget: &mut Budget) -> Result<IdSet, Exhausted> {
        let (IdSet::Range(range), Some(needle)) = (within, &self.needle) else {
            return self.test_each(within, budget);
        };
        budget.spend(Work::ScanWord, self.column.size(range) / 8)?;
        let mut ids = Vec::new();
        for id in self.column.containing(&needle.finder, range.clone()) {
            budget.spend(Work::TestEntry, 1)?;
            ids.push(id);
        }
        if needle.is_sufficient {
            Ok(IdSet::List(ids))
        } else {
            self.test_each(&IdSet::List(ids), budget)
        }
    }

    fn test_each(&self, within: &IdSet, budget: &mut Budget) -> Result<IdSet, Exhausted> {
        let work_per_byte = match *self.test {
            Test::Approximate(..) => Work::TestEntry,
            _ => Work::MoveId,
        };
        let mut ids = Vec::new();
        for id in within.iter() {
            budget.spend(Work::MoveId, 4)?;
            let size = self.column.size(&(id..id + 1));
            if matches!(*self.test, Test::Present) {
                ids.extend((size > 0).then_some(id));
                continue;
            }
            budget.spend(work_per_byte, size)?;
            if passes(self.column, &self.test, id) {
                ids.push(id);
            }
        }
        Ok(IdSet::List(ids))
    }
}

fn passes(column: &LayeredColumn, test: &Test, id: u32) -> bool {
    match test {
        Test::Exact(..) => column
            .folded(id)
            .zip(column.written(id))
            .any(|(folded, written)| test.passes(folded, written)),
        _ => column.folded(id).any(|folded| test.passes(folded, &[])),
    }
}
