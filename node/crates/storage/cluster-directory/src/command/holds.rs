//! ChangeHolds: adds and releases holds, takes back those that only a mail group still has, and sets the rules that delete old
//! mail. From level 29 on. [`crate::holds`] has the invariants.

#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use mail_model::{AccountId, HoldTerms};
use minicbor::{Decode, Encode};
use replication::{AppliedAt, KeyRange, ShelfError, StateTxn};

use super::{ChangeReply, DirectoryCommand, ensure_entry_name, ensure_own_domain, require_cluster, restorable_account};
use crate::limits::{
    EXPIRY_DAYS_MIN, EXPIRY_RULES_MAX, HOLD_DAYS_MAX, HOLD_SCOPES_MAX, HOLDS_MAX, PERSON_TEXT_BYTES_MAX,
};
use crate::record::{AppliedHolds, ExpiryRule, ExpiryScope, Hold, HoldScope, RemovedAccount};
use crate::rejection::{CommandError, HoldRejection, Rejection};
use crate::rows::{self, Rows};
use crate::{holds, key, shares};

/// A change of holds.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub enum ChangeHolds {
    /// See [`AddHold`].
    #[n(0)]
    Add(#[n(0)] AddHold),
    /// Takes the hold of this name from these accounts. Without accounts, the whole hold ends.
    #[n(1)]
    Release(#[n(0)] String, #[n(1)] Vec<AccountId>),
    /// Reports what groups have. Where that shows a lost change, the account gets a later version, and a recovered hold with the
    /// group's terms.
    #[n(2)]
    Recover(#[n(0)] Vec<HoldInGroup>),
    /// Sets the age in days at which mail is deleted; `None` removes the rule.
    #[n(3)]
    SetExpiry(#[n(0)] ExpiryScope, #[n(1)] Option<u32>),
    /// Like `Release`, but only after so many milliseconds. A repetition keeps the first time, and [`AddHold`] cancels it.
    #[n(4)]
    ScheduleRelease(#[n(0)] String, #[n(1)] Vec<AccountId>, #[n(2)] u64),
    /// Carries out those scheduled releases of this hold whose time has come.
    #[n(5)]
    ReleaseDue(#[n(0)] String),
}

/// Creates a hold, or adds scopes to it. Idempotent. It cancels the scheduled release of the hold and of the accounts that it
/// names; without scopes, that of all accounts.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct AddHold {
    /// See [`Hold::name`].
    #[n(0)]
    pub name: String,
    /// The reason of a new hold. An existing one keeps its own.
    #[n(1)]
    pub reason: String,
    /// See [`Hold::days`].
    #[n(2)]
    pub days: Option<u32>,
    /// What is held.
    #[n(3)]
    pub scopes: Vec<HoldScope>,
    /// See [`Hold::created_by`].
    #[n(4)]
    pub created_by: String,
}

/// The hold that an account has in its mail group.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct HoldInGroup {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// What the group keeps.
    #[n(1)]
    pub terms: HoldTerms,
    /// The version with which the group got these terms.
    #[n(2)]
    pub version: u64,
}

impl From<ChangeHolds> for DirectoryCommand {
    fn from(command: ChangeHolds) -> Self {
        Self::ChangeHolds(command)
    }
}

impl From<AddHold> for DirectoryCommand {
    fn from(command: AddHold) -> Self {
        Self::ChangeHolds(ChangeHolds::Add(command))
    }
}

impl ChangeHolds {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<ChangeReply, CommandError> {
        require_cluster(txn)?;
        match self {
            Self::Add(command) => command.apply(txn, applied)?,
            Self::Release(name, accounts) => release(txn, applied, name, accounts)?,
            Self::Recover(found) => recover(txn, applied, found)?,
            Self::SetExpiry(scope, days) => set_expiry(txn, scope, *days)?,
            Self::ScheduleRelease(name, accounts, delay_ms) => {
                schedule_release(txn, name, accounts, applied.log_time_ms.saturating_add(*delay_ms))?;
            }
            Self::ReleaseDue(name) => release_due(txn, applied, name)?,
        }
        Ok(ChangeReply::Done)
    }
}

impl AddHold {
    /// A legal hold on one scope, whose reason is its name.
    #[must_use]
    pub fn legal(name: &str, scope: HoldScope) -> Self {
        Self {
            name: name.to_owned(),
            reason: name.to_owned(),
            days: None,
            scopes: vec![scope],
            created_by: String::new(),
        }
    }

    fn apply(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<(), CommandError> {
        let mut hold = self.find_or_create(txn, applied)?;
        hold.ends_ms = None;
        let is_named =
            |account: AccountId| self.scopes.is_empty() || self.scopes.contains(&HoldScope::Account(account));
        hold.account_ends_ms.retain(|account, _| !is_named(*account));
        let mut members = BTreeSet::new();
        for scope in &self.scopes {
            match scope {
                HoldScope::Account(account) if holds::can_be_held(txn, *account)? => {}
                HoldScope::Account(account) => {
                    restorable_account(txn, *account)?;
                }
                HoldScope::Team(name) => {
                    let team = team_name(txn, name)?;
                    members.extend(shares::members(txn, &team)?);
                    hold.teams.insert(team);
                }
                HoldScope::Domain(domain) => {
                    ensure_own_domain(txn, domain)?;
                    hold.domains.insert(domain.clone());
                }
            }
        }
        if hold.teams.len() + hold.domains.len() > HOLD_SCOPES_MAX {
            return Err(Rejection::too_many("teams and domains of a hold", HOLD_SCOPES_MAX).into());
        }
        let added = AppliedHolds {
            holds: BTreeMap::from([(hold.name.clone(), hold.days)]),
            version: holds::next_version(txn, applied.log_time_ms)?,
            released_version: 0,
        };
        for scope in &self.scopes {
            holds::merge(txn, scope, &added)?;
        }
        for account in members {
            if holds::can_be_held(txn, account)? {
                holds::merge(txn, &HoldScope::Account(account), &added)?;
            }
        }
        rows::write(txn, key::hold(&hold.name), &hold);
        Ok(())
    }

    fn find_or_create(&self, rows: &dyn Rows, applied: &AppliedAt) -> Result<Hold, CommandError> {
        ensure_entry_name(&self.name)?;
        if !self.scopes.is_empty() && self.name.to_ascii_lowercase().starts_with(Hold::RECOVERED) {
            return Err(HoldRejection::ReservedName.into());
        }
        match rows::read::<Hold>(rows, &key::hold(&self.name))? {
            Some(hold) if hold.days == self.days || (self.days.is_none() && self.scopes.is_empty()) => return Ok(hold),
            Some(hold) => return Err(HoldRejection::OtherDays { name: hold.name }.into()),
            None => {}
        }
        if self.reason.is_empty() || self.scopes.is_empty() {
            return Err(HoldRejection::Incomplete.into());
        }
        if self.reason.len().max(self.created_by.len()) > PERSON_TEXT_BYTES_MAX {
            return Err(Rejection::too_many("octets of a reason", PERSON_TEXT_BYTES_MAX).into());
        }
        ensure_days(self.days, 1..=HOLD_DAYS_MAX)?;
        if rows::count(rows, key::HOLDS)? >= HOLDS_MAX {
            return Err(Rejection::too_many("holds", HOLDS_MAX).into());
        }
        Ok(Hold {
            created_by: self.created_by.clone(),
            ..new_hold(&self.name, &self.reason, self.days, applied)
        })
    }
}

fn new_hold(name: &str, reason: &str, days: Option<u32>, applied: &AppliedAt) -> Hold {
    Hold {
        name: name.to_owned(),
        reason: reason.to_owned(),
        days,
        teams: BTreeSet::new(),
        domains: BTreeSet::new(),
        created_ms: applied.log_time_ms,
        created_by: String::new(),
        ends_ms: None,
        account_ends_ms: BTreeMap::new(),
    }
}

fn ensure_days(days: Option<u32>, allowed: RangeInclusive<u32>) -> Result<(), CommandError> {
    if days.is_none_or(|days| allowed.contains(&days)) {
        return Ok(());
    }
    let (least, most) = allowed.into_inner();
    Err(HoldRejection::BadDays { least, most }.into())
}

/// The team's own spelling of its name.
fn team_name(rows: &dyn Rows, name: &str) -> Result<String, CommandError> {
    let team = rows::team(rows, name)?.ok_or_else(|| Rejection::NoSuchTeam { name: name.to_owned() })?;
    Ok(team.name)
}

pub(super) fn existing_hold(rows: &dyn Rows, name: &str) -> Result<Hold, CommandError> {
    let hold = rows::read::<Hold>(rows, &key::hold(name))?;
    Ok(hold.ok_or_else(|| HoldRejection::NoSuchHold { name: name.to_owned() })?)
}

fn release(
    txn: &mut StateTxn<'_>,
    applied: &AppliedAt,
    name: &str,
    accounts: &[AccountId],
) -> Result<(), CommandError> {
    let mut hold = existing_hold(txn, name)?;
    let mut affected = Vec::new();
    if accounts.is_empty() {
        affected = rows::list::<AppliedHolds>(txn, &KeyRange::prefix(key::APPLIED_HOLDS), usize::MAX)?;
        txn.delete(key::hold(name));
    } else {
        let members = team_members(txn, &hold)?;
        for &account in accounts {
            affected.push(releasable_row(txn, &hold, &members, account)?);
            hold.account_ends_ms.remove(&account);
        }
        rows::write(txn, key::hold(name), &hold);
    }
    Ok(remove_from(txn, applied, &hold, affected)?)
}

fn schedule_release(
    txn: &mut StateTxn<'_>,
    name: &str,
    accounts: &[AccountId],
    ends_ms: u64,
) -> Result<(), CommandError> {
    let mut hold = existing_hold(txn, name)?;
    if accounts.is_empty() {
        hold.ends_ms = hold.ends_ms.or(Some(ends_ms));
    }
    let members = team_members(txn, &hold)?;
    for &account in accounts {
        releasable_row(txn, &hold, &members, account)?;
        hold.account_ends_ms.entry(account).or_insert(ends_ms);
    }
    if hold.account_ends_ms.len() > HOLD_SCOPES_MAX {
        return Err(Rejection::too_many("accounts that wait for their release from a hold", HOLD_SCOPES_MAX).into());
    }
    rows::write(txn, key::hold(name), &hold);
    Ok(())
}

fn release_due(txn: &mut StateTxn<'_>, applied: &AppliedAt, name: &str) -> Result<(), CommandError> {
    let (mut hold, now_ms) = (existing_hold(txn, name)?, applied.log_time_ms);
    if !hold.has_due_release(now_ms) {
        return Ok(());
    }
    if hold.ends_ms.is_some_and(|ends_ms| ends_ms <= now_ms) {
        return release(txn, applied, name, &[]);
    }
    let (members, mut affected) = (team_members(txn, &hold)?, Vec::new());
    for (&account, _) in hold.account_ends_ms.iter().filter(|(_, ends_ms)| **ends_ms <= now_ms) {
        match releasable_row(txn, &hold, &members, account) {
            Ok(row) => affected.push(row),
            // It has joined a team or a domain of the hold meanwhile, or is erased.
            Err(CommandError::Rejection(_)) => {}
            Err(error) => return Err(error),
        }
    }
    hold.account_ends_ms.retain(|_, ends_ms| *ends_ms > now_ms);
    rows::write(txn, key::hold(name), &hold);
    Ok(remove_from(txn, applied, &hold, affected)?)
}

/// Takes a hold from these rows of [`key::APPLIED_HOLDS`].
fn remove_from(
    txn: &mut StateTxn<'_>,
    applied: &AppliedAt,
    hold: &Hold,
    affected: Vec<(Vec<u8>, AppliedHolds)>,
) -> Result<(), ShelfError> {
    let version = holds::next_version(txn, applied.log_time_ms)?;
    for (row, mut remaining) in affected {
        if remaining.holds.remove(&hold.name).is_some() {
            (remaining.version, remaining.released_version) = (version, version);
            rows::write(txn, row, &remaining);
        }
    }
    Ok(())
}

/// The teams of a hold, each with its members.
type TeamMembers = BTreeMap<String, BTreeSet<AccountId>>;

fn team_members(rows: &dyn Rows, hold: &Hold) -> Result<TeamMembers, ShelfError> {
    let mut members = TeamMembers::new();
    for team in &hold.teams {
        members.insert(team.clone(), shares::members(rows, team)?);
    }
    Ok(members)
}

/// Rejects an account that the hold does not cover, or that one of its teams or domains would still cover.
fn releasable_row(
    rows: &dyn Rows,
    hold: &Hold,
    members: &TeamMembers,
    account: AccountId,
) -> Result<(Vec<u8>, AppliedHolds), CommandError> {
    if let Some((team, _)) = members.iter().find(|(_, accounts)| accounts.contains(&account)) {
        let scope = format!("the team {team}");
        return Err(HoldRejection::StillInScope { account, scope }.into());
    }
    let addresses = holds::addresses_of(rows, account)?;
    if let Some(address) = addresses.iter().find(|address| hold.domains.contains(address.domain())) {
        let scope = format!("the domain {}", address.domain());
        return Err(HoldRejection::StillInScope { account, scope }.into());
    }
    let scope = HoldScope::Account(account);
    let own = holds::stored(rows, &scope)?;
    if !own.holds.contains_key(&hold.name) {
        let name = hold.name.clone();
        return Err(HoldRejection::NotHeld { account, name }.into());
    }
    Ok((key::applied_holds(&scope), own))
}

/// Recovered holds do not count against [`HOLDS_MAX`]: this must not fail.
fn recover(txn: &mut StateTxn<'_>, applied: &AppliedAt, found: &[HoldInGroup]) -> Result<(), ShelfError> {
    for &HoldInGroup {
        account,
        terms,
        version,
    } in found
    {
        let is_known = rows::account(txn, account)?.is_some() || rows::removed(txn, account)?.is_some();
        let addresses = holds::addresses_of(txn, account)?;
        if !is_known || !holds::of_account(txn, account, &addresses)?.lacks_change(terms, version) {
            continue;
        }
        let mut recovered = AppliedHolds {
            version: holds::next_version(txn, applied.log_time_ms.max(version.saturating_add(1)))?,
            ..AppliedHolds::default()
        };
        if terms.is_indefinite {
            recovered.holds.insert(Hold::RECOVERED.to_owned(), None);
        }
        if let Some(days) = terms.retention_days {
            let name = format!("{}-{days}-days", Hold::RECOVERED);
            recovered.holds.insert(name, Some(days));
        }
        for (name, days) in &recovered.holds {
            let reason = "the mail groups had this hold after a restore or a recovery, and the directory did not";
            let hold = rows::read::<Hold>(txn, &key::hold(name))?;
            let mut hold = hold.unwrap_or_else(|| new_hold(name, reason, *days, applied));
            hold.ends_ms = None;
            hold.account_ends_ms.remove(&account);
            rows::write(txn, key::hold(name), &hold);
        }
        holds::merge(txn, &HoldScope::Account(account), &recovered)?;
    }
    Ok(())
}

fn set_expiry(txn: &mut StateTxn<'_>, scope: &ExpiryScope, days: Option<u32>) -> Result<(), CommandError> {
    let row = key::expiry_rule(scope);
    let exists = txn.row(&row)?.is_some();
    let Some(days) = days else {
        if !exists {
            return Err(HoldRejection::NoSuchExpiryRule.into());
        }
        txn.delete(row);
        return Ok(());
    };
    ensure_days(Some(days), EXPIRY_DAYS_MIN..=HOLD_DAYS_MAX)?;
    let scope = match scope {
        ExpiryScope::Team(name) => ExpiryScope::Team(team_name(txn, name)?),
        ExpiryScope::Domain(domain) => {
            ensure_own_domain(txn, domain)?;
            scope.clone()
        }
    };
    if !exists && rows::count(txn, key::EXPIRY_RULES)? >= EXPIRY_RULES_MAX {
        return Err(Rejection::too_many("rules that delete old mail", EXPIRY_RULES_MAX).into());
    }
    rows::write(txn, row, &ExpiryRule { scope, days });
    Ok(())
}

/// Deletes the rule of a team or a domain that is being removed, so that a later one of that name loses no mail.
pub(super) fn delete_expiry_rule(txn: &mut StateTxn<'_>, scope: &ExpiryScope) -> Result<(), ShelfError> {
    if txn.row(&key::expiry_rule(scope))?.is_some() {
        txn.delete(key::expiry_rule(scope));
    }
    Ok(())
}

/// Rejects the erasure of a held account. Retention counts from the removal, after which no more data arrives.
pub(super) fn prepare_erasure(
    txn: &mut StateTxn<'_>,
    applied: &AppliedAt,
    account: AccountId,
    removed: &RemovedAccount,
) -> Result<(), CommandError> {
    if holds::version(txn)? == 0 {
        return Ok(());
    }
    let addresses = Vec::from_iter(removed.addresses().cloned());
    let all = holds::of_account(txn, account, &addresses)?;
    if let Some(name) = all.covering(removed.removed_ms, applied.log_time_ms) {
        let name = name.to_owned();
        return Err(HoldRejection::AccountHeld { account, name }.into());
    }
    Ok(holds::leave_domains(txn, account, &addresses)?)
}

/// Deletes the row of an erased account.
pub(super) fn delete_row(txn: &mut StateTxn<'_>, account: AccountId) -> Result<(), ShelfError> {
    let row = key::applied_holds(&HoldScope::Account(account));
    if txn.row(&row)?.is_some() {
        txn.delete(row);
    }
    Ok(())
}
