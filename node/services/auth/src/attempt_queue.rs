//! Queues for login attempts. Each queue allows only a few concurrent checks, so a hundred connections guess hardly faster than
//! one.
//!
//! Invariants
//! - At most [`ATTEMPT_CONCURRENCY`] attempts of one queue hold a permit.
//! - A queue exists only while it is not empty.
//!
//! Must not know: how long an attempt takes, and its outcome.

use std::collections::HashMap;
use std::collections::hash_map::Entry;
use std::hash::Hash;
use std::sync::Arc;

use parking_lot::{Mutex, MutexGuard};
use tokio::sync::Semaphore;

use super::limits::ATTEMPT_CONCURRENCY;

/// One queue per key.
pub(super) struct AttemptQueues<K> {
    queues: Mutex<HashMap<K, Queue>>,
}

struct Queue {
    /// Attempts that wait or hold a permit.
    attempts: usize,
    permits: Arc<Semaphore>,
}

impl Default for Queue {
    fn default() -> Self {
        Self {
            attempts: 0,
            permits: Arc::new(Semaphore::new(ATTEMPT_CONCURRENCY)),
        }
    }
}

/// An entry in a queue, and its permit once granted. Released on drop.
pub(super) struct AttemptPermit<'a, K: Copy + Eq + Hash> {
    queues: &'a AttemptQueues<K>,
    key: K,
    is_granted: bool,
}

impl<K: Copy + Eq + Hash> AttemptQueues<K> {
    /// Creates an empty set of queues.
    pub(super) fn new() -> Self {
        Self {
            queues: Mutex::new(HashMap::new()),
        }
    }

    fn lock(&self) -> MutexGuard<'_, HashMap<K, Queue>> {
        // The map holds only counters, so a panic cannot leave it inconsistent.
        self.queues.lock()
    }

    /// Waits for a permit in the queue of `key`, first come, first served. Cancel safe: a dropped call leaves the queue.
    pub(super) async fn acquire(&self, key: K) -> AttemptPermit<'_, K> {
        let semaphore = {
            let mut queues = self.lock();
            let queue = queues.entry(key).or_default();
            queue.attempts += 1;
            queue.permits.clone()
        };
        let mut guard = AttemptPermit {
            queues: self,
            key,
            is_granted: false,
        };
        // The semaphore is never closed. `drop` returns the forgotten permit.
        if let Ok(permit) = semaphore.acquire().await {
            permit.forget();
            guard.is_granted = true;
        }
        guard
    }
}

impl<K: Copy + Eq + Hash> Drop for AttemptPermit<'_, K> {
    fn drop(&mut self) {
        let mut queues = self.queues.lock();
        if let Entry::Occupied(mut entry) = queues.entry(self.key) {
            let queue = entry.get_mut();
            queue.attempts -= 1;
            queue.permits.add_permits(usize::from(self.is_granted));
            if queue.attempts == 0 {
                entry.remove();
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use futures::FutureExt;

    use super::*;

    #[test]
    fn each_queue_has_its_own_permits_and_is_removed_when_empty() {
        let queues = AttemptQueues::new();
        let try_acquire = |key| queues.acquire(key).now_or_never();
        let mut first: Vec<_> = (0..ATTEMPT_CONCURRENCY)
            .map(|_| try_acquire('a').expect("its turn"))
            .collect();
        assert!(try_acquire('a').is_none(), "more at once");
        let other = try_acquire('b').expect("another line");
        let mut waiting = Box::pin(queues.acquire('a'));
        assert!(waiting.as_mut().now_or_never().is_none());
        first.pop();
        let next = waiting.as_mut().now_or_never().expect("its turn has come");
        assert!(try_acquire('a').is_none());
        drop(waiting);
        drop((first, next));
        assert_eq!(queues.lock().len(), 1, "nobody stands in the first line");
        drop(other);
        assert!(queues.lock().is_empty());
    }
}
