//! This node's cache of mailbox message lists. A list lives while a view uses it, and stays cached afterwards, so that the next
//! view reads only the changes since.
//!
//! Invariants
//! - A cached list reflects the group's state up to the modseq that it has recorded, and is never assumed to be current: its user
//!   queries the later changes. No invalidation is needed, because mailbox ids are never reused and an account's modseqs never
//!   change their meaning (DESIGN P2, M4).
//! - A mailbox has at most one list, whatever its size.
//! - At most [`LIST_CACHE_MESSAGES_MAX`] messages are cached. The least recently used list is evicted first.
//!
//! Must not know: what a view shows its client.

use std::collections::{BTreeMap, HashMap};
use std::sync::{Arc, Weak};

use mail_model::{AccountId, MailboxId};
use parking_lot::{Mutex, MutexGuard};

use super::shared_list::SharedList;
use crate::limits::{LIST_CACHE_ENTRY_MESSAGES_MIN, LIST_CACHE_MESSAGES_MAX};

struct CachedList {
    /// Keeps the list alive.
    _list: Arc<SharedList>,
    messages: usize,
    last_used: u64,
}

#[derive(Default)]
struct ListCacheState {
    live_lists: HashMap<(AccountId, MailboxId), Weak<SharedList>>,
    cached_lists: HashMap<(AccountId, MailboxId), CachedList>,
    /// The total number of messages in `cached_lists`.
    messages: usize,
    /// A use counter that gives the eviction order.
    use_counter: u64,
    lru_order: BTreeMap<u64, (AccountId, MailboxId)>,
}

/// An LRU cache of message lists.
#[derive(Default)]
pub struct ListCache {
    state: Mutex<ListCacheState>,
}

impl ListCache {
    fn lock(&self) -> MutexGuard<'_, ListCacheState> {
        self.state.lock()
    }

    /// Returns the list of a mailbox. A newly created list is not loaded yet.
    pub fn get(&self, account: AccountId, mailbox: MailboxId) -> Arc<SharedList> {
        let live_lists = &mut self.lock().live_lists;
        live_lists
            .get(&(account, mailbox))
            .and_then(Weak::upgrade)
            .unwrap_or_else(|| {
                if live_lists.len() == live_lists.capacity() {
                    live_lists.retain(|_, list| list.strong_count() > 0);
                    // Otherwise a nearly full map would be scanned for every new list.
                    live_lists.reserve(live_lists.len());
                }
                let list = Arc::new(SharedList::new(mailbox));
                live_lists.insert((account, mailbox), Arc::downgrade(&list));
                list
            })
    }

    /// Caches a list that currently has `messages` messages.
    pub fn insert(&self, account: AccountId, list: &Arc<SharedList>, messages: usize) {
        let key = (account, list.mailbox());
        let mut state = self.lock();
        state.remove(key);
        let messages = messages.max(LIST_CACHE_ENTRY_MESSAGES_MIN);
        if messages > LIST_CACHE_MESSAGES_MAX {
            return;
        }
        state.use_counter += 1;
        state.messages += messages;
        let list = CachedList {
            _list: list.clone(),
            messages,
            last_used: state.use_counter,
        };
        state.lru_order.insert(list.last_used, key);
        state.cached_lists.insert(key, list);
        while state.messages > LIST_CACHE_MESSAGES_MAX {
            let Some((_, oldest)) = state.lru_order.pop_first() else {
                break;
            };
            state.remove(oldest);
        }
    }
}

impl ListCacheState {
    fn remove(&mut self, key: (AccountId, MailboxId)) {
        if let Some(list) = self.cached_lists.remove(&key) {
            self.messages -= list.messages;
            self.lru_order.remove(&list.last_used);
        }
    }
}

#[cfg(feature = "testing")]
impl ListCache {
    /// The number of messages that count towards the limit of the cache.
    pub fn cached_messages(&self) -> usize {
        self.lock().messages
    }

    /// The number of lists that are tracked, including dropped ones that are not pruned yet.
    pub fn tracked_lists(&self) -> usize {
        self.lock().live_lists.len()
    }
}
