//! Resolves a login name to the account and its credentials.

use mail_model::{AccountId, Address, GroupId};
use minicbor::{Decode, Encode};
use replication::ShelfError;

use crate::record::{AccountState, AppPassword, Credential, LoginRules, SecondFactorRule, SourceLink, Stage};
use crate::rows::{self, Rows};

/// The data needed to authenticate a user.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct LoginRecord {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The mail group that holds the account.
    #[n(1)]
    pub group: GroupId,
    /// The account's primary address, which may differ from the login name.
    #[n(2)]
    pub address: Address,
    /// The account's state. Check the state only after the password has been verified.
    #[n(3)]
    pub state: AccountState,
    /// The account's credentials. A match with any of them is enough.
    #[n(4)]
    pub credentials: Vec<Credential>,
    /// Increases with every change of the credentials.
    #[n(5)]
    pub credential_version: u64,
    /// The account's quota in bytes; `None` means unlimited.
    #[n(6)]
    pub quota_bytes: Option<u64>,
    /// The app passwords. Mail clients may log in with any of them.
    #[cbor(n(7), skip_if = "Vec::is_empty")]
    pub app_passwords: Vec<AppPassword>,
    /// Restrictions on logging in. Check them only after the password has been verified.
    #[cbor(n(8), skip_if = "LoginRules::is_default")]
    pub login_rules: LoginRules,
    /// See [`Account::stage`](crate::Account::stage).
    #[n(9)]
    pub stage: Option<Stage>,
    /// Whether the account's own password works only at the web sign-in, because it has a second factor or must have one.
    #[cbor(n(10), skip_if = "std::ops::Not::not")]
    pub is_password_web_only: bool,
    /// See [`Account::source`](crate::Account::source).
    #[n(11)]
    pub source: Option<Box<SourceLink>>,
    /// See [`Account::password_version`](crate::Account::password_version).
    #[n(12)]
    pub password_version: Option<u64>,
}

/// The result of looking up a login name.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub(crate) enum LoginReply {
    /// The account, which still has to authenticate.
    #[n(0)]
    Known(#[n(0)] LoginRecord),
    /// No account has this login name.
    #[n(1)]
    Unknown,
}

/// Accepts a full address of an account, or a local part in the default domain. Aliases and `+detail` addresses cannot log in.
pub(super) fn login(rows: &dyn Rows, name: &str) -> Result<LoginReply, ShelfError> {
    let policy = rows::policy(rows)?;
    let address = if name.contains('@') {
        Address::new(name).ok()
    } else {
        let domain = policy.default_domain;
        domain.and_then(|domain| Address::of(name, domain).ok())
    };
    let Some(address) = address else {
        return Ok(LoginReply::Unknown);
    };
    let Some(id) = owner_of(rows, &address)? else {
        return Ok(LoginReply::Unknown);
    };
    let Some(account) = rows::account(rows, id)?.filter(|account| account.kind.is_person()) else {
        return Ok(LoginReply::Unknown);
    };
    Ok(LoginReply::Known(LoginRecord {
        account: id,
        group: account.group,
        address: account.primary().unwrap_or(&address).clone(),
        state: account.state,
        quota_bytes: account.effective_quota(policy.default_quota_bytes),
        credentials: account.credentials,
        credential_version: account.credential_version,
        app_passwords: account.app_passwords,
        login_rules: account.login_rules,
        stage: account.stage,
        is_password_web_only: account.second_factor.is_some()
            || policy.second_factor == Some(SecondFactorRule::Required),
        source: account.source,
        password_version: account.password_version,
    }))
}

/// The account that owns `address`, under any name of its domain.
pub(super) fn owner_of(rows: &dyn Rows, address: &Address) -> Result<Option<AccountId>, ShelfError> {
    match rows::canonical(rows, address)? {
        Some((address, _)) => rows::owner(rows, &address),
        None => Ok(None),
    }
}

#[cfg(test)]
mod tests {
    use crate::command::{AddDomainAlias, PolicyChange, SetPolicy};
    use crate::testing::{Replica, address, domain};

    #[test]
    fn a_full_address_or_a_bare_name_in_the_default_domain_logs_in() {
        let mut replica = Replica::with_domain("a.org");
        let ann = replica.add_active_account("ann@a.org");
        replica.add_domain("b.org");
        let other = replica.add_active_account("ann@b.org");
        replica.add_address(ann, "second@a.org");
        replica.apply_ok(AddDomainAlias {
            alias: domain("a.net"),
            target_domain: domain("a.org"),
        });
        for name in ["ann", "ANN", "ann@a.org", "Ann@A.ORG", "second", "ann@a.net"] {
            let record = replica.login(name).unwrap();
            assert_eq!(
                (record.account, &record.address),
                (ann, &address("ann@a.org")),
                "{name}"
            );
        }
        assert_eq!(replica.login("ann@b.org").unwrap().account, other);
        let changes = vec![PolicyChange::DefaultDomain(Some(domain("b.org")))];
        replica.apply_ok(SetPolicy { changes });
        assert_eq!(replica.login("ann").unwrap().account, other);
    }

    #[test]
    fn aliases_subaddresses_and_invalid_names_cannot_log_in() {
        let mut replica = Replica::with_domain("a.org");
        replica.add_active_account("ann@a.org");
        replica.add_alias("all@a.org", &["ann@a.org"]);
        for name in [
            "all@a.org",
            "ann+x@a.org",
            "ann+x",
            "",
            "@",
            "ann@",
            "postmaster",
            "bob",
            "ann\u{0}",
        ] {
            assert_eq!(replica.login(name), None, "{name:?}");
        }
    }

    #[test]
    fn without_a_default_domain_only_full_addresses_log_in() {
        let mut replica = Replica::with_domain("a.org");
        replica.add_active_account("ann@a.org");
        let changes = vec![PolicyChange::DefaultDomain(None)];
        replica.apply_ok(SetPolicy { changes });
        assert_eq!(replica.login("ann"), None);
        assert!(replica.login("ann@a.org").is_some());
    }
}
