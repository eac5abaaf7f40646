//! CreateAccounts: many [`EnsureAccount`] in one log entry, for imports. From level 27 on.
//!
//! Invariant: an account that the group has, has erased, or has passed to another group stays as it is.

use mail_model::Level;
use minicbor::{Decode, Encode};

use crate::command::{EnsureAccount, GroupCommand};
use crate::key;
use crate::rows::{Failure, Rows, WriteBuffer};
use crate::state::check_writable;

/// Creates the accounts that are new to the group. Replies for each whether it was created.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct CreateAccounts {
    /// The accounts.
    #[n(0)]
    pub accounts: Vec<EnsureAccount>,
}

impl GroupCommand for CreateAccounts {
    type Reply = Vec<bool>;

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<Vec<bool>, Failure> {
        let mut created = Vec::with_capacity(self.accounts.len());
        for command in &self.accounts {
            let is_here = match check_writable(buffer, command.account) {
                Ok(()) => true,
                Err(Failure::Rejected(_)) => false,
                Err(error) => return Err(error),
            };
            let is_erased = buffer.bytes(&key::erased(command.account))?.is_some();
            created.push(is_here && !is_erased && command.apply(buffer)?);
        }
        Ok(created)
    }

    fn level(&self) -> Level {
        Level::ACCOUNT_BATCHES
    }
}

#[cfg(test)]
mod tests {
    use mail_model::AccountId;

    use super::*;
    use crate::front::Freshness;
    use crate::testing::{ANN, BOB, Cluster, ONE};

    #[tokio::test]
    async fn batch_creates_only_accounts_that_the_group_never_had() {
        let (cluster, new) = (Cluster::new(&[ONE]), [AccountId(901), AccountId(902)]);
        let store = cluster.mailstore();
        for id in [ANN, BOB] {
            store.account(id, ONE).ensure(None).await.unwrap();
        }
        while !store.erase_batch(BOB, ONE).await.unwrap() {}
        let accounts = [new[0], ANN, BOB, new[1]].map(|account| EnsureAccount {
            account,
            quota_bytes: None,
        });
        let created = store.create_accounts(ONE, accounts.to_vec()).await.unwrap();
        assert_eq!(created, [true, false, false, true]);
        for id in new {
            let account = store.account(id, ONE);
            assert_eq!(account.list(Freshness::Latest).await.unwrap().mailboxes.len(), 6);
            assert!(account.check().await.unwrap().findings.is_empty());
        }
    }
}
