//! A watch on all mailboxes of an account, for NOTIFY (RFC 5465). It keeps what it has seen last, and says what differs.
//!
//! | the feed says | the watch reads |
//! |---|---|
//! | nothing | nothing |
//! | messages have changed | the row of that mailbox |
//! | metadata has changed | the names of the entries of that mailbox |
//! | events may be missing | the counter of the account, and everything if it has missed a step |
//! | names, subscriptions or special uses have changed | everything |
//!
//! Invariants
//! - The feed began before the first reading, so no change falls between them.
//! - Every step of the account up to `through` has been seen, or is in `pending`.
//! - A look that fails changes neither what was seen nor what is pending.

mod differences;

use std::collections::{BTreeMap, BTreeSet, HashMap};

use mail_model::{EntryName, MailboxId, MailboxName, ModSeq};

use super::{Account, AccountFeed, FeedNews, Freshness, StoreError};
use crate::query::{ListEntries, MailboxInfo, MailboxList};
use crate::rejection::Rejection;

/// What differs between two looks.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Change {
    /// A mailbox of this name, or one right below it, was created or deleted.
    Name(MailboxName),
    /// A mailbox has another name.
    Renamed {
        /// The name that it had.
        from: MailboxName,
        /// The name that it has.
        to: MailboxName,
        /// It only came along with the mailbox above it.
        follows_parent: bool,
    },
    /// A name is subscribed, or no longer.
    Subscription(MailboxName),
    /// The messages of a mailbox have changed.
    Messages {
        /// Which one.
        mailbox: MailboxId,
        /// What it was like; `None` if it is new under its name.
        before: Option<MailboxInfo>,
    },
    /// Metadata entries were set or removed.
    Entries {
        /// Of which mailbox; `None` for the server.
        mailbox: Option<MailboxName>,
        /// At least one, ascending.
        names: Vec<EntryName>,
    },
}

/// The entries of each mailbox that has some, with their last changes.
type Entries = BTreeMap<MailboxId, BTreeMap<EntryName, ModSeq>>;

/// What a watch has seen.
struct Seen {
    list: MailboxList,
    /// Where each mailbox stands in `list`.
    places: HashMap<MailboxId, usize>,
    /// If metadata is watched.
    entries: Option<Entries>,
}

/// What has to be read again.
#[derive(Default)]
struct Pending {
    everything: bool,
    /// Each with the last event that has named it.
    mailboxes: BTreeMap<MailboxId, ModSeq>,
    entries: BTreeSet<MailboxId>,
}

/// See the module.
pub struct AccountWatch {
    account: Account,
    feed: AccountFeed,
    seen: Seen,
    through: ModSeq,
    pending: Pending,
    may_lack_events: bool,
}

impl Account {
    /// Begins with everything that any node acknowledged before. `with_metadata` needs [`Account::has_metadata`].
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn watch(&self, with_metadata: bool) -> Result<AccountWatch, StoreError> {
        let feed = self.follow();
        let through = self.quota(Freshness::Latest).await?.modseq;
        Ok(AccountWatch {
            account: self.clone(),
            feed,
            seen: Seen::read(self, with_metadata).await?,
            through,
            pending: Pending::default(),
            may_lack_events: false,
        })
    }
}

impl Seen {
    async fn read(account: &Account, with_metadata: bool) -> Result<Self, StoreError> {
        // The entries come first, so the list has the mailbox of each unless that is deleted.
        let entries = match with_metadata {
            true => Some(read_entries(account, None).await?),
            false => None,
        };
        let list = account.list(Freshness::Seen).await?;
        let places = list.mailboxes.iter().map(|info| info.id).zip(0..).collect();
        Ok(Self { list, places, entries })
    }

    fn mailbox(&self, id: MailboxId) -> Option<&MailboxInfo> {
        self.list.mailboxes.get(*self.places.get(&id)?)
    }
}

async fn read_entries(account: &Account, mailbox: Option<MailboxId>) -> Result<Entries, StoreError> {
    let query = ListEntries {
        account: account.id(),
        mailbox,
    };
    let mut entries = Entries::new();
    for (mailbox, name, modseq) in account.ask(Freshness::Seen, query).await? {
        entries.entry(mailbox).or_default().insert(name, modseq);
    }
    Ok(entries)
}

impl AccountWatch {
    /// All mailboxes as of the last look.
    #[must_use]
    pub fn list(&self) -> &MailboxList {
        &self.seen.list
    }

