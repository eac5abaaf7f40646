//! Places for connections that compress what they send and read.

use std::sync::Arc;

use tokio::sync::{OwnedSemaphorePermit, Semaphore};

use super::limits::COMPRESSED_PER_NODE;

/// See the module.
pub struct Compressed(Arc<Semaphore>);

impl Default for Compressed {
    fn default() -> Self {
        Self(Arc::new(Semaphore::new(COMPRESSED_PER_NODE)))
    }
}

impl Compressed {
    /// A place, for as long as the permit lives; `None` if all are taken.
    pub fn take(&self) -> Option<OwnedSemaphorePermit> {
        self.0.clone().try_acquire_owned().ok()
    }
}
