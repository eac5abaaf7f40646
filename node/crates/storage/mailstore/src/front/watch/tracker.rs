//! A node's latest snapshot of all mailboxes of an account. All watches of the account share it, so a change is read once.
//!
//! | the feed says | the tracker reads |
//! |---|---|
//! | nothing | nothing |
//! | messages have changed | the row of that mailbox |
//! | metadata has changed | the names of the entries of that mailbox |
//! | too little for the modseq that a watch asks for | everything |
//! | names, subscriptions, special uses or rights have changed | everything |
//!
//! Invariants
//! - The feed starts before the first read, so no change is missed.
//! - Every change of the account up to `synced_modseq` is in `snapshot` or in `pending`.
//! - An update that fails or is cancelled changes neither `snapshot` nor `pending`.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::Arc;

use mail_model::{EntryName, MailboxId, ModSeq};

use super::{Change, differences};
use crate::event::AccountEvent;
use crate::front::{Account, AccountFeed, FeedNotification, Freshness, StoreError};
use crate::query::{ListEntries, MailboxInfo, MailboxList};
use crate::rejection::Rejection;

/// The metadata entries of each mailbox that has any, each with the modseq of its last change.
type Entries = BTreeMap<MailboxId, BTreeMap<EntryName, ModSeq>>;

/// A snapshot of the account's mailboxes.
#[derive(Clone)]
pub(super) struct MailboxesSnapshot {
    /// The snapshot's sequence number in its tracker.
    version: u64,
    pub(super) list: MailboxList,
    /// The index of each mailbox in `list`.
    indexes: HashMap<MailboxId, usize>,
    /// The metadata entries, if metadata is watched.
    pub(super) entries: Option<Entries>,
}

/// What has to be read again.
#[derive(Default)]
struct PendingReads {
    needs_full_read: bool,
    /// The mailboxes to read again, each with the modseq of the last event that named it.
    mailboxes: BTreeMap<MailboxId, ModSeq>,
    entries: BTreeSet<MailboxId>,
}

/// The latest snapshot, and the events since.
pub(super) struct Tracker {
    account: Account,
    feed: AccountFeed,
    pub(super) snapshot: Arc<MailboxesSnapshot>,
    pub(super) synced_modseq: ModSeq,
    pending: PendingReads,
    /// How `snapshot` differs from the earlier versions that watches have asked about. There is at most one such version for each
    /// watch.
    changes: BTreeMap<u64, Vec<Change>>,
}

impl MailboxesSnapshot {
    async fn read(account: &Account, with_metadata: bool) -> Result<Self, StoreError> {
        // The entries are read first, so the list contains the mailbox of each entry unless that mailbox has been deleted.
        let entries = if with_metadata {
            Some(read_entries(account, None).await?)
        } else {
            None
        };
        let list = account.list(Freshness::Seen).await?;
        let mailbox_indexes = list.mailboxes.iter().map(|info| info.id).zip(0..).collect();
        Ok(Self {
            version: 0,
            list,
            indexes: mailbox_indexes,
            entries,
        })
    }

    pub(super) fn mailbox(&self, id: MailboxId) -> Option<&MailboxInfo> {
        self.list.mailboxes.get(*self.indexes.get(&id)?)
    }
}

async fn read_entries(account: &Account, mailbox: Option<MailboxId>) -> Result<Entries, StoreError> {
    let query = ListEntries {
        account: account.id(),
        mailbox,
    };
    let mut entries = Entries::new();
    for (mailbox, name, modseq) in account.query(Freshness::Seen, query).await? {
        entries.entry(mailbox).or_default().insert(name, modseq);
    }
    Ok(entries)
}

impl Tracker {
    pub(super) async fn new(account: &Account, with_metadata: bool) -> Result<Self, StoreError> {
        let feed = account.subscribe_changes();
        let through = account.quota(Freshness::Latest).await?.modseq;
        Ok(Self {
            account: account.clone(),
            feed,
            snapshot: Arc::new(MailboxesSnapshot::read(account, with_metadata).await?),
            synced_modseq: through,
            pending: PendingReads::default(),
            changes: BTreeMap::new(),
        })
    }

    /// Returns how the latest snapshot differs from an earlier one of this tracker.
    pub(super) fn changes_since(&mut self, old: &MailboxesSnapshot) -> Vec<Change> {
        if old.version == self.snapshot.version {
            return Vec::new();
        }
        let changes = self.changes.entry(old.version);
        changes
            .or_insert_with(|| differences::between(old, &self.snapshot))
            .clone()
    }

