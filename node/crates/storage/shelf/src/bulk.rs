//! State shared by the bulk transfers to and from a shelf. Replication throttles them.

use std::future::Future;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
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
    /// Counts the steps of urgent transfers. 0 while none runs.
    urgent_steps: AtomicU64,
    is_space_wanted: AtomicBool,
}

impl Default for BulkCoordinator {
    fn default() -> Self {
        Self {
            progress: Arc::default(),
            send_permits: Arc::new(Semaphore::new(BULK_SENDS_MAX)),
            has_users: AtomicBool::default(),
            urgent_steps: AtomicU64::default(),
            is_space_wanted: AtomicBool::default(),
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

    /// Records a step of a transfer that has priority over the others.
    pub fn record_urgent_step(&self) {
        self.urgent_steps.fetch_add(1, Ordering::Relaxed);
    }

    /// Waits for `pause` if an urgent transfer is running, and returns whether it waited. That transfer counts as ended if it takes
    /// no step during the pause.
    pub async fn yield_to_urgent<F: Future<Output = ()>>(&self, pause: impl FnOnce() -> F) -> bool {
        let steps = self.urgent_steps.load(Ordering::Relaxed);
        if steps == 0 {
            return false;
        }
        pause().await;
        let _ = self
            .urgent_steps
            .compare_exchange(steps, 0, Ordering::Relaxed, Ordering::Relaxed);
        true
    }

    /// Sets whether an incoming snapshot waits for disk space. Garbage collection then frees all that is worth the copies.
    pub fn set_space_wanted(&self, is_wanted: bool) {
        self.is_space_wanted.store(is_wanted, Ordering::Relaxed);
    }

    pub(crate) fn is_space_wanted(&self) -> bool {
        self.is_space_wanted.load(Ordering::Relaxed)
    }
}
