//! Gives the indexer a share of the time that shrinks as the node gets busier.

use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use node_base::lock;
use parking_lot::Mutex;
use tokio::task::yield_now;
use tokio::time::{Instant, sleep};

use crate::limits::{
    BUSY_CHANGES_PER_SECOND, BUSY_SHARE_PERMILLE, COUNTED_WORK_MAX, POLL_INTERVAL, WORK_BETWEEN_PAUSES,
};

/// Pauses the indexer for a share of the time that grows with the load.
pub struct Throttle {
    /// The share of the time that is spent pausing.
    pause_permille: AtomicU32,
    working_since: Mutex<Instant>,
}

impl Default for Throttle {
    fn default() -> Self {
        Self {
            pause_permille: AtomicU32::new(0),
            working_since: Mutex::new(Instant::now()),
        }
    }
}

impl Throttle {
    /// Sets the load from which the length of the pauses follows.
    pub fn set_load(&self, changes_per_second: u64) {
        let load_permille = u32::try_from(changes_per_second * 1_000 / BUSY_CHANGES_PER_SECOND).unwrap_or(u32::MAX);
        self.pause_permille
            .store(load_permille.min(1_000 - BUSY_SHARE_PERMILLE), Ordering::Relaxed);
    }

    /// Marks the end of a time without work.
    pub fn resume(&self) {
        *lock(&self.working_since) = Instant::now();
    }

    /// Pauses in proportion to the work since the last pause. The pause ends early if the load does.
    pub async fn pause(&self) {
        let mut work = lock(&self.working_since).elapsed().min(COUNTED_WORK_MAX);
        if work < WORK_BETWEEN_PAUSES {
            return yield_now().await;
        }
        loop {
            let pause_permille = self.pause_permille.load(Ordering::Relaxed);
            let pause = work * pause_permille / (1_000 - pause_permille);
            if pause == Duration::ZERO {
                break;
            }
            sleep(pause.min(POLL_INTERVAL)).await;
            work = pause.saturating_sub(POLL_INTERVAL) * (1_000 - pause_permille) / pause_permille;
        }
        self.resume();
    }
}
