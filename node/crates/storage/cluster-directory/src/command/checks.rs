//! The checks that several commands share.

use mail_model::{AccountId, Address, Domain, Level};
use replication::AppliedAt;

use crate::limits::{
    CREDENTIAL_BYTES_MAX, CREDENTIALS_MAX, ENTRY_NAME_BYTES_MAX, POLICY_TEXT_BYTES_MAX, RELEASE_NAME_BYTES_MAX,
    SCHEME_BYTES_MAX,
};
use crate::record::{Account, Cluster, Credential, DomainKind, RemovedAccount};
use crate::rejection::{CommandError, Rejection, ShareRejection};
use crate::rows::{self, Rows};

/// Returns the cluster record, or rejects the command if the cluster is not bootstrapped yet.
pub(super) fn require_cluster(rows: &dyn Rows) -> Result<Cluster, CommandError> {
    rows::cluster(rows)?.ok_or_else(|| Rejection::NotBootstrapped.into())
}

/// Rejects a command of [`Level::ACCOUNT_RULES`] below that level, where older releases cannot decode it.
pub(super) fn ensure_account_rules_level(applied: &AppliedAt) -> Result<(), CommandError> {
    if applied.level < Level::ACCOUNT_RULES {
        let reason = format!("it needs level {}", Level::ACCOUNT_RULES);
        return Err(Rejection::Unreadable { reason }.into());
    }
    Ok(())
}

/// Rejects a command of [`Level::GROWTH`] below that level.
pub(super) fn ensure_growth_level(applied: &AppliedAt) -> Result<(), CommandError> {
    if applied.level < Level::GROWTH {
        let reason = format!("it needs level {}", Level::GROWTH);
        return Err(Rejection::Unreadable { reason }.into());
    }
    Ok(())
}

/// Rejects a command of [`Level::NODE_KEYS`] below that level.
pub(super) fn ensure_node_keys_level(applied: &AppliedAt) -> Result<(), CommandError> {
    if applied.level < Level::NODE_KEYS {
        let reason = format!("it needs level {}", Level::NODE_KEYS);
        return Err(Rejection::Unreadable { reason }.into());
    }
    Ok(())
}

/// Rejects a command of [`Level::SERVICE_ADDRESSES`] below that level.
pub(super) fn ensure_one_name_level(applied: &AppliedAt) -> Result<(), CommandError> {
    if applied.level < Level::SERVICE_ADDRESSES {
        let reason = format!("it needs level {}", Level::SERVICE_ADDRESSES);
        return Err(Rejection::Unreadable { reason }.into());
    }
    Ok(())
}

/// Rejects a command of [`Level::OUTBOUND_MAIL`] below that level.
pub(super) fn ensure_mail_out_level(applied: &AppliedAt) -> Result<(), CommandError> {
    if applied.level < Level::OUTBOUND_MAIL {
        let reason = format!("it needs level {}", Level::OUTBOUND_MAIL);
        return Err(Rejection::Unreadable { reason }.into());
    }
    Ok(())
}

/// Checks only the length: whether a time zone exists depends on the machine.
pub(super) fn ensure_policy_text(text: &str) -> Result<(), CommandError> {
    if text.len() > POLICY_TEXT_BYTES_MAX {
        return Err(Rejection::too_many("octets of a time zone or a network", POLICY_TEXT_BYTES_MAX).into());
    }
    Ok(())
}

/// Returns the account, or rejects the command if it does not exist.
pub(super) fn existing_account(rows: &dyn Rows, account: AccountId) -> Result<Account, CommandError> {
    match rows::account(rows, account)? {
        Some(record) => Ok(record),
        None if rows::removed(rows, account)?.is_some() || rows::is_erased(rows, account)? => {
            Err(Rejection::AccountRemoved { account }.into())
        }
        None => Err(Rejection::NoSuchAccount { account }.into()),
    }
}

/// Rejects a change to the login of a shared account.
pub(super) fn ensure_not_shared(account: &Account) -> Result<(), CommandError> {
    if account.kind.is_shared() {
        return Err(ShareRejection::HasNoLogin.into());
    }
    Ok(())
}

/// Returns the removed account, or rejects the command if it cannot be restored.
pub(super) fn restorable_account(rows: &dyn Rows, account: AccountId) -> Result<RemovedAccount, CommandError> {
    match rows::removed(rows, account)? {
        Some(removed) if !removed.is_erased => Ok(removed),
        Some(_) => Err(Rejection::MailErased { account }.into()),
        None if rows::is_erased(rows, account)? => Err(Rejection::MailErased { account }.into()),
        None => {
            existing_account(rows, account)?;
            Err(Rejection::NotRemoved { account }.into())
        }
    }
}

/// Rejects a domain that is unknown or is a domain alias.
pub(super) fn ensure_own_domain(rows: &dyn Rows, domain: &Domain) -> Result<(), CommandError> {
    let domain = domain.clone();
    match rows::domain(rows, &domain)?.map(|record| record.kind) {
        Some(DomainKind::Own { .. }) => Ok(()),
        Some(DomainKind::AliasOf(of)) => Err(Rejection::DomainIsAlias { domain, of }.into()),
        None => Err(Rejection::NoSuchDomain { domain }.into()),
    }
}

/// Rejects an address that an account or alias already uses.
pub(super) fn ensure_address_unused(rows: &dyn Rows, address: &Address) -> Result<(), CommandError> {
    let by = match rows::owner(rows, address)? {
        Some(account) => format!("account {account}"),
        None if rows::alias(rows, address)?.is_some() => "an alias".to_owned(),
        None => return Ok(()),
    };
    let address = address.clone();
    Err(Rejection::AddressTaken { address, by }.into())
}

/// Rejects a release name that is too long.
pub(super) fn ensure_release_name(release: &str) -> Result<(), CommandError> {
    if release.len() > RELEASE_NAME_BYTES_MAX {
        return Err(Rejection::too_many("octets of the name of a release", RELEASE_NAME_BYTES_MAX).into());
    }
    Ok(())
}

/// Rejects a name of a team or an application that is empty, too long, or cannot be part of a key.
pub(super) fn ensure_entry_name(name: &str) -> Result<(), CommandError> {
    if name.is_empty() || name.len() > ENTRY_NAME_BYTES_MAX || name.bytes().any(|byte| byte.is_ascii_control()) {
        let bytes_max = ENTRY_NAME_BYTES_MAX as u64;
        return Err(Rejection::BadEntryName { bytes_max }.into());
    }
    Ok(())
}

pub(super) fn ensure_credentials(credentials: &[Credential]) -> Result<(), CommandError> {
    if credentials.len() > CREDENTIALS_MAX {
        return Err(Rejection::too_many("credentials of an account", CREDENTIALS_MAX).into());
    }
    let is_within_limits = |credential: &Credential| {
        (1..=SCHEME_BYTES_MAX).contains(&credential.scheme.len())
            && (1..=CREDENTIAL_BYTES_MAX).contains(&credential.value.len())
    };
    if credentials.iter().all(is_within_limits) {
        return Ok(());
    }
    Err(Rejection::BadCredential {
        scheme_max: SCHEME_BYTES_MAX as u64,
        value_max: CREDENTIAL_BYTES_MAX as u64,
    }
    .into())
}
