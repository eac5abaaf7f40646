//! Caches one measurement for all requests within a short time.
//!
//! Invariant: at most one measurement starts per [`MEASUREMENT_INTERVAL`], however many visitors connect or disconnect. Without
//! visitors, no measurement starts.

use std::sync::Arc;

use futures::FutureExt;
use futures::future::{BoxFuture, Shared};
use parking_lot::Mutex;
use tokio::time::Instant;

use super::limits::MEASUREMENT_INTERVAL;

type Measurement<T> = Shared<BoxFuture<'static, Option<Arc<T>>>>;

/// A shared, cached measurement.
pub struct MeasurementCache<T>(Mutex<Option<(Instant, Measurement<T>)>>);

impl<T> Default for MeasurementCache<T> {
    fn default() -> Self {
        Self(Mutex::new(None))
    }
}

impl<T: Send + Sync + 'static> MeasurementCache<T> {
    /// Returns the cached result, or runs `measure` if the cached result is stale. Yields `None` after a panic. The measurement
    /// continues if the caller is dropped.
    pub fn get(&self, measure: impl Future<Output = T> + Send + 'static) -> Measurement<T> {
        let mut latest = self.0.lock();
        latest.take_if(|(started_at, _)| started_at.elapsed() >= MEASUREMENT_INTERVAL);
        let begin = || {
            let task = tokio::spawn(measure).map(|result| result.ok().map(Arc::new));
            (Instant::now(), task.boxed().shared())
        };
        latest.get_or_insert_with(begin).1.clone()
    }
}
