//! SetCredentials: atomically replaces the login credentials of an account.

use mail_model::AccountId;
use minicbor::{Decode, Encode};
use replication::{AppliedAt, StateTxn};

use super::{ChangeReply, ensure_credentials, ensure_not_shared, existing_account};
use crate::access;
use crate::key;
use crate::record::Credential;
use crate::rejection::{CommandError, Rejection};
use crate::rows;

/// Sets all credentials of an account, and removes its app passwords, because an attacker may have created them.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct SetCredentials {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The new credentials; if empty, nobody can log in.
    #[n(1)]
    pub credentials: Vec<Credential>,
}

impl SetCredentials {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<ChangeReply, CommandError> {
        let mut record = existing_account(txn, self.account)?;
        ensure_credentials(&self.credentials)?;
        ensure_not_shared(&record)?;
        if record.source.is_some() {
            return Err(Rejection::PasswordAtSource.into());
        }
        record.set_password(&self.credentials, applied.index.0);
        record.app_passwords.clear();
        record.login_rules.must_change_password = false;
        rows::write(txn, key::account(self.account), &record);
        access::emit_access_event(txn, self.account);
        Ok(ChangeReply::Done)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::limits::CREDENTIALS_MAX;
    use crate::rejection::Rejection;
    use crate::testing::{Replica, credential};

    fn set(account: AccountId, values: &[&str]) -> SetCredentials {
        SetCredentials {
            account,
            credentials: values.iter().map(|value| credential(value)).collect(),
        }
    }

    #[test]
    fn the_version_rises_with_each_change_even_to_the_same_password() {
        let mut replica = Replica::with_domain("a.org");
        let ann = replica.add_active_account("ann@a.org");
        let mut versions = vec![replica.account(ann).credential_version];
        for _ in 0..2 {
            replica.apply_ok(set(ann, &["x", "y"]));
            versions.push(replica.account(ann).credential_version);
        }
        assert!(versions.is_sorted_by(|a, b| a < b), "{versions:?}");
        assert_eq!(replica.account(ann).credentials, [credential("x"), credential("y")]);
    }

    #[test]
    fn too_many_credentials_and_unknown_accounts_are_rejected() {
        let mut replica = Replica::with_domain("a.org");
        let ann = replica.add_active_account("ann@a.org");
        let too_many = vec!["x"; CREDENTIALS_MAX + 1];
        assert!(matches!(
            replica.apply_rejected(set(ann, &too_many)),
            Rejection::TooMany { .. }
        ));
        let account = AccountId(77);
        assert_eq!(
            replica.apply_rejected(set(account, &[])),
            Rejection::NoSuchAccount { account }
        );
    }
}
