//! Keeps what an account has deleted while it lacked a hold that only a former primary site had (DESIGN D49).
//!
//! Invariant: the live account has its hold again, so data only moves from its mailboxes and collections to its removed data. They
//! are read in that order. Data that is overlooked because it has moved is held once more, and none is lost.

use std::collections::BTreeSet;

use mail_model::{CollectionKind, EmailId, FlagSet, Keyword};

use super::held::HeldRestore;
use super::{RestoreSpace, RestoredHeld};
use crate::front::{Account, Freshness, StoreError, now_ms};
use crate::limits::DETAILS_PER_QUERY;
use crate::query::{Details, ItemRef, RemovedCursor, RemovedItem};
use crate::record::{HeldMessage, MessageOrigin};

impl Account {
    /// Adds to the held data what `past` has in its mailboxes and collections, and this account has nowhere. The time of its
    /// deletion is unknown, so it gets the present time. Does nothing unless both have a hold. Cancel safe, and safe to repeat.
    ///
    /// # Errors
    /// See [`StoreError`]; `NoSpace` if `space` refuses an entry.
    pub async fn hold_vanished(&self, past: &Self, space: &mut impl RestoreSpace) -> Result<RestoredHeld, StoreError> {
        let Some(mut restore) = HeldRestore::begin(self, past).await? else {
            return Ok(RestoredHeld::default());
        };
        Box::pin(restore.vanished_messages(space)).await?;
        for kind in CollectionKind::ALL {
            Box::pin(restore.vanished_items(kind, space)).await?;
        }
        Ok(restore.done)
    }

    /// The messages in the ordinary folders, and the deleted ones that undelete or a hold keeps.
    pub(super) async fn stored_emails(&self) -> Result<BTreeSet<EmailId>, StoreError> {
        let mut emails = BTreeSet::from_iter(self.copies_below(None).await?.into_keys());
        emails.extend(self.deleted_emails(0).await?);
        Ok(emails)
    }

    /// The deleted messages that undelete or a hold keeps, and that have arrived at `since_ms` or later.
    pub(super) async fn deleted_emails(&self, since_ms: u64) -> Result<BTreeSet<EmailId>, StoreError> {
        let (mut emails, mut next) = (BTreeSet::new(), Some(RemovedCursor::default()));
        while let Some(from) = next {
            let (page, rest) = self.removed_page(&from).await?;
            for (message, _) in page {
                if message.arrived_ms >= since_ms && matches!(message.origin, MessageOrigin::Deleted { .. }) {
                    emails.insert(message.email);
                }
            }
            next = rest;
        }
        Ok(emails)
    }
}

impl HeldRestore<'_> {
    async fn vanished_messages(&mut self, space: &mut impl RestoreSpace) -> Result<(), StoreError> {
        let (past, mut known) = (self.backup, self.account.stored_emails().await?);
        for info in past.list(Freshness::Seen).await?.mailboxes {
            if info.messages == 0 {
                continue;
            }
            let mut vanished = past.instances(info.id, 1).await?;
            vanished.retain(|message| known.insert(message.email));
            let uids = Vec::from_iter(vanished.iter().map(|message| message.uid));
            let keywords = past.mailbox(info.id, Freshness::Seen).await?.keywords;
            for mut remaining_uids in uids.chunks(DETAILS_PER_QUERY) {
                while !remaining_uids.is_empty() {
                    for details in past.next_details(info.id, &mut remaining_uids, true).await? {
                        let message = held_message(&details, &info.name, &keywords);
                        Box::pin(self.hold_message(&message, &details, space)).await?;
                    }
                }
            }
        }
        Ok(())
    }

    async fn vanished_items(&mut self, kind: CollectionKind, space: &mut impl RestoreSpace) -> Result<(), StoreError> {
        let (past, live) = (self.backup.collections(kind), self.account.collections(kind));
        let live_rows = live.own_item_rows(&live.list(Freshness::Latest).await?).await?;
        let live_ids = BTreeSet::from_iter(live_rows.iter().map(|row| row.id));
        let mut known = BTreeSet::from_iter(live_rows.iter().map(|row| row.tag.0));
        let mut next = Some(RemovedCursor::default());
        while let Some(from) = next {
            let (page, rest) = self.account.removed_items(kind, &from).await?;
            known.extend(page.iter().map(|removed| removed.item.tag.0));
            next = rest;
        }
        let list = past.list(Freshness::Seen).await?;
        for row in past.own_item_rows(&list).await? {
            if !known.insert(row.tag.0) {
                continue;
            }
            let item = past.get_items(&[ItemRef::Id(row.id)], true).await?.pop().flatten();
            let Some((data, collection)) = item.and_then(|item| item.data).zip(list.get(row.place.collection)) else {
                return Err(StoreError::Inconsistent("a card or an event has no text".to_owned()));
            };
            let removed = RemovedItem {
                collection_title: collection.settings.title.clone(),
                removed_ms: now_ms(),
                removed_by: None,
                is_replaced: live_ids.contains(&row.id),
                item: row,
                text: data.text,
            };
            Box::pin(self.hold_item(kind, removed, space)).await?;
        }
        Ok(())
    }
}

fn held_message(details: &Details, folder: &str, keywords: &[Keyword]) -> HeldMessage {
    let (hot, cold) = (&details.summary.hot, &details.cold);
    let keywords = hot.keywords.iter().filter_map(|number| keywords.get(number));
    HeldMessage {
        arrived_ms: cold.arrival_ms(),
        removed_ms: now_ms(),
        origin: MessageOrigin::Deleted {
            folder: folder.to_owned(),
            deleted_by: None,
        },
        prefix: cold.prefix.clone(),
        flags: FlagSet {
            system: hot.flags,
            keywords: keywords.cloned().collect(),
        },
        date: hot.date,
        email: cold.email,
        downgraded_size: hot.has_downgrade.then_some(hot.pop3_size),
    }
}
