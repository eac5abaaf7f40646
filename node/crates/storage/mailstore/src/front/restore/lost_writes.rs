//! Finds what an account has gained in a history that its group has lost, such as the last seconds of a former primary site. A
//! restore with [`super::RestoreFilter::only_lost`] copies just that.
//!
//! Invariant: a message or an item that the live account has had is not lost. So a merge does not bring back what the owner has
//! deleted since, even if it is repeated.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::{CollectionKind, EmailId, ItemId, MailboxId, Uid, UidValidity};

use super::LostCommands;
use crate::front::{Account, Freshness, StoreError};
use crate::limits::DETAILS_PER_QUERY;
use crate::query::{ListExpunged, MailboxInfo, MailboxList};
use crate::record::Collection;

/// What an account has gained since a time.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LostWrites {
    since_ms: u64,
    messages: BTreeMap<(MailboxId, Uid), Identity>,
    /// The newest folders, as far as they have no older message; the newest first. No row says when a folder was created.
    folders: Vec<(MailboxId, UidValidity)>,
    /// The cards and events that were written, with their UIDs.
    items: BTreeMap<ItemId, (CollectionKind, String)>,
    /// The names of the address books and calendars that may be new, and have no item to copy.
    collections: Vec<(CollectionKind, String)>,
    has_scripts: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Identity {
    email: EmailId,
    /// A hash of its trace headers and its body.
    content: [u8; 32],
}

impl LostWrites {
    /// Whether there is nothing to copy or to report.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.messages.is_empty()
            && self.folders.is_empty()
            && self.items.is_empty()
            && self.collections.is_empty()
            && !self.has_scripts
    }

    /// Whether it includes a message.
    #[must_use]
    pub fn has_message(&self, mailbox: MailboxId, uid: Uid) -> bool {
        self.messages.contains_key(&(mailbox, uid))
    }

    /// Whether it includes the creation of a folder.
    #[must_use]
    pub fn has_folder(&self, mailbox: MailboxId) -> bool {
        self.folders.iter().any(|(id, _)| *id == mailbox)
    }

    /// Whether it includes the creation of an address book or a calendar that has no item to copy.
    #[must_use]
    pub fn has_collection(&self, kind: CollectionKind, name: &str) -> bool {
        self.collections.iter().any(|it| it.0 == kind && it.1 == name)
    }

    /// Whether it includes a card or an event.
    #[must_use]
    pub fn has_item(&self, item: ItemId) -> bool {
        self.items.contains_key(&item)
    }

    /// Whether the Sieve scripts or the settings of the account page have changed. No restore of lost writes copies those.
    #[must_use]
    pub fn has_scripts(&self) -> bool {
        self.has_scripts
    }

    /// Whether it includes a message of a folder.
    #[must_use]
    pub fn has_messages_in(&self, mailbox: MailboxId) -> bool {
        self.first_uid_in(mailbox).is_some()
    }

    fn first_uid_in(&self, mailbox: MailboxId) -> Option<Uid> {
        let mut messages = self.messages.range((mailbox, Uid::MIN)..=(mailbox, Uid::MAX));
        messages.next().map(|((_, uid), _)| *uid)
    }

    fn newest_folders(&self, list: &MailboxList, commands: &LostCommands) -> Vec<(MailboxId, UidValidity)> {
        // The folders of a new account share the lowest modseq until they are used.
        let lowest_modseq = list.mailboxes.iter().map(|info| info.highest_modseq).min();
        let may_be_new = |info: &&MailboxInfo| match self.first_uid_in(info.id) {
            _ if commands.creates_folder => {
                let lost = self.messages.range((info.id, Uid::MIN)..=(info.id, Uid::MAX));
                lost.count() == info.messages as usize
            }
            Some(first) => first.get() == 1,
            None => info.uid_next == 1 && Some(info.highest_modseq) > lowest_modseq,
        };
        let mut folders = Vec::from_iter(list.ordinary());
        folders.sort_unstable_by_key(|info| info.id);
        let newest = folders.into_iter().rev().take_while(may_be_new);
        newest.map(|info| (info.id, info.uid_validity)).collect()
    }
}

