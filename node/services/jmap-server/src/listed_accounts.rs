//! The shared accounts of a session, and whether each is read-only.
//!
//! That depends on grants, which are in the owners' groups, and each response has the state of the session. So that a request
//! does not wait for all owners, a node caches the answers. It asks again for the Session object, and after a request that has
//! used the account. A client that gets another state from another node fetches the Session object.

use std::collections::{BTreeSet, HashMap};
use std::sync::{Arc, Mutex};

use cluster_directory::{Read, Standing};
use futures::future::join_all;
use mail_model::{AccountId, Rights, SendRight};
use mailstore::front::Freshness;
use node_base::clock::now_ms;
use node_base::lock;
use tokio::time::timeout;

use crate::error::Result;
use crate::limits::{JMAP_READ_ONLY_CACHE_MAX, JMAP_SHARED_ACCOUNT_TIMEOUT};
use crate::{Jmap, User};

/// An account that is shared with the user.
pub(crate) struct ListedAccount {
    pub(crate) standing: Standing,
    /// False also if the owner's group has never answered.
    pub(crate) is_read_only: bool,
}

/// Whether grants give only `lr`, by person and owner.
#[derive(Clone, Default)]
pub(crate) struct ReadOnlyCache(Arc<Mutex<HashMap<(AccountId, AccountId), bool>>>);

impl ReadOnlyCache {
    fn get(&self, key: (AccountId, AccountId)) -> Option<bool> {
        lock(&self.0).get(&key).copied()
    }

    fn insert(&self, key: (AccountId, AccountId), is_read_only: bool) {
        let mut cache = lock(&self.0);
        if cache.len() >= JMAP_READ_ONLY_CACHE_MAX && !cache.contains_key(&key) {
            cache.clear();
        }
        cache.insert(key, is_read_only);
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
        let mut reads = Vec::new();
        for standing in Box::pin(standings).await? {
            reads.push(Box::pin(self.listed_account(user, standing, refresh)));
        }
        Ok(join_all(reads).await)
    }

    async fn listed_account(&self, user: &User, standing: Standing, refresh: Refresh<'_>) -> ListedAccount {
        let is_read_only = Rights::PRESET_READ.contains(standing.rights)
            && standing.send == SendRight::None
            && self.grants_only_reading(user, &standing, refresh).await;
        ListedAccount { standing, is_read_only }
    }

    async fn grants_only_reading(&self, user: &User, standing: &Standing, refresh: Refresh<'_>) -> bool {
        let key = (user.account, standing.owner);
        let cached = self.read_only.get(key);
        let freshness = match (refresh, cached) {
            (Refresh::Opened(owners), _) if owners.contains(&standing.owner) => Freshness::Seen,
            (Refresh::Opened(_), Some(is_read_only)) => return is_read_only,
            _ => Freshness::Latest,
        };
        let own = self.access.own(user.account, user.group);
        let account = self.access.open_standing(&own, standing.clone()).account;
        let is_read_only = match timeout(JMAP_SHARED_ACCOUNT_TIMEOUT, account.rights(freshness)).await {
            Ok(Ok(rights)) => {
                let mut granted = rights.mailboxes.values().chain(rights.books.values());
                granted.all(|rights| Rights::PRESET_READ.contains(*rights))
            }
            Ok(Err(_)) | Err(_) => cached.unwrap_or(false),
        };
        self.read_only.insert(key, is_read_only);
        is_read_only
    }
}
