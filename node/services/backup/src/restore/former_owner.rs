//! Finds the removed account that had an address. The latest state has forgotten it once it is erased, and its address may lead to
//! a new, empty account, or to a colleague.

use std::sync::Arc;

use backup_archive::Reader;
use cluster_directory::{Directory, Read};
use mail_model::{Address, GroupId};

use super::sources::find_account;
use crate::limits::FORMER_OWNER_BASES_MAX;
use crate::scratch::ScratchDisks;
use crate::{Past, PastError};

/// The past states of the directory.
pub(super) struct PastDirectories<'a> {
    pub(super) reader: &'a Reader,
    pub(super) disks: &'a ScratchDisks,
    /// The one that the restore reads.
    pub(super) restored: &'a Directory,
}

impl PastDirectories<'_> {
    /// The last millisecond in which a removed account had `address`. Follows the times at which the address was given up, which
    /// the directory records from level 30 on.
    pub(super) async fn last_recorded_moment_of(&self, address: &Address) -> anyhow::Result<Option<u64>> {
        let history = self.reader.archive().history(GroupId::SYSTEM).await?;
        let is_archived = |released_ms: &u64| history.bases().iter().any(|base| base.time_ms < *released_ms);
        let mut directory = self.restored.clone();
        for _ in 0..FORMER_OWNER_BASES_MAX {
            let Some(released_ms) = directory.release_time(address, Read::Fresh).await?.filter(is_archived) else {
                break;
            };
            let Some((earlier, _)) = self.open(released_ms - 1).await? else {
                break;
            };
            if let Some(owner) = earlier.account_of(address, Read::Fresh).await?
                && self.restored.account(owner, Read::Fresh).await?.is_none()
            {
                return Ok(Some(released_ms - 1));
            }
            directory = earlier;
        }
        Ok(None)
    }

    /// The same without those records, for an account that had `address` in a base snapshot before `before_ms`. This may load many
    /// states.
    pub(super) async fn last_moment_in_bases(&self, address: &Address, before_ms: u64) -> anyhow::Result<Option<u64>> {
        let history = self.reader.archive().history(GroupId::SYSTEM).await?;
        let mut times = Vec::from_iter(history.bases().iter().map(|base| base.time_ms));
        times.retain(|time_ms| *time_ms < before_ms);
        let mut gone_ms = history.latest().map_or(0, |latest| latest.time_ms);
        for mut alive_ms in times.into_iter().rev().take(FORMER_OWNER_BASES_MAX) {
            let Some((directory, _)) = self.open(alive_ms).await? else {
                continue;
            };
            let Some(owner) = directory.account_of(address, Read::Fresh).await? else {
                continue;
            };
            if self.restored.account(owner, Read::Fresh).await?.is_some() {
                return Ok(None);
            }
            while alive_ms + 1 < gone_ms {
                let middle_ms = alive_ms.midpoint(gone_ms);
                match self.open(middle_ms).await? {
                    Some((directory, _)) if directory.account_of(address, Read::Fresh).await? == Some(owner) => {
                        alive_ms = middle_ms
                    }
                    Some((_, state_ms)) => gone_ms = state_ms,
                    None => gone_ms = middle_ms,
                }
            }
            return Ok(Some(alive_ms));
        }
        Ok(None)
    }

    /// The primary address of the account that had `address` at a time.
    pub(super) async fn primary_at(&self, address: &Address, moment_ms: u64) -> anyhow::Result<Option<Address>> {
        let Some((directory, _)) = self.open(moment_ms).await? else {
            return Ok(None);
        };
        let found = find_account(&directory, address).await?;
        Ok(found.and_then(|(_, account)| account.primary().cloned()))
    }

    /// The directory at a time, and the time of its last change. `None` if the archive has lost it.
    async fn open(&self, moment_ms: u64) -> anyhow::Result<Option<(Directory, u64)>> {
        match self
            .disks
            .open(
                self.reader,
                (GroupId::SYSTEM, moment_ms),
                crate::Loading::Whole,
                |_, _| {},
            )
            .await
        {
            Ok(past) => {
                let state_ms = past.state().position().time_ms;
                Ok(Some((Directory::new(Arc::new(Past::new([Arc::new(past)]))), state_ms)))
            }
            Err(error) if error.downcast_ref().is_some_and(PastError::is_archive_fault) => Ok(None),
            Err(error) => Err(error),
        }
    }
}
