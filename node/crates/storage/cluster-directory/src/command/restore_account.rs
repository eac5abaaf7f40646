//! RestoreAccount: undoes a removal, as long as none of the account's mail has been erased.

use mail_model::AccountId;
use minicbor::{Decode, Encode};
use replication::{AppliedAt, StateTxn};

use super::{
    ChangeReply, assign_address, ensure_address_unused, ensure_credentials, ensure_own_domain, restorable_account,
};
use crate::key;
use crate::record::{Account, Credential};
use crate::rejection::{CommandError, ShareRejection};
use crate::rows;

/// Restores a removed account with all its addresses. The account gets new credentials, since the old ones were discarded.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct RestoreAccount {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The new login credentials.
    #[n(1)]
    pub credentials: Vec<Credential>,
}

impl RestoreAccount {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<ChangeReply, CommandError> {
        let account = self.account;
        let removed = restorable_account(txn, account)?;
        ensure_credentials(&self.credentials)?;
        if removed.kind.is_shared() && !self.credentials.is_empty() {
            return Err(ShareRejection::HasNoLogin.into());
        }
        for address in removed.addresses() {
            ensure_own_domain(txn, address.domain())?;
            ensure_address_unused(txn, address)?;
        }
        let record = Account {
            credentials: self.credentials.clone(),
            credential_version: applied.index.0,
            ..removed.to_account()
        };
        if record.kind.is_list() {
            rows::write(txn, key::mailing_list(account), &account);
        }
        if let Some(mut group) = rows::group(txn, record.group)? {
            group.accounts = group.accounts.saturating_add(1);
            rows::write(txn, key::group(record.group), &group);
        }
        for address in &record.addresses {
            assign_address(txn, address, account)?;
        }
        rows::write(txn, key::account(account), &record);
        txn.delete(key::removed(account));
        Ok(ChangeReply::Done)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{RemoveAccount, RemoveDomain};
    use crate::rejection::Rejection;
    use crate::testing::{Replica, credential, domain};

    fn restore(account: AccountId) -> RestoreAccount {
        let credentials = vec![credential("new")];
        RestoreAccount { account, credentials }
    }

    #[test]
    fn restored_account_is_unchanged_except_for_its_password() {
        let mut replica = Replica::with_domain("a.org");
        let account = replica.add_active_account("ann@a.org");
        replica.add_address(account, "ann.b@a.org");
        let (before, rows) = (replica.account(account), replica.rows().len());
        replica.apply_ok(RemoveAccount { account });
        replica.apply_ok(restore(account));
        let after = replica.account(account);
        assert!(after.credential_version > before.credential_version);
        let expected = Account {
            credentials: vec![credential("new")],
            credential_version: after.credential_version,
            ..before
        };
        assert_eq!((after, replica.rows().len()), (expected, rows));
        assert_eq!(replica.accounts_of("ann.b@a.org"), [account]);
        assert_eq!(
            replica.apply_rejected(restore(account)),
            Rejection::NotRemoved { account }
        );
    }

    #[test]
    fn restore_is_rejected_if_an_address_is_taken_or_its_domain_gone() {
        let mut replica = Replica::with_domain("a.org");
        let account = replica.add_active_account("ann@a.org");
        replica.apply_ok(RemoveAccount { account });
        let other = replica.add_active_account("ann@a.org");
        assert!(matches!(
            replica.apply_rejected(restore(account)),
            Rejection::AddressTaken { .. }
        ));
        replica.apply_ok(RemoveAccount { account: other });
        replica.apply_ok(RemoveDomain {
            domain: domain("a.org"),
        });
        assert!(matches!(
            replica.apply_rejected(restore(account)),
            Rejection::NoSuchDomain { .. }
        ));
        replica.add_domain("a.org");
        replica.apply_ok(restore(account));
        assert_eq!(replica.accounts_of("ann@a.org"), [account]);
    }
}
