//! Follows the accounts that are shared with a person, for both kinds of push.
//!
//! Invariants
//! - Each account has a task of its own, so a group that does not answer delays no other account.
//! - A state changes only with something that the person can see. So it may be older than the one that `/get` returns.
//! - A person without shares has no task.

mod follower;

use std::collections::BTreeMap;

use cluster_directory::{Directory, ShareWatch};
use mail_model::{AccountId, Grantee};
use mailbox::{Access, SharedAccount};
use mailstore::Account;
use mailstore::front::{AccountFeed, FeedNotification};
use mailstore::record::TypeStates;
use node_base::clock::now_ms;
use serde_json::json;
use tokio::sync::watch;
use tokio::time::{Instant, timeout_at};

use self::follower::Follower;
use crate::error::Result;
use crate::limits::{JMAP_PUSHED_ACCOUNTS_MAX, JMAP_SHARED_ACCOUNT_TIMEOUT};
use crate::state;
use crate::type_states::Scopes;

/// The states of shared accounts, by owner.
pub(crate) type SharedStates = BTreeMap<AccountId, SharedTypeStates>;

/// The states of one shared account, by type.
pub(crate) type SharedTypeStates = BTreeMap<String, SharedState>;

/// The state of one type.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct SharedState {
    /// The state string.
    text: String,
    /// Depends only on what the person can see. So another node, or a later connection, finds the same one.
    version: String,
}

/// Dropping it ends its tasks.
pub(crate) struct SharedWatch {
    access: Access,
    directory: Directory,
    person: Account,
    shares: ShareWatch,
    needs_listing: bool,
    /// Until then, [`Self::current`] waits for accounts that have not answered yet.
    first_deadline: Option<Instant>,
    followers: BTreeMap<AccountId, Follower>,
    /// The person's subscriptions are stored in the own account. `None` without shares.
    own_feed: Option<AccountFeed>,
    /// The followers signal new states by this channel.
    signals: (watch::Sender<()>, watch::Receiver<()>),
}

impl SharedWatch {
    /// Reads nothing yet. `person` is the handle of the own account.
    pub(crate) fn new(directory: &Directory, person: Account) -> Box<Self> {
        Box::new(Self {
            access: Access::new(person.store().clone(), directory.clone()),
            directory: directory.clone(),
            shares: directory.watch_shares(person.id(), now_ms),
            person,
            needs_listing: true,
            first_deadline: None,
            followers: BTreeMap::new(),
            own_feed: None,
            signals: watch::channel(()),
        })
    }

    /// Waits until [`Self::current`] may return something else. Cancel safe.
    pub(crate) async fn changed(&mut self) {
        loop {
            let own_event = async {
                match &mut self.own_feed {
                    Some(feed) => feed.next().await,
                    None => None,
                }
            };
            tokio::select! {
                () = self.shares.changed() => {
                    self.needs_listing = true;
                    return;
                }
                _ = self.signals.1.changed() => return,
                Some(event) = own_event => {
                    // A change of the person's choices names no mailbox.
                    if !matches!(event, FeedNotification::Changed(event) if !event.mailboxes.is_empty()) {
                        self.followers.values().for_each(Follower::wake);
                    }
                }
            }
        }
    }

    /// The states of the accounts that have answered so far. Cancel safe.
    pub(crate) async fn current(&mut self, scopes: Scopes) -> Result<SharedStates> {
        self.needs_listing |= self.shares.take_change().await;
        if self.needs_listing {
            let accounts = self.access.owners(&self.person).await?;
            self.follow(accounts, scopes);
            self.needs_listing = false;
        }
        let deadline = *(self.first_deadline).get_or_insert_with(|| Instant::now() + JMAP_SHARED_ACCOUNT_TIMEOUT);
        loop {
            self.signals.1.mark_unchanged();
            let answered = (self.followers.iter()).filter_map(|(owner, it)| Some((*owner, it.states()?)));
            let states = SharedStates::from_iter(answered);
            if states.len() == self.followers.len() || timeout_at(deadline, self.signals.1.changed()).await.is_err() {
                return Ok(states);
            }
        }
    }

    fn follow(&mut self, mut accounts: Vec<SharedAccount>, scopes: Scopes) {
        accounts.sort_by_key(|shared| shared.standing.grantees == [Grantee::Everyone]);
        accounts.truncate(JMAP_PUSHED_ACCOUNTS_MAX);
        if accounts.is_empty() {
            self.own_feed = None;
        } else if self.own_feed.is_none() {
            self.own_feed = Some(self.person.subscribe_changes());
        }
        let mut former = std::mem::take(&mut self.followers);
        for SharedAccount { account, .. } in accounts {
            let owner = account.id();
            let follower = former.remove(&owner).inspect(Follower::wake);
            let start = || Follower::start(self.directory.clone(), account, scopes, self.signals.0.clone());
            let follower = follower.unwrap_or_else(start);
            self.followers.insert(owner, follower);
        }
    }
}

/// What a client that knows `known` has to be told. An account that is no longer shared has no states.
pub(crate) fn changed_accounts(known: &SharedStates, current: &SharedStates) -> BTreeMap<AccountId, TypeStates> {
    let mut changes = BTreeMap::<AccountId, TypeStates>::new();
    for (owner, states) in current {
        for (name, state) in states {
            let old = known.get(owner).and_then(|known| known.get(name));
            if old.is_none_or(|old| old.text != state.text) {
                changes
                    .entry(*owner)
                    .or_default()
                    .insert(name.clone(), state.text.clone());
            }
        }
    }
    let ended = known.keys().filter(|owner| !current.contains_key(owner));
    changes.extend(ended.map(|owner| (*owner, TypeStates::new())));
    changes
}

/// Stands for what a client knows once it has got `shared`. Hidden changes leave it as it is. `None` without accounts.
pub(crate) fn digest_of(shared: &SharedStates) -> Option<String> {
    let mut versions = Vec::new();
    for (owner, states) in shared {
        versions.extend(states.iter().map(|(name, state)| (owner.0, name, &state.version)));
    }
    (!shared.is_empty()).then(|| state::digest(json!(versions).to_string()))
}
