//! The storage usage of many accounts of one group. Costs one ReadIndex in total, and two rows per account.

use futures::{StreamExt, TryStreamExt};
use mail_model::{AccountId, GroupId, Level};

use super::{Mailstore, StoreError};
use crate::limits::{ACCOUNT_SIZES_PER_PAGE, READ_TIMEOUT, USAGE_QUERY_CONCURRENCY};
use crate::query::{GetAccount, GetDeletedTotal, ListAccountSizes, ListErasures, Quota};
use crate::record::Amount;
use crate::rejection::Rejection;

/// The storage usage of one account.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Usage {
    /// Its usage and quota.
    pub quota: Quota,
    /// Its mail retained for undelete; `None` below level 9.
    pub deleted: Option<Amount>,
}

impl Mailstore {
    /// Returns the stored bytes of every account that has rows in a group, also of removed ones. A replica whose release
    /// predates level 20 refuses the query.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn account_sizes(&self, group: GroupId) -> Result<Vec<(AccountId, u64)>, StoreError> {
        let latest = self.client().read_index(group, READ_TIMEOUT).await?;
        let mut sizes: Vec<(AccountId, u64)> = Vec::new();
        loop {
            let from = AccountId(sizes.last().map_or(0, |(last, _)| last.0 + 1));
            let (page, _) = self.query(group, latest, ListAccountSizes { from }).await?;
            let is_last_page = page.len() < ACCOUNT_SIZES_PER_PAGE;
            sizes.extend(page);
            if is_last_page {
                return Ok(sizes);
            }
            tokio::task::yield_now().await;
        }
    }

    /// Returns the accounts that still use space although their erasure has begun. Empty below level 30.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn unfinished_erasures(&self, group: GroupId) -> Result<Vec<AccountId>, StoreError> {
        let mut unfinished = Vec::new();
        let mut next = (self.client().level(group) >= Level::ONE_ZERO).then_some(AccountId(0));
        while let Some(from) = next {
            let mut page = self.query_latest(group, ListErasures { from }).await?;
            next = page.last().map(|(last, _)| AccountId(last.0 + 1));
            page.retain(|(_, is_complete)| !is_complete);
            unfinished.extend(page.into_iter().map(|(account, _)| account));
        }
        Ok(unfinished)
    }

    /// Returns each account's usage and quota. Skips accounts that the group does not have.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn usage(&self, group: GroupId, accounts: Vec<AccountId>) -> Result<Vec<(AccountId, Usage)>, StoreError> {
        let latest = self.client().read_index(group, READ_TIMEOUT).await?;
        let query_usage = |account| async move {
            // Reading a cached row never yields. Yield here, so that sessions on this thread need not wait for all accounts.
            tokio::task::yield_now().await;
            let read = async {
                let (quota, _) = self.query(group, latest, GetAccount { account }).await?;
                let deleted = if self.supports_undelete(group) {
                    Some(self.query(group, latest, GetDeletedTotal { account }).await?.0)
                } else {
                    None
                };
                Ok((account, Usage { quota, deleted }))
            };
            match read.await {
                Err(StoreError::Rejected(Rejection::NoSuchAccount | Rejection::Moved(_))) => Ok(None),
                read => read.map(Some),
            }
        };
        let answers = futures::stream::iter(accounts)
            .map(query_usage)
            .buffered(USAGE_QUERY_CONCURRENCY);
        let answers: Vec<_> = answers.try_collect().await?;
        Ok(answers.into_iter().flatten().collect())
    }
}
