//! The commands by which account owners manage their passwords, from [`Level::APP_PASSWORDS`] on.
//!
//! Invariant: a command that grants access carries the version of the password that its sender has checked. Someone who knew the
//! old password therefore cannot bypass an administrator's reset.

use mail_model::{AccountId, Level};
use minicbor::{Decode, Encode};
use replication::{AppliedAt, StateTxn};

use super::{ChangeReply, SetCredentials, ensure_credentials, existing_account};
use crate::limits::{APP_PASSWORD_NAME_BYTES_MAX, APP_PASSWORDS_MAX};
use crate::record::{Account, AccountState, AppPassword, Credential, Scope};
use crate::rejection::{CommandError, Rejection};
use crate::{access, key, rows};

/// [`SetCredentials`] by the owner of an active account.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ChangePassword {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The [`Account::credential_version`] of the password that the sender has checked.
    #[n(1)]
    pub version: u64,
    /// The credentials for the new password.
    #[n(2)]
    pub credentials: Vec<Credential>,
}

/// Rehashes the same password with other schemes. Its version, sessions and app passwords are unchanged.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct RenewCredentials {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// As [`ChangePassword::version`].
    #[n(1)]
    pub version: u64,
    /// All credentials that are stored for the password from now on.
    #[n(2)]
    pub credentials: Vec<Credential>,
}

/// Gives an active account an app password.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct AddAppPassword {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// As [`ChangePassword::version`].
    #[n(1)]
    pub version: u64,
    /// The name that the owner gave the app password.
    #[n(2)]
    pub name: String,
    /// The stored credentials of the app password.
    #[n(3)]
    pub credentials: Vec<Credential>,
    /// See [`AppPassword::scopes`]. Needs level 16, and [`Scope::Calendars`] level 28.
    #[n(4)]
    pub scopes: Option<Vec<Scope>>,
    /// See [`AppPassword::expires_ms`]. Needs level 16.
    #[n(5)]
    pub expires_ms: Option<u64>,
}

/// Removes app passwords, which ends their sessions.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct RemoveAppPasswords {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The app password; `None` removes all, and succeeds even if there are none.
    #[n(1)]
    pub id: Option<u64>,
}

/// Records a login with an app password.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct RecordAppPasswordUse {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The app password.
    #[n(1)]
    pub id: u64,
}

impl ChangePassword {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<ChangeReply, CommandError> {
        let (account, credentials) = (self.account, self.credentials.clone());
        load_verified_account(txn, applied, account, self.version)?;
        SetCredentials { account, credentials }.apply(txn, applied)
    }
}

impl RenewCredentials {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<ChangeReply, CommandError> {
        let mut record = load_verified_account(txn, applied, self.account, self.version)?;
        ensure_credentials(&self.credentials)?;
        record.credentials.clone_from(&self.credentials);
        rows::write(txn, key::account(self.account), &record);
        Ok(ChangeReply::Done)
    }
}

impl AddAppPassword {
    pub(super) fn opens_calendars(&self) -> bool {
        self.scopes.iter().flatten().any(|scope| *scope == Scope::Calendars)
    }

    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<ChangeReply, CommandError> {
        let mut record = load_verified_account(txn, applied, self.account, self.version)?;
        ensure_credentials(&self.credentials)?;
        if self.name.len() > APP_PASSWORD_NAME_BYTES_MAX {
            let what = "octets of the name of an app password";
            return Err(Rejection::too_many(what, APP_PASSWORD_NAME_BYTES_MAX).into());
        }
        if record.app_passwords.iter().any(|other| other.name == self.name) {
            return Err(Rejection::AppPasswordExists.into());
        }
        if record.app_passwords.len() >= APP_PASSWORDS_MAX {
            return Err(Rejection::too_many("app passwords of an account", APP_PASSWORDS_MAX).into());
        }
        record.app_passwords.push(AppPassword {
            id: applied.index.0,
            name: self.name.clone(),
            credentials: self.credentials.clone(),
            created_ms: applied.log_time_ms,
            last_used_ms: None,
            scopes: self.scopes.clone(),
            expires_ms: self.expires_ms,
        });
        rows::write(txn, key::account(self.account), &record);
        Ok(ChangeReply::Done)
    }
}

