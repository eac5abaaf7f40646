//! The pauses of a loop that waits for a state. They grow, because a poll that starts the operator's tool costs as much CPU time
//! as an idle cluster uses in half a second.

use std::thread;
use std::time::Duration;

use super::limits::{POLL_INTERVAL, SLOW_POLL_INTERVAL};

/// Pauses that double from [`POLL_INTERVAL`] up to [`SLOW_POLL_INTERVAL`].
pub(super) struct Backoff(Duration);

impl Backoff {
    pub(super) fn new() -> Self {
        Self(POLL_INTERVAL)
    }

    pub(super) fn sleep(&mut self) {
        thread::sleep(self.0);
        self.0 = SLOW_POLL_INTERVAL.min(2 * self.0);
    }
}
