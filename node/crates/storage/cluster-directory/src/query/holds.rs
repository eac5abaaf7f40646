//! Holds, the accounts that they apply to, and the rules that delete old mail. From level 29 on.

use mail_model::{AccountId, Address, Domain, GroupId};
use minicbor::{Decode, Encode};
use replication::ShelfError;

use super::listing::{Page, page};
use crate::limits::PAGE_ROWS_MAX;
use crate::record::{AccountState, AddressOwner, AppliedHolds, ExpiryRule, ExpiryScope, Hold, HoldScope};
use crate::rows::{self, Rows};
use crate::{holds, key};

/// An account, which may be removed, with all holds that apply to it.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct AccountHolds {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// Its mail group.
    #[n(1)]
    pub group: GroupId,
    /// Its primary address, or the one that it had.
    #[n(2)]
    pub address: Option<Address>,
    /// Its state; `None` if it is removed.
    #[n(3)]
    pub state: Option<AccountState>,
    /// Whether its erasure has begun.
    #[n(4)]
    pub is_erased: bool,
    /// Its own holds, and those of its teams and domains.
    #[n(5)]
    pub applied: AppliedHolds,
}

/// While this stays the same, so do the holds of all accounts that exist.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct HoldsVersion {
    #[n(0)]
    version: u64,
    /// A recovered directory may repeat a version.
    #[n(1)]
    recovered_ms: Option<u64>,
}

impl HoldsVersion {
    /// Whether the directory knows of any hold, even a released one.
    #[must_use]
    pub fn is_in_use(self) -> bool {
        self.version > 0
    }
}

/// A query about holds.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub(crate) enum HoldRequest {
    #[n(0)]
    Version,
    #[n(1)]
    IsHeld(#[n(0)] AccountId),
    #[n(2)]
    Hold(#[n(0)] String),
    /// Lists the holds after this name.
    #[n(3)]
    Holds(#[n(0)] Option<String>),
    /// Looks up at most [`PAGE_ROWS_MAX`] accounts.
    #[n(4)]
    Accounts(#[n(0)] Vec<AccountId>),
    /// Lists the accounts' own rows after this one.
    #[n(5)]
    OwnRows(#[n(0)] Option<AccountId>),
    /// Lists the owners of a domain's addresses after this local part.
    #[n(6)]
    Owners(#[n(0)] Domain, #[n(1)] Option<String>),
    /// Lists the rules after this one.
    #[n(7)]
    ExpiryRules(#[n(0)] Option<ExpiryScope>),
}

/// The reply to a [`HoldRequest`].
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub(crate) enum HoldReply {
    #[n(0)]
    Version(#[n(0)] HoldsVersion),
    #[n(1)]
    IsHeld(#[n(0)] bool),
    #[n(2)]
    Hold(#[n(0)] Option<Hold>),
    #[n(3)]
    Holds(#[n(0)] Page<Hold>),
    #[n(4)]
    Accounts(#[n(0)] Vec<AccountHolds>),
    #[n(5)]
    OwnRows(#[n(0)] Page<(AccountId, AppliedHolds)>),
    #[n(6)]
    Owners(#[n(0)] Page<(String, AccountId)>),
    #[n(7)]
    ExpiryRules(#[n(0)] Page<ExpiryRule>),
}

pub(super) fn is_held(rows: &dyn Rows, id: AccountId) -> Result<bool, ShelfError> {
    Ok(holds::version(rows)? > 0 && account(rows, id)?.is_some_and(|found| !found.applied.holds.is_empty()))
}

pub(super) fn reply(rows: &dyn Rows, request: &HoldRequest) -> Result<HoldReply, ShelfError> {
    Ok(match request {
        HoldRequest::Version => HoldReply::Version(HoldsVersion {
            version: holds::version(rows)?,
            recovered_ms: rows::cluster(rows)?.and_then(|cluster| cluster.recovered_ms),
        }),
        HoldRequest::IsHeld(id) => HoldReply::IsHeld(is_held(rows, *id)?),
        HoldRequest::Hold(name) => HoldReply::Hold(rows::read(rows, &key::hold(name))?),
        HoldRequest::Holds(after) => {
            let after = after.as_deref().map(key::hold);
            HoldReply::Holds(page(rows, key::HOLDS, after, u32::MAX, |_, hold: Hold| Some(hold))?)
        }
        HoldRequest::Accounts(ids) => {
            let mut found = Vec::new();
            for id in ids.iter().take(PAGE_ROWS_MAX) {
                found.extend(account(rows, *id)?);
            }
            HoldReply::Accounts(found)
        }
        HoldRequest::OwnRows(after) => {
            let after = after.map(|id| key::applied_holds(&HoldScope::Account(id)));
            let with_id = |row: &[u8], own: AppliedHolds| Some((AccountId(key::last_u64(row)?), own));
            HoldReply::OwnRows(page(rows, &key::holds_of_accounts(), after, u32::MAX, with_id)?)
        }
        HoldRequest::Owners(domain, after) => HoldReply::Owners(owners(rows, domain, after.as_deref())?),
        HoldRequest::ExpiryRules(after) => {
            let (after, whole) = (after.as_ref().map(key::expiry_rule), |_: &[u8], rule: ExpiryRule| {
                Some(rule)
            });
            HoldReply::ExpiryRules(page(rows, key::EXPIRY_RULES, after, u32::MAX, whole)?)
        }
    })
}

fn account(rows: &dyn Rows, account: AccountId) -> Result<Option<AccountHolds>, ShelfError> {
    let (group, addresses, state, is_erased) = if let Some(record) = rows::account(rows, account)? {
        (record.group, record.addresses, Some(record.state), false)
    } else if let Some(removed) = rows::removed(rows, account)? {
        let addresses = Vec::from_iter(removed.addresses().cloned());
        (removed.group, addresses, None, removed.is_erased)
    } else {
        return Ok(None);
    };
    let in_domains: &[Address] = if is_erased { &[] } else { &addresses };
    let applied = holds::of_account(rows, account, in_domains)?;
    Ok(Some(AccountHolds {
        account,
        group,
        address: addresses.into_iter().next(),
        state,
        is_erased,
        applied,
    }))
}

fn owners(rows: &dyn Rows, domain: &Domain, after: Option<&str>) -> Result<Page<(String, AccountId)>, ShelfError> {
    let prefix = key::domain_prefix(key::ADDRESSES, domain);
    let after = after.map(|local| [prefix.as_slice(), local.as_bytes()].concat());
    let with_local = |row: &[u8], owner: AddressOwner| {
        let local = String::from_utf8(row.get(prefix.len()..)?.to_vec()).ok()?;
        Some((local, owner.account))
    };
    page(rows, &prefix, after, u32::MAX, with_local)
}
