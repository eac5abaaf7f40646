//! Restores what an account had deleted or sent under a hold, and no longer has (DESIGN D49). It returns as held data, with its
//! times, so the owner sees none of it.

use std::collections::BTreeSet;
use std::slice;

use mail_model::CollectionKind;

use super::{RestoreSpace, with_retries};
use crate::command::{HoldItem, HoldMessage};
use crate::front::{Account, Freshness, StoreError, now_ms};
use crate::limits::RESTORED_ROW_BYTES;
use crate::query::{Details, RemovedCursor, RemovedItem};
use crate::record::{HeldId, HeldItem, HeldMessage};

/// What [`Account::restore_held`] has done.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct RestoredHeld {
    /// The messages, cards and events that are held again.
    pub restored: u64,
    /// The messages without an intact body in the backup.
    pub missing_bodies: u64,
}

/// One restore of held data.
pub(super) struct HeldRestore<'r> {
    pub(super) account: &'r Account,
    pub(super) backup: &'r Account,
    pub(super) done: RestoredHeld,
}

impl Account {
    /// Restores what `backup` has deleted or sent, as far as the account's present hold covers it. Does nothing unless both have a
    /// hold. Cancel safe, and safe to repeat.
    ///
    /// # Errors
    /// See [`StoreError`]; `NoSpace` if `space` refuses an entry.
    pub async fn restore_held(&self, backup: &Self, space: &mut impl RestoreSpace) -> Result<RestoredHeld, StoreError> {
        let Some(mut restore) = HeldRestore::begin(self, backup).await? else {
            return Ok(RestoredHeld::default());
        };
        Box::pin(restore.messages(space)).await?;
        for kind in CollectionKind::ALL {
            Box::pin(restore.items(kind, space)).await?;
        }
        Ok(restore.done)
    }

    /// Counts the messages, cards and events that the hold of `backup` would still keep, and that the account has neither in
    /// undelete nor as held data.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn count_missing_held(&self, backup: &Self) -> Result<u64, StoreError> {
        let terms = backup.hold_status(Freshness::Latest).await?.hold.terms;
        if !terms.is_active() {
            return Ok(0);
        }
        let mut missing = Box::pin(removed_ids(backup)).await?;
        if self.store().supports_holds(self.group()) {
            let present = Box::pin(removed_ids(self)).await?;
            missing.retain(|id| !present.contains(id));
        }
        // The clock is read last, so that data whose retention has ended meanwhile does not count.
        let time_ms = now_ms();
        missing.retain(|(arrived_ms, _)| terms.covers(*arrived_ms, time_ms));
        Ok(missing.len() as u64)
    }
}

impl<'r> HeldRestore<'r> {
    /// `None` unless both accounts have a hold.
    pub(super) async fn begin(account: &'r Account, backup: &'r Account) -> Result<Option<Self>, StoreError> {
        let are_held = backup.has_hold().await? && account.has_hold().await?;
        let done = RestoredHeld::default();
        Ok(are_held.then_some(Self { account, backup, done }))
    }

    pub(super) async fn hold_message(
        &mut self,
        message: &HeldMessage,
        details: &Details,
        space: &mut impl RestoreSpace,
    ) -> Result<(), StoreError> {
        let (account, backup) = (self.account, self.backup);
        let bytes = account.reopened().bytes_to_store(slice::from_ref(details)).await?;
        space
            .reserve(account.group(), bytes)
            .await
            .map_err(StoreError::NoSpace)?;
        match with_retries(|| restore_message(account, backup, message, details)).await? {
            Some(is_held) => self.done.restored += u64::from(is_held),
            None => self.done.missing_bodies += 1,
        }
        Ok(())
    }

