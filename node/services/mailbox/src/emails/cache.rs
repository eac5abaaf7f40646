//! This node's cache of catalogs. A catalog is loaded once, and then follows the change log whenever it is used.
//!
//! Invariants
//! - A cached catalog is never assumed to be current: each use reads the head of the log.
//! - A catalog that was handed out never changes.
//! - A reader gets only the catalog of exactly the mailboxes that they may read, and the store checks that right on each use.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use foldhash::HashMap;
use mail_model::{AccountId, Keyword, MailboxId};
use mailstore::front::Freshness;
use mailstore::query::AccountStates;
use mailstore::record::{CopyId, CopyRow, DataKind, LogEntry, LogState};
use mailstore::{Account, Rejection, StoreError, derive_id};
use node_base::lock;
use parking_lot::Mutex;

use super::Catalog;
use super::header_threads::replace_threads;
use crate::limits::{CATALOG_CACHE_EMAILS_MAX, CATALOG_EMAILS_MIN, CATALOG_LOAD_ATTEMPTS_MAX, LIGHT_MESSAGES_MAX};
use crate::operation::run_blocking;
use crate::{Error, is_folder_deleted};

/// Which catalog of an account.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Key {
    /// The owner's. It has the owner's subscriptions.
    Owner(AccountId),
    /// That of all readers of the whole account.
    Whole(AccountId),
    /// That of all readers of the mailboxes whose ids have this hash.
    Part(AccountId, [u8; 16]),
}

impl Key {
    fn of_reader(account: AccountId, scope: Option<&BTreeSet<MailboxId>>) -> Self {
        scope.map_or(Self::Whole(account), |mailboxes| {
            let ids = Vec::from_iter(mailboxes.iter().flat_map(|id| id.0.to_be_bytes()));
            Self::Part(account, derive_id(&[&ids[..]]))
        })
    }
}

/// One catalog. Concurrent requests wait for this lock, so that only one of them loads it.
type Slot = Arc<tokio::sync::Mutex<Option<Arc<Catalog>>>>;

/// An LRU cache of catalogs. Cheap to clone.
#[derive(Clone)]
pub struct Catalogs(Arc<Mutex<Slots>>);

#[derive(Default)]
struct Slots {
    /// Each slot with its last use and its size.
    by_key: HashMap<Key, (Slot, u64, usize)>,
    by_last_use: BTreeMap<u64, Key>,
    /// The sum of the sizes, in messages.
    size: usize,
    size_max: usize,
}

impl Slots {
    /// Records a use of a slot, and its size if that is known.
    fn touch(&mut self, key: Key, known_size: Option<usize>) -> Slot {
        let now = self.by_last_use.last_key_value().map_or(1, |(last, _)| last + 1);
        let (slot, last_use, size) = self.by_key.entry(key).or_default();
        let (slot, new_size) = (slot.clone(), known_size.unwrap_or(*size).max(CATALOG_EMAILS_MIN));
        self.by_last_use.remove(&std::mem::replace(last_use, now));
        self.by_last_use.insert(now, key);
        self.size = self.size + new_size - std::mem::replace(size, new_size);
        while self.size > self.size_max && self.by_last_use.len() > 1 {
            let oldest = self.by_last_use.pop_first().and_then(|(_, id)| self.by_key.remove(&id));
            self.size -= oldest.map_or(0, |(_, _, size)| size);
            metrics::counter!("holdfast_jmap_cache_evictions_total").increment(1);
        }
        #[expect(clippy::cast_precision_loss, reason = "a gauge is a float")]
        metrics::gauge!("holdfast_jmap_cache_messages").set(self.size as f64);
        slot
    }
}

/// What takes a catalog to a newer state.
struct Update {
    states: AccountStates,
    copies: Vec<(CopyId, Option<CopyRow>)>,
    keywords: Vec<(MailboxId, Vec<Keyword>)>,
}

impl Catalogs {
    /// A cache for so many messages; `None` for [`CATALOG_CACHE_EMAILS_MAX`].
    #[must_use]
    pub fn new(messages_max: Option<usize>) -> Self {
        Self(Arc::new(Mutex::new(Slots {
            size_max: messages_max.unwrap_or(CATALOG_CACHE_EMAILS_MAX),
            ..Slots::default()
        })))
    }

    /// The catalog of what the user of `account` may read, at least as new as all that `account` has seen. Cancel safe.
    ///
    /// # Errors
    /// When the account's group does not answer.
    pub async fn get(&self, account: &Account) -> Result<Arc<Catalog>, Error> {
        for _ in 0..=CATALOG_LOAD_ATTEMPTS_MAX {
            let scope = account.rights(Freshness::Seen).await?.readable_mailboxes();
            let key = if account.is_shared() {
                Key::of_reader(account.id(), scope.as_ref())
            } else {
                Key::Owner(account.id())
            };
            match self.get_with_scope(account, key, scope).await {
                // A right has ended, or a mailbox was deleted, since the rights were read.
                Err(Error::Store(StoreError::Rejected(Rejection::Forbidden))) => {}
                outcome => return outcome,
            }
        }
        Err(Error::Busy)
    }

