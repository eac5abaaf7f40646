//! EnableAccount: re-enables a disabled account.

use mail_model::AccountId;
use minicbor::{Decode, Encode};
use replication::{AppliedAt, StateTxn};

use super::{ChangeReply, end_sessions_before_lock, existing_account};
use crate::key;
use crate::record::AccountState;
use crate::rejection::{CommandError, Rejection};
use crate::rows;

/// Enables an account.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct EnableAccount {
    /// The account.
    #[n(0)]
    pub account: AccountId,
}

impl EnableAccount {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<ChangeReply, CommandError> {
        let account = self.account;
        let mut record = existing_account(txn, account)?;
        match record.state {
            AccountState::Disabled => {
                record.state = AccountState::Active;
                record.detach_state_from_source();
                end_sessions_before_lock(&mut record, applied);
                rows::write(txn, key::account(account), &record);
                Ok(ChangeReply::Done)
            }
            AccountState::Active => Ok(ChangeReply::Done),
            // The account's mailboxes may be missing, so only completing its creation enables the account.
            state @ AccountState::Creating => Err(Rejection::WrongState { account, state }.into()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::DisableAccount;
    use crate::testing::Replica;

    #[test]
    fn enable_only_reverses_disable() {
        let mut replica = Replica::with_domain("a.org");
        let account = replica.add_account("ann@a.org");
        assert!(matches!(
            replica.apply_rejected(EnableAccount { account }),
            Rejection::WrongState { .. }
        ));
        let account = replica.add_active_account("bob@a.org");
        let before = replica.rows();
        replica.apply_ok(DisableAccount { account });
        assert_ne!(replica.rows(), before);
        replica.apply_ok(EnableAccount { account });
        assert_eq!(replica.rows(), before);
    }
}
