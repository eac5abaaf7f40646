//! DisableAccount: blocks logins, ends sessions and rejects new mail. The stored mail is retained.

use mail_model::AccountId;
use minicbor::{Decode, Encode};
use replication::StateTxn;

use super::{ChangeReply, existing_account};
use crate::access;
use crate::key;
use crate::record::AccountState;
use crate::rejection::{CommandError, Rejection};
use crate::rows;

/// Disables an account.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct DisableAccount {
    /// The account.
    #[n(0)]
    pub account: AccountId,
}

impl DisableAccount {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>) -> Result<ChangeReply, CommandError> {
        let account = self.account;
        let mut record = existing_account(txn, account)?;
        match record.state {
            AccountState::Active => {
                record.state = AccountState::Disabled;
                rows::write(txn, key::account(account), &record);
                access::emit_access_event(txn, account);
                Ok(ChangeReply::Done)
            }
            AccountState::Disabled => {
                if record.detach_state_from_source() {
                    rows::write(txn, key::account(account), &record);
                }
                Ok(ChangeReply::Done)
            }
            // An account that is being created may have no mailboxes yet, and a disabled account is expected to have them.
            state @ AccountState::Creating => Err(Rejection::WrongState { account, state }.into()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::query::Resolution;
    use crate::testing::Replica;

    #[test]
    fn disabled_account_rejects_mail_and_is_skipped_in_aliases() {
        let mut replica = Replica::with_domain("a.org");
        let ann = replica.add_active_account("ann@a.org");
        let bob = replica.add_active_account("bob@a.org");
        replica.add_alias("both@a.org", &["ann@a.org", "bob@a.org"]);
        replica.add_alias("only@a.org", &["ann@a.org"]);
        replica.apply_ok(DisableAccount { account: ann });
        replica.apply_ok(DisableAccount { account: ann });
        assert_eq!(replica.resolve("ann@a.org"), Resolution::Disabled);
        assert_eq!(replica.resolve("only@a.org"), Resolution::Disabled);
        assert_eq!(replica.accounts_of("both@a.org"), [bob]);
    }

    #[test]
    fn account_being_created_cannot_be_disabled() {
        let mut replica = Replica::with_domain("a.org");
        let account = replica.add_account("ann@a.org");
        let state = AccountState::Creating;
        assert_eq!(
            replica.apply_rejected(DisableAccount { account }),
            Rejection::WrongState { account, state }
        );
    }
}
