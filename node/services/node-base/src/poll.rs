//! Timers for workers that poll. They expire at multiples of their interval, counted from one instant for the whole process.
//! Dozens of workers then share a few wake-ups a second, and on an idle node a wake-up costs more than the polls.
//!
//! Intervals should be multiples of 250 ms.

use std::sync::LazyLock;
use std::time::Duration;

use tokio::time::{Instant, Sleep, sleep_until};

static ORIGIN: LazyLock<Instant> = LazyLock::new(Instant::now);

/// The next multiple of `interval`. It is in the future, by at most `interval`.
#[must_use]
pub fn next_poll_at(interval: Duration) -> Instant {
    let origin = *ORIGIN;
    let now = Instant::now();
    let since_poll = now.duration_since(origin).as_nanos().checked_rem(interval.as_nanos());
    let since_poll = since_poll.and_then(|nanos| u64::try_from(nanos).ok()).unwrap_or(0);
    now + interval.saturating_sub(Duration::from_nanos(since_poll))
}

/// Sleeps until [`next_poll_at`].
pub fn next_poll(interval: Duration) -> Sleep {
    sleep_until(next_poll_at(interval))
}
