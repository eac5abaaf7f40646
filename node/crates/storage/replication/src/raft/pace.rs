//! Throttles bulk transfers to and from a shelf. Transfers run one step at a time and yield to user traffic.
//!
//! Invariants
//! - Only one transfer step runs on a shelf at a time, however many groups are being rebuilt.
//! - A transfer never pauses on a shelf without user traffic.
//! - An urgent transfer never pauses. While it runs, each step of the shelf's other transfers waits first.
//! - A transfer always progresses: the pause per [`TRANSFER_BYTES_PER_YIELD`] is bounded.

use std::mem;
use std::sync::Arc;
use std::time::Duration;

use mail_model::ReplicaId;
use openraft::Instant;
use openraft::type_config::TypeConfigExt;
use shelf::{BulkProgress, Shelf, ShelfError};

use crate::limits::{
    PACE_PAUSE_FACTOR, PACE_PAUSE_MS_MAX, PACE_PAUSE_MS_MIN, TRANSFER_BYTES_PER_YIELD, USER_TRAFFIC_WINDOW_MS,
};
use crate::types::GroupTypes;

/// How much of a shelf's time a transfer takes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Pace {
    /// All that it can get.
    Urgent,
    /// About this many percent while the shelf has user traffic.
    Shared(u32),
}

impl Pace {
    pub(crate) const DEFAULT: Self = Self::Shared(100 / (PACE_PAUSE_FACTOR + 1));
}

/// Gives the current pace of a snapshot for a member of one group.
pub(crate) type PaceSource = Arc<dyn Fn(ReplicaId) -> Pace + Send + Sync>;

/// [`run_at_pace`] at the default pace.
///
/// # Errors
/// As [`run_at_pace`].
pub(crate) async fn run_throttled<C: GroupTypes, T: Send + 'static>(
    shelf: &Shelf,
    step: impl FnOnce() -> Result<(T, usize), ShelfError> + Send + 'static,
) -> Result<T, ShelfError> {
    run_at_pace::<C, T>(shelf, Pace::DEFAULT, step).await
}

/// Runs one transfer step on an I/O thread, under the shelf's throttle. `step` also returns the bytes that it read or wrote.
///
/// # Errors
/// The error of `step`, or the error with which the shelf failed or was closed.
pub(crate) async fn run_at_pace<C: GroupTypes, T: Send + 'static>(
    shelf: &Shelf,
    pace: Pace,
    step: impl FnOnce() -> Result<(T, usize), ShelfError> + Send + 'static,
) -> Result<T, ShelfError> {
    let bulk = shelf.bulk();
    let share_percent = match pace {
        Pace::Urgent => {
            bulk.record_urgent_step();
            100
        }
        Pace::Shared(percent) => {
            let pause = || C::sleep(Duration::from_millis(PACE_PAUSE_MS_MAX));
            // A second pause would hold the lock, and so delay the urgent transfer.
            if bulk.yield_to_urgent(pause).await {
                100
            } else {
                percent
            }
        }
    };
    let mut progress = bulk.lock_step().await;
    if let Some(pause) = next_pause(&mut progress, bulk.take_user_activity(), share_percent) {
        C::sleep(pause).await;
    }
    let started_at = C::now();
    let (outcome, bytes) = shelf.run_io(step).await?;
    progress.bytes += bytes;
    progress.elapsed += started_at.elapsed();
    Ok(outcome)
}

/// The pause before the next step. It grows with the duration of the last steps, so a slow disk gets longer pauses.
fn next_pause(progress: &mut BulkProgress, had_user_traffic: bool, share_percent: u32) -> Option<Duration> {
    if had_user_traffic {
        progress.users_active_for = Duration::from_millis(USER_TRAFFIC_WINDOW_MS);
    }
    if progress.bytes < TRANSFER_BYTES_PER_YIELD {
        return None;
    }
    progress.bytes = 0;
    let [min_pause, max_pause] = [PACE_PAUSE_MS_MIN, PACE_PAUSE_MS_MAX].map(Duration::from_millis);
    let pause = (mem::take(&mut progress.elapsed) * PACE_PAUSE_FACTOR).clamp(min_pause, max_pause);
    // The bounds are those of the default share.
    let pause = pause * 100_u32.saturating_sub(share_percent) / (share_percent.max(1) * PACE_PAUSE_FACTOR);
    let is_due = !progress.users_active_for.is_zero() && !pause.is_zero();
    progress.users_active_for = progress.users_active_for.saturating_sub(pause);
    is_due.then_some(pause)
}

