//! State shared by the bulk transfers to and from a shelf. Replication throttles them.

use std::future::Future;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use tokio::sync::{Mutex, OwnedMutexGuard, OwnedSemaphorePermit, Semaphore};

use crate::limits::BULK_SENDS_MAX;

/// Throttling state that one bulk step passes to the next.
#[derive(Debug, Default)]
pub struct BulkProgress {
    /// Bytes transferred since bulk work last yielded to users.
    pub bytes: usize,
    /// The time that transferring those bytes took.
    pub elapsed: Duration,
    /// How much longer users count as active.
    pub users_active_for: Duration,
}

/// Coordinates the bulk transfers of one shelf, and tracks user activity.
pub struct BulkCoordinator {
    progress: Arc<Mutex<BulkProgress>>,
    send_permits: Arc<Semaphore>,
    has_users: AtomicBool,
}

impl Default for BulkCoordinator {
    fn default() -> Self {
        Self {
            progress: Arc::default(),
            send_permits: Arc::new(Semaphore::new(BULK_SENDS_MAX)),
            has_users: AtomicBool::default(),
        }
    }
}

impl BulkCoordinator {
    /// Acquires the lock for one bulk step. Dropping the guard releases the lock. Cancel safe.
    pub fn lock_step(&self) -> impl Future<Output = OwnedMutexGuard<BulkProgress>> + Send + 'static + use<> {
        self.progress.clone().lock_owned()
    }

    /// Waits for one of [`BULK_SENDS_MAX`] permits to send. Never returns `None` while the shelf has a handle. Cancel safe.
    pub fn permit(&self) -> impl Future<Output = Option<OwnedSemaphorePermit>> + Send + 'static + use<> {
        let sends = self.send_permits.clone();
        async move { sends.acquire_owned().await.ok() }
    }

    /// Records that the shelf served a user.
    pub fn record_user_activity(&self) {
        self.has_users.store(true, Ordering::Relaxed);
    }

    /// Whether the shelf served a user since the last call.
    pub fn take_user_activity(&self) -> bool {
        self.has_users.swap(false, Ordering::Relaxed)
    }
}
