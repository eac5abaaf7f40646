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
//! - The list is the same for all who may read the mailbox. Each use begins with a query, which checks the rights of its session.
//! - A session that fails or is cancelled publishes nothing. It never waits for its client while it holds the permit.
//!
//! Must not know: what a session has reported to its client.

use std::borrow::Cow;

use futures::stream::{self, StreamExt, TryStreamExt};
use mail_model::{MailboxId, ModSeq};
use parking_lot::{Mutex, MutexGuard};
use tokio::sync::Semaphore;

use super::message_list::{Difference, Edit, ListBuilder};
use super::{Account, Freshness, MessageList, StoreError, ViewEntry};
use crate::limits::{CATCH_UP_DIVISOR, CATCH_UP_PAGES, LOAD_CONCURRENCY, PAGE_ROWS};
use crate::query::{Changes, GetChanges, Position, Selected};

/// The messages of a mailbox with every change up to `position`, and no later change.
#[derive(Clone, Default)]
pub struct ListVersion {
    /// The messages.
    pub entries: MessageList,
    /// The position up to which the list includes all changes.
    pub position: Position,
}

impl ListVersion {
    /// Returns this version with a page of changes applied. The page must begin at `position` or earlier.
    fn with_changes(&self, changes: &Changes) -> Result<Self, StoreError> {
        let changed = changes.changed()?;
        let put = changed.iter().map(|(uid, hot)| Edit::Put(ViewEntry::new(*uid, hot)));
        let removed = changes.vanished.iter().copied().map(Edit::Remove);
        Ok(Self {
            entries: self.entries.edited(put.chain(removed)),
            position: changes.end_position,
        })
    }
}

/// The result of refreshing the list.
pub(super) struct RefreshedList {
    pub(super) version: ListVersion,
    /// How many keywords the mailbox has at that version. `None` if the session has to query the group for that number.
    pub(super) keyword_count: Option<usize>,
    /// See [`crate::query::MailboxInfo::first_recent`].
    pub(super) first_recent: u64,
}

#[derive(Default)]
struct State {
    latest: Option<ListVersion>,
    /// The number of failed loads, and the last error.
    failure_count: u64,
    last_error: Option<StoreError>,
}

