//! The task that follows one shared account. For somebody who may read only a part of it, the task reads the log, and passes on
//! a new state only if an entry is visible. After a gap in the log, the versions of the visible data decide.

use std::collections::BTreeSet;
use std::sync::Arc;

use cluster_directory::Directory;
use mailstore::front::{FeedNotification, Freshness};
use mailstore::record::{CollectionChange, CollectionsHead, DataKind, LogEntry, LogState};
use mailstore::{Account, Rejection, StoreError};
use tokio::sync::{Notify, watch};
use tokio::task::AbortHandle;
use tokio::time::sleep;

use super::{SharedState, SharedTypeStates};
use crate::error::{Failure, Result};
use crate::limits::JMAP_PUSH_CHECK_INTERVAL;
use crate::set_call::collection_kind;
use crate::type_states::{EMAIL_DELIVERY, Scopes, Snapshot};
use crate::view::View;

/// The types whose states also change with hidden data.
const FILTERED_TYPES: [(&str, DataKind); 8] = [
    ("Mailbox", DataKind::Mailbox),
    ("Thread", DataKind::Thread),
    ("Email", DataKind::Email),
    (EMAIL_DELIVERY, DataKind::Delivery),
    ("AddressBook", DataKind::Book),
    ("ContactCard", DataKind::Card),
    ("Calendar", DataKind::Calendar),
    ("CalendarEvent", DataKind::CalendarEvent),
];

/// The handle of the task. Dropping it ends the task.
pub(super) struct Follower {
    states: watch::Receiver<Option<SharedTypeStates>>,
    wakes: Arc<Notify>,
    task: AbortHandle,
}

struct Task {
    directory: Directory,
    account: Account,
    scopes: Scopes,
    /// The account as it was last read, but with the states that were passed on.
    last: Option<Snapshot>,
}

impl Follower {
    /// `signal` gets a value after each change of [`Self::states`].
    pub(super) fn start(directory: Directory, account: Account, scopes: Scopes, signal: watch::Sender<()>) -> Self {
        let ((sender, states), wakes) = (watch::channel(None), Arc::<Notify>::default());
        let task = Task {
            directory,
            account,
            scopes,
            last: None,
        };
        let task = tokio::spawn(task.run(wakes.clone(), sender, signal)).abort_handle();
        Self { states, wakes, task }
    }

    /// `None` until the account's group has answered.
    pub(super) fn states(&self) -> Option<SharedTypeStates> {
        self.states.borrow().clone()
    }

    /// Makes the task read the account, although that has not changed.
    pub(super) fn wake(&self) {
        self.wakes.notify_one();
    }
}

impl Drop for Follower {
    fn drop(&mut self) {
        self.task.abort();
    }
}

impl Task {
    async fn run(
        mut self,
        wakes: Arc<Notify>,
        states: watch::Sender<Option<SharedTypeStates>>,
        signal: watch::Sender<()>,
    ) {
        let (mut feed, mut freshness) = (self.account.subscribe_changes(), Freshness::Latest);
        loop {
            while let Some(notification) = feed.try_next() {
                if notification == FeedNotification::Lagged {
                    freshness = Freshness::Latest;
                }
            }
            // Boxed, so that it does not enlarge the future of an idle task.
            let read = match Box::pin(self.read(freshness)).await {
                Ok(read) => Some(read),
                Err(Failure(error)) => {
                    tracing::debug!(error = %error.description, "failed to read a shared account for push, will retry");
                    sleep(JMAP_PUSH_CHECK_INTERVAL).await;
                    freshness = Freshness::Latest;
                    continue;
                }
            };
            let is_new = *states.borrow() != read;
            if is_new {
                states.send_replace(read);
                signal.send_replace(());
            }
            freshness = tokio::select! {
                notification = feed.next() => match notification {
                    Some(FeedNotification::Changed(_)) => Freshness::Seen,
                    Some(FeedNotification::Lagged) => Freshness::Latest,
                    None => return,
                },
                () = wakes.notified() => Freshness::Seen,
            };
        }
    }

