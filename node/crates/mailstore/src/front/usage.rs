//! What many accounts of one group hold. It costs one ReadIndex for all of them, and one row for each.

use futures::{StreamExt, TryStreamExt};
use mail_model::{AccountId, GroupId};

use super::{Mailstore, StoreError};
use crate::limits::{READ_WITHIN, USAGES_AT_ONCE};
use crate::query::{GetAccount, Quota};
use crate::rejection::Rejection;

impl Mailstore {
    /// What each account holds and may hold. Leaves out accounts that the group does not have.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn usage(&self, group: GroupId, accounts: Vec<AccountId>) -> Result<Vec<(AccountId, Quota)>, StoreError> {
        let latest = self.client().read_index(group, READ_WITHIN).await?;
        let ask = |account| async move {
            // A row that is in memory is read without a pause. Sessions on this thread must not wait for all of them.
            tokio::task::yield_now().await;
            match self.ask(group, latest, GetAccount { account }).await {
                Ok((quota, _)) => Ok(Some((account, quota))),
                Err(StoreError::Rejected(Rejection::NoSuchAccount)) => Ok(None),
                Err(error) => Err(error),
            }
        };
        let answers = futures::stream::iter(accounts).map(ask).buffered(USAGES_AT_ONCE);
        let answers: Vec<_> = answers.try_collect().await?;
        Ok(answers.into_iter().flatten().collect())
    }
}
