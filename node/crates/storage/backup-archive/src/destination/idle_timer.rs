//! An idle timeout for slow I/O: it expires only when no byte has been transferred for a given time.

use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use tokio::time::{Instant, sleep_until, timeout};

use crate::limits::DESTINATION_CALL_TIMEOUT;

/// The time of the last progress. Clones share it.
#[derive(Clone, Debug)]
pub(super) struct IdleTimer(Arc<Mutex<Instant>>);

impl IdleTimer {
    pub(super) fn new() -> Self {
        Self(Arc::new(Mutex::new(Instant::now())))
    }

    /// Records progress.
    pub(super) fn record_progress(&self) {
        *self.0.lock() = Instant::now();
    }

    /// Returns after `idle_timeout` has passed without progress.
    pub(super) async fn wait_idle(&self, idle_timeout: Duration) {
        let mut deadline = Instant::now() + idle_timeout;
        while Instant::now() < deadline {
            sleep_until(deadline).await;
            deadline = *self.0.lock() + idle_timeout;
        }
    }

    /// Runs `future`. Returns `None` after `idle_timeout` without progress, or after [`DESTINATION_CALL_TIMEOUT`] in total.
    pub(super) async fn run_with_timeout<T>(
        &self,
        idle_timeout: Duration,
        future: impl Future<Output = T>,
    ) -> Option<T> {
        tokio::select! {
            biased;
            result = timeout(DESTINATION_CALL_TIMEOUT, future) => result.ok(),
            () = self.wait_idle(idle_timeout) => None,
        }
    }
}
