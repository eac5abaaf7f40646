//! Throttles bulk transfers to and from a shelf. Transfers run one step at a time and yield to user traffic.
//!
//! Invariants
//! - Only one transfer step runs on a shelf at a time, however many groups are being rebuilt.
//! - A transfer never pauses on a shelf without user traffic.
//! - A transfer always progresses: the pause per [`TRANSFER_BYTES_PER_YIELD`] is bounded.

use std::mem;
use std::time::Duration;

use openraft::Instant;
use openraft::type_config::TypeConfigExt;
use shelf::{BulkProgress, Shelf, ShelfError};

use crate::limits::{PACE_PAUSE_FACTOR, PACE_PAUSE_MS_MAX, PACE_PAUSE_MS_MIN, PACED_BYTES, USERS_PRESENT_MS};
use crate::types::GroupTypes;

/// Runs one transfer step on an I/O thread, under the shelf's throttle. `step` also returns the bytes that it read or wrote.
///
/// # Errors
/// The error of `step`, or the error with which the shelf failed or was closed.
pub(crate) async fn run_throttled<C: GroupTypes, T: Send + 'static>(
    shelf: &Shelf,
    step: impl FnOnce() -> Result<(T, usize), ShelfError> + Send + 'static,
) -> Result<T, ShelfError> {
    let mut work = shelf.bulk().lock_step().await;
    if let Some(pause) = next_pause(&mut work, shelf.bulk().take_user_activity()) {
        C::sleep(pause).await;
    }
    let began = C::now();
    let (outcome, bytes) = shelf.run_io(step).await?;
    work.bytes += bytes;
    work.elapsed += began.elapsed();
    Ok(outcome)
}

/// The pause before the next step. It grows with the duration of the last steps, so a slow disk gets longer pauses.
fn next_pause(work: &mut BulkProgress, had_user_traffic: bool) -> Option<Duration> {
    if had_user_traffic {
        work.users_active_for = Duration::from_millis(USERS_PRESENT_MS);
    }
    if work.bytes < PACED_BYTES {
        return None;
    }
    work.bytes = 0;
    let [least, most] = [PACE_PAUSE_MS_MIN, PACE_PAUSE_MS_MAX].map(Duration::from_millis);
    let pause = (mem::take(&mut work.elapsed) * PACE_PAUSE_FACTOR).clamp(least, most);
    let is_due = !work.users_active_for.is_zero();
    work.users_active_for = work.users_active_for.saturating_sub(pause);
    is_due.then_some(pause)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The pause in milliseconds after a step of this size and duration.
    fn after(work: &mut BulkProgress, bytes: usize, took_ms: u64, has_had_users: bool) -> Option<u64> {
        work.bytes += bytes;
        work.elapsed += Duration::from_millis(took_ms);
        next_pause(work, has_had_users).map(|pause| pause.as_millis().try_into().unwrap())
    }

    #[test]
    fn transfer_pauses_only_while_there_is_user_traffic() {
        let work = &mut BulkProgress::default();
        assert_eq!(after(work, PACED_BYTES, 1, false), None);
        assert_eq!(after(work, PACED_BYTES / 2, 0, true), None, "small steps add up");
        assert_eq!(after(work, PACED_BYTES / 2, 0, false), Some(PACE_PAUSE_MS_MIN));
        let further: u64 = (0..1_000).map_while(|_| after(work, PACED_BYTES, 0, false)).sum();
        assert_eq!(
            PACE_PAUSE_MS_MIN + further,
            USERS_PRESENT_MS.next_multiple_of(PACE_PAUSE_MS_MIN)
        );
    }

    #[test]
    fn a_slow_disk_gets_longer_pauses_up_to_a_bound() {
        let work = &mut BulkProgress::default();
        assert_eq!(
            after(work, PACED_BYTES, 10, true),
            Some(10 * u64::from(PACE_PAUSE_FACTOR))
        );
        assert_eq!(after(work, PACED_BYTES, 5_000, true), Some(PACE_PAUSE_MS_MAX));
    }
}