impl Account {
    /// What this state of an account has gained at or after a log time. Reads only the newest messages of each folder.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn writes_since(&self, since_ms: u64, commands: &LostCommands) -> Result<LostWrites, StoreError> {
        let list = self.list(Freshness::Latest).await?;
        let mut writes = LostWrites {
            since_ms,
            messages: self.messages_since(&list, since_ms).await?,
            // A change of the scripts raises their version to at least its log time.
            has_scripts: self.scripts(Freshness::Seen).await?.version >= since_ms.max(1),
            ..LostWrites::default()
        };
        writes.folders = writes.newest_folders(&list, commands);
        for kind in CollectionKind::ALL {
            let collections = self.collections(kind);
            if !collections.is_supported() {
                continue;
            }
            let list = collections.list(Freshness::Seen).await?;
            for row in &list.collections {
                if commands.creates_collection && (row.items == 0 || !row.has_own_items()) {
                    writes.collections.push((kind, row.settings.name.clone()));
                }
            }
            for item in collections.own_item_rows(&list).await? {
                if item.modified_ms >= since_ms {
                    writes.items.insert(item.id, (kind, item.uid));
                }
            }
        }
        Ok(writes)
    }

    /// Removes from `lost` what this live account has deleted or moved since, or has received a second time.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn remove_known(&self, lost: &mut LostWrites) -> Result<(), StoreError> {
        let list = self.list(Freshness::Latest).await?;
        let is_live = |folder: &(MailboxId, UidValidity)| {
            let mut mailboxes = list.mailboxes.iter();
            mailboxes.any(|info| (info.id, info.uid_validity) == *folder)
        };
        let missing_count = lost.folders.iter().position(is_live).unwrap_or(lost.folders.len());
        lost.folders.truncate(missing_count);
        if !lost.messages.is_empty() {
            // A queue that has lost the record of a delivery repeats it, and the message gets another EMAILID.
            let emails = BTreeSet::from_iter(lost.messages.values().map(|message| message.email));
            let recent = self.messages_since(&list, lost.since_ms).await?.into_values();
            let repeated = recent.filter(|message| !emails.contains(&message.email));
            let repeated = BTreeSet::from_iter(repeated.map(|message| message.content));
            let expunged = self.expunged_since(lost.since_ms).await?;
            lost.messages
                .retain(|_, message| !expunged.contains(&message.email) && !repeated.contains(&message.content));
        }
        for kind in CollectionKind::ALL {
            if !lost.collections.is_empty() {
                let live = self.collections(kind).list(Freshness::Seen).await?;
                lost.collections
                    .retain(|(its_kind, name)| *its_kind != kind || live.named(name).is_none());
            }
            if lost.items.values().any(|(its_kind, _)| *its_kind == kind) {
                let deleted = self.items_deleted_since(kind, lost.since_ms).await?;
                lost.items
                    .retain(|_, (its_kind, uid)| *its_kind != kind || !deleted.contains(uid.as_str()));
            }
        }
        Ok(())
    }

    /// Counts the messages that `past` has both received and deleted since a log time, that its undelete still has, and that this
    /// live account has nowhere.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn count_lost_deleted(&self, past: &Self, since_ms: u64) -> Result<u64, StoreError> {
        let mut deleted = past.deleted_emails(since_ms).await?;
        if deleted.is_empty() {
            return Ok(0);
        }
        let (filed, stored) = (past.copies_below(None).await?, Box::pin(self.stored_emails()).await?);
        deleted.retain(|email| !filed.contains_key(email) && !stored.contains(email));
        Ok(deleted.len() as u64)
    }

    /// The names of the shared folders, address books and calendars in which this live account still shows what `past` has removed
    /// or replaced since a log time. `shares_all` says that the whole account is shared.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn shared_with_removed(
        &self,
        past: &Self,
        since_ms: u64,
        shares_all: bool,
    ) -> Result<Vec<String>, StoreError> {
        let (grants, mut names) = (self.all_stored_grants(Freshness::Latest).await?, Vec::new());
        let past_list = past.list(Freshness::Seen).await?;
        for live in self.list(Freshness::Seen).await?.mailboxes {
            if live.messages == 0 || !(shares_all || grants.contains_key(&Collection::from(live.id))) {
                continue;
            }
            let Some(info) = past_list.mailboxes.iter().find(|info| info.id == live.id) else {
                continue;
            };
            // A promotion skips UIDs, so the messages that have arrived since are above this range.
            let kept = BTreeSet::from_iter(past.uids_in(info.id, 1, info.uid_next).await?);
            let shown = self.uids_in(info.id, 1, info.uid_next).await?;
            if shown.iter().any(|uid| !kept.contains(uid)) {
                names.push(live.name);
            }
        }
        for kind in CollectionKind::ALL {
            let (then, now) = (past.collections(kind), self.collections(kind));
            let mut list = now.list(Freshness::Seen).await?;
            list.collections
                .retain(|row| shares_all || row.grants.is_some() || !row.links.is_empty());
            if list.collections.is_empty() {
                continue;
            }
            let kept = then.own_item_rows(&then.list(Freshness::Seen).await?).await?;
            let kept = BTreeSet::from_iter(kept.iter().map(|item| (item.place.collection, item.tag.0)));
            let mut removed = now.own_item_rows(&list).await?;
            removed.retain(|item| item.modified_ms <= since_ms && !kept.contains(&(item.place.collection, item.tag.0)));
            for row in list.collections {
                if removed.iter().any(|item| item.place.collection == row.id) {
                    names.push(row.settings.title);
                }
            }
        }
        Ok(names)
    }

    async fn expunged_since(&self, since_ms: u64) -> Result<BTreeSet<EmailId>, StoreError> {
        let (account, mut emails, mut from) = (self.id(), BTreeSet::new(), Vec::new());
        loop {
            let query = ListExpunged {
                account,
                since_ms,
                from,
            };
            let page = self.query(Freshness::Seen, query).await?;
            emails.extend(page.emails);
            if page.next.is_empty() {
                return Ok(emails);
            }
            from = page.next;
        }
    }

    /// The UIDs of the deleted items that undelete has.
    async fn items_deleted_since(&self, kind: CollectionKind, since_ms: u64) -> Result<BTreeSet<String>, StoreError> {
        let (mut uids, mut after) = (BTreeSet::new(), 0);
        loop {
            let page = self.collections(kind).deleted_items_after(after).await?;
            let Some(last) = page.last().map(|(row, _)| row.position) else {
                return Ok(uids);
            };
            let recent = page.into_iter().filter(|(row, _)| row.deleted_ms >= since_ms);
            uids.extend(recent.map(|(row, _)| row.item.uid));
            after = last;
        }
    }

    async fn messages_since(
        &self,
        list: &MailboxList,
        since_ms: u64,
    ) -> Result<BTreeMap<(MailboxId, Uid), Identity>, StoreError> {
        let mut messages = BTreeMap::new();
        for info in Vec::from_iter(list.ordinary().filter(|info| info.messages > 0)) {
            // UIDs rise with time, so this reads ever larger ranges of UIDs from the end, up to the first older message.
            let (mut end, mut width) = (info.uid_next, 4_u64);
            while end > 1 {
                let start = end.saturating_sub(width).max(1);
                let uids = self.uids_in(info.id, start, end).await?;
                if self.add_newest(&mut messages, info.id, &uids, since_ms).await? {
                    break;
                }
                (end, width) = (start, width.saturating_mul(16));
            }
        }
        Ok(messages)
    }

    /// The UIDs of a mailbox from `start` to before `end`.
    async fn uids_in(&self, mailbox: MailboxId, start: u64, end: u64) -> Result<Vec<Uid>, StoreError> {
        let (mut uids, mut next) = (Vec::new(), u32::try_from(start).ok());
        let to = u32::try_from(end).unwrap_or(u32::MAX);
        while let Some(from) = next {
            let page = self.hot_page(mailbox, from, to).await?;
            for message in page.messages() {
                uids.push(message?.0);
            }
            next = page.next;
        }
        uids.retain(|uid| u64::from(uid.get()) < end);
        Ok(uids)
    }

    /// Adds those of `uids` that were saved since a time. Returns whether one is older.
    async fn add_newest(
        &self,
        messages: &mut BTreeMap<(MailboxId, Uid), Identity>,
        mailbox: MailboxId,
        uids: &[Uid],
        since_ms: u64,
    ) -> Result<bool, StoreError> {
        let mut has_older = false;
        for mut remaining_uids in uids.rchunks(DETAILS_PER_QUERY) {
            while !remaining_uids.is_empty() {
                for details in self.next_details(mailbox, &mut remaining_uids, false).await? {
                    if details.cold.saved_ms < since_ms {
                        has_older = true;
                    } else if !details.summary.expunged {
                        let mut hasher = blake3::Hasher::new();
                        hasher.update(&details.body.facts.root).update(&details.cold.prefix);
                        let (email, content) = (details.cold.email, *hasher.finalize().as_bytes());
                        messages.insert((mailbox, details.summary.uid), Identity { email, content });
                    }
                }
            }
            if has_older {
                break;
            }
        }
        Ok(has_older)
    }
}