    /// The states to pass on.
    async fn read(&mut self, freshness: Freshness) -> Result<SharedTypeStates> {
        let mut current = Snapshot::read(&self.directory, &self.account, self.scopes, freshness).await?;
        if let Some(last) = self.last.as_ref().filter(|_| !current.view.reads_all()) {
            let mut visible = self.visible_mail_changes(last, &current).await?;
            let contacts = [last, &current].map(|it| it.heads.contacts);
            let calendars = [last, &current].map(|it| it.heads.calendars);
            if self.scopes.has_contacts {
                visible.extend(self.visible_changes([DataKind::Book, DataKind::Card], contacts).await?);
            }
            if self.scopes.has_calendars {
                visible.extend(
                    self.visible_changes([DataKind::Calendar, DataKind::CalendarEvent], calendars)
                        .await?,
                );
            }
            for (name, kind) in FILTERED_TYPES {
                let version = version_of(&current.view, kind);
                let has_same_version = version.is_some() && version == version_of(&last.view, kind);
                if (has_same_version || !visible.contains(&kind))
                    && last.view.format(kind) == current.view.format(kind)
                    && let Some(state) = last.types.get(name)
                {
                    current.types.insert(name.to_owned(), state.clone());
                }
            }
        }
        let current = self.last.insert(current);
        let mut states = SharedTypeStates::new();
        for (name, text) in current.types.clone() {
            let filtered = FILTERED_TYPES.into_iter().find(|(other, _)| *other == name);
            let version = filtered.and_then(|(_, kind)| version_of(&current.view, kind));
            let version = version.unwrap_or_else(|| text.clone());
            states.insert(name, SharedState { text, version });
        }
        Ok(states)
    }

    async fn visible_mail_changes(&self, last: &Snapshot, current: &Snapshot) -> Result<BTreeSet<DataKind>> {
        use DataKind::{Delivery, Email, Mailbox, Thread};
        let (old, new) = (&last.heads.log, &current.heads.log);
        let account = self.account.with_log_scope(current.view.rights.readable_mailboxes());
        let entries = if old.last.epoch == new.last.epoch {
            account.log_entries(old.last, new.last.position).await
        } else {
            Err(Rejection::ChangesUnknown.into())
        };
        let entries = match entries {
            Err(StoreError::Rejected(Rejection::ChangesUnknown)) => vec![LogEntry::Gap],
            entries => entries?,
        };
        let mut kinds = BTreeSet::new();
        for entry in entries {
            let changed: &[DataKind] = match entry {
                LogEntry::Copy(_, Some(before), Some(after)) if before.counts_like(&after) => &[Email],
                LogEntry::Copy(_, Some(_), Some(_)) => &[Email, Mailbox],
                LogEntry::Copy(_, Some(_), None) => &[Email, Mailbox, Thread],
                LogEntry::Copy(_, None, _) | LogEntry::Gap => &[Email, Mailbox, Thread, Delivery],
                // The format of the state covers the visible properties of mailboxes.
                LogEntry::Mailbox(..) | LogEntry::Object(..) | LogEntry::Hidden => &[],
            };
            kinds.extend(changed);
        }
        if old.state(Delivery) == new.state(Delivery) {
            kinds.remove(&Delivery);
        }
        Ok(kinds)
    }

    /// Whether the person can see a change of the collections of one kind, or of their items, between two heads.
    async fn visible_changes(
        &self,
        [collection, item]: [DataKind; 2],
        heads: [Option<CollectionsHead>; 2],
    ) -> Result<BTreeSet<DataKind>> {
        let [mut reached, newest] = heads.map(|head| head.unwrap_or_default().last);
        let mut kinds = BTreeSet::new();
        while reached != newest {
            let changes = match self
                .account
                .collections(collection_kind(item))
                .changes(reached, newest)
                .await
            {
                Err(StoreError::Rejected(Rejection::ChangesUnknown)) => Vec::new(),
                changes => changes?,
            };
            if changes.is_empty() {
                return Ok([collection, item].into());
            }
            (reached.epoch, reached.position) = (newest.epoch, reached.position + changes.len() as u64);
            kinds.extend(changes.iter().filter_map(|change| match change {
                CollectionChange::Collection(..) => Some(collection),
                CollectionChange::Item(..) => Some(item),
                CollectionChange::Hidden => None,
            }));
        }
        Ok(kinds)
    }
}

/// The version of one of [`FILTERED_TYPES`]. `None` for a reader of the whole account, whose states serve as versions.
fn version_of(view: &View, kind: DataKind) -> Option<String> {
    let versions = view.versions?;
    let position = match kind {
        DataKind::Book | DataKind::Card => versions.contacts,
        DataKind::Calendar | DataKind::CalendarEvent => versions.calendars,
        DataKind::Delivery => versions.arrivals,
        _ => versions.messages,
    };
    Some(view.format(kind).format(LogState { epoch: 0, position }))
}