    /// One of them.
    #[must_use]
    pub fn mailbox(&self, id: MailboxId) -> Option<&MailboxInfo> {
        self.seen.mailbox(id)
    }

    /// The last step of the account, if the watch has nothing to look at.
    pub fn rests_at(&mut self) -> Option<ModSeq> {
        self.take_news();
        (!self.has_news()).then_some(self.through)
    }

    /// Waits until a look may find something. Cancel safe.
    pub async fn news(&mut self) {
        while !self.has_news() {
            match self.feed.next().await {
                Some(news) => self.note(news),
                // The node shuts down, and says so in another way.
                None => std::future::pending().await,
            }
        }
    }

    fn has_news(&self) -> bool {
        let pending = &self.pending;
        self.may_lack_events || pending.everything || !pending.mailboxes.is_empty() || !pending.entries.is_empty()
    }

    fn take_news(&mut self) {
        while let Some(news) = self.feed.try_next() {
            self.note(news);
        }
    }

    fn note(&mut self, news: FeedNews) {
        match news {
            FeedNews::Anything => self.may_lack_events = true,
            FeedNews::Changed(event) if event.modseq <= self.through => {}
            FeedNews::Changed(event) => {
                // An event that names nothing is about subscriptions. One that names both is about special uses.
                let names_one_kind = event.mailboxes.is_empty() != event.metadata.is_none();
                self.pending.everything |= !names_one_kind || event.modseq.0 != self.through.0 + 1;
                self.through = event.modseq;
                let named = event.mailboxes.iter().map(|id| (*id, event.modseq));
                self.pending.mailboxes.extend(named);
                let entries = event.metadata.filter(|_| self.seen.entries.is_some());
                self.pending.entries.extend(entries);
            }
        }
    }

    /// What has changed since the last look. Not cancel safe.
    ///
    /// # Errors
    /// See [`StoreError`]; the next look finds the same changes.
    pub async fn look(&mut self, freshness: Freshness) -> Result<Vec<Change>, StoreError> {
        self.take_news();
        if self.may_lack_events || freshness == Freshness::Latest {
            let modseq = self.account.quota(freshness).await?.modseq;
            self.may_lack_events = false;
            self.take_news();
            self.pending.everything |= modseq > self.through;
            self.through = self.through.max(modseq);
        }
        let changes = match self.read_named_mailboxes().await? {
            Some(mailboxes) => self.look_at(mailboxes).await?,
            None => {
                let seen = Seen::read(&self.account, self.seen.entries.is_some()).await?;
                differences::between(&std::mem::replace(&mut self.seen, seen), &self.seen)
            }
        };
        self.pending = Pending::default();
        Ok(changes)
    }

    /// The mailboxes that events have named, each with its place. `None` if more than their messages has changed.
    async fn read_named_mailboxes(&self) -> Result<Option<Vec<(usize, MailboxInfo)>>, StoreError> {
        if self.pending.everything {
            return Ok(None);
        }
        let mut found = Vec::new();
        for (id, named_at) in &self.pending.mailboxes {
            let (Some(place), Some(old)) = (self.seen.places.get(id), self.seen.mailbox(*id)) else {
                return Ok(None);
            };
            let new = match self.account.mailbox(*id, Freshness::Seen).await {
                Err(StoreError::Rejected(Rejection::NoSuchMailbox)) => return Ok(None),
                read => read?.info,
            };
            if new.highest_modseq < *named_at || (&new.name, new.no_select) != (&old.name, old.no_select) {
                return Ok(None);
            }
            found.push((*place, new));
        }
        Ok(Some(found))
    }

    async fn look_at(&mut self, mailboxes: Vec<(usize, MailboxInfo)>) -> Result<Vec<Change>, StoreError> {
        let mut new_entries = Entries::new();
        for id in &self.pending.entries {
            new_entries.append(&mut read_entries(&self.account, Some(*id)).await?);
        }
        let mut changes = Vec::new();
        for (place, new) in mailboxes {
            let old = &mut self.seen.list.mailboxes[place];
            changes.extend(differences::in_messages(Some(old), &new));
            *old = new;
        }
        for id in &self.pending.entries {
            let Some(entries) = &mut self.seen.entries else { break };
            let (old, new) = (entries.remove(id), new_entries.remove(id));
            let names = differences::in_entries(old.as_ref(), new.as_ref());
            entries.extend(new.map(|new| (*id, new)));
            changes.extend(differences::of_entries(&self.seen, *id, names));
        }
        Ok(changes)
    }
}
