//! The shared accounts of a session, and whether each is read-only.
//!
//! That depends on grants, which are in the owners' groups, and each response has the state of the session. So that a request
//! does not wait for all owners, a node caches the answers. It asks again for the Session object, after a request that has used
//! the account, and once an answer has expired. It asks the nearest replica, without a quorum read. A client that gets another
//! state from another node fetches the Session object.

use std::collections::{BTreeSet, HashMap};
use std::sync::Arc;

use cluster_directory::{Read, Standing};
use futures::future::join_all;
use mail_model::{AccountId, Rights, SendRight};
use mailstore::front::Freshness;
use node_base::clock::now_ms;
use node_base::lock;
use parking_lot::Mutex;
use tokio::time::{Instant, timeout_at};

use crate::error::Result;
use crate::limits::{
    JMAP_READ_ONLY_CACHE_MAX, JMAP_READ_ONLY_CACHE_TTL, JMAP_READ_ONLY_CONCURRENCY, JMAP_SHARED_ACCOUNT_TIMEOUT,
};
use crate::{Jmap, User};

/// An account that is shared with the user.
pub(crate) struct ListedAccount {
    pub(crate) standing: Standing,
    /// False also if the owner's group has never answered.
    pub(crate) is_read_only: bool,
}

#[derive(Clone, Copy)]
struct Cached {
    is_read_only: bool,
    expires: Instant,
}

/// Whether grants give only `lr`, by person and owner.
#[derive(Clone, Default)]
pub(crate) struct ReadOnlyCache(Arc<Mutex<HashMap<(AccountId, AccountId), Cached>>>);

impl ReadOnlyCache {
    fn get(&self, key: (AccountId, AccountId)) -> Option<Cached> {
        lock(&self.0).get(&key).copied()
    }

    fn insert(&self, key: (AccountId, AccountId), is_read_only: bool) {
        let expires = Instant::now() + JMAP_READ_ONLY_CACHE_TTL;
        let mut cache = lock(&self.0);
        if cache.len() >= JMAP_READ_ONLY_CACHE_MAX && !cache.contains_key(&key) {
            cache.clear();
        }
        cache.insert(key, Cached { is_read_only, expires });
    }
}

/// The accounts whose grants are read even if the cache has them.
#[derive(Clone, Copy)]
pub(crate) enum Refresh<'a> {
    All,
    /// Those that a request has opened. Their groups have told it their latest positions.
    Opened(&'a BTreeSet<AccountId>),
}

impl Jmap {
    /// The accounts that are shared with `user`.
    pub(crate) async fn listed_accounts(&self, user: &User, refresh: Refresh<'_>) -> Result<Vec<ListedAccount>> {
        let standings = self.delivery.directory.standings(user.account, now_ms(), Read::Local);
        let mut standings = Box::pin(standings).await?.into_iter();
        let (deadline, mut listed) = (Instant::now() + JMAP_SHARED_ACCOUNT_TIMEOUT, Vec::new());
        loop {
            let mut reads = Vec::new();
            for standing in standings.by_ref().take(JMAP_READ_ONLY_CONCURRENCY) {
                reads.push(Box::pin(self.listed_account(user, standing, refresh, deadline)));
            }
            if reads.is_empty() {
                return Ok(listed);
            }
            listed.extend(join_all(reads).await);
        }
    }

    async fn listed_account(
        &self,
        user: &User,
        standing: Standing,
        refresh: Refresh<'_>,
        deadline: Instant,
    ) -> ListedAccount {
        let is_read_only = Rights::PRESET_READ.contains(standing.rights)
            && standing.send == SendRight::None
            && self.grants_only_reading(user, &standing, refresh, deadline).await;
        ListedAccount { standing, is_read_only }
    }

    async fn grants_only_reading(
        &self,
        user: &User,
        standing: &Standing,
        refresh: Refresh<'_>,
        deadline: Instant,
    ) -> bool {
        let (key, now) = ((user.account, standing.owner), Instant::now());
        let cached = self.read_only.get(key);
        let mut is_read_only = cached.is_some_and(|cached| cached.is_read_only);
        let may_use_cache = matches!(refresh, Refresh::Opened(owners) if !owners.contains(&standing.owner));
        if may_use_cache && cached.is_some_and(|cached| now < cached.expires) {
            return is_read_only;
        }
        if now < deadline {
            let own = self.access.own(user.account, user.group);
            let account = self.access.open_standing(&own, standing.clone()).account;
            if let Ok(Ok(rights)) = timeout_at(deadline, account.rights(Freshness::Seen)).await {
                let of_collections = rights.books.values().chain(rights.calendars.values());
                let mut granted = rights.mailboxes.values().chain(of_collections);
                is_read_only = granted.all(|rights| Rights::PRESET_READ.contains(*rights));
            }
        }
        // Also without an answer, so that a group that is down does not delay every request.
        self.read_only.insert(key, is_read_only);
        is_read_only
    }
}
