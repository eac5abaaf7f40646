//! An in-memory cache of header fields that clients have fetched. Webmail requests the same fields of a whole mailbox for every
//! view. Reading them from the bodies would decompress and hash each body every time.
//!
//! A *list* holds one set of fields for the messages of one mailbox. The sort keys of a SORT or THREAD command are cached as such
//! a set too.
//!
//! Invariants
//! - Fields come from verified pieces and get their own checksum, which also covers the identity of their message. A reader needs
//!   the message's current row to access the bytes (P3).
//! - On a cache miss the caller reads the body.
//! - The least recently used list is evicted first. A full list accepts no more entries, so a huge mailbox does not evict itself.
//! - A list expires [`FIELD_CACHE_TTL`] after its creation, used or not, so no data of deleted mail remains.
//!
//! Must not know: how fields are chosen from a header.

use std::collections::{BTreeMap, HashMap};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use mail_model::{AccountId, MailboxId, Uid};
use tokio::time::Instant;

use super::Account;
use crate::limits::{
    DETAILS_BYTES, FIELD_CACHE_BYTES_MAX, FIELD_CACHE_LIST_BYTES_MAX, FIELD_CACHE_LISTS_MAX,
    FIELD_CACHE_MESSAGE_BYTES_MAX, FIELD_CACHE_OVERHEAD_BYTES, FIELD_CACHE_TTL, PAGE_ROWS,
};
use crate::query::Summary;

/// The chosen header fields of one message.
#[derive(Clone)]
pub struct Fields {
    bytes: Arc<[u8]>,
    checksum: u32,
}

impl Fields {
    /// The bytes, if they are intact and belong to `message`.
    #[must_use]
    pub fn verified_bytes(&self, message: &Summary) -> Option<&[u8]> {
        (checksum(message, &self.bytes) == self.checksum).then_some(&self.bytes)
    }

    fn memory_bytes(&self) -> usize {
        self.bytes.len() + FIELD_CACHE_OVERHEAD_BYTES
    }
}

fn checksum(Summary { uid, hot, .. }: &Summary, bytes: &[u8]) -> u32 {
    let identity = [uid.get().into(), hot.body.0, hot.created_modseq.0].map(u64::to_le_bytes);
    crc32c::crc32c_append(crc32c::crc32c(identity.as_flattened()), bytes)
}

/// The key of a list. The set of field names is hashed, because a client can make that set arbitrarily long.
type Key = (AccountId, MailboxId, [u8; 32]);

struct List {
    messages: BTreeMap<Uid, Fields>,
    memory_bytes: usize,
    created: Instant,
    /// The value of [`Lists::use_counter`] when this list was last used.
    last_used: u64,
}

#[derive(Default)]
struct Lists {
    by_key: HashMap<Key, List>,
    memory_bytes: usize,
    use_counter: u64,
}

impl Lists {
    fn insert(&mut self, key: Key, uid: Uid, fields: Fields) {
        let list = self.by_key.entry(key).or_insert_with(|| List {
            messages: BTreeMap::new(),
            memory_bytes: 0,
            created: Instant::now(),
            last_used: 0,
        });
        self.use_counter += 1;
        list.last_used = self.use_counter;
        self.memory_bytes -= list.memory_bytes;
        list.memory_bytes -= list.messages.remove(&uid).map_or(0, |old| old.memory_bytes());
        if list.memory_bytes + fields.memory_bytes() <= FIELD_CACHE_LIST_BYTES_MAX {
            list.memory_bytes += fields.memory_bytes();
            list.messages.insert(uid, fields);
        }
        self.memory_bytes += list.memory_bytes;
    }

    /// Evicts the least recently used list if a limit is exceeded.
    fn evict(&mut self) -> Option<List> {
        if self.memory_bytes <= FIELD_CACHE_BYTES_MAX && self.by_key.len() <= FIELD_CACHE_LISTS_MAX {
            return None;
        }
        let (&key, _) = self.by_key.iter().min_by_key(|(_, list)| list.last_used)?;
        let list = self.by_key.remove(&key)?;
        self.memory_bytes -= list.memory_bytes;
        Some(list)
    }
}