impl RemoveAppPasswords {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<ChangeReply, CommandError> {
        let mut record = load_account(txn, applied, self.account)?;
        match self.id {
            Some(id) => {
                let position = app_password_index(&record, id)?;
                record.app_passwords.remove(position);
            }
            None => record.app_passwords.clear(),
        }
        rows::write(txn, key::account(self.account), &record);
        access::emit_access_event(txn, self.account);
        Ok(ChangeReply::Done)
    }
}

impl RecordAppPasswordUse {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<ChangeReply, CommandError> {
        let mut record = load_account(txn, applied, self.account)?;
        let position = app_password_index(&record, self.id)?;
        record.app_passwords[position].last_used_ms = Some(applied.log_time_ms);
        rows::write(txn, key::account(self.account), &record);
        Ok(ChangeReply::Done)
    }
}

/// Returns the account, or rejects the command if the level is below [`Level::APP_PASSWORDS`].
fn load_account(txn: &StateTxn<'_>, applied: &AppliedAt, account: AccountId) -> Result<Account, CommandError> {
    if applied.level < Level::APP_PASSWORDS {
        let reason = format!("it needs level {}", Level::APP_PASSWORDS);
        return Err(Rejection::Unreadable { reason }.into());
    }
    existing_account(txn, account)
}

/// Like [`load_account`], but the account must be active and still have the password of this version.
pub(super) fn load_verified_account(
    txn: &StateTxn<'_>,
    applied: &AppliedAt,
    account: AccountId,
    version: u64,
) -> Result<Account, CommandError> {
    let record = load_account(txn, applied, account)?;
    if record.credential_version != version {
        return Err(Rejection::PasswordChanged.into());
    }
    match record.state {
        AccountState::Active => Ok(record),
        state => Err(Rejection::WrongState { account, state }.into()),
    }
}

fn app_password_index(record: &Account, id: u64) -> Result<usize, Rejection> {
    let position = record.app_passwords.iter().position(|app| app.id == id);
    position.ok_or(Rejection::NoSuchAppPassword)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{RemoveAccount, RestoreAccount};
    use crate::testing::{Replica, credential};

    fn ann_with_phone() -> (Replica, AddAppPassword) {
        let mut replica = Replica::with_domain("a.org").at_level(Level::APP_PASSWORDS);
        let account = replica.add_active_account("ann@a.org");
        let add = AddAppPassword {
            account,
            version: replica.account(account).credential_version,
            name: "phone".to_owned(),
            credentials: vec![credential("app")],
            scopes: None,
            expires_ms: None,
        };
        replica.apply_ok(add.clone());
        assert_eq!(replica.login("ann").unwrap().app_passwords.len(), 1);
        (replica, add)
    }

    #[test]
    fn password_reset_revokes_app_passwords_and_the_old_version() {
        let (mut replica, add) = ann_with_phone();
        let (account, version, credentials) = (add.account, add.version, vec![credential("new")]);
        replica.apply_ok(SetCredentials { account, credentials });
        assert_eq!(replica.account(account).app_passwords, []);
        let change = ChangePassword {
            account,
            version,
            credentials: vec![credential("thief")],
        };
        assert_eq!(replica.apply_rejected(change), Rejection::PasswordChanged);
        assert_eq!(replica.apply_rejected(add), Rejection::PasswordChanged);
    }

    #[test]
    fn a_restored_account_has_no_app_passwords() {
        let (mut replica, AddAppPassword { account, .. }) = ann_with_phone();
        replica.apply_ok(RemoveAccount { account });
        let credentials = Vec::new();
        replica.apply_ok(RestoreAccount { account, credentials });
        assert_eq!(replica.account(account).app_passwords, []);
    }

    #[test]
    fn the_scope_for_calendars_needs_its_level() {
        let (replica, phone) = ann_with_phone();
        let add = AddAppPassword {
            name: "tablet".to_owned(),
            scopes: Some(vec![Scope::Mail, Scope::Calendars]),
            ..phone
        };
        let mut replica = replica.at_level(Level(Level::CALENDARS.0 - 1));
        let rejection = replica.apply_rejected(add.clone());
        assert!(matches!(rejection, Rejection::Unreadable { .. }));
        replica.at_level(Level::CALENDARS).apply_ok(add);
    }

    #[test]
    fn older_levels_refuse_app_passwords() {
        let (replica, add) = ann_with_phone();
        let rejection = replica.at_level(Level::SCREENING).apply_rejected(add);
        assert!(matches!(rejection, Rejection::Unreadable { .. }));
    }
}
