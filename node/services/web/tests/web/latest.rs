//! Requests share one measurement.

use std::sync::atomic::{AtomicU32, Ordering};

use futures::FutureExt;
use tokio::time::{advance, sleep};
use web::latest::MeasurementCache;
use web::limits::MEASUREMENT_INTERVAL;

#[tokio::test(start_paused = true)]
async fn requests_share_one_measurement_even_if_clients_disconnect() {
    static STARTED_COUNT: AtomicU32 = AtomicU32::new(0);
    let measure = async || {
        let number = STARTED_COUNT.fetch_add(1, Ordering::Relaxed);
        sleep(MEASUREMENT_INTERVAL / 2).await;
        number
    };
    let latest = MeasurementCache::default();
    for _ in 0..100 {
        assert_eq!(latest.get(measure()).now_or_never(), None);
    }
    assert_eq!(latest.get(measure()).await, Some(0.into()));
    advance(MEASUREMENT_INTERVAL / 2).await;
    assert_eq!(latest.get(measure()).await, Some(1.into()));
}