/// All cached lists of a node. Freeing a long list takes milliseconds, so lists are dropped outside the lock.
#[derive(Clone, Default)]
pub(super) struct FieldCache(Arc<Mutex<Lists>>);

impl FieldCache {
    fn lock(&self) -> MutexGuard<'_, Lists> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Drops expired lists.
    pub(super) fn expire(&self, now: Instant) {
        let mut lists = self.lock();
        let expired = lists.by_key.extract_if(|_, list| list.created + FIELD_CACHE_TTL <= now);
        let expired: Vec<List> = expired.map(|(_, list)| list).collect();
        lists.memory_bytes -= expired.iter().map(|list| list.memory_bytes).sum::<usize>();
        drop(lists);
    }
}

/// Handle to one list.
pub struct FieldList {
    cache: FieldCache,
    key: Key,
}

impl Account {
    /// Returns the cached header fields of a mailbox. `selector` must encode everything that determines a message's cached bytes.
    #[must_use]
    pub fn field_list(&self, mailbox: MailboxId, selector: &[u8]) -> FieldList {
        FieldList {
            cache: self.store().inner.field_cache.clone(),
            key: (self.id(), mailbox, blake3::hash(selector).into()),
        }
    }
}

impl FieldList {
    /// The fields of `uids`, up to the first message that is missing; at most a page of them.
    pub fn get_leading(&self, uids: impl Iterator<Item = Uid>) -> Vec<Fields> {
        let lists = &mut *self.cache.lock();
        let Some(list) = lists.by_key.get_mut(&self.key) else {
            return Vec::new();
        };
        lists.use_counter += 1;
        list.last_used = lists.use_counter;
        let mut bytes_left = DETAILS_BYTES;
        let found = uids.take(PAGE_ROWS).map_while(|uid| {
            let fields = list.messages.get(&uid)?;
            bytes_left = bytes_left.checked_sub(fields.bytes.len())?;
            Some(fields.clone())
        });
        found.collect()
    }

    /// Counts the cache misses in `uids` before the first hit; at most a page of them.
    pub fn count_leading_misses(&self, uids: impl Iterator<Item = Uid>) -> usize {
        let lists = self.cache.lock();
        let list = lists.by_key.get(&self.key);
        let is_missing = |uid: &Uid| list.is_none_or(|list| !list.messages.contains_key(uid));
        uids.take(PAGE_ROWS).take_while(is_missing).count()
    }

    /// Caches `bytes`, which were just read from `message`, if the limits allow it.
    pub fn insert(&self, message: &Summary, bytes: &[u8]) {
        if bytes.len() > FIELD_CACHE_MESSAGE_BYTES_MAX {
            return;
        }
        let fields = Fields {
            checksum: checksum(message, bytes),
            bytes: bytes.into(),
        };
        let mut lists = self.cache.lock();
        lists.insert(self.key, message.uid, fields);
        let _evicted: Vec<List> = std::iter::from_fn(|| lists.evict()).collect();
        drop(lists);
    }
}

#[cfg(test)]
mod tests {
    use std::iter::{once, repeat};

    use mail_model::{InternalDate, LogIndex, ModSeq, SystemFlags};

    use super::*;
    use crate::front::Sweeper;
    use crate::limits::SWEEP_INTERVAL;
    use crate::record::{HotRow, KeywordBits};
    use crate::testing::{Cluster, uid};

    fn message(number: usize) -> Summary {
        Summary {
            uid: uid(number.try_into().unwrap()),
            expunged: false,
            hot: HotRow {
                flags: SystemFlags::NONE,
                keywords: KeywordBits::default(),
                modseq: ModSeq(1),
                created_modseq: ModSeq(1),
                date: InternalDate::default(),
                size: 1,
                pop3_size: 1,
                body: LogIndex(1),
                has_pop3_identity: false,
                has_downgrade: false,
            },
            structure: None,
        }
    }

