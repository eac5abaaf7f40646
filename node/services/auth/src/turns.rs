//! Queues for log-in attempts. Each queue checks only a few at once, so a hundred connections guess hardly faster than one.
//!
//! Invariants
//! - At most [`ATTEMPTS_AT_ONCE`] attempts of one queue hold a permit.
//! - A queue exists only while it is not empty.
//!
//! Must not know: how long an attempt takes, and its outcome.

use std::collections::HashMap;
use std::collections::hash_map::Entry;
use std::hash::Hash;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use tokio::sync::Semaphore;

use super::limits::ATTEMPTS_AT_ONCE;

/// One queue per key.
pub(super) struct AttemptQueues<K> {
    lines: Mutex<HashMap<K, Line>>,
}

struct Line {
    /// Attempts that wait or hold a permit.
    people: usize,
    free: Arc<Semaphore>,
}

impl Default for Line {
    fn default() -> Self {
        Self {
            people: 0,
            free: Arc::new(Semaphore::new(ATTEMPTS_AT_ONCE)),
        }
    }
}

/// An entry in a queue, and its permit once granted. Released on drop.
pub(super) struct AttemptPermit<'a, K: Copy + Eq + Hash> {
    turns: &'a AttemptQueues<K>,
    line: K,
    has_come: bool,
}

impl<K: Copy + Eq + Hash> AttemptQueues<K> {
    /// Creates an empty set of queues.
    pub(super) fn new() -> Self {
        Self {
            lines: Mutex::new(HashMap::new()),
        }
    }

    fn lock(&self) -> MutexGuard<'_, HashMap<K, Line>> {
        // Only counters: a panic cannot leave them inconsistent.
        self.lines.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Waits for a permit in the queue of `key`, first come, first served. Cancel safe: a dropped call leaves the queue.
    pub(super) async fn take(&self, line: K) -> AttemptPermit<'_, K> {
        let free = {
            let mut lines = self.lock();
            let joined = lines.entry(line).or_default();
            joined.people += 1;
            joined.free.clone()
        };
        let mut turn = AttemptPermit {
            turns: self,
            line,
            has_come: false,
        };
        // The semaphore is never closed. `drop` returns the forgotten permit.
        if let Ok(permit) = free.acquire().await {
            permit.forget();
            turn.has_come = true;
        }
        turn
    }
}

impl<K: Copy + Eq + Hash> Drop for AttemptPermit<'_, K> {
    fn drop(&mut self) {
        let mut lines = self.turns.lock();
        if let Entry::Occupied(mut line) = lines.entry(self.line) {
            let left = line.get_mut();
            left.people -= 1;
            left.free.add_permits(usize::from(self.has_come));
            if left.people == 0 {
                line.remove();
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use futures::FutureExt;

    use super::*;

    #[test]
    fn each_line_has_its_own_turns_and_is_forgotten_with_the_last_of_it() {
        let turns = AttemptQueues::new();
        let take = |line| turns.take(line).now_or_never();
        let mut first: Vec<_> = (0..ATTEMPTS_AT_ONCE).map(|_| take('a').expect("its turn")).collect();
        assert!(take('a').is_none(), "more at once");
        let other = take('b').expect("another line");
        let mut waiting = Box::pin(turns.take('a'));
        assert!(waiting.as_mut().now_or_never().is_none());
        first.pop();
        let next = waiting.as_mut().now_or_never().expect("its turn has come");
        assert!(take('a').is_none());
        drop(waiting);
        drop((first, next));
        assert_eq!(turns.lock().len(), 1, "nobody stands in the first line");
        drop(other);
        assert!(turns.lock().is_empty());
    }
}
