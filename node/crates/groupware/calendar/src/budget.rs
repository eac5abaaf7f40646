//! The work that a request may still do. Every loop that can outgrow the text that it reads spends from it.

use crate::CalendarError;
use crate::error::Result;

pub(crate) struct Budget {
    pub(crate) steps: u64,
}

impl Budget {
    /// After one failure no step is left.
    pub(crate) fn spend(&mut self, steps: u64) -> Result<()> {
        let left = self.steps.checked_sub(steps);
        self.steps = left.unwrap_or(0);
        left.map(|_| ()).ok_or(CalendarError::TooManySteps)
    }

    pub(crate) fn spend_memory(&mut self, bytes: usize) -> Result<()> {
        self.spend(bytes.div_ceil(16) as u64)
    }
}
