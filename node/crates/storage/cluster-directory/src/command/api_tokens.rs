//! ChangeApiToken, and what the removal of an account or a domain does to tokens.

use mail_model::{AccountId, Domain};
use minicbor::{Decode, Encode};
use replication::{AppliedAt, ShelfError, StateTxn};

use super::ChangeReply;
use super::checks::{ensure_entry_name, ensure_own_domain, existing_account};
use crate::limits::{API_TOKEN_BYTES_MAX, API_TOKENS_MAX};
use crate::record::{self, ApiToken, ApiTokenHash};
use crate::rejection::{CommandError, Rejection};
use crate::{key, rows};

/// Changes one token.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub enum ChangeApiToken {
    /// Adds the token with this hash.
    #[n(0)]
    Add(#[n(0)] ApiTokenHash, #[n(1)] Box<ApiToken>),
    /// Deletes the token of this name.
    #[n(1)]
    Revoke(#[n(0)] String),
    /// Records a use of the token with this hash, from this IP address.
    #[n(2)]
    Use(#[n(0)] ApiTokenHash, #[n(1)] String),
}

impl ChangeApiToken {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<ChangeReply, CommandError> {
        match self {
            Self::Add(hash, token) => {
                check_new(txn, token)?;
                rows::write(txn, key::api_token(hash), token);
            }
            Self::Revoke(name) => {
                let mut tokens = rows::api_tokens(txn)?.into_iter();
                let found = tokens.find(|(_, token)| token.name.eq_ignore_ascii_case(name));
                txn.delete(found.ok_or(Rejection::NoSuchToken)?.0);
            }
            Self::Use(hash, client) => {
                let mut token: ApiToken = rows::read(txn, &key::api_token(hash))?.ok_or(Rejection::NoSuchToken)?;
                token.last_use = Some((applied.log_time_ms, client.clone()));
                rows::write(txn, key::api_token(hash), &token);
            }
        }
        Ok(ChangeReply::Done)
    }
}

fn check_new(txn: &StateTxn<'_>, token: &ApiToken) -> Result<(), CommandError> {
    ensure_entry_name(&token.name)?;
    if record::encode(token).len() > API_TOKEN_BYTES_MAX {
        return Err(Rejection::too_many("bytes of domains and networks in a token", API_TOKEN_BYTES_MAX).into());
    }
    if let Some(owner) = token.owner {
        existing_account(txn, owner)?;
    }
    for domain in token.domains.iter().flatten() {
        ensure_own_domain(txn, domain)?;
    }
    let tokens = rows::api_tokens(txn)?;
    if tokens
        .iter()
        .any(|(_, other)| other.name.eq_ignore_ascii_case(&token.name))
    {
        return Err(Rejection::TokenExists.into());
    }
    if tokens.len() >= API_TOKENS_MAX {
        return Err(Rejection::too_many("tokens", API_TOKENS_MAX).into());
    }
    Ok(())
}

/// Deletes the tokens of a removed account, so that restoring it does not revive them.
pub(super) fn delete_owned(txn: &mut StateTxn<'_>, account: AccountId) -> Result<(), ShelfError> {
    for (row, token) in rows::api_tokens(txn)? {
        if token.owner == Some(account) {
            txn.delete(row);
        }
    }
    Ok(())
}

/// Takes a removed domain from all tokens, because somebody else may get it later.
pub(super) fn forget_domain(txn: &mut StateTxn<'_>, domain: &Domain) -> Result<(), ShelfError> {
    for (row, mut token) in rows::api_tokens(txn)? {
        if let Some(domains) = token.domains.as_mut().filter(|domains| domains.contains(domain)) {
            domains.retain(|other| other != domain);
            rows::write(txn, row, &token);
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use mail_model::Level;

    use super::*;
    use crate::testing::{Replica, domain};
    use crate::{RemoveAccount, RemoveDomain};

    #[test]
    fn token_ends_with_its_owner_and_loses_a_removed_domain() {
        let mut replica = Replica::with_domain_at("a.org", Level::ADMIN_ROLES);
        replica.add_domain("b.org");
        let account = replica.add_active_account("ann@a.org");
        for (byte, owner) in [(1, Some(account)), (2, None)] {
            let token = ApiToken {
                name: format!("token {byte}"),
                owner,
                domains: Some(vec![domain("b.org")]),
                ..ApiToken::default()
            };
            replica.apply_ok(ChangeApiToken::Add([byte; 32].into(), Box::new(token)));
        }
        replica.apply_ok(RemoveAccount { account });
        replica.apply_ok(RemoveDomain {
            domain: domain("b.org"),
        });
        let left = rows::api_tokens(&replica.view()).unwrap().into_iter();
        let left = Vec::from_iter(left.map(|(_, token)| (token.name, token.domains)));
        assert_eq!(left, [("token 2".to_owned(), Some(Vec::new()))]);
    }
}
