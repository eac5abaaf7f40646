//! A mailbox's message list, which all sessions of a node share and bring up to date.
//!
//! | the list | a session that needs it |
//! |---|---|
//! | is less than a page of changes behind | reads that page and publishes the result, unless another session was faster |
//! | is not loaded, further behind, or older than the tombstones | acquires the load permit, then reads what is still missing |
//!
//! Invariants
//! - A published version never changes, and is replaced only by a version with a higher `position`.
//! - A version is published only after the last page of changes has been applied. Before that, it may lack a message below its
//!   highest UID.
//! - A session that fails or is cancelled publishes nothing. It never waits for its client while it holds the permit.
//!
//! Must not know: what a session has reported to its client.

use std::borrow::Cow;
use std::sync::{Mutex, MutexGuard, PoisonError};

use futures::stream::{self, StreamExt, TryStreamExt};
use mail_model::{MailboxId, ModSeq};
use tokio::sync::Semaphore;

use super::message_list::{Difference, Edit, ListBuilder};
use super::{Account, Freshness, MessageList, StoreError, ViewEntry};
use crate::limits::{CATCH_UP_PAGES, CATCH_UP_PART, LOADS_AT_ONCE, PAGE_ROWS};
use crate::query::{Changes, GetChanges, Position, Selected};

/// The messages of a mailbox with every change up to `position`, and no later change.
#[derive(Clone, Default)]
pub(super) struct Version {
    pub(super) entries: MessageList,
    pub(super) known: Position,
}

impl Version {
    /// Returns this version with a page of changes applied. The page must begin at `position` or earlier.
    fn after(&self, changes: &Changes) -> Result<Self, StoreError> {
        let changed = changes.changed()?;
        let put = changed.iter().map(|(uid, hot)| Edit::Put(ViewEntry::new(*uid, hot)));
        let removed = changes.vanished.iter().copied().map(Edit::Remove);
        Ok(Self {
            entries: self.entries.edited(put.chain(removed)),
            known: changes.through,
        })
    }
}

/// The result of refreshing the list.
pub(super) struct RefreshedList {
    pub(super) version: Version,
    /// How many keywords the mailbox has at that version. `None` if the session has to query the group for that number.
    pub(super) keywords: Option<usize>,
    /// See [`crate::query::MailboxInfo::first_recent`].
    pub(super) first_recent: u64,
}

#[derive(Default)]
struct State {
    latest: Option<Version>,
    /// The number of failed loads, and the last error.
    failures: u64,
    failure: Option<StoreError>,
}

/// The shared, versioned message list of one mailbox.
pub(super) struct SharedList {
    mailbox: MailboxId,
    state: Mutex<State>,
    load_permit: Semaphore,
}

