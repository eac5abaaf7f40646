//! Limits the number of connections that use compression.

use std::sync::Arc;

use tokio::sync::{OwnedSemaphorePermit, Semaphore};

use super::limits::COMPRESSED_CONNECTIONS_MAX;

/// The permits for compressed connections.
pub struct CompressionPermits(Arc<Semaphore>);

impl Default for CompressionPermits {
    fn default() -> Self {
        Self(Arc::new(Semaphore::new(COMPRESSED_CONNECTIONS_MAX)))
    }
}

impl CompressionPermits {
    /// Returns a permit, or `None` if all are taken.
    pub fn try_acquire(&self) -> Option<OwnedSemaphorePermit> {
        self.0.clone().try_acquire_owned().ok()
    }
}
