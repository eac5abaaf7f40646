//! Keeps what was looked up, for a time. Callers who ask for the same at once share one look-up.

use std::collections::HashMap;
use std::hash::Hash;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use tokio::sync::OnceCell;
use tokio::time::Instant;

use super::limits::{ROUTE_KEPT_MAX, ROUTE_KEPT_MIN, ROUTES_KEPT_MAX};

/// A value with the end of its time.
type Cell<V> = Arc<OnceCell<(V, Instant)>>;

pub(super) struct Memo<K, V>(Mutex<HashMap<K, Cell<V>>>);

impl<K: Clone + Eq + Hash, V: Clone> Memo<K, V> {
    pub(super) fn new() -> Self {
        Self(Mutex::default())
    }

    /// The value of `key`. If there is none, `look_up` gives it, with the time for which it holds. Cancel safe.
    pub(super) async fn get<F>(&self, key: &K, look_up: impl FnOnce() -> F) -> V
    where
        F: Future<Output = (V, Duration)>,
    {
        let cell = self.cell(key);
        // Boxed, so that the thousands who only wait stay small.
        let found = cell.get_or_init(|| {
            Box::pin(async {
                let (value, kept) = look_up().await;
                (value, Instant::now() + kept.clamp(ROUTE_KEPT_MIN, ROUTE_KEPT_MAX))
            })
        });
        found.await.0.clone()
    }

    /// Forgets what has expired, and look-ups that were given up.
    pub(super) fn tidy(&self) {
        let now = Instant::now();
        self.cells().retain(|_, cell| match cell.get() {
            Some((_, end)) => now < *end,
            None => Arc::strong_count(cell) > 1,
        });
    }

    fn cell(&self, key: &K) -> Cell<V> {
        let mut cells = self.cells();
        let holds = |cell: &&Cell<V>| cell.get().is_none_or(|(_, end)| Instant::now() < *end);
        if let Some(cell) = cells.get(key).filter(holds) {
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
