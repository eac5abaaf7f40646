//! Creates many accounts of one group with one command.

use mail_model::{GroupId, Level};

use super::{Mailstore, StoreError};
use crate::command::{CreateAccounts, EnsureAccount};
use crate::limits::COMMAND_TIMEOUT;

impl Mailstore {
    /// Returns for each account whether it was created. The others need [`super::Account::ensure`]: the group knows them already,
    /// or is below [`Level::ACCOUNT_BATCHES`].
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn create_accounts(&self, group: GroupId, accounts: Vec<EnsureAccount>) -> Result<Vec<bool>, StoreError> {
        if self.client().level(group) < Level::ACCOUNT_BATCHES {
            return Ok(vec![false; accounts.len()]);
        }
        let step = self.run(group, CreateAccounts { accounts }, None, COMMAND_TIMEOUT);
        Ok(step.await?.0)
    }
}
