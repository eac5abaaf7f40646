//! Restores the metadata entries (RFC 5464) of the selected folders and of the server.
//!
//! Invariants
//! - An entry that the live account already has keeps its value.
//! - Entries of restored folders leave part of the account's limits free for the entries of its ordinary folders.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::{EntryName, MailboxId, MailboxName};

use super::{RestoreSelection, with_retries};
use crate::front::{Account, Freshness, StoreError};
use crate::limits::{ENTRIES_PER_ACCOUNT, METADATA_BYTES_MAX, RESTORED_PERCENT_MAX};
use crate::query::ListEntries;
use crate::record::{EntryValue, MetadataRow};
use crate::rejection::Rejection;
use crate::state::TOP;

/// Maps each backup mailbox whose entries are restored to its target mailbox. [`TOP`] and `None` mean the server.
pub(super) type Targets = BTreeMap<MailboxId, Option<MailboxName>>;

/// What [`Account::restore_metadata`] has done.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct RestoredEntries {
    /// Entries restored.
    pub restored: u64,
    /// Entries skipped because of the account's limits.
    pub skipped: u64,
}

impl Account {
    /// Restores the entries of a selection. Call it after [`Account::restore`], which creates the folders. Cancel safe.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn restore_metadata(
        &self,
        backup: &Account,
        selection: &RestoreSelection,
    ) -> Result<RestoredEntries, StoreError> {
        let mut outcome = RestoredEntries::default();
        let missing = with_retries(|| self.missing_entries(backup, &selection.targets)).await?;
        let mut capacity = match selection.restored_folder {
            Some(_) if !missing.is_empty() => Some(with_retries(|| self.restored_entry_capacity()).await?),
            _ => None,
        };
        for (from, to, name) in missing {
            let Some(value) = backup.entry_value(from, &name).await? else {
                continue;
            };
            let fits = capacity
                .as_mut()
                .is_none_or(|capacity| try_reserve(capacity, &name, &value));
            let add = || self.try_set_entry(to.clone(), name.clone(), value.clone());
            match if fits { with_retries(add).await } else { Ok(false) } {
                Ok(true) => outcome.restored += 1,
                Ok(false) => outcome.skipped += 1,
                // The owner has deleted the mailbox in the meantime, or the mailbox was only a parent of folders that have since
                // moved elsewhere.
                Err(StoreError::Rejected(Rejection::NoSuchMailbox)) => {}
                Err(error) => return Err(error),
            }
        }
        Ok(outcome)
    }

    /// Returns the backup's entries that their targets lack, as (source mailbox, target, name).
    pub(super) async fn missing_entries(
        &self,
        backup: &Account,
        targets: &Targets,
    ) -> Result<Vec<(MailboxId, Option<MailboxName>, EntryName)>, StoreError> {
        let (backup_entries, live_entries) = (backup.all_entries().await?, self.all_entries().await?);
        let list = self.list(Freshness::Seen).await?;
        let missing = backup_entries.into_iter().filter_map(|(from, name)| {
            let to = targets.get(&from)?.clone();
            let live_mailbox = match &to {
                Some(to) => list.by_name(to.as_str()).map(|info| info.id),
                None => Some(TOP),
            };
            let exists = live_mailbox.is_some_and(|live_mailbox| live_entries.contains(&(live_mailbox, name.clone())));
            (!exists).then_some((from, to, name))
        });
        Ok(missing.collect())
    }

    async fn all_entries(&self) -> Result<BTreeSet<(MailboxId, EntryName)>, StoreError> {
        if !self.supports_metadata() {
            return Ok(BTreeSet::new());
        }
        let (account, mailbox) = (self.id(), None);
        let found = self.query(Freshness::Latest, ListEntries { account, mailbox }).await?;
        Ok(found.into_iter().map(|(mailbox, name, _)| (mailbox, name)).collect())
    }

    /// How many entries and bytes may still go into restored folders.
    async fn restored_entry_capacity(&self) -> Result<MetadataRow, StoreError> {
        let mut capacity = MetadataRow {
            entries: ENTRIES_PER_ACCOUNT as u64 * RESTORED_PERCENT_MAX / 100,
            bytes: METADATA_BYTES_MAX * RESTORED_PERCENT_MAX / 100,
        };
        for (mailbox, name) in self.all_entries().await? {
            let value = self.entry_value(mailbox, &name).await?;
            if value.is_some_and(|value| !try_reserve(&mut capacity, &name, &value)) {
                return Ok(MetadataRow::default());
            }
        }
        Ok(capacity)
    }
}

/// Subtracts an entry from `capacity`, if it fits.
fn try_reserve(capacity: &mut MetadataRow, name: &EntryName, value: &EntryValue) -> bool {
    let bytes = (name.as_str().len() + value.0.len()) as u64;
    let fits = capacity.entries > 0 && capacity.bytes >= bytes;
    if fits {
        (capacity.entries, capacity.bytes) = (capacity.entries - 1, capacity.bytes - bytes);
    }
    fits
}
