//! Daily counters in bounded memory.
//!
//! Invariant: there are at most [`DAILY_COUNTER_ENTRIES_MAX`] counters. A full table evicts the lower half.

use std::collections::HashMap;
use std::hash::Hash;
use std::time::Instant;

use super::limits::{DAILY_COUNTER_ENTRIES_MAX, DAILY_COUNTER_WINDOW};

/// For each key, a count and the time at which its counting day began.
pub(super) struct DailyCounter<K>(HashMap<K, (u32, Instant)>);

impl<K> Default for DailyCounter<K> {
    fn default() -> Self {
        Self(HashMap::new())
    }
}

impl<K: Eq + Hash> DailyCounter<K> {
    pub(super) fn get(&self, key: &K, now: Instant) -> u32 {
        self.0.get(key).map_or(0, |entry| count(entry, now))
    }

    pub(super) fn remove(&mut self, key: &K) {
        self.0.remove(key);
    }

    /// Increments the count of `key`, and returns the new count.
    pub(super) fn add(&mut self, key: K, now: Instant) -> u32 {
        if self.0.len() >= DAILY_COUNTER_ENTRIES_MAX {
            keep_higher_half(&mut self.0, |entry| count(entry, now));
        }
        let entry = self.0.entry(key).or_insert((0, now));
        *entry = match count(entry, now) {
            0 => (1, now),
            previous => (previous.saturating_add(1), entry.1),
        };
        entry.0
    }
}

fn count((count, since): &(u32, Instant), now: Instant) -> u32 {
    if now < *since + DAILY_COUNTER_WINDOW { *count } else { 0 }
}

/// Evicts the lower-ranked half of a full table in one pass, so that a flood does not cost a search per entry.
pub(super) fn keep_higher_half<K: Eq + Hash, V>(table: &mut HashMap<K, V>, rank: impl Fn(&V) -> u32) {
    let mut entries: Vec<_> = table.drain().collect();
    let half = entries.len() / 2;
    entries.select_nth_unstable_by_key(half, |(_, value)| rank(value));
    table.extend(entries.drain(half..));
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn count_survives_a_flood_and_expires_after_a_day() {
        let (mut counter, now) = (DailyCounter::default(), Instant::now());
        counter.add(0, now);
        for key in 0..2 * DAILY_COUNTER_ENTRIES_MAX {
            counter.add(key, now);
        }
        assert!(counter.0.len() <= DAILY_COUNTER_ENTRIES_MAX);
        assert_eq!(counter.add(0, now + DAILY_COUNTER_WINDOW / 2), 3);
        assert_eq!(counter.add(0, now + DAILY_COUNTER_WINDOW), 1);
    }
}
