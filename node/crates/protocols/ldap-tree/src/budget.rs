//! Counts the work of a search. Counting, unlike a clock, gives the same answer on a busy node.

use ldap_wire::{Code, Outcome};

use crate::limits::{QUICK_STEPS_MAX, SEARCH_STEPS_MAX, SEARCH_STEPS_PER_ENTRY};

/// How much work a search may do before it fails with `adminLimitExceeded`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Effort {
    /// Little enough for an async thread.
    Quick,
    /// Enough for any reasonable filter on the whole tree.
    Full,
}

/// A kind of work. The discriminant is the number of steps for one unit.
#[derive(Clone, Copy)]
pub(crate) enum Work {
    /// Searching eight bytes of a column.
    ScanWord = 1,
    /// Copying or merging one entry id.
    MoveId = 4,
    /// Testing the values or the links of one entry.
    TestEntry = 40,
    /// Folding one byte of text.
    FoldByte = 60,
    /// Running one operator of a filter, or following one link between teams.
    Visit = 100,
    /// Selecting or ordering one entry by one key.
    SortKey = 200,
    /// Planning one comparison.
    PlanItem = 2_000,
}

/// A search has used up its budget.
#[derive(Debug)]
pub(crate) struct Exhausted;

impl From<Exhausted> for Outcome {
    fn from(_: Exhausted) -> Self {
        Code::AdminLimitExceeded.because("the search takes too much work, use a simpler filter")
    }
}

/// The steps that a search has left.
pub(crate) struct Budget(usize);

impl Budget {
    pub(crate) fn new(effort: Effort, entries: usize) -> Self {
        Self(match effort {
            Effort::Quick => QUICK_STEPS_MAX,
            Effort::Full => SEARCH_STEPS_MAX.saturating_add(entries.saturating_mul(SEARCH_STEPS_PER_ENTRY)),
        })
    }

    /// Call it before doing the work.
    pub(crate) fn spend(&mut self, work: Work, units: usize) -> Result<(), Exhausted> {
        self.0 = self
            .0
            .checked_sub(units.saturating_mul(work as usize))
            .ok_or(Exhausted)?;
        Ok(())
    }
}
