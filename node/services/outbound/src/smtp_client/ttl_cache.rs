//! A cache of lookups, each with a TTL. Concurrent callers for the same key share one lookup.

use std::collections::HashMap;
use std::hash::Hash;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::{Mutex, MutexGuard};
use tokio::sync::OnceCell;
use tokio::time::Instant;

use super::limits::{ROUTE_TTL_MAX, ROUTE_TTL_MIN, ROUTES_CACHED_MAX};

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
        let entry = cell.get_or_init(|| {
            Box::pin(async {
                let (value, ttl) = look_up().await;
                (value, Instant::now() + ttl.clamp(ROUTE_TTL_MIN, ROUTE_TTL_MAX))
            })
        });
        entry.await.0.clone()
    }

    /// Removes expired entries and cancelled lookups.
    pub(super) fn evict_expired(&self) {
        let now = Instant::now();
        self.cells().retain(|_, cell| match cell.get() {
            Some((_, expiry)) => now < *expiry,
            None => Arc::strong_count(cell) > 1,
        });
    }

    fn cell(&self, key: &K) -> Cell<V> {
        let mut cells = self.cells();
        let is_valid = |cell: &&Cell<V>| cell.get().is_none_or(|(_, expiry)| Instant::now() < *expiry);
        if let Some(cell) = cells.get(key).filter(is_valid) {
            return cell.clone();
        }
        if cells.len() >= ROUTES_CACHED_MAX {
            cells.clear();
        }
        cells.entry(key.clone()).insert_entry(Cell::default()).get().clone()
    }

    fn cells(&self) -> MutexGuard<'_, HashMap<K, Cell<V>>> {
        self.0.lock()
    }
}
