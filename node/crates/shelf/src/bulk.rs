//! What those share who move much to or from a shelf. Replication sets their pace.

use std::future::Future;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use tokio::sync::{Mutex, OwnedMutexGuard, OwnedSemaphorePermit, Semaphore};

use crate::limits::BULK_SENDS_MAX;

/// What the earlier turns on a shelf have left for the next one.
#[derive(Debug, Default)]
pub struct BulkWork {
    /// Bytes that were moved since users last went first.
    pub bytes: usize,
    /// The time that this took.
    pub took: Duration,
    /// For how much longer users count as present.
    pub users_for: Duration,
}

/// See the module.
pub struct Bulk {
    work: Arc<Mutex<BulkWork>>,
    sends: Arc<Semaphore>,
    has_users: AtomicBool,
}

impl Default for Bulk {
    fn default() -> Self {
        Self {
            work: Arc::default(),
            sends: Arc::new(Semaphore::new(BULK_SENDS_MAX)),
            has_users: AtomicBool::default(),
        }
    }
}

impl Bulk {
    /// Waits for the turn of one step. It ends when the result is dropped. Cancel safe.
    pub fn turn(&self) -> impl Future<Output = OwnedMutexGuard<BulkWork>> + Send + 'static + use<> {
        self.work.clone().lock_owned()
    }

    /// Waits for one of [`BULK_SENDS_MAX`] permits to send. `None` never comes while the shelf has a handle. Cancel safe.
    pub fn permit(&self) -> impl Future<Output = Option<OwnedSemaphorePermit>> + Send + 'static + use<> {
        let sends = self.sends.clone();
        async move { sends.acquire_owned().await.ok() }
    }

    /// The shelf does something for a user.
    pub fn note_user(&self) {
        self.has_users.store(true, Ordering::Relaxed);
    }

    /// Whether it has done so since this was last asked.
    pub fn take_users(&self) -> bool {
        self.has_users.swap(false, Ordering::Relaxed)
    }
}
