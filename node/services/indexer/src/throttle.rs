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

pub(crate) struct Throttle {
    /// The share of the time that is spent pausing.
    pause_permille: AtomicU32,
    working_since: Mutex<Instant>,
}

impl Throttle {
    pub(crate) fn new() -> Self {
        Self {
            pause_permille: AtomicU32::new(0),
            working_since: Mutex::new(Instant::now()),
        }
    }

    pub(crate) fn set_load(&self, changes_per_second: u64) {
        let load_permille = u32::try_from(changes_per_second * 1_000 / BUSY_CHANGES_PER_SECOND).unwrap_or(u32::MAX);
        self.pause_permille
            .store(load_permille.min(1_000 - BUSY_SHARE_PERMILLE), Ordering::Relaxed);
    }

    /// Marks the end of a time without work.
    pub(crate) fn resume(&self) {
        *lock(&self.working_since) = Instant::now();
    }

    /// Pauses in proportion to the work since the last pause. The pause ends early if the load does.
    pub(crate) async fn pause(&self) {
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

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn the_pause_follows_the_load() {
        let throttle = Throttle::new();
        for (load, load_ms, expected_ms) in [
            (0, 0, 0),
            (500, 9_000, 100),
            (90_000, 9_000, 4_900),
            (90_000, 900, 1_000),
        ] {
            throttle.resume();
            sleep(Duration::from_millis(100)).await;
            throttle.set_load(load);
            let started = Instant::now();
            let pause = async {
                throttle.pause().await;
                started.elapsed()
            };
            let end_load = async {
                sleep(Duration::from_millis(load_ms)).await;
                throttle.set_load(0);
            };
            let (paused, ()) = tokio::join!(pause, end_load);
            assert!(paused.as_millis().abs_diff(expected_ms) <= 25, "{load}: {paused:?}");
        }
    }
}
