//! A cache of lookups, each with a TTL. Concurrent callers for the same key share one lookup.

use std::collections::HashMap;
use std::hash::Hash;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use tokio::sync::OnceCell;
use tokio::time::Instant;

use super::limits::{ROUTE_KEPT_MAX, ROUTE_KEPT_MIN, ROUTES_KEPT_MAX};

/// A value and its expiry time.
type Cell<V> = Arc<OnceCell<(V, Instant)>>;

pub(super) struct TtlCache<K, V>(Mutex<HashMap<K, Cell<V>>>);

impl<K: Clone + Eq + Hash, V: Clone> TtlCache<K, V> {
    pub(super) fn new() -> Self {
        Self(Mutex::default())
    }

    /// Returns the cached value of `key`. On a miss, `look_up` supplies the value and its TTL. Cancel safe.
    pub(super) async fn get<F>(&self, key: &K, look_up: impl FnOnce() -> F) -> V
    where
        F: Future<Output = (V, Duration)>,
    {
        let cell = self.cell(key);
        // Boxed, so that the futures of thousands of waiting callers stay small.
        let found = cell.get_or_init(|| {
            Box::pin(async {
                let (value, ttl) = look_up().await;
                (value, Instant::now() + ttl.clamp(ROUTE_KEPT_MIN, ROUTE_KEPT_MAX))
            })
        });
        found.await.0.clone()
    }

    /// Removes expired entries and cancelled lookups.
    pub(super) fn evict_expired(&self) {
        let now = Instant::now();
        self.cells().retain(|_, cell| match cell.get() {
            Some((_, end)) => now < *end,
            None => Arc::strong_count(cell) > 1,
        });
    }

    fn cell(&self, key: &K) -> Cell<V> {
        let mut cells = self.cells();
        let is_valid = |cell: &&Cell<V>| cell.get().is_none_or(|(_, end)| Instant::now() < *end);
        if let Some(cell) = cells.get(key).filter(is_valid) {
            return cell.clone();
        }
        if cells.len() >= ROUTES_KEPT_MAX {
            cells.clear();
        }
        cells.entry(key.clone()).insert_entry(Cell::default()).get().clone()
    }

    fn cells(&self) -> MutexGuard<'_, HashMap<K, Cell<V>>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
