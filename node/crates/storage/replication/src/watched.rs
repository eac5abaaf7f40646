//! A value that tasks can wait on, like tokio's `watch`, but waiters wake in FIFO order. tokio wakes them in random order, and a
//! simulation must be deterministic.
//!
//! Invariant: a waiter never misses a change made after it started to check.

use parking_lot::{Mutex, MutexGuard};
use tokio::sync::Notify;

/// A value with deterministic change notification.
#[derive(Debug, Default)]
pub(crate) struct Watched<T> {
    value: Mutex<T>,
    changed: Notify,
}

impl<T> Watched<T> {
    pub(crate) fn new(value: T) -> Self {
        Self {
            value: Mutex::new(value),
            changed: Notify::new(),
        }
    }

    /// Locks the current value. Hold the guard briefly, and never across an await.
    pub(crate) fn borrow(&self) -> MutexGuard<'_, T> {
        self.value.lock()
    }

    pub(crate) fn replace(&self, value: T) {
        *self.borrow() = value;
        self.changed.notify_waiters();
    }

    /// Runs `modify` and wakes the waiters if it returns true. Returns its result.
    pub(crate) fn modify(&self, modify: impl FnOnce(&mut T) -> bool) -> bool {
        let has_changed = modify(&mut self.borrow());
        if has_changed {
            self.changed.notify_waiters();
        }
        has_changed
    }

    /// Waits until `is_wanted` holds for the value. Cancel safe.
    pub(crate) async fn wait_for(&self, is_wanted: impl Fn(&T) -> bool) {
        loop {
            let mut changed = std::pin::pin!(self.changed.notified());
            changed.as_mut().enable();
            if is_wanted(&self.borrow()) {
                return;
            }
            changed.await;
        }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::*;

    #[tokio::test]
    async fn waiters_wake_in_fifo_order_when_their_condition_holds() {
        let watched = Arc::new(Watched::new(0));
        let woken = Arc::new(Mutex::new(Vec::new()));
        let waits = (0..20).map(|number| {
            let (watched, woken) = (watched.clone(), woken.clone());
            tokio::spawn(async move {
                watched.wait_for(|value| *value >= 2).await;
                woken.lock().push(number);
            })
        });
        let waits: Vec<_> = waits.collect();
        tokio::task::yield_now().await;
        watched.replace(1);
        tokio::task::yield_now().await;
        assert!(!watched.modify(|_| false) && woken.lock().is_empty());
        assert!(watched.modify(|value| {
            *value = 2;
            true
        }));
        for wait in waits {
            wait.await.unwrap();
        }
        assert_eq!(*woken.lock(), (0..20).collect::<Vec<_>>());
        watched.wait_for(|value| *value == 2).await;
    }
}
