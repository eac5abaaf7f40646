//! The ids of accounts and principals. Pure.
//!
//! Invariant: an id has one spelling.

use mail_model::{AccountId, Grantee};

const EVERYONE: &str = "everyone";

pub(crate) fn account_id(account: AccountId) -> String {
    format!("A{:x}", account.0)
}

/// The inverse of [`account_id`].
pub(crate) fn parse_account_id(text: &str) -> Option<AccountId> {
    let account = AccountId(u64::from_str_radix(text.strip_prefix('A')?, 16).ok()?);
    (account_id(account) == text).then_some(account)
}

pub(crate) fn principal_id(grantee: Grantee) -> String {
    match grantee {
        Grantee::Account(account) => account_id(account),
        Grantee::Team(uuid) => format!("T{:032x}", u128::from_be_bytes(uuid)),
        Grantee::Everyone => EVERYONE.to_owned(),
    }
}

/// The inverse of [`principal_id`].
pub(crate) fn parse_principal_id(id: &str) -> Option<Grantee> {
    let grantee = match id.strip_prefix('T') {
        Some(digits) => Grantee::Team(u128::from_str_radix(digits, 16).ok()?.to_be_bytes()),
        None if id == EVERYONE => Grantee::Everyone,
        None => Grantee::Account(parse_account_id(id)?),
    };
    (principal_id(grantee) == id).then_some(grantee)
}
