//! The memory budget of a parsed structure. Every retained value is charged to it, so headers cannot determine how much memory a
//! message takes. A value that exceeds the budget is omitted.

use crate::limits::VALUE_OVERHEAD;
use crate::part::RawText;

/// The remaining and the spent bytes.
#[derive(Debug)]
pub(crate) struct Budget {
    left: usize,
    spent: usize,
}

impl Budget {
    pub(crate) fn new(left: usize) -> Self {
        Self { left, spent: 0 }
    }

    pub(crate) fn spent(&self) -> usize {
        self.spent
    }

    /// Charges `values` values with `bytes` bytes in total. Returns false and charges nothing if that exceeds the budget.
    pub(crate) fn pay(&mut self, values: usize, bytes: usize) -> bool {
        self.pay_above(0, values, bytes)
    }

    /// Like [`Budget::charge`], but the first `free` bytes have already been charged.
    pub(crate) fn pay_beyond(&mut self, free: usize, values: usize, bytes: usize) -> bool {
        let rest = (bytes + values * VALUE_OVERHEAD).saturating_sub(free);
        self.pay(0, rest)
    }

    /// Like [`Budget::charge`], but leaves at least `reserve` bytes.
    pub(crate) fn pay_above(&mut self, reserve: usize, values: usize, bytes: usize) -> bool {
        let cost = bytes.saturating_add(values.saturating_mul(VALUE_OVERHEAD));
        if cost.saturating_add(reserve) > self.left {
            return false;
        }
        self.left -= cost;
        self.spent += cost;
        true
    }

    /// Copies `bytes` if the budget allows.
    pub(crate) fn keep(&mut self, bytes: &[u8]) -> Option<RawText> {
        self.pay(1, bytes.len()).then(|| RawText::from(bytes))
    }
}
