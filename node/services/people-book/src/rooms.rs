//! Which shared accounts are rooms.
//!
//! Each account stores that in its own group. So a node caches the answers, and a request waits only briefly for those that are
//! due. An account whose group does not answer keeps its last answer.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use cluster_directory::{Directory, Read};
use futures::future::join_all;
use mail_model::{AccountId, Grantee};
use mailstore::Mailstore;
use mailstore::front::Freshness;
use node_base::lock;
use parking_lot::Mutex;
use tokio::time::{Instant, timeout_at};

use crate::limits::{ROOM_CACHE_TTL, ROOM_READ_CONCURRENCY, ROOM_READ_TIMEOUT};
use crate::principal::{PrincipalKind, Principals};

#[derive(Clone, Copy)]
struct Cached {
    is_room: bool,
    expires: Instant,
}

/// It has at most an entry for each shared account. Cheap to clone.
#[derive(Clone, Default)]
pub struct RoomCache(Arc<Mutex<BTreeMap<AccountId, Cached>>>);

impl RoomCache {
    /// Forgets all other accounts, and returns those that have to be read: the unknown ones first, then the oldest.
    fn due(&self, accounts: &BTreeSet<AccountId>) -> Vec<AccountId> {
        let (mut cache, now) = (lock(&self.0), Instant::now());
        cache.retain(|id, _| accounts.contains(id));
        let mut due = Vec::from_iter(accounts.iter().map(|id| (cache.get(id).map(|it| it.expires), *id)));
        due.retain(|(expires, _)| expires.is_none_or(|expires| expires <= now));
        due.sort_unstable();
        due.into_iter().map(|(_, id)| id).collect()
    }

    /// Also without an answer, so that a group that is down does not delay every request.
    fn record(&self, id: AccountId, answer: Option<bool>) {
        let (mut cache, expires) = (lock(&self.0), Instant::now() + ROOM_CACHE_TTL);
        let is_room = answer.unwrap_or_else(|| cache.get(&id).is_some_and(|it| it.is_room));
        cache.insert(id, Cached { is_room, expires });
    }

    /// The rooms among the principals. Cancel safe.
    pub async fn rooms(&self, store: &Mailstore, directory: &Directory, principals: &Principals) -> BTreeSet<Grantee> {
        let mut accounts = BTreeSet::new();
        for principal in &principals.list {
            if let (PrincipalKind::SharedAccount, Grantee::Account(id)) = (principal.kind, principal.grantee) {
                accounts.insert(id);
            }
        }
        let (due, deadline) = (self.due(&accounts), Instant::now() + ROOM_READ_TIMEOUT);
        for ids in due.chunks(ROOM_READ_CONCURRENCY) {
            if Instant::now() >= deadline {
                break;
            }
            let mut reads = Vec::new();
            for id in ids {
                reads.push(timeout_at(deadline, Box::pin(is_room(store, directory, *id))));
            }
            let answers = join_all(reads).await;
            for (id, answer) in ids.iter().zip(answers) {
                self.record(*id, answer.ok().flatten());
            }
        }
        let cache = lock(&self.0);
        let rooms = cache.iter().filter(|(_, it)| it.is_room);
        rooms.map(|(id, _)| Grantee::Account(*id)).collect()
    }
}

/// `None` if that cannot be read now.
async fn is_room(store: &Mailstore, directory: &Directory, id: AccountId) -> Option<bool> {
    let record = directory.account(id, Read::Local).await.ok()??;
    let account = store.account(id, record.group);
    let list = account.calendars().list(Freshness::Latest).await.ok()?;
    Some(list.scheduling.booking.is_some())
}