/// The shared, versioned message list of one mailbox.
pub struct SharedList {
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
        self.state.lock()
    }

    pub(super) fn mailbox(&self) -> MailboxId {
        self.mailbox
    }

    pub(super) fn latest(&self) -> Option<ListVersion> {
        self.state().latest.clone()
    }

    fn latest_if_at_least(&self, min_position: Position) -> Option<ListVersion> {
        self.latest().filter(|latest| latest.position >= min_position)
    }

    /// Publishes `version` if it is newer, and returns the latest version.
    fn publish(&self, version: ListVersion) -> ListVersion {
        let latest = &mut self.state().latest;
        latest.take_if(|latest| latest.position < version.position);
        latest.get_or_insert(version).clone()
    }

    /// A version that is at least as new as the mailbox's row.
    pub(super) async fn open(&self, account: &Account, selected: &Selected) -> Result<ListVersion, StoreError> {
        let min_position = Position::after(selected.info.highest_modseq);
        if let Some(version) = self.latest_if_at_least(min_position) {
            return Ok(version);
        }
        let failures = self.state().failure_count;
        let _permit = self.load_permit.acquire().await;
        // If the group is unreachable, waiting sessions share the error instead of timing out one after another.
        if let Some(failure) = self.failure_after(failures) {
            return Err(failure);
        }
        let result = self.read(account, selected).await;
        result.map(|version| self.publish(version)).inspect_err(|error| {
            // A rejection may concern only the rights of this session.
            if error.rejection().is_none() {
                let mut state = self.state();
                state.failure_count += 1;
                state.last_error = Some(error.clone());
            }
        })
    }

    fn failure_after(&self, failures: u64) -> Option<StoreError> {
        let state = self.state();
        state.last_error.clone().filter(|_| state.failure_count > failures)
    }

    /// Brings the list up to date.
    pub(super) async fn refresh(&self, account: &Account, freshness: Freshness) -> Result<RefreshedList, StoreError> {
        let previous = self.latest().unwrap_or_default();
        let changes = self.changes(account, previous.position, freshness).await?;
        let (through, keywords, first_recent) = (changes.end_position, changes.keyword_count, changes.first_recent);
        let version = if changes.has_more || changes.has_gap_after(previous.position) {
            drop((previous, changes));
            // Boxed, so that it does not enlarge the future of an idle session.
            Box::pin(self.reopen(account)).await?
        } else {
            match self.latest().unwrap_or(previous) {
                latest if latest.position >= through => latest,
                latest => self.publish(latest.with_changes(&changes)?),
            }
        };
        Ok(RefreshedList {
            keyword_count: (version.position == through).then_some(keywords as usize),
            version,
            first_recent,
        })
    }

    async fn reopen(&self, account: &Account) -> Result<ListVersion, StoreError> {
        let selected = account.mailbox(self.mailbox, Freshness::Seen).await?;
        self.open(account, &selected).await
    }

    async fn changes(&self, account: &Account, since: Position, freshness: Freshness) -> Result<Changes, StoreError> {
        let query = GetChanges {
            account: account.id(),
            mailbox: self.mailbox,
            since,
            modseqs_only: false,
        };
        account.query(freshness, query).await
    }

    /// Reads the changes since the version in memory or on disk, or else the whole mailbox. The caller holds the permit.
    async fn read(&self, account: &Account, selected: &Selected) -> Result<ListVersion, StoreError> {
        let info = &selected.info;
        let old = match self.latest() {
            None => account.store().saved_view(account.id(), info).await,
            latest => latest,
        };
        let Some(old) = old else {
            return self.load(account, selected).await;
        };
        if old.position >= Position::after(info.highest_modseq) {
            return Ok(old);
        }
        let pages = CATCH_UP_PAGES.max(info.messages as usize / CATCH_UP_DIVISOR / PAGE_ROWS);
        if let Some(version) = self.catch_up(account, old.clone(), pages).await? {
            return Ok(version);
        }
        let ListVersion {
            entries,
            position: known,
        } = self.load(account, selected).await?;
        // Sessions may still show the old version. The new one shares with it what has not changed.
        let entries = old
            .entries
            .edited(old.entries.differences(&entries).map(Difference::edit));
        Ok(ListVersion {
            entries,
            position: known,
        })
    }

    /// Applies the changes since `version`. Returns `None` if there are more than `pages` pages of changes, or if the group no
    /// longer has the tombstones of some expunges among them.
    async fn catch_up(
        &self,
        account: &Account,
        mut version: ListVersion,
        pages: usize,
    ) -> Result<Option<ListVersion>, StoreError> {
        for _ in 0..pages {
            let changes = self.changes(account, version.position, Freshness::Seen).await?;
            if changes.has_gap_after(version.position) {
                break;
            }
            version = version.with_changes(&changes)?;
            if !changes.has_more {
                return Ok(Some(version));
            }
        }
        Ok(None)
    }

    /// Reads all messages, and then what has changed meanwhile.
    async fn load(&self, account: &Account, selected: &Selected) -> Result<ListVersion, StoreError> {
        let mut info = Cow::Borrowed(&selected.info);
        loop {
            let (entries, highest_modseq) = self.load_parts(account, info.uid_next).await?;
            let position = Position::after(info.highest_modseq);
            let version = ListVersion { entries, position };
            // A newer row may have a keyword that the mailbox did not have at `position`. And a message that was expunged during
            // the load is already missing, so no later sync would report it to a QRESYNC client.
            if highest_modseq <= position.modseq
                && version.entries.len() == info.messages as usize
                && self.latest().is_none()
            {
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
        let parts = stream::iter(load_ranges(uid_next)).map(|(from, to)| self.load_part(account, from, to));
        let mut parts = parts.buffered(LOAD_CONCURRENCY);
        let (mut builder, mut highest_modseq) = (ListBuilder::default(), ModSeq::default());
        while let Some((part, modseq)) = parts.try_next().await? {
            builder.append(part);
            highest_modseq = highest_modseq.max(modseq);
        }
        Ok((builder.finish(), highest_modseq))
    }

    /// Loads one UID range. Also returns the highest modseq among its messages.
    async fn load_part(&self, account: &Account, from: u32, to: u32) -> Result<(ListBuilder, ModSeq), StoreError> {
        let (mut part, mut highest_modseq) = (ListBuilder::default(), ModSeq::default());
        let mut from = Some(from);
        while let Some(page_start) = from.filter(|page_start| *page_start <= to) {
            let page = account.hot_page(self.mailbox, page_start, to).await?;
            part.reserve(page.len as usize);
            for message in page.messages() {
                let (uid, hot) = message?;
                part.push(ViewEntry::new(uid, &hot));
                highest_modseq = highest_modseq.max(hot.modseq);
            }
            from = page.next;
        }
        Ok((part, highest_modseq))
    }
}

/// First and last UIDs of the parts in which a mailbox is loaded.
fn load_ranges(uid_next: u64) -> Vec<(u32, u32)> {
    let assigned_uids = u32::try_from(uid_next.saturating_sub(1)).unwrap_or(0) as usize;
    let width = (assigned_uids / LOAD_CONCURRENCY).max(PAGE_ROWS);
    let starts: Vec<usize> = (0..LOAD_CONCURRENCY).map(|part| part * width).collect();
    let starts = starts
        .into_iter()
        .filter(|start| *start == 0 || start + PAGE_ROWS <= assigned_uids);
    let starts: Vec<u32> = starts.filter_map(|start| u32::try_from(start).ok()).collect();
    let ends = starts.iter().skip(1).map(|next| next - 1).chain([u32::MAX]);
    starts.iter().copied().zip(ends).collect()
}