    async fn get_with_scope(
        &self,
        account: &Account,
        key: Key,
        scope: Option<BTreeSet<MailboxId>>,
    ) -> Result<Arc<Catalog>, Error> {
        let slot = lock(&self.0).touch(key, None);
        let mut slot = slot.lock().await;
        let catalog = refresh(&account.with_log_scope(scope.clone()), scope, &mut slot).await?;
        *slot = Some(catalog.clone());
        lock(&self.0).touch(key, Some(catalog.size()));
        Ok(catalog)
    }

    /// The keys of the cached catalogs, the least recently used first.
    pub fn keys(&self) -> Vec<Key> {
        lock(&self.0).by_last_use.values().copied().collect()
    }
}

async fn refresh(
    account: &Account,
    scope: Option<BTreeSet<MailboxId>>,
    slot: &mut Option<Arc<Catalog>>,
) -> Result<Arc<Catalog>, Error> {
    for _ in 0..=CATALOG_LOAD_ATTEMPTS_MAX {
        let update = match slot.as_deref() {
            Some(catalog) => read_update(account, catalog, catalog.log.last, Vec::new()).await,
            None => read_all(account).await,
        };
        let update = match update {
            Ok(update) if scope.is_some() => Box::pin(update.with_header_threads(account, slot.as_deref())).await,
            update => update,
        };
        let update = match update {
            Err(StoreError::Rejected(Rejection::ChangesUnknown)) => {
                *slot = None;
                continue;
            }
            update => update?,
        };
        let mut catalog = slot.take().unwrap_or_default();
        if update.states.log == catalog.log {
            return Ok(catalog);
        }
        let is_light = update.copies.len() <= LIGHT_MESSAGES_MAX
            && (Arc::strong_count(&catalog) == 1 || catalog.size() <= LIGHT_MESSAGES_MAX);
        let apply = move || {
            let changed = Arc::make_mut(&mut catalog);
            changed.scope = scope;
            update.apply_to(changed);
            catalog
        };
        return if is_light {
            Ok(apply())
        } else {
            run_blocking(apply).await
        };
    }
    Err(Error::Busy)
}

/// The pages are read at different states. Replaying the log from before the first one makes them agree.
async fn read_all(account: &Account) -> Result<Update, StoreError> {
    let since = account.states(Freshness::Seen).await?.log.last;
    let (mut copies, mut after) = (Vec::new(), None);
    loop {
        let (page, end) = account.copies(after).await?;
        copies.extend(page.into_iter().map(|(id, row)| (id, Some(row))));
        after = end;
        if after.is_none() {
            return read_update(account, &Catalog::default(), since, copies).await;
        }
    }
}

async fn read_update(
    account: &Account,
    catalog: &Catalog,
    since: LogState,
    mut copies: Vec<(CopyId, Option<CopyRow>)>,
) -> Result<Update, StoreError> {
    let known_mailboxes = Some(catalog.log.state(DataKind::MailboxProperties));
    let states = account.states_and_mailboxes(Freshness::Seen, known_mailboxes).await?;
    if states.log.last.epoch != since.epoch {
        return Err(Rejection::ChangesUnknown.into());
    }
    for entry in account.log_entries(since, states.log.last.position).await? {
        if let LogEntry::Copy(id, _, after) = entry {
            copies.push((id, after));
        }
    }
    let has_unknown_keyword = |(id, row): &&(CopyId, Option<CopyRow>)| {
        let highest = row.as_ref().and_then(|row| row.keywords.iter().last());
        highest.is_some_and(|highest| highest >= catalog.keywords.get(&id.mailbox).map_or(0, Vec::len))
    };
    let mut keywords = Vec::new();
    for id in BTreeSet::from_iter(copies.iter().filter(has_unknown_keyword).map(|(id, _)| id.mailbox)) {
        match account.mailbox(id, Freshness::Seen).await {
            Ok(selected) => keywords.push((id, selected.keywords)),
            // A lost right looks the same, and must not leave other readers a catalog without keywords. This read fails then.
            Err(error) if is_folder_deleted(&error) && account.is_shared() => {
                account.states_and_mailboxes(Freshness::Seen, known_mailboxes).await?;
            }
            Err(error) if is_folder_deleted(&error) => {}
            Err(error) => return Err(error),
        }
    }
    Ok(Update {
        states,
        copies,
        keywords,
    })
}

impl Update {
    /// For a catalog of some mailboxes. `ChangesUnknown` if a message has gone since the state of this update.
    async fn with_header_threads(self, account: &Account, catalog: Option<&Catalog>) -> Result<Self, StoreError> {
        // Only the last change of each copy counts.
        let mut latest = BTreeMap::new();
        for (id, row) in self.copies {
            latest.insert(id, row);
        }
        let (mut copies, empty) = (Vec::from_iter(latest), Catalog::default());
        let mut rows = Vec::new();
        for (id, row) in &mut copies {
            if let Some(row) = row {
                rows.push((*id, row));
            }
        }
        if !replace_threads(account, catalog.unwrap_or(&empty), rows).await? {
            return Err(Rejection::ChangesUnknown.into());
        }
        Ok(Self {
            states: self.states,
            copies,
            keywords: self.keywords,
        })
    }

    fn apply_to(self, catalog: &mut Catalog) {
        catalog.log = self.states.log;
        catalog.keywords.extend(self.keywords);
        if let Some(mailboxes) = self.states.mailboxes {
            catalog.set_mailboxes(mailboxes);
        }
        catalog.set_copies(self.copies);
    }
}
