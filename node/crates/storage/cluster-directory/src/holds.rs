//! Which holds apply to an account, and how they follow teams and addresses. From level 29 on. `docs/developer/directory.md` says how
//! they reach the mail groups.
//!
//! An account is held by its own row in [`key::APPLIED_HOLDS`], and by the rows of the domains of its addresses. The holds of a team
//! are copied to each member as it joins. Those of a domain are copied to an account that joins or leaves the domain, so a hold on
//! a domain writes one row, however many accounts that has.
//!
//! Invariants
//! - Only a release takes a hold from an account.
//! - The version of an account never falls, and rises with each change of its holds.
//! - Without the row [`key::HOLDS_VERSION`] there is no other row of holds, and no function here reads or writes more.

use std::collections::BTreeSet;

use mail_model::{AccountId, Address, Domain};
use replication::{KeyRange, ShelfError, StateTxn};

use crate::record::{AppliedHolds, HoldScope, Members};
use crate::rows::{self, Rows};
use crate::{key, shares};

/// The version of the latest change of any hold; 0 in a cluster that never had one.
pub(crate) fn version(rows: &dyn Rows) -> Result<u64, ShelfError> {
    Ok(rows::read(rows, key::HOLDS_VERSION)?.unwrap_or(0))
}

/// Returns a new version that is at least `least`.
pub(crate) fn next_version(txn: &mut StateTxn<'_>, least: u64) -> Result<u64, ShelfError> {
    let next = version(txn)?.saturating_add(1).max(least);
    rows::write(txn, key::HOLDS_VERSION.to_vec(), &next);
    Ok(next)
}

/// The row of exactly this scope.
pub(crate) fn stored(rows: &dyn Rows, scope: &HoldScope) -> Result<AppliedHolds, ShelfError> {
    Ok(rows::read(rows, &key::applied_holds(scope))?.unwrap_or_default())
}

/// Adds `more` to the row of a scope.
pub(crate) fn merge(txn: &mut StateTxn<'_>, scope: &HoldScope, more: &AppliedHolds) -> Result<(), ShelfError> {
    let before = stored(txn, scope)?;
    let mut after = before.clone();
    after.merge(more.clone());
    if after != before {
        rows::write(txn, key::applied_holds(scope), &after);
    }
    Ok(())
}

/// The addresses by which domains hold an account. An account whose erasure has begun has none.
pub(crate) fn addresses_of(rows: &dyn Rows, account: AccountId) -> Result<Vec<Address>, ShelfError> {
    if let Some(record) = rows::account(rows, account)? {
        return Ok(record.addresses);
    }
    let removed = rows::removed(rows, account)?.filter(|removed| !removed.is_erased);
    Ok(removed.map_or_else(Vec::new, |removed| removed.addresses().cloned().collect()))
}

/// The holds that an account gets from the domains of these addresses.
fn of_domains(rows: &dyn Rows, addresses: &[Address]) -> Result<AppliedHolds, ShelfError> {
    let mut applied = AppliedHolds::default();
    for domain in BTreeSet::<&Domain>::from_iter(addresses.iter().map(Address::domain)) {
        applied.merge(stored(rows, &HoldScope::Domain(domain.clone()))?);
    }
    Ok(applied)
}

/// All holds of an account that has these [addresses](addresses_of).
pub(crate) fn of_account(
    rows: &dyn Rows,
    account: AccountId,
    addresses: &[Address],
) -> Result<AppliedHolds, ShelfError> {
    // Closing a case erases its copies. The originals have their own holds.
    if rows::is_case_account(rows, account)? {
        return Ok(AppliedHolds::default());
    }
    let mut applied = stored(rows, &HoldScope::Account(account))?;
    applied.merge(of_domains(rows, addresses)?);
    Ok(applied)
}

/// Whether the account exists, or is removed and still has all its mail. The copies of a case are never held.
pub(crate) fn can_be_held(rows: &dyn Rows, account: AccountId) -> Result<bool, ShelfError> {
    if rows::is_case_account(rows, account)? {
        return Ok(false);
    }
    Ok(rows.row(&key::account(account))?.is_some()
        || rows::removed(rows, account)?.is_some_and(|removed| !removed.is_erased))
}

/// The accounts whose own row has this hold. These are all that it covers, except for accounts that are in one of its domains.
pub(crate) fn accounts_with_row(rows: &dyn Rows, name: &str) -> Result<Vec<AccountId>, ShelfError> {
    let mut accounts = Vec::new();
    for (row, own) in rows::list::<AppliedHolds>(rows, &KeyRange::prefix(&key::holds_of_accounts()), usize::MAX)? {
        if own.holds.contains_key(name) {
            accounts.extend(key::last_u64(&row).map(AccountId));
        }
    }
    Ok(accounts)
}

/// Gives the holds of a team or a domain to those of `accounts` that lack one of them.
fn join(txn: &mut StateTxn<'_>, accounts: BTreeSet<AccountId>, source: AppliedHolds) -> Result<(), ShelfError> {
    let mut joining = Vec::new();
    for account in accounts {
        let own = stored(txn, &HoldScope::Account(account))?;
        if source.holds.keys().any(|name| !own.holds.contains_key(name)) && can_be_held(txn, account)? {
            joining.push(account);
        }
    }
    if joining.is_empty() {
        return Ok(());
    }
    let joined = AppliedHolds {
        holds: source.holds,
        version: next_version(txn, 0)?,
        released_version: 0,
    };
    for account in joining {
        merge(txn, &HoldScope::Account(account), &joined)?;
    }
    Ok(())
}

/// Call it after `added` have joined a team. `teams` are that team, and all teams that contain it.
pub(crate) fn join_teams(txn: &mut StateTxn<'_>, teams: &BTreeSet<String>, added: &Members) -> Result<(), ShelfError> {
    if version(txn)? == 0 {
        return Ok(());
    }
    let mut source = AppliedHolds::default();
    for team in teams {
        source.merge(stored(txn, &HoldScope::Team(team.clone()))?);
    }
    if source.holds.is_empty() {
        return Ok(());
    }
    let mut accounts = added.accounts.clone();
    for team in &added.teams {
        accounts.extend(shares::members(txn, team)?);
    }
    join(txn, accounts, source)
}

/// Call it when an account gets an address. A new account has no row yet, and needs none: its group gets the holds of its domain
/// before it becomes active.
pub(crate) fn join_domain(txn: &mut StateTxn<'_>, account: AccountId, address: &Address) -> Result<(), ShelfError> {
    if version(txn)? == 0 {
        return Ok(());
    }
    let source = of_domains(txn, std::slice::from_ref(address))?;
    join(txn, BTreeSet::from([account]), source)
}

/// Call it when an account loses addresses, so that it keeps the holds of their domains.
pub(crate) fn leave_domains(txn: &mut StateTxn<'_>, account: AccountId, lost: &[Address]) -> Result<(), ShelfError> {
    if lost.is_empty() || version(txn)? == 0 {
        return Ok(());
    }
    let kept = of_domains(txn, lost)?;
    merge(txn, &HoldScope::Account(account), &kept)
}
