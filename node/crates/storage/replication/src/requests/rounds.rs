//! Request coalescing. One round per key is in flight, and callers that arrive meanwhile wait for the next round.
//!
//! Invariant: a caller's round begins after the caller arrives.

use std::collections::BTreeMap;

use parking_lot::Mutex;

/// The waiters for the next round, by key. A key is present while its rounds run.
pub(super) struct Rounds<K, W>(Mutex<BTreeMap<K, Vec<W>>>);

impl<K, W> Default for Rounds<K, W> {
    fn default() -> Self {
        Self(Mutex::default())
    }
}

impl<K: Ord, W> Rounds<K, W> {
    /// Joins a round that has not begun. Returns whether the caller has to start the rounds.
    pub(super) fn join(&self, key: K, waiter: W) -> bool {
        let mut rounds = self.0.lock();
        let is_running = rounds.contains_key(&key);
        rounds.entry(key).or_default().push(waiter);
        !is_running
    }

    /// Begins a round for the first `limit` waiters. If there are no waiters, the rounds end.
    pub(super) fn begin(&self, key: K, limit: usize) -> Vec<W> {
        let mut rounds = self.0.lock();
        match rounds.get_mut(&key).filter(|waiting| !waiting.is_empty()) {
            Some(waiting) => waiting.drain(..limit.min(waiting.len())).collect(),
            None => rounds.remove(&key).unwrap_or_default(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn caller_arriving_during_a_round_waits_for_the_next() {
        let rounds = Rounds::default();
        assert!(rounds.join((), 1));
        assert_eq!(rounds.begin((), 2), [1]);
        assert!((2..5).all(|waiter| !rounds.join((), waiter)));
        assert_eq!(rounds.begin((), 2), [2, 3]);
        assert_eq!(rounds.begin((), 2), [4]);
        assert!(rounds.begin((), 2).is_empty());
        assert!(rounds.join((), 5));
    }
}
