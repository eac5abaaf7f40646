//! The subjects of one call, as they were resolved for its check.
//!
//! Invariant: if an address changes its owner after the check, the handler still gets the account that was checked.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::{AccountId, Address, Domain};

use crate::failure::ApiError;

/// The resolved subjects. The default allows no account.
#[derive(Default)]
pub(crate) struct Checked {
    /// The accounts that the call reads or changes, each once.
    pub(crate) accounts: Vec<AccountId>,
    /// The domains that the call names, and those of its accounts.
    pub(crate) domains: BTreeSet<Domain>,
    /// The owner of each address that the call names.
    pub(crate) owners: BTreeMap<Address, Option<AccountId>>,
    /// Whether the check would pass for every account, so that the handler may look addresses up itself.
    pub(crate) allows_any_account: bool,
}

impl Checked {
    pub(crate) fn any_account() -> Self {
        Self {
            allows_any_account: true,
            ..Self::default()
        }
    }

    /// The account that had `address` at the check. Refuses an address that the call's declaration does not name.
    pub(crate) fn owner(&self, address: &Address) -> Result<Option<AccountId>, ApiError> {
        let owner = self.owners.get(address).copied();
        owner.ok_or_else(|| ApiError::forbidden("the call names an account that only a certificate may name there"))
    }

    /// Refuses an account that a handler has found by itself, unless it is one of those that were checked.
    pub(crate) fn confirm(&self, account: AccountId) -> Result<(), ApiError> {
        if self.allows_any_account || self.accounts.contains(&account) {
            return Ok(());
        }
        Err(ApiError::unavailable(
            "an address has changed its owner during the call",
        ))
    }
}
