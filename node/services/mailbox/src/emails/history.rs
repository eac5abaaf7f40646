//! What has changed since a state (RFC 8620 5.2).
//!
//! Invariant: an object that has changed and changed back counts as updated. A client may have read it in between.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::{EmailId, MailboxId, ThreadId};
use mailstore::record::{ChangeKind, DataKind, LogEntry, LogHead, LogState};
use mailstore::{Account, Rejection, StoreError};

use super::header_threads::replace_threads;
use super::{Catalog, Email};

/// The log between an earlier state of one kind of data and its current state.
pub struct History {
    kind: DataKind,
    since: LogState,
    current: LogState,
    entries: Vec<LogEntry>,
    /// False if a catalog of some mailboxes has lost an email whose header is permanently gone, and with it its thread.
    pub(super) knows_all_threads: bool,
}

/// The objects that differ between two states.
#[derive(Debug, PartialEq, Eq)]
pub struct Changes<Id> {
    /// Each object with what has happened to it.
    pub objects: Vec<(Id, ChangeKind)>,
    /// The newer state.
    pub state: LogState,
    /// Whether that is not the current one.
    pub has_more: bool,
}

impl History {
    /// Reads the entries between `since` and `head`.
    ///
    /// # Errors
    /// `ChangesUnknown` if the log does not have them, or never had that state.
    pub async fn read(account: &Account, head: &LogHead, kind: DataKind, since: LogState) -> Result<Self, StoreError> {
        if since.epoch != head.last.epoch || since.position > head.last.position {
            return Err(Rejection::ChangesUnknown.into());
        }
        let current = head.state(kind);
        let entries = account.log_entries(since, current.position.max(since.position)).await?;
        Ok(Self {
            kind,
            since,
            current,
            entries,
            knows_all_threads: true,
        })
    }

    /// Reads the entries between `since` and `catalog`, with its mailboxes and threads.
    ///
    /// For a catalog of some mailboxes it has no changes of their properties. The log also lists those of the owner's roles and
    /// subscriptions, and of hidden parents.
    ///
    /// # Errors
    /// As [`Self::read`]; `Forbidden` if one of the mailboxes is no longer readable.
    pub async fn of_catalog(
        account: &Account,
        catalog: &Catalog,
        kind: DataKind,
        since: LogState,
    ) -> Result<Self, StoreError> {
        let account = account.with_log_scope(catalog.scope.clone());
        let mut history = Self::read(&account, &catalog.log, kind, since).await?;
        if catalog.scope.is_none() {
            return Ok(history);
        }
        let mut rows = Vec::new();
        for entry in &mut history.entries {
            if matches!(entry, LogEntry::Mailbox(..)) {
                *entry = LogEntry::Hidden;
            }
            if let LogEntry::Copy(id, before, after) = entry {
                for row in [before, after].into_iter().flatten() {
                    rows.push((*id, row));
                }
            }
        }
        history.knows_all_threads = replace_threads(&account, catalog, rows).await?;
        Ok(history)
    }

    /// The first changes of at most `max` emails. `catalog` has to be at the head of this history, as for the following methods.
    #[must_use]
    pub fn emails(&self, catalog: &Catalog, max: usize) -> Option<Changes<EmailId>> {
        let (ids, end) = self.first_ids(max, |entry| match entry {
            LogEntry::Copy(id, ..) => vec![id.email],
            _ => Vec::new(),
        })?;
        let pasts = [0, end].map(|index| self.emails_before(catalog, index));
        let exists_in = |past: &Past, id| past.get(&id).map_or(catalog.email(id).is_some(), Option::is_some);
        Some(self.changes(ids, end, |id| pasts.each_ref().map(|past| exists_in(past, *id))))
    }

    /// The first changes of at most `max` threads. `None` also if a thread is no longer known.
    #[must_use]
    pub fn threads(&self, catalog: &Catalog, max: usize) -> Option<Changes<ThreadId>> {
        if !self.knows_all_threads {
            return None;
        }
        let (ids, end) = self.first_ids(max, |entry| match entry {
            LogEntry::Copy(_, Some(row), None) | LogEntry::Copy(_, None, Some(row)) => vec![row.thread],
            _ => Vec::new(),
        })?;
        let existing = [0, end].map(|index| {
            let past = self.emails_before(catalog, index);
            let has_unchanged_email = |id: &&ThreadId| catalog.thread(**id).any(|email| !past.contains_key(&email.id));
            let unchanged = ids.iter().filter(has_unchanged_email).copied();
            BTreeSet::from_iter(past.values().flatten().map(Email::thread).chain(unchanged))
        });
        Some(self.changes(ids, end, |id| existing.each_ref().map(|threads| threads.contains(id))))
    }

