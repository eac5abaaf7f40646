//! Lists the mailboxes of another account, also while its group is down. Sync programs delete the folders that a list lacks, so
//! the choice is between an earlier list and an error. The first source that answers counts:
//!
//! 1. The group's latest state.
//! 2. Any replica of the group, without a quorum.
//! 3. The last list that this node has read for somebody with the same rights, unless it is too old. So one LIST serves all
//!    readers of an account that is shared with everyone.
//!
//! Invariants
//! - A reader's current shares and teams choose the list, so a share that ends during the outage shows nothing any more.
//! - Subscriptions are always read from the reader's own account.

use std::collections::{BTreeMap, BTreeSet};
use std::pin::pin;

use mail_model::{AccountId, Grantee, Rights};
use mailstore::front::Freshness;
use mailstore::query::MailboxList;
use mailstore::{Account, Rejection, StoreError};
use node_base::lock;
use parking_lot::Mutex;
use tokio::time::{Instant, timeout};

use super::limits::{LAST_LIST_TTL, LAST_LISTS_MAILBOXES_MAX, OWNER_LIST_TIMEOUT};

/// The owner, and all that decides which of its mailboxes a reader sees.
pub type Key = (AccountId, BTreeSet<Grantee>, Rights);

/// The last lists of other accounts that the sessions of a node have read.
#[derive(Default)]
pub struct LastLists(Mutex<Entries>);

/// The remembered mailbox lists.
#[derive(Default)]
pub struct Entries {
    /// The list for each key.
    pub by_key: BTreeMap<Key, Entry>,
    /// The sum of [`Entry::size`].
    pub size: usize,
}

/// One remembered mailbox list.
pub struct Entry {
    /// The mailboxes, as they were last read.
    pub list: MailboxList,
    /// When the group last confirmed the list, or failed to answer.
    pub checked_at: Instant,
}

impl Entry {
    fn size(&self) -> usize {
        self.list.mailboxes.len() + 1
    }
}

impl Entries {
    /// Beyond the limit, the older half is evicted.
    pub fn insert(&mut self, key: Key, entry: Entry) {
        self.size += entry.size();
        if let Some(replaced) = self.by_key.insert(key, entry) {
            self.size -= replaced.size();
        }
        if self.size > LAST_LISTS_MAILBOXES_MAX {
            let mut times = Vec::from_iter(self.by_key.values().map(|entry| entry.checked_at));
            times.sort_unstable();
            let median = times[times.len() / 2];
            self.retain(|_, entry| entry.checked_at > median);
        }
    }

    fn retain(&mut self, keeps: impl Fn(&Key, &Entry) -> bool) {
        self.by_key.retain(|key, entry| keeps(key, entry));
        self.size = self.by_key.values().map(Entry::size).sum();
    }

    /// Returns the list unless it has expired, and extends its lifetime.
    pub fn get(&mut self, key: &Key, now: Instant) -> Option<MailboxList> {
        let entry = self.by_key.get_mut(key)?;
        if now.duration_since(entry.checked_at) > LAST_LIST_TTL {
            return None;
        }
        entry.checked_at = now;
        Some(entry.list.clone())
    }
}

impl LastLists {
    /// Lists the account of a reader's handle. Also returns whether the list is the latest.
    pub(super) async fn read(&self, account: &Account) -> Result<(MailboxList, bool), StoreError> {
        let mut latest = pin!(self.read_and_store(account, Freshness::Latest));
        let failure = match timeout(OWNER_LIST_TIMEOUT, &mut latest).await {
            Ok(Err(error @ StoreError::Unavailable(_))) => Some(error),
            Ok(result) => return Ok((result?, true)),
            Err(_) => None,
        };
        if let Some(list) = Box::pin(self.read_earlier(account)).await {
            return Ok((list, false));
        }
        match failure {
            Some(error) => Err(error),
            None => Ok((latest.await?, true)),
        }
    }

    /// Call after a reader has given a mailbox a name. That client would miss it in the stored lists.
    pub(super) fn invalidate(&self, account: &Account) {
        if account.is_shared() {
            lock(&self.0).retain(|key, _| key.0 != account.id());
        }
    }

    async fn read_and_store(&self, account: &Account, freshness: Freshness) -> Result<MailboxList, StoreError> {
        let key = key_of(account).await?;
        let list = account.list(freshness).await?;
        // If the reader has gained rights meanwhile, the list may show more than others with this key may see.
        if key_of(account).await? == key {
            let entry = Entry {
                list: list.clone(),
                checked_at: Instant::now(),
            };
            lock(&self.0).insert(key, entry);
        }
        Ok(list)
    }

    async fn read_earlier(&self, account: &Account) -> Option<MailboxList> {
        if let Ok(Ok(list)) = timeout(OWNER_LIST_TIMEOUT, self.read_and_store(account, Freshness::Seen)).await {
            return Some(list);
        }
        let key = key_of(account).await.ok()?;
        let mut list = lock(&self.0).get(&key, Instant::now())?;
        list.set_reader_subscriptions(&account.reader_settings(Freshness::Latest).await.ok()?);
        Some(list)
    }
}

async fn key_of(account: &Account) -> Result<Key, StoreError> {
    let actor = account.actor().await?.ok_or(Rejection::Forbidden)?;
    Ok((account.id(), actor.grantees, actor.rights))
}