impl SharedList {
    pub(super) fn new(mailbox: MailboxId) -> Self {
        Self {
            mailbox,
            state: Mutex::default(),
            load_permit: Semaphore::new(1),
        }
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn mailbox(&self) -> MailboxId {
        self.mailbox
    }

    pub(super) fn latest(&self) -> Option<Version> {
        self.state().latest.clone()
    }

    fn at_least(&self, wanted: Position) -> Option<Version> {
        self.latest().filter(|latest| latest.known >= wanted)
    }

    /// Publishes `version` if it is newer, and returns the latest version.
    fn publish(&self, version: Version) -> Version {
        let latest = &mut self.state().latest;
        latest.take_if(|latest| latest.known < version.known);
        latest.get_or_insert(version).clone()
    }

    /// A version that is at least as new as the mailbox's row.
    pub(super) async fn open(&self, account: &Account, selected: &Selected) -> Result<Version, StoreError> {
        let wanted = Position::after(selected.info.highest_modseq);
        if let Some(version) = self.at_least(wanted) {
            return Ok(version);
        }
        let failures = self.state().failures;
        let _permit = self.load_permit.acquire().await;
        // If the group is unreachable, waiting sessions share the error instead of timing out one after another.
        if let Some(failure) = self.failure_after(failures) {
            return Err(failure);
        }
        let read = self.read(account, selected).await;
        read.map(|version| self.publish(version)).inspect_err(|error| {
            let mut state = self.state();
            state.failures += 1;
            state.failure = Some(error.clone());
        })
    }

    fn failure_after(&self, failures: u64) -> Option<StoreError> {
        let state = self.state();
        state.failure.clone().filter(|_| state.failures > failures)
    }

    /// Brings the list up to date.
    pub(super) async fn refresh(&self, account: &Account, freshness: Freshness) -> Result<RefreshedList, StoreError> {
        let before = self.latest().unwrap_or_default();
        let changes = self.changes(account, before.known, freshness).await?;
        let (through, keywords, first_recent) = (changes.through, changes.keywords, changes.first_recent);
        let version = if changes.more || changes.has_gap_after(before.known) {
            drop((before, changes));
            // Boxed, so that it does not enlarge the future of an idle session.
            Box::pin(self.reopen(account)).await?
        } else {
            match self.latest().unwrap_or(before) {
                latest if latest.known >= through => latest,
                latest => self.publish(latest.after(&changes)?),
            }
        };
        Ok(RefreshedList {
            keywords: (version.known == through).then_some(keywords as usize),
            version,
            first_recent,
        })
    }

    async fn reopen(&self, account: &Account) -> Result<Version, StoreError> {
        let selected = account.mailbox(self.mailbox, Freshness::Seen).await?;
        self.open(account, &selected).await
    }

    async fn changes(&self, account: &Account, since: Position, freshness: Freshness) -> Result<Changes, StoreError> {
        let query = GetChanges {
            account: account.id(),
            mailbox: self.mailbox,
            since,
        };
        account.query(freshness, query).await
    }

    /// Reads the changes since the version in memory or on disk, or else the whole mailbox. The caller holds the permit.
    async fn read(&self, account: &Account, selected: &Selected) -> Result<Version, StoreError> {
        let info = &selected.info;
        let old = match self.latest() {
            None => account.store().saved_view(account.id(), info).await,
            latest => latest,
        };
        let Some(old) = old else {
            return self.load(account, selected).await;
        };
        if old.known >= Position::after(info.highest_modseq) {
            return Ok(old);
        }
        let pages = CATCH_UP_PAGES.max(info.messages as usize / CATCH_UP_PART / PAGE_ROWS);
        if let Some(version) = self.catch_up(account, old.clone(), pages).await? {
            return Ok(version);
        }
        let Version { entries, known } = self.load(account, selected).await?;
        // Sessions may still show the old version. The new one shares with it what has not changed.
        let entries = old
            .entries
            .edited(old.entries.differences(&entries).map(Difference::edit));
        Ok(Version { entries, known })
    }

    /// Applies the changes since `version`. Returns `None` if there are more than `pages` pages of changes, or if the group no
    /// longer has the tombstones of some expunges among them.
    async fn catch_up(
        &self,
        account: &Account,
        mut version: Version,
        pages: usize,
    ) -> Result<Option<Version>, StoreError> {
        for _ in 0..pages {
            let changes = self.changes(account, version.known, Freshness::Seen).await?;
            if changes.has_gap_after(version.known) {
                break;
            }
            version = version.after(&changes)?;
            if !changes.more {
                return Ok(Some(version));
            }
        }
        Ok(None)
    }

    /// Reads all messages, and then what has changed meanwhile.
    async fn load(&self, account: &Account, selected: &Selected) -> Result<Version, StoreError> {
        let mut info = Cow::Borrowed(&selected.info);
        loop {
            let (entries, newest) = self.load_parts(account, info.uid_next).await?;
            let known = Position::after(info.highest_modseq);
            let version = Version { entries, known };
            // A newer row may have a keyword that the mailbox did not have at `position`. And a message that was expunged during
            // the load is already missing, so no later sync would report it to a QRESYNC client.
            if newest <= known.modseq && version.entries.len() == info.messages as usize && self.latest().is_none() {
                return Ok(version);
            }
            if let Some(version) = self.catch_up(account, version, usize::MAX).await? {
                return Ok(version);
            }
            // The group has dropped tombstones since the load began, as it does when it is recovered.
            info = Cow::Owned(account.mailbox(self.mailbox, Freshness::Seen).await?.info);
        }
    }

    /// Loads several UID ranges concurrently. UIDs below `uid_next` are already assigned, so only the last range can grow.
    async fn load_parts(&self, account: &Account, uid_next: u64) -> Result<(MessageList, ModSeq), StoreError> {
        let parts = stream::iter(parts(uid_next)).map(|(from, to)| self.load_part(account, from, to));
        let mut parts = parts.buffered(LOADS_AT_ONCE);
        let (mut all, mut newest) = (ListBuilder::default(), ModSeq::default());
        while let Some((part, modseq)) = parts.try_next().await? {
            all.append(part);
            newest = newest.max(modseq);
        }
        Ok((all.finish(), newest))
    }

    /// Loads one UID range. Also returns the highest modseq among its messages.
    async fn load_part(&self, account: &Account, from: u32, to: u32) -> Result<(ListBuilder, ModSeq), StoreError> {
        let (mut part, mut newest) = (ListBuilder::default(), ModSeq::default());
        let mut from = Some(from);
        while let Some(at) = from.filter(|at| *at <= to) {
            let page = account.hot_page(self.mailbox, at, to).await?;
            part.reserve(page.len as usize);
            for message in page.messages() {
                let (uid, hot) = message?;
                part.push(ViewEntry::new(uid, &hot));
                newest = newest.max(hot.modseq);
            }
            from = page.next;
        }
        Ok((part, newest))
    }
}

/// First and last UIDs of the parts in which a mailbox is loaded.
fn parts(uid_next: u64) -> Vec<(u32, u32)> {
    let given = u32::try_from(uid_next.saturating_sub(1)).unwrap_or(0) as usize;
    let width = (given / LOADS_AT_ONCE).max(PAGE_ROWS);
    let starts: Vec<usize> = (0..LOADS_AT_ONCE).map(|part| part * width).collect();
    let starts = starts
        .into_iter()
        .filter(|start| *start == 0 || start + PAGE_ROWS <= given);
    let starts: Vec<u32> = starts.filter_map(|start| u32::try_from(start).ok()).collect();
    let ends = starts.iter().skip(1).map(|next| next - 1).chain([u32::MAX]);
    starts.iter().copied().zip(ends).collect()
}