    async fn account() -> Account {
        Cluster::with_account(AccountId(1)).await.1
    }

    fn list(account: &Account, choice: usize) -> FieldList {
        account.field_list(MailboxId(1), &choice.to_le_bytes())
    }

    fn is_cached(list: &FieldList, number: usize) -> bool {
        !list.get_leading(once(message(number).uid)).is_empty()
    }

    #[tokio::test]
    async fn p3_cached_fields_are_verified_against_their_message() {
        let ann = account().await;
        list(&ann, 0).insert(&message(1), b"To: b");
        let mut fields = list(&ann, 0).get_leading(once(uid(1))).remove(0);
        assert_eq!(fields.verified_bytes(&message(1)), Some(&b"To: b"[..]));
        let mut others = [2, 1, 1].map(message);
        others[1].hot.body = LogIndex(2);
        others[2].hot.created_modseq = ModSeq(2);
        assert!(others.iter().all(|other| fields.verified_bytes(other).is_none()));
        Arc::make_mut(&mut fields.bytes)[4] ^= 1;
        assert_eq!(fields.verified_bytes(&message(1)), None);

        let bob = ann.store().account(AccountId(2), ann.group());
        let archive = ann.field_list(MailboxId(2), &0_usize.to_le_bytes());
        assert!(!is_cached(&list(&bob, 0), 1) && !is_cached(&archive, 1) && !is_cached(&list(&ann, 1), 1));
    }

    #[tokio::test]
    async fn full_list_rejects_entries_and_lru_list_is_evicted() {
        let account = account().await;
        let lists = [0, 1, 2].map(|choice| list(&account, choice));
        let bytes = vec![b'x'; FIELD_CACHE_MESSAGE_BYTES_MAX - FIELD_CACHE_OVERHEAD_BYTES];
        let entries_per_list = FIELD_CACHE_LIST_BYTES_MAX / FIELD_CACHE_MESSAGE_BYTES_MAX;
        for list in &lists[..2] {
            // The first message comes twice, and counts once.
            once(1)
                .chain(1..=entries_per_list + 1)
                .for_each(|number| list.insert(&message(number), &bytes));
            assert!(is_cached(list, entries_per_list) && !is_cached(list, entries_per_list + 1));
        }
        assert_eq!(lists[0].get_leading(repeat(uid(1))).len(), DETAILS_BYTES / bytes.len());
        lists[2].insert(&message(1), &vec![b'x'; FIELD_CACHE_MESSAGE_BYTES_MAX + 1]);
        assert!(!is_cached(&lists[2], 1));
        lists[2].insert(&message(1), b"");
        assert_eq!(lists.map(|list| is_cached(&list, 1)), [true, false, true]);
    }

    #[tokio::test]
    async fn the_number_of_lists_is_limited() {
        let account = account().await;
        (0..=FIELD_CACHE_LISTS_MAX).for_each(|choice| list(&account, choice).insert(&message(1), b""));
        assert!(!is_cached(&list(&account, 0), 1) && is_cached(&list(&account, 1), 1));
    }

    #[tokio::test(start_paused = true)]
    async fn sweeper_expires_old_lists_even_if_in_use() {
        let account = account().await;
        let (list, sweeper) = (list(&account, 0), Sweeper::new(account.store().clone()));
        for is_still_cached in [true, false] {
            list.insert(&message(1), b"To: b");
            tokio::time::advance(FIELD_CACHE_TTL / 2).await;
            tokio::time::timeout(SWEEP_INTERVAL, sweeper.run()).await.unwrap_err();
            assert_eq!(is_cached(&list, 1), is_still_cached);
        }
        assert_eq!(list.cache.lock().memory_bytes, 0);
    }
}
