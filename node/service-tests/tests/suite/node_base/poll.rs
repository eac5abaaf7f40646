//! The shared timers of workers that poll.

use std::time::Duration;

use node_base::poll::{next_poll, next_poll_at};

#[tokio::test(start_paused = true)]
async fn workers_that_start_at_different_times_poll_together() {
    let (quarter, second) = (Duration::from_millis(250), Duration::from_secs(1));
    // Another test in this process may have set the origin while its paused clock was ahead of this one.
    tokio::time::sleep_until(next_poll_at(second) + Duration::from_hours(365 * 24)).await;
    next_poll(second).await;
    let due = next_poll_at(second);
    tokio::time::sleep(Duration::from_millis(800)).await;
    assert_eq!((next_poll_at(quarter), next_poll_at(second)), (due, due));
}
