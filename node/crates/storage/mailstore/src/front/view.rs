//! A session's view of a selected mailbox: its messages in UID order, numbered from 1, as reported to the client (RFC 3501,
//! section 7.4.1).
//!
//! Invariants
//! - Sequence numbers change only in [`MailboxView::sync`]. Removals change them only when the sync may report expunges.
//! - `entries` ascend by UID. An expunge that may not be reported yet is held back; its message stays in the view (M11).
//! - `synced.position` only grows: every change up to that position is in the view or held back.
//! - A message is recent in at most one view of the cluster that was opened with [`SelectMode::ReadWrite`] (M8).
//! - `entries` is a version of the node's [shared list](super::shared_list). A view has unshared chunks only while it holds back
//!   expunges, or while it hides a message that reappeared below its highest UID when the group was recovered.

use std::ops::Range;
use std::sync::Arc;
use std::time::Duration;

use mail_model::{Keyword, MailboxId, ModSeq, SeqNum, Uid};

use super::message_list::Difference;
use super::shared_list::{ListVersion, SharedList};
use super::updates::seq_at;
use super::{Account, Freshness, MessageList, StoreError, Updates, ViewEntry};
use crate::command::{AdvanceRecent, ClaimedRecent};
use crate::limits::RECENT_CLAIM_TIMEOUT;
use crate::query::{MailboxRef, Selected};
use crate::rejection::Rejection;

/// SELECT or EXAMINE.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SelectMode {
    /// SELECT: claims `\Recent`.
    ReadWrite,
    /// EXAMINE: shows `\Recent` without claiming it.
    ReadOnly,
}

/// Whether a sync may report expunges: not during FETCH, STORE and SEARCH (RFC 3501, section 7.4.1).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Expunges {
    /// Report them.
    Report,
    /// Hold them back for a later sync.
    HoldBack,
}

/// One session's view of a selected mailbox.
pub struct MailboxView {
    account: Account,
    mode: SelectMode,
    selected: Selected,
    list: Arc<SharedList>,
    /// The version of the last sync.
    synced: ListVersion,
    /// The messages as they have been reported to the client.
    entries: MessageList,
    /// Whether the client supports `\Recent`. If not, the view leaves that flag for other sessions to claim.
    supports_recent: bool,
    /// UIDs that are recent in this session, ascending; some may not be reported to the client yet.
    recent: Vec<Range<u64>>,
    /// Every change up to here is in `entries`.
    shown_modseq: ModSeq,
    /// One above the highest UID that was assigned before the view opened, or has been in `entries` since.
    uid_next: u64,
    reports_modseqs: bool,
}

impl Account {
    /// Opens a view of everything that any node acknowledged before.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn select(&self, mailbox: impl Into<MailboxRef>, mode: SelectMode) -> Result<MailboxView, StoreError> {
        self.open_view(mailbox.into(), mode, true).await
    }

    /// Like [`Account::select`], for an IMAP4rev2 client: the view neither shows nor claims `\Recent`.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn select_without_recent(
        &self,
        mailbox: impl Into<MailboxRef>,
        mode: SelectMode,
    ) -> Result<MailboxView, StoreError> {
        self.open_view(mailbox.into(), mode, false).await
    }

    async fn open_view(
        &self,
        mailbox: MailboxRef,
        mode: SelectMode,
        supports_recent: bool,
    ) -> Result<MailboxView, StoreError> {
        // `\Recent` is the owner's.
        let supports_recent = supports_recent && !self.is_shared();
        let selected = self.mailbox(mailbox, Freshness::Latest).await?;
        if selected.info.no_select {
            return Err(Rejection::NotSelectable.into());
        }
        let (mailbox, uid_next) = (selected.info.id, selected.info.uid_next);
        let list = self.store().shared_list(self.id(), mailbox);
        let recent_mode = supports_recent.then_some(mode);
        let claim = self.claim_recent(mailbox, recent_mode, selected.info.first_recent..uid_next);
        let (synced, claimed) = tokio::join!(list.open(self, &selected), claim);
        let synced = synced?;
        let mut view = MailboxView {
            account: self.clone(),
            mode,
            selected,
            list,
            entries: synced.entries.clone(),
            shown_modseq: synced.position.modseq,
            uid_next: uid_next.max(uid_end(&synced.entries)),
            reports_modseqs: false,
            synced,
            supports_recent,
            recent: Vec::new(),
        };
        view.mark_recent(claimed);
        if view.synced_modseq() > view.selected.info.highest_modseq {
            // The mailbox has changed meanwhile, and may have new keywords and messages.
            view.selected = self.mailbox(mailbox, Freshness::Seen).await?;
            // The row may be newer than the list by now, and UIDNEXT must not skip a message that the view lacks.
            view.selected.info.uid_next = view.uid_next;
            let uids = view.selected.info.first_recent.max(uid_next)..uid_end(&view.entries);
            view.mark_recent(self.claim_recent(mailbox, recent_mode, uids).await);
        }
        view.cache_list();
        Ok(view)
    }

    /// Determines which of `uids` are recent in a session. After a timeout, or without a `mode`, none are: they stay recent for
    /// another session.
    async fn claim_recent(
        &self,
        mailbox: MailboxId,
        mode: Option<SelectMode>,
        uids: Range<u64>,
    ) -> Option<ClaimedRecent> {
        if uids.is_empty() {
            return None;
        }
        if mode? == SelectMode::ReadOnly {
            return Some(ClaimedRecent {
                from: uids.start,
                to: uids.end,
            });
        }
        let account = self.id();
        self.claim_with_timeout(AdvanceRecent { account, mailbox }, RECENT_CLAIM_TIMEOUT)
            .await
    }

    async fn claim_with_timeout(&self, command: AdvanceRecent, timeout: Duration) -> Option<ClaimedRecent> {
        let claimed = self.run_with(command, None, &[], timeout).await;
        let log = |error: &StoreError| {
            let group = self.group();
            tracing::debug!(%group, %error, "failed to claim recent messages, leaving them to another session");
        };
        claimed.inspect_err(log).ok()
    }
}

