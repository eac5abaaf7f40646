//! The storage usage of many accounts of one group. Costs one ReadIndex in total, and two rows per account.

use futures::{StreamExt, TryStreamExt};
use mail_model::{AccountId, GroupId};

use super::{Mailstore, StoreError};
use crate::limits::{ACCOUNT_SIZES_PER_PAGE, READ_TIMEOUT, USAGE_QUERY_CONCURRENCY};
use crate::query::{GetAccount, GetDeletedTotal, ListAccountSizes, Quota};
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
    /// Returns the stored bytes of every account that has rows in a group, also of removed ones. Needs level 20.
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
