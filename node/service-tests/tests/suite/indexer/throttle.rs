//! The indexer's pauses under load.

use std::time::Duration;

use indexer::throttle::Throttle;
use tokio::time::{Instant, sleep};

#[tokio::test(start_paused = true)]
async fn the_pause_follows_the_load() {
    let throttle = Throttle::default();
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
