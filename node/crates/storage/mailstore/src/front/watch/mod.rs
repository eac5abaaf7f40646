//! A watch on all mailboxes of an account, for NOTIFY (RFC 5465). It holds its last snapshot and reports the differences.
//!
//! A watch has its own feed, which only wakes its session. One `Tracker` does the reading for all watches of the account on this
//! node. A reader sees less than the owner, and so has a tracker that is not shared.
//!
//! Invariants
//! - The feed starts before the first read, so no change is missed.
//! - A tracker is locked only while it reads the group, never while a client is written to.
//! - A failed `poll_changes` leaves the watch's snapshot unchanged.

mod differences;
mod tracker;

use std::sync::{Arc, Weak};

use mail_model::{EntryName, MailboxId, MailboxName, ModSeq};
use parking_lot::Mutex;
use tokio::sync::{Mutex as AsyncMutex, MutexGuard};
use tokio::time::timeout;

use self::tracker::{MailboxesSnapshot, Tracker};
use super::{Account, AccountFeed, FeedNotification, Freshness, StoreError};
use crate::actor::Actor;
use crate::event::AccountEvent;
use crate::limits::READ_TIMEOUT;
use crate::query::{MailboxInfo, MailboxList};

/// A difference between two snapshots.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Change {
    /// A mailbox of this name, or one right below it, was created or deleted.
    Name(MailboxName),
    /// A mailbox was renamed.
    Renamed {
        /// The old name.
        from: MailboxName,
        /// The new name.
        to: MailboxName,
        /// It was renamed only because its parent was.
        follows_parent: bool,
    },
    /// A name was subscribed or unsubscribed.
    Subscription(MailboxName),
    /// The messages of a mailbox have changed.
    Messages {
        /// The mailbox.
        mailbox: MailboxId,
        /// Its previous state; `None` if it is new under this name.
        before: Option<MailboxInfo>,
    },
    /// Metadata entries were set or removed.
    Entries {
        /// The mailbox; `None` for the server.
        mailbox: Option<MailboxName>,
        /// At least one, ascending.
        names: Vec<EntryName>,
    },
}

/// `None` until the first read has succeeded.
type SharedTracker = AsyncMutex<Option<Tracker>>;

/// The trackers of one account while watches use them: without metadata, and with it.
#[derive(Default)]
pub(super) struct Trackers(Mutex<[Weak<SharedTracker>; 2]>);

impl Trackers {
    fn get(&self, with_metadata: bool) -> Arc<SharedTracker> {
        let mut slots = self.0.lock();
        let slot = &mut slots[usize::from(with_metadata)];
        let tracker = slot.upgrade().unwrap_or_default();
        *slot = Arc::downgrade(&tracker);
        tracker
    }
}

/// Locks a tracker. The timeout prevents many sessions from waiting in sequence for a group that is down.
async fn lock(tracker: &SharedTracker) -> Result<MutexGuard<'_, Option<Tracker>>, StoreError> {
    let locked = timeout(READ_TIMEOUT, tracker.lock()).await;
    locked.map_err(|_| StoreError::Unavailable("timeout while another session reads the mailboxes".to_owned()))
}

/// One session's view of all mailboxes.
pub struct AccountWatch {
    account: Account,
    feed: AccountFeed,
    tracker: Arc<SharedTracker>,
    snapshot: Arc<MailboxesSnapshot>,
    /// Every change of the account up to this modseq is in `snapshot`.
    synced_modseq: ModSeq,
    /// The latest event after `synced_modseq`.
    latest_event: Option<AccountEvent>,
    may_lack_events: bool,
    /// Who the reader was before `snapshot` was read. A change of a share is no event of the account.
    actor: Option<Actor>,
}

impl Account {
    /// Starts a watch that reflects everything that any node acknowledged before. `with_metadata` needs
    /// [`Account::supports_metadata`].
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn watch(&self, with_metadata: bool) -> Result<AccountWatch, StoreError> {
        let feed = self.subscribe_changes();
        let actor = self.actor().await?;
        let shared = match actor {
            Some(_) => Arc::default(),
            None => self.trackers().get(with_metadata),
        };
        let min_modseq = self.quota(Freshness::Latest).await?.modseq;
        let mut slot = lock(&shared).await?;
        let tracker = match &mut *slot {
            Some(tracker) => tracker,
            empty => empty.insert(Tracker::new(self, with_metadata).await?),
        };
        tracker.update(min_modseq, None).await?;
        Ok(AccountWatch {
            account: self.clone(),
            feed,
            tracker: shared.clone(),
            snapshot: tracker.snapshot.clone(),
            synced_modseq: tracker.synced_modseq,
            latest_event: None,
            may_lack_events: false,
            actor,
        })
    }
}

impl AccountWatch {
    /// All mailboxes as of the last `poll_changes`.
    #[must_use]
    pub fn list(&self) -> &MailboxList {
        &self.snapshot.list
    }

    /// Returns the mailbox with this id, as of the last `poll_changes`.
    #[must_use]
    pub fn mailbox(&self, id: MailboxId) -> Option<&MailboxInfo> {
        self.snapshot.mailbox(id)
    }

    /// Makes the next `poll_changes` of a reader read everything. A reader's subscriptions change without an event of this account.
    pub fn reread_for_reader(&mut self) {
        self.actor = None;
    }

    /// Returns the account's last modseq, if the watch has no pending events.
    pub fn idle_modseq(&mut self) -> Option<ModSeq> {
        self.drain_feed();
        (!self.has_pending_events()).then_some(self.synced_modseq)
    }

    /// Waits until `poll_changes` may find a change. Cancel safe.
    pub async fn wait_for_event(&mut self) {
        while !self.has_pending_events() {
            match self.feed.next().await {
                Some(notification) => self.record_notification(notification),
                // The node is shutting down; the session is notified separately.
                None => std::future::pending().await,
            }
        }
    }

    fn has_pending_events(&self) -> bool {
        self.may_lack_events || self.latest_event.is_some()
    }

    fn drain_feed(&mut self) {
        while let Some(notification) = self.feed.try_next() {
            self.record_notification(notification);
        }
    }

    fn record_notification(&mut self, notification: FeedNotification) {
        match notification {
            FeedNotification::Lagged => self.may_lack_events = true,
            FeedNotification::Changed(event) if event.modseq <= self.synced_modseq => {}
            FeedNotification::Changed(event) => self.latest_event = Some(event),
        }
    }

    /// Returns the changes since the last call. Not cancel safe.
    ///
    /// # Errors
    /// See [`StoreError`]; the next call finds the same changes.
    pub async fn poll_changes(&mut self, freshness: Freshness) -> Result<Vec<Change>, StoreError> {
        self.drain_feed();
        let min_modseq = if self.may_lack_events || freshness == Freshness::Latest {
            self.account.quota(freshness).await?.modseq
        } else {
            self.synced_modseq
        };
        let actor = self.account.actor().await?;
        if min_modseq <= self.synced_modseq && self.latest_event.is_none() && actor == self.actor {
            self.may_lack_events = false;
            return Ok(Vec::new());
        }
        let mut slot = lock(&self.tracker).await?;
        let tracker = slot.as_mut().expect("a watch is created with a tracker");
        if actor != self.actor {
            tracker.invalidate();
        }
        tracker.update(min_modseq, self.latest_event.as_ref()).await?;
        self.actor = actor;
        let changes = tracker.changes_since(&self.snapshot);
        (self.snapshot, self.synced_modseq) = (tracker.snapshot.clone(), tracker.synced_modseq);
        (self.latest_event, self.may_lack_events) = (None, false);
        Ok(changes)
    }
}