/// One above the highest UID of a list.
fn uid_end(entries: &MessageList) -> u64 {
    entries.last().map_or(0, |last| u64::from(last.uid.get()) + 1)
}

impl MailboxView {
    /// What SELECT reports in addition to the messages. The counts are from the time at which the view was opened.
    #[must_use]
    pub fn selected(&self) -> &Selected {
        &self.selected
    }

    /// The mailbox.
    #[must_use]
    pub fn mailbox(&self) -> MailboxId {
        self.selected.info.id
    }

    /// How the mailbox was opened.
    #[must_use]
    pub fn mode(&self) -> SelectMode {
        self.mode
    }

    /// The account.
    #[must_use]
    pub fn account(&self) -> &Account {
        &self.account
    }

    /// Keywords by their numbers; those of every entry are among them.
    #[must_use]
    pub fn keywords(&self) -> &[Keyword] {
        &self.selected.keywords
    }

    /// All messages; number n is entry n - 1.
    #[must_use]
    pub fn entries(&self) -> &MessageList {
        &self.entries
    }

    /// How many messages there are: EXISTS.
    #[must_use]
    pub fn exists(&self) -> u32 {
        u32::try_from(self.entries.len()).unwrap_or(u32::MAX)
    }

    /// How many messages are recent: RECENT.
    #[must_use]
    pub fn recent(&self) -> u32 {
        let count_below = |end: u64| self.entries.count_below(end);
        let count: usize = self
            .recent
            .iter()
            .map(|uids| count_below(uids.end) - count_below(uids.start))
            .sum();
        u32::try_from(count).unwrap_or(u32::MAX)
    }

    /// Whether a message is `\Recent` in this session.
    #[must_use]
    pub fn is_recent(&self, uid: Uid) -> bool {
        let uid = u64::from(uid.get());
        self.recent.iter().any(|uids| uids.contains(&uid))
    }

    /// The first message without `\Seen`: UNSEEN of SELECT.
    #[must_use]
    pub fn first_unseen(&self) -> Option<SeqNum> {
        self.entries.first_unseen().and_then(seq_at)
    }

