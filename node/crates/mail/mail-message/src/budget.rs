//! The memory budget of a parsed structure. Every retained value is charged to it, so headers cannot determine how much memory a
//! message takes. A value that exceeds the budget is omitted.

use crate::limits::VALUE_OVERHEAD;
use crate::part::RawText;

/// The remaining and the spent bytes.
#[derive(Debug)]
pub(crate) struct Budget {
    remaining: usize,
    spent: usize,
}

impl Budget {
    pub(crate) fn new(capacity: usize) -> Self {
        Self {
            remaining: capacity,
            spent: 0,
        }
    }

    pub(crate) fn spent(&self) -> usize {
        self.spent
    }

    /// Charges `values` values with `bytes` bytes in total. Returns false and charges nothing if that exceeds the budget.
    pub(crate) fn charge(&mut self, values: usize, bytes: usize) -> bool {
        self.charge_with_reserve(0, values, bytes)
    }

    /// Like [`Budget::charge`], but the first `prepaid` bytes have already been charged.
    pub(crate) fn charge_excess(&mut self, prepaid: usize, values: usize, bytes: usize) -> bool {
        let excess = (bytes + values * VALUE_OVERHEAD).saturating_sub(prepaid);
        self.charge(0, excess)
    }

    /// Like [`Budget::charge`], but leaves at least `reserve` bytes.
    pub(crate) fn charge_with_reserve(&mut self, reserve: usize, values: usize, bytes: usize) -> bool {
        let cost = bytes.saturating_add(values.saturating_mul(VALUE_OVERHEAD));
        if cost.saturating_add(reserve) > self.remaining {
            return false;
        }
        self.remaining -= cost;
        self.spent += cost;
        true
    }

    /// Copies `bytes` if the budget allows.
    pub(crate) fn try_copy(&mut self, bytes: &[u8]) -> Option<RawText> {
        self.charge(1, bytes.len()).then(|| RawText::from(bytes))
    }
}