#[cfg(test)]
mod tests {
    use shelf::MemDisk;

    use super::*;
    use crate::types::TokioTypes;

    #[test]
    fn share_sets_the_pause() {
        let pause_ms = |share_percent| {
            let mut progress = BulkProgress {
                bytes: TRANSFER_BYTES_PER_YIELD,
                elapsed: Duration::from_millis(10),
                ..BulkProgress::default()
            };
            next_pause(&mut progress, true, share_percent).map(|pause| pause.as_millis())
        };
        assert_eq!([10, 25, 50, 100].map(pause_ms), [Some(90), Some(30), Some(10), None]);
    }

    #[tokio::test(start_paused = true)]
    async fn urgent_transfer_does_not_pause_and_the_others_wait_for_it() {
        let shelf = Shelf::simulated(MemDisk::new("mem").open()).unwrap();
        let step_ms = async |pace| {
            let began = tokio::time::Instant::now();
            shelf.bulk().record_user_activity();
            let step = run_at_pace::<TokioTypes, _>(&shelf, pace, || Ok(((), TRANSFER_BYTES_PER_YIELD)));
            step.await.unwrap();
            u64::try_from(began.elapsed().as_millis()).unwrap()
        };
        assert_eq!([step_ms(Pace::Urgent).await, step_ms(Pace::Urgent).await], [0, 0]);
        assert_eq!(step_ms(Pace::DEFAULT).await, PACE_PAUSE_MS_MAX);
        assert_eq!(step_ms(Pace::DEFAULT).await, PACE_PAUSE_MS_MIN);
    }

    /// The pause in milliseconds after a step of this size and duration.
    fn pause_after_step(
        progress: &mut BulkProgress,
        bytes: usize,
        took_ms: u64,
        had_user_traffic: bool,
    ) -> Option<u64> {
        progress.bytes += bytes;
        progress.elapsed += Duration::from_millis(took_ms);
        next_pause(progress, had_user_traffic, 25).map(|pause| pause.as_millis().try_into().unwrap())
    }

    #[test]
    fn transfer_pauses_only_while_there_is_user_traffic() {
        let progress = &mut BulkProgress::default();
        assert_eq!(pause_after_step(progress, TRANSFER_BYTES_PER_YIELD, 1, false), None);
        assert_eq!(
            pause_after_step(progress, TRANSFER_BYTES_PER_YIELD / 2, 0, true),
            None,
            "small steps add up"
        );
        assert_eq!(
            pause_after_step(progress, TRANSFER_BYTES_PER_YIELD / 2, 0, false),
            Some(PACE_PAUSE_MS_MIN)
        );
        let total_pause_ms: u64 = (0..1_000)
            .map_while(|_| pause_after_step(progress, TRANSFER_BYTES_PER_YIELD, 0, false))
            .sum();
        assert_eq!(
            PACE_PAUSE_MS_MIN + total_pause_ms,
            USER_TRAFFIC_WINDOW_MS.next_multiple_of(PACE_PAUSE_MS_MIN)
        );
    }

    #[test]
    fn a_slow_disk_gets_longer_pauses_up_to_a_bound() {
        let progress = &mut BulkProgress::default();
        assert_eq!(
            pause_after_step(progress, TRANSFER_BYTES_PER_YIELD, 10, true),
            Some(10 * u64::from(PACE_PAUSE_FACTOR))
        );
        assert_eq!(
            pause_after_step(progress, TRANSFER_BYTES_PER_YIELD, 5_000, true),
            Some(PACE_PAUSE_MS_MAX)
        );
    }
}