    /// The message with a number.
    #[must_use]
    pub fn entry(&self, seq: SeqNum) -> Option<ViewEntry<'_>> {
        self.entries.get(seq.get() as usize - 1)
    }

    /// The number of a UID.
    #[must_use]
    pub fn seq_of(&self, uid: Uid) -> Option<SeqNum> {
        self.entries.position(uid).and_then(seq_at)
    }

    /// Whether the message is expunged but not yet reported to the client.
    #[must_use]
    pub fn is_held_back(&self, uid: Uid) -> bool {
        let live = &self.synced.entries;
        !self.entries.is_clone_of(live) && live.position(uid).is_none() && self.entries.position(uid).is_some()
    }

    /// Every change up to here is in the view, or held back.
    #[must_use]
    pub fn synced_modseq(&self) -> ModSeq {
        self.synced.position.modseq
    }

    /// HIGHESTMODSEQ: every change up to here is in the view. It is below every expunge that is held back.
    #[must_use]
    pub fn highest_modseq(&self) -> ModSeq {
        self.shown_modseq
    }

    /// UIDNEXT; 2^32 when all UIDs are used. It never skips a message that the view has yet to show.
    #[must_use]
    pub fn uid_next(&self) -> u64 {
        self.uid_next
    }

    /// Stops showing and claiming `\Recent`, as if the view had been opened with [`Account::select_without_recent`].
    pub fn disable_recent(&mut self) {
        (self.supports_recent, self.recent) = (false, Vec::new());
    }

    /// The mode in which the view obtains `\Recent`; `None` if it never does.
    pub(super) fn recent_mode(&self) -> Option<SelectMode> {
        self.supports_recent.then_some(self.mode)
    }

    /// Makes later syncs also read the modseqs of messages whose flags changed.
    pub fn report_modseqs(&mut self) {
        self.reports_modseqs = true;
    }

    /// Brings the view up to date and returns the updates for the client.
    ///
    /// # Errors
    /// See [`StoreError`]. The view is unchanged and can be synced again. `NoSuchMailbox` if the mailbox was deleted.
    pub async fn sync(&mut self, freshness: Freshness, expunges: Expunges) -> Result<Updates, StoreError> {
        let (account, mailbox) = (&self.account, self.mailbox());
        let refreshed = self.list.refresh(account, freshness).await?;
        // Boxed, so that it does not enlarge the future of an idle session.
        let modseqs = if self.reports_modseqs {
            Box::pin(self.modseqs_in(&refreshed.version)).await?
        } else {
            Vec::new()
        };
        let keywords_before = self.selected.keywords.len();
        if refreshed
            .keyword_count
            .is_none_or(|keywords| keywords > keywords_before)
        {
            self.selected.keywords = account.mailbox(mailbox, Freshness::Seen).await?.keywords;
        }
        let end = uid_end(&refreshed.version.entries);
        let claimed = if end > uid_end(&self.entries) {
            account
                .claim_recent(mailbox, self.recent_mode(), refreshed.first_recent..end)
                .await
        } else {
            None
        };
        self.synced = refreshed.version;
        let mut updates = self.apply_synced(claimed, expunges);
        updates.has_new_keywords = self.selected.keywords.len() > keywords_before;
        updates.modseqs = modseqs;
        if expunges == Expunges::Report || self.entries.is_clone_of(&self.synced.entries) {
            self.shown_modseq = self.synced_modseq();
        }
        self.uid_next = self.uid_next.max(end);
        Ok(updates)
    }

    /// The modseqs of the messages whose flags differ in `newer`.
    async fn modseqs_in(&self, newer: &ListVersion) -> Result<Vec<(Uid, ModSeq)>, StoreError> {
        let max_modseq = newer.position.modseq;
        let changed = self
            .entries
            .differences(&newer.entries)
            .filter_map(|difference| match difference {
                Difference::Changed(_, entry) => Some((entry.uid, max_modseq)),
                Difference::Added(_) | Difference::Removed(..) => None,
            });
        let mut changed: Vec<_> = changed.collect();
        if !changed.is_empty() {
            let history = self
                .account
                .history(self.mailbox(), self.synced_modseq(), |_| false)
                .await?;
            for (uid, modseq) in &mut changed {
                *modseq = history
                    .modseq_of(*uid)
                    .map_or(max_modseq, |stored| stored.min(max_modseq));
            }
        }
        Ok(changed)
    }

    pub(super) fn mark_recent(&mut self, claimed: Option<ClaimedRecent>) {
        let Some(claimed) = claimed.filter(|claimed| claimed.from < claimed.to) else {
            return;
        };
        match self.recent.last_mut() {
            Some(last) if claimed.from <= last.end => last.end = last.end.max(claimed.to),
            _ => self.recent.push(claimed.from..claimed.to),
        }
    }

    /// Caches the list for the next view of its mailbox.
    fn cache_list(&self) {
        self.account.store().cache_list(self.account.id(), &self.list);
    }

    /// Applies those changes of `synced` that may be reported to the client.
    fn apply_synced(&mut self, claimed: Option<ClaimedRecent>, expunges: Expunges) -> Updates {
        let mut updates = Updates::default();
        let (shown, live) = (&self.entries, &self.synced.entries);
        if shown.is_clone_of(live) {
            return updates;
        }
        let (recent_before, end) = (self.recent(), uid_end(shown));
        let may_report = |difference: &Difference<'_>| match difference {
            Difference::Added(entry) => u64::from(entry.uid.get()) >= end,
            Difference::Changed(..) => true,
            Difference::Removed(..) => expunges == Expunges::Report,
        };
        let (mut removed, mut has_grown, mut reports_all) = (0, false, true);
        for difference in shown.differences(live) {
            match difference {
                _ if !may_report(&difference) => reports_all = false,
                Difference::Added(_) => has_grown = true,
                Difference::Changed(position, _) => updates.flags.push(position - removed),
                Difference::Removed(position, _) => {
                    updates.expunged.push(position);
                    removed += 1;
                }
            }
        }
        updates.previous_list = (removed > 0).then(|| shown.clone());
        self.entries = if reports_all {
            live.clone()
        } else {
            let reported = shown.differences(live).filter(may_report);
            shown.edited(reported.map(Difference::edit)).sharing_with(live)
        };
        self.mark_recent(claimed);
        updates.exists = has_grown.then(|| self.exists());
        updates.recent = Some(self.recent()).filter(|recent| *recent != recent_before);
        updates
    }
}

impl Drop for MailboxView {
    fn drop(&mut self) {
        self.cache_list();
    }
}