    /// The first changes of at most `max` mailboxes, and whether only their counts have changed.
    #[must_use]
    pub fn mailboxes(&self, catalog: &Catalog, max: usize) -> Option<(Changes<MailboxId>, bool)> {
        let mut seen_threads = BTreeMap::new();
        let (ids, end) = self.first_ids(max, |entry| match entry {
            LogEntry::Mailbox(id, _) => vec![*id],
            LogEntry::Copy(_, Some(before), Some(after)) if before.counts_like(after) => Vec::new(),
            LogEntry::Copy(id, Some(row), _) | LogEntry::Copy(id, _, Some(row)) if self.kind == DataKind::Mailbox => {
                // An email decides whether its thread is unread in other mailboxes too.
                let mailboxes = || {
                    if self.knows_all_threads {
                        BTreeSet::from_iter(catalog.thread(row.thread).flat_map(Email::mailboxes))
                    } else {
                        BTreeSet::from_iter(catalog.mailboxes.keys().copied())
                    }
                };
                let others = seen_threads.entry(row.thread).or_insert_with(mailboxes);
                others.iter().copied().chain([id.mailbox]).collect()
            }
            _ => Vec::new(),
        })?;
        let lifetimes = self.lifetimes(|entry| match entry {
            LogEntry::Mailbox(id, kind) => Some((*id, *kind)),
            _ => None,
        });
        let only_counts = !(self.entries[..end].iter()).any(|entry| matches!(entry, LogEntry::Mailbox(..)));
        Some((self.changes(ids, end, |id| exists_at(&lifetimes, id, end)), only_counts))
    }

    /// The first changes of at most `max` identities or submissions.
    #[must_use]
    pub fn objects(&self, max: usize) -> Option<Changes<String>> {
        let object = |entry: &LogEntry| match entry {
            LogEntry::Object(data, id, kind) if *data == self.kind => Some((id.clone(), *kind)),
            _ => None,
        };
        let (ids, end) = self.first_ids(max, |entry| Vec::from_iter(object(entry).map(|(id, _)| id)))?;
        let lifetimes = self.lifetimes(object);
        Some(self.changes(ids, end, |id| exists_at(&lifetimes, id, end)))
    }

    /// Each email that the entries from `index` on change, as it was before them.
    pub(super) fn emails_before(&self, catalog: &Catalog, index: usize) -> Past {
        let mut past = Past::new();
        for entry in self.entries[index..].iter().rev() {
            if let LogEntry::Copy(id, before, _) = entry {
                let email = past.entry(id.email).or_insert_with(|| catalog.email(id.email).cloned());
                *email = Email::with_copy(email.take(), *id, before.clone(), catalog);
            }
        }
        past
    }

    /// The ids that the first entries concern, and the number of those entries. `None` if one entry concerns more than `max`.
    fn first_ids<Id: Ord>(
        &self,
        max: usize,
        mut ids_of: impl FnMut(&LogEntry) -> Vec<Id>,
    ) -> Option<(BTreeSet<Id>, usize)> {
        let mut ids = BTreeSet::new();
        for (index, entry) in self.entries.iter().enumerate() {
            let new_ids = BTreeSet::from_iter(ids_of(entry).into_iter().filter(|id| !ids.contains(id)));
            if ids.len() + new_ids.len() > max {
                return (!ids.is_empty()).then_some((ids, index));
            }
            ids.extend(new_ids);
        }
        Some((ids, self.entries.len()))
    }

    fn lifetimes<Id: Ord>(&self, object: impl Fn(&LogEntry) -> Option<(Id, ChangeKind)>) -> Lifetimes<Id> {
        let mut lifetimes = Lifetimes::new();
        for (index, entry) in self.entries.iter().enumerate() {
            if let Some((id, kind)) = object(entry) {
                lifetimes.entry(id).or_default().push((index, kind));
            }
        }
        lifetimes
    }

    /// `exists` says whether an object has existed before the first entry, and before the entry `end`.
    fn changes<Id>(&self, ids: BTreeSet<Id>, end: usize, exists: impl Fn(&Id) -> [bool; 2]) -> Changes<Id> {
        let change = |id| match exists(&id) {
            [false, false] => None,
            [false, true] => Some((id, ChangeKind::Created)),
            [true, true] => Some((id, ChangeKind::Updated)),
            [true, false] => Some((id, ChangeKind::Destroyed)),
        };
        let (has_more, position) = (end < self.entries.len(), self.since.position + end as u64);
        Changes {
            objects: ids.into_iter().filter_map(change).collect(),
            state: if has_more {
                LogState { position, ..self.since }
            } else {
                self.current
            },
            has_more,
        }
    }
}

/// Emails as they were; `None` for one that did not exist.
pub(super) type Past = BTreeMap<EmailId, Option<Email>>;

/// The changes of each object, with the index of each entry.
type Lifetimes<Id> = BTreeMap<Id, Vec<(usize, ChangeKind)>>;

/// Whether an object has existed before the first entry, and before the entry `end`.
fn exists_at<Id: Ord>(lifetimes: &Lifetimes<Id>, id: &Id, end: usize) -> [bool; 2] {
    let changes = lifetimes.get(id).map_or(&[][..], Vec::as_slice);
    let at_start = changes.first().is_none_or(|(_, kind)| *kind != ChangeKind::Created);
    let last = changes.iter().rfind(|(index, _)| *index < end);
    [
        at_start,
        last.map_or(at_start, |(_, kind)| *kind != ChangeKind::Destroyed),
    ]
}
