//! ActivateAccount: puts an account into use once its mailboxes exist.

use mail_model::AccountId;
use minicbor::{Decode, Encode};
use replication::StateTxn;

use super::{ChangeReply, existing_account};
use crate::key;
use crate::record::AccountState;
use crate::rejection::{CommandError, Rejection};
use crate::rows;

/// Completes the creation of an account.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ActivateAccount {
    /// The account.
    #[n(0)]
    pub account: AccountId,
}

impl ActivateAccount {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>) -> Result<ChangeReply, CommandError> {
        let account = self.account;
        let mut record = existing_account(txn, account)?;
        match record.state {
            AccountState::Creating => {
                record.state = AccountState::Active;
                rows::write(txn, key::account(account), &record);
                Ok(ChangeReply::Done)
            }
            AccountState::Active => Ok(ChangeReply::Done),
            // Completing the creation must not enable an account that an administrator has disabled.
            state @ AccountState::Disabled => Err(Rejection::WrongState { account, state }.into()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::DisableAccount;
    use crate::query::Resolution;
    use crate::testing::Replica;

    #[test]
    fn mail_is_deferred_until_the_account_is_active() {
        let mut replica = Replica::with_domain("a.org");
        let account = replica.add_account("ann@a.org");
        assert_eq!(replica.resolve("ann@a.org"), Resolution::NotReady);
        replica.apply_ok(ActivateAccount { account });
        replica.apply_ok(ActivateAccount { account });
        assert_eq!(replica.accounts_of("ann@a.org"), [account]);
    }

    #[test]
    fn activation_does_not_enable_a_disabled_account() {
        let mut replica = Replica::with_domain("a.org");
        let account = replica.add_active_account("ann@a.org");
        replica.apply_ok(DisableAccount { account });
        assert!(matches!(
            replica.apply_rejected(ActivateAccount { account }),
            Rejection::WrongState { .. }
        ));
        let account = AccountId(99);
        assert_eq!(
            replica.apply_rejected(ActivateAccount { account }),
            Rejection::NoSuchAccount { account }
        );
    }
}