    /// Makes the next update read everything.
    pub(super) fn invalidate(&mut self) {
        self.pending.needs_full_read = true;
    }

    /// Reads the changes up to at least `min_modseq`. `watch_event` is an event that a watch's feed received first.
    pub(super) async fn update(
        &mut self,
        min_modseq: ModSeq,
        watch_event: Option<&AccountEvent>,
    ) -> Result<(), StoreError> {
        // Missed events show as a gap in the modseqs, or through `min_modseq`.
        while let Some(notification) = self.feed.try_next() {
            if let FeedNotification::Changed(event) = notification {
                self.record_event(&event);
            }
        }
        watch_event.into_iter().for_each(|event| self.record_event(event));
        self.pending.needs_full_read |= min_modseq > self.synced_modseq;
        self.synced_modseq = self.synced_modseq.max(min_modseq);
        let version = self.snapshot.version;
        let changes = match self.read_named_mailboxes().await? {
            Some(mailboxes) if mailboxes.is_empty() && self.pending.entries.is_empty() => return Ok(()),
            Some(mailboxes) => BTreeMap::from([(version, self.apply_updates(mailboxes).await?)]),
            None => {
                self.snapshot =
                    Arc::new(MailboxesSnapshot::read(&self.account, self.snapshot.entries.is_some()).await?);
                BTreeMap::new()
            }
        };
        Arc::make_mut(&mut self.snapshot).version = version + 1;
        (self.changes, self.pending) = (changes, PendingReads::default());
        Ok(())
    }

    fn record_event(&mut self, event: &AccountEvent) {
        if event.modseq <= self.synced_modseq {
            return;
        }
        // An event that names neither mailboxes nor metadata is about subscriptions. An event that names both is about special
        // uses.
        let names_one_kind = event.mailboxes.is_empty() != event.metadata.is_none();
        self.pending.needs_full_read |= !names_one_kind || event.modseq.0 != self.synced_modseq.0 + 1;
        self.synced_modseq = event.modseq;
        let named = event.mailboxes.iter().map(|id| (*id, event.modseq));
        self.pending.mailboxes.extend(named);
        let entries = event.metadata.filter(|_| self.snapshot.entries.is_some());
        self.pending.entries.extend(entries);
    }

    /// Reads the mailboxes that events have named, each with its index. `None` if more than their messages changed.
    async fn read_named_mailboxes(&self) -> Result<Option<Vec<(usize, MailboxInfo)>>, StoreError> {
        if self.pending.needs_full_read {
            return Ok(None);
        }
        let mut found = Vec::new();
        for (id, event_modseq) in &self.pending.mailboxes {
            let (Some(index), Some(old)) = (self.snapshot.indexes.get(id), self.snapshot.mailbox(*id)) else {
                return Ok(None);
            };
            let new = match self.account.find_mailbox(*id, Freshness::Seen).await {
                Err(StoreError::Rejected(Rejection::NoSuchMailbox)) => return Ok(None),
                read => read?.info,
            };
            let is_same = (&new.name, new.no_select, new.rights()) == (&old.name, old.no_select, old.rights());
            if new.highest_modseq < *event_modseq || !is_same {
                return Ok(None);
            }
            found.push((*index, new));
        }
        Ok(Some(found))
    }

    async fn apply_updates(&mut self, mailboxes: Vec<(usize, MailboxInfo)>) -> Result<Vec<Change>, StoreError> {
        let mut new_entries = Entries::new();
        for id in &self.pending.entries {
            new_entries.append(&mut read_entries(&self.account, Some(*id)).await?);
        }
        let (snapshot, mut changes) = (Arc::make_mut(&mut self.snapshot), Vec::new());
        for (index, new) in mailboxes {
            let old = &mut snapshot.list.mailboxes[index];
            changes.extend(differences::message_change(Some(old), &new));
            *old = new;
        }
        for id in &self.pending.entries {
            let Some(entries) = &mut snapshot.entries else { break };
            let (old, new) = (entries.remove(id), new_entries.remove(id));
            let names = differences::changed_entries(old.as_ref(), new.as_ref());
            entries.extend(new.map(|new| (*id, new)));
            changes.extend(differences::entries_change(snapshot, *id, names));
        }
        Ok(changes)
    }
}