    pub(super) async fn hold_item(
        &mut self,
        kind: CollectionKind,
        removed: RemovedItem,
        space: &mut impl RestoreSpace,
    ) -> Result<(), StoreError> {
        let account = self.account;
        let bytes = u64::from(removed.item.bytes) + RESTORED_ROW_BYTES;
        space
            .reserve(account.group(), bytes)
            .await
            .map_err(StoreError::NoSpace)?;
        let command = HoldItem {
            account: account.id(),
            item: Box::new(HeldItem {
                kind,
                item: removed.item,
                collection_title: removed.collection_title,
                removed_ms: removed.removed_ms,
                removed_by: removed.removed_by,
                is_replaced: removed.is_replaced,
            }),
            text: removed.text,
        };
        let is_held = with_retries(|| account.run(command.clone(), None)).await?;
        self.done.restored += u64::from(is_held);
        Ok(())
    }

    async fn messages(&mut self, space: &mut impl RestoreSpace) -> Result<(), StoreError> {
        let (account, backup) = (self.account, self.backup);
        let mut known = removed_message_ids(account).await?;
        let mut next = Some(RemovedCursor::default());
        while let Some(from) = next {
            let (page, rest) = with_retries(|| backup.removed_page(&from)).await?;
            for (message, details) in page {
                if !known.insert(message.id(&details.body.facts)) {
                    continue;
                }
                Box::pin(self.hold_message(&message, &details, space)).await?;
            }
            next = rest;
        }
        Ok(())
    }

    async fn items(&mut self, kind: CollectionKind, space: &mut impl RestoreSpace) -> Result<(), StoreError> {
        let (account, backup) = (self.account, self.backup);
        let mut known = removed_item_ids(account, kind).await?;
        let mut next = Some(RemovedCursor::default());
        while let Some(from) = next {
            let (page, rest) = with_retries(|| backup.removed_items(kind, &from)).await?;
            for removed in page {
                if !known.insert(HeldItem::id_of(&removed.item)) {
                    continue;
                }
                Box::pin(self.hold_item(kind, removed, space)).await?;
            }
            next = rest;
        }
        Ok(())
    }
}

/// The ids of all that an account has in undelete or as held data.
async fn removed_ids(account: &Account) -> Result<BTreeSet<HeldId>, StoreError> {
    let mut ids = removed_message_ids(account).await?;
    for kind in CollectionKind::ALL {
        ids.extend(removed_item_ids(account, kind).await?);
    }
    Ok(ids)
}

async fn removed_message_ids(account: &Account) -> Result<BTreeSet<HeldId>, StoreError> {
    let (mut ids, mut next) = (BTreeSet::new(), Some(RemovedCursor::default()));
    while let Some(from) = next {
        let (page, rest) = with_retries(|| account.removed_page(&from)).await?;
        ids.extend(page.iter().map(|(message, details)| message.id(&details.body.facts)));
        next = rest;
    }
    Ok(ids)
}

async fn removed_item_ids(account: &Account, kind: CollectionKind) -> Result<BTreeSet<HeldId>, StoreError> {
    let (mut ids, mut next) = (BTreeSet::new(), Some(RemovedCursor::default()));
    while let Some(from) = next {
        let (page, rest) = with_retries(|| account.removed_items(kind, &from)).await?;
        ids.extend(page.iter().map(|removed| HeldItem::id_of(&removed.item)));
        next = rest;
    }
    Ok(ids)
}

/// Returns whether the hold covers the message; `None` if the backup lacks its body. Safe to retry.
async fn restore_message(
    account: &Account,
    backup: &Account,
    message: &HeldMessage,
    details: &Details,
) -> Result<Option<bool>, StoreError> {
    // If the account moves meanwhile, the next attempt finds its bodies in the new group.
    let (account, details) = (account.reopened(), slice::from_ref(details));
    let Some(source) = account.body_sources(backup, details, details).await?.pop().flatten() else {
        return Ok(None);
    };
    let command = HoldMessage {
        account: account.id(),
        source,
        message: Box::new(message.clone()),
        is_restored: true,
    };
    account.run(command, None).await.map(Some)
}
