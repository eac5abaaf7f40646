//! What many accounts of one group hold. It costs one ReadIndex for all of them, and two rows for each.

use futures::{StreamExt, TryStreamExt};
use mail_model::{AccountId, GroupId};

use super::{Mailstore, StoreError};
use crate::limits::{READ_WITHIN, USAGES_AT_ONCE};
use crate::query::{GetAccount, GetDeletedTotal, Quota};
use crate::record::Amount;
use crate::rejection::Rejection;

/// What one account takes of the disks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Usage {
    /// What it holds and may hold.
    pub quota: Quota,
    /// What undelete keeps of it; `None` below level 9.
    pub deleted: Option<Amount>,
}

impl Mailstore {
    /// What each account holds and may hold. Leaves out accounts that the group does not have.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn usage(&self, group: GroupId, accounts: Vec<AccountId>) -> Result<Vec<(AccountId, Usage)>, StoreError> {
        let latest = self.client().read_index(group, READ_WITHIN).await?;
        let ask = |account| async move {
            // A row that is in memory is read without a pause. Sessions on this thread must not wait for all of them.
            tokio::task::yield_now().await;
            let quota = match self.ask(group, latest, GetAccount { account }).await {
                Ok((quota, _)) => quota,
                Err(StoreError::Rejected(Rejection::NoSuchAccount)) => return Ok(None),
                Err(error) => return Err(error),
            };
            let deleted = match self.has_undelete(group) {
                true => Some(self.ask(group, latest, GetDeletedTotal { account }).await?.0),
                false => None,
            };
            Ok(Some((account, Usage { quota, deleted })))
        };
        let answers = futures::stream::iter(accounts).map(ask).buffered(USAGES_AT_ONCE);
        let answers: Vec<_> = answers.try_collect().await?;
        Ok(answers.into_iter().flatten().collect())
    }
}
