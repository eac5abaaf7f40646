//! Caches recently verified passwords, so that a mail client's further connections cost no Argon2 hash.
//!
//! An entry is a MAC of account, credential version and password. The key is generated at start-up and exists only in this
//! process's memory. An entry reveals nothing without the key, and an attacker who can read the key can also read passwords as
//! they arrive. A new password invalidates the entry at once, because the version changes. The account's state is not cached; it
//! is checked each time.
//!
//! Invariants: there are at most [`SUCCESS_CACHE_ENTRIES_MAX`] entries; they expire after [`SUCCESS_CACHE_TTL`]; `order` holds them by age.

use std::collections::{HashMap, VecDeque};
use std::time::Instant;

use aws_lc_rs::hmac;
use mail_model::{AccountId, Secret};

use super::limits::{SUCCESS_CACHE_ENTRIES_MAX, SUCCESS_CACHE_TTL};

/// The MAC of one verified password.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Entry([u8; 32]);

pub(super) struct SuccessCache {
    key: hmac::Key,
    entries: HashMap<Entry, Instant>,
    order: VecDeque<(Instant, Entry)>,
}

impl SuccessCache {
    /// Creates an empty cache with a fresh key. Returns `None` if the system's random source fails.
    pub(super) fn new() -> Option<Self> {
        let mut key = [0; 32];
        aws_lc_rs::rand::fill(&mut key).ok()?;
        Some(Self {
            key: hmac::Key::new(hmac::HMAC_SHA256, &key),
            entries: HashMap::new(),
            order: VecDeque::new(),
        })
    }

    /// The entry of a password. The numbers have a fixed width, so the input is unambiguous.
    pub(super) fn entry(&self, account: AccountId, credential_version: u64, password: &Secret) -> Entry {
        let mut mac = hmac::Context::with_key(&self.key);
        mac.update(&account.0.to_be_bytes());
        mac.update(&credential_version.to_be_bytes());
        mac.update(password.expose().as_bytes());
        let tag = mac.sign();
        let mut entry = [0; 32];
        entry.iter_mut().zip(tag.as_ref()).for_each(|(to, from)| *to = *from);
        Entry(entry)
    }

    /// Whether this password was verified recently.
    pub(super) fn contains(&self, entry: &Entry, now: Instant) -> bool {
        self.entries.get(entry).is_some_and(|since| is_fresh(*since, now))
    }

    /// Records a verified password. Later hits do not extend the entry's life, so each password is eventually hashed again.
    pub(super) fn insert(&mut self, entry: Entry, now: Instant) {
        while let Some((since, oldest)) = self.order.front()
            && (!is_fresh(*since, now) || self.order.len() >= SUCCESS_CACHE_ENTRIES_MAX)
        {
            // An entry that was renewed stays until its later position in `order`.
            if self.entries.get(oldest) == Some(since) {
                self.entries.remove(oldest);
            }
            self.order.pop_front();
        }
        self.entries.insert(entry, now);
        self.order.push_back((now, entry));
    }
}

fn is_fresh(since: Instant, now: Instant) -> bool {
    now.saturating_duration_since(since) < SUCCESS_CACHE_TTL
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    fn secret(text: &str) -> Secret {
        Secret::new(text.to_owned())
    }

    #[test]
    fn hit_needs_the_same_account_version_and_password() {
        let mut cache = SuccessCache::new().expect("random");
        let now = Instant::now();
        let entry = cache.entry(AccountId(1), 7, &secret("x"));
        cache.insert(entry, now);
        assert!(cache.contains(&cache.entry(AccountId(1), 7, &secret("x")), now));
        for other in [
            cache.entry(AccountId(2), 7, &secret("x")),
            cache.entry(AccountId(1), 8, &secret("x")),
            cache.entry(AccountId(1), 7, &secret("y")),
        ] {
            assert!(!cache.contains(&other, now));
        }
        let other_cache = SuccessCache::new().expect("random");
        assert_ne!(
            other_cache.entry(AccountId(1), 7, &secret("x")),
            entry,
            "two starts share a key"
        );
    }

    #[test]
    fn entry_age_counts_from_the_hash() {
        let mut cache = SuccessCache::new().expect("random");
        let start = Instant::now();
        let entry = cache.entry(AccountId(1), 7, &secret("x"));
        cache.insert(entry, start);
        assert!(cache.contains(&entry, start + SUCCESS_CACHE_TTL - Duration::from_millis(1)));
        assert!(!cache.contains(&entry, start + SUCCESS_CACHE_TTL));
        cache.insert(entry, start + SUCCESS_CACHE_TTL);
        assert!(cache.contains(&entry, start + SUCCESS_CACHE_TTL));
        assert_eq!((cache.entries.len(), cache.order.len()), (1, 1));
    }

    #[test]
    fn full_cache_evicts_the_oldest_entries() {
        let mut cache = SuccessCache::new().expect("random");
        let now = Instant::now();
        let entry = |cache: &SuccessCache, n: usize| cache.entry(AccountId(n as u64), 0, &secret("x"));
        for n in 0..SUCCESS_CACHE_ENTRIES_MAX + 10 {
            cache.insert(entry(&cache, n), now);
        }
        assert_eq!(
            (cache.entries.len(), cache.order.len()),
            (SUCCESS_CACHE_ENTRIES_MAX, SUCCESS_CACHE_ENTRIES_MAX)
        );
        assert!(!cache.contains(&entry(&cache, 9), now));
        assert!(cache.contains(&entry(&cache, 10), now));
    }
}
