//! DisableAccount: blocks logins, ends sessions and rejects new mail. The stored mail is retained.

use mail_model::AccountId;
use minicbor::{Decode, Encode};
use replication::StateTxn;

use super::{ChangeReply, existing};
use crate::access;
use crate::key;
use crate::record::AccountState;
use crate::rejection::{Refused, Rejection};
use crate::rows;

/// Disables an account.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct DisableAccount {
    /// The account.
    #[n(0)]
    pub account: AccountId,
}

impl DisableAccount {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>) -> Result<ChangeReply, Refused> {
        let account = self.account;
        let mut record = existing(txn, account)?;
        match record.state {
            AccountState::Active => {
                record.state = AccountState::Disabled;
                rows::write(txn, key::account(account), &record);
                access::announce(txn, account);
                Ok(ChangeReply::Done)
            }
            AccountState::Disabled => Ok(ChangeReply::Done),
            // It may have no mailboxes yet, and a disabled account is expected to have them.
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
    fn mail_for_a_disabled_account_is_refused_and_its_alias_reaches_the_others() {
        let mut replica = Replica::with_domain("a.org");
        let ann = replica.active("ann@a.org");
        let bob = replica.active("bob@a.org");
        replica.alias("both@a.org", &["ann@a.org", "bob@a.org"]);
        replica.alias("only@a.org", &["ann@a.org"]);
        replica.done(DisableAccount { account: ann });
        replica.done(DisableAccount { account: ann });
        assert_eq!(replica.resolve("ann@a.org"), Resolution::Disabled);
        assert_eq!(replica.resolve("only@a.org"), Resolution::Disabled);
        assert_eq!(replica.accounts_of("both@a.org"), [bob]);
    }

    #[test]
    fn an_account_that_is_being_made_cannot_be_disabled() {
        let mut replica = Replica::with_domain("a.org");
        let account = replica.add("ann@a.org");
        let state = AccountState::Creating;
        assert_eq!(
            replica.refusal(DisableAccount { account }),
            Rejection::WrongState { account, state }
        );
    }
}
